/** What `rerun` is given: a changed scenario, and a way to advance it. */
import type { Scenario } from "../scenario/scenario.ts";
import type { Run } from "./run.ts";

export function withoutFaults(scenario: Scenario, changes: Partial<Scenario["world"]> = {}): Scenario {
  return { ...scenario, random: undefined, world: { ...scenario.world, ...changes, faults: [] } };
}

/** True if the run needs more steps than that. `advance` also returns after start-up, which gets as many again. */
export function advanceToEnd(run: Run, maxSteps: number): boolean {
  const { postponement } = run.world;
  const wasWaiting = postponement.isWaiting;
  return run.advance(maxSteps) && (!wasWaiting || postponement.isWaiting || run.advance(maxSteps));
}
