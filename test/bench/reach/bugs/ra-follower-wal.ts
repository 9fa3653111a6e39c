// Ra, the Raft library of RabbitMQ's quorum queues. A server appends entries to its log in memory, and the write-ahead
// log reports later that they are on disk. A follower's replies, also to heartbeats, carry its last written index, and
// the leader commits what a majority has written. Pre-votes, snapshots and the state machine are not modelled.
//
// https://github.com/rabbitmq/ra/pull/637
import { defineProtocol, Log, ms, type Ctx, type NodeId, type Request, type Value } from "splitbrain";

const FIXED = false;

const HEARTBEAT = ms(100);
const ELECTION = [ms(500), ms(1_000)] as const;

interface Entry {
  term: number;
  value: Value;
}
interface State {
  role: "follower" | "candidate" | "leader";
  term: number;
  votedFor: NodeId | null;
  leader: NodeId | null;
  log: Log<Entry>;
  commit: number;
  lastWritten: number;
  /** Counts truncations, so that a late notification from the WAL confirms no newer entries. */
  generation: number;
  /** How much of the log is known to equal that of this term's leader. */
  verified: number;
  votes: NodeId[];
  next: Record<NodeId, number>;
  match: Record<NodeId, number>;
  waiting: { index: number; request: Request }[];
}
type Message =
  | { type: "RequestVote"; term: number; lastIndex: number; lastTerm: number }
  | { type: "Vote"; term: number }
  | { type: "Append"; term: number; prevIndex: number; prevTerm: number; entries: Entry[]; commit: number }
  | { type: "AppendReply"; term: number; success: boolean; index: number };
type Timer = "election" | "heartbeat";
type Context = Ctx<Message, Timer>;

const termAt = (state: State, index: number) => state.log.at(index - 1)?.term ?? 0;
const isMajority = (count: number, ctx: Context) => 2 * count > ctx.nodes.length;

function adoptTerm(state: State, term: number, ctx: Context): void {
  if (term <= state.term) return;
  Object.assign(state, { role: "follower", term, votedFor: null, leader: null, verified: 0, waiting: [] });
  ctx.persist();
}

function writeLog(state: State, ctx: Context): void {
  ctx.persist({ background: true });
  ctx.disk.sync([state.generation, state.log.length]);
}

function replicate(state: State, ctx: Context): void {
  const { term, commit, log } = state;
  for (const peer of ctx.peers) {
    const prevIndex = state.next[peer] ?? log.length - 1;
    const entries = log.slice(prevIndex, log.length);
    ctx.send(peer, { type: "Append", term, prevIndex, prevTerm: termAt(state, prevIndex), entries, commit });
    state.next[peer] = log.length;
  }
  ctx.setTimer("heartbeat", HEARTBEAT);
}

function propose(state: State, value: Value, ctx: Context): void {
  state.log = state.log.append({ term: state.term, value });
  writeLog(state, ctx);
  replicate(state, ctx);
}

function acknowledge({ leader, term, lastWritten, verified }: State, ctx: Context): void {
  if (leader === null) return;
  ctx.send(leader, { type: "AppendReply", term, success: true, index: Math.min(lastWritten, verified) });
}

function advanceCommit(state: State, ctx: Context): void {
  const written = [state.lastWritten, ...ctx.peers.map((peer) => state.match[peer] ?? 0)].sort((a, b) => b - a);
  const index = written[Math.floor(ctx.nodes.length / 2)]!;
  if (index <= state.commit || termAt(state, index) !== state.term) return;
  state.commit = index;
  for (const write of state.waiting) if (write.index <= index) ctx.reply(write.request, { type: "ok" });
  state.waiting = state.waiting.filter((write) => write.index > index);
}

export default defineProtocol<State, Message, Timer>({
  name: "ra-follower-wal",
  boot: () => ({
    role: "follower",
    term: 0,
    votedFor: null,
    leader: null,
    log: Log.of(),
    commit: 0,
    lastWritten: 0,
    generation: 0,
    verified: 0,
    votes: [],
    next: {},
    match: {},
    waiting: [],
  }),
  durable: ["term", "votedFor", "log"],
  onStart(state, ctx) {
    writeLog(state, ctx);
    ctx.setTimer("election", ELECTION);
  },
  onSynced(state, token, ctx) {
    const [generation, index] = token as [number, number];
    if (generation !== state.generation) return;
    state.lastWritten = Math.max(state.lastWritten, index);
    if (state.role === "leader") advanceCommit(state, ctx);
    else acknowledge(state, ctx);
  },
  onRequest: {
    write(state, request, ctx) {
      if (state.role !== "leader") return ctx.reply(request, { type: "redirect", to: state.leader ?? undefined });
      propose(state, request.value, ctx);
      state.waiting = [...state.waiting, { index: state.log.length, request }];
    },
  },
  onTimer: {
    election(state, ctx) {
      ctx.setTimer("election", ELECTION);
      if (state.role === "leader") return;
      const term = state.term + 1;
      Object.assign(state, { role: "candidate", term, votedFor: ctx.self, leader: null, verified: 0, votes: [] });
      ctx.persist();
      const last = { lastIndex: state.log.length, lastTerm: termAt(state, state.log.length) };
      for (const peer of ctx.peers) ctx.send(peer, { type: "RequestVote", term, ...last });
    },
    heartbeat: (state, ctx) => {
      if (state.role === "leader") replicate(state, ctx);
    },
  },
  onMessage: {
    RequestVote(state, { term, lastIndex, lastTerm }, from, ctx) {
      adoptTerm(state, term, ctx);
      const localTerm = termAt(state, state.log.length);
      const isUpToDate = lastTerm > localTerm || (lastTerm === localTerm && lastIndex >= state.log.length);
      if (term < state.term || !isUpToDate || (state.votedFor ?? from) !== from) return;
      state.votedFor = from;
      ctx.persist();
      ctx.setTimer("election", ELECTION);
      ctx.send(from, { type: "Vote", term });
    },
    Vote(state, { term }, from, ctx) {
      if (state.role !== "candidate" || term !== state.term || state.votes.includes(from)) return;
      state.votes = [...state.votes, from];
      if (!isMajority(state.votes.length + 1, ctx)) return;
      Object.assign(state, { role: "leader", next: {}, match: {} });
      ctx.emit("election.won", { term });
      propose(state, null, ctx);
    },
    Append(state, { term, prevIndex, prevTerm, entries, commit }, from, ctx) {
      adoptTerm(state, term, ctx);
      const rejection = { type: "AppendReply", term: state.term, success: false, index: state.commit } as const;
      if (term < state.term) return ctx.send(from, rejection);
      Object.assign(state, { role: "follower", leader: from });
      ctx.setTimer("election", ELECTION);
      if (termAt(state, prevIndex) !== prevTerm) return ctx.send(from, rejection);

      const firstNew = entries.findIndex((entry, offset) => termAt(state, prevIndex + offset + 1) !== entry.term);
      state.verified = Math.max(state.verified, prevIndex + entries.length);
      state.commit = Math.max(state.commit, Math.min(commit, state.verified));
      if (firstNew < 0) return acknowledge(state, ctx);

      const kept = prevIndex + firstNew;
      if (kept < state.log.length) {
        state.log = state.log.truncate(kept);
        state.generation += 1;
        if (FIXED) state.lastWritten = Math.min(state.lastWritten, kept);
      }
      for (const entry of entries.slice(firstNew)) state.log = state.log.append(entry);
      writeLog(state, ctx);
    },
    AppendReply(state, { term, success, index }, from, ctx) {
      adoptTerm(state, term, ctx);
      if (state.role !== "leader" || term !== state.term) return;
      if (success) state.match[from] = Math.max(state.match[from] ?? 0, index);
      else state.next[from] = Math.min(index, state.log.length);
      advanceCommit(state, ctx);
    },
  },
  invariants: [
    {
      name: "state machine safety",
      summary: "No two servers commit different entries at one index.",
      fields: ["commit"],
      begin: () => new Map<number, number>(),
      onChange(terms, node, view) {
        const state = view.shown(node)!;
        for (let index = (view.before(node)?.commit ?? 0) + 1; index <= state.commit; index++) {
          if (!terms.has(index)) terms.set(index, termAt(state, index));
          if (terms.get(index) === termAt(state, index)) continue;
          return { message: `${node} committed a different entry at index ${index}`, nodes: [node] };
        }
        return undefined;
      },
    },
  ],
  swarm: { nodes: [3, 3, 5], without: ["diskLoss"], asynchronous: true },
});
