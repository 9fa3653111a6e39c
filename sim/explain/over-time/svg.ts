/** Draws a sweep's figure over time: success, latency and staleness, with the faults shaded. It needs no browser. */
import type { ServiceLevels } from "../../metrics/over-time.ts";
import { OPERATION_KINDS } from "../../metrics/slices.ts";
import { shorten } from "../../text/shorten.ts";
import { countOf, formatCount, formatDuration } from "../../text/units.ts";
import { listOf } from "../value.ts";
import { figure as figureText } from "../estimates.ts";
import { BOLD, box, Canvas, linesOf } from "../figure/canvas.ts";
import { documentOf, WIDTH } from "../figure/document.ts";
import { FEW_SEEDS_NOTE, noiseLegend, UNKNOWN_NOTE } from "../noise.ts";
import { drawLabels, LABELS_WIDTH, labelsHeight, labelsOf, labelText } from "./labels.ts";
import type { Curve, OverTimeFigure, Scope, SeriesGroup } from "./model.ts";
import { drawPanel, type Panel } from "./panel.ts";
import { latencyScale, SHARE_SCALE, timeScale, type Scale } from "./scales.ts";

const MARGIN = 14;
const LEFT = 58;
const LABELS_LEFT = WIDTH.usual - MARGIN - LABELS_WIDTH;
const RIGHT = LABELS_LEFT - 12;
const TEXT_WIDTH = WIDTH.usual - 2 * MARGIN;
/** Above each panel: room for its title. */
const PANEL_GAP = 40;
const MAX_TEXT_LENGTH = 420;

const TITLES: Record<Scope, { readonly success: string; readonly latency: string }> = {
  both: { success: "Operations that succeed", latency: "Latency" },
  reads: { success: "Reads that succeed", latency: "Read latency" },
  writes: { success: "Writes that succeed", latency: "Write latency" },
};

/** `isInPage`: it has the page's colours, and leaves the title and the description to the page. */
export function overTimeSvg(figure: OverTimeFigure, { isInPage = false } = {}): string {
  const canvas = new Canvas(isInPage);
  if (!isInPage) {
    canvas.y = MARGIN;
    canvas.paragraph(shorten(figure.title, MAX_TEXT_LENGTH), MARGIN, TEXT_WIDTH, { size: 16, isBold: true });
    canvas.paragraph(shorten(figure.description, MAX_TEXT_LENGTH), MARGIN, TEXT_WIDTH, { colour: "ink-2" });
  }

  const measured = panelsOf(figure);
  const zeros = measured.filter((panel) => isZeroThroughout(figure, panel));
  const panels = measured.filter((panel) => !zeros.includes(panel));
  for (const group of figure.groups) drawGroup(canvas, group, panels, timeScale(figure.span));

  const zeroNotes = zeros.map(({ title }) => `${title}: 0% throughout, in every cell that is drawn.`);
  const caption = [...zeroNotes, ...notesOn(figure, panels)];
  for (const note of caption) canvas.paragraph(note, MARGIN, TEXT_WIDTH, { colour: "ink-2" });
  return documentOf(canvas, WIDTH.usual, figure.title, [...textAlternative(figure, panels), ...zeroNotes]);
}

const levelsIn = ({ groups }: OverTimeFigure, scope: Scope) =>
  groups.flatMap(({ series }) => series.flatMap(({ levels }) => levels[scope] ?? []));

/** The points of every cell's curve. */
function valuesOf(figure: OverTimeFigure, scope: Scope, level: keyof ServiceLevels): number[] {
  const points = levelsIn(figure, scope).flatMap(({ curves }) => curves[level]);
  return points.flatMap((point) => (point === null ? [] : point.mean));
}

function isZeroThroughout(figure: OverTimeFigure, { scope, level }: Panel): boolean {
  // A bin in which most seeds have no value is not on the curve, but counts in a label.
  const labelled = levelsIn(figure, scope).flatMap(({ before, during }) => [before[level], during[level]]);
  return level !== "p50Us" && [...valuesOf(figure, scope, level), ...labelled].every((value) => !value);
}

/** Those that the runs measured. All groups have the same scales, and so have reads and writes. */
function panelsOf(figure: OverTimeFigure): Panel[] {
  const scopes: readonly Scope[] = levelsIn(figure, "reads").length > 0 ? OPERATION_KINDS : ["both"];
  const share = { note: "", leastHeight: 80, scale: SHARE_SCALE };
  const panels = scopes.map((scope): Panel => ({ ...share, title: TITLES[scope].success, scope, level: "success" }));

  const latenciesIn = (scope: Scope) => [...valuesOf(figure, scope, "p50Us"), ...valuesOf(figure, scope, "p99Us")];
  const timeoutUs = (figure.timeoutNs ?? Infinity) / 1000;
  for (const scope of scopes.filter((candidate) => latenciesIn(candidate).length > 0)) {
    const scale = latencyScale(scopes.flatMap(latenciesIn));
    // The values have three digits, so one at the timeout may be just below it.
    const reachesTimeout = latenciesIn(scope).some((us) => us >= 0.99 * timeoutUs);
    panels.push({
      title: TITLES[scope].latency,
      note: `log scale; median, p99 (dotted)${reachesTimeout ? `, timeout of ${scale.format(timeoutUs)} (dashed)` : ""}`,
      leastHeight: 110,
      scope,
      level: "p50Us",
      tail: "p99Us",
      scale,
      limit: reachesTimeout ? timeoutUs : undefined,
    });
  }

  if (valuesOf(figure, "both", "stale").length > 0) {
    const note = "share of the reads that missed an acknowledged write";
    panels.push({ ...share, title: "Stale reads", note, scope: "both", level: "stale" });
  }
  return panels;
}

function drawGroup(canvas: Canvas, group: SeriesGroup, panels: readonly Panel[], time: Scale): void {
  if (panels.length === 0) return;
  const xOf = (timeNs: number): number => LEFT + time.shareOf(timeNs) * (RIGHT - LEFT);
  canvas.y += 8;
  canvas.paragraph(group.heading, MARGIN, TEXT_WIDTH, { size: 14, isBold: true });

  const rows = panels.map((panel) => {
    const labels = labelsOf(group.series, panel);
    return { panel, labels, height: Math.max(panel.leastHeight, labelsHeight(labels) - 12) };
  });
  const totalHeight = rows.reduce((sum, { height }) => sum + PANEL_GAP + height, 0);
  canvas.text("During the faults", LABELS_LEFT, canvas.y + 11, { size: 12, isBold: true });
  drawFaults(canvas, group, xOf, totalHeight + 6);

  for (const { panel, labels, height } of rows) {
    const titleStyle = { size: 13, isBold: true };
    canvas.text(panel.title, MARGIN, canvas.y + 22, titleStyle);
    canvas.text(panel.note, MARGIN + canvas.widthOf(panel.title, titleStyle) + 12, canvas.y + 23, { colour: "ink-2" });

    const top = canvas.y + PANEL_GAP;
    canvas.y = top + height;
    drawPanel(canvas, panel, { left: LEFT, right: RIGHT, top, bottom: canvas.y, xOf }, group.series);
    drawLabels(canvas, labels, LABELS_LEFT, top);
  }

  canvas.y += 6;
  for (const tick of time.ticks) {
    canvas.path(`M${Math.round(xOf(tick)) + 0.5} ${canvas.y}v4`, { stroke: "ink-2" });
    canvas.text(time.format(tick), xOf(tick), canvas.y + 13, { colour: "ink-2", anchor: "middle" });
  }
  const axisName = "When the operation was sent, in seconds after the first fault began";
  canvas.text(axisName, (LEFT + RIGHT) / 2, canvas.y + 31, { size: 12, anchor: "middle" });
  canvas.y += 46;
}

/**
 * Names the faults, and shades them down to `panelsHeight` below the name. A period is as dark as the share of the runs
 * that have a fault in it.
 */
function drawFaults(canvas: Canvas, group: SeriesGroup, xOf: (timeNs: number) => number, panelsHeight: number): void {
  const style = { size: 12, isBold: true, anchor: "middle" } as const;
  const lines = linesOf(shorten(group.faultName, MAX_TEXT_LENGTH), (RIGHT - MARGIN) / BOLD, style.size);
  const nameHeight = 15 * lines.length;

  let weightedX = 0;
  let weight = 0;
  for (const { fromNs, untilNs, share } of group.faults) {
    const width = Math.max(1, xOf(untilNs) - xOf(fromNs));
    const opacity = Number((0.02 + 0.07 * share).toFixed(3));
    canvas.path(box(xOf(fromNs), canvas.y, xOf(untilNs), nameHeight + panelsHeight), { fill: "ink", opacity });
    weightedX += (xOf(fromNs) + width / 2) * width * share;
    weight += width * share;
  }

  const middleX = weight === 0 ? xOf(0) : weightedX / weight;
  const halfWidth = Math.max(...lines.map((line) => canvas.widthOf(line, style))) / 2;
  const x = Math.min(Math.max(middleX, MARGIN + halfWidth), RIGHT - halfWidth);
  for (const [index, line] of lines.entries()) canvas.text(line, x, canvas.y + 11 + 15 * index, style);
  canvas.y += nameHeight;
}

/** What a label is, and what its comparison means. */
function labelNotes(figure: OverTimeFigure, panels: readonly Panel[]): string[] {
  const labelled = panels.map(({ scope, level }) => levelsIn(figure, scope).map((levels) => levels.differences[level]));
  const noises = labelled.flat().flatMap((difference) => difference?.noise.type ?? []);
  const hasBound = panels.some(({ scope }) => levelsIn(figure, scope).some(({ isMedianBound }) => isMedianBound));
  const comparison = noises.every((type) => type === "fewSeeds")
    ? FEW_SEEDS_NOTE
    : noiseLegend(shorten(figure.baseline, MAX_TEXT_LENGTH));
  return [
    "A label covers all operations during the faults (shaded), and is a mean over the seeds. For latency it is the " +
      "mean of each run's median, which a short peak in the curve hardly moves.",
    ...(hasBound ? ["≥ marks a lower bound: in some runs, most operations never completed."] : []),
    ...(noises.length > 0 ? [comparison] : []),
    ...(noises.includes("unknown") ? [UNKNOWN_NOTE] : []),
  ];
}

function notesOn(figure: OverTimeFigure, panels: readonly Panel[]): string[] {
  const { groups, omitted, widthsNs, runs } = figure;
  const notes: string[] = [];
  for (const { heading, series } of groups) {
    if (!series.some(({ lostWrites }) => lostWrites)) continue;
    const counts = series.flatMap(({ name, lostWrites }) =>
      lostWrites === undefined ? [] : `${name}: ${figureText(lostWrites, "count")}`,
    );
    notes.push(`Acknowledged writes lost per run${heading === "" ? "" : ` (${heading})`}: ${counts.join("; ")}.`);
  }

  const isPartial = runs.drawn < runs.total;
  const basis = `${isPartial ? `${formatCount(runs.drawn)} of ` : ""}${countOf(runs.total, "run")}`;
  const widths = listOf(widthsNs.map((ns) => formatDuration(ns)));
  const isShadeGraded = groups.some(({ faults }) => faults.some(({ share }) => share < 1));
  const hasGap = panels.some(({ scope }) => levelsIn(figure, scope).some(({ curves }) => hasInnerGap(curves.success)));
  const method = [
    ...labelNotes(figure, panels),
    ...(isShadeGraded ? ["The shade is lighter where fewer runs have a fault."] : []),
    ...(hasGap ? ["A gap in a curve of success means that most seeds sent no such operation then."] : []),
    `From ${basis}, in bins of ${widths}. A line is the mean of a cell's seeds, and its band has the middle 80%.`,
  ];
  notes.push(method.join(" "));

  if (omitted.length > 0) {
    notes.push(shorten(`${countOf(omitted.length, "cell")} not drawn: ${omitted.join("; ")}.`, MAX_TEXT_LENGTH));
  }
  return notes;
}

/** Before a curve's first point, the workload has not begun. That needs no explanation. */
const hasInnerGap = (curve: Curve): boolean => curve.some((point, bin) => point === null && Boolean(curve[bin - 1]));

function textAlternative({ groups }: OverTimeFigure, panels: readonly Panel[]): string[] {
  return groups.flatMap(({ heading, series }) =>
    panels.map((panel) => {
      const values = series.map((cell) => {
        const { value, remarks } = labelText(cell, panel);
        return `${cell.name}: ${value}${remarks.length > 0 ? ` (${remarks.join(", ")})` : ""}`;
      });
      return `${panel.title} during the faults${heading === "" ? "" : ` (${heading})`}: ${values.join("; ")}.`;
    }),
  );
}
