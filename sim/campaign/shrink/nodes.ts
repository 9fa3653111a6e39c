/** The passes that make a generated cluster smaller. The nodes that remain are numbered from 1 again. */
import { mapValues } from "../../data/records.ts";
import { sumBy } from "../../data/sum.ts";
import { calmScenario } from "../hunt/least-nodes.ts";
import { faultsOf, numberedNames, pinsOf, renamed, renamedItems, scriptOf, sectionOf, without } from "./data.ts";
import { withFaults, withPins, withScript, type Fields, type ScenarioData } from "./data.ts";
import { smallerSizes } from "./declared.ts";
import type { Bench, Pass } from "./pass.ts";
import type { Attempt } from "./search.ts";

/** For each smaller size, so many sets of nodes are tried. */
const MAX_CHOICES = 10;

/** Nodes that are named by their number: the whole cluster, or one role. */
interface NodeGroup {
  readonly prefix: string;
  readonly count: number;
  /** The scenario with another number of them. */
  sized(count: number): ScenarioData;
}

/** Takes the roles out of their zones. Their nodes keep their names, and can then be counted down. */
export const plainerRoles: Pass = async ({ search, seeds }) => {
  const roles = sectionOf(search.data, "roles");
  if (Object.values(roles).every((size) => typeof size === "number")) return;

  await search.accepts({ ...search.data, roles: mapValues(roles, totalOf) }, seeds);
};

function totalOf(size: unknown): number {
  if (typeof size === "number") return size;
  return sumBy(Object.values(size as Fields), totalOf);
}

export const fewerNodes: Pass = async (bench) => {
  const { search, seeds } = bench;
  let isSmaller = true;
  while (isSmaller) {
    const candidates = groupsIn(search.data).flatMap((group) => smallerClusters(group, bench));
    isSmaller = await search.acceptsOne(candidates, seeds);
  }
};

function groupsIn(data: ScenarioData): NodeGroup[] {
  const { nodes } = data;
  if (typeof nodes === "number") return [{ prefix: "n", count: nodes, sized: (count) => ({ ...data, nodes: count }) }];

  const roles = sectionOf(data, "roles");
  return Object.entries(roles).flatMap(([role, size]): NodeGroup[] => {
    if (typeof size !== "number") return [];
    return [{ prefix: `${role}-`, count: size, sized: (count) => ({ ...data, roles: { ...roles, [role]: count } }) }];
  });
}

/** The nodes that the faults and operations mention least go first. */
function smallerClusters(group: NodeGroup, { search: { data }, protocol, leastNodes }: Bench): ScenarioData[] {
  const text = JSON.stringify([faultsOf(data), scriptOf(data)]);
  const mentionsOf = (name: string): number => text.split(`"${name}"`).length;
  const names = numberedNames(group.prefix, group.count).sort((a, b) => mentionsOf(a) - mentionsOf(b));

  const isRole = group.prefix !== "n";
  const sizes = smallerSizes(isRole ? undefined : protocol, group.count);
  return sizes
    .filter((size) => size >= (isRole ? 1 : leastNodes))
    .flatMap((size) => choices(names, group.count - size).slice(0, MAX_CHOICES))
    .map((removed) => withoutNodes(data, group, removed));
}

/** Sets of `count` names, the earlier names first. Only the last two of a set vary. */
function choices(names: readonly string[], count: number): string[][] {
  if (count === 1) return names.map((name) => [name]);
  if (count > 2) return choices(names.slice(count - 2), 2).map((pair) => [...names.slice(0, count - 2), ...pair]);
  return names.flatMap((first, position) => names.slice(position + 1).map((second) => [first, second]));
}

function withoutNodes(data: ScenarioData, group: NodeGroup, removed: readonly string[]): ScenarioData {
  const kept = numberedNames(group.prefix, group.count).filter((name) => !removed.includes(name));
  const nameOf = (name: string): string | undefined => {
    if (removed.includes(name)) return undefined;
    return kept.includes(name) ? `${group.prefix}${kept.indexOf(name) + 1}` : name;
  };

  const withKeptFaults = withFaults(group.sized(kept.length), renamedItems(faultsOf(data), nameOf));
  const smaller = withPins(withKeptFaults, renamedItems(pinsOf(data), nameOf));

  const script = scriptOf(data)?.map((operation) =>
    removed.includes(String(operation["to"])) ? without(operation, "to") : (renamed(operation, nameOf) as Fields),
  );
  return script === undefined ? smaller : withScript(smaller, script);
}

/** The smallest cluster in which the protocol works without its mutant. 1 if it works in none up to the scenario's. */
export async function leastNodesOf(data: ScenarioData, attempt: Attempt): Promise<number> {
  const { protocol, nodes } = data;
  if (typeof protocol !== "string" || typeof nodes !== "number") return 1;

  const options = without(sectionOf(data, "options"), "mutant");
  for (let size = 1; size < nodes; size += 1) {
    const { kind, failures } = await attempt(calmScenario(protocol, size, options));
    const hasThrown = failures.some(({ name }) => name === "handlers return");
    if (kind === "pass" || (kind === "fail" && !hasThrown)) return size;
  }

  const { kind } = await attempt(calmScenario(protocol, nodes, options));
  return kind === "pass" ? nodes : 1;
}
