/**
 * Draws a *spread*, which shows how one write travelled between the replicas (`model.ts`). The picture has a time axis,
 * a horizontal lane for each replica in order of arrival, and a legend (the *foot*). A lane's bar shows whether the
 * replica has the write, and arrows show the messages that brought it or were lost.
 *
 * - The *subject* is the replica that the picture is about.
 * - `defeat` is set if the write lost a conflict. The other write is the *winner*, even if both are kept as siblings.
 * - A lane's `changes` say what the replica was `holding` from each time on: this write (`own`), a `newer` value, or
 *   `none`.
 * - A *hint* is a write that a node stores for another node. A *fold* is a long wait that the axis compresses.
 *
 * Labels are placed in order of importance, and one that finds no free `space` is left out.
 */
import { groupBy } from "../../data/group-by.ts";
import { formatInstant } from "../../text/times.ts";
import { countOf, formatCount } from "../../text/units.ts";
import { box, Canvas, fitted, type Colour, type PathStyle, type TextStyle } from "../figure/canvas.ts";
import { Frame, MARGIN } from "../figure/frame.ts";
import { writeBetween, type EventLine, type LaneSheet } from "../figure/mechanism/arrows.ts";
import type { MechanismArea } from "../figure/mechanism/draw.ts";
import { FoldedAxis } from "../figure/mechanism/folds.ts";
import type { Mechanism } from "../figure/mechanism/model.ts";
import type { RunFigure } from "../figure/model.ts";
import { arrowhead, circle, cross, LabelSpace, pill, polyline, rectangleAt } from "../figure/shapes.ts";
import { documentOf, WIDTH } from "../figure/document.ts";
import { brief, type SvgOptions } from "../figure/svg.ts";
import { arrivalOf, endsWithout, firstCopyOf, isOverwritable, winnersMessages } from "./model.ts";
import type { Spread, SpreadLane, SpreadMessage } from "./model.ts";
import { fateText, lossOf, mainLost, spreadDetail, spreadTitle, subjectLane, writeText } from "./words.ts";

const AXIS_HEIGHT = 26;
/** The foot has a row for the messages, and one for the bars. */
const FOOT_HEIGHT = 38;
const FOOT_ROW = 16;
/** The limits of a lane's height, in pixels. */
const LANE = { least: 13, most: 72 };
/** If a lane has more similar messages than this, only an evenly spaced sample is drawn. */
const MOST_ALIKE = 8;
/** With at most this many lanes, each shows its values as text. */
const MOST_WITH_VALUES = 8;
/** The line styles that distinguish the types of message. */
const DASHES = [undefined, [4, 3], [1, 3]];
const FAULT_TEXT = { colour: "fault", isBold: true } as const;
const HINT_TEXT = { colour: "term-4", isBold: true } as const;
const WINNER_TEXT = { colour: "warn", isBold: true } as const;
const STALE_TEXT = { colour: "stale", isBold: true } as const;

/** What the drawing functions share. `lane` and `bar` are the heights of a lane and of its bar, in pixels. */
type Sheet = LaneSheet & { readonly spread: Spread };

/**
 * The lanes to draw: the first ones that fit. Some are always included: the subject, the nodes that sent to it, and the
 * other nodes that the text names.
 */
function lanesWithin(spread: Spread, maxLanes: number): SpreadLane[] {
  const subject = subjectLane(spread);
  const requiredNodes = [
    subject.node,
    arrivalOf(subject)?.message?.from,
    arrivalOf(subject)?.source?.from,
    mainLost(subject)[0]?.from,
  ];
  requiredNodes.push(spread.read?.responder, spread.defeat?.node, spread.defeat?.meeting?.node);
  requiredNodes.push(...(spread.catchUp?.others.slice(0, MOST_ALIKE).map(({ node }) => node) ?? []));

  const isRequired = ({ node }: SpreadLane): boolean => requiredNodes.includes(node);
  const others = spread.lanes.filter((lane) => !isRequired(lane));
  const kept = others.slice(0, Math.max(1, maxLanes - (spread.lanes.length - others.length)));
  return spread.lanes.filter((lane) => isRequired(lane) || kept.includes(lane));
}

/** Draws the axis, the lanes and the legend. Returns the positions of what a click in the viewer can select. */
export function drawSpread(canvas: Canvas, figure: RunFigure, mechanism: Mechanism, area: MechanismArea) {
  const spread = mechanism.spread!;
  const { left, right, height, nameOf = String } = area;
  const top = canvas.y;
  const axis = new FoldedAxis(mechanism);
  const positionOf = (ns: number): number => axis.shareOf(ns);
  const frame = new Frame([MARGIN, left, right], axis.range, { window: [0, 1], positionOf, tickText: String });

  const room = height - AXIS_HEIGHT - FOOT_HEIGHT;
  const lanes = lanesWithin(spread, Math.floor(room / LANE.least));
  const laneHeight = Math.max(LANE.least, Math.min(LANE.most, Math.floor(room / lanes.length)));
  const yOf = (name: string): number =>
    Math.round(top + AXIS_HEIGHT + laneHeight * (0.5 + lanes.findIndex(({ node }) => node === name)));
  const footY = top + AXIS_HEIGHT + laneHeight * lanes.length + (FOOT_HEIGHT - FOOT_ROW) / 2;
  const space = new LabelSpace({ left: MARGIN, right: right + 4, top, bottom: footY + FOOT_HEIGHT });
  const sheet = { canvas, frame, space, yOf, lane: laneHeight, bar: Math.min(16, laneHeight - 3), spread };

  drawTimes(sheet, axis, top, footY - (FOOT_HEIGHT - FOOT_ROW) / 2);
  for (const replica of lanes) {
    const style = { size: 12, isBold: replica.isReplica, colour: replica.isReplica ? "ink" : "ink-2" } as const;
    canvas.text(fitted(nameOf(replica.node), left - MARGIN - 8, 13), MARGIN, yOf(replica.node), style);
    drawBars(sheet, figure, replica);
  }

  const lines = drawArrows(sheet, lanes, footY);
  const hidden = spread.lanes.length - lanes.length;
  if (hidden > 0) writeBetween(sheet, `${countOf(hidden, "other")} not shown`, [MARGIN, right], [footY + FOOT_ROW]);
  for (const [text, colour] of barLegendOf(spread)) {
    writeLegendEntry(sheet, text, { stroke: colour, width: 9, opacity: 0.3 }, footY + FOOT_ROW);
  }
  for (const replica of lanes) writeLabels(sheet, figure, replica);

  canvas.y = top + height;
  return { frame, steps: [], points: [], lines, lanes: lanes.map(({ node }) => ({ nodes: [node], y: yOf(node) })) };
}

/** Round ticks if the axis is linear, and otherwise the times at which its folds begin and end. */
function drawTimes(sheet: Sheet, { segments, range }: FoldedAxis, top: number, bottom: number): void {
  const { canvas, frame, space } = sheet;
  const folds = segments.filter(({ kind }) => kind === "fold");
  canvas.y = top + 6;
  // For an early write, the range begins before time 0. Round ticks would be negative there.
  if (folds.length === 0 && range.fromNs >= 0) {
    return new Frame([MARGIN, frame.left, frame.right], range).drawAxis(canvas);
  }

  for (const fold of folds) {
    const [left, right] = frame.extent(fold);
    canvas.path(box(left, top + 20, right, bottom - top - 20), { fill: "ink", opacity: 0.03 });
    // A zigzag line marks the fold.
    canvas.path(`M${Math.round(left)} ${top + 23}${"l3-3l3 3".repeat((right - left) / 6)}`, { stroke: "line-2" });
  }

  for (const [previous, { fromNs }] of segments.slice(1).entries()) {
    const text = formatInstant(fromNs);
    if (previous > 0 && text === formatInstant(segments[previous]!.fromNs)) continue;

    const spot = { x: frame.x(fromNs), y: top + 10 };
    if (space.take([spot], canvas.widthOf(text) + 8, 12) === undefined) continue;
    canvas.text(text, spot.x, spot.y, { colour: "ink-2", anchor: "middle" });
    canvas.path(`M${Math.round(spot.x)} ${top + 17}v7`, { stroke: "ink-3" });
  }
}

const faultsOn = ({ frame }: Sheet, { faults }: RunFigure, { node }: SpreadLane) =>
  frame.within(faults).filter(({ look }) => look?.at.includes(node));

/** When the first replica stored the write. Before that time, no replica is shown as lacking it. */
function firstStoredNs({ lanes, fromNs }: Spread): number {
  const timesNs = lanes.flatMap((lane) => firstCopyOf(lane)?.timeNs ?? []);
  return timesNs.length === 0 ? fromNs : Math.min(...timesNs);
}

/** The colours of the bars, with their meanings. */
function barLegendOf({ write, defeat, lanes }: Spread): [text: string, colour: Colour][] {
  const thisWrite = writeText(write);
  if (defeat === undefined) {
    const mayBeNewer = isOverwritable(write) && lanes.some(({ values }) => values.length > 1);
    return [
      [`has ${thisWrite}${mayBeNewer ? " or newer" : ""}`, "accent"],
      ["lacks it", "stale"],
    ];
  }

  if (!defeat.areSiblings) {
    // A loser that no replica stored has no bar.
    const isStored = lanes.some((lane) => firstCopyOf(lane) !== undefined);
    const others = `, or another value that beats ${thisWrite}`;
    return [
      ...(isStored ? [[`${thisWrite} (loses)`, "accent"] satisfies [string, Colour]] : []),
      [`${writeText(defeat.winner)} (wins)${write.name === "write" ? others : ""}`, "warn"],
      ["neither", "stale"],
    ];
  }

  return [
    [thisWrite, "accent"],
    [writeText(defeat.winner), "warn"],
    ["has seen both", "good"],
    ["neither", "stale"],
  ];
}

/** Draws a replica's bars, in the colours that `barLegendOf` explains, and outlines its faults. */
function drawBars(sheet: Sheet, figure: RunFigure, replica: SpreadLane): void {
  const { canvas, frame, bar, lane: laneHeight, spread } = sheet;
  const y = sheet.yOf(replica.node);
  const fill = (fromNs: number, untilNs: number, colour: Colour, opacity: number): void => {
    const [left, right] = frame.extent({ fromNs, untilNs });
    if (right - left < 1) return;
    canvas.path(pill(left, right, y, bar), { fill: "panel" });
    canvas.path(pill(left, right, y, bar), { fill: colour, opacity });
  };

  canvas.path(`M${frame.left} ${y}H${frame.right}`, { stroke: "line-2" });
  if (replica.values.length > 0) fill(replica.values[0]!.timeNs, Infinity, "ink", 0.07);
  for (const [index, { timeNs, holding }] of replica.changes.entries()) {
    const untilNs = replica.changes[index + 1]?.timeNs ?? Infinity;
    if (holding !== "none") {
      const hasWinner = holding === "newer" && spread.defeat;
      fill(timeNs, untilNs, hasWinner ? "warn" : "accent", 0.2);
    } else if (replica.isReplica) {
      const lacksFromNs = Math.max(index === 0 ? 0 : timeNs, firstStoredNs(spread));
      fill(lacksFromNs, untilNs, "stale", 0.18);
    }
  }

  // In a set or a flag, the winner does not replace this write, so `changes` never shows "newer". Its bar is added
  // here.
  const winnerStore = spread.defeat?.stores.find(({ node }) => node === replica.node);
  const isOverwritten = replica.changes.some(({ holding }) => holding === "newer");
  if (winnerStore !== undefined && !isOverwritten) {
    const untilNs = spread.defeat!.areSiblings ? (firstCopyOf(replica)?.timeNs ?? Infinity) : Infinity;
    if (winnerStore.timeNs < untilNs) fill(winnerStore.timeNs, untilNs, "warn", 0.2);
    if (untilNs < Infinity) fill(Math.max(winnerStore.timeNs, untilNs), Infinity, "good", 0.2);
  }

  // `changes` begins only when this write began. If the replica had the winner before that, extend its bar back.
  const first = replica.changes[0]!;
  const precedesLoser = winnerStore !== undefined && first.holding === "newer" && winnerStore.timeNs < first.timeNs;
  if (precedesLoser) fill(winnerStore.timeNs, first.timeNs, "warn", 0.2);

  if (!replica.isReplica) for (const { fromNs, untilNs } of replica.hints) fill(fromNs, untilNs, "term-4", 0.25);

  // A notch marks each change of the value.
  const notches = new Set(
    replica.values.filter(({ timeNs }) => frame.shows(timeNs)).map(({ timeNs }) => Math.round(frame.x(timeNs))),
  );
  canvas.path([...notches].map((x) => `M${x} ${y - bar / 2}v${bar}`).join(""), { stroke: "panel", width: 1.5 });

  for (const period of faultsOn(sheet, figure, replica)) {
    canvas.path(pill(...frame.extent(period), y, Math.min(laneHeight - 1, bar + 8), 6), {
      stroke: "fault",
      dash: [3, 4],
    });
  }
}

/** A message that did not arrive in time ends in a cross. */
function drawArrow({ canvas, frame, space, yOf, bar }: Sheet, message: SpreadMessage, style: PathStyle): EventLine {
  const [left, right] = frame.extent(message);
  const direction = Math.sign(yOf(message.to) - yOf(message.from));
  const from = { x: left, y: yOf(message.from) };
  const to = { x: right, y: yOf(message.to) - (direction * bar) / 2 };
  const head = { fill: style.stroke! };
  canvas.path(polyline(from, to), style);
  canvas.path(circle(from, 2.2), head);
  if (message.fate === undefined) canvas.path(arrowhead(from, to), head);
  else canvas.path(cross(to, 4), { stroke: "fault", width: 2 });
  // Labels avoid the lines in `space.lines`. A faint line is left out, so that it does not displace a label.
  if (style.opacity === undefined) space.lines.push([from, to]);
  space.taken.push(rectangleAt(from, 6));
  return { from, to, events: message.events };
}

/** At most `MOST_ALIKE` of the messages, evenly spaced. */
const thinned = (messages: readonly SpreadMessage[]): SpreadMessage[] =>
  messages.filter((_, index) => index % Math.ceil(messages.length / MOST_ALIKE) === 0);

/** Draws the messages, and their legend: the subject's lost messages, and then each type of line. */
function drawArrows(sheet: Sheet, lanes: readonly SpreadLane[], footY: number): EventLine[] {
  const { spread } = sheet;
  const subject = subjectLane(spread);
  const hasLane = (name: string): boolean => lanes.some(({ node }) => node === name);
  const draw = (messages: readonly SpreadMessage[], styleOf: (message: SpreadMessage) => PathStyle): EventLine[] =>
    messages
      .filter(({ from, to }) => from !== to && hasLane(from) && hasLane(to))
      .map((message) => drawArrow(sheet, message, styleOf(message)));

  // The messages that carried this write to a replica.
  const carriers = lanes.flatMap(({ changes, unapplied }) => [
    unapplied,
    ...changes.flatMap(({ source, message }) => [source, message]),
  ]);
  const { defeat } = spread;
  const ofWinner = defeat ? winnersMessages(defeat) : [];
  const candidates = [...carriers, ...(defeat?.ignored ?? []), ...ofWinner].filter((message) => message !== undefined);
  // A message that carries both writes is drawn once, as the winner's.
  const delivered = [...new Map(candidates.map((message) => [message.events[0], message])).values()];

  const names = [...new Set(delivered.map(({ name }) => name))];
  const dashOf = (name: string) => DASHES[Math.min(names.indexOf(name), DASHES.length - 1)];
  const isEmphasized = (message: SpreadMessage): boolean => message.to === subject.node || lanes.length <= 3;
  const colourOf = (message: SpreadMessage): Colour => {
    if (defeat !== undefined) return ofWinner.includes(message) ? "warn" : "accent";
    return isEmphasized(message) ? "ink" : "ink-3";
  };

  // Of the other lanes' lost messages, only the first is drawn.
  const lost = lanes.flatMap((replica) => thinned(replica.lost).slice(0, replica === subject ? undefined : 1));
  const lines = [
    ...draw(thinned(spread.overtaking), ({ name }) => ({ stroke: "ink-3", opacity: 0.6, dash: dashOf(name) })),
    ...draw(lost, () => ({ stroke: "fault", width: lost.length > 3 ? 1 : 1.8 })),
    ...draw(spread.read?.responses ?? [], () => ({ stroke: "stale", width: 1.4 })),
    ...draw(delivered, (message) => ({
      stroke: colourOf(message),
      width: isEmphasized(message) || defeat ? 1.8 : 1,
      dash: dashOf(message.name),
    })),
  ];

  const losses = [...groupBy(subject.lost, lossOf).values()].sort((a, b) => b.length - a.length);
  const drawn = lost.filter(({ from }) => hasLane(from));
  for (const alike of losses) writeLost(sheet, alike, alike.filter((message) => drawn.includes(message)).length, footY);
  const response = spread.read?.responses[0];
  if (response !== undefined) {
    writeLegendEntry(sheet, `${response.name} for the read`, { stroke: "stale", width: 1.4 }, footY);
  }
  for (const name of names) writeLegendEntry(sheet, name, { stroke: "ink-2", dash: dashOf(name) }, footY);
  return lines;
}

/** A sample of a line with its meaning, at the first free place of the foot. */
function writeLegendEntry({ canvas, frame, space }: Sheet, text: string, style: PathStyle, y: number): void {
  const width = canvas.widthOf(text) + 44;
  const places = Array.from({ length: (frame.right - MARGIN) / 8 }, (_, at) => ({ x: frame.left + 8 * at, y }));
  const withinFrame = places.filter(({ x }) => x - width / 2 >= frame.left - 8);
  const spot = space.take(withinFrame, width, 12);
  if (spot === undefined) return;

  canvas.path(`M${Math.round(spot.x - width / 2 + 8)} ${y}h${style.opacity === undefined ? 22 : 17}`, style);
  canvas.text(text, spot.x - width / 2 + 35, y, { colour: "ink-2" });
}

/** The legend entry for lost messages of one type and fate. It uses the first of its texts that fits. */
function writeLost(sheet: Sheet, alike: readonly SpreadMessage[], drawnCount: number, y: number): void {
  const first = alike[0]!;
  const { canvas, frame } = sheet;
  const atLeast = subjectLane(sheet.spread).areCarriers ? "at least " : "";
  const names =
    alike.length > 1 ? [`${atLeast}${formatCount(alike.length)} × ${first.name}`] : [first.text, first.name];
  const drawnNote = drawnCount < alike.length ? ` (${formatCount(drawnCount)} drawn)` : "";
  for (const text of names.map((name) => `${name} ${fateText(first)}${drawnNote}`)) {
    const width = canvas.widthOf(text, FAULT_TEXT) + 4;
    const start = Math.max(MARGIN, Math.min(frame.right - width, frame.x(first.untilNs) - width / 2));
    if (writeBetween(sheet, text, [start, frame.right], [y], FAULT_TEXT)) return;
  }
}

/** The y positions to try for a label: above or below the bar if its lane has room, and otherwise on the bar. */
const besideBar = ({ lane: laneHeight, bar }: Sheet, y: number): number[] =>
  laneHeight >= 2 * bar + 8 ? [y - bar - 3, y + bar + 3] : [y];

/** Labels a replica's outcome, such as "stale read" or "ends without it". It comes first, so that it finds room. */
function writeOutcome(sheet: Sheet, replica: SpreadLane): void {
  const { canvas, frame, spread, space } = sheet;
  const { query } = spread;
  const y = sheet.yOf(replica.node);
  const beside = besideBar(sheet, y);
  const isSubject = replica.node === spread.subject;
  const arrival = arrivalOf(replica);
  const writeNear = (timeNs: number, text: string, style: TextStyle): void => {
    const x = frame.x(timeNs);
    const fitsOnRight = writeBetween(sheet, text, [x + 4, frame.right], beside, style);
    if (!fitsOnRight) writeBetween(sheet, text, [x - 4, frame.left], beside, style);
  };

  if (replica.node === spread.read?.responder) {
    const spot = { x: frame.x(spread.read.repliedNs), y };
    canvas.path(circle(spot, 4), { fill: "stale" });
    space.taken.push(rectangleAt(spot, 9));
    writeBetween(sheet, "stale read", [spot.x - 4, frame.left], beside, STALE_TEXT);
  }

  if (replica.isReplica && endsWithout(replica)) {
    writeBetween(sheet, "ends without it", [frame.right - 3, frame.left], beside, STALE_TEXT);
  } else if (isSubject && arrival?.source !== undefined && spread.defeat === undefined) {
    const isLast = query.type === "write" && arrival.holding === "own";
    writeNear(arrival.timeNs, `${isLast ? "last, " : ""}from ${arrival.source.from}`, { isBold: true });
  }

  const { meeting, areSiblings } = spread.defeat ?? {};
  if (meeting?.node !== replica.node) return;
  const label = areSiblings ? "siblings" : "the winner";
  const text = meeting.source === undefined ? label : `${label}, from ${meeting.source.from}`;
  writeNear(meeting.timeNs, text, WINNER_TEXT);
}

/** Writes each value within the period in which the replica has it, or leaves it out if it does not fit. */
function writeValues(sheet: Sheet, { node, values, changes }: SpreadLane): void {
  const { frame, spread } = sheet;
  const y = sheet.yOf(node);
  let hasNamedKey = false;

  for (const [index, { timeNs, text }] of values.entries()) {
    const untilNs = values[index + 1]?.timeNs ?? Infinity;
    if (!frame.shows(timeNs, untilNs)) continue;
    const [left, right] = frame.extent({ fromNs: timeNs, untilNs });
    if (text === undefined) continue;

    const isWrite = changes.some((change) => change.timeNs === timeNs && change.holding === "own");
    const style = { isBold: isWrite, colour: isWrite ? "ink" : "ink-2" } as const;
    const write = (label: string): boolean => writeBetween(sheet, label, [left + 1, right], [y], style);
    // The key is named once in each lane, and again at the write itself.
    const isNamed: boolean = (!hasNamedKey || isWrite) && write(`${spread.write.key} = ${text}`);
    if (isNamed) hasNamedKey = true;
    else write(text);
  }
}

function writeLabels(sheet: Sheet, figure: RunFigure, replica: SpreadLane): void {
  const { frame, spread } = sheet;
  const y = sheet.yOf(replica.node);
  const beside = besideBar(sheet, y);
  writeOutcome(sheet, replica);
  // In a large cluster, only the first lane and the subject have values.
  if (spread.lanes.length <= MOST_WITH_VALUES || replica === spread.lanes[0] || replica.node === spread.subject) {
    writeValues(sheet, replica);
  }
  for (const hint of replica.hints) {
    writeBetween(sheet, "hint", [frame.x(hint.fromNs) + 3, frame.x(hint.untilNs)], [y, ...beside], HINT_TEXT);
  }
  for (const { look, fromNs, untilNs } of faultsOn(sheet, figure, replica)) {
    writeBetween(sheet, look!.words, [frame.x(untilNs) - 3, frame.x(fromNs)], beside, FAULT_TEXT);
  }
}

/** A file with the title, the sentences and the drawing. */
export function spreadSvg(figure: RunFigure, mechanism: Mechanism, options: SvgOptions): string {
  const { width = WIDTH.usual, hasProse = true } = options;
  const spread = mechanism.spread!;
  const canvas = new Canvas(false);
  canvas.y = MARGIN;
  appendSpread(canvas, figure, mechanism, { width, hasProse });
  return documentOf(canvas, width, brief(spreadTitle(spread)), [spreadDetail(spread)]);
}

/** Draws the title, the sentences and the drawing below what a canvas has so far. */
export function appendSpread(canvas: Canvas, figure: RunFigure, mechanism: Mechanism, options: SvgOptions): void {
  const { width = WIDTH.usual, hasProse = true } = options;
  const spread = mechanism.spread!;
  const { lanes } = spread;
  canvas.paragraph(brief(spreadTitle(spread)), MARGIN, width - 2 * MARGIN, { size: 13, isBold: true });
  if (hasProse) canvas.paragraph(spreadDetail(spread), MARGIN, width - 2 * MARGIN, { colour: "ink-2" });
  canvas.y += 6;
  const left = MARGIN + Math.min(width / 3, Math.max(...lanes.map(({ node }) => 8 * node.length + 16)));
  const height = AXIS_HEIGHT + FOOT_HEIGHT + Math.min(600, lanes.length * (lanes.length > 5 ? 20 : 48));
  drawSpread(canvas, figure, mechanism, { left, right: width - MARGIN, height });
  canvas.y += 10;
}
