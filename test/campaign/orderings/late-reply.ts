/** A majority register. Each node coordinates one operation at a time, in numbered rounds that can time out. */
import { defineProtocol, ms, type AnyProtocol, type Ctx, type Request, type Value } from "../../../sim/protocol.ts";

interface Version {
  readonly counter: number;
  /** The round that wrote it, which breaks ties. */
  readonly writer: string;
  readonly value: Value;
}

interface State {
  boots: number;
  rounds: number;
  versions: { [key: string]: Version };
  queue: readonly Request[];
  phase: "query" | "store";
  replied: readonly string[];
  newest: Version;
}

type Message =
  | { type: "Query"; round: string; key: string }
  | { type: "Found"; round: string; version: Version }
  | { type: "Store"; round: string; key: string; version: Version }
  | { type: "Stored"; round: string };
type Context = Ctx<Message, "round">;

const EMPTY: Version = { counter: 0, writer: "", value: null };
const MAX_QUEUE = 3;

const newer = (a: Version, b: Version): Version =>
  b.counter > a.counter || (b.counter === a.counter && b.writer > a.writer) ? b : a;
const roundOf = (state: State, ctx: Context): string => `${ctx.self}.${state.boots}.${state.rounds}`;

function startRound(state: State, ctx: Context): void {
  const [request] = state.queue;
  if (request === undefined) return ctx.cancelTimer("round");
  Object.assign(state, { phase: "query", replied: [], newest: EMPTY });
  for (const node of ctx.nodes) ctx.send(node, { type: "Query", round: roundOf(state, ctx), key: request.key });
  ctx.setTimer("round", ms(200));
}

function onRequest(state: State, request: Request, ctx: Context): void {
  if (state.queue.length >= MAX_QUEUE) return;
  state.queue = [...state.queue, request];
  if (state.queue.length === 1) startRound(state, ctx);
}

/** Whether the reply counts for the current round. */
function counts(state: State, phase: State["phase"], round: string, from: string, ctx: Context): boolean {
  const isCurrent = state.queue.length > 0 && state.phase === phase && round === roundOf(state, ctx);
  if (!isCurrent || state.replied.includes(from)) return false;
  state.replied = [...state.replied, from];
  return true;
}

const hasMajority = (state: State, ctx: Context): boolean => state.replied.length * 2 > ctx.nodes.length;

function onFound(state: State, m: { round: string; version: Version }, from: string, ctx: Context): void {
  if (!counts(state, "query", m.round, from, ctx)) return;
  state.newest = newer(state.newest, m.version);
  if (!hasMajority(state, ctx)) return;
  const { f, key, value } = state.queue[0] as Request;
  if (f === "write") state.newest = { counter: state.newest.counter + 1, writer: m.round, value };
  Object.assign(state, { phase: "store", replied: [] });
  for (const node of ctx.nodes) ctx.send(node, { type: "Store", round: m.round, key, version: state.newest });
}

function onStored(state: State, m: { round: string }, from: string, ctx: Context): void {
  if (!counts(state, "store", m.round, from, ctx) || !hasMajority(state, ctx)) return;
  const request = state.queue[0] as Request;
  ctx.reply(request, request.f === "read" ? { type: "ok", value: state.newest.value } : { type: "ok" });
  state.queue = state.queue.slice(1);
  state.rounds += 1;
  startRound(state, ctx);
}

/** The bug: a round that times out in its query phase leaves its number to the next one, for which its late replies count. */
export const lateReply = (hasBug: boolean): AnyProtocol =>
  defineProtocol<State, Message, "round">({
    name: "late-reply",
    model: "register",
    // It does not deduplicate requests, so a retried write may take effect twice.
    swarm: { without: ["retries"], workload: { values: [null] } },
    promises: { linearizable: true },
    boot: () => ({ boots: 0, rounds: 0, versions: {}, queue: [], phase: "query", replied: [], newest: EMPTY }),
    durable: ["boots", "versions"],
    onStart(state, ctx) {
      state.boots += 1;
      ctx.persist();
    },
    onRequest: { read: onRequest, write: onRequest },
    onMessage: {
      Query(state, { round, key }, from, ctx) {
        ctx.send(from, { type: "Found", round, version: state.versions[key] ?? EMPTY });
      },
      Found: onFound,
      Store(state, { round, key, version }, from, ctx) {
        state.versions[key] = newer(state.versions[key] ?? EMPTY, version);
        ctx.persist();
        ctx.send(from, { type: "Stored", round });
      },
      Stored: onStored,
    },
    onTimer: {
      round(state, ctx) {
        if (!hasBug || state.phase === "store") state.rounds += 1;
        state.queue = state.queue.slice(1);
        startRound(state, ctx);
      },
    },
  });
