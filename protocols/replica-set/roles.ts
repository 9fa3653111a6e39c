/** Terms, and what a member does when it stops being the primary. */
import { SortedMap } from "../../sim/protocol.ts";
import { isArbiter } from "./members.ts";
import { isWritable, type Context, type State } from "./state.ts";

/** MongoDB's `replElectionTimeoutOffsetLimitFraction`. */
const RANDOM_OFFSET = 0.15;

/** An arbiter calls no election. Its timer marks the primary as down, before any secondary's timer fires. */
export function resetElectionTimer(ctx: Context): void {
  const { electionTimeout } = ctx.options;
  if (isArbiter(ctx.self, ctx)) return ctx.setTimer("election", electionTimeout);
  ctx.setTimer("election", [electionTimeout, Math.ceil(electionTimeout * (1 + RANDOM_OFFSET))]);
}

export function adoptTerm(state: State, term: number, ctx: Context): void {
  if (term <= state.term) return;
  Object.assign(state, { term, votedFor: null, primary: null, matched: 0, early: SortedMap.of() });
  ctx.persist();
  becomeSecondary(state, ctx);
}

export function becomeSecondary(state: State, ctx: Context): void {
  const wasPrimary = state.role === "primary";
  state.role = "secondary";
  state.votes = [];
  if (!wasPrimary) return;
  for (const [operation, { client }] of state.awaited.entries()) {
    ctx.send(client, { type: "NotWritablePrimary", operation });
  }
  Object.assign(state, { primary: null, progress: {}, awaited: SortedMap.of() });
  ctx.emit("primary.stepped-down", { term: state.term });
  notifyDrivers(state, ctx);
  resetElectionTimer(ctx);
}

/** Drivers learn of a new role at once, as with MongoDB's streaming `hello`. */
export function notifyDrivers(state: State, ctx: Context): void {
  for (const driver in state.drivers) {
    ctx.send(driver, { type: "HelloOk", term: state.term, isPrimary: isWritable(state), sentAt: null });
  }
}
