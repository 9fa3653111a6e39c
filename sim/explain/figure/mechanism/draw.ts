/**
 * Draws a sequence diagram of the messages, disk syncs and timers that led to one step of an explanation. That
 * selection is called a mechanism. Both the replay and saved figures use this drawing. From the top, it has: steps
 * and durations, operations, the names of the rounds, and a horizontal lane for each node or client.
 *
 * - The time axis is folded, which means that long waits are compressed (`folds.ts`).
 * - A round is a batch of requests of one type, with their replies.
 * - The path is the chain of messages that caused the step. A message with the role `round` is only context.
 * - A span is a period in which a node had one role or value. It is drawn as a bar on the node's lane.
 * - A fault's `look` has its label (`words`) and the lanes that it is drawn on (`at`).
 */
import { fitted, termColour, Canvas } from "../canvas.ts";
import { Frame, MARGIN } from "../frame.ts";
import { BARS, labelsOfSpan, laneOf, sharedLanes, withJoinedValues, type Lane } from "../lanes.ts";
import type { FigureFault, Period, RunFigure } from "../model.ts";
import { LabelSpace, pill } from "../shapes.ts";
import { documentOf, WIDTH } from "../document.ts";
import { brief, type SvgOptions } from "../svg.ts";
import { drawMessages, drawWaits, writeBetween, type LaneSheet } from "./arrows.ts";
import { FoldedAxis } from "./folds.ts";
import { drawFolds, drawOperations, drawRounds, drawStepsAndDurations, placeRounds, ROUND_HEIGHT } from "./header.ts";
import type { Mechanism, SyncWait } from "./model.ts";
import { mechanismText } from "./words.ts";

/** The height of the axis and the row of operations. */
export const HEADER_HEIGHT = 59;
/** The limits of a lane's height, in pixels. */
const LANE = { least: 15, most: 64 };
/** In a larger cluster, only the path's nodes have their own lanes. */
const MOST_LANES = 10;
/** A sync that would be narrower than this many pixels is not drawn. */
const LEAST_SYNC = 5;
const FAULT_TEXT = { colour: "fault", isBold: true } as const;

export interface MechanismArea {
  readonly left: number;
  readonly right: number;
  readonly height: number;
  /** The height that stays free below the row of operations. */
  readonly gap?: number;
  readonly nameOf?: (endpoint: string) => string;
}

/**
 * The lanes: the first client, the nodes, and then the other clients. A node is omitted if no node of its role
 * takes part and no visible fault affects it, such as the controllers when only brokers exchange messages. If there
 * are more endpoints than `maxLanes`, the least important ones share one lane.
 */
function lanesOf(figure: RunFigure, mechanism: Mechanism, range: Period, maxLanes: number): Lane[] {
  const { messages, timers, operations } = mechanism;
  const endsOf = (subset: Mechanism["messages"]): string[] => subset.flatMap(({ from, to }) => [from, to]);
  const clients = [
    ...new Set([...endsOf(messages), ...operations.map(({ client }) => client), ...timers.map(({ node }) => node)]),
  ].filter((name) => !figure.nodes.includes(name));
  // These endpoints are the first to get a separate lane.
  const mainEndpoints = [
    ...clients,
    ...timers.map(({ node }) => node),
    ...endsOf(messages.filter(({ role, from }) => role !== "round" || clients.includes(from))),
  ];

  const isInView = ({ fromNs, untilNs }: Period): boolean => fromNs <= range.untilNs && untilNs >= range.fromNs;
  const faulted = figure.faults.filter(isInView).flatMap(({ look }) => look?.at ?? []);
  const roleOf = (name: string): string | undefined => figure.roles?.[figure.nodes.indexOf(name)];
  const roles = new Set([...mainEndpoints, ...endsOf(messages)].filter((name) => !clients.includes(name)).map(roleOf));
  const nodes = figure.nodes.filter((node) => roles.size === 0 || roles.has(roleOf(node)) || faulted.includes(node));

  const endpoints = [...clients.slice(0, 1), ...nodes, ...clients.slice(1)];
  const laneCount = nodes.length > MOST_LANES ? Math.min(maxLanes, new Set(mainEndpoints).size + 1) : maxLanes;
  return sharedLanes(endpoints, mainEndpoints, laneCount).map((shared) => laneOf(figure, shared));
}

/** Draws at `canvas.y`, and moves that below the diagram. Returns the positions of the clickable elements. */
export function drawMechanism(canvas: Canvas, figure: RunFigure, mechanism: Mechanism, area: MechanismArea) {
  const { left, right, height, gap = 0, nameOf = String } = area;
  const top = canvas.y;
  const axis = new FoldedAxis(mechanism);
  const frame = new Frame([MARGIN, left, right], axis.range, {
    window: [0, 1],
    positionOf: (ns) => axis.shareOf(ns),
    tickText: String,
  });

  const rounds = placeRounds(canvas, frame, mechanism);
  const lanesTop = top + HEADER_HEIGHT + gap + 2 + ROUND_HEIGHT * new Set(rounds.map(({ row }) => row)).size;
  const room = top + height - lanesTop - 2;
  const lanes = lanesOf(figure, mechanism, axis.range, Math.floor(room / LANE.least));
  const laneHeight = Math.max(LANE.least, Math.min(LANE.most, Math.floor(room / lanes.length)));
  const yOf = (name: string): number =>
    Math.round(lanesTop + laneHeight * (0.5 + lanes.findIndex(({ nodes }) => nodes.includes(name))));
  const space = new LabelSpace({ left: left - 4, right: right + 4, top, bottom: top + height });
  const sheet = { canvas, frame, space, yOf, lane: laneHeight, bar: laneHeight < 26 ? 13 : 16 };

  drawFolds(sheet, axis, top, height);
  const steps = drawStepsAndDurations(sheet, axis, figure, top + 14);
  const points = drawOperations(sheet, figure, top + HEADER_HEIGHT - 11);
  drawRounds(sheet, rounds, top + HEADER_HEIGHT + gap);

  // A fault on every node is named once.
  const isEverywhere = ({ look }: FigureFault): boolean =>
    figure.nodes.length > 1 && figure.nodes.every((node) => look?.at.includes(node));
  const withLocalFaults = { ...figure, faults: figure.faults.filter((fault) => !isEverywhere(fault)) };
  for (const { look, fromNs, untilNs } of frame.within(figure.faults).filter(isEverywhere)) {
    writeBetween(
      sheet,
      `all nodes: ${look!.words}`,
      [frame.x(untilNs), frame.x(fromNs)],
      [lanesTop - 10, top + 14],
      FAULT_TEXT,
    );
  }

  const labelWriters = lanes.map((entry) => drawLane(sheet, withLocalFaults, { ...entry, label: nameOf(entry.label) }));
  const sharingNodes = lanes.find(({ nodes }) => nodes.length > 1)?.nodes ?? [];
  const isVisibleSync = ({ node, fromNs, untilNs }: SyncWait): boolean =>
    !sharingNodes.includes(node) && frame.x(untilNs) - frame.x(fromNs) >= LEAST_SYNC;
  const waits = drawWaits(sheet, { ...mechanism, syncs: frame.within(mechanism.syncs).filter(isVisibleSync) });
  const lines = [...drawMessages(sheet, mechanism), ...waits.lines];

  waits.writeLabels();
  for (const writeLabels of labelWriters) writeLabels();
  canvas.y = top + height;
  return { frame, steps, points, lines, lanes: lanes.map(({ nodes }) => ({ nodes, y: yOf(nodes[0]!) })) };
}

/** Draws a lane's name, faults and spans. Returns a function that writes the labels, which have to avoid the arrows. */
function drawLane(sheet: LaneSheet, figure: RunFigure, { nodes, spans, label }: Lane): () => void {
  const { canvas, frame, bar, lane: laneHeight } = sheet;
  const y = sheet.yOf(nodes[0]!);
  const isShared = nodes.length > 1;
  const isNode = !isShared && figure.nodes.includes(nodes[0]!);
  const faults = frame.within(figure.faults).filter(({ look }) => look?.at.some((name) => nodes.includes(name)));
  const labelledSpans = isShared ? [] : frame.within(spans).filter((span) => span.label !== "");

  canvas.text(fitted(label, frame.left - MARGIN - 8, 13), MARGIN, y, {
    size: 12,
    isBold: isNode,
    colour: isNode ? "ink" : "ink-2",
  });
  canvas.path(`M${frame.left} ${y}H${frame.right}`, { stroke: "line-2", width: isShared ? 5 : 1 });

  for (const fault of isShared ? [] : faults) {
    const outline = pill(...frame.extent(fault), y, Math.min(laneHeight, bar + 10), 6);
    canvas.path(outline, { fill: "fault", opacity: 0.08 });
    canvas.path(outline, { stroke: "fault", dash: [3, 4] });
  }

  // The spans in drawing order, which is the order of the types in `BARS`. A later one covers an earlier one.
  const layers = Object.keys(BARS).flatMap((type) =>
    withJoinedValues(frame, labelledSpans).filter((span) => span.type === type),
  );
  for (const span of layers) {
    const [from, to] = frame.extent(span);
    canvas.path(pill(from, to - 1, y, bar), { fill: "panel" });
    canvas.path(pill(from, to - 1, y, bar), {
      fill: BARS[span.type].colour ?? termColour(span.term ?? 1),
      opacity: /^(leads|suspect|dead)$/.test(span.type) ? 0.3 : 0.15,
    });
  }

  return () => {
    writeSpanLabels(sheet, layers, y);
    for (const { look, untilNs } of faults) {
      const countPrefix = isShared ? `${look!.at.filter((name) => nodes.includes(name)).length} of them ` : "";
      const onSeparateLane = laneHeight < 40 ? [y] : [y - bar - 4, y + bar + 4];
      const ys = isShared ? [y + 12] : onSeparateLane;
      writeBetween(sheet, countPrefix + look!.words, [frame.x(untilNs) - 3, frame.left], ys, FAULT_TEXT);
    }
  };
}

/** Writes the first of each span's alternative labels that fits. It must end before a later span covers the bar. */
function writeSpanLabels(sheet: LaneSheet, layers: Lane["spans"], y: number): void {
  const { frame } = sheet;
  for (const [index, span] of layers.entries()) {
    const [from, to] = frame.extent(span);
    const cover = layers
      .slice(index + 1)
      .find(({ fromNs, untilNs }) => frame.x(untilNs) > from + 1 && frame.x(fromNs) < to);
    const end = cover === undefined ? to : Math.max(from + 3, frame.x(cover.fromNs));
    const style = {
      isBold: ["leads", "stale", "suspect", "dead"].includes(span.type),
      colour: span.type === "stale" ? "stale" : "ink",
    } as const;

    for (const text of labelsOfSpan(span)) if (writeBetween(sheet, text, [from + 3, end], [y], style)) break;
  }
}

/** The mechanism as a complete SVG file, with its title. */
export function mechanismSvg(figure: RunFigure, mechanism: Mechanism, title: string, options: SvgOptions): string {
  const { width = WIDTH.usual, hasProse = true } = options;
  const lanes = lanesOf(figure, mechanism, new FoldedAxis(mechanism).range, Infinity);
  const left = MARGIN + Math.min(width / 3, Math.max(84, ...lanes.map(({ label }) => 8 * label.length + 10)));

  const canvas = new Canvas(false);
  canvas.y = MARGIN;
  canvas.paragraph(brief(title), MARGIN, width - 2 * MARGIN, { size: 13, isBold: true });
  if (hasProse) canvas.paragraph(mechanismText(mechanism), MARGIN, width - 2 * MARGIN, { colour: "ink-2" });
  canvas.y += 8;

  if (figure.operations.length > 0) {
    canvas.text("operations", MARGIN, canvas.y + HEADER_HEIGHT - 11, { colour: "ink-2" });
  }
  drawMechanism(canvas, figure, mechanism, { left, right: width - MARGIN, height: 100 + 44 * lanes.length });
  return documentOf(canvas, width, brief(title), [mechanismText(mechanism)]);
}
