import { mixHigh } from "../search/fingerprint.ts";

/** Numbers lists of integers from 0, so that equal lists get the same number. */
export class Tuples {
  size = 0;
  #words = new Int32Array(1024);
  /** Where each tuple starts in `#words`, followed by where the next one will. */
  #starts = new Int32Array(1024);
  /** An open-addressing table of tuple numbers plus one. */
  #slots = new Int32Array(1024);

  /** The tuple's number. A new tuple gets the next one. */
  idOf(tuple: readonly number[]): number {
    const mask = this.#slots.length - 1;
    let slot = hashOf(tuple) & mask;
    for (; this.#slots[slot] !== 0; slot = (slot + 1) & mask) {
      const id = (this.#slots[slot] as number) - 1;
      if (this.#equals(id, tuple)) return id;
    }
    return this.#add(tuple, slot);
  }

  get(id: number): number[] {
    const tuple: number[] = [];
    const end = this.#starts[id + 1] as number;
    for (let at = this.#starts[id] as number; at < end; at += 1) tuple.push(this.#words[at] as number);
    return tuple;
  }

  #equals(id: number, tuple: readonly number[]): boolean {
    const start = this.#starts[id] as number;
    if (this.#starts[id + 1] !== start + tuple.length) return false;
    for (let at = 0; at < tuple.length; at += 1) if (this.#words[start + at] !== tuple[at]) return false;
    return true;
  }

  #add(tuple: readonly number[], slot: number): number {
    const id = this.size++;
    const start = this.#starts[id] as number;
    this.#words = withRoom(this.#words, start + tuple.length);
    this.#starts = withRoom(this.#starts, id + 2);
    this.#words.set(tuple, start);
    this.#starts[id + 1] = start + tuple.length;
    this.#slots[slot] = id + 1;
    if (2 * this.size > this.#slots.length) this.#rehash();
    return id;
  }

  #rehash(): void {
    const slots = (this.#slots = new Int32Array(2 * this.#slots.length));
    const mask = slots.length - 1;
    for (let id = 0; id < this.size; id += 1) {
      let slot = hashOf(this.get(id)) & mask;
      while (slots[slot] !== 0) slot = (slot + 1) & mask;
      slots[slot] = id + 1;
    }
  }
}

function hashOf(tuple: readonly number[]): number {
  let hash = tuple.length;
  for (let at = 0; at < tuple.length; at += 1) {
    hash = Math.imul(hash ^ (hash >>> 15) ^ (tuple[at] as number), 0x9e3779b1);
  }
  return mixHigh(hash);
}

/** The array itself if it has at least `length` words, and otherwise a longer copy. */
export function withRoom(words: Int32Array<ArrayBuffer>, length: number): Int32Array<ArrayBuffer> {
  if (length <= words.length) return words;
  const longer = new Int32Array(Math.max(length, 2 * words.length));
  longer.set(words);
  return longer;
}
