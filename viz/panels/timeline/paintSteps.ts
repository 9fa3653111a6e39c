/** The numbers of the summary's steps, on the timeline's axis. */
import type { Picture } from "./brush.ts";

const RADIUS = 8;
const COLORS = { fault: "--fault", event: "--ink-2", harm: "--bad", recovery: "--good" } as const;

export interface StepMark {
  readonly x: number;
  /** Where its event is. */
  readonly eventX: number;
  readonly number: number;
  readonly color: string;
}

/** The steps in the window. Those that would overlap move away from the one that the run is about. */
export function stepMarks(picture: Picture): StepMark[] {
  const { steps = [], focus = -1 } = picture.view.run.story.summary ?? {};
  const marks = steps
    .map(({ event, kind }, at) => ({
      x: picture.xOf(event),
      eventX: picture.xOf(event),
      number: at + 1,
      color: COLORS[kind],
    }))
    .filter(({ x }) => x >= -1 && x <= picture.width + 1);
  for (let at = 1; at < marks.length; at += 1)
    if (marks[at]!.number > focus + 1) marks[at]!.x = Math.max(marks[at]!.x, marks[at - 1]!.x + 2 * RADIUS);
  for (let at = marks.length - 1; at >= 0; at -= 1)
    marks[at]!.x = Math.min(marks[at]!.x, (marks[at + 1]?.x ?? picture.width + RADIUS) - 2 * RADIUS);
  marks.forEach((mark, at) => (mark.x = Math.max(mark.x, (marks[at - 1]?.x ?? -RADIUS) + 2 * RADIUS)));
  return marks;
}

export const coversText = (marks: readonly StepMark[], left: number, right: number): boolean =>
  marks.some(({ x }) => x + RADIUS > left && x - RADIUS < right);

/** A line leads from each number to its event, at the bottom of the axis. */
export function paintSteps(picture: Picture, marks: readonly StepMark[], height: number): void {
  const { context } = picture;
  context.save();
  context.font = picture.font(10.5, 700);
  context.textAlign = "center";
  context.textBaseline = "middle";
  context.lineWidth = 1.25;
  for (const { x, eventX, number, color } of marks) {
    context.fillStyle = context.strokeStyle = picture.color(color);
    context.beginPath();
    context.moveTo(x, 2 * RADIUS - 1);
    context.lineTo(x, 2 * RADIUS + 1);
    context.lineTo(eventX, height - 3);
    context.lineTo(eventX, height);
    context.stroke();
    context.beginPath();
    context.arc(x, RADIUS, RADIUS - 0.5, 0, 2 * Math.PI);
    context.fill();
    context.fillStyle = picture.color("--panel");
    context.fillText(String(number), x, RADIUS + 0.5, 2 * RADIUS - 4);
  }
  context.restore();
}
