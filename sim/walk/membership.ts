/** Groups the nodes whose replicated state must agree. */
import type { AnyProtocol } from "../protocol.ts";
import { comparedParts } from "../protocol/parts.ts";
import type { Observable } from "../runtime/snapshot.ts";

export type Replica = Pick<Observable, "protocol" | "state" | "replicated">;

/** The protocol's replicas, or those of each of its parts. */
export function replicaGroups(protocol: AnyProtocol, actors: readonly Observable[]): (readonly Replica[])[] {
  const parts = comparedParts(protocol);
  return parts.length === 0 ? [actors] : parts.map(([part]) => actors.flatMap((actor) => actor.part?.(part) ?? []));
}
