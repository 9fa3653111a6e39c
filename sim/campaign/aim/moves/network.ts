/** The moves that act on links and messages. A link that has never carried a message is no target. */
import type { FaultStart } from "../actions.ts";
import { awaitRareMessage, pickMessage, pickNode, type TargetMessage } from "../targets.ts";
import type { Walker } from "../walker.ts";

export function isolate(walker: Walker): boolean {
  const node = pickNode(walker, ({ isUp, index }) => isUp && walker.learned.peers.has(index));
  return node !== undefined && walker.begin({ isolate: node }) !== undefined;
}

export function partition(walker: Walker): boolean {
  const { dice, cluster } = walker;
  const minority = dice.some(cluster.nodes, Math.floor(cluster.nodes.length / 2));
  const majority = cluster.nodes.filter((node) => !minority.includes(node));
  return walker.begin({ partition: [minority, majority] }) !== undefined;
}

/** A fault of this kind on one direction of one link, or of all links of a node. */
export const onLinks =
  (kind: "block" | "clog") =>
  (walker: Walker): boolean => {
    const node = pickNode(walker)!;
    const other = pickOtherEnd(walker);
    if (other === undefined) return false;

    const link = walker.dice.chance(0.5) ? { from: node, to: other } : { from: other, to: node };
    return walker.begin({ [kind]: link }) !== undefined;
  };

/** A client, a peer of the victim, or all nodes. */
function pickOtherEnd({ dice, cluster, learned, victim, focus }: Walker): string | undefined {
  const peers = [...(learned.peers.get(victim) ?? [])].filter((peer) => peer < cluster.nodes.length);
  const isClient = cluster.clientNames.length > 0 && (peers.length === 0 || dice.chance(0.15));
  if (isClient) return dice.pick(cluster.clientNames);
  if (peers.length === 0) return undefined;
  if (dice.chance(0.45)) return "all";

  const focused = focus.filter((node) => node !== victim);
  return cluster.nodes[dice.pick(focused.length > 0 ? focused : peers)];
}

/** A late message does harm only if something else has happened in between, so it is held for further moves. */
const latenessOf = ({ dice, habits }: Walker): number => dice.pick(habits.lifetimes) + dice.whole(0, 3);

/** Holds one message, or all of its type: on its link, from all nodes, or to all nodes. */
export function holdMessage(walker: Walker, moves = latenessOf(walker)): FaultStart | undefined {
  const { dice, focus } = walker;
  const message = (dice.chance(focus.length === 0 ? 0.7 : 0.3) && awaitRareMessage(walker)) || pickMessage(walker);
  return message && holdBack(walker, message, moves);
}

export function holdBack(walker: Walker, message: TargetMessage, moves: number): FaultStart | undefined {
  const { dice, cluster } = walker;
  if (!cluster.hasDatagrams) return walker.begin({ clog: { from: message.from, to: message.to } }, moves);

  const wider = dice.pick([{}, {}, {}, { from: "all" }, { to: "all" }]);
  const onlyFirst = dice.chance(0.5) && { count: 1 };
  return walker.begin({ clog: { ...message, ...wider, ...onlyFirst } }, moves);
}

export function copyMessage(walker: Walker): boolean {
  const message = pickMessage(walker);
  if (message === undefined) return false;
  return walker.begin({ clog: { ...message, count: 1, copy: true } }, latenessOf(walker)) !== undefined;
}

export function dropMessage(walker: Walker): boolean {
  const message = pickMessage(walker);
  if (message === undefined) return false;

  const isBroadcast = walker.cluster.nodes.includes(message.to) && walker.dice.chance(0.3);
  return walker.begin({ dropMessage: { ...message, ...(isBroadcast && { to: "all" }) } }) !== undefined;
}
