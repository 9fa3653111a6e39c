/** Draws the numbered badges of a run's steps, which are the events that its explanation lists. */
import type { Canvas, Colour } from "./canvas.ts";
import type { Frame } from "./frame.ts";
import type { FigureStep, RunFigure } from "./model.ts";

export const STEP_WIDTH = 17;
export const MOST_STEPS = 24;
export const STEP_COLOURS = { fault: "fault", harm: "bad", recovery: "good", event: "ink-2" } satisfies Record<
  string,
  Colour
>;

/** A badge that a click can select. `at` is the step's index. */
export interface StepTarget {
  readonly x: number;
  readonly y: number;
  readonly at: number;
}

/** At most `limit` of the steps in the range. With a violation they are the last, which lead to it, or else the first. */
export function shownSteps({ steps, violation }: RunFigure, frame: Frame, limit: number): [at: number, FigureStep][] {
  const inRange = [...steps.entries()].filter(([, { timeNs }]) => frame.shows(timeNs));
  return violation === undefined ? inRange.slice(0, limit) : inRange.slice(Math.max(0, inRange.length - limit));
}

export function drawStepNumber(canvas: Canvas, at: number, { kind }: FigureStep, x: number, y: number): void {
  canvas.path(`M${Math.round(x)} ${y}h.01`, { stroke: STEP_COLOURS[kind], width: 15 });
  canvas.text(String(at + 1), x, y, { colour: "panel", isBold: at < 9, anchor: "middle" });
}

/** Numbers that would overlap move aside, and a line leads to their time. */
export function drawStepNumbers(canvas: Canvas, frame: Frame, figure: RunFigure): StepTarget[] {
  const room = Math.min(MOST_STEPS, Math.floor((frame.right - frame.left) / STEP_WIDTH));
  const candidates = shownSteps(figure, frame, figure.violation === undefined ? Infinity : room);
  const xs = candidates.map(([, { timeNs, event }]) => frame.x(timeNs, event));

  // If there are many steps, an ordinary one within 3 pixels of the previous step is left out.
  const areFew = 2 * candidates.length <= room;
  const startsCluster = (index: number): boolean => index === 0 || xs[index]! - xs[index - 1]! > 3;
  const isKept = ([, { kind }]: [number, FigureStep], index: number): boolean =>
    areFew || kind !== "event" || startsCluster(index);
  const shown = candidates.filter(isKept).slice(0, room);

  const y = canvas.y + 8;
  let x = frame.left - STEP_WIDTH / 2;
  canvas.y += 21;
  return shown.map(([at, step], nth) => {
    const exact = Math.round(frame.x(step.timeNs, step.event));
    x = Math.min(frame.right - STEP_WIDTH * (shown.length - nth - 0.5), Math.max(x + STEP_WIDTH, exact));
    canvas.path(`M${x} ${y + 7}L${exact} ${y + 13}`, { stroke: STEP_COLOURS[step.kind] });
    drawStepNumber(canvas, at, step, x, y);
    return { x, y, at };
  });
}
