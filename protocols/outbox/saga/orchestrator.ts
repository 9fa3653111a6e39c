/**
 * The saga's orchestrator, on the first node. Like an outbox, it saves each decision before it acts, and retries until
 * the service responds. A saga is one order, with a step on each other node. While it is "doing", `at` counts up
 * through the steps. After a refusal or a timeout it is "undoing", and `at` counts down as the steps are compensated.
 */
import type { Request } from "../../../sim/protocol.ts";
import type { Node, Of, Saga, State } from "./state.ts";

const isFinished = ({ phase }: Saga): boolean => phase === "done" || phase === "undone";

export function onOrder(state: State, request: Request, ctx: Node): void {
  if (ctx.self !== ctx.nodes[0]) return ctx.reply(request, { type: "redirect", to: ctx.nodes[0] });
  const { operation: saga } = request;
  state.requests[saga] = request;
  const known = state.sagas.get(saga);
  if (known === undefined) {
    ctx.emit("saga.started", { saga });
    advance(state, saga, { at: 0, last: 0, phase: "doing", since: ctx.now }, ctx);
  } else if (isFinished(known)) {
    respond(state, saga, known, ctx);
  }
}

/** After a restart, unfinished sagas continue from their saved step. */
export function resume(state: State, ctx: Node): void {
  for (const [number, saga] of state.sagas) if (!isFinished(saga)) advance(state, number, saga, ctx);
  reportUncompensated(state, ctx);
}

/** Saves the saga's next state, and then calls the next service or responds to the client. */
function advance(state: State, saga: number, next: Saga, ctx: Node): void {
  const isOver = next.phase === "doing" ? next.at >= ctx.peers.length : next.at < 0;
  const finalPhase = next.phase === "doing" ? "done" : "undone";
  const current: Saga = isOver ? { ...next, phase: finalPhase } : next;
  state.sagas = state.sagas.set(saga, current);
  ctx.persist();

  for (const timer of ["again", "giveUp"] as const) ctx.cancelTimer(timer, String(saga));
  if (isOver) {
    ctx.emit(current.phase === "done" ? "saga.done" : "saga.undone", {
      saga,
      took: Math.max(0, ctx.now - current.since),
    });
    return respond(state, saga, current, ctx);
  }
  if (current.phase === "doing") ctx.setTimer("giveUp", ctx.options.patience, String(saga));
  callService(state, ctx, String(saga));
}

const serviceOf = (saga: Saga, ctx: Node): string =>
  ctx.peers[saga.phase === "doing" ? saga.at : ctx.rules.compensator(saga)] as string;

export function callService(state: State, ctx: Node, key: string): void {
  const saga = state.sagas.get(Number(key)) as Saga;
  ctx.send(serviceOf(saga, ctx), { type: saga.phase === "doing" ? "Do" : "Undo", saga: Number(key) });
  ctx.setTimer("again", Math.ceil(ctx.options.patience / 2), key);
}

function respond(state: State, saga: number, { phase }: Saga, ctx: Node): void {
  const request = state.requests[saga];
  if (request !== undefined) {
    ctx.reply(request, phase === "done" ? { type: "ok" } : { type: "fail", error: "order-cancelled" });
  }
  delete state.requests[saga];
}

export function cancel(state: State, saga: number, hasRefused: boolean, ctx: Node): void {
  const current = state.sagas.get(saga) as Saga;
  const last = ctx.rules.firstToCompensate(current.at, hasRefused);
  advance(state, saga, { ...current, phase: "undoing", at: last, last }, ctx);
}

export function onDid(state: State, { saga, isDone }: Of<"Did">, from: string, ctx: Node): void {
  const current = state.sagas.get(saga);
  if (current?.phase !== "doing" || serviceOf(current, ctx) !== from) return;
  if (isDone) advance(state, saga, { ...current, at: current.at + 1 }, ctx);
  else cancel(state, saga, true, ctx);
}

export function onUndid(state: State, { saga }: Of<"Undid">, from: string, ctx: Node): void {
  const current = state.sagas.get(saga);
  if (current?.phase !== "undoing" || serviceOf(current, ctx) !== from) return;
  advance(state, saga, { ...current, at: ctx.rules.nextToCompensate(current.at) }, ctx);
}

export function onReconcile(state: State, { sagas }: Of<"Reconcile">, from: string, ctx: Node): void {
  state.uncompensated[from] = sagas;
  reportUncompensated(state, ctx);
}

/** Counts each order once, however many of its steps remain in effect. */
function reportUncompensated(state: State, ctx: Node): void {
  const reported = new Set(Object.values(state.uncompensated).flat());
  const cancelled = [...reported].filter((saga) => state.sagas.get(saga)?.phase === "undone");
  ctx.emit("sagas.reconciled", { uncompensated: cancelled.length });
}
