/**
 * A panel's labels. They stand in a column to its right, one below the other in the order of the cells, so none can
 * cover a curve or another label.
 */
import { sumBy } from "../../data/sum.ts";
import { shorten } from "../../text/shorten.ts";
import { BOLD, linesOf, type Canvas } from "../figure/canvas.ts";
import { noiseMark } from "../noise.ts";
import type { Series } from "./model.ts";
import type { Panel } from "./panel.ts";
import { CELL_STYLES } from "./styles.ts";

export const LABELS_WIDTH = 214;
/** The room for a label's mark, to the left of its text. */
const MARK_WIDTH = 14;
const TEXT_WIDTH = LABELS_WIDTH - MARK_WIDTH;
const LINE_HEIGHT = 13;
const LABEL_GAP = 4;
const MAX_NAME_LENGTH = 200;
/** A label gives the value before the fault too, if the two differ by more than this share. */
const NOTABLE_CHANGE = 0.15;

interface Label {
  readonly style: number;
  /** The cell's name and its value. */
  readonly heading: readonly string[];
  readonly remarks: readonly string[];
}

export function labelsOf(series: readonly Series[], panel: Panel): Label[] {
  return series.map((cell) => {
    const { value, remarks } = labelText(cell, panel);
    return {
      style: cell.style,
      heading: linesOf(`${shorten(cell.name, MAX_NAME_LENGTH)}: ${value}`, TEXT_WIDTH / BOLD),
      remarks: remarks.length === 0 ? [] : fittedRemarks(remarks),
    };
  });
}

/** On one line if they fit, and otherwise on one each. */
function fittedRemarks(remarks: readonly string[]): string[] {
  const joined = linesOf(remarks.join("; "), TEXT_WIDTH);
  return joined.length === 1 ? joined : remarks.flatMap((remark) => linesOf(remark, TEXT_WIDTH));
}

const heightOf = ({ heading, remarks }: Label): number => LINE_HEIGHT * (heading.length + remarks.length) + LABEL_GAP;

export const labelsHeight = (labels: readonly Label[]): number => sumBy(labels, (label) => heightOf(label));

export function drawLabels(canvas: Canvas, labels: readonly Label[], left: number, top: number): void {
  let y = top;
  for (const label of labels) {
    const { colour, shape } = CELL_STYLES[label.style]!;
    canvas.marks([{ x: left + 5, y }], { shape, fill: colour });
    for (const [index, line] of [...label.heading, ...label.remarks].entries()) {
      const style = index < label.heading.length ? { colour, isBold: true } : ({ colour: "ink-2" } as const);
      canvas.text(line, left + MARK_WIDTH, y + index * LINE_HEIGHT, style);
    }
    y += heightOf(label);
  }
}

/** The value during the faults. Its remarks compare it with the value before the faults, and with the first cell's. */
export function labelText(cell: Series, panel: Panel): { readonly value: string; readonly remarks: string[] } {
  const { level, scope, scale } = panel;
  const { before, during, isMedianBound } = cell.levels[scope]!;
  const usual = before[level];
  const value = during[level];
  if (value === null && usual === null) return { value: "not measured", remarks: [] };
  if (!cell.hasFaults) return { value: scale.format(usual!), remarks: ["without a fault"] };
  // A fault without a duration, such as a clock's jump, may meet no operation.
  if (during.success === null) return { value: scale.format(usual!), remarks: ["before the fault"] };
  if (value === null) return { value: "no value", remarks: [`${scale.format(usual!)} before`] };

  const text = `${level === "p50Us" && isMedianBound ? "≥" : ""}${scale.format(value)}`;
  const isOtherText = usual !== null && scale.format(usual) !== text;
  const isNotable = isOtherText && Math.abs(value - usual) > NOTABLE_CHANGE * Math.max(value, usual);
  // After a difference, the earlier value would read as an earlier difference.
  const earlier = isNotable ? [`${scale.format(usual)} before`] : [];
  return { value: text, remarks: [...earlier, ...markOf(cell, panel)] };
}

function markOf(cell: Series, { level, scope }: Panel): string[] {
  const difference = cell.levels[scope]!.differences[level];
  // The caption says that there are too few seeds.
  if (difference === undefined || difference.noise.type === "fewSeeds") return [];
  return [noiseMark(difference, level === "p50Us" ? "duration" : "ratio", level === "success" ? "more" : "less")];
}
