/**
 * Puts a count such as "3 of 120 acknowledged messages were lost." before the detail of a failure, because a
 * counterexample shows only one loss. It covers queues (the model `bag`) and transactions that append to lists. For
 * other stores, the report's headline has the lost writes.
 */
import type { Operation } from "../../check/history.ts";
import { lostFromBag } from "../../check/messages/bag.ts";
import { maxOf } from "../../data/sum.ts";
import { byCount, countOf, formatCount } from "../../explain/index.ts";
import { isLevel } from "../../scenario/format/index.ts";
import type { ExpectationResult } from "../../result/result.ts";

export interface DataAtEnd {
  readonly model: unknown;
  operations(): readonly Operation[];
  /** When the last fault ended. */
  readonly settledNs: number;
}

type TransactionStep = readonly [f: string, key: unknown, value: unknown];

const stepsOf = (value: unknown, f: string): TransactionStep[] =>
  Array.isArray(value) ? (value as TransactionStep[]).filter((step) => Array.isArray(step) && step[0] === f) : [];

/** The commits with an append that no final read of its key shows. */
function lostCommits(commits: readonly Operation[], history: readonly Operation[], settledNs: number): number {
  const fromNs = maxOf(commits, ({ returnedAt }) => returnedAt, settledNs);
  const finalElements = new Map<unknown, Set<unknown>>();
  for (const { output } of history.filter(({ outcome, invokedAt }) => outcome === "ok" && invokedAt >= fromNs)) {
    for (const [, key, list] of stepsOf(output, "r")) {
      finalElements.set(key, new Set([...(finalElements.get(key) ?? []), ...(Array.isArray(list) ? list : [])]));
    }
  }
  const isLost = ([, key, value]: TransactionStep): boolean => finalElements.get(key)?.has(value) === false;
  return commits.filter(({ input }) => stepsOf(input, "append").some(isLost)).length;
}

type Loss = [lost: number, of: number, noun: string, isLowerBound?: boolean];

const NO_LOSS: Loss = [0, 0, ""];

function lossOf({ model, operations, settledNs }: DataAtEnd): Loss {
  if (model !== "bag" && model !== "list-append") return NO_LOSS;

  const history = operations();
  const acknowledged = history.filter(({ outcome }) => outcome === "ok");
  if (model === "bag") {
    const { lost, uncertain } = lostFromBag(history);
    return [lost, acknowledged.filter(({ f }) => f === "enqueue").length, "message", uncertain > 0];
  }
  const commits = acknowledged.filter(({ input }) => stepsOf(input, "append").length > 0);
  return [lostCommits(commits, history, settledNs), commits.length, "commit"];
}

export function withLossCount(results: readonly ExpectationResult[], data: DataAtEnd): readonly ExpectationResult[] {
  const failed = results.find(
    ({ name, verdict, symptom }) =>
      verdict === "fail" && symptom !== "absent" && (isLevel(name) || name === "writes.lost"),
  );
  const [lost, of, noun, isLowerBound = false] = failed === undefined ? NO_LOSS : lossOf(data);
  if (lost === 0) return results;
  const bound = isLowerBound ? "At least " : "";
  const count = `${bound}${formatCount(lost)} of ${countOf(of, `acknowledged ${noun}`)} ${byCount(lost, "was", "were")} lost.`;
  return results.map((result) => (result === failed ? { ...result, detail: `${count} ${result.detail}` } : result));
}
