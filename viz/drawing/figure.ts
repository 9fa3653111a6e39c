/** Draws a node's data as lines below its disc. Each line is made of simple shapes, centred on the disc. */
import { countOf, formatDuration } from "../../sim/text/units.ts";
import { shortened } from "../panels/cluster/clusterWords.ts";
import { textWidth } from "../theme.ts";
import type { Copy, LeaseDrawn, LogExtent, NodeDrawn, QueueDrawn } from "./data.ts";
import { termClass } from "../model/layout/palette.ts";

export interface Shape {
  readonly type: "text" | "rect" | "path";
  /** For its style. */
  readonly is: string;
  readonly x: number;
  readonly y: number;
  readonly width?: number;
  readonly height?: number;
  readonly text?: string;
  readonly d?: string;
}

export interface Line {
  readonly width: number;
  readonly height: number;
  /** Their places count from the middle of the line's upper edge. */
  readonly shapes: readonly Shape[];
}

/** What a figure needs to know of the others and of the moment. */
export interface Around {
  /** The part of a log that is drawn. */
  windowOf(log: LogExtent): readonly [from: number, to: number];
  readonly timeNs: number;
  nameOf(holder: string | number): string;
}

/** No line is wider; longer texts give way in their middle. */
export const WIDEST = 210;
const SIZE = 11;
const TEXT_HIGH = 13;

/** `isShort`: with as few lines as say the most important. */
export function linesOf({ copy, logs, queue, fields }: NodeDrawn, around: Around, isShort: boolean): Line[] {
  return [
    ...(copy === undefined ? [] : [copyLine(copy)]),
    ...logLines(logs, around, isShort),
    ...(queue === undefined ? [] : queueLines(queue, around, isShort)),
    ...(isShort ? fields.slice(0, 1) : fields).map((text) => textLine(text)),
  ];
}

export function textLine(whole: string, is = ""): Line {
  const text = shortened(whole, WIDEST, SIZE);
  return { width: textWidth(text, SIZE), height: TEXT_HIGH, shapes: [{ type: "text", is, x: 0, y: 10, text }] };
}

// A copy

const CHIP_HIGH = 16;
const SIBLINGS_SHOWN = 3;
/** For the text of one value, and of one among siblings. */
const VALUE_WIDE = 120;
const SIBLING_WIDE = 34;

/** Its value in a frame that says how new it is; siblings stand side by side. */
function copyLine({ values, state, liveness, briefDifference, keptFor }: Copy): Line {
  if (briefDifference !== undefined) return textLine(briefDifference, "is-different");
  if (keptFor !== undefined) return textLine(`${values.join(", ") || "empty"}, for ${keptFor.join(", ")}`);
  if (state === "foreign" && values.length === 0) return textLine("no replica", "is-none");
  if (state === "none") return textLine("–", "is-none");
  const valueLabels = values.map((text) => shortened(text, values.length > 1 ? SIBLING_WIDE : VALUE_WIDE, SIZE, 500));
  if (state === "older" && valueLabels.length === 1 && liveness === undefined) valueLabels[0] += ", stale";
  const shown =
    valueLabels.length > SIBLINGS_SHOWN + 1
      ? [...valueLabels.slice(0, SIBLINGS_SHOWN), `+${valueLabels.length - SIBLINGS_SHOWN}`]
      : valueLabels.length === 0
        ? ["empty"]
        : valueLabels;
  const widths = shown.map((text) => Math.max(18, textWidth(text, SIZE, 500) + 10));
  const width = widths.reduce((sum, one) => sum + one, 2 * (shown.length - 1));
  const tone = liveness === "suspect" || liveness === "dead" ? ` is-${liveness}` : "";
  let left = -width / 2;
  const shapes = shown.flatMap((text, at): Shape[] => {
    const [x, wide] = [left, widths[at] as number];
    left += wide + 2;
    return [
      { type: "rect", is: `copy is-${state}${tone}`, x, y: 1, width: wide, height: CHIP_HIGH },
      { type: "text", is: `copy-text is-${state}`, x: x + wide / 2, y: 13, text },
    ];
  });
  return { width, height: CHIP_HIGH + 3, shapes };
}

// Logs

const LOG_WIDE = 70;
const READERS_TOLD = 3;
const PARTITION_WIDE = 56;
/** Up to this many entries are drawn individually. */
const ENTRIES_TOLD = 18;

function logLines(logs: readonly LogExtent[], around: Around, isShort: boolean): Line[] {
  if (logs.length > 1 && isShort)
    return [
      textLine(
        `${logs.length} logs, ${countOf(
          logs.reduce((sum, { end }) => sum + end, 0),
          "entry",
        )}`,
      ),
    ];
  const behind = logs.length > 1 ? behindOf(logs) : "";
  return [
    ...logs.flatMap((log) => logOf(log, around, isShort)),
    ...(behind === "" ? [] : [textLine(behind, "is-quiet")]),
  ];
}

/** Lists how far each reader lags, summed over all partitions, with the largest lag first. */
function behindOf(logs: readonly LogExtent[]): string {
  const behind = new Map<string, number>();
  for (const { end, readers } of logs)
    for (const { name, at } of readers) behind.set(name, (behind.get(name) ?? 0) + Math.max(0, end - at));
  const lagLabels = [...behind]
    .sort((a, b) => b[1] - a[1])
    .slice(0, READERS_TOLD)
    .map(([name, by]) => `${name} ${by}`);
  return lagLabels.length === 0 ? "" : `lag: ${lagLabels.join(", ")}`;
}

function logOf(log: LogExtent, around: Around, isShort: boolean): Line[] {
  const bar = barLine(log, around.windowOf(log));
  if (log.name !== "") return [besideBar(bar, log)];
  const text = log.safe === undefined ? String(log.end) : `${log.safe} / ${log.end}`;
  const readers = log.readers
    .slice(0, READERS_TOLD)
    .map(({ name, at }) => `${name} ${at}`)
    .join(", ");
  return isShort
    ? [bar]
    : [bar, textLine(text, "is-quiet"), ...(readers === "" ? [] : [textLine(readers, "is-quiet")])];
}

/** The end of the log: full as far as it is safe, with a mark where each reader is. */
function barLine({ end, safe, readers, terms = [] }: LogExtent, [from, to]: readonly [number, number]): Line {
  const step = LOG_WIDE / Math.max(1, to - from);
  const at = (index: number): number => -LOG_WIDE / 2 + (Math.min(to, Math.max(from, index)) - from) * step;
  const sure = Math.min(end, safe ?? end);
  const piece = (first: number, last: number, is: string): Shape[] =>
    last > first
      ? [
          {
            type: "rect",
            is,
            x: at(first),
            y: 2,
            width: at(last) - at(first) - (to - from > ENTRIES_TOLD ? 0 : 1),
            height: 6,
          },
        ]
      : [];
  const hueOf = (index: number): string => termClass(terms[index - end + terms.length] ?? -1);
  const entries = (first: number, last: number, is: string): Shape[] => {
    const starts = [Math.max(from, first)];
    const isDense = to - from > ENTRIES_TOLD;
    for (let index = Math.max(starts[0]! + 1, isDense ? end - terms.length : 0); index < last; index += 1)
      if (!isDense || hueOf(index) !== hueOf(index - 1)) starts.push(index);
    return starts.flatMap((start, nth) => piece(start, starts[nth + 1] ?? last, `${is} ${hueOf(start)}`));
  };
  return {
    width: LOG_WIDE,
    height: 11,
    shapes: [
      { type: "rect", is: "log-ground", x: -LOG_WIDE / 2, y: 4.5, width: LOG_WIDE, height: 1 },
      ...entries(0, sure, "log-safe"),
      ...entries(sure, end, "log-open"),
      ...readers.map(({ at: place }): Shape => ({
        type: "path",
        is: "log-reader",
        x: at(place),
        y: 8,
        d: "M0 0l3 4h-6z",
      })),
    ],
  };
}

/** A partition's name stands before its bar, and its end behind it. */
function besideBar({ shapes, height }: Line, { name: whole, end, safe }: LogExtent): Line {
  const name = shortened(whole, PARTITION_WIDE, SIZE);
  const text = safe === undefined ? String(end) : `${safe}/${end}`;
  return {
    width: LOG_WIDE + 8 + Math.max(textWidth(name, SIZE), textWidth(text, SIZE)) * 2,
    height: height + 1,
    shapes: [
      ...shapes,
      { type: "text", is: "is-small is-before", x: -LOG_WIDE / 2 - 4, y: 9, text: name },
      { type: "text", is: "is-small is-behind", x: LOG_WIDE / 2 + 4, y: 9, text },
    ],
  };
}

// Queues

const JOBS_SHOWN = 12;
const JOB = 7;
const LEASES_SHOWN = 4;
const JOB_WIDE = 72;

function queueLines({ depth, leases, leased, dead }: QueueDrawn, around: Around, isShort: boolean): Line[] {
  const counts = [
    ...(depth > 0 || leased > 0 ? [`${depth - leased} waiting`, ...(leased > 0 ? [`${leased} leased`] : [])] : []),
    ...(dead > 0 ? [`${dead} dead-lettered`] : []),
  ].join(", ");
  if (isShort) return [textLine(counts)];
  const shownLeases = leases.slice(0, LEASES_SHOWN);
  return [
    ...(depth > 0 ? [jobsLine(depth, leased)] : []),
    textLine(counts),
    ...shownLeases.map((lease) => leaseLine(lease, around)),
    ...(leased > shownLeases.length
      ? [textLine(`and ${countOf(leased - shownLeases.length, "more lease")}`, "is-quiet")]
      : []),
  ];
}

/** What is leased goes first. */
function jobsLine(depth: number, leased: number): Line {
  const shown = Math.min(depth, JOBS_SHOWN);
  const width = shown * (JOB + 2);
  return {
    width,
    height: JOB + 4,
    shapes: Array.from({ length: shown }, (_, job) => ({
      type: "rect",
      is: job < leased ? "job is-leased" : "job",
      x: job * (JOB + 2) - width / 2,
      y: 2,
      width: JOB,
      height: JOB,
    })),
  };
}

function leaseLine({ name, holder, untilNs }: LeaseDrawn, around: Around): Line {
  const leftMs = untilNs === undefined ? undefined : Math.round((untilNs - around.timeNs) / 1e6);
  const text = `${around.nameOf(holder)} holds ${shortened(name, JOB_WIDE, SIZE)}${leftMs === undefined ? "" : leftMs > 0 ? `, ${formatDuration(leftMs * 1e6)} left` : ", expired"}`;
  return textLine(text, leftMs !== undefined && leftMs <= 0 ? "is-over" : "");
}
