/**
 * The election metrics need to know whether a leader can reach a quorum, which no event says. This file gives them a
 * `ClusterView`: which links are open, and which nodes vote.
 *
 * `part` names the inner protocol whose leader is meant, and is "" for the protocol itself.
 */
import type { ClusterView, Leaderships } from "../../metrics/leaderships.ts";
import { optionsOfPart } from "../../protocol/parts/instances.ts";
import { fieldsOf } from "../../protocol/parts.ts";
import type { Quorum } from "../../protocol/observation/quorums.ts";
import { thrownInWords } from "../../runtime/thrown.ts";
import type { World } from "../../world/world.ts";
import { membershipChanges } from "../../scenario/contract/members.ts";

/** `electors`: the nodes that elect a leader, in place of the protocol's quorums. A service's instances are such. */
export function watchLeaders(leaderships: Leaderships, world: World, electors?: readonly string[]): void {
  const indexByName = new Map(world.nodes.map(({ id, index }) => [id, index]));

  /** A twin is a second node with a voter's name. The voter counts once, through the one that the leader reaches. */
  function nodeOfVoter(name: string, leader: number): number {
    const node = indexByName.get(name) ?? -1;
    const twin = world.topology.siblings.get(node);
    if (twin === undefined || !world.node(twin).isRunning) return node;

    const reachesTwin = twin === leader || (view.isOpen(leader, twin) && view.isOpen(twin, leader));
    return reachesTwin ? twin : node;
  }

  const view: ClusterView = {
    isOpen: (from, to) => world.isOpen(from, to),
    quorums(part, leader) {
      try {
        const quorums = electors ? [quorumOfElectors(world, electors, leader)] : declaredQuorums(world, part, leader);
        return quorums.map(({ voters, size }) => ({ voters: voters.map((name) => nodeOfVoter(name, leader)), size }));
      } catch (error) {
        view.problem ??= `the protocol's \`quorums\` failed with ${thrownInWords(error)}`;
        return [];
      }
    },
  };

  leaderships.view = view;
  world.schedules.onChange = () => leaderships.review(world.now);
}

/**
 * Only the electors that the leader has exchanged messages with count. Those that elect their leader through a lock in
 * a database do not need each other.
 */
function quorumOfElectors(world: World, electors: readonly string[], leader: number): Quorum {
  const voters = electors.filter((name) => {
    const node = world.endpoint(name);
    return node === leader || world.network.wasUsed(leader, node);
  });
  return { voters };
}

/** The quorums that a leader needs, by the protocol's `quorums` hook. Without it, that is a majority of the nodes. */
export function declaredQuorums(world: World, part: string, leader: number): readonly Quorum[] {
  const { protocol, topology } = world;
  const { parts = {} } = protocol;
  const isWholeProtocol = part === "";
  const initialNodes = Object.hasOwn(parts, part) ? topology.foundersOf(part) : topology.founders;
  const quorumsOf = (isWholeProtocol ? protocol : parts[part])?.quorums;

  if (quorumsOf === undefined) {
    const mayChangeMembers = membershipChanges(protocol).length > 0 || leader >= topology.founders.length;
    if (isWholeProtocol && mayChangeMembers) return [{ voters: world.present.map((node) => world.nameOf(node)) }];
    return [{ voters: initialNodes }];
  }

  const leaderState = world.node(leader).acting?.show();
  if (leaderState === undefined) return [{ voters: initialNodes }];
  if (isWholeProtocol) return quorumsOf(leaderState, initialNodes, topology.options);
  return quorumsOf(fieldsOf(leaderState, parts, part), initialNodes, optionsOfPart(protocol, topology.options, part));
}
