/** Summarizes a run in a few hundred characters (a "glimpse"), from which its thumbnail on the start page is drawn. */
import type { RunData } from "../model/indexing/indexer.ts";
import { NEVER } from "../model/indexing/intervals.ts";
import { outcomes, type FaultSpan, type Span, type Story } from "../model/narrative/story.ts";

/** The thumbnail's width in columns. All times here are columns. */
export const COLUMNS = 120;
/** The number of columns in a bin, in which operations are counted together. */
export const BIN = 4;
/** The maximum number of nodes shown. In a larger cluster, those with faults come first. */
const MOST_LANES = 7;

export interface Glimpse {
  /**
   * Each node's status, run-length encoded as a letter and a number of columns: `u12b40u68`. `a` to `h` mean leader (by
   * term), `u` up, `k` candidate, `o` partitioned from the largest group, `p` paused, and `x` down.
   */
  readonly lanes: readonly string[];
  /** The periods in which a fault was active. */
  readonly faults: readonly (readonly [from: number, until: number])[];
  /** The successful and the other operations, one digit for each bin, scaled so that the fullest bin is 9. */
  readonly answered: string;
  readonly unanswered: string;
  /** The columns in which a check failed. */
  readonly troubles: readonly number[];
}

type Indexed = Pick<RunData, "story" | "time" | "operations">;

export function glimpseOf({ story, time, operations }: Indexed): Glimpse {
  const endNs = time.at(-1) || 1;
  const columnOf = (event: number): number =>
    event >= time.length ? COLUMNS : Math.min(COLUMNS - 1, Math.floor((time[event]! / endNs) * COLUMNS));

  // An operation counts in the bin of its end. One that never ended counts in that of its start.
  const succeeded = new Array<number>(COLUMNS / BIN).fill(0);
  const others = new Array<number>(COLUMNS / BIN).fill(0);
  operations.end.forEach((end, at) => {
    const outcome = outcomes[operations.outcome[at]!];
    const isPending = end === NEVER;
    const counts = isPending || outcome === "info" || outcome === "fail" ? others : succeeded;
    const event = isPending ? operations.start[at]! : end;
    counts[Math.floor(columnOf(event) / BIN)]! += 1;
  });

  const fullestBin = Math.max(1, ...succeeded.map((count, bin) => count + others[bin]!));
  const digits = (counts: readonly number[]): string =>
    counts.map((count) => Math.ceil((9 * count) / fullestBin)).join("");
  return {
    lanes: lanesOf(story).map((node) => laneOf(story.spans[node]!, story.faults, columnOf)),
    // `did` says that the fault took effect.
    faults: mergePeriods(
      story.faults.filter(({ did }) => did).map(({ begin, end }) => [columnOf(begin), columnOf(end)]),
    ),
    answered: digits(succeeded),
    unanswered: digits(others),
    troubles: [...new Set(story.troubles.map(({ event }) => columnOf(event)))],
  };
}

/** Merges the periods that overlap or touch. */
function mergePeriods(periods: readonly (readonly [from: number, until: number])[]): [from: number, until: number][] {
  const merged: [from: number, until: number][] = [];
  for (const [from, until] of [...periods].sort(([a], [b]) => a - b)) {
    const last = merged.at(-1);
    if (last !== undefined && from <= last[1] + 1) last[1] = Math.max(last[1], until);
    else merged.push([from, until]);
  }
  return merged;
}

/** The nodes that get a lane, in the cluster's order. */
function lanesOf({ header: { nodes }, faults }: Story): number[] {
  const faultedNodes = new Set(faults.flatMap((fault) => fault.nodes));
  const indexes = nodes.map((_, node) => node);
  return indexes
    .sort((a, b) => Number(faultedNodes.has(b)) - Number(faultedNodes.has(a)) || a - b)
    .slice(0, MOST_LANES)
    .sort((a, b) => a - b);
}

/** One node's entry in `Glimpse.lanes`. */
function laneOf(spans: readonly Span[], faults: readonly FaultSpan[], columnOf: (event: number) => number): string {
  const columns = new Array<string>(COLUMNS).fill("u");
  // A period shorter than a column still fills one, unless a later period overwrites it.
  const paint = (from: number, until: number, letter: string): void => {
    columns.fill(letter, columnOf(from), Math.max(columnOf(from) + 1, columnOf(until)));
  };
  for (const span of spans) paint(span.from, span.until, letterOf(span));
  // A node that is up, and neither leads nor is a candidate, gets `o` while it is outside a partition's largest group.
  const node = spans[0]?.node ?? -1;
  for (const { begin, end, groups } of faults) {
    const nodeGroup = groups.find((group) => group.includes(node));
    const largest = Math.max(0, ...groups.map((group) => group.length));
    if (nodeGroup === undefined || nodeGroup.length === largest) continue;
    for (let column = columnOf(begin); column < columnOf(end); column += 1) {
      if (columns[column] === "u") columns[column] = "o";
    }
  }

  return columns.join("").replace(/(.)\1*/g, (same, letter: string) => `${letter}${same.length}`);
}

const LEADS = /^(leader|primary|head)$/;

function letterOf({ status, role, term }: Span): string {
  if (status !== "up") return status === "down" ? "x" : "p";
  if (LEADS.test(role)) return "abcdefgh"[Math.max(0, term) % 8]!;
  return /candidate/i.test(role) ? "k" : "u";
}
