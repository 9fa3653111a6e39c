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

/** Suggests a warm-up for each failed limit that would hold without the operations before the first election. */
export function warmupRemarks(scenario: Scenario, result: RunResult, log: FateLog, electedNs: number): Remark[] {
  const { from } = scenario.world.workload;
  if (result.verdict !== "fail" || electedNs <= from + (scenario.warmupNs ?? 0)) return [];

  const warmupNs = seconds(Math.ceil((electedNs - from) / seconds(1)));
  // A warm-up must not hide a fault.
  if (result.faults.some(({ did, fromNs }) => did && fromNs < from + warmupNs)) return [];

  // A row is an operation's position in the log.
  const rows = log.rowsBetween(from + warmupNs).filter((row) => log.endings[row] !== "pending");
  const outages = (result.outages ?? []).filter(({ untilNs }) => untilNs > from + warmupNs);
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
  // The total is an upper bound for every other length of outages.
  if (kind === "outage" && unit === "duration") return outages.reduce((sum, outage) => sum + lengthOf(outage), 0);
  if (kind !== "latency") return undefined;

  const measured = operation === undefined ? rows : rows.filter((row) => log.names[row] === operation);
  const sorted = log.latenciesOf(measured);
  if (quantile !== undefined) return quantileOf(sorted, quantile);
  return sorted.reduce((sum, latencyNs) => sum + latencyNs, 0) / sorted.length;
}
