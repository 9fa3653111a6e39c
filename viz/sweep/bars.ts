/**
 * One metric of a sweep as a grid of labelled bars. It has a column for each cell (one combination of the sweep's
 * settings), and a row for the whole metric and for each of its slices (the same metric over a subset of the data).
 */
import { max, min, scaleLinear, scaleLog } from "d3";
import type { Figures, PlotData, SweepPage } from "../../sim/campaign/sweep/page-data.ts";
import { h, s } from "../dom.ts";
import { curveColour } from "./colour.ts";
import { cellName, estimateOf, estimateText, interval, noiseText, shareOfRuns } from "./format.ts";
import type { NumberScale } from "./frame.ts";
import { opensFigure } from "./points.ts";

export const slicesOf = (page: SweepPage, metric: string): string[] =>
  Object.keys(page.metrics).filter((name) => page.metrics[name]!.slice?.of === metric);

export function drawBars(page: SweepPage, plot: PlotData): HTMLElement {
  const { unit } = page.metrics[plot.metric]!;
  const names = [plot.metric, ...slicesOf(page, plot.metric)];
  const allFigures = names.flatMap((name) => page.cells.flatMap(({ figures }) => figures[name] ?? []));
  const percent = scaleOver(allFigures, plot.x === "log" || plot.y === "log");
  const rows = names.map((name) => {
    const columns = page.cells.map((cell, at) => {
      const figures = cell.figures[name] ?? null;
      return h(
        "td",
        { title: `95% confidence interval: ${interval(figures && estimateOf(figures).ci95, unit)}` },
        opensFigure(h("b", {}, estimateText(figures, unit)), page, cell, name),
        h("span", { class: "off" }, shareOfRuns(cell, figures)),
        figures !== null && bar(figures, percent, curveColour(at, page.cells.length)),
        figures?.fromFirst && h("span", { class: "off noise" }, noiseText(page, name, figures.fromFirst)),
      );
    });
    return h("tr", {}, h("th", { scope: "row" }, page.metrics[name]!.slice?.name ?? "overall"), ...columns);
  });
  const titles = ["slice", ...page.cells.map((cell) => cellName(page, cell))];
  const head = h("thead", {}, h("tr", {}, ...titles.map((title) => h("th", { scope: "col" }, title))));
  return h(
    "div",
    { class: "table-box", tabindex: 0 },
    h("table", { class: "figures is-bars" }, head, h("tbody", {}, ...rows)),
  );
}

/** Maps a value to a bar's width in percent. A logarithmic scale starts below the least value, so that it has a bar. */
function scaleOver(allFigures: readonly Figures[], isLog: boolean): NumberScale {
  const ends = allFigures.map(estimateOf).flatMap(({ value, ci95 }) => [value, ci95[1] ?? value]);
  const positive = ends.filter((end) => end > 0);
  const least = min(positive) ?? 1;
  const most = max(positive) ?? 1;
  return (isLog ? scaleLog([least / 2, most], [0, 100]) : scaleLinear([0, most], [0, 100])).clamp(true);
}

function bar(figures: Figures, percent: NumberScale, colour: string): Node {
  const { value, ci95, isLowerBound } = estimateOf(figures);
  const [x1, width, x2] = [ci95[0] ?? value, value, ci95[1] ?? value].map((end) => `${percent(end)}%`);
  return s(
    "svg",
    { width: "100%", height: 10, "aria-hidden": "true" },
    s("rect", { class: "bar-room", width: "100%", height: 10, rx: 2 }),
    s("rect", { class: isLowerBound ? "bar is-bound" : "bar", width, height: 10, rx: 2, fill: colour }),
    s("line", { class: "bar-interval", x1, x2, y1: 5, y2: 5 }),
  );
}
