/** Numbers of a sweep in words. */
import { formatMetric, NOTHING } from "../../sim/explain/index.ts";
import type { CellData, Figures, SweepPage, Unit } from "./data.ts";

/** A mean of counts is no count. */
export function figure(value: number | null, unit: Unit): string {
  if (value === null) return NOTHING;
  return formatMetric(value, unit === "count" && !Number.isInteger(value) ? "number" : unit);
}

/** The margin has no room for a unit such as `partition-seconds`, which the tooltip and the tables show. */
export const tick = (value: number, unit: Unit): string => figure(value, unit).replace(/ \S+-seconds$/, "");

export function interval(range: readonly [number, number] | null, unit: Unit): string {
  return range === null ? NOTHING : `${figure(range[0], unit)} to ${figure(range[1], unit)}`;
}

/** Of a percentile, whose interval may have no end. */
export function openInterval([low, high]: readonly [number | null, number | null], unit: Unit): string {
  if (low === null && high === null) return "too few runs";
  if (low === null) return `at most ${figure(high, unit)}`;
  return high === null ? `at least ${figure(low, unit)}` : interval([low, high], unit);
}

/** `3 of 5 runs`, where not all had a value. */
export function shareOfRuns({ runs }: CellData, figures: Figures | null): string {
  const measured = figures?.measured ?? 0;
  return measured === runs ? "" : `${measured} of ${runs} runs`;
}

export const signed = (value: number, unit: Unit): string => `${value > 0 ? "+" : ""}${figure(value, unit)}`;

export const percent = (share: number): string => `${Number((share * 100).toFixed(1))}%`;

/** `150ms..155ms`, or where several settings vary `gossipPeriod 10ms, fanout 2`: a cell by all or some of them. */
export function cellName({ axes }: SweepPage, { at }: CellData, which: readonly number[] = axes.map((_, axis) => axis)): string {
  if (axes.length === 0) return "all runs";
  return which.map((axis) => `${axes.length > 1 ? `${shortName(axes[axis]!.path)} ` : ""}${axes[axis]!.values[at[axis]!]!}`).join(", ");
}

/** A setting by the last part of its path. */
const shortName = (path: string): string => path.slice(path.lastIndexOf(".") + 1);
