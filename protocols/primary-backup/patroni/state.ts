/**
 * The state of Patroni's members, and of the etcd cluster that is their distributed configuration store (DCS). Paths
 * such as `/leader` are Patroni's keys in etcd, which the model combines into one `Lock`.
 */
import type { NodeId } from "../../../sim/protocol.ts";
import { journalOf, type Journal } from "../../presets/index.ts";
import type { Server, ServerCtx } from "../presets/server.ts";
import { boot as bootModel } from "../state.ts";
import { synchronousAmong, type Settings } from "./settings.ts";

/** The keys `/leader` and `/sync`. The epoch changes with `primary`, and `version` with anything. */
export type Lock = {
  readonly version: number;
  readonly epoch: number;
  readonly primary: NodeId | null;
  readonly lastPrimary: NodeId;
  readonly synchronous: readonly NodeId[];
  /** The members that the key `/failsafe` leaves out. They may not be promoted. */
  readonly unlisted?: readonly NodeId[];
  /** The key `/failover`, from a switchover until the next promotion. */
  readonly switchover?: Switchover;
};

/** Without a candidate, the standbys race. */
export type Switchover = { readonly leader: NodeId; readonly candidate: NodeId | null };

/** `connect` only reads. `via` is the member of etcd that the database has contacted. */
export type DcsRequest = {
  readonly type: "Dcs";
  readonly from: NodeId;
  readonly via: NodeId;
  readonly id: number;
  readonly action: "connect" | "renew" | "leave" | "swap";
  /** A primary's WAL position in bytes, for the key `/status`. */
  readonly optime?: number;
  readonly swap?: readonly [before: Lock, after: Lock];
};

/** Without a request, it is a watch's notification. `members` have a live lease. */
export type DcsReply = {
  readonly type: "DcsReply";
  readonly request?: DcsRequest;
  readonly lock: Lock;
  readonly members: readonly NodeId[];
  readonly optime?: number;
};

/** A member's answer to a poll. `id` is its lock's version, and `epoch` and `length` are the end of its log. */
export type Status = {
  readonly type: "Status";
  readonly id: number;
  readonly isPrimary: boolean;
  readonly isEligible: boolean;
  readonly epoch: number;
  readonly length: number;
};

export interface State extends Server, Journal {
  lock: Lock;
  /** The primary's last report of its WAL position, in bytes. */
  optime: number;
  // Databases.
  /** The switchover that it has accepted as the primary, until it releases the lock. */
  switchover: Switchover | null;
  /** The operation of the last such command, so that a retry does not switch back. */
  switchedFor: number | null;
  /** The last epoch in which it has reported that it lags too far. */
  laggedIn: number;
  members: readonly NodeId[];
  /** Identifies the current request to the DCS. */
  round: number;
  /** Selects the member of etcd to contact. It rises after each timeout. */
  endpoint: number;
  isWriterDue: boolean;
  isRenewing: boolean;
  isConnected: boolean;
  poll: {
    readonly purpose: "race" | "failsafe";
    readonly awaited: readonly NodeId[];
    readonly statuses: { readonly [node: NodeId]: Status };
  } | null;
  /** Until then it keeps following a primary that has lost the DCS, in failsafe mode. */
  failsafeUntil: number;
  /** The members that it has asked the DCS to list in `/failsafe`, since the lock last changed. */
  admitted: readonly NodeId[];
  /** The epoch in which it has asked to be the primary, and whether it was the last one too. */
  claimed: number;
  isResuming: boolean;
  /** The next synchronous standbys. Commits wait for them too, until the DCS has them. */
  proposal: { readonly standbys: readonly NodeId[]; readonly isSent: boolean } | null;
  stopping: "no" | "waiting" | "done";
  /** `unshipped`: as a primary, it may have WAL that no standby has. `empty`: its disk was replaced. */
  data: "streamed" | "unshipped" | "diverged" | "empty";
  // The leader of etcd.
  leaseTerm: number;
  leases: Record<NodeId, true>;
}

export type Context = ServerCtx<Settings>;

/** A run starts with a working cluster. */
export function firstLock(ctx: Context): Lock {
  const [primary, ...standbys] = ctx.nodesOf("database");
  const synchronous = synchronousAmong(standbys, ctx.options);
  return { version: 0, epoch: 1, primary: primary!, lastPrimary: primary!, synchronous };
}

export function boot(ctx: Context): State {
  const lock = firstLock(ctx);
  const isFounder = ctx.incarnation <= 1 && ctx.nodes.includes(ctx.self);
  const foundersData = lock.primary === ctx.self ? "unshipped" : "streamed";
  return {
    ...bootModel(ctx),
    ...journalOf(),
    config: { epoch: 1, primary: lock.primary },
    connections: {},
    lock,
    optime: 0,
    switchover: null,
    switchedFor: null,
    laggedIn: 0,
    members: ctx.nodesOf("database"),
    round: 0,
    endpoint: 0,
    isWriterDue: false,
    isRenewing: false,
    isConnected: true,
    poll: null,
    failsafeUntil: -1,
    admitted: [],
    claimed: 0,
    isResuming: false,
    proposal: null,
    stopping: "no",
    data: isFounder ? foundersData : "empty",
    leaseTerm: 0,
    leases: {},
  };
}

export const withPrimary = ({ switchover: _, ...lock }: Lock, primary: NodeId | null): Lock => ({
  ...lock,
  version: lock.version + 1,
  epoch: lock.epoch + 1,
  primary,
  ...(primary !== null && { lastPrimary: primary, synchronous: [] }),
});
