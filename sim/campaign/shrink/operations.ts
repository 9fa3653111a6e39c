/** Removes operations from a script. A long script that resists usually reaches a threshold in the protocol. */
import { faultsOf, scriptOf, without, withScript, type Fields, type ScenarioData } from "./data.ts";
import type { Bench, Pass } from "./pass.ts";
import type { Search } from "./search.ts";

/** A run of so few operations is cheap, and one of them may only shift the random samples of the others. */
const FEW = 8;
/** The first attempts cut a script into at most this many parts. Most failures need fewer operations than that. */
const COARSE_PARTS = 12;
/** Where a script has many parts, this many are tried before all of them are. */
const PROBES = 12;

const operationsOf = (data: ScenarioData): readonly Fields[] => scriptOf(data) ?? [];

/** What the script was last reduced under, and with how many seeds. Until that changes, most attempts would be repeats. */
const settled = new WeakMap<Search, { readonly stamp: string; readonly seeds: number }>();
const stampOf = (data: ScenarioData): string =>
  JSON.stringify([operationsOf(data).length, faultsOf(data).length, data["nodes"], data["options"]]);

export const fewerOperations: Pass = async (bench) => {
  const { search, seeds } = bench;
  const count = (): number => operationsOf(search.data).length;
  const last = settled.get(search);
  const isSettled = last?.stamp === stampOf(search.data);
  if (count() === 0 || (isSettled && count() > 2 * COARSE_PARTS)) return;
  const seedsForFew = isSettled && last.seeds > 0 ? seeds : 8 * seeds;
  await search.reduce(operationsOf, withScript, count() <= FEW ? seedsForFew : seeds, { parts: COARSE_PARTS });
  if (count() > COARSE_PARTS) await fewerKinds(bench);
  if (count() > COARSE_PARTS) await search.reduce(operationsOf, withScript, 0, { probes: PROBES });
  if (!search.isOver) settled.set(search, { stamp: stampOf(search.data), seeds });
};

const nameOf = (operation: Fields): string => Object.keys(without(operation, "at", "client", "to"))[0] ?? "";

/** Removes all but the last few operations of one name, such as the reads between the writes that fill a log. */
async function fewerKinds({ search }: Bench): Promise<void> {
  for (const name of new Set(operationsOf(search.data).map(nameOf))) {
    const script = operationsOf(search.data);
    const named = script.filter((operation) => nameOf(operation) === name);
    const removals = [0, 1, 4, 16].map((kept) => new Set(named.slice(0, Math.max(0, named.length - kept))));
    const scripts = removals.map((removed) => script.filter((operation) => !removed.has(operation)));
    await search.acceptsOne(scripts.map((rest) => withScript(search.data, rest)));
  }
}
