/** It is not worth closing fewer gaps than this. */
const MIN_GAPS = 32;

/**
 * A map for short-lived values with increasing numeric keys, such as operations and messages. It is two parallel
 * arrays, sorted by key, in which a deletion leaves a gap. Under such use the built-in Map constantly rebuilds its
 * table, and the old tables keep each other in memory.
 */
export class PassingMap<Value extends object | string> implements Iterable<[number, Value]> {
  size = 0;
  readonly #keys: number[] = [];
  /** Undefined where a key was deleted. */
  readonly #values: (Value | undefined)[] = [];
  /** The part of the lists that is in use. It does not begin with a gap. */
  #begin = 0;
  #end = 0;

  constructor(entries: Iterable<readonly [number, Value]> = []) {
    for (const [key, value] of entries) this.set(key, value);
  }

  /** The value of the lowest key. */
  get first(): Value | undefined {
    return this.size === 0 ? undefined : this.#values[this.#begin];
  }

  get(key: number): Value | undefined {
    const place = this.#placeOf(key);
    return place < 0 ? undefined : this.#values[place];
  }

  set(key: number, value: Value): void {
    if (this.size > 0 && key <= (this.#keys[this.#end - 1] as number)) return this.#insert(key, value);
    if (this.#end > 2 * this.size + MIN_GAPS) this.#closeGaps();
    this.#keys[this.#end] = key;
    this.#values[this.#end++] = value;
    this.size += 1;
  }

  delete(key: number): void {
    const place = this.#placeOf(key);
    const values = this.#values;
    if (place < 0 || values[place] === undefined) return;
    values[place] = undefined;
    this.size -= 1;
    while (this.#begin < this.#end && values[this.#begin] === undefined) this.#begin += 1;
  }

  /** Iterates in key order. No key may be set during the iteration. */
  *[Symbol.iterator](): Iterator<[number, Value]> {
    for (let place = this.#begin; place < this.#end; place += 1) {
      const value = this.#values[place];
      if (value !== undefined) yield [this.#keys[place] as number, value];
    }
  }

  keys(): number[] {
    return Array.from(this, ([key]) => key);
  }

  values(): Value[] {
    return Array.from(this, ([, value]) => value);
  }

  /** The key's index in the arrays, or -1. */
  #placeOf(key: number): number {
    const keys = this.#keys;
    let low = this.#begin;
    let high = this.#end - 1;
    if (low > high) return -1;
    if (keys[low] === key) return low;

    // Where the key would be if the keys were consecutive. Only if that guess fails is there a binary search.
    const ifConsecutive = high - ((keys[high] as number) - key);
    if (ifConsecutive > low && ifConsecutive <= high && keys[ifConsecutive] === key) return ifConsecutive;

    while (low < high) {
      const middle = (low + high) >> 1;
      if ((keys[middle] as number) < key) low = middle + 1;
      else high = middle;
    }
    return keys[low] === key ? low : -1;
  }

  /** The slow path of `set`, for a key that is not above all others. */
  #insert(key: number, value: Value): void {
    this.delete(key);
    this.#closeGaps();
    let place = this.#end++;
    for (; place > 0 && (this.#keys[place - 1] as number) > key; place -= 1) this.#move(place - 1, place);
    this.#keys[place] = key;
    this.#values[place] = value;
    this.size += 1;
  }

  #closeGaps(): void {
    let kept = 0;
    for (let place = this.#begin; place < this.#end; place += 1) {
      if (this.#values[place] !== undefined) this.#move(place, kept++);
    }
    this.#begin = 0;
    this.#end = kept;
  }

  #move(from: number, to: number): void {
    const value = this.#values[from];
    this.#values[from] = undefined;
    this.#keys[to] = this.#keys[from] as number;
    this.#values[to] = value;
  }
}
