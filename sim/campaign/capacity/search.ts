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

/**
 * What goes wrong at the next higher rate:
 *
 * - `constraint`: the check `name` fails.
 * - `backlog`: the backlog `name` keeps growing.
 * - `saturation`: a resource is almost never idle.
 * - `errors`: availability is lower than at the lightest load.
 * - `undecided`: the run neither passes nor fails.
 * - `range`: the search has reached its maximum rate.
 *
 * With `undecided` or `range`, the true capacity may be higher than the one found.
 */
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
/**
 * Until the bisection begins, each probe multiplies the rate by a factor between `least` and `most`. Overloaded runs
 * are slow, so the factor aims at the utilization `aim`: if the busiest resource is 30% busy, the rate triples.
 */
const STEP = { least: 1.15, most: 5, aim: 0.9 };
/** With this many operations, the count of Poisson arrivals varies by about 3%. A shorter run gets a caveat. */
const ENOUGH_OPERATIONS = 1000;

export const rateOverride = (rate: number): Override => ({ path: "workload.rate", value: `${rate}/s` });

/** The override that sets an outcome's rate. Added to the settings of its sweep cell, it reproduces the run. */
export const capacityOverrides = ({ capacity }: Pick<Outcome, "capacity">): Override[] =>
  capacity === undefined ? [] : [rateOverride(capacity.rate)];

const rounded = (rate: number): number => Number(rate.toPrecision(3));

/**
 * Whether overload can explain a failure of this check. It explains a missed limit or deadline, but not lost writes.
 */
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
  let highestPass: Probe | undefined;
  let lowestFailure: Probe | undefined;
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

    if (probe.limit === undefined) highestPass = probe;
    else if (highestPass !== undefined) lowestFailure = probe;
    else {
      // Without overload, a higher rate may still pass: cost per operation, for example, falls with load.
      // An "endless" run was aborted because it exceeded its budget.
      const isHopeless = overload !== undefined || outcome.kind === "endless" || rate >= maxRate;
      if (isHopeless) return withoutCapacity(baseline);
    }

    if (highestPass) {
      const isDone = lowestFailure ? lowestFailure.rate <= (1 + PRECISION) * highestPass.rate : rate >= maxRate;
      if (isDone) return withCapacity(highestPass, lowestFailure?.limit ?? { type: "range" });
    }

    const utilization = outcome.load?.busiest?.share ?? 0;
    const step = Math.min(STEP.most, Math.max(STEP.least, STEP.aim / utilization));
    const nextRate = highestPass && lowestFailure ? Math.sqrt(highestPass.rate * lowestFailure.rate) : rate * step;
    rate = Math.min(maxRate, rounded(nextRate));
  }
}

/** Why a probe did not pass, or undefined if it did. */
function limitOf({ kind, failures: [failure] }: ProbeOutcome, overload: Limit | undefined): Limit | undefined {
  if (failure !== undefined) return { type: "constraint", name: failure.name };
  return overload ?? (kind === "pass" ? undefined : { type: "undecided" });
}

/** The first sign of overload in a run, or undefined if it kept up. `checked` lists the checks that it evaluated. */
function overloadOf({ load, checked = [] }: ProbeOutcome, baseline: ProbeOutcome | undefined): Limit | undefined {
  if (load === undefined) return undefined;
  if (load.growing !== undefined) return { type: "backlog", name: load.growing };
  if ((load.busiest?.share ?? 0) >= SATURATED) return { type: "saturation" };
  // Timeouts and load shedding cap a backlog by failing operations, so a drop of more than `GROWTH` (one percentage
  // point) counts as overload too. If the scenario checks availability itself, that check decides instead.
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
