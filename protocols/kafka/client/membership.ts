/**
 * A consumer's membership in its group, and its offset commits. A `generation` of -1 means that it is not a member.
 * A request in `calls` is in flight. Handlers only set `needsJoin`, `isLost` or `assignment`, and the poll loop acts
 * on them between two polls.
 *
 * A generation is one assignment of partitions to the group's members. `owned` lists this consumer's partitions, and
 * `shared` is how many the topic had for that assignment. An error code of "" means success. `answered` returns
 * undefined if a response does not complete the request in flight. `ctx.rules` has what a mutant may replace.
 */
import { us, type NodeId } from "../../../sim/protocol.ts";
import type { Membership, Of } from "../messages.ts";
import { isLibrdkafka } from "../options.ts";
import { NO_LEADER, OFFSETS, partitionCount, type Table } from "../topics.ts";
import { answered, call, cancelCall, leaderOf, refreshMetadata } from "./connection.ts";
import { forgetPositions } from "./fetcher.ts";
import { abortTransaction } from "./outcome.ts";
import { NO_WATERMARK, type Client, type Consumer } from "./state.ts";

export const membershipOf = ({ group, member, generation }: Consumer): Membership => ({ group, member, generation });

export function join(state: Consumer, ctx: Client): void {
  state.needsJoin = false;
  state.member ||= `${ctx.self}/${state.nextId}`;
  const partitions = partitionCount(state.leaders, ctx.options);
  const grownTopic = partitions > ctx.options.partitions && { partitions };
  call(state, "join", { type: "JoinGroup", ...membershipOf(state), owned: state.owned, ...grownTopic }, ctx);
}

/** New partitions have no consumer until a member finds them in its metadata and starts a rebalance. */
export const findsNewPartitions = (state: Consumer, ctx: Client): boolean =>
  state.generation >= 0 && state.calls.join === undefined && partitionCount(state.leaders, ctx.options) > state.shared;

export function onJoinResponse(state: Consumer, response: Of<"JoinGroupResponse">, _: NodeId, ctx: Client): void {
  if (answered(state, "join", response, ctx) === undefined) return;

  const { generation } = response;
  // A commit that is still in flight has the old generation, so send it again with the new one.
  const pending = state.calls.commit;
  if (pending?.type === "OffsetCommit") call(state, "commit", { ...pending, generation }, ctx);
  if (response.error !== "") return loseMembership(state, ctx);

  state.generation = generation;
  state.transactionOffsets &&= { ...state.transactionOffsets, generation };
  state.assignment = { partitions: response.assignment, members: response.members };
  state.awaitsHeartbeat = false;
  state.shared = response.partitions ?? ctx.options.partitions;
  state.needsJoin ||= ctx.rules.findsNewPartitions(state, ctx);

  ctx.setTimer("heartbeat", ctx.options.heartbeatInterval);
  ctx.rules.watchPoll(state, ctx);
  renewSession(ctx);
}

/** librdkafka times its session itself. Java's consumer keeps its partitions until the coordinator rejects it. */
function renewSession(ctx: Client): void {
  if (isLibrdkafka(ctx.options)) ctx.setTimer("sb_session", ctx.options.sessionTimeout);
}

export function onSessionTimeout(state: Consumer, ctx: Client): void {
  if (state.generation >= 0 && state.calls.join === undefined) loseMembership(state, ctx);
}

/** The application finds out only at its next poll, and processes the records it already has until then. */
function loseMembership(state: Consumer, ctx: Client): void {
  Object.assign(state, { member: "", generation: -1, isLost: true, needsJoin: true, assignment: null });
  cancelCall(state, "join", ctx);
}

/** A static member stays in the group until its session expires. */
export function leaveGroup(state: Consumer, ctx: Client): void {
  const coordinator = leaderOf(state, OFFSETS);
  if (state.member !== "" && coordinator !== NO_LEADER && !ctx.options.staticMembership) {
    ctx.send(coordinator, { type: "LeaveGroup", ...membershipOf(state) });
  }
}

/** Heartbeats come from a background thread, so they alone do not show that the application makes progress (KIP-62). */
export const hasMissedPoll = (state: Consumer, ctx: Client): boolean =>
  state.pollDeadline !== null && ctx.now > state.pollDeadline;

/**
 * Sets a timer if the poll deadline comes before the next heartbeat. Kafka's heartbeat thread checks the deadline every
 * `retry.backoff.ms`, not only when a heartbeat is due.
 */
export function watchPoll({ pollDeadline }: Consumer, ctx: Client): void {
  if (pollDeadline === null || pollDeadline > ctx.now + ctx.options.heartbeatInterval) return;
  ctx.setTimer("pollDeadline", Math.max(0, pollDeadline - ctx.now) + us(1));
}

export function onPollDeadline(state: Consumer, ctx: Client): void {
  if (state.generation < 0 || !ctx.rules.hasMissedPoll(state, ctx)) return;
  ctx.emit("poll.timeout", { group: state.group });
  leaveGroup(state, ctx);
  loseMembership(state, ctx);
}

export function onHeartbeatTimer(state: Consumer, ctx: Client): void {
  onPollDeadline(state, ctx);
  if (state.generation < 0) return;
  ctx.setTimer("heartbeat", ctx.options.heartbeatInterval);
  ctx.rules.watchPoll(state, ctx);

  const coordinator = leaderOf(state, OFFSETS);
  if (state.calls.join !== undefined) return;
  if (state.awaitsHeartbeat || coordinator === NO_LEADER) refreshMetadata(state, ctx);
  if (coordinator === NO_LEADER) return;

  state.awaitsHeartbeat = true;
  state.heartbeatAt = ctx.now;
  ctx.send(coordinator, { type: "Heartbeat", ...membershipOf(state) });
}

export function onHeartbeatResponse(state: Consumer, response: Of<"HeartbeatResponse">, _: NodeId, ctx: Client): void {
  const { member, generation, error } = response;
  const isStale = member !== state.member || generation !== state.generation;
  if (isStale || state.calls.join !== undefined) return;

  state.awaitsHeartbeat = false;
  if (error === "" || error === "REBALANCE_IN_PROGRESS") renewSession(ctx);
  if (error === "NOT_LEADER_OR_FOLLOWER") refreshMetadata(state, ctx);
  else if (error === "REBALANCE_IN_PROGRESS") state.needsJoin = true;
  else if (error !== "") loseMembership(state, ctx);
}

/** All positions if any has changed since the last commit, and otherwise undefined. */
export function uncommitted(state: Consumer, positions: Table<number> = state.positions): Table<number> | undefined {
  for (const partition in positions) if (positions[partition] !== state.committed[partition]) return { ...positions };
  return undefined;
}

/** With `waits`, the poll loop stops until the coordinator has answered. */
export function commit(state: Consumer, offsets: Table<number>, waits: boolean, ctx: Client): void {
  Object.assign(state.committed, offsets);
  state.awaitsCommit = waits;
  call(state, "commit", { type: "OffsetCommit", ...membershipOf(state), offsets }, ctx);
}

export function onCommitResponse(state: Consumer, response: Of<"OffsetCommitResponse">, _: NodeId, ctx: Client): void {
  const { error } = response;
  // The rebalance that this consumer waits for has completed. It repeats the commit when it has the new generation.
  if (error === "ILLEGAL_GENERATION" && state.calls.join !== undefined) return;
  if (answered(state, "commit", response, ctx) === undefined) return;

  state.awaitsCommit = false;
  state.transactionOffsets = null;
  if (error === "") return;
  abortTransaction(state, ctx);
  if (error !== "INVALID_PRODUCER_EPOCH") loseMembership(state, ctx);
  // The commit before processing has failed, so drop the polled records whose processing has not begun.
  if (ctx.options.commit === "before") state.polled.length = state.processing;
}

/** Gives up partitions. If they are `lost`, another member may own them already, so there was no chance to commit. */
export function revoke(state: Consumer, partitions: readonly string[], lost: boolean, ctx: Client): void {
  if (partitions.length === 0) return;
  const uncommittedPartitions = partitions.filter(
    (partition) => state.positions[partition] !== state.committed[partition],
  );
  ctx.emit("partitions.revoked", { group: state.group, partitions, lost, uncommitted: uncommittedPartitions });

  state.owned = state.owned.filter((partition) => !partitions.includes(partition));
  forgetPositions(state, partitions);
  for (const partition of partitions) delete state.eventTimes[partition];
  cancelCall(state, "offsets", ctx);
  cancelCall(state, "commit", ctx);
  state.fetches = {};
}

/** A consumer commits before it gives up a partition, or the next owner would process its records again. */
export const commitsBeforeRevoking = (): boolean => true;

/** The partitions to give up now: those that have moved, or before a rejoin with "range" (the eager protocol), all. */
export function partitionsToRevoke(state: Consumer, ctx: Client): readonly string[] {
  const { assignment, owned, needsJoin } = state;
  if (assignment !== null) return owned.filter((partition) => !assignment.partitions.includes(partition));
  return needsJoin && ctx.options.partitionAssignmentStrategy === "range" ? owned : [];
}

export function applyAssignment(state: Consumer, ctx: Client): void {
  const { partitions, members } = state.assignment!;
  const added = partitions.filter((partition) => !state.owned.includes(partition));
  state.assignment = null;
  state.owned = partitions;

  for (const partition of added) state.activeAt[partition] = ctx.now;
  // Reset the event-time watermark. A new partition's backlog is older than it, and would all be dropped as late.
  if (added.length > 0) state.watermark = NO_WATERMARK;
  const { group, generation } = state;
  if (added.length > 0) ctx.emit("partitions.assigned", { group, generation, partitions: added, members });
}
