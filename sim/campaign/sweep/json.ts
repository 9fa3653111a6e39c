/** A sweep as `sweep --json` prints it (version 1; fields are only ever added). */
import type { VerdictKind } from "../../check/verdict.ts";
import { mapValues } from "../../data/records.ts";
import { gapsField, type CountedGap } from "../ledger/ledger.ts";
import type { RemarkOfRuns } from "../tally/tally.ts";
import type { Difference } from "./difference.ts";
import type { Note } from "./notes.ts";
import type { Beside, PublishedTable } from "./published.ts";
import type { Comparison, Reference } from "./reference.ts";
import { unitOf } from "./names.ts";
import type { SweptCell } from "./sweep.ts";
import type { DesignJson } from "../design/json.ts";

export interface SweepJson extends Partial<DesignJson> {
  readonly version: 1;
  readonly scenario: string;
  readonly protocol: string;
  readonly mutant?: string | undefined;
  /** The first of the seeds under which every cell was run. */
  readonly seed: number;
  readonly runs: number;
  readonly events: number;
  readonly verdict: VerdictKind;
  readonly interrupted?: boolean | undefined;
  /** Of a pass: what follows "but" in its verdict line, and the lesser gaps in its checks. */
  readonly reservations?: readonly string[] | undefined;
  readonly notTested?: readonly string[] | undefined;
  readonly outcomes: SweptCell["kinds"];
  readonly cells: readonly SweptCellJson[];
  readonly failures: readonly { readonly name: string; readonly message: string; readonly runs: number; readonly seed: number; readonly settings: SweptCell["settings"] }[];
  readonly reference?: ReferenceJson | undefined;
  /** Published figures of which there is one for each cell, beside ours. */
  readonly published?: PublishedJson | undefined;
  readonly wallTimeMs: number;
  readonly files: { readonly table?: string; readonly page?: string; readonly result?: string; readonly best?: string;
    readonly figure?: string; readonly markdown?: string };
}

export interface SweptCellJson {
  readonly settings: { readonly [path: string]: string };
  readonly runs: number;
  readonly verdicts: SweptCell["kinds"];
  /** The warnings, lower bounds and caveats of its runs. */
  readonly notes: readonly Note[];
  readonly remarks: readonly RemarkOfRuns[];
  readonly checkGaps?: readonly CountedGap[] | undefined;
  /** By the metric's name; null where no run had a value. Names of durations in nanoseconds end in `Ns`. */
  readonly metrics: { readonly [metric: string]: { readonly [figure: string]: unknown } | null };
}

export interface ReferenceJson {
  readonly name: string;
  readonly title: string;
  readonly source: string;
  readonly notes: readonly string[];
  readonly cells: readonly object[];
}

export interface PublishedJson {
  readonly name: string;
  readonly title: string;
  readonly source: string;
  readonly notes: readonly string[];
  readonly figures: readonly object[];
}

export const cellsJson = (cells: readonly SweptCell[]): SweptCellJson[] =>
  cells.map(({ settings, runs, kinds, metrics, samples }) => ({
    settings,
    runs,
    verdicts: kinds,
    notes: [...samples.notes.values()],
    remarks: samples.tally.remarks,
    checkGaps: gapsField(samples.ledger),
    metrics: mapValues(metrics, (summary, metric) => summary && summaryJson(summary, unitOf(metric) === "duration")),
  }));

const COUNTS = new Set(["measured", "missing", "pairs", "correlation", "lowerBounds", "bound", "operations", "isLowerBound"]);

/** Durations are whole nanoseconds under names that end in `Ns`. */
function summaryJson(summary: object, isDuration: boolean): { [figure: string]: unknown } {
  const json: { [figure: string]: unknown } = {};
  for (const [figure, value] of Object.entries(summary) as [string, unknown][]) {
    if (value === undefined || figure === "noise") continue;
    if (figure === "difference" || figure === "pooled") json[figure] = summaryJson(value as object, isDuration);
    else if (figure === "differences") {
      json[figure] = mapValues(value as object, (one) => one && summaryJson(one as Difference, isDuration));
    } else if (COUNTS.has(figure) || !isDuration) json[figure] = value;
    else json[`${figure}Ns`] = rounded(value);
  }
  return json;
}

function rounded(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(rounded);
  return typeof value === "number" ? Math.round(value) : value;
}

export function referenceJson({ name, title, source, notes, metric }: Reference, comparisons: readonly Comparison[]): ReferenceJson {
  const isDuration = unitOf(metric) === "duration";
  const [reference, measured] = isDuration ? ["referenceNs", "measuredNs"] : ["reference", "measured"];
  const cells = comparisons.map(({ settings, metric: of, trials, runs, distance, criticalDistance, quantiles }) => ({
    settings,
    metric: of,
    trials,
    runs,
    distance,
    criticalDistance,
    quantiles: quantiles.map((one) => ({ quantile: one.quantile, [reference as string]: rounded(one.reference), [measured as string]: rounded(one.measured), ratio: one.measured === null ? null : one.measured / one.reference })),
  }));
  return { name, title, source, notes, cells };
}

export function publishedJson({ name, title, source, notes }: PublishedTable, figures: readonly Beside[]): PublishedJson {
  const all = figures.map(({ settings, metric, published, mean, ci95, isLowerBound }) => {
    const values = { published, mean, ci95 };
    const isDuration = unitOf(metric) === "duration";
    return { settings, metric, ...(isLowerBound && { isLowerBound }), ...(isDuration ? Object.fromEntries(Object.entries(values).map(([key, value]) => [`${key}Ns`, rounded(value)])) : values), ratio: published === 0 ? null : mean / published };
  });
  return { name, title, source, notes, figures: all };
}
