/**
 * What every client does: it tracks the partitions' leaders, and repeats requests to coordinators.
 *
 * A call is a request to a coordinator, which is repeated until it gets a final response. A slot names its purpose,
 * such as "join" or "commit", and holds at most one call. The transaction coordinator is the leader of the partition
 * TRANSACTIONS, and the group coordinator that of OFFSETS. `refreshDelay` is 0 unless a metadata refresh is running.
 */
import { ms, type NodeId } from "../../../sim/protocol.ts";
import type { ErrorCode, Of } from "../messages.ts";
import { settingOf } from "../options.ts";
import { NO_LEADER, OFFSETS, TRANSACTIONS } from "../topics.ts";
import type { Call, Client, Connection, Slot } from "./state.ts";

/** `retry.backoff.max.ms` is ten times `retry.backoff.ms` by default. */
const MAX_BACKOFF = 10;

/** In an architecture, the nodes have other names, and the context lists the brokers. */
export const brokersOf = (ctx: Client & { readonly brokers?: readonly NodeId[] }): readonly NodeId[] =>
  ctx.brokers ?? ctx.nodes.filter((node) => node.startsWith("broker-"));

export const leaderOf = (state: Connection, partition: string): NodeId => state.leaders[partition]?.leader ?? NO_LEADER;

/** Asks random brokers until one answers with a leader for every partition. */
export function refreshMetadata(state: Connection, ctx: Client): void {
  if (state.refreshDelay > 0) return;
  state.refreshDelay = settingOf(ctx, "retryBackoff");
  onMetadataTimer(state, ctx);
}

export function onMetadataTimer(state: Connection, ctx: Client): void {
  ctx.send(ctx.pick(brokersOf(ctx)), { type: "Metadata" });
  ctx.setTimer("metadata", state.refreshDelay);
  state.refreshDelay = Math.min(2 * state.refreshDelay, MAX_BACKOFF * settingOf(ctx, "retryBackoff"));
}

export function onMetadataAge(state: Connection, ctx: Client): void {
  ctx.setTimer("metadataAge", settingOf(ctx, "metadataMaxAge"));
  refreshMetadata(state, ctx);
}

/** Returns the partitions whose leader or leader epoch changed. */
export function applyMetadata(state: Connection, { version, leaders }: Of<"MetadataResponse">, ctx: Client): string[] {
  if (version < state.metadataVersion) return [];
  const before = state.leaders;
  state.metadataVersion = version;
  state.leaders = leaders;
  const names = Object.keys(leaders);
  if (names.length > 0 && names.every((name) => leaders[name]!.leader !== NO_LEADER)) {
    state.refreshDelay = 0;
    ctx.cancelTimer("metadata");
  }
  const changed = names.filter((name) => leaders[name]!.leaderEpoch !== before[name]?.leaderEpoch);
  for (const slot of Object.keys(state.calls) as Slot[]) {
    if (changed.includes(coordinatorPartition(slot))) sendCall(state, slot, ctx);
  }
  return changed;
}

const coordinatorPartition = (slot: Slot): string => (slot === "transaction" ? TRANSACTIONS : OFFSETS);

type WithoutId<Each> = Each extends unknown ? Omit<Each, "id"> : never;

/** Replaces the slot's previous request, whose response is then ignored. */
export function call(state: Connection, slot: Slot, request: WithoutId<Call>, ctx: Client): void {
  state.calls[slot] = Object.assign({}, request, { id: state.nextId++ }) as Call;
  sendCall(state, slot, ctx);
}

function sendCall(state: Connection, slot: Slot, ctx: Client): void {
  const request = state.calls[slot]!;
  const coordinator = leaderOf(state, coordinatorPartition(slot));
  ctx.setTimer("call", slot === "join" ? ctx.options.heartbeatInterval : settingOf(ctx, "requestTimeout"), slot);
  if (coordinator === NO_LEADER) return refreshMetadata(state, ctx);
  ctx.send(coordinator, request);
  // Only the first attempt may create a member. A later one must not bring back a member that has been removed.
  if (request.type === "JoinGroup" && request.generation < 0) state.calls[slot] = { ...request, generation: 0 };
}

export function retryCall(state: Connection, slot: Slot, ctx: Client): void {
  refreshMetadata(state, ctx);
  sendCall(state, slot, ctx);
}

export function cancelCall(state: Connection, slot: Slot, ctx: Client): void {
  if (state.calls[slot] === undefined) return;
  delete state.calls[slot];
  ctx.cancelTimer("call", slot);
}

const RETRIABLE: readonly ErrorCode[] = ["NOT_LEADER_OR_FOLLOWER", "CONCURRENT_TRANSACTIONS", "UNSTABLE_OFFSET_COMMIT"];
/** The previous transaction usually finishes within a few round trips. */
const CONCURRENT_BACKOFF = ms(20);

/** Returns the request that a response ends. Undefined if the response is stale, or if the request will be retried. */
export function answered(
  state: Connection,
  slot: Slot,
  response: { id: number; error: ErrorCode },
  ctx: Client,
): Call | undefined {
  const request = state.calls[slot];
  if (request?.id !== response.id) return undefined;
  if (!RETRIABLE.includes(response.error)) {
    cancelCall(state, slot, ctx);
    return request;
  }
  const retryBackoff = settingOf(ctx, "retryBackoff");
  ctx.setTimer(
    "call",
    response.error === "CONCURRENT_TRANSACTIONS" ? Math.min(retryBackoff, CONCURRENT_BACKOFF) : retryBackoff,
    slot,
  );
  return undefined;
}

export const connectionTimers = {
  metadata: onMetadataTimer,
  metadataAge: onMetadataAge,
  call: (state: Connection, ctx: Client, slot: string): void => ctx.rules.retryCall(state, slot as Slot, ctx),
};
