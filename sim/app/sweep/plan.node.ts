/** From a scenario on the command line to the plan of a sweep. Whatever is wrong with it is found before anything is run. */
import { existsSync, readdirSync } from "node:fs";
import { resolve } from "node:path";
import { planOf, USUAL_REPEAT, type PlannedSweep } from "../../campaign/sweep/plan.ts";
import { isPublishedTable, readPublished, type PublishedTable } from "../../campaign/sweep/published.ts";
import { readReference, type Reference } from "../../campaign/sweep/reference.ts";
import { didYouMean } from "../../scenario/reading/diagnostics.ts";
import type { Override } from "../../scenario/reading/overrides.ts";
import type { Experiment } from "../../scenario/scenario.ts";
import { UsageError } from "../../input/usage-error.ts";
import { loadSource, type LoadOptions } from "../load/load-scenario.node.ts";
import { packagePath } from "../../platform/package.node.ts";
import { findScenario } from "../load/namesake.node.ts";
import { displayPath } from "../../platform/display-path.node.ts";
import { readText } from "../load/text-file.node.ts";
import { plannedModules, slugFor, type LoadedScenario } from "../load/loaded.ts";

export interface SweepTarget extends LoadOptions {
  readonly runs: number | undefined;
  readonly budget: number | undefined;
  readonly mostEvents: number;
}

export interface NamedSweep extends PlannedSweep {
  /** For the names of files. */
  readonly slug: string;
  /** Where the scenario's paths start. */
  readonly folder: string;
  readonly loaded: LoadedScenario;
}

/** Throws an InputError with every mistake in the scenario, or a UsageError. */
export async function planSweep(name: string, target: SweepTarget, find = findScenario): Promise<NamedSweep> {
  const source = await find(name);
  const { overrides } = target;
  let loaded = await loadSource(source, target);
  // A scenario without the key is an experiment with one cell.
  if (loaded.scenario.experiment === undefined) loaded = await loadSource(source, { ...target, overrides: [...overrides, { path: "experiment.repeat", value: String(USUAL_REPEAT) }] });
  const { scenario, registry } = loaded;
  const experiment = scenario.experiment as Experiment;
  refuseFixed(experiment, overrides);

  const planned = planOf(scenario, registry, {
    ...(experiment.reference !== undefined && findReference(experiment.reference, loaded.folder)),
    file: source.file,
    runs: target.runs,
    given: overrides,
    mostEvents: target.mostEvents,
    budget: target.budget,
    ...plannedModules(loaded),
  });
  const plan = { ...planned.plan, given: loaded.inputDigest?.() };
  return { ...planned, plan, slug: slugFor(loaded), folder: loaded.folder, loaded };
}

/** `--set` gives one value to what the experiment gives many. */
function refuseFixed({ axes }: Experiment, overrides: readonly Override[]): void {
  for (const { path, value } of overrides) {
    if (!axes.some((axis) => axis.path === path)) continue;
    throw new UsageError(`cannot use --set ${path}=${value}, because the experiment varies ${path}`, `To choose its values, use --set experiment.vary.${path}='[${value}]'.`);
  }
}

const REFERENCES = ["scenarios", "experiments", "reference"];

/** A bundled table by its name, or a file beside the scenario. */
function findReference(name: string, folder: string): { readonly reference?: Reference; readonly published?: PublishedTable } {
  const bundled = readdirSync(packagePath(...REFERENCES)).filter((file) => file.endsWith(".csv")).map((file) => file.slice(0, -".csv".length));
  const path = bundled.includes(name) ? packagePath(...REFERENCES, `${name}.csv`) : resolve(folder, name);
  if (!existsSync(path)) throw new UsageError(`the reference '${name}' is neither a bundled table nor a file next to the scenario${didYouMean(name, bundled)}`, `Bundled tables: ${bundled.join(", ")}.`);
  const [shown, text] = [displayPath(path), readText(path, displayPath(path))];
  return isPublishedTable(text) ? { published: readPublished(name, shown, text) } : { reference: readReference(name, shown, text) };
}
