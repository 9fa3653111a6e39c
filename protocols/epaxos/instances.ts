/**
 * What the paper leaves to reliable links and a failure detector: retransmission, and timers that start recovery.
 *
 * An instance is one slot of consensus. A round is one request about it that this node drives, with the replies so
 * far. An instance is `open` while it is known to exist and is not committed here, `stalled` while it waits for its
 * turn to be recovered, and `overdue` if this node submitted it and it has timed out or is being recovered.
 */
import type { NodeId } from "../../sim/protocol.ts";
import { noteCarrier, redirect, releaseCarrier } from "./clients.ts";
import type { EPaxosCtx } from "./context.ts";
import { difference, union, upTo, withCommand, type Deps, type Id } from "./dependencies.ts";
import { showVertex } from "./graph.ts";
import type { Commit, Message } from "./messages.ts";
import { instanceOf, type Instance, type Round, type State } from "./state.ts";

const MAX_BACKOFF = 3;

/** Timeouts grow with the ballot. Otherwise recoveries on a slow network keep interrupting each other. */
const backoff = ({ ballot }: Instance, { nodes }: EPaxosCtx): number =>
  Math.min(MAX_BACKOFF, 1 + Math.ceil(ballot / nodes.length));

/** Changes an instance. A change is progress, so the instance's recovery timer starts again. */
export function update(state: State, id: Id, change: Partial<Instance>, ctx: EPaxosCtx): void {
  const before = instanceOf(state, id);
  const instance = { ...before, ...change };
  state.instances = state.instances.set(id, instance);

  if (state.stalled.includes(id)) state.stalled = state.stalled.filter((other) => other !== id);
  if (instance.phase === "committed" || instance.ballot > before.ballot) endRound(state, id, ctx);
  if (instance.command === null) {
    // A null command is a no-op. The instance no longer carries the clients' commands, so retries that were waiting
    // for it are redirected, unless this node submitted it.
    const discarded = releaseCarrier(state, id, before.command);
    if (!state.submissions.has(id)) redirect(state, discarded, ctx);
  }

  if (instance.phase === "committed") {
    state.overdue = state.overdue.delete(id);
    state.open = state.open.delete(id);
    ctx.cancelTimer("recover", id);
  } else if (state.open.has(id)) {
    if (instance.ballot > 0 && state.submissions.has(id)) state.overdue = state.overdue.set(id, true);
    const [min, max] = ctx.options.recoveryTimeout;
    const factor = backoff(instance, ctx);
    ctx.setTimer("recover", [min * factor, max * factor], id);
  }

  track(state, id, ctx);
}

/** Derives the volatile state from an instance that has changed, or was read from disk. */
export function track(state: State, id: Id, ctx: EPaxosCtx): void {
  const { phase, command, proposal, deps } = instanceOf(state, id);
  const payload = command ?? proposal?.command;
  if (payload !== undefined) state.byKey = withCommand(state.byKey, id, payload);
  if (command !== null) noteCarrier(state, id, command);
  // `pending` has the committed instances that are not executed yet. Null: execution has not been tried.
  if (phase === "committed") state.pending = state.pending.set(id, null);
  discover(state, union(deps, upTo(id)), ctx);
  showVertex(state, id, phase);
}

/** Opens each instance in `existing` that is new to this node, and starts its recovery timer: execution may need it. */
export function discover(state: State, existing: Deps, ctx: EPaxosCtx): void {
  for (const id of difference(existing, state.known)) {
    if (instanceOf(state, id).phase === "committed") continue;
    state.open = state.open.set(id, true);
    ctx.setTimer("recover", ctx.options.recoveryTimeout, id);
  }
  state.known = union(state.known, existing);
}

export function commitOf(state: State, id: Id): Commit | undefined {
  const { phase, command, deps } = instanceOf(state, id);
  return phase === "committed" ? { type: "Commit", id, command, deps } : undefined;
}

/** A node that knows an instance's outcome replies with that, whatever the request and its ballot. */
export function unlessCommitted<M extends { readonly id: Id }>(
  handler: (state: State, m: M, from: NodeId, ctx: EPaxosCtx) => void,
): typeof handler {
  return (state, m, from, ctx) => {
    const commit = commitOf(state, m.id);
    if (commit === undefined) handler(state, m, from, ctx);
    else ctx.send(from, commit);
  };
}

/**
 * Starts a round. The node's own vote may count at once, because it is on disk before the round's outcome is sent.
 * `background` is passed to `ctx.persist`.
 */
export function startRound(state: State, id: Id, round: Round, ctx: EPaxosCtx, background = false): void {
  state.rounds = state.rounds.set(id, round);
  ctx.persist({ background });
  transmit(state, ctx, id);
}

/**
 * Sends the round's request to the nodes that have not replied, and sets the timer that repeats this. A recovery in
 * the step `wait` collects no replies, so it sends `Waiting` to every peer.
 */
export function transmit(state: State, ctx: EPaxosCtx, id: Id): void {
  const round = state.rounds.get(id)!;
  const message = requestOf(id, round, instanceOf(state, id));
  const recipients = round.step === "validate" ? round.quorum : ctx.peers;
  for (const node of recipients) {
    if (node === ctx.self) continue;
    if (round.step === "wait" || round.replies[node] === undefined) ctx.send(node, message);
  }
  ctx.setTimer("retransmit", ctx.options.retransmitTimeout * backoff(instanceOf(state, id), ctx), id);
}

function requestOf(id: Id, round: Round, { ballot, command, deps, proposal }: Instance): Message {
  if (round.step === "preaccept") return { type: "PreAccept", id, ...proposal! };
  if (round.step === "accept") return { type: "Accept", id, ballot, command, deps };
  if (round.step === "recover") return { type: "Recover", id, ballot };
  if (round.step === "validate") return { type: "Validate", id, ballot, ...round.proposal };
  return { type: "Waiting", id, support: round.support };
}

/** The round that a reply belongs to, unless a higher ballot has ended it. */
export const roundOf = (state: State, { id, ballot }: { id: Id; ballot: number }): Round | undefined =>
  ballot === instanceOf(state, id).ballot ? state.rounds.get(id) : undefined;

function endRound(state: State, id: Id, ctx: EPaxosCtx): void {
  if (!state.rounds.has(id)) return;
  state.rounds = state.rounds.delete(id);
  ctx.cancelTimer("retransmit", id);
  ctx.cancelTimer("fastPath", id);
}
