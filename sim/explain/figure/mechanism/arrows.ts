/** A mechanism's messages, syncs and timer, over lanes that the caller has placed. */
import { formatDuration } from "../../../text/units.ts";
import type { Canvas, TextStyle } from "../canvas.ts";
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
/** With more messages, those off the path are faint, and have no ticks. */
const CROWDED = 40;
/** Up to this many, every loss is drawn. */
const FEW = 12;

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

/** Writes a text in the first free place between two edges, starting from `start`. */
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
  const at = space.take(
    xs.flatMap((x) => ys.map((y) => ({ x, y }))),
    width,
    LINE_HEIGHT,
  );
  if (at !== undefined) canvas.text(text, at.x, at.y, { ...style, anchor: "middle" });
  return at !== undefined;
}

/** A dropped message ends at its receiver's lane, and one that is still in flight stays in its sender's. */
function lineOf({ frame, yOf, bar, lane }: LaneSheet, message: CausalMessage): EventLine {
  const { fate, events, untilNs } = message;
  const [left, right] = frame.extent(message);
  const down = Math.sign(yOf(message.to) - yOf(message.from));
  const from = { x: left, y: yOf(message.from) + (down * bar) / 2 };
  if (fate === "inFlight" || !frame.shows(untilNs))
    return { from, to: { x: left + 4, y: from.y + (down || 1) * Math.max(6, 0.45 * (lane - bar)) }, events };
  const edge = fate === "dropped" ? Math.min(bar / 2 + 2, lane / 2 - 4) : bar / 2;
  return { from, to: { x: right, y: yOf(message.to) - down * edge }, events };
}

export function drawMessages(sheet: LaneSheet, mechanism: Mechanism): EventLine[] {
  const { canvas, space, frame } = sheet;
  const { messages, operations } = mechanism;
  const shown = messages
    .filter(({ fromNs }) => frame.shows(fromNs))
    .sort((a, b) => Number(a.role === "path") - Number(b.role === "path"));
  const lines = shown.map((message) => {
    const line = lineOf(sheet, message);
    const { from, to } = line;
    const isPath = message.role === "path" || message.role === "heard";
    const isLost = message.fate === "dropped" || message.role === "missing";
    const colour = isLost || isLong(message.slow) ? "fault" : isPath ? "ink" : "ink-3";
    const opacity =
      colour !== "ink-3" ? undefined : messages.length > CROWDED && message.from !== operations[0]?.client ? 0.35 : 0.8;
    // Ends that would touch are drawn once.
    if (isLost && message.absence !== "late" && space.take([to], 9, 7) === undefined && messages.length > FEW)
      return line;
    canvas.path(polyline(from, to), {
      stroke: colour,
      width: isLong(message.slow) ? 2.4 : isPath || message.absence === "late" ? 1.6 : 1,
      opacity,
      dash: message.replyTo === undefined || isLong(message.slow) ? undefined : [4, 4],
    });
    if (message.fate === "dropped" && frame.shows(message.untilNs))
      canvas.path(cross(to), { stroke: colour, width: 1.6 });
    else canvas.path(arrowhead(from, to), { fill: colour, opacity });
    space.lines.push([from, to]);
    return line;
  });
  for (const [at, message] of [...shown.entries()].reverse()) {
    if (isLong(message.slow)) writeOnArrow(sheet, message, lines[at]!);
    if (showsGrant(message, mechanism)) drawGrant(sheet, message, lines[at]!.from.x, mechanism);
  }
  return lines;
}

/** The votes of an election, including those that arrive after it is decided. */
function showsGrant({ grants, fate, events, role }: CausalMessage, mechanism: Mechanism): boolean {
  const { messages, event, isLostElection, operations } = mechanism;
  if (grants === undefined || fate !== "delivered") return false;
  if (isLostElection) return role !== "round";
  // An operation's later replies are no votes on the event.
  if (events[1] > event && operations.length > 0) return false;
  return messages.length <= CROWDED || role === "path";
}

/** On its sender's lane. A vote that the event did not count is grey. */
function drawGrant({ canvas, space, yOf }: LaneSheet, message: CausalMessage, x: number, mechanism: Mechanism): void {
  const { from, grants, events } = message;
  const isCounted = mechanism.isLostElection || events[1] <= mechanism.event;
  const colour = grants ? "good" : "bad";
  const spots = [9, 24, -9].map((dx) => ({ x: x + dx, y: yOf(from) }));
  const spot = spots.find((one) => space.take([one], 15, 11));
  if (spot === undefined) return;
  canvas.path(circle(spot, 7), { fill: "panel" });
  canvas.path(circle(spot, 7) + grantMark(spot, grants!), { stroke: isCounted ? colour : "ink-2", width: 1.3 });
}

function writeOnArrow({ canvas, space }: LaneSheet, { name, slow }: CausalMessage, { from, to }: EventLine): void {
  const style = { colour: "fault", isBold: true, anchor: "middle" } as const;
  const brief = `${name}, ${formatDuration(slow!.ns)}`;
  for (const text of slow!.isRetransmitted ? [`${brief} behind retransmissions`, brief] : [brief]) {
    const width = canvas.widthOf(text, style) + 8;
    const spots = [0.5, 0.35, 0.65].map((share) => along(from, to, share));
    const at = width < to.x - from.x || text === brief ? space.take(spots, width, LINE_HEIGHT + 2) : undefined;
    if (at === undefined) continue;
    canvas.path(pill(at.x - width / 2, at.x + width / 2, at.y, LINE_HEIGHT + 2), { fill: "panel" });
    return canvas.text(text, at.x, at.y, style);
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
  const inside = texts.find((text) => canvas.widthOf(text, style) + 2 <= right - left);
  if (isFree) canvas.path(pill(left, right, y, bar), { fill: "panel", stroke: style.colour ?? "ink-2", dash });
  if (isFree && inside !== undefined) canvas.text(inside, middle.x, y, { ...style, anchor: "middle" });
  const room = canvas.widthOf(texts.at(-1)!, style) + 8;
  return (): unknown =>
    isFree &&
    inside === undefined &&
    (writeBetween(sheet, texts.at(-1)!, [right + 1, right + room], [y], style) ||
      writeBetween(sheet, texts.at(-1)!, [left - 1, left - room], [y], style));
}

/** One that did not succeed is red, and dashed if its outcome is unknown. */
function drawOperation(sheet: LaneSheet, operation: CausalOperation) {
  const { sentNs, endNs, client, text, stale, fate } = operation;
  const isUnknown = fate === "timedOut" || fate === "inFlight";
  const hasFailed = isUnknown || fate === "failed";
  const texts = stale ? [`${text}, stale`] : [`${text} ${outcomeText(operation)}`, ...(hasFailed ? [] : [text])];
  const style = { colour: stale ? "stale" : hasFailed ? "bad" : "ink", isBold: true } as const;
  const extent = [sheet.frame.x(sentNs), sheet.frame.x(endNs)] as const;
  return drawBox(sheet, extent, sheet.yOf(client), texts, style, isUnknown ? [4, 3] : undefined);
}

/** An hourglass, after a dotted line for its wait. Returns a function that writes its name. */
function drawTimer(sheet: LaneSheet, timer: TimerWait, isNamed: boolean, lateNs: number | undefined): () => void {
  const { canvas, frame, space, bar, lane } = sheet;
  const [left, right] = frame.extent(timer);
  const at = { x: right - 6, y: sheet.yOf(timer.node) };
  const below = at.y + bar / 2 + (lateNs === undefined ? 0 : 4);
  const lateX = frame.x(timer.untilNs + (lateNs ?? 0));
  if (left < at.x - 6)
    canvas.path(polyline({ x: left, y: below }, { x: at.x - 6, y: below }), {
      stroke: "ink",
      width: 1.3,
      dash: [1, 4],
    });
  canvas.path(`M${xy(at)}m-4-6h8l-8 12h8z`, { fill: "panel", stroke: "ink", width: 1.3 });
  if (lateNs !== undefined) canvas.path(pill(right, lateX, below + 1, 6), { fill: "bad" });
  space.taken.push(rectangleAt(at, 10, 12));
  return () => {
    const ys = lane < 2 * bar ? [at.y] : lateNs === undefined ? [at.y - bar + 1, at.y + bar] : [below + 8];
    const wait = timer.untilNs - timer.fromNs;
    const text = `${timer.name} timer${lateNs === undefined ? "" : `, ${formatDuration(wait)}`}`;
    const style = { colour: "bad", isBold: true } as const;
    if (lateNs !== undefined)
      writeBetween(sheet, `${formatDuration(lateNs)} too late`, [lateX + 3, frame.right], ys, style);
    if (isNamed && !writeBetween(sheet, text, [at.x - 6, frame.left], ys))
      writeBetween(sheet, text, [frame.left, frame.right], [at.y - bar]);
  };
}

/** `writeLabels` comes after the arrows, which the labels avoid. */
export function drawWaits(sheet: LaneSheet, { syncs, timers, operations, cause }: Mechanism) {
  const { frame, yOf } = sheet;
  const timeout = cause?.type === "lateElection" ? cause.timeout : cause?.type === "timeout" ? cause : undefined;
  const writers = [
    ...operations.map((operation) => drawOperation(sheet, operation)),
    ...syncs.map((sync) =>
      drawBox(
        sheet,
        frame.extent(sync),
        yOf(sync.node),
        [`sync ${formatDuration(sync.untilNs - sync.fromNs)}`, "sync"],
        {
          colour: "ink-2",
        },
      ),
    ),
    ...timers.map((timer, at) => {
      const isNamed = timers.findIndex(({ name, node }) => name === timer.name && node === timer.node) === at;
      return drawTimer(sheet, timer, isNamed, at === 0 ? timeout?.missing?.lateNs : undefined);
    }),
  ];
  const lines = [...syncs, ...timers].map(({ fromNs, untilNs, node, event }): EventLine => ({
    from: { x: frame.x(fromNs), y: yOf(node) },
    to: { x: frame.x(untilNs), y: yOf(node) },
    events: [event, event],
  }));
  return { lines, writeLabels: (): void => writers.forEach((write) => write()) };
}
