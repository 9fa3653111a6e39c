/**
 * The chart above the latencies. For a run with items of work, it shows how long each item waited. Otherwise it shows
 * the values that the reads of one key returned, with a line for what had been written.
 *
 * An item of work is something that the protocol processes in the background, such as a job. `Frame` maps times to x,
 * and `canvas.y` is where the next drawing starts. A `Look` is a mark's SVG path and colours. Lengths are in pixels.
 */
import { formatInstant } from "../../text/times.ts";
import { formatCount } from "../../text/units.ts";
import { textWidth, type Canvas, type Look } from "./canvas.ts";
import { roundStep, type Frame } from "./frame.ts";
import type { KeyValues, RunFigure } from "./model.ts";
import { drawGridLine, drawLegend, drawMarks, drawRowName, durationTick, LOOKS, type Point } from "./rows.ts";
import { lateEndsOf } from "./work.ts";

/** How reads are drawn, by the side of the partition that served them: a dot, a square and a triangle. */
const SIDE_LOOKS: readonly Look[] = [
  { shape: "h.01", stroke: "term-1", width: 5 },
  { shape: "m-2-2h4v4h-4z", fill: "fault" },
  { shape: "m-3 2h6l-3-5z", fill: "term-2" },
];
/** A recovery is a time at which a backlog of late work cleared. With more than this many, none is marked. */
const MOST_RECOVERIES = 4;
const LINE: Look = { shape: "m-4 0h8", stroke: "ink-2" };

/** Draws the chart, and returns the points that a click can select. The figure must have `work` or `values`. */
export function drawChart(canvas: Canvas, frame: Frame, figure: RunFigure, height: number): Point[] {
  const { work, values } = figure;
  const bottom = canvas.y + height;
  if (work === undefined) return drawValues(canvas, frame, values!, figure.caughtUpNs, bottom);

  const items = work.items.filter(({ sentNs }) => frame.shows(sentNs));
  const waits = items.map(({ sentNs, endNs }) => endNs - sentNs);
  // The scale covers at least 0 to 1 ms.
  const yOf = drawScale(canvas, frame, [work.noun, "wait"], [0, 1e6, ...waits], bottom, durationTick);
  const points = items.map((operation, at) => ({ x: frame.x(operation.sentNs), y: yOf(waits[at]!), operation }));

  const recoveries = lateEndsOf(work.items).filter((timeNs) => frame.shows(timeNs));
  if (recoveries.length <= MOST_RECOVERIES) drawRecoveries(canvas, frame, recoveries, points, height);
  drawMarks(canvas, points);
  return points;
}

/** A labelled line at each time at which late work was done, if its label fits. The canvas is at the chart's bottom. */
function drawRecoveries(canvas: Canvas, frame: Frame, timesNs: number[], points: Point[], height: number): void {
  const bottom = canvas.y;
  const top = bottom - height;
  for (const [index, timeNs] of timesNs.entries()) {
    const x = Math.round(frame.x(timeNs));
    const room = frame.x(timesNs[index + 1] ?? frame.range.untilNs) - x - 6;
    const lines = [`late work done`, `at ${formatInstant(timeNs)}`];
    const width = Math.max(...lines.map((line) => textWidth(line)));
    const coversMark = points.some((point) => point.x > x && point.x < x + width + 8 && point.y < top + 32);
    if (width > room || coversMark) continue;

    canvas.path(`M${x} ${top}V${bottom}`, { stroke: "good" });
    lines.forEach((line, row) => canvas.label(line, x + 4, top + 9 + 13 * row, "good"));
  }
}

/** Draws a linear scale over `values`, and moves the canvas down to `bottom`. Returns the mapping from value to y. */
function drawScale(
  canvas: Canvas,
  frame: Frame,
  axisName: string[],
  values: number[],
  bottom: number,
  tickText = formatCount,
) {
  const low = values.reduce((a, b) => Math.min(a, b), values[0] ?? 0);
  const high = values.reduce((a, b) => Math.max(a, b), low + 1);
  const plotHeight = Math.max(10, bottom - canvas.y - 16);
  const yOf = (value: number): number => Math.round(bottom - 8 - (plotHeight * (value - low)) / (high - low || 1));

  // Grid lines are at least 15 pixels apart. For huge values, a step of 1 would not advance `tick`, so the step is at
  // least 10^-12 of the maximum. Adding 0 to a tick turns -0 into 0.
  const step = roundStep(Math.max(1, Math.abs(high) / 1e12, ((high - low) * 15) / plotHeight));
  for (let tick = Math.ceil(low / step) * step; tick <= high; tick += step) {
    drawGridLine(canvas, frame, tickText(tick + 0), yOf(tick));
  }

  drawRowName(canvas, frame, axisName, (canvas.y + bottom) / 2);
  canvas.y = bottom;
  return yOf;
}

/** Draws the reads of one key, what had been written, and when the replicas caught up. */
function drawValues(canvas: Canvas, frame: Frame, values: KeyValues, caughtUpNs: number | undefined, bottom: number) {
  const { key, unit, sides, written } = values;
  const sideLooks = sides.length > 1 ? SIDE_LOOKS : [];
  const legend = sides.map(({ label }, index): [Look, string] => [
    sideLooks[index] ?? LOOKS.served,
    `${key} read ${label}`,
  ]);
  drawLegend(canvas, frame.left + 3, frame.right, written ? [...legend, [LINE, written.label]] : legend);

  const top = canvas.y;
  const reads = sides.map((side) => side.reads.filter(({ sentNs }) => frame.shows(sentNs)));
  // A written value lasts until the next write, so one from before the range may still show.
  const writes =
    written?.values.filter(([timeNs], index, series) => frame.shows(timeNs, series[index + 1]?.[0] ?? Infinity)) ?? [];
  const plotted = [...reads.flat().map(({ value }) => value!), ...writes.map(([, value]) => value)];
  const yOf = drawScale(canvas, frame, [unit], plotted, bottom);

  // The written values are a step line, with one corner for each pixel column.
  const corners = new Map(writes.map(([timeNs, value]) => [Math.round(frame.x(timeNs)), yOf(value)]));
  const path = [...corners].map(([x, y], index) => (index === 0 ? `M${x} ${y}` : `H${x}V${y}`)).join("");
  canvas.path(path && `${path}H${frame.right}`, { ...LINE, opacity: 0.7 });

  const points = reads.map((side) =>
    side.map((read) => ({ x: frame.x(read.sentNs), y: yOf(read.value!), operation: read })),
  );
  // At most 600 marks are drawn for each side.
  points.forEach((side, index) => drawMarks(canvas, side, 600, sideLooks[index]));

  if (caughtUpNs !== undefined && frame.shows(caughtUpNs)) {
    const text = `caught up at ${formatInstant(caughtUpNs)}`;
    const x = Math.round(frame.x(caughtUpNs));
    canvas.path(`M${x} ${top}V${bottom}`, { stroke: "good" });
    if (x + 4 + textWidth(text) <= frame.right) canvas.label(text, x + 4, bottom - 8, "good");
  }
  return points.flat();
}
