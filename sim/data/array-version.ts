/**
 * Snapshots of a long plain array that a protocol changes in place. Versions of one array share a buffer, of which each
 * sees a prefix, so a snapshot after `push` stores only the new elements:
 *
 *     const a = ArrayVersion.of([1, 2]);   buffer [1, 2]
 *     const b = a.next([1, 2, 3]);         buffer [1, 2, 3]   the same buffer; b.kept is 2
 *     const c = b.next([1, 9, 3]);         buffer [1, 9, 3]   a new buffer; c.kept is 1
 *
 * Finding what changed still compares one reference per element. A proxy, as for large records, would avoid that, but
 * would call into the proxy for each element that the protocol's own loops read.
 */
import { Immutable } from "./immutable.ts";

/** A shorter array is simply copied, and written whole. */
const LONG_ARRAY = 64;

export const isLongArray = (value: unknown): value is readonly unknown[] =>
  Array.isArray(value) && value.length >= LONG_ARRAY;

/** The first index from `from` on at which the arrays' elements are not identical, or else `end`. */
export function firstDifference(a: readonly unknown[], b: readonly unknown[], from: number, end: number): number {
  let index = from;
  // `===` reads each object, in case it is a boxed NaN, and in a long array that misses the cache. `Object.is` does not.
  while (index < end && Object.is(a[index], b[index])) index += 1;
  return index;
}

/** Whether two elements that are not identical have the same contents. */
type IsEqual = (before: unknown, after: unknown) => boolean;

export class ArrayVersion extends Immutable {
  readonly #buffer: unknown[];
  readonly length: number;
  /** The number of leading elements that are known to be as in the version that this one was made from. */
  readonly kept: number;
  /** The number of leading elements that were scalars or frozen when this version was made. */
  readonly #settled: number;
  #array: readonly unknown[] | undefined;

  private constructor(source: readonly unknown[], buffer: unknown[], kept: number, settled: number) {
    super();
    this.#buffer = buffer;
    this.length = source.length;
    this.kept = kept;
    this.#array = Object.isFrozen(source) ? source : undefined;

    let index = settled;
    while (index < source.length && Object.isFrozen(buffer[index])) index += 1;
    this.#settled = index;
  }

  static of(array: readonly unknown[]): ArrayVersion {
    return new ArrayVersion(array, array.slice(), 0, 0);
  }

  /** The version with the array's current contents. It is this one if they are equal. */
  next(array: readonly unknown[], isEqual: IsEqual): ArrayVersion {
    if (array === this.#array) return this;

    const common = this.#commonPrefix(array, isEqual);
    if (common === this.length && common === array.length) return this;

    // No version sees beyond the end of a buffer, so the longest one may append to it.
    const buffer = common === this.#buffer.length ? this.#buffer : this.#buffer.slice(0, common);
    for (let index = common; index < array.length; index += 1) buffer.push(array[index]);

    // An element that was not frozen may have been modified, which comparing it with itself cannot show.
    const settled = Math.min(this.#settled, common);
    let kept = settled;
    while (kept < common && (buffer[kept] !== array[kept] || typeof array[kept] !== "object")) kept += 1;
    return new ArrayVersion(array, buffer, kept, settled);
  }

  #commonPrefix(array: readonly unknown[], isEqual: IsEqual): number {
    const end = Math.min(this.length, array.length);
    let common = firstDifference(this.#buffer, array, 0, end);
    while (common < end && isEqual(this.#buffer[common], array[common])) {
      common = firstDifference(this.#buffer, array, common + 1, end);
    }
    return common;
  }

  /** The elements after those that were kept. */
  added(): unknown[] {
    return this.#buffer.slice(this.kept, this.length);
  }

  /** This version as a plain array, which must not be modified. */
  toJSON(): readonly unknown[] {
    this.#array ??= this.#buffer.slice(0, this.length);
    return this.#array;
  }
}
