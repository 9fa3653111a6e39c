/** Phase 1: a proposer wins a ballot for all open slots at once, and finds the values that may have been chosen. */
import type { NodeId } from "../../sim/protocol.ts";
import { isTakeoverDue, outranks } from "../consensus/index.ts";
import type { OwnVote, PaxosCtx } from "./context.ts";
import { onHeartbeatTimeout, propose } from "./leader.ts";
import { learnAll } from "./learner.ts";
import type { PrepareReply } from "./messages.ts";
import { idleProposer, type Command, type Proposal, type State } from "./state.ts";

/** Phase 1a. */
export function onElectionTimeout(state: State, ctx: PaxosCtx): void {
  const ballot = ctx.rules.nextBallot(state, ctx);
  Object.assign(state, idleProposer(), { role: "candidate", leader: null, promised: ballot, reported: state.accepted });
  ctx.emit("election.started", { term: ballot });
  ctx.persist(); // Before any message: a restarted proposer must never reuse a ballot.
  ctx.disk.sync([ballot, 0] satisfies OwnVote);
  for (const peer of ctx.peers) ctx.send(peer, { type: "Prepare", ballot, from: state.log.length + 1 });
  ctx.setTimer("election", ctx.options.electionTimeout);
}

/** A preferred node need not catch up first, because phase 1 fetches what it lacks. */
export function takeOverIfPreferred(state: State, ctx: PaxosCtx): void {
  if (state.leader === null || !outranks(ctx.self, state.leader, ctx.options)) return;
  if (isTakeoverDue(state, ctx.options.electionTimeout[1], ctx)) onElectionTimeout(state, ctx);
}

/** Proposers use disjoint ballots (§2.5): of five nodes, the second has 2, 7, 12, … */
export function nextBallot({ promised }: State, { nodes, self }: PaxosCtx): number {
  const ballot = promised - (promised % nodes.length) + nodes.indexOf(self) + 1;
  return ballot > promised ? ballot : ballot + nodes.length;
}

export function onPrepareReply(state: State, m: PrepareReply, from: NodeId, ctx: PaxosCtx): void {
  // Also from a late reply. Otherwise a backlog that takes longer to send than a ballot lasts is requested for ever.
  if (state.role !== "leader") learnAll(state, m.from, m.chosen, ctx);
  if (state.role !== "candidate" || !ctx.rules.isOwnBallot(state, m.ballot)) return;
  for (const [slot, proposal] of m.accepted) {
    const known = state.reported.get(slot);
    state.reported = state.reported.set(slot, known === undefined ? proposal : ctx.rules.preferred(known, proposal));
  }
  countPromise(state, from, ctx);
}

export const isOwnBallot = (state: State, ballot: number): boolean => ballot === state.promised;

/** P2c: only the highest-ballot proposal among the promises can have been chosen. */
export const preferred = (known: Proposal, reported: Proposal): Proposal =>
  reported.term > known.term ? reported : known;

export const countVote = (votes: readonly NodeId[], voter: NodeId): readonly NodeId[] =>
  votes.includes(voter) ? votes : [...votes, voter];

export function countPromise(state: State, from: NodeId, ctx: PaxosCtx): void {
  state.votes = ctx.rules.countVote(state.votes, from);
  if (ctx.rules.isQuorum(state, state.votes, "election", ctx)) becomeLeader(state, ctx);
}

function becomeLeader(state: State, ctx: PaxosCtx): void {
  state.role = "leader";
  state.leader = ctx.self;
  state.lastProposed = state.log.length;
  state.lastRecovered = Math.max(state.log.length, state.reported.last()?.[0] ?? 0);
  state.fastest = [...state.votes, ...ctx.peers].reduce(countVote, []).filter((node) => node !== ctx.self);
  ctx.cancelTimer("election");
  ctx.emit("election.won", { term: state.promised, recovered: state.lastRecovered - state.log.length });
  onHeartbeatTimeout(state, ctx);
  while (state.lastProposed < state.lastRecovered) {
    const slot = state.lastProposed + 1;
    ctx.sometimes(state.reported.has(slot) ? "value.recovered" : "gap.filled");
    propose(state, ctx.rules.valueFor(state, slot), ctx);
  }
}

/** A gap is filled with a no-op, so that the slots after it can be applied (§3). */
export const valueFor = (state: State, slot: number): Command | null => state.reported.get(slot)?.command ?? null;
