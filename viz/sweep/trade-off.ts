/**
 * Plots every design of a design search as a point of two metrics, with the Pareto frontier. The objective is on the
 * vertical axis, and the metric that it is traded `against` on the horizontal one. A design is one combination of
 * settings. Its `standing` is its result in the ranking, such as `tied` with the best, or `missed` a constraint.
 */
import { curveStepBefore, extent, line, scaleLinear, scaleLog } from "d3";
import type { DesignData, DesignRow } from "../../sim/campaign/design/page.ts";
import type { SweepPage } from "../../sim/campaign/sweep/page-data.ts";
import { h, s } from "../dom.ts";
import { criterionUnit, valueText } from "./design.ts";
import { tick } from "./format.ts";
import {
  drawBottom,
  drawLeft,
  emphasise,
  frame,
  HEIGHT,
  legendOf,
  MARGIN,
  markOf,
  ticksOf,
  WIDTH,
  type Frame,
  type NumberScale,
} from "./frame.ts";
import { pointLabels } from "./labels.ts";
import { opensRun, targetAt } from "./points.ts";

/** A group's position also selects the shape of its marks. */
const GROUPS = [
  { name: "no miss in its runs", colour: "var(--ink-3)" },
  { name: "missed a constraint", colour: "var(--bad)" },
  { name: "unknown", colour: "var(--warn)" },
  { name: "Pareto-optimal", colour: "var(--accent)" },
  { name: "best or tied", colour: "var(--good)" },
];

/** An index into `GROUPS`. A design that is only `qualified` or `behind` gets 3 if it is on the frontier, else 0. */
function groupOf({ standing, isOnFrontier }: DesignRow): number {
  return { best: 4, tied: 4, unknown: 2, missed: 1 }[standing as string] ?? (isOnFrontier ? 3 : 0);
}

/** Whether a design is Pareto-optimal, best or tied. */
const isNotable = (row: DesignRow): boolean => groupOf(row) > 2;

export const isPlotted = ({ objective, against }: DesignRow): boolean => Boolean(objective && against);

/** Values that span more than this factor get a logarithmic scale. */
const WIDE_RANGE = 20;

function axisOf(values: readonly number[], range: readonly number[]): { scale: NumberScale; ticks: number[] } {
  const [from = 0, to = 0] = extent(values);
  const isLog = from > 0 && to > WIDE_RANGE * from;
  const padding = (to - from || to || 1) * 0.05;
  const scale = isLog ? scaleLog([from / 1.2, to * 1.2], range) : scaleLinear([from - padding, to + padding], range);
  return { scale, ticks: from === to ? [from] : ticksOf(scale, isLog, 7) };
}

const MOST_LABELS = 6;

/**
 * The same designs, with their worst objective after a loss as the second metric. A loss is a run without some node
 * or region. Undefined if fewer than two designs have that figure.
 */
export function afterLoss(design: DesignData): DesignData | undefined {
  const rows = design.rows.flatMap((row) => (row.afterLoss === undefined ? [] : [{ ...row, ...row.afterLoss }]));
  return rows.length < 2 ? undefined : { ...design, rows, against: "its worst case after a loss" };
}

/** Labels the notable designs. Those within 4 units of a labelled point are only counted, as in "name (+2)". */
function labelsOf(points: readonly DesignRow[], placeOf: (row: DesignRow) => [number, number]): SVGElement[] {
  const isNear = (a: DesignRow, b: DesignRow): boolean =>
    Math.hypot(placeOf(a)[0] - placeOf(b)[0], placeOf(a)[1] - placeOf(b)[1]) < 4;
  const named: DesignRow[] = [];
  for (const row of points.filter(isNotable)) {
    if (named.length < MOST_LABELS && !named.some((other) => isNear(row, other))) named.push(row);
  }

  const labels = named.map((row) => {
    const others = points.filter((other) => isNear(row, other)).length - 1;
    const [x, y] = placeOf(row);
    return { x, y, text: others === 0 ? row.label : `${row.label} (+${others})` };
  });
  return pointLabels(labels, points.map(placeOf));
}

/** On a phone the plot scrolls, and its first screen could have no point. */
function scrollToBest({ element, svg }: Frame, x: number): void {
  const scroll = element.firstElementChild!;
  const observer = new ResizeObserver(() => {
    if (scroll.clientWidth === 0) return;
    const at = (x / WIDTH) * svg.clientWidth;
    if (at > scroll.clientWidth - 40) scroll.scrollLeft = at - scroll.clientWidth / 2;
    observer.disconnect();
  });
  observer.observe(scroll);
}

export function drawTradeOff(page: SweepPage, design: DesignData): HTMLElement {
  const { rows, objective, against } = design;
  const points = rows.filter(isPlotted);
  const x = axisOf(
    points.map((row) => row.against!.value),
    [MARGIN.left, WIDTH - MARGIN.right],
  );
  const y = axisOf(
    points.map((row) => row.objective!.value),
    [HEIGHT - MARGIN.bottom, MARGIN.top],
  );
  const placeOf = (row: DesignRow): [number, number] => [x.scale(row.against!.value), y.scale(row.objective!.value)];

  const isBound = (row: DesignRow): boolean => row.objective!.isLowerBound || row.against!.isLowerBound;
  const note = points.some(isBound) ? h("span", { class: "legend-note" }, "hollow: a lower bound") : undefined;
  const legend = legendOf(GROUPS, (group) => emphasise(box.svg, group), note);
  for (const [group, item] of [...legend.querySelectorAll("button")].entries()) {
    if (!points.some((row) => groupOf(row) === group)) item.remove();
  }
  const box = frame(`${objective} against ${against}`, legend);

  const frontier = points.filter(({ isOnFrontier }) => isOnFrontier).map(placeOf);
  box.marks.append(
    s("path", { class: "curve", stroke: "var(--accent)", d: line().curve(curveStepBefore)(frontier) ?? "" }),
  );
  box.marks.append(...labelsOf(points, placeOf));
  // The rows are in ranking order, so the first is the best.
  scrollToBest(box, placeOf(points[0]!)[0]);

  // The better design is on top, and gets the click.
  for (const row of points.toReversed().sort((a, b) => Number(isNotable(a)) - Number(isNotable(b)))) {
    const group = groupOf(row);
    const [cx, cy] = placeOf(row);
    if (row.isOnFrontier) {
      box.marks.append(s("circle", { class: "ring", cx, cy, r: 9, fill: "var(--panel)", stroke: "var(--accent)" }));
    }
    box.marks.append(markOf(group, GROUPS[group]!.colour, [cx, cy], isBound(row)));
    box.svg.append(targetOf(box, { ...page, design }, row, [cx, cy]));
  }

  drawLeft(box.svg, y.scale, (value) => tick(value, criterionUnit(page, "objective")), y.ticks);
  drawBottom(
    box.svg,
    x.scale,
    against,
    (value) => tick(Number(value), criterionUnit({ ...page, design }, "against")),
    x.ticks,
  );
  return box.element;
}

/** The element that shows a design's tooltip, and opens its median run. */
function targetOf({ tooltip }: Frame, page: SweepPage, row: DesignRow, [x, y]: readonly [number, number]): SVGElement {
  const target = opensRun(targetAt(x, y), page, page.cells[row.cell]!, row.medianRun?.seed, row.medianRun?.overrides);
  const figures = (["objective", "against"] as const).map((key) => `${page.design![key]} ${valueText(page, row, key)}`);
  const lines = [figures.join(", "), row.reason];
  const show = (): void =>
    tooltip.show(
      x / WIDTH,
      y / HEIGHT,
      h("div", { class: "design-tip" }, h("b", {}, row.label), ...lines.map((text) => h("div", {}, text))),
    );
  for (const type of ["pointerenter", "focus"]) target.addEventListener(type, show);
  for (const type of ["pointerleave", "blur"]) target.addEventListener(type, () => tooltip.hide());
  return target;
}
