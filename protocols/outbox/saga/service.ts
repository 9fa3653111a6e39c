/** A service that executes one step of each order, and compensates it on request. */
import { chance, ms } from "../../../sim/protocol.ts";
import type { Node, Of, State } from "./state.ts";

const RECONCILE_INTERVAL = ms(250);

export function onDo(state: State, { saga }: Of<"Do">, from: string, ctx: Node): void {
  const before = state.steps.get(saga);
  if (before === undefined) {
    const refuses = chance(ctx, ctx.options.refusals);
    state.steps = state.steps.set(saga, refuses ? "refused" : "done");
  } else if (before === "undone" && !ctx.rules.isCancelled(before, ctx.options)) executeLate(state, saga, ctx);
  ctx.persist();
  ctx.send(from, { type: "Did", saga, isDone: state.steps.get(saga) === "done" });
}

/** Retried requests and compensations can interleave, so a step may run late several times. It is counted once. */
function executeLate(state: State, saga: number, ctx: Node): void {
  state.steps = state.steps.set(saga, "done");
  if (state.late.has(saga)) return;
  if (state.late.size === 0) ctx.setTimer("reconcile", RECONCILE_INTERVAL);
  state.late = state.late.set(saga, true);
  ctx.emit("step.after-its-undoing", { saga });
}

export function onUndo(state: State, { saga }: Of<"Undo">, from: string, ctx: Node): void {
  // Recorded even if the step has not run, because its request may still be in flight.
  state.steps = state.steps.set(saga, "undone");
  ctx.persist();
  ctx.send(from, { type: "Undid", saga });
}

/** Once a step has run late, the service periodically reports which late steps are still in effect. */
export function reconcile({ late, steps }: State, ctx: Node): void {
  if (late.size === 0) return;
  ctx.setTimer("reconcile", RECONCILE_INTERVAL);
  const sagas = [...late.keys()].filter((saga) => steps.get(saga) === "done");
  ctx.send(ctx.nodes[0] as string, { type: "Reconcile", sagas });
}
