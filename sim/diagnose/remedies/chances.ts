/** Finds when a failure became inevitable: replays the run up to earlier times, and reseeds it many times from each. */
import { cameAgain } from "../../campaign/hunt/trouble.ts";
import { chanceFrom, chancesAtFirst, nextMoment, withChance, type Chance } from "../../explain/chances.ts";
import type { Told } from "../../explain/way.ts";
import { withLuck } from "../../scenario/cluster/luck.ts";
import { tryWith, type Trials } from "./trial.ts";

/** The measurements are in time order. The last is at the time of the failure itself. */
export async function findChances(
  trials: Trials,
  runs: number,
  turns: readonly Told[],
): Promise<readonly Chance[] | "interrupted"> {
  let found = chancesAtFirst(trials.trouble.atNs ?? trials.before.virtualTimeNs, runs);
  for (let fromNs = nextMoment(found, turns); fromNs !== undefined; fromNs = nextMoment(found, turns)) {
    const chance = await tryFrom(fromNs, runs, trials);
    if (chance === undefined) return "interrupted";
    found = withChance(found, chance);
  }
  return found;
}

async function tryFrom(fromNs: number, runs: number, trials: Trials): Promise<Chance | undefined> {
  const again: (boolean | undefined)[] = [];
  for (let seed = 1; seed <= runs; seed += 1) {
    const remains = await tryWith(withLuck(trials.loaded.scenario, { fromNs, seed }), trials);
    if (remains === "interrupted") return undefined;
    again.push(cameAgain(remains));
  }
  return chanceFrom(fromNs, again);
}
