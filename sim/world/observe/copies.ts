/**
 * Tracks the data that one node stores, key by key, for a protocol with `holds` or `isTombstone`. Its replicas have converged
 * when each key has the same value on the nodes that the protocol's `holds` names for it.
 *
 * Once the workload has ended, `look` updates two results after each handler:
 *
 * - `changes`: the keys whose values have changed;
 * - `isRearranged`: whether `holds` may now give other answers, as after a change of the ring. Calling it again for all
 *   keys is expensive, so this is true only if a state field that it has read has changed.
 */
import { Immutable } from "../../data/immutable.ts";
import { RecordVersion, versionOf, walked } from "../../data/noted-record.ts";
import { SortedMap, type AnyProtocol } from "../../protocol.ts";
import { isRecord } from "../../trace/value.ts";
import { digestOf } from "../../data/hash.ts";
import { Contents } from "./contents.ts";
import { cannotChange, Fingerprint } from "./fingerprint.ts";

type Fields = { readonly [field: string]: unknown };

/** The protocol instance on a node. */
export interface Keeper {
  readonly protocol: AnyProtocol;
  readonly state: Fields;
  /** The data that must converge, or undefined if the instance has none. */
  replicated(): unknown;
}

interface StoredValue {
  readonly value: unknown;
  readonly digest: string;
}

/** The digest is undefined if the key is gone. */
type KeyChange = readonly [key: string, digest: string | undefined, isTombstone?: true];

const NO_CHANGES: readonly KeyChange[] = [];

/** A field of the state that `holds` has read, as it was at the last `look`. */
interface PlacementField {
  readonly field: string;
  readonly fingerprint: Fingerprint;
  text: string;
  /** A quick test for an unchanged value, which saves computing its fingerprint. */
  contents: Contents | undefined;
}

export class CopyTracker {
  changes: readonly KeyChange[] = [];
  isRearranged = false;
  readonly #keeper: () => Keeper | undefined;
  readonly #onThrown: (error: unknown) => void;
  readonly #stored = new Map<string, StoredValue>();
  readonly #placementFields: PlacementField[] = [];
  #lastData: unknown = undefined;
  #lastProtocol: AnyProtocol | undefined;

  /** `onThrown` is called if the protocol's `holds` throws. */
  constructor(keeper: () => Keeper | undefined, onThrown: (error: unknown) => void) {
    this.#keeper = keeper;
    this.#onThrown = onThrown;
  }

  /** `replicated` is what the protocol's hook of that name returns now. */
  look(replicated: unknown): this {
    const data = versionOf(replicated);
    this.changes = this.#changesTo(data);
    this.#lastData = data;
    this.isRearranged = this.#updatePlacement();
    return this;
  }

  // Which keys belong on this node

  /** Calls the protocol's `holds`, and notes which fields it reads. */
  holds(key: string): boolean {
    const { protocol, state } = this.#keeper()!;
    if (protocol.holds === undefined) return true;

    const watchedState = new Proxy(state, { get: (fields, field) => this.#noteRead(fields, field as string) });
    try {
      return protocol.holds(watchedState, key);
    } catch (error) {
      this.#onThrown(error);
      return false;
    }
  }

  #noteRead(state: Fields, field: string): unknown {
    const value = state[field];
    const isKnown = this.#placementFields.some((known) => known.field === field);
    if (isKnown || typeof value === "function") return value;

    const fingerprint = new Fingerprint();
    this.#placementFields.push({ field, fingerprint, text: fingerprint.of(value), contents: undefined });
    return value;
  }

  /** Returns whether one of those fields has changed, or the node runs another version of the protocol. */
  #updatePlacement(): boolean {
    const { protocol, state } = this.#keeper()!;
    let hasChanged = this.#lastProtocol !== protocol;
    this.#lastProtocol = protocol;

    for (const known of this.#placementFields) {
      const value = state[known.field];
      if (known.contents?.isHeldBy(value)) continue;
      known.contents = Contents.of(value);

      const text = known.fingerprint.of(value);
      if (text !== known.text) hasChanged = true;
      known.text = text;
    }
    return hasChanged;
  }

  // Which keys have changed

  #changesTo(data: unknown): readonly KeyChange[] {
    // Two versions of a map or a tracked record know their own difference.
    const last = this.#lastData;
    if (data instanceof SortedMap && last instanceof SortedMap) {
      if (data === last) return NO_CHANGES;
      const changes: KeyChange[] = [];
      for (const { key, after } of data.changes(last)) changes.push(...this.#store(String(key), after));
      return changes;
    }
    if (data instanceof RecordVersion && last instanceof RecordVersion) {
      return data.changes(last).flatMap(({ key, after }) => this.#store(key, after));
    }

    const record = data instanceof Immutable ? data.toJSON() : data;
    if (typeof record !== "object" || record === null || Array.isArray(record) || !isRecord(record)) {
      throw new TypeError(
        "a protocol with `holds` or `isTombstone` must return a record or a SortedMap from `replicated`",
      );
    }
    return this.#compareEveryKey(record as Fields);
  }

  #compareEveryKey(record: Fields): KeyChange[] {
    const keys = Object.keys(record);
    walked(record, keys.length);

    const deletedKeys = [...this.#stored.keys()].filter((key) => !Object.hasOwn(record, key));
    return [...keys, ...deletedKeys].flatMap((key) => this.#store(key, record[key]));
  }

  /** Stores a key's current value, and returns its change, if it has one. */
  #store(key: string, value: unknown): KeyChange[] {
    if (value === undefined) {
      const wasStored = this.#stored.delete(key);
      return wasStored ? [[key, undefined]] : [];
    }

    // An object that is not frozen may have been modified in place.
    const last = this.#stored.get(key);
    if (last?.value === value && cannotChange(value)) return [];

    const { high, low } = digestOf("", value);
    const digest = `${high} ${low}`;
    this.#stored.set(key, { value, digest });
    if (last?.digest === digest) return [];

    const isTombstone = this.#keeper()?.protocol.isTombstone?.(value) === true;
    return isTombstone ? [[key, digest, true]] : [[key, digest]];
  }
}
