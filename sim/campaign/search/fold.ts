/**
 * Combines the runs of one seed into one outcome: the seed's own run, and then the additional ones. `soFar` is always
 * the outcome up to now. `acted` counts how often a mutant's code took effect.
 */
import type { ProtocolTimer } from "../../explain/remarks/checks.ts";
import { withChecksOf, withGaps } from "../checks/account.ts";
import { isCodePath, namedKeys } from "../coverage/covered.ts";
import type { Operations, Outcome } from "../jobs/job.ts";
import type { RunSummary } from "../jobs/outcome.ts";
import type { Counting, Effort } from "./proposer.ts";

export interface SeedOutcome extends RunSummary {
  /** Set if an additional run failed: that run, how it counts, and the seed's outcome without it. */
  readonly violation?:
    | { readonly run: RunSummary; readonly counting: Counting; readonly before: SeedOutcome }
    | undefined;
}

/** Adds an additional run. Only a failure replaces the seed's outcome, and only a pass counts as coverage. */
export function fold(soFar: SeedOutcome, run: RunSummary | undefined, counting: Counting): SeedOutcome {
  if (run === undefined) return soFar;

  const failures = run.failures.map((failure) => ({ ...failure, ...counting.cause }));
  if (counting.replacesOwnRun) return { ...run, failures };

  const hasVerdict = run.kind === "pass" || run.kind === "fail";
  if (!hasVerdict) return discarded(soFar, counting.name, run.kind);

  const totals = totalsWith(soFar, run, counting);
  if (run.kind === "fail") return { ...run, ...totals, failures, violation: { run, counting, before: soFar } };

  return withEffort({ ...soFar, ...totals }, coverageOf(soFar, run, counting));
}

/** What the ledger needs of every run with a verdict: its checks and gaps, and whether the mutant took effect. */
function totalsWith(soFar: SeedOutcome, run: RunSummary, { name, choosesChecks }: Counting): Partial<SeedOutcome> {
  const checkGaps = choosesChecks ? run.checkGaps?.filter(({ reason }) => reason !== "expect") : run.checkGaps;
  const { additionalChecks } = withChecksOf(soFar, name, { checked: run.checked, checkGaps });
  if (run.acted === undefined) return { additionalChecks };

  return { additionalChecks, acted: (soFar.acted ?? 0) + run.acted };
}

/** What a run that passed has exercised. */
function coverageOf(soFar: SeedOutcome, run: RunSummary, counting: Counting): Effort {
  const { name, uses = [], needsCheck, sharesTimers } = counting;
  const covered = run.covered.filter(isCodePath);

  const isEvidence = needsCheck === undefined || run.checked?.includes(needsCheck);
  if (isEvidence) covered.push(...namedKeys("additional", [name]), ...namedKeys("uses", uses));

  if (!sharesTimers) return { covered };
  return { covered, timers: newTimers(soFar, run), longestFaultNs: run.longestFaultNs };
}

export const discarded = (soFar: SeedOutcome, name: string, detail: string): SeedOutcome =>
  withGaps(soFar, [{ name, reason: "discarded", detail }]);

/**
 * A run may add timers, because one timer may start only when another has expired. Those with a `source` are always
 * new, because they share names such as `setTimeout`.
 */
function newTimers({ timers: known = [] }: RunSummary, { timers = [] }: RunSummary): ProtocolTimer[] {
  return timers.filter(({ name, source }) => source !== undefined || !known.some((timer) => timer.name === name));
}

/** Appends the effort's lists to the seed's, and adds up its counts. */
export function withEffort(before: SeedOutcome, effort: Effort): SeedOutcome {
  const { counted, counts, covered = [], longestFaultNs, advisory } = effort;
  const soFar = counted === undefined ? before : fold(before, counted.run, counted.as);

  const lists = (["additionalChecks", "checkGaps", "remarks", "timers"] as const)
    .filter((field) => effort[field]?.length)
    .map((field) => [field, [...(soFar[field] ?? []), ...effort[field]!]]);
  return {
    ...soFar,
    ...Object.fromEntries(lists),
    covered: [...new Set([...soFar.covered, ...covered])].sort(),
    ...(counts && { operations: sumOperations(soFar.operations, counts) }),
    ...(longestFaultNs && { longestFaultNs: Math.max(soFar.longestFaultNs ?? 0, longestFaultNs) }),
    ...(advisory && { advisory }),
  };
}

export function sumOperations(sum: Operations = { invoked: 0, answered: 0 }, more: Partial<Operations>): Operations {
  const names = Object.keys({ ...sum, ...more }) as (keyof Operations)[];
  return { ...sum, ...Object.fromEntries(names.map((name) => [name, (sum[name] ?? 0) + (more[name] ?? 0)])) };
}

/** The name of each additional run, and of each cluster that was walked, in an outcome. */
export const attemptsIn = ({ additionalChecks = [], checkGaps = [] }: Outcome): string[] => [
  ...additionalChecks.map(({ additional }) => additional),
  ...checkGaps.flatMap(({ name, reason }) => (reason === "discarded" ? name : [])),
];
