/** What the running nodes of a world hold and show. */
import type { World } from "../world/world.ts";
import { withoutMachine } from "../platform/guard.ts";

/** What each running node holds of what must converge; undefined where the protocol does not say, or cannot. */
export function heldBy({ nodes, protocol }: World): unknown[] | undefined {
  if (protocol.replicated === undefined) return undefined;
  try {
    return withoutMachine(() =>
      nodes.map((node): unknown => (node.isByzantine ? undefined : node.acting?.replicated())),
    ).filter((held) => held !== undefined);
  } catch {
    return undefined; // That it throws is a violation, which has been reported.
  }
}

/** What each running node shows; nothing where the protocol cannot say, which has been reported. */
export function shownBy({ nodes }: World): object[] {
  try {
    return withoutMachine(() => nodes.flatMap(({ acting }) => (acting === undefined ? [] : [acting.show()])));
  } catch {
    return [];
  }
}

/** The same by name, during the run. */
export function shownByName({ nodes }: World): Map<string, { readonly [field: string]: unknown }> {
  try {
    return new Map(nodes.flatMap(({ id, acting }) => (acting === undefined ? [] : [[id, acting.show()] as const])));
  } catch {
    return new Map();
  }
}
