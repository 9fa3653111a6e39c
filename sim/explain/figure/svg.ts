/**
 * The figure of a run, or of two, as SVG. The replay shows these drawings, and `export --to svg` writes them.
 *
 * A figure plots the operations over time, above a lane for each node (`plot.ts`). A mark is the symbol for an
 * operation's outcome, and the steps are the numbered events of the run's explanation. An excerpt is the figure
 * recounted for a range of time. Drawing proceeds downwards from `canvas.y`.
 */
import { shorten } from "../../text/shorten.ts";
import { formatStepTimes } from "../../text/times.ts";
import { countOf, formatDuration } from "../../text/units.ts";
import { gapText, gapTitle, mainGaps } from "../leader-gaps.ts";
import { excerptOf } from "./build.ts";
import { groupsBy } from "./groups.ts";
import { BOLD, Canvas, fitted, textWidth, type Look } from "./canvas.ts";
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

/** Truncates a text that may come from a user. */
export const brief = (text: string): string => shorten(text, MOST_LETTERS);

/** A time axis for all the figures. Its gutter, left of the axis, fits the names of their lanes and rows. */
function frameOf(figures: readonly RunFigure[], width: number, range?: Period): Frame {
  const lanes = figures.flatMap((figure) => mainNodes([figure], MOST_LANES));
  const laneWidths = lanes.map(([name]) => textWidth(name!) + 10);
  const rowNamesOf = ({ rows, work, values }: RunFigure) =>
    work?.noun ?? values?.unit ?? rows.map(({ label }) => label);
  const rowWidths = ["operations", ...figures.flatMap(rowNamesOf)].map((name) => BOLD * textWidth(name) + 36);
  const gutter = Math.ceil(Math.min(width / 2, Math.max(...laneWidths, ...rowWidths)));

  const whole = { fromNs: 0, untilNs: Math.max(1, ...figures.map(({ endNs }) => endNs)) };
  return new Frame([MARGIN, MARGIN + gutter, width - MARGIN], range ?? whole);
}

/** Draws one run's steps, plot, axis and legend. `nodes` has the nodes of each lane. Returns what a click can select. */
function drawRun(canvas: Canvas, frame: Frame, figure: RunFigure, nodes: readonly string[][], height?: number) {
  const lanes = nodes.map((laneNodes) => laneOf(figure, laneNodes));
  const latencyHeight = figure.rows.length > 0 ? 200 : 0;
  const plotsHeight = (figure.work ?? figure.values) ? 230 : latencyHeight;
  const layout = layoutOf(frame, figure, lanes, height ?? plotsHeight + 18 * lanes.length);

  const steps = drawStepNumbers(canvas, frame, figure);
  const points = drawPlot(canvas, frame, figure, layout);
  for (const [index, { label }] of lanes.entries()) {
    canvas.text(fitted(label, frame.left - MARGIN - 8), MARGIN, canvas.y - (lanes.length - index - 0.5) * layout.lane);
  }
  frame.drawAxis(canvas);

  const legend = categoriesOf(figure).map(({ mark, label }): [Look, string] => [LOOKS[mark], label]);
  drawLegend(canvas, MARGIN, frame.right, legend);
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

/** A complete SVG file: the finding, the drawing, and below it the steps and an example of each harm. */
export function figureSvg(
  fullFigure: RunFigure,
  options: SvgOptions = {},
  drawFirst?: (canvas: Canvas) => void,
): string {
  const { width = WIDTH.usual, range, hasProse = true } = options;
  const isPartial = range !== undefined && range.untilNs - range.fromNs < fullFigure.endNs;
  const excerpt = isPartial ? excerptOf(fullFigure, range) : undefined;
  // A range shows every operation instead of a sample, even if it has no excerpt.
  const fallback = range && !fullFigure.isOutline ? { ...fullFigure, operations: fullFigure.unsampled } : fullFigure;
  const figure = excerpt ?? fallback;

  const canvas = titled(figure, options);
  drawFirst?.(canvas);
  const frame = frameOf([figure], width, range);
  drawRun(canvas, frame, figure, mainNodes([figure], MOST_LANES));
  const scope = excerpt ? "The counts cover this range only." : "The title and the counts cover the whole run.";
  if (isPartial) canvas.paragraph(scope, MARGIN, width, { colour: "ink-2" });

  // The SVG's description for screen readers always needs the steps. Without `hasProse`, they are drawn on a scratch
  // canvas.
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

/**
 * Two runs on the same scales. Above them is `trade`, the sentences on what is better and worse in the second. With a
 * `height`, the drawing is for the interactive page rather than a file.
 */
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

  const runHeight = height && (height - canvas.y) / 2 - 118;
  const targets = runs.map(({ figure, label }) => {
    const sameCluster = figures.filter(({ nodes }) => nodes[0] === figure.nodes[0]);
    canvas.y += 10;
    write(brief(label), 12, true);
    write(brief(`${leadSentence(figure)} ${mediansText(figure)}`), 11);
    const drawn = drawRun(canvas, frame, { ...figure, decades }, mainNodes(sameCluster, MOST_LANES), runHeight);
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

/** Writes the numbered steps, and returns them as sentences for the text alternative. */
export function drawStepList(canvas: Canvas, frame: Frame, figure: RunFigure): string[] {
  const times = formatStepTimes(figure.steps.map(({ timeNs }) => timeNs));
  // Up to MOST_STEPS steps, and always the last one, which is the outcome.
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

/** Examples of operations that have the same mark, in order of time. */
function examplesOf(figure: RunFigure, operations: readonly FigureOperation[]): FigureOperation[] {
  if (operations.length === 0) return [];

  const isInFault = ({ sentNs }: FigureOperation): boolean =>
    figure.faults.some(({ fromNs, untilNs }) => fromNs <= sentNs && sentNs < untilNs);
  const bestOf = (group: readonly FigureOperation[]): FigureOperation =>
    group.find(({ reason }) => reason) ?? group.find(isInFault) ?? group[0]!;
  const areUnserved = ["failed", ...unansweredMarks, "delayed", "refused"].includes(operations[0]!.mark);
  if (!areUnserved) return [bestOf(operations)];

  // A long outage may have several causes. After the commonest, a reason needs a tenth of the operations to be shown.
  return groupsBy(operations, (operation) => reasonOf(figure, operation))
    .sort((a, b) => b[1].length - a[1].length)
    .slice(0, MOST_EXAMPLES)
    .filter(([, group], rank) => rank === 0 || 10 * group.length >= operations.length)
    .map(([, group]) => bestOf(group))
    .sort((a, b) => a.sentNs - b.sentNs);
}

function exampleTexts(figure: RunFigure, frame: Frame): string[] {
  const byMark = harmfulMarks.map((mark) =>
    figure.operations.filter((operation) => operation.mark === mark && frame.shows(operation.sentNs)),
  );
  return byMark
    .flatMap((sameMark) => examplesOf(figure, sameMark))
    .map((example) => {
      const error = example.error ? ` (${brief(example.error)})` : "";
      const title = `Example (${markLabels[example.mark]}): ${brief(operationTitle(example))}${error}`;
      return `${title}. ${brief(reasonOf(figure, example))}`;
    });
}
