/**
 * The state machine of one shard. Raft replicates its data, its locks and its decisions, so a participant keeps its vote
 * through a failover. Every operation is idempotent, because a caller repeats it if its Raft session has expired.
 *
 * A transaction's primary shard stores its decision. `startTs` is the snapshot's timestamp under snapshot isolation,
 * and null under two-phase locking. `clocks` is the option that takes commit timestamps from the coordinators' clocks.
 */
import { SortedMap } from "../../sim/protocol.ts";
import type { Reply, Step, Value } from "../../sim/protocol.ts";
import type { StateMachine } from "../raft/index.ts";
import { nextTimestamp, noteTimestamp, readSnapshot, uncertainVersion, VERSIONS_KEPT } from "./snapshot.ts";
import { execute, isWrite, keysOf, UNWRITTEN, type Version, type Versions } from "./steps.ts";

/** Under two-phase locking there is no start timestamp, and a commit timestamp only with `clocks`. */
export type Timestamp = number | null;

/** One execution of a client's operation. A restart or a client's retry makes another one. */
export interface Identity {
  readonly id: string;
  readonly operation: string;
}

/** A transaction that holds locks on this shard and has voted to commit. */
export interface Prepared {
  /** The shard that stores the decision. */
  readonly primary: string;
  readonly startTs: Timestamp;
  readonly readLocks: readonly string[];
  readonly writes: Versions;
  /** With `clocks`: the least timestamp at which it may commit. */
  readonly prepareTs?: number;
}

export type Stored = Version & { readonly commitTs: Timestamp };

export interface Decision {
  readonly isCommitted: boolean;
  readonly commitTs: Timestamp;
}

export const ABORTED: Decision = Object.freeze({ isCommitted: false, commitTs: null });

/** The client's reply, whichever execution decided it. With `clocks`, its `token` is the commit timestamp. */
export type Outcome = Exclude<Reply, { readonly type: "redirect" }>;

export interface Shard {
  /** By key, newest first. */
  data: SortedMap<string, readonly Stored[]>;
  /** The transactions that are prepared on this shard, and hold locks. */
  prepared: SortedMap<string, Prepared>;
  /** The transactions whose outcome this shard has recorded. */
  decisions: SortedMap<string, Decision>;
  /** By operation, on its primary shard. */
  outcomes: SortedMap<string, Outcome>;
  /** With `clocks`: the latest timestamp at which any key was read or written. */
  highWater: number | undefined;
}

/** With `clocks`: the coordinator's timestamp, below which the transaction does not commit. */
type NotBefore = { readonly notBefore?: number };

/**
 * Set with the option `holdLocks`, to the primary shard's name. The locks then stay after the commit, until `finish`.
 */
type Holding = { readonly sb_heldOn?: string };

/** The argument of each operation that a shard serves. */
export interface Requests {
  readonly read: { readonly keys: readonly string[]; readonly startTs: Timestamp };
  readonly snapshot: { readonly keys: readonly string[]; readonly readTs: number; readonly limit: number };
  readonly prepare: Identity & NotBefore & Pick<Prepared, "primary" | "startTs"> & { readonly steps: readonly Step[] };
  readonly commit: Identity & Holding & { readonly commitTs: Timestamp; readonly outcome: Outcome };
  readonly execute: Identity &
    NotBefore &
    Holding & { readonly steps: readonly Step[]; readonly returnsReads: boolean };
  readonly finish: { readonly id: string; readonly decision: Decision };
  readonly resolve: { readonly id: string };
  readonly giveUp: Pick<Identity, "operation">;
  readonly now: null;
  readonly tick: null;
}

/** Every operation responds with some of these fields. */
export interface Response {
  /**
   * After `locked` the caller may wait and retry, and after `uncertain` read again at `timestamp`. `conflict` is
   * final.
   */
  readonly refused?: "locked" | "uncertain" | "conflict";
  readonly read?: Versions;
  /** The commit timestamp of each version in a snapshot. */
  readonly timestamps?: { readonly [key: string]: number };
  readonly decision?: Decision;
  /** The operation has ended, through this execution or another. */
  readonly outcome?: Outcome;
  readonly timestamp?: number;
}

/** The rules that a mutant may replace. */
export interface ShardRules {
  readLocks(steps: readonly Step[]): readonly string[];
  hasWriteConflict(shard: Shard, key: string, startTs: number): boolean;
  blocksRead(lock: Prepared, key: string, startTs: Timestamp): boolean;
  abortUndecided(shard: Shard, id: string): void;
  outcomeOf(shard: Shard, operation: string): Outcome | undefined;
  noteRead(shard: Shard, readTs: number): void;
  /** Whether a read must wait for a prepared write, because that may belong in its snapshot. */
  mayPrecede(prepareTs: number, read: Requests["snapshot"]): boolean;
  uncertainVersion(shard: Shard, key: string, read: Requests["snapshot"]): Stored | undefined;
}

export const shardRules: ShardRules = {
  readLocks: (steps) => keysOf(steps.filter((step) => !isWrite(step))),
  /** The first committer wins. */
  hasWriteConflict: (shard, key, startTs) => (shard.data.get(key)?.[0]?.commitTs ?? 0) > startTs,
  /** A prepared writer may yet commit before the snapshot's timestamp, unless it started after that. */
  blocksRead: (lock, key, startTs) =>
    Object.hasOwn(lock.writes, key) && (startTs === null || (lock.startTs ?? 0) <= startTs),
  /** Recorded even if the transaction is unknown here, so that its delayed `prepare` is refused. */
  abortUndecided: (shard, id) => finish(shard, id, ABORTED),
  outcomeOf: (shard, operation) => shard.outcomes.get(operation),
  noteRead: noteTimestamp,
  /** A prepared write within the read's uncertainty interval may already have committed, without this shard knowing. */
  mayPrecede: (prepareTs, { limit }) => prepareTs <= limit,
  uncertainVersion,
};

const latest = (shard: Shard, keys: readonly string[]): Versions =>
  Object.fromEntries(keys.map((key) => [key, withoutTimestamp(shard.data.get(key)?.[0])]));

const withoutTimestamp = ({ value, number }: Version = UNWRITTEN): Version => ({ value, number });

function read(shard: Shard, { keys, startTs }: Requests["read"], rules: ShardRules): Response {
  for (const lock of shard.prepared.values()) {
    if (keys.some((key) => rules.blocksRead(lock, key, startTs))) return { refused: "locked" };
  }
  if (startTs === null) return { read: latest(shard, keys) };

  const snapshot: { [key: string]: Version } = {};
  for (const key of keys) {
    const versions = shard.data.get(key) ?? [];
    const visible = versions.find(({ commitTs }) => (commitTs ?? 0) <= startTs);
    // The version that the snapshot needs may have been discarded.
    if (visible === undefined && versions.length === VERSIONS_KEPT) return { refused: "conflict" };
    snapshot[key] = withoutTimestamp(visible);
  }
  return { read: snapshot };
}

/** A write lock excludes all other locks on its key. Read locks are shared. */
export function conflictingKey(first: Locks, second: Locks): string | undefined {
  const writes = (locks: Locks, key: string): boolean => Object.hasOwn(locks.writes, key);
  const written = Object.keys(first.writes).find((key) => writes(second, key) || second.readLocks.includes(key));
  return written ?? first.readLocks.find((key) => writes(second, key));
}

type Locks = Pick<Prepared, "readLocks" | "writes">;

const isLocked = (shard: Shard, wanted: Locks): boolean =>
  [...shard.prepared.values()].some((held) => conflictingKey(wanted, held) !== undefined);

/** Phase 1. A transaction never waits for a lock while it holds others, so there are no deadlocks. */
function prepare(shard: Shard, request: Requests["prepare"], rules: ShardRules): Response {
  const { id, operation, primary, startTs, steps, notBefore } = request;
  const outcome = rules.outcomeOf(shard, operation);
  if (outcome !== undefined) return { outcome };
  if (shard.decisions.has(id)) return { refused: "conflict" };

  const keys = keysOf(steps);
  const vote = startTs === null ? { read: latest(shard, keys) } : {};
  const voteOf = ({ prepareTs }: Prepared): Response =>
    prepareTs === undefined ? vote : { ...vote, timestamp: prepareTs };
  if (shard.prepared.has(id)) return voteOf(shard.prepared.get(id) as Prepared);
  if (startTs !== null && keys.some((key) => rules.hasWriteConflict(shard, key, startTs))) {
    return { refused: "conflict" };
  }

  const { writes } = execute(steps, latest(shard, keys));
  const prepared = { primary, startTs, readLocks: rules.readLocks(steps), writes };
  if (isLocked(shard, prepared)) return { refused: "locked" };
  const timed = notBefore === undefined ? prepared : { ...prepared, prepareTs: nextTimestamp(shard, notBefore) };
  shard.prepared = shard.prepared.set(id, timed);
  return voteOf(timed);
}

/** The commit point, on the primary shard. It aborts if the locks have expired, or another execution has finished. */
function commit(shard: Shard, request: Requests["commit"], rules: ShardRules): Response {
  const { id, operation, commitTs, outcome, sb_heldOn } = request;
  const earlierDecision = shard.decisions.get(id);
  if (earlierDecision?.isCommitted === true) return { decision: earlierDecision, outcome };

  const earlier = rules.outcomeOf(shard, operation);
  const locks = shard.prepared.get(id);
  if (earlier !== undefined || locks === undefined) {
    finish(shard, id, ABORTED);
    return earlier === undefined ? { decision: ABORTED } : { decision: ABORTED, outcome: earlier };
  }

  const decision = { isCommitted: true, commitTs };
  finish(shard, id, decision);
  // `finish` has released the locks. With `holdLocks`, put them back.
  if (sb_heldOn !== undefined) shard.prepared = shard.prepared.set(id, locks);
  shard.outcomes = shard.outcomes.set(operation, outcome);
  return { decision, outcome };
}

/** Phase 2: applies or discards the writes, and releases the locks. */
export function finish(shard: Shard, id: string, decision: Decision): void {
  const prepared = shard.prepared.get(id);
  shard.prepared = shard.prepared.delete(id);
  if (shard.decisions.has(id)) return;
  if (decision.isCommitted) install(shard, prepared?.writes ?? {}, decision.commitTs);
  if (prepared?.prepareTs !== undefined && decision.commitTs !== null) noteTimestamp(shard, decision.commitTs);
  shard.decisions = shard.decisions.set(id, decision);
}

function install(shard: Shard, writes: Versions, commitTs: Timestamp): void {
  for (const [key, version] of Object.entries(writes)) {
    const older = commitTs === null ? [] : (shard.data.get(key) ?? []).slice(0, VERSIONS_KEPT - 1);
    shard.data = shard.data.set(key, [{ ...version, commitTs }, ...older]);
  }
}

/** A transaction on one shard needs no two-phase commit: one log entry runs it. */
function executeAtOnce(shard: Shard, request: Requests["execute"], rules: ShardRules): Response {
  const { id, operation, steps, returnsReads, notBefore, sb_heldOn } = request;
  const earlier = rules.outcomeOf(shard, operation);
  // A repeated request whose locks are still held gets the decision too, so that the coordinator releases them.
  if (earlier !== undefined && shard.prepared.has(id)) return { decision: shard.decisions.get(id)!, outcome: earlier };
  if (earlier !== undefined) return { outcome: earlier };

  const { results, numbers, writes } = execute(steps, latest(shard, keysOf(steps)));
  const locks = { readLocks: rules.readLocks(steps), writes };
  if (isLocked(shard, locks)) return { refused: "locked" };

  const commitTs = notBefore === undefined ? null : nextTimestamp(shard, notBefore);
  const result = returnsReads && { value: results, version: numbers };
  const outcome: Outcome = { type: "ok", ...result, ...(commitTs !== null && { token: commitTs }) };
  const decision = { isCommitted: true, commitTs };

  install(shard, writes, commitTs);
  if (sb_heldOn !== undefined) {
    shard.prepared = shard.prepared.set(id, { ...locks, primary: sb_heldOn, startTs: null, prepareTs: commitTs ?? 0 });
  }
  shard.decisions = shard.decisions.set(id, decision);
  shard.outcomes = shard.outcomes.set(operation, outcome);
  return { decision, outcome };
}

/** A participant asks the primary shard for the decision. If there is none yet, the transaction aborts. */
function resolve(shard: Shard, { id }: Requests["resolve"], rules: ShardRules): Response {
  if (!shard.decisions.has(id)) rules.abortUndecided(shard, id);
  return { decision: shard.decisions.get(id) ?? ABORTED };
}

/** A failure is recorded before the client sees it, so that a retry that is still in flight cannot commit later. */
function giveUp(shard: Shard, { operation }: Requests["giveUp"], rules: ShardRules): Response {
  const outcome = rules.outcomeOf(shard, operation) ?? CONFLICT;
  shard.outcomes = shard.outcomes.set(operation, outcome);
  return { outcome };
}

export const CONFLICT: Outcome = Object.freeze({ type: "fail", error: "conflict" });

const respond = (response: Response): Reply => ({ type: "ok", value: response as Value });

export function operations(rules: ShardRules): Pick<StateMachine<Shard, {}>, "apply" | "queries"> {
  const serve =
    <Input>(handler: (shard: Shard, request: Input, rules: ShardRules) => Response | void) =>
    (shard: Shard, { value }: { readonly value: Value }): Reply =>
      respond(handler(shard, value as Input, rules) ?? {});
  // A timestamp is the index in the Raft log: `now` reads it, and `tick` appends an entry to get a new one.
  // The first shard is the timestamp oracle. A commit timestamp exceeds every timestamp that was issued before it.
  const timestamp = (_shard: Shard, _request: unknown, { index }: { readonly index: number }): Reply =>
    respond({ timestamp: index });
  return {
    apply: {
      prepare: serve(prepare),
      commit: serve(commit),
      execute: serve(executeAtOnce),
      finish: serve((shard, { id, decision }: Requests["finish"]) => finish(shard, id, decision)),
      resolve: serve(resolve),
      giveUp: serve(giveUp),
      snapshot: serve(readSnapshot),
      tick: timestamp,
    },
    queries: { read: serve(read), now: timestamp },
  };
}

export const emptyShard = (): Shard => ({
  data: SortedMap.of(),
  prepared: SortedMap.of(),
  decisions: SortedMap.of(),
  outcomes: SortedMap.of(),
  highWater: undefined,
});
