/**
 * Read uncommitted, Adya's PL-1: committed transactions do not overwrite each other in a cycle (G0). Aborted and
 * intermediate values may be read, but a read must not return a value that was never written, or one append twice.
 *
 * A list shows the order of its appends. A register shows only that a transaction which read a value and then wrote the
 * key overwrote that value, which Maelstrom assumes too (Elle's `:wfr-keys?`).
 *
 * A step of a transaction is `[f, key, value]`, where `f` is "r" for a read and anything else is a write or an append.
 * A value is "installed" once its writer has committed it as its last write of the key.
 */
import type { Transaction, TransactionModel } from "../transactions/transaction.ts";
import type { Reason, Verdict } from "../verdict.ts";
import { count, shown } from "../words.ts";
import { CommitOrder, WW } from "./commit-order.ts";
import { addTo } from "../../data/maps.ts";

export const READ_UNCOMMITTED = "readUncommitted";

interface Read {
  readonly reader: number;
  /** The elements of a list, or a register's value. Empty for the initial state. */
  readonly values: readonly unknown[];
  /** Whether the reader went on to overwrite what it read: its first write of the key came after this read. */
  readonly isOverwritten: boolean;
}

/** Everything that happened to one key. Transactions are identified by their index. */
interface KeyHistory {
  readonly name: string;
  /** By value: the transactions that wrote it. */
  readonly writers: Map<unknown, number[]>;
  /** By transaction: the last value that it wrote. */
  readonly lastWrites: Map<number, unknown>;
  readonly reads: Read[];
}

type CheckResult = Pick<Verdict, "verdict" | "detail" | "anomalies" | "failure" | "witness">;

/**
 * Fails on an impossible read, or else on a cycle of writes. A pass has an order of the transactions as its witness.
 */
export function judgeReadUncommitted(transactions: readonly Transaction[], model: TransactionModel): Verdict {
  const keys = keysOf(transactions, model);
  const size = transactions.length;
  const outcome = impossibleRead(keys, transactions) ?? checkWriteOrder(keys, transactions, model);
  return {
    consistency: READ_UNCOMMITTED,
    model,
    algorithm: "write dependency graph",
    operations: size,
    explored: size,
    ...outcome,
  };
}

/** Groups the steps by key. It keeps the writes of all transactions, but only the reads of committed ones. */
function keysOf(transactions: readonly Transaction[], model: TransactionModel): KeyHistory[] {
  const keys = new Map<string, KeyHistory>();
  transactions.forEach(({ steps, outcome }, transaction) => {
    const firstWrites = new Map<string, number>();
    for (const [at, [f, name]] of steps.entries()) if (f !== "r" && !firstWrites.has(name)) firstWrites.set(name, at);

    steps.forEach(([f, name, value], at) => {
      const key: KeyHistory = keys.get(name) ?? { name, writers: new Map(), lastWrites: new Map(), reads: [] };
      keys.set(name, key);
      if (f !== "r") {
        addTo(key.writers, value, transaction);
        key.lastWrites.set(transaction, value);
      } else if (outcome === "ok") {
        const isList = model === "list-append" && Array.isArray(value);
        const values = isList ? value : [value];
        const isOverwritten = at < (firstWrites.get(name) ?? -1);
        key.reads.push({ reader: transaction, values: value === null ? [] : values, isOverwritten });
      }
    });
  });
  return [...keys.values()];
}

/** A failure for the first read that returned a value that was never written, or an element twice. */
function impossibleRead(keys: readonly KeyHistory[], transactions: readonly Transaction[]): CheckResult | undefined {
  for (const { name, writers, reads } of keys) {
    for (const { reader, values } of reads) {
      const fail = (anomaly: string, what: string): CheckResult =>
        failure(anomaly, `T${reader} ${what}`, name, [reader], transactions);
      const garbageIndex = values.findIndex((value) => !writers.has(value));
      if (garbageIndex >= 0) {
        return fail("garbage-read", `read ${shown(values[garbageIndex])} from ${name}, which was never written`);
      }
      if (new Set(values).size < values.length) {
        return fail("duplicate-elements", `read the same element of ${name} twice`);
      }
    }
  }
  return undefined;
}

/** Builds the graph of write-write dependencies, and fails if it has a cycle. */
function checkWriteOrder(
  keys: readonly KeyHistory[],
  transactions: readonly Transaction[],
  model: TransactionModel,
): CheckResult {
  const isCommitted = (t: number): boolean => transactions[t]?.outcome === "ok";
  const order = new CommitOrder(transactions.length);
  keys.forEach((key, keyIndex) => {
    const pairs = model === "list-append" ? appendOrder(key, isCommitted) : overwrites(key, isCommitted);
    for (const [from, to] of pairs) order.add(from, to, WW, keyIndex);
  });

  const sorted = order.sort();
  if (sorted === undefined) {
    const cycle = (order.cycle() ?? []).map(({ from, to, key }): Reason => {
      const name = keys[key]?.name ?? "";
      return { from, to, kind: "ww", key: name, why: `T${to} wrote ${name} after T${from} did` };
    });
    const involved = cycle.map(({ from }) => from);
    return failure("G0", cycle.map(({ why }) => why).join("; "), "", involved, transactions, cycle);
  }

  if (model === "rw-register" && keys.some(isAmbiguous)) {
    return { verdict: "unknown", detail: "a value was written to the same key twice, so reads of it are ambiguous" };
  }

  const committed = [...sorted].filter(isCommitted);
  const detail = `no write cycle among ${count(committed.length, "committed transaction")}`;
  return { verdict: "pass", detail, witness: [{ part: "", order: committed }] };
}

/**
 * Pairs of an earlier and a later writer of a list. If the longest read is [1, 2], the writer of 1 precedes the writer
 * of 2. If all reads are prefixes of that list, the writer of 2 also precedes each committed append that it lacks.
 */
function appendOrder({ writers, reads }: KeyHistory, isCommitted: (t: number) => boolean): [number, number][] {
  const writerOf = (value: unknown): number => writers.get(value)?.[0] ?? -1;
  const lists = reads.map(({ reader, values }) =>
    withoutOwnTail(values, (value) => writerOf(value) === reader).filter((value) => isCommitted(writerOf(value))),
  );

  const longest = lists.reduce((most, list) => (list.length > most.length ? list : most), []);
  const pairs = longest.slice(1).map((value, at): [number, number] => [writerOf(longest[at]), writerOf(value)]);
  const readsDisagree = lists.some((list) => list.some((value, at) => value !== longest[at]));
  if (longest.length === 0 || readsDisagree) return pairs;

  const seen = new Set(longest);
  const unseen = [...writers.keys()].filter((value) => !seen.has(value) && isCommitted(writerOf(value)));
  return [...pairs, ...unseen.map((value): [number, number] => [writerOf(longest.at(-1)), writerOf(value)])];
}

/**
 * Removes the reader's own appends from the end of a list that it read. They were not committed yet, so other
 * transactions' appends may still end up before them.
 */
function withoutOwnTail(values: readonly unknown[], isOwn: (value: unknown) => boolean): readonly unknown[] {
  return values.slice(0, values.findLastIndex((value) => !isOwn(value)) + 1);
}

/** Pairs of a register value's only writer and a transaction that read the value and then overwrote it. */
function overwrites(
  { writers, lastWrites, reads }: KeyHistory,
  isCommitted: (t: number) => boolean,
): [number, number][] {
  return reads.flatMap(({ reader, values: [value], isOverwritten }): [number, number][] => {
    const [writer, another] = new Set(writers.get(value));
    if (!isOverwritten || writer === undefined || another !== undefined) return [];
    const wasInstalled = isCommitted(writer) && lastWrites.get(writer) === value;
    return wasInstalled ? [[writer, reader]] : [];
  });
}

/** Whether a transaction read and then overwrote a value that several transactions wrote. */
function isAmbiguous({ writers, reads }: KeyHistory): boolean {
  return reads.some(({ values: [value], isOverwritten }) => isOverwritten && new Set(writers.get(value)).size > 1);
}

/** A failing result, placed at the last of the `involved` transactions. */
function failure(
  anomaly: string,
  what: string,
  key: string,
  involved: readonly number[],
  transactions: readonly Transaction[],
  cycle?: readonly Reason[],
): CheckResult {
  const { event = -1, time = 0 } = transactions[involved.at(-1) ?? -1] ?? {};
  const where = { key, anomaly, operations: involved, event, time, ...(cycle !== undefined && { cycle }) };
  return { verdict: "fail", detail: `${anomaly}: ${what}`, anomalies: [anomaly], failure: where };
}
