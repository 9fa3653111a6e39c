/**
 * Shortens an explanation by the calls of timers that say little: a timer that only sends a message, and "ticks", which
 * are the calls of a periodic exchange that carries nothing of the failure, such as a failure detector's pings.
 */
import type { ViolatedState } from "../../../explain/steps/index.ts";
import { outside } from "../../../protocol/parts.ts";
import { effectsOf, outputsOf, type Call } from "./calls.ts";
import { rootOf, type Slice } from "./slice.ts";

/**
 * Finds the timers that only send. Such a timer needs no step, because the step that receives its message says all that
 * it did. Returns each timer by the shown call that receives its message.
 */
export function sendingTimers(shown: readonly Call[], slice: Slice, pinned: ReadonlySet<Call>): Map<Call, Call> {
  const timers = new Map<Call, Call>();
  for (const receiver of shown) {
    if (receiver.hook !== "onMessage") continue;
    const sender = slice.originOf(receiver)?.call;
    if (sender === undefined || pinned.has(sender)) continue;

    const isPartlyNeeded = slice.needs.get(sender)?.isWhole === false;
    if (isPartlyNeeded && isTimerThatOnlySends(sender)) timers.set(receiver, sender);
  }
  return timers;
}

function isTimerThatOnlySends(call: Call): boolean {
  if (call.hook !== "onTimer" || call.writes.length > 0) return false;
  return outputsOf(call).every(({ method }) => method === "send");
}

/**
 * Drops the ticks, except each handler's last, and those that another shown call depends on.
 *
 * `checked` has the fields that the failed check read, if a suspect explains the failure. Without a suspect it is
 * empty, because an exchange that ignores those fields may then be the bug.
 */
export function withoutRoutineTicks(
  shown: readonly Call[],
  slice: Slice,
  pinned: ReadonlySet<Call>,
  checked: readonly ViolatedState[],
): Call[] {
  const isTick = (call: Call): boolean => {
    if (pinned.has(call) || !isPeriodicTimer(rootOf(call, slice))) return false;
    const ignoresCheckedFields = checked.length > 0 && !checked.some(({ field }) => usesField(call, field));
    return hasOnlyEmptyMessages(call) || ignoresCheckedFields;
  };

  const kept = new Set<Call>();
  const lastTickByHandler = new Map<string, Call>();
  for (const call of shown) {
    if (isTick(call)) lastTickByHandler.set(call.name, call);
    else kept.add(call);
  }

  // The loop also visits the calls that it adds, so it reaches indirect causes.
  for (const call of kept) {
    for (const cause of slice.needs.get(call)?.causes ?? []) kept.add(cause);
  }
  return shown.filter((call) => kept.has(call) || lastTickByHandler.get(call.name) === call);
}

/** Whether the call handles a timer, and sets the same timer again. */
function isPeriodicTimer(call: Call): boolean {
  return call.hook === "onTimer" && effectsOf(call, "setTimer").some(([name]) => name === call.entry);
}

/** Whether the call only receives and sends messages that have nothing but a type. Those say only that a node is up. */
function hasOnlyEmptyMessages(call: Call): boolean {
  const outputs = outputsOf(call);
  if (outputs.some(({ method }) => method !== "send")) return false;

  const messages = outputs.map(({ args: [, message] }) => message);
  if (call.hook === "onMessage") messages.push(call.input[0]);
  return messages.length > 0 && messages.every((message) => Object.keys(message).length === 1);
}

/** Whether the call reads or writes the field. A check names the field of a protocol's part as `part/field`. */
function usesField({ part, reads, writes }: Call, checkedField: string): boolean {
  const usedFields = [...reads, ...writes.map(({ field }) => field)];
  return usedFields.some((field) => checkedField === (part ? outside(part, field) : field));
}
