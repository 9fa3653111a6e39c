/** Numbers of a sweep in words. */
import { coverage, figure, interval, percentileKinds, signed } from "../../sim/explain/estimates.ts";
import { countOf } from "../../sim/explain/index.ts";
import { noiseMark, seedsText, type MarkedDifference } from "../../sim/explain/noise.ts";
import type { CellData, Figures, SweepPage, Unit } from "../../sim/campaign/sweep/page-data.ts";

export { figure, interval, signed };

/** What plots and the comparison show of a cell: the pooled percentile if there is one, or else the mean. */
export interface Estimate {
  readonly value: number;
  readonly ci95: readonly [number | null, number | null];
  readonly isLowerBound: boolean;
}

export const estimateOf = ({ pooled, mean, ci95, lowerBounds = 0 }: Figures): Estimate =>
  pooled ?? { value: mean, ci95: ci95 ?? [null, null], isLowerBound: lowerBounds > 0 };

export function estimateText(figures: Figures | null, unit: Unit): string {
  const estimate = figures && estimateOf(figures);
  return figure(estimate?.value ?? null, unit, estimate?.isLowerBound);
}

export function estimateName(page: SweepPage, metric: string): string {
  const { kind } = page.metrics[metric]!;
  return kind === undefined ? "mean of a cell's runs" : percentileKinds[kind];
}

/** The margin has no room for a unit such as `partition-seconds`, which the tooltip and the tables show. */
export const tick = (value: number, unit: Unit): string => figure(value, unit).replace(/ \S+-seconds$/, "");

/** `3 of 5 runs` if not all had a value, and how many gave a lower bound. */
export function shareOfRuns({ runs }: CellData, figures: Figures | null): string {
  const { measured = 0, lowerBounds = 0 } = figures ?? {};
  const bounds = figures && estimateOf(figures).isLowerBound ? `lower bound in ${countOf(lowerBounds, "run")}` : "";
  return [coverage(measured, runs), bounds].filter((text) => text !== "").join(", ");
}

export const percent = (share: number): string => `${Number((share * 100).toFixed(1))}%`;

/** `Raft`, or `gossipPeriod 10ms, fanout 2`: a cell by all or some of its settings. */
export function cellName({ axes }: SweepPage, { at, label }: CellData,
  which: readonly number[] = axes.map((_, axis) => axis)): string {
  if (label !== undefined && which.length === axes.length) return label;
  if (axes.length === 0) return "all runs";
  const settings = which.map((axis) => {
    const { path, values, hasNames } = axes[axis]!;
    const isName = axes.length === 1 && hasNames;
    return `${isName ? "" : `${shortName(path)} `}${values[at[axis]!]!}`;
  });
  return settings.join(", ");
}

/** `better by 20ms`, or `no clear difference, needs about 300 seeds`. */
export function noiseText(page: SweepPage, metric: string, difference: MarkedDifference): string {
  const { unit, preference } = page.metrics[metric]!;
  const seeds = seedsText(difference.noise);
  return `${noiseMark(difference, unit, preference)}${seeds && `, needs ${seeds}`}`;
}

/** A setting by the last part of its path. */
const shortName = (path: string): string => path.slice(path.lastIndexOf(".") + 1);
