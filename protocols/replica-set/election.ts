/**
 * Elections as in MongoDB's protocol version 1: a dry run, then a vote in the next term. The dry run is like Raft's
 * pre-vote. It asks for votes in the next term without entering it, so a member that cannot win deposes no primary.
 *
 * An arbiter votes, but stores no data. In a takeover, a member of higher priority challenges a working primary.
 * StepUp comes from a primary that hands off, and starts an election without a dry run.
 */
import type { NodeId } from "../../sim/protocol.ts";
import { outranks } from "./handoff.ts";
import { electable, hasVote, priorityOf, voteMajority } from "./members.ts";
import { opTimeAt, reindex, timeAt } from "./oplog.ts";
import { becomePrimary } from "./primary.ts";
import { adoptTerm, resetElectionTimer } from "./roles.ts";
import type { Context, Of, State } from "./state.ts";

/**
 * In a new replica set, the first member of the highest priority calls an election at once, as after
 * `rs.initiate()`.
 */
export function onStart(state: State, ctx: Context): void {
  // The documents and indexes are rebuilt from the oplog.
  reindex(state);
  const isInitiating = state.term === 0 && ctx.self === electable(ctx)[0];
  if (isInitiating || ctx.peers.length === 0) onElectionTimeout(state, ctx);
  else resetElectionTimer(ctx);
}

export function onElectionTimeout(state: State, ctx: Context): void {
  if (state.isArbiter) state.primary = null;
  if (!mayCampaign(state, ctx)) return;
  resetElectionTimer(ctx);
  state.role = "secondary";
  requestVotes(state, /* isDryRun */ true, ctx);
}

const mayCampaign = ({ role, isStopping }: State, ctx: Context): boolean =>
  role !== "primary" && !isStopping && priorityOf(ctx.self, ctx) > 0;

/**
 * The takeover timer has fired: this member campaigns if its priority is still higher than the primary's. If its
 * oplog is behind the voters', the dry run fails, and the primary's next message schedules another takeover.
 */
export function onTakeover(state: State, ctx: Context): void {
  state.isTakeoverScheduled = false;
  const { primary } = state;
  if (primary !== null && outranks(primary, ctx)) onElectionTimeout(state, ctx);
}

export function onStepUp(state: State, { term }: Of<"StepUp">, _: NodeId, ctx: Context): void {
  if (term !== state.term || !mayCampaign(state, ctx)) return;
  resetElectionTimer(ctx);
  callElection(state, ctx);
}

function requestVotes(state: State, isDryRun: boolean, ctx: Context): void {
  const { oplog } = state;
  const term = isDryRun ? state.term + 1 : state.term;
  Object.assign(state, { isDryRun, votes: [ctx.self] });
  const last = opTimeAt(oplog, oplog.length);
  for (const peer of ctx.peers) {
    ctx.send(peer, { type: "RequestVotes", term, isDryRun, last, lastTime: timeAt(oplog, oplog.length) });
  }
  countVotes(state, ctx);
}

/**
 * An arbiter refuses its vote while it knows a primary of at least the candidate's priority. Otherwise two members that
 * reach only the arbiter would depose each other in turn (SERVER-27125).
 */
const protectsPrimary = ({ isArbiter, primary }: State, candidate: NodeId, ctx: Context): boolean =>
  isArbiter && primary !== null && primary !== candidate && priorityOf(primary, ctx) >= priorityOf(candidate, ctx);

export function onRequestVotes(state: State, request: Of<"RequestVotes">, candidate: NodeId, ctx: Context): void {
  const { term, isDryRun } = request;
  // A dry run names the term that the candidate would enter. The candidate's actual term is one lower.
  adoptTerm(state, isDryRun ? term - 1 : term, ctx);

  const mayVote = isDryRun ? term > state.term : term === state.term && (state.votedFor ?? candidate) === candidate;
  const isGranted = mayVote && !protectsPrimary(state, candidate, ctx) && ctx.rules.isUpToDate(request, state);

  if (isGranted && !isDryRun) {
    state.votedFor = candidate;
    ctx.persist();
    resetElectionTimer(ctx);
  }
  ctx.send(candidate, { type: "Vote", term: state.term, forTerm: term, isDryRun, isGranted });
}

export function onVote(state: State, vote: Of<"Vote">, voter: NodeId, ctx: Context): void {
  adoptTerm(state, vote.term, ctx);
  // Ignore a vote from an earlier round. A dry run is for the next term, and a real election for the current one.
  const isCurrent = vote.isDryRun === state.isDryRun && vote.forTerm === state.term + Number(vote.isDryRun);
  if (!vote.isGranted || !isCurrent) return;
  const isCampaigning = state.votes.length > 0;
  if (!isCampaigning || state.votes.includes(voter)) return;

  state.votes = [...state.votes, voter];
  countVotes(state, ctx);
}

function countVotes(state: State, ctx: Context): void {
  if (state.votes.filter((voter) => hasVote(voter, ctx)).length < voteMajority(ctx)) return;
  if (state.isDryRun) callElection(state, ctx);
  else becomePrimary(state, ctx);
}

function callElection(state: State, ctx: Context): void {
  adoptTerm(state, state.term + 1, ctx);
  Object.assign(state, { role: "candidate", votedFor: ctx.self });
  ctx.persist();
  ctx.emit("election.started", { term: state.term });
  requestVotes(state, /* isDryRun */ false, ctx);
}
