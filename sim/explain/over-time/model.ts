/** A sweep's figure over time, as data. `campaign/sweep/over-time.ts` builds it, and `svg.ts` draws it. */
import type { ServiceLevels } from "../../metrics/over-time.ts";
import type { OperationKind } from "../../metrics/slices.ts";
import type { Span } from "../../metrics/window.ts";
import type { MarkedDifference } from "../noise.ts";

/** One bin, over all seeds. Times count from the start of the first fault. */
export interface CurvePoint {
  /** The middle of the bin. */
  readonly timeNs: number;
  readonly mean: number;
  /** The middle 80% of the seeds lie between these. */
  readonly low: number;
  readonly high: number;
}

/** Null is a gap: most seeds have no value in that bin. */
export type Curve = readonly (CurvePoint | null)[];

/** The operations that a panel is about. */
export type Scope = "both" | OperationKind;

/** Those that a label states. */
export type LabelledLevel = Exclude<keyof ServiceLevels, "p99Us">;

/** One cell's figures for the operations of one scope. */
export interface Levels {
  readonly curves: ServiceLevels<Curve>;
  /** The means over the seeds, before the first fault and during the faults. */
  readonly before: ServiceLevels;
  readonly during: ServiceLevels;
  readonly isMedianBound: boolean;
  /** How `during` differs from that of the sweep's first cell. A latency is in nanoseconds. */
  readonly differences: { readonly [Level in LabelledLevel]?: MarkedDifference | undefined };
}

/** One cell of the sweep. */
export interface Series {
  readonly name: string;
  /** Its position among the sweep's cells. */
  readonly cell: number;
  /** Its place in `CELL_STYLES`. */
  readonly style: number;
  /** `reads` and `writes` are set in every series of a figure, or in none. */
  readonly levels: { readonly both: Levels } & { readonly [Kind in OperationKind]?: Levels };
  readonly hasFaults: boolean;
  /** The mean of `writes.lost`, if the sweep measured it. */
  readonly lostWrites: number | undefined;
}

/** The cells that share a set of panels. */
export interface SeriesGroup {
  /** What its cells have in common, or "" if the figure has one group. */
  readonly heading: string;
  readonly series: readonly Series[];
  /** The periods in which a fault is active, each with the share of the runs in which one is. */
  readonly faults: readonly (Span & { readonly share: number })[];
  readonly faultName: string;
}

export interface OverTimeFigure {
  readonly title: string;
  readonly description: string;
  readonly span: Span;
  readonly groups: readonly SeriesGroup[];
  /** The name of the cell that the others are compared with. */
  readonly baseline: string;
  /** The names of the cells that are not drawn. */
  readonly omitted: readonly string[];
  /** The bins' widths. They differ if the cells differ in rate or length. */
  readonly widthsNs: readonly number[];
  /** How many runs the curves rest on, and how many the drawn cells have. */
  readonly runs: { readonly drawn: number; readonly total: number };
  /** The clients' timeout, if all cells have the same. */
  readonly timeoutNs: number | undefined;
}
