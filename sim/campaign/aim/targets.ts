/** Chooses the node or the message that a move targets. What the present moment concerns is preferred. */
import { messagesInFlight } from "../../world/network/in-flight.ts";
import type { Node } from "../../world/node/node.ts";
import { LONGEST_WAIT_NS } from "./learned.ts";
import type { Walker } from "./walker.ts";

type IsEligible = (node: Node) => boolean;

/** The previous victim, a node of the moment, or a random node of a random kind. It becomes the victim. */
export function pickNode(walker: Walker, isEligible: IsEligible = () => true): string | undefined {
  const { dice, walk, cluster, habits } = walker;
  const founders = walk.world.nodes.slice(0, cluster.nodes.length);
  const eligible = founders.filter(isEligible).map(({ index }) => index);
  if (eligible.length === 0) return undefined;

  const focused = walker.focus.filter((node) => eligible.includes(node));
  const keepsVictim = eligible.includes(walker.victim) && dice.chance(habits.victimShare);
  if (!keepsVictim) {
    const isAimed = focused.length > 0 && dice.chance(habits.focusShare);
    walker.victim = dice.pick(isAimed ? focused : ofRandomKind(walker, eligible));
  }
  return cluster.nodes[walker.victim];
}

/** So the one leader among five nodes is as likely as all of its followers together. */
function ofRandomKind({ walk, dice }: Walker, nodes: readonly number[]): number[] {
  const kinds = nodes.map((node) => walk.signatures.kindOf(node));
  const kind = dice.pick([...new Set(kinds)]);
  return nodes.filter((_, position) => kinds[position] === kind);
}

/** A node, or sometimes a client that runs a program. */
export function pickProcess(walker: Walker, isEligible?: IsEligible): string | undefined {
  const { programs } = walker.cluster;
  return programs.length > 0 && walker.dice.chance(0.3) ? walker.dice.pick(programs) : pickNode(walker, isEligible);
}

/** In the form that `clog` and `dropMessage` take. */
export interface TargetMessage {
  readonly from: string;
  readonly to: string;
  readonly message: string;
}

interface Route {
  readonly from: number;
  readonly to: number;
  readonly name: string;
}

/** Those between nodes and clients, without the operator's commands. */
export function messagesOf({ walk, cluster }: Walker): Route[] {
  const { world } = walk;
  const endpoints = world.nodes.length + cluster.clientNames.length;
  const flights = messagesInFlight(world.pendingEvents()).map(({ flight }) => flight);
  return flights.filter(({ from, to }) => Math.max(from, to) < endpoints);
}

/** A message in flight, preferably one from the moment's node. If there is none, this waits for the next. */
export function pickMessage(walker: Walker): TargetMessage | undefined {
  let messages = messagesOf(walker);
  for (let stepsLeft = 6; messages.length === 0 && stepsLeft > 0; stepsLeft -= 1) {
    walker.runSteps(1, walker.cluster.timescaleNs);
    messages = messagesOf(walker);
  }

  const fromFocus = messages.filter(({ from }) => from === walker.focus[0]);
  return pickRare(walker, fromFocus.length > 0 && walker.dice.chance(0.8) ? fromFocus : messages);
}

/** Waits until a node next sends a message of a rare type, and returns that. Undefined if none does soon. */
export function awaitRareMessage(walker: Walker): TargetMessage | undefined {
  const { dice, learned, walk, habits } = walker;
  const types = [...walk.signatures.sentCounts.keys()];
  if (types.length === 0) return undefined;

  const type = dice.weigh(learned.byRarity(types));
  const countBefore = walk.signatures.sentCounts.get(type);
  walker.stopsAtHandler = () => walk.signatures.sentCounts.get(type) !== countBefore;
  walker.runSteps(habits.patience, LONGEST_WAIT_NS);
  walker.stopsAtHandler = undefined;

  const sent = messagesOf(walker).filter(({ name }) => name === type);
  return pickRare(walker, sent);
}

/** Its receiver becomes the victim. */
function pickRare(walker: Walker, routes: readonly Route[]): TargetMessage | undefined {
  if (routes.length === 0) return undefined;

  const { dice, learned, walk } = walker;
  const message = dice.weigh(learned.byRarity(routes.map(({ name }) => name)));
  const { from, to } = dice.pick(routes.filter(({ name }) => name === message));
  if (to < walker.cluster.nodes.length) walker.victim = to;
  return { from: walk.world.nameOf(from), to: walk.world.nameOf(to), message };
}
