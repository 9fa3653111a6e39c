// After elastic/elasticsearch#14671.
// With no in-sync copy present, the master promotes a stale one.
// One shard with a primary and replicas, after Elasticsearch. n1 is the master, and the others are data nodes.
import { defineProtocol, ms, withAll, type Ctx, type NodeId, type Reply, type Request, type Value } from "splitbrain";

const FIXED = false;

const MASTER = "n1";
const PING_INTERVAL = ms(1000);
const PING_RETRIES = 3;
const RETRY_INTERVAL = ms(250);
const REPLICA_RETRIES = 8;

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

interface Routing {
  version: number;
  term: number;
  primary: NodeId;
  started: NodeId[];
}
interface State {
  routing: Routing;
  missedPings: Record<NodeId, number>;
  term: number;
  historyTerm: number;
  seqNo: number;
  store: Store;
  early: Record<number, Command>;
  update: { version: number; started: NodeId[] } | null;
  globalCheckpoint: number;
  checkpoints: Record<NodeId, number>;
  retries: Record<NodeId, number>;
  waiting: { request: Request; reply: Reply; seqNo: number }[];
}
type Message =
  | { type: "Ping" }
  | { type: "ClusterState"; routing: Routing }
  | { type: "UpdateShard"; version: number; started: NodeId[] }
  | { type: "Replicate"; term: number; seqNo: number; command: Command }
  | { type: "Recover"; term: number; seqNo: number; store: Store }
  | { type: "Replicated"; term: number; seqNo: number };
type Of<T> = Extract<Message, { type: T }>;
type Timer = "faultDetection" | "ping" | "retry";
type Context = Ctx<Message, Timer>;

const dataNodes = (nodes: readonly NodeId[]) => nodes.filter((node) => node !== MASTER);
const replicas = (ctx: Context) => dataNodes(ctx.peers);
const isPrimary = (state: State, ctx: Context) =>
  state.routing.primary === ctx.self && state.routing.term === state.term;

// The master

function publish(state: State, change: Partial<Routing>, ctx: Context): void {
  state.routing = { ...state.routing, ...change, version: state.routing.version + 1 };
  ctx.persist();
  for (const node of ctx.peers) ctx.send(node, { type: "ClusterState", routing: state.routing });
}

function detectFaults(state: State, ctx: Context): void {
  ctx.setTimer("faultDetection", PING_INTERVAL);
  for (const node of ctx.peers) state.missedPings[node] = (state.missedPings[node] ?? 0) + 1;
  const present = ctx.peers.filter((node) => state.missedPings[node]! <= PING_RETRIES);
  if (!present.includes(state.routing.primary)) allocatePrimary(state, present, ctx);
}

function allocatePrimary(state: State, present: NodeId[], ctx: Context): void {
  const { started, term } = state.routing;
  const primary = present.find((node) => started.includes(node)) ?? present[0];
  if (primary === undefined) return;
  if (FIXED && !started.includes(primary)) return;
  publish(state, { primary, term: term + 1, started: [...new Set([primary, ...started])] }, ctx);
  ctx.emit("primary.promoted", { term: term + 1 });
}

function onPing(state: State, _: Of<"Ping">, from: NodeId, ctx: Context): void {
  state.missedPings[from] = 0;
  ctx.send(from, { type: "ClusterState", routing: state.routing });
}

function onUpdateShard(state: State, { version, started }: Of<"UpdateShard">, from: NodeId, ctx: Context): void {
  if (version === state.routing.version && from === state.routing.primary) publish(state, { started }, ctx);
  else ctx.send(from, { type: "ClusterState", routing: state.routing });
}

// The data nodes

function observeTerm(state: State, term: number): void {
  if (term <= state.term) return;
  state.term = term;
  state.early = {};
  state.checkpoints = {};
  state.retries = {};
  state.waiting = [];
}

function onClusterState(state: State, { routing }: Of<"ClusterState">, _: NodeId, ctx: Context): void {
  if (routing.version <= state.routing.version) return;
  observeTerm(state, routing.term);
  state.routing = routing;
  state.update = null;
  if (isPrimary(state, ctx) && state.historyTerm < state.term) {
    state.historyTerm = state.term;
    state.globalCheckpoint = state.seqNo;
  }
  ctx.persist();
  if (isPrimary(state, ctx)) respond(state, ctx);
}

function serve(state: State, request: Request, ctx: Context): void {
  if (!isPrimary(state, ctx)) {
    const { primary } = state.routing;
    return ctx.reply(request, { type: "redirect", to: primary === ctx.self ? MASTER : primary });
  }
  const command = commandOf(request);
  const { store, reply } = execute(state.store, command);
  if (!reply) return;
  state.store = store;
  state.seqNo += 1;
  ctx.persist();
  state.waiting.push({ request, reply, seqNo: state.seqNo });
  for (const node of replicas(ctx)) {
    ctx.send(node, { type: "Replicate", term: state.term, seqNo: state.seqNo, command });
  }
  respond(state, ctx);
}

function respond(state: State, ctx: Context): void {
  const group = [...state.routing.started, ...(state.update?.started ?? [])].filter((node) => node !== ctx.self);
  const reached = Math.min(state.seqNo, ...group.map((node) => state.checkpoints[node] ?? -1));
  state.globalCheckpoint = Math.max(state.globalCheckpoint, reached);
  for (const { request, reply, seqNo } of state.waiting) {
    if (seqNo <= reached) ctx.reply(request, reply);
  }
  state.waiting = state.waiting.filter(({ seqNo }) => seqNo > reached);
}

function requestUpdate(state: State, started: NodeId[], ctx: Context): void {
  if (state.update) return;
  state.update = { version: state.routing.version, started };
  ctx.persist();
  ctx.send(MASTER, { type: "UpdateShard", ...state.update });
}

function retry(state: State, ctx: Context): void {
  ctx.setTimer("retry", RETRY_INTERVAL);
  if (!isPrimary(state, ctx)) return;
  if (state.update) ctx.send(MASTER, { type: "UpdateShard", ...state.update });
  for (const node of replicas(ctx)) {
    if (state.checkpoints[node] === state.seqNo) continue;
    state.retries[node] = (state.retries[node] ?? 0) + 1;
    ctx.send(node, { type: "Recover", term: state.term, seqNo: state.seqNo, store: state.store });
  }
  const responsive = state.routing.started.filter((node) => (state.retries[node] ?? 0) <= REPLICA_RETRIES);
  if (responsive.length < state.routing.started.length) requestUpdate(state, responsive, ctx);
}

function drain(state: State, primary: NodeId, ctx: Context): void {
  for (let next = state.early[state.seqNo + 1]; next; next = state.early[state.seqNo + 1]) {
    state.store = execute(state.store, next).store;
    state.seqNo += 1;
  }
  state.early = Object.fromEntries(Object.entries(state.early).filter(([seqNo]) => Number(seqNo) > state.seqNo));
  ctx.persist();
  ctx.send(primary, { type: "Replicated", term: state.term, seqNo: state.seqNo });
}

function onReplicate(state: State, { term, seqNo, command }: Of<"Replicate">, from: NodeId, ctx: Context): void {
  if (term !== state.term || term !== state.historyTerm) return;
  state.early[seqNo] = command;
  drain(state, from, ctx);
}

function onRecover(state: State, { term, seqNo, store }: Of<"Recover">, from: NodeId, ctx: Context): void {
  if (term < state.term) return;
  observeTerm(state, term);
  if (term > state.historyTerm || seqNo > state.seqNo) {
    state.historyTerm = term;
    state.seqNo = seqNo;
    state.store = store;
  }
  drain(state, from, ctx);
}

function onReplicated(state: State, { term, seqNo }: Of<"Replicated">, from: NodeId, ctx: Context): void {
  if (term !== state.term || !isPrimary(state, ctx)) return;
  state.checkpoints[from] = Math.max(state.checkpoints[from] ?? 0, seqNo);
  state.retries[from] = 0;
  const { started } = state.routing;
  if (!started.includes(from) && seqNo >= state.globalCheckpoint) requestUpdate(state, [...started, from], ctx);
  respond(state, ctx);
}

export default defineProtocol<State, Message, Timer>({
  name: "index-shard",
  model: "kv",
  promises: { linearizable: true, progress: { within: "10s" }, converged: { within: "10s" } },
  staysLive: withAll,
  swarm: { nodes: [3, 3, 4] },
  replicated: (state) => (state.historyTerm === 0 ? undefined : state.store.values),
  boot: (ctx) => ({
    routing: { version: 1, term: 1, primary: dataNodes(ctx.nodes)[0]!, started: dataNodes(ctx.nodes) },
    missedPings: {},
    term: 1,
    historyTerm: ctx.self === MASTER ? 0 : 1,
    seqNo: 0,
    store: EMPTY,
    early: {},
    update: null,
    globalCheckpoint: 0,
    checkpoints: {},
    retries: {},
    waiting: [],
  }),
  durable: ["routing", "term", "historyTerm", "seqNo", "store", "update"],
  onStart(state, ctx) {
    if (ctx.self === MASTER) return ctx.setTimer("faultDetection", PING_INTERVAL);
    state.globalCheckpoint = state.seqNo;
    ctx.setTimer("ping", [ms(1), PING_INTERVAL]);
    ctx.setTimer("retry", RETRY_INTERVAL);
  },
  onRequest: { read: serve, write: serve },
  onTimer: {
    faultDetection: detectFaults,
    retry,
    ping(_, ctx) {
      ctx.send(MASTER, { type: "Ping" });
      ctx.setTimer("ping", PING_INTERVAL);
    },
  },
  onMessage: {
    Ping: onPing,
    ClusterState: onClusterState,
    UpdateShard: onUpdateShard,
    Replicate: onReplicate,
    Recover: onRecover,
    Replicated: onReplicated,
  },
});
