/**
 * The replication log, and two indexes that are kept in step with it: `rows` lists each key's written values in order,
 * and `positions` maps a write's id to its place in the log.
 */
import { Log, type Value } from "../../sim/protocol.ts";
import { projected } from "../presets/index.ts";
import { isWrite, type Context, type Entry, type State } from "./state.ts";

/** The epoch of the last of the first `length` entries: 0 if `length` is 0, and -1 if the log is shorter. */
export const epochBefore = (log: Log<Entry>, length: number): number =>
  length === 0 ? 0 : (log.at(length - 1)?.epoch ?? -1);

export const lastEpoch = (log: Log<Entry>): number => epochBefore(log, log.length);

export function append(state: State, entry: Entry): void {
  if (isWrite(entry)) {
    state.positions = state.positions.set(entry.id, state.log.length);
    state.rows = state.rows.set(entry.key, (state.rows.get(entry.key) ?? Log.of<Value>()).append(entry.value));
  }
  state.log = state.log.append(entry);
}

/** Discards the entries from position `length` on, as pg_rewind does. */
export function rollBack(state: State, length: number, ctx: Context): void {
  const writes = state.log.slice(length).filter(isWrite);
  if (writes.length > 0) ctx.emit("writes.cut-off", { count: writes.length });
  state.log = state.log.truncate(length);
  state.matched = Math.min(state.matched, length);
  state.applied = Math.min(state.applied, length);
  for (const { id, key } of writes) {
    const rows = state.rows.get(key) as Log<Value>;
    state.positions = state.positions.delete(id);
    state.rows = rows.length === 1 ? state.rows.delete(key) : state.rows.set(key, rows.truncate(rows.length - 1));
  }
}

/** How many rows of a key the first `length` entries wrote. */
export function rowCount({ log, rows }: State, key: string, length: number): number {
  const later = log.slice(length).filter((entry) => isWrite(entry) && entry.key === key);
  return (rows.get(key)?.length ?? 0) - later.length;
}

/** How many entries belong to `epoch` or an earlier one. Epochs never decrease along a log. */
export function endOfEpoch(log: Log<Entry>, epoch: number): number {
  let low = 0;
  let high = log.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (epochBefore(log, middle + 1) <= epoch) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Each key's last row. */
export const valuesOf = projected(
  ({ rows }: State) => rows,
  (keyRows) => keyRows.at(keyRows.length - 1) ?? null,
);
