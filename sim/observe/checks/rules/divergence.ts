/** Compares what the replicas hold at the end, for a failed check of convergence. */
import { differenceOf, type FindDifference } from "../../../check/difference.ts";
import type { Operation } from "../../../check/history.ts";
import type { WatchedNode } from "../../../world/observe/watch.ts";
import type { World } from "../../../world/world.ts";
import { withoutMachine } from "../../../platform/guard.ts";
import type { CopyFindings } from "../../../record/copies/record.ts";

export const differenceFinder =
  (world: World, operations: () => readonly Operation[], copies: CopyFindings | undefined): FindDifference =>
  (key, part) =>
    differenceOf(
      withoutMachine(() => holdersOf(world.nodes, part, key)),
      operations(),
      key,
      copies && ((node, { invokeEvent }) => copies.lacks(world.endpoint(node), invokeEvent)),
    );

function holdersOf(
  nodes: readonly WatchedNode[],
  part: string | undefined,
  key: string | undefined,
): Map<string, unknown> {
  const held = new Map<string, unknown>();
  for (const node of nodes.filter(({ isByzantine }) => isByzantine !== true)) {
    const keeper = part === undefined ? node.acting : node.acting?.part?.(part);
    try {
      const isHolder = key === undefined || keeper?.protocol.holds?.(keeper.state, key) !== false;
      const value = isHolder ? keeper?.replicated() : undefined;
      if (value !== undefined) held.set(node.id, value);
    } catch {
      // The run has reported that as a violation.
    }
  }
  return held;
}
