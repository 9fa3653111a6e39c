/** Draws a sweep's figure over time: success, latency and staleness, with the faults shaded. It needs no browser. */
import type { ServiceLevels } from "../../metrics/over-time.ts";
import { shorten } from "../../text/shorten.ts";
import { countOf, formatCount, formatDuration } from "../../text/units.ts";
import { listOf } from "../value.ts";
import { figure as figureText } from "../estimates.ts";
import { BOLD, box, Canvas, fitted } from "../figure/canvas.ts";
import { documentOf, WIDTH } from "../figure/document.ts";
import type { Curve, OverTimeFigure, Series, SeriesGroup } from "./model.ts";
import { drawPanel, labelName, valueText, type Panel } from "./panel.ts";
import { latencyScale, SHARE_SCALE, timeScale, type Scale } from "./scales.ts";

const MARGIN = 14;
const LEFT = 58;
const RIGHT = WIDTH.usual - MARGIN;
const TEXT_WIDTH = WIDTH.usual - 2 * MARGIN;
/** Above each panel: room for its title, and for the labels of curves at its top. */
const PANEL_GAP = 50;
const MAX_TEXT_LENGTH = 420;

/** `isInPage`: it has the page's colours, and leaves the title and the description to the page. */
export function overTimeSvg(figure: OverTimeFigure, { isInPage = false } = {}): string {
  const canvas = new Canvas(isInPage);
  if (!isInPage) {
    canvas.y = MARGIN;
    canvas.paragraph(shorten(figure.title, MAX_TEXT_LENGTH), MARGIN, TEXT_WIDTH, { size: 16, isBold: true });
    canvas.paragraph(shorten(figure.description, MAX_TEXT_LENGTH), MARGIN, TEXT_WIDTH, { colour: "ink-2" });
  }

  const panels = panelsOf(figure);
  for (const group of figure.groups) drawGroup(canvas, group, panels, timeScale(figure.span));
  for (const note of notesOn(figure)) canvas.paragraph(note, MARGIN, TEXT_WIDTH, { colour: "ink-2" });
  return documentOf(canvas, WIDTH.usual, figure.title, textAlternative(figure, panels));
}

/** Those that the runs measured. All groups have the same scales. */
function panelsOf({ groups, timeoutNs }: OverTimeFigure): Panel[] {
  const valuesOf = (level: keyof ServiceLevels): number[] =>
    groups
      .flatMap(({ series }) => series.flatMap(({ curves }) => curves[level]))
      .flatMap((point) => (point === null ? [] : [point.low, point.high]));
  const panels: Panel[] = [
    { title: "Operations that succeed", note: "", height: 100, level: "success", scale: SHARE_SCALE },
  ];

  const latenciesUs = [...valuesOf("p50Us"), ...valuesOf("p99Us")];
  if (latenciesUs.length > 0) {
    const timeoutUs = (timeoutNs ?? Infinity) / 1000;
    // The values have three digits, so one at the timeout may be just below it.
    const reachesTimeout = latenciesUs.some((us) => us >= 0.99 * timeoutUs);
    panels.push({
      title: "Latency",
      note: "median, and 99th percentile (dotted), on a log scale",
      height: 135,
      level: "p50Us",
      tail: "p99Us",
      scale: latencyScale(latenciesUs),
      limit: reachesTimeout ? { name: "timeout", value: timeoutUs } : undefined,
    });
  }

  if (valuesOf("stale").length > 0) {
    const note = "share of the reads that missed an acknowledged write";
    panels.push({ title: "Stale reads", note, height: 100, level: "stale", scale: SHARE_SCALE });
  }
  return panels;
}

function drawGroup(canvas: Canvas, group: SeriesGroup, panels: readonly Panel[], time: Scale): void {
  const xOf = (timeNs: number): number => LEFT + time.shareOf(timeNs) * (RIGHT - LEFT);
  canvas.y += 8;
  canvas.paragraph(group.heading, MARGIN, TEXT_WIDTH, { size: 14, isBold: true });

  let height = 20;
  for (const panel of panels) height += PANEL_GAP + panel.height;
  const faultX = drawFaults(canvas, group, xOf, height);
  canvas.y += 14;

  // Truncated names may be equal, as those of a matrix with two settings are. Numbers then refer to the full names.
  const needsKey = group.series.some(({ name }) => labelName(name) !== name);
  const series = needsKey ? group.series.map(numbered) : group.series;

  for (const panel of panels) {
    const titleStyle = { size: 13, isBold: true };
    canvas.text(panel.title, MARGIN, canvas.y + 20, titleStyle);
    canvas.text(panel.note, MARGIN + canvas.widthOf(panel.title, titleStyle) + 12, canvas.y + 21, { colour: "ink-2" });

    const top = canvas.y + PANEL_GAP;
    canvas.y = top + panel.height;
    drawPanel(canvas, panel, { left: LEFT, right: RIGHT, top, bottom: canvas.y, xOf, faultX }, series);
  }

  canvas.y += 6;
  for (const tick of time.ticks) {
    canvas.path(`M${Math.round(xOf(tick)) + 0.5} ${canvas.y}v4`, { stroke: "ink-2" });
    canvas.text(time.format(tick), xOf(tick), canvas.y + 13, { colour: "ink-2", anchor: "middle" });
  }
  const axisName = "When the operation was sent, in seconds after the first fault began";
  canvas.text(axisName, (LEFT + RIGHT) / 2, canvas.y + 31, { size: 12, anchor: "middle" });
  canvas.y += 46;

  if (!needsKey) return;
  for (const { name } of series) canvas.paragraph(shorten(name, MAX_TEXT_LENGTH), MARGIN, TEXT_WIDTH, {});
}

const numbered = (cell: Series, index: number): Series => ({ ...cell, name: `(${index + 1}) ${cell.name}` });

/** A period is as dark as the share of the runs that have a fault in it. Returns the x of the faults' name. */
function drawFaults(canvas: Canvas, group: SeriesGroup, xOf: (timeNs: number) => number, height: number): number {
  let weightedX = 0;
  let weight = 0;
  for (const { fromNs, untilNs, share } of group.faults) {
    const width = Math.max(1, xOf(untilNs) - xOf(fromNs));
    const opacity = Number((0.02 + 0.07 * share).toFixed(3));
    canvas.path(box(xOf(fromNs), canvas.y, xOf(untilNs), height), { fill: "ink", opacity });
    weightedX += (xOf(fromNs) + width / 2) * width * share;
    weight += width * share;
  }

  const middleX = weight === 0 ? xOf(0) : weightedX / weight;
  const style = { size: 12, isBold: true, anchor: "middle" } as const;
  const name = fitted(group.faultName, TEXT_WIDTH / BOLD, style.size);
  const halfWidth = canvas.widthOf(name, style) / 2;
  canvas.text(name, Math.min(Math.max(middleX, MARGIN + halfWidth), RIGHT - halfWidth), canvas.y + 11, style);
  return middleX;
}

function notesOn({ groups, omitted, widthsNs, runs }: OverTimeFigure): string[] {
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
  const hasGap = groups.some(({ series }) => series.some(({ curves }) => hasInnerGap(curves.success)));
  const method = [
    "Labels give the mean during the faults (shaded), and before them if that differs.",
    ...(isShadeGraded ? ["The shade is lighter where fewer runs have a fault."] : []),
    ...(hasGap ? ["A gap in the first panel means that no operation was sent, as when all clients wait."] : []),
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
      const values = series.map((cell) => `${cell.name}: ${valueText(cell, panel)}`);
      return `${panel.title} during the faults${heading === "" ? "" : ` (${heading})`}: ${values.join("; ")}.`;
    }),
  );
}
