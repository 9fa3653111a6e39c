/** The mean over two settings, as a map of colours with the figures in it. */
import { axisLeft, group as groupBy, max, min, scaleBand, scaleLinear, scaleLog, select, sort, type ScaleBand } from "d3";
import { sumBy } from "../../sim/data/sum.ts";
import { h, s } from "../dom.ts";
import { rampColour } from "./colour.ts";
import type { CellData, PlotData, SweepPage } from "../../sim/campaign/sweep/page-data.ts";
import { estimateOf, figure, interval, shareOfRuns } from "./format.ts";
import { CHARACTER, drawBottom, frame, HEIGHT, MARGIN, shortened, WIDTH, type Frame } from "./frame.ts";
import { opensFigure } from "./points.ts";

/** Smaller fields have no room for their figure. */
const LEAST_FIELD = 54;

/** The most that names to the left may take of the width. */
const WIDEST_NAMES = 260;

/** A logarithmic `y` is that of the colours. */
export function drawHeat(page: SweepPage, { metric, by, y: colours }: PlotData): HTMLElement {
  const { unit } = page.metrics[metric]!;
  const [across, up] = by.map((axis) => page.axes[axis]!) as [SweepPage["axes"][number], SweepPage["axes"][number]];
  const left = Math.min(WIDEST_NAMES, Math.max(MARGIN.left, 20 + CHARACTER * max(up.values, (value) => value.length)!));
  const x = scaleBand(across.values, [left, WIDTH - MARGIN.right]).padding(0.03);
  const y = scaleBand(up.values, [HEIGHT - MARGIN.bottom, MARGIN.top]).padding(0.05);
  const fields = fieldsOf(page, metric, by as [number, number]);
  const means = fields.flatMap(({ mean }) => mean ?? []);
  const [least, most] = [min(means) ?? 0, max(means) ?? 1];
  const domain = least === most ? [least - 1, most + 1] : [least, most];
  const shareOf = colours === "log" && least > 0 ? scaleLog(domain, [0, 1]) : scaleLinear(domain, [0, 1]);

  const isPartial = fields.some(({ mean, isWhole }) => mean !== null && !isWhole);
  const box = frame(`${metric} over ${across.path} and ${up.path}`, ramp(figure(least, unit), figure(most, unit), isPartial));
  for (const field of fields) {
    const [column, row] = [across.values[field.columns]!, up.values[field.rows]!];
    const place = { x: x(column)!, y: y(row)!, width: x.bandwidth(), height: y.bandwidth() };
    const text = `${figure(field.mean, unit, field.isLowerBound)}${field.mean === null || field.isWhole ? "" : "*"}`;
    const rect = drawField(box, place, field.mean === null ? undefined : shareOf(field.mean), text);
    const measured = field.cells.filter(({ figures }) => figures[metric]);
    const middle = sort(measured, ({ figures }) => estimateOf(figures[metric]!).value)[(measured.length - 1) >> 1];
    if (middle !== undefined) opensFigure(rect, page, middle, metric);
    rect.addEventListener("pointerleave", () => box.tooltip.hide());
    rect.addEventListener("pointerenter", () => {
      const [only] = field.cells as [CellData];
      const [figures, isOne] = [only.figures[metric] ?? null, field.cells.length === 1];
      const more = isOne ? [interval(figures && estimateOf(figures).ci95, unit), shareOfRuns(only, figures)] : [`over ${field.cells.length} cells`];
      box.tooltip.show((place.x + place.width / 2) / WIDTH, place.y / HEIGHT, h("b", {}, figure(field.mean, unit, field.isLowerBound)), h("div", {}, `${column} and ${row}`), ...more.map((one) => h("div", { class: "quiet" }, one)));
    });
  }
  drawBottom(box.svg, x, across.path, (value) => shortened(value, x.step()));
  drawNames(box, y, left);
  box.svg.append(s("text", { class: "axis-name", x: 4, y: 11 }, up.path));
  return box.element;
}

interface Place {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

/** A field with its figure; only its outline where there is none. */
function drawField({ marks }: Frame, place: Place, share: number | undefined, text: string): SVGRectElement {
  const rect = s("rect", { class: share === undefined ? "field is-empty" : "field", ...place, rx: 3, style: share === undefined ? undefined : `fill:${rampColour(share)}` });
  marks.append(rect);
  if (place.width < LEAST_FIELD || place.height < 18) return rect;
  marks.append(s("text", { class: (share ?? 0) > 0.32 ? "field-text is-on" : "field-text", x: place.x + place.width / 2, y: place.y + place.height / 2 }, text));
  return rect;
}

function drawNames({ svg }: Frame, y: ScaleBand<string>, left: number): void {
  const group = s("g", { class: "axis left", transform: `translate(${left} 0)` });
  svg.prepend(group);
  select(group).call(axisLeft(y).tickSize(0).tickPadding(8).tickFormat((value) => shortened(value, left - 20)));
}

interface Field {
  readonly columns: number;
  readonly rows: number;
  /** Null where no run had a value. */
  readonly mean: number | null;
  /** Whether every run had one. */
  readonly isWhole: boolean;
  readonly isLowerBound: boolean;
  readonly cells: readonly CellData[];
}

/** Where further settings vary, a field is the mean over them. */
function fieldsOf({ cells }: SweepPage, metric: string, [across, up]: readonly [number, number]): Field[] {
  const groups = groupBy(cells, ({ at }) => `${at[across]!}/${at[up]!}`);
  return [...groups.values()].map((group): Field => {
    const { at } = group[0]!;
    const measured = group.flatMap(({ figures }) => figures[metric] ?? []);
    const mean = measured.length === 0 ? null : sumBy(measured, (one) => estimateOf(one).value) / measured.length;
    const isLowerBound = measured.some((one) => estimateOf(one).isLowerBound);
    return { columns: at[across]!, rows: at[up]!, mean, isLowerBound, isWhole: measured.length === group.length && measured.every(({ missing }) => missing === 0), cells: group };
  });
}

function ramp(least: string, most: string, isPartial: boolean): HTMLElement {
  const stops = Array.from({ length: 21 }, (_, x) =>
    s("rect", { x, width: 21 - x, height: 1, style: `fill:${rampColour(x / 20)}` }),
  );
  return h("div", { class: "legend" }, least, s("svg", { class: "ramp", viewBox: "0 0 21 1", "aria-hidden": "true" }, ...stops), most, isPartial && h("span", { class: "legend-note" }, "* some runs had no value and are excluded"));
}
