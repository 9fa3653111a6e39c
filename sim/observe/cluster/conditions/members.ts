/** Which nodes are members and replicas now. */
import type { Live, LiveFacts, MemberCondition } from "../../../protocol/live.ts";
import { withoutMachine } from "../../../platform/guard.ts";
import type { Conditions, FormerReplica } from "../../../record/conditions.ts";
import type { World } from "../../../world/world.ts";
import { replicaNames } from "../../replicas/node-views.ts";
import { factsOf } from "../../clients/obstacles.ts";

/**
 * Calls one of the protocol's `live` hooks, which describe its current state. Empty if the hook throws: a variant may
 * inherit it, and have another state.
 */
export function declaredBy<Item>(
  world: World,
  hook: (live: Live, facts: LiveFacts) => readonly Item[] | undefined,
): Item[] {
  try {
    return withoutMachine(() => [...(hook(world.protocol.live ?? {}, factsOf(world)) ?? [])]);
  } catch {
    return [];
  }
}

export const membersOf = (world: World): MemberCondition[] => declaredBy(world, (live, facts) => live.members?.(facts));

/** The running nodes that a running node considers dead. `views` counts those pairs. */
export function heldDeadIn(members: readonly MemberCondition[], world: World): Conditions["heldDead"] {
  const running = new Set(world.nodes.flatMap(({ id, isRunning }) => (isRunning ? id : [])));
  const views = members.flatMap((member) =>
    member.type === "heldDead" && running.has(member.node) && running.has(member.by) ? member : [],
  );
  const named = (field: "node" | "by"): string[] => {
    const names = new Set(views.map((view) => view[field]));
    return [...running].filter((node) => names.has(node));
  };
  return views.length === 0 ? undefined : { nodes: named("node"), by: named("by"), views: views.length };
}

/**
 * The `founders` (the initial replicas) that are no longer replicas, each with the reason. A current replica runs, has
 * replicated state, and has neither left nor been replaced. One that runs without that state is `dropped`.
 */
export function formerReplicas(
  world: World,
  founders: readonly string[],
  members: readonly MemberCondition[],
): FormerReplica[] {
  const withState = new Set(replicaNames(world));
  const gone = new Map(
    members.flatMap(({ node, type }) => (type === "left" || type === "replaced" ? [[node, type]] : [])),
  );
  return founders.flatMap((node) => {
    const { isUp, isThere } = world.node(world.endpoint(node));
    const presentState = isUp ? "dropped" : "down";
    const absence = isThere ? presentState : "left";
    const why = gone.get(node) ?? (withState.has(node) ? undefined : absence);
    return why === undefined ? [] : { node, why };
  });
}
