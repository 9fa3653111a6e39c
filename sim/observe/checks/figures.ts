/**
 * Builds the fields of a run's result that hold its metrics. A metric may be only a lower bound, such as the recovery
 * time of a run that never recovered. If it never finished, `metrics` has null for it and `atLeast` has the bound.
 */
import { metricsJson, type Metrics } from "../../metrics/index.ts";
import { isElectionTime } from "../../metrics/leaderless.ts";
import { caveatsOf } from "../../scenario/outcome/caveats.ts";
import type { Facts } from "../../scenario/outcome/expectations.ts";
import type { RunResult } from "../../result/result.ts";
import type { Scenario } from "../../scenario/scenario.ts";

/** Users' tests read null as "it never happened". A bound in its place would pass their upper limits. */
function neverFinished(name: string, collector: Metrics): boolean {
  if (name === "convergence.time" || name === "recovery.time" || name === "catchUp.time") return true;
  return name.startsWith("latency.") && collector.sampleOf(name)?.finished.count === 0;
}

export function resultFigures(
  scenario: Scenario,
  facts: Facts,
  collector: Metrics,
  measure: readonly string[] | undefined,
): Pick<RunResult, "metrics" | "lowerBounds" | "atLeast" | "leaderless" | "window" | "slices" | "caveats"> {
  const { lowerBounds = {} } = facts;
  const metrics = { ...metricsJson(facts.metrics) };
  const atLeast: Record<string, number> = {};
  for (const name of Object.keys(lowerBounds).filter((metric) => neverFinished(metric, collector))) {
    atLeast[`${name}Ns`] = facts.metrics[name]!;
    metrics[`${name}Ns`] = null;
  }
  const limitsElections = scenario.expect.some((check) => check.type === "metric" && isElectionTime(check.metric));
  return {
    metrics,
    ...(Object.keys(lowerBounds).length > 0 && { lowerBounds }),
    ...(Object.keys(atLeast).length > 0 && { atLeast }),
    ...(limitsElections && { leaderless: collector.elections.leaderless() }),
    ...collector.windows(),
    ...caveatsOf(scenario, facts, measure),
  };
}
