/**
 * Reads a candidate scenario. Parsing a thousand scripted operations or pins takes longer than running them, so
 * only the rest of a candidate is parsed, and only once for all its seeds.
 */
import { getOrAdd } from "../../data/maps.ts";
import { pinOf } from "../../scenario/cluster/timing.ts";
import type { ScriptedFile } from "../../scenario/file.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { scriptConfig } from "../../scenario/workload/script.ts";
import { outsiders } from "../../world/endpoints.ts";
import { pinsOf, scriptOf, timeOf, without, withScript, type Fields, type ScenarioData } from "./data.ts";
import { load, type Registry } from "../../scenario/load.ts";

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
  const cache = getOrAdd(parsed, protocols, () => new Map());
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
  return (item) => getOrAdd(known, item, () => convert(item));
}

const operationOf = once((operation) => ({ ...operation, at: timeOf(operation["at"]) }) as ScriptedFile);

const readPin = once((pin) => {
  const times = ["at", "for", "takes", "duplicate"].map((key) => [key, timeOf(pin[key])]);
  return pinOf({ ...pin, ...Object.fromEntries(times) });
});
