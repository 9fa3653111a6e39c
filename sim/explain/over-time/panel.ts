/** One panel of the figure: a curve for each cell, with its band. */
import type { ServiceLevels } from "../../metrics/over-time.ts";
import type { Canvas } from "../figure/canvas.ts";
import type { Curve, CurvePoint, LabelledLevel, Scope, Series } from "./model.ts";
import type { Scale } from "./scales.ts";
import { CELL_STYLES } from "./styles.ts";

export interface Panel {
  readonly title: string;
  readonly note: string;
  /** Its labels may need more. */
  readonly leastHeight: number;
  readonly scope: Scope;
  readonly level: LabelledLevel;
  /** A second, dotted curve. */
  readonly tail?: keyof ServiceLevels;
  readonly scale: Scale;
  /** The value of a dashed line, such as the clients' timeout. */
  readonly limit?: number | undefined;
}

/** Where a panel is on the canvas. */
export interface PanelFrame {
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly bottom: number;
  xOf(timeNs: number): number;
}

interface Point {
  readonly x: number;
  readonly y: number;
}

const MARKS_PER_CURVE = 5;
/** Curves with the same value are drawn this many pixels apart, so that none hides another. */
const CURVE_SPACING = 1.5;

export function drawPanel(canvas: Canvas, panel: Panel, frame: PanelFrame, series: readonly Series[]): void {
  const yOf = (value: number): number => frame.bottom - panel.scale.shareOf(value) * (frame.bottom - frame.top);
  const positionOf = (point: CurvePoint, value: number): Point => ({ x: frame.xOf(point.timeNs), y: yOf(value) });
  const drawn = series.map(({ levels, style }) => ({ ...CELL_STYLES[style]!, curves: levels[panel.scope]!.curves }));
  drawGrid(canvas, panel, frame, yOf);

  for (const { curves, colour } of drawn) {
    for (const stretch of stretchesOf(curves[panel.level])) {
      const upper = stretch.map((point) => positionOf(point, point.high));
      const lower = stretch.map((point) => positionOf(point, point.low)).reverse();
      canvas.path(`${pathThrough([...upper, ...lower])}z`, { fill: colour, opacity: 0.16 });
    }
  }

  for (const [index, { curves, colour, shape }] of drawn.entries()) {
    const offset = CURVE_SPACING * (index - (series.length - 1) / 2);
    const linesOf = (curve: Curve): Point[][] =>
      stretchesOf(curve).map((stretch) =>
        stretch.map((point) => ({ x: frame.xOf(point.timeNs), y: yOf(point.mean) + offset })),
      );

    const tails = panel.tail === undefined ? [] : linesOf(curves[panel.tail]);
    const lines = linesOf(curves[panel.level]);
    canvas.path(tails.map(pathThrough).join(""), { stroke: colour, width: 1.3, dash: [0.1, 3.4] });
    canvas.item(series[index]!.cell, () => {
      canvas.path(lines.map(pathThrough).join(""), { stroke: colour, width: 1.8 });
      canvas.marks(markedPoints(lines.flat(), index / series.length), { shape, fill: colour });
    });
  }
}

function drawGrid(canvas: Canvas, { scale, limit }: Panel, frame: PanelFrame, yOf: (value: number) => number): void {
  const lineAt = (value: number): string => `M${frame.left} ${Math.round(yOf(value)) + 0.5}H${frame.right}`;
  for (const tick of scale.ticks) {
    canvas.path(lineAt(tick), { stroke: "line-2", opacity: 0.6 });
    canvas.text(scale.format(tick), frame.left - 7, yOf(tick), { colour: "ink-2", anchor: "end" });
  }
  if (limit !== undefined) canvas.path(lineAt(limit), { stroke: "ink-3", width: 0.75, dash: [5, 4] });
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
