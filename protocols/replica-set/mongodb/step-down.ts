/**
 * `rs.stepDown()`: the primary blocks writes until a secondary has caught up, hands off, and then does not stand for
 * election for a minute. The timer `thaw` ends either wait, and `isStopping` is true during both.
 */
import { seconds, type NodeId, type Request, type Shutdown } from "../../../sim/protocol.ts";
import { handOff, shutdown as shutdownOfModel } from "../handoff.ts";
import { notifyDrivers, resetElectionTimer } from "../roles.ts";
import type { Context, State } from "./member.ts";

/** `secondaryCatchUpPeriodSecs` and `stepDownSecs`. */
const CATCH_UP = seconds(10);
const FROZEN = seconds(60);

export function onStepDown(state: State, request: Request, ctx: Context): void {
  if (request.value !== ctx.self) return ctx.reply(request, { type: "redirect", to: request.value as NodeId });
  if (state.steppingDown?.request.operation === request.operation) {
    state.steppingDown = { request, isWaiting: true };
    return;
  }
  if (state.role !== "primary" || state.isStopping) {
    return ctx.reply(request, { type: "fail", error: `${ctx.self} is not a writable primary` });
  }
  Object.assign(state, { steppingDown: { request, isWaiting: true }, isStopping: true });
  notifyDrivers(state, ctx);
  ctx.setTimer("thaw", CATCH_UP);
  handOff(state, ctx);
}

/** Runs after every handler, and replies to the command once this member is no longer the primary. */
export function confirmStepDown(state: State, ctx: Context): void {
  if (state.role === "primary" || !state.steppingDown?.isWaiting) return;
  state.steppingDown = { ...state.steppingDown, isWaiting: false };
  ctx.setTimer("thaw", FROZEN);
  ctx.reply(state.steppingDown.request, { type: "ok" });
}

export function onThaw(state: State, ctx: Context): void {
  if (state.steppingDown?.isWaiting) {
    ctx.reply(state.steppingDown.request, { type: "fail", error: "no electable secondary caught up" });
  }
  Object.assign(state, { steppingDown: null, isStopping: false });
  notifyDrivers(state, ctx);
  // The election timer does not restart itself while the member may not stand.
  if (state.role !== "primary") resetElectionTimer(ctx);
}

export const shutdown: Shutdown<State, Context> = {
  isDone: shutdownOfModel.isDone,
  begin(state, ctx) {
    state.steppingDown = null;
    ctx.cancelTimer("thaw");
    shutdownOfModel.begin(state, ctx);
  },
};
