/**
 * Decides when each write of a source store has reached a copy, which is a store that `follows` it, such as a search
 * index fed from a database. The invariant, the metrics and the count of open work each keep their own `Arrivals`, and
 * pass the run's events to `onEvent`. A *task* is one execution of a service's handler.
 *
 * A *change* is a write of the source, and its *cause* is the client request that led to it. It has *arrived* when:
 *
 * - its own request writes the key to the copy, or skips that because the copy has this value or a newer one;
 * - another request, such as a poller's, copies its value or finds the copy up to date. All earlier changes of the key
 *   then count as arrived too;
 * - its request writes the key again, and that value arrives.
 *
 * For example, request A writes k = 1, and its event is lost. Request B writes k = 2 and copies that. A's change stays
 * pending, although the stores now agree: B only delivered its own change.
 *
 * A write either sets a `value`, or is an `add` with an `amount` and no `value`. A `Use` is one declared store.
 */
import { addTo } from "../../data/maps.ts";
import { equal, type Value } from "../../protocol.ts";
import { outside } from "../../protocol/parts.ts";
import type { ScannedRow } from "../../protocol/parts/scan.ts";
import type { CallEnded, CallStarted, HandlerEnded, HandlerReceived } from "../../trace/architecture.ts";
import { READS, valueAfter, type Table, type Written } from "../messages.ts";
import { mayCall, reachOf } from "../reach.ts";
import type { Use, Wiring } from "../wiring.ts";

export interface Change extends Written {
  /** Numbers the changes from 0, in the order in which the source reported them. */
  readonly id: number;
  /** Which of two changes is newer: the write's own `order` if it has one, or else `id`. */
  readonly order: number;
  readonly timeNs: number;
  /** The key's value after it. */
  readonly result: Value;
  /** How often the source applied its call, and how often the copy applied it. */
  made: number;
  applied: number;
}

/** One key, in the source and in the copy. */
interface Row {
  readonly changes: Change[];
  /** The source's initial value. */
  readonly first: Value;
  /** The copy's current value. */
  held: Value;
  /** The newest change that the copy has applied. */
  newest: Change | undefined;
}

/** A read or scan of either store. `before` is the number of changes when it started. */
type Read = { readonly call: CallStarted; readonly before: number; result?: Value };

export interface Arrivals {
  /** The number of changes so far. */
  count: number;
  readonly rows: Map<string, Row>;
  /** By key: the changes that have not arrived. */
  readonly pending: Map<string, Change[]>;
  readonly byCause: Map<number, Change[]>;
  /** By request and key: what the copy was given before the source had written it. */
  readonly early: Map<string, Value>;
  /** By task, for handlers that may reach the copy: the successful reads of either store that the task has made. */
  readonly tasks: Map<number, { readonly cause: number; readonly callsCopy: boolean; readonly reads: Read[] }>;
  /** By call: the reads in flight. */
  readonly reads: Map<number, Read>;
  /** The requests that have read the source. */
  readonly readers: Set<number>;
}

export interface ArrivalListener {
  readonly timeNs: number;
  /** `repeated`: the copy applied the change again. `late`: it applied it over a newer value. */
  notify(what: "made" | "arrived" | "repeated" | "late", change: Change): void;
}

/** Identifies the changes that one request makes to one key. */
export const changeOf = ({ cause, key }: Pick<Written, "cause" | "key">): string => `${cause} ${key}`;

const changesOfRequest = ({ byCause }: Arrivals, { cause, key }: Pick<Written, "cause" | "key">): Change[] =>
  byCause.get(cause)?.filter((change) => change.key === key) ?? [];

/** Whether a write to the copy has the change's resulting value or, if it is an `add`, its amount. */
const carries = ({ value, amount }: Written, change: Change): boolean =>
  value === undefined ? amount === change.amount : equal(value, change.result);

/** Removes the key's pending changes that match `hasArrived`, and reports them to the listener. */
function markArrived(
  { pending }: Arrivals,
  key: string,
  listener: ArrivalListener,
  hasArrived: (change: Change) => boolean,
): void {
  const stillPending: Change[] = [];
  for (const change of pending.get(key) ?? []) {
    if (hasArrived(change)) listener.notify("arrived", change);
    else stillPending.push(change);
  }

  if (stillPending.length === 0) pending.delete(key);
  else pending.set(key, stillPending);
}

/** The value that a read or a scan found for this key. Undefined if it did not cover the key. */
function valueIn({ call, result = null }: Read, key: string): Value | undefined {
  if (call.method !== "scan") return call.key === key ? result : undefined;

  const rows = result as readonly ScannedRow[];
  const { after, limit } = call.value as { after?: string; limit: number };
  const isBeforePage = after !== undefined && key <= after;
  const isAfterPage = rows.length === limit && key > rows.at(-1)!.key;
  if (isBeforePage || isAfterPage || !key.startsWith(call.key)) return undefined;
  return rows.find((row) => row.key === key)?.value ?? null;
}

/** The changes that have not arrived. For each key, leading ones that did not alter the value are left out. */
export function openChanges({ pending, rows }: Arrivals): Change[] {
  return [...pending].flatMap(([key, open]) => {
    const { changes, first } = rows.get(key)!;
    const isNoOp = (change: Change): boolean => {
      const previousValue = change === changes[0] ? first : changes[changes.indexOf(change) - 1]!.result;
      return equal(change.result, previousValue);
    };
    const from = open.findIndex((change) => !isNoOp(change));
    return from < 0 ? [] : open.slice(from);
  });
}

/** Whether its own request has replaced its value. */
export const isSuperseded = (arrivals: Arrivals, change: Change): boolean =>
  changesOfRequest(arrivals, change).some(({ id, value }) => id > change.id && value !== undefined);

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

    if (this.isCache) return;
    for (const { name, handlers } of Object.values(wiring.services)) {
      for (const [method, handler] of Object.entries(handlers)) {
        if (reachOf(wiring, handler).has(copy.name)) {
          this.#copiers.set(`${name}.${method}`, mayCall(handler, copy.name));
        }
      }
    }
  }

  begin(): Arrivals {
    const maps = { rows: new Map(), pending: new Map(), byCause: new Map(), early: new Map() };
    return { count: 0, ...maps, tasks: new Map(), reads: new Map(), readers: new Set() };
  }

  /** The event handlers that keep an `Arrivals` up to date. */
  get onEvent(): Table<(arrivals: Arrivals, fields: any, listener: ArrivalListener) => void> {
    return {
      // `outside(store, event)` is the name under which a store's event is seen from outside: `STORE/event`.
      [outside(this.source.name, "call.written")]: (...args) => this.#onChange(...args),
      [outside(this.copy.name, "call.written")]: (...args) => this.#onCopied(...args),
      // A conditional write that the copy rejects still reached it, so its change has arrived.
      [outside(this.copy.name, "call.rejected")]: (...args) => {
        this.#match(...args);
      },
      "handler.received": ({ tasks }, { task, cause, service, handler }: HandlerReceived) => {
        const callsCopy = this.#copiers.get(`${service}.${handler}`);
        if (callsCopy !== undefined) tasks.set(task, { cause, callsCopy, reads: [] });
      },
      "call.started": ({ tasks, reads, count }, call: CallStarted) => {
        const use = call.target === this.copy.name ? this.copy : this.source;
        if (call.target !== use.name || !tasks.has(call.task)) return;

        // Only a bundled store has `contents`. In a user's store, any method other than `read` may write.
        const isBundled = use.model.store!.contents !== undefined;
        const isRead = isBundled ? READS.includes(call.method) : call.method === "read";
        if (isRead) reads.set(call.call, { call, before: count });
      },
      "call.ended": (arrivals, ended: CallEnded) => this.#onRead(arrivals, ended),
      "handler.returned": (...args) => this.#onReturned(...args),
      "handler.failed": ({ tasks }, { task }: HandlerEnded) => {
        tasks.delete(task);
      },
    };
  }

  #rowOf({ rows }: Arrivals, key: string): Row {
    if (!rows.has(key)) {
      const first = this.source.initial.get(key) ?? null;
      rows.set(key, { changes: [], first, held: this.copy.initial.get(key) ?? null, newest: undefined });
    }
    return rows.get(key)!;
  }

  /** The source has applied a write. */
  #onChange(arrivals: Arrivals, write: Written, listener: ArrivalListener): void {
    const retried = changesOfRequest(arrivals, write).find(({ call }) => call === write.call);
    if (retried !== undefined) {
      retried.made += 1;
      return;
    }

    const { pending, byCause, early } = arrivals;
    const { changes, first } = this.#rowOf(arrivals, write.key);
    const id = arrivals.count++;
    const previousValue = changes.length === 0 ? first : changes.at(-1)!.result;
    const result = valueAfter(write, previousValue);
    const change = { ...write, id, order: write.order ?? id, timeNs: listener.timeNs, result, made: 1, applied: 0 };

    changes.push(change);
    byCause.set(write.cause, [...(byCause.get(write.cause) ?? []), change]);
    addTo(pending, write.key, change);
    listener.notify("made", change);

    // The request may have written the copy first.
    const wasCopiedEarly = early.has(changeOf(write)) && equal(early.get(changeOf(write))!, write.value ?? null);
    if (wasCopiedEarly) markArrived(arrivals, write.key, listener, ({ cause }) => cause === write.cause);
  }

  /**
   * Marks the changes that a write to the copy delivers. Returns the one whose value or amount it carries, preferring
   * a change of the same request, and a pending change to one that has already arrived.
   */
  #match(arrivals: Arrivals, write: Written, listener: ArrivalListener): Change | undefined {
    const { key, cause } = write;
    const pending = arrivals.pending.get(key) ?? [];
    const matchIn = (open: readonly Change[], candidates: readonly Change[]) =>
      open.find((change) => carries(write, change)) ?? candidates.findLast((change) => carries(write, change));
    // A value also covers the earlier changes of its key. An `add` covers only itself.
    const isCovered = (change: Change, copied: Change) =>
      change === copied || (write.value !== undefined && change.order < copied.order);

    const requestMatch = matchIn(
      pending.filter((change) => change.cause === cause),
      changesOfRequest(arrivals, write),
    );
    const isDelivered = (change: Change): boolean =>
      change.cause === cause && (requestMatch === undefined || isCovered(change, requestMatch));
    markArrived(arrivals, key, listener, isDelivered);
    if (requestMatch !== undefined) return requestMatch;

    // The write carries no change of its own request: it precedes the source's write, or copies another request's.
    arrivals.early.set(changeOf(write), write.value ?? null);
    const foreignMatch = this.isCache ? undefined : matchIn(pending, this.#rowOf(arrivals, key).changes);
    if (foreignMatch !== undefined) markArrived(arrivals, key, listener, (change) => isCovered(change, foreignMatch));
    return foreignMatch;
  }

  /** The copy has applied a write. Reports it if it repeats a change, or puts an old value over a newer one. */
  #onCopied(arrivals: Arrivals, write: Written, listener: ArrivalListener): void {
    const row = this.#rowOf(arrivals, write.key);
    const previousValue = row.held;
    row.held = valueAfter(write, previousValue);
    const change = this.#match(arrivals, write, listener);

    // Each time that the source applied a request's write, the copy may apply it once. Any more is a repeat.
    const requestChanges = changesOfRequest(arrivals, write);
    const unapplied = requestChanges.find(({ made, applied }) => applied < made);
    if (unapplied !== undefined) unapplied.applied += 1;
    else if (requestChanges.length > 0) listener.notify("repeated", requestChanges[0]!);

    if (change === undefined) return;
    if (row.newest === undefined || row.newest.order <= change.order) {
      row.newest = change;
      return;
    }

    // The write matches a change that is older than one the copy has applied. It is late if it belongs to that change's
    // request, or if its request read the source and so may be copying an old read. Otherwise the equal value may be a
    // coincidence: the request may be about to write the same value to the source.
    const mayCopyOldRead = arrivals.readers.has(write.cause) && !equal(previousValue, row.held);
    const isOld = change.cause === write.cause || mayCopyOldRead;
    const writesValue = write.value != null; // An invalidation does no harm.
    const overwritesNewer = isOld && writesValue && !equal(write.value!, row.newest.result);
    if (overwritesNewer) listener.notify("late", change);
  }

  /** A call has ended. If it was a successful read, keeps its result for `#onReturned`. */
  #onRead({ reads, tasks, readers }: Arrivals, { call, reply }: CallEnded): void {
    const read = reads.get(call);
    if (read === undefined) return;
    reads.delete(call);

    const task = tasks.get(read.call.task);
    if (reply.type !== "ok" || task === undefined) return;
    task.reads.push({ ...read, result: (reply.value ?? null) as Value });
    if (read.call.target === this.source.name) readers.add(task.cause);
  }

  /** A handler has returned. Marks the changes that it did not need to copy, because the copy was up to date. */
  #onReturned(arrivals: Arrivals, { task }: HandlerEnded, listener: ArrivalListener): void {
    // The defaults are for a handler that cannot reach the copy, and make the rest do nothing.
    const { cause = -1, callsCopy = false, reads = [] } = arrivals.tasks.get(task) ?? {};
    arrivals.tasks.delete(task);

    const readsOf = ({ name }: Use) => reads.filter(({ call }) => call.target === name);
    // The copy may hold a write that it never acknowledged.
    const copyHas = (key: string, value: Value): boolean => {
      const acknowledged = this.#rowOf(arrivals, key).held;
      const readValues = readsOf(this.copy).map((read) => valueIn(read, key));
      return [acknowledged, ...readValues].some((held) => held !== undefined && equal(held, value));
    };

    // The changes of the handler's own request.
    const requestChanges = callsCopy ? (arrivals.byCause.get(cause) ?? []) : [];
    for (const { key, result, order, value } of requestChanges) {
      const hasNewer = value !== undefined && (this.#rowOf(arrivals, key).newest?.order ?? -1) > order;
      if (hasNewer || copyHas(key, result)) {
        markArrived(arrivals, key, listener, (change) => change.cause === cause && change.order <= order);
      }
    }

    // The changes of other requests, to keys that the handler read from the source.
    for (const read of readsOf(this.source)) {
      const keys = read.call.method === "scan" ? arrivals.pending.keys() : [read.call.key];
      for (const key of keys) {
        const value = valueIn(read, key);
        if (value === undefined || !copyHas(key, value)) continue;
        if (changesOfRequest(arrivals, { cause, key }).length === 0) {
          this.#reconcile(arrivals, key, value, read.before, listener);
        }
      }
    }
  }

  /**
   * A handler read `value` from the source, and the copy already has it. Marks the changes made before that read as
   * arrived. If the value is that of an earlier change, as from a lagging replica, only those up to that change count.
   */
  #reconcile(
    arrivals: Arrivals,
    key: string,
    value: Value,
    changesBeforeRead: number,
    listener: ArrivalListener,
  ): void {
    const { changes, first } = this.#rowOf(arrivals, key);
    const seen = changes.findLast((change) => change.id < changesBeforeRead && equal(change.result, value));
    // If `value` cannot be placed among the changes, all changes before the read count as arrived. That happens when an
    // unacknowledged write left a value that no change has, or when the last change is an `add`, whose sum may include
    // such a write.
    const isKnownValue = seen !== undefined || equal(first, value);
    const isKnown = isKnownValue && changes.at(-1)?.value !== undefined;
    const readOrder = seen?.order ?? -1;
    const isCovered = (change: Change): boolean =>
      change.id < changesBeforeRead && (!isKnown || change.order <= readOrder);
    markArrived(arrivals, key, listener, isCovered);
  }
}
