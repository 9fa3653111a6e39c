/**
 * The reads of transactions over lists: a list shows whose appends were seen, its last element whose version was read, and
 * the longest list of a key in which order its versions came. Appends that nobody saw came after all that was seen.
 */
import { type HistoryProblem, HistoryError, problemAt } from "../history.ts";
import { neverDone, shown } from "../words.ts";
import { type Draft, INITIAL } from "./readings.ts";
import { addTo } from "../../data/maps.ts";

/** So many reads of what nobody appended are held against all that was appended to their key. */
const MOST_COMPARED = 10;

interface List {
  /** By value: who appended it; and by transaction all that it appended. */
  readonly writers: Map<unknown, number>;
  readonly appends: Map<number, unknown[]>;
  longest: readonly unknown[];
  longestBy: number;
}

export function listReads(draft: Draft, lines?: readonly number[]): void {
  const lists = listsOf(draft, lines);
  draft.transactions.forEach(({ outcome, steps }, t) => {
    const own = new Map<string, unknown[]>();
    if (outcome === "ok") {
      for (const [f, key, value] of steps) {
        if (f === "r") readList(draft, lists.get(key)!, { t, key, list: (value ?? []) as readonly unknown[], own: own.get(key) ?? [] });
        else addTo(own, key, value);
      }
    }
    draft.next();
  });
  for (const [key, list] of lists) addVersions(draft, key, list);
}

function listsOf({ transactions }: Draft, lines: readonly number[] | undefined): Map<string, List> {
  const lists = new Map<string, List>();
  const problems: HistoryProblem[] = [];
  transactions.forEach(({ outcome, steps, invoked }, t) => {
    const own = new Map<string, number>();
    for (const [f, key, value] of steps) {
      let list = lists.get(key);
      if (list === undefined) lists.set(key, (list = { writers: new Map(), appends: new Map(), longest: [], longestBy: -1 }));
      if (f !== "r") {
        if (list.writers.has(value)) problems.push(problemAt(invoked, `${shown(value)} is appended to ${key} twice`, lines));
        list.writers.set(value, t);
        if (!own.has(key)) list.appends.set(t, []);
        own.set(key, list.appends.get(t)!.push(value));
      } else if (outcome === "ok" && Array.isArray(value)) {
        // What a transaction sees of its own appends is not a version yet: others may come before it commits.
        const length = value.length - (own.get(key) ?? 0);
        if (length > list.longest.length) Object.assign(list, { longest: value.slice(0, length), longestBy: t });
      }
    }
  });
  if (problems.length > 0) throw new HistoryError(problems);
  return lists;
}

interface Read {
  readonly t: number;
  readonly key: string;
  readonly list: readonly unknown[];
  /** What the transaction had appended itself before. */
  readonly own: readonly unknown[];
}

function readList(draft: Draft, { writers, appends, longest, longestBy }: List, { t, key, list, own }: Read): void {
  const length = list.length - own.length;
  if (length < 0 || own.some((value, i) => list[length + i] !== value)) {
    return draft.fault("internal", key, [t], `read ${shown(list)} from ${key}, which does not end with its own appends ${shown(own)}`);
  }
  const seen: number[] = [];
  let together = 0; // How many appends of the last of them were seen.
  for (let i = 0; i < length; i++) {
    const value = list[i];
    const writer = writers.get(value);
    if (value !== longest[i]) return draft.fault("incompatible-order", key, [longestBy, t], `read ${key} in a different order than T${longestBy}`);
    if (writer === undefined) return draft.fault("garbage-read", key, [t], `read ${shown(value)} from ${key}${neverDone("appended", value, draft.faults.length > MOST_COMPARED ? [] : writers.keys())}`);
    if (writer === t) return draft.fault("future-read", key, [t], `read ${shown(value)} from ${key} before appending that value itself`);
    if (draft.transactions[writer]!.outcome === "aborted") return draft.fault("G1a", key, [writer, t], `read ${shown(value)} from ${key}, which the aborted transaction T${writer} appended`);
    const torn = together === 0 ? writer : seen.at(-1)!;
    if (value !== appends.get(torn)![together]) return draft.fault("incompatible-order", key, [torn, t], `read ${shown(list)} from ${key}, although T${torn} appended ${shown(appends.get(torn))} in one transaction`);
    if (together === 0) seen.push(writer);
    together = (together + 1) % appends.get(writer)!.length;
  }
  const source = seen.at(-1) ?? INITIAL;
  if (together !== 0) return draft.fault("G1b", key, [source, t], `read ${key} up to ${shown(list[length - 1])}, an intermediate append of T${source}`);
  draft.read(draft.keyOf(key), source, seen);
}

function addVersions(draft: Draft, key: string, { writers, longest, longestBy }: List): void {
  if (new Set(longest).size < longest.length) return draft.fault("duplicate-elements", key, [longestBy], `read the same element of ${key} twice`);
  const order = longest.map((value) => writers.get(value)).filter((writer) => writer !== undefined);
  for (let i = 1; i < order.length; i++) draft.version(order[i - 1]!, order[i]!, draft.keyOf(key));
  const end = order.at(-1);
  const read = new Set(longest);
  if (end !== undefined) for (const [value, writer] of writers) if (!read.has(value) && draft.happened[writer] === 1) draft.version(end, writer, draft.keyOf(key));
}
