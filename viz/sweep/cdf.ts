/** Distributions: for each cell the share of its runs that is at most a value, and the published ones beside them, dashed. */
import { bisectLeft, bisectRight, curveStepAfter, group, line, scaleLinear, scaleLog } from "d3";
import { h, s } from "../dom.ts";
import { curveColour } from "./colour.ts";
import type { CellData, PlotData, Steps, SweepPage } from "../../sim/campaign/sweep/page-data.ts";
import { cellName, figure, percent, tick } from "./format.ts";
import { drawBottom, drawLeft, emphasise, frame, HEIGHT, legendOf, MARGIN, markOf, pointIn, swatch, ticksOf, WIDTH, type NumberScale } from "./frame.ts";
import { opensRun, targetAt } from "./points.ts";

interface Curve {
  readonly cell: CellData;
  readonly name: string;
  readonly colour: string;
  readonly steps: Steps;
  readonly published: Steps | undefined;
  readonly isSparse: boolean;
}

/** A curve for each value of the settings that the plot names; of all others each combination has a picture of its own, over the same axis. */
export function drawCdf(page: SweepPage, plot: PlotData): HTMLElement {
  const others = page.axes.map((_, axis) => axis).filter((axis) => !plot.by.includes(axis));
  const all = curvesOf(page, plot);
  const x = scaleOver(all, plot.x === "log");
  const pictures = [...group(all, ({ cell }) => cellName(page, cell, others))];
  if (others.length === 0 || pictures.length < 2) return drawOne(page, plot, all, x, "");
  return h("div", {}, ...pictures.map(([name, curves]) => h("figure", {}, h("figcaption", {}, name), drawOne(page, plot, curves, x, `, ${name}`))));
}

function drawOne(page: SweepPage, plot: PlotData, curves: readonly Curve[], x: NumberScale, where: string): HTMLElement {
  const { unit } = page.metrics[plot.metric]!;
  const published = curves.find((curve) => curve.published !== undefined);
  const legend = legendOf(curves, (at) => emphasise(box.svg, at), published && publishedNote(published.isSparse));
  const box = frame(`Distribution of ${plot.metric}${where}`, legend);

  const y = scaleLinear([0, 1], [HEIGHT - MARGIN.bottom, MARGIN.top]);
  curves.forEach(({ steps, published, colour, isSparse }, at) => {
    if (published !== undefined) box.marks.append(...(isSparse ? ringsOf(published, x, y, at, colour) : [marked(s("path", { class: "curve published", d: pathOf(published, x, y) }), colour, at)]));
    box.marks.append(marked(s("path", { class: "curve", d: pathOf(steps, x, y) }), colour, at), ...quartilesOf(steps, x, y, at, colour));
  });
  drawLeft(box.svg, y, percent);
  drawBottom(box.svg, x, plot.metric, (value) => tick(Number(value), unit), ticksOf(x, plot.x === "log", 9));
  if (page.replay !== undefined) box.svg.append(...curves.flatMap((curve, at) => runsOf(page, curve, at, x, y)));
  follow(box, curves, x, (value) => figure(value, unit));
  return box.element;
}

const MOST_POINTS = 40;

/** A point for each run, or for evenly spaced ones. The keyboard stops only at the first, the middle and the last. */
function runsOf(page: SweepPage, curve: Curve, position: number, x: NumberScale, y: NumberScale): SVGElement[] {
  const { values, shares, seeds = [] } = curve.steps;
  const last = Math.min(MOST_POINTS, seeds.length) - 1;
  return Array.from({ length: last + 1 }, (_, nth) => {
    const at = Math.round((nth * (seeds.length - 1)) / Math.max(1, last));
    const [cx, cy] = [x(values[at]!), y(shares[at]!)];
    const target = opensRun(targetAt(cx, cy), page, curve.cell, seeds[at]);
    if (![0, last >> 1, last].includes(nth)) target.setAttribute("tabindex", "-1");
    return s("g", { "data-curve": position }, s("circle", { cx, cy, r: 2.5, fill: curve.colour }), target);
  });
}

function publishedNote(isSparse: boolean): HTMLElement {
  const line = (): Node => s("svg", { viewBox: "0 0 28 10", width: 28, height: 10, "aria-hidden": "true" }, s("path", { d: "M0 5h28", class: "published", stroke: "currentColor" }));
  return h("span", { class: "legend-note" }, isSparse ? swatch(0, "currentColor", true) : line(), "reference");
}

function curvesOf(page: SweepPage, plot: PlotData): Curve[] {
  const shown = page.cells.map((cell, at) => ({ cell, at })).filter(({ cell }) => cell.figures[plot.metric] !== null);
  const named = plot.by.length > 0 ? plot.by : undefined;
  // A cell without a value still takes its colour, so that the others keep theirs.
  const names = [...new Set(page.cells.map((cell) => cellName(page, cell, named)))];
  return shown.map(({ cell, at }) => {
    const name = cellName(page, cell, named);
    const published = page.reference?.metric === plot.metric ? page.reference.cells.find((one) => one.cell === at) : undefined;
    return { cell, name, colour: curveColour(names.indexOf(name), names.length), steps: cell.figures[plot.metric]!.curve, published: published?.curve, isSparse: published?.isSparse ?? false };
  });
}

function scaleOver(curves: readonly Curve[], isLog: boolean): NumberScale {
  const all = curves.flatMap(({ steps, published }) => [...ends(steps), ...(published === undefined ? [] : ends(published))]);
  const [from, to] = all.length === 0 ? [0, 0] : [Math.min(...all), Math.max(...all)];
  const range = [MARGIN.left, WIDTH - MARGIN.right];
  if (!isLog || from <= 0) return scaleLinear([Math.min(from, to - Math.abs(to) * 0.01), from === 0 && to === 0 ? 1 : to], range).nice();
  return scaleLog([from / 1.05, to * 1.05], range);
}

const ends = ({ values }: Steps): number[] => (values.length === 0 ? [] : [values[0]!, values.at(-1)!]);

function marked(mark: SVGElement, colour: string, curve: number): SVGElement {
  mark.setAttribute("stroke", colour);
  mark.dataset["curve"] = String(curve);
  return mark;
}

/** Single quantiles, between which nothing is known. */
function ringsOf({ values, shares }: Steps, x: NumberScale, y: NumberScale, curve: number, colour: string): SVGElement[] {
  return values.map((value, at) => markOf(curve, colour, [x(value), y(shares[at]!)], true));
}

/** Marks at the quartiles, as far as the curve goes. */
function quartilesOf({ values, shares }: Steps, x: NumberScale, y: NumberScale, curve: number, colour: string): SVGElement[] {
  const reached = [0.25, 0.5, 0.75].filter((share) => share <= (shares.at(-1) ?? 0));
  return reached.map((share) => markOf(curve, colour, [x(values[bisectLeft(shares, share)]!), y(share)]));
}

function pathOf({ values, shares }: Steps, x: NumberScale, y: NumberScale): string {
  if (values.length === 0) return "";
  const draw = line<number>((at) => x(at < 0 ? values[0]! : values[at]!), (at) => y(at < 0 ? 0 : shares[at]!)).curve(curveStepAfter);
  return draw([-1, ...values.map((_, at) => at)]) ?? "";
}

/** A line at the pointer, and what share of each curve lies to its left. */
function follow(box: ReturnType<typeof frame>, curves: readonly Curve[], x: NumberScale, format: (value: number) => string): void {
  const cursor = s("line", { class: "cursor", y1: MARGIN.top, y2: HEIGHT - MARGIN.bottom, visibility: "hidden" });
  box.svg.append(cursor);
  box.svg.addEventListener("pointerleave", () => {
    cursor.setAttribute("visibility", "hidden");
    box.tooltip.hide();
  });
  box.svg.addEventListener("pointermove", (event) => {
    const [left] = pointIn(box.svg, event);
    const at = Math.min(WIDTH - MARGIN.right, Math.max(MARGIN.left, left));
    const value = x.invert(at);
    for (const end of ["x1", "x2"]) cursor.setAttribute(end, String(at));
    cursor.setAttribute("visibility", "visible");
    const rows = curves.map(({ name, colour, steps, published, isSparse }, curve) =>
      h("tr", {}, h("td", {}, swatch(curve, colour), name), h("td", {}, percent(shareAt(steps, value))), h("td", { class: "quiet" }, published === undefined || isSparse ? "" : percent(shareAt(published, value)))),
    );
    const hasPublished = curves.some(({ published, isSparse }) => published !== undefined && !isSparse);
    box.tooltip.show(at / WIDTH, MARGIN.top / HEIGHT, h("b", {}, `at most ${format(value)}`), h("table", {}, hasPublished && h("tr", { class: "quiet" }, h("td"), h("td", {}, "measured"), h("td", {}, "reference")), ...rows));
  });
}

function shareAt({ values, shares }: Steps, value: number): number {
  const count = bisectRight(values, value);
  return count === 0 ? 0 : shares[count - 1]!;
}
