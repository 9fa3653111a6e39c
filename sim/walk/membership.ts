/**
 * Observes whether every node is still a member, after commands that may have removed one. A removed node rightly
 * falls behind, so replicas that differ are a failure only if all are members. The protocol does not say which are,
 * so this infers it from the messages late in a run: the caller `add`s each of them, and then calls
 * `areAllMembers`.
 */
import type { AnyProtocol } from "../protocol.ts";
import { comparedParts } from "../protocol/parts.ts";
import type { Observable } from "../runtime/snapshot.ts";

export type Replica = Pick<Observable, "protocol" | "state" | "replicated">;

/** The protocol's replicas, or those of each of its parts. */
export function replicaGroups(protocol: AnyProtocol, actors: readonly Observable[]): (readonly Replica[])[] {
  const parts = comparedParts(protocol);
  return parts.length === 0 ? [actors] : parts.map(([part]) => actors.flatMap((actor) => actor.part?.(part) ?? []));
}

/** The messages between nodes, once the news of a removal has had time to spread. */
export class Contacts {
  readonly #senders = new Set<number>();
  readonly #contacted = new Set<number>();

  /** `isFromTimer`: a timer caused the message, as with a heartbeat, so it is not merely a reply. */
  add(from: number, to: number, isFromTimer: boolean): void {
    this.#senders.add(from);
    if (isFromTimer) this.#contacted.add(to);
  }

  /**
   * A member is a replica that sends messages, and that leads or is contacted by another node's timer. Replies do not
   * count, because a removed node may still send, and get refusals.
   *
   * A demoted voter still answers heartbeats, so the cluster must also accept writes. `acceptsWrites` is undefined
   * without clients. Then nothing shows that a leader has its quorum.
   */
  areAllMembers(protocol: AnyProtocol, actors: readonly Observable[], acceptsWrites?: () => boolean): boolean {
    const takesPart = (actor: Observable, node: number): boolean =>
      this.#senders.has(node) &&
      (actor.show()["role"] === "leader" ? acceptsWrites !== undefined : this.#contacted.has(node));
    const replicas = replicaGroups(protocol, actors).flat();
    return (
      replicas.every((replica) => replica.replicated() !== undefined) &&
      actors.every(takesPart) &&
      (acceptsWrites?.() ?? true)
    );
  }
}
