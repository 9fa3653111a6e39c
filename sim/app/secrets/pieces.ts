/**
 * Finds pieces of secrets, wherever a program has cut them. A piece is a run of windows of eight characters, each of
 * which occurs in a secret. It is left alone if all its windows are harmless:
 *
 * - the scenario's own text has it, so it is no secret;
 * - it has only lower-case letters, and so is probably a word;
 * - it lies in a URL's scheme, host and port, which a report needs.
 */
import { forEachCandidate, MIN_SECRET_LENGTH, startOf } from "../../trace/fingerprints.ts";

export interface Match {
  readonly at: number;
  readonly length: number;
}

const HOST = String.raw`(?:[\w.-]+|\[[\da-f:]+\])(?::\d+)?`;
/** A URL up to its path. The group is its user and password, which end at the last `@`. */
const URL_START = new RegExp(String.raw`^[a-z][\w+.:-]*://(?:(.*)@)?(?:${HOST}(?:,${HOST})*(?:/|(?=[?#]|$)))?`, "id");
const WORD_OR_INDENT = /^([a-z]+|\s+)$/;

/** For each character, whether it is more than a URL's scheme, host or port. */
function privateCharacters(secret: string): boolean[] {
  const url = URL_START.exec(secret);
  const [from, until] = url?.indices?.[1] ?? [0, 0];
  const pathAt = url?.[0].length ?? 0;
  return Array.from({ length: secret.length }, (_, at) => at >= pathAt || (at >= from && at < until));
}

export class Pieces {
  /** For each window, one bit for each of its private characters. */
  readonly #windows = new Map<string, number>();
  /** The windows' hashes, so that a search skips most of a text. */
  readonly #hashes = new Map<number, readonly true[]>();
  readonly #publicTexts = new Set<string>();

  add(secret: string): void {
    const isPrivate = privateCharacters(secret);
    for (let at = 0; at + MIN_SECRET_LENGTH <= secret.length; at += 1) {
      const end = at + MIN_SECRET_LENGTH;
      const window = secret.slice(at, end);
      const bits = isPrivate.slice(at, end).reduce((sum, isSet, bit) => sum | (Number(isSet) << bit), 0);
      this.#windows.set(window, bits | (this.#windows.get(window) ?? 0));
      this.#hashes.set(startOf(window), [true]);
    }
  }

  addPublic(text: string): void {
    this.#publicTexts.add(text);
  }

  /** The characters to mask. */
  matchesIn(text: string): Match[] {
    const windowAt = (at: number): string => text.slice(at, at + MIN_SECRET_LENGTH);
    const runs: number[][] = [];
    forEachCandidate(text, this.#hashes, (_, at) => {
      if (!this.#windows.has(windowAt(at))) return;
      if (runs.at(-1)?.at(-1) === at - 1) runs.at(-1)!.push(at);
      else runs.push([at]);
    });

    const revealing = runs.filter((run) => run.some((at) => this.#reveals(windowAt(at))));
    return revealing.flat().flatMap((at) => {
      const bits = this.#windows.get(windowAt(at))!;
      const characters = Array.from({ length: MIN_SECRET_LENGTH }, (_, bit) => ({ at: at + bit, length: 1 }));
      return characters.filter((_, bit) => (bits >> bit) & 1);
    });
  }

  #reveals(window: string): boolean {
    if (this.#windows.get(window) === 0 || WORD_OR_INDENT.test(window)) return false;
    return ![...this.#publicTexts].some((text) => text.includes(window));
  }
}
