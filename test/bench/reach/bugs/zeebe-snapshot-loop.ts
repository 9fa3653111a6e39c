// After camunda/camunda#9820.
// A leader whose log starts right after its snapshot sends that snapshot for ever.
// A partition that is replicated with Raft and snapshots, after Zeebe.
import {
  defineProtocol,
  ms,
  withMajority,
  type Ctx,
  type NodeId,
  type Reply,
  type Request,
  type Value,
} from "splitbrain";

const FIXED = false;

const HEARTBEAT = ms(250);
const ELECTION_TIMEOUT: [number, number] = [ms(2500), ms(5000)];
const MAX_BATCH = 128;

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
interface Snapshot {
  index: number;
  term: number;
  store: Store;
}
interface Member {
  nextIndex: number;
  currentIndex: number; // the entry that the member's log reader is on
  matchIndex: number;
  snapshotIndex: number;
  inFlight: number | null;
}
interface State {
  role: "follower" | "candidate" | "leader";
  term: number;
  votedFor: NodeId | null;
  leader: NodeId | null;
  votes: NodeId[];
  firstIndex: number;
  log: Entry[];
  snapshot: Snapshot;
  commitIndex: number;
  store: Store;
  members: Record<NodeId, Member>;
  waiting: Record<string, Request>;
  calls: number;
}
type Message =
  | { type: "VoteRequest"; term: number; lastIndex: number; lastTerm: number }
  | { type: "VoteResponse"; term: number; granted: boolean }
  | {
      type: "AppendRequest";
      term: number;
      call: number;
      prevIndex: number;
      prevTerm: number;
      entries: Entry[];
      commitIndex: number;
    }
  | { type: "AppendResponse"; term: number; call: number; ok: boolean; index: number }
  | { type: "InstallRequest"; term: number; call: number; snapshot: Snapshot }
  | { type: "InstallResponse"; term: number; call: number; index: number };
type Of<T> = Extract<Message, { type: T }>;
type Timer = "election" | "heartbeat";
interface Options {
  snapshotEvery: number;
  retainedEntries: number;
}
type Context = Ctx<Message, Timer, Options>;

const lastIndex = (state: State) => state.firstIndex + state.log.length - 1;
const entryAt = (state: State, index: number): Entry | undefined => state.log[index - state.firstIndex];
const termAt = (state: State, index: number) =>
  index === state.snapshot.index ? state.snapshot.term : (entryAt(state, index)?.term ?? 0);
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
  while (state.commitIndex < index) applyEntry(state, entryAt(state, ++state.commitIndex)!, ctx);
  if (state.commitIndex - state.snapshot.index < ctx.options.snapshotEvery) return;
  state.snapshot = { index: state.commitIndex, term: termAt(state, state.commitIndex), store: state.store };
  const firstIndex = Math.max(state.firstIndex, state.commitIndex - ctx.options.retainedEntries + 1);
  state.log = state.log.slice(firstIndex - state.firstIndex);
  state.firstIndex = firstIndex;
  ctx.persist();
}

function seek(state: State, member: Member, nextIndex: number): Member {
  return { ...member, nextIndex, currentIndex: entryAt(state, nextIndex - 1) ? nextIndex - 1 : 0 };
}

function becomeLeader(state: State, ctx: Context): void {
  const blank = { nextIndex: 1, currentIndex: 0, matchIndex: 0, snapshotIndex: 0, inFlight: null };
  for (const peer of ctx.peers) state.members[peer] = seek(state, blank, lastIndex(state) + 1);
  propose(state, null, ctx);
  ctx.setTimer("heartbeat", HEARTBEAT);
}

function propose(state: State, command: Command | null, ctx: Context): void {
  state.log.push({ term: state.term, command });
  ctx.persist();
  for (const peer of ctx.peers) {
    if (state.members[peer]!.inFlight === null) replicate(state, peer, ctx);
  }
}

function shouldReplicateSnapshot(state: State, member: Member): boolean {
  if (state.snapshot.index === 0) return false;
  if (FIXED && member.snapshotIndex >= state.snapshot.index) return false;
  return state.firstIndex > member.currentIndex;
}

function replicate(state: State, peer: NodeId, ctx: Context): void {
  const member = state.members[peer]!;
  const call = ++state.calls;
  const { term, snapshot, commitIndex } = state;
  state.members[peer] = { ...member, inFlight: call };
  if (shouldReplicateSnapshot(state, member)) return ctx.send(peer, { type: "InstallRequest", term, call, snapshot });
  const prevIndex = member.nextIndex - 1;
  const start = member.nextIndex - state.firstIndex;
  const entries = state.log.slice(start, start + MAX_BATCH);
  ctx.send(peer, {
    type: "AppendRequest",
    term,
    call,
    prevIndex,
    prevTerm: termAt(state, prevIndex),
    entries,
    commitIndex,
  });
}

function onAppendRequest(state: State, message: Of<"AppendRequest">, from: NodeId, ctx: Context): void {
  observeTerm(state, message.term, ctx);
  const { call, prevIndex, entries } = message;
  const respond = (ok: boolean, index: number) =>
    ctx.send(from, { type: "AppendResponse", term: state.term, call, ok, index });
  if (message.term < state.term) return respond(false, lastIndex(state));
  followLeader(state, from, ctx);
  if (prevIndex > lastIndex(state)) return respond(false, lastIndex(state));
  if (prevIndex > state.commitIndex && termAt(state, prevIndex) !== message.prevTerm) {
    return respond(false, state.commitIndex);
  }

  let changed = false;
  entries.forEach((entry, offset) => {
    const index = prevIndex + offset + 1;
    if (index <= state.commitIndex || termAt(state, index) === entry.term) return;
    state.log.length = index - state.firstIndex;
    state.log.push(entry);
    changed = true;
  });
  if (changed) ctx.persist();
  commit(state, Math.min(message.commitIndex, prevIndex + entries.length), ctx);
  respond(true, prevIndex + entries.length);
}

function onInstallRequest(
  state: State,
  { term, call, snapshot }: Of<"InstallRequest">,
  from: NodeId,
  ctx: Context,
): void {
  observeTerm(state, term, ctx);
  if (term < state.term) return ctx.send(from, { type: "InstallResponse", term: state.term, call, index: 0 });
  followLeader(state, from, ctx);
  if (snapshot.index <= state.commitIndex || termAt(state, snapshot.index) === snapshot.term) {
    commit(state, snapshot.index, ctx);
  } else {
    state.snapshot = snapshot;
    state.store = snapshot.store;
    state.commitIndex = snapshot.index;
    state.firstIndex = snapshot.index + 1;
    state.log = [];
    ctx.persist();
  }
  ctx.send(from, { type: "InstallResponse", term, call, index: snapshot.index });
}

function completeCall(state: State, peer: NodeId, member: Member, call: number, ctx: Context): void {
  const isLatest = member.inFlight === call;
  state.members[peer] = isLatest ? { ...member, inFlight: null } : member;
  advanceCommit(state, ctx);
  if (isLatest && member.nextIndex <= lastIndex(state)) replicate(state, peer, ctx);
}

function onAppendResponse(
  state: State,
  { term, call, ok, index }: Of<"AppendResponse">,
  from: NodeId,
  ctx: Context,
): void {
  observeTerm(state, term, ctx);
  if (state.role !== "leader" || term !== state.term) return;
  const member = state.members[from]!;
  const matchIndex = ok ? Math.max(member.matchIndex, index) : member.matchIndex;
  const nextIndex = Math.max(matchIndex + 1, ok ? member.nextIndex : Math.min(member.nextIndex, index + 1));
  completeCall(state, from, seek(state, { ...member, matchIndex }, nextIndex), call, ctx);
}

function onInstallResponse(
  state: State,
  { term, call, index }: Of<"InstallResponse">,
  from: NodeId,
  ctx: Context,
): void {
  observeTerm(state, term, ctx);
  if (state.role !== "leader" || term !== state.term) return;
  const member = state.members[from]!;
  const matchIndex = Math.max(member.matchIndex, index);
  const snapshotIndex = Math.max(member.snapshotIndex, index);
  completeCall(state, from, seek(state, { ...member, matchIndex, snapshotIndex }, matchIndex + 1), call, ctx);
}

export default defineProtocol<State, Message, Timer, Options>({
  name: "broker-partition",
  model: "kv",
  options: {
    snapshotEvery: { type: "integer", min: 1, default: 100, summary: "The number of entries between two snapshots." },
    retainedEntries: { type: "integer", min: 1, default: 20, summary: "How many entries compaction keeps." },
  },
  promises: { linearizable: true, progress: { within: "20s" }, converged: { within: "20s" } },
  staysLive: withMajority,
  swarm: { nodes: [3, 3, 5] },
  replicated: (state) => state.store.values,
  boot: () => ({
    role: "follower",
    term: 0,
    votedFor: null,
    leader: null,
    votes: [],
    firstIndex: 1,
    log: [],
    snapshot: { index: 0, term: 0, store: EMPTY },
    commitIndex: 0,
    store: EMPTY,
    members: {},
    waiting: {},
    calls: 0,
  }),
  durable: ["term", "votedFor", "firstIndex", "log", "snapshot"],
  onStart(state, ctx) {
    state.store = state.snapshot.store;
    state.commitIndex = state.snapshot.index;
    ctx.setTimer("election", ELECTION_TIMEOUT);
  },
  onRequest: { read: serve, write: serve },
  onTimer: {
    election: startElection,
    heartbeat(state, ctx) {
      for (const peer of ctx.peers) replicate(state, peer, ctx);
      ctx.setTimer("heartbeat", HEARTBEAT);
    },
  },
  onMessage: {
    VoteRequest: onVoteRequest,
    VoteResponse: onVoteResponse,
    AppendRequest: onAppendRequest,
    AppendResponse: onAppendResponse,
    InstallRequest: onInstallRequest,
    InstallResponse: onInstallResponse,
  },
});
