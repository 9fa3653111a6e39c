/**
 * Sentinels ping the servers, agree that the master is down, elect one of themselves, and promote a replica.
 * A Sentinel considers a server down (`silent`) once a ping is unanswered for `down-after-milliseconds`. It starts an
 * election when `quorum` Sentinels agree, and wins with the votes of that many and of a majority. Each votes once per
 * epoch, and then waits twice `failover-timeout` before it starts an attempt itself.
 *
 * `silent[server]` is absent while no ping is unanswered, false while one is, and true once that has timed out. Hello
 * spreads a new configuration to the other Sentinels, Switch to clients, and Primary to a server.
 */
import { ms, seconds, type NodeId, type Request } from "../../../sim/protocol.ts";
import type { Config } from "../state.ts";
import { priorityOf } from "./settings.ts";
import type { Context, Pong, State } from "./state.ts";

// The constants of Sentinel's source.
const PING_PERIOD = seconds(1);
const CRON_PERIOD = ms(100);
/** How long a pong, or another Sentinel's agreement that the master is down, stays valid. */
const VALIDITY = 5 * PING_PERIOD;
const ELECTION_TIMEOUT = seconds(10);
/** The longest random delay that keeps Sentinels from retrying at the same time. */
const MAX_DESYNC = seconds(1);
/** Four hello periods, in which a newer configuration would have arrived. */
const RECONFIGURE_AFTER = seconds(8);

/** With `epoch`, it also requests a vote. */
type IsMasterDown = { readonly master: NodeId; readonly epoch?: number };
type MasterState = {
  readonly master: NodeId;
  readonly isDown: boolean;
  readonly epoch: number;
  readonly votedFor: NodeId | null;
};

// In this model's roles, a Sentinel is a "controller" and a Redis server a "database".
const othersOf = (ctx: Context): NodeId[] => ctx.nodesOf("controller").filter((node) => node !== ctx.self);
const isMasterDown = ({ silent, config }: State): boolean => silent[config.primary!] === true;

export function onSentinelTick(state: State, ctx: Context): void {
  const downAfter = ms(ctx.options["down-after-milliseconds"]);
  ctx.setTimer("tick", Math.max(CRON_PERIOD, Math.min(PING_PERIOD, downAfter)));
  for (const server of ctx.nodesOf("database")) {
    ctx.send(server, { type: "Ping" });
    if (state.silent[server] === undefined) ctx.setTimer("down", downAfter, server);
    state.silent[server] ??= false;
  }

  if (state.config.epoch > 1) announce(state, ctx);
  askOthers(state, ctx);
  if (state.failover?.promoted !== undefined) sendPromotion(state, ctx);
}

function announce({ config, subscribers }: State, ctx: Context): void {
  for (const other of othersOf(ctx)) ctx.send(other, { type: "Hello", config });
  for (const client in subscribers) ctx.send(client, { type: "Switch", ...config });
}

export function onDown(state: State, ctx: Context, server: NodeId): void {
  state.silent[server] = true;
  state.downSince[server] = ctx.now;
  if (server === state.config.primary) askOthers(state, ctx);
}

function askOthers(state: State, ctx: Context): void {
  if (!isMasterDown(state)) return;
  const request = { master: state.config.primary, ...(state.failover && { epoch: state.failover.epoch }) };
  for (const other of othersOf(ctx)) ctx.send(other, { type: "IsMasterDown", ...request });
  ctx.setTimer("cron", [CRON_PERIOD / 2, CRON_PERIOD]);
}

function vote(state: State, epoch: number, candidate: NodeId, ctx: Context): void {
  const wait = 2 * ms(ctx.options["failover-timeout"]);
  Object.assign(state, { currentEpoch: epoch, votedFor: candidate, isBackingOff: true });
  ctx.setTimer("backoff", [wait, wait + MAX_DESYNC]);
  ctx.persist();
}

export function onIsMasterDown(state: State, { master, epoch = 0 }: IsMasterDown, from: NodeId, ctx: Context): void {
  if (master !== state.config.primary) return;
  if (epoch > state.currentEpoch) vote(state, epoch, from, ctx);
  ctx.send(from, {
    type: "MasterState",
    master,
    isDown: isMasterDown(state),
    epoch: state.currentEpoch,
    votedFor: state.votedFor,
  });
}

export function onMasterState(
  state: State,
  { master, isDown, epoch, votedFor }: MasterState,
  from: NodeId,
  ctx: Context,
): void {
  const { failover, config } = state;
  if (master !== config.primary) return;

  if (isDown) state.agreedAt[from] = ctx.now;
  else delete state.agreedAt[from];
  if (failover?.epoch === epoch && votedFor === ctx.self && !failover.votes.includes(from)) {
    state.failover = { ...failover, votes: [...failover.votes, from] };
  }
  if (epoch > state.currentEpoch) Object.assign(state, { currentEpoch: epoch, votedFor: null });
  ctx.setTimer("cron", [CRON_PERIOD / 2, CRON_PERIOD]);
}

/** Promotes a replica if this Sentinel has won its election, or starts an election if enough agree. */
export function onCron(state: State, ctx: Context): void {
  const { quorum } = ctx.options;
  const { failover } = state;
  if (failover !== null) {
    const needed = Math.max(quorum, Math.floor(ctx.nodesOf("controller").length / 2) + 1);
    if (failover.promoted === undefined && failover.votes.length >= needed) promote(state, ctx);
    return;
  }

  const agreeing = 1 + Object.values(state.agreedAt).filter((at) => ctx.now - at <= VALIDITY).length;
  if (!isMasterDown(state) || agreeing < quorum || state.isBackingOff) return;

  vote(state, state.currentEpoch + 1, ctx.self, ctx);
  state.failover = { epoch: state.currentEpoch, votes: [ctx.self] };
  ctx.emit("primary.lost", { epoch: state.currentEpoch });
  ctx.setTimer("abort", Math.min(ELECTION_TIMEOUT, ms(ctx.options["failover-timeout"])));
  askOthers(state, ctx);
}

/** `sentinelSelectSlave`: a replica that responds, has a priority, and lost the master not long before it went down. */
function selectReplica(state: State, ctx: Context): NodeId | undefined {
  const master = state.config.primary!;
  const downFor = isMasterDown(state) ? ctx.now - state.downSince[master]! : 0;
  const maxLinkDown = downFor + 10 * ms(ctx.options["down-after-milliseconds"]);
  const priority = (server: NodeId): number => priorityOf(server, ctx.options);

  const candidates = Object.entries(state.pongs)
    .filter(([server, { at }]) => server !== master && !state.silent[server] && ctx.now - at <= VALIDITY)
    .filter(([server, { linkDownFor = 0 }]) => priority(server) > 0 && linkDownFor <= maxLinkDown);
  candidates.sort(
    ([serverA, a], [serverB, b]) =>
      priority(serverA) - priority(serverB) || b.config.epoch - a.config.epoch || b.offset - a.offset,
  );
  return candidates[0]?.[0];
}

/** SENTINEL FAILOVER needs no agreement, and does not stop the master's writes. */
export function onFailover(state: State, request: Request, ctx: Context): void {
  if (!state.isController) return ctx.reply(request, { type: "redirect", to: ctx.pick(ctx.nodesOf("controller")) });
  // A retry of the command that started the last failover must not start another.
  if (state.forcedFor === request.operation) return ctx.reply(request, { type: "ok" });

  const refuse = (error: string): void => ctx.reply(request, { type: "fail", error });
  if (request.value !== state.config.primary) return refuse(`${request.value as NodeId} is not the master`);
  if (state.failover !== null) return refuse("INPROG: a failover is in progress");
  if (selectReplica(state, ctx) === undefined) return refuse("NOGOODSLAVE: no replica can be promoted");

  vote(state, state.currentEpoch + 1, ctx.self, ctx);
  Object.assign(state, { failover: { epoch: state.currentEpoch, votes: [ctx.self] }, forcedFor: request.operation });
  promote(state, ctx);
  ctx.reply(request, { type: "ok" });
}

function promote(state: State, ctx: Context): void {
  const promoted = selectReplica(state, ctx);
  if (promoted === undefined) {
    ctx.emit("promotion.refused");
    return onAbort(state, ctx);
  }
  state.failover = { ...state.failover!, promoted };
  ctx.setTimer("abort", ms(ctx.options["failover-timeout"]));
  sendPromotion(state, ctx);
}

function sendPromotion({ failover }: State, ctx: Context): void {
  ctx.send(failover!.promoted!, { type: "Primary", config: { epoch: failover!.epoch, primary: failover!.promoted } });
}

export function onAbort(state: State, ctx: Context): void {
  if (state.failover !== null) ctx.emit("failover.aborted", { retryAfter: 2 * ms(ctx.options["failover-timeout"]) });
  state.failover = null;
}

export function onPong(state: State, pong: Pong, server: NodeId, ctx: Context): void {
  // `since` is when the server first reported this epoch, or returned from being down.
  const before = state.pongs[server];
  const since = before?.config.epoch === pong.config.epoch && !state.silent[server] ? before.since : ctx.now;
  state.pongs[server] = { ...pong, at: ctx.now, since };
  delete state.silent[server];
  ctx.cancelTimer("down", server);

  const isMaster = pong.config.primary === server;
  // Neither the server's configuration nor this Sentinel's has changed for RECONFIGURE_AFTER.
  const hasWaited = ctx.now - Math.max(since, state.since) > RECONFIGURE_AFTER;
  if (isMaster && pong.config.epoch > state.config.epoch) {
    // The server was promoted in a newer epoch. The Sentinel that led that failover adopts it at once. If that Sentinel
    // has failed, the others adopt it after the wait. Real Sentinels would start a new failover.
    if (state.failover?.epoch === pong.config.epoch || hasWaited) onHello(state, pong, server, ctx);
  } else if (pong.config.epoch < state.config.epoch && !isMasterDown(state)) {
    // The server has an older configuration. One that acts as a master is reconfigured only after the wait.
    if (!isMaster || hasWaited) ctx.send(server, { type: "Primary", config: state.config });
  }
}

export function onHello(state: State, { config }: { readonly config: Config }, _: NodeId, ctx: Context): void {
  if (config.epoch <= state.config.epoch) return;
  if (config.epoch > state.currentEpoch) Object.assign(state, { currentEpoch: config.epoch, votedFor: null });
  Object.assign(state, { config, since: ctx.now, failover: null, agreedAt: {}, isBackingOff: false });
  ctx.persist();
  announce(state, ctx);
}
