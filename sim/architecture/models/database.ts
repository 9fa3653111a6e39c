/**
 * The database of an architecture: `primary-backup-kv` with a conditional write, scans and a change feed. The feed is
 * the primary's committed log, and a reader's position in it is an index (`cursor`) with an epoch. Batches are not
 * modelled, because the protocol replicates one key at a time.
 */
import { primaryBackupKv } from "../../../protocols/primary-backup/index.ts";
import { append, endOfEpoch, epochBefore, rowCount } from "../../../protocols/primary-backup/log.ts";
import type { Options } from "../../../protocols/primary-backup/options.ts";
import { backupsOf, commitAndReply, onRequest, sendEntries } from "../../../protocols/primary-backup/primary.ts";
import {
  isPrimary,
  isWrite,
  type Context,
  type Shown,
  type State,
  type Write,
} from "../../../protocols/primary-backup/state.ts";
import { seconds, type AnyProtocol } from "../../protocol.ts";
import { decideUpdate, type Update } from "../../protocol/parts/conditional-write.ts";
import type { CallRequest, FeedPosition, Origin } from "../messages.ts";
import { withFeed, type FeedChange } from "./feed.ts";
import type { InitialRows, Model, StoredValue } from "./model.ts";

/**
 * A log entry with the request that caused it (`Origin`) and its conditions: the version of `ifNewer`, and the
 * idempotency key of `once`. They are part of the entry, so they are replicated and rolled back with the value.
 */
type MarkedWrite = Write & Origin & Pick<Update, "ifNewer" | "once">;

/** The newest log entry for the key that matches, whether committed or not. */
function lastWrite({ log }: State, key: string, matches: (write: MarkedWrite) => boolean): MarkedWrite | undefined {
  for (let at = log.length - 1; at >= 0; at -= 1) {
    const entry = log.at(at) as MarkedWrite;
    if (entry.key === key && matches(entry)) return entry;
  }
  return undefined;
}

/** Decides a conditional write on the primary. The reply waits until the log up to here is committed. */
function onUpdate(state: State, request: CallRequest, ctx: Context): void {
  const { operation: id, key, cause, call: parent } = request;
  const isServingPrimary = isPrimary(state) && ctx.rules.mayServe(ctx.now, state.leaseUntil, ctx.options);
  const update = request.value as Update;
  // The index of the request's log entry: where it already is, or where it will be appended.
  const position = state.positions.get(id) ?? state.log.length;
  const requestWithPosition = () => ({
    ...request,
    position,
    ...(update.returning && { result: (state.log.at(position) as Write | undefined)?.value ?? null }),
  });

  // Two cases go to the protocol's own handler: this node may not serve, so it redirects; or the log already has the
  // request, which a deposed primary appended and then redirected, so it must not be decided again.
  if (!isServingPrimary || state.positions.has(id)) return onRequest(state, requestWithPosition(), ctx);

  const rows = state.rows.get(key);
  const decision = decideUpdate(update, {
    value: rows?.at(rows.length - 1) ?? null,
    newest: () => lastWrite(state, key, ({ ifNewer }) => ifNewer !== undefined)?.ifNewer,
    hasApplied: (once) => lastWrite(state, key, (write) => write.once === once) !== undefined,
  });

  if (decision.type === "write") {
    const { ifNewer, once } = update;
    const marks = { cause, parent, ...(ifNewer !== undefined && { ifNewer }), ...(once !== undefined && { once }) };
    append(state, { id, key, value: decision.value, epoch: state.config.epoch, at: ctx.now, ...marks });
    ctx.persist();
    sendEntries(state, backupsOf(ctx), state.log.length - 1, state.log.length, ctx);
  }

  // A rejection depends on entries that a failover could still discard, so it waits for them too.
  const waiting = decision.type === "write" ? requestWithPosition() : { ...request, rejection: decision };
  state.waiting = [...state.waiting, { request: waiting, length: state.log.length }];
  commitAndReply(state, ctx);
}

/**
 * The log index from which a reader of the feed continues: its cursor, if the entry before that has the epoch that the
 * reader saw. After an asynchronous failover, the reader may have read entries that this log lacks. It then resumes at
 * the end of that epoch in this log, or at 0 if this log gives no such point.
 */
function resumeAt({ log }: State, { cursor, epoch = 0 }: FeedPosition): number {
  if (epochBefore(log, cursor) === epoch) return cursor;
  const end = endOfEpoch(log, epoch);
  const divergesAtEnd = end < cursor && epochBefore(log, end) === epoch;
  return divergesAtEnd ? end : 0;
}

/** Up to `limit` committed changes after `position`. The log's first `initialRows` entries are not changes. */
function changesIn(state: State, position: FeedPosition, limit: number, initialRows: number): FeedChange[] {
  const hasSeenLaterEpoch = (position.epoch ?? 0) > state.config.epoch;
  if (!isPrimary(state) || hasSeenLaterEpoch) return [];

  const from = Math.max(initialRows, resumeAt(state, position));
  if (from >= state.committed) return [];

  const entries = state.log.slice(from, Math.min(state.committed, from + limit));
  return entries.flatMap((entry, offset) => {
    if (!isWrite(entry)) return [];
    const next = from + offset + 1;
    const { key, value, cause, parent } = entry as MarkedWrite;
    return [{ next, epoch: entry.epoch, key, value, version: rowCount(state, key, next), cause, parent }];
  });
}

/** The database's contents: the writes in the most current log. A deposed primary's log may have discarded writes. */
function* contents(nodes: readonly Shown[]): Iterable<readonly [string, StoredValue]> {
  const databases = nodes.filter(({ role }) => role !== "controller");
  // A later epoch wins, then the primary, then the longer log.
  const rank = ({ config, role }: Shown): number => 2 * config.epoch + Number(role === "primary");
  const [current] = databases.sort((a, b) => rank(b) - rank(a) || b.log.length - a.log.length);
  if (current === undefined) return;

  for (const [version, entry] of current.log.slice().entries()) {
    if (isWrite(entry)) yield [entry.key, { value: entry.value, version }];
  }
}

const primaryBackup: AnyProtocol = primaryBackupKv;

const read = primaryBackup.onRequest["read"]!;

/** The protocol, with `rows` already in the log of every database node. */
const startingWith = (rows: InitialRows): AnyProtocol =>
  withFeed(
    {
      ...primaryBackup,
      boot(ctx) {
        const state: State = primaryBackup.boot(ctx);
        if (state.isController) return state;
        for (const [at, [key, value]] of rows.entries()) {
          // Negative ids cannot collide with those of requests.
          append(state, { id: -1 - at, key, value, epoch: state.config.epoch, at: 0 });
        }
        return state;
      },
      onRequest: {
        read,
        // A scan is a read with a range, so that it waits, lags and is redirected like one.
        scan: (state, request, ctx) =>
          read(state, Object.assign({}, request, { f: "read", range: request.value }), ctx),
        update: onUpdate as AnyProtocol["onRequest"][string],
      },
    },
    (state: State, position, limit) => changesIn(state, position, limit, rows.length),
  );

export const databaseModel: Model = {
  name: "primary-backup-kv",
  protocol: startingWith([]),
  methods: ["read", "readWithVersion", "write", "delete", "add", "scan", "next"],
  refusals: { batch: "primary-backup-kv replicates one key at a time, so a failover could split a batch; use raft" },
  // An election of the controllers, the detection of a dead primary, and the end of its lease.
  recoveryTime: ({ deadAfter }: Options) => seconds(1) + 2 * deadAfter,
  store: { conditions: ["ifValue", "ifNewer", "once"], hasFeed: true, startingWith, contents },
};
