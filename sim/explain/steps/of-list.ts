/**
 * Turns a run's *list*, its general timeline of faults, elections and outages, into the steps that the replay,
 * figures and `explain` show.
 *
 * An entry of the list is a `Moment`. One with `isAtTime` belongs to a time and not to an event, one with
 * `isDetail` is of minor interest, and the effect "served" means that clients were not harmed. A step of kind
 * "harm" marks a problem.
 *
 * `Sources` has the run's result (in `facts`), its events, and the `survey` that one pass over the trace collected. A
 * *gap* is a period without a leader.
 */
import type { LeaderGap } from "../../metrics/leader-gap.ts";
import { withinPart } from "../../record/leaders.ts";
import { gapObstacles, mainGaps } from "../leader-gaps.ts";
import { describeLeftOut, MOST_MOMENTS, withinLimit, type Moment } from "../list/moment.ts";
import { keptAllWrites, type ListedResult, type StepList } from "../list/run-steps.ts";
import type { RunConflict } from "../spread/model.ts";
import { listOf } from "../value.ts";
import { mentionsOf } from "./calls.ts";
import { phaseSteps } from "./faults.ts";
import type { Sources } from "./sources.ts";
import type { Step } from "./step.ts";
import { operationSteps } from "./violation.ts";

/** A step, with the entry of the list that it was made from. */
export interface Listed {
  readonly moment: Moment;
  step: Step;
}

/**
 * `upTo` is the event of a failure, if any. The steps then end there, and if there are too many, the latest are
 * kept.
 */
export function listedSteps(list: StepList, sources: Sources, upTo = Infinity): Listed[] {
  const { survey } = sources;
  const untilNs = survey.times[upTo] ?? Infinity;
  const isInRange = ({ timeNs, isAtTime, kind }: Moment): boolean => {
    if (kind === "violation") return upTo === Infinity;
    // Later events of the failure's instant count too. For example, a boot violates an invariant, and the node then
    // reports what it found on its disk.
    return isAtTime ? timeNs < untilNs : timeNs <= untilNs;
  };
  const shown = list.moments.filter(({ effect, isDetail }) => effect !== "served" || !isDetail);
  const inRange = shown.filter(isInRange);

  // The phases of a script replace the steps of its faults.
  const phases = phaseSteps(survey, upTo);
  const candidates = phases === undefined ? inRange : inRange.filter(({ kind }) => kind !== "fault");
  const { moments, leftOut } = withinLimit(
    upTo === Infinity ? candidates : candidates.toReversed(),
    MOST_MOMENTS,
    list.leftOut,
  );
  const kept = new Set(moments);
  const listed = [...(phases ?? []), ...candidates.filter((moment) => kept.has(moment))].map((moment) => ({
    moment,
    step: stepOf(moment, sources),
  }));

  for (const gap of mainGaps(sources.facts.result.leaderGaps)) explainGap(listed, gap, sources);
  const leftOutNote = describeLeftOut(leftOut);
  const last = listed.at(-1);
  if (last !== undefined) addDetail(last, leftOutNote);
  return listed;
}

/** Adds a line below a step, unless the line is empty. */
function addDetail(entry: Listed, line: string): void {
  if (line !== "") entry.step = { ...entry.step, details: [...(entry.step.details ?? []), line] };
}

/** Adds why no leader was elected to the gap's first election, or else to its first step. */
function explainGap(listed: readonly Listed[], gap: LeaderGap, { events }: Sources): void {
  const duringGap = listed.filter(({ step }) => step.timeNs >= gap.fromNs && step.timeNs <= gap.untilNs);
  const isElection = ({ step }: Listed): boolean =>
    withinPart(events.at(step.event)?.name ?? "") === "election.started";
  const target = duringGap.find(isElection) ?? duringGap[0];
  if (target !== undefined) addDetail(target, gapObstacles(gap));
}

function stepOf(moment: Moment, { survey, events, facts }: Sources): Step {
  const { timeNs, text, isAtTime, effect } = moment;
  const event = isAtTime ? survey.eventAt(timeNs) : moment.event;
  const voters = effect === "election" ? survey.voters.get(event) : undefined;
  const details = voters ? [`votes from ${listOf(voters)}`] : moment.details;
  const traceEvent = isAtTime || moment.kind === "fault" ? undefined : events.at(event);
  const hasMentions = traceEvent !== undefined && (effect === "operation" || traceEvent.kind === "emit");

  return {
    event,
    timeNs,
    kind: kindOf(moment, keptAllWrites(facts.result)),
    text,
    ...(details && { details }),
    ...(hasMentions && { mentions: mentionsOf(traceEvent) }),
  };
}

/** A step for one example of a write that conflicted with a concurrent one. The report has the counts. */
export function conflictSteps({ facts, survey, events }: Sources): Step[] {
  const conflict = facts.findConflict?.() ?? firstDiscarded(facts.result, survey);
  if (conflict === undefined) return [];

  const outcome = conflict.areSiblings ? "which gets a sibling" : "which loses a conflict";
  return operationSteps([conflict.write], survey, events).map((step) => ({
    ...step,
    text: `${step.text}, ${outcome}`,
  }));
}

/** Used if the run cannot be repeated to find a conflict: a discarded write, preferably after the first fault began. */
function firstDiscarded({ fates, faults }: ListedResult, { times }: Sources["survey"]): RunConflict | undefined {
  const faultNs = faults[0]?.fromNs ?? 0;
  const first = fates?.discarded?.find(({ id }) => times[id]! >= faultNs) ?? fates?.discarded?.[0];
  return first && { write: first.id, areSiblings: false };
}

function kindOf({ kind, effect, severity }: Moment, areWritesKept: boolean): Step["kind"] {
  if (effect === "end" || effect === "restart") return "recovery";
  if (kind === "fault" || effect === "crash") return "fault";

  // A rollback of writes that were never acknowledged is no harm.
  const isHarmfulLoss = effect === "loss" && !areWritesKept;
  return severity || kind === "violation" || isHarmfulLoss ? "harm" : "event";
}

/**
 * The step that the run is about. From the first fault on, that is the first harm, or else the first change of
 * leader, or else the last notable event.
 */
export function focusOf(listed: readonly Listed[]): Step | undefined {
  const faultNs = listed.find(({ step }) => step.kind === "fault")?.step.timeNs ?? 0;
  const later = listed.filter(({ step }) => step.timeNs >= faultNs);
  const found =
    later.find(({ step }) => step.kind === "harm") ??
    later.find(({ moment }) => moment.kind === "leader" && !moment.isDetail) ??
    later.findLast(({ step, moment }) => step.kind === "event" && moment.effect !== "served") ??
    listed.at(-1);
  return found?.step;
}
