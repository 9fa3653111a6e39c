/** `experiment.place` as a varied setting, whose values are the sets of regions. */
import { isMap, isScalar, isSeq, Pair, Scalar, YAMLMap, type Node } from "yaml";
import { sumBy } from "../../data/sum.ts";
import { MOST_CELLS } from "../format/experiment.ts";
import type { ScenarioDocument, Source } from "../reading/document.ts";
import type { VariedPath } from "./vary.ts";

export const LEADER_OPTION = "preferredLeader";

/** Latencies are checked for every pair of regions or zones. */
export const MOST_CANDIDATES = 1000;

/** The binomial coefficient. */
export function subsetCount(candidates: number, size: number): number {
  if (size > candidates) return 0;
  let count = 1;
  for (let taken = 1; taken <= size; taken += 1) count = (count * (candidates - size + taken)) / taken;
  return Math.round(count);
}

function subsets<Item>(items: readonly Item[], size: number): Item[][] {
  if (size === 0) return [[]];
  if (size === items.length) return [[...items]];
  return items
    .slice(0, items.length - size + 1)
    .flatMap((first, at) => subsets(items.slice(at + 1), size - 1).map((rest) => [first, ...rest]));
}

function scalarsAt(document: ScenarioDocument, map: YAMLMap, key: string): Scalar[] {
  const node = document.resolve(map.get(key, true));
  const scalars = (isSeq(node) ? node.items.map((item) => document.resolve(item)) : [node]).filter(isScalar);
  return [...new Map(scalars.map((scalar) => [scalar.value, scalar])).values()];
}

/** Input errors are reported when `place` is read. Until then, a search that is too large has only its first set. */
export function placements(document: ScenarioDocument, place: Node, source: Source): VariedPath[] {
  if (!isMap(place)) return [];
  const among = scalarsAt(document, place, "among");
  const roles = scalarsAt(document, place, "roles");
  const sizes = scalarsAt(document, place, "nodes")
    .map(({ value }) => Number(value))
    .filter((size) => Number.isInteger(size) && size > 0 && size <= among.length);
  if (sizes.length === 0 || among.length > MOST_CANDIDATES) return [];
  const total = sumBy(sizes, (size) => subsetCount(among.length, size));
  const sets = total > MOST_CELLS ? [among.slice(0, sizes[0])] : sizes.flatMap((size) => subsets(among, size));

  // The keys are the scalars of `among`, so an error in a region points there.
  const located = <One extends Node>(node: One): One => Object.assign(node, { range: place.range });
  const mapOf = (items: Pair[]): YAMLMap => located(Object.assign(new YAMLMap(), { items, flow: true }));
  const stated = document.resolve(document.yaml.get("roles", true));
  const otherRoles = (isMap(stated) ? stated.items : []).filter(({ key }) => !roles.map(String).includes(String(key)));
  const from = document.originOf(place.get("among", true)) ?? source;
  const choices = sets.map((set) => {
    const nodes = (): YAMLMap => mapOf(set.map((region) => new Pair(region, located(new Scalar(1)))));
    const node = roles.length === 0 ? nodes() : mapOf([...otherRoles, ...roles.map((role) => new Pair(role, nodes()))]);
    const regions = set.map(String);
    return { label: regions.join(" + "), text: JSON.stringify(node.toJS(document.yaml)), node, source: from, regions };
  });
  const path = roles.length === 0 ? "nodes" : "roles";
  const key = place.items.find((pair) => String(pair.key) === path)!.key as Scalar;
  return [{ path, key, source, choices }];
}

/** The positions of the values to validate: all but the placements that have no new region. */
export function choicesToCheck({ choices }: VariedPath): number[] {
  const seen = new Set<string>();
  return choices.flatMap(({ regions }, at) => {
    if (regions?.every((region) => seen.has(region))) return [];
    for (const region of regions ?? []) seen.add(region);
    return at;
  });
}
