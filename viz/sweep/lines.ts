/** Means over the values of one setting, each with the band of its interval; a curve for each combination of the others. */
import { area, line, max, min, scaleLinear, scaleLog, scalePoint, sum, type NumberValue } from "d3";
import { getOrAdd } from "../../sim/data/maps.ts";
import { h, s } from "../dom.ts";
import { curveColour } from "./colour.ts";
import type { CellData, Figures, PlotData, SweepPage } from "../../sim/campaign/sweep/page-data.ts";
import { cellName, estimateOf, estimateText, figure, interval, shareOfRuns, tick } from "./format.ts";
import { drawBottom, drawLeft, emphasise, frame, HEIGHT, legendOf, MARGIN, markOf, pointIn, shortened, swatch, ticksOf, WIDTH, type Frame, type NumberScale } from "./frame.ts";
import { opensFigure, opensRun, targetAt } from "./points.ts";

interface Point {
  readonly cell: CellData;
  /** Null where no run had a value: there the curve is broken. */
  readonly figures: Figures | null;
  readonly x: number;
}

interface Curve {
  readonly name: string;
  readonly colour: string;
  readonly points: readonly Point[];
}

/** With more runs in a plot, only their intervals are drawn. */
const MOST_RUNS = 300;
/** The curves stand this far apart, so that their runs and intervals do not hide each other. */
const DODGE = 14;

export const showsRuns = ({ cells }: SweepPage, { against }: PlotData): boolean =>
  against === undefined && cells.some(({ runs }) => runs > 1) && sum(cells, ({ runs }) => runs) <= MOST_RUNS;

export function drawLines(page: SweepPage, plot: PlotData): HTMLElement {
  const { unit } = page.metrics[plot.metric]!;
  const axis = page.axes[plot.by[0]!]!;
  const across = plot.against === undefined ? bySetting(page, plot) : byMetric(page, plot.against, plot.x === "log");
  const curves = curvesOf(page, plot, across);
  const all = curves.flatMap(({ points }) => points);
  const notes = [...(all.some(hasMissing) ? [partialNote()] : []), ...(all.some(isLowerBound) ? [boundNote()] : [])];
  const named = curves.length > 1 ? curves : [];
  const legend = legendOf(named, (at) => emphasise(box.svg, at), h("span", {}, ...notes));
  const box = frame(`${plot.metric} over ${plot.against ?? axis.path}`, legend);

  const hasRuns = showsRuns(page, plot);
  const runsOf = ({ figures }: Point): readonly number[] => (hasRuns && figures ? figures.curve.values : []);
  const y = upwards(curves, plot.y === "log", all.flatMap(runsOf), unit === "ratio");
  curves.forEach(({ points: centred, colour }, at) => {
    const shift = hasRuns ? Math.min(DODGE, (3 * DODGE) / curves.length) * (at - (curves.length - 1) / 2) : 0;
    const points = centred.map((point) => ({ ...point, x: point.x + shift }));
    const middle = ({ figures }: Point): number => y(estimateOf(figures!).value);
    const low = ({ figures }: Point): number => y(endsOf(figures!)[0]);
    const high = ({ figures }: Point): number => y(endsOf(figures!)[1]);
    const x = (point: Point): number => point.x;
    // Throughput can fall under overload, and a band would then cross itself.
    if (plot.against === undefined) box.marks.append(s("path", { class: "band", fill: colour, d: area<Point>(x, low, high).defined(isMeasured)(points) ?? "", "data-curve": at }));
    box.marks.append(s("path", { class: "curve", stroke: colour, d: line<Point>(x, middle).defined(isMeasured)(points) ?? "", "data-curve": at }));
    for (const point of points.filter(isMeasured)) {
      runsOf(point).forEach((value, nth) => {
        const dot = s("circle", { class: "run", cx: point.x + 6, cy: y(value), r: 3, fill: colour, opacity: 0.5 });
        box.svg.appendChild(opensRun(dot, page, point.cell, point.figures!.curve.seeds?.[nth])).tabIndex = -1;
      });
      box.marks.append(s("line", { class: "whisker", stroke: colour, x1: point.x, x2: point.x, y1: low(point), y2: high(point), "data-curve": at }));
      box.marks.append(markOf(at, colour, [point.x, middle(point)], hasMissing(point)));
      box.svg.append(opensFigure(targetAt(point.x, middle(point)), page, point.cell, plot.metric));
      const arrow = `M${point.x} ${middle(point)}v-18m-4 5l4 -5l4 5`;
      if (isLowerBound(point)) box.marks.append(s("path", { class: "bound", stroke: colour, d: arrow, "data-curve": at }));
    }
  });
  drawLeft(box.svg, y, (value) => tick(value, unit), ticksOf(y, plot.y === "log", 6));
  across.draw(box.svg);
  follow(box, page, plot, curves, all.map(({ x }) => x));
  return box.element;
}

const isMeasured = ({ figures }: Point): boolean => figures !== null;
const hasMissing = ({ figures }: Point): boolean => figures !== null && figures.missing > 0;

const isLowerBound = ({ figures }: Point): boolean => figures !== null && estimateOf(figures).isLowerBound;
const boundNote = (): HTMLElement => h("span", { class: "legend-note" }, "↑ lower bound: the true value may be higher");

function endsOf(figures: Figures): [low: number, high: number] {
  const { value, ci95 } = estimateOf(figures);
  return [ci95[0] ?? value, ci95[1] ?? value];
}

/** A mean of those that had a value may be far from one of all: an election that never ended took longest. */
const partialNote = (): HTMLElement => h("span", { class: "legend-note" }, swatch(0, "currentColor", true), "hollow: some runs had no value and are excluded");

interface Across {
  /** Undefined for a cell that has no value to stand at. */
  readonly placeOf: (cell: CellData) => number | undefined;
  readonly draw: (svg: SVGSVGElement) => void;
}

const RANGE = [MARGIN.left + 24, WIDTH - MARGIN.right - 24];

function byMetric(page: SweepPage, metric: string, wantsLog: boolean): Across {
  const valueOf = ({ figures }: CellData): number | undefined =>
    figures[metric] ? estimateOf(figures[metric]).value : undefined;
  const [from = 0, to = 0] = [min(page.cells, valueOf), max(page.cells, valueOf)];
  const isLog = wantsLog && from > 0;
  const scale: NumberScale = isLog ? scaleLog([from, to], RANGE) : scaleLinear([0, to || 1], RANGE).nice();
  const nameOf = (value: NumberValue): string => tick(Number(value), page.metrics[metric]!.unit);
  return {
    placeOf: (cell) => (valueOf(cell) === undefined ? undefined : scale(valueOf(cell)!)),
    draw: (svg) => drawBottom(svg, scale, metric, nameOf, ticksOf(scale, isLog, 9)),
  };
}

/** Quantities stand where they belong; what is no quantity stands in the file's order. */
function bySetting(page: SweepPage, { by: [axis = 0], x }: PlotData): Across {
  const { path, values, numbers, unit } = page.axes[axis]!;
  const [range, isLog] = [RANGE, x === "log"];
  if (numbers === undefined) {
    const scale = scalePoint(values.map(String), range).padding(0.2);
    return { placeOf: ({ at }) => scale(values[at[axis]!]!), draw: (svg) => drawBottom(svg, scale, path, (value) => shortened(value, scale.step())) };
  }
  const domain = [min(numbers)!, max(numbers)!];
  const scale: NumberScale = isLog && domain[0]! > 0 ? scaleLog(domain, range) : scaleLinear(domain, range);
  // The values themselves are the ticks while they can be told apart.
  const ticks = numbers.length <= 12 ? numbers : ticksOf(scale, isLog, 9);
  const nameOf = (value: NumberValue): string => values[numbers.indexOf(Number(value))] ?? figure(Number(value), unit);
  return { placeOf: ({ at }) => scale(numbers[at[axis]!]!), draw: (svg) => drawBottom(svg, scale, path, nameOf, ticks) };
}

function curvesOf(page: SweepPage, { metric, by }: PlotData, { placeOf }: Across): Curve[] {
  const [across] = by as [number];
  const others = page.axes.map((_, axis) => axis).filter((axis) => axis !== across);
  const groups = new Map<string, Point[]>();
  for (const cell of page.cells) {
    const name = cellName(page, cell, others);
    const figures = cell.figures[metric];
    const points = getOrAdd(groups, name, () => []);
    const x = placeOf(cell);
    if (x !== undefined) points.push({ cell, figures: figures ?? null, x });
  }
  const order = ({ cell: { at } }: Point): number => page.axes[across]!.numbers?.[at[across]!] ?? at[across]!;
  const shown = [...groups].filter(([, points]) => points.some(isMeasured));
  return shown.map(([name, points], at) => ({ name, colour: curveColour(at, shown.length), points: points.sort((a, b) => order(a) - order(b)) }));
}

function upwards(curves: readonly Curve[], isLog: boolean, runs: readonly number[], isShare: boolean): NumberScale {
  const all = curves.flatMap(({ points }) => points.flatMap(({ figures }) => (figures === null ? [] : endsOf(figures))));
  const [from, to] = [min([...all, ...runs]) ?? 0, max([...all, ...runs]) ?? 1];
  const range = [HEIGHT - MARGIN.bottom, MARGIN.top];
  const values = curves.flatMap(({ points }) => points.filter(isMeasured).map((one) => estimateOf(one.figures!).value));
  // An interval may reach down to 0 although no value does.
  const floor = from > 0 ? from : (min(values) ?? 0) / 2;
  if (isLog && floor > 0) return scaleLog([floor / 1.1, to * 1.1], range).clamp(true);
  // A scale from nothing shows how much there is; what hardly varies far from it gets one of its own.
  const fromZero = from >= 0 && from < to * 0.7;
  const room = (to - from || Math.abs(to) || 1) * 0.08;
  const low = fromZero || (isShare && from === 0) ? 0 : from - room;
  return scaleLinear([low, isShare && to <= 1 ? Math.min(1, to + room) : to + room], range).nice();
}

function follow(box: Frame, page: SweepPage, { metric }: PlotData, curves: readonly Curve[], places: readonly number[]): void {
  const { unit, kind } = page.metrics[metric]!;
  const cursor = s("line", { class: "cursor", y1: MARGIN.top, y2: HEIGHT - MARGIN.bottom, visibility: "hidden" });
  box.svg.append(cursor);
  box.svg.addEventListener("pointerleave", () => {
    cursor.setAttribute("visibility", "hidden");
    box.tooltip.hide();
  });
  box.svg.addEventListener("pointermove", (event) => {
    const [left] = pointIn(box.svg, event);
    const nearest = places.reduce((best, place) => (Math.abs(place - left) < Math.abs(best - left) ? place : best), places[0] ?? 0);
    const here = curves.flatMap(({ points, colour }, curve) => points.filter(({ x }) => Math.abs(x - nearest) < 3).map((point) => ({ ...point, colour, curve })));
    for (const end of ["x1", "x2"]) cursor.setAttribute(end, String(nearest));
    cursor.setAttribute("visibility", "visible");
    const rows = here.map(({ cell, figures, colour, curve }) =>
      h("tr", {}, h("td", {}, swatch(curve, colour), cellName(page, cell)), h("td", {}, estimateText(figures, unit)), h("td", { class: "quiet" }, interval(figures && estimateOf(figures).ci95, unit)), h("td", { class: "quiet" }, shareOfRuns(cell, figures))),
    );
    box.tooltip.show(nearest / WIDTH, MARGIN.top / HEIGHT, h("table", {}, h("tr", { class: "quiet" }, h("td"), h("td", {}, kind === "pooled" ? "pooled" : "mean"), h("td", {}, "95 % interval")), ...rows));
  });
}
