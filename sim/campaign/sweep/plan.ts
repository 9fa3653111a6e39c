/** From a parsed experiment to the plan of its sweep. It reads no files, so it also works in a browser. */
import { COMMON_METRICS } from "../../metrics/index.ts";
import { workMetric } from "../../metrics/work/balance.ts";
import { withSlices } from "../../scenario/experiment/experiment.ts";
import type { Axis, Experiment, Scenario } from "../../scenario/scenario.ts";
import { CAPACITY_REPEAT } from "../capacity/plan.ts";
import type { CampaignPlan } from "../jobs/job.ts";
import { scenarioOf } from "../jobs/scenario.ts";
import type { Registry } from "../../scenario/load.ts";
import { guaranteedLevels } from "./held.ts";
import { commonLength, withEqualLengths, type ReadCell } from "./lengths.ts";
import { READS_AND_WRITES } from "./shown.ts";
import { setupOf } from "./setup.ts";
import { datagramRemarks } from "../../observe/setup/transport.ts";
import { findingRemarks } from "../../observe/setup/settings.ts";
import { cellsOf } from "./matrix.ts";
import { resultName, THROUGHPUT } from "./names.ts";
import type { PublishedTable } from "./published.ts";
import type { Reference } from "./reference.ts";
import type { SweepPlan } from "./sweep.ts";
import { DESIGN_REPEAT, planDesign } from "../design/plan.ts";
import { planQuestionChecks } from "../checks/question.ts";

export interface SweepSettings extends Omit<CampaignPlan, "given" | "text" | "overrides" | "measure"> {
  /** Seeds per cell, in place of the experiment's `repeat`. */
  readonly runs?: number | undefined;
  /** The overrides of the command line, which the scenario has already. */
  readonly given?: CampaignPlan["overrides"];
  readonly reference?: Reference | undefined;
  readonly published?: PublishedTable | undefined;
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
}

/** Seeds a cell, where nothing says how many. */
export const USUAL_REPEAT = 100;

/** Collected where the experiment names nothing; what no run has is left out of the report. */
export const USUAL_METRICS = [
  "availability",
  "latency.p50",
  "latency.p99",
  "unavailable.longest",
  "staleness.share",
  "election.time",
  "convergence.time",
  "messages.perOperation",
];

/** Operations succeed once work is accepted, whatever becomes of it. */
function workMeasures({ protocol }: Scenario): string[] {
  return Object.entries(protocol.work ?? {}).flatMap(([name, { failed, lost, held }]) => {
    const figures = ["completed", failed && "failed", (lost ?? held) && "lost", "open"] as const;
    return figures.flatMap((figure) => (figure === undefined ? [] : [workMetric(name, figure)]));
  });
}

/**
 * The common metrics of faults, and reads and writes apart. The availability of the whole run mostly reflects its
 * length.
 */
function addedMeasures(cells: readonly Scenario[]): string[] {
  const hasFaults = cells.some(({ world }) => world.faults.length > 0);
  const ofFaults = hasFaults ? ["availability@during", ...COMMON_METRICS.filter((name) => name !== THROUGHPUT)] : [];
  const parts = [...USUAL_METRICS, ...ofFaults].flatMap((name) => READS_AND_WRITES.get(name) ?? []);
  return [...new Set([...ofFaults, ...parts])];
}

/** Whether a setting decides how much load the clients offer. */
export const isLoad = ({ path }: Axis): boolean => /^workload\.(rate|clients|think)$/.test(path);

/** For a scenario that has an experiment. Throws an InputError if a combination of its settings is wrong. */
export function planOf(scenario: Scenario, registry: Registry, settings: SweepSettings): PlannedSweep {
  const { runs, reference, published, given, ...common } = settings;
  const experiment = scenario.experiment as Experiment;
  const cells = cellsOf(experiment.axes);
  const usual = experiment.measure.length === 0 ? [...workMeasures(scenario), ...USUAL_METRICS] : [];
  const measured = withSlices([...experiment.measure, ...usual], experiment.slices);
  const measure = [
    ...new Set([...measured, ...(reference === undefined ? [] : [reference.metric]), ...(published?.metrics ?? [])]),
  ];
  const plan: CampaignPlan = {
    ...common,
    text: experiment.text,
    overrides: [],
    ...(scenario.question &&
      cells.length > 1 &&
      !experiment.design &&
      planQuestionChecks(scenario, cells.length, given)),
    measure: measure.map(resultName),
    ...(experiment.percentiles === "pooled" && { pools: true }),
  };
  const firstSeed = scenario.world.seed;
  const read: ReadCell = ({ overrides }) => scenarioOf(plan, { index: 0, seed: firstSeed, overrides }, registry);
  if (experiment.design) {
    const overrides = commonLength(scenario, cells, read);
    return designPlanOf(scenario, registry, settings, { ...plan, overrides, ranks: true });
  }
  // What is right value by value may still be wrong in combination.
  const { equal, scenarios } = withEqualLengths(cells, read, plan.file);
  const guarantees = scenarios.map(guaranteedLevels);
  // Every outcome has the throughput. It stays out of the plan, which a journal of an earlier release must match.
  const throughput = usual.length > 0 && experiment.axes.some(isLoad) ? [THROUGHPUT] : [];
  const added = usual.length > 0 ? addedMeasures(scenarios).filter((name) => !measure.includes(name)) : undefined;
  const sweep: SweepPlan = {
    cells: equal,
    ...remarksOnFiles(scenario),
    added,
    setups: scenarios.map(setupOf),
    hasFaults: scenarios.some(({ world, random }) => world.faults.length > 0 || random !== undefined),
    repeat: runs ?? experiment.repeat ?? USUAL_REPEAT,
    firstSeed,
    measure: [...new Set([...measure, ...throughput])],
    optional: usual.length > 0 ? [...measured, ...throughput] : [],
  };
  const protocol = protocolsIn(experiment).join(", ") || scenario.protocolName;
  const whole = { ...plan, ...(added?.length && { alsoMeasure: added.map(resultName) }) };
  return { plan: whole, sweep, scenario, experiment, protocol, registry, reference, published, guarantees };
}

function remarksOnFiles(scenario: Scenario): Pick<SweepPlan, "settingsRemarks"> {
  const { configuration, experiment } = scenario;
  const settingsRemarks = [
    ...findingRemarks([...(configuration?.findings ?? []), ...(experiment?.findings ?? [])]),
    ...(experiment?.axes.length ? datagramRemarks(scenario) : []),
  ];
  return settingsRemarks.length === 0 ? {} : { settingsRemarks };
}

function designPlanOf(
  scenario: Scenario,
  registry: Registry,
  settings: SweepSettings,
  common: CampaignPlan,
): PlannedSweep {
  const { runs, reference, published } = settings;
  const { design, cells, axes, measure: decisive } = planDesign(scenario, common, registry);
  const experiment = { ...scenario.experiment!, axes };
  const isMetricChosen = design.chooses && !design.objective.setting;
  const asked = [...(isMetricChosen ? [design.objective.metric] : []), ...experiment.measure];
  // The usual metrics are left out: the table would not show them, and harm that is measured gets no warning.
  const compared = [reference?.metric ?? [], published?.metrics ?? []].flat();
  const measure = [...new Set([...decisive, ...withSlices(asked, experiment.slices), ...compared])];
  const capacity = experiment.design?.capacity?.between;
  const repeat = runs ?? experiment.repeat ?? (capacity ? CAPACITY_REPEAT : DESIGN_REPEAT);
  const optional = measure.filter((metric) => !asked.includes(metric));
  const sweep: SweepPlan = {
    cells,
    repeat,
    firstSeed: scenario.world.seed,
    measure,
    optional,
    design,
    ...remarksOnFiles(scenario),
  };
  const survival = design.survive && { testsSurvival: true as const };
  const plan = { ...common, measure: measure.map(resultName), ...(capacity && { capacity }), ...survival };
  const protocol = protocolsIn(experiment).join(", ") || scenario.protocolName;
  return { plan, sweep, scenario, experiment, protocol, registry, reference, published, guarantees: [] };
}

/** Those that differ between the cells. */
function protocolsIn({ axes }: Experiment): string[] {
  const varied = axes.find(({ path }) => path === "protocol")?.values.map(({ label }) => label);
  const listed = axes.flatMap(({ values }) =>
    values.flatMap(({ overrides = [] }) =>
      overrides.filter(({ path }) => path === "protocol").map(({ value }) => JSON.parse(value) as string),
    ),
  );
  return varied ?? [...new Set(listed)];
}
