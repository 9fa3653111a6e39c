/** Finds the highest rate that one seed sustains. The whole search is one job, so journals and workers need nothing more. */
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

type Probed = Omit<Outcome, "index" | "seed">;

interface Probe {
  readonly rate: number;
  readonly outcome: Probed;
  readonly limit: Limit | undefined;
}

/** The search ends when the rates that passed and failed are this close. */
export const PRECISION = 0.02;
/** The queue of a resource that is never idle has no steady state, even if no client waits for it. */
const SATURATED = 0.995;
/** Overloaded runs are slow, so the rate approaches saturation in steps of these sizes. */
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

export function searchCapacity([least, most]: readonly [number, number], runAt: (rate: number) => Probed): Probed {
  let first: Probe | undefined;
  let passed: Probe | undefined;
  let failed: Probe | undefined;
  for (let rate = least; ;) {
    const outcome = runAt(rate);
    const unsafe = outcome.failures.find(({ name }) => !dependsOnLoad(name));
    if (unsafe !== undefined)
      return withoutCapacity({ rate, outcome, limit: { type: "constraint", name: unsafe.name } });
    const overload = overloadOf(outcome, first?.outcome);
    const probe: Probe = { rate, outcome, limit: limitOf(outcome, overload) };
    // A slow run may have too few operations to decide a percentile.
    if (first === undefined || (first.outcome.kind === "unknown" && overload === undefined)) first = probe;
    if (probe.limit === undefined) passed = probe;
    else if (passed !== undefined) failed = probe;
    // Otherwise a higher rate may still pass: cost per operation, for example, falls with load.
    else if (overload !== undefined || outcome.kind === "endless" || rate >= most) return withoutCapacity(first);

    if (passed && (failed ? failed.rate <= (1 + PRECISION) * passed.rate : rate >= most))
      return withCapacity(passed, failed?.limit ?? { type: "range" });
    const step = Math.min(STEP.most, Math.max(STEP.least, STEP.aim / (outcome.load?.busiest?.share ?? 0)));
    rate = Math.min(most, rounded(passed && failed ? Math.sqrt(passed.rate * failed.rate) : rate * step));
  }
}

function limitOf({ kind, failures: [failure] }: Probed, overload: Limit | undefined): Limit | undefined {
  if (failure !== undefined) return { type: "constraint", name: failure.name };
  return overload ?? (kind === "pass" ? undefined : { type: "undecided" });
}

function overloadOf({ load, checked = [] }: Probed, lightest: Probed | undefined): Limit | undefined {
  if (load === undefined) return undefined;
  if (load.growing !== undefined) return { type: "backlog", name: load.growing };
  if ((load.busiest?.share ?? 0) >= SATURATED) return { type: "saturation" };
  // Timeouts and load shedding cap a backlog by failing operations.
  const lost = (lightest?.load?.availability ?? 0) - (load.availability ?? 0);
  return lost > GROWTH && !checked.includes("availability") ? { type: "errors" } : undefined;
}

function withCapacity({ rate, outcome: { load, ...outcome } }: Probe, limit: Limit): Probed {
  const { lowerBounds, caveats } = outcome.qualifiers ?? {};
  const isOpen = limit.type === "range" || limit.type === "undecided";
  const isShort = !isOpen && (load?.invoked ?? 0) < ENOUGH_OPERATIONS;
  const short = `a run at that rate has fewer than ${ENOUGH_OPERATIONS} operations, so increase \`duration\``;
  return {
    ...outcome,
    metrics: { ...outcome.metrics, [CAPACITY]: rate },
    qualifiers: {
      ...outcome.qualifiers,
      ...(isOpen && { lowerBounds: { ...lowerBounds, [CAPACITY]: limitText(limit) } }),
      ...(isShort && { caveats: { ...caveats, [CAPACITY]: short } }),
    },
    capacity: { rate, limit, bottleneck: load?.busiest },
  };
}

function withoutCapacity({ rate, outcome: { load, ...outcome }, limit = { type: "undecided" } }: Probe): Probed {
  const message = `${limitText(limit)}, so start \`capacity.between\` lower, or lengthen \`workload.warmup\``;
  const isOverloaded = limit.type !== "undecided" && limit.type !== "constraint";
  return {
    ...outcome,
    ...(isOverloaded && { kind: "fail", failures: [{ name: CAPACITY, message, shape: CAPACITY, event: -1 }] }),
    metrics: { ...outcome.metrics, [CAPACITY]: null },
    capacity: { rate, limit, bottleneck: load?.busiest },
  };
}
