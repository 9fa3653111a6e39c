/** One run on a time axis: faults, the run's subject, operations, outages and lanes. Pages and files all draw this. */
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
const LANE = { least: 15, most: 48 };
const MIN_PLOT = 33;
/** Up to this many lanes matter more than a plot. */
const MOST_OWN_LANES = 8;
const MIN_SHARED_LANES = 5;

/** The heights of the rows. They do not change as the reader zooms. */
export interface PlotLayout {
  /** By fault: its line. */
  readonly lineOf: readonly number[];
  readonly lines: readonly (readonly [name: string, Colour, periods: readonly LabelledPeriod[]])[];
  readonly chart: number;
  readonly operations: number;
  readonly lanes: readonly Lane[];
  readonly lane: number;
  readonly lanesTop: number;
  readonly height: number;
}

/** The line's name and the headline already say what a total outage is. A partial one says who was not served. */
function outageLabel(outage: Outage): string {
  return outage.scope === "all" ? formatDuration(lengthOf(outage)) : outageText(outage);
}

/** Fills `height`, and takes more if the rows need it. */
export function layoutOf(frame: Frame, figure: RunFigure, lanes: readonly Lane[], height: number): PlotLayout {
  const { faults, outages, leaderGaps, work, values, rows } = figure;
  const extents = faults.map(({ fromNs, untilNs, text, short = text }): [number, number] => {
    const width = faults.length > MOST_FAULT_LINES || !frame.shows(fromNs, untilNs) ? 0 : textWidth(short) + 6;
    return [Math.min(frame.x(fromNs), frame.right - width), Math.max(frame.x(untilNs), frame.x(fromNs) + width)];
  });
  const lineOf = packed(extents).map((line) => Math.min(line, MOST_FAULT_LINES - 1));
  const labelled = (one: Period, text: string) => ({ ...one, text, short: formatDuration(lengthOf(one)) });
  const all: PlotLayout["lines"] = [
    ...[...new Set(lineOf)].map(
      (line) => [line ? "" : "faults", "fault", faults.filter((_, at) => lineOf[at] === line)] as const,
    ),
    ["no leader", "accent", leaderGaps.map((gap) => labelled(gap, gapLabel(gap)))],
    [
      outages.every(({ scope }) => scope === "all") ? "outages" : "disrupted",
      "bad",
      outages.map((outage) => labelled(outage, outageLabel(outage))),
    ],
  ];
  const lines = all.filter(([, , periods]) => frame.within(periods).length > 0);
  const room = height - PERIOD_HEIGHT * lines.length;
  const shares = (rows.length > 0 ? 1 : 0) + ((work ?? values) ? 2 : 0);
  const wanted = Math.floor((room * (shares === 0 ? 1 : shares === 1 ? 0.53 : 0.3)) / Math.max(1, lanes.length));
  const leastShare = shares === 1 ? 1.5 * MIN_PLOT : MIN_PLOT;
  const spare = Math.floor((room - shares * leastShare) / Math.max(1, lanes.length));
  const lane = Math.max(LANE.least, Math.min(LANE.most, wanted, spare));
  const share = Math.max(leastShare, Math.floor((room - lane * lanes.length) / (shares || 1)));
  const operations = rows.length > 0 ? share : 0;
  const chart = shares * share - operations;
  const lanesTop = PERIOD_HEIGHT * lines.length + chart + operations;
  return { lineOf, lines, chart, operations, lanes, lane, lanesTop, height: lanesTop + lane * lanes.length };
}

/** Stays within `height`: first nodes share a lane, and then the latency and the chart give way. */
export function fittedLayout(
  frame: Frame,
  figure: RunFigure,
  lanesFor: (most: number) => Lane[],
  height: number,
): PlotLayout {
  const bare = { ...figure, rows: [], work: undefined, values: undefined };
  const roomIn = (one: RunFigure): number => Math.floor((height - layoutOf(frame, one, [], 0).height) / LANE.least);
  const count = lanesFor(Infinity).length;
  const needed = count > MOST_OWN_LANES ? MIN_SHARED_LANES : count;
  const fitting = [figure, { ...figure, rows: [] }, bare].find((one) => roomIn(one) >= needed) ?? {
    ...bare,
    leaderGaps: [],
  };
  const lanes = lanesFor(count > roomIn(fitting) ? Math.min(MOST_OWN_LANES, roomIn(fitting)) : count);
  return layoutOf(frame, fitting, lanes, height);
}

/** Returns the operations that a click can select. */
export function drawPlot(canvas: Canvas, frame: Frame, figure: RunFigure, layout: PlotLayout): Point[] {
  const { lines, chart, operations, lanes, lane, lanesTop, height } = layout;
  const top = canvas.y;
  const faults = frame.within(figure.faults).filter(({ nodes }) => nodes !== undefined);
  canvas.path(frame.boxes(faults, top, lanesTop), { fill: "fault", opacity: 0.08 });
  lanes.forEach(({ nodes }, at) => {
    const own = faults.filter((fault) => fault.nodes!.some((node) => nodes.includes(node)));
    canvas.path(frame.boxes(own, top + lanesTop + at * lane, lane), { fill: "fault", opacity: 0.08 });
  });
  for (const [name, colour, periods] of lines) {
    canvas.text(name, frame.margin, canvas.y + 10, { colour: "ink-2" });
    drawPeriods(canvas, frame, periods, colour);
  }
  for (const [, { timeNs, event, kind }] of shownSteps(figure, frame, MOST_STEPS))
    canvas.path(`M${Math.round(frame.x(timeNs, event))} ${canvas.y}V${top + height}`, {
      stroke: STEP_COLOURS[kind],
      opacity: 0.2,
    });
  const ofChart = chart > 0 ? drawChart(canvas, frame, figure, chart) : [];
  if (chart > 0) canvas.path(`M${frame.margin} ${canvas.y}H${frame.right}`, { stroke: "line-2", width: 0.5 });
  const ofRows = operations > 0 ? drawRows(canvas, frame, figure, operations) : [];
  drawLanes(canvas, frame, figure, lanes, lane);
  return [...ofChart, ...ofRows];
}
