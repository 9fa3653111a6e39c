/**
 * Masks secrets in whatever is made for sharing. A secret is a value from a scenario's environment files, or a
 * credential that a header carries. Once it is known, it is masked wherever it occurs.
 *
 * The mask has the secret's length, so that `Content-Length` and the lengths in binary protocols stay right.
 */
import { maxOf } from "../../data/sum.ts";
import { layersOf, positionsBefore } from "../../trace/escapes.ts";
import {
  forEachCandidate,
  hashOf,
  MIN_SECRET_LENGTH,
  partsOf,
  spellingsOf,
  startOf,
} from "../../trace/fingerprints.ts";
import type { Fingerprint } from "../../trace/fingerprints.ts";
import { credentialsIn } from "./credentials.ts";
import { Pieces } from "./pieces.ts";
import { rewriteDescription } from "../../scenario/services/secrets.ts";
import { addTo } from "../../data/maps.ts";

/** Returns a text of the same length. */
export type Rewrite = (text: string) => string;

/** What follows a value that a report or a test runner has truncated. */
const ELLIPSIS = /^['" ]?(…|\.\.\.)/;
/**
 * A secret's start or end of this length is masked unless the word continues in another way. Unlike `Pieces`, this has
 * no exceptions, and also applies to base64 and hex.
 */
const MIN_UNMARKED_LENGTH = 16;

/** How many characters of the secret are at this position: all, those before it was truncated, or 0. */
function matchedLength(text: string, at: number, secret: string): number {
  let length = 0;
  while (length < secret.length && text[at + length] === secret[length]) length += 1;
  if (length === secret.length) return length;

  const following = text.slice(at + length, at + length + 4);
  if (length >= MIN_UNMARKED_LENGTH && !/^[a-z\d]/i.test(following)) return length;
  return length >= MIN_SECRET_LENGTH && ELLIPSIS.test(following) ? length : 0;
}

/** The same for a text that resumes inside the secret, after an ellipsis. */
function resumedLength(text: string, at: number, secret: string): number {
  const start = text.slice(at, at + MIN_SECRET_LENGTH);
  const offset = start.length < MIN_SECRET_LENGTH ? -1 : secret.indexOf(start);
  return offset < 0 ? 0 : matchedLength(text, at, secret.slice(offset));
}

/** How many of the secret's last characters precede `end`, in a text whose front was cut off inside it. Otherwise 0. */
function endingLength(text: string, end: number, secret: string): number {
  let length = 0;
  while (length < secret.length && text[end - length - 1] === secret.at(-length - 1)) length += 1;

  const preceding = text[end - length - 1] ?? "";
  return length >= MIN_UNMARKED_LENGTH && !/[a-z\d]/i.test(preceding) ? length : 0;
}

/** `keepsLines` is for a secret that a report may have wrapped. */
function withAsterisks(text: string, bounds: readonly number[], keepsLines: boolean): string {
  let masked = "";
  for (let index = 0; index < bounds.length; index += 2) {
    const secret = text.slice(bounds[index], bounds[index + 1]);
    masked += text.slice(masked.length, bounds[index]) + secret.replace(keepsLines ? /[^\n]/g : /[^]/g, "*");
  }
  return masked + text.slice(masked.length);
}

export class Secrets {
  readonly #names = new Set<string>();
  readonly #values = new Set<string>();
  readonly #spellings = new Map<number, string[]>();
  /** The long spellings again, indexed by their last characters. */
  readonly #spellingsByEnd = new Map<number, string[]>();
  readonly #pieces = new Pieces();
  readonly #fingerprints = new Map<number, Fingerprint[]>();

  /** `names` are those of nodes and files. A value such as `DB_HOST=database` stays, because a report needs them. */
  constructor(names: readonly string[], values: readonly string[] = []) {
    this.addNames(names);
    for (const value of values) this.add(value);
  }

  get isEmpty(): boolean {
    return this.#spellings.size === 0;
  }

  get values(): string[] {
    return [...this.#values];
  }

  /** It applies to the secrets that are added afterwards. */
  addNames(names: readonly string[]): void {
    for (const name of names) {
      this.#names.add(name);
      this.#pieces.addPublic(name);
    }
  }

  /** A piece that the scenario's text has is no secret. A failure's description may quote one, so it does not count. */
  addScenario(source: string): this {
    this.#pieces.addPublic(rewriteDescription(source, () => ""));
    return this;
  }

  add(value: string): void {
    if (this.#values.has(value)) return;
    this.#values.add(value);
    // The lines of a long value are parts too, and have no indentation.
    const lines = partsOf(value).filter((part) => !part.includes("\n"));
    for (const line of lines.flatMap(layersOf)) this.#pieces.add(line);

    for (const spelling of spellingsOf(value)) {
      const isName = [...this.#names].some((name) => name.includes(spelling));
      if (isName) continue;

      addTo(this.#spellings, startOf(spelling), spelling);
      if (spelling.length <= MIN_UNMARKED_LENGTH) continue;
      addTo(this.#spellingsByEnd, startOf(spelling.slice(-MIN_UNMARKED_LENGTH)), spelling);
    }
  }

  /** `learn` then recognizes these secrets too. */
  lookFor(fingerprints: readonly Fingerprint[]): void {
    for (const fingerprint of fingerprints) addTo(this.#fingerprints, fingerprint[0], fingerprint);
  }

  /** Adds the secrets that a text has, and returns it unchanged. */
  readonly learn: Rewrite = (text) => {
    for (const credential of credentialsIn(text)) this.add(credential);
    for (const layer of this.#fingerprints.size === 0 ? [] : layersOf(text)) {
      forEachCandidate(layer, this.#fingerprints, ([, length, hash], at) => {
        const candidate = layer.slice(at, at + length);
        if (hashOf(candidate) === hash) this.add(candidate);
      });
    }
    return text;
  };

  readonly mask: Rewrite = (text) => {
    if (this.isEmpty || text.length < MIN_SECRET_LENGTH) return text;

    const layers = layersOf(text);
    let masked = text;
    for (const [depth, layer] of layers.entries()) {
      const bounds = layers
        .slice(0, depth)
        .reduceRight((found, outer) => positionsBefore(outer, found), this.#boundsIn(layer));
      masked = withAsterisks(masked, bounds, depth > 0);
    }
    return masked;
  };

  /** The start and the end of each stretch of secrets, in ascending order. */
  #boundsIn(text: string): number[] {
    const matches = this.#pieces.matchesIn(text);
    forEachCandidate(text, this.#spellings, (secret, at) => {
      matches.push({ at, length: matchedLength(text, at, secret) });
    });
    forEachCandidate(text, this.#spellingsByEnd, (secret, at) => {
      const end = at + MIN_UNMARKED_LENGTH;
      const length = endingLength(text, end, secret);
      matches.push({ at: end - length, length });
    });
    for (const { 0: ellipsis, index } of text.matchAll(/… ?/g)) {
      const at = index + ellipsis.length;
      const secrets = [...this.#spellings.values()].flat();
      matches.push({
        at,
        length: maxOf(secrets, (secret) => resumedLength(text, at, secret), 0),
      });
    }

    const bounds: number[] = [];
    for (const { at, length } of matches.filter((match) => match.length > 0).sort((a, b) => a.at - b.at)) {
      const lastEnd = bounds.at(-1) ?? -1;
      if (at > lastEnd) bounds.push(at, at + length);
      else bounds[bounds.length - 1] = Math.max(lastEnd, at + length);
    }
    return bounds;
  }

  /** A masked copy of plain data. */
  maskData<Data>(data: Data): Data {
    rewriteData(data, this.learn);
    return this.isEmpty ? data : rewriteData(data, this.mask);
  }
}

/** Readers choose by these fields, so `POSTGRES_USER=postgres` must not mask `protocol: "postgres"`. */
const TAGS = new Set(["type", "kind", "protocol", "name", "reason", "verdict", "ended", "severity", "source"]);
const PLAIN_WORDS = /^[a-z]+([A-Z.][a-z]+)*$/;

/** For a name in our own formats, such as a key or the name of an event. */
export const rewriteName = (name: string, rewrite: Rewrite): string => (PLAIN_WORDS.test(name) ? name : rewrite(name));

/** A copy of plain data in which every text is rewritten, also in keys and in the `base64` of a binary payload. */
export function rewriteData<Data>(data: Data, rewrite: Rewrite): Data {
  if (typeof data === "string") return rewrite(data) as Data;
  if (Array.isArray(data)) return data.map((item: unknown) => rewriteData(item, rewrite)) as Data;
  if (typeof data !== "object" || data === null) return data;
  const entries = Object.entries(data).map(([key, value]) => [
    rewriteName(key, rewrite),
    rewriteField(key, value, rewrite),
  ]);
  return Object.fromEntries(entries) as Data;
}

function rewriteField(key: string, value: unknown, rewrite: Rewrite): unknown {
  if (typeof value !== "string") return rewriteData(value, rewrite);
  if (key === "base64" && isBase64(value)) return btoa(rewrite(atob(value)));
  return TAGS.has(key) ? rewriteName(value, rewrite) : rewrite(value);
}

const isBase64 = (text: string): boolean => text.length % 4 === 0 && /^[A-Za-z\d+/]*={0,2}$/.test(text);
