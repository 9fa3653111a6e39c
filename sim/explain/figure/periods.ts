/** A line of labelled bars, such as faults or outages. A label is never truncated: if it does not fit, it is left out. */
import { LabelLine, textWidth, type Canvas, type Colour } from "./canvas.ts";
import type { Frame } from "./frame.ts";
import type { LabelledPeriod } from "./model.ts";

export const PERIOD_HEIGHT = 17;
const MOST_LABELS = 12;
/** In pixels. */
const LEAST_GAP = 2;

/** `periods`: the most important first. */
export function drawPeriods(canvas: Canvas, frame: Frame, periods: readonly LabelledPeriod[], colour: Colour): void {
  const line = new LabelLine(frame.left, frame.right);
  const shown = frame.within(periods).slice(0, MOST_LABELS);
  const starts = shown.map((period) => frame.extent(period)[0] + 3);
  canvas.path(frame.boxes(periods, canvas.y + 1, 2), { fill: colour });

  // Bars that touch would read as one, so a tick marks where the later one begins.
  const extents = shown.map((period) => frame.extent(period));
  const joints = extents.filter(([left], at) =>
    extents.some(([, right], other) => other !== at && Math.abs(left - right) < LEAST_GAP),
  );
  const ticks = joints.map(([left]) => `M${Math.round(left)} ${canvas.y + 1}v${PERIOD_HEIGHT - 4}`);
  if (ticks.length > 0) canvas.path(ticks.join(""), { stroke: colour });

  shown.forEach(({ text, short = text }, at) => {
    const x = starts[at]!;
    const room = Math.min(frame.right, ...starts.filter((other) => other > x)) - x;
    const label = textWidth(text) <= room ? text : short;
    const left = Math.min(x, frame.right - textWidth(label));
    if (line.take(left, textWidth(label))) canvas.text(label, left, canvas.y + 10, { colour });
  });
  canvas.y += PERIOD_HEIGHT;
}
