/**
 * Follows which version of each key the nodes of a last-write-wins store hold, to find lost writes, conflicts and lag.
 *
 * Each key is a `Register`, which ranks its versions in the order in which they win. A node that holds a version
 * "covers" that version's write, and every write that was acknowledged with a lower rank. So when a node moves from
 * rank 2 to rank 5, it gains the writes of ranks 3 to 5. When a crash takes it back to rank 2, it loses them again.
 *
 * A node keeps its keys in named maps, called places. A place can hold hints: writes that are kept for another node.
 * A hint prevents a loss, but covers nothing, because reads do not see it.
 *
 * `CopyRecord` reports each write's progress (`invoke` to `acknowledge`), and each node's places (`read`).
 */
import { getOrAdd } from "../../data/maps.ts";
import { SortedMap } from "../../data/sorted-map.ts";
import type { RegisterCopy } from "../../protocol/observation/copies.ts";
import { findConflicts, type Conflicts, type WriteRoute } from "./register-conflicts.ts";
import {
  acknowledgedVersion,
  lastSuccessor,
  Register,
  versionsOf,
  type ClockReading,
  type RankedVersion,
} from "./register.ts";
import type { CopyStore, GoneWrite, Holding, StoreContext } from "./store.ts";
import { identityOf, type CopyChange, type Write } from "./writes.ts";

/** What a node holds of one key. Undefined if it lacks the key. */
type Held = RankedVersion | undefined;

export class RegisterStore implements CopyStore<RegisterCopy> {
  /** A running node replaced a version with one that should lose to it. */
  hasOtherOrder = false;
  readonly #context: StoreContext;
  /** By key. */
  readonly #registers = new Map<string, Register>();
  /** By node and name: each place as it was last read. */
  readonly #places: Map<string, RegisterCopy | undefined>[];
  /** By an item of a place's map. Replicas usually share their items, so most need no search. */
  readonly #versionsByItem = new WeakMap<object, RankedVersion>();
  #hasHints = false;
  readonly #routes = new Map<Write, WriteRoute>();

  constructor(context: StoreContext) {
    this.#context = context;
    this.#places = context.downtimes.map(() => new Map());
  }

  /** Finds or adds a key's register. */
  register(key: string): Register {
    return getOrAdd(this.#registers, key, () => new Register(key));
  }

  // The progress of a write.

  invoke(write: Write, invokedNs: number): void {
    const client = this.#clockOf(write.client);
    this.#routes.set(write, { invokedNs, client, coordinator: undefined, replied: Infinity, encountered: [] });
    this.register(write.key).writes.push(write);
  }

  /** The node has received the client's request. */
  request(write: Write, node: number): void {
    this.#routes.get(write)!.coordinator = this.#clockOf(node);
  }

  /** The node has handled one of the write's messages. */
  visit(write: Write, node: number): void {
    const held = this.#heldBy(node, write.key);
    if (held === undefined || held.writes.includes(write)) return;

    const { encountered } = this.#routes.get(write)!;
    if (!encountered.includes(held)) encountered.push(held);
  }

  /** A node has sent a successful reply. */
  reply(write: Write, event: number): void {
    const route = this.#routes.get(write)!;
    route.replied = Math.min(route.replied, event);
  }

  /** The client has received the reply. This decides which version the reply stands for. */
  acknowledge(write: Write, timestampInReply: number | undefined): void {
    const { encountered, coordinator } = this.#routes.get(write)!;
    // Without a timestamp in its reply, a write that no node stored ranks just below the version that it encountered.
    const timestamp = timestampInReply ?? (versionsOf(write).at(-1) ?? encountered.at(-1))?.timestamp;
    if (timestamp === undefined) return;

    const known = versionsOf(write).findLast((candidate) => candidate.timestamp === timestamp);
    const version = known ?? this.register(write.key).version(write.value, timestamp);
    version.attribute(write);
    version.coordinator ??= coordinator;
    if (version.firstHeldAt === undefined) version.successor = encountered.find(({ rank }) => rank > version.rank);
    version.acknowledged = version.acknowledged.concat(write);
  }

  #clockOf(endpoint: number): ClockReading {
    return { endpoint, skewNs: this.#context.skewOf(endpoint) };
  }

  // Changes to what the nodes hold.

  /** Compares a place of `at.node` with its previous state. `place` is undefined if the node no longer has it. */
  read(name: string, place: RegisterCopy | undefined, at: CopyChange): void {
    const previous = this.#places[at.node]!.get(name);
    if (place?.registers === previous?.registers) return;
    this.#places[at.node]!.set(name, place);

    const latest = (place ?? previous)!;
    const oldItems = previous?.registers ?? SortedMap.of();
    const newItems = place?.registers ?? SortedMap.of();
    for (const { key, before, after } of newItems.changes(oldItems)) {
      const from = this.#versionOfItem(latest, key, before);
      const to = this.#versionOfItem(latest, key, after);
      if (to !== undefined && to.firstHeldAt === undefined) this.#onFirstHeld(to, at);
      if (from === to) continue;

      if (latest.isHint === true) {
        this.#hasHints = true;
        moveHolder(from, to, at);
      } else {
        this.#onStoredChange(from, to, at);
      }
    }
  }

  /** The version that an item of the place's map stands for. The item's key can differ from `mapKey`. */
  #versionOfItem({ versionOf, isHint }: RegisterCopy, mapKey: string, item: object | undefined): Held {
    if (item === undefined) return undefined;
    const cached = this.#versionsByItem.get(item);
    if (cached !== undefined && (isHint === true || cached.register.key === mapKey)) return cached;

    const { key = mapKey, value, timestamp, tiebreak } = versionOf(item);
    if (!Number.isFinite(timestamp) || value === undefined) {
      throw new Error("`versionOf` must return a `value` and a numeric `timestamp`");
    }

    const version = this.register(key).version(identityOf(value), timestamp, tiebreak);
    const canBeWeakKey = Object(item) === item;
    if (canBeWeakKey) this.#versionsByItem.set(item, version);
    return version;
  }

  /** Attributes a new version to its write, unless several writes in progress fit it and none caused the handler. */
  #onFirstHeld(version: RankedVersion, at: CopyChange): void {
    version.firstHeldAt = at;
    if (version.writes.length > 0) return;

    const { key } = version.register;
    const candidates = this.#context.writes.sourcesOf(key, version.value, at);
    // A register that holds a whole set has another value than the request that changed it.
    const isSetUpdate = at.cause?.key === key && (at.cause.f === "add" || at.cause.f === "remove");
    const write = candidates[0] ?? (isSetUpdate ? at.cause : undefined);
    const isAmbiguous = candidates.length > 1 && write !== at.cause;
    if (write === undefined || isAmbiguous) return;

    version.attribute(write);
    version.coordinator = this.#routes.get(write)!.coordinator;
  }

  /** A key has changed in a place that reads can see. */
  #onStoredChange(before: Held, to: Held, at: CopyChange): void {
    const { register } = (before ?? to)!;

    // A node that purges a tombstone still counts as its holder, until it stores the key again.
    const purgesTombstone = to === undefined && before!.value === null && !at.crash;
    if (purgesTombstone) {
      register.purged ??= new Map();
      register.purged.set(at.node, before!);
      return;
    }
    const from = before ?? register.purged?.get(at.node);
    register.purged?.delete(at.node);

    moveHolder(from, to, at);
    if (from !== undefined && to !== undefined && !at.crash) {
      if (to.rank > from.rank) this.#onReplaced(from, to, at);
      else if (before !== undefined) this.hasOtherOrder = true;
    }
    if (to !== undefined) to.isStored = true;

    this.#context.onFrontier?.(register.key, {
      ...at,
      writes: to?.writes ?? [],
      holdingOf: (write) => holdingOf(to, write),
    });
    if (this.#context.stored !== undefined) this.#updateBacklog(register, from, to, at);
  }

  /** A running node has replaced a version with a higher one. This decides whether the new write had seen the old. */
  #onReplaced(from: RankedVersion, to: RankedVersion, { event }: CopyChange): void {
    from.successor ??= to;

    const write = to.writes[0];
    const isSameWrite = write !== undefined && from.writes.includes(write);
    if (from.isOverwritten || isSameWrite) return;
    from.replacedBy ??= to;

    // Overlapping quorums order two writes that are not concurrent, even if the coordinator's own replica lags.
    const isBeforeReply = write !== undefined && event < write.ack && event < this.#routes.get(write)!.replied;
    const isOrderedByQuorum = isBeforeReply && from.writes.some(({ ack }) => ack < write.id);
    const isFirstNodeToStore = !to.isStored;
    from.isOverwritten = isFirstNodeToStore || isOrderedByQuorum;
  }

  /** Reports each acknowledged write between the two ranks that the node has begun or ceased to cover. */
  #updateBacklog(register: Register, from: Held, to: Held, at: CopyChange): void {
    const backlog = this.#context.stored!;
    const lowRank = Math.min(from?.rank ?? 0, to?.rank ?? 0);
    const highRank = Math.max(from?.rank ?? 0, to?.rank ?? 0);

    for (let rank = lowRank; rank <= highRank; rank += 1) {
      const version = register.versions[rank]!;
      for (const write of version.writes) {
        if (write.ack === Infinity) continue;
        const isCovered = covers(to, write);
        if (isCovered === covers(from, write)) continue;
        // A retried write has several versions, and is reported only at the first one in this range.
        if (hasVersionBetween(write, lowRank, rank)) continue;

        const mayBeLost = version !== to && this.#mayBeErased(write, version);
        if (isCovered) backlog.gain(write, at.node, at.timeNs, mayBeLost);
        else backlog.drop(write, at);
      }
    }
  }

  /**
   * A version that is newer than a crash also covers the writes that the crash erased, so cover does not prove
   * survival.
   */
  #mayBeErased(write: Write, version: RankedVersion): boolean {
    const lastPossibleErasure = Math.max(this.#context.lastCrash, version.register.lastDrop);
    return lastPossibleErasure > write.id && !this.#isOnRunningNode(lastSuccessor(version));
  }

  /** Whether that is certain. A node that crashed still counts in `holders` until it shows what it kept. */
  #isOnRunningNode({ holders, firstHeldAt, releasedAt }: RankedVersion): boolean {
    if (holders > this.#context.unreadNodes) return true;
    return firstHeldAt !== undefined && releasedAt === undefined && this.#context.isUp(firstHeldAt.node);
  }

  // Queries.

  /** Hints do not count, but a purged tombstone does. */
  #heldBy(node: number, key: string): Held {
    for (const place of this.#places[node]!.values()) {
      if (!place || place.isHint) continue;
      const held = this.#versionOfItem(place, key, place.registers.get(key));
      if (held !== undefined) return held;
    }
    return this.#registers.get(key)?.purged?.get(node);
  }

  covers(node: number, write: Write): boolean {
    return covers(this.#heldBy(node, write.key), write);
  }

  lacks(node: number, write: Write): boolean {
    const register = this.register(write.key);
    // Most keys have converged, and then a large cluster needs no look-up for each node and write.
    const hasConverged = register.versions.at(-1)?.holders === this.#places.length && !this.#hasHints;
    if (hasConverged) return false;

    const held = this.#heldBy(node, write.key);
    if (covers(held, write) || write.versions.length === 0) return false;
    if (held !== undefined) return true;

    // A node without the key needs no tombstone that others have purged.
    const purgedTombstones = [...(register.purged?.values() ?? [])];
    return !purgedTombstones.some((tombstone) => covers(tombstone, write));
  }

  gone(): Map<Write, GoneWrite> {
    return new Map([...this.#registers.values()].flatMap((register) => register.gone(this.#context)));
  }

  /** For each key that ends with the value of an earlier write: its last write, if a stored version beats that. */
  finallyUndone(): Write[] {
    const undone: Write[] = [];
    for (const register of this.#registers.values()) {
      const lastWrite = register.newerThanFinal().at(-1);
      if (lastWrite === undefined) continue;
      const isBeaten = register.versions.some((version) => version.holders > 0 && covers(version, lastWrite));
      if (isBeaten) undone.push(lastWrite);
    }
    return undone;
  }

  conflicts(gone: ReadonlyMap<Write, GoneWrite>): Conflicts {
    return findConflicts(this.#context, this.#routes, gone);
  }
}

function covers(held: Held, write: Write): boolean {
  if (held === undefined) return false;
  return held.writes.includes(write) || held.rank > (acknowledgedVersion(write)?.rank ?? Infinity);
}

function holdingOf(held: Held, write: Write): Holding {
  if (held?.writes.includes(write)) return "own";
  const heldRank = held?.rank ?? -1;
  const isNewer = covers(held, write) || versionsOf(write).every(({ rank }) => rank < heldRank);
  return isNewer ? "newer" : "none";
}

/** Updates the two versions' counts of holders, and notes if a running node went back to an older version or none. */
function moveHolder(from: Held, to: Held, at: CopyChange): void {
  if (to !== undefined) to.holders += 1;
  if (from === undefined) return;

  from.release(at, "dropped");
  const wentBack = (to?.rank ?? -1) < from.rank;
  if (wentBack && !at.crash) from.register.lastDrop = at.event;
}

/** From `fromRank` until before `untilRank`. */
function hasVersionBetween(write: Write, fromRank: number, untilRank: number): boolean {
  return write.versions.length > 1 && versionsOf(write).some(({ rank }) => fromRank <= rank && rank < untilRank);
}
