/**
 * The member list and the precedence of updates (§4.2), after aliveNode, suspectNode, deadNode and refute in
 * HashiCorp's memberlist. An update says that a node is alive, suspect or dead, in one of its incarnations. Only the
 * node itself raises its incarnation number, which it does to refute an accusation that it is suspect or dead.
 */
import type { NodeId } from "../../../sim/protocol.ts";
import { applyAwarenessDelta } from "./awareness.ts";
import { ownAliveUpdate, queueBroadcast } from "./broadcasts.ts";
import { FORGOTTEN, memberOf, type Member, type State, type SwimCtx, type Update } from "./state.ts";
import { cancelSuspicion, confirmSuspicion, startSuspicion } from "./suspicion.ts";

/** A higher incarnation wins, and within an incarnation suspect beats alive and dead beats both. */
export function overrides(update: Member, known: Member): boolean {
  if (known.status === "dead" || known.status === "forgotten") {
    return update.status === "alive" && update.incarnation > known.incarnation;
  }
  if (update.incarnation !== known.incarnation) return update.incarnation > known.incarnation;
  return update.status === "dead" || (update.status === "suspect" && known.status === "alive");
}

export function applyUpdates(state: State, updates: readonly Update[], ctx: SwimCtx): void {
  for (const update of updates) applyUpdate(state, update, ctx);
}

export function applyUpdate(state: State, update: Update, ctx: SwimCtx): void {
  const { node, status, incarnation } = update;
  if (node === ctx.self) {
    if (ctx.rules.mustRefute(state, update)) refute(state, update, ctx);
    return;
  }

  const known = memberOf(state, node);
  if (!ctx.rules.overrides(update, known)) return confirmSuspicion(state, update, known, ctx);

  state.members = state.members.set(node, { status, incarnation });
  queueBroadcast(state, update);
  if (status === "suspect") return startSuspicion(state, update, ctx);
  cancelSuspicion(state, node, ctx);
  if (status === "dead") onDeath(node, ctx);
  else if (known.status !== "alive") ctx.emit("member.back", { member: node });
}

function onDeath(node: NodeId, ctx: SwimCtx): void {
  ctx.emit("member.dead", { member: node });
  if (ctx.options.forgetAfter > 0) ctx.setTimer("forget", ctx.options.forgetAfter, node);
}

/**
 * An accusation of an earlier incarnation has been refuted already, and says nothing about this node's health now.
 * Peers know a higher incarnation than the node's own only if it has lost its disk.
 */
export function mustRefute({ incarnation }: State, update: Member): boolean {
  return update.status === "alive" ? update.incarnation > incarnation : update.incarnation >= incarnation;
}

function refute(state: State, update: Update, ctx: SwimCtx): void {
  state.incarnation = ctx.rules.refute(state, update);
  state.refutations += 1;
  ctx.emit("sb_refuted", { member: ctx.self, status: update.status });
  ctx.persist();
  applyAwarenessDelta(state, 1);
  queueBroadcast(state, ownAliveUpdate(state, ctx));
}

export const nextIncarnation = (state: State, update: Member): number =>
  Math.max(state.incarnation, update.incarnation) + 1;

export function onSuspicionTimeout(state: State, ctx: SwimCtx, node: NodeId): void {
  const { status, incarnation } = memberOf(state, node);
  if (status === "suspect") applyUpdate(state, { node, status: "dead", incarnation, by: ctx.self }, ctx);
}

/** memberlist's resetNodes. Each death restarts the timer, so a member that is dead now has been dead throughout. */
export function onForgetTimeout(state: State, ctx: SwimCtx, node: NodeId): void {
  if (memberOf(state, node).status !== "dead") return;
  state.members = state.members.set(node, FORGOTTEN);
  ctx.emit("member.forgotten", { member: node });
}
