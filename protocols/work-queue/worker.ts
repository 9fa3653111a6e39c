/** What a worker does with a job: check the store, do the work, write the result, and delete the job from the queue. */
import { chance } from "../../sim/protocol.ts";
import { request, stopRetrying, type Attempt, type ClientState } from "./client-state.ts";
import { fenceOf } from "./rules.ts";
import { queueOf, storeOf, type Client, type Delivery, type Of, type Receipt } from "./state.ts";

/** The worker that holds this receipt, if any still does. */
export function holderOf({ attempts }: ClientState, { name, token }: Receipt): string | undefined {
  return Object.keys(attempts).find((worker) => {
    const { job } = attempts[worker]!;
    return job.name === name && job.token === token;
  });
}

const fenced = ({ name, token }: Receipt, ctx: Client): Receipt & { readonly fence: string } => ({
  name,
  token,
  fence: fenceOf(name, ctx.options.order === "key"),
});

export function startJob(state: ClientState, worker: string, job: Delivery, ctx: Client): void {
  state.attempts[worker] = { job, since: ctx.now, phase: "opening", total: 0 };
  ctx.emit("job.received", { name: job.name });
  heartbeat(state, ctx, worker);
  openJob(state, worker, ctx);
}

export function openJob(state: ClientState, worker: string, ctx: Client): void {
  const attempt = state.attempts[worker]!;
  state.attempts[worker] = { ...attempt, since: ctx.now, phase: "opening" };
  request(state, worker, storeOf(ctx), { type: "Open", ...fenced(attempt.job, ctx) }, ctx);
}

/** The first heartbeat confirms the delivery. Later ones follow only if the worker renews its lease. */
export function heartbeat(state: ClientState, ctx: Client, worker: string): void {
  const { name, token } = state.attempts[worker]!.job;
  ctx.send(queueOf(ctx), { type: "Renew", name, token });
  if (ctx.rules.renews(ctx.options)) ctx.setTimer("renew", Math.ceil(ctx.options.lease / 2), worker);
}

export function onOpened(state: ClientState, message: Of<"Opened">, _: string, ctx: Client): void {
  const worker = holderOf(state, message);
  if (worker === undefined || state.attempts[worker]!.phase !== "opening") return;
  if (message.isDone) return finish(state, worker, "done", ctx);
  stopRetrying(state, worker, ctx);
  state.attempts[worker] = { ...state.attempts[worker]!, phase: "working", total: message.total };
  ctx.setTimer("work", ctx.options.work, worker);
}

function fails({ value, schema }: Delivery, ctx: Client): boolean {
  const { poison, failures } = ctx.options;
  if (schema > ctx.rules.reads() || (poison !== 0 && value === poison)) return true;
  return failures > 0 && chance(ctx, failures);
}

export function onWorkDone(state: ClientState, ctx: Client, worker: string): void {
  const attempt = state.attempts[worker]!;
  if (fails(attempt.job, ctx)) return finish(state, worker, "failed", ctx);
  state.attempts[worker] = { ...attempt, phase: "writing" };
  request(state, worker, storeOf(ctx), { type: "Write", ...fenced(attempt.job, ctx), total: attempt.total }, ctx);
}

export function onWritten(state: ClientState, message: Of<"Written">, _: string, ctx: Client): void {
  const worker = holderOf(state, message);
  if (worker !== undefined && state.attempts[worker]!.phase === "writing") finish(state, worker, "done", ctx);
}

function reportProcessed({ job, since }: Attempt, ctx: Client): void {
  ctx.emit("job.processed", { name: job.name, took: Math.max(0, ctx.now - since) });
}

/** A poller's job waits for the rest of its batch. */
export function finish(state: ClientState, worker: string, outcome: "done" | "failed", ctx: Client): void {
  const attempt = state.attempts[worker]!;
  reportProcessed(attempt, ctx);
  if (attempt.worker === undefined) return settle(state, worker, outcome, ctx);
  stopRetrying(state, worker, ctx);
  state.attempts[worker] = { ...attempt, phase: outcome };
}

export const isProcessing = ({ phase }: Attempt): boolean =>
  phase === "opening" || phase === "working" || phase === "writing";

export function settle(state: ClientState, worker: string, outcome: "done" | "failed", ctx: Client): void {
  const attempt = state.attempts[worker]!;
  const { name, token } = attempt.job;
  state.attempts[worker] = { ...attempt, phase: "settling" };
  request(state, worker, queueOf(ctx), { type: "Settle", name, token, outcome }, ctx);
}

/** The job is settled, or the worker has lost its lease and abandons the job. */
export function endJob(state: ClientState, worker: string, ctx: Client): void {
  const attempt = state.attempts[worker]!;
  if (isProcessing(attempt)) reportProcessed(attempt, ctx);
  delete state.attempts[worker];
  stopRetrying(state, worker, ctx);
  for (const timer of ["work", "renew"] as const) ctx.cancelTimer(timer, worker);
}
