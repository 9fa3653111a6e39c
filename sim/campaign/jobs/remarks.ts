/** Which of a run's remarks a campaign counts. */
import type { RemarkScope } from "../../explain/remarks/kinds.ts";
import { appliesTo, type Remark } from "../../explain/remarks/remark.ts";
import type { RunResult } from "../../result/result.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { brokenZeroLimits } from "../hunt/as-written.ts";
import { aimsBetweenCalls } from "../hunt/between-calls.ts";
import { huntingOf } from "../subject.ts";
import type { CampaignPlan, Job } from "./job.ts";

export function scopeOf({ swarm, measure }: CampaignPlan, { isAsWritten }: Job): RemarkScope {
  if (isAsWritten || measure !== undefined) return "written";
  return swarm === undefined ? "random" : "generated";
}

export function countedRemarks(plan: CampaignPlan, job: Job, scenario: Scenario, result: RunResult): readonly Remark[] {
  const scope = scopeOf(plan, job);
  const { remarks = [] } = result;
  if (scope === "written") return remarks;
  const candidates = huntingOf(scenario.protocol).remarksOf?.(result, scenario, plan) ?? remarks;
  // Aimed faults look like the scenario's own, and may miss or outlast the workload. The other runs report on the
  // scenario's faults, and on outages that never end.
  const isOfAimed = ({ kind, subject }: Remark) =>
    (kind.startsWith("fault.") || subject === "progress") && aimsBetweenCalls(plan, job.seed, scenario.protocol);
  return [
    ...brokenZeroLimits(plan, result),
    ...candidates.filter((remark) => appliesTo(scope, remark) && !isOfAimed(remark)),
  ];
}
