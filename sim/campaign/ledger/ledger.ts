/**
 * A *ledger* lists what the runs of a campaign tested, and what they did not:
 *
 *     { dimension: "checks", name: "progress", status: "checked", runs: 11 }
 *     { dimension: "checks", name: "progress", status: "skipped", runs: 9, gap: { reason: "tolerance" } }
 *     { dimension: "faults", name: "", status: "skipped", runs: 20, items: ["partitions", "clock skew"] }
 *
 * Each run's outcome says which checks it made, and why it skipped the others. `counter.ts` counts those into entries,
 * and `verdicts.ts` adds the runs that failed or had no verdict. A hunt then adds the evidence that it lacks
 * (`app/hunt/ledger.ts`), and what it never tried (`app/hunt/omissions.ts`).
 *
 * The verdict, the warnings about checks and "Not tested" are functions of the entries. `gaps.ts` decides which gaps
 * matter, and `words.ts` words them.
 */
import type { VerdictKind } from "../../check/verdict.ts";
import type { CheckGap } from "../../explain/remarks/checks.ts";

export type Ledger = readonly LedgerEntry[];

export interface LedgerEntry {
  readonly dimension: Dimension;
  /** Empty if the entry is about its whole dimension. */
  readonly name: string;
  /**
   * - `failed`: the check was violated. The verdict is a failure.
   * - `unknown`: something that a pass needs was not tested. The verdict is unknown.
   * - `checked`: the check was made.
   * - `skipped`: the check or the search was left out, or the runs had no verdict. A pass is still possible.
   * - `relaxed`: the check had a later deadline, or the search did less than it might have.
   */
  readonly status: "failed" | "unknown" | "checked" | "skipped" | "relaxed";
  /** A clause. Empty for `checked`. */
  readonly reason: string;
  /** Sentences that say what to change. */
  readonly remedy?: string | undefined;
  /** The runs to which the entry applies. */
  readonly runs: number;
  /** Set if those are the additional runs of this search, such as `walks`. */
  readonly search?: string | undefined;
  /** Set if runs dropped or relaxed the check `name`: the facts behind `reason`. */
  readonly gap?: CountedGap;
  /** Set if "Not tested" lists the entry: what was left out. If that is empty, only the full report has the entry. */
  readonly items?: readonly string[] | undefined;
}

export type Dimension =
  // The checks.
  | "checks"
  | "invariants"
  | "limits"
  | "promises"
  | "guarantees"
  | "undeclared guarantees"
  | "liveness"
  | "exemptions"
  // The evidence that a pass needs.
  | "runs"
  | "shards"
  | "responses"
  | "work"
  | "outages"
  // The inputs of the runs.
  | "cluster"
  | "sizes"
  | "options"
  | "workload"
  | "operations"
  | "actions"
  | "faults"
  | "ineffective faults"
  | "opt-in faults"
  | "timers"
  | "searches"
  // What the runs did not reach.
  | "conditions"
  | "rare conditions"
  | "statements"
  | "code paths";

/** A *gap* is a check that a run dropped or relaxed. This counts the runs that have it for the same reason. */
export interface CountedGap extends CheckGap {
  readonly runs: number;
  /** No run made this check, or none made it with its declared deadline. */
  readonly isTotal: boolean;
  /** Set if `runs` counts additional runs of this kind, such as `longFaults` or `walks`. */
  readonly additional?: string | undefined;
  /** None of the additional runs of that kind made the check. */
  readonly isTotalOfKind?: boolean | undefined;
}

/** The fields of an entry about something that no run of a hunt had. */
export type Untested = Pick<LedgerEntry, "dimension" | "reason" | "items">;

/** Lists `items` after `prefix`, as in "never invoked: cas, delete". Without items there is nothing to list. */
export const untested = (dimension: Dimension, prefix: string, items: readonly string[]): Untested[] =>
  items.length === 0 ? [] : [{ dimension, reason: `${prefix}${items.join(", ")}`, items }];

export function unknownEntry(dimension: Dimension, runs: number, reason: string, remedy?: string): LedgerEntry {
  return { dimension, name: "", status: "unknown", reason, remedy, runs };
}

export function verdictOfLedger(ledger: Ledger): VerdictKind {
  if (ledger.some(({ status }) => status === "failed")) return "fail";
  return ledger.some(({ status }) => status === "unknown") ? "unknown" : "pass";
}

export const entriesIn = (ledger: Ledger, dimension: Dimension, status: LedgerEntry["status"]): LedgerEntry[] =>
  ledger.filter((entry) => entry.dimension === dimension && entry.status === status);

/** What the runs left out of one dimension. */
export const itemsIn = (ledger: Ledger, dimension: Dimension): string[] =>
  ledger.flatMap((entry) => (entry.dimension === dimension ? (entry.items ?? []) : []));

export const unreachedConditionsIn = (ledger: Ledger): string[] => [
  ...itemsIn(ledger, "conditions"),
  ...itemsIn(ledger, "rare conditions"),
];

export const gapsIn = (ledger: Ledger): CountedGap[] => ledger.flatMap(({ gap }) => gap ?? []);

/** `checkGaps` in the JSON of a hunt or a sweep. */
export function gapsField(ledger: Ledger): CountedGap[] | undefined {
  const gaps = gapsIn(ledger);
  return gaps.length > 0 ? gaps : undefined;
}

/** In how many runs each check was made. */
export const checkedIn = (ledger: Ledger): Record<string, number> =>
  Object.fromEntries(entriesIn(ledger, "checks", "checked").map(({ name, runs }) => [name, runs]));

/** The checks that no run had: the plan took them out, or every run dropped them. */
export function skippedChecksIn(ledger: Ledger): string[] {
  const byPlan = [...entriesIn(ledger, "promises", "skipped"), ...entriesIn(ledger, "limits", "skipped")];
  return [...new Set([...byPlan.map(({ name }) => name), ...itemsIn(ledger, "guarantees")])];
}
