// Neon's WAL consensus of 2021, between proposers (computes) and acceptors (safekeepers).
// Source: https://github.com/neondatabase/neon/issues/294, whose title states the fix.
//
// Bug: an acceptor reports its epoch and flush position in the handshake, before it votes. It can accept more WAL in
// between, so the elected proposer can start from a log that lacks committed records. Fix: report them with the vote.
//
// Simplifications: the first three nodes are acceptors, and the others are proposers. A proposer starts when a client
// connects, and stops when it sees a higher term. Messages carry the whole log in place of positions and recovery, and
// an acceptor changes its epoch when it stores a new proposer's log. The database is a key-value store whose reads
// also go through the log. The reconnect timeout is 1 s.
import { defineProtocol, Log, ms, type Ctx, type NodeId, type Request, type Value } from "splitbrain";

const FIXED = false;

const RECONNECT_TIMEOUT = ms(1_000);
const ACCEPTORS = 3;
const QUORUM = 2;

interface WalRecord {
  operation: string;
  key: string;
  isWrite: boolean;
  value: Value;
}
/** The epoch is the term of the proposer that wrote this log. */
interface Status {
  epoch: number;
  log: Log<WalRecord>;
}
interface State {
  role: "acceptor" | "stopped" | "candidate" | "leader";
  // An acceptor.
  promisedTerm: number;
  accepted: Status;
  // A proposer.
  connection: number;
  /** 0 until a quorum has answered the handshake. */
  term: number;
  greetings: Record<string, { term: number; status: Status }>;
  votes: Record<string, Status>;
  log: Log<WalRecord>;
  flushed: Record<string, number>;
  committed: number;
  waiting: Record<string, Request>;
}
type Message =
  | { type: "Hello"; connection: number }
  | { type: "Greeting"; connection: number; term: number; status: Status }
  | { type: "VoteRequest"; connection: number; term: number }
  | { type: "Vote"; connection: number; status: Status }
  | { type: "Append"; term: number; log: Log<WalRecord> }
  | { type: "Flushed"; term: number; length: number }
  | { type: "Superseded"; term: number };
type Timer = "reconnect";
type Context = Ctx<Message, Timer>;

const acceptorsOf = (ctx: Context): NodeId[] => ctx.nodes.slice(0, ACCEPTORS);

function connect(state: State, ctx: Context): void {
  state.role = "candidate";
  state.connection++;
  state.term = 0;
  state.greetings = {};
  state.votes = {};
  ctx.persist();
  for (const acceptor of acceptorsOf(ctx)) {
    ctx.send(acceptor, { type: "Hello", connection: state.connection });
  }
  ctx.setTimer("reconnect", RECONNECT_TIMEOUT);
}

function stream({ term, log, flushed }: State, ctx: Context): void {
  const lagging = acceptorsOf(ctx).filter((acceptor) => (flushed[acceptor] ?? -1) < log.length);
  for (const acceptor of lagging) {
    ctx.send(acceptor, { type: "Append", term, log });
  }
  if (lagging.length > 0) {
    ctx.setTimer("reconnect", RECONNECT_TIMEOUT);
  }
}

function appendWaiting(state: State, ctx: Context): void {
  const logged = new Set([...state.log].map(({ operation }) => operation));
  for (const [operation, { f, key, value }] of Object.entries(state.waiting)) {
    if (!logged.has(operation)) {
      state.log = state.log.append({ operation, key, isWrite: f === "write", value: value ?? null });
    }
  }
  stream(state, ctx);
  replyToCommitted(state, ctx);
}

function replyToCommitted(state: State, ctx: Context): void {
  const values = new Map<string, Value>();
  for (const { operation, key, isWrite, value } of state.log.slice(0, state.committed)) {
    if (isWrite) {
      values.set(key, value);
    }
    const request = state.waiting[operation];
    if (request === undefined) {
      continue;
    }
    delete state.waiting[operation];
    ctx.reply(request, isWrite ? { type: "ok" } : { type: "ok", value: values.get(key) ?? null });
  }
}

function onOperation(state: State, request: Request, ctx: Context): void {
  if (state.role === "acceptor") {
    return ctx.reply(request, { type: "redirect", to: ctx.pick(ctx.nodes.slice(ACCEPTORS)) });
  }
  state.waiting[`${request.client}/${request.sequence}`] = request;
  if (state.role === "stopped") {
    connect(state, ctx);
  } else if (state.role === "leader") {
    appendWaiting(state, ctx);
  }
}

export default defineProtocol<State, Message, Timer>({
  name: "neon-vote-status",
  model: "kv",
  boot: (ctx) => ({
    role: ctx.nodes.indexOf(ctx.self) < ACCEPTORS ? "acceptor" : "stopped",
    promisedTerm: 0,
    accepted: { epoch: 0, log: Log.of() },
    connection: 0,
    term: 0,
    greetings: {},
    votes: {},
    log: Log.of(),
    flushed: {},
    committed: 0,
    waiting: {},
  }),
  durable: ["promisedTerm", "accepted", "connection"],
  onMessage: {
    Hello(state, { connection }, from, ctx) {
      ctx.send(from, { type: "Greeting", connection, term: state.promisedTerm, status: { ...state.accepted } });
    },
    VoteRequest(state, { connection, term }, from, ctx) {
      if (term <= state.promisedTerm) {
        return;
      }
      state.promisedTerm = term;
      ctx.persist();
      ctx.send(from, { type: "Vote", connection, status: { ...state.accepted } });
    },
    Append(state, { term, log }, from, ctx) {
      if (term < state.promisedTerm) {
        return ctx.send(from, { type: "Superseded", term: state.promisedTerm });
      }
      state.promisedTerm = term;
      if (term > state.accepted.epoch || log.length > state.accepted.log.length) {
        state.accepted = { epoch: term, log };
      }
      ctx.persist();
      ctx.send(from, { type: "Flushed", term, length: state.accepted.log.length });
    },
    Greeting(state, { connection, term, status }, from, ctx) {
      if (state.role !== "candidate" || connection !== state.connection || from in state.greetings) {
        return;
      }
      state.greetings[from] = { term, status };
      const greeted = Object.keys(state.greetings);
      if (greeted.length < QUORUM) {
        return;
      }
      if (greeted.length === QUORUM) {
        state.term = Math.max(...Object.values(state.greetings).map((each) => each.term)) + 1;
      }
      for (const acceptor of greeted.length === QUORUM ? greeted : [from]) {
        ctx.send(acceptor, { type: "VoteRequest", connection, term: state.term });
      }
    },
    Vote(state, { connection, status }, from, ctx) {
      if (state.role !== "candidate" || connection !== state.connection) {
        return;
      }
      state.votes[from] = FIXED ? status : state.greetings[from]!.status;
      if (Object.keys(state.votes).length < QUORUM) {
        return;
      }
      const [donor] = Object.values(state.votes).sort((a, b) => b.epoch - a.epoch || b.log.length - a.log.length);
      state.role = "leader";
      state.log = donor!.log;
      state.flushed = {};
      state.committed = 0;
      ctx.emit("election.won", { term: state.term });
      appendWaiting(state, ctx);
    },
    Flushed(state, { term, length }, from, ctx) {
      if (state.role !== "leader" || term !== state.term) {
        return;
      }
      state.flushed[from] = Math.max(state.flushed[from] ?? 0, length);
      state.committed = Object.values(state.flushed).sort((a, b) => b - a)[QUORUM - 1] ?? 0;
      replyToCommitted(state, ctx);
    },
    Superseded(state, { term }, _, ctx) {
      if (state.role !== "leader" || term <= state.term) {
        return;
      }
      state.role = "stopped";
      state.waiting = {};
      ctx.cancelTimer("reconnect");
    },
  },
  onTimer: { reconnect: (state, ctx) => (state.role === "leader" ? stream(state, ctx) : connect(state, ctx)) },
  onRequest: { read: onOperation, write: onOperation },
  validate: (_, { nodes }) =>
    nodes.length > ACCEPTORS
      ? []
      : [{ option: "nodes", severity: "error", message: "It needs three acceptors and a proposer." }],
  promises: { linearizable: true },
  invariants: [
    {
      name: "committed WAL never changes",
      summary: "All proposers commit the same record at each position.",
      fields: ["committed"],
      begin: () => [] as string[],
      onChange(operations: string[], node, view) {
        const { log, committed } = view.shown(node);
        for (let position = 0; position < committed; position++) {
          const { operation } = log.at(position)!;
          if ((operations[position] ??= operation) === operation) {
            continue;
          }
          return {
            message: `${node} commits ${operation} at ${position}, where ${operations[position]} was committed`,
            nodes: [node],
          };
        }
        return undefined;
      },
    },
  ],
  swarm: { nodes: [4, 5], asynchronous: true },
});
