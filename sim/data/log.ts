/**
 * An immutable list with cheap appends. Its entries are stored in a **buffer** of chunks, which several logs can share.
 * A log is a window onto its buffer: the positions from `base` up to `length`.
 *
 *     const a = Log.of([1, 2]);   buffer [1, 2]       a sees 2 entries
 *     const b = a.append(3);      buffer [1, 2, 3]    the same buffer grows, and a still sees 2
 *     const c = a.append(4);      buffer [1, 2, 4]    a is no longer the longest, so c gets a new buffer
 *
 * A new buffer copies only the last chunk, and shares the full ones. Full chunks are also interned, because the nodes of
 * a cluster mostly have the same entries.
 */
import { freeze } from "./freeze.ts";
import { Immutable } from "./immutable.ts";
import { originalOf } from "./readable/original.ts";

/** The number of entries in a full chunk. */
const CHUNK_BITS = 10;
const CHUNK_SIZE = 1 << CHUNK_BITS;

/** The chunk that holds a position, and the position's offset in it. */
const chunkOf = (position: number): number => position >>> CHUNK_BITS;
const offsetOf = (position: number): number => position & (CHUNK_SIZE - 1);

/**
 * Recently appended entries, by their position modulo the cache's size. Replicas append the same entries again, and the
 * cache saves freezing them twice.
 */
const RECENT_SIZE = 128;
const recentlyFrozen: unknown[] = Array.from({ length: RECENT_SIZE });

/** Replaces each chunk that `compact` has dropped. */
const DROPPED: never[] = [];

let countsFromEnd = false;

/**
 * While `read` runs, a negative position in `at` and `slice` counts from a log's end, as in an array. That is for users'
 * invariants, in which an undefined `at(-1)` would hide a violation. Handlers rely on it, as in `log.at(index - 1)`.
 */
export function countingFromEnd<Result>(read: () => Result): Result {
  const outer = countsFromEnd;
  countsFromEnd = true;
  try {
    return read();
  } finally {
    countsFromEnd = outer;
  }
}

/** The storage that logs with a common history share. Each log sees a prefix of it. */
interface Buffer<Entry> {
  /** Full chunks never change. Only the last one grows. */
  readonly chunks: Entry[][];
  length: number;
}

/**
 * A long list as an immutable value: appending and truncating return a new log and leave the old one unchanged, and
 * copying costs nothing. Entries are frozen when they are appended.
 *
 * `compact` drops entries from the front. Positions do not shift, and `length` still counts the dropped entries.
 */
export class Log<Entry> extends Immutable {
  static readonly #empty = new Log<never>({ chunks: [], length: 0 }, 0);
  readonly #buffer: Buffer<Entry>;
  readonly length: number;
  /** The position of the first entry that has not been dropped by `compact`. */
  readonly base: number;

  private constructor(buffer: Buffer<Entry>, length: number, base = 0) {
    super();
    if (length === undefined) throw new TypeError("a log is made by Log.of() or Log.of(entries), not by new");
    this.#buffer = buffer;
    this.length = length;
    this.base = base;
  }

  /** A log of these entries. */
  static of<Entry>(entries: readonly Entry[] = []): Log<Entry> {
    let log: Log<Entry> = Log.#empty;
    for (const entry of entries) log = log.append(entry);
    return log;
  }

  /** The entry at a position, counted from 0, or undefined if there is none. In an invariant, -1 is the last. */
  at(position: number): Entry | undefined {
    const index = this.#fromStart(position);
    const isInLog = index >= this.base && index < this.length;
    return isInLog ? this.#buffer.chunks[chunkOf(index)]?.[offsetOf(index)] : undefined;
  }

  #fromStart(position: number): number {
    return position < 0 && countsFromEnd ? this.length + position : position;
  }

  /** The last entry, or undefined if there is none. In a handler, `at(-1)` is always undefined. */
  last(): Entry | undefined {
    return this.at(this.length - 1);
  }

  append(entry: Entry): Log<Entry> {
    const position = this.length;
    freezeOnce(entry, position);

    // The empty log's buffer is shared by every log, so it never grows.
    const mayExtendBuffer = position > 0 && this.#buffer.length === position;
    const buffer = mayExtendBuffer ? this.#buffer : this.#copyBuffer();
    pushOnto(buffer, entry);
    return new Log(buffer, position + 1, this.base);
  }

  /** A copy of the buffer that ends where this log ends. */
  #copyBuffer(): Buffer<Entry> {
    const { length } = this;
    const chunks = this.#buffer.chunks.slice(0, chunkOf(length));
    if (offsetOf(length) > 0) chunks.push(this.#buffer.chunks[chunkOf(length)]!.slice(0, offsetOf(length)));
    return { chunks, length };
  }

  /** The first `length` entries. */
  truncate(length: number): Log<Entry> {
    if (length >= this.length) return this;
    if (length < this.base) return Log.#empty.compact(length);
    return length <= 0 ? Log.#empty : new Log(this.#buffer, length, this.base);
  }

  /** Drops the entries before a position. Beyond the end, the result has no entries and continues at that position. */
  compact(base: number): Log<Entry> {
    if (base <= this.base) return this;
    if (!Number.isSafeInteger(base)) throw new RangeError(`a log position must be an integer, not ${base}`);
    if (base > this.length) return new Log(emptyBufferUpTo<Entry>(base), base, base);

    const freesNoChunk = chunkOf(base) === chunkOf(this.base);
    if (freesNoChunk) return new Log(this.#buffer, this.length, base);

    const buffer = this.#copyBuffer();
    buffer.chunks.fill(DROPPED, 0, chunkOf(base));
    return new Log(buffer, this.length, base);
  }

  /** The position from which this log's entries must be written to turn an earlier log into this one. */
  changedFrom(before: Log<Entry>): number {
    if (this.base < before.base) return this.base;
    return Math.max(this.base, before.commonPrefix(this));
  }

  /** The entries from `from` up to but excluding `to`. A negative `to` counts from the end. */
  slice(from = 0, to = this.length): Entry[] {
    const begin = Math.max(this.base, this.#fromStart(from));
    const end = to < 0 ? this.length + to : Math.min(to, this.length);
    if (begin >= end) return [];
    if (end === begin + 1) return [this.at(begin) as Entry];

    const { chunks } = this.#buffer;
    const first = chunkOf(begin);
    const last = chunkOf(end - 1);
    const endInLast = end - (last << CHUNK_BITS);
    if (first === last) return chunks[first]!.slice(offsetOf(begin), endInLast);

    const head = chunks[first]!.slice(offsetOf(begin));
    const middleChunks = chunks.slice(first + 1, last);
    const tail = chunks[last]!.slice(0, endInLast);
    return head.concat(...middleChunks, tail);
  }

  /** The length of the two logs' common prefix. Entries are compared by identity, and dropped ones count as common. */
  commonPrefix(log: Log<Entry>): number {
    const other = originalOf(log);
    const shorter = Math.min(this.length, other.length);
    if (this.#buffer === other.#buffer) return shorter;

    let position = Math.min(shorter, Math.max(this.base, other.base));
    while (position < shorter) {
      const chunk = this.#buffer.chunks[chunkOf(position)]!;
      const otherChunk = other.#buffer.chunks[chunkOf(position)]!;
      const chunkEnd = Math.min(shorter, position - offsetOf(position) + CHUNK_SIZE);

      // A shared chunk is skipped whole.
      if (chunk === otherChunk) position = chunkEnd;
      for (; position < chunkEnd; position += 1) {
        if (chunk[offsetOf(position)] !== otherChunk[offsetOf(position)]) return position;
      }
    }
    return position;
  }

  toJSON(): Entry[] {
    return this.slice();
  }

  *[Symbol.iterator](): Iterator<Entry> {
    for (let position = this.base; position < this.length; position += 1) yield this.at(position) as Entry;
  }
}

function freezeOnce(entry: unknown, position: number): void {
  const slot = position & (RECENT_SIZE - 1);
  if (recentlyFrozen[slot] !== entry) recentlyFrozen[slot] = freeze(entry, "an entry");
}

function pushOnto<Entry>(buffer: Buffer<Entry>, entry: Entry): void {
  const { chunks, length: position } = buffer;
  if (offsetOf(position) === 0) chunks.push([entry]);
  else chunks[chunkOf(position)]!.push(entry);
  buffer.length = position + 1;

  const isChunkFull = offsetOf(position) === CHUNK_SIZE - 1;
  if (isChunkFull) chunks[chunkOf(position)] = interned(chunks[chunkOf(position)]!);
}

/** A buffer whose entries have all been dropped. Its last chunk is padded, so that the next entry gets the right offset. */
function emptyBufferUpTo<Entry>(length: number): Buffer<Entry> {
  const chunks = Array.from({ length: chunkOf(length) }, (): Entry[] => DROPPED);
  if (offsetOf(length) > 0) chunks.push(Array.from({ length: offsetOf(length) }));
  return { chunks, length };
}

const fullChunksByLastEntry = new WeakMap<object, unknown[]>();

/** Returns an existing full chunk with the same entries, if there is one. */
function interned<Entry>(chunk: Entry[]): Entry[] {
  const lastEntry = chunk[CHUNK_SIZE - 1];
  if (typeof lastEntry !== "object" || lastEntry === null) return chunk;

  const known = fullChunksByLastEntry.get(lastEntry) as Entry[] | undefined;
  if (known?.every((entry, offset) => entry === chunk[offset])) return known;

  const exact = chunk.slice(); // The copy has no spare capacity.
  fullChunksByLastEntry.set(lastEntry, exact);
  return exact;
}
