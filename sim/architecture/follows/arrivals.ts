/**
 * Decides when each write of a source has reached a copy, for the invariant, the metrics and the count of open work.
 *
 * - Its own request writes the key to the copy, or rightly skips that because the copy has this value or a newer one.
 * - Another request copies its value, or finds the copy up to date. That stands for all earlier changes of the key, as
 *   with a poller.
 * - Its request writes the key again, and that value arrives. A later request's write does not hide a lost event.
 */
import { equal, type Value } from "../../protocol.ts";
import { outside } from "../../protocol/parts.ts";
import type { ScannedRow } from "../../protocol/parts/scan.ts";
import type { CallEnded, CallStarted, HandlerEnded, HandlerReceived } from "../../trace/architecture.ts";
import { READS, valueAfter, type Table, type Written } from "../messages.ts";
import { mayCall, reachOf } from "../reach.ts";
import type { Use, Wiring } from "../wiring.ts";

export interface Change extends Written {
  /** Counts the acknowledged changes. */
  readonly id: number;
  readonly order: number;
  readonly timeNs: number;
  /** The key's value after it. */
  readonly result: Value;
  /** How often the source applied its call, and how often the copy applied it. */
  made: number;
  applied: number;
}

interface Row {
  readonly changes: Change[];
  readonly first: Value;
  held: Value;
  /** The newest change that the copy has applied. */
  newest: Change | undefined;
}

/** `before`: the number of changes when it started. */
type Read = { readonly call: CallStarted; readonly before: number; result?: Value };

export interface Arrivals {
  count: number;
  readonly rows: Map<string, Row>;
  /** By key: the changes that have not arrived. */
  readonly pending: Map<string, Change[]>;
  readonly byCause: Map<number, Change[]>;
  /** By request and key: what the copy was given before the source had written it. */
  readonly early: Map<string, Value>;
  /** The handlers that may reach the copy, and their open reads of either store. */
  readonly tasks: Map<number, { readonly cause: number; readonly callsCopy: boolean; readonly reads: Read[] }>;
  readonly reads: Map<number, Read>;
  /** The requests that have read the source. */
  readonly readers: Set<number>;
}

export interface ArrivalListener {
  readonly timeNs: number;
  notify(what: "made" | "arrived" | "repeated" | "late", change: Change): void;
}

export const changeOf = ({ cause, key }: Pick<Written, "cause" | "key">): string => `${cause} ${key}`;

const ownChanges = ({ byCause }: Arrivals, { cause, key }: Pick<Written, "cause" | "key">): Change[] =>
  byCause.get(cause)?.filter((one) => one.key === key) ?? [];

const carries = ({ value, amount }: Written, change: Change): boolean =>
  value === undefined ? amount === change.amount : equal(value, change.result);

function arrive({ pending }: Arrivals, key: string, listener: ArrivalListener, has: (one: Change) => boolean): void {
  const left: Change[] = [];
  for (const change of pending.get(key) ?? [])
    if (has(change)) listener.notify("arrived", change);
    else left.push(change);
  if (left.length === 0) pending.delete(key);
  else pending.set(key, left);
}

/** Undefined if the read says nothing about this key. */
function valueIn({ call, result = null }: Read, key: string): Value | undefined {
  if (call.method !== "scan") return call.key === key ? result : undefined;
  const rows = result as readonly ScannedRow[];
  const { after, limit } = call.value as { after?: string; limit: number };
  const isOutside = (after !== undefined && key <= after) || (rows.length === limit && key > rows.at(-1)!.key);
  return isOutside || !key.startsWith(call.key) ? undefined : (rows.find((row) => row.key === key)?.value ?? null);
}

/** The changes that have not arrived, except those that left the source's value as it was. */
export function openChanges({ pending, rows }: Arrivals): Change[] {
  return [...pending].flatMap(([key, open]) => {
    const { changes, first } = rows.get(key)!;
    const isIdle = (one: Change) =>
      equal(one.result, one === changes[0] ? first : changes[changes.indexOf(one) - 1]!.result);
    const from = open.findIndex((one) => !isIdle(one));
    return from < 0 ? [] : open.slice(from);
  });
}

/** Whether its own request has replaced its value. */
export const isSuperseded = (arrivals: Arrivals, change: Change): boolean =>
  ownChanges(arrivals, change).some(({ id, value }) => id > change.id && value !== undefined);

export class ArrivalTracker {
  readonly source: Use;
  readonly copy: Use;
  /** A reader that fills a cache does not copy a change, so only a change's own request counts there. */
  readonly isCache: boolean;
  /** By handler that may reach the copy: whether it may call it itself. */
  readonly #copiers = new Map<string, boolean>();

  constructor(wiring: Wiring, source: Use, copy: Use) {
    this.source = source;
    this.copy = copy;
    this.isCache = copy.model.store!.isCache === true;
    for (const { name, handlers } of Object.values(wiring.services))
      for (const [method, handler] of Object.entries(handlers))
        if (!this.isCache && reachOf(wiring, handler).has(copy.name))
          this.#copiers.set(`${name}.${method}`, mayCall(handler, copy.name));
  }

  begin(): Arrivals {
    const maps = { rows: new Map(), pending: new Map(), byCause: new Map(), early: new Map() };
    return { count: 0, ...maps, tasks: new Map(), reads: new Map(), readers: new Set() };
  }

  get onEvent(): Table<(arrivals: Arrivals, fields: any, listener: ArrivalListener) => void> {
    return {
      [outside(this.source.name, "call.written")]: (...given) => this.#onChange(...given),
      [outside(this.copy.name, "call.written")]: (...given) => this.#onCopied(...given),
      [outside(this.copy.name, "call.rejected")]: (...given) => void this.#match(...given),
      "handler.received": ({ tasks }, { task, cause, service, handler }: HandlerReceived) => {
        const callsCopy = this.#copiers.get(`${service}.${handler}`);
        if (callsCopy !== undefined) tasks.set(task, { cause, callsCopy, reads: [] });
      },
      "call.started": ({ tasks, reads, count }, call: CallStarted) => {
        const use = call.target === this.copy.name ? this.copy : this.source;
        const isRead = use.model.store!.contents ? READS.includes(call.method) : call.method === "read";
        if (isRead && call.target === use.name && tasks.has(call.task)) reads.set(call.call, { call, before: count });
      },
      "call.ended": (arrivals, ended: CallEnded) => this.#onRead(arrivals, ended),
      "handler.returned": (...given) => this.#onReturned(...given),
      "handler.failed": ({ tasks }, { task }: HandlerEnded) => void tasks.delete(task),
    };
  }

  #rowOf({ rows }: Arrivals, key: string): Row {
    if (!rows.has(key)) {
      const first = this.source.initial.get(key) ?? null;
      rows.set(key, { changes: [], first, held: this.copy.initial.get(key) ?? null, newest: undefined });
    }
    return rows.get(key)!;
  }

  #onChange(arrivals: Arrivals, write: Written, listener: ArrivalListener): void {
    const retried = ownChanges(arrivals, write).find(({ call }) => call === write.call);
    if (retried !== undefined) return void (retried.made += 1);
    const { pending, byCause, early } = arrivals;
    const { changes, first } = this.#rowOf(arrivals, write.key);
    const id = arrivals.count++;
    const result = valueAfter(write, changes.length === 0 ? first : changes.at(-1)!.result);
    const change = { ...write, id, order: write.order ?? id, timeNs: listener.timeNs, result, made: 1, applied: 0 };
    changes.push(change);
    byCause.set(write.cause, [...(byCause.get(write.cause) ?? []), change]);
    if (!pending.has(write.key)) pending.set(write.key, []);
    pending.get(write.key)!.push(change);
    listener.notify("made", change);
    if (early.has(changeOf(write)) && equal(early.get(changeOf(write))!, write.value ?? null))
      arrive(arrivals, write.key, listener, ({ cause }) => cause === write.cause);
  }

  /** Returns the change whose value or amount this write of the copy carries. */
  #match(arrivals: Arrivals, write: Written, listener: ArrivalListener): Change | undefined {
    const { key, cause } = write;
    const pending = arrivals.pending.get(key) ?? [];
    const matchIn = (open: readonly Change[], all: readonly Change[]) =>
      open.find((one) => carries(write, one)) ?? all.findLast((one) => carries(write, one));
    const isCovered = (one: Change, by: Change) => one === by || (write.value !== undefined && one.order < by.order);
    const own = matchIn(
      pending.filter((one) => one.cause === cause),
      ownChanges(arrivals, write),
    );
    arrive(arrivals, key, listener, (one) => one.cause === cause && (own === undefined || isCovered(one, own)));
    if (own !== undefined) return own;
    arrivals.early.set(changeOf(write), write.value ?? null);
    const other = this.isCache ? undefined : matchIn(pending, this.#rowOf(arrivals, key).changes);
    if (other !== undefined) arrive(arrivals, key, listener, (one) => isCovered(one, other));
    return other;
  }

  #onCopied(arrivals: Arrivals, write: Written, listener: ArrivalListener): void {
    const row = this.#rowOf(arrivals, write.key);
    const before = row.held;
    row.held = valueAfter(write, before);
    const change = this.#match(arrivals, write, listener);
    const own = ownChanges(arrivals, write);
    const due = own.find(({ made, applied }) => applied < made);
    if (due !== undefined) due.applied += 1;
    else if (own.length > 0) listener.notify("repeated", own[0]!);
    if (change === undefined) return;
    if (row.newest === undefined || row.newest.order <= change.order) return void (row.newest = change);
    // An invalidation does no harm. A request that never read the source may be about to write this value there.
    const isOld = change.cause === write.cause || (arrivals.readers.has(write.cause) && !equal(before, row.held));
    if (isOld && write.value != null && !equal(write.value, row.newest.result)) listener.notify("late", change);
  }

  #onRead({ reads, tasks, readers }: Arrivals, { call, reply }: CallEnded): void {
    const read = reads.get(call);
    if (read === undefined) return;
    reads.delete(call);
    const task = tasks.get(read.call.task);
    if (reply.type !== "ok" || task === undefined) return;
    task.reads.push({ ...read, result: (reply.value ?? null) as Value });
    if (read.call.target === this.source.name) readers.add(task.cause);
  }

  #onReturned(arrivals: Arrivals, { task }: HandlerEnded, listener: ArrivalListener): void {
    const { cause = -1, callsCopy = false, reads = [] } = arrivals.tasks.get(task) ?? {};
    arrivals.tasks.delete(task);
    const readsOf = ({ name }: Use) => reads.filter(({ call }) => call.target === name);
    // The copy may hold a write that it never acknowledged.
    const copyHas = (key: string, value: Value): boolean =>
      [this.#rowOf(arrivals, key).held, ...readsOf(this.copy).map((read) => valueIn(read, key))].some(
        (held) => held !== undefined && equal(held, value),
      );
    for (const { key, result, order, value } of callsCopy ? (arrivals.byCause.get(cause) ?? []) : []) {
      const hasNewer = value !== undefined && (this.#rowOf(arrivals, key).newest?.order ?? -1) > order;
      if (hasNewer || copyHas(key, result))
        arrive(arrivals, key, listener, (one) => one.cause === cause && one.order <= order);
    }
    for (const read of readsOf(this.source))
      for (const key of read.call.method === "scan" ? arrivals.pending.keys() : [read.call.key]) {
        const value = valueIn(read, key);
        if (value !== undefined && copyHas(key, value) && ownChanges(arrivals, { cause, key }).length === 0)
          this.#reconcile(arrivals, key, value, read.before, listener);
      }
  }

  /** The source returned the copy's value. A lagging replica's old value covers only the changes up to that one. */
  #reconcile(arrivals: Arrivals, key: string, value: Value, before: number, listener: ArrivalListener): void {
    const { changes, first } = this.#rowOf(arrivals, key);
    const seen = changes.findLast((one) => one.id < before && equal(one.result, value));
    // An unacknowledged write leaves an unknown value, and makes all later sums unknown.
    const isKnown = (seen !== undefined || equal(first, value)) && changes.at(-1)?.value !== undefined;
    arrive(arrivals, key, listener, (one) => one.id < before && (!isKnown || one.order <= (seen?.order ?? -1)));
  }
}
