/**
 * The steps (lines of an explanation) for writes that a counterexample does not list, but that explain it.
 *
 * `invocations` are the first events of the counterexample's operations. `survey` is an index of the trace: it has
 * each operation's completion event, and every reply that a node sent for a write.
 */
import { sumBy } from "../../data/sum.ts";
import type { TraceEvent } from "../../trace/event.ts";
import { endpointName } from "../names.ts";
import { formatCount } from "../../text/units.ts";
import { formatValue } from "../value.ts";
import { callText, isDelta, mentionsOf } from "./calls.ts";
import type { Reply } from "./replies.ts";
import type { Sources } from "./sources.ts";
import type { Step } from "./step.ts";

/** How many writes before a read are searched for the value that it returned. */
const MOST_SEARCHED = 500;

/** The invocations of the writes whose values these reads returned, except those that are in `invocations` already. */
export function writesSeenBy(invocations: readonly TraceEvent[], { survey, events }: Sources): number[] {
  const writes = [...survey.replies.writes.values()].map(({ invocation }) => invocation);
  const seen = invocations.flatMap(({ name, key, operation }) => {
    const result = name === "read" ? events.at(survey.completions.get(operation) ?? -1) : undefined;
    if (result?.kind !== "ok" || result.data === null) return [];

    const value = formatValue(result.data, Infinity);
    const isSource = (id: number): boolean => {
      const write = events.at(id)!;
      return write.name === "write" && write.key === key && formatValue(write.data, Infinity) === value;
    };
    const earlier = writes.filter((id) => id < result.id).slice(-MOST_SEARCHED);
    return earlier.findLast(isSource) ?? [];
  });
  return [...new Set(seen)].filter((id) => !invocations.some((invocation) => invocation.id === id));
}

/**
 * Finds a write that was acknowledged for two different attempts by the event `upTo`, and so may have been applied
 * twice. Returns a step for each acknowledgement, or none if no such write is related to the counterexample.
 */
export function retrySteps(invocations: readonly TraceEvent[], upTo: number, { survey, events }: Sources): Step[] {
  const retried = [...survey.replies.writes.values()].flatMap(({ invocation, replies: [first, ...later] }) => {
    const repeats = later.filter(({ attempt, event }) => attempt !== first!.attempt && event <= upTo);
    if (repeats.length === 0) return [];

    // Increments are all alike, so any of them on the same key may be the cause.
    const call = events.at(invocation)!;
    const isRelated = invocations.some(({ id, key }) => id === invocation || (key === call.key && isDelta(call)));
    return isRelated ? [{ call, first: first!, second: repeats[0]!, repeats: repeats.length }] : [];
  });
  if (retried[0] === undefined) return [];

  const { call, first, second } = retried[0];
  const nameOf = ({ node }: { readonly node: number }): string => endpointName(node, survey.header);
  const mentions = mentionsOf(call);
  const total = sumBy(retried, ({ repeats }) => repeats);
  const totalNote = total > 1 ? ` (${formatCount(total)} repeated acknowledgements in all)` : "";
  const operation = `${nameOf(call)}'s ${callText(call)}`;
  const secondAcknowledgement = `${nameOf(second)} acknowledges it a second time${totalNote}`;

  // An attempt can wait in the network or at a paused node, so it may be answered after a later one.
  const isOvertaken = second.attempt < first.attempt;
  const attemptNote = isOvertaken ? `attempt ${first.attempt} of ` : "";
  let firstText = `${nameOf(first)} executes ${attemptNote}${operation}`;
  if (first.isLost) firstText += ", but the response is lost";
  else if (!isOvertaken) firstText += ", but the response does not arrive in time";

  const reason = isOvertaken ? `attempt ${second.attempt} of ${operation} was delayed` : `${nameOf(call)} retries it`;
  const stepAt = ({ event, timeNs }: Reply, text: string): Step => ({ event, timeNs, text, mentions, kind: "event" });
  return [stepAt(first, firstText), stepAt(second, `${reason}, and ${secondAcknowledgement}`)];
}
