/** What a store holds: from the state of its nodes, or for a user's store from its acknowledged writes. */
import { type NodeId, type Reply, type Request, type Version, type View } from "../protocol.ts";
import { fieldsOf, outside } from "../protocol/parts.ts";
import { callsIn, isRejection, isWriteCall, writtenValue } from "./hosted-context.ts";
import type { CallRequest } from "./messages.ts";
import type { StoredValue } from "./models/model.ts";
import type { Use } from "./wiring.ts";
import { changeOf } from "./follows/arrivals.ts";

/** The call, or each write of a batch, if this store has served it. */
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
  /** By change: how many `add`s it led to. */
  readonly adds: Map<string, { readonly key: string; readonly cause: number; readonly count: number }>;
  /** The keys of a user's store's writes that have no response, by operation. They may or may not be in effect. */
  readonly open: Map<number, string>;
}

export const noWrites = (): Writes => ({ last: new Map(), values: new Map(), adds: new Map(), open: new Map() });

function keepNewest(values: Map<string, StoredValue>, key: string, stored: StoredValue): void {
  const known = values.get(key);
  if (known === undefined || compare(stored.version, known.version) >= 0) values.set(key, stored);
}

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
    if (writtenValue(call) === undefined) {
      adds.set(changeOf(call), { key, cause, count: (adds.get(changeOf(call))?.count ?? 0) + 1 });
    }
    keepNewest(values, call.key, { value: writtenValue(call) ?? null, version: (reply.version ?? 0) as Version });
  }
}

export function valuesOf({ name, model }: Use, writes: Writes, view: View<any>): Map<string, StoredValue> {
  if (model.store!.contents === undefined) return writes.values;
  const shown = view.nodes.map((node) => fieldsOf(view.shown(node) ?? {}, { [name]: true }, name));
  const values = new Map<string, StoredValue>();
  for (const [key, stored] of model.store!.contents(shown.filter((fields) => Object.keys(fields).length > 0))) {
    keepNewest(values, key, stored);
  }
  return values;
}
