/** One run on a time axis: its steps, faults, nodes, operations and outages. */
import { lengthOf } from "../../metrics/outages/outage.ts";
import { formatInstant } from "../../text/times.ts";
import { caughtUpNs } from "../impact.ts";
import { gapLabel } from "../leader-gaps.ts";
import { outageText } from "../outages.ts";
import type { Canvas, Colour } from "./canvas.ts";
import { MARGIN, type Frame } from "./frame.ts";
import { drawLanes, lanesOf } from "./lanes.ts";
import { shownSteps, type FigureStep, type Period, type RunFigure } from "./model.ts";
import { arrange, drawPeriods, MOST_LABELS } from "./periods.ts";
import { drawRows, hasHarm, LABEL_HEIGHT, type Point } from "./rows.ts";

export const MOST_STEPS = 24;
const STEP_HEIGHT = 18;
const STEP_WIDTH = 16;
/** A lower plot has one row of operations, and nothing else. */
export const MIN_LABELLED_HEIGHT = 90;

/** A lower plot has one line of faults, and none of elections. */
const LOW_HEIGHT = 150;

/** From the most generous to the most compact. */
const DENSITIES = [
  { lanes: 8, lane: 20, row: 46 },
  { lanes: 8, lane: 16, row: 34 },
  { lanes: 6, lane: 14, row: 26 },
  { lanes: 4, lane: 14, row: 22 },
  { lanes: 2, lane: 14, row: 22 },
  { lanes: 0, lane: 0, row: 20 },
] as const;

export const STEP_COLOURS: Readonly<Record<FigureStep["kind"], Colour>> = {
  fault: "fault",
  harm: "bad",
  recovery: "good",
  event: "ink-2",
};

/** What a click can select. */
export interface Targets {
  readonly points: readonly Point[];
  readonly steps: readonly { readonly x: number; readonly y: number; readonly step: FigureStep }[];
}

export function drawPlot(canvas: Canvas, frame: Frame, figure: RunFigure, maxHeight = Infinity): Targets {
  const { faults, outages, rows, leaderGaps } = figure;
  const hasLabels = maxHeight >= MIN_LABELLED_HEIGHT;
  const steps = drawStepNumbers(canvas, frame, figure);
  const top = canvas.y;
  // The faults that are steps matter most.
  const isStep = ({ fromNs }: Period): number => Number(figure.steps.some(({ timeNs }) => timeNs === fromNs));
  const ranked = faults.length > MOST_LABELS ? faults.toSorted((a, b) => isStep(b) - isStep(a)) : faults;
  const faultLines = arrange(frame, ranked, faultLinesIn(maxHeight, faults.length));
  const gaps = leaderGaps.toSorted((a, b) => lengthOf(b) - lengthOf(a)).map((gap) => ({ ...gap, text: gapLabel(gap) }));
  const gapLines = maxHeight > LOW_HEIGHT ? arrange(frame, gaps, 1) : [];
  const outageLines = arrange(
    frame,
    outages.map((outage) => ({ ...outage, text: outageText(outage) })),
    1,
  );
  const labelLines = faultLines.length + gapLines.length + outageLines.length + rows.filter(hasHarm).length;
  const room = maxHeight - STEP_HEIGHT - LABEL_HEIGHT * labelLines;
  const density =
    DENSITIES.find(({ lanes, lane, row }) => lanesOf(figure, lanes).length * lane + rows.length * row <= room) ??
    DENSITIES.at(-1)!;
  if (hasLabels) {
    drawPeriods(canvas, frame, "faults", faultLines, "fault");
    drawLanes(canvas, frame, figure, lanesOf(figure, density.lanes), density.lane);
    drawPeriods(canvas, frame, "elections", gapLines, "accent");
  }
  const height = hasLabels ? density.row : maxHeight - STEP_HEIGHT;
  const points = drawRows(canvas, frame, figure, { height, hasLabels });
  canvas.y = Math.max(canvas.y, top + 10);
  if (hasLabels) drawPeriods(canvas, frame, "outages", outageLines, "bad");
  canvas.path(frame.boxes(faults, top, canvas.y - top), { fill: "fault", opacity: 0.1 }, "back");
  return { points, steps };
}

/** A few faults all keep their labels. Of a long series, some labels stand for the rest. */
function faultLinesIn(maxHeight: number, faults: number): number {
  if (maxHeight <= LOW_HEIGHT) return 1;
  return faults > MOST_LABELS ? 2 : Math.min(MOST_LABELS, Math.floor(maxHeight / 60));
}

/** Numbers that would overlap move aside, and a line leads to their time. */
function drawStepNumbers(canvas: Canvas, frame: Frame, figure: RunFigure): Targets["steps"] {
  const shown = shownSteps(figure, Math.min(MOST_STEPS, Math.floor((frame.right - frame.left) / STEP_WIDTH)));
  if (shown.length === 0) return [];
  const y = canvas.y + 8;
  let previous = -Infinity;
  canvas.text("steps", MARGIN, y, { colour: "ink-2" });
  canvas.y += STEP_HEIGHT;
  return shown.map(([position, step], at) => {
    const last = frame.right - STEP_WIDTH * (shown.length - 1 - at);
    const x = (previous = Math.round(Math.min(last, Math.max(previous + STEP_WIDTH, frame.x(step.timeNs)))));
    const stroke = STEP_COLOURS[step.kind];
    canvas.path(`M${x} ${y + 5}L${Math.round(frame.x(step.timeNs))} ${y + 10}`, { stroke });
    canvas.path(`M${x} ${y}h0`, { stroke, width: 14 });
    canvas.text(String(position + 1), x, y, { size: 9, colour: "panel", isBold: true, anchor: "middle" });
    return { x, y, step };
  });
}

/** When the replicas had caught up after the last fault, if they did and no write was lost. */
export function catchUpText({ impact, lostWrites }: RunFigure): string {
  const last = impact?.groups.at(-1);
  const atNs = last && caughtUpNs(last);
  if (atNs === undefined || atNs === last!.untilNs || lostWrites > 0) return "";
  return `The replicas caught up at ${formatInstant(atNs)}.`;
}
