/** Which nodes reach each other, by slot. */
import type { Action, SideView } from "../wire.ts";
import type { LiveCluster } from "./cluster.ts";

/** The user's latest partition, or else the scenario's in the first cluster. */
export function groupsOf(clusters: readonly LiveCluster[], applied: readonly Action[]): number[] {
  const latest = applied.findLast(({ type }) => type === "partition" || type === "heal");
  const groups = latest?.type === "partition" ? latest.groups : componentsOf(clusters[0]!);
  const length = Math.max(...clusters.map(({ prepared }) => prepared.slots.length));
  return Array.from({ length }, (_, slot) => groups[slot] ?? 0);
}

/** Numbers the connected components of the slots. Faults that block single links do not count. */
function componentsOf({ world, prepared: { slots } }: LiveCluster): number[] {
  const isPartitioned = (from: number, to: number): boolean => {
    const fault = world.config.faults[world.schedules.positions[world.network.cutBy(from, to)] ?? -1];
    return fault !== undefined && fault.kind !== "block";
  };

  const present = [...slots.entries()].filter(([, node]) => world.node(node).isThere);
  let labels = slots.map((node, slot) => (world.node(node).isThere ? slot : (present[0]?.[0] ?? 0)));
  for (const [a, from] of present) {
    for (const [b, to] of present) {
      if (!isPartitioned(from, to)) labels = labels.map((label, _, old) => (label === old[b] ? old[a]! : label));
    }
  }

  const order = [...new Set(labels)];
  return labels.map((label) => order.indexOf(label));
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
