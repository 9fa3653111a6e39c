/**
 * Supports transaction histories that start from a non-empty database. The checkers assume that every key starts empty,
 * so the initial values are removed from the reads first.
 *
 * For example, if the list k starts as [1, 2], a read of [1, 2, 7] becomes [7]. If the register k starts as 5, a read
 * of 5 becomes null.
 *
 * A `Began` is one initial `value`. Its `part` is the key, and one without a `part` applies to all other keys. A `Step`
 * is `[f, key, value]`, where `f` is "r" for a read.
 */
import { addTo } from "../../data/maps.ts";
import type { HistoryEvent } from "../history.ts";
import { same } from "../models/plain.ts";
import type { Began } from "../verdict.ts";
import type { Step, TransactionModel } from "./transaction.ts";

/** Replaces a read that contradicts the initial value. No transaction writes it, so the checker reports the read. */
const NOT_INITIAL = "(not the initial value)";

/**
 * Infers each key's initial value. For a register, it is the first value that was read but never written. For a list,
 * it is a prefix that was never appended. This assumes that no transaction writes an initial value again.
 */
export function foundAtFirst(history: readonly HistoryEvent[], model: TransactionModel): Began[] {
  const written = new Map<string, Set<unknown>>();
  const reads = new Map<string, unknown[]>();
  for (const { type, value } of history) {
    for (const [f, key, stepValue] of (value ?? []) as readonly Step[]) {
      if (f !== "r") written.set(key, (written.get(key) ?? new Set()).add(stepValue));
      else if (type === "ok") addTo(reads, key, stepValue);
    }
  }

  return [...reads].flatMap(([key, readValues]) => {
    const isUnwritten = (item: unknown): boolean => written.get(key)?.has(item) !== true;
    const value =
      model === "list-append"
        ? prefixOf(readValues as (readonly unknown[] | null)[], isUnwritten)
        : readValues.find(isUnwritten);
    return value === undefined || value === null ? [] : [{ part: key, value }];
  });
}

/** The shortest list that was read, up to its first appended element. Undefined if that leaves nothing. */
function prefixOf(
  lists: readonly (readonly unknown[] | null)[],
  isUnwritten: (item: unknown) => boolean,
): readonly unknown[] | undefined {
  let shortest = lists[0] ?? [];
  for (const list of lists) if ((list ?? []).length < shortest.length) shortest = list ?? [];

  const end = shortest.findIndex((item) => !isUnwritten(item));
  const prefix = end === -1 ? shortest : shortest.slice(0, end);
  return prefix.length === 0 ? undefined : prefix;
}

/** Rewrites the history as if every key had started empty. */
export function asIfNew(
  history: readonly HistoryEvent[],
  initial: readonly Began[],
  model: TransactionModel,
): HistoryEvent[] {
  const values = new Map(initial.flatMap(({ part, value }) => (part === undefined ? [] : [[part, value]])));
  const defaultValue = initial.find(({ part }) => part === undefined)?.value ?? null;
  const reportedValue = (f: string, key: string, found: unknown): unknown => {
    const value = values.has(key) ? values.get(key) : defaultValue;
    if (f !== "r" || value === null) return found;
    if (model === "list-append") {
      return withoutPrefix((value ?? []) as readonly unknown[], (found ?? []) as readonly unknown[]);
    }
    // Null now stands for the initial value, so a read that really returned null must become something else.
    return same(found, value) ? null : (found ?? NOT_INITIAL);
  };

  return history.map((event) => {
    if (event.type !== "ok" || !Array.isArray(event.value)) return event;
    return {
      ...event,
      value: (event.value as readonly Step[]).map(([f, key, found]) => [f, key, reportedValue(f, key, found)]),
    };
  });
}

/** Removes the initial elements from a list, or marks the list as wrong if it does not start with them. */
function withoutPrefix(prefix: readonly unknown[], list: readonly unknown[]): readonly unknown[] {
  return prefix.every((item, at) => same(item, list[at])) ? list.slice(prefix.length) : [NOT_INITIAL, ...list];
}

/** Whether a transaction wrote a key's initial value again, which makes the reads of that value ambiguous. */
export function isWrittenAgain(history: readonly HistoryEvent[], initial: readonly Began[]): boolean {
  const isInitial = (key: string, value: unknown): boolean =>
    initial.some((began) => (began.part ?? key) === key && same(began.value, value));
  const writesInitial = ([f, key, value]: Step): boolean => f === "w" && isInitial(key, value);
  return history.some(({ type, value }) => type === "invoke" && ((value ?? []) as readonly Step[]).some(writesInitial));
}
