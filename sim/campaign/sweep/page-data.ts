/** What the page of a sweep is made from, as the command line writes it into the page. */
import type { Preference } from "../../explain/noise.ts";
import type { OverTimeFigure } from "../../explain/over-time/model.ts";
import type { Override } from "../../scenario/reading/overrides.ts";
import type { Pooled } from "../statistics/pooled.ts";
import type { Difference } from "./difference.ts";
import type { DesignData } from "../design/page.ts";

export type Unit = "count" | "ratio" | "duration" | "bytes" | "money" | "number" | `${string}-seconds`;

export interface SweepPage {
  readonly title: string;
  readonly description: string;
  /** `raft · 5 cells, each under 1,000 seeds from 1`, and the like. */
  readonly facts: readonly string[];
  readonly verdict: "pass" | "fail" | "unknown";
  /** What came of how many runs, in words. */
  readonly outcomes: string;
  readonly failures: readonly string[];
  /** What qualifies the figures, as sentences. */
  readonly notes?: readonly string[];
  readonly axes: readonly AxisData[];
  readonly cells: readonly CellData[];
  /** With what each cell is compared: `from the first`, or `from loss 0%` and the like. */
  readonly comparedWith: readonly string[];
  readonly metrics: { readonly [metric: string]: MetricData };
  readonly overTime?: OverTimeFigure | undefined;
  readonly plots: readonly PlotData[];
  readonly design?: DesignData | undefined;
  readonly reference?: ReferenceData | undefined;
  readonly published?: PublishedData | undefined;
  /** Undefined if a browser cannot repeat the runs. */
  readonly replay?: ReplayData | undefined;
  /** What makes this page again. */
  readonly command: string;
  readonly program: string;
}

export interface ReplayData {
  /** The scenario, and each cell's changes to it. */
  readonly text: string;
  readonly overrides: readonly (readonly Override[])[];
  /** For a page on disk: the viewer's file, in the same folder. */
  readonly file?: string;
}

export interface MetricData {
  readonly unit: Unit;
  readonly summary: string;
  readonly extreme: Extreme;
  readonly preference?: Preference;
  readonly percentiles: readonly string[];
  /** Set if it is the share of the runs that kept a consistency level. */
  readonly isLevel?: boolean;
  /** Set if the metric is itself a percentile. */
  readonly kind?: "perRun" | "pooled";
  /** `latency.p50@eu` is the slice `eu` of `latency.p50`. */
  readonly slice?: { readonly of: string; readonly name: string };
}

/** Which of a metric's values is the one to look into. */
export type Extreme = "greatest" | "least";

/** A setting that varies. */
export interface AxisData {
  readonly path: string;
  readonly values: readonly string[];
  /** Set if the values are names of cells or protocols, which need no path before them. */
  readonly hasNames?: boolean;
  /** The values as numbers, where all of them are quantities of one kind. */
  readonly numbers?: readonly number[] | undefined;
  readonly unit: Unit;
}

export interface CellData {
  /** For each axis which of its values, by position. */
  readonly at: readonly number[];
  /** In a search for a design. */
  readonly label?: string | undefined;
  readonly runs: number;
  readonly passed: number;
  /** The strongest measured levels that no run violated, by whether the protocol guarantees them. */
  readonly consistency?: { readonly guaranteed: readonly string[]; readonly notViolated: readonly string[] } | undefined;
  readonly figures: { readonly [metric: string]: Figures | null };
}

export interface Figures {
  readonly measured: number;
  readonly missing: number;
  /** How many runs gave only a lower bound. With any, the mean is one too. */
  readonly lowerBounds?: number;
  readonly pooled?: Pooled | undefined;
  readonly mean: number;
  readonly ci95: readonly [number, number] | null;
  /** Those that the metric names, with their 95 % intervals; an end is null where there are too few runs to tell of one. */
  readonly percentiles: readonly { readonly value: number; readonly ci95: readonly [number | null, number | null]; readonly isLowerBound?: boolean }[];
  /** From other cells, by what the page calls them; null where there is none. */
  readonly differences: readonly (Difference | null)[];
  readonly fromFirst?: Difference | undefined;
  /** The distribution over the runs; thinned out where there are very many. */
  readonly curve: Steps;
  /** The run in the middle, or the lower of two. */
  readonly medianSeed?: number | undefined;
  /** The run with the greatest value, or the least where more is better. */
  readonly extreme: { readonly value: number; readonly seed: number; readonly command: string; readonly isLowerBound?: boolean };
}

/** The share of all runs that is at most a value, at each value where it rises. */
export interface Steps {
  readonly values: readonly number[];
  readonly shares: readonly number[];
  /** The run behind each value. A reference has none. */
  readonly seeds?: readonly number[];
}

export interface PlotData {
  readonly kind: "cdf" | "line" | "heat" | "bars";
  readonly metric: string;
  /** For a line: the metric on the x-axis, in place of the setting. */
  readonly against?: string | undefined;
  /** Positions of axes. */
  readonly by: readonly number[];
  readonly x: "linear" | "log";
  readonly y: "linear" | "log";
}

export interface ReferenceData {
  readonly title: string;
  readonly source: string;
  readonly notes: readonly string[];
  readonly metric: string;
  /** By the position of the cell. */
  readonly cells: readonly {
    readonly cell: number;
    readonly curve: Steps;
    /** True where the curve is a line of single quantiles, between which nothing is known. */
    readonly isSparse: boolean;
    readonly trials: number | null;
    readonly distance: number;
    readonly criticalDistance: number | null;
    readonly quantiles: readonly { readonly quantile: number; readonly reference: number; readonly measured: number | null }[];
  }[];
}

/** Published figures, one for each cell, beside ours. */
export interface PublishedData {
  readonly title: string;
  readonly source: string;
  readonly notes: readonly string[];
  readonly tables: readonly {
    readonly metric: string;
    readonly rows: readonly { readonly cell: number; readonly published: number; readonly mean: number; readonly ci95: readonly [number, number] | null }[];
  }[];
}
