// After apache/flink-cdc#2538.
// A completed checkpoint confirms the current offset, and not its own.
// Change data capture with checkpoints, after Flink CDC. n1 is PostgreSQL, n2 the source task, and n3 the job manager with the sink.
import {
  defineProtocol,
  Log,
  ms,
  withAll,
  type Ctx,
  type NodeId,
  type Reply,
  type Request,
  type Value,
} from "splitbrain";

const FIXED = false;

const DATABASE = "n1";
const SOURCE = "n2";
const SINK = "n3";
const POLL_INTERVAL = ms(500);
const CHECKPOINT_INTERVAL = ms(3000);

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

interface Change {
  key: string;
  value: Value;
}
interface State {
  role: "database" | "source" | "sink";
  store: Store;
  wal: Log<Change>;
  confirmedFlushLsn: number;
  attempt: number;
  running: boolean;
  offset: number;
  emitted: (Change & { lsn: number })[];
  checkpointLsn: number;
  table: Record<string, Value>;
}
type Message =
  | { type: "Poll"; after: number }
  | { type: "Changes"; after: number; upTo: number; changes: (Change & { lsn: number })[] }
  | { type: "FlushLsn"; lsn: number }
  | { type: "Register"; attempt: number }
  | { type: "Restore"; attempt: number; lsn: number }
  | { type: "Checkpoint"; attempt: number; lsn: number; changes: (Change & { lsn: number })[] }
  | { type: "CheckpointComplete"; attempt: number; lsn: number };
type Timer = "poll" | "checkpoint";
type Context = Ctx<Message, Timer>;

function serve(state: State, request: Request, ctx: Context): void {
  if (ctx.self !== DATABASE) return ctx.reply(request, { type: "redirect", to: DATABASE });
  const { store, reply } = execute(state.store, commandOf(request));
  if (request.f === "write" && store !== state.store) {
    state.wal = state.wal.append({ key: request.key, value: request.value });
  }
  state.store = store;
  ctx.persist();
  if (reply) ctx.reply(request, reply);
}

function roleOf(node: string) {
  if (node === DATABASE) return "database";
  return node === SINK ? "sink" : "source";
}

export default defineProtocol<State, Message, Timer>({
  name: "postgres-cdc",
  model: "kv",
  promises: { linearizable: true, progress: { within: "5s" }, converged: { within: "20s" } },
  staysLive: withAll,
  swarm: { nodes: [3] },
  replicated(state) {
    if (state.role === "database") return state.store.values;
    return state.role === "sink" ? state.table : undefined;
  },
  boot: (ctx) => ({
    role: roleOf(ctx.self),
    store: EMPTY,
    wal: Log.of(),
    confirmedFlushLsn: 0,
    attempt: 0,
    running: false,
    offset: 0,
    emitted: [],
    checkpointLsn: 0,
    table: {},
  }),
  durable: ["store", "wal", "confirmedFlushLsn", "attempt", "checkpointLsn", "table"],
  onStart(state, ctx) {
    if (ctx.self !== SOURCE) return;
    state.attempt += 1;
    ctx.persist();
    ctx.setTimer("poll", [ms(1), POLL_INTERVAL]);
    ctx.setTimer("checkpoint", CHECKPOINT_INTERVAL);
  },
  onRequest: { read: serve, write: serve },
  onTimer: {
    poll(state, ctx) {
      if (state.running) ctx.send(DATABASE, { type: "Poll", after: state.offset });
      else ctx.send(SINK, { type: "Register", attempt: state.attempt });
      ctx.setTimer("poll", POLL_INTERVAL);
    },
    checkpoint(state, ctx) {
      if (state.running) {
        ctx.send(SINK, { type: "Checkpoint", attempt: state.attempt, lsn: state.offset, changes: [...state.emitted] });
      }
      ctx.setTimer("checkpoint", CHECKPOINT_INTERVAL);
    },
  },
  onMessage: {
    // PostgreSQL
    Poll(state, { after }, from, ctx) {
      const start = Math.max(after, state.confirmedFlushLsn);
      const changes = state.wal
        .slice(start, state.wal.length)
        .map((change, index) => ({ ...change, lsn: start + index + 1 }));
      ctx.send(from, { type: "Changes", after, upTo: state.wal.length, changes });
    },
    FlushLsn(state, { lsn }, _, ctx) {
      if (lsn <= state.confirmedFlushLsn) return;
      state.confirmedFlushLsn = lsn;
      state.wal = state.wal.compact(lsn);
      ctx.persist();
    },

    // The source task
    Restore(state, { attempt, lsn }) {
      if (attempt !== state.attempt || state.running) return;
      state.running = true;
      state.offset = lsn;
    },
    Changes(state, { after, upTo, changes }) {
      if (!state.running || after > state.offset || upTo <= state.offset) return;
      state.emitted = [...state.emitted, ...changes.filter(({ lsn }) => lsn > state.offset)];
      state.offset = upTo;
    },
    CheckpointComplete(state, { attempt, lsn }, _, ctx) {
      if (attempt !== state.attempt) return;
      state.emitted = state.emitted.filter((change) => change.lsn > lsn);
      ctx.send(DATABASE, { type: "FlushLsn", lsn: FIXED ? lsn : state.offset });
    },

    // The job manager and the sink
    Register(state, { attempt }, from, ctx) {
      if (attempt < state.attempt) return;
      state.attempt = attempt;
      ctx.persist();
      ctx.send(from, { type: "Restore", attempt, lsn: state.checkpointLsn });
    },
    Checkpoint(state, { attempt, lsn, changes }, from, ctx) {
      if (attempt !== state.attempt || lsn < state.checkpointLsn) return;
      for (const change of changes) {
        if (change.lsn > state.checkpointLsn) state.table[change.key] = change.value;
      }
      state.checkpointLsn = lsn;
      ctx.persist();
      ctx.send(from, { type: "CheckpointComplete", attempt, lsn });
    },
  },
});
