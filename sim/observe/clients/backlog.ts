/** For a search of designs or capacity: whether pending operations, or the protocol's open work, grow during the workload. */
import type { TraceEvent } from "../../trace/event.ts";
import type { Run } from "../../run/run.ts";
import type { Observer } from "../../run/observer.ts";
import { observeWork } from "../checks/work.ts";

interface Level {
  readonly accepted: number;
  readonly open: number;
}

const SAMPLES = 100;
const QUARTER = SAMPLES / 4;
/** A backlog grows if it keeps more than this share of the arrivals. */
export const GROWTH = 0.01;

const lowestOf = (levels: readonly Level[], from: number): number =>
  Math.min(...levels.slice(from, from + QUARTER).map(({ open }) => open));

/** Each quarter's lowest level is above the previous one's. A stable queue does that in at most one run of six. */
const isRising = (levels: readonly Level[]): boolean =>
  levels.length === SAMPLES &&
  [1, 2, 3].every((nth) => lowestOf(levels, nth * QUARTER) > lowestOf(levels, (nth - 1) * QUARTER));

/**
 * Compares the second quarter of the window with the last. A stable queue keeps returning to its lowest level, however
 * long it gets in between. That level is a Poisson count of the items in progress, which sets the allowance for noise.
 */
export function isGrowing(levels: readonly Level[]): boolean {
  if (levels.length < SAMPLES) return false;
  const lowest = (from: number): number => lowestOf(levels, from);
  const arrivals = levels[3 * QUARTER]!.accepted - levels[QUARTER]!.accepted;
  return lowest(3 * QUARTER) - lowest(QUARTER) > Math.max(GROWTH * arrivals, 3 * Math.sqrt(lowest(QUARTER) + 1));
}

export function observeBacklog(run: Run): Observer | undefined {
  if (run.options.measuresBacklog !== true) return undefined;
  const { world, warmupNs = 0 } = run.scenario;
  const fromNs = world.workload.from + warmupNs;
  const stepNs = (world.workload.until - fromNs) / SAMPLES;

  const operations: Level[] = [];
  const work = new Map<string, Level[]>();
  let accepted = 0;
  let open = 0;
  let invoked = 0;

  const sample = (timeNs: number): void => {
    operations.push({ accepted, open });
    for (const watch of run.observer(observeWork).sinks) {
      const balance = watch.balance(timeNs, false);
      if (balance !== undefined) work.set(balance.name, [...(work.get(balance.name) ?? []), balance]);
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
      const growing = backlogs.find(([, levels]) => isGrowing(levels))?.[0];
      const rising = backlogs.find(([, levels]) => isRising(levels))?.[0];
      return { backlog: { growing, ...(rising !== undefined && { rising }), invoked } };
    },
  };
}
