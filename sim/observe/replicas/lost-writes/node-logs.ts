/**
 * The places, besides the replicas' current values, in which `writes.lost` looks for an acknowledged write: the nodes'
 * logs, their unapplied entries, and the hints that they store for other nodes.
 *
 * Each comes from an optional hook of the protocol. Hooks run under `withoutMachine`, which hides the real clock and
 * other sources of nondeterminism. One that throws counts as absent. A node's `acting` is its running protocol and
 * state, and is undefined while it is down.
 */
import type { Logged } from "../../../check/lost.ts";
import { abandonedIn } from "./abandoned.ts";
import type { World } from "../../../world/world.ts";
import { withoutMachine } from "../../../platform/guard.ts";
import type { Copies } from "../../../protocol.ts";

type Node = World["nodes"][number];

/**
 * Each node's log, without the entries that a failover has abandoned. Undefined unless some running node has a replica,
 * and each one can list its whole log.
 */
export function logsOf(world: World): (readonly Logged[])[] | undefined {
  if (world.protocol.logged === undefined) return undefined;
  try {
    return withoutMachine(() => (canTrustRunningNodes(world) ? readLogs(world) : undefined));
  } catch {
    return undefined; // As for `replicated`: the last values still give a lower bound.
  }
}

function canTrustRunningNodes({ nodes, protocol }: World): boolean {
  const running = honestRunningNodes(nodes);
  // Without `replicated`, nothing says which nodes are replicas, so one that is down may have the only copy.
  if (protocol.replicated === undefined) return running.length === nodes.length;
  return !protocol.replicated || running.some((node) => node.replicated() !== undefined);
}

function readLogs(world: World): (readonly Logged[])[] | undefined {
  const isAbandoned = abandonedIn(world);
  const logs = world.nodes.map(({ acting, isByzantine }, node) => {
    if (acting === undefined || isByzantine) return [];
    const entries = acting.protocol.logged?.(acting.state);
    return entries?.filter(({ log }) => !isAbandoned(node, log));
  });
  return logs.every((log) => log !== undefined) ? logs : undefined;
}

/** The writes that running nodes have logged, and not applied yet. */
export function unappliedIn({ nodes }: World): Logged[] {
  const running = honestRunningNodes(nodes);
  try {
    return withoutMachine(() => running.flatMap(({ protocol, state }) => protocol.unappliedWrites?.(state) ?? []));
  } catch {
    return [];
  }
}

/** The writes that running nodes store for other nodes, as in hinted handoff. */
export function hintedIn(world: World): Logged[] {
  try {
    return withoutMachine(() => {
      const places = world.nodes.flatMap((node) => storagePlacesOf(node, world));
      return places.flatMap(hintsIn);
    });
  } catch {
    return [];
  }
}

/** The places in which a node keeps data, by the protocol's `copies`. */
function storagePlacesOf({ acting, index }: Node, world: World): Copies[string][] {
  if (acting === undefined) return [];
  const copies = acting.protocol.copies?.(acting.state, world.simulated(index).storage?.buffer.files);
  return Object.values(copies ?? {});
}

/** A place of hints has either one value for each key (`registers`), or several concurrent ones (`siblings`). */
function hintsIn(place: Copies[string]): Logged[] {
  if (!("isHint" in place) || !place.isHint) return [];
  if ("registers" in place) return Array.from(place.registers, ([key, item]) => ({ key, ...place.versionOf(item) }));

  const hints: Logged[] = [];
  for (const [slot, item] of place.siblings) {
    const { key = slot, values } = place.versionsOf(item);
    for (const { value } of values) hints.push({ key, value });
  }
  return hints;
}

function honestRunningNodes(nodes: readonly Node[]): NonNullable<Node["acting"]>[] {
  return nodes.filter(({ isByzantine }) => !isByzantine).flatMap(({ acting }) => acting ?? []);
}
