/**
 * The group coordinator, for Kafka's classic protocol. It runs the assignor itself, so JoinGroup and SyncGroup are one
 * request here. Each generation is committed to the offsets topic before any member learns of it.
 *
 * A rebalance collects a JoinGroup from every member in `joined`. It completes with a new generation when all have
 * joined, or when its timer fires. A member's `answered` is the id of the JoinGroup that got its assignment.
 *
 * A generation is one assignment of partitions to members. An error code of "" means success.
 *
 * A new group delays its first rebalance to let more members join. During that delay, `rebalance.initial` is the
 * number of members when the delay last started. In any other rebalance it is null.
 */
import type { Member } from "../batch.ts";
import type { ErrorCode, Membership, Of } from "../messages.ts";
import type { Group, Node, State } from "../state.ts";
import { clientOf, inputPartitions, OFFSETS, omit, type Table } from "../topics.ts";
import { assignRanges, assignSticky } from "./assignors.ts";
import { appendAsLeader, whenCommitted } from "./leader.ts";
import { applyOffsets, loadInitialOffsets } from "./offsets.ts";

const EMPTY_GROUP: Group = { generation: 0, members: {}, rebalance: null };

export function unloadGroups(state: State): void {
  state.groups = {};
  state.offsets = {};
  state.committedAt = {};
  state.changedAt = {};
  state.pendingOffsets = {};
}

export function loadGroups(state: State, ctx: Node): void {
  loadInitialOffsets(state, ctx);
  for (const batch of state.logs[OFFSETS]!) {
    applyOffsets(state, batch);
    if (batch.entry?.type !== "group") continue;
    const { group, generation, members } = batch.entry;
    state.groups[group] = { generation, members, rebalance: null, ...partitionsIfGrown(batch.entry) };
  }

  for (const [name, { members }] of Object.entries(state.groups)) {
    for (const member in members) renewSession(name, member, ctx);
  }
  ctx.setTimer("lag", ctx.options.lagInterval);
  ctx.setTimer("expireOffsets", ctx.options.offsetsRetentionCheckInterval);
}

/** `partitions` is stored and sent only after partitions have been added to the topic. This copies it if it is set. */
const partitionsIfGrown = ({ partitions }: { readonly partitions?: number }): { partitions?: number } =>
  partitions === undefined ? {} : { partitions };

const renewSession = (group: string, member: string, ctx: Node): void =>
  ctx.setTimer("memberSession", ctx.options.sessionTimeout, `${group} ${member}`);

/** Generation fencing: a consumer that missed a rebalance may no longer own its partitions. */
export function checkMembership(state: State, { group, member, generation }: Membership): ErrorCode {
  if (state.leading[OFFSETS] === undefined) return "NOT_LEADER_OR_FOLLOWER";
  const known = state.groups[group];
  if (known?.members[member] === undefined) return "UNKNOWN_MEMBER_ID";
  return generation === known.generation ? "" : "ILLEGAL_GENERATION";
}

export function onHeartbeat(state: State, request: Of<"Heartbeat">, client: string, ctx: Node): void {
  const { group, member, generation } = request;
  const problem = checkMembership(state, request);
  if (problem === "") renewSession(group, member, ctx);
  const error = problem || (state.groups[group]!.rebalance === null ? "" : "REBALANCE_IN_PROGRESS");
  ctx.send(client, { type: "HeartbeatResponse", group, member, generation, error });
}

/** A consumer repeats this request in place of heartbeats until it is answered. */
export function onJoinGroup(state: State, request: Of<"JoinGroup">, client: string, ctx: Node): void {
  const { id, group: name, member, generation, owned } = request;
  const error = checkMembership(state, request);
  // A consumer that is not a member yet sends the generation -1.
  const isRemovedMember = error === "UNKNOWN_MEMBER_ID" && generation >= 0;
  if (error === "NOT_LEADER_OR_FOLLOWER" || isRemovedMember) {
    return ctx.send(client, { type: "JoinGroupResponse", id, error, generation, assignment: [], members: [] });
  }

  renewSession(name, member, ctx);
  const existing = state.groups[name]?.members[member];
  // A repeat of a JoinGroup that already got its assignment: send that again, without a rebalance.
  if (existing !== undefined && id <= existing.answered) return sendAssignment(state, name, member, ctx);
  if (existing === undefined && admit(state, request, client, ctx)) return;

  startRebalance(state, name, `${client} ${existing === undefined ? "joined" : "rejoined"}`, ctx);
  const group = state.groups[name]!;
  const rebalance = group.rebalance!;
  if (rebalance.joined[member]?.id === id) return;
  state.groups[name] = {
    ...group,
    rebalance: {
      ...rebalance,
      joined: { ...rebalance.joined, [member]: { id, owned, ...partitionsIfGrown(request) } },
    },
  };
  maybeCompleteRebalance(state, name, ctx);
}

/** Adds a member. Returns true if it took over a static member's assignment, which needs no rebalance (KIP-345). */
function admit(state: State, { id, group: name, member }: Of<"JoinGroup">, client: string, ctx: Node): boolean {
  const group = state.groups[name] ?? EMPTY_GROUP;
  // A static member returns under a new session: `consumer-2.3` replaces `consumer-2.2`.
  const isSameInstance = (other: string): boolean => clientOf(group.members[other]!.client) === clientOf(client);
  const replaced = ctx.options.staticMembership ? Object.keys(group.members).find(isSameInstance) : undefined;
  const assigned = Object.values(group.members).flatMap(({ assignment }) => assignment);
  const isFullyAssigned = group.rebalance === null && assigned.length === (group.partitions ?? ctx.options.partitions);
  const inherited = replaced !== undefined && isFullyAssigned ? group.members[replaced]!.assignment : undefined;

  const added = { client, assignment: inherited ?? [], answered: inherited === undefined ? 0 : id };
  const members = { ...omit(group.members, replaced ?? ""), [member]: added };
  state.groups[name] = { ...group, members };
  if (Object.keys(group.members).length === 0) startRebalance(state, name, `${client} joined`, ctx, /* isFirst */ true);
  if (inherited === undefined) return false;

  ctx.sometimes("a static member returns without a rebalance");
  saveGroup(state, name, ctx);
  sendAssignment(state, name, member, ctx);
  return true;
}

function startRebalance(state: State, name: string, reason: string, ctx: Node, isFirst = false): void {
  const group = state.groups[name]!;
  if (group.rebalance !== null) return;
  state.groups[name] = { ...group, rebalance: { startedAt: ctx.now, joined: {}, initial: isFirst ? 1 : null } };
  ctx.setTimer("rebalance", isFirst ? ctx.options.groupInitialRebalanceDelay : ctx.options.maxPollInterval, name);
  ctx.emit("rebalance.started", { group: name, reason });
}

function maybeCompleteRebalance(state: State, name: string, ctx: Node): void {
  const { members, rebalance } = state.groups[name]!;
  const memberIds = Object.keys(members);
  if (rebalance === null) return;
  const isInInitialDelay = rebalance.initial !== null && memberIds.length > 0;
  if (isInInitialDelay) return;
  if (memberIds.every((member) => member in rebalance.joined)) completeRebalance(state, name, ctx);
}

/** The initial delay starts again if more members joined during it. Otherwise, those that have not joined are dropped. */
export function onRebalanceTimer(state: State, ctx: Node, name: string): void {
  const group = state.groups[name];
  if (group === undefined || group.rebalance === null) return;

  const { rebalance } = group;
  const size = Object.keys(group.members).length;
  const hasTime = ctx.now - rebalance.startedAt < ctx.options.maxPollInterval;
  const hasNewMembers = rebalance.initial !== null && size > rebalance.initial;
  if (!hasNewMembers || !hasTime) return completeRebalance(state, name, ctx);

  state.groups[name] = { ...group, rebalance: { ...rebalance, initial: size } };
  ctx.setTimer("rebalance", ctx.options.groupInitialRebalanceDelay, name);
}

function completeRebalance(state: State, name: string, ctx: Node): void {
  const group = state.groups[name]!;
  const { joined, startedAt } = group.rebalance!;
  const present = Object.keys(group.members).filter((member) => member in joined);
  const owned = Object.fromEntries(present.map((member) => [member, joined[member]!.owned]));

  const assignor = ctx.options.partitionAssignmentStrategy === "range" ? assignRanges : assignSticky;
  const partitionCounts = [group, ...Object.values(joined)].map(({ partitions = 0 }) => partitions);
  const partitions = Math.max(ctx.options.partitions, ...partitionCounts);
  // A partition that changes owner stays unassigned until the old owner has revoked it and joined again (KIP-429).
  const assignment = ctx.rules.withholdMoving(assignor(inputPartitions(partitions), owned), owned);
  const members: Table<Member> = Object.fromEntries(
    present.map((id) => [
      id,
      { client: group.members[id]!.client, assignment: assignment[id]!, answered: joined[id]!.id },
    ]),
  );

  const generation = group.generation + 1;
  state.groups[name] = {
    generation,
    members,
    rebalance: null,
    ...(partitions > ctx.options.partitions && { partitions }),
  };
  ctx.cancelTimer("rebalance", name);

  saveGroup(state, name, ctx);
  for (const member of present) sendAssignment(state, name, member, ctx);
  const time = Math.max(0, ctx.now - startedAt);
  ctx.emit("rebalance.completed", { group: name, generation, members: present.length, time });
}

function saveGroup(state: State, group: string, ctx: Node): void {
  const { generation, members } = state.groups[group]!;
  const entry = { type: "group", group, generation, members, ...partitionsIfGrown(state.groups[group]!) } as const;
  applyOffsets(state, appendAsLeader(state, OFFSETS, { records: [], entry }, ctx));
}

/** Replies to a member's JoinGroup once the offsets topic has committed everything written to it so far. */
function sendAssignment(state: State, name: string, member: string, ctx: Node): void {
  const { generation, members } = state.groups[name]!;
  const { client, assignment, answered: id } = members[member]!;
  const response = {
    type: "JoinGroupResponse",
    id,
    error: "",
    generation,
    assignment,
    ...partitionsIfGrown(state.groups[name]!),
  } as const;
  whenCommitted(state, OFFSETS, client, { ...response, members: Object.keys(members) }, ctx);
}

function removeMember(state: State, name: string, member: string, why: string, ctx: Node): void {
  const group = state.groups[name]!;
  state.groups[name] = { ...group, members: omit(group.members, member) };
  startRebalance(state, name, `${group.members[member]!.client} ${why}`, ctx);
  maybeCompleteRebalance(state, name, ctx);
}

export function onLeaveGroup(state: State, { group, member }: Of<"LeaveGroup">, _: string, ctx: Node): void {
  if (state.groups[group]?.members[member] !== undefined) removeMember(state, group, member, "left", ctx);
}

export function onMemberSessionExpired(state: State, ctx: Node, key: string): void {
  const [group, member] = key.split(" ") as [string, string];
  const consumer = state.groups[group]?.members[member]?.client;
  if (consumer === undefined) return;
  ctx.emit("member.expired", { group, consumer });
  removeMember(state, group, member, "timed out", ctx);
}
