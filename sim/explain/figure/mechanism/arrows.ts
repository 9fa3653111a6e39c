/**
 * Draws a mechanism's messages as arrows, its operations and syncs as boxes, and its timers as hourglasses, over lanes
 * that the caller has placed. Labels must avoid the arrows, so the functions that draw a box or a timer return a
 * function that writes its label afterwards.
 *
 * A mechanism is the messages, syncs and timers that led to one event, drawn as a sequence diagram with time from left
 * to right. A message has:
 *
 * - `role`, why it is shown: `path` if it is in the chain of causes, `heard` if it set the timer that fired, `missing`
 *   if it was awaited and did not arrive in time, and `round` if it is only context;
 * - `fate`, what became of it: `delivered`, `dropped` or `inFlight`;
 * - `absence`, why a missing one had not arrived when the wait ended, such as `late` if it was still in flight;
 * - `events`, the ids of its send and its end.
 */
import { formatDuration } from "../../../text/units.ts";
import type { Canvas, Colour, TextStyle } from "../canvas.ts";
import type { Frame } from "../frame.ts";
import {
  along,
  arrowhead,
  circle,
  cross,
  grantMark,
  pill,
  polyline,
  rectangleAt,
  xy,
  type LabelSpace,
  type Spot,
} from "../shapes.ts";
import type { CausalMessage, CausalOperation, Mechanism, TimerWait } from "./model.ts";
import { isLong, outcomeText } from "./words.ts";

export const LINE_HEIGHT = 13;
/** With more messages than this, those off the path are faint, and their votes are not marked. */
const CROWDED = 40;
/** Up to this many, every loss is drawn. */
const FEW = 12;

/** What drawing on the lanes needs. `space` tracks the places that labels and marks have taken. */
export interface LaneSheet {
  readonly canvas: Canvas;
  readonly frame: Frame;
  readonly space: LabelSpace;
  /** The height of a lane, and of the bar in it. */
  readonly lane: number;
  readonly bar: number;
  yOf(endpoint: string): number;
}

/** A line that a click can select, with the event at each end. */
export interface EventLine {
  readonly from: Spot;
  readonly to: Spot;
  readonly events: readonly [number, number];
}

/** Writes a text in the first free place between two edges, searching from `start`. Returns whether it found one. */
export function writeBetween(
  { canvas, space }: LaneSheet,
  text: string,
  [start, end]: readonly [number, number],
  ys: readonly number[],
  style: TextStyle = {},
): boolean {
  const width = canvas.widthOf(text, style) + 4;
  const length = Math.max(0, Math.floor((Math.abs(end - start) - width) / 8) + 1);
  const xs = Array.from({ length }, (_, at) => start + Math.sign(end - start) * (width / 2 + 8 * at));

  const spot = space.take(
    xs.flatMap((x) => ys.map((y) => ({ x, y }))),
    width,
    LINE_HEIGHT,
  );
  if (spot !== undefined) canvas.text(text, spot.x, spot.y, { ...style, anchor: "middle" });
  return spot !== undefined;
}

/** A dropped message ends at its receiver's lane, and one that is still in flight stays in its sender's. */
function lineOf({ frame, yOf, bar, lane }: LaneSheet, message: CausalMessage): EventLine {
  const { fate, events, untilNs } = message;
  const [left, right] = frame.extent(message);
  const direction = Math.sign(yOf(message.to) - yOf(message.from));
  const from = { x: left, y: yOf(message.from) + (direction * bar) / 2 };

  if (fate === "inFlight" || !frame.shows(untilNs)) {
    const stubHeight = Math.max(6, 0.45 * (lane - bar));
    return { from, to: { x: left + 4, y: from.y + (direction || 1) * stubHeight }, events };
  }

  const edge = fate === "dropped" ? Math.min(bar / 2 + 2, lane / 2 - 4) : bar / 2;
  return { from, to: { x: right, y: yOf(message.to) - direction * edge }, events };
}

/** Returns the lines that a click can select. */
export function drawMessages(sheet: LaneSheet, mechanism: Mechanism): EventLine[] {
  // The path is drawn last, so that it is on top.
  const shown = mechanism.messages
    .filter(({ fromNs }) => sheet.frame.shows(fromNs))
    .sort((a, b) => Number(a.role === "path") - Number(b.role === "path"));
  const lines = shown.map((message) => lineOf(sheet, message));
  shown.forEach((message, index) => drawArrow(sheet, message, lines[index]!, mechanism));

  // In reverse, so that the path's labels get their places first.
  for (const [index, message] of [...shown.entries()].reverse()) {
    // `slow` describes a message's unusual delay, and `grants` whether a reply grants a request such as a vote.
    if (isLong(message.slow)) writeOnArrow(sheet, message, lines[index]!);
    if (showsGrant(message, mechanism)) drawGrant(sheet, message, lines[index]!.from.x, mechanism);
  }
  return lines;
}

/** Lost and slow messages have the fault's colour, the path is dark, and the rest is faint. A reply is dashed. */
function drawArrow(
  { canvas, space, frame }: LaneSheet,
  message: CausalMessage,
  { from, to }: EventLine,
  { messages, operations }: Mechanism,
): void {
  const isOnPath = message.role === "path" || message.role === "heard";
  const isLost = message.fate === "dropped" || message.role === "missing";
  const isLate = message.absence === "late";
  const isSlow = isLong(message.slow);

  // Among many messages, losses whose ends would touch are drawn once.
  if (isLost && !isLate) {
    const isEndFree = space.take([to], 9, 7) !== undefined;
    if (!isEndFree && messages.length > FEW) return;
  }

  let colour: Colour = "ink-3";
  let opacity: number | undefined;
  if (isLost || isSlow) colour = "fault";
  else if (isOnPath) colour = "ink";
  else opacity = messages.length > CROWDED && message.from !== operations[0]?.client ? 0.35 : 0.8;

  const usualWidth = isOnPath || isLate ? 1.6 : 1;
  const dash = message.replyTo === undefined || isSlow ? undefined : [4, 4];
  canvas.path(polyline(from, to), { stroke: colour, width: isSlow ? 2.4 : usualWidth, opacity, dash });

  if (message.fate === "dropped" && frame.shows(message.untilNs)) {
    canvas.path(cross(to), { stroke: colour, width: 1.6 });
  } else canvas.path(arrowhead(from, to), { fill: colour, opacity });
  space.lines.push([from, to]);
}

/** Whether a reply is marked as granted or denied. That includes votes that arrive after an election is decided. */
function showsGrant({ grants, fate, events, role }: CausalMessage, mechanism: Mechanism): boolean {
  const { messages, event, isLostElection, operations } = mechanism;
  if (grants === undefined || fate !== "delivered") return false;
  if (isLostElection) return role !== "round";
  // If the figure is about operations, a reply that arrived after the explained event had no part in it.
  if (events[1] > event && operations.length > 0) return false;
  return messages.length <= CROWDED || role === "path";
}

/** Draws a vote's mark on its sender's lane. A vote that the event did not count is grey. */
function drawGrant({ canvas, space, yOf }: LaneSheet, message: CausalMessage, x: number, mechanism: Mechanism): void {
  const { from, grants, events } = message;
  const isCounted = mechanism.isLostElection || events[1] <= mechanism.event;
  const colour = grants ? "good" : "bad";
  const spots = [9, 24, -9].map((dx) => ({ x: x + dx, y: yOf(from) }));
  const spot = spots.find((candidate) => space.take([candidate], 15, 11));
  if (spot === undefined) return;

  canvas.path(circle(spot, 7), { fill: "panel" });
  canvas.path(circle(spot, 7) + grantMark(spot, grants!), { stroke: isCounted ? colour : "ink-2", width: 1.3 });
}

/** Writes a slow message's name and duration on its arrow. The longer text is used only if the arrow is wide enough. */
function writeOnArrow({ canvas, space }: LaneSheet, { name, slow }: CausalMessage, { from, to }: EventLine): void {
  const style = { colour: "fault", isBold: true, anchor: "middle" } as const;
  const shortText = `${name}, ${formatDuration(slow!.ns)}`;
  for (const text of slow!.isRetransmitted ? [`${shortText} behind retransmissions`, shortText] : [shortText]) {
    const width = canvas.widthOf(text, style) + 8;
    const spots = [0.5, 0.35, 0.65].map((share) => along(from, to, share));
    const spot = width < to.x - from.x || text === shortText ? space.take(spots, width, LINE_HEIGHT + 2) : undefined;
    if (spot === undefined) continue;

    canvas.path(pill(spot.x - width / 2, spot.x + width / 2, spot.y, LINE_HEIGHT + 2), { fill: "panel" });
    return canvas.text(text, spot.x, spot.y, style);
  }
}

/** A box on a lane, with the first of its texts that fits inside, or else the last one beside it. */
function drawBox(
  sheet: LaneSheet,
  [left, right]: readonly [number, number],
  y: number,
  texts: string[],
  style: TextStyle,
  dash?: readonly number[],
) {
  const { canvas, space, bar } = sheet;
  const middle = { x: (left + right) / 2, y };
  const isFree = space.take([middle], Math.max(1, right - left - 1), bar - 2) !== undefined;
  const innerText = texts.find((text) => canvas.widthOf(text, style) + 2 <= right - left);

  if (isFree) canvas.path(pill(left, right, y, bar), { fill: "panel", stroke: style.colour ?? "ink-2", dash });
  if (isFree && innerText !== undefined) canvas.text(innerText, middle.x, y, { ...style, anchor: "middle" });

  return (): void => {
    if (!isFree || innerText !== undefined) return;

    const text = texts.at(-1)!;
    const room = canvas.widthOf(text, style) + 8;
    const fitsOnRight = writeBetween(sheet, text, [right + 1, right + room], [y], style);
    if (!fitsOnRight) writeBetween(sheet, text, [left - 1, left - room], [y], style);
  };
}

/** An operation that did not succeed is red, and dashed if its outcome is unknown. */
function drawOperation(sheet: LaneSheet, operation: CausalOperation) {
  const { sentNs, endNs, client, text, stale, fate } = operation;
  const isUnknown = fate === "timedOut" || fate === "inFlight";
  const hasFailed = isUnknown || fate === "failed";
  const texts = stale ? [`${text}, stale`] : [`${text} ${outcomeText(operation)}`, ...(hasFailed ? [] : [text])];
  const outcomeColour = hasFailed ? "bad" : "ink";
  const style = { colour: stale ? "stale" : outcomeColour, isBold: true } as const;
  const extent = [sheet.frame.x(sentNs), sheet.frame.x(endNs)] as const;
  return drawBox(sheet, extent, sheet.yOf(client), texts, style, isUnknown ? [4, 3] : undefined);
}

/**
 * Draws a timer as a dotted line while it waits, and an hourglass where it fires. If the awaited message arrived
 * `lateNs` after that, a red bar shows the delay. Returns a function that writes the labels: the delay, and the timer's
 * name if `isNamed`.
 */
function drawTimer(sheet: LaneSheet, timer: TimerWait, isNamed: boolean, lateNs: number | undefined): () => void {
  const { canvas, frame, space, bar, lane } = sheet;
  const [left, right] = frame.extent(timer);
  const hourglass = { x: right - 6, y: sheet.yOf(timer.node) };
  const waitY = hourglass.y + bar / 2 + (lateNs === undefined ? 0 : 4);
  const lateX = frame.x(timer.untilNs + (lateNs ?? 0));

  if (left < hourglass.x - 6) {
    canvas.path(polyline({ x: left, y: waitY }, { x: hourglass.x - 6, y: waitY }), {
      stroke: "ink",
      width: 1.3,
      dash: [1, 4],
    });
  }
  canvas.path(`M${xy(hourglass)}m-4-6h8l-8 12h8z`, { fill: "panel", stroke: "ink", width: 1.3 });
  if (lateNs !== undefined) canvas.path(pill(right, lateX, waitY + 1, 6), { fill: "bad" });
  space.taken.push(rectangleAt(hourglass, 10, 12));

  return () => {
    const besideLane = lateNs === undefined ? [hourglass.y - bar + 1, hourglass.y + bar] : [waitY + 8];
    const ys = lane < 2 * bar ? [hourglass.y] : besideLane;
    const wait = timer.untilNs - timer.fromNs;
    const text = `${timer.name} timer${lateNs === undefined ? "" : `, ${formatDuration(wait)}`}`;
    const style = { colour: "bad", isBold: true } as const;

    if (lateNs !== undefined) {
      writeBetween(sheet, `${formatDuration(lateNs)} too late`, [lateX + 3, frame.right], ys, style);
    }
    if (isNamed && !writeBetween(sheet, text, [hourglass.x - 6, frame.left], ys)) {
      writeBetween(sheet, text, [frame.left, frame.right], [hourglass.y - bar]);
    }
  };
}

/** Draws the operations, syncs and timers. Call `writeLabels` after drawing the arrows, which the labels avoid. */
export function drawWaits(sheet: LaneSheet, { syncs, timers, operations, cause }: Mechanism) {
  const { frame, yOf } = sheet;
  const directTimeout = cause?.type === "timeout" ? cause : undefined;
  const timeout = cause?.type === "lateElection" ? cause.timeout : directTimeout;
  const lateNs = timeout?.missing?.lateNs;

  const writers = [
    ...operations.map((operation) => drawOperation(sheet, operation)),
    ...syncs.map((sync) => {
      const texts = [`sync ${formatDuration(sync.untilNs - sync.fromNs)}`, "sync"];
      return drawBox(sheet, frame.extent(sync), yOf(sync.node), texts, { colour: "ink-2" });
    }),
    ...timers.map((timer, index) => {
      const isFirstOfItsName =
        timers.findIndex(({ name, node }) => name === timer.name && node === timer.node) === index;
      return drawTimer(sheet, timer, isFirstOfItsName, index === 0 ? lateNs : undefined);
    }),
  ];

  const lines = [...syncs, ...timers].map(({ fromNs, untilNs, node, event }): EventLine => ({
    from: { x: frame.x(fromNs), y: yOf(node) },
    to: { x: frame.x(untilNs), y: yOf(node) },
    events: [event, event],
  }));
  return { lines, writeLabels: (): void => writers.forEach((write) => write()) };
}
