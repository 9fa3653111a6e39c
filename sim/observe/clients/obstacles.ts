/**
 * Says in a sentence why an operation cannot succeed right now, such as "n1 is partitioned from c2." That is its
 * obstacle. `operation.at` is the node that has the request. The first of these that applies is used:
 *
 * 1. That node is down, paused, or partitioned from the client.
 * 2. The protocol's hook `live.obstacle` gives a reason. Without the hook: the node reaches no quorum.
 * 3. TCP is retransmitting the operation's packets.
 * 4. A node's bandwidth is saturated.
 *
 * `because` returns its sentence, and also notes its type and a general wording, by which reports group reasons.
 * This file also calls the protocol's other `live` hooks, which get the same `LiveFacts`.
 */
import { listOf } from "../../explain/value.ts";
import { floorsFor } from "../../metrics/outages/outage.ts";
import { withoutMachine } from "../../platform/guard.ts";
import type { LiveFacts, LiveOperation } from "../../protocol.ts";
import { because, type ReasonSink, type TypedReason } from "../../protocol/live.ts";
import { thrownInWords } from "../../runtime/thrown.ts";
import type { World } from "../../world/world.ts";
import { missingQuorumAtNode, missingQuorumEverywhere } from "./missing-quorum.ts";

/** The obstacle for the live cluster in the viewer, which also shows what a protocol's hook threw. */
export function obstacleOf(operation: LiveOperation, world: World): string | undefined {
  try {
    return obstacleAtNode(operation, world, factsOf(world));
  } catch (error) {
    return `The protocol's live.obstacle threw ${thrownInWords(error)}.`;
  }
}

/**
 * The obstacle for a report. A report knows from the messages whether the request arrived, so an unreachable node is no
 * reason here. It looks for one that would apply at every node.
 */
export function reasonFor(given: LiveOperation, world: World): TypedReason | undefined {
  try {
    const operation = withConsistencyLevel(given, world);
    const isNodeUnreachable = whyRequestIsLost(operation, world) !== undefined;
    const findObstacle = isNodeUnreachable ? obstacleAtEveryNode : obstacleAtNode;

    const reason = typedReason((sink) => {
      const facts = factsOf(world, sink);
      return missingQuorumEverywhere(world, facts) ?? findObstacle(operation, world, facts);
    });
    return reason ?? undefined;
  } catch {
    return undefined;
  }
}

/** Calls a hook that returns a reason, and finds the type that `because` gave to its result. */
export function typedReason(callHook: (sink: ReasonSink) => string | null | undefined): TypedReason | null | undefined {
  const noted: TypedReason[] = [];
  const text = callHook({ note: (reason) => void noted.push(reason) });
  if (text === undefined || text === null) return text;
  return noted.findLast((reason) => reason.text === text) ?? { type: "other", text, general: text };
}

/** Why the cluster has no leader, if the protocol says so. */
export function noLeaderReason(world: World): string | undefined {
  try {
    return withoutMachine(() => world.protocol.live?.noLeader?.(factsOf(world)))?.toString();
  } catch {
    return undefined;
  }
}

/** The data partition that holds a key, if the protocol says so. */
export function partitionOf(key: string, world: World): string | undefined {
  try {
    return world.protocol.live?.partitionOf?.(key, factsOf(world));
  } catch {
    return undefined;
  }
}

/** What a protocol's `live` hooks may ask about the cluster. */
export function factsOf(world: World, sink?: ReasonSink): LiveFacts {
  const nodes = world.present.map((node) => world.nameOf(node));
  return {
    ...sink,
    nodes,
    options: world.topology.options,
    nodesOf: (role) => nodes.filter((node) => world.config.roles?.[world.endpoint(node)] === role),
    state: (node) => world.simulated(world.endpoint(node)).acting?.state,
    reachable: (from, targets) => targets.filter((node) => whyUnreachable(world, from, node) === undefined),
    unreachable(from, node, title) {
      const why = whyUnreachable(world, from, node);
      if (why === undefined) return undefined;
      return because(sink, "unreachable", `${title}, ${node}, ${why}.`, `${title} is unreachable.`);
    },
    list: (names) => listOf(names),
  };
}

function withConsistencyLevel(operation: LiveOperation, world: World): LiveOperation {
  const client = world.clients.find(({ id }) => id === operation.client);
  const level = client?.levels.get(operation.operation ?? -1);
  return level === undefined ? operation : { ...operation, level };
}

function obstacleAtNode(operation: LiveOperation, world: World, facts: LiveFacts): string | undefined {
  const whyLost = whyRequestIsLost(operation, world);
  if (whyLost !== undefined) return `${operation.at} ${whyLost}.`;

  const hasHook = world.protocol.live?.obstacle !== undefined;
  const inProtocol = hasHook ? declaredObstacle(operation, world, facts) : missingQuorumAtNode(operation, world, facts);
  return inProtocol ?? retransmission(operation, world, facts) ?? saturation(operation, world, facts);
}

/** A lost request is not the cause if no other node could have served it. Then this returns the first one's obstacle. */
function obstacleAtEveryNode(operation: LiveOperation, world: World, facts: LiveFacts): string | undefined {
  let first: string | undefined;
  for (const at of facts.reachable(operation.client, facts.nodes)) {
    const obstacle = declaredObstacle({ ...operation, at }, world, facts);
    if (obstacle === undefined) return undefined;
    first ??= obstacle;
  }
  return first;
}

function declaredObstacle(operation: LiveOperation, world: World, facts: LiveFacts): string | undefined {
  return withoutMachine(() => world.protocol.live?.obstacle?.(operation, facts))?.toString();
}

function retransmission({ operation }: LiveOperation, world: World, facts: LiveFacts): string | undefined {
  if (operation === undefined) return undefined;
  const link = world.post.transport?.stalled(operation);
  if (link === undefined) return undefined;

  const text = `TCP is retransmitting lost packets from ${world.nameOf(link.from)} to ${world.nameOf(link.to)}.`;
  return because(facts, "congestion", text, "TCP is retransmitting lost packets.");
}

/** Looks at the node that has the request, and at leaders. */
function saturation({ at }: LiveOperation, world: World, facts: LiveFacts): string | undefined {
  const networkCards = world.post.cards;
  if (networkCards === undefined) return undefined;

  const shortestOutageNs = floorsFor(world.config.workload.timeout).totalNs;
  const saturated = world.nodes.filter(
    (node) => node.isRunning && networkCards.backlogNs(node.index) >= shortestOutageNs,
  );
  const bottleneck = saturated.find((node) => node.index === world.endpoint(at) || node.standing().role === "leader");
  if (bottleneck === undefined) return undefined;
  return because(facts, "congestion", `Messages queue at ${bottleneck.id}, whose bandwidth is saturated.`);
}

/** The operation of a client program is at the client itself, so it cannot be lost on the way. */
function whyRequestIsLost({ client, at }: LiveOperation, world: World): string | undefined {
  return at === client ? undefined : whyUnreachable(world, client, at);
}

/** The end of a sentence about `to`, such as "is down". Undefined if messages pass in both directions. */
function whyUnreachable(world: World, from: string, to: string): string | undefined {
  const { isUp, isRunning, index: target } = world.node(world.endpoint(to));
  if (!isRunning) return isUp ? "is paused" : "is down";

  const source = world.endpoint(from);
  if (from === to) return undefined;
  const isConnected = world.network.canDeliver(source, target) && world.network.canDeliver(target, source);
  return isConnected ? undefined : `is partitioned from ${from}`;
}
