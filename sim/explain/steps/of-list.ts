/** A run's list as the replay, figures and `explain` show it. */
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

export interface Listed {
  readonly moment: Moment;
  step: Step;
}

/** `upTo`: the event of a failure. The list then ends there, and keeps its last steps if it has too many. */
export function listedSteps(list: StepList, sources: Sources, upTo = Infinity): Listed[] {
  const { survey } = sources;
  const untilNs = survey.times[upTo] ?? Infinity;
  // A node reports what it found on its disk just after the boot that violates an invariant.
  const shown = list.moments.filter(({ effect, isDetail }) => effect !== "served" || !isDetail);
  const earlier = shown.filter(({ timeNs, isAtTime, kind }) =>
    kind === "violation" ? upTo === Infinity : isAtTime ? timeNs < untilNs : timeNs <= untilNs,
  );
  const phases = phaseSteps(survey, upTo);
  const all = phases === undefined ? earlier : earlier.filter(({ kind }) => kind !== "fault");
  const { moments, leftOut } = withinLimit(upTo === Infinity ? all : all.toReversed(), MOST_MOMENTS, list.leftOut);
  const kept = new Set(moments);
  const listed = [...(phases ?? []), ...all.filter((one) => kept.has(one))].map((moment) => ({
    moment,
    step: stepOf(moment, sources),
  }));
  for (const gap of mainGaps(sources.facts.result.leaderGaps)) explainGap(listed, gap, sources);
  const rest = describeLeftOut(leftOut);
  const last = listed.at(-1);
  if (last !== undefined && rest !== "") last.step = { ...last.step, details: [...(last.step.details ?? []), rest] };
  return listed;
}

/** Why no leader was elected belongs to the gap's lost election, or else to its first step. */
function explainGap(listed: readonly Listed[], gap: LeaderGap, { events }: Sources): void {
  const within = listed.filter(({ step }) => step.timeNs >= gap.fromNs && step.timeNs <= gap.untilNs);
  const isElection = ({ step }: Listed): boolean =>
    withinPart(events.at(step.event)?.name ?? "") === "election.started";
  const one = within.find(isElection) ?? within[0];
  const text = gapObstacles(gap);
  if (one !== undefined && text !== "") one.step = { ...one.step, details: [...(one.step.details ?? []), text] };
}

function stepOf(moment: Moment, { survey, events, facts }: Sources): Step {
  const { timeNs, text, isAtTime, effect } = moment;
  const event = isAtTime ? survey.eventAt(timeNs) : moment.event;
  const voters = effect === "election" ? survey.voters.get(event) : undefined;
  const details = voters ? [`votes from ${listOf(voters)}`] : moment.details;
  const own = isAtTime || moment.kind === "fault" ? undefined : events.at(event);
  return {
    event,
    timeNs,
    kind: kindOf(moment, keptAllWrites(facts.result)),
    text,
    ...(details && { details }),
    ...((effect === "operation" || own?.kind === "emit") && own && { mentions: mentionsOf(own) }),
  };
}

/** One conflict. Its step has no count, because the report divides these writes into several kinds. */
export function conflictSteps({ facts, survey, events }: Sources): Step[] {
  const conflict = facts.findConflict?.() ?? firstDiscarded(facts.result, survey);
  if (conflict === undefined) return [];

  const outcome = conflict.areSiblings ? "which gets a sibling" : "which loses a conflict";
  return operationSteps([conflict.write], survey, events).map((step) => ({
    ...step,
    text: `${step.text}, ${outcome}`,
  }));
}

/** For a run that cannot be repeated. A conflict before the first fault says nothing about it. */
function firstDiscarded({ fates, faults }: ListedResult, { times }: Sources["survey"]): RunConflict | undefined {
  const faultNs = faults[0]?.fromNs ?? 0;
  const first = fates?.discarded?.find(({ id }) => times[id]! >= faultNs) ?? fates?.discarded?.[0];
  return first && { write: first.id, areSiblings: false };
}

/** A rollback of writes that were never acknowledged is no harm. */
function kindOf({ kind, effect, severity }: Moment, keptAll: boolean): Step["kind"] {
  if (effect === "end" || effect === "restart") return "recovery";
  if (kind === "fault" || effect === "crash") return "fault";
  return severity || kind === "violation" || (effect === "loss" && !keptAll) ? "harm" : "event";
}

/** The first harm, else the first election or decision after a fault, else the last step. */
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
