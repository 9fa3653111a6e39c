/** The steps of a violation itself: the operations of its counterexample, or the last messages before it. */
import type { TraceEvent } from "../../trace/event.ts";
import type { EventLookup } from "../../trace/lookup.ts";
import { describeCall, describeEvent, type Words } from "../event.ts";
import { endpointName, isClient, type Names } from "../names.ts";
import { describeStep } from "../way.ts";
import { WEIGHT, type Candidate, type Subject } from "./step.ts";
import type { Survey } from "./survey.ts";

/** How far back the causes of an event are followed. */
const MOST_CAUSES = 12;

function causesOf(id: number, events: EventLookup): TraceEvent[] {
  const causes: TraceEvent[] = [];
  for (let event = events.at(id); event !== undefined && causes.length < MOST_CAUSES; event = events.at(event.cause)) {
    causes.push(event);
    if (event.kind === "timer" || event.kind === "boot" || event.kind === "invoke") break;
  }
  return causes;
}

/** `n1 acknowledges c1's write k1 = 1`, at the operation's completion. */
export function operationSteps({ invocations = [] }: Subject, survey: Survey, events: EventLookup): Candidate[] {
  return invocations.toReversed().flatMap((id, rank): Candidate[] => {
    const invocation = events.at(id);
    if (invocation === undefined) return [];
    const last = events.at(survey.completions.get(invocation.operation) ?? -1) ?? invocation;
    const reply = causesOf(last.id, events).find(({ kind, peer }) => kind === "send" && peer === last.node);
    const text = describeOperation(invocation, last, reply?.node, survey.header);
    return [{ event: last.id, timeNs: last.time, kind: "event", text, weight: WEIGHT.cause - rank }];
  });
}

function describeOperation(invocation: TraceEvent, last: TraceEvent, by: number | undefined, names: Names): string {
  const client = endpointName(last.node, names);
  const call = describeCall(invocation.name, invocation.key, invocation.data);
  if (last.kind === "invoke") return `${client} invokes ${call}, which never completes`;
  if (last.kind !== "ok") return describeEvent(last, names);
  const node = by === undefined || isClient(by, names) ? undefined : endpointName(by, names);
  const done = describeCall(last.name, last.key, last.data, true);
  if (last.name === "txn") return `${client} commits ${done}`;
  if (done === call && last.name !== "read")
    return node === undefined ? `${client}'s ${call} succeeds` : `${node} acknowledges ${client}'s ${call}`;
  const result = last.data === null ? "null" : done.slice(done.indexOf(" = ") + 3);
  return `${client}'s ${call} returns ${result}${node === undefined ? "" : ` from ${node}`}`;
}

/** The last messages between nodes that led to an event, and the timer that started them. */
export function causeSteps(event: number, survey: Survey, events: EventLookup, words: Words): Candidate[] {
  const { header } = survey;
  const isShown = ({ kind, node, name }: TraceEvent): boolean =>
    (kind === "send" && !isClient(node, header) && !/^(SYN|SYN-ACK|ACK|FIN)$/.test(name)) ||
    (kind === "timer" && /election/i.test(name));
  return causesOf(event, events)
    .filter(isShown)
    .slice(0, 3)
    .map((cause, rank) => ({
      ...describeStep(cause, { events, header, words }),
      kind: "event",
      weight: [WEIGHT.topic, WEIGHT.context, WEIGHT.filler][rank]!,
    }));
}
