/**
 * Reads and runs a candidate scenario. Parsing a thousand scripted operations or pins takes longer than running them, so
 * only the rest of a candidate is parsed, and only once for all its seeds.
 */
import { review } from "../../run/run.ts";
import { pinOf } from "../../scenario/cluster/timing.ts";
import type { ScriptedFile } from "../../scenario/file.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { scriptConfig } from "../../scenario/workload/script.ts";
import { outsiders } from "../../world/endpoints.ts";
import type { CampaignPlan, Outcome, Job } from "../jobs/job.ts";
import { withoutResult, type Means, type Registry } from "../jobs/run-job.ts";
import { pinsOf, scriptOf, timeOf, without, withScript, type Fields, type ScenarioData } from "./data.ts";
import type { Cutoff } from "./search.ts";
import { judgeRun } from "../jobs/verdict.ts";
import { driveNow, type Driving } from "../../run/drive.ts";
import { load } from "../../scenario/load.ts";
import type { RunResult } from "../../scenario/outcome/result.ts";

const MOST_CACHED = 64;
const parsed = new WeakMap<Registry, Map<string, Scenario>>();

/** A text is parsed in full, as `splitbrain run` does. Throws an InputError if the candidate is not a valid scenario. */
export function scenarioFrom(data: string | ScenarioData, protocols: Registry): Scenario {
  if (typeof data === "string") return parseText(data, protocols);
  const script = scriptOf(data);
  const rest = without(script === undefined ? data : withScript(data, representatives(script)), "timing");
  const cached = parse(without(rest, "seed"), protocols);
  // A random fault schedule is generated while parsing, from the seed.
  const base = cached.random === undefined ? cached : parse(rest, protocols);
  const { nodes, workload } = base.world;
  const clientNames = outsiders(base.world).slice(0, workload.clients);
  const operations =
    script && scriptConfig({ nodes, clientNames, workload: { script: script.map(operationOf) } }, base.protocol);
  const world = {
    ...base.world,
    seed: typeof data["seed"] === "number" ? data["seed"] : base.world.seed,
    workload: operations === undefined ? workload : { ...workload, script: operations },
    timing: pinsOf(data).map(readPin),
  };
  return { ...base, world };
}

function parse(data: ScenarioData, protocols: Registry): Scenario {
  const cache = parsed.get(protocols) ?? new Map<string, Scenario>();
  parsed.set(protocols, cache);
  const text = JSON.stringify(data); // JSON is YAML too.
  const scenario = cache.get(text) ?? parseText(text, protocols);
  if (cache.size >= MOST_CACHED) cache.clear();
  cache.set(text, scenario);
  return scenario;
}

const parseText = (text: string, protocols: Registry): Scenario => load({ text, file: "-", protocols });

/** The operations that validation and the final reads depend on: the earliest, the latest, and the first with each name. */
function representatives(script: readonly Fields[]): Fields[] {
  const times = script.map((operation) => operationOf(operation).at ?? 0);
  const ends = [Math.min, Math.max].map((pick) => times.indexOf(times.reduce((a, b) => pick(a, b), times[0] ?? 0)));
  const seen = new Set<unknown>();
  return script.filter((operation, position) => {
    const before = seen.size;
    for (const name in operation) {
      if (name === "at") continue;
      seen.add(name);
      for (const value of [operation[name]].flat()) seen.add(value);
    }
    return seen.size > before || ends.includes(position);
  });
}

/** Items of a list are shared between candidates, and never changed. */
function once<Result>(convert: (item: Fields) => Result): (item: Fields) => Result {
  const known = new WeakMap<Fields, Result>();
  return (item) => known.get(item) ?? (known.set(item, convert(item)).get(item) as Result);
}

const operationOf = once((operation) => ({ ...operation, at: timeOf(operation["at"]) }) as ScriptedFile);

const readPin = once((pin) => {
  const times = ["at", "for", "takes", "duplicate"].map((key) => [key, timeOf(pin[key])]);
  return pinOf({ ...pin, ...Object.fromEntries(times) });
});

/** How many steps run between two looks at the violations. */
const STRIDE = 50;

function stopAt({ invariant, untilNs = Infinity }: Cutoff): Driving["cutoff"] {
  return {
    everySteps: STRIDE,
    isReached: ({ world }) => world.watch.violations.some((one) => one.invariant === invariant) || world.now > untilNs,
  };
}

/** The outcome of an attempt, which has no coverage and no metrics. */
export function attemptOutcome(job: Job, result: RunResult, { protocol }: Scenario): Outcome {
  const { kind, failures } = judgeRun(result, protocol);
  const { digest, events, virtualTimeNs: virtualNs } = result;
  return { ...withoutResult(job, { kind }), digest, events, virtualNs, failures };
}

/** Attempts as runs in this thread. They measure no coverage, and with a cutoff they are lean. */
export function attempter(
  { mostEvents, budget, module }: CampaignPlan,
  { protocols, guard }: Means,
): (candidate: string | ScenarioData, cutoff?: Cutoff) => Outcome {
  return (candidate, cutoff) => {
    try {
      const scenario = scenarioFrom(candidate, protocols);
      // Only a modified message or state needs frozen objects to fail, and bundled protocols have none.
      const search = cutoff && { lean: true, strict: module !== undefined || cutoff.invariant === "handlers return" };
      const driving = { mostSteps: mostEvents, guard, cutoff: cutoff && stopAt(cutoff) };
      const { result } = review(driveNow(scenario, { history: false, budget, ...search }, driving).run);
      return attemptOutcome({ index: 0, seed: result.seed }, result, scenario);
    } catch (error) {
      return withoutResult({ index: 0, seed: 0 }, { kind: "error", message: String(error) });
    }
  };
}
