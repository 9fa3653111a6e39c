/**
 * One key of a last-write-wins store: every version that it has had, and which of its acknowledged writes were lost.
 *
 * The versions are sorted by timestamp and then tiebreak. A version's position is its rank, and a higher rank wins.
 * A write is "covered" while some node holds one of its versions, or a version of a higher rank:
 *
 *     rank 1    x=2             ├───────┤              the only node with x=2 crashes
 *     rank 0    x=1      ├─────────────────────────
 *                                       ╰ from here on nothing covers the write of 2: it is erased
 *
 * Times are the ids of trace events, unless a name ends in `Ns`. A write's `id` is its invocation, and `ack` its reply.
 */
import { firstWhere } from "./notes.ts";
import { erasureOf, type GoneWrite, type StoreContext } from "./store.ts";
import { Version, type CopyChange, type Write } from "./writes.ts";

/** A node's or client's clock when it handled a write. */
export interface ClockReading {
  readonly endpoint: number;
  readonly skewNs: number;
}

type Tiebreak = string | number | undefined;

export class RankedVersion extends Version {
  readonly register: Register;
  readonly value: unknown;
  readonly timestamp: number;
  readonly tiebreak: Tiebreak;
  /** Its position among the key's versions. It grows when an older version is inserted. */
  rank = 0;
  /** When a node first held it. Undefined for a version that is known only from its write's reply. */
  firstHeldAt: CopyChange | undefined = undefined;
  /** The node that had last received its write's request by then. */
  coordinator: ClockReading | undefined = undefined;
  /** Some node has held it other than as a hint. */
  isStored = false;
  /** The first version of another write that replaced it. */
  replacedBy: RankedVersion | undefined = undefined;
  /** A later version that took over from it, directly or through others, with no moment at which none was held. */
  successor: RankedVersion | undefined = undefined;
  /** A write that had seen it replaced it, so it lost no conflict. */
  isOverwritten = false;
  /** The writes that were acknowledged with this version. */
  acknowledged: readonly Write[] = [];

  constructor(register: Register, value: unknown, timestamp: number, tiebreak: Tiebreak) {
    super();
    this.register = register;
    this.value = value;
    this.timestamp = timestamp;
    this.tiebreak = tiebreak;
  }
}

export class Register {
  readonly key: string;
  /** By rank. */
  readonly versions: RankedVersion[] = [];
  /** In the order of invocation. */
  readonly writes: Write[] = [];
  /** The successful reads, each with the event that invoked it. */
  readonly reads: { readonly id: number; readonly value: unknown }[] = [];
  /** By node: the tombstone that it purged. Its absent key still reflects that delete. */
  purged: Map<number, RankedVersion> | undefined = undefined;
  /** The last event at which a running node gave up a version without getting a later one, or -1. */
  lastDrop = -1;

  constructor(key: string) {
    this.key = key;
  }

  /** Finds or adds a version. Without a tiebreak, any version with this value and timestamp matches. */
  version(value: unknown, timestamp: number, tiebreak?: Tiebreak): RankedVersion {
    const { versions } = this;
    let rank = firstWhere(versions, (version) => version.timestamp >= timestamp);

    // Among the versions with this timestamp, look for a match, and move `rank` past those that lose the tie.
    for (let position = rank; versions[position]?.timestamp === timestamp; position += 1) {
      const tied = versions[position]!;
      const tiebreakMatches = tiebreak === undefined || tied.tiebreak === undefined || tied.tiebreak === tiebreak;
      if (tied.value === value && tiebreakMatches) return tied;

      const winsTie = tiebreak !== undefined && (tied.tiebreak === undefined || tied.tiebreak < tiebreak);
      if (winsTie) rank = position + 1;
    }

    const added = new RankedVersion(this, value, timestamp, tiebreak);
    versions.splice(rank, 0, added);
    for (let position = rank; position < versions.length; position += 1) versions[position]!.rank = position;
    return added;
  }

  /**
   * The erased writes. A message may still carry an erased write when a newer one overtakes it, so a write counts as
   * lost only with evidence: a later read or the final state has an older value, or all nodes were down at once.
   */
  gone(context: StoreContext): [Write, GoneWrite][] {
    const mayHaveErased = this.lastDrop >= 0 || context.lastCrash >= 0;
    const erasedWrites = mayHaveErased ? this.#erasedWrites() : [];
    if (erasedWrites.length === 0) return [];

    const newerThanFinal = new Set(this.newerThanFinal());
    const oldestValueReadAfter = this.#indexReads();

    return erasedWrites.map(({ write, lastCover }) => {
      const erasure = lastCover.releasedAt!;
      const readMissedIt = oldestValueReadAfter(Math.max(write.ack, erasure.event)) < write.id;
      const isLost = readMissedIt || newerThanFinal.has(write) || wereAllNodesDown(context, erasure.timeNs);
      return [write, { ...erasureOf(lastCover, context), isLost }];
    });
  }

  /** The acknowledged writes that began after every write whose value some node still has. */
  newerThanFinal(): Write[] {
    const lastAckOf = this.#indexAcks();
    const held = this.versions.filter(({ holders }) => holders > 0);
    const finalValues = held.length === 0 ? [null] : held.map(({ value }) => value);
    const newestFinalAck = Math.max(...finalValues.map(lastAckOf));
    return this.writes.filter(({ id, ack }) => ack < Infinity && newestFinalAck < id);
  }

  /** A write is erased once nothing covers it, unless a retry stores it again. `lastCover` covered it last. */
  #erasedWrites(): { write: Write; lastCover: RankedVersion }[] {
    const erased = [];
    // The periods in which a node held a version of the current rank or a higher one.
    let rankPeriods: readonly HeldPeriod[] = [];

    for (const version of this.versions.toReversed()) {
      rankPeriods = addPeriodOf(version, rankPeriods);
      for (const write of version.acknowledged) {
        const period = lastCoveredPeriod(write, rankPeriods);
        if (period !== undefined && period.until < Infinity) erased.push({ write, lastCover: period.releasedLast });
      }
    }
    return erased;
  }

  /** Returns a look-up of when the last write of a value was acknowledged. That is Infinity if one never was. */
  #indexAcks(): (value: unknown) => number {
    const lastAcks = new Map<unknown, number>();
    for (const { value, ack } of this.writes) lastAcks.set(value, Math.max(ack, lastAcks.get(value) ?? -1));

    // A null that no delete wrote is the initial value, which precedes every write.
    if (!lastAcks.has(null)) lastAcks.set(null, -1);
    return (value) => lastAcks.get(value) ?? Infinity;
  }

  /** Returns a look-up: among the values of the reads that began after an event, when the oldest was acknowledged. */
  #indexReads(): (event: number) => number {
    const lastAckOf = this.#indexAcks();
    const reads = this.reads.sort((a, b) => a.id - b.id);

    // By position: the minimum over this read and all later ones.
    const oldestFrom = reads.map(({ value }) => lastAckOf(value));
    for (let position = reads.length - 2; position >= 0; position -= 1) {
      oldestFrom[position] = Math.min(oldestFrom[position]!, oldestFrom[position + 1]!);
    }
    return (event) => oldestFrom[firstWhere(reads, ({ id }) => id > event)] ?? Infinity;
  }
}

export const versionsOf = ({ versions }: Write): readonly RankedVersion[] => versions as readonly RankedVersion[];

/** The version that the write's reply stands for. */
export const acknowledgedVersion = (write: Write): RankedVersion | undefined =>
  versionsOf(write).find(({ acknowledged }) => acknowledged.includes(write));

/** The end of a version's chain of successors. */
export function lastSuccessor(version: RankedVersion): RankedVersion {
  let last = version;
  while (last.successor !== undefined) {
    // Skipping one link at each step halves the path for the next call.
    last.successor = last.successor.successor ?? last.successor;
    last = last.successor;
  }
  return last;
}

/** The events between which at least one of a set of versions existed, on a node or in a message. */
interface HeldPeriod {
  readonly from: number;
  /** Infinity if a node still holds one. */
  readonly until: number;
  readonly releasedLast: RankedVersion;
}

/** The first period of cover that reaches the write's last appearance on a node. A retry can make that late. */
function lastCoveredPeriod(write: Write, rankPeriods: readonly HeldPeriod[]): HeldPeriod | undefined {
  let periods = rankPeriods;
  let lastAppearance = write.id;
  for (const version of versionsOf(write)) {
    periods = addPeriodOf(version, periods);
    lastAppearance = Math.max(lastAppearance, version.firstHeldAt?.event ?? -1);
  }
  return periods.find(({ until }) => until >= lastAppearance);
}

/** Adds the period in which a version was held to sorted, disjoint periods, and merges those that then overlap. */
function addPeriodOf(version: RankedVersion, periods: readonly HeldPeriod[]): readonly HeldPeriod[] {
  if (version.firstHeldAt === undefined) return periods;
  const until = version.holders > 0 ? Infinity : version.releasedAt!.event;
  const added = { from: version.firstHeldAt.event, until, releasedLast: version };

  const merged: HeldPeriod[] = [];
  for (const next of [...periods, added].sort((a, b) => a.from - b.from)) {
    const previous = merged.at(-1);
    if (previous === undefined || next.from > previous.until) merged.push(next);
    else if (next.until > previous.until) merged[merged.length - 1] = { ...next, from: previous.from };
  }
  return merged;
}

function wereAllNodesDown({ downtimes }: StoreContext, timeNs: number): boolean {
  return downtimes.every((periods) => periods.some(({ fromNs, untilNs }) => fromNs <= timeNs && timeNs < untilNs));
}
