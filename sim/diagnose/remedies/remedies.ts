/**
 * Finds what would have helped, by repeating the run with one change at a time: without the mutant or a fault, with
 * another option, or with a remedy that the protocol declares. For a missed expectation or an outage, it also scales
 * timeouts and capacities (`scaling.ts`). Every change is tested by a run.
 *
 * `Trials` has the run that is being explained (`before`), its problem (`trouble`), and the means to rerun it. The
 * problem's kind is `wait` for an outage. A `Change` is an altered scenario. It becomes a `Candidate` once it has been
 * run, with what `remains` of the problem, and a `Remedy` after `confirm` has tried other seeds.
 */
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
const LEAST_RUNS = 24;
const MOST_RUNS = 400;

const BEST_OUTCOME_FIRST: readonly Remedy["outcome"][] = [
  "gone",
  "unconfirmed",
  "less",
  "unknown",
  "shifted",
  "remains",
  "same",
];

/** The note for a scenario that lists its exact order of messages (`schedule`). */
const SCHEDULED =
  "a changed protocol would send other messages than the schedule lists, so check a fix with `splitbrain explore`";

/** Every change is tried with the run's own seed. The remaining runs confirm those that helped, on other seeds. */
export async function remediesFor(trials: Trials, runs: number | undefined): Promise<Remedies | "interrupted"> {
  if (trials.loaded.scenario.world.schedule !== undefined) return { tried: [], note: SCHEDULED };

  const mostRuns = runs ?? Math.max(LEAST_RUNS, Math.min(MOST_RUNS, Math.floor(USUAL_EVENTS / trials.before.events)));
  // A missed limit or an outage has a size, so a shorter timeout or more capacity can reduce it.
  const isQuantitative = trials.trouble.kind === "expectation" || trials.trouble.kind === "wait";
  const settings = [...variedSettings(trials), ...(isQuantitative ? shorterTimeouts(trials) : [])];
  const changes = changesOf(trials, settings);

  // The scalings run first, and leave up to half of the runs to the other changes.
  const scalings = isQuantitative
    ? [...toleranceScalings(trials.loaded.scenario), ...capacityScalings(trials.loaded)]
    : [];
  const reservedRuns = Math.min(changes.length, mostRuns >> 1);
  const scaled = await scaledCandidates(scalings, trials, mostRuns - reservedRuns);
  if (scaled === "interrupted") return scaled;
  if (changes.length + scaled.candidates.length === 0) {
    return { tried: [], note: "there is no earlier fault, mutant or alternative option to change" };
  }

  const candidates: Candidate[] = [];
  for (const change of changes.slice(0, mostRuns - scaled.runs)) {
    const remains = await tryRemedy(change, trials);
    if (remains === "interrupted") return remains;
    candidates.push({ ...change, remains });
  }

  const tried = await confirm(
    [...candidates, ...scaled.candidates],
    trials,
    mostRuns - candidates.length - scaled.runs,
  );
  if (tried === "interrupted") return tried;
  const rankOf = ({ outcome }: Remedy): number => BEST_OUTCOME_FIRST.indexOf(outcome);
  tried.sort((a, b) => rankOf(a) - rankOf(b) || (a.outageRatio ?? 1) - (b.outageRatio ?? 1));

  const untried = changes.length - candidates.length;
  if (untried > 0) {
    return {
      tried,
      note: `${countOf(untried, "more change")} can be tried with --runs ${changes.length + scaled.runs}`,
    };
  }
  if (tried.every(({ outcome }) => outcome !== "unconfirmed")) return { tried };
  return { tried, note: `${CONFIRMATION}; --runs ${Math.min(10_000, Math.max(200, 5 * mostRuns))} tries more seeds` };
}

/**
 * The changes to try, in order. Of two with the same description, only the first is kept, unless they remove
 * faults.
 */
function changesOf(
  { loaded: { scenario, registry }, trouble: { atNs = Infinity }, faults }: Trials,
  settings: readonly Change[],
): Change[] {
  const { mutant, protocolName, incident, world } = scenario;
  const unmutated = registry[protocolName];
  const changes: Change[] = [];
  if (mutant !== undefined && unmutated !== undefined) {
    changes.push({
      what: `without the mutant ${mutant}`,
      scenario: { ...scenario, protocol: unmutated, mutant: undefined },
    });
  }
  if (incident !== undefined) {
    const fix = incident.cure.map(({ path, value }) => `${path.replace(/^options\./, "")}=${value}`);
    changes.push({ what: `with the fix (${fix.join(", ")})`, scenario: incident.cured });
  }
  for (const { config, spans, firstNs, isRepair } of faults) {
    // A fault that never occurred, or began after the failure, did not cause it. A repair only ends another fault.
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
  const ordered: Change[] = [...declared, ...changes, ...settings, ...others];
  const descriptions = ordered.map(({ what }) => what);
  return ordered.filter(({ what, removesFault }, index) => removesFault || descriptions.indexOf(what) === index);
}

/** The protocol's declared remedies, except those that change the number of nodes. */
function declaredChanges(scenario: Scenario, protocols: Registry): Change[] {
  return remediesOf(scenario).flatMap(({ options = {}, nodes, overrides, cost, procedure, caution }) => {
    const read = () => load({ text: scenario.source, file: scenario.file, protocols }, { overrides });
    // `ifValid` returns undefined if the scenario does not load with the remedy.
    const changed = nodes === undefined ? ifValid(read) : undefined;
    if (changed === undefined) return [];

    // The description shows the values as declared, and omits those that change nothing. The run needs the parsed ones.
    const values = Object.keys(options).map((name) => [name, changed.world.options[name]] as const);
    const settings = Object.entries(options).filter(
      ([name]) => changed.world.options[name] !== scenario.world.options[name],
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

/** Names a fault. Several unnamed faults of one kind are distinguished by their target and their start. */
function nameOf({ name, kind, start, text }: FaultConfig, faults: readonly FaultConfig[]): string {
  if (name !== undefined) return `the fault “${name}”`;
  const isAlone = faults.filter((other) => other.kind === kind && other.name === undefined).length === 1;
  if (isAlone) return `the ${kind} fault`;

  const target = (JSON.parse(text) as { readonly [kind: string]: unknown })[kind];
  const fault = typeof target === "string" ? `${kind} fault on ${target}` : `${kind} fault`;
  if (start.type === "every") return `the recurring ${fault}`;
  return `the ${fault} at ${start.type === "at" ? formatInstant(start.at[0], faults.map(beginsNs)) : start.event}`;
}
