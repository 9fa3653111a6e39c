/**
 * SWIM's failure detector (§3.1). In each period a node probes one member:
 *
 * 1. `onPeriod` sends the target a Ping.
 * 2. If no Ack arrives in time, `onProbeTimeout` sends PingRequest to a few helpers, which ping the target and forward
 *    its Ack. With Lifeguard, a helper that gets no Ack reports that with a Nack.
 * 3. When the next period starts, `finishProbe` suspects the target if there has still been no Ack.
 *
 * In a message, `probe` is the probe's sequence number, `asker` is the node that a helper probes for, and `news` is the
 * membership updates that are piggybacked on it.
 */
import type { NodeId } from "../../../sim/protocol.ts";
import { applyAwarenessDelta } from "./awareness.ts";
import { ownAliveUpdate, queueBroadcast } from "./broadcasts.ts";
import { applyUpdate, applyUpdates } from "./members.ts";
import { uses } from "./options.ts";
import { pushPull } from "./push-pull.ts";
import { FIRST_INCARNATION, isDeadOrForgotten, memberOf } from "./state.ts";
import type { MessageOf, Probe, State, SwimCtx } from "./state.ts";

/** The sequence number of pings to dead members. Probes are numbered from 1. */
const RECONNECT = 0;

/** Nodes that restart or join announce themselves with an incarnation above the one that their peers assume. */
export function start(state: State, ctx: SwimCtx): void {
  const isFounder = state.incarnation === 0 && ctx.nodes.includes(ctx.self);
  state.incarnation = isFounder ? FIRST_INCARNATION : Math.max(state.incarnation, FIRST_INCARNATION) + 1;
  ctx.persist();
  if (ctx.peers.length === 0) return;
  if (!isFounder) {
    queueBroadcast(state, ownAliveUpdate(state, ctx));
    pushPull(state, ctx.pick(ctx.peers), true, ctx);
  }
  ctx.setTimer("period", ctx.options.inStep ? ctx.options.period : [0, ctx.options.period]);
}

export function onPeriod(state: State, ctx: SwimCtx): void {
  if (state.probe !== null) finishProbe(state, state.probe, ctx);

  // With Lifeguard, a node that doubts its own health waits longer.
  const scale = ctx.rules.patience(state, ctx);
  ctx.setTimer("period", ctx.options.period * scale);
  const target = nextTarget(state, ctx);
  state.seqNo += 1;
  state.probe = null;
  if (target !== undefined) {
    const { incarnation } = memberOf(state, target);
    state.probe = Object.freeze({ target, incarnation, isAcked: false, expectedNacks: 0, nacks: 0 });
    ping(state, target, state.seqNo, null, ctx);
    ctx.setTimer("timeout", ctx.options.timeout * scale);
  }

  reconnect(state, ctx);
}

/** Updates this node's view of its own health (awareness, where higher is worse), and accuses a silent target. */
function finishProbe(state: State, probe: Probe, ctx: SwimCtx): void {
  const { target, isAcked, expectedNacks, nacks } = probe;
  if (isAcked) return applyAwarenessDelta(state, -1);

  // Missing nacks mean that the problem is probably at this node, not at the target.
  const missingNacks = Math.max(0, expectedNacks - nacks);
  applyAwarenessDelta(state, expectedNacks === 0 ? 1 : missingNacks);

  const status = ctx.options.suspicion === 0 ? "dead" : "suspect";
  const incarnation = ctx.rules.accusedIncarnation(state, probe);
  applyUpdate(state, { node: target, status, incarnation, by: ctx.self }, ctx);
}

/** A failed probe says nothing about an incarnation that began after the ping was sent. */
export const accusedIncarnation = (_: State, { incarnation }: Probe): number => incarnation;

/** Round-robin (§4.3) probes every member once, in random order. Each new round starts with a push/pull. */
function nextTarget(state: State, ctx: SwimCtx): NodeId | undefined {
  const isLive = (node: NodeId): boolean => !isDeadOrForgotten(memberOf(state, node));
  if (ctx.options.order === "random") {
    const live = otherMembers(state, ctx).filter(isLive);
    return live.length === 0 ? undefined : ctx.pick(live);
  }

  let unprobed = state.unprobed.filter(isLive);
  if (unprobed.length === 0) {
    unprobed = otherMembers(state, ctx).filter(isLive);
    if (unprobed.length === 0) return undefined;
    const isFirstProbe = state.seqNo === 0;
    if (!isFirstProbe) pushPull(state, ctx.pick(unprobed), true, ctx);
  }
  const target = ctx.pick(unprobed);
  state.unprobed = unprobed.filter((node) => node !== target);
  return target;
}

/** The other members, including those that joined later. */
function otherMembers({ members }: State, ctx: SwimCtx): readonly NodeId[] {
  const joined = [...members.keys()].filter((node) => !ctx.nodes.includes(node));
  return joined.length === 0 ? ctx.peers : [...ctx.peers, ...joined];
}

/** After a partition each side lists the other as dead, so the cluster only merges if dead members are contacted. */
function reconnect(state: State, ctx: SwimCtx): void {
  const dead: NodeId[] = [];
  for (const [node, { status }] of state.members) {
    if (status === "dead") dead.push(node);
  }
  if (dead.length > 0) ping(state, ctx.pick(dead), RECONNECT, null, ctx);
}

function ping(state: State, to: NodeId, probe: number, asker: NodeId | null, ctx: SwimCtx): void {
  ctx.send(to, { type: "Ping", probe, asker, news: ctx.rules.choose(state, to, ctx) });
}

export function onPing(state: State, { probe, asker, news }: MessageOf<"Ping">, from: NodeId, ctx: SwimCtx): void {
  applyUpdates(state, news, ctx);
  ctx.send(from, { type: "Ack", probe, asker, news: ctx.rules.choose(state, from, ctx) });
}

/** The direct probe timed out. Only the link may be at fault, so other members probe the target indirectly. */
export function onProbeTimeout(state: State, ctx: SwimCtx): void {
  const { probe } = state;
  if (probe === null || probe.isAcked) return;

  const candidates = otherMembers(state, ctx).filter(
    (node) => node !== probe.target && memberOf(state, node).status === "alive",
  );
  const indirectChecks = Math.min(ctx.options.helpers, candidates.length);
  for (let count = 0; count < indirectChecks; count += 1) {
    const helper = ctx.pick(candidates);
    candidates.splice(candidates.indexOf(helper), 1);
    const news = ctx.rules.choose(state, helper, ctx);
    ctx.send(helper, { type: "PingRequest", probe: state.seqNo, target: probe.target, news });
  }
  state.probe = Object.freeze({ ...probe, expectedNacks: indirectChecks });
}

export function onPingRequest(
  state: State,
  { probe, target, news }: MessageOf<"PingRequest">,
  from: NodeId,
  ctx: SwimCtx,
): void {
  applyUpdates(state, news, ctx);
  ping(state, target, probe, from, ctx);

  const sendsNacks = uses(ctx.options, "probe");
  if (sendsNacks) ctx.setTimer("nack", Math.round(ctx.options.timeout * 0.8), nackKey(from, probe));
}

const nackKey = (asker: NodeId, probe: number): string => `${probe} ${asker}`;

export function onAck(state: State, ack: MessageOf<"Ack">, from: NodeId, ctx: SwimCtx): void {
  applyUpdates(state, ack.news, ctx);
  if (ack.asker !== null) return ctx.rules.forward(state, ack, ctx);

  // The member responds but has not refuted, so this node missed an earlier refutation.
  const isStillListedAsDead = ack.probe === RECONNECT && memberOf(state, from).status === "dead";
  if (isStillListedAsDead) return pushPull(state, from, true, ctx);

  if (state.probe === null || ack.probe !== state.seqNo) return;
  state.probe = Object.freeze({ ...state.probe, isAcked: true });
}

export function forwardAck(_: State, { probe, asker }: MessageOf<"Ack">, ctx: SwimCtx): void {
  ctx.cancelTimer("nack", nackKey(asker as NodeId, probe));
  ctx.send(asker as NodeId, { type: "Ack", probe, asker: null, news: [] });
}

export function onNackTimeout(_: State, ctx: SwimCtx, key: string): void {
  const [probe, asker] = key.split(" ") as [string, NodeId];
  ctx.send(asker, { type: "Nack", probe: Number(probe) });
}

export function onNack(state: State, { probe }: MessageOf<"Nack">): void {
  if (state.probe === null || probe !== state.seqNo) return;
  state.probe = Object.freeze({ ...state.probe, nacks: state.probe.nacks + 1 });
}
