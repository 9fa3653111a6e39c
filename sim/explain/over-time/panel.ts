/** One panel of the figure: a curve for each cell, with its band and its label. */
import type { ServiceLevels } from "../../metrics/over-time.ts";
import { box, fitted, type Canvas, type Colour } from "../figure/canvas.ts";
import { LABEL_HEIGHT, placeLabels, type Area, type Point } from "./labels.ts";
import type { Curve, CurvePoint, Series } from "./model.ts";
import type { Scale } from "./scales.ts";

export interface Panel {
  readonly title: string;
  readonly note: string;
  readonly height: number;
  readonly level: keyof ServiceLevels;
  /** A second, dotted curve. */
  readonly tail?: keyof ServiceLevels;
  readonly scale: Scale;
  /** A horizontal line with a name, such as the clients' timeout. */
  readonly limit?: { readonly name: string; readonly value: number } | undefined;
}

/** Where a panel is on the canvas. */
export interface PanelFrame extends Area {
  xOf(timeNs: number): number;
  /** The middle of the first fault, which the labels describe. */
  readonly faultX: number;
}

/** Each cell has a shape as well as a colour, so that the figure can be read in black and white. */
const STYLES: readonly { readonly colour: Colour; readonly shape: string }[] = [
  { colour: "term-1", shape: "m-3.5 0a3.5 3.5 0 1 0 7 0a3.5 3.5 0 1 0-7 0z" },
  { colour: "fault", shape: "m-3.2-3.2h6.4v6.4h-6.4z" },
  { colour: "term-2", shape: "m0-4.5l4.5 8h-9z" },
  { colour: "stale", shape: "m0-5l4 5l-4 5l-4-5z" },
  { colour: "ink-2", shape: "m0 4.5l4.5-8h-9z" },
  { colour: "term-3", shape: "m-1.3-4.5h2.6v3.2h3.2v2.6h-3.2v3.2h-2.6v-3.2h-3.2v-2.6h3.2z" },
];
export const MAX_SERIES = STYLES.length;

const LABEL_SIZE = 11;
const MAX_NAME_WIDTH = 190;
/** The room for a label's mark, to the left of its text. */
const MARK_WIDTH = 14;
const MARKS_PER_CURVE = 7;
/** Curves with the same value are drawn this many pixels apart, so that none hides another. */
const CURVE_SPACING = 1.5;
/** A label gives the value before the fault too, if the two differ by more than this share. */
const NOTABLE_CHANGE = 0.15;

/** As much of a cell's name as a label has room for. */
export const labelName = (name: string): string => fitted(name, MAX_NAME_WIDTH, LABEL_SIZE);

export function drawPanel(canvas: Canvas, panel: Panel, frame: PanelFrame, series: readonly Series[]): void {
  const yOf = (value: number): number => frame.bottom - panel.scale.shareOf(value) * (frame.bottom - frame.top);
  const positionOf = (point: CurvePoint, value: number): Point => ({ x: frame.xOf(point.timeNs), y: yOf(value) });
  drawGrid(canvas, panel, frame, yOf);

  for (const [index, { curves }] of series.entries()) {
    for (const stretch of stretchesOf(curves[panel.level])) {
      const upper = stretch.map((point) => positionOf(point, point.high));
      const lower = stretch.map((point) => positionOf(point, point.low)).reverse();
      canvas.path(`${pathThrough([...upper, ...lower])}z`, { fill: STYLES[index]!.colour, opacity: 0.16 });
    }
  }

  const occupied: Point[] = [];
  for (const [index, { curves, cell }] of series.entries()) {
    const { colour, shape } = STYLES[index]!;
    const offset = CURVE_SPACING * (index - (series.length - 1) / 2);
    const linesOf = (curve: Curve): Point[][] =>
      stretchesOf(curve).map((stretch) =>
        stretch.map((point) => ({ x: frame.xOf(point.timeNs), y: yOf(point.mean) + offset })),
      );

    const tails = panel.tail === undefined ? [] : linesOf(curves[panel.tail]);
    const lines = linesOf(curves[panel.level]);
    canvas.path(tails.map(pathThrough).join(""), { stroke: colour, width: 1.3, dash: [0.1, 3.4] });
    canvas.item(cell, () => {
      canvas.path(lines.map(pathThrough).join(""), { stroke: colour, width: 1.8 });
      canvas.marks(markedPoints(lines.flat(), index / series.length), { shape, fill: colour });
    });
    occupied.push(...lines.flatMap(densePoints));
  }

  drawLabels(canvas, panel, frame, series, { yOf, occupied });
}

function drawGrid(canvas: Canvas, { scale, limit }: Panel, frame: PanelFrame, yOf: (value: number) => number): void {
  const lineAt = (value: number): string => `M${frame.left} ${Math.round(yOf(value)) + 0.5}H${frame.right}`;
  for (const tick of scale.ticks) {
    canvas.path(lineAt(tick), { stroke: "line-2", opacity: 0.6 });
    canvas.text(scale.format(tick), frame.left - 7, yOf(tick), { colour: "ink-2", anchor: "end" });
  }

  if (limit === undefined) return;
  const name = `${limit.name}, ${scale.format(limit.value)}`;
  canvas.path(lineAt(limit.value), { stroke: "ink-3", width: 0.75, dash: [5, 4] });
  canvas.text(name, frame.right, yOf(limit.value) - 8, { colour: "ink-2", anchor: "end" });
}

function drawLabels(
  canvas: Canvas,
  panel: Panel,
  frame: PanelFrame,
  series: readonly Series[],
  { yOf, occupied }: { yOf(value: number): number; readonly occupied: readonly Point[] },
): void {
  const style = { size: LABEL_SIZE, isBold: true };
  const labels = series.map((cell) => {
    const text = `${labelName(cell.name)}: ${valueText(cell, panel)}`;
    const value = cell.during[panel.level] ?? cell.before[panel.level];
    const target = { x: frame.faultX, y: value === null ? frame.bottom : yOf(value) };
    return { text, target, width: MARK_WIDTH + canvas.widthOf(text, style) + 6 };
  });

  // A curve at the top of the panel has its label above it.
  const areas = placeLabels(labels, { ...frame, top: frame.top - LABEL_HEIGHT - 6 }, occupied);
  for (const [index, { left, right, top }] of areas.entries()) {
    const { colour, shape } = STYLES[index]!;
    const y = top + LABEL_HEIGHT / 2;
    canvas.path(box(left, top + 1, right - 6, LABEL_HEIGHT - 2), { fill: "panel", opacity: 0.7 });
    canvas.marks([{ x: left + 6, y }], { shape, fill: colour });
    canvas.text(labels[index]!.text, left + MARK_WIDTH, y, { ...style, colour });
  }
}

/** `37% (5% before)`: the value during the faults, and the usual one if that is another. */
export function valueText({ before, during, isMedianBound, hasFaults }: Series, { level, scale }: Panel): string {
  const usual = before[level];
  const value = during[level];
  if (value === null && usual === null) return "not measured";
  if (!hasFaults) return `${scale.format(usual!)} without a fault`;
  // A fault without a duration, such as a clock's jump, may meet no operation.
  if (during.success === null) return `${scale.format(usual!)} before the fault`;
  if (value === null) return `${scale.format(usual!)} before, no value during`;

  const text = `${level === "p50Us" && isMedianBound ? "≥" : ""}${scale.format(value)}`;
  if (usual === null || scale.format(usual) === text) return text;
  const isNotable = Math.abs(value - usual) > NOTABLE_CHANGE * Math.max(value, usual);
  return isNotable ? `${text} (${scale.format(usual)} before)` : text;
}

/** The parts of a curve between its gaps. */
function stretchesOf(curve: Curve): CurvePoint[][] {
  const stretches: CurvePoint[][] = [[]];
  for (const point of curve) {
    if (point === null) stretches.push([]);
    else stretches.at(-1)!.push(point);
  }
  return stretches.filter((stretch) => stretch.length > 0);
}

/** It begins with a line of no length, so that a single point is drawn as a dot. */
function pathThrough(points: readonly Point[]): string {
  const coordinates = points.map(({ x, y }) => `${x.toFixed(1)} ${y.toFixed(1)}`);
  return `M${coordinates[0]}L${coordinates.join(" ")}`;
}

/** `phase`, from 0 to 1, staggers the marks of curves that coincide. */
function markedPoints(points: readonly Point[], phase: number): Point[] {
  const period = Math.ceil(points.length / MARKS_PER_CURVE);
  return points.filter((_, index) => index % period === Math.floor(phase * period));
}

const POINT_SPACING = 6;

/** Points along a line, a few pixels apart. */
function densePoints(line: readonly Point[]): Point[] {
  const points: Point[] = [];
  for (const [index, from] of line.entries()) {
    const to = line[index + 1] ?? from;
    const steps = Math.max(1, Math.round(Math.hypot(to.x - from.x, to.y - from.y) / POINT_SPACING));
    for (let step = 0; step < steps; step += 1) {
      points.push({ x: from.x + ((to.x - from.x) * step) / steps, y: from.y + ((to.y - from.y) * step) / steps });
    }
  }
  return points;
}
