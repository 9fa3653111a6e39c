/** The rules that mutants replace. */
import type { Log, NodeId, Value } from "../../sim/protocol.ts";
import { rowCount } from "./log.ts";
import type { Options } from "./options.ts";
import { isAtLeast, positionAt } from "./replica.ts";
import type { Config, Entry, Position, Report, State } from "./state.ts";

type ReadResult = { readonly value: Value; readonly version?: number };

export const rules = {
  /** How many backups must acknowledge a write. `databases` includes the primary. */
  backupsNeeded(databases: number, { replication }: Options): number {
    if (replication === "asynchronous") return 0;
    if (replication === "majority") return Math.floor(databases / 2);
    return replication === "synchronous" ? databases - 1 : 1;
  },
  /**
   * Only an entry of the current epoch is committed by counting replicas; earlier entries are committed with it. An older
   * entry can be on a majority and still lose to a log that ends in a later epoch (Raft paper, §5.4.2 and Figure 8).
   */
  mayCommit: (entryEpoch: number, currentEpoch: number): boolean => entryEpoch === currentEpoch,
  /** A new primary appends these, so that it can commit the entries it inherited without waiting for a write. */
  firstEntries: (epoch: number, at: number): readonly Entry[] => [{ epoch, at }],
  /** Reads see committed entries only, because a failover may discard the others. */
  visibleLength: ({ committed }: State): number => committed,
  /**
   * How many databases must report before one is promoted. With `majority` they must overlap every write quorum. The
   * asynchronous and semi-synchronous modes would need all of them, so they accept the risk and fail over anyway.
   */
  reportsNeeded: (databases: number, { replication }: Options): number =>
    replication === "majority" ? databases - Math.floor(databases / 2) : 1,
  /** The more up-to-date log ends in a later epoch, or in the same epoch and is longer. */
  isBetter: (report: Report, other: Report): boolean =>
    report.lastEpoch > other.lastEpoch || (report.lastEpoch === other.lastEpoch && report.length > other.length),
  /**
   * Whether a database certainly has every acknowledged write. A new standby does so only once it has the first entry of
   * the epoch that appointed it. The first epoch has no such entry, and no earlier writes.
   */
  isInSync: (database: NodeId, { lastEpoch }: Report, { epoch, standby, formerPrimary }: Config): boolean =>
    database === formerPrimary || (database === standby && Math.max(1, lastEpoch) === epoch - 1),
  /** How long a primary may serve after it asked. Called for each renewal, and before a failover. */
  lease: ({ deadAfter }: Options): number => deadAfter,
  /** Whether the primary's lease allows it to serve. Called before it takes or answers a request. */
  mayServe: (now: number, leaseUntil: number, { fencing }: Options): boolean => !fencing || now < leaseUntil,
  /** Without this check a backup would keep diverged entries in front of the new ones. */
  previousMatches: (primaryEpoch: number, ownEpoch: number): boolean => primaryEpoch === ownEpoch,
  /** Whether a backup takes entries from a primary of this epoch. Called for each batch. */
  acceptsEpoch: (epoch: number, current: number): boolean => epoch === current,
  visibleRows: rowCount,
  /** What a read returns of a key whose first `count` rows are visible. */
  readResult: (rows: Log<Value> | undefined, count: number): ReadResult => ({ value: rows?.slice(0, count) ?? [] }),
  /** Whether a backup has applied everything that a session has written or read. */
  hasReached: (state: State, session: Position): boolean => isAtLeast(positionAt(state, state.applied), session),
  /** A read advances the session's position too. Null clears it, and undefined leaves it as it is. */
  tokenAfterRead: (read: Position): Position | null | undefined => read,
};

/** In `primary-backup-kv` a key's last row is its value. */
export const lastRow = (rows: Log<Value> | undefined, count: number): ReadResult =>
  count === 0 ? { value: null } : { value: rows?.at(count - 1) ?? null, version: count };

export type Rules = typeof rules;
