/**
 * A coordinator drives transactions through their phases. It keeps nothing on disk. One of a transaction's shards, its
 * *primary*, records the decision. The phases depend on the isolation level and on the number of shards:
 *
 *     serializable, one shard      read or execute
 *     serializable, several        prepare → commit → finish
 *     read-only, with `clocks`     snapshot
 *     snapshot isolation           now → read → prepare → tick → commit → finish
 *
 * - A step is one read or write, whose second element is its key.
 * - `now` and `tick` get the start and the commit timestamp from the oracle, and `finish` releases the locks.
 * - A shard refuses with "conflict" (restart), "locked" (waiting may help) or "uncertain" (read at a later timestamp).
 * - `restarts` counts an operation's aborted attempts, and `waits` the times that this attempt has waited for a lock.
 * - With `holdLocks`, shards keep their locks after the commit, until the commit wait is over (`sb_heldOn`, `sb_held`).
 */
import type { Request, Step } from "../../sim/protocol.ts";
import { holdsLocks, timestampNow, uncertaintyLimit, usesClocks } from "./clocks.ts";
import { call, type Phase, type State, type Transaction, type TransactionsCtx as Ctx } from "./context.ts";
import { ABORTED, CONFLICT, type Outcome, type Requests, type Response, type Timestamp } from "./shard.ts";
import { execute, isWrite, keysOf, shardIndex, stepsOf, success } from "./steps.ts";

/** The backoff doubles with each retry, at most this many times. */
const MAX_DOUBLINGS = 4;
/** If the shards refuse for different reasons, the one that is listed first here applies. */
const REFUSALS = ["conflict", "uncertain", "locked"] as const;

function shardOf(key: string, ctx: Ctx): string {
  const shards = ctx.instancesOf("shard");
  return shards[shardIndex(key, shards.length)] as string;
}

function byShard(steps: readonly Step[], ctx: Ctx): Map<string, Step[]> {
  const groups = new Map<string, Step[]>();
  for (const step of steps) {
    const shard = shardOf(step[1], ctx);
    groups.set(shard, [...(groups.get(shard) ?? []), step]);
  }
  return groups;
}

/** Starts a client's transaction. Its primary shard is that of its first write, or else of its first read. */
export function onRequest(state: State, request: Request, ctx: Ctx): void {
  const operation = `${request.client}:${request.sequence}`;
  if (state.running.has(operation)) return;

  const steps = stepsOf(request, ctx.options);
  // Every coordinator picks the same primary for an operation, so its retries meet there.
  const primary = shardOf((steps.find(isWrite) ?? steps[0])?.[1] ?? "", ctx);
  if (steps.length === 0) return ctx.reply(request, { type: "ok", value: [] });
  begin(state, { operation, request, steps, primary, receivedAt: ctx.now, restarts: 0 }, ctx);
}

type Received = Pick<Transaction, "operation" | "request" | "steps" | "primary" | "receivedAt" | "restarts">;

/** Starts an attempt with a new ID, and chooses its first phase by the table above. */
function begin(state: State, received: Received, ctx: Ctx): void {
  state.started += 1;
  const id = `${received.operation}#${ctx.nodes.indexOf(ctx.self) + 1}.${state.boots}.${state.started}`;
  const fresh = { waits: 0, awaited: [], prepared: [], refused: null, startTs: null, read: {}, outcome: null };
  const { operation, request, steps, primary, receivedAt, restarts } = received;
  const txn: Transaction = { operation, request, steps, primary, receivedAt, restarts, ...fresh, id, phase: "backoff" };

  if (usesClocks(ctx.options) && !steps.some(isWrite)) return beginSnapshot(state, txn, ctx);
  if (ctx.options.isolation === "snapshot") return enter(state, txn, "now", [[oracle(ctx), null]], ctx);
  if (byShard(steps, ctx).size > 1) return prepare(state, txn, steps, ctx);
  if (!steps.some(isWrite)) return read(state, txn, ctx);

  const returnsReads = request.f === "txn";
  const timed = { ...notBeforeField(state, ctx), ...holdLocksField(txn, ctx) };
  enter(state, txn, "execute", [[primary, { id, operation, steps, returnsReads, ...timed }]], ctx);
}

/** These two return a field to spread into a request, or false if their option is off. */
const holdLocksField = ({ primary }: Transaction, ctx: Ctx) => holdsLocks(ctx.options) && { sb_heldOn: primary };

const notBeforeField = (state: State, ctx: Ctx) => usesClocks(ctx.options) && { notBefore: timestampNow(state, ctx) };

function beginSnapshot(state: State, txn: Transaction, ctx: Ctx): void {
  const readTs = ctx.rules.readTimestamp(state, ctx);
  ctx.emit("snapshot.started", { id: txn.id, keys: keysOf(txn.steps) });
  read(state, { ...txn, snapshot: { readTs, limit: uncertaintyLimit(readTs, ctx.options) } }, ctx);
}

/** The first shard is also the timestamp oracle for snapshot isolation. */
const oracle = (ctx: Ctx): string => ctx.instancesOf("shard")[0] as string;

/** Sends a phase's requests. `advance` continues when all of them have a response. */
function enter<F extends Exclude<Phase, "backoff" | "commitWait">>(
  state: State,
  txn: Transaction,
  phase: F,
  requests: readonly (readonly [shard: string, value: Requests[F]])[],
  ctx: Ctx,
): void {
  const { operation } = txn;
  state.running = state.running.set(operation, {
    ...txn,
    phase,
    awaited: requests.map(([shard]) => shard),
    refused: null,
  });
  for (const [shard, value] of requests) call(ctx, shard, phase, value, { operation });
}

/** Reads the keys that have not been read yet. */
function read(state: State, txn: Transaction, ctx: Ctx): void {
  const unread = txn.steps.filter(([, key]) => !Object.hasOwn(txn.read, key));
  const { snapshot, startTs } = txn;
  const requests = <Rest>(rest: Rest) =>
    [...byShard(unread, ctx)].map(([shard, steps]) => [shard, { keys: keysOf(steps), ...rest }] as const);
  if (snapshot === undefined) enter(state, txn, "read", requests({ startTs }), ctx);
  else enter(state, txn, "snapshot", requests(snapshot), ctx);
}

/** Phase 1 of two-phase commit: asks each shard to lock its keys and vote. */
function prepare(state: State, txn: Transaction, steps: readonly Step[], ctx: Ctx): void {
  const { id, operation, primary, startTs } = txn;
  const timed = notBeforeField(state, ctx);
  const requests = [...byShard(steps, ctx)].map(
    ([shard, shardSteps]) => [shard, { id, operation, primary, startTs, steps: shardSteps, ...timed }] as const,
  );
  ctx.emit("transaction.preparing", { id, shards: requests.length });
  enter(state, txn, "prepare", requests, ctx);
}

/** Merges a shard's response into the transaction, and advances once every shard has responded. */
export function onResponse(state: State, operation: string, shard: string, response: Response, ctx: Ctx): void {
  const before = state.running.get(operation) as Transaction;
  const isYesVote = before.phase === "prepare" && response.refused === undefined && response.outcome === undefined;
  const txn: Transaction = {
    ...before,
    awaited: before.awaited.filter((other) => other !== shard),
    prepared: isYesVote ? [...before.prepared, shard] : before.prepared,
    // Keep the most serious refusal so far.
    refused: REFUSALS.find((refusal) => refusal === before.refused || refusal === response.refused) ?? null,
    read: { ...before.read, ...response.read },
    outcome: response.outcome ?? before.outcome,
    ...(usesClocks(ctx.options) && {
      timestamp: Math.max(before.timestamp ?? -Infinity, response.timestamp ?? -Number.MAX_SAFE_INTEGER),
      timestamps: { ...before.timestamps, ...response.timestamps },
    }),
  };
  if (txn.awaited.length > 0) state.running = state.running.set(operation, txn);
  else advance(state, txn, response, ctx);
}

/** Moves on from a completed phase. `last` is its last response, and is read only in phases with a single shard. */
function advance(state: State, txn: Transaction, last: Response, ctx: Ctx): void {
  if (holdsLocks(ctx.options) && last.decision?.isCommitted === true) {
    const shards = txn.phase === "execute" ? [txn.primary] : txn.prepared;
    return complete(state, { ...txn, sb_held: { shards, decision: last.decision } }, txn.outcome as Outcome, ctx);
  }
  switch (txn.phase) {
    case "now":
      return read(state, { ...txn, startTs: last.timestamp as number }, ctx);
    case "read":
    case "snapshot":
      return afterReads(state, txn, ctx);
    case "prepare":
      return ctx.rules.mayCommit(txn) ? ctx.rules.onPrepared(state, txn, ctx) : rollBack(state, txn, ctx);
    case "tick":
      return commit(state, txn, ctx.rules.commitTimestamp(txn, last.timestamp as number), ctx);
    case "commit":
      return afterDecision(state, txn, last, ctx);
    // "execute", "finish" and "giveUp". Without an outcome, the attempt was aborted.
    default:
      return txn.outcome === null ? restart(state, txn, ctx) : complete(state, txn, txn.outcome, ctx);
  }
}

/** A reader holds no locks, so it can wait for a writer's lock without risking a deadlock. */
function afterReads(state: State, txn: Transaction, ctx: Ctx): void {
  if (txn.refused === "conflict" || (txn.refused === "locked" && isOverdue(txn, ctx))) return restart(state, txn, ctx);
  if (txn.refused === "locked") return backOff(state, { ...txn, waits: txn.waits + 1 }, txn.waits, ctx);
  if (txn.refused === "uncertain") return rereadHigher(state, txn, ctx);

  const execution = execute(txn.steps, txn.read);
  const writes = Object.entries(execution.writes).map(([key, { value }]): Step => ["w", key, value]);
  if (writes.length === 0) complete(state, txn, success(txn.request, execution, ctx.options), ctx);
  else prepare(state, txn, writes, ctx);
}

/**
 * A shard has a version that is later than the read timestamp, but within the clocks' uncertainty, so it may have been
 * committed earlier. Read everything again at that version's timestamp, as CockroachDB does after a
 * ReadWithinUncertaintyIntervalError. The uncertainty limit is not raised, so this cannot repeat for ever.
 */
function rereadHigher(state: State, txn: Transaction, ctx: Ctx): void {
  const readTs = txn.timestamp as number;
  const limit = txn.snapshot?.limit as number;
  state.clock = Math.max(state.clock, readTs);
  ctx.emit("snapshot.uncertain", { id: txn.id });
  read(state, { ...txn, snapshot: { readTs, limit }, read: {}, timestamps: {} }, ctx);
}

/** Whether every shard voted yes. A shard returns an `outcome` instead if the operation already has one. */
export const mayCommit = ({ refused, outcome }: Transaction): boolean => refused === null && outcome === null;

export function onPrepared(state: State, txn: Transaction, ctx: Ctx): void {
  ctx.emit("transaction.prepared", { id: txn.id });
  if (txn.startTs === null) commit(state, txn, txn.timestamp ?? null, ctx);
  else enter(state, txn, "tick", [[oracle(ctx), null]], ctx);
}

/**
 * The commit timestamp is the one that the oracle `issued` after all locks were in place. So any snapshot that is late
 * enough to include the transaction finds either its locks or its writes.
 */
export const commitTimestamp = (_txn: Transaction, issued: number): Timestamp => issued;

export const successOf = ({ request, steps, read: versions }: Transaction, ctx: Ctx): Outcome =>
  success(request, execute(steps, versions), ctx.options);

/** Asks the primary shard to record the commit, which decides the transaction. */
function commit(state: State, txn: Transaction, commitTs: Timestamp, ctx: Ctx): void {
  const { id, operation, primary } = txn;
  const outcome = { ...successOf(txn, ctx), ...(usesClocks(ctx.options) && { token: commitTs }) };
  enter(state, txn, "commit", [[primary, { id, operation, commitTs, outcome, ...holdLocksField(txn, ctx) }]], ctx);
}

/** Replies to the client without waiting for phase 2. Until then, the other shards' locks hide their old values. */
function afterDecision(state: State, txn: Transaction, { decision = ABORTED }: Response, ctx: Ctx): void {
  const others = txn.prepared.filter((shard) => shard !== txn.primary);
  if (!decision.isCommitted) return rollBack(state, { ...txn, prepared: others }, ctx);
  complete(state, txn, txn.outcome as Outcome, ctx);
  for (const shard of others) call(ctx, shard, "finish", { id: txn.id, decision }, null);
}

/** Awaits the release of the locks, so that a restart does not run into them. */
function rollBack(state: State, txn: Transaction, ctx: Ctx): void {
  const requests = txn.prepared.map((shard) => [shard, { id: txn.id, decision: ABORTED }] as const);
  if (requests.length > 0) enter(state, txn, "finish", requests, ctx);
  else advance(state, { ...txn, phase: "finish" }, {}, ctx);
}

/** Retries an aborted transaction after a backoff, or gives up when it is out of restarts or time. */
function restart(state: State, txn: Transaction, ctx: Ctx): void {
  const { id, operation, primary, restarts } = txn;
  ctx.emit("transaction.aborted", { id });
  if (restarts < ctx.options.restarts && !isOverdue(txn, ctx)) {
    backOff(state, { ...txn, waits: 0, restarts: restarts + 1 }, restarts, ctx);
  } else if (txn.steps.some(isWrite)) {
    enter(state, txn, "giveUp", [[primary, { operation }]], ctx);
  } else {
    complete(state, txn, CONFLICT, ctx);
  }
}

/** Without a deadline, a backlog of transactions whose clients have left would keep the shards overloaded. */
const isOverdue = ({ receivedAt }: Transaction, ctx: Ctx): boolean => ctx.now - receivedAt >= ctx.options.deadline;

function backOff(state: State, txn: Transaction, doublings: number, ctx: Ctx): void {
  const longest = ctx.options.backoff * (1 << Math.min(doublings, MAX_DOUBLINGS));
  state.running = state.running.set(txn.operation, { ...txn, phase: "backoff" });
  ctx.setTimer("backoff", [Math.floor(longest / 2), longest], txn.operation);
}

export function onBackoff(state: State, ctx: Ctx, operation: string): void {
  const txn = state.running.get(operation) as Transaction;
  // A transaction that waits for a lock resumes its reads. Any other was aborted, and begins a new attempt.
  if (txn.waits > 0) read(state, txn, ctx);
  else begin(state, txn, ctx);
}

/** With `clocks`: the commit timestamp, or for a read-only transaction that of the newest version that it returns. */
function newestTimestamp({ snapshot, timestamps = {} }: Transaction, outcome: Outcome): number {
  return snapshot === undefined ? (outcome.token as number) : Math.max(...Object.values(timestamps));
}

export function onCommitWait(state: State, ctx: Ctx, operation: string): void {
  const txn = state.running.get(operation) as Transaction;
  complete(state, txn, txn.outcome as Outcome, ctx);
}

/**
 * Replies to the client. With `clocks`, it first waits until the timestamp has passed on every clock (Spanner's commit
 * wait), because no client may see a write before then. The time that replication took counts towards that wait.
 */
function complete(state: State, txn: Transaction, outcome: Outcome, ctx: Ctx): void {
  if (!usesClocks(ctx.options) || outcome.type === "fail") return acknowledge(state, txn, outcome, ctx);

  const timestamp = newestTimestamp(txn, outcome);
  const wait = ctx.rules.commitWait(timestamp, ctx);
  if (wait > 0) {
    if (txn.phase !== "commitWait") ctx.emit("transaction.waiting", { id: txn.id, durationNs: wait });
    state.running = state.running.set(txn.operation, { ...txn, phase: "commitWait", outcome });
    // The timer is capped, and the wait is computed again when it fires, because the clock may be set forward
    // meanwhile.
    return ctx.setTimer("commitWait", Math.min(wait, ctx.options.deadline), txn.operation);
  }

  const { id, sb_held: held } = txn;
  if (held !== undefined) {
    for (const shard of held.shards) call(ctx, shard, "finish", { id, decision: held.decision }, null);
  }
  state.clock = Math.max(state.clock, timestamp);
  if (txn.snapshot !== undefined) ctx.emit("snapshot.read", { id: txn.id, versions: txn.timestamps ?? {} });
  else ctx.emit("transaction.acknowledged", { keys: keysOf(txn.steps.filter(isWrite)), commitTs: timestamp });
  acknowledge(state, txn, outcome, ctx);
}

function acknowledge(state: State, txn: Transaction, outcome: Outcome, ctx: Ctx): void {
  state.running = state.running.delete(txn.operation);
  ctx.reply(txn.request, outcome);
  if (outcome.type === "fail") return ctx.emit("transaction.failed", { id: txn.id });
  const event = byShard(txn.steps, ctx).size > 1 ? "transaction.cross-shard" : "transaction.single-shard";
  ctx.emit(event, { id: txn.id, durationNs: Math.max(0, ctx.now - txn.receivedAt) });
}
