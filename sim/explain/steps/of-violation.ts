/**
 * The steps that explain a violated invariant, consistency level or check, from the trace alone. It is used if no rerun
 * recorded the handlers' calls.
 *
 * - `subject` is the failed check. Its `kind` is "violation" for an invariant, "level" for a consistency level, and
 *   "check" for another expectation. Its counterexample (`invocations`) is the operations that show the violation.
 * - `list` is the run's general timeline: its faults, elections and so on.
 * - `survey` has facts collected from the whole trace, such as each event's time and each election's voters.
 *
 * Events are referred to by their ids. `index.ts` later sorts the steps by event, and removes duplicates.
 */
import type { StepList } from "../list/run-steps.ts";
import { briefText, circleName } from "../refutation.ts";
import { listOf } from "../value.ts";
import { isDelta } from "./calls.ts";
import { diskSteps, lossTexts } from "./faults.ts";
import { listedSteps } from "./of-list.ts";
import { endingStep, type Sources } from "./sources.ts";
import type { Step } from "./step.ts";
import { causeSteps, operationSteps } from "./violation.ts";
import { retrySteps, writesSeenBy } from "./writes.ts";

/**
 * Whether the timeline continues after the failure. It does for an expected violation of a consistency level: a
 * weak store violates it all the time, so the first violation is not the end of the story.
 */
export const keepsLaterSteps = ({ kind, isExpected }: Sources["facts"]["subject"]): boolean =>
  isExpected && kind === "level";

/** The failure, then its evidence, and then the run's list. `reported` is the event at which the check reported it. */
export function ofViolation(reported: number, list: StepList, overwrites: readonly Step[], sources: Sources): Step[] {
  const { facts, survey, reports, events } = sources;
  const { subject } = facts;
  const { kind, invocations = [] } = subject;
  const names = subject.mentions?.names ?? (subject.key === undefined ? [] : [subject.key]);

  const invokeEvents = invocations.flatMap((id) => events.at(id) ?? []);
  const retries = retrySteps(invokeEvents, reported, sources);
  // If an increment was retried, the retry explains a wrong sum, so the increments and decrements (`isDelta`) are
  // omitted.
  const shownInvocations = invokeEvents.filter((call) => retries.length === 0 || !isDelta(call)).map(({ id }) => id);
  const operations = counterexampleSteps(shownInvocations, sources);

  // The event at which to show the failure. A cycle is reported at one of its transactions, but is complete only
  // with the last. `converged` is reported where the replicas diverged, but fails at the end of the run.
  const event =
    subject.name === "converged"
      ? survey.times.length - 1
      : Math.max(reported, ...operations.map((step) => step.event));

  const reportSteps = kind === "level" ? [] : reports.mentioning(names, event);
  const needsCauses = operations.length === 0 && reportSteps.length <= 1 && kind !== "check";

  const listsWholeRun = keepsLaterSteps(subject);
  const losses = lossTexts(survey);
  const timelineSteps = listedSteps(list, sources, listsWholeRun ? Infinity : event).map(({ step, moment }): Step => {
    const voters = moment.effect === "election" ? survey.voters.get(step.event) : undefined;
    const quorum = voters ? ` by ${voters.length} of ${survey.header.nodes.length} nodes (${listOf(voters)})` : "";
    const text = (moment.isAtTime ? step.text : (losses.get(step.event) ?? step.text)) + quorum;
    // What a node did in the handler that violated the invariant comes before the violation.
    const movesBeforeFailure = !listsWholeRun && moment.effect !== "operation" && step.event >= event;
    return { ...step, text, ...(voters && { details: undefined }), ...(movesBeforeFailure && { event: event - 1 }) };
  });

  // An operation may have a step both in the timeline and in the counterexample. The timeline's is kept only if it
  // starts with the same text, and the operation is not the failure itself.
  const isReplaced = (step: Step): boolean =>
    operations
      .filter((operation) => operation.event === step.event)
      .some((operation) => operation.event === event || !step.text.startsWith(operation.text));

  return [
    ...withFailure(operations, event, sources),
    ...retries,
    ...overwrites,
    ...operationSteps(writesSeenBy(invokeEvents, sources), survey, events, event),
    ...reportSteps,
    ...(needsCauses ? causeSteps(subject, survey, events, facts.words) : []),
    ...(kind === "level" ? [] : reports.lastOutput(names, event)),
    ...diskSteps(survey, event, events),
    ...(listsWholeRun ? endingStep(sources, "recovery") : []),
    ...timelineSteps.filter((step) => !isReplaced(step)),
  ];
}

/**
 * A step for each operation of a counterexample. Transactions get the labels that the checker's message uses, such as
 * `T1`, which number them in the order of their invocations.
 */
export function counterexampleSteps(invocations: readonly number[], { facts, survey, events }: Sources): Step[] {
  const numbers = invocations.map((id) => survey.invocations.indexOf(id));
  const isLabelled = facts.subject.transactions?.every((transaction) => numbers.includes(transaction)) === true;
  return invocations.flatMap((id, index) => {
    return operationSteps([id], survey, events, Infinity, isLabelled ? `T${numbers[index]}` : undefined);
  });
}

/**
 * The failure's step (`kind: "harm"`), followed by the operations' steps. If the failure is an invalid read, the
 * read and the failure become one step.
 */
export function withFailure(operations: readonly Step[], event: number, { facts, survey, events }: Sources): Step[] {
  const { message, brief, anomaly = "", key, mentions: subjectMentions } = facts.subject;
  const last = operations.find((step) => step.event === event);

  // `brief` is the checker's finding in two parts: the offending `read`, and the `rest`. `cycle` is a fuller name
  // for a transactional anomaly, such as "G2-item (write skew)".
  const sentence = operations.length > 0 && brief ? briefText(brief) : message.replace(/\.$/, "");
  const cycle = circleName({ anomaly });
  let text = sentence;
  if (last && brief?.read) text = last.text + brief.rest;
  else if (cycle) text = cycle + sentence.slice(anomaly.length);

  const operationMentions = operations.flatMap((step) => step.mentions ?? []);
  const names = [
    ...new Set([...(key === undefined ? [] : [key]), ...operationMentions.flatMap((mention) => mention.names)]),
  ];
  const mentions = subjectMentions ?? {
    names,
    values: [...new Set(operationMentions.flatMap((mention) => mention.values))],
  };

  const earlier = operations.filter((step) => step !== last);
  // Any other last operation keeps its step, at the arrival of its reply.
  if (last && !brief?.read) earlier.push({ ...last, event: Math.max(0, events.at(event)?.cause ?? 0) });
  const timeNs = survey.times[event] ?? 0;
  return [{ event, timeNs, kind: "harm", text, mentions }, ...earlier];
}
