/**
 * Decides each operation's *fate* from how it ended and how long it waited: served, delayed, failed, timed out, or
 * still in flight. A *row* is an operation's position in the `FateLog`. `floors` are the shortest waits that can
 * count as an outage.
 */
import { getOrAdd } from "../../data/maps.ts";
import { floorsFor, type OutageFloors } from "../outages/outage.ts";
import { quantileOf, type FateLog } from "../../record/operations.ts";
import type { Fate, FateRules } from "./record.ts";
import type { RunRecord } from "../../record/record.ts";

/** A wait is abnormal from this multiple of the usual latency, which is high in a wide-area cluster. */
export const ABNORMAL = 4;
/** The usual latency is at most the median of this many first successes, which an overload has not yet slowed. */
const EARLY = 10;
/** Fewer successes do not show what latency is usual. */
const MIN_SUCCESSES = 3;

export class Fates {
  readonly record: RunRecord;
  readonly log: FateLog;
  readonly rules: FateRules;
  readonly floors: OutageFloors;
  /** The usual latency of each type of operation. */
  readonly #usualNs: ReadonlyMap<string, number>;

  constructor(record: RunRecord, rules: FateRules, nowNs: number) {
    record.operations.waitUntil(nowNs);
    this.record = record;
    this.log = record.operations;
    this.rules = rules;
    this.floors = floorsFor(rules.timeoutNs);
    this.#usualNs = usualLatencies(record);
  }

  /** The wait from which an operation counts as slow. It is at least `floorNs`. */
  slowNs(row: number, floorNs: number): number {
    return Math.max(floorNs, ABNORMAL * (this.#usualNs.get(this.log.names[row]!) ?? 0));
  }

  /** The wait beyond which an operation is late: the limit in the rules if there is one, or else an abnormal wait. */
  deadlineNs(row: number): number {
    return this.rules.slowNs ?? this.slowNs(row, this.floors.partialNs);
  }

  of(row: number, deadlineNs = this.deadlineNs(row)): Fate {
    const ending = this.log.endings[row];
    if (ending === "failed") return "failed";
    if (ending === "unknown") return "timedOut";
    const isLate = this.log.waitOf(row) > deadlineNs;
    if (ending === "pending") return isLate ? "timedOut" : "inFlight";
    return isLate ? "delayed" : "served";
  }
}

/**
 * Each operation's usual latency: the lowest of three medians, those of all successes, of the first ten, and of those
 * before any fault. That keeps a fault's delays from counting as usual.
 */
function usualLatencies({ operations: log, faults: { firstNs } }: RunRecord): Map<string, number> {
  // `healthy` is how many of the `waits` ended before the first fault.
  const byName = new Map<string, { waits: number[]; healthy: number }>();
  let fastestNs = Infinity;
  for (let row = 0; row < log.length; row += 1) {
    if (!log.isCompleted(row)) continue;
    const name = log.names[row]!;
    const successes = getOrAdd(byName, name, () => ({ waits: [], healthy: 0 }));
    successes.waits.push(log.waitOf(row));
    if (log.endsNs[row]! <= firstNs) successes.healthy = successes.waits.length;
    fastestNs = Math.min(fastestNs, log.waitOf(row));
  }
  const usualOf = (waits: readonly number[], healthy: number): number => {
    if (healthy === 0 && waits.length < MIN_SUCCESSES) return fastestNs;
    const median = (count: number): number => quantileOf(new Float64Array(waits.slice(0, count)).sort(), 0.5);
    return Math.min(median(Infinity), median(EARLY), median(healthy || EARLY));
  };
  return new Map(Array.from(byName, ([name, { waits, healthy }]) => [name, usualOf(waits, healthy)]));
}
