/**
 * Finds the values that a store of an architecture holds, for the end-of-run checks. A bundled store exposes them in
 * the state of its nodes. A user's store does not, so its values are reconstructed from the writes that it
 * acknowledged. An invariant calls `noteReply` on every reply, and `valuesOf` at the end.
 */
import { type NodeId, type Reply, type Request, type Version, type View } from "../protocol.ts";
import { fieldsOf, outside } from "../protocol/parts.ts";
import { callsIn, isRejection, isWriteCall, writtenValue } from "./hosted-context.ts";
import type { CallRequest } from "./messages.ts";
import type { StoredValue } from "./models/model.ts";
import type { Use } from "./wiring.ts";
import { changeOf } from "./follows/arrivals.ts";

/** The calls that this reply completes at the store: one, or each write of a batch. A failed condition counts too. */
export function servedBy({ name }: Use, request: Request, reply: Reply): CallRequest[] {
  if (!request.f.startsWith(outside(name, "")) || !("caller" in request)) return [];
  if (reply.type !== "ok" && !isRejection(reply)) return [];
  return callsIn({ ...(request as CallRequest), f: request.f.slice(name.length + 1) });
}

/** A write that a store has acknowledged. */
export interface Acknowledged {
  readonly call: CallRequest;
  readonly node: NodeId;
}

/** Orders versions, which are numbers or lists of numbers, lexicographically. Negative if `a` is older. */
function compare(a: Version, b: Version): number {
  const left = [a].flat();
  const right = [b].flat();
  const at = left.findIndex((number, index) => number !== right[index]);
  return at < 0 ? left.length - right.length : left[at]! - (right[at] ?? -Infinity);
}

/** What the replies of one store show. */
export interface Writes {
  /** By key: the last write, and the value of the newest. */
  readonly last: Map<string, Acknowledged>;
  readonly values: Map<string, StoredValue>;
  /** By `changeOf`: how many `add`s were applied to one key for one client request, which is the `cause`. */
  readonly adds: Map<string, { readonly key: string; readonly cause: number; readonly count: number }>;
  /** The keys of a user's store's writes that have no response, by operation. They may or may not be in effect. */
  readonly open: Map<number, string>;
}

export const noWrites = (): Writes => ({ last: new Map(), values: new Map(), adds: new Map(), open: new Map() });

function keepNewest(values: Map<string, StoredValue>, key: string, stored: StoredValue): void {
  const known = values.get(key);
  if (known === undefined || compare(stored.version, known.version) >= 0) values.set(key, stored);
}

/** Updates the record of the store `use` with a reply. Replies of other stores are ignored. */
export function noteReply(
  { last, values, adds, open }: Writes,
  use: Use,
  node: NodeId,
  request: Request,
  reply: Reply,
): void {
  if (request.f.startsWith(outside(use.name, ""))) open.delete(request.operation);
  if (reply.type !== "ok") return;
  for (const call of servedBy(use, request, reply).filter(isWriteCall)) {
    last.set(call.key, { call, node });
    const { key, cause } = call;
    // Only an `add` has no written value.
    if (writtenValue(call) === undefined) {
      adds.set(changeOf(call), { key, cause, count: (adds.get(changeOf(call))?.count ?? 0) + 1 });
    }
    keepNewest(values, call.key, { value: writtenValue(call) ?? null, version: (reply.version ?? 0) as Version });
  }
}

/** The newest value of each key of the store. */
export function valuesOf({ name, model }: Use, writes: Writes, view: View<any>): Map<string, StoredValue> {
  if (model.store!.contents === undefined) return writes.values;
  const shown = view.nodes.map((node) => fieldsOf(view.shown(node) ?? {}, { [name]: true }, name));
  const values = new Map<string, StoredValue>();
  for (const [key, stored] of model.store!.contents(shown.filter((fields) => Object.keys(fields).length > 0))) {
    keepNewest(values, key, stored);
  }
  return values;
}
