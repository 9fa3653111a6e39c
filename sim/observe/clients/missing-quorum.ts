/**
 * Explains a waiting operation by a missing quorum, using the protocol's `quorums` hook. Both functions return a
 * sentence, or undefined if quorums do not explain it. Both ignore a hook that throws: `quorums` is written for a
 * leader's state, and the node whose state it gets here may be a follower.
 */
import type { LiveFacts, LiveOperation } from "../../protocol.ts";
import { because } from "../../protocol/live.ts";
import { quorumSize, type Quorum } from "../../protocol/observation/quorums.ts";
import type { World } from "../../world/world.ts";
import { declaredQuorums } from "../cluster/cluster-view.ts";

/** For the node that has the request: "n1 reaches only 1 of 3 nodes, and a majority is 2." */
export function missingQuorumAtNode({ at, client }: LiveOperation, world: World, facts: LiveFacts): string | undefined {
  const { nodes, reachable } = facts;
  // A node that does not lead may still be served through a neighbour.
  const isAtLeader = at !== client && isLeader(world, at);
  const possibleServers = isAtLeader ? [at] : reachable(at, nodes);
  // A twin votes under another node's name.
  const hasTwin = [...world.topology.siblings].some((pair) => pair.every((node) => world.node(node).isRunning));
  if (world.protocol.quorums === undefined || possibleServers.length === 0 || hasTwin) return undefined;

  try {
    for (const quorum of declaredQuorums(world, "", world.endpoint(possibleServers[0]!))) {
      const { voters } = quorum;
      const { needed, noun } = requirementOf(quorum);
      const isReached = [at, ...possibleServers].some((node) => reachable(node, voters).length >= needed);
      if (isReached) continue;

      // In a one-way partition its messages may reach all, and only the replies are missing.
      const receivers = voters.filter((voter) => canSend(world, at, voter));
      if (receivers.length >= needed) continue;

      const reached = reachable(at, voters).length;
      const text = `${at} reaches only ${reached} of ${voters.length} nodes, and a ${noun} is ${needed}.`;
      return because(facts, "tooFewReplicas", text, `The node that has the request reaches no ${noun}.`);
    }
  } catch {
    // See the header.
  }
  return undefined;
}

/** For the whole cluster: too few nodes are running, or no side of a partition has enough. */
export function missingQuorumEverywhere(world: World, facts: LiveFacts): string | undefined {
  const hasTwins = world.topology.siblings.size > 0;
  if (world.protocol.quorums === undefined || hasTwins) return undefined;

  const { nodes, reachable } = facts;
  const running = nodes.filter((node) => isRunning(world, node));
  if (running.length === 0) return because(facts, "tooFewReplicas", "No node is running.");

  const leader = running.find((node) => isLeader(world, node));
  try {
    for (const quorum of declaredQuorums(world, "", world.endpoint(leader ?? running[0]!))) {
      const { voters } = quorum;
      const { needed, noun } = requirementOf(quorum);
      const description = `${noun} (${needed} of ${voters.length} nodes)`;
      const largestSide = Math.max(...running.map((node) => reachable(node, voters).length));

      const runningVoters = voters.filter((node) => running.includes(node));
      if (runningVoters.length < needed) {
        return because(facts, "tooFewReplicas", `Too few nodes are running: a ${description} is needed.`);
      }
      if (largestSide < needed) {
        const text = `No side has a ${description}: the largest has ${largestSide} running.`;
        return because(facts, "tooFewReplicas", text, `No side has a ${description}.`);
      }
    }
  } catch {
    // See the header.
  }
  return undefined;
}

function requirementOf(quorum: Quorum): { needed: number; noun: string } {
  return { needed: quorumSize(quorum), noun: quorum.size === undefined ? "majority" : "quorum" };
}

function canSend(world: World, from: string, to: string): boolean {
  if (from === to) return true;
  return isRunning(world, to) && world.network.canDeliver(world.endpoint(from), world.endpoint(to));
}

const isRunning = (world: World, node: string): boolean => world.node(world.endpoint(node)).isRunning;

const isLeader = (world: World, node: string): boolean => world.node(world.endpoint(node)).standing().role === "leader";
