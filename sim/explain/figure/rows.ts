/** The rows of operations. Each is placed at its invocation, the higher the longer it took, in the shape of its fate. */
import { formatCount, formatDuration } from "../../text/units.ts";
import { fitted, BOLD, LabelLine, textWidth, type Canvas, type Colour, type PathStyle } from "./canvas.ts";
import { MARGIN, type Frame } from "./frame.ts";
import { harmfulMarks, markLabels, marks, plottedLatency } from "./model.ts";
import type { FigureOperation, Mark, RunFigure } from "./model.ts";

/** Bounds the size of the file. */
const MOST_POINTS = 1_800;
export const LABEL_HEIGHT = 14;

/** `shape` is a path that starts at the operation's position. */
const LOOKS: Readonly<Record<Mark, PathStyle & { readonly shape: string }>> = {
  served: { shape: "h0", stroke: "good", width: 3.4, opacity: 0.6 },
  pending: { shape: "m-2 0h4", stroke: "ink-2", width: 1.5 },
  refused: { shape: "m-3 2h6l-3-5z", stroke: "accent", width: 1.2 },
  delayed: { shape: "m0-3v6", stroke: "warn", width: 2 },
  timedOut: { shape: "m-3 0a3 3 0 1 1 0 .1", stroke: "warn", width: 1.2 },
  failed: { shape: "m-2-2h4v4h-4z", stroke: "ink-2" },
  stale: { shape: "m0-4l4 4-4 4-4-4z", fill: "stale" },
  discarded: { shape: "m-4-3h8l-4 7z", fill: "term-4" },
  lost: { shape: "m-3-3l6 6m0-6l-6 6", stroke: "bad", width: 1.8 },
};

const colourOf = (mark: Mark): Colour => (LOOKS[mark].fill ?? LOOKS[mark].stroke)!;

/** A power of ten is no round number of minutes. */
const tickText = (ns: number): string => (ns >= 1e9 ? `${Math.round(ns / 1e9)}s` : formatDuration(ns));

export interface Point {
  readonly x: number;
  readonly y: number;
  readonly operation: FigureOperation;
}

export interface RowOptions {
  readonly height: number;
  /** Without labels, all operations share one row. */
  readonly hasLabels: boolean;
}

export const hasHarm = ({ counts }: RunFigure["rows"][number]): boolean =>
  harmfulMarks.some((mark) => counts[mark] > 0);

export function drawRows(canvas: Canvas, frame: Frame, figure: RunFigure, { height, hasLabels }: RowOptions): Point[] {
  const rows = hasLabels ? figure.rows : figure.rows.slice(0, 1).map((row) => ({ ...row, label: "clients" }));
  return rows.flatMap((row, position) => {
    const top = canvas.y;
    const operations = figure.operations.filter((one) => !hasLabels || one.row === position);
    const yOf = (one: FigureOperation): number => top + height - 5 - (height - 10) * frame.share(plottedLatency(one));
    const all = operations.map((operation) => ({ x: frame.x(operation.sentNs), y: yOf(operation), operation }));
    const points = thinned(all, MOST_POINTS / rows.length);
    const scale = { size: 9, colour: "ink-2", anchor: "end" } as const;
    canvas.text(fitted(row.label, frame.left - MARGIN - 38), MARGIN, top + height / 2, { isBold: true });
    canvas.text(tickText(frame.mostNs), frame.left - 6, top + 6, scale);
    canvas.text(tickText(frame.leastNs), frame.left - 6, top + height - 5, scale);
    for (const mark of marks) {
      const alike = points.filter(({ operation }) => operation.mark === mark);
      canvas.path(
        alike.map(({ x, y }) => `M${Math.round(x)} ${Math.round(y)}${LOOKS[mark].shape}`).join(""),
        LOOKS[mark],
      );
    }
    canvas.y += height;
    if (hasLabels && hasHarm(row)) drawCounts(canvas, frame, row, all);
    canvas.path(`M${frame.left} ${canvas.y}H${frame.right}`, { stroke: "line-2", width: 0.7 });
    return points;
  });
}

/** Keeps the worst operation in each cell of a grid, which is made coarser until few enough remain. */
function thinned(points: readonly Point[], most: number): Point[] {
  const rank = ({ operation }: Point): number => marks.indexOf(operation.mark);
  for (let size = 1; ; size += 1) {
    const cells = new Map<number, Point>();
    for (const point of points) {
      const cell = Math.round(point.x / size) * 4096 + Math.round(point.y / size);
      const other = cells.get(cell);
      if (other === undefined || rank(point) > rank(other)) cells.set(cell, point);
    }
    if (cells.size <= most) return [...cells.values()];
  }
}

function drawCounts(
  canvas: Canvas,
  frame: Frame,
  { counts }: RunFigure["rows"][number],
  points: readonly Point[],
): void {
  const line = new LabelLine(frame.left, frame.right);
  for (const mark of harmfulMarks.filter((one) => counts[one] > 0)) {
    const text = `${formatCount(counts[mark])} ${markLabels[mark]}`;
    const first = points.find(({ operation }) => operation.mark === mark)!;
    const x = line.place(Math.max(frame.left, first.x - 3), BOLD * textWidth(text), Infinity);
    if (x !== undefined) canvas.text(text, x, canvas.y + 6, { colour: colourOf(mark), isBold: true });
  }
  canvas.y += LABEL_HEIGHT;
}

/** One line, or more if it is narrow. */
export function drawLegend(canvas: Canvas, frame: Frame, figures: readonly RunFigure[]): void {
  const shown = marks.filter((mark) => figures.some(({ counts }) => counts[mark] > 0));
  if (shown.length === 0) return;
  let x = MARGIN;
  for (const mark of [...shown, undefined]) {
    const text = mark === undefined ? "height: latency, logarithmic" : markLabels[mark];
    const width = textWidth(text, 10) + 22;
    if (x + width > frame.right + 22) {
      x = MARGIN;
      canvas.y += LABEL_HEIGHT;
    }
    if (mark !== undefined) canvas.path(`M${Math.round(x) + 4} ${canvas.y + 7}${LOOKS[mark].shape}`, LOOKS[mark]);
    canvas.text(text, x + 12, canvas.y + 7, { size: 10, colour: "ink-2" });
    x += width;
  }
  canvas.y += LABEL_HEIGHT + 2;
}
