/** Prepares a scenario for saving in the output folder, and names a run's files. */
import { isAbsolute, relative, resolve, sep } from "node:path";
import type { LoadedScenario } from "../load/loaded.ts";
import { bundledName, modulePath } from "../load/scenario-source.node.ts";
import { isModuleName } from "../../input/module-name.ts";
import { ScenarioDocument } from "../../scenario/reading/document.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { hasServices } from "../../scenario/services/compose.ts";
import { modulePathIn } from "../../scenario/services/state.ts";
import { stamped } from "../../scenario/versions/release.ts";
import { slugOf } from "../../text/slug.ts";

type Saved = Pick<Scenario, "source" | "file" | "neededRelease">;

/**
 * The text of every scenario that a command saves in `folder`. It records its release, so that later releases open it
 * with the same meaning. `from` is where its paths start now.
 */
export const savedText = (scenario: Saved, from: string, folder: string): string =>
  stamped(movedText(scenario, from, folder), scenario.neededRelease);

/** Makes the paths of the user's modules relative to `folder`. */
function movedText({ source, file }: Saved, from: string, folder: string): string {
  const document = new ScenarioDocument(source, file);
  const modules = ["protocol", "model", "invariants"]
    .map((key) => [key, document.yaml.getIn(modulePathIn(document, key))] as const)
    .filter((entry): entry is [string, string] => typeof entry[1] === "string" && isModuleName(entry[1]));
  if (hasServices(document.yaml)) modules.push(["folder", String(document.yaml.get("folder") ?? ".")]);
  if (modules.length === 0) return source;
  for (const [key, name] of modules) {
    const path = (key === "invariants" || key === "protocol" ? modulePath : resolve)(from, name);
    document.yaml.setIn(modulePathIn(document, key), bundledName(path) ?? relativeModule(path, folder));
  }
  return document.yaml.toString({ lineWidth: 0 });
}

/** A module's path relative to a folder, with the leading dot that distinguishes it from a bundled protocol. */
function relativeModule(path: string, folder: string): string {
  const name = relative(resolve(folder), path).split(sep).join("/");
  return name.startsWith(".") || isAbsolute(name) ? name : `./${name}`;
}

/** The base name of a run's files: the scenario, the mutant and the seed. */
export function fileName({ scenario, slug }: Pick<LoadedScenario, "scenario" | "slug">): string {
  const mutant = scenario.mutant === undefined ? "" : `-${slugOf(scenario.mutant)}`;
  const name = slug ?? slugOf(scenario.name);
  const run = `${mutant}-seed${scenario.world.seed}`;
  return name.endsWith(run) ? name : `${name}${run}`; // A scenario that an earlier run saved already has this suffix.
}
