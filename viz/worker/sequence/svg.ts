/** A failure's sequence diagram as a file. The page and `export --to svg --sequence` both write this. */
import { box, linesOf, textWidth, type Canvas, type Colour } from "../../../sim/explain/figure/canvas.ts";
import { Frame, MARGIN } from "../../../sim/explain/figure/frame.ts";
import type { RunFigure } from "../../../sim/explain/figure/model.ts";
import { drawStepNumber } from "../../../sim/explain/figure/steps.ts";
import { documentOf, WIDTH } from "../../../sim/explain/figure/document.ts";
import { brief, drawStepList, titled, type SvgOptions } from "../../../sim/explain/figure/svg.ts";
import { formatStepTimes } from "../../../sim/text/times.ts";
import type { Story } from "../../model/narrative/story.ts";

type Diagram = Pick<Story, "sequence" | "lifelines">;

/**
 * Draws the rows from top to bottom, at `canvas.y`. A row's `from` and `to` are indexes of lifelines (the participants'
 * vertical lines), or -1 for a row across all of them.
 */
export function sequenceSvg(
  figure: RunFigure,
  { sequence = [], lifelines = [] }: Diagram,
  options: SvgOptions,
): string {
  const { width = WIDTH.usual, hasProse = true } = options;
  const canvas = titled(figure, options);
  const times = formatStepTimes(sequence.map(({ timeNs }) => timeNs));
  const left = MARGIN + 26 + Math.max(0, ...times.map((time) => textWidth(time)));
  const frame = new Frame([MARGIN, left, width - MARGIN], { fromNs: 0, untilNs: Infinity });
  const column = (frame.right - left) / lifelines.length;
  const xOf = (at: number): number => Math.round(at < 0 ? (left + frame.right) / 2 : left + (at + 0.5) * column);

  // Moves down, and extends every lifeline by the same height.
  const advance = (height: number): void => {
    canvas.path(lifelines.map((_, at) => `M${xOf(at)} ${canvas.y}v${height}`).join(""), { stroke: "line-2" });
    canvas.y += height;
  };
  // Writes wrapped, centred text, on a background that hides the lifelines behind it.
  const write = (text: string, middle: number, room: number, colour: Colour): void => {
    for (const line of linesOf(brief(text), Math.min(frame.right - left, room))) {
      const half = textWidth(line) / 2;
      const x = Math.max(left + half, Math.min(frame.right - half, middle));
      advance(13);
      canvas.path(box(x - half, canvas.y - 13, x + half, 13), { fill: "panel" });
      canvas.text(line, x, canvas.y - 7, { colour, anchor: "middle" });
    }
  };

  drawNames(canvas, lifelines, xOf, column);
  sequence.forEach(({ type, from, to, label, change, place = "", step = -1 }, at) => {
    const numberedStep = figure.steps[step];
    let colour: Colour = type === "fault" ? "fault" : "ink";
    if (numberedStep?.kind === "harm" || type === "lost") colour = "bad";
    const middle = (xOf(from) + xOf(to)) / 2;
    const room = from < 0 ? width : Math.max(180, (Math.abs(to - from) + 1) * column);
    const tip = 6 * Math.sign(from - to);

    advance(7);
    if (type !== "fold") canvas.text(times[at]!, MARGIN, canvas.y + 6, { colour: "ink-2" });
    if (numberedStep) drawStepNumber(canvas, step, numberedStep, left - 12, canvas.y + 6);
    write(label || " ", middle, room, type === "fold" ? "ink-2" : colour);
    // The arrow ends in a cross if the message was lost, and otherwise in an arrowhead.
    const head = type === "lost" ? "m-3-3l6 6m0-6l-6 6" : `m${tip}-3l${-tip} 3l${tip} 3`;
    if (from !== to) canvas.path(`M${xOf(from)} ${canvas.y + 3}H${xOf(to)}${head}`, { stroke: colour });
    if (from !== to) advance(7);
    write(`${change} ${place}`.trim(), middle, room, "ink-2");
  });

  if (hasProse) drawStepList(canvas, frame, figure);
  return documentOf(
    canvas,
    width,
    brief(figure.headline),
    figure.steps.map(({ text }) => `${brief(text)}.`),
  );
}

function drawNames(
  canvas: Canvas,
  lifelines: NonNullable<Story["lifelines"]>,
  xOf: (at: number) => number,
  room: number,
) {
  const top = canvas.y;
  const bottoms = lifelines.map(({ name, detail }, at) => {
    canvas.y = top;
    canvas.paragraph(brief(name), xOf(at), room - 4, { isBold: true, anchor: "middle" });
    canvas.paragraph(brief(detail), xOf(at), room - 4, { colour: "ink-2", anchor: "middle" });
    return canvas.y;
  });
  canvas.y = Math.max(top, ...bottoms);
}
