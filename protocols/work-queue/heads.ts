/** An index of each key's oldest job, so that a sweep or a receive does not visit every key of a backlog. */
import { SortedMap } from "../../sim/protocol.ts";
import { firstOf, keyOf, numberOf } from "./rules.ts";
import type { State } from "./state.ts";

interface Heads {
  /** The jobs that the index describes. */
  jobs: State["jobs"];
  /** By key: the name of its oldest job. */
  readonly names: Map<string, string>;
  /** The keys, by the number of their oldest job. */
  keys: SortedMap<number, string>;
  /** How many of those jobs were enqueued at each time. After a clock jump, this order differs from the numbers'. */
  times: SortedMap<number, number>;
}

/** A cache: the index follows from `jobs` alone. */
const indexes = new WeakMap<State, Heads>();

export function headsOf(state: State): Readonly<Pick<Heads, "keys" | "times">> {
  if (!indexes.has(state)) {
    indexes.set(state, { jobs: SortedMap.of(), names: new Map(), keys: SortedMap.of(), times: SortedMap.of() });
  }
  const heads = indexes.get(state)!;
  const changed = new Set(state.jobs.changes(heads.jobs).map(({ key: name }) => keyOf(name)));
  for (const key of changed) removeHead(heads, key);
  heads.jobs = state.jobs;
  for (const key of changed) addHead(heads, key, firstOf(state, key));
  return heads;
}

function removeHead(heads: Heads, key: string): void {
  const name = heads.names.get(key);
  if (name === undefined) return;
  heads.names.delete(key);
  heads.keys = heads.keys.delete(numberOf(name));
  countTime(heads, name, -1);
}

function addHead(heads: Heads, key: string, name: string | undefined): void {
  if (name === undefined) return;
  heads.names.set(key, name);
  heads.keys = heads.keys.set(numberOf(name), key);
  countTime(heads, name, 1);
}

function countTime(heads: Heads, name: string, change: number): void {
  const time = heads.jobs.get(name)!.enqueuedAt;
  const count = (heads.times.get(time) ?? 0) + change;
  heads.times = count === 0 ? heads.times.delete(time) : heads.times.set(time, count);
}
