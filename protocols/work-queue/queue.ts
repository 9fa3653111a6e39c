/**
 * The queue: it stores jobs, tracks their leases, and retries or dead-letters the jobs that workers do not complete.
 *
 * - A lease is SQS's visibility timeout, and its token the receipt handle. Its `ended` is 0 while it is active.
 * - A worker extends its lease with `Renew`, and reports the job's outcome with `Settle`: `done`, `failed`, or
 *   `returned` if it gives the job back untried. `Over` tells a worker that its lease has ended.
 * - A job without attempts left stays in `deadLettering`. Every sweep sends it to the dead-letter queue (`Bury`) until
 *   that acknowledges it (`Buried`). A redrive returns a job from there.
 * - `ctx.rules` has the decisions that mutants replace.
 */
import { ms, seconds } from "../../sim/protocol.ts";
import { headsOf } from "./heads.ts";
import { countAttempt, wakeLongPolls } from "./receive.ts";
import { firstOf, inFlight, keyOf, nameOf } from "./rules.ts";
import { storeOf, type Job, type Lease, type Node, type Of, type Receipt, type State } from "./state.ts";

export const SWEEP_INTERVAL = ms(50);
const MAX_BACKOFF = seconds(900);

const freshAttempts = ({ options }: Node): Pick<Job, "attemptsLeft" | "visibleAt" | "backoff"> => ({
  attemptsLeft: options.limit,
  visibleAt: null,
  backoff: options.backoff,
});

export function onEnqueue(state: State, { id, key, value, schema }: Of<"Enqueue">, from: string, ctx: Node): void {
  if (!state.accepted.has(id)) {
    state.lastJob += 1;
    const name = nameOf(key, state.lastJob);
    state.accepted = state.accepted.set(id, name);
    state.jobs = state.jobs.set(name, { value, schema, enqueuedAt: ctx.now, ...freshAttempts(ctx) });
    ctx.emit("job.accepted", { name });
  }
  ctx.persist(); // Before the acknowledgement: an acknowledged job must survive a crash.
  ctx.send(from, { type: "Enqueued", id });
  wakeLongPolls(state, ctx);
}

/** Only a worker's message proves a delivery: the response to a receive may be lost, or reach a crashed worker. */
function confirmDelivery(state: State, { name, token }: Receipt, ctx: Node): void {
  const tokens = state.deliveries.get(name) ?? [];
  if (tokens.includes(token)) return;
  state.deliveries = state.deliveries.set(name, [...tokens, token]);
  if (tokens.length > 0) ctx.emit("job.redelivered", { name });
}

export function onRenew(state: State, { name, token }: Of<"Renew">, from: string, ctx: Node): void {
  // A worker without heartbeats sends one `Renew`, only to confirm its delivery. That does not extend its lease, and
  // gets no `Over` if the lease has ended.
  const isHeartbeat = ctx.rules.renews(ctx.options) || state.deliveries.get(name)?.includes(token) === true;
  confirmDelivery(state, { name, token }, ctx);
  if (!ctx.rules.isHolder(state.leases[name], token)) {
    if (isHeartbeat) ctx.send(from, { type: "Over", name, token });
    // For the invariant on stale writes, which exempts a job that started after its lease had ended.
    else if (!ctx.options.fencing) ctx.emit("sb_job.unleased", { name, token });
    return;
  }

  countAttempt(state, name);
  if (isHeartbeat) state.leases[name] = { ...(state.leases[name] as Lease), until: ctx.now + ctx.options.lease };
  ctx.persist();
}

export function onSettle(state: State, { name, token, outcome }: Of<"Settle">, from: string, ctx: Node): void {
  if (outcome !== "returned") confirmDelivery(state, { name, token }, ctx);
  const isHolder = state.jobs.has(name) && ctx.rules.isHolder(state.leases[name], token);
  // As in SQS, the most recent receipt handle still deletes a job after its visibility timeout.
  const isLatest = state.leases[name]?.token === token && !state.deadLettering.includes(name);
  if (outcome === "done" && (isHolder || isLatest)) complete(state, name, token, ctx);
  else if (isHolder) release(state, name, outcome === "failed", ctx);

  ctx.persist();
  ctx.send(from, { type: "Over", name, token });
  wakeLongPolls(state, ctx);
}

function complete(state: State, name: string, token: number, ctx: Node): void {
  ctx.emit("job.done", { name, took: Math.max(0, ctx.now - (state.jobs.get(name) as Job).enqueuedAt) });
  if (firstOf(state, keyOf(name)) !== name) ctx.emit("job.overtook", { name });
  remove(state, name, token, false);
}

/** A worker gives up its lease, because the job failed or because it no longer wanted one. */
function release(state: State, name: string, hasFailed: boolean, ctx: Node): void {
  state.leases[name] = { ...(state.leases[name] as Lease), until: ctx.now };
  if (!hasFailed) return endLease(state, name, 0, ctx);

  countAttempt(state, name);
  const job = state.jobs.get(name) as Job;
  state.jobs = state.jobs.set(name, { ...job, backoff: Math.min(2 * job.backoff, MAX_BACKOFF) });
  endLease(state, name, job.backoff, ctx);
}

/** Takes a job out of the queue, and records whether it was dead-lettered (`isDead`) or completed. */
function remove(state: State, name: string, token: number, isDead: boolean): void {
  state.settled = state.settled.set(name, { token, isDead });
  state.jobs = state.jobs.delete(name);
  state.deadLettering = state.deadLettering.filter((other) => other !== name);
  delete state.leases[name];
}

/** Makes the job visible again after a delay, or dead-letters it if it has no attempts left. */
function endLease(state: State, name: string, delay: number, ctx: Node): void {
  const job = state.jobs.get(name) as Job;
  state.leases[name] = { ...(state.leases[name] as Lease), ended: ctx.now };
  if (ctx.rules.mayRetry(job)) {
    state.jobs = state.jobs.set(name, { ...job, visibleAt: delay === 0 ? null : ctx.now + delay });
  } else if (!state.deadLettering.includes(name)) {
    state.deadLettering = [...state.deadLettering, name];
    ctx.emit("job.died", { name });
    sendToDeadLetterQueue(state, name, ctx);
  }
}

function sendToDeadLetterQueue(state: State, name: string, ctx: Node): void {
  const { token } = state.leases[name] as Lease;
  ctx.persist(); // Before the move: otherwise a crash would leave the job active in both queues.
  ctx.send(storeOf(ctx), { type: "Bury", name, token, job: state.jobs.get(name) as Job });
  if (!ctx.rules.awaitsDeadLetterAck()) remove(state, name, token, true);
}

/** The dead-letter queue has stored the job. The token tells this move from an earlier one, before a redrive. */
function finishDeadLettering(state: State, { name, token }: Receipt, ctx: Node): void {
  if (!state.deadLettering.includes(name)) return;
  const current = state.leases[name]!.token;
  if (ctx.rules.isSameMove(token, current)) remove(state, name, current, true);
}

export function onBuried(state: State, message: Of<"Buried">, _: string, ctx: Node): void {
  finishDeadLettering(state, message, ctx);
  ctx.persist();
  wakeLongPolls(state, ctx);
}

/** The dead-letter queue returns a job, and deletes its own copy once this is acknowledged. */
export function onRedrive(state: State, { name, token, job }: Of<"Redrive">, from: string, ctx: Node): void {
  // If `Buried` was lost, ignoring the redrive would lose the job: each queue would leave it to the other.
  if (ctx.rules.redriveImpliesAck()) finishDeadLettering(state, { name, token }, ctx);
  const settled = state.settled.get(name);
  if (settled?.isDead === true && settled.token === token) {
    state.settled = state.settled.delete(name);
    state.jobs = state.jobs.set(name, { ...job, ...freshAttempts(ctx) });
  }

  ctx.persist();
  ctx.send(from, { type: "Redriven", name, token });
  wakeLongPolls(state, ctx);
}

/**
 * Ends expired leases in two steps, like a job queue built on a database: one sweep finds them and the next ends
 * them. A lease can be renewed in between.
 */
export function sweep(state: State, ctx: Node): void {
  for (const name of state.deadLettering) sendToDeadLetterQueue(state, name, ctx);
  for (const name of state.expired) {
    const lease = state.leases[name];
    if (lease?.ended === 0 && ctx.rules.isExpired(lease, ctx.now)) endLease(state, name, 0, ctx);
  }
  state.expired = inFlight(state).filter((name) => state.leases[name]!.until <= ctx.now);

  ctx.persist();
  const oldest = Math.min(headsOf(state).times.first()?.[0] ?? Infinity, ctx.now);
  ctx.emit("queue.measured", { depth: state.jobs.size, age: ctx.now - oldest });
  wakeLongPolls(state, ctx);
}
