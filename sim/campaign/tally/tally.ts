/**
 * Counts runs by their outcome, and gives them one verdict. It also counts their remarks (warnings and notes), so
 * that a report can say "in 3 of 20 runs". Hunts, sweeps, kept failures and the browser all use it.
 */
import { withoutFigures } from "../../explain/free-text.ts";
import type { VerdictKind } from "../../check/verdict.ts";
import { bySeverity, remarkKey, rowOf, type CountedRemark } from "../../explain/remarks/remark.ts";
import type { Outcome, OutcomeKind } from "../jobs/job.ts";

export type OutcomeCounts = { readonly [Kind in OutcomeKind]: number };
export type TalliedRun = Pick<Outcome, "seed" | "kind" | "remarks">;
export type RemarkOfRuns = CountedRemark & { readonly runs: number; readonly seed: number };

export class RunTally {
  runs = 0;
  readonly outcomes = { pass: 0, fail: 0, unknown: 0, endless: 0, died: 0, error: 0 };
  readonly #remarks = new Map<string, RemarkOfRuns>();

  constructor(runs: Iterable<TalliedRun> = []) {
    for (const run of runs) this.add(run);
  }

  /** Returns how many of its remarks no earlier run had. */
  add({ seed, kind, remarks = [] }: TalliedRun): number {
    this.runs += 1;
    this.outcomes[kind] += 1;
    const before = this.#remarks.size;
    const seenInRun = new Set<string>();
    for (const remark of remarks) {
      const key = remarkKey(remark);
      const known = this.#remarks.get(key) ?? { ...remark, seed, runs: 0 };
      if (!seenInRun.has(key)) this.#remarks.set(key, { ...known, runs: known.runs + 1 });
      seenInRun.add(key);
    }
    return this.#remarks.size - before;
  }

  get verdict(): VerdictKind {
    return verdictOfRuns(this);
  }

  /** The most serious first, and then the most frequent. Each is worded as in the first run that had it. */
  get remarks(): RemarkOfRuns[] {
    // Some remarks, such as that an event never occurred, mean something only if every run has them.
    const judged = this.runs - this.outcomes.died - this.outcomes.error;
    return [...this.#remarks.values()]
      .filter((remark) => rowOf(remark).needsEveryRun !== true || remark.runs >= judged)
      .sort((a, b) => bySeverity(a, b) || b.runs - a.runs);
  }
}

/** The runs that were not aborted. */
export const finishedRuns = ({ pass, fail, unknown }: OutcomeCounts): number => pass + fail + unknown;

/** One failure fails them all. A pass needs a run, and tolerates this share of unknown verdicts, but no aborted run. */
export function verdictOfRuns(
  { runs, outcomes }: { readonly runs: number; readonly outcomes: OutcomeCounts },
  unknownShare = 0,
): VerdictKind {
  if (outcomes.fail > 0) return "fail";
  const tolerated = outcomes.unknown <= unknownShare * runs ? outcomes.unknown : 0;
  return runs > 0 && outcomes.pass + tolerated === runs ? "pass" : "unknown";
}

/** Equal for runs with the same first failure, or without a verdict for the same reason. */
export const groupOf = ({ failures: [first], kind, hang, message = "" }: Outcome): string =>
  first?.shape ?? `${kind} ${hang ?? withoutFigures(message)}`;
