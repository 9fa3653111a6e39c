/**
 * Tests whether a failure needs its faults, or they only make it more likely.
 *
 * `reseededRuns` and `simultaneousRuns` list variants of the failing scenario that have no faults. The caller
 * passes them to `firstFailing`, which tries them in turn within a budget of events. `written` is the scenario's
 * data, if the caller has parsed it already.
 */
import type { RunResult } from "../../result/result.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { Failure } from "../jobs/job.ts";
import { readData, scriptOf, startOf, timeText, without, withScript, type ScenarioData } from "../shrink/data.ts";
import { hasOtherMessage } from "../shrink/message.ts";
import { isSameFailure } from "../shrink/search.ts";
import { huntingOf } from "../subject.ts";
import { failuresOf } from "./failures.ts";

/** The budget for all the runs that `firstFailing` tries. */
export const MAX_FAULT_FREE_EVENTS = 60_000;

/** How a failure occurred without any fault. */
export interface FaultFree {
  readonly seed: number;
  /** Set if the scripted operations all started at once. */
  readonly simultaneous?: true;
}

export interface FaultFreeRun {
  readonly data: ScenarioData;
  readonly how: FaultFree;
}

interface Trial {
  readonly isFailed: boolean;
  readonly events: number;
}

const hasFaults = ({ world }: Scenario): boolean => world.faults.length > 0 && world.schedule === undefined;

/** The scenario without its faults: with its own seed first, and then with a few others. */
export function reseededRuns(scenario: Scenario, written?: ScenarioData): FaultFreeRun[] {
  if (!hasFaults(scenario)) return [];
  const { world, protocol } = scenario;
  const count = huntingOf(protocol).faultFreeSeeds;
  const others = Array.from({ length: count }, (_, at) => at + 1).filter((seed) => seed !== world.seed);
  const data = without(written ?? readData(scenario.source), "faults");
  return [world.seed, ...others.slice(0, count - 1)].map((seed) => ({
    data: { ...(seed === world.seed ? data : without(data, "timing")), seed },
    how: { seed },
  }));
}

/**
 * The scenario without faults, and with all scripted operations at the same time; empty if that changes no time. A
 * pause or a slow link often does no more than make those operations overlap.
 */
export function simultaneousRuns(scenario: Scenario, written?: ScenarioData): FaultFreeRun[] {
  const { world } = scenario;
  const { script = [] } = world.workload;
  if (!hasFaults(scenario) || new Set(script.map(({ at }) => at)).size < 2) return [];
  const data = { ...without(written ?? readData(scenario.source), "faults", "timing"), seed: world.seed };
  const calls = scriptOf(data);
  if (calls === undefined) return [];
  const at = timeText(Math.min(...calls.map(startOf)));
  const together = calls.map((call) => ({ ...call, at }));
  return [{ data: withScript(data, together), how: { seed: world.seed, simultaneous: true } }];
}

/** The first of these runs that fails, as long as they are cheap. */
export async function firstFailing(
  runs: readonly FaultFreeRun[],
  attempt: (run: FaultFreeRun) => Promise<Trial>,
): Promise<FaultFree | undefined> {
  let spent = 0;
  for (const run of runs) {
    const { isFailed, events } = await attempt(run);
    if (isFailed) return run.how;
    spent += events;
    // Assume that the next run costs as much as this one.
    if (spent + events > MAX_FAULT_FREE_EVENTS) break;
  }
  return undefined;
}

export const isAlike = (candidate: Failure, other: Failure): boolean =>
  isSameFailure(candidate, other) && !hasOtherMessage(candidate, other);

export const failsAlike = (result: RunResult, { protocol }: Scenario, failure: Failure): boolean =>
  failuresOf(result, protocol).some((candidate) => isAlike(candidate, failure));

export const faultFreeText = ({ seed, simultaneous }: FaultFree): string =>
  simultaneous
    ? "It also happens without any injected fault if the operations start at the same time, so a fault only widens a race."
    : `It also happens without any injected fault, with seed ${seed}, so a fault at most makes it more likely.`;
