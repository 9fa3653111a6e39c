/** Labelled bars, such as faults. Those that would hide each other's label go on separate lines. */
import { fitted, LabelLine, textWidth, type Canvas, type Colour } from "./canvas.ts";
import { MARGIN, type Frame } from "./frame.ts";
import type { Period } from "./model.ts";
import { LABEL_HEIGHT } from "./rows.ts";

export const MOST_LABELS = 8;
/** A label that is cut shorter says nothing. */
const MIN_LABEL_WIDTH = 110;

export interface PeriodLine {
  readonly periods: Period[];
  readonly labels: { readonly x: number; readonly text: string }[];
  readonly space: LabelLine;
}

/** `periods`: the most important first. Only {@link MOST_LABELS} get a label, and the others share the first line. */
export function arrange(
  frame: Frame,
  periods: readonly (Period & { readonly text: string })[],
  mostLines: number,
): PeriodLine[] {
  const lines: PeriodLine[] = [];
  for (const period of periods.slice(0, MOST_LABELS)) {
    const from = frame.x(period.fromNs) + 2;
    const put = (line: PeriodLine, width: number, reach = 20): boolean => {
      const text = fitted(period.text, width);
      const x = line.space.place(from, textWidth(text), Math.max(reach, from + textWidth(text) - frame.right + 1));
      if (x !== undefined) line.labels.push({ x, text });
      return x !== undefined;
    };
    const overlaps = ({ fromNs, untilNs }: Period): boolean => fromNs < period.untilNs && period.fromNs < untilNs;
    const whole = frame.right - frame.left;
    let line = lines.find((one) => !one.periods.some(overlaps) && put(one, whole));
    if (line === undefined && lines.length < mostLines) {
      line = { periods: [], labels: [], space: new LabelLine(frame.left, frame.right) };
      lines.push(line);
      put(line, whole);
    }
    // Without another line, a label is shortened or moves aside.
    line ??= lines.find((one) => put(one, Math.max(MIN_LABEL_WIDTH, one.space.roomAt(from) - 8), MIN_LABEL_WIDTH));
    (line ?? lines[0]!).periods.push(period);
  }
  for (const period of periods.slice(MOST_LABELS)) lines[0]!.periods.push(period);
  return lines;
}

export function drawPeriods(
  canvas: Canvas,
  frame: Frame,
  name: string,
  lines: readonly PeriodLine[],
  colour: Colour,
): void {
  if (lines.length > 0) canvas.text(name, MARGIN, canvas.y + 8, { colour: "ink-2" });
  for (const { periods, labels } of lines) {
    canvas.path(frame.boxes(periods, canvas.y, 2), { fill: colour });
    for (const { x, text } of labels) canvas.text(text, x, canvas.y + 8, { colour });
    canvas.y += LABEL_HEIGHT;
  }
}
