/**
 * Recovery (Figure 5): any node finishes a stalled instance, with the value that may have committed or a no-op.
 * Line numbers are those of EPaxos* (see index.ts). A recovery's round goes through these steps:
 *
 * 1. `recover`: ask a quorum for its votes. If one has accepted a value, that value is used, as in Paxos.
 * 2. `validate`: otherwise the command may still have committed on the fast path. Its *support* is the number of
 *    nodes that voted for the proposal unchanged. That must reach `overlap`, the least number of nodes that a fast
 *    and a slow quorum share. The quorum then reports *rivals*: conflicting commands such that neither depends on
 *    the other.
 * 3. `wait`: if there are uncommitted rivals, wait until they are decided.
 * 4. `accept`: commit the proposal or a no-op on the slow path.
 *
 * A round's `late` is a value that follows from a RecoverOK which arrived after the quorum was complete. `stalled`
 * is the queue of instances to recover, and `recovering` lists those in progress.
 */
import { equal } from "../../sim/protocol.ts";
import type { NodeId } from "../../sim/protocol.ts";
import { startAccept } from "./commit.ts";
import { quorums, type EPaxosCtx } from "./context.ts";
import { conflict, conflictsIn, coordinatorOf, difference, includes, upTo, type Id } from "./dependencies.ts";
import { discover, roundOf, startRound, update } from "./instances.ts";
import type { Recover, RecoverOK, Validate, ValidateOK, Waiting } from "./messages.ts";
import { instanceOf, NO_OP } from "./state.ts";
import type { Decision, Instance, Proposal, Replies, Rival, State, Validation } from "./state.ts";

/** Without a limit, the recoveries of a backlog delay each other until they time out, and start again for ever. */
const MAX_RECOVERIES = 8;

export function onRecoveryTimeout(state: State, ctx: EPaxosCtx, id: Id): void {
  if (state.recovering.includes(id)) return startRecovery(state, ctx, id);

  ctx.cancelTimer("retransmit", id);
  if (state.submissions.has(id)) state.overdue = state.overdue.set(id, true);
  state.stalled = [...state.stalled, id];
  recoverStalled(state, ctx);
}

/** Starts queued recoveries up to the limit. One that waits for its rivals does not count: they may need one too. */
function recoverStalled(state: State, ctx: EPaxosCtx): void {
  while (state.stalled.length > 0) {
    state.recovering = state.recovering.filter((id) => state.open.has(id) && !state.waiting.includes(id));
    if (state.recovering.length >= MAX_RECOVERIES) return;
    const id = state.stalled[0]!;
    state.stalled = state.stalled.slice(1);
    state.recovering = [...state.recovering, id];
    startRecovery(state, ctx, id);
  }
}

/** Lines 43–45. Each node has its own ballots: of five nodes, the second has 2, 7, 12, … It takes its next one. */
function startRecovery(state: State, ctx: EPaxosCtx, id: Id): void {
  const promised = instanceOf(state, id).ballot;
  const candidate = promised - (promised % ctx.nodes.length) + ctx.nodes.indexOf(ctx.self) + 1;
  const ballot = candidate > promised ? candidate : candidate + ctx.nodes.length;
  ctx.emit("recovery.started", { instance: id, ballot });
  const vote = joinBallot(state, id, ballot, ctx);
  startRound(state, id, { step: "recover", replies: {} }, ctx);
  onRecoverOK(state, vote, ctx.self, ctx);
}

/** Lines 46–49. */
export function onRecover(state: State, { id, ballot }: Recover, from: NodeId, ctx: EPaxosCtx): void {
  if (ballot < instanceOf(state, id).ballot) return;
  const vote = joinBallot(state, id, ballot, ctx);
  ctx.persist();
  ctx.send(from, vote);
}

/** Promises to ignore lower ballots, and returns this node's vote on the instance. */
function joinBallot(state: State, id: Id, ballot: number, ctx: EPaxosCtx): RecoverOK {
  const instance = instanceOf(state, id);
  if (ballot > instance.ballot) update(state, id, { ballot }, ctx);
  return { type: "RecoverOK", id, ...instance, ballot, acceptedBallot: ctx.rules.ballotOfVote(instance) };
}

export const ballotOfVote = ({ acceptedBallot }: Instance): number => acceptedBallot;

export function onRecoverOK(state: State, m: RecoverOK, from: NodeId, ctx: EPaxosCtx): void {
  const round = roundOf(state, m);
  if (round?.step === "recover") {
    const replies = { ...round.replies, [from]: m };
    state.rounds = state.rounds.set(m.id, { ...round, replies });
    if (Object.keys(replies).length === quorums(ctx).slow) chooseValue(state, m.id, replies, ctx);
  } else if (round?.step === "validate" || round?.step === "wait") {
    state.rounds = state.rounds.set(m.id, { ...round, late: round.late ?? evidentValue(m.id, { [from]: m }) });
    resumeWaiting(state, ctx);
  }
}

/**
 * The value that the replies settle without validation, or null. It is the latest accepted value, as in Paxos, or else
 * a no-op if the coordinator replied, because then it has not taken the fast path.
 */
function evidentValue(id: Id, replies: Replies<Instance>): Decision | null {
  const accepted = Object.values(replies).filter(({ phase }) => phase === "accepted");
  if (accepted.length > 0) return accepted.reduce((a, b) => (b.acceptedBallot > a.acceptedBallot ? b : a));
  return replies[coordinatorOf(id)] === undefined ? null : NO_OP;
}

/** Lines 50–60. */
function chooseValue(state: State, id: Id, replies: Replies<Instance>, ctx: EPaxosCtx): void {
  const evident = evidentValue(id, replies);
  if (evident !== null) return startAccept(state, id, evident, ctx);

  const unchanged = Object.values(replies).filter(
    (reply) => reply.phase === "preaccepted" && equal(reply.deps, reply.proposal!.deps),
  );
  const support = unchanged.length;
  if (!ctx.rules.mayHaveBeenFast(support, ctx)) return startAccept(state, id, NO_OP, ctx);

  const proposal = unchanged[0]!.proposal!;
  const quorum = Object.keys(replies);
  update(state, id, { proposal }, ctx);
  startRound(state, id, { step: "validate", proposal, quorum, support, replies: {}, late: null }, ctx);
  const rivals = ctx.rules.rivalsOf(state, id, proposal);
  onValidateOK(state, { type: "ValidateOK", id, ballot: instanceOf(state, id).ballot, rivals }, ctx.self, ctx);
}

export const mayHaveBeenFast = (support: number, ctx: EPaxosCtx): boolean => support >= quorums(ctx).overlap;

/** Lines 81–87. From now on, this node's votes on conflicting commands include the instance. */
export function onValidate(state: State, { id, ballot, command, deps }: Validate, from: NodeId, ctx: EPaxosCtx): void {
  if (ballot !== instanceOf(state, id).ballot) return;
  const proposal = { command, deps };
  update(state, id, { proposal }, ctx);
  ctx.persist();
  ctx.send(from, { type: "ValidateOK", id, ballot, rivals: ctx.rules.rivalsOf(state, id, proposal) });
}

export function rivalsOf(state: State, id: Id, { command, deps }: Proposal): Rival[] {
  return difference(conflictsIn(state.byKey, command), deps).flatMap((other) => {
    const instance = instanceOf(state, other);
    const isCommitted = instance.phase === "committed";
    const value = isCommitted ? instance : (instance.proposal ?? NO_OP);
    return other !== id && lacksDependency(value, id) && conflict(command, value.command)
      ? [{ id: other, isCommitted }]
      : [];
  });
}

/** Whether the value is a command that does not depend on the instance `id`. */
const lacksDependency = (value: Decision, id: Id): value is Proposal =>
  value.command !== null && !includes(value.deps, id);

/** Lines 61–68. */
export function onValidateOK(state: State, m: ValidateOK, from: NodeId, ctx: EPaxosCtx): void {
  const before = roundOf(state, m);
  if (before?.step !== "validate") return;
  const round = { ...before, replies: { ...before.replies, [from]: m.rivals } };
  const { quorum, support, replies } = round;
  state.rounds = state.rounds.set(m.id, round);
  if (Object.keys(replies).length < quorum.length) return;

  const rivals = Object.values(replies).flat();
  ctx.sometimes(rivals.length === 0 ? "validation.passed" : "validation.conflicted");
  if (rivals.length === 0) return startAccept(state, m.id, round.proposal, ctx);
  // With the least support, the fast path needed the vote of every node outside our quorum. A rival's coordinator
  // is one of those, and would not have voted for the proposal unchanged.
  const cannotHaveBeenFast =
    support === quorums(ctx).overlap && rivals.some(({ id }) => !quorum.includes(coordinatorOf(id)));
  if (cannotHaveBeenFast || rivals.some(({ isCommitted }) => isCommitted)) return startAccept(state, m.id, NO_OP, ctx);

  ctx.sometimes("recovery.waited");
  for (const { id } of rivals) discover(state, upTo(id), ctx);
  startRound(state, m.id, { ...round, step: "wait" }, ctx);
  state.waiting = [...state.waiting, m.id];
  onWaiting(state, { type: "Waiting", id: m.id, support }, ctx.self, ctx);
}

/** Without this message, the recoveries of two rivals could wait for each other until they time out. */
export function onWaiting(state: State, { id, support }: Waiting, _from: NodeId, ctx: EPaxosCtx): void {
  if (support > quorums(ctx).overlap) state.wellSupported = state.wellSupported.set(id, true);
  resumeWaiting(state, ctx);
}

/** For a handler that may commit the rival of a waiting recovery. */
export function thenResume<M>(handler: (state: State, m: M, from: NodeId, ctx: EPaxosCtx) => void): typeof handler {
  return (state, m, from, ctx) => {
    handler(state, m, from, ctx);
    resumeWaiting(state, ctx);
  };
}

function resumeWaiting(state: State, ctx: EPaxosCtx): void {
  state.waiting = state.waiting.filter((id) => state.rounds.get(id)?.step === "wait");
  for (const id of state.waiting) {
    const round = state.rounds.get(id)!;
    const value = round.step === "wait" ? valueAfterWaiting(state, id, round) : null;
    if (value !== null) startAccept(state, id, value, ctx);
  }
  recoverStalled(state, ctx);
}

/** Lines 69–80. Null while the recovery must go on waiting. */
function valueAfterWaiting(state: State, id: Id, { replies, proposal, late }: Validation): Decision | null {
  const rivals = Object.values(replies).flat();
  const committed = rivals.map((rival) => instanceOf(state, rival.id)).filter(({ phase }) => phase === "committed");
  if (committed.some((rival) => lacksDependency(rival, id))) return NO_OP;
  if (committed.length === rivals.length) return proposal;
  return rivals.some((rival) => state.wellSupported.has(rival.id)) ? NO_OP : late;
}
