/**
 * When a candidate's run may end. A run that ends at the failure proves nothing about the fixed design, which may need
 * longer to answer, to recover or to converge. Only the original's quiet time is known to be enough for that.
 */
import { maxOf } from "../../../data/sum.ts";
import { isJudgedAtEnd } from "../assumptions.ts";
import { faultsOf, pick, roundUp, scriptOf, startOf, timeOf, timeText, without } from "../data.ts";
import type { Fields, ScenarioData } from "../data.ts";
import type { FoundRun } from "./gate.ts";

/** Lengthens a candidate that ends too early, up to the original's `duration`. */
export function withQuietTime(candidate: ScenarioData, found: FoundRun): ScenarioData {
  const { scenario, target, observation, generated } = found;
  if (!generated.hasOperations || isJudgedAtEnd(target, scenario, observation)) {
    return withOriginalQuietTime(candidate, found);
  }

  // An invariant needs no quiet time. A check of the history needs an answer to the last operation.
  const isExpectation = Object.hasOwn(found.original["expect"] ?? {}, target.name);
  if (!isExpectation || scriptOf(candidate) === undefined) return candidate;

  const { duration, workload } = scenario.world;
  const neededNs = Math.min(duration, nextStep(lastOperationNs(candidate, found) + workload.timeout));
  return neededNs > durationOf(candidate, found) ? { ...candidate, duration: timeText(neededNs) } : candidate;
}

/** The end of the run moves together with the end of the workload, so the final reads keep their time too. */
function withOriginalQuietTime(candidate: ScenarioData, found: FoundRun): ScenarioData {
  const { original, scenario, observation } = found;
  const { duration, workload } = scenario.world;

  const lastFaultEndNs = maxOf(observation.faults.flat(), ({ fromNs, untilNs }) => untilNs ?? fromNs, 0);
  const afterFaultsNs = duration - lastFaultEndNs;
  // While all nodes pause, for days perhaps, the operations before that get no time.
  const pauseEndsNs = faultsOf(original).flatMap((fault) => (pausesAll(fault) ? latestEndOf(fault) : []));
  const quietFromNs = Math.max(lastOperationNs(original, found), ...pauseEndsNs.filter((endNs) => endNs < duration));
  const afterOperationsNs = Math.max(duration - quietFromNs, workload.timeout);
  const neededNs = Math.max(
    lastOperationNs(candidate, found) + afterOperationsNs,
    ...faultsOf(candidate).map((fault) => latestEndOf(fault) + afterFaultsNs),
  );

  const endNs = Math.min(duration, Math.max(roundUp(neededNs), durationOf(candidate, found)));
  const ended = { ...candidate, duration: timeText(endNs) };
  if (candidate.workload === undefined || candidate.workload["clients"] === 0) return ended;

  // A default `until` depends on the expectations, of which shrinking keeps only one.
  const needsUntil = original.workload?.["until"] !== undefined || scriptOf(candidate) === undefined;
  const untilNs = Math.max(workload.until - (duration - endNs), lastScriptedNs(candidate) + 1);
  const ending = { ...(needsUntil && { until: timeText(untilNs) }), ...pick(original.workload ?? {}, "final") };
  return { ...ended, workload: { ...without(candidate.workload, "until", "final"), ...ending } };
}

const pausesAll = ({ pause }: Fields): boolean => [pause].flat().includes("all");

const durationOf = (data: ScenarioData, { scenario }: FoundRun): number =>
  timeOf(data["duration"]) ?? scenario.world.duration;

/** When the last operation may start. */
function lastOperationNs(data: ScenarioData, found: FoundRun): number {
  const { clients, until } = found.scenario.world.workload;
  if (clients === 0 || data.workload?.["clients"] === 0) return 0;
  if (scriptOf(data) !== undefined) return lastScriptedNs(data);
  return Math.min(until, timeOf(data.workload?.["until"]) ?? durationOf(data, found));
}

const lastScriptedNs = (data: ScenarioData): number => maxOf(scriptOf(data) ?? [], startOf, 0);

/** Infinity if only the run decides it. A fault without `for` counts from its start. */
function latestEndOf(fault: Fields): number {
  const window = fault["between"] as readonly unknown[] | undefined;
  const startNs = timeOf(fault["at"]) ?? timeOf(window?.[1]) ?? Infinity;
  return "for" in fault ? startNs + (timeOf(fault["for"]) ?? Infinity) : startNs;
}

const nextStep = (timeNs: number): number => roundUp(timeNs + 1);
