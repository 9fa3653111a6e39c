/** The possible steps of a run that violates an invariant, a consistency level or a check. */
import { clusterSteps, outageSteps } from "./clients.ts";
import { diskSteps, faultSteps, restartSteps } from "./faults.ts";
import { endingStep, lighter, type Sources } from "./sources.ts";
import { WEIGHT, type Candidate } from "./step.ts";
import { assignmentSteps, causeSteps, fewOperations, operationSteps } from "./violation.ts";

export function ofViolation(reported: number, sources: Sources): Candidate[] {
  const { facts, survey, reports, events } = sources;
  const { subject } = facts;
  const { message, kind, isExpected, invocations = [] } = subject;
  const operations = operationSteps(invocations, WEIGHT.cause, survey, events);
  // A cycle is reported at one of its transactions, and divergence where it began. Both are complete only later.
  const event =
    subject.name === "converged"
      ? survey.times.length - 1
      : Math.max(reported, ...operations.map((step) => step.event));
  const mentions = kind === "level" ? [] : reports.mentioning(message, event);
  // A weak store violates a strong level all the time. Its scenario is then about the faults that follow.
  const isBeforeFaults = isExpected && [...survey.faults.values()].every(({ start }) => start.id > event);
  const causes = operations.length > 0 ? [] : causeSteps(subject, survey, events, facts.words);
  const notable = reports.notable(event).map(({ step }) => step);
  // What a node did in the handler that violated the invariant comes before the violation.
  const before = (step: Candidate): Candidate => (step.event === event ? { ...step, event: event - 1 } : step);
  return [
    ...withFailure(operations, event, sources),
    ...fewOperations(event, survey, events).filter((step) => step.event < event),
    ...mentions,
    ...assignmentSteps(subject, survey, events),
    ...lighter(causes, mentions.length > 1 || kind === "check" ? 45 : 0),
    ...(kind === "level" ? [] : lighter(reports.lastOutput(message, event), mentions.length > 1 ? 20 : 0)),
    ...lighter(notable, operations.length > 0 ? 26 : 0),
    ...(isBeforeFaults ? faultSteps(survey, Infinity, undefined) : faultSteps(survey, event, event)),
    ...restartSteps(survey, event, true).map(before),
    ...diskSteps(survey, event, events),
    ...clusterSteps(survey, event, event, true).filter((step) => step.event !== event),
    ...(kind === "check" ? outageSteps(facts, survey, WEIGHT.effect).filter((step) => step.event < event) : []),
    ...(isExpected && kind === "level" ? lighter(endingStep(sources, "recovery"), 25) : []),
  ];
}

/** The checker's sentence starts with the read that cannot be explained, so both make one step. */
function withFailure(operations: readonly Candidate[], event: number, { facts, survey, events }: Sources): Candidate[] {
  const message = facts.subject.message.replace(operations.length > 0 ? / at \d[\d.]*[mµun]?s\b|\.$/g : /\.$/, "");
  const last = operations.find((step) => step.event === event);
  const [read] = /^read of \S+ by \S+ returned (\[.*?\]|\S+?)(?=, )/i.exec(message) ?? [];
  const text = last && read ? last.text + message.slice(read.length) : message;
  const failure: Candidate = {
    event,
    timeNs: survey.times[event] ?? 0,
    kind: "harm",
    text,
    weight: WEIGHT.subject + 9,
  };
  const earlier = operations.filter((step) => step !== last);
  // Any other last operation keeps its step, at the arrival of its reply.
  if (last && !read) earlier.push({ ...last, event: Math.max(0, events.at(event)?.cause ?? 0) });
  return [failure, ...earlier];
}
