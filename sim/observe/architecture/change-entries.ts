/**
 * Chooses which steps of a request to show in the report of a violation in an architecture (services and stores).
 *
 * A task is one execution of a service's handler, and a call is a request that it makes, such as a read from a
 * store. An entry is one step: a call, or another fact such as a crash. `keys` are the store keys that the
 * violation is about. `lineOf` identifies the line of source code that made a call.
 */
import type { ChangeFact } from "../../explain/changes.ts";
import type { CallEnded, CallStarted, HandlerReceived } from "../../trace/architecture.ts";

export interface Task {
  readonly input: HandlerReceived;
  readonly node: number;
  readonly calls: Call[];
}

export interface Call {
  readonly task: Task;
  readonly started: CallStarted;
  readonly startNs: number;
  ended?: CallEnded & { readonly afterNs: number };
}

export type Entry = { readonly atNs: number; readonly event: number; readonly node: number } & (
  | { readonly fact: ChangeFact }
  | { readonly call: Call }
);

export type CallEntry = Extract<Entry, { call: Call }>;

/** A request with more steps, such as a job that handles many rows, is reduced to its steps about `keys`. */
const SHOWN_STEPS = 24;
const SHOWN_ROWS = 3;
const WRITES = ["write", "delete", "add", "next", "batch"];

export const isCall = (entry: Entry): entry is CallEntry => "call" in entry;
export const isWrite = ({ started }: Call): boolean => WRITES.includes(started.method);
export const keysOf = ({ key, items }: CallStarted): string[] => items?.map((item) => item.key) ?? [key];

/** Whether a step may involve one of `keys`. A scan may, and so may a step without a key. */
function mayInvolve(entry: Entry, keys: readonly string[]): boolean {
  if ("fact" in entry) return !("key" in entry.fact) || keys.includes(entry.fact.key);
  const { started } = entry.call;
  if (started.key === "" || started.method === "scan") return true;
  return keysOf(started).some((key) => keys.includes(key));
}

/** Whether the call returned something to its handler: a value, a rejection or an error. A read of null counts too. */
function hasResult({ started, ended }: Call): boolean {
  if (ended === undefined) return false;
  const { type, value } = ended.reply;
  return type !== "ok" || value != null || started.method.startsWith("read");
}

/**
 * The results on which a call may depend: those in its own iteration of a loop, and those from outside any loop, such
 * as a setting that was read once. A call is taken to be in a loop if its task made another call from the same line.
 *
 * For example, after `read(limit)`, a loop calls `read(a)`, `write(a)`, `read(b)` and `write(b)`. The inputs of
 * `write(b)` are `read(limit)` and `read(b)`.
 */
function inputsOf({ call }: CallEntry, entries: readonly Entry[], lineOf: (call: Call) => string): Entry[] {
  const { calls } = call.task;
  const earlier = calls.slice(0, calls.indexOf(call));
  const position = earlier.length;
  const lines = calls.map(lineOf);
  const isInLoop = (index: number): boolean => lines.indexOf(lines[index]!) !== lines.lastIndexOf(lines[index]!);

  // The iteration starts at the latest call from the loop's first line, but after the previous call from this line.
  let iterationStart = position;
  if (isInLoop(position)) {
    const firstLineOfLoop = lines.find((_, index) => isInLoop(index))!;
    const previousFromSameLine = earlier.map(lineOf).lastIndexOf(lineOf(call));
    iterationStart = Math.max(lines.lastIndexOf(firstLineOfLoop, position), previousFromSameLine + 1);
  }

  const inScope = earlier.filter((_, index) => index >= iterationStart || !isInLoop(index));
  const inputs = new Set(inScope.filter(hasResult));
  return entries.filter((entry) => isCall(entry) && inputs.has(entry.call));
}

/** All steps of a short request. Of a long one, those about the keys and the results that led to them. */
export function shownOf(
  entries: readonly Entry[],
  keys: readonly string[],
  lineOf: (call: Call) => string,
): Set<Entry> {
  if (entries.length <= SHOWN_STEPS) return new Set(entries);

  const relevant = entries.filter((entry, index) => index === 0 || mayInvolve(entry, keys));
  // If only the first step is relevant, fall back on all steps. Of too many, the first 12 and the last 12 are
  // shown.
  const candidates = relevant.length > 1 ? relevant : entries;
  const shown = [...candidates.slice(0, SHOWN_STEPS / 2), ...candidates.slice(-SHOWN_STEPS / 2)];

  const needsInputs = ({ call: { started } }: CallEntry): boolean =>
    started.target === "assert" || keysOf(started).some((key) => keys.includes(key));
  const callsToExplain = shown.filter(isCall).filter(needsInputs);
  const inputs = new Set(callsToExplain.flatMap((entry) => inputsOf(entry, entries, lineOf)));
  return new Set([...shown, ...[...inputs].slice(-SHOWN_STEPS)]);
}

/** A long scan's result is reduced to the rows with one of `keys`, or else to its first rows. */
export function shownRows<Row extends { key?: string }>(rows: readonly Row[], keys: readonly string[]): readonly Row[] {
  if (rows.length <= SHOWN_ROWS) return rows;
  const named = rows.filter((row) => keys.includes(row?.key as string));
  return named.length > 0 ? named : rows.slice(0, SHOWN_ROWS);
}
