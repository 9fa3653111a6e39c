/** A sweep's one table, of cells and metrics, within the terminal's width. */
import { percentileOf, shownUnitOf } from "../../campaign/sweep/names.ts";
import { isLowerBound } from "../../campaign/sweep/summary.ts";
import type { SweptCell } from "../../campaign/sweep/sweep.ts";
import { coverage, figure, interval, percentileKinds } from "../../explain/estimates.ts";
import { countOf, formatCount, NOTHING } from "../../explain/index.ts";
import { CELL } from "../../scenario/experiment/cells.ts";
import { isLevel } from "../../scenario/format/index.ts";
import { alignRows, paragraph, width, type Paint } from "../output/terminal.ts";

type Rows = readonly (readonly string[])[];

/** A longer setting gets a letter, which a line above the table explains. */
const WIDEST_SETTING = 28;

const letterOf = (index: number): string =>
  (index < 26 ? "" : letterOf(Math.floor(index / 26) - 1)) + String.fromCharCode(65 + (index % 26));

/** The heading and each cell's label, in at most `room` columns. Labels are never truncated, so they always differ. */
function labelsOf(cells: readonly SweptCell[], room: number): { readonly labels: Rows; readonly key: string[] } {
  const paths = Object.keys(cells[0]?.settings ?? {});
  const valuesOf = (path: string): string[] => cells.map(({ settings }) => settings[path]!);
  const long = [
    ...new Set(
      paths
        .map(valuesOf)
        .filter((all) => all.some((one) => width(one) > WIDEST_SETTING))
        .flat(),
    ),
  ];
  const short = (value: string): string => (long.includes(value) ? letterOf(long.indexOf(value)) : value);
  const labels = [paths, ...cells.map(({ settings }) => Object.values(settings).map(short))];
  if (alignRows(labels).every((line) => width(line) <= room))
    return { labels, key: long.map((value) => `${short(value)} = ${value}`) };
  const whole = ({ settings }: SweptCell): string => paths.map((path) => `${path}: ${settings[path]}`).join(", ");
  return {
    labels: [[CELL], ...cells.map((_, at) => [letterOf(at)])],
    key: cells.map((cell, at) => `${letterOf(at)} = ${whole(cell)}`),
  };
}

const linesOf = (rows: Rows): string[] => alignRows(rows).map((line) => `  ${line}`);

/** A table that is too wide continues below, with its first `fixed` columns repeated. */
function folded(rows: Rows, fixed: number, columns: number): string[][] {
  const upTo = (end: number): string[] => linesOf(rows.map((row) => row.slice(0, end)));
  let end = fixed + 1;
  while (end < rows[0]!.length && upTo(end + 1).every((line) => width(line) <= columns)) end += 1;
  const rest = rows.map((row) => [...row.slice(0, fixed), ...row.slice(end)]);
  return [upTo(end), ...(end < rows[0]!.length ? folded(rest, fixed, columns) : [])];
}

export function comparison(
  measure: readonly string[],
  cells: readonly SweptCell[],
  { paint, columns }: { readonly paint: Paint; readonly columns: number },
  listsEqual = false,
): string {
  const measured = measure.filter((metric) => cells.some((cell) => cell.metrics[metric] != null));
  if (measured.length === 0) return "";
  const { metrics, same } = listsEqual ? withoutEqual(measured, cells) : { metrics: measured, same: [] };
  const { labels, key } = labelsOf(cells, columns - 4 - Math.max(...metrics.map((metric) => width(metric))));
  const [paths = [], ...names] = labels;
  const hasIntervals = cells.some((cell) => metrics.some((metric) => showsInterval(cell.metrics[metric])));
  const layouts = (hasIntervals ? [true, false] : [false]).flatMap((withIntervals) => {
    const figures = cells.map((cell) => metrics.map((metric) => headline(metric, cell, withIntervals)));
    const byCell = [[...paths, ...metrics], ...figures.map((row, at) => [...names[at]!, ...row])];
    const byMetric = byCell[0]!.map((name, at) => [
      name === CELL ? "" : name,
      ...byCell.slice(1).map((row) => row[at]!),
    ]);
    const both = [
      { withIntervals, headings: 1, parts: folded(byCell, paths.length, columns) },
      { withIntervals, headings: paths.length, parts: folded(byMetric, 1, columns) },
    ];
    // Named cells are systems, which are easier to compare side by side.
    return CELL in cells[0]!.settings ? both.reverse() : both;
  });
  const { withIntervals, headings, parts } =
    layouts.find((one) => one.parts.length === 1) ??
    layouts.reduce((best, one) => (one.parts.flat().length < best.parts.flat().length ? one : best));
  const omitted = hasIntervals && !withIntervals ? " The page has the confidence intervals." : "";
  return [
    paint.bold(paint.cyan("Comparison")),
    ...key.map((line) => paragraph(line, columns, "  ", "      ")),
    parts.map((lines) => lines.map((line, at) => (at < headings ? paint.bold(line) : line)).join("\n")).join("\n\n"),
    ...same.map((line) => paragraph(line, columns, "  ")),
    paint.dim(paragraph(legendOf(metrics, cells, withIntervals) + omitted, columns, "  ")),
  ].join("\n");
}

/** The metrics that read the same in every cell leave the table for one line, unless all do. */
function withoutEqual(measured: readonly string[], cells: readonly SweptCell[]): { metrics: string[]; same: string[] } {
  const textsOf = (metric: string): string[] => [...new Set(cells.map((cell) => headline(metric, cell, true)))];
  const equal = measured.filter((metric) => textsOf(metric).length === 1);
  if (equal.length === 0 || equal.length === measured.length) return { metrics: [...measured], same: [] };
  const figures = equal.map((metric) => `${metric} ${textsOf(metric)[0]}`);
  const metrics = measured.filter((metric) => !equal.includes(metric));
  return { metrics, same: [`The same in every cell: ${figures.join(", ")}.`] };
}

function showsInterval(summary: SweptCell["metrics"][string] | undefined): boolean {
  const ci95 = (summary?.pooled ?? summary)?.ci95;
  return ci95?.[0] !== ci95?.[1];
}

/** The mean or the pooled percentile, with its interval, and its number of runs if that is not all. */
function headline(metric: string, { metrics, runs }: SweptCell, hasInterval: boolean): string {
  const [summary, unit] = [metrics[metric], shownUnitOf(metric)];
  if (summary == null) return NOTHING;
  const shown = summary.pooled ?? { ...summary, value: summary.mean, isLowerBound: isLowerBound(summary, "mean") };
  const range = hasInterval && showsInterval(summary) ? interval(shown.ci95, unit, "..") : "";
  const remarks = [range, coverage(summary.measured, runs)].filter((text) => text !== "").join(", ");
  return `${figure(shown.value, unit, shown.isLowerBound)}${remarks === "" ? "" : ` (${remarks})`}`;
}

function legendOf(measure: readonly string[], cells: readonly SweptCell[], hasInterval: boolean): string {
  const [fewest, most] = [Math.min(...cells.map(({ runs }) => runs)), Math.max(...cells.map(({ runs }) => runs))];
  const runs = `${fewest < most ? `${formatCount(fewest)} to ` : ""}${countOf(most, "run")}`;
  const kindOf = (metric: string): string => (isPooled(metric, cells) ? "pooled" : "perRun");
  const kinds = Object.entries(percentileKinds).flatMap(([kind, meaning]) => {
    const example = measure.find((metric) => percentileOf(metric) !== undefined && kindOf(metric) === kind);
    return example === undefined ? [] : [`For a metric such as ${example}, it is the ${meaning}.`];
  });
  return [
    `Unless noted, a figure is the mean of ${runs}${hasInterval ? ", with its 95% confidence interval" : ""}.`,
    ...kinds,
    ...(measure.some(isLevel) ? ["For a consistency level, it is the share of runs that did not violate it."] : []),
  ].join(" ");
}

const isPooled = (metric: string, cells: readonly SweptCell[]): boolean =>
  cells.some(({ metrics }) => metrics[metric]?.pooled !== undefined);
