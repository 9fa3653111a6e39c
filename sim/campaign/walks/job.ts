/** Walks as a part of a hunt. They follow the runs of some seeds, so a seed is the same work in every hunt. */
import { remark, type Remark } from "../../explain/remarks/remark.ts";
import type { WalkObstacle } from "../../explain/remarks/walks.ts";
import { isAsyncNode } from "../../guests/common/guest.ts";
import type { AnyProtocol } from "../../protocol.ts";
import { isBareSearch } from "../../protocol/bare-search.ts";
import { programOf } from "../../runtime/program.ts";
import { loadFor } from "../../scenario/load.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { CampaignPlan, Job, Outcome } from "../jobs/job.ts";
import type { Means } from "../jobs/run-job.ts";
import type { ScenarioData } from "../shrink/data.ts";
import type { Fields } from "../swarm/data.ts";
import type { Generation } from "../swarm/generate.ts";
import { statedIn } from "../swarm/plan.ts";
import { DELAYS } from "./cluster.ts";
import { takeWalks, type WalkMeans, type Walked } from "./walks.ts";

type RunOutcome = Omit<Outcome, "index" | "seed">;

/** A shorter hunt takes no walks. The easy bugs show in its runs, and a search needs many steps in one piece. */
export const WALK_EVERY = 32;
/** For each of those runs. */
const STEPS_PER_RUN = 3_750;

/**
 * A run that is scaled to a long timer may consist of heartbeats, and cost as much as a hundred others. A walk does not,
 * so such seeds take more batches. A step costs about two events.
 */
const SCALED = { period: 4, position: 2, stepsPerEvent: 0.25, minSteps: 15_000, maxSteps: 360_000 };

/** A walk keeps these settings. It would ignore any other. */
const KEPT = ["version", "name", "description", "protocol", "model", "invariants", "options", "nodes", "roles", "seed"];

export const takesWalks = (seed: number): boolean => seed % WALK_EVERY === 0;

/** The number of the batch that follows a seed's run, and its steps. */
function batchAfter(seed: number, { scaledToMs, events }: RunOutcome): { batch: number; steps?: number } | undefined {
  if (takesWalks(seed)) return { batch: seed / WALK_EVERY };
  if (scaledToMs === undefined || seed % SCALED.period !== SCALED.position) return undefined;
  const steps = Math.min(SCALED.maxSteps, SCALED.period * SCALED.stepsPerEvent * events);
  return steps < SCALED.minSteps ? undefined : { batch: seed, steps };
}

function obstacleOf({ protocol, stated }: Generation): WalkObstacle | undefined {
  const setting = Object.keys(stated).find((key) => !KEPT.includes(key));
  const fault = DELAYS.find((kind) => protocol.swarm?.without?.includes(kind));
  if (isAsyncNode(protocol)) return { type: "guest" };
  if (protocol.model === "bank" || programOf(protocol)?.generator !== undefined) return { type: "arguments" };
  if (fault !== undefined) return { type: "delays", fault };
  return setting === undefined ? undefined : { type: "setting", setting };
}

/** One batch of walks, or the reason why there is none. A CRDT has its bare search instead. */
export function walkBatch(
  batch: number,
  means: WalkMeans,
  steps = WALK_EVERY * STEPS_PER_RUN,
): { readonly walked?: Walked; readonly remarks: Remark[] } {
  if (isBareSearch(means.generation.protocol.bareSearch)) return { remarks: [] };
  const obstacle = obstacleOf(means.generation);
  if (obstacle !== undefined) return { remarks: [remark("walks.skipped", obstacle.type, obstacle)] };
  const walked = takeWalks(batch, steps, means);
  if (walked.walks === 0) return { remarks: [remark("walks.skipped", "clusters", { type: "clusters" })] };
  if (walked.found !== undefined) return { walked, remarks: [] };
  const remarks = [...new Set(walked.unconfirmed)].map((name) => remark("walks.unconfirmed", name));
  if (walked.suspected === undefined) return { walked, remarks };
  const { failure, text } = walked.suspected;
  remarks.push(remark("walks.untimed", failure.name, { message: failure.message, scenario: text }));
  return { walked, remarks };
}

/** The failure with its scenario. An untimed one is shrunk already. */
export const walkedFailure = ({ text, isTimed, failure }: NonNullable<Walked["found"]>): RunOutcome["failures"][0] => ({
  ...failure,
  ...(isTimed ? { walked: text } : { minimal: { text, steps: [] } }),
});

function withBatch(own: RunOutcome, { walked, remarks }: ReturnType<typeof walkBatch>): RunOutcome {
  const noted = remarks.length === 0 ? own : { ...own, remarks: [...(own.remarks ?? []), ...remarks] };
  if (walked === undefined) return noted;
  const operations = { invoked: 0, answered: 0, ...own.operations, walks: walked.walks, walkSteps: walked.steps };
  const additionalChecks = [...(own.additionalChecks ?? []), ...walked.checks];
  if (walked.found === undefined) return { ...noted, operations, additionalChecks };
  const { digest } = walked.found.outcome;
  return { ...noted, operations, kind: "fail", digest, failures: [walkedFailure(walked.found)] };
}

/** Adds the walks to `own`, the outcome of their seed, unless that has failed. `run` runs a scenario in full. */
export function afterWalks(
  plan: CampaignPlan,
  { seed, isAsWritten }: Job,
  { protocols, guard }: Means,
  own: RunOutcome,
  run: (scenario: Scenario) => RunOutcome,
): RunOutcome {
  const due = batchAfter(seed, own);
  if (plan.walks === undefined || plan.swarm === undefined || isAsWritten || due === undefined) return own;
  if (own.kind !== "pass" && own.kind !== "unknown") return own;
  const stated = statedIn(plan);
  const name = String(stated["protocol"]);
  const protocol = protocols[name] as AnyProtocol;
  const mutant = plan.mutant?.replace(`${name}/`, "");
  const complete = (data: ScenarioData): ScenarioData =>
    mutant === undefined ? data : { ...data, options: { ...(data["options"] as Fields), mutant } };
  const means: WalkMeans = {
    generation: { ...plan.swarm, protocol, stated, scaledToMs: own.scaledToMs },
    isAsynchronous: plan.walks.isAsynchronous,
    guard,
    complete,
    load: (text) => loadFor(protocol, text, plan.file),
    run,
  };
  return withBatch(own, walkBatch(due.batch, means, due.steps));
}
