/** The recorded steps of an architecture's request, and which of them a story shows. */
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

/** A longer request, such as a job that handles many rows, is reduced to its steps about the followed keys. */
const SHOWN_STEPS = 24;
const SHOWN_ROWS = 3;
const WRITES = ["write", "delete", "add", "next", "batch"];

export const isCall = (entry: Entry): entry is CallEntry => "call" in entry;
export const isWrite = ({ started }: Call): boolean => WRITES.includes(started.method);
export const keysOf = ({ key, items }: CallStarted): string[] => items?.map((one) => one.key) ?? [key];

function concerns(entry: Entry, keys: readonly string[]): boolean {
  if ("fact" in entry) return !("key" in entry.fact) || keys.includes(entry.fact.key);
  const { started } = entry.call;
  return started.key === "" || started.method === "scan" || keysOf(started).some((key) => keys.includes(key));
}

/** Whether the handler learned something from it: a value, a rejection or an error. */
const hasResult = (call: Call): boolean =>
  call.ended !== undefined &&
  (call.ended.reply.type !== "ok" || call.ended.reply.value != null || call.started.method.startsWith("read"));

/**
 * The results on which a call may depend: those in its own round of a loop, and those from outside any loop, such as a
 * setting that was read once. `lineOf` tells the rounds apart.
 */
function inputsOf({ call }: CallEntry, kept: readonly Entry[], lineOf: (call: Call) => string): Entry[] {
  const { calls } = call.task;
  const earlier = calls.slice(0, calls.indexOf(call));
  const lines = calls.map(lineOf);
  const isOnce = (at: number): boolean => lines.indexOf(lines[at]!) === lines.lastIndexOf(lines[at]!);
  const loopStart = lines[lines.findIndex((_, at) => !isOnce(at))];
  const roundStart = isOnce(earlier.length)
    ? earlier.length
    : Math.max(lines.lastIndexOf(loopStart!, earlier.length), earlier.map(lineOf).lastIndexOf(lineOf(call)) + 1);
  const inputs = new Set(earlier.filter((one, at) => hasResult(one) && (at >= roundStart || isOnce(at))));
  return kept.filter((one) => isCall(one) && inputs.has(one.call));
}

/** All steps of a short request. Of a long one, those about the keys and the results that led to them. */
export function shownOf(kept: readonly Entry[], keys: readonly string[], lineOf: (call: Call) => string): Set<Entry> {
  if (kept.length <= SHOWN_STEPS) return new Set(kept);
  const relevant = kept.filter((one, at) => at === 0 || concerns(one, keys));
  const all = relevant.length > 1 ? relevant : kept;
  const shown = [...all.slice(0, SHOWN_STEPS / 2), ...all.slice(-SHOWN_STEPS / 2)];
  const decided = shown
    .filter(isCall)
    .filter(
      ({ call: { started } }) => started.target === "assert" || keysOf(started).some((one) => keys.includes(one)),
    );
  const inputs = new Set(decided.flatMap((one) => inputsOf(one, kept, lineOf)));
  return new Set([...shown, ...[...inputs].slice(-SHOWN_STEPS)]);
}

/** A long scan's result is reduced to the rows of the followed keys. */
export function shownRows<Row extends { key?: string }>(rows: readonly Row[], keys: readonly string[]): readonly Row[] {
  if (rows.length <= SHOWN_ROWS) return rows;
  const named = rows.filter((row) => keys.includes(row?.key as string));
  return named.length > 0 ? named : rows.slice(0, SHOWN_ROWS);
}
