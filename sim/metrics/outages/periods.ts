/**
 * Finds the periods in which the operations that clients sent were not served. `find.ts` combines them into outages.
 *
 * An operation is unserved if it failed, timed out or missed its deadline. With x for those, in order of sending:
 *
 *     . . . x x x x x x . . .      a silence: nothing succeeded, from the first x until the next success
 *     . x . . x x . x . . x .      a degraded period: a share of the operations was unserved
 *
 * A row is an operation's index in the `FateLog`. Lists of rows are in order of sending.
 */
import { sumBy } from "../../data/sum.ts";
import { quantileOf } from "../../record/operations.ts";
import type { Fates } from "../fates/fates.ts";
import { isUnserved } from "../fates/record.ts";
import { lengthOf } from "./outage.ts";

/** The operations on each side of a silence that show how often one is unserved anyway. */
const NEIGHBOURS = 20;
/** A silence that is at least this probable at the neighbours' error ratio is chance. */
const CHANCE = 1e-4;
/** So many served operations in a row end a partial outage. */
const RECOVERED = 20;
const DEFAULT_MIN_ERROR_RATIO = 0.05;

/** The two values of `misses` for an operation that is not unserved. */
const SERVED = 0;
const IN_FLIGHT = -1;

export interface Period {
  readonly fromNs: number;
  readonly untilNs: number;
  readonly endEvent: number;
  /** No recovery was seen. */
  readonly isOpen: boolean;
  /** The unserved operations that were sent in it. */
  readonly unserved: readonly number[];
}

/** The positions of the first and the last unserved operation of a group, in a list of rows. */
interface Burst {
  readonly first: number;
  last: number;
}

/** A run's operations, each classified as served, unserved or in flight by one deadline. */
export class SentOperations {
  readonly fates: Fates;
  readonly #endNs: number;
  /** By row: `SERVED`, `IN_FLIGHT`, or the number of operations that this unserved one stands for. */
  readonly #misses: Int32Array;

  /** A deadline is at least one second by default. `floorNs` replaces that second. */
  constructor(fates: Fates, endNs: number, floorNs?: number) {
    this.fates = fates;
    this.#endNs = endNs;
    this.#misses = new Int32Array(fates.log.length).map((_, row) => missesOf(row, fates, floorNs));
  }

  get hasUnserved(): boolean {
    return this.#misses.some((misses) => misses > 0);
  }

  isUnserved(row: number): boolean {
    return this.#misses[row]! > 0;
  }

  withoutInFlight(rows: readonly number[]): number[] {
    return rows.filter((row) => this.#misses[row] !== IN_FLIGHT);
  }

  /** How many operations these unserved ones stand for. */
  missesIn(unserved: readonly number[]): number {
    return sumBy(unserved, (row) => this.#misses[row]!);
  }

  #unservedIn(rows: readonly number[]): number[] {
    return rows.filter((row) => this.isUnserved(row));
  }

  /** The periods of at least `shortestNs` in which operations of a group were sent and none succeeded. */
  silences(group: readonly number[], shortestNs: number): Period[] {
    const { log, rules } = this.fates;
    const rows = this.withoutInFlight(group);
    const successes = rows.filter((row) => log.isCompleted(row)).sort((a, b) => log.endsNs[a]! - log.endsNs[b]!);
    const silences: Period[] = [];

    // Each round takes `rows.slice(start, end)`: the operations that were sent between two consecutive successes.
    let end = 0;
    for (let round = 0; end < rows.length; round += 1) {
      const nextSuccess = successes[round];
      const nextSuccessNs = nextSuccess === undefined ? Infinity : log.endsNs[nextSuccess]!;
      const start = end;
      while (end < rows.length && log.waitsFromNs(rows[end]!) < nextSuccessNs) end += 1;

      const unserved = this.#unservedIn(rows.slice(start, end));
      if (unserved.length === 0) continue;
      const silence = this.#silenceOf(unserved, nextSuccess);
      if (lengthOf(silence) < shortestNs) continue;

      const earlier = rows.slice(Math.max(0, start - NEIGHBOURS), start);
      const later = rows.slice(end, end + NEIGHBOURS);
      if (!rules.isScript && this.#isChance(unserved, [...earlier, ...later])) continue;
      if (!this.#isSlowdown(silence, later)) silences.push(silence);
    }
    return silences;
  }

  #silenceOf(unserved: readonly number[], nextSuccess: number | undefined): Period {
    const { log } = this.fates;
    const fromNs = log.waitsFromNs(unserved[0]!);

    const endsWithinRun = nextSuccess !== undefined && !log.late.has(nextSuccess);
    if (endsWithinRun) {
      const untilNs = log.endsNs[nextSuccess]!;
      return { fromNs, untilNs, endEvent: log.endEvents[nextSuccess]!, isOpen: false, unserved };
    }

    // Nothing is known about the time after the last operation has failed.
    const lastToEnd = unserved.reduce((latest, row) => (log.endsNs[row]! > log.endsNs[latest]! ? row : latest));
    const untilNs = Math.min(this.#endNs, log.endsNs[lastToEnd]!);
    const endEvent = Math.max(log.ids[lastToEnd]!, log.endEvents[lastToEnd]!);
    return { fromNs, untilNs, endEvent, isOpen: true, unserved };
  }

  /** Whether the neighbours fail so often that this many failures in a row are no surprise. */
  #isChance(unserved: readonly number[], neighbours: readonly number[]): boolean {
    const errorRatio = (this.#unservedIn(neighbours).length + 1) / (2 * NEIGHBOURS + 1);
    return isStreakProbable(errorRatio, this.missesIn(unserved), CHANCE);
  }

  /** When every operation becomes slow, nothing completes for one latency. That is no outage. */
  #isSlowdown(silence: Period, later: readonly number[]): boolean {
    const { log, floors } = this.fates;
    if (lengthOf(silence) >= floors.partialNs) return false;
    if (!silence.unserved.every((row) => log.isCompleted(row))) return false;

    const laterLatencies = log.latenciesOf(later.filter((row) => log.isCompleted(row)));
    if (laterLatencies.length < 3) return false;
    return lengthOf(silence) < 2 * quantileOf(laterLatencies, 0.5);
  }

  /** The periods of at least a second in which the share of unserved operations was at least `minErrorRatio`. */
  degradedPeriods(group: readonly number[]): Period[] {
    const { log, rules, floors } = this.fates;
    const { minErrorRatio = DEFAULT_MIN_ERROR_RATIO } = rules;
    const rows = this.withoutInFlight(group);
    const bursts = this.#burstsIn(rows, minErrorRatio);
    const periods: Period[] = [];

    for (const burst of bursts) {
      const burstRows = rows.slice(burst.first, burst.last + 1);
      const unserved = this.#unservedIn(burstRows);
      const errorRatio = unserved.length / burstRows.length;
      const lastRow = rows[burst.last]!;
      const fromNs = log.waitsFromNs(rows[burst.first]!);
      const untilNs = log.waitsFromNs(lastRow);
      if (errorRatio < minErrorRatio || untilNs - fromNs < floors.partialNs) continue;

      const period = { fromNs, untilNs, endEvent: log.ids[lastRow]!, unserved };
      const hasEnded = burst !== bursts.at(-1) || this.#hasRecovered(lastRow, rows.slice(burst.last + 1), errorRatio);
      if (hasEnded) {
        periods.push({ ...period, isOpen: false });
      } else {
        const isOpen = !log.isCompleted(lastRow) || unserved.some((row) => log.late.has(row));
        periods.push({ ...period, untilNs: Math.max(untilNs, this.#endNs), isOpen });
      }
    }
    return periods;
  }

  /** Groups the unserved operations. A new burst needs both many served operations and over a second since the last. */
  #burstsIn(rows: readonly number[], minErrorRatio: number): Burst[] {
    const { log, floors } = this.fates;
    const maxDistance = Math.max(RECOVERED, 1 / minErrorRatio);
    const continues = (burst: Burst, position: number): boolean => {
      const gapNs = log.waitsFromNs(rows[position]!) - log.waitsFromNs(rows[burst.last]!);
      return position - burst.last <= maxDistance || gapNs <= floors.partialNs;
    };

    const bursts: Burst[] = [];
    rows.forEach((row, position) => {
      if (!this.isUnserved(row)) return;
      const burst = bursts.at(-1);
      if (burst !== undefined && continues(burst, position)) burst.last = position;
      else bursts.push({ first: position, last: position });
    });
    return bursts;
  }

  /** Whether the operations after the last unserved one are too many to be served by chance at this error ratio. */
  #hasRecovered(lastUnserved: number, servedSince: readonly number[], errorRatio: number): boolean {
    const { log, record, floors } = this.fates;
    const successRatio = 1 - errorRatio;

    // Less evidence is needed if a fault has ended since.
    const hasFaultEnded = record.faults.lastEndNs >= Math.max(1, log.startsNs[lastUnserved]!);
    if (hasFaultEnded && !isStreakProbable(successRatio, servedSince.length, 0.05)) return true;

    // Ignore the most recent operations, because only the quick ones among them have completed.
    const settled = servedSince.filter((row) => log.startsNs[row]! < this.#endNs - floors.partialNs);
    return !isStreakProbable(successRatio, settled.length, 0.01);
  }
}

function missesOf(row: number, fates: Fates, floorNs: number | undefined): number {
  const deadlineNs = floorNs === undefined ? fates.deadlineNs(row) : fates.slowNs(row, floorNs);
  const fate = fates.of(row, deadlineNs);
  if (fate === "served") return SERVED;
  if (!isUnserved(fate)) return IN_FLIGHT;
  if (!fates.rules.isClosedLoop) return 1;

  // A closed loop sends nothing while it waits, so it misses one operation for each second of that.
  return Math.max(1, Math.floor(fates.log.waitOf(row) / fates.slowNs(row, fates.floors.partialNs)));
}

/**
 * Whether `probabilityOfEach ** count >= threshold`. It multiplies, because `**` rounds differently on different
 * engines.
 */
function isStreakProbable(probabilityOfEach: number, count: number, threshold: number): boolean {
  let probability = 1;
  for (let done = 0; done < count && probability >= threshold; done += 1) probability *= probabilityOfEach;
  return probability >= threshold;
}
