/**
 * One run on a time axis. The replay and saved files both draw this. From the top:
 *
 * - lines of labelled periods: faults, gaps without a leader, and outages;
 * - the chart, of work or of one key's values, if the run has one;
 * - the operations, by latency;
 * - a lane for each node.
 *
 * `layoutOf` or `fittedLayout` computes the heights, in pixels, and `drawPlot` then draws.
 */
import { lengthOf, type Outage } from "../../metrics/outages/outage.ts";
import { formatDuration } from "../../text/units.ts";
import { gapLabel } from "../leader-gaps.ts";
import { outageText } from "../outages.ts";
import { textWidth, type Canvas, type Colour } from "./canvas.ts";
import { drawChart } from "./chart.ts";
import { packed, type Frame } from "./frame.ts";
import { drawLanes, type Lane } from "./lanes.ts";
import type { LabelledPeriod, Period, RunFigure } from "./model.ts";
import { drawPeriods, PERIOD_HEIGHT } from "./periods.ts";
import { drawRows, type Point } from "./rows.ts";
import { MOST_STEPS, shownSteps, STEP_COLOURS } from "./steps.ts";

const MOST_FAULT_LINES = 4;
/** The limits of a lane's height. */
const LANE = { least: 15, most: 48 };
/** The least height of the operations. The chart has twice that. */
const MIN_PLOT = 33;
/** Up to this many nodes keep separate lanes, even if a plot has to be left out for them. */
const MOST_OWN_LANES = 8;
/** A larger cluster may put several nodes in one lane. A plot is left out if fewer lanes than this would fit. */
const MIN_SHARED_LANES = 5;

/** The heights of the rows. They do not change as the reader zooms. */
export interface PlotLayout {
  /** By fault: its line. */
  readonly lineOf: readonly number[];
  readonly lines: readonly (readonly [name: string, Colour, periods: readonly LabelledPeriod[]])[];
  /** The heights of the chart and of the operations, or 0 if they are left out. */
  readonly chart: number;
  readonly operations: number;
  readonly lanes: readonly Lane[];
  /** The height of each lane. */
  readonly lane: number;
  readonly lanesTop: number;
  readonly height: number;
}

/** A total outage needs only its length, since the line's name says the rest. A partial one says what was not served. */
function outageLabel(outage: Outage): string {
  return outage.scope === "all" ? formatDuration(lengthOf(outage)) : outageText(outage);
}

/** Fills `height`, and takes more if the rows need it. */
export function layoutOf(frame: Frame, figure: RunFigure, lanes: readonly Lane[], height: number): PlotLayout {
  const { faults, outages, leaderGaps, work, values, rows } = figure;

  // Pack the faults into lines. If they are few, each also reserves room for its label.
  const extents = faults.map(({ fromNs, untilNs, text, short = text }): [number, number] => {
    const labelWidth = faults.length > MOST_FAULT_LINES || !frame.shows(fromNs, untilNs) ? 0 : textWidth(short) + 6;
    return [
      Math.min(frame.x(fromNs), frame.right - labelWidth),
      Math.max(frame.x(untilNs), frame.x(fromNs) + labelWidth),
    ];
  });
  // `packed` gives each extent a line on which it overlaps no other. The last line takes the overflow.
  const lineOf = packed(extents).map((line) => Math.min(line, MOST_FAULT_LINES - 1));

  const labelled = (period: Period, text: string) => ({ ...period, text, short: formatDuration(lengthOf(period)) });
  // If two labels collide, that of the earlier item stays.
  const longestGapsFirst = leaderGaps.toSorted((a, b) => lengthOf(b) - lengthOf(a));
  const candidateLines: PlotLayout["lines"] = [
    ...[...new Set(lineOf)].map(
      (line) => [line ? "" : "faults", "fault", faults.filter((_, at) => lineOf[at] === line)] as const,
    ),
    ["no leader", "accent", longestGapsFirst.map((gap) => labelled(gap, gapLabel(gap)))],
    [
      outages.every(({ scope }) => scope === "all") ? "outages" : "disrupted",
      "bad",
      outages.map((outage) => labelled(outage, outageLabel(outage))),
    ],
  ];
  const lines = candidateLines.filter(([, , periods]) => frame.within(periods).length > 0);

  // The lanes get a part of the remaining height. The rest is divided into shares: 1 for the operations, 2 for the chart.
  const remainingHeight = height - PERIOD_HEIGHT * lines.length;
  const shares = (rows.length > 0 ? 1 : 0) + ((work ?? values) ? 2 : 0);
  const leastShare = shares === 1 ? 1.5 * MIN_PLOT : MIN_PLOT;
  // The lanes get 100% if there is no plot (0 shares), 53% with only the operations (1), and 30% with a chart (2 or 3).
  const lanesPart = [1, 0.53][shares] ?? 0.3;
  const wantedLane = Math.floor((remainingHeight * lanesPart) / Math.max(1, lanes.length));
  const largestLane = Math.floor((remainingHeight - shares * leastShare) / Math.max(1, lanes.length));
  const laneHeight = Math.max(LANE.least, Math.min(LANE.most, wantedLane, largestLane));

  const shareHeight = Math.max(leastShare, Math.floor((remainingHeight - laneHeight * lanes.length) / (shares || 1)));
  const operationsHeight = rows.length > 0 ? shareHeight : 0;
  const chartHeight = shares * shareHeight - operationsHeight;
  const lanesTop = PERIOD_HEIGHT * lines.length + chartHeight + operationsHeight;
  return {
    lineOf,
    lines,
    chart: chartHeight,
    operations: operationsHeight,
    lanes,
    lane: laneHeight,
    lanesTop,
    height: lanesTop + laneHeight * lanes.length,
  };
}

/** Stays within `height`: first nodes share a lane, and then the latencies, the chart and the leader gaps are left out. */
export function fittedLayout(
  frame: Frame,
  figure: RunFigure,
  lanesFor: (most: number) => Lane[],
  height: number,
): PlotLayout {
  // With no lanes and a height of 0, `layoutOf` returns the least height that everything else needs.
  const lanesThatFit = (variant: RunFigure): number =>
    Math.floor((height - layoutOf(frame, variant, [], 0).height) / LANE.least);
  const laneCount = lanesFor(Infinity).length;
  const neededLanes = laneCount > MOST_OWN_LANES ? MIN_SHARED_LANES : laneCount;

  const withoutLatency = { ...figure, rows: [] };
  const withoutPlots = { ...withoutLatency, work: undefined, values: undefined };
  const smallest = { ...withoutPlots, leaderGaps: [] };
  const fitting =
    [figure, withoutLatency, withoutPlots].find((variant) => lanesThatFit(variant) >= neededLanes) ?? smallest;

  const maxLanes = lanesThatFit(fitting);
  const lanes = lanesFor(laneCount > maxLanes ? Math.min(MOST_OWN_LANES, maxLanes) : laneCount);
  return layoutOf(frame, fitting, lanes, height);
}

/** Returns the operations that a click can select. */
export function drawPlot(canvas: Canvas, frame: Frame, figure: RunFigure, layout: PlotLayout): Point[] {
  const { lines, chart: chartHeight, operations: operationsHeight, lanes, lane: laneHeight, lanesTop, height } = layout;
  const top = canvas.y;

  // A fault shades the plots, and the lanes of the nodes that it affects.
  const faults = frame.within(figure.faults).filter(({ nodes }) => nodes !== undefined);
  canvas.path(frame.boxes(faults, top, lanesTop), { fill: "fault", opacity: 0.08 });
  lanes.forEach(({ nodes }, index) => {
    const laneFaults = faults.filter((fault) => fault.nodes!.some((node) => nodes.includes(node)));
    canvas.path(frame.boxes(laneFaults, top + lanesTop + index * laneHeight, laneHeight), {
      fill: "fault",
      opacity: 0.08,
    });
  });

  for (const [name, colour, periods] of lines) {
    canvas.text(name, frame.margin, canvas.y + 10, { colour: "ink-2" });
    drawPeriods(canvas, frame, periods, colour);
  }

  // A faint vertical line at each step of the failure's explanation.
  for (const [, { timeNs, event, kind }] of shownSteps(figure, frame, MOST_STEPS)) {
    canvas.path(`M${Math.round(frame.x(timeNs, event))} ${canvas.y}V${top + height}`, {
      stroke: STEP_COLOURS[kind],
      opacity: 0.2,
    });
  }

  const chartPoints = chartHeight > 0 ? drawChart(canvas, frame, figure, chartHeight) : [];
  if (chartHeight > 0) canvas.path(`M${frame.margin} ${canvas.y}H${frame.right}`, { stroke: "line-2", width: 0.5 });
  const rowPoints = operationsHeight > 0 ? drawRows(canvas, frame, figure, operationsHeight) : [];
  drawLanes(canvas, frame, figure, lanes, laneHeight);
  return [...chartPoints, ...rowPoints];
}
