/**
 * The report of a sweep, for the page that `sweep` writes and for an experiment in the viewer. `sections` lists its
 * parts in order. A function for an optional section returns an empty list if the sweep has no data for it.
 * A "cell" is one combination of the sweep's settings, and an "axis" is one setting that varies. `page.design` is set
 * for a design search, which ranks the cells.
 */
import { h, s, withCode } from "../dom.ts";
import { save } from "../download.ts";
import { drawBars, slicesOf } from "./bars.ts";
import { drawCdf } from "./cdf.ts";
import type { PlotData, SweepPage } from "../../sim/campaign/sweep/page-data.ts";
import { distributionCsv, estimatesCsv, overTimeCsv, rankingCsv } from "./csv.ts";
import { estimateName, estimateOf } from "./format.ts";
import { drawHeat } from "./heat.ts";
import { drawLines, showsRuns } from "./lines.ts";
import { comparisonTable } from "./comparison.ts";
import type { OverTimeFigure } from "../../sim/explain/over-time/model.ts";
import { CELL_STYLES } from "../../sim/explain/over-time/styles.ts";
import { overTimeSvg } from "../../sim/explain/over-time/svg.ts";
import { metricTitle } from "../../sim/explain/metric-titles.ts";
import { opensRun } from "./points.ts";
import { svgOf } from "./svg.ts";
import { besideTable, extremesTable, passedTable, percentilesTable, publishedTable } from "./tables.ts";
import type { DesignData } from "../../sim/campaign/design/page.ts";
import { answerBox, rankingTable } from "./design.ts";
import { afterLoss, drawTradeOff, isPlotted } from "./trade-off.ts";

const drawings = { cdf: drawCdf, line: drawLines, heat: drawHeat, bars: drawBars } as const;

export function introduction(page: SweepPage): HTMLElement {
  return h(
    "div",
    {},
    page.design && answerBox(page, page.design),
    page.description !== "" && h("p", { class: "about" }, ...withCode(page.description)),
    h(
      "p",
      { class: "facts" },
      ...page.facts.map((fact) => h("span", {}, fact)),
      h("span", { class: `chip is-${page.verdict}` }, page.outcomes),
    ),
    page.failures.length > 0 && h("ul", { class: "failures" }, ...page.failures.map((failure) => h("li", {}, failure))),
  );
}

function warningsSection({ notes = [] }: SweepPage): HTMLElement[] {
  if (notes.length === 0) return [];
  const items = notes.map((note) => h("li", {}, ...withCode(note)));
  return [section("Warnings", "", h("ul", { class: "warnings" }, ...items))];
}

function section(title: string, about: string, ...content: Node[]): HTMLElement {
  return h(
    "section",
    {},
    h("h2", {}, title),
    about !== "" && h("p", { class: "about" }, ...withCode(about)),
    ...content,
  );
}

/** Adds buttons that download a section as SVG and as CSV. `hint` says what a click on the figure opens. */
function withDownloads(
  figure: HTMLElement,
  page: SweepPage,
  hint: string,
  csv: () => string,
  svg = () => svgOf(figure),
): HTMLElement {
  const title = figure.querySelector("h2")!.textContent;
  const button = (format: string, type: string, text: () => string): HTMLElement => {
    const click = (): void => save(new Blob([text()], { type }), `${page.title} ${title}`, format.toLowerCase());
    return h("button", { type: "button", title: `Download “${title}”`, click }, `Download ${format}`);
  };
  const buttons = [button("SVG", "image/svg+xml", svg), button("CSV", "text/csv", csv)];
  figure.append(h("div", { class: "downloads" }, page.replay && h("span", {}, hint), ...buttons));
  return figure;
}

const MEDIAN_HINT = "Click a value to replay the cell's median run.";

/** For a phone, where the figure's own labels are beyond the edge of the screen. */
function curveLegend({ groups }: OverTimeFigure): HTMLElement {
  const items = groups.flatMap(({ series }) =>
    series.map(({ name, style }) => {
      const { colour, shape } = CELL_STYLES[style]!;
      const mark = s("svg", { viewBox: "-6 -6 12 12" }, s("path", { d: `M0 0${shape}`, fill: `var(--${colour})` }));
      return [`${style} ${name}`, h("li", {}, mark as unknown as HTMLElement, name)] as const;
    }),
  );
  return h("ul", { class: "curve-legend" }, ...new Map(items).values());
}

function overTimeSection(page: SweepPage): HTMLElement[] {
  const figure = page.overTime;
  if (figure === undefined) return [];

  const svg = new DOMParser().parseFromString(overTimeSvg(figure, { isInPage: true }), "image/svg+xml");
  // An image could not contain links.
  svg.documentElement.setAttribute("role", "group");
  for (const curve of svg.querySelectorAll<SVGElement>("[data-item]")) {
    const cell = page.cells[Number(curve.dataset["item"])]!;
    const [seed] = Object.values(cell.figures).flatMap((figures) => figures?.medianSeed ?? []);
    opensRun(curve, page, cell, seed);
  }
  const content = section(
    "Over time",
    "",
    curveLegend(figure),
    h("div", { class: "table-box over-time", tabindex: 0 }, svg.documentElement),
  );
  const csv = (): string => overTimeCsv(figure);
  return [withDownloads(content, page, "Click a curve to replay one of its runs.", csv, () => overTimeSvg(figure))];
}

function comparisonSection(page: SweepPage): HTMLElement {
  const differences = page.comparedWith.length > 0 ? ", and then its difference from runs with the same seeds" : "";
  const about =
    `Each value is the mean of a cell's runs, unless noted. Below it is its 95% confidence interval${differences}. ` +
    "For a consistency level, the value is the share of runs that did not violate it." +
    (differences && " If the interval of a difference includes zero, it reads “no clear difference”.");
  const csv = (): string => estimatesCsv(page, Object.keys(page.metrics));
  return withDownloads(section("Comparison", about, foldedIfLong(page, comparisonTable(page))), page, MEDIAN_HINT, csv);
}

/** One of the plots that the experiment asks for, with its title, description and downloads. */
function plotSection(page: SweepPage, plot: PlotData): HTMLElement {
  // `plot.by` has the indexes of the axes that the plot varies. With `against`, the x axis is a second metric.
  const by = plot.by.map((axis) => page.axes[axis]!.path).join(" and ");
  const { metric, against } = plot;
  const name = metricTitle(metric);
  const titles = {
    cdf: `${name}: distribution over the runs`,
    line: against === undefined ? `${name} by ${by}` : `${name} against ${metricTitle(against).toLowerCase()}`,
    heat: `${name} by ${by}`,
    bars: slicesOf(page, metric).length > 0 ? `${name} by slice` : `${name} by cell`,
  } as const;

  const estimate = estimateName(page, metric);
  const isIncomplete = page.cells.some(({ figures }) => figures[metric]?.missing || figures[metric]?.lowerBounds);
  const incompleteNote = isIncomplete ? " It ends below 100% if some runs have no value, or only a lower bound." : "";
  const orderNote = against === undefined ? "" : ` A curve follows the values of ${page.axes[plot.by[0]!]!.path}.`;
  const scaleNote = plot.x === "log" || plot.y === "log" ? " The scale is logarithmic." : "";
  const hasInterval = page.cells.some(({ figures }) => figures[metric] && estimateOf(figures[metric]).ci95[0] !== null);
  const interval = hasInterval ? ", with its 95% confidence interval" : "";
  const lineNote = showsRuns(page, plot) ? " The dots beside it are its runs." : orderNote;
  const averaged = plot.by.length < page.axes.length ? ", averaged over the other settings" : "";
  const descriptions = {
    cdf: `Each curve is the cumulative distribution over a cell's runs, with markers at the quartiles.${incompleteNote}`,
    line: `Each point is the ${estimate}${interval}.${lineNote}`,
    heat: `Each field is the ${estimate}${averaged}.`,
    bars: `Each bar is the ${estimate}${interval}, and is compared with the first cell's.${scaleNote}`,
  } as const;

  const figure = section(
    titles[plot.kind],
    `${page.metrics[plot.metric]!.summary} ${descriptions[plot.kind]}`,
    drawings[plot.kind](page, plot),
  );
  figure.querySelector("h2")!.append(" ", h("code", {}, metric));

  if (plot.kind === "cdf") {
    return withDownloads(figure, page, "Click a point to replay that run.", () => distributionCsv(page, metric));
  }
  const otherMetrics = plot.kind === "bars" ? slicesOf(page, metric) : [against ?? []].flat();
  return withDownloads(figure, page, MEDIAN_HINT, () => estimatesCsv(page, [metric, ...otherMetrics]));
}

/** A table with more cells than this is folded, because it would push the rest out of sight. */
const MOST_LINES = 12;

function foldedIfLong(page: SweepPage, table: HTMLElement): HTMLElement {
  if (page.cells.length <= MOST_LINES && !page.design) return table;
  return h("details", {}, h("summary", {}, `All ${page.cells.length} cells`), table);
}

/** The cells with runs that did not pass. It is omitted if the sweep has only one cell. */
function passedSection(page: SweepPage): HTMLElement[] {
  const isPassed = page.cells.every(({ runs, passed }) => passed === runs);
  if (isPassed || page.cells.length < 2) return [];

  const about = "These cells had at least one run that did not pass.";
  return [section("Runs that did not pass", about, foldedIfLong(page, passedTable(page)))];
}

/** The comparison with a reference distribution. */
function referenceDistributionSection(page: SweepPage): HTMLElement[] {
  const { reference } = page;
  if (reference === undefined) return [];
  const sources = h(
    "p",
    { class: "about" },
    `${reference.title}.${reference.source === "" ? "" : ` ${reference.source}.`}`,
    ...reference.notes.map((note) => h("span", { class: "note" }, ` ${note}`)),
  );
  if (reference.cells.length === 0) {
    return [
      section("Compared with the reference", "The reference has no distribution for any of these cells.", sources),
    ];
  }

  const where = reference.cells.some(({ isSparse }) => isSparse) ? " at the reference's quantiles" : "";
  const about = `Each percentile is shown with its deviation from the reference. The distance is the Kolmogorov-Smirnov statistic, the largest gap between the two distributions${where}. Two samples of the same distribution exceed the critical value 5% of the time.`;
  return [section("Compared with the reference", about, sources, publishedTable(page))];
}

/** The comparison with published tables. */
function publishedTablesSection({ published, ...page }: SweepPage): HTMLElement[] {
  if (published === undefined) return [];
  const about = `${published.title}.${published.source === "" ? "" : ` ${published.source}.`} ${published.notes.join(" ")}`;
  return [
    section(
      "Compared with the reference",
      about,
      ...published.tables.flatMap((table) => [h("h3", {}, table.metric), besideTable(page, table)]),
    ),
  ];
}

/** The results of single runs. They are folded, because the comparison answers most questions. */
function runsSection(page: SweepPage): HTMLElement[] {
  const [metric] = Object.keys(page.metrics);
  if (metric === undefined) return [];
  const details = (summary: string, table: HTMLElement) => h("details", {}, h("summary", {}, summary), table);
  const parts = [details("Percentiles across the seeds", percentilesTable(page))];

  if (!page.design) {
    const which = page.metrics[metric]!.extreme === "least" ? "lowest" : "highest";
    parts.push(details(`The run of each cell with the ${which} ${metric}`, extremesTable(page, metric)));
  }
  return [section("Single runs", "", ...parts)];
}

export function footer(page: SweepPage): HTMLElement {
  return h(
    "footer",
    {},
    h(
      "p",
      {},
      "Generated by ",
      h("code", {}, page.command),
      ` with Splitbrain ${page.program}. The same command gives the same results on every machine.`,
    ),
    h(
      "p",
      {},
      "Confidence intervals are at the 95% level. Means use the wider of Student's interval and the BCa bootstrap, shares of runs use Clopper-Pearson, pooled percentiles use Woodruff's method, and percentiles over runs use order statistics (hover over a percentile to see its interval). All cells use the same seeds, so differences are paired by seed. If several settings vary, each difference is measured from the cell that has the first value of that setting and is otherwise the same.",
    ),
  );
}

/** For a design search: the plots of the trade-off, if enough designs have both metrics, and the ranking. */
function designSections(page: SweepPage, design: DesignData): HTMLElement[] {
  const method = h("p", { class: "about" }, ...withCode(design.method.join(" ")));
  const ranking = section("Ranking", "", method, rankingTable(page, design));
  if (design.rows.filter(isPlotted).length < 2) return [ranking];

  const about =
    "Each point is a design. The circled ones are Pareto-optimal: they meet the constraints, and no other design " +
    "that does is better in one metric without being worse in the other.";
  const plot = section(`${design.objective} against ${design.against}`, about, drawTradeOff(page, design));
  const hint = "Click a point to replay the design's median run.";

  // A loss is a run of a design without some node or region. The second plot shows each design's worst.
  const afterLosses = afterLoss(design);
  const lossNote = "Only the designs that ran every loss are shown. (+2) means that two more share a point.";
  const worst =
    afterLosses &&
    section(`${afterLosses.objective} against ${afterLosses.against}`, lossNote, drawTradeOff(page, afterLosses));
  return [...(worst ? [worst] : []), withDownloads(plot, page, hint, () => rankingCsv(page, design)), ranking];
}

export function sections(page: SweepPage): HTMLElement[] {
  return [
    ...(page.design ? designSections(page, page.design) : passedSection(page)),
    ...overTimeSection(page),
    comparisonSection(page),
    ...page.plots.map((plot) => plotSection(page, plot)),
    ...referenceDistributionSection(page),
    ...publishedTablesSection(page),
    ...warningsSection(page),
    ...runsSection(page),
  ];
}
