/**
 * One run's success, latency and staleness over time, for a sweep's figure.
 *
 * A bin is a slice with `between`: it has the operations that were invoked in it. Bin 0 begins with the run's first
 * fault, so runs whose faults come at different times line up. Only the bins that lie wholly in the window are kept.
 *
 *     time    ├─ window ─────────────────────────────────┤
 *     bins      │ -2 │ -1 │  0 │  1 │  2 │  3 │  4 │  5 │
 *     fault               ├──────────────┤
 */
import type { ClientMetrics } from "./clients.ts";
import { unionOf } from "./impact/groups.ts";
import type { OperationKind, Slice, SliceFigures } from "./slices.ts";
import { shift, type Span } from "./window.ts";

/** What the figure shows of some operations. Each has three digits, or is null if no operation measured it. */
export interface ServiceLevels<Value = number | null> {
  /** As `availability`. */
  readonly success: Value;
  /** As `latency.p50` and `latency.p99`, in microseconds. */
  readonly p50Us: Value;
  readonly p99Us: Value;
  /** As `staleness.share`. */
  readonly stale: Value;
}

/** Of all operations, or of one kind. */
export interface BinnedLevels {
  readonly bins: ServiceLevels<readonly (number | null)[]>;
  /** The slices `before` and `during`. */
  readonly before: ServiceLevels;
  readonly during: ServiceLevels;
  /** So many operations during the faults never completed that their median is a lower bound. */
  readonly isMedianBound: boolean;
}

export interface RunOverTime extends BinnedLevels {
  /** When bin 0 begins: at the first fault, or with the window if the run has none. */
  readonly originNs: number;
  readonly widthNs: number;
  /** The number of the first bin in `bins`. */
  readonly firstBin: number;
  /** When at least one fault was active, counted from the origin. */
  readonly faults: readonly Span[];
  /** Releases before 0.19 did not record these. */
  readonly byKind?: Readonly<Record<OperationKind, BinnedLevels>>;
}

const MAX_BINS = 60;
/** Fewer bins show no course. The mean over the seeds has to smooth a low rate. */
const MIN_BINS = 20;
const MIN_OPERATIONS_PER_BIN = 50;

/** The least of 1, 2, 2.5 or 5 times a power of ten that is at least this number, which must be at least 1. */
export function roundStep(least: number): number {
  let power = 1;
  while (10 * power <= least) power *= 10;
  return [1, 2, 2.5, 5, 10].map((factor) => factor * power).find((step) => step >= least)!;
}

/** It depends on the scenario alone, so that all seeds have the same bins. A closed loop has no `perSecond`. */
export function binWidthNs(workloadNs: number, perSecond = Infinity): number {
  const filledNs = (1e9 * MIN_OPERATIONS_PER_BIN) / perSecond;
  return roundStep(Math.max(1, workloadNs / MAX_BINS, Math.min(filledNs, workloadNs / MIN_BINS)));
}

/** Call it once the run has ended. Undefined if the run has no operations. */
export function overTimeOf(clients: ClientMetrics, nowNs: number, widthNs: number): RunOverTime | undefined {
  if (clients.log.length === 0) return undefined;

  const window = clients.window(nowNs);
  const faults = unionOf(clients.record.faults.effective);
  const originNs = faults[0]?.fromNs ?? window.fromNs;
  const firstBin = Math.ceil((window.fromNs - originNs) / widthNs);
  const endBin = Math.floor((window.untilNs - originNs) / widthNs);

  const binSlices = [];
  for (let bin = firstBin; bin < endBin; bin += 1) {
    const fromNs = originNs + bin * widthNs;
    // A slice is in the scenario's time.
    binSlices.push({ name: "", between: shift({ fromNs, untilNs: fromNs + widthNs }, -clients.delayNs) });
  }
  return {
    originNs,
    widthNs,
    firstBin,
    faults: faults.map(({ fromNs, untilNs }) => shift({ fromNs, untilNs: Math.min(untilNs, nowNs) }, -originNs)),
    ...binnedLevels(clients, binSlices),
    byKind: { reads: binnedLevels(clients, binSlices, "reads"), writes: binnedLevels(clients, binSlices, "writes") },
  };
}

function binnedLevels(clients: ClientMetrics, binSlices: readonly Slice[], kind?: OperationKind): BinnedLevels {
  const slices: Slice[] = [{ name: "", period: "before" }, { name: "", period: "during" }, ...binSlices];
  const [before, during, ...counted] = clients.countOperations(slices.map((slice) => ({ ...slice, kind })));

  const levelsOf = (figures: SliceFigures): ServiceLevels => serviceLevelsOf(figures, clients.measuresStaleness);
  const bins = counted.map(levelsOf);
  return {
    bins: {
      success: bins.map(({ success }) => success),
      p50Us: bins.map(({ p50Us }) => p50Us),
      p99Us: bins.map(({ p99Us }) => p99Us),
      stale: bins.map(({ stale }) => stale),
    },
    before: levelsOf(before!),
    during: levelsOf(during!),
    isMedianBound: during!.sampleOf("latency.p50")?.statistic("p50")?.isLowerBound ?? false,
  };
}

function serviceLevelsOf(figures: SliceFigures, measuresStaleness: boolean): ServiceLevels {
  const latency = figures.sampleOf("latency.p50")?.statistics();
  return {
    success: threeDigits(figures.availability),
    p50Us: latency === undefined ? null : threeDigits(latency.p50.value / 1000),
    p99Us: latency === undefined ? null : threeDigits(latency.p99.value / 1000),
    stale: measuresStaleness ? threeDigits(figures.staleness.share) : null,
  };
}

/** A journal stores every bin of every run, and a drawing shows no more digits. */
const threeDigits = (value: number | null): number | null => (value === null ? null : Number(value.toPrecision(3)));
