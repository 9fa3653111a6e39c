/** Points to a missing `persist()` when a run of a user's module fails. */
import { formatInstant, listOf } from "../explain/index.ts";
import type { Scenario } from "../scenario/scenario.ts";
import { SimulatedNode } from "../world/node/simulated-node.ts";
import type { World } from "../world/world.ts";

const MOST_NAMED = 2;

/** Bundled protocols leave some changes unpersisted on purpose, so the hint would mislead there. */
export function lostChanges(world: Pick<World, "nodes" | "nameOf">, { protocolName }: Scenario): string[] {
  if (!/[./]/.test(protocolName)) return [];
  return world.nodes
    .flatMap((node) => (node instanceof SimulatedNode && node.lostChange ? [{ node, ...node.lostChange }] : []))
    .sort((a, b) => a.timeNs - b.timeNs)
    .slice(0, MOST_NAMED)
    .map(({ node, timeNs, fields }) => {
      const names = listOf(fields.map((field) => `\`${field}\``));
      return `${world.nameOf(node.index)} crashed at ${formatInstant(timeNs)} and lost a change to ${names}, because no persist() had followed it`;
    });
}
