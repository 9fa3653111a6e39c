// Two-phase commit in Citus. The first node is the coordinator, and each write is a transaction on every worker. The
// coordinator prepares it, commits its record in pg_dist_transaction, and then commits it on the workers. An operator
// runs recover_prepared_transactions() in a loop, which commits the prepared transactions that have a record and rolls
// back the others. Rows, and the removal of old records, are not modelled.
//
// https://github.com/citusdata/citus/issues/1030
// https://github.com/citusdata/citus/pull/1505
import { defineProtocol, ms, SortedMap, type Ctx, type NodeId, type Request } from "splitbrain";

const FIXED = false;

const CONNECTION_TIMEOUT = ms(500);
const RECOVERY_INTERVAL = [ms(1_000), ms(2_000)] as const;

type Decision = "commit" | "rollback";
interface State {
  /** The coordinator. A transaction's name is made of `boots` and `started`. */
  boots: number;
  started: number;
  records: SortedMap<string, true>;
  running: Record<string, { request: Request; prepared: NodeId[] }>;
  blocked: Request[];
  recovery: "idle" | "locking" | "scanning";
  unscanned: NodeId[];
  /** A worker. */
  prepared: string[];
  finished: SortedMap<string, Decision>;
}
type Message =
  | { type: "Prepare"; name: string }
  | { type: "Prepared"; name: string }
  | { type: "Finish"; name: string; decision: Decision }
  | { type: "ListPrepared" }
  | { type: "PreparedList"; names: string[] };
type Timer = "abort" | "recover" | "endRecovery";
type Context = Ctx<Message, Timer>;

function begin(state: State, request: Request, ctx: Context): void {
  if (ctx.self !== ctx.nodes[0]) return ctx.reply(request, { type: "redirect", to: ctx.nodes[0] });
  if (state.recovery !== "idle") {
    state.blocked = [...state.blocked, request];
    return;
  }
  const name = `citus_${state.boots}_${++state.started}`;
  state.running[name] = { request, prepared: [] };
  for (const worker of ctx.peers) ctx.send(worker, { type: "Prepare", name });
  ctx.setTimer("abort", CONNECTION_TIMEOUT, name);
}

function decide(state: State, name: string, decision: Decision, ctx: Context): void {
  const { request } = state.running[name]!;
  delete state.running[name];
  ctx.cancelTimer("abort", name);
  if (decision === "commit") state.records = state.records.set(name, true);
  ctx.persist();
  for (const worker of ctx.peers) ctx.send(worker, { type: "Finish", name, decision });
  if (decision === "commit") ctx.reply(request, { type: "ok", value: name });
  else ctx.reply(request, { type: "fail", error: "aborted", attemptOnly: true });
  scanIfLocked(state, ctx);
}

/** Recovery needs an exclusive lock on pg_dist_transaction, which a transaction locks to insert its record. */
function scanIfLocked(state: State, ctx: Context): void {
  if (state.recovery !== "locking") return;
  if (FIXED && Object.keys(state.running).length > 0) return;
  state.recovery = "scanning";
  state.unscanned = [...ctx.peers];
  for (const worker of ctx.peers) ctx.send(worker, { type: "ListPrepared" });
  ctx.setTimer("endRecovery", CONNECTION_TIMEOUT);
}

function endRecovery(state: State, ctx: Context): void {
  const { blocked } = state;
  Object.assign(state, { recovery: "idle", unscanned: [], blocked: [] });
  ctx.cancelTimer("endRecovery");
  ctx.setTimer("recover", RECOVERY_INTERVAL);
  for (const request of blocked) begin(state, request, ctx);
}

function checkOutcome(outcomes: Map<string, Decision>, node: string, name: string, decision: Decision) {
  if (!outcomes.has(name)) outcomes.set(name, decision);
  if (outcomes.get(name) === decision) return undefined;
  return { message: `${name} was both committed and rolled back`, nodes: [node] };
}

export default defineProtocol<State, Message, Timer>({
  name: "citus-transaction-recovery",
  boot: () => ({
    boots: 0,
    started: 0,
    records: SortedMap.of(),
    running: {},
    blocked: [],
    recovery: "idle",
    unscanned: [],
    prepared: [],
    finished: SortedMap.of(),
  }),
  durable: ["boots", "records", "prepared", "finished"],
  onStart(state, ctx) {
    if (ctx.self !== ctx.nodes[0]) return;
    state.boots += 1;
    ctx.persist();
    ctx.setTimer("recover", RECOVERY_INTERVAL);
  },
  onRequest: { write: begin },
  onTimer: {
    abort: (state, ctx, name) => decide(state, name, "rollback", ctx),
    recover(state, ctx) {
      state.recovery = "locking";
      scanIfLocked(state, ctx);
    },
    endRecovery,
  },
  onMessage: {
    Prepare(state, { name }, from, ctx) {
      if (state.finished.has(name)) return;
      if (!state.prepared.includes(name)) state.prepared = [...state.prepared, name];
      ctx.persist();
      ctx.send(from, { type: "Prepared", name });
    },
    Prepared(state, { name }, from, ctx) {
      const transaction = state.running[name];
      if (transaction === undefined || transaction.prepared.includes(from)) return;
      const prepared = [...transaction.prepared, from];
      state.running[name] = { ...transaction, prepared };
      if (prepared.length === ctx.peers.length) decide(state, name, "commit", ctx);
    },
    Finish(state, { name, decision }, _, ctx) {
      if (state.finished.has(name)) return;
      state.prepared = state.prepared.filter((other) => other !== name);
      state.finished = state.finished.set(name, decision);
      ctx.persist();
      ctx.emit("transaction.finished", { name, decision });
    },
    ListPrepared: (state, _, from, ctx) => ctx.send(from, { type: "PreparedList", names: [...state.prepared] }),
    PreparedList(state, { names }, from, ctx) {
      if (!state.unscanned.includes(from)) return;
      for (const name of names) {
        ctx.send(from, { type: "Finish", name, decision: state.records.has(name) ? "commit" : "rollback" });
      }
      state.unscanned = state.unscanned.filter((worker) => worker !== from);
      if (state.unscanned.length === 0) endRecovery(state, ctx);
    },
  },
  invariants: [
    {
      name: "transactions are atomic",
      summary: "The workers and the client see the same outcome of a transaction.",
      begin: () => new Map<string, Decision>(),
      onEvent: {
        "transaction.finished": (outcomes, worker, { name, decision }) =>
          checkOutcome(outcomes, worker, name, decision),
      },
      onReply(outcomes, node, _, reply) {
        return reply.type === "ok" ? checkOutcome(outcomes, node, String(reply.value), "commit") : undefined;
      },
    },
  ],
  swarm: { nodes: [3, 4], without: ["diskLoss"], asynchronous: true },
});
