/**
 * Draws the lanes of a run's figure. A lane is a horizontal strip for one node or consumer, or for several in a large
 * cluster. It shows:
 *
 * - *spans*, as bars: periods with one role, such as leader, or with one stored value;
 * - the replica's lag, as an area, from samples that are `stepNs` apart;
 * - *steps*, the numbered events of the run's explanation.
 *
 * A `LabelLine` reserves places along a lane, so that labels do not overlap. BOLD is the factor for bold text's width.
 */
import { countOf } from "../../text/units.ts";
import { lagText } from "../impact.ts";
import { groupsBy } from "./groups.ts";
import { BOLD, LabelLine, termColour, textWidth, type Canvas, type Colour } from "./canvas.ts";
import type { Frame } from "./frame.ts";
import type { RoleSpan, RunFigure } from "./model.ts";
import { drawStepNumber, STEP_WIDTH } from "./steps.ts";
import { formatInstant } from "../../text/times.ts";

/** The height of a bar, in pixels, unless BARS gives another. */
export const LEADER_BAR = 14;
/** In writes or log entries: the least lag that fills a lane's height. One write in flight must not fill it. */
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
  /** By sample: the largest lag among its nodes. */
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

/**
 * The nodes of each lane, such as `[["n1"], ["n3"], ["n2", "n4"]]`. A node gets a lane if it has a span, a step or a
 * lag above 1 in any of the figures. If there are too many, leaders have priority, then nodes with other spans, with
 * steps, and with only a lag. The rest share the last lane. The separate lanes are in the cluster's order.
 */
export function mainNodes(figures: readonly RunFigure[], maxLanes: number): string[][] {
  const spans = figures.flatMap((figure) => figure.spans);
  const leaders = spans.filter(({ type }) => type === "leads");
  const lags = figures.flatMap(({ impact }) => impact?.lag?.replicas ?? []);
  const lagging = lags.filter(({ behind }) => Math.max(...behind) > 1).map(({ replica }) => replica);
  const involved = [...leaders, ...spans, ...figures.flatMap(({ steps }) => steps)].flatMap(({ node }) => node ?? []);

  const ranked = [...new Set([...involved, ...lagging])];
  const rest = ranked.length > maxLanes ? [ranked.splice(maxLanes - 1)] : [];
  const { nodes } = figures[0]!;
  return [...ranked.sort((a, b) => nodes.indexOf(a) - nodes.indexOf(b)).map((node) => [node]), ...rest];
}

/** At most `maxLanes` lanes, in the order of `names`. If that is too few, those early in `ranked` keep a separate lane. */
export function sharedLanes(names: readonly string[], ranked: readonly string[], maxLanes: number): string[][] {
  if (names.length <= maxLanes) return names.map((name) => [name]);

  const byPriority = [...new Set([...ranked.filter((name) => names.includes(name)), ...names])];
  const separate = byPriority.slice(0, Math.max(1, maxLanes - 1));
  const lanes = names.filter((name) => separate.includes(name)).map((name) => [name]);
  const sharing = names.filter((name) => !separate.includes(name));
  return sharing.length > 0 ? [...lanes, sharing] : lanes;
}

/** Whether a span shows what a node stores or believes, rather than its role or downtime. */
export const isValue = ({ type }: RoleSpan): boolean => /^(holds|stale|differs|hint|suspect|dead)$/.test(type);

/**
 * The labels to try for a span, until one fits: the full text, and then shorter forms. A span of a value (`isValue`)
 * falls back to its type, such as `stale`. The exception is `holds`, which has its full text or no label.
 */
export function labelsOfSpan(span: RoleSpan, text = span.label): string[] {
  if (span.type === "hint") return [text, text.split(": ")[0]!, span.type];
  if (isValue(span)) return span.type === "holds" ? [text] : [text, span.type];
  // `leader, term 2` shortens to `term 2`, and `a: b` to `a`.
  return [text, span.type === "owns" ? text : text.replace(/^.*?, /, ""), text.split(": ")[0]!];
}

/**
 * A `differs` span is a period in which a replica's value differs. This joins adjacent ones that are too narrow for
 * their labels. The joined span gets the label of the most significant one, with its time.
 */
export function withJoinedValues(frame: Frame, spans: readonly RoleSpan[]): RoleSpan[] {
  const isBrief = (span: RoleSpan): boolean =>
    span.type === "differs" && frame.x(span.untilNs) - frame.x(span.fromNs) < BOLD * textWidth(span.label) + 8;

  // Group adjacent brief spans.
  const groups: RoleSpan[][] = [];
  for (const span of spans) {
    const last = groups.at(-1)?.at(-1);
    if (last?.untilNs === span.fromNs && isBrief(last) && isBrief(span)) groups.at(-1)!.push(span);
    else groups.push([span]);
  }

  return groups.map((run) => {
    if (run.length === 1) return run[0]!;
    const joined = { fromNs: run[0]!.fromNs, untilNs: run.at(-1)!.untilNs };

    const textOf = ({ fromNs, label }: RoleSpan): string => `at ${formatInstant(fromNs)}, ${label}`;
    const fits = (span: RoleSpan): boolean =>
      BOLD * textWidth(textOf(span)) + 8 < frame.x(joined.untilNs) - frame.x(joined.fromNs);
    // A label counts by its length and by how long it lasted: a difference that ends with the next message says little.
    const meanNs = (joined.untilNs - joined.fromNs) / run.length;
    const weightOf = (span: RoleSpan): number =>
      fits(span) ? span.label.length * Math.min(span.untilNs - span.fromNs, meanNs) : 0;
    const largest = run.reduce((a, b) => (weightOf(b) >= weightOf(a) ? b : a));
    return { node: largest.node, type: largest.type, ...joined, label: textOf(largest) };
  });
}

/** Draws the lanes from the canvas's position down. Labels get room in this order: steps, bars, the lag's peak. */
export function drawLanes(canvas: Canvas, frame: Frame, figure: RunFigure, lanes: readonly Lane[], height: number) {
  const mostBehind = Math.max(MIN_LAG_SCALE, ...lanes.map(({ behind }) => Math.max(0, ...behind)));
  const { stepNs = 0 } = figure.impact?.lag ?? {};
  for (const lane of lanes) {
    const y = canvas.y + height / 2;
    const labelLine = new LabelLine(frame.left - STEP_WIDTH, frame.right);
    // `take` reserves a number's place, so a step whose place is taken is left out.
    const steps = [...figure.steps.entries()]
      .filter(([, { node = "", kind, timeNs }]) => kind === "event" && lane.nodes.includes(node) && frame.shows(timeNs))
      .filter(([, { timeNs, event }]) => labelLine.take(frame.x(timeNs, event) - STEP_WIDTH / 2, STEP_WIDTH));
    canvas.path(`M${frame.left} ${canvas.y + 0.5}H${frame.right}`, { stroke: "line-2", width: 0.5 });

    // Lag is sampled, so a short range would show it after it has ended.
    const hasEnoughSamples = 20 * stepNs < frame.range.untilNs - frame.range.fromNs;
    if (hasEnoughSamples && !lane.spans.some(isValue)) {
      const area = lagArea(frame, lane.behind, stepNs, canvas.y + height, (height - 2) / mostBehind);
      canvas.path(area, { fill: "stale", opacity: 0.25 });
    }
    drawBars(canvas, frame, lane, labelLine, y);
    for (const [index, step] of steps) drawStepNumber(canvas, index, step, frame.x(step.timeNs, step.event), y);

    const peak = Math.max(0, ...lane.behind);
    const peakNs = lane.behind.indexOf(peak) * stepNs;
    const isNotablePeak = peak > 1 && 4 * peak > mostBehind;
    if (isNotablePeak && frame.shows(peakNs)) {
      const text = peakText(figure, lane, peak, peakNs);
      const width = textWidth(text);
      const besidePeak = [frame.x(peakNs) + 14, frame.x(peakNs) - width - 12];
      const x = besidePeak.find((left) => left > frame.left && labelLine.take(left, width));
      if (x !== undefined) canvas.label(text, x, y, "stale");
    }

    canvas.y += height;
  }
}

/** The label of the peak lag. At a fault's end the exact lag was recorded, so that is used in place of the sample. */
function peakText({ impact }: RunFigure, { nodes }: Lane, peak: number, peakNs: number): string {
  const { stepNs, unit } = impact!.lag!;
  const group = impact!.groups.find(({ untilNs }) => untilNs !== null && Math.abs(untilNs - peakNs) <= stepNs);
  const atEnd = group?.catchUp?.filter(({ replica }) => nodes.includes(replica)) ?? [];
  const behind = Math.max(0, ...atEnd.map((catchUp) => catchUp.behind));
  if (behind === 0) return `up to ${lagText(peak, unit)} behind`;
  return `${nodes.length > 1 ? "up to " : ""}${lagText(behind, unit)} behind`;
}

/** The SVG path of the area under the lag's samples. Empty if it has no height. */
function lagArea(frame: Frame, behind: readonly number[], stepNs: number, baseline: number, scale: number): string {
  const ys = behind.map((count) => baseline - Math.round(scale * count));
  const edges = ys.map((y, sample) => {
    const previousY = ys[sample - 1] ?? baseline;
    return y === previousY ? "" : `H${Math.round(frame.x(sample * stepNs))}V${y}`;
  });
  const end = Math.round(frame.x(behind.length * stepNs));
  return edges.some(Boolean) ? `M${frame.left} ${baseline}${edges.join("")}H${end}V${baseline}z` : "";
}

/** Draws a lane's spans and their labels. Only a single node's lane shows values, in place of the follower's line. */
function drawBars(canvas: Canvas, frame: Frame, { spans, nodes }: Lane, labelLine: LabelLine, y: number): void {
  const showsValues = nodes.length === 1 && spans.some(isValue);
  const visible = frame.within(spans).filter((span) => (showsValues ? span.type !== "follows" : !isValue(span)));
  const shown = withJoinedValues(frame, visible);

  const layers = Object.entries(BARS).map(([type, bar]) => ({
    ...bar,
    members: shown.filter((span) => span.type === type),
  }));
  for (const { members, colour, opacity, height = LEADER_BAR } of layers) {
    for (const [fill, sameColour] of groupsBy(members, ({ term = 1 }) => colour ?? termColour(term))) {
      const path = frame.boxes(sameColour, y - height / 2, height);
      canvas.path(path, { fill, opacity });
      if (sameColour[0]!.type === "candidate") canvas.path(path, { stroke: fill });
    }
  }

  // The top layer is labelled first, so that no label lies on a bar that covers the label's bar.
  const labelled = layers.reverse().flatMap(({ members }) => members.filter(({ label }) => label !== ""));
  for (const span of labelled) {
    const [from, to] = frame.extent(span);
    if (to - from < 12) continue;

    // On a shared lane, the label starts with the nodes that have this span.
    const sameSpans =
      nodes.length > 1 ? shown.filter(({ fromNs, label }) => fromNs === span.fromNs && label === span.label) : [];
    const names =
      sameSpans.length > 5 ? countOf(sameSpans.length, "node") : sameSpans.map(({ node }) => node).join(" ");
    const startOf = (text: string): number => labelLine.freeFrom(from + 1, BOLD * textWidth(text) + 3) + 3;
    const fits = (text: string): boolean => startOf(text) + BOLD * textWidth(text) < to;
    const label = labelsOfSpan(span, `${names} ${span.label}`.trim()).find(fits);

    if (isValue(span)) canvas.path(`M${Math.round(from)} ${y - LEADER_BAR / 2}v${LEADER_BAR}`, { stroke: "panel" });
    const isSolid = BARS[span.type].opacity === undefined;
    // A value's bar is faint, so messages would show through its label.
    if (label !== undefined && isValue(span)) canvas.label(label, startOf(label), y, "ink");
    else if (label !== undefined) {
      canvas.text(label, startOf(label), y, { colour: isSolid ? "panel" : "ink", isBold: isSolid });
    }
    labelLine.block(from, to);
  }
}
