/**
 * Adds walks to a hunt. A walk is a short random schedule of deliveries, timeouts and faults, run outside the
 * simulator (see `sim/walk`). Each job of the hunt takes one *slice*: a batch of walks with a budget of steps. The
 * job's position in the hunt decides the kind of slice, and the seed decides what is random in it.
 *
 * The simulator then has to reproduce a walk's failure, from a scenario that is either "timed" (it has real times)
 * or "untimed" (an explicit schedule of steps). "Stated" settings are those that the user wrote. `soFar` is the
 * job's outcome from the searches before this one, and a remark is a note for the report.
 */
import { remark, type Remark } from "../../explain/remarks/remark.ts";
import type { WalkObstacle } from "../../explain/remarks/walks.ts";
import { isAsyncNode } from "../../guests/common/guest.ts";
import { isBareSearch } from "../../protocol/search/bare-search.ts";
import { programOf } from "../../runtime/program.ts";
import { loadFor } from "../../scenario/load.ts";
import type { CampaignPlan, Failure, Job } from "../jobs/job.ts";
import type { Fields } from "../swarm/data.ts";
import type { Generation } from "../swarm/generate.ts";
import { generationOf, withMutant } from "../swarm/plan.ts";
import { DELAYS } from "../walks/cluster.ts";
import { takeWalks, type WalkMeans, type Walked } from "../walks/walks.ts";
import { actedIn, withCounts } from "./fold.ts";
import { budgetedSlices, CLOSING, closingSlices, positionOf, sliceAt, stepsOfSlice } from "./schedule.ts";
import type { Search, Searched, SeedRuns } from "./search.ts";
import { excludes } from "../../scenario/contract/assumptions.ts";

/** If a slice has no walks, only every 16th says why. A shorter hunt would have had few walks anyway. */
const REMARK_EVERY = 16;

/** A walk keeps these settings. It would ignore any other. */
const KEPT_SETTINGS = [
  "version",
  "name",
  "description",
  "protocol",
  "model",
  "invariants",
  "options",
  "nodes",
  "roles",
  "seed",
];

/** The first stated setting that a walk would ignore. */
export const unkeptSetting = (stated: Fields): string | undefined =>
  Object.keys(stated).find((key) => !KEPT_SETTINGS.includes(key));

/** Why this protocol or scenario cannot be walked, if it cannot. */
function obstacleOf({ protocol, stated }: Generation): WalkObstacle | undefined {
  const setting = unkeptSetting(stated);
  // Walks delay messages at will, so they do not suit a protocol that excludes a fault that delays them.
  const fault = DELAYS.find((kind) => excludes(protocol, kind));
  if (isAsyncNode(protocol)) return { type: "guest" };
  if (protocol.model === "bank" || programOf(protocol)?.generator !== undefined) return { type: "arguments" };
  if (fault !== undefined) return { type: "delays", fault };
  return setting === undefined ? undefined : { type: "setting", setting };
}

/** Runs one slice, or returns a remark on why it cannot. A CRDT uses a separate search (`bareSearch`) instead. */
export function walkSlice(
  slice: number,
  means: WalkMeans,
  steps: number,
): { readonly walked?: Walked; readonly remarks: Remark[] } {
  if (isBareSearch(means.generation.protocol.bareSearch)) return { remarks: [] };
  const obstacle = obstacleOf(means.generation);
  if (obstacle !== undefined) return { remarks: [remark("walks.skipped", obstacle.type, obstacle)] };

  const walked = takeWalks(slice, steps, means);
  if (walked.walks === 0) return { remarks: [remark("walks.skipped", "clusters", { type: "clusters" })] };
  if (walked.found !== undefined) return { walked, remarks: [] };

  const remarks = [...new Set(walked.unconfirmed)].map((name) => remark("walks.unconfirmed", name));
  if (walked.suspected === undefined) return { walked, remarks };
  const { failure, text } = walked.suspected;
  remarks.push(remark("walks.untimed", failure.name, { message: failure.message, scenario: text }));
  return { walked, remarks };
}

/** The failure with its scenario. An untimed one is shrunk already. */
const walkedFailure = ({ text, isTimed, failure }: NonNullable<Walked["found"]>): Failure => ({
  ...failure,
  ...(isTimed ? { walked: text } : { minimal: { text, steps: [] } }),
});

/** Adds a slice's remarks, counts and failure to the seed's outcome. */
function withSlice(soFar: Searched, { walked, remarks }: ReturnType<typeof walkSlice>): Searched {
  const withRemarks = remarks.length === 0 ? soFar : { ...soFar, remarks: [...(soFar.remarks ?? []), ...remarks] };
  if (walked === undefined) return withRemarks;

  const { walks: walksBefore = 0, walkSteps = 0 } = soFar.operations ?? {};
  const withWalkCounts = {
    ...withCounts(withRemarks, { walks: walksBefore + walked.walks, walkSteps: walkSteps + walked.steps }),
    additionalChecks: [...(soFar.additionalChecks ?? []), ...walked.checks],
  };

  const { found } = walked;
  if (found === undefined) return withWalkCounts;
  const { outcome } = found;
  return {
    ...withWalkCounts,
    ...actedIn(soFar, outcome),
    kind: "fail",
    digest: outcome.digest,
    failures: [walkedFailure(found)],
  };
}

/** The distance between the job's seed and its position, so that hunts from different seeds take different walks. */
const seedOffset = (job: Job): number => Math.abs(job.seed - positionOf(job));

function walkMeans({ job, protocols, means, run }: SeedRuns, plan: CampaignPlan, scaledToMs?: number): WalkMeans {
  const generation = { ...generationOf(plan, protocols), scaledToMs };
  return {
    generation,
    seedOffset: seedOffset(job),
    isAsynchronous: plan.walks!.isAsynchronous,
    guard: means.guard,
    complete: (data) => withMutant(plan, data),
    load: (text) => loadFor(generation.protocol, text, plan.file),
    run: (scenario) => run(scenario, { isFull: true }),
  };
}

export const walks: Search = {
  applies: ({ plan }) => plan.walks !== undefined && plan.swarm !== undefined,
  run(runs, soFar) {
    const slice = sliceAt(positionOf(runs.job));
    const sliceResult = walkSlice(slice, walkMeans(runs, runs.plan, soFar.scaledToMs), stepsOfSlice(slice, soFar));
    const isSilentSkip = sliceResult.walked === undefined && slice % REMARK_EVERY !== 0;
    return isSilentSkip ? soFar : withSlice(soFar, sliceResult);
  },
  untested: ({ plan, protocols }, { bareSearch }) =>
    isBareSearch(bareSearch) || obstacleOf(generationOf(plan, protocols)) ? undefined : "walks",
};

/**
 * Extra walks after the last run of a property (a hunt inside a test): first some fixed slices, and then more until
 * the budget `walkSteps` is spent. Each slice chooses again among the property's cluster sizes and options.
 */
export const closingWalks: Search = {
  applies: walks.applies,
  run(runs, soFar) {
    const { property, generator } = runs.means;
    if (property?.runs !== positionOf(runs.job)) return soFar;

    let outcome = soFar;
    // Runs one slice, and returns the steps to charge to the budget.
    const walk = (slice: number, steps: number): number => {
      const sliceResult = walkSlice(slice, walkMeans(runs, property.planOf(slice + seedOffset(runs.job))), steps);
      outcome = withSlice(outcome, sliceResult);
      // A slice without walks is charged in full, so that the loop below ends.
      return Math.max(steps, sliceResult.walked?.steps ?? 0);
    };

    for (const slice of closingSlices(property.runs, generator === undefined)) {
      if (outcome.kind !== "fail") walk(slice, CLOSING.steps);
    }

    let stepsLeft = property.walkSteps ?? 0;
    for (const { slice, steps } of budgetedSlices(property.runs)) {
      if (stepsLeft <= 0 || outcome.kind === "fail") break;
      stepsLeft -= walk(slice, Math.min(steps, stepsLeft));
    }
    return outcome;
  },
};
