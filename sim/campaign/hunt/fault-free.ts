/** Whether a failure needs its faults, or they only make it more likely. */
import type { RunResult } from "../../scenario/outcome/result.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { SERVICES } from "../../scenario/services/config.ts";
import type { Failure } from "../jobs/job.ts";
import { isSameFailure } from "../shrink/search.ts";
import { failuresOf } from "./failures.ts";

const MOST_SEEDS = 8;
/** Real programs take far longer for each event. */
const MOST_SEEDS_OF_SERVICES = 3;
/** The events of all these runs together. */
export const MAX_FAULT_FREE_EVENTS = 60_000;

interface Trial {
  readonly isFailed: boolean;
  readonly events: number;
}

/** The scenario without its faults: with its own seed first, and then with a few others. */
export function faultFreeScenarios(scenario: Scenario): Scenario[] {
  const { world, protocolName } = scenario;
  if (world.faults.length === 0 || world.schedule !== undefined) return [];
  const count = protocolName === SERVICES ? MOST_SEEDS_OF_SERVICES : MOST_SEEDS;
  const others = Array.from({ length: count }, (_, at) => at + 1).filter((seed) => seed !== world.seed);
  const reseeded = others.slice(0, count - 1).map((seed) => ({ ...world, seed, timing: undefined }));
  return [world, ...reseeded].map((one) => ({ ...scenario, world: { ...one, faults: [] } }));
}

/** The seed of the first of these scenarios that fails, as long as they are cheap to run. */
export async function firstFailingSeed(
  scenarios: readonly Scenario[],
  attempt: (scenario: Scenario) => Promise<Trial>,
): Promise<number | undefined> {
  let spent = 0;
  for (const scenario of scenarios) {
    const { isFailed, events } = await attempt(scenario);
    if (isFailed) return scenario.world.seed;
    spent += events;
    if (spent + events > MAX_FAULT_FREE_EVENTS) break;
  }
  return undefined;
}

export const failsAlike = (result: RunResult, failure: Failure): boolean =>
  failuresOf(result).some((one) => isSameFailure(one, failure));

export const faultFreeText = (seed: number): string =>
  `It also happens without any injected fault, with seed ${seed}, so a fault at most makes it more likely.`;
