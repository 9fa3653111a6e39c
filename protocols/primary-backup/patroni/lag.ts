/** `maximum_lag_on_failover`: the primary reports its WAL position to the DCS, and a standby compares its own. */
import type { Log } from "../../../sim/protocol.ts";
import { isWrite, type Entry } from "../state.ts";
import type { Context, State } from "./state.ts";

/** An estimate for a small row's insert record and its commit record. Indexes and full pages add more. */
const WAL_PER_WRITE = 100;

/** The bytes of WAL for the first `length` entries. Values are not compressed. */
export function walBytes(log: Log<Entry>, length = log.length): number {
  let bytes = 0;
  for (const entry of log.slice(0, length)) {
    if (isWrite(entry)) bytes += WAL_PER_WRITE + (typeof entry.value === "string" ? entry.value.length : 0);
  }
  return bytes;
}

/**
 * The WAL position in bytes (optime) to report. It is left out while it is within the limit and none was reported,
 * because no standby can then be too far behind.
 */
export function optimeOf(state: State, ctx: Context): { optime?: number } {
  const optime = walBytes(state.log, state.flushed);
  return optime > ctx.options.maximum_lag_on_failover || state.optime > 0 ? { optime } : {};
}

/** Patroni's `is_lagging`. A switchover has checked the lag before the primary stopped. */
export function isLagging(state: State, ctx: Context): boolean {
  const { optime, lock } = state;
  if (optime === 0 || lock.switchover !== undefined) return false;
  const bytes = optime - walBytes(state.log);
  if (bytes <= ctx.options.maximum_lag_on_failover) return false;
  if (state.laggedIn < lock.epoch) ctx.emit("promotion.refused", { bytes });
  state.laggedIn = lock.epoch;
  return true;
}
