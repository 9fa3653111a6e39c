/** Points to a missing `persist()` when a run of a user's module fails. */
import type { LostChange } from "../explain/lost-changes.ts";
import type { Scenario } from "../scenario/scenario.ts";
import { SimulatedNode } from "../world/node/simulated-node.ts";
import type { World } from "../world/world.ts";

const MOST_NAMED = 2;

/** Bundled protocols leave some changes unpersisted on purpose, so the hint would mislead there. */
export function lostChanges(world: Pick<World, "nodes" | "nameOf">, { protocolName }: Scenario): LostChange[] {
  if (!/[./]/.test(protocolName)) return [];
  return world.nodes
    .flatMap((node) => (node instanceof SimulatedNode && node.lostChange ? [{ node, ...node.lostChange }] : []))
    .sort((a, b) => a.timeNs - b.timeNs)
    .slice(0, MOST_NAMED)
    .map(({ node, timeNs, fields }) => ({ node: world.nameOf(node.index), timeNs, fields }));
}
