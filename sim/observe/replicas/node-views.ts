/** Reads the replicated state and the inspected fields of a world's running nodes. */
import { hasElement } from "../../check/lost/removals.ts";
import { plain } from "../../check/lost/values.ts";
import type { Ending } from "../../check/lost.ts";
import type { World } from "../../world/world.ts";
import { withoutMachine } from "../../platform/guard.ts";
import { abandonedIn } from "./lost-writes/abandoned.ts";

/** The replicated state of each running node that no failover has left behind. Undefined if the protocol declares none. */
export function heldBy(world: World): unknown[] | undefined {
  const { nodes, protocol } = world;
  if (protocol.replicated === undefined) return undefined;
  try {
    return withoutMachine(() => {
      const isAbandoned = abandonedIn(world);
      return nodes.map((node, at): unknown =>
        node.isByzantine || isAbandoned(at) ? undefined : node.acting?.replicated(),
      );
    }).filter((held) => held !== undefined);
  } catch {
    return undefined; // The exception has already been reported as a violation.
  }
}

/** The fields of each running node. It is empty if `inspect` throws, which is reported elsewhere. */
export function shownBy({ nodes }: World): object[] {
  try {
    return withoutMachine(() => nodes.flatMap(({ acting }) => (acting === undefined ? [] : [acting.show()])));
  } catch {
    return [];
  }
}

/** Like `shownBy`, but by node name, and for use during the run. */
export function shownByName({ nodes }: World): Map<string, { readonly [field: string]: unknown }> {
  try {
    return new Map(nodes.flatMap(({ id, acting }) => (acting === undefined ? [] : [[id, acting.show()] as const])));
  } catch {
    return new Map();
  }
}

/** The running nodes that have replicated state. */
export function replicaNames({ nodes, protocol }: World): string[] {
  if (protocol.replicated === undefined) return [];
  try {
    return withoutMachine(() => nodes.flatMap(({ id, acting }) => (acting?.replicated() === undefined ? [] : id)));
  } catch {
    return [];
  }
}

/**
 * A test of whether a node stores a key, given the result of `heldBy`. It is undefined unless `held` has every member,
 * because a replica that is down may have a key's tombstone.
 */
export function holdsIn(world: World, held: readonly unknown[] | undefined): Ending["holds"] {
  const members = world.nodes.filter(({ isThere }) => isThere);
  if (world.protocol.holds === undefined || held?.length !== members.length) return undefined;
  return (node, key) => {
    const { protocol, state } = members[node]!.acting!;
    try {
      return withoutMachine(() => protocol.holds?.(state, key) !== false);
    } catch {
      return true;
    }
  };
}

/** Whether the node's `replicated` shows the element: in a record by key, or as its only set. */
export function replicaHasElement(world: World, node: number, key: string, element: unknown): boolean {
  try {
    const held = plain(withoutMachine(() => world.node(node).acting?.replicated()));
    return hasElement(Array.isArray(held) ? held : Object(held)[key], element);
  } catch {
    return false; // The exception is reported as a violation when the replicas are compared.
  }
}
