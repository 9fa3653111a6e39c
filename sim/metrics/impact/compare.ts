/**
 * Decides whether a fault affected the clients, by comparing one phase of a run with a baseline: usually the operations
 * during a fault with those before it. A phase is worse if it has more errors, staler reads or a slower median.
 * A difference that may be chance does not count.
 */
import { compareFigures } from "../../record/difference.ts";
import { MIN_OUTAGE_NS, MIN_PARTIAL_NS } from "../outages/outage.ts";
import type { FaultImpact, OperationImpact, PhaseFigures } from "./record.ts";

/** A latency or an age must grow by more than this factor. */
const WORSE_FACTOR = 2;
/** A median of fewer operations is too noisy to compare. */
const MIN_SAMPLE = 5;
const LARGE_SAMPLE = 100;
/** Unless the workload is a script, fewer harmed operations can be chance. */
const MIN_HARMED = 3;

export interface Circumstances {
  /** The fault has no duration, so only the operations after it can test it. */
  readonly isInstant: boolean;
  readonly isScript: boolean;
  /** How many operations took over 100 ms, and twice as long as any of their kind before the first fault. */
  readonly slow: number;
}

/**
 * The effect of one group of faults. `ofFirstFault` has the operations around the run's first fault. Their `before` is
 * the baseline, because no fault can have affected it.
 */
export function effectOn(
  operations: readonly OperationImpact[],
  ofFirstFault: readonly OperationImpact[],
  { isInstant, isScript, slow }: Circumstances,
): FaultImpact["effect"] {
  for (const { operation, before, during, after } of operations) {
    if (isScript && harmedIn(during) + harmedIn(after) > 0) return "some";

    const neverSucceedsAgain = after.operations > 0 && after.succeeded === 0;
    if (neverSucceedsAgain) return "some";

    const baseline = ofFirstFault.find((impact) => impact.operation === operation)?.before ?? before;
    if (isWorse(during, baseline) || isWorse(after, baseline)) return "some";
  }

  const minSlow = isScript ? 1 : MIN_HARMED;
  if (slow >= minSlow) return "some";

  const testingPhase = isInstant ? "after" : "during";
  const wasTested = operations.some((impact) => impact[testingPhase].operations > 0);
  return wasTested ? "none" : "untested";
}

export function isWorse(phase: PhaseFigures, baseline: PhaseFigures): boolean {
  return (
    hasGrown(unservedIn, phase, baseline) ||
    hasMoreRefusals(phase, baseline) ||
    isStaler(phase, baseline) ||
    hasSlowerMedian(phase, baseline)
  );
}

export const hasMoreRefusals = (phase: PhaseFigures, baseline: PhaseFigures): boolean =>
  hasGrown(refusedIn, phase, baseline);

/** Replicas that gossip serve stale reads all the time, so their age or their share must have grown. */
export function isStaler(phase: PhaseFigures, baseline: PhaseFigures): boolean {
  if (staleIn(phase) < MIN_HARMED) return false;
  const usualAgeNs = Math.max(MIN_PARTIAL_NS, WORSE_FACTOR * (baseline.staleNs ?? 0));
  return (phase.staleNs ?? 0) > usualAgeNs || hasLargerShare(staleIn, phase, baseline);
}

export function hasSlowerMedian(phase: PhaseFigures, baseline: PhaseFigures): boolean {
  const sampleSize = Math.min(phase.succeeded, baseline.succeeded);
  if (sampleSize < MIN_SAMPLE) return false;

  const medianNs = phase.latency!.p50Ns;
  if (medianNs <= WORSE_FACTOR * baseline.latency!.p50Ns) return false;
  // With near and distant clients, the median of a few operations jumps between two latencies by chance.
  return sampleSize >= LARGE_SAMPLE || medianNs > baseline.latency!.p99Ns;
}

export function hasSlowerMaximum({ latency }: PhaseFigures, baseline: PhaseFigures | undefined): boolean {
  const usualMaxNs = baseline?.latency?.maxNs ?? 0;
  return latency !== null && latency.maxNs > Math.max(MIN_OUTAGE_NS, WORSE_FACTOR * usualMaxNs);
}

export const harmedIn = (phase: PhaseFigures): number => unservedIn(phase) + refusedIn(phase) + staleIn(phase);

/** Counts the operations of a phase that suffered one kind of harm. */
type HarmCounter = (phase: PhaseFigures) => number;

/** Those that did not succeed, or did so after their deadline. */
const unservedIn: HarmCounter = ({ operations, succeeded, delayed = 0 }) => operations - succeeded + delayed;
const refusedIn: HarmCounter = ({ refused }) => refused;
const staleIn: HarmCounter = ({ stale }) => stale ?? 0;

function hasGrown(countHarmed: HarmCounter, phase: PhaseFigures, baseline: PhaseFigures): boolean {
  if (countHarmed(baseline) === 0) return countHarmed(phase) >= MIN_HARMED;
  return hasLargerShare(countHarmed, phase, baseline);
}

/** Whether the share is larger by more than chance explains. */
function hasLargerShare(countHarmed: HarmCounter, phase: PhaseFigures, baseline: PhaseFigures): boolean {
  const share = { type: "share", count: countHarmed(phase), of: phase.operations } as const;
  const usualShare = { type: "share", count: countHarmed(baseline), of: baseline.operations } as const;
  return compareFigures(share, usualShare) > 0;
}
