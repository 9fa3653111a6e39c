/**
 * Session guarantees for one counter. A sum does not identify its updates, so this tracks bounds on the totals of the
 * increments (`up`) and of the decrements (`down`) that each read saw.
 *
 * A read's sum is `up - down`. Its obligations give the least of each total, and the updates that it can have seen
 * give the most. So the sum must be at least `least up - most down`, and at most `most up - least down`.
 *
 * An obligation is something that a read must reflect (see `obligations.ts`). For example, under read-your-writes a
 * session that completed `add(5)` must read at least 3 if the only other visible update is `add(-2)`.
 */
import type { Operation } from "../history.ts";
import type { Model } from "../models/model.ts";
import type { CanSee, Obligation, Obligations, ReadChecker, WrongRead } from "./obligations.ts";
import { timesReceived } from "./visibility.ts";
import { addTo } from "../../data/maps.ts";

type Totals = Record<(typeof DIRECTIONS)[number], bigint>;

const DIRECTIONS = ["up", "down"] as const;
const larger = (a: bigint, b: bigint): bigint => (a > b ? a : b);

export class CounterReads implements ReadChecker {
  readonly #model: Model;
  readonly #obligations: Obligations;
  readonly #canSee: CanSee;
  readonly #sessions = new Map<string, Operation[]>();
  /** What each update adds, and the least that each checked read saw. */
  readonly #totals = new Map<Operation, Totals>();

  constructor(part: readonly Operation[], model: Model, obligations: Obligations, canSee: CanSee) {
    this.#model = model;
    this.#obligations = obligations;
    this.#canSee = canSee;
    for (const update of part.filter(({ f }) => f !== "read")) {
      const change = BigInt(model.countOf!(update).change);
      this.#totals.set(update, { up: larger(change, 0n), down: larger(-change, 0n) });
      addTo(this.#sessions, update.client, update);
    }
  }

  /** Why the read's sum is impossible, or undefined. Call it for each read, in the order of their completions. */
  check(read: Operation): WrongRead | undefined {
    const sum = BigInt(this.#model.countOf!(read).found ?? 0);
    const sessions = [...this.#sessions.values()].map((updates) =>
      updates.filter((update) => this.#canSee(read, update)),
    );
    const most = { up: 0n, down: 0n };
    for (const update of sessions.flat()) {
      for (const direction of DIRECTIONS) most[direction] += this.#mostOf(update, direction);
    }

    // Repeat while the read inherits new obligations, which can raise its lower bounds.
    for (;;) {
      const obligations = this.#obligations.on(read);
      const up = this.#least(obligations, "up");
      const down = this.#least(obligations, "down");
      // A bound in terms of the value that the read returned, which may be offset from the sum.
      const limit = (total: bigint): bigint => total + BigInt((read.output ?? 0) as number) - sum;
      if (sum < up.total - most.down) {
        return { problem: `less than ${limit(up.total - most.down)}, the least possible`, obligation: up.obligation };
      }
      if (sum > most.up - down.total) {
        return { problem: `more than ${limit(most.up - down.total)}, the most possible`, obligation: down.obligation };
      }

      // The sum is possible. Record the least totals that produce it, and the most that the read can have missed.
      const seenUp = larger(up.total, sum + down.total);
      this.#totals.set(read, { up: seenUp, down: seenUp - sum });
      const missed = { up: most.up - seenUp, down: most.down - (seenUp - sum) };
      const hasInherited = sessions.map((updates) => this.#inherits(read, updates, missed));
      if (!hasInherited.includes(true)) break;
    }
    this.#obligations.onSeen(read, { type: "sum", of: read });
    return undefined;
  }

  /** The most that an update can add in one direction, if every copy of it that was received applied. */
  #mostOf(update: Operation, direction: keyof Totals): bigint {
    const once = this.#totals.get(update)![direction];
    return timesReceived(update) === 1 ? once : once * BigInt(timesReceived(update));
  }

  /** The least total in one direction that the obligations require, and the obligation that last raised it. */
  #least(obligations: readonly Obligation[], direction: keyof Totals): { total: bigint; obligation?: Obligation } {
    let least: { total: bigint; obligation?: Obligation } = { total: 0n };
    for (const obligation of obligations) {
      // An earlier read's total is a bound by itself, whereas an update adds to the bound so far.
      const base = obligation.type === "sum" ? 0n : least.total;
      const total = this.#totals.get(obligation.of)![direction] + base;
      if (total > least.total) least = { total, obligation };
    }
    return least;
  }

  /**
   * If a session's last updates add up to more than the read can have missed, it saw one of them, and inherits what
   * that update depends on. Returns whether that added an obligation.
   */
  #inherits(read: Operation, updates: readonly Operation[], missed: Totals): boolean {
    const left = { ...missed };
    const seenUpdate = updates.findLast((update) =>
      DIRECTIONS.some((direction) => {
        left[direction] -= this.#mostOf(update, direction);
        return left[direction] < 0n;
      }),
    );
    return seenUpdate !== undefined && this.#obligations.inherit(read, seenUpdate).length > 0;
  }
}
