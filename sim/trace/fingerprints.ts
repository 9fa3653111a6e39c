/**
 * A trace's header has a fingerprint of each secret, and not its value. An export finds the secrets in the trace by
 * their fingerprints, so it needs no environment file, and masks a token that has since been replaced.
 */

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

const URL_PASSWORD = /^[\w+.-]+:\/\/[^\s:/@]*:([^\s/]+)@/;

/** A driver sends a URL's password alone, and a log has a key's lines one by one. */
function partsOf(value: string): string[] {
  const password = URL_PASSWORD.exec(value)?.[1] ?? "";
  const decoded = new URLSearchParams(`password=${password.replace(/[+&]/g, encodeURIComponent)}`).get("password")!;
  const lines = value.split("\n").map((line) => line.trim());
  return [value, ...lines, password, decoded].filter((part) => part.length >= MIN_SECRET_LENGTH);
}

/** How a secret may appear: as text, as UTF-8 bytes, in JSON, in a URL or a form, and in base64. */
export function spellingsOf(value: string): string[] {
  const spellings = partsOf(value).flatMap((part) => {
    const utf8 = new TextEncoder().encode(part);
    const bytes = Array.from(utf8, (byte) => String.fromCharCode(byte)).join("");
    // The decoder replaces a lone surrogate, on which `encodeURIComponent` would throw.
    const inUrl = encodeURIComponent(new TextDecoder().decode(utf8));
    const inForm = new URLSearchParams([["", part]]).toString().slice(1);
    return [part, bytes, JSON.stringify(part).slice(1, -1), inUrl, inForm, btoa(bytes).replace(/=+$/, "")];
  });
  return [...new Set(spellings)];
}

export const fingerprintsOf = (values: readonly string[]): Fingerprint[] =>
  [...new Set(values.flatMap(spellingsOf))].map((secret) => [startOf(secret), secret.length, hashOf(secret)]);
