/**
 * Records which node held which entries, cheaply enough for millions of them. Each version of a node's log gets a
 * number, and an invariant stores that number instead of the entry. A log that only grows keeps its number.
 */
import type { Log, NodeId } from "../../../sim/protocol.ts";
import type { Entry } from "../state.ts";

export interface Holding {
  readonly node: NodeId;
  log: Log<Entry>;
}

export interface Holdings {
  /** The logs, indexed by number. A log is replaced only by an extension of itself. */
  // oxlint-disable-next-line id-denylist -- the other invariants read this field
  readonly all: Holding[];
  readonly latest: { [node: NodeId]: number };
}

// oxlint-disable-next-line id-denylist -- the other invariants read this field
export const noHoldings = (): Holdings => ({ all: [], latest: {} });

/** The number of a node's current log. It is a new one if the log was truncated or compacted. */
export function numberOf(holdings: Holdings, node: NodeId, log: Log<Entry>): number {
  const { latest } = holdings;
  const last = latest[node];
  const held = last === undefined ? undefined : holdings.all[last]!.log;
  if (held === log) return last!;

  const hasOnlyGrown = held?.base === log.base && held.length <= log.length && held.commonPrefix(log) === held.length;
  if (hasOnlyGrown) {
    holdings.all[last!]!.log = log;
    return last!;
  }

  const number = holdings.all.push({ node, log }) - 1;
  latest[node] = number;
  return number;
}
