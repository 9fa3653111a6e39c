/** A metric in one cell: its mean and percentiles with their intervals, and how it differs from other cells. */
import type { Preference } from "../../explain/noise.ts";
import type { Stream } from "../../kernel/stream.ts";
import { metricInfo } from "../../metrics/index.ts";
import { CAPACITY } from "../../scenario/experiment/capacity.ts";
import { isLevel } from "../../scenario/format/index.ts";
import type { Interval } from "../statistics/bootstrap.ts";
import { meanConfidence } from "../statistics/mean.ts";
import type { Pooled } from "../statistics/pooled.ts";
import { rankInterval, type OpenInterval } from "../statistics/rank.ts";
import { deviationOf, meanOf, percentile, sorted } from "../statistics/sample.ts";
import { shareInterval } from "../statistics/share.ts";
import type { Compared } from "./difference.ts";
import { unitOf } from "./names.ts";
import type { Column } from "./samples.ts";

const RANKS = { min: 0, p1: 10, p5: 50, p50: 500, p95: 950, p99: 990, max: 1000 } as const;
export type Statistic = "mean" | keyof typeof RANKS;

export interface Summary extends Compared {
  /** How many runs had a value, and how many had none. */
  readonly measured: number;
  readonly missing: number;
  /** Set if some values are lower bounds: how many, and the statistics that are lower bounds as a result. */
  readonly lowerBounds?: { readonly runs: number; readonly statistics: readonly Statistic[] };
  /** With `percentiles: pooled`. All other fields are about the runs' own percentiles. */
  readonly pooled?: Pooled | undefined;
  readonly mean: number;
  /** The 95 % interval of the mean; null where there are too few values to tell, or lower bounds. */
  readonly ci95: Interval | null;
  readonly sd: number | null;
  readonly min: number;
  readonly p1: number;
  readonly p5: number;
  readonly p50: number;
  readonly p95: number;
  readonly p99: number;
  readonly max: number;
  /** The 95 % intervals of the percentiles; an end is null where there are too few runs to tell of one. */
  readonly p1Ci95: OpenInterval;
  readonly p5Ci95: OpenInterval;
  readonly p50Ci95: OpenInterval;
  readonly p95Ci95: OpenInterval;
  readonly p99Ci95: OpenInterval;
}

/** Whether each run is a success or a failure, so that the mean is a binomial share. */
export function isShareOfRuns(metric: string, values: readonly number[]): boolean {
  const distinct = new Set(values.filter((value) => !Number.isNaN(value)));
  return isLevel(metric) || (unitOf(metric) === "ratio" && distinct.size === 2 && distinct.has(0) && distinct.has(1));
}

/** Null where no run has a value. */
export function summarise(metric: string, { values, bounded }: Column, stream: Stream): Summary | null {
  const measured = Float64Array.from(values.filter((value) => !Number.isNaN(value)));
  if (measured.length === 0) return null;
  const inOrder = sorted(measured);
  const atWorst = sorted(values.flatMap((value, run) => (Number.isNaN(value) ? [] : bounded.has(run) ? Infinity : value)));
  const ranks = Object.keys(RANKS) as (keyof typeof RANKS)[];
  const open = ranks.filter((name) => percentile(inOrder, RANKS[name]) !== percentile(atWorst, RANKS[name]));
  const intervalAt = (perMille: number): OpenInterval => {
    const [, high] = rankInterval(atWorst, perMille);
    return [rankInterval(inOrder, perMille)[0], high === Infinity ? null : high];
  };
  const ci95 = isShareOfRuns(metric, values)
    ? shareInterval(measured.filter((value) => value === 1).length, measured.length)
    : meanConfidence(measured, stream, [0, unitOf(metric) === "ratio" ? 1 : Infinity]);
  return {
    measured: measured.length,
    missing: values.length - measured.length,
    ...(bounded.size > 0 && { lowerBounds: { runs: bounded.size, statistics: ["mean", ...open] } }),
    mean: meanOf(measured),
    ci95: bounded.size > 0 ? null : ci95,
    sd: deviationOf(measured),
    min: inOrder[0] as number,
    p1: percentile(inOrder, 10),
    p5: percentile(inOrder, 50),
    p50: percentile(inOrder, 500),
    p95: percentile(inOrder, 950),
    p99: percentile(inOrder, 990),
    max: inOrder.at(-1) as number,
    p1Ci95: intervalAt(10),
    p5Ci95: intervalAt(50),
    p50Ci95: intervalAt(500),
    p95Ci95: intervalAt(950),
    p99Ci95: intervalAt(990),
  };
}

export const isLowerBound = ({ lowerBounds }: Summary, statistic: Statistic): boolean =>
  lowerBounds?.statistics.includes(statistic) === true;

export const isWelcome = (metric: string): boolean =>
  metricInfo(metric)?.isWelcome === true || isLevel(metric) || metric === CAPACITY;

export function preferenceOf(metric: string): Preference {
  if (isWelcome(metric)) return "more";
  return metricInfo(metric)?.isHarmful ? "less" : undefined;
}

/** The percentiles that tell how bad it gets: of what is welcome, such as availability, the low ones. */
export function tailOf(metric: string): readonly ("p1" | "p5" | "p50" | "p95" | "p99")[] {
  return isWelcome(metric) ? ["p50", "p5", "p1"] : ["p50", "p95", "p99"];
}
