/** The figure of a run, or of two, as SVG. The replay shows these drawings, and `export --to svg` writes them. */
import { shorten } from "../../text/shorten.ts";
import { formatStepTimes } from "../../text/times.ts";
import { countOf, formatDuration } from "../../text/units.ts";
import { gapText, gapTitle, mainGaps } from "../leader-gaps.ts";
import { excerptOf } from "./build.ts";
import { groupsBy } from "./groups.ts";
import { BOLD, Canvas, fitted, textWidth } from "./canvas.ts";
import { documentOf, WIDTH } from "./document.ts";
import { Frame, MARGIN } from "./frame.ts";
import { laneOf, mainNodes } from "./lanes.ts";
import {
  harmfulMarks,
  markLabels,
  unansweredMarks,
  type FigureOperation,
  type Period,
  type RunFigure,
} from "./model.ts";
import { drawPlot, layoutOf } from "./plot.ts";
import { categoriesOf, drawLegend, LOOKS } from "./rows.ts";
import { leadSentence } from "./sentences.ts";
import { drawStepNumber, drawStepNumbers, MOST_STEPS, shownSteps } from "./steps.ts";
import { operationTitle, reasonOf } from "./why.ts";

const MOST_LANES = 8;
/** The maximum length of one text, which may come from a user. */
const MOST_LETTERS = 300;
/** The maximum number of example operations for one mark. */
const MOST_EXAMPLES = 3;

export interface SvgOptions {
  readonly width?: number | undefined;
  readonly range?: Period | undefined;
  /** Without prose, the file has only the title and the drawing. */
  readonly hasProse?: boolean | undefined;
}

export interface LabelledFigure {
  readonly figure: RunFigure;
  /** What sets it apart from the other run, such as `synchronous_mode: true`. */
  readonly label: string;
}

export const brief = (text: string): string => shorten(text, MOST_LETTERS);

function frameOf(figures: readonly RunFigure[], width: number, range?: Period): Frame {
  const names = figures.flatMap((one) => mainNodes([one], MOST_LANES)).map(([name]) => textWidth(name!) + 10);
  const labelsOf = ({ rows, work, values }: RunFigure) => work?.noun ?? values?.unit ?? rows.map(({ label }) => label);
  const rows = ["operations", ...figures.flatMap(labelsOf)];
  const gutter = Math.ceil(Math.min(width / 2, Math.max(...names, ...rows.map((one) => BOLD * textWidth(one) + 36))));
  const whole = { fromNs: 0, untilNs: Math.max(1, ...figures.map(({ endNs }) => endNs)) };
  return new Frame([MARGIN, MARGIN + gutter, width - MARGIN], range ?? whole);
}

function drawRun(canvas: Canvas, frame: Frame, figure: RunFigure, nodes: readonly string[][], height?: number) {
  const lanes = nodes.map((some) => laneOf(figure, some));
  const plots = (figure.work ?? figure.values) ? 230 : figure.rows.length > 0 ? 200 : 0;
  const layout = layoutOf(frame, figure, lanes, height ?? plots + 18 * lanes.length);
  const steps = drawStepNumbers(canvas, frame, figure);
  const points = drawPlot(canvas, frame, figure, layout);
  for (const [at, { label }] of lanes.entries())
    canvas.text(fitted(label, frame.left - MARGIN - 8), MARGIN, canvas.y - (lanes.length - at - 0.5) * layout.lane);
  frame.drawAxis(canvas);
  drawLegend(
    canvas,
    MARGIN,
    frame.right,
    categoriesOf(figure).map(({ mark, label }) => [LOOKS[mark], label]),
  );
  return { steps, points };
}

/** A canvas for a file, with the finding as its title. */
export function titled(figure: RunFigure, { width = WIDTH.usual, hasProse = true }: SvgOptions): Canvas {
  const canvas = new Canvas(false);
  canvas.y = MARGIN;
  canvas.paragraph(brief(leadSentence(figure)), MARGIN, width - 2 * MARGIN, { size: 13, isBold: true });
  if (hasProse) canvas.paragraph(brief(figure.violation ?? ""), MARGIN, width - 2 * MARGIN, { colour: "bad" });
  if (hasProse) canvas.paragraph(originOf(figure), MARGIN, width - 2 * MARGIN, { colour: "ink-2" });
  canvas.y += 8;
  return canvas;
}

/** The finding, the drawing, and as prose the steps and an example of each harm. */
export function figureSvg(whole: RunFigure, options: SvgOptions = {}, drawFirst?: (canvas: Canvas) => void): string {
  const { width = WIDTH.usual, range, hasProse = true } = options;
  const isPart = range !== undefined && range.untilNs - range.fromNs < whole.endNs;
  const excerpt = isPart ? excerptOf(whole, range) : undefined;
  const figure = excerpt ?? (range && !whole.isOutline ? { ...whole, operations: whole.unsampled } : whole);
  const canvas = titled(figure, options);
  drawFirst?.(canvas);
  const frame = frameOf([figure], width, range);
  drawRun(canvas, frame, figure, mainNodes([figure], MOST_LANES));
  const scope = excerpt ? "The counts cover this range only." : "The title and the counts cover the whole run.";
  if (isPart) canvas.paragraph(scope, MARGIN, width, { colour: "ink-2" });
  // The text alternative has the prose in either case.
  const prose = hasProse ? canvas : new Canvas(false);
  const steps = drawStepList(prose, frame, figure);
  const gaps = mainGaps(frame.within(figure.leaderGaps)).map((gap) => `${gapTitle(gap)}: ${gapText(gap)}`);
  const notes = [...gaps.map((text) => shorten(text, 3 * MOST_LETTERS)), ...exampleTexts(figure, frame)];
  for (const text of notes) {
    prose.y += 5;
    prose.paragraph(text, MARGIN, width - 2 * MARGIN, { colour: "ink-2" });
  }
  return documentOf(canvas, width, brief(leadSentence(figure)), [brief(figure.violation ?? ""), ...steps, ...notes]);
}

/** Two runs on the same scales, below what the second gained and paid. With a `height`, it is for the page. */
export function comparisonDrawing(
  runs: readonly LabelledFigure[],
  trade: string[],
  options: SvgOptions = {},
  height?: number,
) {
  const { width = WIDTH.usual, range, hasProse = height === undefined } = options;
  const canvas = new Canvas(height !== undefined);
  const figures = runs.map(({ figure }) => figure);
  const frame = frameOf(figures, width, range);
  const powers = figures.flatMap((figure) => figure.decades);
  const decades = [Math.min(...powers), Math.max(...powers)] as const;
  const write = (text: string, size: number, isBold = false): void =>
    canvas.paragraph(text, MARGIN, width - 2 * MARGIN, { size, isBold, colour: isBold ? "ink" : "ink-2" });
  canvas.y = 6;
  for (const text of trade) write(shorten(text, 2 * MOST_LETTERS), 13, true);
  const each = height && (height - canvas.y) / 2 - 118;
  const targets = runs.map(({ figure, label }) => {
    const alike = figures.filter(({ nodes }) => nodes[0] === figure.nodes[0]);
    canvas.y += 10;
    write(brief(label), 12, true);
    write(brief(`${leadSentence(figure)} ${mediansText(figure)}`), 11);
    const drawn = drawRun(canvas, frame, { ...figure, decades }, mainNodes(alike, MOST_LANES), each);
    if (hasProse) drawStepList(canvas, frame, figure);
    return drawn;
  });
  const description = runs.map(({ figure, label }) => brief(`${label}: ${leadSentence(figure)}`));
  return { svg: documentOf(canvas, width, trade.join(" "), description), frame, targets };
}

function mediansText({ medians }: RunFigure): string {
  const texts = medians.map(({ name, ns }) => `${name} ${formatDuration(ns)}`);
  return texts.length === 0 ? "" : `Median latency: ${texts.join(", ")}.`;
}

const originOf = (figure: RunFigure): string =>
  brief(
    `${figure.scenario} · ${figure.protocol} · ${countOf(figure.nodes.length, "node")} · seed ${figure.seed}. ${mediansText(figure)}`,
  );

export function drawStepList(canvas: Canvas, frame: Frame, figure: RunFigure): string[] {
  const times = formatStepTimes(figure.steps.map(({ timeNs }) => timeNs));
  // The last step is the outcome.
  const shown = new Map([...shownSteps(figure, frame, MOST_STEPS), ...shownSteps(figure, frame, Infinity).slice(-1)]);
  const left = MARGIN + 34 + Math.max(...times.map((time) => textWidth(time)));
  canvas.y += 6;
  return [...shown].map(([at, step]) => {
    canvas.y += 3;
    drawStepNumber(canvas, at, step, MARGIN + 8, canvas.y + 7);
    canvas.text(times[at]!, left - 8, canvas.y + 7, { colour: "ink-2", anchor: "end" });
    canvas.paragraph(shorten(step.text, 1.5 * MOST_LETTERS) || "–", left, frame.right - left);
    return `${times[at]}: ${brief(step.text)}.`;
  });
}

/** Operations that were not served get one for each frequent reason, because a long outage may have several causes. */
function examplesOf(figure: RunFigure, alike: readonly FigureOperation[]): FigureOperation[] {
  const isInFault = ({ sentNs }: FigureOperation): boolean =>
    figure.faults.some(({ fromNs, untilNs }) => fromNs <= sentNs && sentNs < untilNs);
  const best = (some: readonly FigureOperation[]): FigureOperation =>
    some.find(({ reason }) => reason) ?? some.find(isInFault) ?? some[0]!;
  if (alike.length === 0) return [];
  if (!["failed", ...unansweredMarks, "delayed", "refused"].includes(alike[0]!.mark)) return [best(alike)];
  return groupsBy(alike, (one) => reasonOf(figure, one))
    .sort((a, b) => b[1].length - a[1].length)
    .filter(([, some], at) => at === 0 || (at < MOST_EXAMPLES && 10 * some.length >= alike.length))
    .map(([, some]) => best(some))
    .sort((a, b) => a.sentNs - b.sentNs);
}

function exampleTexts(figure: RunFigure, frame: Frame): string[] {
  const byMark = harmfulMarks.map((mark) =>
    figure.operations.filter((one) => one.mark === mark && frame.shows(one.sentNs)),
  );
  return byMark
    .flatMap((alike) => examplesOf(figure, alike))
    .map((example) => {
      const error = example.error ? ` (${brief(example.error)})` : "";
      const title = `Example (${markLabels[example.mark]}): ${brief(operationTitle(example))}${error}`;
      return `${title}. ${brief(reasonOf(figure, example))}`;
    });
}
