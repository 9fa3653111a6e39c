/**
 * Draws a node's data (its copy of a key, its logs and its queue) as lines below its disc. Each line is a list of
 * simple shapes, centred on the disc. The result is plain data, from which the caller builds SVG elements.
 *
 * Sizes are in pixels, and a constant named `…_WIDE` is a width. In a log, `end` is the length, `safe` is the length of
 * the committed prefix, and a reader is a position in it, such as a consumer's offset. Only a partition's log has a
 * name.
 */
import { increment } from "../../sim/data/maps.ts";
import { sumBy } from "../../sim/data/sum.ts";
import { countOf, formatDuration } from "../../sim/text/units.ts";
import { shortened } from "../panels/cluster/clusterWords.ts";
import { textWidth } from "../theme.ts";
import type { Copy, LeaseDrawn, LogExtent, NodeDrawn, QueueDrawn } from "./data.ts";
import { termClass } from "../model/layout/palette.ts";

export interface Shape {
  readonly type: "text" | "rect" | "path";
  /** Its CSS classes. */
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
  /** Their coordinates are relative to the middle of the line's upper edge. */
  readonly shapes: readonly Shape[];
}

/** What a node's figure needs to know about the other nodes and the current time. */
export interface Around {
  /** The part of a log that is drawn. */
  windowOf(log: LogExtent): readonly [from: number, to: number];
  readonly timeNs: number;
  nameOf(holder: string | number): string;
}

/** The maximum width of a line. Longer texts are shortened in the middle. */
export const WIDEST = 210;
const SIZE = 11;
const TEXT_HEIGHT = 13;

/** With `isShort`, only the most important lines are drawn. */
export function linesOf({ copy, logs, queue, fields }: NodeDrawn, around: Around, isShort: boolean): Line[] {
  return [
    ...(copy === undefined ? [] : [copyLine(copy)]),
    ...logLines(logs, around, isShort),
    ...(queue === undefined ? [] : queueLines(queue, around, isShort)),
    ...(isShort ? fields.slice(0, 1) : fields).map((text) => textLine(text)),
  ];
}

export function textLine(fullText: string, is = ""): Line {
  const text = shortened(fullText, WIDEST, SIZE);
  return { width: textWidth(text, SIZE), height: TEXT_HEIGHT, shapes: [{ type: "text", is, x: 0, y: 10, text }] };
}

// A copy

const CHIP_HEIGHT = 16;
const SIBLINGS_SHOWN = 3;
/** For the text of one value, and of one among siblings. */
const VALUE_WIDE = 120;
const SIBLING_WIDE = 34;

/**
 * A node's value in a frame (a chip) whose style shows whether it is stale. Siblings, which are concurrent values of
 * one key, are side by side.
 */
function copyLine({ values, state, liveness, briefDifference, keptFor }: Copy): Line {
  // `briefDifference`: the elements that a set lacks or has in addition. `keptFor`: the node holds the value as a hint
  // for these replicas. "foreign": the node is not a replica of the key. `liveness`: the value is a node's status.
  if (briefDifference !== undefined) return textLine(briefDifference, "is-different");
  if (keptFor !== undefined) return textLine(`${values.join(", ") || "empty"}, for ${keptFor.join(", ")}`);
  if (state === "foreign" && values.length === 0) return textLine("no replica", "is-none");
  if (state === "none") return textLine("–", "is-none");

  const valueLabels = values.map((text) => shortened(text, values.length > 1 ? SIBLING_WIDE : VALUE_WIDE, SIZE, 500));
  if (state === "older" && valueLabels.length === 1 && liveness === undefined) valueLabels[0] += ", stale";

  let shown = valueLabels.length === 0 ? ["empty"] : valueLabels;
  if (valueLabels.length > SIBLINGS_SHOWN + 1) {
    shown = [...valueLabels.slice(0, SIBLINGS_SHOWN), `+${valueLabels.length - SIBLINGS_SHOWN}`];
  }

  const widths = shown.map((text) => Math.max(18, textWidth(text, SIZE, 500) + 10));
  const width = widths.reduce((sum, chipWidth) => sum + chipWidth, 2 * (shown.length - 1));
  const tone = liveness === "suspect" || liveness === "dead" ? ` is-${liveness}` : "";
  let left = -width / 2;
  const shapes = shown.flatMap((text, at): Shape[] => {
    const x = left;
    const wide = widths[at] as number;
    left += wide + 2;
    return [
      { type: "rect", is: `copy is-${state}${tone}`, x, y: 1, width: wide, height: CHIP_HEIGHT },
      { type: "text", is: `copy-text is-${state}`, x: x + wide / 2, y: 13, text },
    ];
  });
  return { width, height: CHIP_HEIGHT + 3, shapes };
}

// Logs

const LOG_WIDE = 70;
const READERS_SHOWN = 3;
const PARTITION_WIDE = 56;
/** Up to this many entries are drawn individually. */
const ENTRIES_SHOWN = 18;

function logLines(logs: readonly LogExtent[], around: Around, isShort: boolean): Line[] {
  if (logs.length > 1 && isShort) {
    const entryCount = sumBy(logs, ({ end }) => end);
    return [textLine(`${logs.length} logs, ${countOf(entryCount, "entry")}`)];
  }

  const behind = logs.length > 1 ? lagText(logs) : "";
  return [
    ...logs.flatMap((log) => logOf(log, around, isShort)),
    ...(behind === "" ? [] : [textLine(behind, "is-quiet")]),
  ];
}

/** Lists how far each reader lags, summed over all partitions, with the largest lag first. */
function lagText(logs: readonly LogExtent[]): string {
  const behind = new Map<string, number>();
  for (const { end, readers } of logs) {
    for (const { name, at } of readers) increment(behind, name, Math.max(0, end - at));
  }
  const lagLabels = [...behind]
    .sort((a, b) => b[1] - a[1])
    .slice(0, READERS_SHOWN)
    .map(([name, by]) => `${name} ${by}`);
  return lagLabels.length === 0 ? "" : `lag: ${lagLabels.join(", ")}`;
}

/** The lines of one log: its bar, and below that its length and its readers. A partition has one line. */
function logOf(log: LogExtent, around: Around, isShort: boolean): Line[] {
  const bar = barLine(log, around.windowOf(log));
  if (log.name !== "") return [besideBar(bar, log)];
  const text = log.safe === undefined ? String(log.end) : `${log.safe} / ${log.end}`;
  const readers = log.readers
    .slice(0, READERS_SHOWN)
    .map(({ name, at }) => `${name} ${at}`)
    .join(", ");
  return isShort
    ? [bar]
    : [bar, textLine(text, "is-quiet"), ...(readers === "" ? [] : [textLine(readers, "is-quiet")])];
}

/** Entries `from` to `to` of a log as a bar. Safe entries are filled, and a triangle marks each reader's position. */
function barLine({ end, safe, readers, terms = [] }: LogExtent, [from, to]: readonly [number, number]): Line {
  const step = LOG_WIDE / Math.max(1, to - from);
  const xOf = (index: number): number => -LOG_WIDE / 2 + (Math.min(to, Math.max(from, index)) - from) * step;
  const safeEnd = Math.min(end, safe ?? end);
  const isDense = to - from > ENTRIES_SHOWN;

  const piece = (first: number, last: number, is: string): Shape[] => {
    const width = xOf(last) - xOf(first) - (isDense ? 0 : 1);
    return last > first ? [{ type: "rect", is, x: xOf(first), y: 2, width, height: 6 }] : [];
  };
  // `terms` covers only the log's last entries. Earlier ones get -1, for no term.
  const hueOf = (index: number): string => termClass(terms[index - end + terms.length] ?? -1);
  // A dense bar has one rectangle for each stretch of one colour, and any other bar one for each entry.
  const entries = (first: number, last: number, is: string): Shape[] => {
    const starts = [Math.max(from, first)];
    for (let index = Math.max(starts[0]! + 1, isDense ? end - terms.length : 0); index < last; index += 1) {
      if (!isDense || hueOf(index) !== hueOf(index - 1)) starts.push(index);
    }
    return starts.flatMap((start, nth) => piece(start, starts[nth + 1] ?? last, `${is} ${hueOf(start)}`));
  };

  return {
    width: LOG_WIDE,
    height: 11,
    shapes: [
      { type: "rect", is: "log-ground", x: -LOG_WIDE / 2, y: 4.5, width: LOG_WIDE, height: 1 },
      ...entries(0, safeEnd, "log-safe"),
      ...entries(safeEnd, end, "log-open"),
      ...readers.map(({ at: position }): Shape => ({
        type: "path",
        is: "log-reader",
        x: xOf(position),
        y: 8,
        d: "M0 0l3 4h-6z",
      })),
    ],
  };
}

/** Adds a partition's name to the left of its bar, and its end offset to the right. */
function besideBar({ shapes, height }: Line, { name: fullName, end, safe }: LogExtent): Line {
  const name = shortened(fullName, PARTITION_WIDE, SIZE);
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
  const countLabels: string[] = [];
  if (depth > 0 || leased > 0) countLabels.push(`${depth - leased} waiting`);
  if (leased > 0) countLabels.push(`${leased} leased`);
  if (dead > 0) countLabels.push(`${dead} dead-lettered`);
  const counts = countLabels.join(", ");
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

/** One square for each job, the leased ones first. */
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
  let expiry = "";
  if (leftMs !== undefined) expiry = leftMs > 0 ? `, ${formatDuration(leftMs * 1e6)} left` : ", expired";

  const text = `${around.nameOf(holder)} holds ${shortened(name, JOB_WIDE, SIZE)}${expiry}`;
  return textLine(text, leftMs !== undefined && leftMs <= 0 ? "is-over" : "");
}
