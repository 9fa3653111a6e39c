/**
 * A short text that is equal for two nodes if their data is equal. Once the workload has ended, the check for
 * convergence needs one after every event, and from one event to the next little of the data changes. So the text is
 * updated, and not computed again.
 *
 * A small value's text is its canonical JSON. A large collection's text has its kind, its size and the sum of its
 * entries' digests, such as `{120 3048211 99120345`. A sum does not depend on the entries' order, and a changed entry is
 * subtracted and added again.
 */
import { Immutable } from "../../data/immutable.ts";
import { RecordVersion, versionOf, walked } from "../../data/noted-record.ts";
import { Log, SortedMap } from "../../protocol.ts";
import { digestOf } from "../../data/hash.ts";
import { isRecord } from "../../trace/value.ts";
import { canonicalJson } from "../../data/canonical.ts";
import { Contents } from "./contents.ts";

/** A collection with more entries than this is large. */
const SMALL = 32;
const MOST_KNOWN_DIGESTS = 2 ** 17;

const EMPTY_MAP = SortedMap.of<any, unknown>();
const EMPTY_LOG = Log.of<unknown>();
const EMPTY_RECORD = new RecordVersion(SortedMap.of(), 0);

/** Two halves of 32 bits. */
interface Digest {
  high: number;
  low: number;
}

interface DigestedEntry extends Digest {
  readonly value: unknown;
}

/** The last entry digested for each key. The nodes of a run share it, because they mostly hold identical values. */
export type KnownDigests = Map<string | number, DigestedEntry>;

type Plain = { readonly [key: string]: unknown };

/** One instance follows one node's data. */
export class Fingerprint {
  readonly #known: KnownDigests;
  #lastValue: unknown = undefined;
  #lastText = "";
  /** The contents of the last value, if it is a small record or array whose elements cannot change. */
  #contents: Contents | undefined;
  /** Of the last large collection. */
  #sum: Digest = { high: 0, low: 0 };
  /** The entries of a plain record or array when it was last examined, because it can change in place. */
  #entries = new Map<string, DigestedEntry>();

  constructor(known: KnownDigests = new Map()) {
    this.#known = known;
  }

  of(data: unknown): string {
    const value = versionOf(data);
    const isSameImmutable = value === this.#lastValue && (typeof value === "string" || value instanceof Immutable);
    if (isSameImmutable || this.#contents?.isHeldBy(value)) return this.#lastText;

    this.#contents = undefined;
    this.#lastText = this.#textOf(value);
    this.#lastValue = value;
    return this.#lastText;
  }

  #textOf(value: unknown): string {
    if (isLargeMap(value)) return this.#ofMap(value);
    if (isLargeTrackedRecord(value)) return this.#ofTrackedRecord(value);
    if (isLargeLog(value)) return this.#ofLog(value);
    if (Array.isArray(value) && value.length > SMALL) return this.#ofPlain(value as unknown as Plain, "[");
    if (isLargeRecord(value)) return this.#ofPlain(value, "{");

    const contents = Contents.of(value);
    if (contents?.every(cannotChange)) this.#contents = contents;
    return canonicalJson(value);
  }

  // An immutable collection lists its changes since the last value. If that was of another kind, the sum starts again.

  #ofMap(map: SortedMap<any, unknown>): string {
    let last = EMPTY_MAP;
    if (isLargeMap(this.#lastValue)) last = this.#lastValue;
    else this.#resetSum();

    for (const { key, before, after } of map.changes(last)) {
      if (before !== undefined) this.#subtract(this.#cachedDigestOf(key, before));
      if (after !== undefined) this.#add(this.#cachedDigestOf(key, after));
    }
    return this.#textOfSum("{", map.size);
  }

  /** A map's values are frozen, so their digests can be cached. */
  #cachedDigestOf(key: string | number, value: unknown): Digest {
    const known = this.#known.get(key);
    if (known !== undefined && known.value === value) return known;

    const { high, low } = digestOf(key, value);
    const entry = { value, high, low };
    if (this.#known.size === MOST_KNOWN_DIGESTS) this.#known.clear();
    this.#known.set(key, entry);
    return entry;
  }

  #ofTrackedRecord(record: RecordVersion): string {
    let last = EMPTY_RECORD;
    if (isLargeTrackedRecord(this.#lastValue)) last = this.#lastValue;
    else this.#resetSum();

    for (const { key, before, after } of record.changes(last)) {
      if (before !== undefined) this.#subtract(digestOf(key, before));
      if (after !== undefined) this.#add(digestOf(key, after));
    }
    return this.#textOfSum("{", record.size);
  }

  #ofLog(log: Log<unknown>): string {
    // A log that has been compacted since then also starts again.
    let last = EMPTY_LOG;
    if (isLargeLog(this.#lastValue) && this.#lastValue.base === log.base) last = this.#lastValue;
    else this.#resetSum();

    const firstChanged = log.changedFrom(last);
    for (let position = firstChanged; position < last.length; position += 1) {
      this.#subtract(digestOf(position, last.at(position)));
    }
    for (let position = firstChanged; position < log.length; position += 1) {
      this.#add(digestOf(position, log.at(position)));
    }
    return this.#textOfSum("[", log.length);
  }

  // A plain record or array is compared with `#entries`, one key at a time.

  #ofPlain(plain: Plain, kind: "[" | "{"): string {
    if (this.#entries.size === 0) this.#resetSum();

    let size = 0;
    for (const key in plain) {
      const value = plain[key];
      if (value === undefined && kind === "{") continue; // As in JSON, such a field is absent.
      size += 1;
      this.#updateEntry(key, value);
    }
    walked(plain, size);

    if (size < this.#entries.size) this.#subtractDeletedEntries(plain);
    return this.#textOfSum(kind, size);
  }

  #updateEntry(key: string, value: unknown): void {
    const last = this.#entries.get(key);
    if (last !== undefined) {
      if (last.value === value && cannotChange(value)) return;
      this.#subtract(last);
    }

    const entry = { value, ...digestOf(key, value) };
    this.#add(entry);
    this.#entries.set(key, entry);
  }

  #subtractDeletedEntries(plain: Plain): void {
    for (const [key, entry] of this.#entries) {
      if (Object.hasOwn(plain, key) && plain[key] !== undefined) continue;
      this.#subtract(entry);
      this.#entries.delete(key);
    }
  }

  // The sum, whose halves wrap around

  #resetSum(): void {
    this.#sum = { high: 0, low: 0 };
    this.#entries = new Map();
  }

  #add({ high, low }: Digest): void {
    this.#sum.high = (this.#sum.high + high) >>> 0;
    this.#sum.low = (this.#sum.low + low) >>> 0;
  }

  #subtract({ high, low }: Digest): void {
    this.#sum.high = (this.#sum.high - high) >>> 0;
    this.#sum.low = (this.#sum.low - low) >>> 0;
  }

  #textOfSum(kind: "[" | "{", size: number): string {
    return `${kind}${size} ${this.#sum.high} ${this.#sum.low}`;
  }
}

const isLargeMap = (value: unknown): value is SortedMap<any, unknown> =>
  value instanceof SortedMap && value.size > SMALL;

const isLargeLog = (value: unknown): value is Log<unknown> => value instanceof Log && value.length > SMALL;

const isLargeTrackedRecord = (value: unknown): value is RecordVersion =>
  value instanceof RecordVersion && value.size > SMALL;

function isLargeRecord(value: unknown): value is Plain {
  if (typeof value !== "object" || value === null || Array.isArray(value) || !isRecord(value)) return false;

  let size = 0;
  for (const key in value) {
    if (value[key] !== undefined) size += 1;
    if (size > SMALL) return true;
  }
  return false;
}

/** Whether `===` proves that a value is unchanged. */
export const cannotChange = (value: unknown): boolean => typeof value !== "object" || Object.isFrozen(value);
