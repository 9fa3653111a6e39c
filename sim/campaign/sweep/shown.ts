/** Which of a sweep's metrics its report shows. */
import { FAILOVER_TIME } from "../../metrics/failover.ts";
import { COMMON_METRICS } from "../../metrics/index.ts";
import { OPERATION_KINDS, splitSlice } from "../../metrics/slices.ts";
import type { SweepPlan, SweptCell } from "./sweep.ts";

/** The default metrics that would hide an outage of writes behind many reads, each with its two parts. */
export const READS_AND_WRITES: ReadonlyMap<string, readonly string[]> = new Map([
  ["availability", ["availability@reads", "availability@writes"]],
  ["availability@during", ["availability@during.reads", "availability@during.writes"]],
  ["unavailable.longest", ["unavailable.reads", "unavailable.writes"]],
  ["latency.p50", ["latency.p50@reads", "latency.p50@writes"]],
  ["latency.p99", ["latency.p99@reads", "latency.p99@writes"]],
]);

const PARTS = new Set([...READS_AND_WRITES.values()].flat());

/** A cell that an earlier release recorded has only the whole. */
function hasReadsAndWrites(cells: readonly SweptCell[]): boolean {
  const isMeasuredIn = ({ metrics }: SweptCell, slice: string): boolean => metrics[`availability@${slice}`] != null;
  const isOutdated = (cell: SweptCell): boolean => {
    const counts = OPERATION_KINDS.map((kind) => cell.metrics[`availability@${kind}`]?.measured ?? 0);
    return counts[0]! + counts[1]! < (cell.metrics["availability"]?.measured ?? 0);
  };
  return OPERATION_KINDS.every((kind) => cells.some((cell) => isMeasuredIn(cell, kind))) && !cells.some(isOutdated);
}

/** All that was measured, but for the default metrics of one kind of operation if the workload has no other. */
export function distinctMetrics({ measure, added = [] }: SweepPlan, cells: readonly SweptCell[]): string[] {
  return [...measure, ...(hasReadsAndWrites(cells) ? added : added.filter((name) => !PARTS.has(name)))];
}

/**
 * Without `measure`, the common metrics in their order, after those of the protocol's work. If the workload has both
 * reads and writes, they are apart.
 */
export function shownMetrics({ measure, added }: SweepPlan, cells: readonly SweptCell[]): readonly string[] {
  if (added === undefined) return measure;
  // The election of an inner part says nothing about the failover, and the leader's own repeats it.
  const hasFailover = cells.some(({ metrics }) => metrics[FAILOVER_TIME] != null);
  const rank = (name: string): number =>
    COMMON_METRICS.indexOf(name === "election.time" ? FAILOVER_TIME : splitSlice(name).metric);
  const wholes = [...new Set([...measure, ...added.filter((name) => !PARTS.has(name))])]
    .filter((name) => !hasFailover || name !== "election.time")
    .sort((a, b) => rank(a) - rank(b));
  return hasReadsAndWrites(cells) ? wholes.flatMap((name) => READS_AND_WRITES.get(name) ?? name) : wholes;
}
