/** Evaluates a protocol's `explore.goal`, for the explorer and for the simulator. */
import type { GoalView } from "../protocol/search/explore.ts";

/** `shown` has the nodes that are up. Throws if the goal does, or if it returns no boolean. */
export function isGoalReached(
  goal: (view: GoalView) => boolean,
  nodes: readonly string[],
  shown: ReadonlyMap<string, unknown>,
  openOperations: number,
): boolean {
  const result: unknown = goal({
    nodes,
    openOperations,
    isUp: (node) => shown.has(node),
    shown: (node) => shown.get(node),
  });
  if (typeof result !== "boolean") throw new TypeError(`it must return true or false, not ${typeof result}`);
  return result;
}
