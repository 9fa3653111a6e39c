/**
 * A client produces jobs and runs workers. By default it has one worker, which receives a job whenever the workload
 * issues a dequeue. With the option `workers` it has that many, and they poll on their own, or
 * share a poller (`poller.ts`).
 *
 * - A *dequeue* is the workload's operation. `ctx.isOpen` says whether it has neither completed nor timed out.
 * - A *receive*, or poll, is one request for jobs, and the queue replies with Leased or Empty. Its `operation` is the
 *   dequeue that it serves, or null if the worker polls on its own.
 * - `attempts` has the job that each worker is processing. The message Over says that a job's lease has ended.
 * - A *hidden* job is in the queue, but cannot be received now. `isDrained` says that there are no hidden jobs either.
 */
import { defineClient, ms, seconds, type Operation } from "../../sim/protocol.ts";
import { onRetry, request, RETRY_INTERVAL, stopRetrying, type ClientState, type Poll } from "./client-state.ts";
import { pollerOptions, type Options } from "./options.ts";
import { dispatch, hold, POLLER, wanted } from "./poller.ts";
import type { Rules } from "./rules.ts";
import { queueOf, type Client, type ClientTimer, type Message, type Of } from "./state.ts";
import { endJob, heartbeat, holderOf, onOpened, onWorkDone, onWritten, startJob } from "./worker.ts";

/** The worker that serves the workload's dequeues. */
const FIRST_WORKER = "w1";
/** A worker that polls on its own starts at most one empty receive in this time. */
const IDLE_INTERVAL = ms(100);
/** A dequeue waits at least this long for a busy worker before it is refused. */
const BUSY_WAIT = ms(250);
/** A long poll is sent again this often, in case the request or its response was lost. */
const LONG_POLL_RETRY = seconds(1);

/** The sessions of `workload.final` drain the queue, so they keep polling while any job is hidden. */
const isDraining = (ctx: Client): boolean => ctx.self.startsWith("final-");
const pollsOnItsOwn = (ctx: Client): boolean => ctx.options.workers > 0 && !isDraining(ctx);
const hasPoller = (ctx: Client): boolean => pollsOnItsOwn(ctx) && pollerOptions(ctx.options).length > 0;

function boot(ctx: Client): ClientState {
  if (hasPoller(ctx)) ctx.setTimer("receive", [0, IDLE_INTERVAL], POLLER);
  const workers = pollsOnItsOwn(ctx) && !hasPoller(ctx) ? ctx.options.workers : 0;
  for (let number = 1; number <= workers; number += 1) ctx.setTimer("receive", [0, IDLE_INTERVAL], `w${number}`);
  return { requests: {}, enqueues: {}, dequeues: [], lastReceive: 0, lastResponseAt: 0, polls: {}, attempts: {} };
}

function enqueue(state: ClientState, operation: Operation, ctx: Client): void {
  const { operation: id, key, value } = operation;
  state.enqueues[id] = operation;
  ctx.emit("job.sent"); // OpenTelemetry counts the messages that a producer attempted to send, acknowledged or not.
  request(state, `enqueue ${id}`, queueOf(ctx), { type: "Enqueue", id, key, value, schema: ctx.rules.writes() }, ctx);
}

function onEnqueued(state: ClientState, { id }: Of<"Enqueued">, _: string, ctx: Client): void {
  const operation = state.enqueues[id];
  if (operation === undefined) return;
  stopRetrying(state, `enqueue ${id}`, ctx);
  delete state.enqueues[id];
  ctx.complete(operation, { type: "ok" });
}

function dequeue(state: ClientState, operation: Operation, ctx: Client): void {
  if (pollsOnItsOwn(ctx)) return ctx.complete(operation, { type: "fail", error: "worker-busy" });

  const { wait } = ctx.options;
  if (wait > 0 && !isDraining(ctx)) ctx.emit("poll.started", { operation: operation.operation, f: "dequeue", wait });
  state.dequeues = [...state.dequeues, { operation, since: ctx.now }];
  receiveNext(state, FIRST_WORKER, ctx);
  if (state.dequeues.length > 0 && !isDraining(ctx)) {
    ctx.setTimer("busy", Math.max(BUSY_WAIT, wait), String(operation.operation));
  }
}

/** A busy worker is not an outage, so the dequeue is refused. If the worker is stuck waiting for a node, it times out. */
function onBusyTimeout(state: ClientState, ctx: Client, id: string): void {
  const waiting = state.dequeues.find(({ operation }) => String(operation.operation) === id);
  if (waiting === undefined || !ctx.isOpen(waiting.operation)) return;

  const isProgressing = state.attempts[FIRST_WORKER]?.phase === "working" || state.lastResponseAt > waiting.since;
  if (!isProgressing) return ctx.setTimer("busy", RETRY_INTERVAL, id);
  state.dequeues = state.dequeues.filter((other) => other !== waiting);
  ctx.complete(waiting.operation, { type: "fail", error: "worker-busy" });
}

/** Starts a receive if the worker is idle and has a reason to. */
function receiveNext(state: ClientState, worker: string, ctx: Client): void {
  if (state.polls[worker] !== undefined || state.attempts[worker] !== undefined) return;
  if (worker === POLLER) {
    const max = wanted(state, ctx);
    if (max > 0) startPoll(state, worker, { operation: null, since: ctx.now, max }, ctx);
    return;
  }
  if (pollsOnItsOwn(ctx)) return startPoll(state, worker, { operation: null, since: ctx.now }, ctx);

  const [first, ...others] = state.dequeues.filter(({ operation }) => ctx.isOpen(operation));
  state.dequeues = others;
  if (first !== undefined) startPoll(state, worker, first, ctx);
}

function startPoll(state: ClientState, worker: string, poll: Omit<Poll, "id">, ctx: Client): void {
  state.lastReceive += 1;
  state.polls[worker] = { ...poll, id: state.lastReceive };
  sendPoll(state, worker, ctx);
}

function sendPoll(state: ClientState, worker: string, ctx: Client): void {
  const { id, operation, since, max } = state.polls[worker]!;
  // A retry of a long poll waits only for the rest of the original time.
  const wait = isDraining(ctx) ? 0 : Math.max(0, ctx.options.wait - Math.max(0, ctx.now - since));
  ctx.send(queueOf(ctx), {
    type: "Dequeue",
    worker,
    id,
    key: operation?.key ?? null,
    wait,
    ...(max !== undefined && { max }),
  });
  ctx.setTimer("receive", Math.min(wait + RETRY_INTERVAL, LONG_POLL_RETRY), worker);
}

const isWanted = (poll: Poll | undefined, ctx: Client): poll is Poll =>
  poll !== undefined && (poll.operation === null || ctx.isOpen(poll.operation));

/** Retries a receive that has no response, or ends an idle worker's pause. */
function onReceiveTimer(state: ClientState, ctx: Client, worker: string): void {
  if (isWanted(state.polls[worker], ctx)) return sendPoll(state, worker, ctx);
  delete state.polls[worker];
  receiveNext(state, worker, ctx);
}

function endPoll(state: ClientState, worker: string, ctx: Client): void {
  delete state.polls[worker];
  state.lastResponseAt = ctx.now;
  ctx.cancelTimer("receive", worker);
}

function onEmpty(state: ClientState, { worker, id, isDrained }: Of<"Empty">, _: string, ctx: Client): void {
  const poll = state.polls[worker];
  if (poll?.id !== id) return;

  const { operation, since } = poll;
  endPoll(state, worker, ctx);
  ctx.emit("receive.empty");
  if (operation === null) return ctx.setTimer("receive", Math.max(0, IDLE_INTERVAL - (ctx.now - since)), worker);
  if (!isDrained && isDraining(ctx)) {
    state.dequeues = [{ operation, since }, ...state.dequeues];
    return ctx.setTimer("receive", RETRY_INTERVAL, worker);
  }

  // An empty receive proves that no job is left only if none is hidden, and no worker polls on its own, outside the
  // history. Otherwise `version: 1` marks it, so that the `delivered` check does not report a missing job as lost.
  const isConclusive = isDrained && ctx.options.workers === 0;
  ctx.complete(operation, { type: "ok", value: null, ...(!isConclusive && { version: 1 }) });
  receiveNext(state, worker, ctx);
}

/**
 * Handles the jobs that the poller received. It never abandons a receive, so a response with another id is a
 * duplicate.
 */
function onBatch(state: ClientState, { id, held, more = [] }: Of<"Leased">, ctx: Client): void {
  if (state.polls[POLLER]?.id !== id) return;
  endPoll(state, POLLER, ctx);
  hold(state, [held, ...more], ctx);
  dispatch(state, ctx);
  receiveNext(state, POLLER, ctx);
}

function onLeased(state: ClientState, message: Of<"Leased">, _: string, ctx: Client): void {
  const { worker, id, held } = message;
  if (worker === POLLER) return onBatch(state, message, ctx);
  // A duplicate of a lease that a worker already holds.
  if (holderOf(state, held) !== undefined) return;

  const poll = state.polls[worker];
  // A job that this worker no longer waits for goes back to the queue.
  if (!isWanted(poll, ctx) || poll.id !== id) {
    return ctx.send(queueOf(ctx), { type: "Settle", name: held.name, token: held.token, outcome: "returned" });
  }

  endPoll(state, worker, ctx);
  if (poll.operation !== null) ctx.complete(poll.operation, { type: "ok", value: held.value });
  startJob(state, worker, held, ctx);
}

function onOver(state: ClientState, message: Of<"Over">, _: string, ctx: Client): void {
  const worker = holderOf(state, message);
  if (worker === undefined) return;
  endJob(state, worker, ctx);
  advanceBatches(state, ctx);
  receiveNext(state, hasPoller(ctx) ? POLLER : worker, ctx);
}

export function advanceBatches(state: ClientState, ctx: Client): void {
  if (hasPoller(ctx)) dispatch(state, ctx);
}

export const client = defineClient<ClientState, Message, ClientTimer, Options, Rules>({
  boot,
  onOperation: { enqueue, dequeue },
  onMessage: {
    Enqueued: onEnqueued,
    Empty: onEmpty,
    Leased: onLeased,
    Opened(state, message, from, ctx) {
      onOpened(state, message, from, ctx);
      advanceBatches(state, ctx);
    },
    Written(state, message, from, ctx) {
      onWritten(state, message, from, ctx);
      advanceBatches(state, ctx);
    },
    Over: onOver,
  },
  onTimer: {
    again: onRetry,
    receive: onReceiveTimer,
    busy: onBusyTimeout,
    renew: heartbeat,
    work(state, ctx, worker) {
      onWorkDone(state, ctx, worker);
      advanceBatches(state, ctx);
    },
  },
});
