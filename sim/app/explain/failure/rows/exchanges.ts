/** Groups the calls into exchanges: a timer, a request or a restart, with the messages that followed from it. */
import type { TraceEvent } from "../../../../trace/event.ts";
import type { Call } from "../handlers/calls.ts";
import type { Wording } from "../handlers/words.ts";
import { type Write } from "../handlers/writes.ts";
import { contains } from "../handlers/entries.ts";
import type { Focus } from "./focus.ts";

export interface Exchange {
  /** In order of time. */
  readonly calls: Call[];
  /** The messages of theirs that a fault dropped. */
  readonly lost: TraceEvent[];
}

/** A chain of messages may never end, so an exchange lasts at most this many times the delay of a late message. */
const LONGEST = 10;

export const isKey = (call: Call, { central, causes, detailed }: Focus): boolean =>
  central.has(call) || causes.has(call) || detailed.has(call);

export const isShown = (call: Call, focus: Focus): boolean =>
  isKey(call, focus) || call.writes.some((write) => focus.shown.has(write));

/**
 * A message joins the exchange that sent it, unless that would hide a race or misstate its receiver's order of changes.
 * `faults` has the events at which faults began.
 */
export function exchangesOf(calls: readonly Call[], focus: Focus, faults: readonly number[], wording: Wording) {
  const { slice, messages, events } = wording;
  const exchanges: Exchange[] = [];
  const positions = new Map<Call | undefined, number>();
  /** By node: the last exchange that shows a call of it. */
  const latest = new Map<string, number>();
  const joins = (call: Call, position: number): boolean => {
    const earlier = exchanges[position]!.calls;
    const first = earlier[0]!;
    if (call.event === earlier.at(-1)!.event && (latest.get(call.node) ?? -1) <= position) return true;
    const { isLate, isDuplicate, overtakenBy } = messages.arrivalOf(call);
    const ageNs = events.at(call.event)!.time - events.at(first.event)!.time;
    if (isLate || isDuplicate || ageNs > LONGEST * messages.lateNs) return false;
    if (!isShown(call, focus)) return true;
    // A net change would hide a decisive write that this call replaces, and a line has room for one message.
    const isReplaced = (write: Write): boolean =>
      focus.decisive.has(write) && call.writes.some((one) => contains(one, write) || contains(write, one));
    const isRival = (one: Call): boolean =>
      one.owner === call.owner &&
      (one.writes.some(isReplaced) ||
        (focus.detailed.has(one) && focus.detailed.has(call) && one.hook === "onMessage"));
    return (
      (latest.get(call.node) ?? -1) <= position &&
      !(overtakenBy !== undefined && (slice.needs.has(call) || isKey(call, focus))) &&
      !earlier.some(isRival) &&
      !faults.some((event) => first.event < event && event < call.event)
    );
  };
  for (const call of calls) {
    const sent = call.hook === "onTimer" ? undefined : positions.get(slice.originOf(call)?.call);
    const position = sent !== undefined && joins(call, sent) ? sent : exchanges.push({ calls: [], lost: [] }) - 1;
    exchanges[position]!.calls.push(call);
    positions.set(call, position);
    if (isShown(call, focus)) latest.set(call.node, position);
  }
  for (const drop of messages.drops.filter(({ fault, reason }) => fault >= 0 || reason !== "loss"))
    exchanges[positions.get(slice.callsBehind(drop.id)[0]) ?? -1]?.lost.push(drop);
  return exchanges;
}
