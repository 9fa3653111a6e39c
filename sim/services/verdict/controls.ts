/** A test can also stop succeeding by itself, for example once its tickets are sold out. Only another run shows that. */
import type { Scenario } from "../../scenario/scenario.ts";
import type { DeploymentOptions } from "../../scenario/services/config.ts";

/** The scenario with the same workload, and without faults, final reads and expectations. */
export function controlOf(scenario: Scenario): Scenario {
  const { world } = scenario;
  const options = { ...(world.options as unknown as DeploymentOptions), checkFromNs: world.workload.until };
  const calm = { ...world, options, faults: [], workload: { ...world.workload, final: undefined } };
  return {
    ...scenario,
    world: calm,
    random: undefined,
    expect: [],
    sometimes: undefined,
    monitoring: undefined,
    stop: undefined,
  };
}
