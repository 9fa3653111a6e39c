// After yugabyte/yugabyte-db#32875.
// A follower acknowledges a heartbeat without waiting for its WAL.
// A tablet that is replicated with Raft, after YugabyteDB's DocDB.
import {
  defineProtocol,
  Log,
  ms,
  withMajority,
  type Ctx,
  type NodeId,
  type Reply,
  type Request,
  type Value,
} from "splitbrain";

const FIXED = false;

const HEARTBEAT = ms(500);
const ELECTION_TIMEOUT: [number, number] = [ms(1500), ms(3000)];
const MAX_BATCH = 256;

type Command = Pick<Request, "f" | "key" | "value" | "client" | "sequence" | "firstOpen">;
interface Session {
  firstOpen: number;
  replies: Record<number, Reply>;
}
interface Store {
  values: Record<string, Value>;
  sessions: Record<string, Session>;
}
const EMPTY: Store = { values: {}, sessions: {} };

const idOf = ({ client, sequence }: Command) => `${client}/${sequence}`;

function commandOf({ f, key, value, client, sequence, firstOpen }: Request): Command {
  return { f, key, value: value ?? null, client, sequence, firstOpen };
}

/** Applies a command at most once. There is no reply if its client has moved on. */
function execute(store: Store, command: Command): { store: Store; reply: Reply | null } {
  const session = store.sessions[command.client] ?? { firstOpen: 1, replies: {} };
  const firstOpen = Math.max(session.firstOpen, command.firstOpen);
  if (command.sequence < firstOpen) return { store, reply: null };
  const earlier = session.replies[command.sequence];
  if (earlier) return { store, reply: earlier };

  const values = { ...store.values };
  if (command.f === "write") values[command.key] = command.value;
  const reply: Reply = { type: "ok", value: values[command.key] ?? null };
  const open = Object.entries(session.replies).filter(([sequence]) => Number(sequence) >= firstOpen);
  const replies = { ...Object.fromEntries(open), [command.sequence]: reply };
  return { store: { values, sessions: { ...store.sessions, [command.client]: { firstOpen, replies } } }, reply };
}

interface Entry {
  term: number;
  command: Command | null;
}
interface Member {
  nextIndex: number;
  matchIndex: number;
  inFlight: number | null;
}
interface State {
  role: "follower" | "candidate" | "leader";
  term: number;
  votedFor: NodeId | null;
  leader: NodeId | null;
  votes: NodeId[];
  log: Log<Entry>;
  commitIndex: number;
  store: Store;
  members: Record<NodeId, Member>;
  waiting: Record<string, Request>;
  calls: number;
  walBatch: number;
  callbacks: { batch: number; to: NodeId; response: Of<"UpdateResponse"> }[];
}
type Message =
  | { type: "VoteRequest"; term: number; lastIndex: number; lastTerm: number }
  | { type: "VoteResponse"; term: number; granted: boolean }
  | {
      type: "UpdateConsensus";
      term: number;
      call: number;
      prevIndex: number;
      prevTerm: number;
      ops: Entry[];
      committed: number;
    }
  | { type: "UpdateResponse"; term: number; call: number; ok: boolean; lastReceived: number };
type Of<T> = Extract<Message, { type: T }>;
type Timer = "election" | "heartbeat";
type Context = Ctx<Message, Timer>;

const lastIndex = (state: State) => state.log.length;
const termAt = (state: State, index: number) => state.log.at(index - 1)?.term ?? 0;
const isMajority = (count: number, ctx: Context) => count > ctx.nodes.length / 2;

function observeTerm(state: State, term: number, ctx: Context): void {
  if (term <= state.term) return;
  if (state.role === "leader") ctx.setTimer("election", ELECTION_TIMEOUT);
  state.term = term;
  state.votedFor = null;
  state.role = "follower";
  state.leader = null;
  state.waiting = {};
  ctx.cancelTimer("heartbeat");
  ctx.persist();
}

function followLeader(state: State, leader: NodeId, ctx: Context): void {
  state.role = "follower";
  state.leader = leader;
  ctx.setTimer("election", ELECTION_TIMEOUT);
}

function startElection(state: State, ctx: Context): void {
  state.term += 1;
  state.role = "candidate";
  state.leader = null;
  state.votedFor = ctx.self;
  state.votes = [ctx.self];
  ctx.persist();
  ctx.setTimer("election", ELECTION_TIMEOUT);
  const last = lastIndex(state);
  for (const peer of ctx.peers) {
    ctx.send(peer, { type: "VoteRequest", term: state.term, lastIndex: last, lastTerm: termAt(state, last) });
  }
}

function onVoteRequest(state: State, message: Of<"VoteRequest">, from: NodeId, ctx: Context): void {
  observeTerm(state, message.term, ctx);
  const ownTerm = termAt(state, lastIndex(state));
  const upToDate =
    message.lastTerm > ownTerm || (message.lastTerm === ownTerm && message.lastIndex >= lastIndex(state));
  const granted = message.term === state.term && upToDate && (state.votedFor ?? from) === from;
  if (granted) {
    state.votedFor = from;
    ctx.persist();
    ctx.setTimer("election", ELECTION_TIMEOUT);
  }
  ctx.send(from, { type: "VoteResponse", term: state.term, granted });
}

function onVoteResponse(state: State, message: Of<"VoteResponse">, from: NodeId, ctx: Context): void {
  observeTerm(state, message.term, ctx);
  if (state.role !== "candidate" || message.term !== state.term || !message.granted) return;
  if (!state.votes.includes(from)) state.votes.push(from);
  if (!isMajority(state.votes.length, ctx)) return;
  state.role = "leader";
  state.leader = ctx.self;
  ctx.cancelTimer("election");
  ctx.emit("election.won", { term: state.term });
  becomeLeader(state, ctx);
}

function serve(state: State, request: Request, ctx: Context): void {
  if (state.role !== "leader") return ctx.reply(request, { type: "redirect", to: state.leader ?? undefined });
  state.waiting[idOf(request)] = request;
  propose(state, commandOf(request), ctx);
}

function advanceCommit(state: State, ctx: Context): void {
  const matches = [lastIndex(state), ...ctx.peers.map((peer) => state.members[peer]!.matchIndex)].sort((a, b) => b - a);
  const index = matches[Math.floor(ctx.nodes.length / 2)]!;
  if (index > state.commitIndex && termAt(state, index) === state.term) commit(state, index, ctx);
}

function applyEntry(state: State, { command }: Entry, ctx: Context): void {
  if (!command) return;
  const { store, reply } = execute(state.store, command);
  state.store = store;
  const request = state.waiting[idOf(command)];
  if (request && reply) ctx.reply(request, reply);
  delete state.waiting[idOf(command)];
}

function commit(state: State, index: number, ctx: Context): void {
  while (state.commitIndex < index) {
    applyEntry(state, state.log.at(state.commitIndex)!, ctx);
    state.commitIndex += 1;
  }
}

function becomeLeader(state: State, ctx: Context): void {
  for (const peer of ctx.peers) {
    state.members[peer] = { nextIndex: lastIndex(state) + 1, matchIndex: 0, inFlight: null };
  }
  propose(state, null, ctx);
  ctx.setTimer("heartbeat", HEARTBEAT);
}

function propose(state: State, command: Command | null, ctx: Context): void {
  state.log = state.log.append({ term: state.term, command });
  ctx.persist();
  for (const peer of ctx.peers) {
    if (state.members[peer]!.inFlight === null) sendUpdate(state, peer, ctx);
  }
}

function sendUpdate(state: State, peer: NodeId, ctx: Context): void {
  const member = state.members[peer]!;
  const prevIndex = member.nextIndex - 1;
  const ops = state.log.slice(prevIndex, Math.min(lastIndex(state), prevIndex + MAX_BATCH));
  const call = ++state.calls;
  state.members[peer] = { ...member, inFlight: call };
  const prevTerm = termAt(state, prevIndex);
  ctx.send(peer, {
    type: "UpdateConsensus",
    term: state.term,
    call,
    prevIndex,
    prevTerm,
    ops,
    committed: state.commitIndex,
  });
}

function onUpdateConsensus(state: State, message: Of<"UpdateConsensus">, from: NodeId, ctx: Context): void {
  observeTerm(state, message.term, ctx);
  const { call, prevIndex, ops } = message;
  const refuse = (lastReceived: number) =>
    ctx.send(from, { type: "UpdateResponse", term: state.term, call, ok: false, lastReceived });
  if (message.term < state.term) return refuse(lastIndex(state));
  followLeader(state, from, ctx);
  if (prevIndex > lastIndex(state)) return refuse(lastIndex(state));
  if (termAt(state, prevIndex) !== message.prevTerm) return refuse(Math.min(state.commitIndex, prevIndex - 1));

  let known = 0;
  while (known < ops.length && termAt(state, prevIndex + known + 1) === ops[known]!.term) known += 1;
  const fresh = ops.slice(known);
  if (fresh.length > 0) {
    state.log = state.log.truncate(prevIndex + known);
    for (const op of fresh) state.log = state.log.append(op);
    ctx.persist({ background: true });
    ctx.disk.sync(++state.walBatch);
  }

  const lastReceived = prevIndex + ops.length;
  commit(state, Math.min(message.committed, lastReceived), ctx);
  const response: Of<"UpdateResponse"> = { type: "UpdateResponse", term: state.term, call, ok: true, lastReceived };
  if (FIXED && state.callbacks.length > 0) {
    return void state.callbacks.push({ batch: state.walBatch, to: from, response });
  }
  if (fresh.length > 0) state.callbacks.push({ batch: state.walBatch, to: from, response });
  else ctx.send(from, response);
}

function onUpdateResponse(state: State, message: Of<"UpdateResponse">, from: NodeId, ctx: Context): void {
  observeTerm(state, message.term, ctx);
  if (state.role !== "leader" || message.term !== state.term) return;
  const member = state.members[from]!;
  const isLatest = member.inFlight === message.call;
  const matchIndex = message.ok ? Math.max(member.matchIndex, message.lastReceived) : member.matchIndex;
  const nextIndex = message.ok
    ? Math.max(member.nextIndex, message.lastReceived + 1)
    : Math.min(member.nextIndex, message.lastReceived + 1);
  state.members[from] = { nextIndex, matchIndex, inFlight: isLatest ? null : member.inFlight };
  advanceCommit(state, ctx);
  if (isLatest && nextIndex <= lastIndex(state)) sendUpdate(state, from, ctx);
}

export default defineProtocol<State, Message, Timer>({
  name: "tablet",
  model: "kv",
  promises: { linearizable: true, progress: { within: "15s" }, converged: { within: "15s" } },
  staysLive: withMajority,
  swarm: { nodes: [3, 3, 5] },
  replicated: (state) => state.store.values,
  boot: () => ({
    role: "follower",
    term: 0,
    votedFor: null,
    leader: null,
    votes: [],
    log: Log.of(),
    commitIndex: 0,
    store: EMPTY,
    members: {},
    waiting: {},
    calls: 0,
    walBatch: 0,
    callbacks: [],
  }),
  durable: ["term", "votedFor", "log"],
  onStart: (_, ctx) => ctx.setTimer("election", ELECTION_TIMEOUT),
  onRequest: { read: serve, write: serve },
  onTimer: {
    election: startElection,
    heartbeat(state, ctx) {
      for (const peer of ctx.peers) sendUpdate(state, peer, ctx);
      ctx.setTimer("heartbeat", HEARTBEAT);
    },
  },
  onSynced(state, token, ctx) {
    for (const { batch, to, response } of state.callbacks) {
      if (batch <= Number(token)) ctx.send(to, response);
    }
    state.callbacks = state.callbacks.filter(({ batch }) => batch > Number(token));
  },
  onMessage: {
    VoteRequest: onVoteRequest,
    VoteResponse: onVoteResponse,
    UpdateConsensus: onUpdateConsensus,
    UpdateResponse: onUpdateResponse,
  },
});
