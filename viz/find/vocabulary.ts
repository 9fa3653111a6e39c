/** Collects what the events of a run are called, to complete the words of a filter. Only the worker uses this. */
import type { TraceEvent, TraceSink } from "../../sim/trace/event.ts";
import { keysOf } from "./matcher.ts";
import type { RunWords } from "./wire.ts";

/** The limit on each list of words, because a run may have a key for every operation. */
const MOST = 2000;

export class VocabularyOfRun implements TraceSink {
  readonly #kinds = new Map<string, number>();
  readonly #types = new Map<string, number>();
  readonly #keys = new Map<string, number>();
  /** Whether it has seen a transaction without its data, which is where a transaction's keys are. */
  lacksKeys = false;

  event({ data, key, kind, name }: TraceEvent): void {
    count(this.#kinds, kind);
    if (name !== "") count(this.#types, name);
    if (kind !== "invoke") return;
    if (key !== "") count(this.#keys, key);
    for (const transactionKey of keysOf(data)) count(this.#keys, transactionKey);
    if (name === "txn" && data === null) this.lacksKeys = true;
  }

  /**
   * The words so far. `share` is how much of the run has been read, from 0 to 1. Kinds and types are sorted by
   * frequency. Keys are sorted by length, and then alphabetically.
   */
  words(share: number): RunWords {
    const isWhole = share === 1 && this.#types.size < MOST && this.#keys.size < MOST;
    return {
      share,
      kinds: byCount(this.#kinds),
      types: byCount(this.#types),
      keys: [...this.#keys.keys()].sort((a, b) => a.length - b.length || (a < b ? -1 : 1)),
      isWhole,
    };
  }
}

function count(words: Map<string, number>, word: string): void {
  const known = words.get(word);
  if (known !== undefined || words.size < MOST) words.set(word, (known ?? 0) + 1);
}

const byCount = (words: ReadonlyMap<string, number>): string[] =>
  [...words].sort(([, a], [, b]) => b - a).map(([word]) => word);
