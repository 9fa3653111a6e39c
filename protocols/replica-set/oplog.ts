/** The oplog, and the documents that are kept in step with it. */
import { Log, SortedMap, type Value } from "../../sim/protocol.ts";
import { projected } from "../presets/index.ts";
import type { Context, Entry, OpTime, State } from "./state.ts";

/** The term of the last of the first `length` entries: 0 if `length` is 0, and -1 if the oplog is shorter. */
export const termAt = (oplog: Log<Entry>, length: number): number =>
  length === 0 ? 0 : (oplog.at(length - 1)?.term ?? -1);

export const timeAt = (oplog: Log<Entry>, length: number): number =>
  length === 0 ? 0 : (oplog.at(length - 1)?.time ?? 0);

export const opTimeAt = (oplog: Log<Entry>, length: number): OpTime => ({ term: termAt(oplog, length), length });

export const isLater = (opTime: OpTime, other: OpTime): boolean =>
  opTime.term > other.term || (opTime.term === other.term && opTime.length > other.length);

export function append(state: State, entry: Entry): void {
  state.oplog = state.oplog.append(entry);
  index(state, entry, state.oplog.length);
}

function index(state: State, { time, write }: Entry, length: number): void {
  state.clusterTime = Math.max(state.clusterTime, time);
  if (write === undefined) return;
  state.documents = state.documents.set(write.key, (state.documents.get(write.key) ?? Log.of<number>()).append(length));
  state.written = state.written.set(write.operation, length);
  if (write.sequence > (state.sessions.get(write.session)?.sequence ?? 0)) {
    state.sessions = state.sessions.set(write.session, write);
  }
}

/** Replays the oplog, at a start and after a rollback. */
export function reindex(state: State): void {
  Object.assign(state, { documents: SortedMap.of(), written: SortedMap.of(), sessions: SortedMap.of() });
  state.oplog.slice().forEach((entry, position) => index(state, entry, position + 1));
}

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
    if (written <= length) {
      return { value: oplog.at(written - 1)?.write?.value ?? null, opTime: opTimeAt(oplog, written) };
    }
  }
  return { value: null };
}

export const documentsOf = projected(
  ({ documents }: State) => documents,
  (writes, { oplog }) => oplog.at(writes.at(writes.length - 1)! - 1)?.write?.value ?? null,
);
