/**
 * One search backwards from a failure, breadth first. It orders the calls by their distance: the number of dependencies
 * between a call and the failure. A call, or the failed check itself, depends on three kinds of thing:
 *
 * | kind    | it leads to                                                                                          |
 * | ------- | ---------------------------------------------------------------------------------------------------- |
 * | value   | the write that decided the call, and the write that this one replaced                                |
 * | object  | the sender of a message, the calls that received or answered a request, the send that froze a record |
 * | absence | the call that took a value back, removed pending work or ignored an input, and an overtaken message  |
 *
 * For example, a read returns an old `physical`. The call that last wrote `physical` is one step away, however long ago
 * it ran, and so precedes the recent calls of a healthy node.
 */
import { isRestart, type Call } from "../handlers/calls.ts";
import type { Messages } from "../handlers/messages.ts";
import { rootOf, type Slice } from "../handlers/slice.ts";
import { answeredBy, refusedBy } from "../handlers/start.ts";
import type { Write } from "../handlers/writes.ts";
import { isDurable } from "./changes.ts";
import { isDivergence, updateTest, type Findings, type Focus } from "./focus.ts";
import { movesBackwards } from "./values.ts";

/** Every call that the failure depends on, the nearest first. */
export function nearestFirst(findings: Findings, focus: Focus, messages: Messages): Set<Call> {
  const { failure, slice, start, ignored, origins, attempts } = findings;
  const dependenciesOf = (call: Call): Call[] => [
    ...senderOf(call, slice),
    ...overtakenBy(call, failure.calls, messages),
    ...[...(slice.needs.get(call)?.causes ?? [])].sort((a, b) => b.index - a.index),
    ...overwrittenBefore(call, slice),
  ];

  const refusals = findings.stall ? [...focus.central].filter((call) => refusedBy(call).length > 0) : [];
  const failing = [start.last ?? start.answers?.at(-1) ?? refusals].flat();

  // These are the dependencies of the check itself.
  const withUndone = (call: Call): Call[] => [call, ...(slice.needs.get(call)?.undone ?? []).map(({ call }) => call)];
  const withSender = (call: Call): Call[] => [call, ...senderOf(call, slice)];
  const reached = new Set([
    ...failing,
    ...origins.flatMap(({ call, timerSetters }) => [...withUndone(call), ...timerSetters]),
    ...ignored,
    ...takingBack(findings, focus).flatMap(withUndone),
    ...[...focus.central].flatMap(withSender),
    ...attempts,
    ...handlingRequests(findings, focus),
  ]);

  // The loop also visits the calls that it adds.
  for (const call of reached) {
    for (const dependency of dependenciesOf(call)) reached.add(dependency);
  }
  // The check itself read what the others wrote.
  for (const call of failure.calls.toReversed()) if (slice.needs.has(call)) reached.add(call);
  return reached;
}

/** Empty unless the call received a message. */
function senderOf(call: Call, slice: Slice): Call[] {
  const sender = call.hook === "onMessage" ? slice.originOf(call)?.call : undefined;
  return sender === undefined ? [] : [sender];
}

/** For each value that decided the call, the writer of the value before it. Overwriting that may have been the bug. */
function overwrittenBefore(call: Call, slice: Slice): Call[] {
  return (slice.needs.get(call)?.deciding ?? []).flatMap((deciding) => {
    const writes = slice.historiesOf(call.owner, deciding.field, call.index);
    const history = writes.find((ofEntry) => ofEntry.some(({ write }) => write === deciding)) ?? [];
    return history[history.findIndex(({ write }) => write === deciding) - 1]?.call ?? [];
  });
}

/**
 * The later call whose message this call's message overtook, if it changed anything. The slice may lack that call if it
 * only restores a value, yet its lateness is often the bug.
 */
function overtakenBy(call: Call, calls: readonly Call[], messages: Messages): Call[] {
  if (messages.arrivalOf(call).overtakes === undefined) return [];
  const isOvertaken = (other: Call): boolean =>
    // For a message's handler, `input[1]` is the sender.
    other.node === call.node && other.input[1] === call.input[1] && messages.arrivalOf(other).overtakenBy !== undefined;
  const late = calls.slice(call.index + 1).find(isOvertaken);
  return late !== undefined && late.writes.length > 0 ? [late] : [];
}

/**
 * The needed calls that took something back, the latest first: a restart, or a call that moved a durable or a checked
 * value backwards. The clients' values have no order, since concurrent writes of 11 and 10 may well end with 10. So of
 * those, only the loss of a counterexample's value counts.
 */
function takingBack(findings: Findings, { checked }: Focus): Call[] {
  const { failure, slice } = findings;
  const storesUpdate = updateTest(failure.calls, "added");
  const losesUpdate = updateTest(failure.calls, "removed", failure.operations);
  const matters = (call: Call, write: Write): boolean =>
    storesUpdate(write) ? losesUpdate(write) : checked.has(write) || isDurable(findings, call, write);
  const takesBack = (call: Call): boolean =>
    isRestart(call) || call.writes.some((write) => movesBackwards(call, write) && matters(call, write));
  return failure.calls.filter((call) => slice.needs.has(call) && takesBack(call)).reverse();
}

/** The calls that received and answered the failure's operations, and the commands that changed what the check saw. */
function handlingRequests({ failure, slice, start, stall }: Findings, { checked }: Focus): Call[] {
  const { calls, operations } = failure;
  const isOperation = (call: Call): boolean => {
    const handled = call.hook === "onOperation" ? [call.input[0].operation] : answeredBy(call);
    return !isDivergence(failure) && stall === undefined && handled.some((operation) => operations.includes(operation));
  };
  const isCommand = ({ hook, writes }: Call): boolean =>
    hook === "onCommand" && writes.some((write) => checked.has(write));

  // An answer may come from the exchange of another request, which the reader would otherwise never see.
  const answers = start.answers ?? [];
  const requests = answers.map((call) => rootOf(call, slice)).filter(({ hook }) => hook === "onRequest");

  // A stale read does not depend on its node's copy of the update, yet that shows whether it was missing or overlooked.
  const wrongAnswer = answers.at(-1);
  const storesUpdate = updateTest(calls, "added", operations);
  const unusedCopy = calls.find(
    ({ node, index, writes }) => node === wrongAnswer?.node && index < wrongAnswer.index && writes.some(storesUpdate),
  );

  const handling = calls.filter((call) => call === unusedCopy || isOperation(call) || isCommand(call));
  return [...handling.reverse(), ...requests];
}
