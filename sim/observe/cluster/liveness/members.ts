/** Which nodes a protocol's guarantees count as members, whether or not they run. */
import type { Quorum } from "../../../protocol/observation/quorums.ts";
import type { World } from "../../../world/world.ts";
import { declaredQuorums } from "../cluster-view.ts";
import { declaredBy, membersOf } from "../conditions/members.ts";
import { admitsNewcomers } from "../../../scenario/contract/members.ts";

export interface Membership {
  /** Endpoints. */
  readonly members: readonly number[];
  /** Empty if the protocol declares none, or no node runs. */
  readonly quorums: readonly Quorum[];
}

/**
 * The voters, if the protocol has `quorums`. Otherwise the founders, and the newcomers of a protocol that admits them.
 * Only an operator's command removes one of those: a node that merely leaves is a missing member.
 */
export function membershipOf(world: World, hadCommand: boolean): Membership {
  const quorums = currentQuorums(world);
  if (quorums.length > 0) {
    const voters = new Set(quorums.flatMap((quorum) => quorum.voters));
    return { members: world.nodes.flatMap(({ id, index }) => (voters.has(id) ? index : [])), quorums };
  }

  const conditions = hadCommand ? membersOf(world) : [];
  const removed = new Set(conditions.flatMap(({ node, type }) => (type === "left" || type === "replaced" ? node : [])));
  const admitted = admitsNewcomers(world.protocol) ? world.nodes : world.nodes.slice(0, world.topology.founders.length);
  const members = admitted.filter(({ id, hasBeenThere }) => hasBeenThere && !removed.has(id));
  return { members: members.map(({ index }) => index), quorums };
}

/** The nodes that joined a protocol which does not say that it admits them, and that have not become voters. */
export function undeclaredNewcomers(world: World): string[] {
  const { protocol, nodes, topology } = world;
  const newcomers = nodes.slice(topology.founders.length).filter((node) => node.hasBeenThere && !node.isByzantine);
  if (newcomers.length === 0 || admitsNewcomers(protocol)) return [];

  const { members } = membershipOf(world, false);
  return newcomers.flatMap(({ id, index }) => (members.includes(index) ? [] : id));
}

/** The quorums as the running node with the highest term sees them. Among equals, a leader knows best. */
function currentQuorums(world: World): Quorum[] {
  if (world.protocol.quorums === undefined) return [];

  let newest: { index: number; rank: number } | undefined;
  for (const node of world.nodes) {
    if (!node.isRunning) continue;
    const { role, term } = node.standing();
    const rank = 2 * term + Number(role === "leader");
    if (newest === undefined || rank > newest.rank) newest = { index: node.index, rank };
  }
  return declaredBy(world, () => newest && declaredQuorums(world, "", newest.index));
}
