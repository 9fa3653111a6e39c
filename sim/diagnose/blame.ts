/** Which fault a failure depends on, decided by running the scenario again without it. */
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
  // An outage at another time is not this one.
  if (rerun === undefined || blame.type === "none" || blame.type === "untested" || trouble.kind === "wait")
    return blame;
  // A step's `returns` presumes the script's order: any protocol may miss a write that starts with the read.
  const together = trouble.name === "returns" ? [] : simultaneousRuns(rerun.scenario);
  const runs = [...together, ...reseededRuns(rerun.scenario).slice(1)];
  const affordable = runs.slice(0, Math.floor(MAX_FAULT_FREE_EVENTS / result.events));
  const faultFree = await firstFailing(affordable, async ({ data }) => ({
    isFailed: await rerun.recursIn(data, trouble, result),
    events: result.events,
  }));
  return faultFree === undefined ? blame : { ...blame, type: "likelier", faultFree };
}

async function blameInRun(
  trouble: Trouble,
  suspect: FaultResult,
  result: RunResult,
  rerun: Rerun | undefined,
): Promise<Blame> {
  const untested: Blame = { type: "untested", fault: suspect, harmless: [] };
  if (rerun === undefined || rerun.scenario.world.schedule !== undefined) return untested;
  const repairs = rerun.faults.flatMap(({ spans }) => spans).filter(({ isRepair }) => isRepair);
  const faults = result.faults.filter((_, at) => !repairs.some(({ index }) => index === at));
  const later = laterFaults(trouble, faults);
  const without = (fault: FaultResult) =>
    rerun.remainsWith(rerun.faultsWithout([fault, ...later], result), trouble, result);
  const others = faults.filter((one) => one !== suspect && one.did && one.fromNs <= (trouble.atNs ?? Infinity));
  const candidates = others.toReversed().slice(0, MOST_SUSPECTS);
  const needed = async (fault: FaultResult, harmless: readonly FaultResult[]): Promise<Blame> => {
    const alsoNeeded: FaultResult[] = [];
    // Removing any fault moves an outage, so only the first suspect counts there.
    for (const other of trouble.kind === "wait" ? [] : candidates.slice(candidates.indexOf(fault) + 1))
      if ((await without(other)).outcome === "gone") alsoNeeded.push(other);
    return { type: "needed", fault, harmless, alsoNeeded };
  };
  const first = await without(suspect);
  if (isPrevented(first)) return needed(suspect, []);
  if (!occurs(first)) return untested;
  const isOnly = rerun.faultsWithout([suspect, ...later], result).length === 0;
  const faultFree = isOnly ? first : await rerun.remainsWith([], trouble, result);
  if (occurs(faultFree)) return { type: "none", harmless: result.faults };
  const harmless = [suspect];
  for (const fault of candidates) {
    const remains = await without(fault);
    if (isPrevented(remains)) return needed(fault, harmless);
    if (occurs(remains)) harmless.push(fault);
  }
  return isPrevented(faultFree) ? { type: "several", fault: suspect, harmless: [] } : untested;
}

/** Faults that start after a violation could cause another one, which would clear the fault that caused the first. */
const laterFaults = ({ kind, atNs = Infinity }: Trouble, faults: readonly FaultResult[]): FaultResult[] =>
  kind === "violation" || kind === "level" ? faults.filter(({ fromNs }) => fromNs > atNs) : [];
