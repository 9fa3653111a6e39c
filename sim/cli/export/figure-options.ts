/** The flags of `export --to svg`. */
import { WIDTH } from "../../explain/figure/document.ts";
import type { SvgOptions } from "../../explain/figure/svg.ts";
import type { Args } from "../command.ts";
import { UsageError } from "../exit.ts";
import { durationOrNothing } from "./start.ts";

export interface FigureOptions extends SvgOptions {
  readonly isSequence: boolean;
}

const PIXELS: Readonly<Record<string, number>> = { px: 1, in: 96, cm: 96 / 2.54, mm: 96 / 25.4, pt: 96 / 72 };

export function figureOptions(args: Args): FigureOptions {
  const isSequence = args.flag("sequence");
  const range = rangeOf(args.text("range"));
  if (isSequence && range !== undefined) {
    throw new UsageError("--range cannot be used with --sequence", "The diagram shows all steps of the failure.");
  }
  return { isSequence, range, width: widthOf(args.text("width")), hasProse: !args.flag("bare") };
}

function rangeOf(text: string | undefined): SvgOptions["range"] {
  if (text === undefined) return undefined;
  const ends = text.split("..").map((end) => (end.trim() === "0" ? 0 : durationOrNothing(end.trim())));
  const [fromNs = NaN, untilNs = NaN] = ends;
  if (ends.length === 2 && fromNs >= 0 && fromNs < untilNs) return { fromNs, untilNs };
  throw new UsageError(`--range takes a start and a later end, such as 4.9s..5.5s, not '${text}'`);
}

function widthOf(text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  const [, number, unit = "px"] = /^([\d.]+) ?(px|in|cm|mm|pt)?$/.exec(text) ?? [];
  const width = Math.round(Number(number) * PIXELS[unit]!);
  if (width >= WIDTH.least && width <= WIDTH.most) return width;
  throw new UsageError(`--width takes a length from 3in to 40in, not '${text}'`, "For example: 3.3in, 120mm or 900px.");
}
