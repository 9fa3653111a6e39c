/** A node's or a consumer's lane: its role and term, its downtime, how far it was behind, and its steps. */
import { countOf } from "../../text/units.ts";
import { lagText } from "../impact.ts";
import { groupsBy } from "./groups.ts";
import { BOLD, LabelLine, termColour, textWidth, type Canvas, type Colour } from "./canvas.ts";
import type { Frame } from "./frame.ts";
import type { RoleSpan, RunFigure } from "./model.ts";
import { drawStepNumber, STEP_WIDTH } from "./steps.ts";
import { formatInstant } from "../../text/times.ts";

export const LEADER_BAR = 14;
/** One write in flight must not fill a lane. */
const MIN_LAG_SCALE = 7;

/** In the order of drawing. A bar without a colour has its term's. */
export const BARS: Record<RoleSpan["type"], { colour?: Colour; opacity?: number; height?: number }> = {
  follows: { opacity: 0.55, height: 2 },
  holds: { colour: "accent", opacity: 0.16 },
  differs: { colour: "warn", opacity: 0.2 },
  stale: { colour: "stale", opacity: 0.2 },
  hint: { colour: "term-4", opacity: 0.25 },
  suspect: { colour: "warn", opacity: 0.3 },
  dead: { colour: "bad", opacity: 0.3 },
  candidate: { opacity: 0.25 },
  leads: {},
  owns: { colour: "term-6", opacity: 0.25 },
  rebalances: { colour: "warn" },
  paused: { colour: "warn", opacity: 0.3 },
  down: { colour: "ink-2", opacity: 0.3 },
};

export interface Lane {
  readonly label: string;
  readonly nodes: readonly string[];
  readonly spans: readonly RoleSpan[];
  readonly behind: readonly number[];
}

export function laneOf({ spans, impact }: RunFigure, nodes: readonly string[]): Lane {
  const lags = impact?.lag?.replicas.filter(({ replica }) => nodes.includes(replica)) ?? [];
  return {
    label: nodes.length === 1 ? nodes[0]! : countOf(nodes.length, "other"),
    nodes,
    spans: spans.filter(({ node }) => nodes.includes(node)),
    behind: lags[0]?.behind.map((_, at) => Math.max(...lags.map(({ behind }) => behind[at] ?? 0))) ?? [],
  };
}

/** Those to which something happens, in any of the figures. Of too many, the least affected share the last lane. */
export function mainNodes(figures: readonly RunFigure[], most: number): string[][] {
  const spans = figures.flatMap((figure) => figure.spans);
  const leaders = spans.filter(({ type }) => type === "leads");
  const lags = figures.flatMap(({ impact }) => impact?.lag?.replicas ?? []);
  const lagging = lags.filter(({ behind }) => Math.max(...behind) > 1).map(({ replica }) => replica);
  const acting = [...leaders, ...spans, ...figures.flatMap(({ steps }) => steps)].flatMap(({ node }) => node ?? []);
  const ranked = [...new Set([...acting, ...lagging])];
  const rest = ranked.length > most ? [ranked.splice(most - 1)] : [];
  const { nodes } = figures[0]!;
  return [...ranked.sort((a, b) => nodes.indexOf(a) - nodes.indexOf(b)).map((node) => [node]), ...rest];
}

/** At most `most` lanes, in the order of `all`. The first of `ranked` keep their own, and the rest share the last. */
export function sharedLanes(all: readonly string[], ranked: readonly string[], most: number): string[][] {
  const own =
    all.length <= most
      ? all
      : [...new Set([...ranked.filter((name) => all.includes(name)), ...all])].slice(0, Math.max(1, most - 1));
  const rest = all.filter((name) => !own.includes(name));
  return [...all.filter((name) => own.includes(name)).map((name) => [name]), ...(rest.length > 0 ? [rest] : [])];
}

export const isValue = ({ type }: RoleSpan): boolean => /^(holds|stale|differs|hint|suspect|dead)$/.test(type);

/** The longest first. */
export function labelsOfSpan(span: RoleSpan, text = span.label): string[] {
  if (span.type === "hint") return [text, text.split(": ")[0]!, span.type];
  if (isValue(span)) return span.type === "holds" ? [text] : [text, span.type];
  return [text, span.type === "owns" ? text : text.replace(/^.*?, /, ""), text.split(": ")[0]!];
}

/** Joins differences that change too fast for their labels. The joined span names the largest one, with its time. */
export function withJoinedValues(frame: Frame, spans: readonly RoleSpan[]): RoleSpan[] {
  const isBrief = (span: RoleSpan): boolean =>
    span.type === "differs" && frame.x(span.untilNs) - frame.x(span.fromNs) < BOLD * textWidth(span.label) + 8;
  const runs: RoleSpan[][] = [];
  for (const span of spans) {
    const last = runs.at(-1)?.at(-1);
    if (last?.untilNs === span.fromNs && isBrief(last) && isBrief(span)) runs.at(-1)!.push(span);
    else runs.push([span]);
  }
  return runs.map((run) => {
    if (run.length === 1) return run[0]!;
    const whole = { fromNs: run[0]!.fromNs, untilNs: run.at(-1)!.untilNs };
    const textOf = ({ fromNs, label }: RoleSpan): string => `at ${formatInstant(fromNs)}, ${label}`;
    const fits = (one: RoleSpan): boolean =>
      BOLD * textWidth(textOf(one)) + 8 < frame.x(whole.untilNs) - frame.x(whole.fromNs);
    // A difference that lasts only until the next message says little.
    const weightOf = (one: RoleSpan): number =>
      fits(one)
        ? one.label.length * Math.min(one.untilNs - one.fromNs, (whole.untilNs - whole.fromNs) / run.length)
        : 0;
    const main = run.reduce((a, b) => (weightOf(b) >= weightOf(a) ? b : a));
    return { node: main.node, type: main.type, ...whole, label: textOf(main) };
  });
}

export function drawLanes(canvas: Canvas, frame: Frame, figure: RunFigure, lanes: readonly Lane[], height: number) {
  const mostBehind = Math.max(MIN_LAG_SCALE, ...lanes.map(({ behind }) => Math.max(0, ...behind)));
  const { stepNs = 0 } = figure.impact?.lag ?? {};
  for (const lane of lanes) {
    const y = canvas.y + height / 2;
    const line = new LabelLine(frame.left - STEP_WIDTH, frame.right);
    const steps = [...figure.steps.entries()]
      .filter(([, { node = "", kind, timeNs }]) => kind === "event" && lane.nodes.includes(node) && frame.shows(timeNs))
      .filter(([, { timeNs, event }]) => line.take(frame.x(timeNs, event) - STEP_WIDTH / 2, STEP_WIDTH));
    canvas.path(`M${frame.left} ${canvas.y + 0.5}H${frame.right}`, { stroke: "line-2", width: 0.5 });
    const area = lagArea(frame, lane.behind, stepNs, canvas.y + height, (height - 2) / mostBehind);
    // Lag is sampled, so a short range would show it after it has ended.
    if (!lane.spans.some(isValue) && 20 * stepNs < frame.range.untilNs - frame.range.fromNs)
      canvas.path(area, { fill: "stale", opacity: 0.25 });
    drawBars(canvas, frame, lane, line, y);
    for (const [at, step] of steps) drawStepNumber(canvas, at, step, frame.x(step.timeNs, step.event), y);
    const peak = Math.max(0, ...lane.behind);
    const peakNs = lane.behind.indexOf(peak) * stepNs;
    if (peak > 1 && 4 * peak > mostBehind && frame.shows(peakNs)) {
      const text = peakText(figure, lane, peak, peakNs);
      const width = textWidth(text);
      const x = [frame.x(peakNs) + 14, frame.x(peakNs) - width - 12].find(
        (at) => at > frame.left && line.take(at, width),
      );
      if (x !== undefined) canvas.label(text, x, y, "stale");
    }
    canvas.y += height;
  }
}

/** A peak at a fault's end has the exact count of the fault's table, which the nearest sample misses by a few. */
function peakText({ impact }: RunFigure, { nodes }: Lane, peak: number, peakNs: number): string {
  const { stepNs, unit } = impact!.lag!;
  const group = impact!.groups.find(({ untilNs }) => untilNs !== null && Math.abs(untilNs - peakNs) <= stepNs);
  const atEnd = group?.catchUp?.filter(({ replica }) => nodes.includes(replica)) ?? [];
  const behind = Math.max(0, ...atEnd.map((catchUp) => catchUp.behind));
  if (behind === 0) return `up to ${lagText(peak, unit)} behind`;
  return `${nodes.length > 1 ? "up to " : ""}${lagText(behind, unit)} behind`;
}

function lagArea(frame: Frame, behind: readonly number[], stepNs: number, base: number, scale: number): string {
  const ys = behind.map((count) => base - Math.round(scale * count));
  const edges = ys.map((y, at) => (y === (ys[at - 1] ?? base) ? "" : `H${Math.round(frame.x(at * stepNs))}V${y}`));
  const end = Math.round(frame.x(behind.length * stepNs));
  return edges.some(Boolean) ? `M${frame.left} ${base}${edges.join("")}H${end}V${base}z` : "";
}

function drawBars(canvas: Canvas, frame: Frame, { spans, nodes }: Lane, line: LabelLine, y: number): void {
  const hasValues = nodes.length === 1 && spans.some(isValue);
  const shown = withJoinedValues(
    frame,
    frame.within(spans).filter((one) => (hasValues ? one.type !== "follows" : !isValue(one))),
  );
  const layers = Object.entries(BARS).map(([type, bar]) => ({ ...bar, all: shown.filter((one) => one.type === type) }));
  for (const { all, colour, opacity, height = LEADER_BAR } of layers)
    for (const [fill, alike] of groupsBy(all, ({ term = 1 }) => colour ?? termColour(term))) {
      const path = frame.boxes(alike, y - height / 2, height);
      canvas.path(path, { fill, opacity });
      if (alike[0]!.type === "candidate") canvas.path(path, { stroke: fill });
    }
  // A label must not lie on a bar that covers its own.
  for (const span of layers.reverse().flatMap(({ all }) => all.filter(({ label }) => label !== ""))) {
    const [from, to] = frame.extent(span);
    if (to - from < 12) continue;
    const alike =
      nodes.length > 1 ? shown.filter(({ fromNs, label }) => fromNs === span.fromNs && label === span.label) : [];
    const who = alike.length > 5 ? countOf(alike.length, "node") : alike.map(({ node }) => node).join(" ");
    const text = `${who} ${span.label}`.trim();
    let x = from;
    const fits = (one: string): boolean =>
      (x = line.freeFrom(from + 1, BOLD * textWidth(one) + 3) + 3) + BOLD * textWidth(one) < to;
    const label = labelsOfSpan(span, text).find(fits);
    if (isValue(span)) canvas.path(`M${Math.round(from)} ${y - LEADER_BAR / 2}v${LEADER_BAR}`, { stroke: "panel" });
    const isSolid = BARS[span.type].opacity === undefined;
    if (label !== undefined) canvas.text(label, x, y, { colour: isSolid ? "panel" : "ink", isBold: isSolid });
    line.block(from, to);
  }
}
