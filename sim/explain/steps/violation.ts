/**
 * The steps of a violation itself: the operations of its counterexample, or the last messages before it.
 *
 * A step is one line of an explanation, tied to a trace event. Its `mentions` are the values that it refers to.
 * `survey` is an index of the trace. `pathTo` lists an event's chain of causes, the latest first.
 */
import { pathTo } from "../causes/causes.ts";
import type { TraceEvent } from "../../trace/event.ts";
import type { EventLookup } from "../../trace/lookup.ts";
import type { Words } from "../event.ts";
import { describeOperation } from "../list/operations.ts";
import { isClient } from "../names.ts";
import { formatDuration } from "../../text/units.ts";
import { describeStep } from "../way.ts";
import { mentionsOf } from "./calls.ts";
import type { Step, Subject } from "./step.ts";
import type { Survey } from "./survey.ts";

/** How far back the causes of an event are followed. */
const MOST_CAUSES = 12;
/** How many events are searched for a message that overtook another. */
const MOST_SCANNED = 50_000;
/** A message that takes longer is shown with its delay. */
const LATE_NS = 100_000_000;

/**
 * A step for each operation, such as `n1 acknowledges c1's write k1 = 1`. It is at the operation's completion, or at
 * its start if it has not completed by the event `upTo`. `invocations` are the ids of the operations' first events.
 */
export function operationSteps(
  invocations: readonly number[],
  survey: Survey,
  events: EventLookup,
  upTo = Infinity,
  label?: string,
): Step[] {
  return invocations.toReversed().flatMap((id): Step[] => {
    const invocation = events.at(id);
    if (invocation === undefined) return [];

    const end = events.at(survey.completions.get(invocation.operation) ?? -1);
    const isComplete = end !== undefined && end.id <= upTo && end.reason !== "end of run";
    const last = isComplete ? end : invocation;
    // The send that caused the completion shows which node replied.
    const reply = pathTo(events, last.id, MOST_CAUSES).find(({ kind, peer }) => kind === "send" && peer === last.node);
    const text = describeOperation(invocation, last, reply?.node, survey.header, label);
    const mentions = mentionsOf(invocation, last);
    return [{ event: last.id, timeNs: last.time, kind: "event", text, mentions }];
  });
}

/** The last messages and election timers that led to a violation, and a message that overtook the last of them. */
export function causeSteps(
  { event = -1, mentions }: Subject,
  survey: Survey,
  events: EventLookup,
  words: Words,
): Step[] {
  const { header } = survey;
  const isShown = ({ kind, node, name }: TraceEvent): boolean => {
    if (kind === "timer") return /election/i.test(name);
    return kind === "send" && !isClient(node, header) && !/^(SYN|SYN-ACK|ACK|FIN)$/.test(name);
  };

  const causes = pathTo(events, event, MOST_CAUSES);
  const stepOf = (cause: TraceEvent): Step => {
    const step = describeStep(cause, { events, header, words });
    const delivery = causes.find((effect) => effect.kind === "deliver" && effect.cause === cause.id);
    const delayNs = (delivery?.time ?? 0) - cause.time;
    const text = delayNs > LATE_NS ? `${step.text}, which arrives only ${formatDuration(delayNs)} later` : step.text;
    return { ...step, text, mentions: mentionsOf(cause), kind: "event" };
  };

  const shown = causes.filter(isShown).slice(0, 3);
  const overtaker = shown[0] && overtakerOf(shown[0], mentions?.names ?? [], event, events);
  return [...shown, ...(overtaker ? [overtaker] : [])].map(stepOf);
}

/**
 * A message that may have overtaken `last`: the first different one that was sent to the same receiver after `last`,
 * and before the event `upTo`. Both must have a value that the violation names, in the same field. If the violation
 * names 3 and 4, and `last` has `term: 3`, then a later message with `term: 4` qualifies.
 */
function overtakerOf(
  last: TraceEvent,
  namedValues: readonly string[],
  upTo: number,
  events: EventLookup,
): TraceEvent | undefined {
  const isNamed = ([field, value]: [string, unknown]): boolean =>
    field !== "type" && namedValues.includes(String(value));
  const namedFields = Object.entries(Object(last.data))
    .filter(isNamed)
    .map(([field]) => field);

  for (let id = last.id + 1; id < Math.min(upTo, last.id + MOST_SCANNED); id += 1) {
    const other = events.at(id)!;
    if (other.kind !== "send" || other.peer !== last.peer) continue;

    const isSame =
      other.name === last.name && namedFields.every((field) => Object(other.data)[field] === Object(last.data)[field]);
    if (!isSame && namedFields.some((field) => isNamed([field, Object(other.data)[field]]))) return other;
  }
  return undefined;
}
