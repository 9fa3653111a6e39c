/**
 * etcd as Patroni's distributed configuration store (DCS). The leader lock is a key in Raft, and changes by
 * compare-and-set (a swap). Leases are timed by etcd's leader, and start again when that changes. When the owner of
 * the lock has no lease, etcd's leader frees the lock. The optime is the primary's last reported WAL position.
 *
 * A database sends its request to one member of etcd (`via`), which forwards it to etcd's leader and relays the reply.
 * `ctx.ask("config", …)` submits an operation to Raft, and its reply arrives in `onAnswer`. In this model's roles, a
 * member of etcd is a "controller". `state.leases` has the databases whose lease is alive.
 */
import { seconds, type Answer, type NodeId } from "../../../sim/protocol.ts";
import type { RaftShown } from "../../raft/index.ts";
import { isPrimary } from "../state.ts";
import { optimeOf } from "./lag.ts";
import {
  firstLock,
  withPrimary,
  type Context,
  type DcsReply,
  type DcsRequest,
  type Lock,
  type State,
} from "./state.ts";

const KEY = "leader";
const raftOf = (ctx: Context): RaftShown => ctx.part<unknown, RaftShown>("config").shown!;

function renew(state: State, member: NodeId, ctx: Context): void {
  state.leases[member] = true;
  ctx.setTimer("lease", seconds(ctx.options.ttl), member);
}

/** Whether this member is etcd's leader. On the first call in a new term, it renews every lease. */
function checkLeadership(state: State, ctx: Context): boolean {
  // A controller that joins later is no member of etcd.
  if (!ctx.nodes.includes(ctx.self)) return false;
  const { role, term } = raftOf(ctx);
  if (role !== "leader") return false;

  if (state.leaseTerm !== term) for (const member of ctx.nodesOf("database")) renew(state, member, ctx);
  state.leaseTerm = term;
  return true;
}

/** The compare-and-set that replaces a lock. The first lock, of version 0, is not stored, so null is expected. */
const swapOf = ([before, after]: readonly [Lock, Lock]) => ({
  f: "cas",
  key: KEY,
  value: [before.version === 0 ? null : before, after],
});

/** On a member of etcd: forwards the request to etcd's leader or, as that leader, updates the lease and asks Raft. */
export function onDcsRequest(state: State, request: DcsRequest, _: NodeId, ctx: Context): void {
  if (!checkLeadership(state, ctx)) {
    const { leader } = raftOf(ctx);
    if (leader !== null && request.via === ctx.self) ctx.send(leader, request);
    return;
  }

  if (request.action === "leave") delete state.leases[request.from];
  else if (request.action !== "connect") renew(state, request.from, ctx);

  if (request.optime !== undefined && request.from === state.config.primary) {
    const report = { type: "Optime", optime: request.optime };
    onOptime(state, report, ctx.self, ctx);
    for (const member of ctx.nodesOf("controller")) if (member !== ctx.self) ctx.send(member, report);
  }

  ctx.ask("config", request.swap ? swapOf(request.swap) : { f: "read", key: KEY }, request);
}

/** The position only advises the standbys, so it bypasses Raft. */
export function onOptime(state: State, { optime }: { readonly optime: number }, _: NodeId, ctx: Context): void {
  if (optime === state.optime) return;
  state.optime = optime;
  ctx.persist({ background: true });
}

export function onDcsTick(state: State, ctx: Context): void {
  checkLeadership(state, ctx);
}

export function onLeaseExpired(state: State, ctx: Context, member: NodeId): void {
  if (raftOf(ctx).term !== state.leaseTerm || !checkLeadership(state, ctx)) return;
  delete state.leases[member];
  ctx.ask("config", { f: "read", key: KEY });
}

/** Handles Raft's reply. `about` is the database's request, or null if etcd acts on an expired lease. */
export function onAnswer(state: State, { question, about, reply }: Answer, ctx: Context): void {
  // After a failed compare-and-set or any other error, read the lock, so that the reply has its current value.
  if (reply.type !== "ok") return ctx.ask("config", { f: "read", key: KEY }, about);

  const stored = question.f === "cas" ? (question.value as Lock[])[1] : reply.value;
  const lock = (stored ?? firstLock(ctx)) as Lock;
  const request: DcsRequest | null = about;
  const { leases, optime } = state;
  const update: DcsReply = { type: "DcsReply", lock, members: Object.keys(leases), ...(optime > 0 && { optime }) };
  if (lock.epoch > state.config.epoch) state.config = { epoch: lock.epoch, primary: lock.primary };

  if (question.f === "cas") {
    if (request === null) ctx.emit("primary.lost", { epoch: lock.epoch });
    for (const member of ctx.nodesOf("database")) ctx.send(member, update);
  }
  if (request !== null) ctx.send(request.via === ctx.self ? request.from : request.via, { ...update, request });

  // The lock's owner has no lease, so free the lock.
  if (lock.primary !== null && checkLeadership(state, ctx) && state.leases[lock.primary] === undefined) {
    ctx.ask("config", swapOf([lock, withPrimary(lock, null)]));
  }
}

/** On a database: sends a request to its current etcd endpoint. `next` is a lock to replace the known one. */
export function askDcs(state: State, action: DcsRequest["action"], ctx: Context, next?: Lock): void {
  const endpoints = ctx.nodesOf("controller");
  const via = endpoints[state.endpoint % endpoints.length]!;
  ctx.send(via, {
    type: "Dcs",
    from: ctx.self,
    via,
    id: state.round,
    action,
    ...(action === "renew" && isPrimary(state) && optimeOf(state, ctx)),
    ...(next && { swap: [state.lock, next] }),
  });
}
