/**
 * A table of the workload's operations: when each one began and ended, where it went, and its outcome (its "fate").
 *
 * A run can have millions of operations, so the table has one array for each column, and no object for each row:
 *
 *     row    ids    names      startsNs    endsNs    endings
 *     0      12     "write"    1000        5000      "ok"
 *     1      15     "read"     2000        2000      "pending"
 *
 * An operation has three numbers. Its row is its position in the order of invocation. Its id is that of its `invoke`
 * event. `event.operation` is the number that its other events carry. Endpoints are numbers too, and -1 means none.
 */
import { PassingMap } from "../data/passing-map.ts";
import type { TraceEvent } from "../trace/event.ts";
import type { LongPoll } from "../trace/outage.ts";
import type { LateEnding } from "../metrics/pending.ts";
import type { Lag } from "../metrics/staleness/history.ts";
import type { Ending } from "../metrics/fates/record.ts";
import { countBelow } from "../data/count-below.ts";
import { countOutcomes, unknownOutcomeOf, type OperationOutcome, type OutcomeCounts } from "./outcomes.ts";

/** The ending of an operation that was still pending at the end of the run, by what happened to it afterwards. */
export const LATE_ENDINGS = { completed: "ok", failed: "failed", unanswered: "unknown" } as const;

/** `freshBits` packs the flags of 16 rows into each number. These give a row's position in it. */
const wordOf = (row: number): number => row >> 4;
const bitOf = (row: number): number => 1 << (row & 15);

export class FateLog {
  // The columns that every row has.

  /** The events that invoked the operations, in ascending order. */
  ids: number[] = [];
  /** The events that ended them, or -1. */
  endEvents: number[] = [];
  names: string[] = [];
  keys: string[] = [];
  clients: number[] = [];
  startsNs: number[] = [];
  endsNs: number[] = [];
  endings: Ending[] = [];
  /** The node that got the first request. */
  targets: number[] = [];
  /** The node whose reply ended the operation. */
  responders: number[] = [];

  // The columns that only some rows have. The keys are rows.

  /** How far behind each stale read was. */
  lags = new Map<number, Lag>();
  /** Until when a long poll may block. */
  duesNs = new Map<number, number>();
  /** The outcomes that `endings` does not distinguish. */
  finerOutcomes = new Map<number, OperationOutcome>();
  /** The operations that ended after the run. */
  late = new Set<number>();
  /** One bit for each row: the reads that are known not to be stale. */
  freshBits: number[] = [];

  /** By `event.operation`. */
  #pending = new PassingMap<{ readonly row: number }>();
  /** The latest event that delivered a message to a client, and that message's sender. */
  #lastDelivery = -1;
  #lastSender = -1;

  get length(): number {
    return this.ids.length;
  }

  /** Adds a row. */
  invoke({ id, operation, name, key, node, time }: TraceEvent): void {
    const row = this.length;
    this.#pending.set(operation, { row });
    if (wordOf(row) === this.freshBits.length) this.freshBits.push(0);

    this.ids.push(id);
    this.endEvents.push(-1);
    this.names.push(name);
    this.keys.push(key);
    this.clients.push(node);
    this.startsNs.push(time);
    this.endsNs.push(time);
    this.endings.push("pending");
    this.targets.push(-1);
    this.responders.push(-1);
  }

  /** Undefined unless the operation with this number is pending. */
  pendingRow(operation: number): number | undefined {
    return operation < 0 ? undefined : this.#pending.get(operation)?.row;
  }

  /** A client sends or receives a message. */
  message({ id, kind, operation, node, peer }: TraceEvent): void {
    if (kind === "deliver") {
      this.#lastDelivery = id;
      this.#lastSender = peer;
      return;
    }

    const row = this.pendingRow(operation);
    if (row === undefined) return;
    const isFirstRequest = this.clients[row] === node && this.targets[row] === -1;
    if (isFirstRequest) this.targets[row] = peer;
  }

  poll({ operation, dueNs }: LongPoll): void {
    const row = this.pendingRow(operation);
    if (row !== undefined) this.duesNs.set(row, dueNs);
  }

  /** The node whose message caused an operation's end, or -1. One reply may end a whole batch of operations. */
  responderTo({ cause }: TraceEvent): number {
    return cause === this.#lastDelivery ? this.#lastSender : -1;
  }

  /**
   * Completes a row. `isAnswer`: the system responded with a result or a declared refusal. `lag` is given for a read
   * whose staleness is known, and `late` for an operation whose outcome became known only after the run.
   */
  end(event: TraceEvent, isAnswer: boolean, lag?: Lag, late?: LateEnding): void {
    const row = this.pendingRow(event.operation);
    if (row === undefined) return;
    this.#pending.delete(event.operation);

    this.endEvents[row] = event.id;
    this.endsNs[row] = event.time;
    this.endings[row] = endingOf(event, isAnswer);
    this.responders[row] = this.responderTo(event);

    const finerOutcome = finerOutcomeOf(event);
    if (finerOutcome !== undefined) this.finerOutcomes.set(row, finerOutcome);
    if (lag !== undefined) this.#recordLag(row, lag);
    if (late !== undefined) this.endLate(row, LATE_ENDINGS[late.outcome], late.timeNs);
  }

  #recordLag(row: number, lag: Lag): void {
    if (lag.versions > 0) this.lags.set(row, lag);
    else this.freshBits[wordOf(row)]! |= bitOf(row);
  }

  endLate(row: number, ending: Ending, endNs: number): void {
    this.endings[row] = ending;
    this.endsNs[row] = endNs;
    this.late.add(row);
  }

  /**
   * Raises each stale read's lag to the age of the oldest update that it missed. A counter's sum does not show which
   * update that is, so `missed` maps the id of the read to the id of the update.
   */
  dateStaleReads(missed: ReadonlyMap<number, number>): void {
    for (const [readRow, { versions, ns }] of this.lags) {
      const updateId = missed.get(this.ids[readRow]!) ?? -1;
      const updateRow = this.rowOf(updateId);
      if (updateRow === undefined) continue;

      const ageNs = this.startsNs[readRow]! - this.endsNs[updateRow]!;
      this.lags.set(readRow, { versions, ns: Math.max(ns, ageNs) });
    }
  }

  isFresh(row: number): boolean {
    return (this.freshBits[wordOf(row)]! & bitOf(row)) !== 0;
  }

  /** Sets the end time of all pending operations, so that their latency is how long they have waited so far. */
  waitUntil(nowNs: number): void {
    for (const operation of this.#pending.keys()) this.endsNs[this.pendingRow(operation)!] = nowNs;
  }

  /** The row of the operation that this event invoked. */
  rowOf(id: number): number | undefined {
    const row = countBelow(this.ids, id);
    return this.ids[row] === id ? row : undefined;
  }

  isCompleted(row: number): boolean {
    return this.endings[row] === "ok" || this.endings[row] === "refused";
  }

  outcomeOf(row: number): OperationOutcome {
    return this.finerOutcomes.get(row) ?? this.endings[row]!;
  }

  outcomesOf(rows: readonly number[]): OutcomeCounts {
    return countOutcomes(rows.map((row) => this.outcomeOf(row)));
  }

  latencyOf(row: number): number {
    return this.endsNs[row]! - this.startsNs[row]!;
  }

  /** When it began to wait: a long poll waits only once it is due. */
  waitsFromNs(row: number): number {
    const dueNs = this.duesNs.size > 0 ? this.duesNs.get(row) : undefined;
    return dueNs === undefined ? this.startsNs[row]! : Math.min(dueNs, this.endsNs[row]!);
  }

  waitOf(row: number): number {
    return this.endsNs[row]! - this.waitsFromNs(row);
  }

  /** In ascending order. */
  latenciesOf(rows: readonly number[]): Float64Array {
    return new Float64Array(rows.map((row) => this.latencyOf(row))).sort();
  }

  /** The operations that were invoked at or after `fromNs`, and before `untilNs`. */
  rowsBetween(fromNs: number, untilNs = Infinity): number[] {
    const firstRow = countBelow(this.startsNs, fromNs);
    const endRow = countBelow(this.startsNs, untilNs);
    return Array.from({ length: Math.max(0, endRow - firstRow) }, (_, offset) => firstRow + offset);
  }
}

function endingOf({ kind, reason }: TraceEvent, isAnswer: boolean): Ending {
  if (isAnswer) {
    // A compare-and-set that found another value ("mismatch") completed normally.
    const isRefusal = kind === "fail" && reason !== "mismatch";
    return isRefusal ? "refused" : "ok";
  }
  if (kind === "fail") return "failed";
  return reason === "end of run" ? "pending" : "unknown";
}

function finerOutcomeOf({ kind, reason }: TraceEvent): OperationOutcome | undefined {
  if (kind === "info") return unknownOutcomeOf(reason);
  if (kind === "fail" && reason === "mismatch") return "mismatch";
  return undefined;
}

/** The nearest-rank quantile. `share` is between 0 and 1. */
export const quantileOf = (sorted: Float64Array, share: number): number =>
  sorted[Math.max(0, Math.ceil(share * sorted.length) - 1)]!;
