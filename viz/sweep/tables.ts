/** The figures themselves, in tables. */
import { scaleLinear } from "d3";
import { coverage } from "../../sim/explain/estimates.ts";
import { formatCount } from "../../sim/explain/index.ts";
import { h, s } from "../dom.ts";
import type { Figures, PublishedData, SweepPage, Unit } from "../../sim/campaign/sweep/page-data.ts";
import { cellName, estimateText, figure, interval, percent, signed } from "./format.ts";
import { opensRun } from "./points.ts";

function head(...names: (string | HTMLElement)[]): HTMLElement {
  const cells = names.map((name) => h("th", { scope: "col", class: typeof name === "string" ? undefined : name.className }, name));
  return h("thead", {}, h("tr", {}, ...cells));
}

/** A line a cell: the mean with its interval, percentiles, and how far it is from other cells. */
export function figuresTable(page: SweepPage, metric: string): HTMLElement {
  const { unit, extreme, percentiles, kind } = page.metrics[metric]!;
  const all = page.cells.map(({ figures }) => figures[metric] ?? null);
  const hasMissing = all.some((figures) => figures === null || figures.missing > 0);
  const hasBounds = all.some((figures) => figures?.lowerBounds);
  const names = [
    ...page.axes.map(({ path }) => path),
    ...(kind === "pooled" ? ["pooled", "operations"] : []),
    ...[kind === undefined ? "mean" : "mean of runs", "95% CI", ...page.comparedWith, ...percentiles],
    ...[extreme === "least" ? "min" : "max", "runs"],
    ...(hasMissing ? ["no value"] : []),
    ...(hasBounds ? ["lower bounds"] : []),
  ];
  const drawn = whiskers(all);
  const rows = page.cells.map((cell, at) => {
    const figures = all[at] ?? null;
    const cells = figures === null ? Array.from({ length: 6 }, () => h("td", {}, "–")) : figureCells(figures, unit, drawn(figures));
    const missing = hasMissing ? [h("td", {}, String(figures?.missing ?? cell.runs))] : [];
    if (hasBounds) missing.push(h("td", {}, String(figures?.lowerBounds ?? 0)));
    const pooled = kind === "pooled" ? pooledCells(figures, unit) : [];
    const differences = page.comparedWith.map((_, which) => h("td", { title: "The mean difference between runs with the same seed, and its 95% confidence interval" }, ...differenceParts(figures?.differences[which] ?? null, unit, cell.runs)));
    return h("tr", {}, ...cell.at.map((value, axis) => h("th", { scope: "row" }, page.axes[axis]!.values[value]!)), ...pooled, ...cells.slice(0, 2), ...differences, ...cells.slice(2), h("td", {}, String(cell.runs)), ...missing);
  });
  return h("div", { class: "table-box", tabindex: 0 }, h("table", { class: "figures" }, head(...names), h("tbody", {}, ...rows)));
}

/** The difference, and its interval below it. */
function differenceParts(difference: Figures["differences"][number], unit: Unit, runs: number): (string | Node)[] {
  if (difference === null) return ["–"];
  const remarks = [interval(difference.ci95, unit), coverage(difference.pairs, runs)];
  return [signed(difference, unit), ...remarks.map((text) => h("span", { class: "off" }, text))];
}

function pooledCells(figures: Figures | null, unit: Unit): HTMLElement[] {
  const { ci95 = null, operations = 0 } = figures?.pooled ?? {};
  return [
    h("td", {}, h("b", {}, estimateText(figures, unit)), h("span", { class: "off" }, interval(ci95, unit))),
    h("td", {}, formatCount(operations)),
  ];
}

function figureCells(figures: Figures, unit: Unit, whisker: Node): HTMLElement[] {
  const { mean, ci95, extreme, lowerBounds = 0 } = figures;
  const cells = [h("td", {}, h("b", {}, figure(mean, unit, lowerBounds > 0))), h("td", { class: "whisker-cell" }, whisker, h("span", { class: "off" }, interval(ci95, unit)))];
  const percentiles = figures.percentiles.map((one) => h("td", { title: `95% confidence interval: ${interval(one.ci95, unit)}` }, figure(one.value, unit, one.isLowerBound)));
  return [...cells, ...percentiles, h("td", {}, figure(extreme.value, unit, extreme.isLowerBound))];
}

const WHISKER_WIDTH = 140;

/** Means and intervals on one scale, so that they can be compared down the column. */
function whiskers(all: readonly (Figures | null)[]): (figures: Figures) => Node {
  const ends = all.flatMap((figures) => (figures === null ? [] : [figures.mean, ...(figures.ci95 ?? [])]));
  const x = scaleLinear([Math.min(...ends), Math.max(...ends)], [5, WHISKER_WIDTH - 5]);
  return ({ mean, ci95 }) =>
    s("svg", { viewBox: `0 0 ${WHISKER_WIDTH} 14`, width: WHISKER_WIDTH, height: 14, "aria-hidden": "true" },
      s("line", { class: "whisker-base", x1: 0, x2: WHISKER_WIDTH, y1: 7, y2: 7 }),
      ci95 !== null && s("line", { class: "whisker-range", x1: x(ci95[0]), x2: x(ci95[1]), y1: 7, y2: 7 }),
      s("circle", { class: "whisker-dot", cx: x(mean), cy: 7, r: 3.2 }));
}

/** Every cell beside its published curve. */
export function publishedTable(page: SweepPage): HTMLElement {
  const reference = page.reference!;
  const { unit } = page.metrics[reference.metric]!;
  const shares = [...new Set(reference.cells.flatMap(({ quantiles }) => quantiles.map(({ quantile }) => quantile)))].sort((a, b) => a - b);
  const names = [...page.axes.map(({ path }) => path), ...shares.map((share) => `p${Number((share * 100).toFixed(1))}`), "distance", "critical value", "trials"];
  const rows = reference.cells.map(({ cell, quantiles, distance, criticalDistance, trials }) => {
    const { at } = page.cells[cell]!;
    const cells = shares.map((share) => {
      const one = quantiles.find(({ quantile }) => quantile === share);
      if (one === undefined || one.measured === null) return h("td", {}, "–");
      const off = one.measured / one.reference - 1;
      return h("td", { title: `reference: ${figure(one.reference, unit)}` }, figure(one.measured, unit), h("span", { class: Math.abs(off) > 0.1 ? "off is-far" : "off" }, `${off > 0 ? "+" : ""}${percent(off)}`));
    });
    return h("tr", {}, ...at.map((value, axis) => h("th", { scope: "row" }, page.axes[axis]!.values[value]!)), ...cells, h("td", {}, distance.toFixed(3)), h("td", {}, criticalDistance === null ? "–" : criticalDistance.toFixed(3)), h("td", {}, trials === null ? "–" : String(trials)));
  });
  return h("div", { class: "table-box", tabindex: 0 }, h("table", { class: "figures" }, head(...names), h("tbody", {}, ...rows)));
}

/** Every cell's figure beside the published one. Shares differ by points, all else by percent. */
export function besideTable(page: SweepPage, { metric, rows }: PublishedData["tables"][number]): HTMLElement {
  const { unit } = page.metrics[metric]!;
  const lines = rows.map(({ cell, published, mean, ci95 }) => {
    const isBound = (page.cells[cell]!.figures[metric]?.lowerBounds ?? 0) > 0;
    const off = unit === "ratio" ? mean - published : mean / published - 1;
    const text = Number.isFinite(off) ? `${off > 0 ? "+" : ""}${unit === "ratio" ? `${(off * 100).toFixed(1)} points` : percent(off)}` : "–";
    return h("tr", {}, ...page.cells[cell]!.at.map((value, axis) => h("th", { scope: "row" }, page.axes[axis]!.values[value]!)), h("td", {}, figure(published, unit)), h("td", {}, h("b", {}, figure(mean, unit, isBound))), h("td", {}, interval(ci95, unit)), h("td", { class: Math.abs(off) > 0.1 ? "off is-far" : "off" }, text));
  });
  return h("div", { class: "table-box", tabindex: 0 }, h("table", { class: "figures" }, head(...page.axes.map(({ path }) => path), "reference", "measured", "95% CI", "deviation"), h("tbody", {}, ...lines)));
}

/** A line for each cell of which not every run passed. */
export function passedTable(page: SweepPage): HTMLElement {
  const rows = page.cells.filter(({ runs, passed }) => passed < runs).map(({ at, runs, passed }) => {
    return h("tr", {}, ...at.map((value, axis) => h("th", { scope: "row" }, page.axes[axis]!.values[value]!)), h("td", {}, `${passed} of ${runs}`));
  });
  return h("div", { class: "table-box", tabindex: 0 }, h("table", { class: "figures is-narrow" }, head(...page.axes.map(({ path }) => path), "passed"), h("tbody", {}, ...rows)));
}

const MOST_EXTREMES = 10;

/** The run of each cell that has the extreme value, the farthest first, and how to see it again. */
export function extremesTable(page: SweepPage, metric: string): HTMLElement {
  const { unit, extreme: which } = page.metrics[metric]!;
  const extremes = page.cells.flatMap((cell) => {
    const extreme = cell.figures[metric]?.extreme;
    return extreme === undefined ? [] : [{ cell, extreme }];
  });
  extremes.sort((a, b) => (b.extreme.value - a.extreme.value) * (which === "least" ? -1 : 1));
  const rows = extremes.slice(0, MOST_EXTREMES).map(({ cell, extreme }) => {
    return h("tr", {}, h("th", { scope: "row" }, cellName(page, cell)), h("td", {}, figure(extreme.value, unit, extreme.isLowerBound)),
      h("td", {}, opensRun(h("span", {}, String(extreme.seed)), page, cell, extreme.seed)),
      h("td", { class: "command" }, h("code", {}, extreme.command)));
  });
  return h("div", { class: "table-box", tabindex: 0 }, h("table", { class: "figures" }, head("cell", which === "least" ? "min" : "max", "seed", h("span", { class: "command" }, "command")), h("tbody", {}, ...rows)));
}
