/** `primary-backup-kv` with a conditional write and a change feed. */
import { primaryBackupKv } from "../../../protocols/primary-backup/index.ts";
import { append, rowCount } from "../../../protocols/primary-backup/log.ts";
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
import { seconds, type AnyProtocol, type NodeId } from "../../protocol.ts";
import { decideUpdate, type Update } from "../../protocol/conditional-write.ts";
import { mapTable, type CallRequest, type Changes, type HostCtx, type Tail } from "../messages.ts";
import type { Model, StoredValue } from "./model.ts";

/** The conditions are part of the log entry, so they are replicated and rolled back with the value. */
interface MarkedWrite extends Write, Pick<Update, "ifNewer" | "once"> {
  readonly cause: number;
}

interface FeedState extends State {
  /** The readers of the feed that wait for a change. */
  tails: Record<NodeId, Tail>;
}

const MAX_CHANGES = 100;

function lastWrite({ log }: State, key: string, matches: (write: MarkedWrite) => boolean): MarkedWrite | undefined {
  for (let at = log.length - 1; at >= 0; at -= 1) {
    const entry = log.at(at) as MarkedWrite;
    if (entry.key === key && matches(entry)) return entry;
  }
  return undefined;
}

function onUpdate(state: State, request: CallRequest, ctx: Context): void {
  const { operation: id, key, cause } = request;
  const serves = isPrimary(state) && ctx.rules.mayServe(ctx.now, state.leaseUntil, ctx.options);
  const placed = { ...request, position: state.positions.get(id) ?? state.log.length };
  // The plain write redirects, or finds the entry of a request that a deposed primary had redirected.
  if (!serves || state.positions.has(id)) return onRequest(state, placed, ctx);
  const update = request.value as Update;
  const rows = state.rows.get(key);
  const decision = decideUpdate(update, {
    value: rows?.at(rows.length - 1) ?? null,
    newest: () => lastWrite(state, key, ({ ifNewer }) => ifNewer !== undefined)?.ifNewer,
    hasApplied: (once) => lastWrite(state, key, (write) => write.once === once) !== undefined,
  });
  if (decision.type === "write") {
    const { ifNewer, once } = update;
    const marks = { cause, ...(ifNewer !== undefined && { ifNewer }), ...(once !== undefined && { once }) };
    append(state, { id, key, value: decision.value, epoch: state.config.epoch, at: ctx.now, ...marks });
    ctx.persist();
    sendEntries(state, backupsOf(ctx), state.log.length - 1, state.log.length, ctx);
  }
  // A rejection rests on entries that a failover could still discard, so it waits for them too.
  const waiting = decision.type === "write" ? placed : { ...request, rejection: decision };
  state.waiting = [...state.waiting, { request: waiting, length: state.log.length }];
  commitAndReply(state, ctx);
}

function changesAfter(state: State, { use, cursor }: Tail): Changes["changes"] {
  const end = Math.min(state.committed, cursor + MAX_CHANGES);
  return state.log.slice(cursor, end).flatMap((entry, offset) => {
    if (!isWrite(entry)) return [];
    const next = cursor + offset + 1;
    const { key, value, cause } = entry as MarkedWrite;
    const version = rowCount(state, key, next);
    return [{ next, delivery: { key, value, version, id: `${use}/${key}/${version}`, cause } }];
  });
}

function serveTails(state: FeedState, ctx: HostCtx): void {
  if (!isPrimary(state)) return;
  for (const reader in state.tails) {
    const tail = state.tails[reader]!;
    const changes = tail.cursor < state.committed ? changesAfter(state, tail) : [];
    if (changes.length === 0) continue;
    delete state.tails[reader];
    const { use, cursor } = tail;
    ctx.sendAs(`${use}.Changes`, reader, { type: "(changes)", use, cursor, changes } satisfies Changes as Changes);
  }
}

/** Any handler may commit entries. `at` is the position of the context among its arguments. */
const thenServeTails =
  (at: number) =>
  (handler: (...args: any[]) => void) =>
  (...args: any[]): void => {
    handler(...args);
    serveTails(args[0], args[at]);
  };

function onTail(state: FeedState, tail: Tail, reader: NodeId): void {
  state.tails[reader] = tail;
}

/** A primary of an earlier epoch may not know yet that it was deposed. */
function* contents(nodes: readonly Shown[]): Iterable<readonly [string, StoredValue]> {
  const databases = nodes.filter(({ role }) => role !== "controller");
  const rank = ({ config, role }: Shown): number => 2 * config.epoch + Number(role === "primary");
  const [current] = databases.sort((a, b) => rank(b) - rank(a) || b.log.length - a.log.length);
  for (const [version, entry] of (current?.log.slice() ?? []).entries())
    if (isWrite(entry)) yield [entry.key, { value: entry.value, version }];
}

const base: AnyProtocol = primaryBackupKv;

export const databaseModel: Model = {
  name: "primary-backup-kv",
  protocol: {
    ...base,
    boot: (ctx) => Object.assign(base.boot(ctx), { tails: {} }),
    onMessage: mapTable({ ...base.onMessage, "(tail)": onTail }, thenServeTails(3)),
    onTimer: mapTable(base.onTimer, thenServeTails(1)),
    onRequest: mapTable({ read: base.onRequest["read"]!, update: onUpdate }, thenServeTails(2)),
    onAnswer: thenServeTails(2)(base.onAnswer!),
  },
  methods: ["read", "readWithVersion", "write", "delete", "add"],
  // An election of the controllers, the detection of a dead primary, and the end of its lease.
  recoveryTime: ({ deadAfter }: Options) => seconds(1) + 2 * deadAfter,
  store: { conditions: ["ifValue", "ifNewer", "once"], hasFeed: true, contents },
};
