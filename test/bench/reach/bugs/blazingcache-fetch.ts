// After diennea/blazingcache#120.
// An invalidation does not affect a fetch that is in flight.
// A coherent near cache, after BlazingCache. n1 is the server, and each other node an application with a local cache.
import { defineProtocol, ms, withAll, type Ctx, type NodeId, type Reply, type Request, type Value } from "splitbrain";

const FIXED = false;

const SERVER = "n1";
const RESEND = ms(200);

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

interface Broadcast {
  id: number;
  remaining: NodeId[];
  puts: { from: NodeId; command: Command }[];
  fetches: Record<NodeId, string>;
}
interface State {
  store: Store;
  holders: Record<string, NodeId[]>;
  counter: number;
  broadcasts: Record<string, Broadcast>;
  incarnation: number;
  cache: Record<string, Value>;
  fetches: Record<string, { id: string; readers: Request[] }>;
  puts: Record<string, Request>;
}
type Message =
  | { type: "Fetch"; key: string; id: string }
  | { type: "FetchResult"; key: string; id: string; value: Value }
  | { type: "Put"; command: Command }
  | { type: "PutResult"; id: string; reply: Reply | null }
  | { type: "Invalidate"; key: string; id: number }
  | { type: "Invalidated"; key: string; id: number };
type Timer = "fetch" | "broadcast";
type Context = Ctx<Message, Timer>;

// The server

function serveFetch(state: State, key: string, id: string, from: NodeId, ctx: Context): void {
  const broadcast = state.broadcasts[key];
  if (broadcast) {
    state.broadcasts[key] = { ...broadcast, fetches: { ...broadcast.fetches, [from]: id } };
    return;
  }
  state.holders[key] = [...new Set([...(state.holders[key] ?? []), from])];
  ctx.persist();
  ctx.send(from, { type: "FetchResult", key, id, value: state.store.values[key] ?? null });
}

function sendInvalidations(state: State, key: string, ctx: Context): void {
  const { id, remaining } = state.broadcasts[key]!;
  for (const node of remaining) ctx.send(node, { type: "Invalidate", key, id });
  ctx.setTimer("broadcast", RESEND, key);
}

function finishBroadcast(state: State, key: string, ctx: Context): void {
  const { remaining, puts, fetches } = state.broadcasts[key]!;
  if (remaining.length > 0) return;
  delete state.broadcasts[key];
  delete state.holders[key];
  ctx.cancelTimer("broadcast", key);
  const results = puts.map(({ from, command }) => {
    const { store, reply } = execute(state.store, command);
    state.store = store;
    return { from, id: idOf(command), reply };
  });
  ctx.persist();
  for (const { from, id, reply } of results) ctx.send(from, { type: "PutResult", id, reply });
  for (const [from, id] of Object.entries(fetches)) serveFetch(state, key, id, from, ctx);
}

// An application

function startFetch(state: State, key: string, readers: Request[], ctx: Context): void {
  state.fetches[key] = { id: `${state.incarnation}.${++state.counter}`, readers };
  sendFetch(state, key, ctx);
}

function sendFetch(state: State, key: string, ctx: Context): void {
  ctx.send(SERVER, { type: "Fetch", key, id: state.fetches[key]!.id });
  ctx.setTimer("fetch", RESEND, key);
}

export default defineProtocol<State, Message, Timer>({
  name: "near-cache",
  model: "kv",
  promises: { linearizable: true, progress: { within: "5s" } },
  staysLive: withAll,
  swarm: { nodes: [3, 4] },
  boot: () => ({
    store: EMPTY,
    holders: {},
    counter: 0,
    broadcasts: {},
    incarnation: 0,
    cache: {},
    fetches: {},
    puts: {},
  }),
  durable: ["store", "holders", "counter", "incarnation"],
  onStart(state, ctx) {
    state.incarnation += 1;
    ctx.persist();
  },
  onRequest: {
    read(state, request, ctx) {
      const { key } = request;
      if (ctx.self === SERVER) return ctx.reply(request, { type: "redirect", to: ctx.pick(ctx.peers) });
      if (key in state.cache) return ctx.reply(request, { type: "ok", value: state.cache[key]! });
      const running = state.fetches[key];
      if (running) state.fetches[key] = { ...running, readers: [...running.readers, request] };
      else startFetch(state, key, [request], ctx);
    },
    write(state, request, ctx) {
      if (ctx.self === SERVER) return ctx.reply(request, { type: "redirect", to: ctx.pick(ctx.peers) });
      state.puts[idOf(request)] = request;
      ctx.send(SERVER, { type: "Put", command: commandOf(request) });
    },
  },
  onTimer: {
    fetch: (state, ctx, key) => sendFetch(state, String(key), ctx),
    broadcast: (state, ctx, key) => sendInvalidations(state, String(key), ctx),
  },
  onMessage: {
    Fetch: (state, { key, id }, from, ctx) => serveFetch(state, key, id, from, ctx),
    Put(state, { command }, from, ctx) {
      const { key } = command;
      const running = state.broadcasts[key];
      if (running) {
        state.broadcasts[key] = { ...running, puts: [...running.puts, { from, command }] };
        return;
      }
      state.broadcasts[key] = {
        id: ++state.counter,
        remaining: state.holders[key] ?? [],
        puts: [{ from, command }],
        fetches: {},
      };
      ctx.persist();
      sendInvalidations(state, key, ctx);
      finishBroadcast(state, key, ctx);
    },
    Invalidated(state, { key, id }, from, ctx) {
      const running = state.broadcasts[key];
      if (running?.id !== id) return;
      state.broadcasts[key] = { ...running, remaining: running.remaining.filter((node) => node !== from) };
      finishBroadcast(state, key, ctx);
    },
    FetchResult(state, { key, id, value }, _, ctx) {
      const running = state.fetches[key];
      if (running?.id !== id) return;
      delete state.fetches[key];
      ctx.cancelTimer("fetch", key);
      state.cache[key] = value;
      for (const reader of running.readers) ctx.reply(reader, { type: "ok", value });
    },
    Invalidate(state, { key, id }, from, ctx) {
      delete state.cache[key];
      if (FIXED && state.fetches[key]) startFetch(state, key, state.fetches[key].readers, ctx);
      ctx.send(from, { type: "Invalidated", key, id });
    },
    PutResult(state, { id, reply }, _, ctx) {
      const request = state.puts[id];
      delete state.puts[id];
      if (request && reply) ctx.reply(request, reply);
    },
  },
});
