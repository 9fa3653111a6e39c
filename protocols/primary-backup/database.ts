/**
 * A database's life cycle: heartbeats, the lease, promotion and demotion. An epoch is one configuration, which names
 * the primary. With `fencing`, the primary renews its lease by reading that configuration from the controllers' Raft
 * group. `inherited` is the length of the log at the last start or promotion.
 */
import { SortedMap } from "../../sim/protocol.ts";
import { measureLag } from "./lag.ts";
import { append, lastEpoch } from "./log.ts";
import { backupsOf, commitAndReply, proposeStandby, sendEntries } from "./primary.ts";
import { resetReplica } from "./replica.ts";
import { isPrimary, type Config, type Context, type State } from "./state.ts";

export function onStart(state: State): void {
  state.inherited = state.log.length;
  state.isRecovering = state.log.length > 0;
}

export function onHeartbeat(state: State, ctx: Context): void {
  const { config, log } = state;
  const proposedStandby = isPrimary(state) ? proposeStandby(state, ctx) : undefined;
  const report = {
    epoch: config.epoch,
    length: log.length,
    lastEpoch: lastEpoch(log),
    ...(proposedStandby !== undefined && { proposedStandby }),
  };
  for (const controller of ctx.nodesOf("controller")) ctx.send(controller, { type: "Alive", report });
  if (!isPrimary(state)) return;
  sendEntries(state, backupsOf(ctx), log.length, log.length, ctx);
  // Before the first write and the first acknowledgement, there is nothing to measure.
  if (log.length > 0 || Object.keys(state.acked).length > 0) measureLag(state, backupsOf(ctx), ctx);
  requestLease(ctx);
}

function requestLease(ctx: Context): void {
  if (ctx.options.fencing) ctx.ask("config", { f: "read", key: "primary" }, { askedAt: ctx.now });
}

/** The lease runs from the request, not the reply: a failover may have started in between. */
export function renewLease(state: State, config: Config | null, askedAt: number, ctx: Context): void {
  if (config !== null) onConfig(state, config, ctx);
  if (!isPrimary(state) || (config?.epoch ?? 1) !== state.config.epoch) return;
  state.leaseUntil = Math.max(state.leaseUntil, askedAt + ctx.rules.lease(ctx.options));
  commitAndReply(state, ctx);
}

export function onConfig(state: State, config: Config, ctx: Context): void {
  if (config.epoch <= state.config.epoch) return;
  const wasPrimary = isPrimary(state);
  Object.assign(state, { config, since: ctx.now, acked: {}, matched: 0, primaryLength: 0, buffered: SortedMap.of() });
  resetReplica(state);
  if (isPrimary(state)) return beginEpoch(state, wasPrimary, ctx);
  if (wasPrimary) demote(state, ctx);
  ctx.persist();
}

/** A node that was already the primary has only changed its synchronous standby, and keeps its lease and its clients. */
function beginEpoch(state: State, wasPrimary: boolean, ctx: Context): void {
  const { epoch, standby = null } = state.config;
  const from = state.log.length;
  for (const entry of ctx.rules.firstEntries(epoch, ctx.now)) append(state, entry);
  ctx.persist();
  if (wasPrimary) {
    ctx.emit("standby.changed", { standby });
  } else {
    state.inherited = state.log.length;
    ctx.emit("primary.promoted", { epoch, primary: ctx.self });
    requestLease(ctx);
  }
  sendEntries(state, backupsOf(ctx), from, state.log.length, ctx);
  commitAndReply(state, ctx);
}

export function demote(state: State, ctx: Context): void {
  for (const { request } of state.waiting) {
    ctx.reply(request, { type: "redirect", to: state.config.primary ?? undefined });
  }
  ctx.cancelTimer("semiSync");
  Object.assign(state, { ackedAt: {}, replicas: {}, committed: 0, waiting: [], leaseUntil: 0, isDegraded: false });
}
