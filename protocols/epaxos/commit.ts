/**
 * The commit protocol (Figure 3): one round trip if a fast quorum knows of no further conflict, and otherwise two.
 * The coordinator proposes a command with its dependencies in a PreAccept, and each node votes by adding the conflicts
 * that it knows. On the slow path, an Accept round fixes the union of the votes.
 *
 * An *instance* is one slot of consensus, such as `n2.7`. Ballot 0 is its coordinator's, and higher ones are
 * recoveries. A null command is a no-op. A *submission* is a command that this node proposes, and `first` is the
 * instance of its first attempt. `state.forgotten` has the instances that a coordinator may have sent and then lost
 * in a crash.
 *
 * `ctx.rules` calls the functions of the same names here, unless a mutant replaces them. Figures and line numbers are
 * those of EPaxos*, which index.ts cites.
 */
import { equal } from "../../sim/protocol.ts";
import type { NodeId, Request } from "../../sim/protocol.ts";
import { commandsIn, takeBatch } from "../consensus/index.ts";
import { collect, redirect } from "./clients.ts";
import { quorums, type EPaxosCtx } from "./context.ts";
import { conflictsIn, idOf, union, type Deps, type Id } from "./dependencies.ts";
import { executeAfter } from "./execution.ts";
import { roundOf, startRound, update } from "./instances.ts";
import type { Accept, AcceptOK, Commit, PreAccept, PreAcceptOK } from "./messages.ts";
import { reserve, withOwnForgotten } from "./reservations.ts";
import { instanceOf, type Decision, type Instance, type State, type Submission } from "./state.ts";
import { showPath } from "./graph.ts";

export type Path = "fast" | "slow" | "recovered";

const nextId = ({ known }: State, { self }: EPaxosCtx): Id => idOf(self, (known[self] ?? 0) + 1);

export function onRequest(state: State, request: Request, ctx: EPaxosCtx): void {
  collect(state, request, ctx);
  submitCollected(state, ctx);
}

/** Proposes the collected requests as one command, if a batch is ready. */
function submitCollected(state: State, ctx: EPaxosCtx): void {
  const command = takeBatch(state, state.proposing > 0, ctx.options);
  if (command === undefined) return;

  const first = nextId(state, ctx);
  ctx.emit("command.proposed", { command: first });
  submit(state, { command, first }, ctx);
}

/** Lines 8–10. Proposes the command in this node's next instance, and counts the node's own vote. */
function submit(state: State, submission: Submission, ctx: EPaxosCtx): void {
  const id = nextId(state, ctx);
  const { command } = submission;
  const deps = union(conflictsIn(state.byKey, command), state.forgotten);

  state.proposing += 1;
  state.submissions = state.submissions.set(id, submission);
  update(state, id, { phase: "preaccepted", command, deps, proposal: { command, deps } }, ctx);
  // `reserve` returns whether the PreAccept may leave before the instance is on disk.
  startRound(state, id, { step: "preaccept", replies: {} }, ctx, reserve(state, id, ctx));
  onPreAcceptOK(state, { type: "PreAcceptOK", id, deps }, ctx.self, ctx);
}

/** Lines 11–18. A retransmission gets the same vote. */
export function onPreAccept(state: State, { id, command, deps }: PreAccept, from: NodeId, ctx: EPaxosCtx): void {
  const { ballot, phase } = instanceOf(state, id);
  if (ballot > 0 || phase === "accepted") return;

  if (phase === "initial") {
    const vote = withOwnForgotten(state, union(deps, conflictsIn(state.byKey, command)), ctx);
    update(state, id, { phase: "preaccepted", command, deps: vote, proposal: { command, deps } }, ctx);
    ctx.rules.saveVote(ctx);
    executeAfter(state, id, ctx);
  }
  ctx.send(from, { type: "PreAcceptOK", id, deps: instanceOf(state, id).deps });
}

export const saveVote = (ctx: EPaxosCtx): void => ctx.persist();

/** Lines 19–25. One differing vote ends the fast path: waiting for distant nodes can cost more than a second round. */
export function onPreAcceptOK(state: State, { id, deps }: PreAcceptOK, from: NodeId, ctx: EPaxosCtx): void {
  const round = state.rounds.get(id);
  if (round?.step !== "preaccept" || round.replies[from] !== undefined) return;

  const replies = { ...round.replies, [from]: deps };
  state.rounds = state.rounds.set(id, { ...round, replies });
  const votes = Object.values(replies);
  const { slow } = quorums(ctx);
  if (votes.length < slow) return;

  const isUnanimous = votes.every((vote) => equal(vote, instanceOf(state, id).deps));
  if (!isUnanimous) takeSlowPath(state, ctx, id);
  else if (ctx.rules.isFastQuorum(votes.length, ctx)) decide(state, id, "fast", ctx);
  // A slow quorum agrees so far. Wait a little for the rest of the fast quorum.
  else if (votes.length === slow) ctx.setTimer("fastPath", ctx.options.fastPathTimeout, id);
}

export const isFastQuorum = (votes: number, ctx: EPaxosCtx): boolean => votes >= quorums(ctx).fast;
export const mergeVotes = (votes: readonly Deps[]): Deps => votes.reduce(union);

export function takeSlowPath(state: State, ctx: EPaxosCtx, id: Id): void {
  const round = state.rounds.get(id);
  if (round?.step !== "preaccept") return;
  const deps = ctx.rules.mergeVotes(Object.values(round.replies));
  ctx.emit("slow-path.started", { instance: id });
  startAccept(state, id, { command: instanceOf(state, id).command, deps }, ctx);
}

export function startAccept(state: State, id: Id, { command, deps }: Decision, ctx: EPaxosCtx): void {
  const { ballot } = instanceOf(state, id);
  update(state, id, { phase: "accepted", acceptedBallot: ballot, command, deps }, ctx);
  startRound(state, id, { step: "accept", replies: {} }, ctx);
  onAcceptOK(state, { type: "AcceptOK", id, ballot }, ctx.self, ctx);
}

/** Lines 26–33. */
export function onAccept(state: State, { id, ballot, command, deps }: Accept, from: NodeId, ctx: EPaxosCtx): void {
  const instance = instanceOf(state, id);
  if (!ctx.rules.mayAccept(instance, ballot)) return;

  const isDuplicate = instance.phase === "accepted" && instance.acceptedBallot === ballot;
  if (!isDuplicate) update(state, id, { phase: "accepted", ballot, acceptedBallot: ballot, command, deps }, ctx);
  ctx.persist();
  ctx.send(from, { type: "AcceptOK", id, ballot });
}

export const mayAccept = (instance: Instance, ballot: number): boolean => ballot >= instance.ballot;

/** Lines 34–36. */
export function onAcceptOK(state: State, m: AcceptOK, from: NodeId, ctx: EPaxosCtx): void {
  const round = roundOf(state, m);
  if (round?.step !== "accept") return;

  const replies = { ...round.replies, [from]: true as const };
  state.rounds = state.rounds.set(m.id, { ...round, replies });
  if (Object.keys(replies).length >= quorums(ctx).slow) decide(state, m.id, m.ballot === 0 ? "slow" : "recovered", ctx);
}

/** Commits the instance, and announces the outcome to the peers. */
function decide(state: State, id: Id, path: Path, ctx: EPaxosCtx): void {
  const { command, deps, ballot } = instanceOf(state, id);
  update(state, id, { phase: "committed" }, ctx);
  showPath(state, id, path);

  // A fast commit must be on disk before it is announced: recovery discards a command whose coordinator does not
  // remember committing it.
  if (path === "fast") ctx.persist();
  if (path === "recovered") ctx.emit("recovery.completed", { instance: id, ballot, isNoOp: command === null });
  for (const peer of ctx.peers) ctx.send(peer, { type: "Commit", id, command, deps });
  afterCommit(state, id, path, ctx);
}

/** Lines 37–42. It needs no sync, because a node that forgets the outcome learns it again. */
export function onCommit(state: State, { id, command, deps }: Commit, _from: NodeId, ctx: EPaxosCtx): void {
  if (instanceOf(state, id).phase === "committed") return;
  update(state, id, { phase: "committed", command, deps }, ctx);
  afterCommit(state, id, "recovered", ctx);
}

/**
 * If this node submitted the instance, reports its outcome. If recovery chose a no-op instead of the command, it is
 * proposed once more. `path` is used only for that report.
 */
function afterCommit(state: State, id: Id, path: Path, ctx: EPaxosCtx): void {
  const submission = state.submissions.get(id);
  if (submission !== undefined) {
    const { command, first } = submission;
    state.proposing -= 1;
    if (instanceOf(state, id).command !== null) {
      ctx.emit("command.committed", { command: first, path: first === id ? path : "recovered" });
    } else if (first === id) {
      submit(state, submission, ctx);
    } else {
      // Give up after the second attempt. The client retries too, and unlimited proposals would sustain an overload.
      ctx.emit("command.abandoned", { command: first });
      redirect(state, commandsIn(command), ctx);
    }
  }

  executeAfter(state, id, ctx);
  submitCollected(state, ctx);
}
