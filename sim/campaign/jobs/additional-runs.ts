/** Some seeds of a protocol's hunt have a second generated scenario, which tests liveness further. Their own stays the same. */
import { brokenLinksClaim } from "../../protocol/claims.ts";
import { SlowRunError } from "../../run/driving/patience.ts";
import { coveredKey } from "../guidance/covered.ts";
import { readData } from "../shrink/data.ts";
import { featuresOf } from "../swarm/features.ts";
import { livenessRunOf, type AdditionalRun } from "../swarm/liveness/runs.ts";
import { statedIn, swarmScenario } from "../swarm/plan.ts";
import type { CampaignPlan, Job, Outcome } from "./job.ts";
import type { Registry } from "../../scenario/load.ts";
import type { CheckGap } from "../../explain/remarks/checks.ts";
import { withChecksOf, withGaps } from "../checks/account.ts";

type RunOutcome = Omit<Outcome, "index" | "seed">;

/** `needs` is the feature without which the scenario tests nothing new. A sustained load costs several usual runs. */
const RUNS: readonly { name: AdditionalRun; period: number; position: number; needs: string }[] = [
  { name: "brokenLinks", period: 3, position: 2, needs: "brokenLinks" },
  { name: "sustainedLoad", period: 20, position: 12, needs: "permanentOutage" },
];

export function additionalRunsOf(plan: CampaignPlan, job: Job, protocols: Registry): AdditionalRun[] {
  if (plan.swarm === undefined || job.isAsWritten) return [];
  const stated = statedIn(plan);
  const protocol = protocols[String(stated["protocol"])]!;
  const generation = { ...plan.swarm, protocol, stated };
  return RUNS.filter(({ name, period, position, needs }) => {
    if (job.seed % period !== position || (name === "brokenLinks" && !brokenLinksClaim(protocol))) return false;
    if (livenessRunOf({ ...generation, additional: name }, job.seed) === undefined) return false;
    const { source } = swarmScenario(plan, { ...job, additional: name }, protocols, true);
    const data = readData(source);
    // A rate that the user or the protocol chose was not meant to be kept up for so long.
    return featuresOf(data).has(needs) && (name !== "sustainedLoad" || data.workload?.["think"] !== undefined);
  }).map(({ name }) => name);
}

/** `own` is the outcome of the seed's own scenario. Only a failure replaces it, and only a pass counts as coverage. */
export function withAdditionalRuns(
  plan: CampaignPlan,
  job: Job,
  protocols: Registry,
  own: RunOutcome,
  simulate: (job: Job) => RunOutcome,
): RunOutcome {
  if (own.kind !== "pass") return own;
  let all = own;
  const passed: string[] = [];
  const discarded: CheckGap[] = [];
  for (const additional of additionalRunsOf(plan, job, protocols)) {
    try {
      const outcome = simulate({ ...job, additional });
      if (outcome.kind === "fail")
        return { ...outcome, failures: outcome.failures.map((one) => ({ ...one, additional })) };
      if (outcome.kind === "pass" && outcome.checked?.includes("progress"))
        passed.push(coveredKey({ kind: "additional", name: additional }));
      if (outcome.kind === "pass") all = withChecksOf(all, additional, outcome);
      else discarded.push({ name: additional, reason: "discarded", detail: outcome.kind });
    } catch (error) {
      if (!(error instanceof SlowRunError)) throw error;
      discarded.push({ name: additional, reason: "discarded", detail: "endless" });
    }
  }
  return withGaps({ ...all, covered: [...own.covered, ...passed].sort() }, discarded);
}
