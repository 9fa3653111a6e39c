/**
 * Whether the reads of one session can be explained where they follow each other: what {@link saturate} asks, in one sweep over
 * them and without a clock. What comes before the first read is a layer, what comes before the second and not before the
 * first is the next, and so on; an order may take layer by layer. Of “if a write w comes before a read of another write v to
 * the same place, it comes before v” there remains: w is in no later layer than v, and if it is in the same one, before v
 * there. A write that is found too late moves down, with all that comes before it.
 */
import { addTo } from "../../data/maps.ts";
import { SparseOrder } from "./sparse-order.ts";
import { type EdgesTo, inLine, type Past } from "./past.ts";
import { INITIAL, type Sources } from "./sources.ts";
import { countBelow } from "../../data/count-below.ts";

const NEVER = 0x7fffffff;
const NONE = -1;

export class Layers {
  /** How often an operation was given a layer, all sessions together: what it costs, on every machine. */
  steps = 0;
  readonly sources: Sources;
  readonly #sparse: SparseOrder;
  #reads: readonly number[] = [];
  /** By number: its place among the reads, and how many of them come before it in its session. */
  readonly #rank: Int32Array;
  readonly #floor: Int32Array;
  /** By number: the place of the first read that it is, or comes before; and what that was when it was found. */
  readonly #layer: Int32Array;
  readonly #first: Int32Array;
  /** By part: the writes that come before some read, as they were found, and the ranks of its reads. */
  readonly #found: number[][];
  readonly #readsOf: number[][];
  readonly #touched = new Set<number>();
  /** What has to be forgotten before the next reads: less than everything, where sessions are many and short. */
  readonly #given: number[] = [];
  /** By number of a write: the rank of its last read, and how many of those found need not be compared with it again. */
  readonly #lastRead: Int32Array;
  readonly #compared: Int32Array;
  /** By write: what must come before it in its layer. */
  readonly #earlier = new Map<number, number[]>();
  /** Writes that moved down, each followed by the layer that it came from. */
  readonly #moved: number[] = [];

  /** `past`: of the causal order; without it, what others have read says nothing about their writes. */
  constructor(sources: Sources, past: Past | undefined) {
    const { size } = sources.order;
    const parts = sources.partOf.reduce((most, part) => Math.max(most, part + 1), 0);
    this.sources = sources;
    this.#sparse = new SparseOrder(sources, past);
    this.#rank = new Int32Array(size).fill(NONE);
    this.#floor = new Int32Array(size);
    this.#layer = new Int32Array(size).fill(NEVER);
    this.#first = new Int32Array(size);
    this.#lastRead = new Int32Array(size).fill(NONE);
    this.#compared = new Int32Array(size);
    this.#found = Array.from({ length: parts }, () => []);
    this.#readsOf = Array.from({ length: parts }, () => []);
  }

  /** `reads`: of one session, no two of them open together. */
  explain(session: readonly number[], reads: readonly number[]): boolean {
    this.#begin(session, reads);
    return this.#reads.every((_, rank) => this.#read(rank) && this.#settle()) && !this.#hasCircle();
  }

  /**
   * After reads that were explained: everything in an order in which each of them saw what it did, layer by layer. `causes`: of the
   * causal order, each write before its reads.
   */
  inOrder(causes: EdgesTo | undefined): readonly number[] {
    const { order, source } = this.sources;
    const ownSource = (number: number): readonly number[] => (this.#rank[number] === NONE || source[number]! < 0 ? [] : [source[number]!]);
    const before = (number: number): readonly number[] => {
      const known = causes?.to(number) ?? ownSource(number);
      const earlier = this.#earlier.get(number);
      return earlier === undefined ? known : [...known, ...earlier];
    };
    const line = [...inLine(order, { to: before })!];
    // What the links leave out comes no later than what follows it.
    const place = this.#layer.slice();
    for (let at = line.length - 1; at >= 0; at--) {
      const number = line[at]!;
      for (const other of order.before[number]!) place[other] = Math.min(place[other]!, place[number]!);
      for (const other of before(number)) place[other] = Math.min(place[other]!, place[number]!);
    }
    return line.sort((a, b) => place[a]! - place[b]!);
  }

  #begin(session: readonly number[], reads: readonly number[]): void {
    const { members, operations } = this.sources.order;
    this.#forget();
    this.#reads = [...reads].sort((a, b) => a - b);
    this.#reads.forEach((read, rank) => (this.#rank[read] = rank));
    const returns = this.#reads.map((read) => operations[read]!.returned);
    for (const chain of session) {
      for (const number of members[chain]!) {
        this.#floor[number] = countBelow(returns, operations[number]!.invoked);
        this.#given.push(number);
      }
    }
  }

  #forget(): void {
    for (const number of this.#given) {
      this.#rank[number] = this.#lastRead[number] = NONE;
      this.#floor[number] = this.#compared[number] = 0;
      this.#layer[number] = NEVER;
    }
    this.#given.length = this.#moved.length = 0;
    for (const part of this.#touched) this.#found[part]!.length = this.#readsOf[part]!.length = 0;
    this.#touched.clear();
    this.#earlier.clear();
  }

  /** False where it cannot be explained. */
  #read(rank: number): boolean {
    const { order, partOf, source, writes } = this.sources;
    const read = this.#reads[rank]!;
    const [part, from] = [partOf[read]!, source[read]!];
    const before = this.#sparse.anchorsOf(order.before[read]!);
    if (from >= 0) before.push(from);
    if (!this.#find(before, rank)) return false;
    if (from === INITIAL && this.#found[part]!.length > 0) return false;
    this.#touched.add(part);
    this.#readsOf[part]!.push(rank);
    this.#layer[read] = this.#first[read] = rank;
    if (from >= 0) {
      this.#lastRead[from] = rank;
      if (!this.#compare(from)) return false;
      this.#compared[from] = this.#found[part]!.length;
    }
    if (writes[read] === 1) this.#found[part]!.push(read);
    return true;
  }

  /** What comes before the read of a rank, as far as it does not come before an earlier one. */
  #find(todo: number[], rank: number): boolean {
    const { partOf, writes } = this.sources;
    const { start, before } = this.#sparse;
    for (let number = todo.pop(); number !== undefined; number = todo.pop()) {
      if (this.#layer[number]! <= rank) continue;
      if (!this.#mayBeIn(number, rank)) return false;
      this.#layer[number] = this.#first[number] = rank;
      this.#given.push(number);
      this.steps += 1;
      if (writes[number] === 1) {
        this.#touched.add(partOf[number]!);
        this.#found[partOf[number]!]!.push(number);
      }
      for (let at = start[number]!; at < start[number + 1]!; at++) if (this.#layer[before[at]!]! > rank) todo.push(before[at]!);
    }
    return true;
  }

  /** Not a read of the session, which has its layer; and it does not come after a read of a later one. */
  #mayBeIn(number: number, layer: number): boolean {
    return this.#rank[number] === NONE && this.#floor[number]! <= layer;
  }

  /** All writes to the place that come before the last read of one come before that one. */
  #compare(write: number): boolean {
    const found = this.#found[this.sources.partOf[write]!]!;
    const last = this.#lastRead[write]!;
    const layer = this.#layer[write]!;
    // What was found in an earlier layer than this one's comes before it anyway.
    for (let at = found.length - 1; at >= this.#compared[write]! && this.#first[found[at]!]! >= layer; at--) {
      const other = found[at]!;
      if (other === write || this.#layer[other]! > last || other === this.#reads[last]) continue;
      if (!this.#comesBefore(other, write)) return false;
    }
    return true;
  }

  #comesBefore(other: number, write: number): boolean {
    if (!this.#moveDown(other, this.#layer[write]!)) return false;
    if (this.#layer[other] !== this.#layer[write]) return true;
    if (this.#rank[other] !== NONE) return false; // A read is the last of its layer.
    addTo(this.#earlier, write, other);
    return true;
  }

  /** With all that comes before it. */
  #moveDown(write: number, layer: number): boolean {
    const { start, before } = this.#sparse;
    const todo = [write];
    for (let number = todo.pop(); number !== undefined; number = todo.pop()) {
      const from = this.#layer[number]!;
      if (from <= layer) continue;
      if (!this.#mayBeIn(number, layer)) return false;
      this.#layer[number] = layer;
      this.steps += 1;
      if (this.sources.writes[number] === 1) this.#moved.push(number, from);
      for (let at = start[number]!; at < start[number + 1]!; at++) if (this.#layer[before[at]!]! > layer) todo.push(before[at]!);
    }
    return true;
  }

  /** What moved down comes before reads that it did not come before, and what must come before it moves down too. */
  #settle(): boolean {
    const { source, partOf } = this.sources;
    while (this.#moved.length > 0) {
      const from = this.#moved.pop()!;
      const write = this.#moved.pop()!;
      const ranks = this.#readsOf[partOf[write]!]!;
      for (let at = countBelow(ranks, this.#layer[write]!); at < ranks.length && ranks[at]! < from; at++) {
        const seen = source[this.#reads[ranks[at]!]!]!;
        if (seen === INITIAL || !this.#comesBefore(write, seen)) return false;
      }
      this.#compared[write] = 0;
      if (this.#lastRead[write] !== NONE && !this.#compare(write)) return false;
    }
    return true;
  }

  /** What comes before another is in no later layer, so that a circle stays in one. */
  #hasCircle(): boolean {
    const OPEN = 1;
    const DONE = 2;
    const colour = new Uint8Array(this.#earlier.size === 0 ? 0 : this.#layer.length);
    for (const begun of this.#earlier.keys()) {
      const path = [begun];
      while (path.length > 0) {
        const number = path.at(-1)!;
        if (colour[number] !== 0) {
          colour[path.pop()!] = DONE;
          continue;
        }
        colour[number] = OPEN;
        for (const other of this.#beforeInLayer(number)) {
          if (colour[other] === OPEN) return true;
          if (colour[other] === 0) path.push(other);
        }
      }
    }
    return false;
  }

  #beforeInLayer(number: number): number[] {
    const { start, before } = this.#sparse;
    const all = [...before.subarray(start[number], start[number + 1]), ...(this.#earlier.get(number) ?? [])];
    return all.filter((other) => this.#layer[other] === this.#layer[number]);
  }
}
