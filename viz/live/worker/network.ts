/**
 * Which nodes of a live session reach each other. Nodes are indexed by slot. A group is one side of a partition, and a
 * cut is a directed link that is down within a group.
 */
import type { Action, SideView } from "../wire.ts";
import type { LiveCluster } from "./cluster.ts";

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

  // Each slot starts with a unique label. An absent node joins the first one that is present.
  const present = [...slots.entries()].filter(([, node]) => world.node(node).isThere);
  const firstPresentSlot = present[0]?.[0] ?? 0;
  let labels = slots.map((node, slot) => (world.node(node).isThere ? slot : firstPresentSlot));

  // An open link merges the components of its ends.
  for (const [fromSlot, from] of present) {
    for (const [toSlot, to] of present) {
      if (isPartitioned(from, to)) continue;
      const kept = labels[fromSlot]!;
      const replaced = labels[toSlot];
      labels = labels.map((label) => (label === replaced ? kept : label));
    }
  }

  const distinctLabels = [...new Set(labels)];
  return labels.map((label) => distinctLabels.indexOf(label));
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
