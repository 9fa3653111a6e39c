/**
 * Checks the checker: verifies a verdict on read uncommitted from the transactions' reads and writes alone, with no
 * code in common. The outcome is `verified`, `wrong`, or `open` if there is nothing to verify.
 *
 * An edge says that one transaction's write of a key came before another's. A pass needs a witness, an order of the
 * transactions that agrees with every edge. A failure needs a cycle of edges or an impossible read. Transactions are
 * identified by index.
 *
 * `Steps` indexes the reads and writes. `writer(key, value)` is the transaction that wrote a value, and is negative if
 * there is no single one. `values(transaction, key)` is what a transaction wrote. `views` has each transaction's reads
 * of what others wrote, with the writer as `source`, the values as `seen`, and a list exactly as it was read as
 * `whole`.
 */
import type { Verdict } from "../verdict.ts";
import type { Verification } from "../verify/verify.ts";
import { Steps } from "./steps.ts";
import type { Transaction } from "./transaction.ts";

type Edge = readonly [earlier: number, later: number];

export function verifyUncommitted(verdict: Verdict, transactions: readonly Transaction[]): Verification {
  const { failure, witness } = verdict;
  if (verdict.verdict === "unknown") return { outcome: "open", why: "an unknown verdict has nothing to verify" };

  const steps = new Steps(transactions, verdict.model === "list-append", "readUncommitted");
  const edges = steps.isList ? appendEdges(steps) : overwriteEdges(steps);
  if (verdict.verdict === "pass") return verifyOrder(steps, [...edges.values()].flat(), witness?.[0]?.order ?? []);

  const cycle = failure?.cycle;
  const isInHistory =
    cycle === undefined
      ? hasImpossibleRead(steps, failure?.operations.at(-1) ?? -1)
      : cycle.every(({ from, to, key }, at) => {
          const next = cycle[at + 1] ?? cycle[0];
          if (from === to || to !== next?.from) return false;
          return edges.get(key)?.some(([earlier, later]) => earlier === from && later === to);
        });
  const what = cycle === undefined ? "an impossible read" : "every edge of the cycle";
  return isInHistory
    ? { outcome: "verified", why: `the history contains ${what}` }
    : { outcome: "wrong", why: `the history does not contain ${what}` };
}

function verifyOrder(steps: Steps, edges: readonly Edge[], order: readonly number[]): Verification {
  const ranks = new Map(order.map((transaction, rank) => [transaction, rank]));
  if (ranks.size < order.length || order.some((transaction) => steps.transactions[transaction] === undefined)) {
    return { outcome: "wrong", why: "the witness includes a transaction that does not exist, or includes one twice" };
  }

  const committed = [...steps.transactions.keys()].filter((transaction) => isCommitted(steps, transaction));
  const missing = committed.find((transaction) => !ranks.has(transaction));
  if (missing !== undefined) return { outcome: "wrong", why: `the witness omits T${missing}` };

  const reader = committed.find((transaction) => hasImpossibleRead(steps, transaction));
  if (reader !== undefined) return { outcome: "wrong", why: `T${reader} has an impossible read` };

  const [earlier, later] = edges.find(([a, b]) => (ranks.get(a) ?? 0) > (ranks.get(b) ?? 0)) ?? [];
  return earlier === undefined
    ? { outcome: "verified", why: "the witness agrees with the order of writes that the reads show" }
    : { outcome: "wrong", why: `the witness orders T${later} before T${earlier}, which it overwrote` };
}

const isCommitted = (steps: Steps, transaction: number): boolean => steps.transactions[transaction]?.outcome === "ok";

/** Whether a transaction read a value that was never written, or one element twice. */
function hasImpossibleRead(steps: Steps, transaction: number): boolean {
  const wasWritten = (key: string, value: unknown): boolean =>
    steps.writer(key, value) >= 0 || steps.writers(key).some((writer) => steps.values(writer, key).includes(value));
  return (steps.transactions[transaction]?.steps ?? []).some(([f, key, value]) => {
    if (f !== "r" || value === null) return false;
    const values = [value].flat();
    const hasDuplicate = new Set(values).size < values.length;
    return hasDuplicate || values.some((item) => !wasWritten(key, item));
  });
}

/** The edges of registers, by key: a transaction read another's last write, and then wrote the key. */
function overwriteEdges(steps: Steps): Map<string, Edge[]> {
  const edges = new Map<string, Edge[]>();
  for (const [transaction, views] of steps.views.entries()) {
    for (const { key, source, seen } of views) {
      const isCommittedLastWrite = isCommitted(steps, source) && steps.values(source, key).at(-1) === seen[0];
      if (!edges.has(key)) edges.set(key, []);
      if (isCommittedLastWrite && steps.values(transaction, key).length > 0) {
        edges.get(key)?.push([source, transaction]);
      }
    }
  }
  return edges;
}

/** The edges of lists, by key. They come from the committed elements that were read. */
function appendEdges(steps: Steps): Map<string, Edge[]> {
  const reads = new Map<string, unknown[][]>();
  for (const [transaction, views] of steps.views.entries()) {
    for (const { key, whole } of views) {
      const list = [...whole];
      // Drop the reader's own appends at the end of the list, which were not committed when it read them.
      while (list.length > 0 && steps.writer(key, list.at(-1)) === transaction) list.pop();
      if (!reads.has(key)) reads.set(key, []);
      reads.get(key)?.push(list.filter((value) => isCommitted(steps, steps.writer(key, value))));
    }
  }
  return new Map([...reads].map(([key, lists]) => [key, edgesOfList(steps, key, lists)]));
}

/**
 * The edges of one list. If the longest read is [a, b], the writer of a precedes the writer of b. If every other read
 * is a prefix of it, the writer of b also precedes each committed append that it lacks.
 */
function edgesOfList(steps: Steps, key: string, lists: readonly unknown[][]): Edge[] {
  const [longest = []] = lists.toSorted((a, b) => b.length - a.length);
  const writers = longest.map((value) => steps.writer(key, value));
  const edges = writers.slice(1).map((later, at): Edge => [writers[at] ?? later, later]);

  const last = writers.at(-1);
  const readsAgree = lists.every((list) => list.every((value, at) => value === longest[at]));
  if (last === undefined || !readsAgree) return edges;

  const isUnseen = (transaction: number): boolean =>
    steps.values(transaction, key).some((value) => !longest.includes(value));
  const unseen = steps.writers(key).filter((transaction) => isCommitted(steps, transaction) && isUnseen(transaction));
  return [...edges, ...unseen.map((transaction): Edge => [last, transaction])];
}
