// TiKV's Percolator transactions, optimistic and pessimistic, with rollback records that collapse.
// Source: https://github.com/tikv/tikv/issues/7364; fix: https://github.com/tikv/tikv/pull/7365
//
// Bug: when a lock resolver finds no lock on the primary row, it writes an unprotected rollback record. A later
// rollback collapses that record, and the transaction can then lock the primary and commit, while the resolver rolls
// back its secondary. Fix: protect that record.
//
// Simplifications: the first two nodes are unreplicated stores, and the others are TiDB servers. A transaction writes
// its key's row on both stores, and the first is the primary. There are no reads or values. Timestamps come from the
// servers' clocks in place of PD. A pessimistic lock ignores newer commits, which stands for the retry with a new
// for_update_ts. Locks have no heartbeats, and a resolver checks only expired ones.
// A deadlock lasts until a lock expires.
import { defineInvariant, defineProtocol, ms, type Ctx, type NodeId, type Request } from "splitbrain";

const FIXED = false;

const OPTIMISTIC_TTL = ms(3_000);
const PESSIMISTIC_TTL = ms(20_000);
const RETRY_INTERVAL = ms(1_000);
const LOCK_WAIT_TIMEOUT = ms(50_000);
const PREWRITE_TIMEOUT = ms(20_000);
/** The low digits of a timestamp identify the server. */
const SERVER_SLOTS = 16;

type Phase = "lock" | "prewrite" | "commit";
interface Lock {
  startTs: number;
  isPessimistic: boolean;
  isPrewritten: boolean;
  expiresAt: number;
}
interface Write {
  kind: "commit" | "rollback";
  ts: number;
  isProtected: boolean;
}
/** The writes are indexed by the transaction's start timestamp. */
interface Row {
  lock: Lock | null;
  writes: Record<number, Write>;
}
interface Transaction {
  request: Request;
  lock: Lock;
  phase: Phase;
  commitTs: number;
  waitingFor: NodeId[];
}
interface State {
  role: "store" | "server";
  rows: Record<string, Row>;
  lastTick: number;
  transactions: Record<string, Transaction>;
}
type Message =
  | { type: "AcquireLock"; key: string; lock: Lock }
  | { type: "Prewrite"; key: string; lock: Lock }
  | { type: "Commit"; key: string; startTs: number; commitTs: number }
  | { type: "Rollback"; key: string; startTs: number }
  | { type: "PessimisticRollback"; key: string; startTs: number }
  | { type: "Result"; startTs: number; phase: Phase; isOk: boolean }
  | { type: "KeyIsLocked"; key: string; lock: Lock }
  | { type: "CheckTxnStatus"; key: string; startTs: number; lockedAt: NodeId }
  | { type: "TxnStatus"; key: string; startTs: number; lockedAt: NodeId; commitTs: number | null }
  | { type: "ResolveLock"; key: string; startTs: number; commitTs: number | null };
type Timer = "retry" | "giveUp";
type Context = Ctx<Message, Timer>;

const storesOf = (ctx: Context): NodeId[] => ctx.nodes.slice(0, 2);
const rowOf = (state: State, key: string): Row => state.rows[key] ?? { lock: null, writes: {} };

function save(state: State, key: string, row: Row, ctx: Context): void {
  state.rows[key] = row;
  ctx.persist();
}

function commitRow(state: State, key: string, startTs: number, commitTs: number, ctx: Context): boolean {
  const { lock, writes } = rowOf(state, key);
  if (lock?.startTs !== startTs || !lock.isPrewritten) {
    return writes[startTs]?.kind === "commit";
  }
  save(
    state,
    key,
    { lock: null, writes: { ...writes, [startTs]: { kind: "commit", ts: commitTs, isProtected: false } } },
    ctx,
  );
  return true;
}

function rollBackRow(state: State, key: string, startTs: number, protectIfMissing: boolean, ctx: Context): void {
  const row = rowOf(state, key);
  if (startTs in row.writes) {
    return;
  }
  const ownLock = row.lock?.startTs === startTs ? row.lock : null;
  const isProtected = ownLock === null ? protectIfMissing : ownLock.isPessimistic && ctx.self === ctx.nodes[0];
  const writes = { ...row.writes };
  const [previous] = Object.values(writes)
    .filter(({ ts }) => ts < startTs)
    .sort((a, b) => b.ts - a.ts);
  if (previous?.kind === "rollback" && !previous.isProtected) {
    delete writes[previous.ts];
  }
  writes[startTs] = { kind: "rollback", ts: startTs, isProtected };
  save(state, key, { lock: ownLock === null ? row.lock : null, writes }, ctx);
}

function nextTimestamp(state: State, ctx: Context): number {
  state.lastTick = Math.max(state.lastTick + 1, Math.floor(ctx.now / ms(1)));
  ctx.persist();
  return state.lastTick * SERVER_SLOTS + ctx.nodes.indexOf(ctx.self);
}

function sendPhase(state: State, ctx: Context, id: string): void {
  const {
    request: { key },
    lock,
    phase,
    commitTs,
    waitingFor,
  } = state.transactions[id]!;
  for (const store of waitingFor) {
    if (phase === "commit") {
      ctx.send(store, { type: "Commit", key, startTs: lock.startTs, commitTs });
    } else {
      ctx.send(store, { type: phase === "lock" ? "AcquireLock" : "Prewrite", key, lock });
    }
  }
  ctx.setTimer("retry", RETRY_INTERVAL, id);
}

function enter(state: State, transaction: Transaction, phase: Phase, ctx: Context): void {
  const id = String(transaction.lock.startTs);
  if (phase === "commit") {
    state.transactions[id] = {
      ...transaction,
      phase,
      commitTs: nextTimestamp(state, ctx),
      waitingFor: [ctx.nodes[0]!],
    };
    ctx.cancelTimer("giveUp", id);
  } else {
    state.transactions[id] = { ...transaction, phase, waitingFor: storesOf(ctx) };
    ctx.setTimer("giveUp", phase === "lock" ? LOCK_WAIT_TIMEOUT : PREWRITE_TIMEOUT, id);
  }
  sendPhase(state, ctx, id);
}

function forget(state: State, id: string, ctx: Context): void {
  delete state.transactions[id];
  ctx.cancelTimer("retry", id);
  ctx.cancelTimer("giveUp", id);
}

function abort(state: State, ctx: Context, id: string): void {
  const {
    request,
    lock: { startTs },
    phase,
  } = state.transactions[id]!;
  const type = phase === "lock" ? "PessimisticRollback" : "Rollback";
  for (const store of storesOf(ctx)) {
    ctx.send(store, { type, key: request.key, startTs });
  }
  forget(state, id, ctx);
  ctx.reply(request, { type: "fail", error: "aborted", attemptOnly: true });
}

function begin(state: State, request: Request, isPessimistic: boolean, ctx: Context): void {
  if (state.role === "store") {
    return ctx.reply(request, { type: "redirect", to: ctx.pick(ctx.nodes.slice(2)) });
  }
  const isRetry = Object.values(state.transactions).some((open) => open.request.operation === request.operation);
  if (isRetry) {
    return;
  }
  const expiresAt = ctx.now + (isPessimistic ? PESSIMISTIC_TTL : OPTIMISTIC_TTL);
  const lock = { startTs: nextTimestamp(state, ctx), isPessimistic, isPrewritten: false, expiresAt };
  const phase = isPessimistic ? "lock" : "prewrite";
  enter(state, { request, lock, phase, commitTs: 0, waitingFor: [] }, phase, ctx);
}

const atomic = defineInvariant<State>(
  "a committed transaction is committed or prewritten on both stores",
  (node, { all: states }) => {
    if (node.role !== "store") {
      return true;
    }
    const stores = states.filter(({ role }) => role === "store");
    return stores.every(({ rows }) =>
      Object.entries(rows).every(([key, { writes }]) =>
        Object.entries(writes).every(
          ([id, { kind }]) =>
            kind !== "commit" ||
            stores.every((store) => {
              const row = store.rows[key];
              const startTs = Number(id);
              return (
                row?.writes[startTs]?.kind === "commit" || (row?.lock?.startTs === startTs && row.lock.isPrewritten)
              );
            }),
        ),
      ),
    );
  },
);

export default defineProtocol<State, Message, Timer>({
  name: "tikv-rollback-collapse",
  boot: (ctx) => ({
    role: ctx.nodes.indexOf(ctx.self) < 2 ? "store" : "server",
    rows: {},
    lastTick: 0,
    transactions: {},
  }),
  durable: ["rows", "lastTick"],
  onMessage: {
    AcquireLock(state, { key, lock }, from, ctx) {
      const { startTs } = lock;
      const row = rowOf(state, key);
      if (row.lock !== null && row.lock.startTs !== startTs) {
        return ctx.send(from, { type: "KeyIsLocked", key, lock: row.lock });
      }
      const isOk = !(startTs in row.writes);
      if (isOk && row.lock === null) {
        save(state, key, { ...row, lock }, ctx);
      }
      ctx.send(from, { type: "Result", startTs, phase: "lock", isOk });
    },
    Prewrite(state, { key, lock }, from, ctx) {
      const { startTs, isPessimistic } = lock;
      const row = rowOf(state, key);
      const isOwner = row.lock?.startTs === startTs;
      if (row.lock !== null && !isOwner && !isPessimistic) {
        return ctx.send(from, { type: "KeyIsLocked", key, lock: row.lock });
      }
      const isOk = isOwner || (!isPessimistic && Object.values(row.writes).every(({ ts }) => ts < startTs));
      if (isOk) {
        save(state, key, { ...row, lock: { ...lock, isPrewritten: true } }, ctx);
      }
      ctx.send(from, { type: "Result", startTs, phase: "prewrite", isOk });
    },
    Commit(state, { key, startTs, commitTs }, from, ctx) {
      const isOk = commitRow(state, key, startTs, commitTs, ctx);
      ctx.send(from, { type: "Result", startTs, phase: "commit", isOk });
    },
    Rollback: (state, { key, startTs }, _, ctx) => rollBackRow(state, key, startTs, false, ctx),
    PessimisticRollback(state, { key, startTs }, _, ctx) {
      const row = rowOf(state, key);
      if (row.lock?.startTs === startTs && !row.lock.isPrewritten) {
        save(state, key, { ...row, lock: null }, ctx);
      }
    },
    CheckTxnStatus(state, { key, startTs, lockedAt }, from, ctx) {
      rollBackRow(state, key, startTs, FIXED, ctx);
      const { kind, ts } = rowOf(state, key).writes[startTs]!;
      ctx.send(from, { type: "TxnStatus", key, startTs, lockedAt, commitTs: kind === "commit" ? ts : null });
    },
    ResolveLock(state, { key, startTs, commitTs }, _, ctx) {
      if (rowOf(state, key).lock?.startTs !== startTs) {
        return;
      }
      if (commitTs === null) {
        rollBackRow(state, key, startTs, false, ctx);
      } else {
        commitRow(state, key, startTs, commitTs, ctx);
      }
    },
    KeyIsLocked(_, { key, lock: { startTs, expiresAt } }, from, ctx) {
      if (ctx.now >= expiresAt) {
        ctx.send(ctx.nodes[0]!, { type: "CheckTxnStatus", key, startTs, lockedAt: from });
      }
    },
    TxnStatus(_, { key, startTs, lockedAt, commitTs }, __, ctx) {
      ctx.send(lockedAt, { type: "ResolveLock", key, startTs, commitTs });
    },
    Result(state, { startTs, phase, isOk }, from, ctx) {
      const id = String(startTs);
      const transaction = state.transactions[id];
      if (transaction?.phase !== phase || !transaction.waitingFor.includes(from)) {
        return;
      }
      if (!isOk) {
        return abort(state, ctx, id);
      }
      const { request, commitTs } = transaction;
      const waitingFor = transaction.waitingFor.filter((store) => store !== from);
      if (waitingFor.length > 0) {
        state.transactions[id] = { ...transaction, waitingFor };
      } else if (phase !== "commit") {
        enter(state, transaction, phase === "lock" ? "prewrite" : "commit", ctx);
      } else {
        ctx.send(ctx.nodes[1]!, { type: "Commit", key: request.key, startTs, commitTs });
        forget(state, id, ctx);
        ctx.reply(request, { type: "ok" });
      }
    },
  },
  onTimer: { retry: sendPhase, giveUp: abort },
  onRequest: {
    optimistic: (state, request, ctx) => begin(state, request, false, ctx),
    pessimistic: (state, request, ctx) => begin(state, request, true, ctx),
  },
  refusals: { aborted: "The transaction was rolled back." },
  validate: (_, { nodes }) =>
    nodes.length < 3 ? [{ option: "nodes", severity: "error", message: "It needs two stores and a server." }] : [],
  invariants: [atomic],
  swarm: { nodes: [3, 4, 5], asynchronous: true },
});
