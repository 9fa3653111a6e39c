/** The items of one kind of work, from acceptance to their end. Times are nanoseconds. */
import { seconds } from "../../kernel/time.ts";
import type { Work } from "../../protocol/work.ts";
import { Histogram } from "../histogram.ts";
import { BAD_OUTCOMES, type Ending, type WorkBalance } from "./balance.ts";
import { ABNORMAL } from "../fates/fates.ts";

interface Item {
  readonly count: number;
  readonly sinceNs: number;
}

/** A busy system always has items in progress. */
const MIN_OVERDUE_NS = seconds(1);
/** Under a fault, an item is overdue if nothing has completed for so many medians. */
const STALL_MEDIANS = 10;
/** Stands for the event of items that the protocol no longer holds. */
const VANISHED = "";

export class Ledger {
  readonly #name: string;
  readonly #work: Work;
  /** In order of acceptance. */
  readonly #open = new Map<string, Item>();
  /** These may still be retried or complete late. Completed items are forgotten. */
  readonly #ended = new Map<string, { readonly event: string; readonly item: Item }>();
  readonly #endings = new Map<string, Ending>();
  readonly #times = new Histogram();
  readonly #lateNs: number;
  /** The completed items that took longer than that. */
  readonly #slow: (Item & { readonly doneNs: number })[] = [];
  /** When the latest of the others was accepted. */
  #promptNs = 0;
  #accepted = 0;
  #completed = 0;
  #completedNs = 0;

  constructor(name: string, work: Work, lateNs = MIN_OVERDUE_NS) {
    this.#lateNs = lateNs;
    this.#name = name;
    this.#work = work;
    for (const outcome of BAD_OUTCOMES)
      for (const [event, words] of Object.entries(work[outcome] ?? {}))
        this.#endings.set(event, { outcome, event, words, count: 0 });
    this.#endings.set(VANISHED, { outcome: "lost", words: "lost", count: 0 });
  }

  ends(event: string): boolean {
    return event === this.#work.completed || this.#endings.has(event);
  }

  /** Returns whether the item is new. A repeated event does not restart it. */
  accept(key: string, item: Item): boolean {
    if (this.#open.has(key)) return false;
    const earlier = this.#endings.get(this.#ended.get(key)?.event ?? VANISHED) as Ending;
    const isRetry = earlier.outcome === "failed";
    if (isRetry) this.#revive(key);
    else this.#accepted += item.count;
    this.#ended.delete(key);
    this.#open.set(key, item);
    return !isRetry;
  }

  /** Undefined for an item that has completed, or is unknown. */
  statusOf(key: string): "open" | "ended" | undefined {
    return this.#open.has(key) ? "open" : this.#ended.has(key) ? "ended" : undefined;
  }

  /** Takes back an acceptance that a crash has undone. */
  retract(key: string): void {
    this.#accepted -= this.#open.get(key)?.count ?? 0;
    this.#open.delete(key);
  }

  /** Returns false if the item is unknown, or has completed already. */
  end(key: string, event: string, nowNs: number): boolean {
    const item = this.#open.get(key) ?? this.#revive(key);
    if (item === undefined) return false;
    if (event === this.#work.completed) {
      if (this.#open.has(key)) this.#times.add(Math.max(0, nowNs - item.sinceNs));
      if (nowNs - item.sinceNs > this.#lateNs) this.#slow.push({ ...item, doneNs: nowNs });
      else this.#promptNs = Math.max(this.#promptNs, item.sinceNs);
      this.#completed += item.count;
      this.#completedNs = nowNs;
    } else {
      this.#ended.set(key, { event, item });
      this.#count(event, item.count);
    }
    this.#open.delete(key);
    return true;
  }

  /** The protocol holds so many items. Any surplus is lost, the oldest first. */
  reconcile(held: number, nowNs: number): void {
    for (const key of this.#open.keys()) {
      if (this.#open.size <= held) return;
      this.end(key, VANISHED, nowNs);
    }
  }

  #revive(key: string): Item | undefined {
    const ended = this.#ended.get(key);
    if (ended !== undefined) this.#count(ended.event, -ended.item.count);
    this.#ended.delete(key);
    return ended?.item;
  }

  #count(event: string, change: number): void {
    const ending = this.#endings.get(event) as Ending;
    this.#endings.set(event, { ...ending, count: ending.count + change });
  }

  /** The items that completed after over `lateNs`, and four times as long as the fastest tenth. */
  late(limitNs = Math.max(this.#lateNs, ABNORMAL * (this.#times.percentile(100) ?? 0))) {
    const items = this.#slow.filter(({ sinceNs, doneNs }) => doneNs - sinceNs > limitNs);
    return { noun: this.#work.noun, verb: this.#work.verb ?? "completed", limitNs, items, promptNs: this.#promptNs };
  }

  balance(endNs: number, withinNs: number | undefined, isFaultActive: boolean): WorkBalance {
    const open = [...this.#open.values()];
    const olderThan = (ageNs: number): number =>
      open.reduce((sum, { count, sinceNs }) => sum + (endNs - sinceNs > ageNs ? count : 0), 0);
    const [fastNs, medianNs] = this.#times.percentiles(100, 500);
    const stallNs = Math.max(MIN_OVERDUE_NS, STALL_MEDIANS * (medianNs ?? 0));
    // An earlier outage makes the longest time long, and would hide a later one.
    const isStalled = isFaultActive && endNs - this.#completedNs > stallNs;
    const usualNs = Math.min(2 * (this.#times.max ?? 0), isStalled ? stallNs : Infinity);
    return {
      name: this.#name,
      noun: this.#work.noun,
      verb: this.#work.verb ?? "completed",
      accepted: this.#accepted,
      completed: this.#completed,
      endings: [...this.#endings.values()].filter(({ count }) => count > 0),
      open: olderThan(-Infinity),
      overdue: olderThan(withinNs ?? Math.max(MIN_OVERDUE_NS, usualNs)),
      waiting: olderThan(withinNs ?? Math.max(MIN_OVERDUE_NS, 2 * (fastNs ?? 0))),
      oldestNs: open.reduce((oldest, { sinceNs }) => Math.max(oldest, endNs - sinceNs), 0),
    };
  }
}
