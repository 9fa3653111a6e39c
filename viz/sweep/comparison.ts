/** The one table of a sweep: each metric's value in each cell, with its interval and its differences. */
import { coverage } from "../../sim/explain/estimates.ts";
import { countOf } from "../../sim/explain/index.ts";
import { metricTitle } from "../../sim/explain/metric-titles.ts";
import type { CellData, SweepPage } from "../../sim/campaign/sweep/page-data.ts";
import { h } from "../dom.ts";
import { slicesOf } from "./bars.ts";
import {
  cellName,
  estimateName,
  estimateOf,
  estimateText,
  interval,
  noiseText,
  shareOfRuns,
  signed,
} from "./format.ts";
import { opensFigure } from "./points.ts";

/** More cells do not fit beside each other, so each gets a row. */
const MAX_COLUMNS = 8;
/** So many fit on a phone, below their row's heading. */
const MAX_PHONE_COLUMNS = 3;

/** A metric, or another fact about every cell. It is a row, or a column if the cells are the rows. */
interface Measure {
  readonly heading: readonly (Node | string)[];
  readonly summary: string;
  readonly isSlice: boolean;
  valueIn(cell: CellData): HTMLElement;
}

export function comparisonTable(page: SweepPage): HTMLElement {
  const hasCellsAsColumns = page.cells.length <= MAX_COLUMNS;
  const equal = equalMetrics(page);
  const listed = metricsInOrder(page).filter((metric) => !equal.includes(metric));
  const metrics = listed.map((metric) => {
    const parent = page.metrics[metric]!.slice?.of ?? "";
    return metricMeasure(page, metric, hasCellsAsColumns && listed.includes(parent));
  });
  const measures = [...consistencyMeasures(page), ...metrics];
  const cellHeading = (cell: CellData, scope: string) => h("th", { scope }, cellName(page, cell));
  const measureHeading = ({ heading, summary }: Measure, scope: string) =>
    h("th", { scope, title: summary }, ...heading);

  const columns = hasCellsAsColumns
    ? [h("th", { scope: "col" }, "metric"), ...page.cells.map((cell) => cellHeading(cell, "col"))]
    : [h("th", { scope: "col" }, "cell"), ...measures.map((measure) => measureHeading(measure, "col"))];
  const measureRow = (measure: Measure): HTMLElement =>
    h(
      "tr",
      { class: measure.isSlice && "is-slice" },
      measureHeading(measure, "row"),
      ...page.cells.map(measure.valueIn),
    );
  const cellRow = (cell: CellData): HTMLElement =>
    h("tr", {}, cellHeading(cell, "row"), ...measures.map((measure) => measure.valueIn(cell)));
  const rows = hasCellsAsColumns ? measures.map(measureRow) : page.cells.map(cellRow);

  const head = h("thead", {}, h("tr", {}, ...columns));
  const table = h("table", { class: "figures is-overview" }, head, h("tbody", {}, ...rows));
  table.classList.toggle("has-few-cells", page.cells.length <= MAX_PHONE_COLUMNS);
  table.style.setProperty("--cells", String(page.cells.length));

  const values = equal.map((metric) => `${metric} ${valueTexts(page, metric)[0]}`);
  const folded =
    equal.length > 0 && h("p", { class: "about is-equal" }, `The same in every cell: ${values.join(", ")}.`);
  return h("div", {}, h("div", { class: "table-box", tabindex: 0 }, table), folded);
}

const valueTexts = ({ cells, metrics }: SweepPage, metric: string): string[] =>
  cells.map(({ figures }) => estimateText(figures[metric] ?? null, metrics[metric]!.unit));

/**
 * The metrics that read the same in every cell, and get one line instead of a row each. If all do, all keep their rows.
 */
function equalMetrics(page: SweepPage): string[] {
  const metrics = Object.keys(page.metrics);
  const equal = metrics.filter(
    (metric) => new Set(valueTexts(page, metric)).size === 1 && !differsClearly(page, metric),
  );
  return equal.length === metrics.length ? [] : equal;
}

const differsClearly = ({ cells }: SweepPage, metric: string): boolean =>
  cells.some(({ figures }) => figures[metric]?.differences.some((difference) => difference?.noise.type === "clear"));

/** Whether it is a slice of a metric that the table has too. */
function hasParent({ metrics }: SweepPage, metric: string): boolean {
  const { slice } = metrics[metric]!;
  return slice !== undefined && Object.hasOwn(metrics, slice.of);
}

/** Each metric is followed by its slices. Those with a clear difference come first. */
function metricsInOrder(page: SweepPage): string[] {
  const parents = Object.keys(page.metrics).filter((metric) => !hasParent(page, metric));
  const families = parents.map((metric) => [metric, ...slicesOf(page, metric)]);
  const differing = families.filter((family) => family.some((metric) => differsClearly(page, metric)));
  return [...new Set([...differing, ...families])].flat();
}

function metricMeasure(page: SweepPage, metric: string, isSlice: boolean): Measure {
  const { summary, kind, slice } = page.metrics[metric]!;
  const heading = [isSlice ? slice!.name : metricTitle(metric), h("code", { class: "off" }, metric)];
  if (kind !== undefined && !isSlice) heading.push(h("span", { class: "off" }, estimateName(page, metric)));
  return { heading, summary, isSlice, valueIn: (cell) => valueCell(page, cell, metric) };
}

function valueCell(page: SweepPage, cell: CellData, metric: string): HTMLElement {
  const { unit } = page.metrics[metric]!;
  const figures = cell.figures[metric] ?? null;
  if (figures === null) return h("td", { title: "no run had a value" }, "–");

  const intervalText = (ci95: Parameters<typeof interval>[0]): string =>
    ci95?.some((end) => end !== null) ? interval(ci95, unit) : "";
  const differences = figures.differences.flatMap((difference, index) => {
    if (difference === null) return [];
    const details = [intervalText(difference.ci95), coverage(difference.pairs, cell.runs)].filter(Boolean).join(", ");
    const text = `${signed(difference, unit)} ${page.comparedWith[index]}${details && ` (${details})`}`;
    const mark = h("span", { class: `off noise is-${difference.noise.type}` }, noiseText(page, metric, difference));
    return [mark, h("span", { class: "off difference" }, text)];
  });

  return h(
    "td",
    { class: figures.differences.some((difference) => difference?.noise.type === "clear") && "is-different" },
    opensFigure(h("b", {}, estimateText(figures, unit)), page, cell, metric),
    h("span", { class: "off" }, intervalText(estimateOf(figures).ci95)),
    h("span", { class: "off" }, shareOfRuns(cell, figures)),
    ...differences,
  );
}

/** Empty if no consistency level was measured. */
function consistencyMeasures({ cells }: SweepPage): Measure[] {
  if (cells.every(({ consistency }) => consistency === undefined)) return [];
  const measure = (group: "guaranteed" | "notViolated", heading: string, summary: string): Measure => ({
    heading: [heading],
    summary,
    isSlice: false,
    valueIn({ consistency }) {
      const levels = consistency?.[group].length ? consistency[group] : ["–"];
      return h("td", { class: "is-words" }, ...levels.map(levelName));
    },
  });

  const runs = countOf(Math.min(...cells.map((cell) => cell.runs)), "run");
  return [
    measure("guaranteed", "Guaranteed", "The strongest measured level that the protocol guarantees"),
    measure("notViolated", `Not violated in ${runs}, but not guaranteed`, "Other seeds or faults may violate these"),
  ];
}

/** A long name may break within: causal-Convergence. */
function levelName(level: string): HTMLElement {
  const parts = level.split(/(?=[A-Z(])/).flatMap((part, index) => (index === 0 ? [part] : [h("wbr", {}), part]));
  return h("div", {}, h("b", {}, ...parts));
}
