/** Lets `diagnose` rerun a loaded scenario. */
import type { Rerunnable } from "../../diagnose/rerunnable.ts";
import type { RunOptions } from "../../run/options.ts";
import type { RunOutcome } from "../../run/run.ts";
import { InputError } from "../../scenario/reading/diagnostics.ts";
import type { Override } from "../../scenario/reading/overrides.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { loadSource } from "../load/load-scenario.node.ts";
import type { LoadedScenario } from "../load/loaded.ts";

/** One run within the budget of a post-mortem. */
export type Simulate = (loaded: LoadedScenario, options: RunOptions) => Promise<RunOutcome>;

export function rerunnable(loaded: LoadedScenario, simulate: Simulate): Rerunnable {
  const { scenario, module, registry, invariants } = loaded;
  return {
    scenario,
    module,
    registry,
    hasUserCode: module !== undefined || invariants !== undefined,
    simulate: (changed, options) => simulate({ ...loaded, scenario: changed }, options),
    withSettings: (overrides) => withSettings(loaded, overrides),
  };
}

async function withSettings(
  { scenario, folder, slug, cpuLimitMs }: LoadedScenario,
  overrides: readonly Override[],
): Promise<Scenario | undefined> {
  try {
    const source = { text: scenario.source, file: scenario.file, folder, slug };
    const options = { seed: scenario.world.seed, mutant: scenario.mutant, overrides, cpuLimitMs, say: () => {} };
    return (await loadSource(source, options)).scenario;
  } catch (error) {
    if (error instanceof InputError) return undefined;
    throw error;
  }
}
