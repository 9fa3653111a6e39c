/** Probes the checks of a user's modules in a second copy of them, because a check may write to a module's variables. */
import type { Remark } from "../../explain/remarks/remark.ts";
import type { Registry } from "../../scenario/load.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { plannedModules, registryOf, type LoadedScenario } from "../load/loaded.ts";
import { probeChecks, probedChecks } from "./probe.ts";

export async function probeModules(
  loaded: LoadedScenario,
  scenarioAt: (registry: Registry, index: number) => Scenario,
  runs: number,
): Promise<Remark[]> {
  if (probedChecks(loaded.scenario).length === 0) return [];
  // It imports the services' host and Babel's parser, which most runs do not need.
  const { openModules } = await import("../load/open-modules.ts");
  const registry = registryOf(await openModules(plannedModules(loaded)));
  return probeChecks((index) => scenarioAt(registry, index), runs);
}
