/**
 * Combines the runs of one seed into one outcome. A hunt makes the seed's own run, and then additional runs, such
 * as one with long faults. `soFar` is always the outcome up to now.
 *
 * `covered` lists what the runs exercised, as string keys. `acted` counts how often a mutant's code took effect.
 */
import type { ProtocolTimer } from "../../explain/remarks/checks.ts";
import { withChecksOf, withGaps } from "../checks/account.ts";
import { coveredKey, isCodePath } from "../coverage/covered.ts";
import type { Failure, Operations, Outcome } from "../jobs/job.ts";
import type { Searched } from "./search.ts";

/** A seed's outcome before its first run. */
export const NOTHING: Searched = {
  kind: "pass",
  digest: "",
  events: 0,
  virtualNs: 0,
  failures: [],
  faults: {},
  covered: [],
  metrics: {},
};

interface Folding {
  /** The run is counted under it. */
  readonly name: string;
  /** Added to each of its failures. */
  readonly cause?: Partial<Failure>;
  /** True: it has the seed's own options, so its outages count against the seed's timers. */
  readonly sharesTimers?: boolean;
  /** The keys of `covered` that a pass adds. Default: its name. */
  readonly covers?: readonly string[] | undefined;
}

/** Adds an additional run to the seed's outcome. Only a failure replaces that, and only a pass counts as coverage. */
export function fold(soFar: Searched, run: Searched | undefined, how: Folding): Searched {
  if (run === undefined) return soFar;
  const { name, covers = [coveredKey({ kind: "additional", name })] } = how;
  const { kind } = run;
  if (kind !== "pass" && kind !== "fail") return withGaps(soFar, [{ name, reason: "discarded", detail: kind }]);
  const failures = run.failures.map((failure) => ({ ...failure, ...how.cause }));
  const counted = { ...withChecksOf(soFar, name, run), ...actedIn(soFar, run) };
  if (kind === "fail") {
    return { ...replacedBy(soFar, run), ...actedIn(soFar, run), failures, additionalChecks: counted.additionalChecks };
  }
  const covered = [...soFar.covered, ...run.covered.filter(isCodePath), ...covers];
  return {
    ...counted,
    covered: [...new Set(covered)].sort(),
    ...(how.sharesTimers && reachOf(soFar, run)),
  };
}

/** How often the mutant triggered in both runs. */
export const actedIn = ({ acted = 0 }: Searched, run: Pick<Searched, "acted">): Pick<Searched, "acted"> =>
  run.acted === undefined ? {} : { acted: acted + run.acted };

/**
 * The timers that either run set, and the longest fault of either. A run may add timers, because one timer may
 * start only when another has expired. Those with a `source` are always added, because they share names such as
 * `setTimeout`.
 */
function reachOf({ timers = [], longestFaultNs = 0 }: Searched, run: Searched): Partial<Searched> {
  const isNew = ({ name, source }: ProtocolTimer) =>
    source !== undefined || !timers.some((timer) => timer.name === name);
  return {
    timers: [...timers, ...(run.timers ?? []).filter(isNew)],
    longestFaultNs: Math.max(longestFaultNs, run.longestFaultNs ?? 0),
  };
}

/** Makes `run` the seed's outcome, but keeps the counts of a CRDT's bare search (`bare.ts`), which needs no run. */
export function replacedBy({ operations }: Searched, run: Searched): Searched {
  const { bareUpdates, bareMerges } = operations ?? {};
  return bareUpdates === undefined ? run : withCounts(run, { bareUpdates, bareMerges });
}

export const withCounts = (soFar: Searched, counts: Partial<Operations>): Searched => ({
  ...soFar,
  operations: { invoked: 0, answered: 0, ...soFar.operations, ...counts },
});

/** The name of each additional run and each slice of walks in an outcome. */
export const attemptsIn = ({ additionalChecks = [], checkGaps = [] }: Outcome): string[] => [
  ...additionalChecks.map(({ additional }) => additional),
  ...checkGaps.flatMap(({ name, reason }) => (reason === "discarded" ? name : [])),
];
