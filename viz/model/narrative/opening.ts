/**
 * Chooses the event and the time window at which a replay opens. A "trouble" is a violated invariant or a failed check,
 * and the summary's `focus` is the step that the run is about. Its `suspect` is the first step that differs from a
 * passing version of the protocol. A fault's `did` says whether it had any effect.
 */
import type { Summary } from "../../../sim/explain/steps/index.ts";
import { NEVER } from "../indexing/intervals.ts";
import type { Run } from "../run.ts";
import type { FaultSpan, Trouble } from "./story.ts";

/** The index of the step to open on: a failure's suspect, or else the focus. With a missed write it is the focus. */
export function openingStep(summary: Summary | undefined): number {
  if (summary === undefined) return -1;
  const suspect = summary.missedWrite === undefined ? summary.suspect?.step : undefined;
  return suspect ?? summary.focus ?? -1;
}

/**
 * The event to open on: the first of these that exists.
 *
 * 1. The opening step, unless there is an unexpected violation and the summary is about something else.
 * 2. The most important trouble.
 * 3. In a run with faults, the point where the logs diverge.
 * 4. The first fault after the cluster began to work: that is, after its first election or first success.
 * 5. The point where it began to work, or else the first fault, or else the last boot.
 */
export function openingOf(run: Run): number {
  const { divergence, elections, faults, summary, troubles } = run.story;
  const effectiveFaults = faults.filter((fault) => fault.did);
  const trouble = troubleToShow(troubles, effectiveFaults);
  const focus = summary?.steps[openingStep(summary)];
  const isUnexpectedViolation = trouble?.type === "violation" && !trouble.expected;
  const summaryOmitsViolation = isUnexpectedViolation && summary?.kind !== "violation";
  if (focus !== undefined && !summaryOmitsViolation) return focus.event;
  if (trouble !== undefined) return trouble.event;
  if (effectiveFaults.length > 0 && divergence !== undefined) return divergence;

  const firstWorking = elections[0] ?? firstServed(run);
  const fault = effectiveFaults.find(({ begin }) => firstWorking !== undefined && begin >= firstWorking);
  return fault?.begin ?? firstWorking ?? effectiveFaults[0]?.begin ?? firstAllUp(run);
}

/**
 * Unexpected troubles come before expected ones, and then violations before the rest. Among equals it takes the first,
 * unless that precedes all faults and a later one happens during a fault.
 */
function troubleToShow(troubles: readonly Trouble[], faults: readonly FaultSpan[]): Trouble | undefined {
  const rank = ({ expected, type }: Trouble): number => (expected ? 2 : 0) + (type === "violation" ? 0 : 1);
  const least = Math.min(...troubles.map(rank));
  const mostImportant = troubles.filter((trouble) => rank(trouble) === least);
  const first = mostImportant[0];
  if (first === undefined || faults.some(({ begin }) => begin <= first.event)) return first;

  const isDuringFault = ({ event }: Trouble): boolean => faults.some(({ begin, end }) => begin <= event && event < end);
  return mostImportant.find(isDuringFault) ?? first;
}

/** The event at which an operation first succeeded while every node was up. */
function firstServed(run: Run): number | undefined {
  const { count, end } = run.operations;
  let first = NEVER;
  for (let operation = 0; operation < count; operation += 1) {
    const event = end[operation] as number;
    if (event < first && run.outcomeOf(operation) === "ok" && isAllUp(run, event)) first = event;
  }
  return first === NEVER ? undefined : first;
}

/** The event at which the last node first boots, or 0 if one never does. */
function firstAllUp(run: Run): number {
  const boots = run.story.spans.map((spans) => spans.find(({ status }) => status === "up")?.from ?? NEVER);
  const last = Math.max(0, ...boots);
  return last < run.count ? last : 0;
}

function isAllUp(run: Run, event: number): boolean {
  return run.nodes.every((_, node) => run.spanAt(node, event)?.status === "up");
}

/** A run with at most this many messages is shown whole. */
const FEW_MESSAGES = 400;
/** The window of a violation reaches back to earlier steps as long as their messages can be drawn as arrows. */
const MESSAGES_WITH_STEPS = 1_200;

/**
 * The first and the last event that the timeline shows at first. Undefined means the events around the opening
 * event.
 */
export function openingSpanOf(run: Run): readonly [first: number, last: number] | undefined {
  const { summary } = run.story;
  const lastEvent = run.count - 1;
  if (summary?.kind === "metric" || run.story.result?.alerts !== undefined) return [0, lastEvent];

  const stepEvents = (summary?.steps ?? []).map(({ event }) => event).filter((event) => event < lastEvent);
  // `flights` are the run's messages.
  if (run.flights.count <= FEW_MESSAGES) {
    // The end of a run may come long after its last message.
    const lastSend = run.flights.start.at(-1) ?? lastEvent;
    return [0, Math.max(...stepEvents, lastSend)];
  }

  const focus = summary?.steps[summary.focus]?.event;
  if (focus === undefined) return undefined;
  if (summary?.kind === "none") {
    return run.story.faults.length > 0 ? [Math.min(...stepEvents), Math.max(...stepEvents)] : undefined;
  }

  const isNearFocus = (event: number): boolean => run.flights.countBegunIn(event, focus) < MESSAGES_WITH_STEPS;
  const earlierSteps = stepEvents.filter((event) => event < focus && isNearFocus(event));
  return earlierSteps.length === 0 ? undefined : [Math.min(...earlierSteps), focus];
}

/** The text of a step. The step that a metric's run opens on always names that metric. */
export function stepCaption({ story: { summary } }: Run, at: number): string | undefined {
  const text = summary?.steps[at]?.text;
  const measured = summary?.measured;
  if (text === undefined || measured === undefined || at !== summary?.focus) return text;
  return text.startsWith(measured) ? text : `${measured}: ${text}`;
}

/** Whether the summary's headline and focus already state the failure at this event, so that no other panel has to. */
export function statesFailureAt({ story: { summary, troubles } }: Pick<Run, "story">, event: number): boolean {
  if (summary === undefined || summary.steps[summary.focus]?.event !== event) return false;
  const { kind, verdict } = summary;
  if (kind !== "check") return kind === "violation" || kind === "level";
  // A failed check's story can open on an invariant's violation, whose message it lacks.
  return verdict === "fail" && !troubles.some((trouble) => trouble.event === event && trouble.type === "violation");
}
