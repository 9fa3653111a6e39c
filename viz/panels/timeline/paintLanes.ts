/** Paints the lanes themselves: who led when, what was down, which faults were under way. */
import { gradeOf } from "../../../sim/explain/alerts.ts";
import { termToken } from "../../model/layout/palette.ts";
import { NEVER } from "../../model/indexing/intervals.ts";
import { isLeading } from "../../model/layout/roles.ts";
import { statusWords, type FaultSpan, type Span } from "../../model/narrative/story.ts";
import type { Box, Picture } from "./brush.ts";
import { faultBand, FAULTS_TOP } from "./lanes.ts";

export const LEADER_BAR = 14;
const CANDIDATE_BAR = 8;
const FOLLOWER_BAR = 3;

export function paintGround(picture: Picture): void {
  const { context, lanes, width } = picture;
  context.strokeStyle = picture.color("--line");
  context.lineWidth = 1;
  context.beginPath();
  for (const { top } of [...(lanes.clients?.values() ?? []), ...lanes.nodes, ...(lanes.operations === undefined ? [] : [lanes.operations])]) {
    context.moveTo(0, Math.round(top) + 0.5);
    context.lineTo(width, Math.round(top) + 0.5);
  }
  context.stroke();
}

/** An outage that no alert caught tints all lanes. */
export function paintMissedOutages(picture: Picture): void {
  const { axis, context, lanes, view: { run } } = picture;
  const x = (timeNs: number): number => Math.min(picture.width + 4, Math.max(-4, picture.x(axis.ofMoment(run.eventAt(timeNs), Math.min(timeNs, run.endNs)))));
  context.fillStyle = picture.color("--bad");
  context.globalAlpha = 0.16;
  for (const outage of run.story.result?.alerts?.outages ?? []) {
    if (gradeOf(outage) === "missed") context.fillRect(x(outage.fromNs), lanes.faults.height, x(outage.untilNs) - x(outage.fromNs), lanes.height);
  }
  context.globalAlpha = 1;
}

/** Faults as labelled bands, and a tint on the lanes of those that they struck. Returns where the labels stand. */
export function paintFaults(picture: Picture, faults: readonly FaultSpan[]): Box[] {
  const { context, width } = picture;
  context.textBaseline = "middle";
  context.font = picture.font(11, 500);
  return faults.flatMap((fault, index) => {
    const [left, right] = [picture.xOf(fault.begin), picture.xOf(fault.end)];
    if (right < -2 || left > width + 2) return [];
    const label = paintFault(picture, fault, left, Math.max(left + 3, right), index);
    return label === undefined ? [] : [label];
  });
}

function paintFault(picture: Picture, fault: FaultSpan, left: number, right: number, index: number): Box | undefined {
  const { context, lanes, width } = picture;
  const [from, to] = [Math.max(-4, left), Math.min(width + 4, right)];
  const { top, height, isStrip } = faultBand(lanes, index);
  if (fault.did && fault.end !== fault.begin) {
    context.fillStyle = picture.color("--fault-soft");
    for (const node of fault.nodes) {
      const lane = lanes.nodes[node] ?? lanes.clients?.get(node);
      if (lane !== undefined) context.fillRect(from, lane.top + 1, to - from, lane.height - 1);
    }
  }
  context.globalAlpha = fault.did ? 1 : 0.5;
  context.fillStyle = picture.color(isStrip ? "--fault" : "--fault-soft");
  context.beginPath();
  context.roundRect(from, top, to - from, height, 3);
  context.fill();
  context.fillStyle = picture.color("--fault");
  context.fillRect(Math.max(-4, left), top, 2, height);
  if (fault.end !== NEVER) context.fillRect(right - 2, top, 2, height);
  const words = faultWords(picture, fault);
  // The name of a short fault follows its band, up to the next fault in that row.
  const next = picture.view.run.story.faults.find((_, other) => other > index && lanes.faults.rowOf[other] === lanes.faults.rowOf[index]);
  const free = Math.min(width, next === undefined ? width : picture.xOf(next.begin));
  const inside = Math.max(6, left + 12);
  const isBeside = context.measureText(words).width > to - inside - 9 && free - to > to - inside;
  const x = isBeside ? Math.max(inside, to + 5) : inside;
  const wide = isStrip ? 0 : picture.text(words, x, top + height / 2 + 0.5, (isBeside ? free : to) - x - 9);
  context.globalAlpha = 1;
  return wide === 0 ? undefined : { left: x - 3, right: x + wide + 3, top, bottom: top + height };
}

function faultWords({ view: { run } }: Picture, { name, nodes, did }: FaultSpan): string {
  const struck = nodes.map((node) => run.endpoints[node]).join(", ");
  return `${name}${struck === "" ? "" : ` (${struck})`}${did ? "" : ": no effect"}`;
}

/** Role and term along a node's lane: a leader's bar is thick, a follower's thin, and the hue is the term's. */
export function paintRoles(picture: Picture): void {
  const { run } = picture.view;
  picture.context.textBaseline = "middle";
  run.story.spans.forEach((spans) => {
    for (let at = firstSpan(spans, picture.firstEvent); at < spans.length; at += 1) {
      const span = spans[at] as Span;
      if (span.from > picture.lastEvent) return;
      paintSpan(picture, span);
    }
  });
  for (const span of run.story.partSpans.flat()) {
    if (span.role !== "leader" || span.status === "down") continue;
    // A lane has room for one bar: who leads the protocol itself keeps that one.
    if (span.until >= picture.firstEvent && span.from <= picture.lastEvent) for (const piece of besideOwnLead(span, run.story.spans[span.node] ?? [])) paintSpan(picture, piece);
  }
}

/** The pieces of a span in which its node is not the protocol's own leader. */
function besideOwnLead(span: Span, own: readonly Span[]): Span[] {
  const led = own.filter(({ from, role, until }) => role === "leader" && from < span.until && until > span.from);
  const starts = [span.from, ...led.map(({ until }) => until)];
  return starts.map((from, at) => ({ ...span, from, until: led[at]?.from ?? span.until })).filter(({ from, until }) => from < until);
}

function firstSpan(spans: readonly Span[], event: number): number {
  let low = 0;
  let high = spans.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((spans[middle] as Span).until < event) low = middle + 1;
    else high = middle;
  }
  return low;
}

function paintSpan(picture: Picture, span: Span): void {
  const { context, lanes, width } = picture;
  const lane = lanes.nodes[span.node];
  if (lane === undefined) return;
  const isLast = span.until >= picture.view.run.count;
  const [left, right] = [Math.max(-8, picture.xOf(span.from)), Math.min(width + 8, isLast ? picture.x(picture.axis.length) : picture.xOf(span.until))];
  if (right <= left) return;
  if (span.status === "down") return paintGap(picture, left, right, lane.top, lane.height, statusWords(span), span.away === undefined);
  if (span.status === "paused") paintGap(picture, left, right, lane.top, lane.height, "paused");

  const isCandidate = /candidate/i.test(span.role);
  const color = picture.color(termToken(span.term));
  const bar = Math.min(Math.max(12, lane.height - 6), isLeading(span.role) ? LEADER_BAR : isCandidate ? CANDIDATE_BAR : FOLLOWER_BAR);
  const top = lane.middle - bar / 2;
  context.globalAlpha = span.status === "paused" ? 0.4 : isLeading(span.role) ? 1 : 0.62;
  context.fillStyle = color;
  if (isCandidate) {
    context.globalAlpha *= 0.35;
    context.fillRect(left, top, right - left, bar);
    context.globalAlpha = 1;
    context.strokeStyle = color;
    context.lineWidth = 1;
    context.strokeRect(left + 0.5, top + 0.5, Math.max(0, right - left - 1), bar - 1);
  } else if (isLeading(span.role)) {
    context.beginPath();
    context.roundRect(left, top, Math.max(1.5, right - left), bar, 3);
    context.fill();
    context.fillStyle = picture.color("--on-term");
    context.font = picture.font(10.5, 600);
    // What is marked at its beginning, as an election mostly is, must not cover the words.
    const x = Math.max(6, left + 11);
    const room = right - x - 4;
    const { termName = "term" } = span;
    const [leader, short] = span.part === undefined ? [span.role, termName] : [`leader of ${span.part}`, span.part];
    const words = span.term < 0 || short.includes(", ") ? [leader, ...(span.part === undefined ? [] : [short])] : [`${leader} · ${termName} ${span.term}`, `${short} ${span.term}`, String(span.term)];
    const fitting = words.find((text) => context.measureText(text).width <= room);
    if (fitting !== undefined) context.fillText(fitting, x, lane.middle + 0.5);
  } else {
    context.fillRect(left, top, right - left, bar);
  }
  context.globalAlpha = 1;
}

/** A stretch in which a node does nothing. The lane of one that is not there stays empty. */
export function paintGap(picture: Picture, left: number, right: number, top: number, height: number, words: string, isHatched = true): void {
  const { context } = picture;
  const inset = Math.min(5, height / 5);
  if (isHatched) picture.hatch(left, top + inset, right - left, height - 2 * inset, words === "down" ? 6 : 10, "--ink-3", words === "down" ? 0.45 : 0.3);
  if (right - left < 54) return;
  context.font = picture.font(10.5, 500);
  const room = context.measureText(words).width + 12;
  const x = Math.max(8, left + 8);
  context.fillStyle = picture.color("--panel");
  context.fillRect(x, top + height / 2 - 6, room, 12);
  context.fillStyle = picture.color("--ink-3");
  picture.text(words, x + 6, top + height / 2 + 0.5, right - x - 6);
}

/** A line through all lanes where an invariant broke or an expectation failed. */
export function paintTroubles(picture: Picture, words: readonly Box[]): void {
  const { context, lanes, width, view } = picture;
  for (const trouble of view.run.story.troubles) {
    const x = picture.xOf(trouble.event);
    if (x < -8 || x > width + 8) continue;
    const color = picture.color(trouble.expected ? "--warn" : "--bad");
    context.strokeStyle = color;
    context.globalAlpha = 0.55;
    context.lineWidth = 1.5;
    context.beginPath();
    picture.upright(x, lanes.faults.top, lanes.height, words);
    context.stroke();
    context.globalAlpha = 1;
    context.fillStyle = color;
    context.beginPath();
    context.moveTo(x - 5, lanes.faults.top);
    context.lineTo(x + 5, lanes.faults.top);
    context.lineTo(x, lanes.faults.top + FAULTS_TOP);
    context.fill();
  }
}
