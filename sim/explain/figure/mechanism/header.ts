/**
 * The rows above the lanes of a mechanism, which is the drawing of the messages and timers that led to one event. From
 * the top: the steps' numbers and the durations, the time axis, the operations, and the names of the rounds.
 *
 * A round is a batch of requests of one type, with their replies. A fold is a long wait that the axis compresses.
 *
 * A `LaneSheet` has the `canvas`, the `frame` that maps times to x, and the `space` that labels have taken. Lengths
 * are in pixels. `writeBetween` writes a text within a range of x, and returns whether it found room.
 */
import { formatInstant } from "../../../text/times.ts";
import { formatDuration } from "../../../text/units.ts";
import { box, type Canvas } from "../canvas.ts";
import { packed, type Frame } from "../frame.ts";
import type { RunFigure } from "../model.ts";
import { drawMarks, type Point } from "../rows.ts";
import { pill, rectangleAt } from "../shapes.ts";
import { STEP_COLOURS, type StepTarget } from "../steps.ts";
import { LINE_HEIGHT, writeBetween, type LaneSheet } from "./arrows.ts";
import type { FoldedAxis } from "./folds.ts";
import type { Mechanism } from "./model.ts";
import { roundsOf, type MessageRound } from "./words.ts";

export const ROUND_HEIGHT = 20;
const MOST_ROUND_ROWS = 3;
/** Steps that are closer than this share one badge, as in `3–5`. */
const STEP_SPACING = 46;

/** Draws the axis. A fold is a zigzag, with a shaded band down the whole drawing. */
export function drawFolds(sheet: LaneSheet, axis: FoldedAxis, top: number, height: number): void {
  const { canvas, frame } = sheet;
  for (const segment of axis.segments) {
    const [left, right] = frame.extent(segment);
    const zigzag = segment.kind === "fold" ? "l3-3l3 3".repeat(Math.floor((right - left) / 6)) : "";
    if (segment.kind === "fold") canvas.path(box(left, top, right, height), { fill: "ink", opacity: 0.04 });
    canvas.path(`M${left.toFixed(1)} ${top + 31}${zigzag}H${right.toFixed(1)}`, { stroke: "line-2" });
    if (segment.start > 0) canvas.path(`M${left.toFixed(1)} ${top + 26}v8`, { stroke: "ink-3" });
  }
}

/** Draws the steps' numbers and each segment's length. Returns the badges, which a click can select. */
export function drawStepsAndDurations(
  sheet: LaneSheet,
  axis: FoldedAxis,
  { steps }: RunFigure,
  y: number,
): StepTarget[] {
  const { canvas, frame, space } = sheet;
  // A badge covers the steps from `at` to `last`.
  const badges: (StepTarget & { last: number })[] = [];
  for (const [index, { timeNs }] of steps.entries()) {
    if (!frame.shows(timeNs)) continue;
    const x = Math.min(frame.right - 22, Math.max(frame.left + 14, frame.x(timeNs)));
    const previous = badges.at(-1);
    if (previous !== undefined && x - previous.x < STEP_SPACING) previous.last = index;
    else badges.push({ x, y, at: index, last: index });
  }

  for (const { x, at, last } of badges) {
    const text = last === at ? `${at + 1}` : `${at + 1}–${last + 1}`;
    const halfWidth = Math.max(9, canvas.widthOf(text, { isBold: true }) / 2 + 4);
    canvas.path(pill(x - halfWidth, x + halfWidth, y, 18, 9), { fill: STEP_COLOURS[steps[at]!.kind] });
    canvas.text(text, x, y, { colour: "panel", isBold: true, anchor: "middle" });
    space.taken.push(rectangleAt({ x, y }, 2 * halfWidth + 4, 18));
  }

  // The first segment is the left margin.
  canvas.text(`from ${formatInstant(axis.segments[1]!.fromNs)}`, frame.margin, y, { colour: "ink-2" });
  for (const segment of axis.segments.filter(({ kind }) => kind !== "margin")) {
    const [left, right] = frame.extent(segment);
    const length = formatDuration(segment.untilNs - segment.fromNs);
    const text = right - left > 110 ? `← ${length} →` : length;
    const start = Math.max(left, (left + right - canvas.widthOf(text)) / 2 - 2);
    const isCentred = writeBetween(sheet, text, [start, right], [y], { colour: "ink-2" });
    if (!isCentred) writeBetween(sheet, length, [right, left], [y], { colour: "ink-2" });
  }
  return badges;
}

/** A mark at the end of each operation, and a band during each outage. */
export function drawOperations(sheet: LaneSheet, { operations, outages }: RunFigure, y: number): Point[] {
  const { canvas, frame, space } = sheet;
  const points = operations
    .filter(({ endNs }) => frame.shows(endNs))
    .map((operation) => ({ x: frame.x(operation.endNs), y, operation }));

  const columns = new Set(points.map(({ x }) => Math.round(x)));
  for (const x of columns) space.taken.push(rectangleAt({ x, y }, 4));

  for (const outage of frame.within(outages)) {
    const [left, right] = frame.extent(outage);
    canvas.path(pill(left, right, y, 16), { fill: "bad", opacity: 0.1 });
    const text = outage.scope === "all" ? "none succeeds" : "partial outage";
    writeBetween(sheet, text, [left + 4, right], [y], { colour: "bad" });
  }
  drawMarks(canvas, points, 200);
  return points;
}

/** A cross marks the end of a dropped message. Crosses that are closer than this are drawn as one. */
const CROSS_WIDTH = 9;

/** Adds a note if crosses overlap, because the round's count would then seem to disagree with the crosses below it. */
function withOverlapNote(round: MessageRound, frame: Frame): MessageRound {
  const positions = round.countedEndsNs.map((ns) => frame.x(ns)).sort((a, b) => a - b);
  const hasOverlap = positions.slice(1).some((x, previous) => x - positions[previous]! < CROSS_WIDTH);
  return hasOverlap ? { ...round, text: `${round.text} (some overlap)` } : round;
}

/**
 * Places each round's bracket (`left` to `right`) and label (`half` to each side of `x`), in as few rows as they fit.
 * A round that would need too many rows is left out.
 */
export function placeRounds(canvas: Canvas, frame: Frame, mechanism: Mechanism) {
  const withNotes = roundsOf(mechanism).map((round) => withOverlapNote(round, frame));
  const rounds = frame.within(withNotes).map((round, index, visible) => {
    const [left, end] = frame.extent(round);
    const next = visible[index + 1];
    const halfWidth = canvas.widthOf(round.text, { isBold: true }) / 2 + 3;

    // A round's late replies may overlap the next round. If its label still fits, its bracket ends before that round,
    // so that both can share a row.
    const isOverlapped =
      next !== undefined && frame.x(next.untilNs) >= end && frame.x(next.fromNs) - left > 2 * halfWidth + 6;
    const right = isOverlapped ? Math.min(end, frame.x(next.fromNs) - 6) : end;

    const x = Math.max(frame.left + halfWidth, Math.min(frame.right - halfWidth, (left + right) / 2));
    return { ...round, left, right, x, half: halfWidth };
  });

  const rows = packed(rounds.map(({ left, right, x, half }) => [Math.min(left, x - half), Math.max(right, x + half)]));
  return rounds.map((round, index) => ({ ...round, row: rows[index]! })).filter(({ row }) => row < MOST_ROUND_ROWS);
}

export function drawRounds({ canvas, space }: LaneSheet, rounds: ReturnType<typeof placeRounds>, top: number): void {
  for (const { text, isMissing, left, right, x, half, row } of rounds) {
    const y = top + 8 + ROUND_HEIGHT * row;
    canvas.path(box(x - half, y - 7, x + half, 14), { fill: "panel" });
    if (space.take([{ x, y }], 2 * half - 1, LINE_HEIGHT)) {
      canvas.text(text, x, y, { colour: isMissing ? "fault" : "ink", isBold: true, anchor: "middle" });
    }
    canvas.path(`M${Math.round(left)} ${y + 12}v-3.5H${Math.round(right)}v3.5`, {
      stroke: isMissing ? "fault" : "ink-3",
    });
  }
}
