/**
 * Follows which updates each node has in a store with version vectors, to find lost writes and lag.
 *
 * Each replica numbers its own updates from 1. A "dot" names one update, such as n1's 3rd. A version vector says how
 * many updates of each replica a node has: {n1: 3, n2: 1} includes n1's dots 1 to 3, and n2's dot 1. When a node's
 * vector grows, the new dots gain a holder. When it shrinks, they lose one. A write whose dots have no holder is gone.
 *
 * Dots are numbered within a "scope", and the two stores differ in what that is:
 *
 * - `VectorStore`: a node has one vector for all keys, as in a CRDT. The scope is the name of that vector's place.
 * - `SiblingStore`: each key has a vector, and keeps its concurrent values as siblings. The scope is the key.
 */
import { addTo, getOrAdd, increment } from "../../data/maps.ts";
import { SortedMap } from "../../data/sorted-map.ts";
import type { SiblingCopy, UpdateDot, VectorCopy, VersionVector } from "../../protocol/observation/copies.ts";
import { erasureOf, lastErased, type CopyStore, type Frontier, type GoneWrite, type StoreContext } from "./store.ts";
import { identityOf, Version, type CopyChange, type Write } from "./writes.ts";

/** A vector that jumps further than this holds timestamps, and a dot for each number would exhaust the memory. */
const MAX_JUMP = 10_000;

const EMPTY_VECTOR: VersionVector = Object.freeze({});

/** Every `Version` in these stores is a `Dot`. */
class Dot extends Version {
  readonly scope: string;
  readonly replica: string;
  readonly nth: number;
  /** A crash erased it, and its replica gave its number to another update. */
  isReissued = false;
  /** The value, if this dot belongs to a sibling. */
  value: unknown = undefined;

  constructor(scope: string, replica: string, nth: number) {
    super();
    this.scope = scope;
    this.replica = replica;
    this.nth = nth;
  }
}

/** What the two stores share: the dots, and their counts of holders. */
abstract class DotStore<Place> implements CopyStore<Place> {
  protected readonly context: StoreContext;
  /** By node and name: each place as it was last read. */
  protected readonly places: Map<string, Place | undefined>[];
  /** By scope and replica. The `nth` dot has the index `nth - 1`. */
  readonly #dots = new Map<string, Map<string, Dot[]>>();

  constructor(context: StoreContext) {
    this.context = context;
    this.places = context.downtimes.map(() => new Map());
  }

  abstract read(name: string, place: Place | undefined, at: CopyChange): void;
  protected abstract vectorOf(node: number, scope: string): VersionVector;

  /** A replica's dots. It creates those up to the `nth` that do not exist yet. */
  protected dotsOf(scope: string, replica: string, nth: number): Dot[] {
    const byReplica = getOrAdd(this.#dots, scope, () => new Map());
    const dots = getOrAdd(byReplica, replica, () => []);

    if (!Number.isInteger(nth) || nth > dots.length + MAX_JUMP) {
      throw new Error(`a version vector must count each replica's updates from 1, but has ${nth} for ${replica}`);
    }
    while (dots.length < nth) dots.push(new Dot(scope, replica, dots.length + 1));
    return dots;
  }

  /** The dot of a new update. A replica that lost its state can use a number for the second time. */
  protected dotForUpdate(scope: string, { replica, nth }: UpdateDot): Dot {
    const dots = this.dotsOf(scope, replica, nth);
    const existing = dots[nth - 1]!;
    // If a node still holds an earlier update with this dot, no vector distinguishes the two, so they share it.
    const wasErased = existing.holders <= 0 && existing.releasedAt !== undefined;
    if (!wasErased) return existing;

    existing.isReissued = true;
    const reissued = new Dot(scope, replica, nth);
    dots[nth - 1] = reissued;
    return reissued;
  }

  /** Records that the vector of `at.node` has changed, and returns whether the node lost an update. */
  protected moveVector(scope: string, from: VersionVector, to: VersionVector, at: CopyChange, isHint = false): boolean {
    // A hint is kept for another node. It counts as a holder, but reads do not see it.
    const backlog = isHint ? undefined : this.context.stored;
    const heldBefore = (version: Version): boolean => includes(from, version);
    const holdsNow = (version: Version): boolean => includes(to, version);

    let hasLostUpdate = false;
    const moveCount = (replica: string, oldCount: number, newCount: number): void => {
      const dots = this.dotsOf(scope, replica, newCount);
      if (newCount < oldCount) hasLostUpdate = true;

      for (let index = Math.min(oldCount, newCount); index < Math.max(oldCount, newCount); index += 1) {
        const dot = dots[index]!;
        if (newCount > oldCount) dot.holders += 1;
        else dot.release(at, "dropped");
        backlog?.change(dot, heldBefore, holdsNow, at);
      }
    };

    for (const replica in to) {
      if (to[replica] !== from[replica]) moveCount(replica, from[replica] ?? 0, to[replica]!);
    }
    for (const replica in from) {
      if (to[replica] === undefined) moveCount(replica, from[replica]!, 0);
    }

    if (!isHint) this.context.onFrontier?.(scope, frontierOf(to, at));
    return hasLostUpdate;
  }

  covers(node: number, { versions }: Write): boolean {
    return versions.some((version) => includes(this.vectorOf(node, (version as Dot).scope), version));
  }

  lacks(node: number, write: Write): boolean {
    return write.versions.length > 0 && !this.covers(node, write);
  }

  gone(): Map<Write, GoneWrite> {
    const { writes } = this.context;
    const gone = new Map<Write, GoneWrite>();
    let updatesByElement: Map<string, number> | undefined;

    for (const write of writes.acknowledged) {
      const erased = lastErased(write);
      if (erased === undefined) continue;

      // A set's element may have been added again or removed, and `writes.lost` does not count a lost `remove`.
      updatesByElement ??= countByElement(writes.all.values());
      const isMaskedAdd = write.f === "add" && updatesByElement.get(elementOf(write))! > 1;
      const isLost = write.f !== "remove" && !isMaskedAdd;
      gone.set(write, { ...erasureOf(erased, this.context), isLost });
    }
    return gone;
  }
}

export class VectorStore extends DotStore<VectorCopy> {
  /** By key: its updates, in the order of acknowledgement. */
  readonly #acknowledged = new Map<string, Write[]>();
  /** By node and key: how many of those the node is known to have. `firstMissing` continues from there. */
  readonly #coveredCounts: (Map<string, number> | undefined)[] = [];

  read(name: string, place: VectorCopy | undefined, at: CopyChange): void {
    const places = this.places[at.node]!;
    const seenBefore = places.get(name)?.seen ?? EMPTY_VECTOR;
    const { seen = EMPTY_VECTOR, made = null } = place ?? {};
    if (seen === seenBefore) return;

    // `made` is the node's own last update. If it is new, it comes from the write that the node was handling.
    const hasMadeUpdate = made !== null && made.nth > (seenBefore[made.replica] ?? 0);
    if (hasMadeUpdate && at.cause) this.dotForUpdate(name, made).attribute(at.cause);

    const hasLostUpdate = this.moveVector(name, seenBefore, seen, at);
    if (hasLostUpdate) this.#coveredCounts[at.node] = undefined;

    // A node may change its own record later, so one that is not frozen is copied.
    places.set(name, { seen: Object.isFrozen(seen) ? seen : { ...seen }, made });
  }

  protected vectorOf(node: number, scope: string): VersionVector {
    return this.places[node]!.get(scope)?.seen ?? EMPTY_VECTOR;
  }

  acknowledge(write: Write): void {
    addTo(this.#acknowledged, write.key, write);
  }

  /** The first acknowledged update of a key that the node lacks now. */
  firstMissing(node: number, key: string): Write | undefined {
    const updates = this.#acknowledged.get(key) ?? [];
    const coveredCounts = (this.#coveredCounts[node] ??= new Map<string, number>());

    let covered = coveredCounts.get(key) ?? 0;
    while (covered < updates.length && !this.lacks(node, updates[covered]!)) covered += 1;
    coveredCounts.set(key, covered);
    return updates[covered];
  }
}

export class SiblingStore extends DotStore<SiblingCopy> {
  read(name: string, place: SiblingCopy | undefined, at: CopyChange): void {
    const previous = this.places[at.node]!.get(name);
    if (place?.siblings === previous?.siblings) return;
    this.places[at.node]!.set(name, place);

    const { versionsOf, isHint } = (place ?? previous)!;
    const oldItems = previous?.siblings ?? SortedMap.of();
    const newItems = place?.siblings ?? SortedMap.of();
    for (const change of newItems.changes(oldItems)) {
      const before = change.before === undefined ? undefined : versionsOf(change.before);
      const after = change.after === undefined ? undefined : versionsOf(change.after);
      const key = (after ?? before)!.key ?? change.key;
      for (const sibling of after?.values ?? []) this.#attributeSibling(key, sibling, identityOf(sibling.value), at);

      const hasLostUpdate = this.moveVector(key, before?.seen ?? EMPTY_VECTOR, after?.seen ?? EMPTY_VECTOR, at, isHint);
      const wasPruned = hasLostUpdate && after !== undefined && !isHint && !at.crash;
      if (wasPruned) throw new Error("a version vector was pruned, so it no longer shows which writes its node has");
    }
  }

  /** Links a sibling's dot to the writes in progress that have its value. */
  #attributeSibling(key: string, sibling: UpdateDot, value: unknown, at: CopyChange): void {
    const existing = this.dotsOf(key, sibling.replica, sibling.nth)[sibling.nth - 1]!;
    const isSameUpdate = existing.value === value;
    if (isSameUpdate && existing.holders > 0) return;

    const dot = isSameUpdate ? existing : this.dotForUpdate(key, sibling);
    dot.value = value;
    for (const write of this.context.writes.sourcesOf(key, value, at)) dot.attribute(write);
  }

  protected vectorOf(node: number, key: string): VersionVector {
    for (const place of this.places[node]!.values()) {
      if (!place || place.isHint) continue;
      const item: unknown = place.siblings.get(key);
      if (item !== undefined) return place.versionsOf(item).seen;
    }
    return EMPTY_VECTOR;
  }
}

/** The name under which `onFrontier` reports the nodes' copies of a write. */
export function scopeOf({ versions, key }: Write): string {
  const version = versions[0];
  return version instanceof Dot ? version.scope : key;
}

function includes(vector: VersionVector, version: Version): boolean {
  const { replica, nth, isReissued } = version as Dot;
  return !isReissued && nth <= (vector[replica] ?? 0);
}

/** A snapshot of a node's vector, which can say later whether the node had a write at this point. */
function frontierOf(vector: VersionVector, at: CopyChange): Frontier {
  const seen = { ...vector };
  const hasWrite = ({ versions }: Write): boolean => versions.some((version) => includes(seen, version));
  return { ...at, writes: [], holdingOf: (write) => (hasWrite(write) ? "own" : "none") };
}

const elementOf = ({ key, value }: Write): string => `${key}\0${String(value)}`;

function countByElement(writes: Iterable<Write>): Map<string, number> {
  const counts = new Map<string, number>();
  for (const write of writes) {
    const element = elementOf(write);
    increment(counts, element);
  }
  return counts;
}
