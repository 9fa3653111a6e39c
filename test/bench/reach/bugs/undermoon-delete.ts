// After doyoubi/undermoon#162.
// A migration's scan restores a key that was deleted at the destination.
// Live migration of a slot range, after Undermoon. n1 owns the range, and the command `migrate` moves it to n2.
import { defineProtocol, ms, withAll, type Ctx, type NodeId, type Reply, type Request, type Value } from "splitbrain";

const FIXED = false;

const SOURCE = "n1";
const DESTINATION = "n2";
const SCAN_INTERVAL = ms(100);
const RESEND = ms(100);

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
  if (command.f === "delete") delete values[command.key];
  const reply: Reply = { type: "ok", value: values[command.key] ?? null };
  const open = Object.entries(session.replies).filter(([sequence]) => Number(sequence) >= firstOpen);
  const replies = { ...Object.fromEntries(open), [command.sequence]: reply };
  return { store: { values, sessions: { ...store.sessions, [command.client]: { firstOpen, replies } } }, reply };
}

interface State {
  phase: "idle" | "switching" | "scanning" | "finishing" | "importing" | "done";
  store: Store;
  sequence: number;
  restoring: string | null;
  dumps: number;
  pulls: Record<string, { id: number; queue: Request[] }>;
}
type Message =
  | { type: "PreSwitch"; sessions: Store["sessions"] }
  | { type: "PreSwitched" }
  | { type: "Restore"; sequence: number; key: string; value: Value }
  | { type: "Restored"; sequence: number }
  | { type: "Dump"; id: number; key: string; f: string }
  | { type: "DumpResult"; id: number; key: string; value: Value }
  | { type: "FinalSwitch" }
  | { type: "FinalSwitched" };
type Timer = "migrate" | "pull";
type Context = Ctx<Message, Timer>;

const has = (state: State, key: string) => key in state.store.values;

function run(state: State, request: Request, ctx: Context): void {
  const { store, reply } = execute(state.store, commandOf(request));
  state.store = store;
  ctx.persist();
  if (reply) ctx.reply(request, reply);
}

function serve(state: State, request: Request, ctx: Context): void {
  const owner = state.phase === "idle" ? SOURCE : DESTINATION;
  if (ctx.self !== owner) return ctx.reply(request, { type: "redirect", to: owner });
  const pull = state.pulls[request.key];
  if (pull) state.pulls[request.key] = { ...pull, queue: [...pull.queue, request] };
  else dispatch(state, request.key, [request], ctx);
}

// The source

function transfer(state: State, key: string, ctx: Context): void {
  if (state.restoring === null) {
    state.restoring = key;
    state.sequence += 1;
    ctx.persist();
  }
  ctx.send(DESTINATION, {
    type: "Restore",
    sequence: state.sequence,
    key: state.restoring,
    value: state.store.values[state.restoring]!,
  });
}

function migrate(state: State, ctx: Context): void {
  if (state.phase === "idle" || state.phase === "done") return;
  if (state.phase === "switching") ctx.send(DESTINATION, { type: "PreSwitch", sessions: state.store.sessions });
  if (state.phase === "scanning") {
    const [key] = Object.keys(state.store.values);
    if (key === undefined) advance(state, "scanning", "finishing", ctx);
    else transfer(state, key, ctx);
  }
  if (state.phase === "finishing") ctx.send(DESTINATION, { type: "FinalSwitch" });
  ctx.setTimer("migrate", SCAN_INTERVAL);
}

function advance(state: State, from: State["phase"], to: State["phase"], ctx: Context): void {
  if (state.phase !== from) return;
  state.phase = to;
  ctx.persist();
}

// The destination

function needsPull(state: State, request: Request): boolean {
  if (state.phase !== "importing") return false;
  if (FIXED && request.f === "delete") return true;
  return !has(state, request.key);
}

function dispatch(state: State, key: string, requests: Request[], ctx: Context): void {
  for (const [index, request] of requests.entries()) {
    if (needsPull(state, request)) {
      state.pulls[key] = { id: ++state.dumps, queue: requests.slice(index) };
      ctx.persist();
      return sendDump(state, key, ctx);
    }
    run(state, request, ctx);
  }
}

function sendDump(state: State, key: string, ctx: Context): void {
  const { id, queue } = state.pulls[key]!;
  ctx.send(SOURCE, { type: "Dump", id, key, f: queue[0]!.f });
  ctx.setTimer("pull", RESEND, key);
}

/** RESTORE, without REPLACE. */
function restore(state: State, key: string, value: Value): void {
  if (!has(state, key)) state.store = { ...state.store, values: { ...state.store.values, [key]: value } };
}

export default defineProtocol<State, Message, Timer>({
  name: "slot-migration",
  model: "kv",
  promises: { linearizable: true, progress: { within: "30s" } },
  staysLive: withAll,
  swarm: { nodes: [2] },
  boot: () => ({ phase: "idle", store: EMPTY, sequence: 0, restoring: null, dumps: 0, pulls: {} }),
  durable: ["phase", "store", "sequence", "restoring", "dumps"],
  onStart(state, ctx) {
    if (ctx.self === SOURCE) migrate(state, ctx);
  },
  commands: { migrate: {} },
  onCommand: {
    migrate(state, request, ctx) {
      if (ctx.self !== SOURCE) return ctx.reply(request, { type: "redirect", to: SOURCE });
      if (state.phase === "idle") {
        advance(state, "idle", "switching", ctx);
        migrate(state, ctx);
      }
      ctx.reply(request, { type: "ok", value: null });
    },
  },
  onRequest: { read: serve, write: serve, delete: serve },
  onTimer: { migrate, pull: (state, ctx, key) => sendDump(state, String(key), ctx) },
  onMessage: {
    PreSwitch(state, { sessions }, from, ctx) {
      if (state.phase === "idle") state.store = { values: {}, sessions };
      advance(state, "idle", "importing", ctx);
      ctx.send(from, { type: "PreSwitched" });
    },
    PreSwitched: (state, _, __, ctx) => advance(state, "switching", "scanning", ctx),
    Restore(state, { sequence, key, value }, from, ctx) {
      if (sequence > state.sequence) {
        state.sequence = sequence;
        restore(state, key, value);
        ctx.persist();
      }
      ctx.send(from, { type: "Restored", sequence });
    },
    Restored(state, { sequence }, _, ctx) {
      if (sequence !== state.sequence || state.restoring === null) return;
      const { [state.restoring]: _moved, ...values } = state.store.values;
      state.store = { ...state.store, values };
      state.restoring = null;
      ctx.persist();
    },
    Dump(state, message, from, ctx) {
      const { id, key } = message;
      if (FIXED && message.f === "delete" && has(state, key)) return transfer(state, key, ctx);
      ctx.send(from, { type: "DumpResult", id, key, value: state.store.values[key] ?? null });
    },
    DumpResult(state, { id, key, value }, _, ctx) {
      const pull = state.pulls[key];
      if (pull?.id !== id) return;
      delete state.pulls[key];
      ctx.cancelTimer("pull", key);
      if (value !== null) restore(state, key, value);
      run(state, pull.queue[0]!, ctx);
      dispatch(state, key, pull.queue.slice(1), ctx);
    },
    FinalSwitch(state, _, from, ctx) {
      advance(state, "importing", "done", ctx);
      ctx.send(from, { type: "FinalSwitched" });
    },
    FinalSwitched: (state, _, __, ctx) => advance(state, "finishing", "done", ctx),
  },
});
