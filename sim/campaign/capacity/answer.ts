/** A ranked design's capacity over its seeds, and the extrapolation to a target rate. */
import { sumBy } from "../../data/sum.ts";
import type { DesignSweep } from "../design/design.ts";
import type { RankedCell } from "../design/ranking.ts";
import type { Outcome } from "../jobs/job.ts";
import type { CapacityFound } from "./search.ts";
import { shardsFor, type ShardEstimate } from "./shards.ts";

export interface CapacityAnswer extends CapacityFound {
  readonly extrapolated?: Extrapolation | undefined;
}

interface Extrapolation extends ShardEstimate {
  readonly target: number;
  /** With `survive`, the capacity after the worst loss. */
  readonly perShard: number;
  readonly nodes: number;
  readonly keys: number;
}

/** The mean rate, with the limit and the bottleneck of the median run. */
export function capacityOf(runs: readonly Outcome[]): CapacityFound | undefined {
  const found = runs
    .flatMap(({ kind, capacity }) => (kind === "pass" && capacity) || [])
    .sort((a, b) => a.rate - b.rate);
  const median = found[(found.length - 1) >> 1];
  return median && { ...median, rate: sumBy(found, ({ rate }) => rate) / found.length };
}

/** The report, the page and the JSON all ask, and an extrapolation takes a moment. */
const answers = new WeakMap<RankedCell, CapacityAnswer>();

export function capacityAnswer({ cells }: DesignSweep, row: RankedCell): CapacityAnswer | undefined {
  const found = capacityOf(row.runs);
  const { shard } = cells[row.cell]!;
  if (found === undefined || shard === undefined) return found;
  if (!answers.has(row)) {
    const perShard = Math.min(found.rate, ...row.losses.flatMap(({ runs }) => capacityOf(runs)?.rate ?? []));
    const estimate = shardsFor(shard.target, perShard, shard.keys);
    answers.set(row, { ...found, extrapolated: { ...shard, keys: shard.keys.count, perShard, ...estimate } });
  }
  return answers.get(row);
}
