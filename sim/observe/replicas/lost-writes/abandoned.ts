/** Finds the logs that a failover has left behind. Their nodes must discard what the new leader lacks. */
import type { World } from "../../../world/world.ts";

/** Whether a running node's copy of a log belongs to an earlier epoch than that of a running leader. */
export type IsAbandoned = (node: number, log?: string) => boolean;

/** Call it inside `withoutMachine`. */
export function abandonedIn({ nodes }: World): IsAbandoned {
  try {
    const epochsByNode = nodes.map(({ acting, isByzantine }) =>
      isByzantine ? {} : (acting?.protocol.epochs?.(acting.state) ?? {}),
    );
    const newest = new Map<string, number>();
    for (const [log, { epoch, leads }] of epochsByNode.flatMap((epochs) => Object.entries(epochs))) {
      if (leads) newest.set(log, Math.max(epoch, newest.get(log) ?? epoch));
    }
    return (node, log = "") => (epochsByNode[node]![log]?.epoch ?? Infinity) < (newest.get(log) ?? -Infinity);
  } catch {
    // A variant may inherit the function, and have another state.
    return () => false;
  }
}
