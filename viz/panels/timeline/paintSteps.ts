/** The numbers of the summary's steps, on the timeline's axis. */
import type { Picture } from "./brush.ts";

const RADIUS = 8;
const COLORS = { fault: "--fault", event: "--ink-2", harm: "--bad", recovery: "--good" } as const;

export interface StepMark {
  readonly x: number;
  readonly number: number;
  readonly color: string;
}

/** The steps in the window. Those that would overlap move left, so the last one stays at its event. */
export function stepMarks(picture: Picture): StepMark[] {
  const steps = picture.view.run.story.summary?.steps ?? [];
  const marks = steps
    .map(({ event, kind }, at) => ({ x: picture.xOf(event), number: at + 1, color: COLORS[kind] }))
    .filter(({ x }) => x >= -1 && x <= picture.width + 1);
  for (let at = marks.length - 1; at >= 0; at -= 1)
    marks[at]!.x = Math.min(marks[at]!.x, (marks[at + 1]?.x ?? picture.width + RADIUS) - 2 * RADIUS);
  marks.forEach((mark, at) => (mark.x = Math.max(mark.x, (marks[at - 1]?.x ?? -RADIUS) + 2 * RADIUS)));
  return marks;
}

export const coversText = (marks: readonly StepMark[], left: number, right: number): boolean =>
  marks.some(({ x }) => x + RADIUS > left && x - RADIUS < right);

export function paintSteps(picture: Picture, marks: readonly StepMark[]): void {
  const { context } = picture;
  context.save();
  context.font = picture.font(10.5, 700);
  context.textAlign = "center";
  context.textBaseline = "middle";
  for (const { x, number, color } of marks) {
    context.fillStyle = picture.color(color);
    context.beginPath();
    context.arc(x, RADIUS, RADIUS - 0.5, 0, 2 * Math.PI);
    context.fill();
    context.fillStyle = picture.color("--panel");
    context.fillText(String(number), x, RADIUS + 0.5);
  }
  context.restore();
}
