/**
 * Decides which fault a failure depends on, by running the scenario again without it. The suspect is removed first. If
 * the failure remains, all faults are removed, and then each of a few other faults, the latest first. A fault is
 * `harmless` if the failure also occurs without it.
 *
 * `trouble` is the failure. Its kind is `wait` for an outage, and `level` for a violated consistency level. `Remains`
 * is what a rerun shows of it. A repair is an entry among the faults that only ends another one.
 */
import {
  firstFailing,
  MAX_FAULT_FREE_EVENTS,
  reseededRuns,
  simultaneousRuns,
  type FaultFree,
} from "../campaign/hunt/fault-free.ts";
import type { Remains, Trouble } from "../campaign/hunt/trouble.ts";
import type { FaultResult, RunResult } from "../result/result.ts";
import type { Rerun } from "./rerun.ts";

export type Blame =
  /** `needed`: the failure does not occur without this fault. `untested`: no rerun could tell. */
  | {
      readonly type: "needed" | "untested";
      readonly fault: FaultResult;
      readonly harmless: readonly FaultResult[];
      /** The other faults without which it does not occur either. */
      readonly alsoNeeded?: readonly FaultResult[];
    }
  /** The failure needs faults, but none of those that were tried is needed alone. */
  | { readonly type: "several"; readonly fault: FaultResult; readonly harmless: readonly FaultResult[] }
  /** This run needs its faults, but the failure also occurs in a run without any. */
  | {
      readonly type: "likelier";
      readonly fault: FaultResult;
      readonly harmless: readonly FaultResult[];
      readonly faultFree: FaultFree;
    }
  /** It also occurs without any fault. */
  | { readonly type: "none"; readonly fault?: undefined; readonly harmless: readonly FaultResult[] };

const MOST_SUSPECTS = 6;

// A rerun may show neither of these, and is then inconclusive.
const occurs = ({ outcome }: Remains): boolean => outcome === "remains" || outcome === "same";
const isPrevented = ({ outcome }: Remains): boolean => outcome === "gone" || outcome === "less";

/** `suspect`: the fault that the trace suggests. */
export async function blameFor(
  trouble: Trouble,
  suspect: FaultResult,
  result: RunResult,
  rerun: Rerun | undefined,
): Promise<Blame> {
  const blame = await blameInRun(trouble, suspect, result, rerun);
  if (rerun === undefined || blame.type === "none" || blame.type === "untested") return blame;
  // An outage in another run would be a different outage.
  if (trouble.kind === "wait") return blame;

  // This run needs its faults. Look for a fault-free run that fails too, with another seed or simultaneous operations.
  // A failed `returns` (a scripted step's expected result) depends on the script's order. If a write and a read start
  // together, any protocol may miss the write, so those runs would prove nothing.
  const simultaneous = trouble.name === "returns" ? [] : simultaneousRuns(rerun.scenario);
  const runs = [...simultaneous, ...reseededRuns(rerun.scenario).slice(1)];
  const affordable = runs.slice(0, Math.floor(MAX_FAULT_FREE_EVENTS / result.events));
  const faultFree = await firstFailing(affordable, async ({ data }) => ({
    isFailed: await rerun.recursIn(data, trouble, result),
    events: result.events,
  }));
  return faultFree === undefined ? blame : { ...blame, type: "likelier", faultFree };
}

/** Reruns with the run's own seed only. */
async function blameInRun(
  trouble: Trouble,
  suspect: FaultResult,
  result: RunResult,
  rerun: Rerun | undefined,
): Promise<Blame> {
  const untested: Blame = { type: "untested", fault: suspect, harmless: [] };
  // A scenario that lists its exact order of messages (`schedule`) is not rerun with other faults.
  if (rerun === undefined || rerun.scenario.world.schedule !== undefined) return untested;

  const repairs = rerun.faults.flatMap(({ spans }) => spans).filter(({ isRepair }) => isRepair);
  const faults = result.faults.filter((_, at) => !repairs.some(({ index }) => index === at));
  const later = laterFaults(trouble, faults);
  const rerunWithout = (fault: FaultResult) =>
    rerun.remainsWith(rerun.faultsWithout([fault, ...later], result), trouble, result);
  // `did`: the fault had an effect.
  const preceding = faults.filter((fault) => fault.did && fault.fromNs <= (trouble.atNs ?? Infinity));
  const candidates = preceding
    .filter((fault) => fault !== suspect)
    .reverse()
    .slice(0, MOST_SUSPECTS);

  // `fault` is needed. Test the candidates after it too, since the failure may need several.
  const blameOn = async (fault: FaultResult, harmless: readonly FaultResult[]): Promise<Blame> => {
    const alsoNeeded: FaultResult[] = [];
    // Removing any fault moves an outage, so only the first suspect counts there.
    const remaining = trouble.kind === "wait" ? [] : candidates.slice(candidates.indexOf(fault) + 1);
    for (const other of remaining) {
      const { outcome } = await rerunWithout(other);
      if (outcome === "gone") alsoNeeded.push(other);
    }
    return { type: "needed", fault, harmless, alsoNeeded };
  };

  const withoutSuspect = await rerunWithout(suspect);
  if (isPrevented(withoutSuspect)) return blameOn(suspect, []);
  if (!occurs(withoutSuspect)) return untested;

  const isOnlyFault = rerun.faultsWithout([suspect, ...later], result).length === 0;
  const faultFree = isOnlyFault ? withoutSuspect : await rerun.remainsWith([], trouble, result);
  if (occurs(faultFree)) return { type: "none", harmless: result.faults };

  const harmless = [suspect];
  for (const fault of candidates) {
    const remains = await rerunWithout(fault);
    if (isPrevented(remains)) return blameOn(fault, harmless);
    if (occurs(remains)) harmless.push(fault);
  }
  return isPrevented(faultFree) ? { type: "several", fault: suspect, harmless: [] } : untested;
}

/**
 * The faults that start after a violation. Every rerun leaves them out. Suppose a crash at 2 s caused the violation: a
 * partition at 5 s might cause another in the rerun without the crash, and the crash would then seem harmless.
 */
const laterFaults = ({ kind, atNs = Infinity }: Trouble, faults: readonly FaultResult[]): FaultResult[] =>
  kind === "violation" || kind === "level" ? faults.filter(({ fromNs }) => fromNs > atNs) : [];
