/**
 * For a search of designs or capacity: whether pending operations, or the protocol's open work, grow during the
 * workload.
 *
 * Each backlog is sampled 100 times after the warm-up. `accepted` is the number of items that have arrived so far, and
 * `open`, the level, is the number not yet finished. `growing` means an increase beyond noise. `rising` is the weaker
 * sign of a steady increase, however small.
 */
import { addTo } from "../../data/maps.ts";
import type { TraceEvent } from "../../trace/event.ts";
import type { Run } from "../../run/run.ts";
import type { Observer } from "../../run/observer.ts";
import { observeWork } from "../checks/work.ts";

interface Sample {
  readonly accepted: number;
  readonly open: number;
}

const SAMPLES = 100;
const QUARTER = SAMPLES / 4;
/** A backlog grows if it keeps more than this share of the arrivals. */
export const GROWTH = 0.01;

const lowestOf = (samples: readonly Sample[], from: number): number =>
  Math.min(...samples.slice(from, from + QUARTER).map(({ open }) => open));

/** Each quarter's lowest level is above the previous one's. A stable queue does that in at most one run of six. */
const isRising = (samples: readonly Sample[]): boolean =>
  samples.length === SAMPLES &&
  [1, 2, 3].every((nth) => lowestOf(samples, nth * QUARTER) > lowestOf(samples, (nth - 1) * QUARTER));

/**
 * Compares the second quarter of the window with the last. A stable queue keeps returning to its lowest level, however
 * long it gets in between. That level is a Poisson count of the items in progress, which sets the allowance for noise.
 */
export function isGrowing(samples: readonly Sample[]): boolean {
  if (samples.length < SAMPLES) return false;
  const lowest = (from: number): number => lowestOf(samples, from);
  const arrivals = samples[3 * QUARTER]!.accepted - samples[QUARTER]!.accepted;
  // The allowance for noise is three standard deviations.
  return lowest(3 * QUARTER) - lowest(QUARTER) > Math.max(GROWTH * arrivals, 3 * Math.sqrt(lowest(QUARTER) + 1));
}

export function observeBacklog(run: Run): Observer | undefined {
  if (run.options.measuresBacklog !== true) return undefined;
  const { world, warmupNs = 0 } = run.scenario;
  const fromNs = world.workload.from + warmupNs;
  const stepNs = (world.workload.until - fromNs) / SAMPLES;

  const operations: Sample[] = [];
  const work = new Map<string, Sample[]>();
  let accepted = 0;
  let open = 0;
  let invoked = 0;

  const sample = (timeNs: number): void => {
    operations.push({ accepted, open });
    for (const watch of run.observer(observeWork).sinks) {
      const balance = watch.balance(timeNs, false);
      if (balance !== undefined) addTo(work, balance.name, balance);
    }
  };

  const event = ({ kind, time }: TraceEvent): void => {
    while (operations.length < SAMPLES && time > fromNs + operations.length * stepNs) sample(time);
    if (kind === "ok" || kind === "fail" || kind === "info") open -= 1;
    if (kind !== "invoke") return;
    open += 1;
    accepted += 1;
    if (time >= fromNs && time < world.workload.until) invoked += 1;
  };

  return {
    sinks: [{ takesRoutine: false, event }],
    close() {
      const backlogs = [["operations", operations] as const, ...work];
      const growing = backlogs.find(([, samples]) => isGrowing(samples))?.[0];
      const rising = backlogs.find(([, samples]) => isRising(samples))?.[0];
      return { backlog: { growing, ...(rising !== undefined && { rising }), invoked } };
    },
  };
}
