/**
 * The safety properties of primary-backup. An epoch is one configuration, with at most one primary. The two invariants
 * about failovers record the replies to clients, and look for them in the log of each newly promoted database.
 *
 * `begin` creates an invariant's memory for the run. `shown(node)` is a node's current state, and `before(node)` its
 * state before the change. In that state:
 *
 * - `safe` is the primary's number of committed entries;
 * - `lossless` is true on a primary whose replication mode guarantees that a failover loses nothing;
 * - `applied` is present only on a backup that serves reads.
 */
import { equal, type Invariant, type NodeId, type Value, type View } from "../../sim/protocol.ts";
import { epochBefore } from "./log.ts";
import { isWrite, type Entry, type Shown, type Write } from "./state.ts";

const onePrimary: Invariant<Shown, { [epoch: number]: NodeId }> = {
  name: "one primary an epoch",
  summary: "Each epoch has at most one primary.",
  begin: () => ({}),
  onChange(primaries, node, { shown }) {
    const { role, config } = shown(node) as Shown;
    if (role !== "primary") return undefined;

    primaries[config.epoch] ??= node;
    const other = primaries[config.epoch]!;
    return other === node
      ? undefined
      : { message: `${node} and ${other} are both the primary of epoch ${config.epoch}`, nodes: [other, node] };
  },
};

/** A reply that a later primary must honour. */
interface Observation {
  readonly key: string;
  readonly node: NodeId;
  readonly epoch: number;
}

const epochOf = (node: NodeId, view: View<Shown>): number => (view.shown(node) as Shown).config.epoch;

/** The writes of a node that has just been promoted, if the replication mode guarantees that none is missing. */
function writesAtPromotion(node: NodeId, { shown, before }: View<Shown>): Write[] | undefined {
  const { log, lossless } = shown(node) as Shown;
  return lossless === true && before(node)?.role !== "primary" ? log.slice().filter(isWrite) : undefined;
}

/** Raft's Leader Completeness. A node may learn of its promotion late, so only earlier epochs count. */
const failoverKeepsWrites: Invariant<Shown, (Observation & { readonly id: number })[]> = {
  name: "failover keeps acknowledged writes",
  summary:
    "A promoted database has every write that was acknowledged in an earlier epoch. Not checked with asynchronous or semi-synchronous replication.",
  begin: () => [],
  onReply(acknowledged, node, { f, operation, key }, reply, view) {
    if (f !== "read" && reply.type === "ok") {
      acknowledged.push({ id: operation, key, node, epoch: epochOf(node, view) });
    }
    return undefined;
  },
  onChange(acknowledged, node, view) {
    const writes = writesAtPromotion(node, view);
    if (writes === undefined) return undefined;

    const ids = new Set(writes.map(({ id }) => id));
    const epoch = epochOf(node, view);
    const lost = acknowledged.find((write) => write.epoch < epoch && !ids.has(write.id));
    if (lost === undefined) return undefined;

    const write = `a write to ${lost.key} that ${lost.node} acknowledged in epoch ${lost.epoch}`;
    return { message: `${node} was promoted in epoch ${epoch} without ${write}`, nodes: [node] };
  },
};

/** Each write adds a row to its key, and a read returns a prefix of those rows. So recording its last row is enough. */
const failoverKeepsReads: Invariant<Shown, (Observation & { readonly index: number; readonly row: Value })[]> = {
  name: "no dirty reads",
  summary:
    "A promoted database has every row that a primary returned in an earlier epoch. Not checked with asynchronous or semi-synchronous replication.",
  begin: () => [],
  onReply(reads, node, { f, key }, reply, view) {
    // Reads from a backup are exempt: they may return uncommitted rows.
    if (f !== "read" || reply.type !== "ok" || view.shown(node)?.applied !== undefined) return undefined;

    // A key-value read returns only the last row, and the number of rows as its version.
    const { value = null, version = 0 } = reply;
    const count = Array.isArray(value) ? value.length : (version as number);
    const row = Array.isArray(value) ? value.at(-1) : value;
    if (count > 0) reads.push({ key, index: count - 1, row, node, epoch: epochOf(node, view) });
    return undefined;
  },
  onChange(reads, node, view) {
    const writes = writesAtPromotion(node, view);
    if (writes === undefined) return undefined;

    const rows = new Map(writes.map(({ key }): [string, Value[]] => [key, []]));
    for (const { key, value } of writes) rows.get(key)?.push(value);

    const epoch = epochOf(node, view);
    const dirty = reads.find((read) => read.epoch < epoch && !equal(rows.get(read.key)?.[read.index], read.row));
    if (dirty === undefined) return undefined;

    const row = `row ${JSON.stringify(dirty.row)} of ${dirty.key}, which a read on ${dirty.node} returned in epoch ${dirty.epoch}`;
    return { message: `${node} was promoted in epoch ${epoch} without ${row}`, nodes: [node] };
  },
};

/** The position from which a node's log has just changed. */
function changedFrom(node: NodeId, { shown, before }: View<Shown>): number {
  const previous = before(node)?.log;
  return previous === undefined ? 0 : (shown(node) as Shown).log.commonPrefix(previous);
}

/** If the nodes in `copies` are too few for the replication mode, names what is required, such as "a backup". */
function shortfall({ replication, config, databases = 0 }: Shown, copies: readonly NodeId[]): string | undefined {
  if (replication === "majority") {
    return 2 * copies.length > databases ? undefined : `a majority of the ${databases} databases`;
  }
  if (replication === "synchronous") return copies.length >= databases ? undefined : `all ${databases} databases`;
  if (config.standby !== undefined) {
    return copies.includes(config.standby) ? undefined : `the standby ${config.standby}`;
  }
  const needsBackup = replication === "synchronous-standby-strict" || replication === "semi-synchronous";
  return needsBackup && copies.length < 2 ? "a backup" : undefined;
}

/**
 * The memory has, by database and epoch, the length of the longest log ending in that epoch that the database has had.
 * Its current log is not enough, because its disk may have been replaced since it stored the entry.
 */
const commitsAreReplicated: Invariant<Shown, { [node: NodeId]: { [epoch: number]: number } }> = {
  name: "commits are replicated",
  summary: "The primary commits an entry only after the databases that `replication` requires have stored it.",
  fields: ["log", "safe"],
  begin: () => ({}),
  onChange(stored, node, view) {
    const current = view.shown(node) as Shown;
    stored[node] ??= {};
    const lengths = stored[node];
    for (let at = changedFrom(node, view); at < current.log.length; at += 1) {
      const { epoch } = current.log.at(at)!;
      lengths[epoch] = Math.max(lengths[epoch] ?? 0, at + 1);
    }

    const { safe = 0 } = current;
    if (safe <= (view.before(node)?.safe ?? 0)) return undefined;

    const epoch = current.log.at(safe - 1)?.epoch ?? -1;
    const copies = view.nodes.filter((other) => (stored[other]?.[epoch] ?? 0) >= safe);
    const needed = shortfall(current, copies);
    if (needed === undefined) return undefined;
    return {
      message:
        `${node} committed entry ${safe} (log[${safe - 1}]) when it was on [${copies.join(", ")}], ` +
        `but it must be on ${needed}`,
      nodes: [node],
    };
  },
};

/** The memory has, by database and write id, the position at which the write was last seen in the log. */
const appliedOnce: Invariant<Shown, { [node: NodeId]: Map<number, number> }> = {
  name: "each write is applied once",
  summary: "A retried write appears only once in a database's log.",
  fields: ["log"],
  begin: () => ({}),
  onChange(memory, node, view) {
    const { log } = view.shown(node) as Shown;
    memory[node] ??= new Map();
    const positions = memory[node];
    for (let at = changedFrom(node, view); at < log.length; at += 1) {
      const entry = log.at(at)!;
      if (!isWrite(entry)) continue;
      const earlier = positions.get(entry.id) ?? at;
      if (earlier < at && (log.at(earlier) as Partial<Write>).id === entry.id) {
        return {
          message:
            `${node} has the same write to ${entry.key} as entries ${earlier + 1} and ${at + 1} ` +
            `(log[${earlier}] and log[${at}])`,
          nodes: [node],
        };
      }
      positions.set(entry.id, at);
    }
    return undefined;
  },
};

/**
 * Raft's Log Matching, by induction. The memory has, by epoch and position, the first entry seen there and the epoch of
 * the entry before it (`after`).
 */
export const logMatching: Invariant<
  Shown,
  Map<string, { readonly entry: Entry; readonly after: number; readonly node: NodeId }>
> = {
  name: "log matching",
  summary: "If two logs have an entry of the same epoch at the same position, they are identical up to that entry.",
  fields: ["log"],
  begin: () => new Map(),
  onChange(known, node, view) {
    const { log, role } = view.shown(node) as Shown;
    // A primary can lose the end of its log in a crash, but only before it has sent it. So it may replace its own
    // entry.
    for (let at = changedFrom(node, view); at < log.length; at += 1) {
      const seen = { entry: log.at(at)!, after: epochBefore(log, at), node };
      const place = `${seen.entry.epoch}/${at}`;
      const first = known.get(place);
      if (first === undefined || (first.node === node && role === "primary")) {
        known.set(place, seen);
      } else if (first.after !== seen.after || !equal(first.entry, seen.entry)) {
        const message =
          `${node} and ${first.node} both have an entry ${at + 1} of epoch ${seen.entry.epoch} ` +
          `(log[${at}]), but their logs differ up to there`;
        return { message, nodes: [first.node, node] };
      }
    }
    return undefined;
  },
};

const appliesWhatItHas: Invariant<Shown, null> = {
  name: "replicas apply the primary's log",
  summary: "A backup that serves reads applies only entries that it has stored, and goes back only in a rollback.",
  onceShown: "applied",
  begin: () => null,
  onChange(_, node, view) {
    const { applied, log } = view.shown(node) as Shown;
    if (applied === undefined) return undefined;
    if (applied > log.length) {
      return { message: `${node} has applied ${applied} entries, but stores only ${log.length}`, nodes: [node] };
    }

    // `applied` may fall only to where the log was rolled back, or to 0 at a restart.
    const kept = Math.min(view.before(node)?.applied ?? 0, changedFrom(node, view));
    if (applied === 0 || applied >= kept) return undefined;
    return { message: `${node} went back from ${kept} applied entries to ${applied}`, nodes: [node] };
  },
};

export const invariants = [
  onePrimary,
  failoverKeepsWrites,
  failoverKeepsReads,
  commitsAreReplicated,
  appliedOnce,
  logMatching,
  appliesWhatItHas,
];
