// After akka/akka-core#29385.
// A rebalance waits for the acknowledgement of a terminated region.
// Cluster sharding with persistent entities, after Akka. n1 runs the coordinator and the journal, and the others a region each.
import { defineProtocol, ms, type Ctx, type NodeId, type Reply, type Request, type Value } from "splitbrain";

const FIXED = false;

const COORDINATOR = "n1";
const SHARDS = [0, 1, 2, 3, 4, 5];
const HEARTBEAT = ms(1000);
const MISSED_HEARTBEATS = 5;
const REBALANCE_INTERVAL = ms(10_000);
const HANDOFF_TIMEOUT = ms(60_000);
const BUFFER_SIZE = 1000;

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

/** A node and its incarnation, such as n2#1. */
type Region = string;
interface Home {
  region: Region;
  epoch: number;
}
interface State {
  regions: Region[];
  homes: Record<number, Home>;
  version: number;
  journal: Store;
  missed: Record<Region, number>;
  workers: Record<number, { epoch: number; remaining: Region[] }>;
  incarnation: number;
  handedOff: Record<number, number>;
  buffer: Request[];
  persisting: Record<string, Request>;
}
type Message =
  | { type: "Heartbeat"; region: Region }
  | { type: "ShardHomes"; version: number; homes: Record<number, Home> }
  | { type: "BeginHandOff"; region: Region; shard: number; epoch: number }
  | { type: "BeginHandOffAck"; region: Region; shard: number; epoch: number }
  | { type: "Persist"; epoch: number; command: Command }
  | { type: "Persisted"; id: string; reply: Reply | null };
type Of<T> = Extract<Message, { type: T }>;
type Timer = "heartbeat" | "watch" | "rebalance" | "handOffTimeout";
type Context = Ctx<Message, Timer>;

const nodeOf = (region: Region) => region.split("#")[0]!;
const ownRegion = (state: State, ctx: Context) => `${ctx.self}#${state.incarnation}`;
const shardOf = (key: string) => [...key].reduce((sum, letter) => sum + letter.charCodeAt(0), 0) % SHARDS.length;
const shardsOf = (state: State, region: Region) => SHARDS.filter((shard) => state.homes[shard]?.region === region);
const byLoad = (state: State) =>
  [...state.regions].sort((a, b) => shardsOf(state, a).length - shardsOf(state, b).length);

// The coordinator

function announce(state: State, region: Region, ctx: Context): void {
  const homes = Object.fromEntries(Object.entries(state.homes).filter(([shard]) => !state.workers[Number(shard)]));
  ctx.send(nodeOf(region), { type: "ShardHomes", version: state.version, homes });
}

function allocateShards(state: State, ctx: Context): void {
  state.version += 1;
  for (const shard of SHARDS) {
    const region = byLoad(state)[0];
    if (region && !state.homes[shard] && !state.workers[shard]) state.homes[shard] = { region, epoch: state.version };
  }
  ctx.persist();
  for (const region of state.regions) announce(state, region, ctx);
}

function onHeartbeat(state: State, { region }: Of<"Heartbeat">, _: NodeId, ctx: Context): void {
  state.missed[region] = 0;
  if (state.regions.includes(region)) return announce(state, region, ctx);
  state.regions.push(region);
  allocateShards(state, ctx);
}

function regionTerminated(state: State, region: Region, ctx: Context): void {
  state.regions = state.regions.filter((other) => other !== region);
  delete state.missed[region];
  for (const shard of shardsOf(state, region)) delete state.homes[shard];
  if (FIXED) for (const shard of SHARDS) acknowledge(state, shard, region, ctx);
  allocateShards(state, ctx);
}

function watch(state: State, ctx: Context): void {
  ctx.setTimer("watch", HEARTBEAT);
  for (const region of [...state.regions]) {
    state.missed[region] = (state.missed[region] ?? 0) + 1;
    if (state.missed[region]! > MISSED_HEARTBEATS) regionTerminated(state, region, ctx);
  }
  for (const shard of SHARDS) sendHandOffs(state, shard, ctx);
}

function rebalance(state: State, ctx: Context): void {
  ctx.setTimer("rebalance", REBALANCE_INTERVAL);
  const regions = byLoad(state);
  if (regions.length < 2 || Object.keys(state.workers).length > 0) return;
  const most = shardsOf(state, regions.at(-1)!);
  const excess = Math.floor((most.length - shardsOf(state, regions[0]!).length) / 2);
  for (const shard of most.slice(0, excess)) {
    state.workers[shard] = { epoch: state.homes[shard]!.epoch, remaining: [...state.regions] };
    ctx.setTimer("handOffTimeout", HANDOFF_TIMEOUT, String(shard));
    ctx.emit("rebalance.started", { shard });
    sendHandOffs(state, shard, ctx);
  }
}

function sendHandOffs(state: State, shard: number, ctx: Context): void {
  const worker = state.workers[shard];
  for (const region of worker?.remaining ?? []) {
    ctx.send(nodeOf(region), { type: "BeginHandOff", region, shard, epoch: worker!.epoch });
  }
}

function acknowledge(state: State, shard: number, region: Region, ctx: Context): void {
  const worker = state.workers[shard];
  if (!worker) return;
  const remaining = worker.remaining.filter((other) => other !== region);
  state.workers[shard] = { ...worker, remaining };
  if (remaining.length === 0) rebalanceDone(state, shard, ctx);
}

function rebalanceDone(state: State, shard: number, ctx: Context): void {
  delete state.workers[shard];
  delete state.homes[shard];
  ctx.cancelTimer("handOffTimeout", String(shard));
  allocateShards(state, ctx);
}

function onPersist(state: State, { epoch, command }: Of<"Persist">, from: NodeId, ctx: Context): void {
  if (state.homes[shardOf(command.key)]?.epoch !== epoch) {
    return ctx.send(from, { type: "Persisted", id: idOf(command), reply: null });
  }
  const { store, reply } = execute(state.journal, command);
  state.journal = store;
  ctx.persist();
  ctx.send(from, { type: "Persisted", id: idOf(command), reply });
}

// A region

function deliver(state: State, request: Request, ctx: Context): void {
  if (ctx.self === COORDINATOR) return ctx.reply(request, { type: "redirect", to: ctx.pick(ctx.peers) });
  const shard = shardOf(request.key);
  const home = state.homes[shard];
  if (home && home.epoch > (state.handedOff[shard] ?? 0)) {
    if (nodeOf(home.region) !== ctx.self) return ctx.reply(request, { type: "redirect", to: nodeOf(home.region) });
    if (home.region === ownRegion(state, ctx)) {
      state.persisting[idOf(request)] = request;
      return ctx.send(COORDINATOR, { type: "Persist", epoch: home.epoch, command: commandOf(request) });
    }
  }
  state.buffer = [...state.buffer, request].slice(-BUFFER_SIZE);
}

function onShardHomes(state: State, { version, homes }: Of<"ShardHomes">, _: NodeId, ctx: Context): void {
  if (version <= state.version) return;
  state.version = version;
  state.homes = { ...homes };
  const buffered = state.buffer;
  state.buffer = [];
  for (const request of buffered) deliver(state, request, ctx);
}

export default defineProtocol<State, Message, Timer>({
  name: "cluster-sharding",
  model: "kv",
  promises: { linearizable: true, progress: { within: "20s" } },
  staysLive: ({ available }) => available.includes(COORDINATOR) && available.length >= 2,
  swarm: { nodes: [3, 4] },
  boot: () => ({
    regions: [],
    homes: {},
    version: 0,
    journal: EMPTY,
    missed: {},
    workers: {},
    incarnation: 0,
    handedOff: {},
    buffer: [],
    persisting: {},
  }),
  durable: ["regions", "homes", "version", "journal", "incarnation"],
  onStart(state, ctx) {
    if (ctx.self === COORDINATOR) {
      state.homes = {};
      allocateShards(state, ctx);
      ctx.setTimer("watch", HEARTBEAT);
      return ctx.setTimer("rebalance", REBALANCE_INTERVAL);
    }
    state.incarnation += 1;
    ctx.persist();
    ctx.setTimer("heartbeat", [ms(1), ms(100)]);
  },
  onRequest: { read: deliver, write: deliver },
  onTimer: {
    watch,
    rebalance,
    handOffTimeout: (state, ctx, key) => rebalanceDone(state, Number(key), ctx),
    heartbeat(state, ctx) {
      ctx.send(COORDINATOR, { type: "Heartbeat", region: ownRegion(state, ctx) });
      ctx.setTimer("heartbeat", HEARTBEAT);
    },
  },
  onMessage: {
    Heartbeat: onHeartbeat,
    ShardHomes: onShardHomes,
    Persist: onPersist,
    BeginHandOff(state, { region, shard, epoch }, from, ctx) {
      if (region !== ownRegion(state, ctx)) return;
      state.handedOff[shard] = Math.max(state.handedOff[shard] ?? 0, epoch);
      ctx.send(from, { type: "BeginHandOffAck", region, shard, epoch });
    },
    BeginHandOffAck(state, { region, shard, epoch }, _, ctx) {
      if (state.workers[shard]?.epoch === epoch) acknowledge(state, shard, region, ctx);
    },
    Persisted(state, { id, reply }, _, ctx) {
      const request = state.persisting[id];
      delete state.persisting[id];
      if (request && reply) ctx.reply(request, reply);
    },
  },
});
