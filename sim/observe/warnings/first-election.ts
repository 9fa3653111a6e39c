/** Finds the limits that a run exceeded only because its workload started before there was a leader. */
import { remark, type Remark } from "../../explain/remarks/remark.ts";
import { seconds } from "../../kernel/time.ts";
import { quantileOf, type FateLog } from "../../record/operations.ts";
import { metricInfo } from "../../metrics/index.ts";
import { lengthOf, type Outage } from "../../metrics/outages/outage.ts";
import { splitSlice } from "../../metrics/slices.ts";
import { compare } from "../../scenario/outcome/expectations.ts";
import type { RunResult } from "../../result/result.ts";
import type { Scenario } from "../../scenario/scenario.ts";

/**
 * Suggests a warm-up, during which operations are not measured, for each failed limit that would then hold. If the
 * workload starts at 0 and the first leader is elected at 1.3 s, it recomputes the metric without the first 2 s.
 */
export function warmupRemarks(scenario: Scenario, result: RunResult, log: FateLog, electedNs: number): Remark[] {
  const { from: workloadStartNs } = scenario.world.workload;
  if (result.verdict !== "fail" || electedNs <= workloadStartNs + (scenario.warmupNs ?? 0)) return [];

  const warmupNs = seconds(Math.ceil((electedNs - workloadStartNs) / seconds(1)));
  // A warm-up must not hide a fault. `did` is set if the fault took effect.
  if (result.faults.some(({ did, fromNs }) => did && fromNs < workloadStartNs + warmupNs)) return [];

  // A row is an operation's position in the log.
  const rows = log.rowsBetween(workloadStartNs + warmupNs).filter((row) => log.endings[row] !== "pending");
  const outages = (result.outages ?? []).filter(({ untilNs }) => untilNs > workloadStartNs + warmupNs);
  return scenario.expect.flatMap((check) => {
    if (check.type !== "metric" || rows.length === 0) return [];
    const hasFailed = result.expectations.some(({ name, verdict }) => name === check.metric && verdict === "fail");
    if (!hasFailed) return [];

    const value = valueAfterWarmup(check.metric, log, rows, outages);
    const holds = value !== undefined && compare(value, check.comparison, check.value);
    return holds ? remark("warmup.election", check.metric, { electedNs, warmupNs }) : [];
  });
}

/** The metric over these operations and outages. Undefined for a metric that this cannot compute. */
function valueAfterWarmup(
  metric: string,
  log: FateLog,
  rows: number[],
  outages: readonly Outage[],
): number | undefined {
  const { kind, quantile, operation, unit } = metricInfo(metric) ?? {};
  if (splitSlice(metric).slice !== undefined) return undefined;
  if (metric === "availability") return rows.filter((row) => log.isCompleted(row)).length / rows.length;
  // Use the total length for any metric of outage duration, such as the longest. It is an upper bound for all of them.
  if (kind === "outage" && unit === "duration") return outages.reduce((sum, outage) => sum + lengthOf(outage), 0);
  if (kind !== "latency") return undefined;

  const measured = operation === undefined ? rows : rows.filter((row) => log.names[row] === operation);
  const sorted = log.latenciesOf(measured);
  if (quantile !== undefined) return quantileOf(sorted, quantile);
  return sorted.reduce((sum, latencyNs) => sum + latencyNs, 0) / sorted.length;
}
