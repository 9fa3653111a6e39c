/**
 * Finds the highest rate that one seed sustains. Each probe is a run at one rate. The rate rises until a probe fails
 * after one has passed, and is then bisected (by geometric mean) between the highest pass and the lowest failure.
 * The whole search is one job, so journals and workers need no special support for it.
 */
import { metricInfo } from "../../metrics/index.ts";
import type { Utilization } from "../../metrics/utilization.ts";
import { GROWTH } from "../../observe/clients/backlog.ts";
import type { Backlog } from "../../result/sweep-facts.ts";
import { CAPACITY } from "../../scenario/experiment/capacity.ts";
import type { Override } from "../../scenario/reading/overrides.ts";
import type { Outcome } from "../jobs/job.ts";
import { limitText } from "./words.ts";

/** What one run of the search reports besides its checks. */
export interface Load extends Backlog {
  readonly busiest: Utilization | undefined;
  readonly availability: number | null;
}

/** What goes wrong at the next rate. The last two leave the capacity a lower bound. */
export type Limit =
  | { readonly type: "constraint" | "backlog"; readonly name: string }
  | { readonly type: "saturation" | "errors" }
  | { readonly type: "undecided" | "range" };

export interface CapacityFound {
  /** Operations a second in the run that the outcome describes. */
  readonly rate: number;
  readonly limit: Limit;
  readonly bottleneck: Utilization | undefined;
}

type ProbeOutcome = Omit<Outcome, "index" | "seed">;

interface Probe {
  readonly rate: number;
  readonly outcome: ProbeOutcome;
  /** Undefined if the probe passed. */
  readonly limit: Limit | undefined;
}

/** The search ends when the rates that passed and failed are this close. */
export const PRECISION = 0.02;
/** The queue of a resource that is never idle has no steady state, even if no client waits for it. */
const SATURATED = 0.995;
/** Overloaded runs are slow, so the rate grows by a factor between `least` and `most` that aims at this utilization. */
const STEP = { least: 1.15, most: 5, aim: 0.9 };
/** Poisson arrivals then vary by 3%. */
const ENOUGH_OPERATIONS = 1000;

export const rateOverride = (rate: number): Override => ({ path: "workload.rate", value: `${rate}/s` });

/** With its cell's settings, these repeat an outcome's run. */
export const capacityOverrides = ({ capacity }: Pick<Outcome, "capacity">): Override[] =>
  capacity === undefined ? [] : [rateOverride(capacity.rate)];

const rounded = (rate: number): number => Number(rate.toPrecision(3));

/** Overload explains a missed limit or deadline. It is no excuse for a violation of safety. */
const dependsOnLoad = (name: string): boolean =>
  name === "progress" || name === "converged" || (metricInfo(name) !== undefined && name !== "writes.lost");

/**
 * Returns the outcome of the fastest run that passed, with its rate as the metric `capacity` (null if there is
 * none).
 */
export function searchCapacity(
  [minRate, maxRate]: readonly [number, number],
  runAt: (rate: number) => ProbeOutcome,
): ProbeOutcome {
  // The probe at the lightest load, whose availability the others are compared with.
  let baseline: Probe | undefined;
  let passed: Probe | undefined;
  let failed: Probe | undefined;
  for (let rate = minRate; ;) {
    const outcome = runAt(rate);
    const unsafe = outcome.failures.find(({ name }) => !dependsOnLoad(name));
    if (unsafe !== undefined) {
      return withoutCapacity({ rate, outcome, limit: { type: "constraint", name: unsafe.name } });
    }

    const overload = overloadOf(outcome, baseline?.outcome);
    const probe: Probe = { rate, outcome, limit: limitOf(outcome, overload) };
    // A run at a low rate may have too few operations to decide a percentile.
    if (baseline === undefined || (baseline.outcome.kind === "unknown" && overload === undefined)) baseline = probe;

    if (probe.limit === undefined) passed = probe;
    else if (passed !== undefined) failed = probe;
    else {
      // Without overload, a higher rate may still pass: cost per operation, for example, falls with load.
      const isHopeless = overload !== undefined || outcome.kind === "endless" || rate >= maxRate;
      if (isHopeless) return withoutCapacity(baseline);
    }

    if (passed) {
      const isDone = failed ? failed.rate <= (1 + PRECISION) * passed.rate : rate >= maxRate;
      if (isDone) return withCapacity(passed, failed?.limit ?? { type: "range" });
    }

    const utilization = outcome.load?.busiest?.share ?? 0;
    const step = Math.min(STEP.most, Math.max(STEP.least, STEP.aim / utilization));
    const nextRate = passed && failed ? Math.sqrt(passed.rate * failed.rate) : rate * step;
    rate = Math.min(maxRate, rounded(nextRate));
  }
}

/** Why a probe did not pass, or undefined if it did. */
function limitOf({ kind, failures: [failure] }: ProbeOutcome, overload: Limit | undefined): Limit | undefined {
  if (failure !== undefined) return { type: "constraint", name: failure.name };
  return overload ?? (kind === "pass" ? undefined : { type: "undecided" });
}

function overloadOf({ load, checked = [] }: ProbeOutcome, baseline: ProbeOutcome | undefined): Limit | undefined {
  if (load === undefined) return undefined;
  if (load.growing !== undefined) return { type: "backlog", name: load.growing };
  if ((load.busiest?.share ?? 0) >= SATURATED) return { type: "saturation" };
  // Timeouts and load shedding cap a backlog by failing operations.
  const availabilityDrop = (baseline?.load?.availability ?? 0) - (load.availability ?? 0);
  return availabilityDrop > GROWTH && !checked.includes("availability") ? { type: "errors" } : undefined;
}

/** The search's result, from the highest probe that passed. `limit` is what prevents a higher rate. */
function withCapacity({ rate, outcome: { load, ...outcome } }: Probe, limit: Limit): ProbeOutcome {
  const { lowerBounds, caveats } = outcome.qualifiers ?? {};
  const isLowerBound = limit.type === "range" || limit.type === "undecided";
  const isShort = !isLowerBound && (load?.invoked ?? 0) < ENOUGH_OPERATIONS;
  const shortCaveat = `a run at that rate has fewer than ${ENOUGH_OPERATIONS} operations, so increase \`duration\``;
  return {
    ...outcome,
    metrics: { ...outcome.metrics, [CAPACITY]: rate },
    qualifiers: {
      ...outcome.qualifiers,
      ...(isLowerBound && { lowerBounds: { ...lowerBounds, [CAPACITY]: limitText(limit) } }),
      ...(isShort && { caveats: { ...caveats, [CAPACITY]: shortCaveat } }),
    },
    capacity: { rate, limit, bottleneck: load?.busiest },
  };
}

/** The search's result if no rate passed, or a run violated safety. */
function withoutCapacity({ rate, outcome: { load, ...outcome }, limit = { type: "undecided" } }: Probe): ProbeOutcome {
  const message = `${limitText(limit)}, so start \`capacity.between\` lower, or lengthen \`workload.warmup\``;
  const isOverloaded = limit.type !== "undecided" && limit.type !== "constraint";
  return {
    ...outcome,
    ...(isOverloaded && { kind: "fail", failures: [{ name: CAPACITY, message, shape: CAPACITY, event: -1 }] }),
    metrics: { ...outcome.metrics, [CAPACITY]: null },
    capacity: { rate, limit, bottleneck: load?.busiest },
  };
}
