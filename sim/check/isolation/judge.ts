/** Verdicts on transactions over registers and lists, by levels of isolation. */
import { CheckError } from "../check-error.ts";
import type { Transaction, TransactionModel } from "../transactions/transaction.ts";
import type { Verdict } from "../verdict.ts";
import { count } from "../words.ts";
import { involvedIn, reasonsOf } from "./explain.ts";
import { type Found, isolationJudges } from "./levels.ts";
import { readingsOf } from "./read-mapping.ts";
import { judgeReadUncommitted, READ_UNCOMMITTED } from "./read-uncommitted.ts";
import type { Readings } from "./readings.ts";

export interface IsolationOptions {
  readonly model: TransactionModel;
  readonly consistency: string;
  /** In configurations. */
  readonly budget: number;
  readonly lines?: readonly number[] | undefined;
}

/** Throws a `CheckError` for a level that is none of transactions, and a `HistoryError` where one value is appended twice. */
export function judgeIsolation(transactions: readonly Transaction[], { model, consistency, budget, lines }: IsolationOptions): Verdict {
  return judgeReadings(readingsOf(transactions, model, lines), model, consistency, budget);
}

/** Of readings that serve for several levels. */
export function judgeReadings(readings: Readings, model: TransactionModel, consistency: string, budget: number): Verdict {
  if (consistency === READ_UNCOMMITTED) return judgeReadUncommitted(readings.transactions, model);
  const judge = Object.hasOwn(isolationJudges, consistency) ? isolationJudges[consistency] : undefined;
  if (judge === undefined) throw new CheckError(`${consistency} does not apply to transactions; use one of ${[...Object.keys(isolationJudges), READ_UNCOMMITTED].join(", ")}`);
  const { transactions, faults } = readings;
  const base = { consistency, model, operations: transactions.length };
  const [fault] = faults;
  if (fault !== undefined) {
    const anomalies = [...new Set(faults.map(({ name }) => name))];
    const failure = { ...failureOf(transactions, fault.transactions, fault.key), anomaly: fault.name };
    return { ...base, verdict: "fail", algorithm: "scan of reads", explored: transactions.length, detail: `${fault.name}: ${fault.detail}`, anomalies, failure };
  }
  return { ...base, ...verdictOf(judge(readings, budget), readings) };
}

type Decided = Pick<Verdict, "verdict" | "algorithm" | "explored" | "detail" | "witness" | "failure">;

function verdictOf({ outcome, algorithm, explored, order = [], cycle, stuck = [] }: Found, readings: Readings): Decided {
  const { transactions, ambiguous } = readings;
  const how = { algorithm, explored };
  if (outcome === "pass" && ambiguous > 0) {
    return { ...how, verdict: "unknown", detail: `${count(ambiguous, "read")} returned a value that several transactions wrote; the other reads are consistent, but this level can only be decided when written values are unique per key` };
  }
  if (outcome === "pass") return { ...how, verdict: "pass", detail: `found a valid commit order for ${count(order.length, "transaction")}`, witness: [{ part: "", order }] };
  if (outcome === "unknown") return { ...how, verdict: "unknown", detail: explored === 0 ? "the history is too large to check in memory" : `the search budget ran out after ${count(explored, "configuration")}` };
  if (cycle === undefined) {
    const detail = `no order of the ${count(transactions.length, "transaction")} explains all reads; the search could not place ${stuck.map((t) => `T${t}`).join(", ")}`;
    return { ...how, verdict: "fail", detail, failure: failureOf(transactions, stuck, "") };
  }
  const reasons = reasonsOf(cycle, readings);
  const told = reasons.slice(0, MOST_TOLD).map(({ from, to, why }) => `T${from} before T${to} (${why})`);
  const title = "dependency cycle";
  const more = reasons.length > MOST_TOLD ? `, and ${reasons.length - MOST_TOLD} more` : "";
  const failure = { ...failureOf(transactions, involvedIn(cycle, transactions), reasons.find(({ key }) => key !== "")?.key ?? ""), cycle: reasons };
  return { ...how, verdict: "fail", detail: `${title}: ${told.join(", ")}${more}`, failure: { ...failure, title } };
}

const MOST_TOLD = 6;

function failureOf(transactions: readonly Transaction[], involved: readonly number[], key: string): NonNullable<Verdict["failure"]> {
  const last = transactions[involved.at(-1) ?? -1];
  return { key, operations: involved, event: last?.event ?? -1, time: last?.time ?? 0 };
}
