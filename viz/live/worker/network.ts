/**
 * Which nodes of a live session reach each other. Nodes are indexed by slot. A group is one side of a partition, and a
 * cut is a directed link that is down within a group.
 */
import type { Action, SideView } from "../wire.ts";
import type { LiveCluster } from "./cluster.ts";
import { connectedGroups } from "../../../sim/data/connected-groups.ts";

/** The group of each slot: from the user's latest partition, or else from the first cluster's network. */
export function groupsOf(clusters: readonly LiveCluster[], applied: readonly Action[]): number[] {
  const latest = applied.findLast(({ type }) => type === "partition" || type === "heal");
  const groups = latest?.type === "partition" ? latest.groups : componentsOf(clusters[0]!);
  const length = Math.max(...clusters.map(({ prepared }) => prepared.slots.length));
  return Array.from({ length }, (_, slot) => groups[slot] ?? 0);
}

/** Numbers the connected components of the slots. Faults that block single links do not count. */
function componentsOf({ world, prepared: { slots } }: LiveCluster): number[] {
  const isPartitioned = (from: number, to: number): boolean => {
    // `cutBy` identifies the fault that cuts the link, and `positions` gives its place in the scenario's list.
    const fault = world.config.faults[world.schedules.positions[world.network.cutBy(from, to)] ?? -1];
    return fault !== undefined && fault.kind !== "block";
  };

  const present = slots.filter((node) => world.node(node).isThere);
  const groups = connectedGroups(present, (from, to) => !isPartitioned(from, to));
  const groupOf = (node: number): number => groups.findIndex((group) => group.includes(node));
  // An absent node joins the first one that is present.
  return slots.map((node) => Math.max(0, groupOf(node)));
}

/** The directed links that are cut within a group. */
export function cutsOf({ world, prepared }: LiveCluster, groups: readonly number[]): NonNullable<SideView["cuts"]> {
  const present = [...prepared.slots.entries()].filter(([, node]) => world.node(node).isThere);
  return present.flatMap(([a, from]) =>
    present
      .filter(([b, to]) => groups[a] === groups[b] && world.network.cutBy(from, to) >= 0)
      .map(([b]) => [a, b] as const),
  );
}
