/**
 * The oplog, and three indexes that are derived from it. An entry is identified by the oplog's *length* up to and
 * including it, so the first entry is 1, and 0 means no entry.
 *
 * - `documents`: for each key, the entries that wrote it, in order.
 * - `written`: for each operation, its entry.
 * - `sessions`: for each session, the write with the highest sequence number.
 */
import { Log, SortedMap, type Value } from "../../sim/protocol.ts";
import { projected } from "../presets/index.ts";
import type { Context, Entry, OpTime, State } from "./state.ts";

/** The term of the last of the first `length` entries: 0 if `length` is 0, and -1 if the oplog is shorter. */
export const termAt = (oplog: Log<Entry>, length: number): number =>
  length === 0 ? 0 : (oplog.at(length - 1)?.term ?? -1);

/** The time of the last of the first `length` entries, or 0 if there is no such entry. */
export const timeAt = (oplog: Log<Entry>, length: number): number =>
  length === 0 ? 0 : (oplog.at(length - 1)?.time ?? 0);

export const opTimeAt = (oplog: Log<Entry>, length: number): OpTime => ({ term: termAt(oplog, length), length });

export const isLater = (opTime: OpTime, other: OpTime): boolean =>
  opTime.term > other.term || (opTime.term === other.term && opTime.length > other.length);

export function append(state: State, entry: Entry): void {
  state.oplog = state.oplog.append(entry);
  indexEntry(state, entry, state.oplog.length);
}

/** Advances the cluster time, and adds the entry's write to the indexes. */
function indexEntry(state: State, { time, write }: Entry, length: number): void {
  state.clusterTime = Math.max(state.clusterTime, time);
  if (write === undefined) return;

  const earlierWrites = state.documents.get(write.key) ?? Log.of<number>();
  state.documents = state.documents.set(write.key, earlierWrites.append(length));
  state.written = state.written.set(write.operation, length);

  const lastSequence = state.sessions.get(write.session)?.sequence ?? 0;
  if (write.sequence > lastSequence) state.sessions = state.sessions.set(write.session, write);
}

/** Replays the oplog, at a start and after a rollback. */
export function reindex(state: State): void {
  Object.assign(state, { documents: SortedMap.of(), written: SortedMap.of(), sessions: SortedMap.of() });
  state.oplog.slice().forEach((entry, position) => indexEntry(state, entry, position + 1));
}

/** Discards the entries after the first `length`. */
export function rollBack(state: State, length: number, ctx: Context): void {
  const writes = state.oplog.slice(length).flatMap(({ write }) => write?.operation ?? []);
  ctx.emit("rollback", { entries: state.oplog.length - length, writes });

  state.oplog = state.oplog.truncate(length);
  state.committed = Math.min(state.committed, length);
  reindex(state);
}

/** A document in the snapshot of the first `length` entries, and the entry that wrote it. */
export function documentAt(
  { documents, oplog }: State,
  key: string,
  length: number,
): { value: Value; opTime?: OpTime } {
  const writes = documents.get(key) ?? Log.of<number>();
  for (let at = writes.length - 1; at >= 0; at -= 1) {
    const written = writes.at(at) as number;
    if (written > length) continue;

    const value = oplog.at(written - 1)?.write?.value ?? null;
    return { value, opTime: opTimeAt(oplog, written) };
  }
  return { value: null };
}

/** The latest value of each document, whether or not it is committed. */
export const documentsOf = projected(
  ({ documents }: State) => documents,
  (writes, { oplog }) => {
    const lastWrite = writes.at(writes.length - 1)!;
    return oplog.at(lastWrite - 1)?.write?.value ?? null;
  },
);
