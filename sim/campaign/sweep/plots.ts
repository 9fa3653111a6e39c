/**
 * Chooses a sweep's plots: those that the experiment asks for, or else those that suit its axes (the settings it
 * varies).
 *
 * One numeric axis gives a line, and one with names gives a cumulative distribution (`cdf`) for each value. Two
 * axes with many values each give a heat map. A plot's `by` lists its axes, and `against` is a metric to use for x.
 */
import { metricInfo } from "../../metrics/index.ts";
import { splitSlice } from "../../metrics/slices.ts";
import { isLevel } from "../../scenario/format/index.ts";
import type { Axis, Experiment, Plot } from "../../scenario/scenario.ts";
import { THROUGHPUT } from "./names.ts";
import type { PlotData } from "./page-data.ts";
import { isLoad } from "./plan.ts";
import { numbersOf } from "./scale.ts";

interface SweepTraits {
  /** The number of runs in each cell, which is one combination of the settings. */
  readonly runs: number;
  /** Whether the page has the figure over time. */
  readonly hasFigure: boolean;
}

/** `measured`: the metrics that some run has a value for. */
export function plotsFor({ plots, axes }: Experiment, measured: readonly string[], traits: SweepTraits): PlotData[] {
  // A slice is a metric for part of the operations, such as `latency.p99@eu`. The table compares those, not a plot.
  const isSliceOfMeasured = (name: string): boolean => {
    const { metric, slice } = splitSlice(name);
    return slice !== undefined && measured.includes(metric);
  };
  const plotted = measured.filter((metric) => !isSliceOfMeasured(metric));
  const chosen = plots.length > 0 ? plots : plotted.flatMap((metric) => usualPlots(metric, axes, traits));
  return chosen
    .filter(({ metric, against = metric }) => measured.includes(metric) && measured.includes(against))
    .map(({ by, ...plot }) => ({ ...plot, by: by.map((path) => axes.findIndex((axis) => axis.path === path)) }));
}

/** With fewer runs in a cell, a distribution is not worth plotting. */
const LEAST_RUNS_OF_CDF = 20;
/** A heat map cannot show confidence intervals, so it is used only if a line plot would need more curves than this. */
const MOST_CURVES = 5;
/** The figure over time already shows these. */
const METRICS_OF_FIGURE = ["availability", "latency.p50", "latency.p99", "staleness.share"];

/** The default plots of one metric. If the load varies, a latency is also plotted against throughput. */
function usualPlots(metric: string, axes: readonly Axis[], { runs, hasFigure }: SweepTraits): Plot[] {
  const by = axes.map(({ path }) => path);
  const plot: Plot = { kind: usualKind(axes), metric, by, x: "linear", y: "linear" };
  // With two settings, the one with more values comes first.
  if (plot.kind === "line" && axes.length === 2 && axes[1]!.values.length > axes[0]!.values.length) by.reverse();

  const load = axes.find(isLoad);
  const isLatencyUnderLoad = load !== undefined && metricInfo(metric)?.kind === "latency";
  const latencyByThroughput: Plot[] = isLatencyUnderLoad
    ? [{ ...plot, kind: "line", by: [load.path], against: THROUGHPUT, y: "log" }]
    : [];
  if (plot.kind !== "cdf") return [...latencyByThroughput, plot];

  // The axis has names, so no curve connects the cells, and the table already has their means. Plot a distribution
  // only if there are enough runs, and the metric is not the verdict of a consistency level.
  const isInFigure = hasFigure && METRICS_OF_FIGURE.includes(splitSlice(metric).metric);
  const hasDistribution = runs >= LEAST_RUNS_OF_CDF && !isLevel(metric);
  return hasDistribution && !isInFigure ? [...latencyByThroughput, plot] : latencyByThroughput;
}

function usualKind(axes: readonly Axis[]): Plot["kind"] {
  if (axes.length > 1) {
    const isDenseGrid = axes.length === 2 && axes.every(({ values }) => values.length > MOST_CURVES);
    return isDenseGrid ? "heat" : "line";
  }

  const labels = axes[0]?.values.map(({ label }) => label) ?? [];
  const isNumeric = numbersOf(labels).numbers !== undefined;
  return isNumeric ? "line" : "cdf";
}
