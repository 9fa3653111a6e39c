/** The history of one entry of a node's state, and the rules for which of its writes a later call depends on. */
import { equal } from "../../../protocol.ts";
import { repeatCall } from "../../calls/repeat.ts";
import { effectsOf, isRestart, outputsOf, type Call } from "./calls.ts";
import { tokensOf } from "./tokens.ts";
import { type Write } from "./writes.ts";
import { entryAt, withEntry, type Entry } from "./entries.ts";

/** A write, with the call that made it. */
export interface Written {
  readonly call: Call;
  readonly write: Write;
}

/** The writes to one entry, in order of time. It is never empty. */
export type EntryHistory = readonly Written[];

/**
 * The last write that `matters`, by bisection. If a count went from 0 to 5 and had to be at least 2, this finds its
 * change from 1 to 2.
 */
export function lastThat(matters: (written: Written) => boolean, history: EntryHistory): Written | undefined {
  let high = history.length - 1;
  if (matters(history[high]!)) return history[high];
  if (high === 0 || !matters(history[0]!)) return undefined;

  // The write at `low` matters, and the one at `high` does not.
  let low = 0;
  while (high - low > 1) {
    const middle = (low + high) >> 1;
    if (matters(history[middle]!)) low = middle;
    else high = middle;
  }
  return history[low];
}

/**
 * The last write that lowered the entry or lost it in a restart, as a list of at most one. Bisection misses a value that
 * fell and partly recovered, such as an epoch that went from 2 to 0 in a restart, and then to 1.
 */
export function lastSetback(history: EntryHistory): Written[] {
  const isSetback = ({ call, write }: Written): boolean =>
    write.direction === "lowers" || (write.direction === "clears" && isRestart(call));
  return history.filter(isSetback).slice(-1);
}

/**
 * Whether the call found the entry as it was before all its writes. That does not count for data that the call asks for,
 * or that a crash lost.
 */
export function isBackAtStart(call: Call, history: EntryHistory): boolean {
  const firstWrite = history[0]!.write;
  if (!equal(entryAt(call.booted, firstWrite), firstWrite.before)) return false;
  return !asksFor(call, firstWrite) && !history.some((written) => isRestart(written.call));
}

/** Whether a call's input or output has a key of the entry. The name of a node is in too many of them to count. */
export function asksFor(call: Call, { segments }: Entry): boolean {
  return segments.some(({ name, isKey }) => isKey && !call.nodes.includes(name) && tokensOf(call).has(name));
}

/** Whether a write only emptied a queue by answering its requests, and the `next` request would have joined it anyway. */
export function onlyDrainsQueue({ call, write }: Written, next: Call): boolean {
  const drained = write.before;
  const emptiesList = Array.isArray(drained) && equal(write.after, []);
  if (next.hook !== "onRequest" || !emptiesList) return false;
  if (!drained.every((item) => answers(call, item))) return false;

  const joined = entryAt(next.after, write);
  if (!Array.isArray(joined) || joined.length === 0) return false;

  // On the full queue, `next` must do the same, and add the same items.
  const repeated = repeatCall(next, withEntry(next.booted, write, drained));
  const expectedState = withEntry(next.after, write, [...drained, ...joined]);
  return equal(repeated.after, expectedState) && equal(comparableOutputs(repeated), comparableOutputs(next));
}

/** Whether the call replies to a queued item, which is a request or has one in a field. */
export function answers(call: Call, item: unknown): boolean {
  const candidates = [item, ...Object.values(item ?? {})];
  return effectsOf(call, "reply").some(([request]) => candidates.some((candidate) => equal(candidate, request)));
}

const comparableOutputs = (call: Pick<Call, "effects">) => outputsOf(call).map(({ method, args }) => [method, args]);
