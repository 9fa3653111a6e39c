/**
 * Counts the items of one kind of work, such as jobs or messages. An accepted item is in one of three states:
 *
 * - open: it is in progress;
 * - ended: it failed, was canceled or was lost. It may still complete late, and a failed item may be retried;
 * - completed: it is counted, and its key is forgotten.
 *
 * An *ending* is one way to end without completing, such as "dead-lettered", with its count. The protocol's `Work`
 * declaration names the events that complete and end items. Percentiles are per mille, so 100 is the 10th.
 */
import { maxOf, sumBy } from "../../data/sum.ts";
import { seconds } from "../../kernel/time.ts";
import type { Work } from "../../protocol/work.ts";
import { Histogram } from "../histogram.ts";
import { BAD_OUTCOMES, type Ending, type WorkBalance } from "./balance.ts";
import { ABNORMAL } from "../fates/fates.ts";

interface Item {
  /** A batch under one key counts as several items. */
  readonly count: number;
  /** When it was accepted. */
  readonly sinceNs: number;
}

/** Without a declared deadline, a younger item is never overdue: a busy system always has some in progress. */
const MIN_OVERDUE_NS = seconds(1);
/** Under a fault, the work is stalled if nothing has completed for this many median completion times. */
const STALL_MEDIANS = 10;
/** A pseudo-event, which ends the items that disappeared from the protocol without any event (see `reconcile`). */
const VANISHED = "";

export class Ledger {
  readonly #name: string;
  readonly #work: Work;
  /** In order of acceptance. */
  readonly #open = new Map<string, Item>();
  /** These may still be retried or complete late. Completed items are forgotten. */
  readonly #ended = new Map<string, { readonly event: string; readonly item: Item }>();
  /** By the name of the event that ends items. */
  readonly #endings = new Map<string, Ending>();
  readonly #completionTimes = new Histogram();
  readonly #lateNs: number;
  /** The completed items that took longer than `#lateNs`. */
  readonly #slow: (Item & { readonly doneNs: number })[] = [];
  /** The latest time of acceptance among the items that completed within `#lateNs`. */
  #promptNs = 0;
  #accepted = 0;
  #completed = 0;
  #lastCompletionNs = 0;

  constructor(name: string, work: Work, lateNs = MIN_OVERDUE_NS) {
    this.#lateNs = lateNs;
    this.#name = name;
    this.#work = work;

    for (const outcome of BAD_OUTCOMES) {
      for (const [event, words] of Object.entries(work[outcome] ?? {})) {
        this.#endings.set(event, { outcome, event, words, count: 0 });
      }
    }
    this.#endings.set(VANISHED, { outcome: "lost", words: "lost", count: 0 });
  }

  /** Whether an event of this name completes or ends an item. */
  ends(event: string): boolean {
    return event === this.#work.completed || this.#endings.has(event);
  }

  /** Opens an item. Returns false if it is open already, or is the retry of a failed item. Neither is counted again. */
  accept(key: string, item: Item): boolean {
    if (this.#open.has(key)) return false;

    // An item that has not ended before falls back on `VANISHED`, which is no failure, so it counts as new.
    const previousEnding = this.#endings.get(this.#ended.get(key)?.event ?? VANISHED) as Ending;
    const isRetry = previousEnding.outcome === "failed";
    if (isRetry) this.#undoEnding(key);
    else this.#accepted += item.count;

    this.#ended.delete(key);
    this.#open.set(key, item);
    return !isRetry;
  }

  /** Undefined for an item that has completed, or is unknown. */
  statusOf(key: string): "open" | "ended" | undefined {
    if (this.#open.has(key)) return "open";
    return this.#ended.has(key) ? "ended" : undefined;
  }

  /** Takes back an acceptance that a crash has undone. */
  retract(key: string): void {
    this.#accepted -= this.#open.get(key)?.count ?? 0;
    this.#open.delete(key);
  }

  /**
   * Completes or ends an item, by the name of `event`. Returns false if the item is unknown, or has completed
   * already.
   */
  end(key: string, event: string, nowNs: number): boolean {
    const item = this.#open.get(key) ?? this.#undoEnding(key);
    if (item === undefined) return false;

    if (event === this.#work.completed) {
      const tookNs = nowNs - item.sinceNs;
      if (this.#open.has(key)) this.#completionTimes.add(Math.max(0, tookNs));
      if (tookNs > this.#lateNs) this.#slow.push({ ...item, doneNs: nowNs });
      else this.#promptNs = Math.max(this.#promptNs, item.sinceNs);
      this.#completed += item.count;
      this.#lastCompletionNs = nowNs;
    } else {
      this.#ended.set(key, { event, item });
      this.#addToEnding(event, item.count);
    }
    this.#open.delete(key);
    return true;
  }

  /** The protocol reports how many items it has. Open items beyond that number are lost, the oldest first. */
  reconcile(heldCount: number, nowNs: number): void {
    for (const key of this.#open.keys()) {
      if (this.#open.size <= heldCount) return;
      this.end(key, VANISHED, nowNs);
    }
  }

  /** Takes an ended item out of its ending's count, and returns it. */
  #undoEnding(key: string): Item | undefined {
    const ended = this.#ended.get(key);
    if (ended !== undefined) this.#addToEnding(ended.event, -ended.item.count);
    this.#ended.delete(key);
    return ended?.item;
  }

  #addToEnding(event: string, change: number): void {
    const ending = this.#endings.get(event) as Ending;
    this.#endings.set(event, { ...ending, count: ending.count + change });
  }

  /**
   * The items that completed, but took longer than `limitNs`. By default, the limit is `ABNORMAL` times the 10th
   * percentile of the completion times, and at least `#lateNs`.
   */
  late(limitNs = Math.max(this.#lateNs, ABNORMAL * (this.#completionTimes.percentile(100) ?? 0))) {
    const items = this.#slow.filter(({ sinceNs, doneNs }) => doneNs - sinceNs > limitNs);
    return { noun: this.#work.noun, verb: this.#work.verb ?? "completed", limitNs, items, promptNs: this.#promptNs };
  }

  /**
   * The counts at the end of the run. An open item is `overdue` if it is older than twice the slowest completion (or
   * less, during a stall), and `waiting` if it is older than twice the 10th percentile. Both limits are at least
   * `MIN_OVERDUE_NS`. A declared deadline, `withinNs`, replaces both.
   */
  balance(endNs: number, withinNs: number | undefined, isFaultActive: boolean): WorkBalance {
    const open = [...this.#open.values()];
    const countOlderThan = (ageNs: number): number =>
      sumBy(open, ({ count, sinceNs }) => (endNs - sinceNs > ageNs ? count : 0));

    const [fastNs, medianNs] = this.#completionTimes.percentiles(100, 500);
    const stallNs = Math.max(MIN_OVERDUE_NS, STALL_MEDIANS * (medianNs ?? 0));
    // An earlier outage raises the longest completion time, which would then hide a stall at the end of the run.
    const isStalled = isFaultActive && endNs - this.#lastCompletionNs > stallNs;
    const usualNs = Math.min(2 * (this.#completionTimes.max ?? 0), isStalled ? stallNs : Infinity);

    return {
      name: this.#name,
      noun: this.#work.noun,
      verb: this.#work.verb ?? "completed",
      accepted: this.#accepted,
      completed: this.#completed,
      endings: [...this.#endings.values()].filter(({ count }) => count > 0),
      open: countOlderThan(-Infinity),
      overdue: countOlderThan(withinNs ?? Math.max(MIN_OVERDUE_NS, usualNs)),
      waiting: countOlderThan(withinNs ?? Math.max(MIN_OVERDUE_NS, 2 * (fastNs ?? 0))),
      oldestNs: maxOf(open, ({ sinceNs }) => endNs - sinceNs, 0),
    };
  }
}
