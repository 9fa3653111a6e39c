/**
 * Counts what each run checked and skipped into the entries of a ledger. A hunt, a property and each cell of a sweep
 * have one counter. For example, these two outcomes give the two entries below them:
 *
 *     { checked: ["progress"] }
 *     { checked: [], checkGaps: [{ name: "progress", reason: "tolerance" }] }
 *
 *     { name: "progress", status: "checked", runs: 1 }
 *     { name: "progress", status: "skipped", runs: 1, gap: { reason: "tolerance", isTotal: false } }
 *
 * *Additional* runs are those that a hunt makes besides each seed's own, such as walks. Each kind is counted by itself,
 * because a seed's own run does not make up for a check that they left out.
 */
import { knownLevel } from "../../check/known-levels.ts";
import { implies } from "../../check/lattice.ts";
import { getOrAdd, increment, sortedEntries } from "../../data/maps.ts";
import { checkLabel, whyText, type CheckGap } from "../../explain/remarks/checks.ts";
import type { Remark } from "../../explain/remarks/remark.ts";
import { doubtRemarks, pooledEvidence } from "../../observe/checks/rules/invariant-evidence.ts";
import type { InvariantEvidence } from "../../runtime/invariants/evidence.ts";
import { invariantGaps } from "../../scenario/outcome/invariant-gaps.ts";
import { effectOf } from "../checks/gap-effects.ts";
import type { Outcome } from "../jobs/job.ts";
import { isIdle } from "./gaps.ts";
import { unknownEntry, type CountedGap, type LedgerEntry } from "./ledger.ts";

export class LedgerCounter {
  readonly #ownRuns = new CheckCounts();
  readonly #additionalRuns = new Map<string, CheckCounts>();
  /** What each of the user's invariants read. One that a run never evaluated is fine if another run did. */
  readonly #invariants = new Map<string, InvariantEvidence>();
  /** The runs that left their work unfinished, with the protocol's sentence about the first. */
  #unfinished: { readonly runs: number; readonly reason: string } | undefined;
  #runs = 0;
  #hasPass = false;
  #hasFinishedWork = false;

  add(outcome: Partial<Outcome>): void {
    const { kind, additionalChecks = [], ownInvariants = [], unfinished } = outcome;
    this.#runs += 1;
    this.#hasPass ||= kind === "pass";

    this.#ownRuns.add(outcome);
    for (const checks of additionalChecks) {
      getOrAdd(this.#additionalRuns, checks.additional, () => new CheckCounts()).add(checks);
    }
    for (const evidence of ownInvariants) {
      this.#invariants.set(evidence.name, pooledEvidence(evidence, this.#invariants.get(evidence.name)));
    }

    if (unfinished === undefined) this.#hasFinishedWork ||= kind === "pass";
    else this.#unfinished = { reason: unfinished, ...this.#unfinished, runs: (this.#unfinished?.runs ?? 0) + 1 };
  }

  /** An entry is `unknown` if no run finished its work, evaluated one of the user's invariants, or checked anything. */
  get ledger(): LedgerEntry[] {
    const entries: LedgerEntry[] = [];

    if (this.#unfinished !== undefined) {
      const status = this.#hasFinishedWork ? "skipped" : "unknown";
      entries.push({ dimension: "work", name: "", status, ...this.#unfinished });
    }

    for (const [name, evidence] of sortedEntries(this.#invariants)) {
      for (const gap of invariantGaps(evidence)) entries.push({ ...unknownEntry("invariants", this.#runs, gap), name });
    }

    const { runs, checked } = this.#ownRuns;
    if (this.#hasPass && runs > 0 && checked.size === 0) {
      entries.push(unknownEntry("checks", this.#runs, "the runs checked no expectation"));
    }
    for (const [name, count] of sortedEntries(checked)) {
      entries.push({ dimension: "checks", name, status: "checked", reason: "", runs: count });
    }
    return [...entries, ...this.#gaps().map(entryOfGap)];
  }

  /** Warnings about the user's invariants that leave the verdict as it is, such as a key that no state had. */
  get invariantDoubts(): Remark[] {
    return sortedEntries(this.#invariants).flatMap(([, evidence]) => doubtRemarks(evidence));
  }

  /** The gaps of the seeds' own runs, and then those that only additional runs have. */
  #gaps(): CountedGap[] {
    const ownGaps = this.#ownRuns.gaps();
    const isNew = (gap: CountedGap): boolean => !ownGaps.some((ownGap) => isSameGap(gap, ownGap));

    const additionalGaps = sortedEntries(this.#additionalRuns).flatMap(([additional, counts]) =>
      counts
        .gaps()
        .filter((gap) => effectOf(gap) !== "note" && !isIdle(gap) && isNew(gap))
        .map((gap) => ({ ...gap, additional, isTotal: false, isTotalOfKind: gap.isTotal })),
    );
    return [...ownGaps, ...additionalGaps];
  }
}

function entryOfGap(gap: CountedGap): LedgerEntry {
  const status = effectOf(gap) === "dropped" ? "skipped" : "relaxed";
  const { runs, additional: search } = gap;
  return { dimension: "checks", name: checkLabel(gap), status, reason: whyText(gap), runs, search, gap };
}

/** If no run of either kind made the check, the reasons do not matter. */
function isSameGap(gap: CountedGap, ownGap: CountedGap): boolean {
  if (checkLabel(gap) !== checkLabel(ownGap) || effectOf(gap) !== effectOf(ownGap)) return false;
  if (effectOf(gap) === "dropped" && gap.isTotal) return ownGap.isTotal;
  return gap.reason === ownGap.reason && gap.detail === ownGap.detail;
}

/** The checks and gaps of one kind of run. */
class CheckCounts {
  /** The runs that list their checks. A run whose worker died does not, nor one in an early journal. */
  runs = 0;
  /** By check: the runs that had it. */
  readonly checked = new Map<string, number>();
  /** By check: the runs that had it, and did not drop it. */
  readonly #evaluated = new Map<string, number>();
  /** The checks that some run made without any gap. */
  readonly #onTime = new Set<string>();
  /** By check, invariant or hook: the runs that dropped it. */
  readonly #droppingRuns = new Map<string, number>();
  readonly #gaps = new Map<string, CheckGap & { runs: number }>();

  add({ checked, checkGaps = [] }: Pick<Outcome, "checked" | "checkGaps">): void {
    if (checked === undefined) return;

    this.runs += 1;
    for (const name of new Set(checked)) increment(this.checked, name);
    for (const name of checked) {
      const effects = checkGaps.filter((gap) => gap.name === name && gap.hook === undefined).map(effectOf);
      if (!effects.includes("dropped")) increment(this.#evaluated, name);
      if (effects.length === 0) this.#onTime.add(name);
    }

    for (const label of new Set(checkGaps.filter((gap) => effectOf(gap) === "dropped").map(checkLabel))) {
      increment(this.#droppingRuns, label);
    }
    for (const gap of checkGaps) {
      const key = `${checkLabel(gap)} ${gap.reason} ${gap.reason === "exempt" ? gap.detail : ""}`;
      const known = this.#gaps.get(key) ?? { ...gap, runs: 0 };
      const longest = (gap.withinMs ?? 0) > (known.withinMs ?? 0) ? gap : known;
      this.#gaps.set(key, { ...longest, runs: known.runs + 1 });
    }
  }

  /** The most frequent first. An extended deadline is the longest of its runs. */
  gaps(): CountedGap[] {
    const gaps = [...this.#gaps.values()].sort((a, b) => b.runs - a.runs);
    return gaps.map((gap) => ({ ...gap, isTotal: this.#isTotal(gap) }));
  }

  /** Whether no run made the check as it was declared. */
  #isTotal(gap: CheckGap): boolean {
    if (effectOf(gap) === "note") return false;
    if (effectOf(gap) === "extended") return !this.#onTime.has(gap.name);

    const dropping = this.#droppingRuns.get(checkLabel(gap));
    if (dropping === this.runs) return true;
    // A part of a check was never made if every run that made the check dropped that part.
    if (gap.hook !== undefined && !gap.isInvariant) return dropping === this.#evaluated.get(gap.name);
    // An invariant is in every run, so it is total only by the test above. A guarantee may be in only some runs
    // (`promisesWith`), so it is total if none of them checked it.
    const { name, isInvariant } = gap;
    // A stronger consistency level covers a weaker one.
    const covers = (evaluated: string): boolean => {
      if (evaluated === name) return true;
      return [evaluated, name].every((level) => knownLevel(level)) && implies(evaluated, name);
    };
    return !isInvariant && ![...this.#evaluated.keys()].some(covers);
  }
}
