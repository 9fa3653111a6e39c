/**
 * A trace's header has a fingerprint of each secret, and not its value. An export finds the secrets in the trace by
 * their fingerprints, so it needs no environment file, and masks a token that has since been replaced.
 */
import { layersOf } from "./escapes.ts";

/** Shorter values, such as ports, occur everywhere by chance. */
export const MIN_SECRET_LENGTH = 8;

/** `start` is the hash of its first characters, so that one pass over a text finds every secret. */
export type Fingerprint = readonly [start: number, length: number, hash: number];

const BASE = 16_777_619;

export function hashOf(text: string): number {
  let hash = 0;
  for (let at = 0; at < text.length; at += 1) hash = (Math.imul(hash, BASE) + text.charCodeAt(at)) | 0;
  return hash;
}

/** The weight of a character that has just left the window. */
const LEAVING = hashOf(`\u0001${"\0".repeat(MIN_SECRET_LENGTH)}`);
/** Only some bits are kept, because a whole hash of so few characters would give them away. */
const startOfHash = (hash: number): number => Math.imul(hash, BASE) >>> 16;

export const startOf = (secret: string): number => startOfHash(hashOf(secret.slice(0, MIN_SECRET_LENGTH)));

/** Visits the candidates for each position of the text, by their `start`. This is Rabin and Karp's search. */
export function forEachCandidate<Candidate>(
  text: string,
  byStart: ReadonlyMap<number, readonly Candidate[]>,
  visit: (candidate: Candidate, at: number) => void,
): void {
  if (byStart.size === 0) return;
  let hash = 0;
  for (let end = 0; end < text.length; end += 1) {
    const at = end + 1 - MIN_SECRET_LENGTH;
    const leaving = at > 0 ? Math.imul(text.charCodeAt(at - 1), LEAVING) : 0;
    hash = (Math.imul(hash, BASE) + text.charCodeAt(end) - leaving) | 0;
    const candidates = at < 0 ? undefined : byStart.get(startOfHash(hash));
    if (candidates !== undefined) for (const candidate of candidates) visit(candidate, at);
  }
}

/** Where a connection string has its password. Parsers differ on an unescaped `@` or `/`, so patterns overlap. */
const PASSWORDS = [
  // `scheme://user:password@host`, split at the last `@` of the host part, and at the last of all.
  /:\/\/[^\s:/]*:([^\s/?#]+)@/g,
  /:\/\/[^\s:/]*:(\S+)@/g,
  // `scheme://token@host`, which may have an empty password.
  /:\/\/([^\s:/]+):?@/g,
  // Go's MySQL driver: `user:password@tcp(host)/database`.
  /^[^\s:/]*:(.+)@(?:\w+\(|\/)/g,
  // A query, or a list of keywords as in libpq and ADO.NET.
  /(?:^|[?&;\s])[\w.-]*(?:password|passwd|pwd|pass|secret|token|key) ?= ?(?:'([^']+)'|"([^"]+)"|([^\s&;]+))/gi,
];

const percentDecoded = (text: string): string =>
  new URLSearchParams(`text=${text.replace(/[+&]/g, encodeURIComponent)}`).get("text")!;

/** A driver sends a URL's password alone, and a log has a key's lines one by one. */
export function partsOf(value: string): string[] {
  const matches = PASSWORDS.flatMap((pattern) => [...value.matchAll(pattern)]);
  const passwords = matches.map((match) => match.slice(1).join(""));
  const lines = value.split("\n").map((line) => line.trim());
  const parts = [value, ...lines, ...passwords, ...passwords.map(percentDecoded)];
  return parts.filter((part) => part.length >= MIN_SECRET_LENGTH);
}

/**
 * How a secret may appear: as text, as UTF-8 bytes, in base64, and in hex, which has spaces if Node.js prints a Buffer.
 * A search undoes a text's escapes, which also changes a secret that has a `+` or a `%` of its own, so those forms are
 * included.
 */
export function spellingsOf(value: string): string[] {
  const spellings = partsOf(value).flatMap((part) => {
    const bytes = Array.from(new TextEncoder().encode(part), (byte) => String.fromCharCode(byte)).join("");
    const hex = Array.from(bytes, (byte) => byte.charCodeAt(0).toString(16).padStart(2, "0"));
    return [part, bytes, btoa(bytes).replace(/=+$/, ""), hex.join(""), hex.join(" ")].flatMap(layersOf);
  });
  return [...new Set(spellings)].filter((spelling) => spelling.length >= MIN_SECRET_LENGTH);
}

export const fingerprintsOf = (values: readonly string[]): Fingerprint[] =>
  [...new Set(values.flatMap(spellingsOf))].map((secret) => [startOf(secret), secret.length, hashOf(secret)]);
