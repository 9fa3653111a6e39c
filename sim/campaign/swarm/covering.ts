/**
 * A covering array, built greedily one row at a time (Bryce and Colbourn's density algorithm). The first rows hold every
 * pair of levels, and later rows the triples. Beyond that, each level occurs in proportion to its weight.
 */
import type { Dice } from "../../scenario/random/dice.ts";

export interface Column {
  /** By level. They add up to 1. */
  readonly weights: readonly number[];
  /** Whether a level may occur in this row. It may read only columns that have no `allows`. */
  readonly allows?: ((level: number, row: readonly number[]) => boolean) | undefined;
  /** Whether another column's `allows` reads this one. */
  readonly isGate?: boolean | undefined;
}

/** A combination that has not occurred counts as this many occurrences, so it gains far more than one that has. */
const UNSEEN = 0.1;
const PAIR_PRIORITY = 3;
/** The table of triples grows with the cube of the number of levels. */
const MAX_LEVELS_FOR_TRIPLES = 240;

/** Positions in the tables of pairs and triples, for levels in descending order. */
const pairAt = (high: number, low: number): number => ((high * (high - 1)) >> 1) + low;
const tripleAt = (high: number, middle: number, low: number): number => TRIPLES_BELOW[high]! + pairAt(middle, low);

// Tables in place of divisions, which took 3% of a hunt.
const TRIPLES_BELOW = Int32Array.from({ length: MAX_LEVELS_FOR_TRIPLES + 1 }, (_, n) => (n * (n - 1) * (n - 2)) / 6);
const RARITIES = Float64Array.from({ length: 256 }, (_, count) => 1 / (count + UNSEEN));
const rarityOf = (count: number): number => (count < RARITIES.length ? RARITIES[count]! : 1 / (count + UNSEEN));

export class CoveringArray {
  readonly #columns: readonly Column[];
  readonly #dice: Dice;
  /** The levels of all columns are numbered in one sequence. This is where each column starts. */
  readonly #offsets: number[] = [];
  readonly #singles: Uint16Array;
  readonly #pairs: Uint16Array;
  readonly #triples: Uint16Array | undefined;
  readonly #rows: number[][] = [];

  constructor(columns: readonly Column[], dice: Dice) {
    this.#columns = columns;
    this.#dice = dice;
    let levels = 0;
    for (const { weights } of columns) {
      this.#offsets.push(levels);
      levels += weights.length;
    }
    this.#singles = new Uint16Array(levels);
    this.#pairs = new Uint16Array(pairAt(levels, 0));
    this.#triples = levels <= MAX_LEVELS_FOR_TRIPLES ? new Uint16Array(tripleAt(levels, 0, 0)) : undefined;
  }

  /** A level for each column. It depends on all earlier rows, which are computed once. */
  row(index: number): readonly number[] {
    while (this.#rows.length <= index) this.#rows.push(this.#nextRow());
    return this.#rows[index]!;
  }

  #nextRow(): number[] {
    const shuffled = this.#dice.shuffle([...this.#columns.keys()]);
    const isGate = (column: number): boolean => this.#columns[column]!.isGate === true;
    const row = this.#columns.map(() => 0);
    const chosen: number[] = [];
    for (const column of [...shuffled.filter(isGate), ...shuffled.filter((one) => !isGate(one))]) {
      row[column] = this.#bestLevel(column, row, chosen);
      const level = this.#offsets[column]! + row[column];
      this.#count(level, chosen);
      chosen.splice(chosen.findLastIndex((other) => other < level) + 1, 0, level);
    }
    return row;
  }

  #bestLevel(column: number, row: readonly number[], chosen: readonly number[]): number {
    const { weights, allows } = this.#columns[column]!;
    const scores = weights.map((weight, level) => {
      if (allows?.(level, row) === false) return -1;
      // Without noise, columns with the same weights would break their ties alike.
      return weight * this.#gain(this.#offsets[column]! + level, chosen) * this.#dice.between(1, 1.01);
    });
    return scores.indexOf(Math.max(...scores));
  }

  /** How rare the combinations of this level with those of the row are so far. `chosen` is in ascending order. */
  #gain(level: number, chosen: readonly number[]): number {
    const count = chosen.length;
    if (count === 0) return 1 / (this.#singles[level]! + UNSEEN);
    const triples = this.#triples;
    let ofPairs = 0;
    let ofTriples = 0;
    for (let at = 0; at < count; at += 1) {
      const other = chosen[at]!;
      ofPairs += 1 / (this.#pairs[pairOf(level, other)]! + UNSEEN);
      if (triples === undefined) continue;
      // Among the levels below both, the triples are in one row of the table.
      const row = level > other ? tripleAt(level, other, 0) : tripleAt(other, level, 0);
      let lower = 0;
      for (; lower < at && chosen[lower]! < level; lower += 1) ofTriples += rarityOf(triples[row + chosen[lower]!]!);
      const column = tripleAt(other, 0, level);
      for (; lower < at; lower += 1) ofTriples += rarityOf(triples[column + pairAt(chosen[lower]!, 0)]!);
    }
    return PAIR_PRIORITY * ofPairs + (2 * ofTriples) / Math.max(1, count - 1);
  }

  #count(level: number, chosen: readonly number[]): void {
    const triples = this.#triples;
    this.#singles[level]! += 1;
    for (let at = 0; at < chosen.length; at += 1) {
      const other = chosen[at]!;
      this.#pairs[pairOf(level, other)]! += 1;
      if (triples === undefined) continue;
      for (let lower = 0; lower < at; lower += 1) triples[tripleOf(level, other, chosen[lower]!)]! += 1;
    }
  }
}

const pairOf = (one: number, other: number): number => (one > other ? pairAt(one, other) : pairAt(other, one));

function tripleOf(level: number, high: number, low: number): number {
  if (level > high) return tripleAt(level, high, low);
  return level > low ? tripleAt(high, level, low) : tripleAt(high, low, level);
}
