/** Picks the waits (progress-waits.ts) that may be stalls, and says what the history alone shows about one. */
import { WAIT_SUBJECTS, type Attempt, type Wait } from "./progress-waits.ts";

/** A time in which the cluster's state was constant. */
export interface ProgressPeriod {
  readonly sinceNs: number;
  /** The same in words. */
  readonly sinceText: string;
  readonly endNs: number;
  /** No deadline starts earlier, because a fault that had ended still delayed the cluster. */
  readonly lingersUntilNs: number;
  readonly withinNs: number;
  /** It lasts until the end of the run. */
  readonly isLast: boolean;
  /** Whether every key must be served, and by every sound node. */
  readonly servesEveryKey: boolean;
}

/** A wait, and what the history of its period says about its subject. */
interface WaitInPeriod extends Wait {
  /** The wait is a client's, which has had no response in the period. */
  readonly isFirst: boolean;
  /** Its first attempt's kind of operation has completed in the period. */
  readonly hasKindWorked: boolean;
}

export interface Suspect extends WaitInPeriod {
  readonly period: ProgressPeriod;
  /** When its deadline starts, and when the wait or the period ends. */
  readonly fromNs: number;
  readonly untilNs: number;
  /** It lasts until the end of the run. */
  readonly isOpen: boolean;
  /** It is longer than the deadline. */
  readonly isOverdue: boolean;
  /** An attempt was pending or failed after the deadline. */
  readonly wasTriedWhenDue: boolean;
}

/** Each suspect costs a copy of the run, so only so many of each subject are tried: those with the most attempts. */
const MAX_SUSPECTS = 4;
/** A client that was idle for a larger share of the deadline did not try throughout. */
const MAX_IDLE_SHARE = 1 / 3;

/** The widest subjects come first. */
export function suspectsAmong(waits: readonly WaitInPeriod[], period: ProgressPeriod): Suspect[] {
  const suspects = waits.map((wait) => describe(wait, period)).filter(isSuspect);
  // Among equals, a later wait is less likely to be an effect of the last fault.
  const byEvidence = (a: Suspect, b: Suspect): number => b.attempts.length - a.attempts.length || b.fromNs - a.fromNs;
  suspects.sort(byEvidence);
  return WAIT_SUBJECTS.flatMap((subject) => suspects.filter((wait) => wait.subject === subject).slice(0, MAX_SUSPECTS));
}

function describe(wait: WaitInPeriod, period: ProgressPeriod): Suspect {
  const fromNs = Math.max(wait.attempts[0]!.startNs, period.lingersUntilNs);
  const untilNs = Math.min(wait.untilNs, period.endNs);
  const dueNs = fromNs + period.withinNs;
  const isOverdue = untilNs > dueNs;
  const wasTriedWhenDue = isOverdue && wait.attempts.some(({ endNs }) => endNs > dueNs);
  const isOpen = period.isLast && wait.untilNs === Infinity;
  return { ...wait, period, fromNs, untilNs, isOpen, isOverdue, wasTriedWhenDue };
}

export const isOfClients = ({ subject }: Wait): boolean => subject === "client" || subject === "kind";

function isSuspect(suspect: Suspect): boolean {
  const { period, attempts, isOpen, isFirst } = suspect;
  if (!isOfClients(suspect) && !period.servesEveryKey) return false;
  if (isLate(suspect)) return true;
  if (!isOpen) return false;

  // The run ended before the deadline, so only its copy can tell.
  const hasFailed = attempts.some(({ endNs }) => endNs < Infinity);
  if (hasFailed) return isFirst || period.servesEveryKey;
  return isFirst && Math.max(period.sinceNs, period.lingersUntilNs) + period.withinNs > period.endNs;
}

/** Among thousands of keys, many time out once and are not used again for long. Only a later failure makes one late. */
export const isLate = (suspect: Suspect): boolean =>
  isOfClients(suspect) ? suspect.isOverdue : suspect.wasTriedWhenDue;

/**
 * The attempts from which a client that keeps trying could miss the deadline within the wait. The first one may have
 * been lost by chance, long before the stall began, so the last one counts too.
 */
export function attemptsToRepeat({ attempts, untilNs, period }: Suspect): Attempt[] {
  const early = attempts.filter(({ startNs }) => startNs + period.withinNs < untilNs);
  return [...new Set([attempts[0]!, early.at(-1) ?? attempts[0]!])];
}

/** Without a copy, a stall is a client or a kind of operation that was tried throughout a deadline, but for short pauses. */
export function showsStall(suspect: Suspect): boolean {
  if (!isOfClients(suspect)) return false;
  const { attempts, fromNs, untilNs, period } = suspect;
  let tryingFromNs = 0;
  let tryingUntilNs = -Infinity;
  for (const { startNs, endNs } of attempts) {
    if (startNs - tryingUntilNs > MAX_IDLE_SHARE * period.withinNs) tryingFromNs = Math.max(startNs, fromNs);
    tryingUntilNs = Math.max(tryingUntilNs, Math.min(endNs, untilNs));
    if (tryingUntilNs - tryingFromNs > period.withinNs) return true;
  }
  return false;
}

/** Without a copy, such a suspect leaves the verdict unknown. */
export const isUndecided = ({ isOpen, isFirst, wasTriedWhenDue }: Suspect): boolean =>
  isOpen && (isFirst || wasTriedWhenDue);
