/** A lane for each node that matters: when it led or was down, how far it was behind, and its steps. */
import { countOf } from "../../text/units.ts";
import { lagText } from "../impact.ts";
import { BOLD, fitted, LabelLine, textWidth, type Canvas } from "./canvas.ts";
import { MARGIN, type Frame } from "./frame.ts";
import type { RoleSpan, RunFigure } from "./model.ts";

const MOST_LAG_POINTS = 150;
/** A label with less room says nothing. */
const MIN_NOTE_WIDTH = 70;
/** One write in flight must not fill a lane. */
const MIN_LAG_SCALE = 7;
const MOST_LABELS = 12;

export interface Lane {
  readonly label: string;
  readonly nodes: readonly string[];
  readonly spans: readonly RoleSpan[];
  readonly behind: readonly number[];
}

/** Nodes to which nothing happens have no lane. Of too many, the least affected share the last one. */
export function lanesOf({ nodes, spans, impact, steps }: RunFigure, most: number): Lane[] {
  const all = nodes.map((node): Lane => ({
    label: node,
    nodes: [node],
    spans: spans.filter((span) => span.node === node),
    behind: impact?.lag?.replicas.find(({ replica }) => replica === node)?.behind ?? [],
  }));
  const visibleLag = Math.max(0, ...all.map(({ behind }) => Math.max(0, ...behind))) / 20;
  const weightOf = ({ label, spans, behind }: Lane): number =>
    2e9 * Number(spans.some(({ type }) => type === "leads")) +
    1e9 * Number(spans.length > 0) +
    1e8 * Number(steps.some(({ node }) => node === label)) +
    Math.max(0, ...behind.filter((count) => count > visibleLag));
  const lanes = most === 0 ? [] : all.filter((lane) => weightOf(lane) > 0);
  if (lanes.length <= most) return lanes;
  const rest = lanes.toSorted((a, b) => weightOf(b) - weightOf(a)).slice(most - 1);
  const samples = Math.max(...rest.map(({ behind }) => behind.length));
  const others: Lane = {
    // A result keeps the lag of only a few replicas, so a count would deny that the others were behind too.
    label: impact?.lag?.omitted ? "others" : countOf(rest.length, "node"),
    nodes: rest.flatMap((lane) => lane.nodes),
    spans: rest.flatMap((lane) => lane.spans),
    behind: Array.from({ length: samples }, (_, at) => Math.max(...rest.map(({ behind }) => behind[at] ?? 0))),
  };
  return [...lanes.filter((lane) => !rest.includes(lane)), others];
}

export function drawLanes(
  canvas: Canvas,
  frame: Frame,
  figure: RunFigure,
  lanes: readonly Lane[],
  height: number,
): void {
  const mostBehind = Math.max(MIN_LAG_SCALE, ...lanes.map(({ behind }) => Math.max(0, ...behind)));
  for (const lane of lanes) {
    const middle = canvas.y + height / 2;
    const line = new LabelLine(frame.left, frame.right);
    const room = frame.left - MARGIN - 6;
    // Long names usually differ at their end.
    const kept = fitted(lane.label, room).length;
    canvas.text(kept < lane.label.length ? `…${lane.label.slice(1 - kept)}` : lane.label, MARGIN, middle);
    canvas.path(`M${frame.left} ${canvas.y + height - 1}H${frame.right}`, { stroke: "line-2", width: 0.7 });
    const stepNs = figure.impact?.lag?.stepNs ?? 0;
    const area = lagArea(frame, lane.behind, stepNs, canvas.y + height - 1, (height - 2) / mostBehind);
    drawBars(canvas, frame, lane, height);
    canvas.path(area, { fill: "stale", opacity: 0.35 });
    labelBars(canvas, frame, lane, line, height);
    const peak = Math.max(0, ...lane.behind);
    drawSteps(canvas, frame, figure, lane, line, middle);
    if (peak > 1 && 4 * peak > mostBehind) {
      const text = `${lagText(peak, figure.impact!.lag!.unit)} behind`;
      const width = textWidth(text, 10);
      const x = line.place(frame.x(lane.behind.indexOf(peak) * stepNs) - width - 2, width, 1.5 * width);
      if (x !== undefined) canvas.text(text, x, middle, { size: 10, colour: "stale", hasHalo: true });
    }
    canvas.y += height;
  }
}

function lagArea(frame: Frame, behind: readonly number[], stepNs: number, base: number, scale: number): string {
  if (!behind.some((count) => count > 0)) return "";
  const stride = Math.ceil(behind.length / MOST_LAG_POINTS);
  let path = `M${frame.left} ${base}`;
  let last = base;
  for (let at = 0; at < behind.length; at += stride) {
    const y = base - Math.round(scale * Math.max(...behind.slice(at, at + stride)));
    if (y !== last) path += `H${Math.round(frame.x((at - 0.5) * stepNs))}V${y}`;
    last = y;
  }
  return `${path}H${Math.round(frame.x((behind.length - 0.5) * stepNs))}V${base}z`;
}

function drawBars(canvas: Canvas, frame: Frame, { spans }: Lane, height: number): void {
  const barsOf = (type: RoleSpan["type"]): string =>
    frame.boxes(
      spans.filter((span) => span.type === type),
      canvas.y + 1,
      height - 3,
    );
  canvas.path(barsOf("down"), { fill: "ink-2" });
  canvas.path(barsOf("paused"), { fill: "warn" });
  canvas.path(barsOf("leads"), { fill: "term-1" });
}

function labelBars(canvas: Canvas, frame: Frame, { spans, nodes }: Lane, line: LabelLine, height: number): void {
  const wide = spans.filter(({ fromNs, untilNs }) => frame.x(untilNs) - frame.x(fromNs) > 8);
  for (const { fromNs, untilNs, label, node } of wide.slice(0, MOST_LABELS)) {
    const from = frame.x(fromNs);
    const room = Math.min(frame.x(untilNs) - from, line.roomAt(from + 1)) - 6;
    const text = nodes.length > 1 ? `${node} ${label}` : label;
    const shown = [text, text.split(",")[0]!].find((one) => BOLD * textWidth(one, 10) <= room);
    if (shown === undefined) continue;
    line.take(from, from + textWidth(shown, 10) + 4);
    canvas.text(shown, from + 4, canvas.y + height / 2 - 0.5, { size: 10, colour: "panel", isBold: true });
  }
  for (const { fromNs, untilNs } of wide.slice(0, 200)) line.take(frame.x(fromNs), frame.x(untilNs));
}

function drawSteps(canvas: Canvas, frame: Frame, { steps }: RunFigure, lane: Lane, line: LabelLine, y: number): void {
  const own = steps.filter(({ node = "", kind }) => kind !== "fault" && lane.nodes.includes(node));
  // From the right, so that a label ends before the next one.
  for (const { timeNs, text, kind } of own.slice(-MOST_LABELS).reverse()) {
    const x = frame.x(timeNs) + 4;
    const room = line.roomAt(x) - 6;
    if (room < MIN_NOTE_WIDTH) continue;
    const prefix = [`${lane.label} `, `${lane.label}: `].find((one) => text.startsWith(one)) ?? "";
    const shown = fitted(text.slice(prefix.length), room);
    line.take(x - 4, x + textWidth(shown));
    canvas.path(`M${Math.round(x - 3)} ${y - 4}v8`, { stroke: "ink" });
    canvas.text(shown, x, y, { colour: kind === "harm" ? "bad" : "ink", hasHalo: true });
  }
}
