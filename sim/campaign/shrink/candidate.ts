/**
 * Reads and runs a candidate scenario. Parsing a thousand scripted operations or pins takes longer than running them, so
 * only the rest of a candidate is parsed, and only once for all its seeds.
 */
import { review, Run } from "../../run/run.ts";
import { pinOf } from "../../scenario/cluster/timing.ts";
import type { ScriptedFile } from "../../scenario/file.ts";
import { parseScenario } from "../../scenario/parse.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { scriptConfig } from "../../scenario/workload/script.ts";
import { outsiders } from "../../world/endpoints.ts";
import { failuresOf } from "../hunt/failures.ts";
import type { CampaignPlan, Outcome } from "../jobs/job.ts";
import { withoutResult, type Means, type Registry } from "../jobs/run-job.ts";
import { pinsOf, scriptOf, timeOf, without, withScript, type Fields, type ScenarioData } from "./data.ts";
import type { Cutoff } from "./search.ts";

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

function parseText(text: string, protocols: Registry): Scenario {
  return parseScenario(text, {
    file: "-",
    protocols: (name) => (Object.hasOwn(protocols, name) ? protocols[name] : undefined),
    protocolNames: Object.keys(protocols),
  });
}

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

/** How many steps run between two looks at the limit, and under one call of the guard. */
const SLICE = 5_000;

/** How many steps run between two looks at the violations. */
const STRIDE = 50;

/** Runs one slice. Returns whether there is more, and the cutoff has not come. */
function advance(run: Run, steps: number, cutoff: Cutoff | undefined): "more" | "over" | "cut" {
  for (let left = steps; left > 0; left -= STRIDE) {
    if (!run.advance(Math.min(left, STRIDE))) return "over";
    if (cutoff === undefined) continue;
    const isViolated = run.world.watch.violations.some(({ invariant }) => invariant === cutoff.invariant);
    if (isViolated || run.virtualTimeNs > (cutoff.untilNs ?? Infinity)) return "cut";
  }
  return "more";
}

/** Attempts as runs in this thread. They measure no coverage, and with a cutoff they are lean. */
export function attempter(
  { mostEvents, budget, module }: CampaignPlan,
  { protocols, guard = (part) => part() }: Means,
): (candidate: string | ScenarioData, cutoff?: Cutoff) => Outcome {
  return (candidate, cutoff) => {
    try {
      const scenario = scenarioFrom(candidate, protocols);
      // Only a modified message or state needs frozen objects to fail, and bundled protocols have none.
      const search = cutoff && { lean: true, strict: module !== undefined || cutoff.invariant === "handlers return" };
      let started: Run | undefined;
      const start = (): Run => (started ??= new Run(scenario, { history: false, budget, ...search }));
      let state: ReturnType<typeof advance> = "more";
      // Each call of the guard starts a thread, so the boot shares one with the first slice.
      for (let left = mostEvents; state === "more" && left > 0; left -= SLICE)
        state = guard(
          () => advance(start(), Math.min(left, SLICE), cutoff),
          () => "while shrinking",
          scenario,
        );
      const [run, isGoingOn] = [start(), state !== "over"];
      const { result } = review(run);
      // Of a run that was cut off, only the violated invariants are known.
      const failures = failuresOf(result, scenario.protocol).filter(
        ({ name }) => !isGoingOn || result.violations.some(({ invariant }) => invariant === name),
      );
      const kind = failures.length > 0 ? "fail" : isGoingOn ? "endless" : result.verdict;
      const { digest, events, virtualTimeNs: virtualNs, seed } = result;
      return { ...withoutResult({ index: 0, seed }, { kind }), digest, events, virtualNs, failures };
    } catch (error) {
      return withoutResult({ index: 0, seed: 0 }, { kind: "error", message: String(error) });
    }
  };
}
