/**
 * Staleness in a multi-value register, whose read returns a list of concurrent values (siblings).
 *
 * An update replaces the values that its client had seen, and so whatever those had replaced. A read *covers* an update
 * if it returns the update's value, or covers a later update that replaced it. It *misses* each update that was
 * acknowledged before the read began and that it does not cover.
 *
 * Example: `a` is written, `b` replaces `a`, and `c` is written concurrently. Once all three are acknowledged, a read of
 * [b, c] is fresh, a read of [a, c] misses `b`, and a read of [c] misses both `a` and `b`.
 *
 * There is one history for each key. `identityOf` reduces a value to a scalar that `===` can compare.
 */
import type { TraceEvent } from "../../trace/event.ts";
import type { Invocation } from "../metric.ts";
import { FRESH, identityOf, type KeyHistory, type Lag } from "./history.ts";

interface Update {
  /** A delete has no value, so it gets a unique object. */
  readonly value: unknown;
  readonly isDelete: boolean;
  /** The values that it replaces. Undefined for a blind delete, which removes whatever its coordinator finds. */
  readonly seen: readonly unknown[] | undefined;
  ack: { readonly event: number; readonly timeNs: number } | undefined;
}

export class SiblingHistory implements KeyHistory {
  /** In the order in which they began, so each follows those that it has seen. */
  #updates: Update[] = [];
  /** The value of every update that has begun. */
  #values = new Set<unknown>();
  /** The values that are acknowledged, and that no acknowledged update has seen. */
  #latest = new Set<unknown>();
  /** The positions of the deletes that are in progress or have an unknown outcome. Any read may reflect them. */
  #openDeletes = new Set<number>();
  /** A plain `write` does not say which values it replaces, so later reads cannot be checked. */
  #hasPlainWrite = false;

  /** Returns the update's position. The argument is `seen` for a delete, and otherwise `[seen, value]` or a bare value. */
  begin(name: string, argument: unknown): number {
    const position = this.#updates.length;
    this.#hasPlainWrite ||= name === "write";

    let update: Update;
    if (name === "delete") {
      const seen = Array.isArray(argument) ? argument.map(identityOf) : undefined;
      update = { value: {}, isDelete: true, seen, ack: undefined };
      this.#openDeletes.add(position);
    } else {
      const [context, written] = Array.isArray(argument) ? argument : [[], argument];
      const value = identityOf(written);
      const seen = Array.isArray(context) ? context.map(identityOf) : [];
      update = { value, isDelete: false, seen, ack: undefined };
    }

    this.#values.add(update.value);
    this.#updates.push(update);
    return position;
  }

  /** Records a success or a failure. It is never called for an unknown outcome, so such a delete stays open. */
  end(position: number, { kind, id, time }: TraceEvent): void {
    const update = this.#updates[position]!;
    this.#openDeletes.delete(position);
    if (kind !== "ok") return;

    update.ack = { event: id, timeNs: time };
    if (update.seen === undefined) {
      // A blind delete may have removed any write that has begun. Which ones is unknown, so none counts as missed.
      this.#latest.clear();
      for (const other of this.#updates) other.ack = undefined;
    } else {
      for (const value of update.seen) this.#latest.delete(value);
      this.#latest.add(update.value);
    }
  }

  /** Undefined if the read cannot be checked, for example because it returned a value that no update wrote. */
  lagOf(result: unknown, read: Invocation): Lag | undefined {
    const siblings = result ?? [];
    if (!Array.isArray(siblings)) return undefined;

    const returned = new Set(siblings.map(identityOf));
    const hasUnknownValue = [...returned].some((value) => !this.#values.has(value));
    if (hasUnknownValue || this.#hasPlainWrite) return undefined;

    const openDeletes = Array.from(this.#openDeletes, (position) => this.#updates[position]!);
    const hasOpenBlindDelete = openDeletes.some(({ seen }) => seen === undefined);
    // That delete may have removed any value, so no missing value proves that the read is stale.
    if (hasOpenBlindDelete) return FRESH;

    return this.#countMissed(read, returned, openDeletes);
  }

  /**
   * Returns how many updates the read missed, and how long before the read the first of them was acknowledged.
   *
   * Walks the updates from the newest to the oldest, so each update is visited before those that it replaced.
   *
   * - `covered` has the returned values, the open deletes, and whatever a covered update replaced.
   * - `expected` has the values that the read must cover. It starts as the latest values. If the read does not cover
   *   one of those, it must still cover the values that this one replaced, so they are added.
   *
   * In the header's example, a read of [c] expects `b` and `c`. It misses `b`, so it expects `a`, and misses that too.
   */
  #countMissed(read: Invocation, returned: ReadonlySet<unknown>, openDeletes: readonly Update[]): Lag {
    const covered = new Set([...returned, ...openDeletes.map(({ value }) => value)]);
    const expected = new Set(this.#latest);
    let lag = FRESH;

    for (let position = this.#updates.length - 1; position >= 0 && expected.size > 0; position -= 1) {
      const { value, isDelete, seen = [], ack } = this.#updates[position]!;
      const isExpected = expected.delete(value);

      // A read cannot return a delete. It covers one if it returns none of the values that the delete removed.
      const isCovered = covered.has(value) || (isDelete && !seen.some((removed) => returned.has(removed)));
      if (isCovered) {
        for (const replaced of seen) covered.add(replaced);
        continue;
      }
      if (!isExpected) continue;
      for (const replaced of seen) expected.add(replaced);

      const wasAcknowledgedBeforeRead = ack !== undefined && ack.event < read.event;
      if (!wasAcknowledgedBeforeRead) continue;

      const versions = lag.versions + 1;
      const isOldest = lag.versions === 0 || ack.event < lag.missedAck!;
      lag = isOldest ? { ns: read.timeNs - ack.timeNs, missedAck: ack.event, versions } : { ...lag, versions };
    }
    return lag;
  }
}
