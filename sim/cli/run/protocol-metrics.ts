/**
 * The table of the metrics that a protocol declares, each with a sparkline of its time series (`result.courses`):
 *
 *     metric  count  p50  p99  max  last  over time
 *     lag       120    2    9   12     0  ▁▁▂▇█▃▁▁
 *       max by node: n2 12, n3 4
 *
 * A metric such as `lag` has several figures, which are named `lag.max`, or `lag(n2).max` for one labelled series.
 */
import { countOf, formatInstant } from "../../explain/index.ts";
import { metricInfo } from "../../metrics/index.ts";
import type { RunResult } from "../../result/result.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { alignRows, paragraph, width, type Paint } from "../output/terminal.ts";
import { figuresOf, type Figures } from "../../app/run/figures.ts";

type MetricResults = Figures & Pick<RunResult, "courses" | "series">;
type Style = { readonly paint: Paint; readonly columns: number };

const STATISTICS = ["p50", "p99", "max", "last"];
/** A longer name gets a separate line, so that it does not push every row to the right. */
const WIDEST_NAME = 22;
/** So many series of a labelled metric are named. */
const MAX_NAMED_SERIES = 3;
const BARS = "▁▂▃▄▅▆▇█";
/** A time series has 60 intervals. Each character shows the highest of three. */
const INTERVALS_PER_CHARACTER = 3;

/** The lines of the table; none if there is nothing to show. With `figures`, it has only the metrics of those. */
export function protocolMetricLines(result: MetricResults, style: Style, figures?: readonly string[]): string[] {
  const notable = notableMetrics(result);
  const isWanted = (name: string) => figures === undefined || figures.some((figure) => isFigureOf(figure, name));
  const names = notable.filter(isWanted);
  if (names.length === 0) return [];

  const lines = tableLines(names, result, style);
  const hidden = notable.length - names.length;
  if (hidden > 0) lines.push(style.paint.dim(`  --verbose shows ${countOf(hidden, "more metric")}.`));
  return lines;
}

/**
 * The figures for the default report's table: harm that no sentence states. That is a harmful metric which the scenario
 * names, and the time to detect a failure if nothing else happened.
 */
export function unstatedHarms({ protocol, namedMetrics = [], experiment }: Scenario, result: RunResult): string[] {
  const stated = [
    ...result.expectations.map(({ name }) => name),
    ...(result.remarks ?? []).map(({ subject }) => subject),
    ...(experiment?.measure ?? []),
  ];

  const figures: string[] = [];
  for (const [name, { harm, detects }] of Object.entries(protocol.metrics ?? {})) {
    if (detects && result.facts?.length === 0) figures.push(`${name}.max`);
    // A fact states the count of harmful events.
    if (harm === "values") figures.push(...namedMetrics.filter((figure) => isFigureOf(figure, name)));
  }
  return figures.filter((figure) => !stated.includes(figure));
}

/** The metrics that did not stay at zero, or that an expectation names. */
function notableMetrics(result: MetricResults): string[] {
  const { isShown } = figuresOf(result);
  const expectations = result.expectations ?? [];

  return Object.keys(result.courses ?? {}).filter((name) => {
    if (expectations.some((expectation) => isFigureOf(expectation.name, name))) return true;
    const statistic = hasValues(name) ? "max" : "count";
    return isShown(`${name}.${statistic}`) || isShown(`${name}.falseAlarms`);
  });
}

/** False for a metric that only counts events. */
const hasValues = (name: string): boolean => metricInfo(`${name}.max`) !== undefined;

const isFigureOf = (figure: string, name: string): boolean =>
  figure.startsWith(`${name}.`) || figure.startsWith(`${name}(`);

function tableLines(names: readonly string[], result: MetricResults, { paint, columns }: Style): string[] {
  const statistics = names.some(hasValues) ? STATISTICS : [];
  const widestName = statistics.length === 0 ? columns / 2 : WIDEST_NAME;
  const hasOwnLine = (name: string): boolean => name.length > widestName;

  const heading = ["  metric", "count", ...statistics, "over time"];
  const rows = names.map((name) => [hasOwnLine(name) ? "" : `  ${name}`, ...valueCells(name, statistics, result)]);
  const [headingLine = "", ...rowLines] = alignWithin([heading, ...rows], columns);

  const lines = [paint.dim(headingLine)];
  for (const [index, name] of names.entries()) {
    if (hasOwnLine(name)) lines.push(`  ${name}`);
    lines.push(rowLines[index] ?? "");
    const notes = notesOn(name, result).join(", ");
    if (notes !== "") lines.push(paragraph(notes, columns, "    "));
  }
  return lines;
}

/** The count, each statistic and the sparkline. A cell that does not apply to the metric is empty. */
function valueCells(name: string, statistics: readonly string[], result: MetricResults): string[] {
  const { text } = figuresOf(result);
  const countsSamples = metricInfo(`${name}.count`)?.samplesOf !== undefined;
  // An amount's count is its total. How that was spread over events does not matter.
  const isTotal = metricInfo(`${name}.sum`)?.unit === "count" && text(`${name}.sum`) === text(`${name}.count`);
  const showsStatistics = hasValues(name) && !isTotal;

  return [
    countsSamples ? "" : text(`${name}.count`),
    ...statistics.map((statistic) => (showsStatistics ? text(`${name}.${statistic}`) : "")),
    sparkline(result.courses?.[name]?.values ?? []),
  ];
}

/** An interval without a value is null, and shows as a space. */
function sparkline(values: readonly (number | null)[]): string {
  const greatest = Math.max(...values.map((value) => value ?? 0));

  let line = "";
  for (let start = 0; start < values.length; start += INTERVALS_PER_CHARACTER) {
    const known = values.slice(start, start + INTERVALS_PER_CHARACTER).filter((value) => value !== null);
    const height = greatest === 0 ? 0 : Math.round((Math.max(...known) / greatest) * (BARS.length - 1));
    line += known.length === 0 ? " " : BARS[height];
  }
  return line.trimEnd();
}

/** Aligns the rows. In a narrow terminal it leaves out the last columns, but never the first two. */
function alignWithin(rows: readonly (readonly string[])[], columns: number): string[] {
  const lines = alignRows(rows);
  const fits = lines.every((line) => width(line) <= columns);
  const cellsPerRow = rows[0]?.length ?? 0;
  if (fits || cellsPerRow <= 2) return lines;

  const narrower = rows.map((row) => row.slice(0, -1));
  return alignWithin(narrower, columns);
}

/** The phrases under a metric's row. */
function notesOn(name: string, result: MetricResults): string[] {
  const { part, counted, number } = figuresOf(result);
  const { staleSinceNs, open } = result.courses?.[name] ?? {};

  const notes: string[] = [];
  if (staleSinceNs !== undefined) notes.push(`stale after ${formatInstant(staleSinceNs)}`);
  if (open !== undefined) notes.push(`${open} still open at the end`);
  notes.push(...part(`${name}.perNode`, "per node"));
  notes.push(...part(`${name}.residue`, "of nodes never reached"));
  for (const text of counted(`${name}.falseAlarms`, "false positive")) {
    notes.push(`${text} about members without a fault`);
  }
  if (number(`${name}.sum`) !== number(`${name}.count`)) notes.push(...part(`${name}.sum`, "in total"));
  notes.push(...highestSeriesNote(name, result));
  return notes;
}

/** Such as `max by node: n2 12, n3 4`. Nothing unless the metric has several labelled series. */
function highestSeriesNote(name: string, result: MetricResults): string[] {
  const series = (result.series ?? []).filter(({ metric }) => metric === name);
  if (series.length < 2) return [];

  const { number, text } = figuresOf(result);
  const statistic = rankingStatistic(name);
  const figureOf = (label: string): string => `${name}(${label}).${statistic}`;
  const highest = series
    .map(({ labels }) => Object.values(labels).join("/"))
    .sort((a, b) => number(figureOf(b)) - number(figureOf(a)))
    .slice(0, MAX_NAMED_SERIES);

  const labelNames = Object.keys(series[0]!.labels).join("/");
  const list = highest.map((label) => `${label} ${text(figureOf(label))}`).join(", ");
  const rest = series.length > highest.length ? `, and ${series.length - highest.length} more` : "";
  return [`${statistic} by ${labelNames}: ${list}${rest}`];
}

function rankingStatistic(name: string): string {
  if (metricInfo(`${name}.sum`) !== undefined) return "sum";
  return hasValues(name) ? "max" : "count";
}
