/**
 * A verdict needs at least one completed operation, or any system would pass. A failed compare-and-set counts as one,
 * but no other failure does.
 */
import type { HistoryEvent, Operation } from "./history.ts";
import { EXCHANGES } from "./messages/partitions.ts";
import type { Model } from "./models/model.ts";
import type { Verdict } from "./verdict.ts";
import { count } from "./words.ts";

/** Whether an operation contacts the system. A log's client does some locally, such as choosing its partitions. */
function contactsSystem({ f }: { readonly f: string }, model: string): boolean {
  return model !== "kafka" || EXCHANGES.includes(f);
}

/** Whether at least one operation completed. */
export function isAnswered(history: readonly (HistoryEvent | Operation)[], model: string): boolean {
  return history.some((entry) => {
    // An `Operation` has an `outcome`, and an event has a `type`. `info` means no response, and `mismatch` means a
    // failed comparison. A transaction that aborted does not count.
    const isAnswer =
      "outcome" in entry
        ? entry.outcome !== "info" && entry.f !== "aborted txn"
        : entry.type === "ok" || (entry.type === "fail" && entry.error === "mismatch" && entry.f !== "txn");
    return isAnswer && contactsSystem(entry, model);
  });
}

/** The verdict on a history in which no operation completed. */
export function unanswered(
  { consistency, model }: Pick<Verdict, "consistency" | "model">,
  history: readonly (HistoryEvent | Operation)[],
): Verdict {
  const invoked = history.filter(
    (entry) => ("outcome" in entry || entry.type === "invoke") && contactsSystem(entry, model),
  ).length;
  const noun = history[0]?.f.endsWith("txn") === true ? "transaction" : "operation";
  const what = `no ${noun} completed (${count(invoked, noun)} invoked)`;
  const detail = `${invoked === 0 ? `the history has no ${noun}s` : what}, so there is nothing to check`;
  return { consistency, model, verdict: "unknown", algorithm: "none", operations: invoked, explored: 0, detail };
}

/** Replaces a null result with the model's empty value, because a key that does not exist yet reads as null. */
export function asFound(operations: readonly Operation[], model: Model): readonly Operation[] {
  const emptyValue = (operation: Operation): unknown =>
    operation.outcome === "ok" && (operation.output ?? null) === null ? model.foundNothing?.(operation) : undefined;
  if (model.foundNothing === undefined) return operations;
  if (!operations.some((operation) => emptyValue(operation) !== undefined)) return operations;
  return operations.map((operation) => ({ ...operation, output: emptyValue(operation) ?? operation.output }));
}
