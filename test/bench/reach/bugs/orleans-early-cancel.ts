// After dotnet/orleans#10743.
// A Cancel that overtakes its Prepare leaves the lock held for 60 s.
// Transactions over grains, after Orleans. Each key is a grain on one silo. The silo of a transaction's first key manages it.
import { defineProtocol, ms, withAll, type Ctx, type NodeId, type Reply, type Request, type Value } from "splitbrain";

const FIXED = false;

const RESEND = ms(100);
const PHASE_RESENDS = 20;
const LOCK_TIMEOUT = ms(8000);
const REMOTE_PING = ms(60_000);
const REMEMBERED = 64;

type Step = [kind: "r" | "append", key: string, value: Value];
interface Grain {
  items: Value[];
  generation: number;
  prepared: { id: string; manager: NodeId; appends: Value[] } | null;
}
interface Transaction {
  request: Request;
  phase: "executing" | "preparing" | "confirming" | "aborting" | "cancelling";
  reads: Record<string, { items: Value[]; generation: number }>;
  remaining: string[];
}
interface State {
  grains: Record<string, Grain>;
  locks: Record<string, string>;
  finished: Record<string, string[]>;
  counter: number;
  transactions: Record<string, Transaction>;
  resends: Record<string, number>;
  sessions: Record<string, { firstOpen: number; replies: Record<number, Reply> }>;
}
type Message =
  | { type: "Lock"; id: string; key: string }
  | { type: "Locked"; id: string; key: string; items: Value[]; generation: number }
  | { type: "Prepare"; id: string; key: string; generation: number; appends: Value[] }
  | { type: "Prepared"; id: string; key: string; ok: boolean }
  | { type: "Confirm"; id: string; key: string }
  | { type: "Abort"; id: string; key: string }
  | { type: "Cancel"; id: string; key: string }
  | { type: "Done"; id: string; key: string }
  | { type: "Ping"; id: string; key: string };
type Of<T> = Extract<Message, { type: T }>;
type Timer = "resend" | "lock" | "ping";
type Context = Ctx<Message, Timer>;

const stepsOf = (request: Request) => request.value as unknown as Step[];
const keysOf = (request: Request) => [...new Set(stepsOf(request).map(([, key]) => key))].sort();
const grainOf = (state: State, key: string): Grain => state.grains[key] ?? { items: [], generation: 0, prepared: null };

function siloOf(key: string, ctx: Context): NodeId {
  const hash = [...String(key)].reduce((sum, letter) => sum + letter.charCodeAt(0), 0);
  return ctx.nodes[hash % ctx.nodes.length]!;
}

// The participant

function release(state: State, key: string, id: string, ctx: Context): void {
  state.finished[key] = [...(state.finished[key] ?? []), id].slice(-REMEMBERED);
  if (state.locks[key] !== id) return;
  delete state.locks[key];
  ctx.cancelTimer("lock", key);
}

function onLock(state: State, { id, key }: Of<"Lock">, from: NodeId, ctx: Context): void {
  const grain = grainOf(state, key);
  if (grain.prepared || state.finished[key]?.includes(id) || (state.locks[key] ?? id) !== id) return;
  if (state.locks[key] === undefined) {
    state.locks[key] = id;
    state.grains[key] = { ...grain, generation: grain.generation + 1 };
    ctx.persist();
    ctx.setTimer("lock", LOCK_TIMEOUT, key);
  }
  ctx.send(from, { type: "Locked", id, key, items: grain.items, generation: grainOf(state, key).generation });
}

function onPrepare(state: State, { id, key, generation, appends }: Of<"Prepare">, from: NodeId, ctx: Context): void {
  const grain = grainOf(state, key);
  if (state.locks[key] === id && grain.generation === generation) {
    state.grains[key] = { ...grain, prepared: { id, manager: from, appends } };
    release(state, key, id, ctx);
    ctx.persist();
    ctx.setTimer("ping", REMOTE_PING, key);
  }
  ctx.send(from, { type: "Prepared", id, key, ok: grainOf(state, key).prepared?.id === id });
}

function onConfirm(state: State, { id, key }: Of<"Confirm">, from: NodeId, ctx: Context): void {
  const grain = grainOf(state, key);
  if (grain.prepared?.id === id) {
    state.grains[key] = { ...grain, items: [...grain.items, ...grain.prepared.appends], prepared: null };
    ctx.persist();
    ctx.cancelTimer("ping", key);
  }
  ctx.send(from, { type: "Done", id, key });
}

function onAbort(state: State, { id, key }: Of<"Abort">, from: NodeId, ctx: Context): void {
  release(state, key, id, ctx);
  ctx.send(from, { type: "Done", id, key });
}

function onCancel(state: State, { id, key }: Of<"Cancel">, from: NodeId, ctx: Context): void {
  const grain = grainOf(state, key);
  if (FIXED) release(state, key, id, ctx);
  if (grain.prepared?.id === id) {
    state.grains[key] = { ...grain, prepared: null };
    ctx.persist();
    ctx.cancelTimer("ping", key);
  }
  ctx.send(from, { type: "Done", id, key });
}

function ping(state: State, key: string, ctx: Context): void {
  const { prepared } = grainOf(state, key);
  if (!prepared) return;
  ctx.send(prepared.manager, { type: "Ping", id: prepared.id, key });
  ctx.setTimer("ping", REMOTE_PING, key);
}

// The transaction manager

function begin(state: State, request: Request, ctx: Context): void {
  const keys = keysOf(request);
  const manager = siloOf(keys[0]!, ctx);
  if (manager !== ctx.self) return ctx.reply(request, { type: "redirect", to: manager });
  const session = state.sessions[request.client];
  if (session && request.sequence < session.firstOpen) return;
  const earlier = session?.replies[request.sequence];
  if (earlier) return ctx.reply(request, earlier);
  for (const [id, running] of Object.entries(state.transactions)) {
    if (running.request.client !== request.client || running.request.sequence !== request.sequence) continue;
    state.transactions[id] = { ...running, request };
    return;
  }
  const id = `${ctx.self}.${++state.counter}`;
  state.transactions[id] = { request, phase: "executing", reads: {}, remaining: keys };
  enter(state, id, "executing", ctx);
}

function enter(state: State, id: string, phase: Transaction["phase"], ctx: Context): void {
  const transaction = state.transactions[id]!;
  state.transactions[id] = { ...transaction, phase, remaining: keysOf(transaction.request) };
  state.resends[id] = 0;
  ctx.persist();
  transmit(state, id, ctx);
}

function transmit(state: State, id: string, ctx: Context): void {
  const { request, phase, reads, remaining } = state.transactions[id]!;
  for (const key of phase === "executing" ? remaining.slice(0, 1) : remaining) {
    const silo = siloOf(key, ctx);
    const appends = stepsOf(request)
      .filter((step) => step[0] === "append" && step[1] === key)
      .map((step) => step[2]);
    if (phase === "executing") ctx.send(silo, { type: "Lock", id, key });
    if (phase === "preparing") {
      ctx.send(silo, { type: "Prepare", id, key, generation: reads[key]!.generation, appends });
    }
    if (phase === "confirming") ctx.send(silo, { type: "Confirm", id, key });
    if (phase === "aborting") ctx.send(silo, { type: "Abort", id, key });
    if (phase === "cancelling") ctx.send(silo, { type: "Cancel", id, key });
  }
  ctx.setTimer("resend", RESEND, id);
}

function decide(state: State, id: string, phase: Transaction["phase"], reply: Reply, ctx: Context): void {
  const { request } = state.transactions[id]!;
  const session = state.sessions[request.client] ?? { firstOpen: 1, replies: {} };
  const firstOpen = Math.max(session.firstOpen, request.firstOpen);
  const open = Object.entries(session.replies).filter(([sequence]) => Number(sequence) >= firstOpen);
  state.sessions[request.client] = { firstOpen, replies: { ...Object.fromEntries(open), [request.sequence]: reply } };
  enter(state, id, phase, ctx);
  ctx.reply(request, reply);
}

function giveUp(state: State, id: string, ctx: Context): boolean {
  const { phase } = state.transactions[id]!;
  if (phase !== "executing" && phase !== "preparing") return false;
  decide(state, id, phase === "executing" ? "aborting" : "cancelling", { type: "fail", error: "aborted" }, ctx);
  return true;
}

function resultOf({ request, reads }: Transaction): Value {
  const lists = Object.fromEntries(Object.entries(reads).map(([key, { items }]) => [key, [...items]]));
  return stepsOf(request).map(([kind, key, value]) => {
    if (kind === "append") lists[key]!.push(value);
    return [kind, key, kind === "append" ? value : [...lists[key]!]];
  });
}

/** Crosses a key off, and returns how many remain. */
function crossOff(state: State, id: string, key: string): number {
  const transaction = state.transactions[id]!;
  const remaining = transaction.remaining.filter((other) => other !== key);
  state.transactions[id] = { ...transaction, remaining };
  return remaining.length;
}

function onLocked(state: State, { id, key, items, generation }: Of<"Locked">, _: NodeId, ctx: Context): void {
  const transaction = state.transactions[id];
  if (transaction?.phase !== "executing" || transaction.remaining[0] !== key) return;
  state.transactions[id] = { ...transaction, reads: { ...transaction.reads, [key]: { items, generation } } };
  if (crossOff(state, id, key) > 0) transmit(state, id, ctx);
  else enter(state, id, "preparing", ctx);
}

function onPrepared(state: State, { id, key, ok }: Of<"Prepared">, _: NodeId, ctx: Context): void {
  const transaction = state.transactions[id];
  if (transaction?.phase !== "preparing") return;
  if (!ok) giveUp(state, id, ctx);
  else if (crossOff(state, id, key) === 0) {
    decide(state, id, "confirming", { type: "ok", value: resultOf(transaction) }, ctx);
  }
}

function onDone(state: State, { id, key }: Of<"Done">, _: NodeId, ctx: Context): void {
  if (!state.transactions[id] || crossOff(state, id, key) > 0) return;
  delete state.transactions[id];
  delete state.resends[id];
  ctx.cancelTimer("resend", id);
  ctx.persist({ background: true });
}

export default defineProtocol<State, Message, Timer>({
  name: "grain-transactions",
  model: "list-append",
  transactions: ["list-append"],
  promises: { strictSerializable: true, progress: { within: "30s" } },
  staysLive: withAll,
  swarm: { nodes: [2, 3, 3], without: ["sustainedLoad", "steadyLoad"] },
  boot: () => ({ grains: {}, locks: {}, finished: {}, counter: 0, transactions: {}, resends: {}, sessions: {} }),
  durable: ["grains", "counter", "transactions", "sessions"],
  onStart(state, ctx) {
    for (const id of Object.keys(state.transactions)) {
      if (!giveUp(state, id, ctx)) transmit(state, id, ctx);
    }
    for (const key of Object.keys(state.grains)) ping(state, key, ctx);
  },
  onRequest: { txn: begin },
  onTimer: {
    resend(state, ctx, key) {
      const id = String(key);
      state.resends[id] = (state.resends[id] ?? 0) + 1;
      if (state.resends[id]! < PHASE_RESENDS || !giveUp(state, id, ctx)) transmit(state, id, ctx);
    },
    lock: (state, ctx, key) => release(state, String(key), state.locks[String(key)]!, ctx),
    ping: (state, ctx, key) => ping(state, String(key), ctx),
  },
  onMessage: {
    Lock: onLock,
    Locked: onLocked,
    Prepare: onPrepare,
    Prepared: onPrepared,
    Confirm: onConfirm,
    Abort: onAbort,
    Cancel: onCancel,
    Done: onDone,
    Ping(state, { id, key }, from, ctx) {
      if (!state.transactions[id]) ctx.send(from, { type: "Cancel", id, key });
    },
  },
});
