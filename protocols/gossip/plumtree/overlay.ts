/**
 * HyParView: Leitão, Pereira and Rodrigues, “HyParView: A membership protocol for reliable gossip-based broadcast”, DSN
 * 2007. Each node has a small active view of neighbours, and a larger passive view of replacements.
 *
 * - Joining: a new node sends Join to a contact, which starts a random walk (ForwardJoin) at each of its neighbours.
 *   The contact and the end of each walk become the new node's neighbours. `left` is the number of hops that remain.
 * - Repair: a node with room in its active view sends Neighbour to a passive node, which accepts or declines.
 *   `state.asked` is the node whose response is awaited.
 * - Shuffle: a node periodically sends a sample of its views on a random walk, to refresh the passive views.
 *
 * The paper detects failures through TCP; here neighbours exchange heartbeats, called Greeting.
 */
import type { NodeId } from "../../../sim/protocol.ts";
import type { MessageOf, State, TreeCtx } from "./state.ts";
import { addNeighbour, addToPassiveView, removeNeighbour, sample } from "./views.ts";

export function start(_: State, ctx: TreeCtx): void {
  if (ctx.peers.length === 0) return;
  const { joining, period, shuffle, exchange } = ctx.options;
  ctx.setTimer("join", [0, joining]);
  ctx.setTimer("greet", [period, 2 * period]);
  ctx.setTimer("shuffle", [0, shuffle]);
  if (exchange > 0) ctx.setTimer("compare", [0, exchange]);
}

/**
 * Joins through a random node that is listed before this one. A node does so even if it already has a neighbour,
 * because two nodes that know only each other would form a separate cluster.
 */
export function join(_: State, ctx: TreeCtx): void {
  const position = ctx.nodes.indexOf(ctx.self);
  if (position === 0) return;

  const isAddedLater = position < 0;
  const contacts = isAddedLater ? ctx.nodes : ctx.nodes.slice(0, position);
  ctx.send(ctx.pick(contacts), { type: "Join" });
}

/**
 * A node with empty views contacts any peer, because the nodes listed before it may be down permanently, or not exist.
 */
const rejoin = (ctx: TreeCtx): void => ctx.send(ctx.pick(ctx.peers), { type: "Join" });

export function onJoin(state: State, _: MessageOf<"Join">, from: NodeId, ctx: TreeCtx): void {
  const others = state.active.filter((node) => node !== from);
  accept(state, from, ctx);
  for (const node of others) ctx.send(node, { type: "ForwardJoin", node: from, left: ctx.options.walk });
}

function accept(state: State, node: NodeId, ctx: TreeCtx): void {
  addNeighbour(state, node, ctx);
  ctx.rules.welcome(node, ctx);
}

export const welcome = (node: NodeId, ctx: TreeCtx): void => ctx.send(node, { type: "Accept" });

export function onForwardJoin(
  state: State,
  { node, left }: MessageOf<"ForwardJoin">,
  from: NodeId,
  ctx: TreeCtx,
): void {
  if (node === ctx.self) return;

  const nextHops = state.active.filter((neighbour) => neighbour !== from && neighbour !== node);
  const walkEndsHere = left === 0 || nextHops.length === 0;
  if (walkEndsHere) return accept(state, node, ctx);
  if (left === ctx.options.passiveWalk) addToPassiveView(state, [node], ctx);
  ctx.send(ctx.pick(nextHops), { type: "ForwardJoin", node, left: left - 1 });
}

/**
 * A request is urgent if its sender has no neighbours. It is then accepted even by a node whose active view is full.
 */
export function onNeighbour(state: State, { urgent }: MessageOf<"Neighbour">, from: NodeId, ctx: TreeCtx): void {
  const hasRoom = state.active.length < ctx.options.active;
  if (urgent || hasRoom || state.active.includes(from)) accept(state, from, ctx);
  else ctx.send(from, { type: "Decline" });
}

export function onAccept(state: State, _: MessageOf<"Accept">, from: NodeId, ctx: TreeCtx): void {
  state.asked = null;
  addNeighbour(state, from, ctx);
}

export function onDecline(state: State): void {
  state.asked = null;
}

export function onDisconnect(state: State, _: MessageOf<"Disconnect">, from: NodeId, ctx: TreeCtx): void {
  if (!state.active.includes(from)) return;
  removeNeighbour(state, from);
  addToPassiveView(state, [from], ctx);
  fillActiveView(state, ctx);
}

/** Sends heartbeats, and drops failed neighbours. `silence` counts the periods since a neighbour's last heartbeat. */
export function greet(state: State, ctx: TreeCtx): void {
  ctx.setTimer("greet", ctx.options.period);
  for (const node of state.active) {
    state.silence[node] = (state.silence[node] ?? 0) + 1;
    if (ctx.rules.hasFailed(state.silence[node])) removeNeighbour(state, node);
    else ctx.send(node, { type: "Greeting" });
  }

  // A candidate that has not responded within a period is presumed down.
  if (state.asked !== null) state.passive = state.passive.filter((node) => node !== state.asked);
  fillActiveView(state, ctx);
}

export const hasFailed = (silence: number): boolean => silence > 3;

/** A heartbeat from a node that is not a neighbour means that the link is one-way, so it is disconnected. */
export function onGreeting(state: State, _: MessageOf<"Greeting">, from: NodeId, ctx: TreeCtx): void {
  if (state.active.includes(from)) state.silence[from] = 0;
  else ctx.send(from, { type: "Disconnect" });
}

/** If the active view has room, asks a random node of the passive view to become a neighbour. */
function fillActiveView(state: State, ctx: TreeCtx): void {
  state.asked = null;
  if (state.active.length >= ctx.options.active) return;

  const isIsolated = state.active.length === 0;
  if (state.passive.length > 0) {
    state.asked = ctx.pick(state.passive);
    ctx.send(state.asked, { type: "Neighbour", urgent: isIsolated });
  } else if (isIsolated) {
    rejoin(ctx);
  }
}

/** How many nodes of each view a shuffle carries, as in the paper's simulations. */
const SHUFFLE_ACTIVE = 3;
const SHUFFLE_PASSIVE = 4;

export function shuffle(state: State, ctx: TreeCtx): void {
  ctx.setTimer("shuffle", ctx.options.shuffle);
  if (state.active.length === 0) return;
  const nodes = [
    ctx.self,
    ...sample(state.active, SHUFFLE_ACTIVE, ctx),
    ...sample(state.passive, SHUFFLE_PASSIVE, ctx),
  ];
  ctx.send(ctx.pick(state.active), { type: "Shuffle", origin: ctx.self, nodes, left: ctx.options.walk });
}

export function onShuffle(
  state: State,
  { origin, nodes, left }: MessageOf<"Shuffle">,
  from: NodeId,
  ctx: TreeCtx,
): void {
  const nextHops = state.active.filter((neighbour) => neighbour !== from && neighbour !== origin);
  const walkContinues = left > 0 && nextHops.length > 0;
  if (walkContinues) return ctx.send(ctx.pick(nextHops), { type: "Shuffle", origin, nodes, left: left - 1 });

  // The last node of the walk trades as many nodes of its passive view for the sample.
  if (origin !== ctx.self) ctx.send(origin, { type: "ShuffleReply", nodes: sample(state.passive, nodes.length, ctx) });
  addToPassiveView(state, nodes, ctx);
}

export function onShuffleReply(state: State, { nodes }: MessageOf<"ShuffleReply">, _: NodeId, ctx: TreeCtx): void {
  addToPassiveView(state, nodes, ctx);
}
