/**
 * The table of client figures for each slice of a run. A slice is a named part of the operations, such as a period
 * or a region, and its metrics are written as `latency.p99@NAME`. A table that is too wide becomes one sentence for
 * each row.
 */
import { formatDuration, NOTHING } from "../../explain/index.ts";
import type { SliceResult } from "../../metrics/slices.ts";
import type { RunResult } from "../../result/result.ts";
import { alignRows, paragraph, width } from "../output/terminal.ts";
import { figuresOf } from "../../app/run/figures.ts";
import type { ReportStyle } from "./report.ts";

const COLUMNS = [
  ["invoked", "operations.invoked"],
  ["available", "availability"],
  ["ops/s", "operations.perSecond"],
  ["p50", "latency.p50"],
  ["p99", "latency.p99"],
  ["stale", "staleness.share"],
  ["by up to", "staleness.time.max"],
] as const;

const MOST_ROWS = 40;

export const slicesTitle = ({ slices = [] }: RunResult): string =>
  slices.every(({ region }) => region !== undefined) ? "Clients by region" : "Clients by slice";

export function sliceLines(result: RunResult, { paint, columns }: ReportStyle): string[] {
  const { number, text } = figuresOf(result);
  const { slices: allSlices = [] } = result;
  // Regions get rows only if no single one has all the operations.
  const hasRegions = allSlices.some(
    ({ name, region }) => name === region && number(`operations.invoked@${name}`) < number("operations.invoked"),
  );
  const slices = allSlices.filter(({ region }) => region === undefined || hasRegions);
  if (slices.length === 0) return [];

  const isStale = slices.some(({ name }) => number(`staleness.share@${name}`) > 0);
  const shown = COLUMNS.filter(([, metric]) => isStale || !metric.startsWith("staleness."));
  const rows = slices.slice(0, MOST_ROWS).map((slice) => {
    const cells = shown.map(([, metric]) => text(`${metric}@${slice.name}`));
    // A slice without a count of invocations had none.
    return [`  ${labelOf(slice, result)}`, ...cells.with(0, cells[0] === NOTHING ? "0" : cells[0]!)];
  });
  const more = slices.length > MOST_ROWS ? [paint.dim(`  … and ${slices.length - MOST_ROWS} more (see --json)`)] : [];

  const [head = "", ...table] = alignRows([["", ...shown.map(([title]) => title)], ...rows]);
  if ([head, ...table].every((line) => width(line) <= columns)) return [paint.dim(head), ...table, ...more];
  const sentences = rows.map(([label = "", ...cells]) => {
    const figures = cells.map((cell, at) => `${shown[at]![0]} ${cell}`).join(", ");
    return paragraph(`${label.trim()}: ${figures}`, columns, /^ */.exec(label)![0], "      ");
  });
  return [...sentences, ...more];
}

/** A slice's part in one region is indented below it. */
function labelOf({ name, region, fromNs, untilNs }: SliceResult, { window }: RunResult): string {
  if (region !== undefined) return name === region ? name : `  ${region}`;
  const hasOwnPeriod = fromNs < untilNs && (fromNs !== window?.fromNs || untilNs !== window.untilNs);
  return hasOwnPeriod ? `${name} ${formatDuration(fromNs)}..${formatDuration(untilNs)}` : name;
}
