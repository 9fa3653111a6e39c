/**
 * Client sessions (dissertation §6.3): the cached replies that make retries safe. A client can have many operations
 * open at once, and they can be applied in any order.
 *
 * By client, `state.sessions` has the lowest sequence number that it still waits for (`firstOpen`), `state.replies` its
 * cached replies, and `state.activeAt` the time of its last command.
 */
import type { ClientId, Reply } from "../../sim/protocol.ts";
import type { RaftCtx } from "./context.ts";
import type { Command, Snapshot, State } from "./state.ts";

/** An immutable list, newest first, so that adding a reply copies nothing. */
export interface Remembered {
  readonly sequence: number;
  readonly reply: Reply;
  readonly earlier: Remembered | null;
  /** The highest sequence number in this and all earlier replies. A lookup of a new command therefore stops at once. */
  readonly highest: number;
  /** How many more replies may be added before those that the client no longer waits for are dropped. */
  readonly room: number;
}

const MIN_ROOM = 64;

export function replyAmong(replies: Remembered | null, sequence: number): Reply | undefined {
  for (let cached = replies; cached !== null && cached.highest >= sequence; cached = cached.earlier) {
    if (cached.sequence === sequence) return cached.reply;
  }
  return undefined;
}

/** Adds a reply to the cache. `firstOpen` is the lowest sequence number that the client still waits for. */
export function withReply(replies: Remembered | null, sequence: number, reply: Reply, firstOpen: number): Remembered {
  if (replies === null || replies.highest < firstOpen) return link(null, sequence, reply, MIN_ROOM);
  if (replies.room > 0) return link(replies, sequence, reply, replies.room - 1);
  // The list is full, so rebuild it from the replies that the client still waits for.
  const open = openAmong(replies, firstOpen);
  const kept = open.reduceRight<Remembered | null>(
    (earlier, cached) => link(earlier, cached.sequence, cached.reply, 0),
    null,
  );
  return link(kept, sequence, reply, MIN_ROOM + open.length);
}

function openAmong(replies: Remembered | null, firstOpen: number): Remembered[] {
  const open: Remembered[] = [];
  for (let cached = replies; cached !== null && cached.highest >= firstOpen; cached = cached.earlier) {
    if (cached.sequence >= firstOpen) open.push(cached);
  }
  return open;
}

function link(earlier: Remembered | null, sequence: number, reply: Reply, room: number): Remembered {
  return Object.freeze({ sequence, reply, earlier, highest: Math.max(sequence, earlier?.highest ?? sequence), room });
}

/** A session in a snapshot. The replies are an array, because a long linked list nests too deeply to be encoded. */
export interface SavedSession {
  readonly firstOpen: number;
  readonly replies: readonly (readonly [sequence: number, reply: Reply])[];
  readonly activeAt?: number;
}

export function captureSessions({ sessions, replies, activeAt }: State): Snapshot["data"]["sessions"] {
  const saved = Object.entries(sessions).map(([client, firstOpen]): [ClientId, SavedSession] => {
    const open = openAmong(replies[client] ?? null, firstOpen).map(({ sequence, reply }) => [sequence, reply] as const);
    const time = activeAt[client];
    return [client, { firstOpen, replies: open.reverse(), ...(time !== undefined && { activeAt: time }) }];
  });
  return Object.fromEntries(saved);
}

export function restoreSessions(state: State, saved: Snapshot["data"]["sessions"]): void {
  Object.assign(state, { sessions: {}, replies: {}, activeAt: {} });
  for (const [client, { firstOpen, replies, activeAt }] of Object.entries(saved)) {
    state.sessions[client] = firstOpen;
    if (activeAt !== undefined) state.activeAt[client] = activeAt;
    for (const [sequence, reply] of replies) {
      state.replies[client] = withReply(state.replies[client] ?? null, sequence, reply, firstOpen);
    }
  }
}

/** Expires idle sessions by the times in the log, so that all nodes do so at the same entry (dissertation §6.3). */
export function expireSessions(state: State, { client, time }: Command, ctx: RaftCtx): void {
  if (time === undefined) return;
  for (const other in state.activeAt) {
    if (time - state.activeAt[other]! <= ctx.options.sessionTimeout) continue;
    ctx.rules.closeSession(state, other);
    delete state.activeAt[other];
    if (state.role === "leader") ctx.emit("session.expired", { client: other });
  }
  state.activeAt[client] = time;
}

/** Drops the replies. One number stays, so that a late retry is rejected instead of being applied again. */
export function closeSession(state: State, client: ClientId): void {
  const highest = state.replies[client]?.highest ?? 0;
  state.sessions[client] = Math.max(state.sessions[client] ?? 1, highest + 1);
  delete state.replies[client];
}
