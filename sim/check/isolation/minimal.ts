/**
 * A fail told by few transactions that fail by themselves, where the circle that was found does not tell all, or there is none:
 * without any of them, the others have an order.
 */
import { partOf } from "../transactions/part.ts";
import type { Transaction } from "../transactions/transaction.ts";
import type { Verdict } from "../verdict.ts";
import { type IsolationOptions, judgeIsolation } from "./judge.ts";

/** What all attempts together may cost, in transactions and configurations. */
const MOST = 2_000_000;
/** So many transactions before and after those that a verdict names are near, and so many times as many farther off; a whole that is larger is not tried. */
const NEAREST = 20;
const FARTHER = 4;
const MOST_TRANSACTIONS = 10_000;

/** Steps that reads and times show without any others; of lists, whose reads show versions in their order, these too. */
const PLAIN: readonly string[] = ["session", "realtime", "wr"];
const PLAIN_OF_LISTS: readonly string[] = [...PLAIN, "ww", "rw"];

/** `judge`: the same transactions, of which most did nothing. */
export function minimalOfTransactions(verdict: Verdict, transactions: readonly Transaction[], options: IsolationOptions, judge: (part: readonly Transaction[]) => Verdict): Verdict {
  if (verdict.verdict !== "fail" || verdict.failure === undefined || tellsItself(verdict)) return verdict;
  const attempts = new Attempts(options);
  const start = startOf(verdict.failure.operations, transactions, attempts);
  if (start === undefined) return verdict;
  const moment = (t: number): number => Math.min(transactions[t]!.returned, Number.MAX_SAFE_INTEGER);
  const kept = attempts.shrink(start, transactions).sort((a, b) => moment(a) - moment(b));
  const again = judge(partOf(transactions, new Set(kept)));
  if (again.verdict !== "fail" || again.failure === undefined) return verdict;
  const { cycle } = again.failure;
  // A single fault is there among all others, too.
  if (cycle === undefined && again.anomalies !== undefined) return { ...verdict, detail: again.detail, anomalies: again.anomalies, failure: again.failure };
  const last = transactions[kept.at(-1)!]!;
  const isMinimal = attempts.left > 0;
  const detail = cycle === undefined ? `no order of ${kept.map((t) => `T${t}`).join(", ")} explains their reads${isMinimal ? "; this counterexample is minimal" : ""}` : again.detail;
  return { ...verdict, detail, failure: { ...again.failure, operations: kept, isMinimal, event: last.event, time: last.time } };
}

/** Whether a fail is shown by reads as they are, as a value out of nowhere, and not by what follows from several of them. */
export function tellsItself({ failure, anomalies, model }: Verdict): boolean {
  if (failure?.cycle === undefined) return anomalies !== undefined && failure?.anomaly !== "cyclic-versions";
  const plain = model === "list-append" ? PLAIN_OF_LISTS : PLAIN;
  return failure.cycle.every(({ kind }) => plain.includes(kind));
}

/** What is near those that a verdict names often fails by itself, and is soon tried; else the whole. Undefined where nothing small enough fails. */
function startOf(named: readonly number[], transactions: readonly Transaction[], attempts: Attempts): number[] | undefined {
  const { length } = transactions;
  for (let reach = NEAREST; reach < length; reach *= FARTHER) {
    const near = new Set<number>();
    for (const t of named) for (let other = Math.max(0, t - reach); other <= Math.min(length - 1, t + reach); other++) near.add(other);
    if (near.size > Math.min(MOST_TRANSACTIONS, length / 2)) break;
    const some = [...near].sort((a, b) => a - b);
    if (attempts.fails(partOf(transactions, near), some)) return some;
  }
  const all = [...transactions.keys()];
  return length <= MOST_TRANSACTIONS && attempts.fails(transactions, all) ? all : undefined;
}

class Attempts {
  left = MOST;
  readonly #options: IsolationOptions;

  constructor(options: IsolationOptions) {
    this.#options = options;
  }

  /** Whether some fail by themselves. `part`: where the others did nothing. */
  fails(part: readonly Transaction[], some: readonly number[]): boolean {
    if (some.length === 0) return false;
    const { verdict, explored } = judgeIsolation(some.map((t) => part[t]!), this.#options);
    this.left -= some.length + explored;
    return verdict === "fail";
  }

  /** Leaves out ever fewer of some that fail, until none can go or it has cost too much. */
  shrink(some: readonly number[], transactions: readonly Transaction[]): number[] {
    const whole = partOf(transactions, new Set(some));
    const few = some.map((t) => whole[t]!);
    let kept = [...few.keys()];
    for (let size = Math.ceil(kept.length / 2), isSmaller = true; this.left > 0; size = Math.max(1, Math.floor(size / 2))) {
      isSmaller = false;
      for (let at = 0; at < kept.length && this.left > 0; ) {
        const rest = kept.toSpliced(at, size);
        if (this.fails(partOf(few, new Set(rest)), rest)) [kept, isSmaller] = [rest, true];
        else at += size;
      }
      if (size === 1 && !isSmaller) break;
    }
    return kept.map((place) => some[place]!);
  }
}
