// Replication in KurrentDB (EventStoreDB). An election picks the most advanced log of a majority for a new epoch. The
// leader appends a request to its log, and the request manager completes it when the replicated position passes it.
// Writes are idempotent by their event id. As simplifications, the epoch decides which node leads and that node copies
// the best log, a follower truncates without going offline, and reads go through the log.
//
// https://github.com/kurrent-io/KurrentDB/issues/3472
// https://github.com/kurrent-io/KurrentDB/pull/3500
import { defineProtocol, ms, type Ctx, type NodeId, type Request, type Value } from "splitbrain";

const FIXED = false;

const HEARTBEAT = ms(200);
const LEADER_TIMEOUT = [ms(700), ms(1_000)] as const;
const COMMIT_TIMEOUT = ms(2_000);

interface Entry {
  id: number;
  key: string;
  isWrite: boolean;
  value: Value;
}
interface Candidate {
  logEpoch: number;
  log: Entry[];
}
interface State {
  role: "follower" | "leader";
  term: number;
  /** The log is a prefix of the log of the leader of `logEpoch`. */
  logEpoch: number;
  log: Entry[];
  candidates: Record<NodeId, Candidate>;
  acked: Record<NodeId, number>;
  /** The request manager: by event id, the requests that wait for the replicated position. */
  pending: Record<string, { request: Request; position: number; result: Value }>;
}
type Message =
  | { type: "ViewChange"; term: number }
  | { type: "PrepareOk"; term: number; candidate: Candidate }
  | { type: "Replicate"; term: number; offset: number; entries: Entry[]; replicated: number }
  | { type: "Ack"; term: number; position: number };
type Timer = "election" | "heartbeat" | "expire";
type Context = Ctx<Message, Timer>;

const leaderOf = (term: number, ctx: Context) => ctx.nodes[term % ctx.nodes.length]!;
const majority = (ctx: Context) => Math.floor(ctx.nodes.length / 2) + 1;

function enterEpoch(state: State, term: number, ctx: Context): void {
  if (term <= state.term) return;
  Object.assign(state, { role: "follower", term, candidates: {}, acked: {} });
  if (FIXED) state.pending = {};
  ctx.persist();
  ctx.setTimer("election", LEADER_TIMEOUT);
  const candidate = { logEpoch: state.logEpoch, log: [...state.log] };
  if (leaderOf(term, ctx) === ctx.self) state.candidates[ctx.self] = candidate;
  else ctx.send(leaderOf(term, ctx), { type: "PrepareOk", term, candidate });
}

function replicatedPosition(state: State, ctx: Context): number {
  const positions = [state.log.length, ...ctx.peers.map((peer) => state.acked[peer] ?? 0)];
  return positions.sort((a, b) => b - a)[majority(ctx) - 1]!;
}

function sendLog(state: State, peer: NodeId, offset: number, ctx: Context): void {
  const replicated = replicatedPosition(state, ctx);
  ctx.send(peer, { type: "Replicate", term: state.term, offset, entries: state.log.slice(offset), replicated });
}

function heartbeat(state: State, ctx: Context): void {
  if (state.role !== "leader") return;
  for (const peer of ctx.peers) sendLog(state, peer, state.acked[peer] ?? 0, ctx);
  ctx.setTimer("heartbeat", HEARTBEAT);
}

function completeUpTo(state: State, replicated: number, ctx: Context): void {
  for (const [id, { request, position, result }] of Object.entries(state.pending)) {
    if (position > replicated) continue;
    delete state.pending[id];
    ctx.cancelTimer("expire", id);
    ctx.reply(request, { type: "ok", value: result });
  }
}

function onClient(state: State, request: Request, ctx: Context): void {
  if (state.role !== "leader") return ctx.reply(request, { type: "redirect" });
  const { operation: id, key, value } = request;
  let position = state.log.findIndex((entry) => entry.id === id) + 1;
  if (position === 0) {
    state.log = [...state.log, { id, key, isWrite: request.f === "write", value }];
    position = state.log.length;
    ctx.persist();
    for (const peer of ctx.peers) sendLog(state, peer, position - 1, ctx);
  }
  const lastWrite = state.log.findLast((entry, index) => index < position && entry.isWrite && entry.key === key);
  state.pending[id] = { request, position, result: lastWrite?.value ?? null };
  ctx.setTimer("expire", COMMIT_TIMEOUT, String(id));
}

export default defineProtocol<State, Message, Timer>({
  name: "kurrent-request-manager",
  model: "kv",
  boot: () => ({ role: "follower", term: 0, logEpoch: 0, log: [], candidates: {}, acked: {}, pending: {} }),
  durable: ["term", "logEpoch", "log"],
  onStart: (_, ctx) => ctx.setTimer("election", LEADER_TIMEOUT),
  onRequest: { read: onClient, write: onClient },
  onTimer: {
    election(state, ctx) {
      if (state.role === "leader") return;
      enterEpoch(state, state.term + 1, ctx);
      for (const peer of ctx.peers) ctx.send(peer, { type: "ViewChange", term: state.term });
    },
    heartbeat,
    expire: (state, _, id) => {
      delete state.pending[id];
    },
  },
  onMessage: {
    ViewChange: (state, { term }, _, ctx) => enterEpoch(state, term, ctx),
    PrepareOk(state, { term, candidate }, from, ctx) {
      enterEpoch(state, term, ctx);
      if (term !== state.term || state.logEpoch === term) return; // A node leads an epoch only once.
      state.candidates[from] = candidate;
      const candidates = Object.values(state.candidates);
      if (candidates.length < majority(ctx)) return;
      const best = candidates.sort((a, b) => b.logEpoch - a.logEpoch || b.log.length - a.log.length)[0]!;
      Object.assign(state, { role: "leader", logEpoch: term, log: [...best.log], candidates: {} });
      ctx.persist();
      ctx.emit("election.won", { term });
      heartbeat(state, ctx);
    },
    Replicate(state, { term, offset, entries, replicated }, from, ctx) {
      if (term < state.term) return ctx.send(from, { type: "ViewChange", term: state.term });
      enterEpoch(state, term, ctx);
      ctx.setTimer("election", LEADER_TIMEOUT);
      completeUpTo(state, replicated, ctx);
      const kept = state.logEpoch === term ? state.log : [];
      if (offset > kept.length) return;
      state.log = [...kept, ...entries.slice(kept.length - offset)];
      state.logEpoch = term;
      ctx.persist();
      ctx.send(from, { type: "Ack", term, position: state.log.length });
    },
    Ack(state, { term, position }, from, ctx) {
      if (state.role !== "leader" || term !== state.term) return;
      state.acked[from] = Math.max(state.acked[from] ?? 0, position);
      completeUpTo(state, replicatedPosition(state, ctx), ctx);
    },
  },
  promises: { linearizable: true },
  swarm: { nodes: [3, 3, 5], without: ["diskLoss"], asynchronous: true },
});
