/** What each kind of measurement can miss. Times are nanoseconds. */
import { formatInstant } from "../../text/times.ts";
import { countOf, formatDuration } from "../../text/units.ts";
import type { Cadence, Gap } from "./cadence.ts";
import type { OpenIntervals } from "./figure.ts";

/** How a run ended. */
export interface RunEnd {
  readonly endNs: number;
  readonly workloadEndNs: number;
  readonly isFaultActive: boolean;
  /** False for a protocol without operations, which makes its own load. */
  readonly servesClients: boolean;
  /** Why the run does not show that the protocol's work gets done. A clause. */
  readonly undone?: string | undefined;
  /** The kinds of work that the run had. */
  readonly work?: readonly string[];
}

/** What an expectation claims about a metric. */
export interface Claim {
  readonly metric: string;
  readonly limit: number;
  /** A higher value would violate it. A lower bound needs only one sample that exceeds it. */
  readonly isUpperBound: boolean;
}

/** The time of a gauge's last sample, if it went stale before the end of the run. */
export function staleSince(cadence: Cadence, end: RunEnd): number | undefined {
  const { endNs, workloadEndNs, isFaultActive, servesClients } = end;
  if (cadence.firstNs === undefined || cadence.isCurrent || !(isFaultActive || cadence.isPeriodic)) return undefined;
  const dueUntilNs = isFaultActive || !servesClients ? endNs : Math.min(endNs, workloadEndNs);
  return dueUntilNs - cadence.lastNs > cadence.toleranceNs ? cadence.lastNs : undefined;
}

export const staleText = (subject: string, sinceNs: number, { endNs }: RunEnd): string =>
  `${subject} was not measured for the last ${formatDuration(endNs - sinceNs)} of the run, after ${formatInstant(sinceNs)}`;

/** The longest time without a sample before the last one, if samples were due in it. */
export function interruptionOf(cadence: Cadence): Gap | undefined {
  const { longest, firstNs = 0 } = cadence;
  if (longest === undefined || cadence.isCurrent || !cadence.isPeriodic) return undefined;
  const gap = firstNs > longest.untilNs - longest.fromNs ? { fromNs: 0, untilNs: firstNs, value: 0 } : longest;
  return gap.untilNs - gap.fromNs > cadence.toleranceNs ? gap : undefined;
}

/** An age grows by at most a second per second. Of any other level, nothing is known across a quarter of the run. */
export function couldHide({ fromNs, untilNs, value }: Gap, limitNs: number | undefined, { endNs }: RunEnd): boolean {
  return limitNs === undefined ? untilNs - fromNs >= endNs / 4 : value + untilNs - fromNs > limitNs;
}

export const interruptionText = (subject: string, { fromNs, untilNs }: Gap): string =>
  `${subject} was not measured from ${formatInstant(fromNs)} to ${formatInstant(untilNs)}`;

/** A busy system always has intervals in progress. They matter once they outlast all that have ended. */
export const isOverdue = ({ longestNs, closedNs }: OpenIntervals): boolean => longestNs > 2 * (closedNs ?? 0);

export function openText({ count, longestNs }: OpenIntervals): string {
  const length = formatDuration(longestNs);
  return count === 1
    ? `an interval was still open after ${length} when the run ended`
    : `${countOf(count, "interval")} were still open when the run ended, the longest after ${length}`;
}
