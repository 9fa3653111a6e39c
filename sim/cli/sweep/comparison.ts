/**
 * Prints the table that compares the cells of a sweep, within the terminal's width (`columns`). A cell is one
 * combination of the swept settings, such as `nodes: 5, loss: 1%`. Cells that the user has named have the single
 * setting `CELL`.
 *
 * Up to four layouts are tried: a row for each cell or for each metric, with or without confidence intervals. The first
 * that fits is used. If none does, each is *folded* (its remaining columns continue below), and the shortest is used.
 */
import { percentileOf, shownUnitOf } from "../../campaign/sweep/names.ts";
import { LEAST_NUMBERS } from "../../campaign/statistics/bootstrap.ts";
import { isLowerBound, preferenceOf } from "../../campaign/sweep/summary.ts";
import type { SweptCell } from "../../campaign/sweep/sweep.ts";
import { coverage, figure, interval, percentileKinds } from "../../explain/estimates.ts";
import { countOf, formatCount, NOTHING } from "../../explain/index.ts";
import { FEW_SEEDS_NOTE, noiseLegend, noiseMark, seedsText } from "../../explain/noise.ts";
import { CELL } from "../../scenario/experiment/cells.ts";
import { isLevel } from "../../scenario/format/index.ts";
import { alignRows, paragraph, width, type Paint } from "../output/terminal.ts";

type Rows = readonly (readonly string[])[];

/** A longer setting gets a letter, which a line above the table explains. */
const WIDEST_SETTING = 28;

/** The note below the table gives the seeds for this many unresolved differences. */
const MOST_UNRESOLVED = 3;

/** A, B, … Z, AA, AB, … */
const letterOf = (index: number): string =>
  (index < 26 ? "" : letterOf(Math.floor(index / 26) - 1)) + String.fromCharCode(65 + (index % 26));

/**
 * The heading and each cell's label, in at most `room` columns, and the `key` that explains any letters. Labels are
 * never truncated, so they always differ.
 */
function labelsOf(cells: readonly SweptCell[], room: number): { readonly labels: Rows; readonly key: string[] } {
  const paths = Object.keys(cells[0]?.settings ?? {});
  const valuesOf = (path: string): string[] => cells.map(({ settings }) => settings[path]!);
  const isTooWide = (value: string): boolean => width(value) > WIDEST_SETTING;
  // If one value of a setting is too wide, all of its values get letters.
  const wideSettings = paths.map(valuesOf).filter((values) => values.some(isTooWide));
  const letteredValues = [...new Set(wideSettings.flat())];

  const abbreviated = (value: string): string =>
    letteredValues.includes(value) ? letterOf(letteredValues.indexOf(value)) : value;
  const labels = [paths, ...cells.map(({ settings }) => Object.values(settings).map(abbreviated))];
  if (alignRows(labels).every((line) => width(line) <= room)) {
    return { labels, key: letteredValues.map((value) => `${abbreviated(value)} = ${value}`) };
  }

  // The settings do not fit side by side, so each cell gets one letter.
  const settingsText = ({ settings }: SweptCell): string =>
    paths.map((path) => `${path}: ${settings[path]}`).join(", ");
  return {
    labels: [[CELL], ...cells.map((_, index) => [letterOf(index)])],
    key: cells.map((cell, index) => `${letterOf(index)} = ${settingsText(cell)}`),
  };
}

/** An entry's second line is its mark of noise. */
function linesOf(rows: Rows): string[] {
  const lines = rows.flatMap((row) => {
    const entries = row.map((entry) => entry.split("\n"));
    const marks = entries.map(([, mark = ""]) => mark);
    return [entries.map(([text]) => text!), ...(marks.some(Boolean) ? [marks] : [])];
  });
  return alignRows(lines).map((line) => `  ${line}`);
}

/** A table that is too wide continues below, with its first `fixedColumns` columns repeated. */
function folded(rows: Rows, fixedColumns: number, terminalWidth: number): string[][] {
  const upTo = (end: number): string[] => linesOf(rows.map((row) => row.slice(0, end)));
  let end = fixedColumns + 1;
  while (end < rows[0]!.length && upTo(end + 1).every((line) => width(line) <= terminalWidth)) end += 1;

  const rest = rows.map((row) => [...row.slice(0, fixedColumns), ...row.slice(end)]);
  return [upTo(end), ...(end < rows[0]!.length ? folded(rest, fixedColumns, terminalWidth) : [])];
}

/** The heading row becomes the first column, without the word that heads a column of cell names. */
function transposed([heading, ...body]: Rows): Rows {
  return heading!.map((name, column) => [name === CELL ? "" : name, ...body.map((row) => row[column]!)]);
}

/**
 * The table's text, or "" if no cell measured any of the metrics in `measure`. With `listsEqual`, a metric that is
 * equal in every cell is listed below the table instead of in it.
 */
export function comparison(
  measure: readonly string[],
  cells: readonly SweptCell[],
  { paint, columns }: { readonly paint: Paint; readonly columns: number },
  listsEqual = false,
): string {
  if (!measure.some((metric) => cells.some((cell) => cell.metrics[metric] != null))) return "";

  const { metrics, same: equalLines } = listsEqual ? withoutEqual(measure, cells) : { metrics: measure, same: [] };
  const { labels, key } = labelsOf(cells, columns - 4 - Math.max(...metrics.map((metric) => width(metric))));
  const [paths = [], ...names] = labels;

  const hasIntervals = cells.some((cell) => metrics.some((metric) => showsInterval(cell.metrics[metric])));
  const layouts = (hasIntervals ? [true, false] : [false]).flatMap((withIntervals) => {
    const figures = cells.map((cell) => metrics.map((metric) => entryOf(metric, cell, withIntervals)));
    const byCell = [[...paths, ...metrics], ...figures.map((row, index) => [...names[index]!, ...row])];
    const byMetric = transposed(byCell);
    // `headings` counts the lines of the heading, and `parts` are the pieces of the folded table.
    const orientations = [
      { withIntervals, headings: 1, parts: folded(byCell, paths.length, columns) },
      { withIntervals, headings: paths.length, parts: folded(byMetric, 1, columns) },
    ];
    // Named cells are systems, which are easier to compare side by side.
    return CELL in cells[0]!.settings ? orientations.reverse() : orientations;
  });

  const unfolded = layouts.find((layout) => layout.parts.length === 1);
  const shortest = layouts.reduce((best, layout) =>
    layout.parts.flat().length < best.parts.flat().length ? layout : best,
  );
  const { withIntervals, headings, parts } = unfolded ?? shortest;

  const omitted = hasIntervals && !withIntervals ? " The page has the confidence intervals." : "";
  return [
    paint.bold(paint.cyan("Comparison")),
    ...key.map((line) => paragraph(line, columns, "  ", "      ")),
    parts
      .map((lines) => lines.map((line, index) => (index < headings ? paint.bold(line) : line)).join("\n"))
      .join("\n\n"),
    ...equalLines.map((line) => paragraph(line, columns, "  ")),
    paint.dim(paragraph(legendOf(metrics, cells, withIntervals) + omitted, columns, "  ")),
    ...noiseNotes(metrics, cells).map((note) => paint.dim(paragraph(note, columns, "  "))),
  ].join("\n");
}

/** Separates the metrics whose text is the same in every cell, and words them as one line. If all are, all stay. */
function withoutEqual(measured: readonly string[], cells: readonly SweptCell[]): { metrics: string[]; same: string[] } {
  const textsOf = (metric: string): string[] => [...new Set(cells.map((cell) => figureText(metric, cell, true)))];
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

function entryOf(metric: string, cell: SweptCell, hasInterval: boolean): string {
  const text = figureText(metric, cell, hasInterval);
  const difference = cell.metrics[metric]?.difference;
  // With so few seeds, one note stands for every mark.
  if (difference === undefined || cell.runs < LEAST_NUMBERS) return text;
  return `${text}\n${noiseMark(difference, shownUnitOf(metric), preferenceOf(metric))}`;
}

/** Explains the marks, and says how many seeds the nearest unresolved differences need. */
function noiseNotes(measure: readonly string[], cells: readonly SweptCell[]): string[] {
  const compared = cells.flatMap(({ settings, metrics }) =>
    measure.flatMap((metric) => {
      const noise = metrics[metric]?.difference?.noise;
      return noise === undefined ? [] : { noise, name: `${metric} of \`${Object.values(settings).join(", ")}\`` };
    }),
  );
  if (compared.length === 0) return [];
  if (cells.every(({ runs }) => runs < LEAST_NUMBERS)) return [FEW_SEEDS_NOTE];

  const unresolved = compared
    .flatMap(({ noise, name }) => (noise.type === "unclear" && noise.seedsNeeded ? { ...noise, name } : []))
    .sort((a, b) => a.seedsNeeded! - b.seedsNeeded!);
  const nearest = unresolved.slice(0, MOST_UNRESOLVED).map((noise) => `${seedsText(noise)} for ${noise.name}`);
  const others = unresolved.length - nearest.length;
  const rest = others > 0 ? ` The page has ${formatCount(others)} more.` : "";
  const advice = `To resolve a difference of the observed size, run ${nearest.join("; ")}.${rest}`;
  return [noiseLegend("the first"), ...(nearest.length > 0 ? [advice] : [])];
}

/**
 * One figure of the table: the mean over the runs or, with `percentiles: pooled`, the percentile of all their samples.
 * In parentheses follow its interval, and how many runs measured it if not all did.
 */
export function figureText(metric: string, { metrics, runs }: SweptCell, hasInterval: boolean, to = ".."): string {
  const summary = metrics[metric];
  const unit = shownUnitOf(metric);
  if (summary == null) return NOTHING;

  const shown = summary.pooled ?? { ...summary, value: summary.mean, isLowerBound: isLowerBound(summary, "mean") };
  const range = hasInterval && showsInterval(summary) ? interval(shown.ci95, unit, to) : "";
  const remarks = [range, coverage(summary.measured, runs)].filter((text) => text !== "").join(", ");
  return `${figure(shown.value, unit, shown.isLowerBound)}${remarks === "" ? "" : ` (${remarks})`}`;
}

export function legendOf(measure: readonly string[], cells: readonly SweptCell[], hasInterval: boolean): string {
  const fewest = Math.min(...cells.map(({ runs }) => runs));
  const most = Math.max(...cells.map(({ runs }) => runs));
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
