/** Clients' commands on a replica. The state machine and the sessions are those of Multi-Paxos. */
import type { Completion, NodeId, Reply } from "../../sim/protocol.ts";
import { applyOnce, earlierReply } from "../multi-paxos/index.ts";
import type { Command } from "./blocks.ts";
import { leaderOf, type HotStuffCtx } from "./context.ts";
import type { Submit } from "./messages.ts";
import { lastCommitted, termOf, type State } from "./state.ts";

export function onSubmit(state: State, { command }: Submit, from: NodeId, ctx: HotStuffCtx): void {
  const earlier = earlierReply(state, command);
  if (earlier !== undefined) return respond(command, earlier, ctx);
  if (isAbandoned(state, command)) return;
  if (state.pending.has(command.operation)) {
    // A client that retries may be unable to reach the leader.
    if (from === command.client) forward(state, command, ctx);
    return;
  }
  state.pending = state.pending.set(command.operation, command);
  if (state.pending.size === 1) resetViewTimer(state, ctx);
}

/** Its client no longer waits for it, so no leader needs to propose it. */
export const isAbandoned = ({ sessions }: State, { client, sequence }: Command): boolean =>
  sequence < (sessions.get(client)?.firstOpen ?? 1);

export function forward(state: State, command: Command, ctx: HotStuffCtx): void {
  if (state.role === "follower") ctx.send(leaderOf(termOf(state), ctx), { type: "Submit", command });
}

export function execute(state: State, command: Command, ctx: HotStuffCtx): void {
  state.pending = state.pending.delete(command.operation);
  const reply = applyOnce(state, command, ++state.applied);
  if (reply !== undefined) respond(command, reply, ctx);
}

function respond({ client, sequence }: Command, reply: Reply, ctx: HotStuffCtx): void {
  ctx.send(client, { type: "Result", sequence, result: reply as Completion });
}

/** Only a replica with pending commands suspects the leader. The timeout grows until a term is long enough to commit. */
export function resetViewTimer(state: State, ctx: HotStuffCtx): void {
  if (state.pending.size === 0) ctx.cancelTimer("view");
  else ctx.setTimer("view", ctx.options.viewTimeout * Math.max(1, termOf(state) - lastCommitted(state).term));
}
