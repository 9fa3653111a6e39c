/**
 * Draws the operations. Each is a mark at the time of its invocation, at a height that shows its latency on a
 * logarithmic scale. Zoomed in far enough, each is instead a bar from its start to its end.
 *
 * A `Mark` is the symbol for an operation's outcome, and `marks` lists them from harmless to worst. An operation's
 * `row` is its group in the figure, or -1 if it is not part of the workload. `decades` are the powers of ten on the
 * scale.
 */
import { countOf, formatCount, formatDuration } from "../../text/units.ts";
import { groupsBy } from "./groups.ts";
import { BOLD, box, fitted, textWidth, type Canvas, type Colour, type Look } from "./canvas.ts";
import { packed, type Frame } from "./frame.ts";
import {
  markLabels,
  marks,
  unansweredMarks,
  plottedLatency,
  workLabel,
  type FigureOperation,
  type Mark,
  type RunFigure,
} from "./model.ts";

/** Bounds the size of the file, and the time for a frame. */
const MOST_POINTS = 1_800;
const MOST_BARS = 600;
/** The height of a bar that has room for its label. */
const LABELLED_BAR = 13;
/** With less height for each, all operations share one row. */
const MIN_ROW = 40;

/** Each `shape` is an SVG path relative to the point. `h.01` is a dot as large as the stroke is wide. */
export const LOOKS: Readonly<Record<Mark, Look>> = {
  served: { shape: "h.01", stroke: "good", width: 3.4, opacity: 0.6 },
  pending: { shape: "m-2 0h4", stroke: "ink-2", width: 1.5 },
  refused: { shape: "m-3 2h6l-3-5z", stroke: "accent", width: 1.2 },
  delayed: { shape: "m0-2v4", stroke: "warn", width: 2 },
  waiting: { shape: "m-2-3l4 3-4 3", stroke: "warn", width: 1.2 },
  unknown: { shape: "m0-3l3 3-3 3-3-3z", stroke: "warn", width: 1.2 },
  timedOut: { shape: "m-3 0a3 3 0 1 1 0 .1", stroke: "warn", width: 1.2 },
  failed: { shape: "m-2-2h4v4h-4z", stroke: "ink-2" },
  stale: { shape: "m0-3l3 3-3 3-3-3z", fill: "stale" },
  discarded: { shape: "m-4-3h8l-4 7z", fill: "term-4" },
  duplicated: { shape: "m-3 0h6m-3-3v6", stroke: "bad", width: 1.8 },
  lost: { shape: "m-3-3l6 6m0-6l-6 6", stroke: "bad", width: 1.8 },
};

export const colourOf = (mark: Mark): Colour => (LOOKS[mark].fill ?? LOOKS[mark].stroke)!;

/** A tick of a second or more is given in seconds, because a power of ten is not a round number of minutes. */
export const durationTick = (ns: number): string => (ns >= 1e9 || ns === 0 ? `${ns / 1e9}s` : formatDuration(ns));

export interface Point {
  readonly x: number;
  readonly y: number;
  /** The end of its bar. */
  readonly right?: number;
  readonly operation: FigureOperation;
}

/**
 * The nearest point within 8 pixels of the pointer. A served operation counts as 2 pixels further than a harmed one.
 */
export function pointAt(points: readonly Point[], atX: number, atY: number): Point | undefined {
  const distance = ({ x, y, right = x, operation }: Point): number =>
    Math.hypot(Math.max(0, x - atX, atX - right), y - atY) + (operation.mark === "served" ? 2 : 0);
  return points.filter((point) => distance(point) <= 8).sort((a, b) => distance(a) - distance(b))[0];
}

/** Draws the operations as bars if they are legible, and otherwise as marks. Returns what a click can select. */
export function drawRows(canvas: Canvas, frame: Frame, figure: RunFigure, height: number): Point[] {
  const shown = figure.operations.filter(({ sentNs, endNs }) => frame.shows(sentNs, endNs));
  const top = canvas.y;
  canvas.y += height;

  const isZoomed = frame.range.untilNs - frame.range.fromNs < figure.endNs;
  const bars = isZoomed && shown.length <= MOST_BARS ? drawBars(canvas, frame, figure, shown, top, height) : undefined;
  if (bars !== undefined) return bars;

  // The figure's rows are drawn separately only if each has room for its name and its scale.
  const namesFit = figure.rows.every(({ label }) => BOLD * textWidth(label) + 36 <= frame.left - frame.margin);
  const isSplit = namesFit && figure.rows.length > 0 && height >= MIN_ROW * figure.rows.length;
  const labels = isSplit ? figure.rows.map(({ label }) => label) : [""];
  const rowHeight = Math.floor(height / labels.length);
  const [low, high] = figure.decades;

  return labels.flatMap((label, row) => {
    // The height of a latency of 10^power nanoseconds, with a margin of 8 pixels above and below.
    const yOf = (power: number): number =>
      top + (row + 1) * rowHeight - 8 - (rowHeight - 16) * Math.min(1, (power - low) / (high - low));
    drawRowName(canvas, frame, label === "" ? ["latency"] : [label, "latency"], top + (row + 0.5) * rowHeight);
    // Grid lines are at least 13 pixels apart.
    const powersPerLine = Math.ceil((13 * (high - low)) / (rowHeight - 16));
    for (let power = high; power >= low; power -= powersPerLine) {
      drawGridLine(canvas, frame, durationTick(10 ** power), yOf(power));
    }

    const points = shown
      .filter((operation) => (isSplit ? operation.row === row : operation.row >= 0) && frame.shows(operation.sentNs))
      .map((operation) => ({
        x: frame.x(operation.sentNs, operation.id),
        y: yOf(Math.log10(plottedLatency(operation))),
        operation,
      }));
    drawMarks(canvas, points, MOST_POINTS / labels.length);
    return points;
  });
}

export function drawRowName(canvas: Canvas, { margin, left }: Frame, [name, unit]: readonly string[], y: number): void {
  canvas.text(fitted(name!, left - margin - 36), margin, unit ? y - 6 : y, { isBold: true });
  if (unit) canvas.text(unit, margin, y + 7, { colour: "ink-2" });
}

export function drawGridLine(canvas: Canvas, { left, right }: Frame, label: string, y: number): void {
  canvas.path(`M${left} ${Math.round(y) + 0.5}H${right}`, { stroke: "line-2", opacity: 0.35 });
  canvas.text(label, left - 5, y, { colour: "ink-2", anchor: "end" });
}

/** Draws a bar for each operation. Draws nothing and returns undefined if they would be too short or thin to read. */
function drawBars(
  canvas: Canvas,
  frame: Frame,
  { outages }: RunFigure,
  shown: FigureOperation[],
  top: number,
  height: number,
) {
  const bars = shown
    .sort((a, b) => a.id - b.id)
    .map((operation) => {
      const { sentNs, endNs, id, endEvent, client, text } = operation;
      const right = frame.x(endNs, endEvent < 0 ? undefined : endEvent);
      return { x: frame.x(sentNs, id), right, operation, label: `${client} ${text}` };
    });

  // At least half of the workload's bars must be 2 pixels long.
  const workloadBars = bars.filter(({ operation }) => operation.row >= 0);
  const legibleBars = workloadBars.filter(({ x, right }) => right - x >= 2);
  if (2 * legibleBars.length < workloadBars.length) return undefined;

  // Pack the bars into rows, with labels if the height allows. The pitch is the distance between two rows.
  const pitchOf = (rows: number[]): number => Math.min(LABELLED_BAR, (height - 4) / (1 + Math.max(0, ...rows)));
  const labelledRows = packed(bars.map(({ x, right, label }) => [x, Math.max(right, x + textWidth(label) + 4) + 3]));
  const hasLabels = pitchOf(labelledRows) === LABELLED_BAR;
  const rows = hasLabels ? labelledRows : packed(bars.map(({ x, right }) => [x, right + 3]));
  const pitch = pitchOf(rows);
  if (pitch < 0.9) return undefined;

  const points = bars.map((bar, index) => ({ ...bar, y: top + 2 + (rows[index]! + 0.5) * pitch }));
  const thickness = Math.max(1, Math.round(0.85 * pitch));
  const totalOutages = frame.within(outages).filter(({ scope }) => scope === "all");
  const hasWaited = ({ mark, sentNs }: FigureOperation): boolean =>
    mark === "served" && totalOutages.some(({ fromNs, untilNs }) => fromNs <= sentNs && sentNs < untilNs);

  drawRowName(canvas, frame, ["operations", "start to end"], top + height / 2);
  if (height > 54 && shown.some(hasWaited)) {
    canvas.text("sent in outage", frame.margin, top + height / 2 + 20, { colour: "warn" });
  }

  const drawnMarkOf = ({ operation }: Point): Mark => (hasWaited(operation) ? "delayed" : operation.mark);
  for (const [mark, alike] of groupsBy(points, drawnMarkOf)) {
    const path = alike.map(({ x, y, right }) => box(x, y - thickness / 2, right, thickness)).join("");
    canvas.path(path, { fill: colourOf(mark), opacity: hasLabels ? 0.3 : 0.8 });
  }
  drawTimeouts(canvas, frame, points);
  for (const { x, y, label } of hasLabels ? points : []) {
    if (x + 3 + textWidth(label) <= frame.right) canvas.text(label, x + 3, y);
  }
  return points;
}

/** A timeout has the same colour as a delay, so the bar of an unanswered operation ends in its mark. */
function drawTimeouts(canvas: Canvas, frame: Frame, bars: readonly Required<Point>[]): void {
  const ends = bars
    .filter(({ operation }) => unansweredMarks.includes(operation.mark) && frame.shows(operation.endNs))
    .map((bar) => ({ ...bar, x: Math.round(bar.right), y: Math.round(bar.y) }));
  drawMarks(canvas, ends);
}

/** Draws the worst operation in each cell of a grid, which is made coarser until few enough remain. */
export function drawMarks(canvas: Canvas, points: readonly Point[], maxPoints = MOST_POINTS, look?: Look): void {
  const rank = ({ operation }: Point): number => marks.indexOf(operation.mark);
  let kept = points;
  for (let size = 2; kept.length > maxPoints; size += 1) {
    const cells = new Map<number, Point>();
    for (const point of kept) {
      // One number identifies the cell, assuming fewer than 4096 cells vertically.
      const cell = Math.round(point.x / size) * 4096 + Math.round(point.y / size);
      const other = cells.get(cell);
      if (other === undefined || rank(point) > rank(other)) cells.set(cell, point);
    }
    kept = [...cells.values()];
  }

  // Worse marks are drawn later, so that they are on top.
  for (const [markIndex, alike] of groupsBy(kept, rank).sort((a, b) => a[0] - b[0])) {
    canvas.marks(alike, look ?? LOOKS[marks[markIndex]!]);
  }
}

export interface Category {
  readonly mark: Mark;
  readonly label: string;
  /** The operations with this mark, or a sample of them in a long run. */
  readonly operations: readonly FigureOperation[];
}

/** The legend's entries, with their counts over the whole run. */
export function categoriesOf({ counts, operations, work }: RunFigure): Category[] {
  const entries = marks.toReversed().flatMap((mark) => {
    // `work` has the run's items of work, such as jobs, which get separate entries.
    const items = work?.items.filter((operation) => operation.mark === mark && mark !== "served") ?? [];
    const alike = operations.filter((operation) => operation.mark === mark);
    const operationCount = work ? countOf(counts[mark], "operation") : formatCount(counts[mark]);
    return [
      { mark, label: `${countOf(items.length, work?.noun ?? "")} ${workLabel(mark)}`, operations: items },
      { mark, label: `${operationCount} ${markLabels[mark]}`, operations: alike },
    ];
  });
  return entries.filter((category) => category.operations.length > 0);
}

/** Draws the legend's entries in a line, which wraps if it is too narrow. */
export function drawLegend(canvas: Canvas, left: number, right: number, entries: readonly [Look, string][]): void {
  let x = left;
  for (const [look, text] of entries) {
    if (x > left && x + 12 + textWidth(text) > right) {
      x = left;
      canvas.y += 14;
    }
    canvas.marks([{ x: x + 4, y: canvas.y + 7 }], look);
    canvas.text(fitted(text, right - x - 12), x + 12, canvas.y + 7, { colour: "ink-2" });
    x += textWidth(text) + 22;
  }
  canvas.y += entries.length > 0 ? 14 : 0;
}
