/**
 * Values of registers that were written several times, told apart by the versions that the protocol reports: each of their writes gets
 * a value of its own, and so does who read it. An order that explains these explains the history, whether the versions are true or not.
 */
import { increment } from "../../data/maps.ts";
import type { HistoryEvent } from "../history.ts";
import { asIfNew } from "./began.ts";
import type { Verdict } from "../verdict.ts";
import { versionText, type Version, VERSIONS } from "../version.ts";
import { type Step, type Transaction, type TransactionModel, transactionsOf } from "./transaction.ts";
import { jsonText } from "../whole.ts";

/** The transactions that a verdict speaks of: where it stands on versions, with values that these tell apart, and without what was there at first. */
export function judgedTransactions({ basis, initial }: Pick<Verdict, "basis" | "initial">, told: readonly HistoryEvent[], model: TransactionModel, lines?: readonly number[]): readonly Transaction[] {
  const history = initial === undefined ? told : asIfNew(told, initial, model);
  const transactions = transactionsOf(history, lines, model);
  return (basis === VERSIONS && model === "rw-register" ? toldApart(transactions, history) : undefined) ?? transactions;
}

/** Undefined where there are none, or where a version is missing or was not written. */
export function toldApart(transactions: readonly Transaction[], history: readonly HistoryEvent[]): readonly Transaction[] | undefined {
  const writes = new Map<string, number>();
  for (const { steps } of transactions) for (const step of steps) if (step[0] === "w") increment(writes, placeOf(step));
  const written = new Set<string>();
  const renamed = transactions.map((transaction): Transaction => {
    const versions = transaction.outcome === "ok" ? history[transaction.returned]!.version : undefined;
    const steps = transaction.steps.map((step, at): Step => {
      const version = Array.isArray(versions) ? ((versions[at] ?? undefined) as Version | undefined) : undefined;
      if ((writes.get(placeOf(step)) ?? 0) < 2 || version === undefined) return step;
      const told: Step = [step[0], step[1], `${jsonText(step[2])} (version ${versionText(version)})`];
      if (step[0] === "w") written.add(placeOf(told));
      return told;
    });
    return { ...transaction, steps };
  });
  const isClear = ({ outcome, steps }: Transaction): boolean => outcome !== "ok" || steps.every((step) => written.has(placeOf(step)) || (writes.get(placeOf(step)) ?? 0) === 1 || step[2] === null);
  return written.size > 0 && renamed.every(isClear) ? renamed : undefined;
}

function placeOf([, key, value]: Step): string {
  return jsonText([key, value]);
}
