/** From a scenario on the command line to the plan of a sweep. Whatever is wrong with it is found before anything is run. */
import { workMetric } from "../../metrics/work/balance.ts";
import { existsSync, readdirSync } from "node:fs";
import { resolve } from "node:path";
import type { CampaignPlan } from "../../campaign/jobs/job.ts";
import { scenarioOf, type Registry } from "../../campaign/jobs/run-job.ts";
import { guaranteedLevels } from "../../campaign/sweep/held.ts";
import { cellsOf } from "../../campaign/sweep/matrix.ts";
import { isPublishedTable, readPublished, type PublishedTable } from "../../campaign/sweep/published.ts";
import { readReference, type Reference } from "../../campaign/sweep/reference.ts";
import { resultName, type SweepPlan } from "../../campaign/sweep/sweep.ts";
import { didYouMean } from "../../scenario/reading/diagnostics.ts";
import type { Override } from "../../scenario/reading/overrides.ts";
import type { Experiment, Scenario } from "../../scenario/scenario.ts";
import { UsageError } from "../exit.ts";
import { plannedModules, loadSource, type LoadedScenario, type LoadOptions } from "../load/load-scenario.ts";
import { packagePath } from "../package.ts";
import { displayPath, readScenario, slugOf } from "../load/scenario-source.ts";
import { readText } from "../load/text-file.ts";

export interface SweepTarget extends Pick<LoadOptions, "images"> {
  readonly runs: number | undefined;
  readonly seed: number | undefined;
  readonly mutant: string | undefined;
  readonly overrides: readonly Override[];
  readonly budget: number | undefined;
  readonly mostEvents: number;
}

export interface PlannedSweep {
  readonly plan: CampaignPlan;
  readonly sweep: SweepPlan;
  /** The first cell's scenario. */
  readonly scenario: Scenario;
  readonly experiment: Experiment;
  /** By name; all of them, where it is the protocol that varies. */
  readonly protocol: string;
  readonly registry: Registry;
  readonly reference: Reference | undefined;
  /** Published figures of which there is one for each cell. */
  readonly published: PublishedTable | undefined;
  /** For each cell, the consistency levels that its protocol guarantees. */
  readonly guarantees: readonly (readonly string[])[];
  /** For the names of files. */
  readonly slug: string;
}

/** Seeds a cell, where nothing says how many. */
const USUAL_REPEAT = 100;

/** Collected where the experiment names nothing; what no run has is left out of the report. */
const USUAL_METRICS = ["availability", "latency.p50", "latency.p99", "unavailable.longest", "staleness.share", "election.time", "convergence.time", "messages.perOperation"];

/** Operations succeed once work is accepted, whatever becomes of it. */
function workMeasures({ protocol }: Scenario): string[] {
  return Object.entries(protocol.work ?? {}).flatMap(([name, { failed, lost, held }]) => {
    const figures = ["completed", failed && "failed", (lost ?? held) && "lost", "open"] as const;
    return figures.flatMap((figure) => (figure === undefined ? [] : [workMetric(name, figure)]));
  });
}

/** Throws an InputError with every mistake in the scenario, or a UsageError. */
export async function planSweep(name: string, target: SweepTarget): Promise<PlannedSweep> {
  const source = readScenario(name);
  const { overrides } = target;
  let loaded = await loadSource(source, target);
  // A scenario without the key is an experiment with one cell.
  if (loaded.scenario.experiment === undefined) loaded = await loadSource(source, { ...target, overrides: [...overrides, { path: "experiment.repeat", value: String(USUAL_REPEAT) }] });
  const { scenario, registry } = loaded;
  const experiment = scenario.experiment as Experiment;
  refuseFixed(experiment, overrides);

  const cells = cellsOf(experiment.axes);
  const { reference, published } = experiment.reference === undefined ? {} : findReference(experiment.reference, loaded.folder);
  const measured = experiment.measure.length === 0 ? [...workMeasures(scenario), ...USUAL_METRICS] : experiment.measure;
  const measure = [...new Set([...measured, ...(reference === undefined ? [] : [reference.metric]), ...(published?.metrics ?? [])])];
  const plan: CampaignPlan = {
    text: experiment.text,
    file: source.file,
    // What a question's scenario expects holds of the run that answers it, and not of every value.
    overrides: scenario.question !== undefined && cells.length > 1 ? [{ path: "expect", value: "{ invariants: off }" }] : [],
    mostEvents: target.mostEvents,
    budget: target.budget,
    measure: measure.map(resultName),
    ...plannedModules(loaded),
  };
  const firstSeed = scenario.world.seed;
  // What is right value by value may still be wrong in combination.
  const guarantees = cells.map((cell, index) => guaranteedLevels(scenarioOf(plan, { index, seed: firstSeed, overrides: cell.overrides }, registry)));
  const sweep: SweepPlan = { cells, repeat: target.runs ?? experiment.repeat ?? USUAL_REPEAT, firstSeed, measure };
  const protocol = protocolsIn(experiment).join(", ") || scenario.protocolName;
  return { plan, sweep, scenario, experiment, protocol, registry, reference, published, guarantees, slug: slugFor(loaded) };
}

/** Those that differ between the cells. */
function protocolsIn({ axes }: Experiment): string[] {
  const varied = axes.find(({ path }) => path === "protocol")?.values.map(({ label }) => label);
  const listed = axes.flatMap(({ values }) => values.flatMap(({ overrides = [] }) => overrides.filter(({ path }) => path === "protocol").map(({ value }) => JSON.parse(value) as string)));
  return varied ?? [...new Set(listed)];
}

function slugFor({ slug, scenario }: LoadedScenario): string {
  const mutant = scenario.mutant === undefined ? "" : `-${slugOf(scenario.mutant)}`;
  return `${slug ?? slugOf(scenario.name)}${mutant}`;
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
