/**
 * A client's driver: it monitors the members, selects one for each operation, retries, and keeps the session's times.
 * `servers` has what each member's last `hello` said. An operation without a suitable member stays pending, and is
 * tried again at the next `hello` response or retry.
 *
 * `clusterTime` is the highest logical time that it has seen. `operationTime` is that of the session's latest
 * operation, which a causally consistent read waits for. `open` has the sequence numbers of its writes in progress.
 */
import { defineClient, SortedMap, type ClientCtx, type NodeId, type Operation } from "../../sim/protocol.ts";
import { dataBearing } from "./members.ts";
import { withClosed, withOpened, type OpenWrites } from "./open-writes.ts";
import type { Options } from "./options.ts";
import type { Rules } from "./rules.ts";
import type { Message, Of, Read, Write } from "./state.ts";

interface Server {
  /** `unknown` until it responds to `hello` again. */
  readonly type: "primary" | "secondary" | "unknown";
  readonly roundTrip: number;
}

interface Pending {
  readonly operation: Operation;
  readonly command: { readonly read: Read } | { readonly write: Write };
  /** Null while no member is suitable. */
  readonly sentTo: NodeId | null;
}

interface Driver {
  servers: Record<NodeId, Server>;
  /** The latest term in which a member has claimed to be the primary (MongoDB's `maxElectionId`). */
  term: number;
  clusterTime: number;
  operationTime: number;
  /** The operation of its last acknowledged write. The next write names it in `follows`. */
  lastWrite: number | null;
  pending: SortedMap<number, Pending>;
  /** When `hello` was last sent. */
  helloAt: number;
  /** The number of its latest write. */
  sequence: number | null;
  open: OpenWrites;
}

type Timer = "monitor" | "retry";
type Context = ClientCtx<Message, Timer, Options, Rules>;

function monitor(driver: Driver, ctx: Context): void {
  driver.helloAt = ctx.now;
  ctx.setTimer("monitor", ctx.options.heartbeatInterval);
  for (const node of dataBearing(ctx)) ctx.send(node, { type: "Hello", sentAt: ctx.now });
}

function onHelloOk(driver: Driver, { term, isPrimary, sentAt }: Of<"HelloOk">, node: NodeId, ctx: Context): void {
  // A deposed primary may still claim the role.
  if (isPrimary && term < driver.term) return markUnknown(driver, node);
  if (isPrimary) {
    driver.term = term;
    for (const other of ofType(driver, "primary")) markUnknown(driver, other);
  }

  const before = driver.servers[node]?.roundTrip;
  // `sentAt` is null if the member announced a new role unasked, which measures no round trip.
  const measured = sentAt === null ? (before ?? 0) : Math.max(0, ctx.now - sentAt);
  // The weight of a new sample is 0.2 in the drivers' specification.
  const roundTrip = Math.round(0.2 * measured + 0.8 * (before || measured));
  driver.servers[node] = { type: isPrimary ? "primary" : "secondary", roundTrip };
  for (const pending of driver.pending.values()) if (pending.sentTo === null) attempt(driver, pending, ctx);
}

function markUnknown(driver: Driver, node: NodeId): void {
  driver.servers[node] = { type: "unknown", roundTrip: driver.servers[node]?.roundTrip ?? 0 };
}

const ofType = ({ servers }: Driver, type: Server["type"]): NodeId[] =>
  Object.keys(servers).filter((node) => servers[node]?.type === type);

/** The members that the read preference allows, and of those the ones in the latency window. */
function suitableMembers(driver: Driver, preference: Options["readPreference"], ctx: Context): NodeId[] {
  const primary = ofType(driver, "primary");
  const secondaries = ofType(driver, "secondary");
  const allowed = {
    primary,
    primaryPreferred: primary.length > 0 ? primary : secondaries,
    secondary: secondaries,
    secondaryPreferred: secondaries.length > 0 ? secondaries : primary,
    nearest: [...primary, ...secondaries],
  }[preference];

  const roundTrip = (node: NodeId): number => driver.servers[node]?.roundTrip ?? 0;
  const fastest = Math.min(...allowed.map(roundTrip));
  return allowed.filter((node) => roundTrip(node) <= fastest + ctx.options.localThreshold);
}

function attempt(driver: Driver, pending: Pending, ctx: Context): void {
  const { operation, command } = pending;
  if (!ctx.isOpen(operation)) return endOperation(driver, operation.operation, ctx);

  const members = suitableMembers(driver, "write" in command ? "primary" : ctx.options.readPreference, ctx);
  const sentTo = members.length === 0 ? null : ctx.pick(members);
  const { clusterTime } = driver;
  driver.pending = driver.pending.set(operation.operation, { ...pending, sentTo });
  ctx.setTimer("retry", ctx.options.retryAfter, String(operation.operation));
  if (sentTo === null) return;
  ctx.send(
    sentTo,
    "write" in command ? { type: "Update", ...command, clusterTime } : { type: "Find", ...command, clusterTime },
  );
}

/** The member has not responded, or is no longer the primary. */
function retry(driver: Driver, operation: number, ctx: Context): void {
  const pending = driver.pending.get(operation);
  if (pending === undefined) return;

  const wasKnown = pending.sentTo !== null && driver.servers[pending.sentTo]?.type !== "unknown";
  if (pending.sentTo !== null) markUnknown(driver, pending.sentTo);
  // Check the members again after a new failure, and otherwise at most once in `retryAfter`.
  if (wasKnown || Math.abs(ctx.now - driver.helloAt) >= ctx.options.retryAfter) monitor(driver, ctx);
  attempt(driver, pending, ctx);
}

function endOperation(driver: Driver, operation: number, ctx: Context): void {
  const command = driver.pending.get(operation)?.command;
  if (command !== undefined && "write" in command) driver.open = withClosed(driver.open, command.write.sequence);
  driver.pending = driver.pending.delete(operation);
  ctx.cancelTimer("retry", String(operation));
}

function onOk(driver: Driver, { result, clusterTime }: Of<"Ok">, _: NodeId, ctx: Context): void {
  const { operation, command } = driver.pending.get(result.operation) ?? {};
  if (operation === undefined || command === undefined) return;
  endOperation(driver, result.operation, ctx);
  if (!ctx.isOpen(operation)) return;

  driver.clusterTime = Math.max(driver.clusterTime, clusterTime);
  if (ctx.rules.advancesSession(operation.f)) {
    driver.operationTime = Math.max(driver.operationTime, result.operationTime);
  }
  if ("write" in command) driver.lastWrite = result.operation;

  const { value, opTime } = result;
  ctx.complete(operation, {
    type: "ok",
    ...("read" in command && { value }),
    ...(opTime && { version: [opTime.term, opTime.length] }),
  });
}

export const driver = defineClient<Driver, Message, Timer, Options, Rules>({
  boot(ctx) {
    const fresh = { servers: {}, term: 0, clusterTime: 0, operationTime: 0, lastWrite: null, helloAt: 0 };
    const state: Driver = { ...fresh, pending: SortedMap.of(), sequence: null, open: [] };
    monitor(state, ctx);
    return state;
  },
  onOperation: {
    read(state, operation, ctx) {
      const afterClusterTime = ctx.options.causalConsistency ? state.operationTime : 0;
      const read = { operation: operation.operation, key: operation.key, afterClusterTime };
      attempt(state, { operation, command: { read }, sentTo: null }, ctx);
    },
    write(state, operation, ctx) {
      const { key, value } = operation;
      // Only writes are numbered, so the numbers have no gaps. The first write of a process takes the operation's own
      // sequence number, which is higher than any used before a restart.
      const sequence = state.sequence === null ? operation.sequence : state.sequence + 1;
      const { open } = state;
      Object.assign(state, { sequence, open: withOpened(open, sequence) });
      const write = {
        operation: operation.operation,
        key,
        value,
        session: ctx.self,
        sequence,
        open,
        follows: state.lastWrite,
      };
      attempt(state, { operation, command: { write }, sentTo: null }, ctx);
    },
  },
  onMessage: {
    HelloOk: onHelloOk,
    Ok: onOk,
    NotWritablePrimary(state, { operation }, node, ctx) {
      if (state.pending.get(operation)?.sentTo === node) retry(state, operation, ctx);
    },
    WriteConcernTimeout(state, { operation }, _, ctx) {
      const pending = state.pending.get(operation);
      endOperation(state, operation, ctx);
      if (pending !== undefined) ctx.complete(pending.operation, { type: "info", error: "wtimeout" });
    },
  },
  onTimer: { monitor, retry: (state, ctx, operation) => retry(state, Number(operation), ctx) },
});
