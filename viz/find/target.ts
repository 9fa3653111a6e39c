/** A position in a run, as the user types it: `#4112` is an event, and `7.3s` a time. */
import { sumBy } from "../../sim/data/sum.ts";
import { parseDuration, QuantityError } from "../../sim/scenario/values/quantities.ts";
import { formatInstant, formatStepTimes } from "../../sim/text/times.ts";
import type { Run } from "../model/run.ts";

export interface TypedTime {
  readonly timeNs: number;
  /** The value of its last digit: a millisecond for `8.031s`. */
  readonly precisionNs: number;
}

export type Target = { readonly event: number } | TypedTime;

const MICROSECOND_NS = 1e3;
const MILLISECOND_NS = 1e6;

/** Parses a position. Returns undefined if the text is neither an event nor a time. */
export function targetOf(text: string): Target | undefined {
  const event = /^#\s*(\d[\d,]*)$/.exec(text.trim())?.[1];
  if (event !== undefined) return { event: Number(event.replaceAll(",", "")) };

  // `1h30m` has two parts, and each is a duration as a scenario writes it.
  const time = text.replaceAll(/^\s*@|\s/g, "").replace(/^\./, "0.");
  if (!/^([\d.]+\p{L}+)+$/u.test(time)) return undefined;
  try {
    const timeNs = sumBy(time.match(/[\d.]+\p{L}+/gu)!, (part) => parseDuration(part));
    const [, decimals = "", unit] = /(?:\.(\d*))?(\p{L}+)$/u.exec(time)!;
    return { timeNs, precisionNs: parseDuration(`1${unit}`) / 10 ** decimals.length };
  } catch (error) {
    if (error instanceof QuantityError) return undefined;
    throw error;
  }
}

/**
 * The event that a pane prints with this time, or undefined if there is none. Few events are at exactly such a time:
 * lists of events round it down to the microsecond, and all others round it to the nearest digit. A step comes first.
 */
export function eventPrintedAt(run: Run, { timeNs, precisionNs }: TypedTime): number | undefined {
  const { summary, sequence } = run.story;
  const stepLists = [summary?.steps, summary?.rows, sequence?.filter(({ type }) => type !== "fold")];

  if (precisionNs === MICROSECOND_NS) {
    const printsIt = (event: number): boolean =>
      run.timeOf(event) >= timeNs && run.timeOf(event) < timeNs + precisionNs;
    const last = run.eventAt(timeNs + precisionNs - 1);
    if (printsIt(last)) return summary?.steps.findLast(({ event }) => printsIt(event))?.event ?? last;
  }

  // `2s` is printed for exactly that time, and `2.000s` for one that is near it.
  const isTyped = (label: string): boolean => {
    const printed = targetOf(label) as TypedTime | undefined;
    return printed?.timeNs === timeNs && printed.precisionNs === precisionNs;
  };
  for (const steps of stepLists) {
    const labels = formatStepTimes(steps?.map((step) => step.timeNs) ?? []);
    const index = labels.findLastIndex(isTyped);
    if (index >= 0) return steps![index]!.event;
  }

  // A time such as `7.3s` is a position, and no pane prints an event that way.
  if (precisionNs > MILLISECOND_NS) return undefined;
  const nearest = [run.eventAt(timeNs), run.eventAt(timeNs + precisionNs / 2 - 1)];
  const printed = [...nearest, run.eventAt(timeNs - 1)].find((event) => isTyped(formatInstant(run.timeOf(event))));
  return printed ?? nearest.find((event) => Math.abs(run.timeOf(event) - timeNs) <= precisionNs / 2);
}
