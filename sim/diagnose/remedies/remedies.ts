/** What would have helped: the same run again, each time with one thing changed. Nothing here is guessed. */
import { countOf, formatInstant } from "../../explain/index.ts";
import { remediesOf } from "../../campaign/assess/remedies.ts";
import { ifValid } from "../../campaign/long-faults/scenarios.ts";
import { load, type Registry } from "../../scenario/load.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { otherOptions } from "../failure/alternatives.ts";
import type { FaultConfig } from "../../world/config.ts";
import { capacityScalings } from "./capacity.ts";
import { scaledCandidates, type Change } from "./scaling.ts";
import { toleranceScalings } from "./tolerance.ts";
import { tryRemedy, type Trials } from "./trial.ts";
import { confirm, CONFIRMATION, type Candidate, type Remedy } from "./confirm.ts";
import { shorterTimeouts, variedSettings } from "./settings.ts";
import { withoutFaults } from "../../scenario/cluster/fault-list.ts";

export interface Remedies {
  readonly tried: readonly Remedy[];
  /** What was not tried, and why. */
  readonly note?: string;
}

/** By default, as many reruns as fit in this many events, within the limits below. */
const USUAL_EVENTS = 2_000_000;
const [LEAST_RUNS, MOST_RUNS] = [24, 400];

const SCHEDULED =
  "a changed protocol would send other messages than the schedule lists, so check a fix with `splitbrain explore`";

/** Every change is tried with the run's own seed. The remaining runs confirm those that helped, on other seeds. */
export async function remediesFor(trials: Trials, runs: number | undefined): Promise<Remedies | "interrupted"> {
  if (trials.loaded.scenario.world.schedule !== undefined) return { tried: [], note: SCHEDULED };
  const mostRuns = runs ?? Math.max(LEAST_RUNS, Math.min(MOST_RUNS, Math.floor(USUAL_EVENTS / trials.before.events)));
  const isOfDegree = trials.trouble.kind === "expectation" || trials.trouble.kind === "wait";
  const settings = [...variedSettings(trials), ...(isOfDegree ? shorterTimeouts(trials) : [])];
  const changes = changesOf(trials, settings);
  const scalings = isOfDegree ? [...toleranceScalings(trials.loaded.scenario), ...capacityScalings(trials.loaded)] : [];
  const scaled = await scaledCandidates(scalings, trials, mostRuns - Math.min(changes.length, mostRuns >> 1));
  if (scaled === "interrupted") return scaled;
  if (changes.length + scaled.candidates.length === 0)
    return { tried: [], note: "there is no earlier fault, mutant or alternative option to change" };
  const candidates: Candidate[] = [];
  for (const change of changes.slice(0, mostRuns - scaled.runs)) {
    const remains = await tryRemedy(change.scenario, trials);
    if (remains === "interrupted") return remains;
    candidates.push({ ...change, remains });
  }
  const tried = await confirm(
    [...candidates, ...scaled.candidates],
    trials,
    mostRuns - candidates.length - scaled.runs,
  );
  if (tried === "interrupted") return tried;
  const order: readonly Remedy["outcome"][] = ["gone", "unconfirmed", "less", "unknown", "shifted", "remains", "same"];
  tried.sort(
    (a, b) => order.indexOf(a.outcome) - order.indexOf(b.outcome) || (a.outageRatio ?? 1) - (b.outageRatio ?? 1),
  );
  const left = changes.length - candidates.length;
  if (left > 0)
    return {
      tried,
      note: `${countOf(left, "more change")} can be tried with --runs ${changes.length + scaled.runs}`,
    };
  if (tried.every(({ outcome }) => outcome !== "unconfirmed")) return { tried };
  return { tried, note: `${CONFIRMATION}; --runs ${Math.min(10_000, Math.max(200, 5 * mostRuns))} tries more seeds` };
}

function changesOf(
  { loaded: { scenario, registry }, trouble: { atNs = Infinity }, faults }: Trials,
  settings: readonly Change[],
): Change[] {
  const { mutant, protocolName, incident, world } = scenario;
  const right = registry[protocolName];
  const changes: Change[] = [];
  if (mutant !== undefined && right !== undefined)
    changes.push({
      what: `without the mutant ${mutant}`,
      scenario: { ...scenario, protocol: right, mutant: undefined },
    });
  if (incident !== undefined)
    changes.push({
      what: `with the fix (${incident.cure.map(({ path, value }) => `${path.replace(/^options\./, "")}=${value}`).join(", ")})`,
      scenario: incident.cured,
    });
  for (const { config, spans, firstNs, isRepair } of faults) {
    // What began later has no part in it.
    if (spans.length === 0 || firstNs > atNs || isRepair) continue;
    changes.push({
      what: `without ${nameOf(config, world.faults)}`,
      removesFault: true,
      scenario: withWorld(scenario, { faults: withoutFaults(faults, spans) }),
    });
  }
  const others = otherOptions(scenario).map(({ what, options }) => ({
    what,
    scenario: withWorld(scenario, { options: { ...world.options, ...options } }),
  }));
  const declared = mutant === undefined ? declaredChanges(scenario, registry) : [];
  const all: Change[] = [...declared, ...changes, ...settings, ...others];
  return all.filter(({ what, removesFault }, at) => removesFault || all.findIndex((one) => one.what === what) === at);
}

/** The protocol's remedies that keep the cluster as it is. */
function declaredChanges(scenario: Scenario, protocols: Registry): Change[] {
  return remediesOf(scenario).flatMap(({ options = {}, nodes, overrides, cost, procedure, caution }) => {
    const read = () => load({ text: scenario.source, file: scenario.file, protocols }, { overrides });
    const changed = nodes === undefined ? ifValid(read) : undefined;
    if (changed === undefined) return [];
    const values = Object.keys(options).map((name) => [name, changed.world.options[name]] as const);
    const settings = Object.entries(options).filter(
      (_, at) => values[at]![1] !== scenario.world.options[values[at]![0]],
    );
    return {
      what: `with ${settings.map(([name, value]) => `${name}=${String(value as string)}`).join(", ")}`,
      scenario: withWorld(scenario, { options: { ...scenario.world.options, ...Object.fromEntries(values) } }),
      ...(cost !== undefined && { cost }),
      ...((caution ?? procedure) !== undefined && { advice: [caution, procedure].filter(Boolean).join(" ") }),
    };
  });
}

const withWorld = (scenario: Scenario, changed: Partial<Scenario["world"]>): Scenario => ({
  ...scenario,
  world: { ...scenario.world, ...changed },
});

function beginsNs({ start }: FaultConfig): number {
  return start.type === "at" ? start.at[0] : (start.between?.[0] ?? 0);
}

/** By its own name; of several of a kind that have none, also by when it comes. */
function nameOf({ name, kind, start, text }: FaultConfig, all: readonly FaultConfig[]): string {
  if (name !== undefined) return `the fault “${name}”`;
  const isAlone = all.filter((other) => other.kind === kind && other.name === undefined).length === 1;
  if (isAlone) return `the ${kind} fault`;
  const whom = (JSON.parse(text) as { readonly [kind: string]: unknown })[kind];
  const fault = typeof whom === "string" ? `${kind} fault on ${whom}` : `${kind} fault`;
  if (start.type === "every") return `the recurring ${fault}`;
  return `the ${fault} at ${start.type === "at" ? formatInstant(start.at[0], all.map(beginsNs)) : start.event}`;
}
