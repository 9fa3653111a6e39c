/**
 * An immutable sorted map on top of a mutable B-tree. Successive versions of a map share one `History`: the latest
 * version's tree, and a log of the changes that led to it. A version is a length of that log.
 *
 *     const a = SortedMap.of([["x", 1]]);   log: x=1          a includes 1 change
 *     const b = a.set("y", 2);              log: x=1, y=2     b includes 2, and the tree is updated in place
 *     a.get("y");                           a clones the tree, and undoes the change that it does not include
 *
 * So the usual case, in which only the latest version is used, copies nothing. Setting a key of an older version starts a
 * new history from a clone of its tree, which is cheap because clones share nodes until they are written. The log also
 * gives the difference between two versions, which observers of a run ask for after every handler.
 */
import { EmptyBTree, type default as BTree } from "sorted-btree";
import * as differ from "sorted-btree/extended/diffAgainst.js";
import { setField } from "./copy.ts";
import { freeze } from "./freeze.ts";
import { Immutable } from "./immutable.ts";
import { originalOf } from "./readable/original.ts";

/** A key's change between two versions of a map. */
export interface MapChange<K, V> {
  readonly key: K;
  /** Undefined where the earlier version does not have the key. */
  readonly before: V | undefined;
  /** Undefined where the key is gone. */
  readonly after: V | undefined;
}

// Both modules are CommonJS: how a default export arrives depends on the module loader.
const Tree = EmptyBTree.constructor as typeof BTree;
const { default: compareTrees } =
  typeof differ.default === "function" ? differ : (differ.default as unknown as typeof differ);

/** Orders numbers by value, and strings by code unit. Two trees can be diffed only if they share this function. */
function compareKeys(a: unknown, b: unknown): number {
  // Each type has a separate comparison, so that the engine can specialize it.
  if (typeof a === "string" && typeof b === "string") {
    if (a < b) return -1;
    return a === b ? 0 : 1;
  }

  if (a === b) return 0;
  return (a as number) < (b as number) ? -1 : 1;
}

const NO_CHANGES: readonly never[] = Object.freeze([]);

/**
 * The maximum length of a change log. Versions that are further apart are compared by their trees, which is slower.
 * Observers usually compare consecutive versions, so a longer log would cost more than it saves.
 */
const MAX_LOG_LENGTH = 128;

interface History<K, V> {
  /**
   * The latest version's tree. It is updated in place, because copying a path for each change took most of the time.
   */
  tree: BTree<K, V>;
  /** Buffered new values of existing keys, so that a few hot keys can be set repeatedly without touching the tree. */
  overwritten: Map<K, { value: V }> | undefined;
  readonly log: MapChange<K, V>[];
}

const newHistory = <K, V>(tree: BTree<K, V>): History<K, V> => ({ tree, overwritten: undefined, log: [] });

/** The type of a map's keys, or "" while it has none. */
type KeyType = "number" | "string" | "";

/**
 * An immutable sorted map. Setting or deleting a key returns a new map and leaves the old one unchanged, so copying is
 * free. The keys are either all numbers or all strings. Values must be plain data, and are frozen when they are set.
 * Use it for state that grows: `state.orders = state.orders.set(key, value)`. Messages and traces show it as a record.
 */
export class SortedMap<K extends number | string, V> extends Immutable {
  static readonly #empty = new SortedMap<any, any>(newHistory(new Tree(undefined, compareKeys)), 0, "");
  readonly #history: History<K, V>;
  /** How many changes of the history's log this version includes. */
  readonly #logLength: number;
  readonly #keyType: KeyType;
  readonly size: number;
  /**
   * This version's own tree. It is rebuilt on demand, if the map is read after a newer version has been derived from
   * it.
   */
  #rebuiltTree: BTree<K, V> | undefined;
  /** Caches the last comparison, because several observers of a run request the same one in a row. */
  static #lastComparison:
    | {
        readonly since: SortedMap<any, any>;
        readonly now: SortedMap<any, any>;
        readonly changes: readonly MapChange<any, any>[];
      }
    | undefined;

  private constructor(history: History<K, V>, size: number, keyType: KeyType) {
    super();
    if (size === undefined) throw new TypeError("a map is made by SortedMap.of() or SortedMap.of(entries), not by new");
    this.#history = history;
    this.#logLength = history.log.length;
    this.#keyType = size === 0 ? "" : keyType;
    this.size = size;
  }

  /** A map of these entries. If a key repeats, its last entry wins. */
  static of<V>(entries: Iterable<readonly [string, V]>): SortedMap<string, V>;
  static of<V>(entries: Iterable<readonly [number, V]>): SortedMap<number, V>;
  static of<K extends number | string, V>(entries?: Iterable<readonly [K, V]>): SortedMap<K, V>;
  static of<K extends number | string, V>(entries: Iterable<readonly [K, V]> = []): SortedMap<K, V> {
    return SortedMap.#empty.setAll(entries);
  }

  get hasNumericKeys(): boolean {
    return this.#keyType === "number";
  }

  get(key: K): V | undefined {
    const checkedKey = checkKey(key, this.#keyType);
    if (!this.#isLatest) return this.#tree.get(checkedKey);

    const { tree, overwritten } = this.#history;
    const buffered = overwritten?.get(checkedKey);
    return buffered === undefined ? tree.get(checkedKey) : buffered.value;
  }

  has(key: K): boolean {
    return this.get(key) !== undefined;
  }

  set(key: K, value: V): SortedMap<K, V> {
    const checkedKey = checkKey(key, this.#keyType);
    const buffered = this.#mayExtendHistory ? this.#history.overwritten?.get(checkedKey) : undefined;
    const before = buffered === undefined ? this.get(checkedKey) : buffered.value;
    const after = frozenValue(checkedKey, value);
    const isUnchanged = typeof after === "object" ? before === after : Object.is(before, after);
    if (isUnchanged) return this;

    const history = this.#historyForNextVersion();
    if (buffered !== undefined) {
      buffered.value = after;
    } else if (before !== undefined && this.size <= MAX_LOG_LENGTH) {
      // In a small map, an existing key's new value is buffered: see `overwritten`.
      history.overwritten ??= new Map();
      history.overwritten.set(checkedKey, { value: after });
    } else {
      history.tree.set(checkedKey, after);
    }

    history.log.push({ key: checkedKey, before, after });
    return new SortedMap(history, history.tree.size, typeof checkedKey as KeyType);
  }

  /** Like calling {@link set} for each entry, but faster. */
  setAll(entries: Iterable<readonly [K, V]>): SortedMap<K, V> {
    const tree = this.#tree.clone();
    const changes: MapChange<K, V>[] = [];
    let keyType = this.#keyType;
    for (const [key, value] of entries) {
      const checkedKey = checkKey(key, keyType);
      keyType = typeof checkedKey as KeyType;

      const before = tree.get(checkedKey);
      const after = frozenValue(checkedKey, value);
      if (Object.is(before, after)) continue;
      tree.set(checkedKey, after);
      changes.push({ key: checkedKey, before, after });
    }
    if (changes.length === 0) return this;
    if (changes.length > MAX_LOG_LENGTH) return new SortedMap(newHistory(tree), tree.size, keyType);

    const history = this.#historyForNextVersion();
    history.tree = tree;
    for (const change of changes) history.log.push(change);
    return new SortedMap(history, tree.size, keyType);
  }

  delete(key: K): SortedMap<K, V> {
    const checkedKey = checkKey(key, this.#keyType);
    const before = this.#tree.get(checkedKey);
    if (before === undefined) return this;

    const history = this.#historyForNextVersion();
    history.tree.delete(checkedKey);
    history.log.push({ key: checkedKey, before, after: undefined });
    return new SortedMap(history, history.tree.size, this.#keyType);
  }

  #historyForNextVersion(): History<K, V> {
    return this.#mayExtendHistory ? this.#history : newHistory(this.#tree.clone());
  }

  /** Only the latest version may extend its history, and not if the log is empty or full. */
  get #mayExtendHistory(): boolean {
    return this.#isLatest && this.#logLength > 0 && this.#logLength < MAX_LOG_LENGTH;
  }

  get #isLatest(): boolean {
    return this.#history.log.length === this.#logLength;
  }

  /** This version's tree. It must be read at once, because the next version may modify it. */
  get #tree(): BTree<K, V> {
    const { tree, overwritten } = this.#history;
    overwritten?.forEach(({ value }, key) => tree.set(key, value));
    this.#history.overwritten = undefined;
    if (this.#isLatest) return tree;

    this.#rebuiltTree ??= this.#undoLaterChanges();
    return this.#rebuiltTree;
  }

  #undoLaterChanges(): BTree<K, V> {
    const { log } = this.#history;
    const tree = this.#history.tree.clone();
    for (let position = log.length - 1; position >= this.#logLength; position -= 1) {
      const { key, before } = log[position]!;
      if (before === undefined) tree.delete(key);
      else tree.set(key, before);
    }
    return tree;
  }

  /** The first entry, by the order of the keys; undefined where there is none. */
  first(): [K, V] | undefined {
    return this.#tree.nextHigherPair(undefined);
  }

  last(): [K, V] | undefined {
    return this.#tree.nextLowerPair(undefined);
  }

  /** The entries from `key`, inclusive, to `below`, exclusive. */
  *from(key: K, below?: K): IterableIterator<[K, V]> {
    checkKey(key, this.#keyType);
    if (below !== undefined) checkKey(below, this.#keyType);

    for (const entry of this.#tree.clone().entries(key)) {
      if (below !== undefined && compareKeys(entry[0], below) >= 0) return;
      yield entry;
    }
  }

  // Iteration uses a copy-on-write clone, because the caller may set keys meanwhile.

  entries(): IterableIterator<[K, V]> {
    return this.#tree.clone().entries();
  }

  keys(): IterableIterator<K> {
    return this.#tree.clone().keys();
  }

  values(): IterableIterator<V> {
    return this.#tree.clone().values();
  }

  [Symbol.iterator](): IterableIterator<[K, V]> {
    return this.entries();
  }

  forEach(visit: (value: V, key: K) => void): void {
    this.#tree.clone().forEachPair((key, value) => void visit(value, key));
  }

  /**
   * The changes since another version of this map, in key order. Values are compared by identity. Shared structure is
   * skipped, so the time depends on the number of changes, not of keys.
   */
  changes(since: SortedMap<K, V>): readonly MapChange<K, V>[] {
    if (this === since) return NO_CHANGES;
    const last = SortedMap.#lastComparison;
    if (last?.now === this && last.since === since) return last.changes;

    const changes = this.#changesSince(originalOf(since));
    for (const change of changes) Object.freeze(change);
    Object.freeze(changes);
    SortedMap.#lastComparison = { since, now: this, changes };
    return changes;
  }

  #changesSince(since: SortedMap<K, V>): MapChange<K, V>[] {
    if (this.#history === since.#history) {
      const { log } = this.#history;
      if (this.#logLength > since.#logLength) return netEffectOf(log.slice(since.#logLength, this.#logLength));
      return netEffectOf(log.slice(this.#logLength, since.#logLength)).map(undone);
    }

    // Numbers and strings have no common order, so every entry was replaced.
    const hasOtherKeyType = this.size > 0 && since.size > 0 && this.#keyType !== since.#keyType;
    if (hasOtherKeyType) {
      const deletions = since.#tree.toArray().map(([key, before]) => ({ key, before, after: undefined }));
      const insertions = this.#tree.toArray().map(([key, after]) => ({ key, before: undefined, after }));
      return [...deletions, ...insertions];
    }

    const changes: MapChange<K, V>[] = [];
    const onInserted = (key: K, after: V) => void changes.push({ key, before: undefined, after });
    const onDeleted = (key: K, before: V) => void changes.push({ key, before, after: undefined });
    const onReplaced = (key: K, after: V, before: V) => void changes.push({ key, before, after });
    compareTrees(this.#tree, since.#tree, onInserted, onDeleted, onReplaced);
    return changes.reverse(); // The trees are compared from their ends.
  }

  /** A record with the same entries. JavaScript lists its non-negative integer keys first. */
  toJSON(): { [key: string]: V } {
    const record: { [key: string]: V } = {};
    this.forEach((value, key) => setField(record, String(key), value));
    return record;
  }
}

/** One change for each key whose value differs after this sequence of changes, in key order. */
function netEffectOf<K extends number | string, V>(changes: MapChange<K, V>[]): MapChange<K, V>[] {
  const areKeysAscending = changes.every(({ key }, at) => at === 0 || compareKeys(changes[at - 1]!.key, key) < 0);
  if (areKeysAscending) return changes;

  const byKey = new Map<K, MapChange<K, V>>();
  for (const change of changes) {
    const { key, after } = change;
    const earlier = byKey.get(key);
    byKey.set(key, earlier === undefined ? change : { key, before: earlier.before, after });
  }

  const effective = [...byKey.values()].filter(({ before, after }) => !Object.is(before, after));
  return effective.sort((a, b) => compareKeys(a.key, b.key));
}

const undone = <K, V>({ key, before, after }: MapChange<K, V>): MapChange<K, V> => ({
  key,
  before: after,
  after: before,
});

/** Checks that a value is plain data, and freezes it. */
function frozenValue<V>(key: number | string, value: V): V {
  if (value === undefined) {
    throw new TypeError(`a value is plain data, and that of ${String(key)} is undefined: delete() takes a key out`);
  }
  return freeze(value, key);
}

/** Returns the key, or throws a TypeError if its type does not match the map's other keys. */
function checkKey<K extends number | string>(key: K, keyType: KeyType): K {
  if (typeof key === "string") {
    if (keyType === "number") throw mixedKeysError(key, "a text", "numbers");
    return key;
  }

  if (!Number.isFinite(key)) throw new TypeError(`a map's keys are numbers or texts, and ${String(key)} is neither`);
  if (keyType === "string") throw mixedKeysError(key, "a number", "texts");
  return key === 0 ? (0 as K) : key; // -0 is 0.
}

function mixedKeysError(key: number | string, itsType: string, othersType: string): TypeError {
  const problem = `this map's keys are ${othersType}, and ${JSON.stringify(key)} is ${itsType}`;
  return new TypeError(`${problem}: a map has either the one or the other`);
}
