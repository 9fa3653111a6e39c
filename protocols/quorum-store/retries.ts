/**
 * A write that reaches two coordinators gets two dots. In Riak it becomes two siblings, one of which can survive the
 * write that replaces the other. Here each sibling names its write, so that its copies are read and replaced together.
 *
 * A dot identifies one version by its coordinator and a counter. Siblings are the concurrent versions of a key.
 */
import type { ClientId } from "../../sim/protocol.ts";

/** Identifies a client's write by the number of its operation. */
export type WriteId = readonly [client: ClientId, operation: number];

/** The record of retried and replaced writes that is stored with a key. Its lists are in ascending order. */
export interface WriteHistory {
  /** The writes that may have several dots. */
  readonly retried: readonly number[];
  /** Each client's replaced writes: all that were retried, and the most recent others, whose retry may still arrive. */
  readonly replaced: { readonly [client: ClientId]: readonly number[] };
}

export const NO_HISTORY: WriteHistory = { retried: [], replaced: {} };

/** How many of a client's replaced writes a key remembers, besides the retried ones. */
const MAX_RECENT_WRITES = 8;

const union = (a: readonly number[] = [], b: readonly number[] = []): number[] =>
  [...new Set([...a, ...b])].sort((first, second) => first - second);

export function joinHistories(a: WriteHistory, b: WriteHistory): WriteHistory {
  const retried = union(a.retried, b.retried);
  const isRetried = new Set(retried);
  const latestOf = (client: ClientId): number[] =>
    union(a.replaced[client], b.replaced[client]).filter(
      (operation, at, operations) => at >= operations.length - MAX_RECENT_WRITES || isRetried.has(operation),
    );
  const clients = Object.keys({ ...a.replaced, ...b.replaced }).sort();
  return { retried, replaced: Object.fromEntries(clients.map((client) => [client, latestOf(client)])) };
}

export function withReplaced(history: WriteHistory, writes: readonly WriteId[]): WriteHistory {
  if (writes.length === 0) return history;
  const replaced: Record<ClientId, number[]> = {};
  for (const [client, operation] of writes) {
    replaced[client] ??= [];
    replaced[client].push(operation);
  }
  return joinHistories(history, { retried: [], replaced });
}

export const wasReplaced = ({ replaced }: WriteHistory, [client, operation]: WriteId): boolean =>
  replaced[client]?.includes(operation) === true;

/** Whether another copy of this write has been replaced. */
export const isObsolete = (history: WriteHistory, write: WriteId): boolean =>
  wasReplaced(history, write) && history.retried.includes(write[1]);
