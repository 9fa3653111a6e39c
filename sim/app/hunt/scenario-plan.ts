/** The plan of a hunt: the same scenario under random faults. */
import { writtenPlan } from "../../campaign/hunt/as-written.ts";
import { askingForPromises } from "../../campaign/checks/asking.ts";
import { asOverrides, unmetBy, type Unmet } from "../../campaign/audit/audit.ts";
import type { CampaignPlan } from "../../campaign/jobs/job.ts";
import { clusterPlan } from "../../services/hunt/cluster.ts";
import { putUnderRandomFaults } from "../../campaign/hunt/storm.ts";
import { expectRecovery, assumeBootFilesSynced, savesBoots, sharesBoots } from "../../services/hunt/plan.ts";
import { observeStartup, withObservedLeader } from "../../services/hunt/plan.ts";
import { burstPlan, takesBursts, type WrittenLoad } from "../../services/hunt/bursts.ts";
import { searchPlan, type SearchInput } from "../../services/hunt/search.ts";
import { withVariations } from "../../campaign/hunt/variation.ts";
import { commonScenario } from "../../campaign/jobs/scenario.ts";
import type { Registry } from "../../scenario/load.ts";
import type { Mutant } from "../../protocol.ts";
import { InputError } from "../../scenario/reading/diagnostics.ts";
import type { ScenarioDocument } from "../../scenario/reading/document.ts";
import { applyOverrides } from "../../scenario/reading/overrides.ts";
import type { NotAsked } from "../../result/result.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { acceptProperties, embedProperties } from "../../scenario/protocol/properties.ts";
import { pinDate } from "../../scenario/services/date.ts";
import { embedTables } from "../../scenario/values/tables.ts";
import { UsageError } from "../../input/usage-error.ts";
import type { LoadOptions } from "../load/load-scenario.node.ts";
import { huntedDocument, withoutExperiment } from "./hunted-document.ts";
import { overridesForRounds } from "./rounds.ts";
import { plannedModules, slugFor, type LoadedScenario } from "../load/loaded.ts";
import type { Source } from "../../scenario/load.ts";
import { DELAYS } from "../../campaign/walks/cluster.ts";
import { excludes } from "../../scenario/contract/assumptions.ts";
import { withDropped } from "../../campaign/checks/plan.ts";

export interface PlannedHunt {
  readonly plan: CampaignPlan;
  readonly firstSeed: number;
  /** The scenario under the first seed. */
  readonly scenario: Scenario;
  readonly loaded: LoadedScenario;
  readonly registry: Registry;
  /** The scenario's expectations that are skipped under random faults. */
  readonly leftOut: readonly string[];
  /** The protocol's guarantees that these runs cannot check. */
  readonly notAsked: readonly NotAsked[];
  /** What is set because the mutant changes nothing without it. */
  readonly unmet: Unmet;
  /** The scenario with its outage's fix, if it has one. */
  readonly fix?: Scenario | undefined;
  /** For the names of files. */
  readonly slug: string;
  /** Set in a hunt of a protocol, unless the user chose its first seed. */
  readonly rerunsLastFailure?: boolean;
}

export interface HuntTarget extends LoadOptions {
  readonly budget: number | undefined;
  readonly mostEvents: number;
  /** The CPU time that one handler may take. */
  readonly stallMs?: number | undefined;
  /** Varies whatever the scenario does not state. A hunt of a protocol always does. */
  readonly vary?: boolean | undefined;
  /** How many times each run repeats a test's workload. */
  readonly rounds?: number | undefined;
  /** A hunt of one run has none to spend without faults. */
  readonly runs?: number | undefined;
  readonly defaultOptions?: boolean | undefined;
  /** False: the hunt takes no walks. */
  readonly walks?: boolean | undefined;
  /** True: the hunt has no runs with long faults or clock jumps. */
  readonly skipsLongFaults?: boolean | undefined;
}

export const proposerSettings = ({ skipsLongFaults, walks }: HuntTarget): Partial<CampaignPlan> => ({
  longFaults: skipsLongFaults === true ? undefined : "fail",
  ...(walks === false && { skipsWalks: true }),
});

/** Throws a UsageError if the scenario has no room for random faults. */
export function planScenarioHunt(
  source: Omit<Source, "protocols">,
  loaded: LoadedScenario,
  target: HuntTarget,
): PlannedHunt {
  const { scenario, registry } = loaded;
  const document = documentOf(source, loaded, target);
  const asWritten = document.text;
  if (scenario.world.schedule !== undefined) return planScheduleHunt(asWritten, source.file, loaded, target);

  const writtenLoad = document.yaml.toJS() as WrittenLoad;
  assumeBootFilesSynced(document, scenario);
  applyOverrides(document, overridesForRounds(scenario, document.yaml.hasIn(["workload", "script"]), target.rounds));
  const input = searchInput(document, target);
  const gaps = scenario.random === undefined ? putUnderRandomFaults(document, scenario) : [];
  const leftOut = gaps.map(({ name }) => name);
  expectRecovery(document, scenario);
  const unmet = lackOf(scenario, registry);
  // With its own `random`, every run is the scenario as written. A hunt of services starts without added faults anyway.
  const isRunFirst = scenario.deployment === undefined ? scenario.random === undefined : leftOut.length > 0;
  const given: CampaignPlan = {
    given: loaded.inputDigest && `${loaded.inputDigest()}x${target.rounds ?? 1}`,
    text: document.text,
    file: source.file,
    mutant: target.mutant,
    overrides: asOverrides(unmet, scenario),
    mostEvents: target.mostEvents,
    budget: target.budget,
    ...proposerSettings(target),
    ...(scenario.deployment === undefined && { basicFaults: true }),
    ...plannedModules(loaded),
    ...(isRunFirst && { written: writtenPlan(asWritten, scenario, leftOut) }),
    ...(sharesBoots(scenario) && { sharesBoots: true }),
    ...(savesBoots(document, scenario) && { savesBoots: true }),
  };
  const firstSeed = scenario.world.seed;
  const { plan: asking, notAsked } = askingForPromises(withDropped(given, gaps), scenario, registry);
  // The scenario that all runs share, with the first seed and without per-run variations.
  const first = firstScenario(asking, firstSeed, registry);
  const hasBursts = scenario.random === undefined && takesBursts(scenario, writtenLoad);
  // The bursts' times follow from the startup, and must not depend on the hunt's first seed.
  const calmScenario = { ...scenario, world: { ...scenario.world, seed: input.calmSeed } };
  const startup = hasBursts ? observeStartup(calmScenario) : undefined;
  const bursts = startup && { bursts: burstPlan(scenario, writtenLoad, startup.tookNs) };
  const aimed = scenario.random === undefined ? withObservedLeader(scenario, startup) : undefined;
  const cluster = aimed && clusterPlan(aimed, first.world.workload);
  const search = aimed && searchPlan(aimed, { ...input, ...bursts }, first.world.workload);
  const searching = { ...asking, ...(search && { search }) };
  const plan = cluster === undefined ? withVariations(searching, first) : { ...searching, cluster };
  const slug = slugFor(loaded);
  const fix = scenario.incident?.cured;
  return { plan, firstSeed, scenario: first, loaded, registry, leftOut, notAsked, unmet, slug, fix };
}

/** A schedule has no room for random faults. Walks go on from its end instead (`campaign/walks/onward`). */
function planScheduleHunt(text: string, file: string, loaded: LoadedScenario, target: HuntTarget): PlannedHunt {
  const { scenario, registry } = loaded;
  if (target.walks === false) {
    throw new UsageError("--no-walks cannot be used with a `schedule`", "Such a hunt consists of walks.");
  }

  const delay = DELAYS.find((kind) => excludes(scenario.protocol, kind));
  if (delay !== undefined) {
    throw new UsageError(
      `cannot go on from the schedule of ${file}: ${scenario.protocolName} excludes the fault \`${delay}\``,
      "Walks delay messages. Describe the situation with `faults` and `workload.script` instead.",
    );
  }

  const { mutant, mostEvents, budget } = target;
  const settings = { text, file, mutant, overrides: [], mostEvents, budget, ...plannedModules(loaded) };
  const plan: CampaignPlan = { ...settings, given: loaded.inputDigest?.(), continuesSchedule: true };
  const omissions = { leftOut: [], notAsked: [], unmet: { needs: {}, asks: [] } };
  return { plan, firstSeed: scenario.world.seed, scenario, loaded, registry, ...omissions, slug: slugFor(loaded) };
}

/** The turns count from the file's seed and not from `--seed`, so that a seed is the same run in every hunt. */
function searchInput(document: ScenarioDocument, { runs }: HuntTarget): SearchInput {
  const { faults, seed } = document.yaml.toJS() as { readonly faults?: unknown[] | null; readonly seed?: unknown };
  const calmSeed = typeof seed === "number" ? seed : 1;
  return { ownFaults: faults ?? [], calmSeed, startsCalm: runs !== 1 };
}

/** What the scenario's mutant needs to change anything, and the scenario has not. */
function lackOf(scenario: Scenario, registry: Registry): Unmet {
  const { mutant, protocolName } = scenario;
  const known = mutant === undefined ? undefined : (registry[protocolName]?.mutants?.[mutant] as Mutant | undefined);
  return known === undefined ? { needs: {}, asks: [] } : unmetBy(scenario, known);
}

/** The user's file is right; if the plan's is not, then because of what was added to it. */
function firstScenario(plan: CampaignPlan, seed: number, registry: Registry): Scenario {
  try {
    return commonScenario(plan, seed, registry);
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    const [first] = error.diagnostics;
    throw new UsageError(`cannot add random faults to ${plan.file}: ${first?.message ?? ""}`, first?.hint);
  }
}

function documentOf(source: Omit<Source, "protocols">, loaded: LoadedScenario, target: HuntTarget): ScenarioDocument {
  const { scenario } = loaded;
  const document = huntedDocument(scenario, source);
  const protocol = loaded.registry[scenario.protocolName];
  acceptProperties(document, () => protocol);
  applyOverrides(document, [...withoutExperiment(target.overrides), ...(loaded.measured ?? [])]);
  pinDate(document, () => scenario.protocol);
  embedTables(document, source.files);
  embedProperties(document, protocol, source.files);
  return document;
}
