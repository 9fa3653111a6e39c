/** The figures themselves, in tables. */
import { formatCount } from "../../sim/explain/index.ts";
import { h } from "../dom.ts";
import type { Figures, PublishedData, SweepPage, Unit } from "../../sim/campaign/sweep/page-data.ts";
import { cellName, figure, interval, percent } from "./format.ts";
import { opensRun } from "./points.ts";

function head(...names: (string | HTMLElement)[]): HTMLElement {
  const cells = names.map((name) => h("th", { scope: "col", class: typeof name === "string" ? undefined : name.className }, name));
  return h("thead", {}, h("tr", {}, ...cells));
}

/** A row for each metric and cell: how the value is distributed over the seeds. */
export function percentilesTable(page: SweepPage): HTMLElement {
  const bodies = Object.entries(page.metrics).map(([metric, { unit, extreme, percentiles, kind }]) => {
    // The comparison has the pooled percentile in place of this mean.
    const isPooled = kind === "pooled";
    const titles = [...percentiles, extreme === "least" ? "min" : "max"];
    if (isPooled) titles.push("mean of runs", "operations");
    const headings = titles.map((title) => h("th", { scope: "col" }, title));

    const rows = page.cells.map((cell) => {
      const figures = cell.figures[metric];
      const values = figures ? percentileCells(figures, unit, isPooled) : titles.map(() => h("td", {}, "–"));
      return h("tr", {}, h("th", { scope: "row" }, cellName(page, cell)), ...values);
    });
    const heading = h("tr", { class: "is-heading" }, h("th", { scope: "rowgroup" }, metric), ...headings);
    return h("tbody", {}, heading, ...rows);
  });
  return h("div", { class: "table-box", tabindex: 0 }, h("table", { class: "figures" }, ...bodies));
}

function percentileCells(figures: Figures, unit: Unit, isPooled: boolean): HTMLElement[] {
  const { percentiles, extreme, mean, pooled, lowerBounds = 0 } = figures;
  const cells = percentiles.map(({ value, ci95, isLowerBound }) =>
    h("td", { title: `95% confidence interval: ${interval(ci95, unit)}` }, figure(value, unit, isLowerBound)));
  cells.push(h("td", {}, figure(extreme.value, unit, extreme.isLowerBound)));
  if (!isPooled) return cells;
  return [...cells, h("td", {}, figure(mean, unit, lowerBounds > 0)), h("td", {}, formatCount(pooled?.operations ?? 0))];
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
