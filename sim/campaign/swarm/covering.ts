/**
 * A covering array, built greedily one row at a time (Bryce and Colbourn's density algorithm). The first rows hold every
 * pair of levels, and later rows the triples. Beyond that, each level occurs in proportion to its weight.
 *
 * A hunt uses it to choose the settings of its runs. A row is one run, a column is one setting, and a level is the
 * index of one of that setting's values. So a few runs already have every combination of two settings, such as five
 * nodes with a slow disk.
 */
import { countBelow } from "../../data/count-below.ts";
import type { Dice } from "../../scenario/random/dice.ts";
import { pairAt, Triples, UNSEEN } from "./triples.ts";

export interface Column {
  /** By level. They add up to 1. */
  readonly weights: readonly number[];
  /** Whether a level may occur in this row. It may read only columns that have no `allows`. */
  readonly allows?: ((level: number, row: readonly number[]) => boolean) | undefined;
  /** Whether another column's `allows` reads this one. */
  readonly isGate?: boolean | undefined;
}

/** The weight of rare pairs in a level's score, relative to rare triples. */
const PAIR_PRIORITY = 3;
/** The table of triples grows with the cube of the number of levels. */
const MAX_LEVELS_FOR_TRIPLES = 240;

export class CoveringArray {
  readonly #columns: readonly Column[];
  readonly #dice: Dice;
  /** The levels of all columns are numbered in one sequence. This is where each column starts. */
  readonly #offsets: number[] = [];
  /** How often each level, each pair and each triple has occurred so far. */
  readonly #singles: Uint16Array;
  readonly #pairs: Uint16Array;
  readonly #triples: Triples | undefined;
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
    this.#triples = levels <= MAX_LEVELS_FOR_TRIPLES ? new Triples(levels, columns.length) : undefined;
  }

  /** A level for each column. It depends on all earlier rows, which are computed once. */
  row(index: number): readonly number[] {
    while (this.#rows.length <= index) this.#rows.push(this.#nextRow());
    return this.#rows[index]!;
  }

  /** Fills the columns in a random order, but gates first. Each gets the level with the rarest combinations. */
  #nextRow(): number[] {
    const shuffled = this.#dice.shuffle([...this.#columns.keys()]);
    const isGate = (column: number): boolean => this.#columns[column]!.isGate === true;
    const row = this.#columns.map(() => 0);
    // The row's levels so far, by their numbers in the one sequence, in ascending order.
    const chosen: number[] = [];
    this.#triples?.startRow();
    for (const column of [...shuffled.filter(isGate), ...shuffled.filter((candidate) => !isGate(candidate))]) {
      const below = countBelow(chosen, this.#offsets[column]!);
      this.#triples?.select(chosen, below);
      row[column] = this.#bestLevel(column, row, chosen);
      const level = this.#offsets[column]! + row[column];
      this.#count(level, chosen);
      for (let at = chosen.length; at > below; at -= 1) chosen[at] = chosen[at - 1]!;
      chosen[below] = level;
    }
    return row;
  }

  #bestLevel(column: number, row: readonly number[], chosen: readonly number[]): number {
    const { weights, allows } = this.#columns[column]!;
    let best = 0;
    let bestScore = -1;
    for (let level = 0; level < weights.length; level += 1) {
      if (allows?.(level, row) === false) continue;
      // Without noise, columns with the same weights would break their ties alike.
      const score = weights[level]! * this.#gain(this.#offsets[column]! + level, chosen) * this.#dice.between(1, 1.01);
      if (score <= bestScore) continue;
      best = level;
      bestScore = score;
    }
    return best;
  }

  /** How rare the combinations of this level with those of the row are so far. `chosen` is in ascending order. */
  #gain(level: number, chosen: readonly number[]): number {
    const count = chosen.length;
    if (count === 0) return 1 / (this.#singles[level]! + UNSEEN);
    const pairs = this.#pairs;
    let ofPairs = 0;
    for (let at = 0; at < count; at += 1) ofPairs += 1 / (pairs[pairOf(level, chosen[at]!)]! + UNSEEN);
    return PAIR_PRIORITY * ofPairs + (2 * (this.#triples?.rarity(level) ?? 0)) / Math.max(1, count - 1);
  }

  #count(level: number, chosen: readonly number[]): void {
    const pairs = this.#pairs;
    this.#singles[level]! += 1;
    for (let at = 0; at < chosen.length; at += 1) pairs[pairOf(level, chosen[at]!)]! += 1;
    this.#triples?.count(level);
  }
}

const pairOf = (level: number, other: number): number => (level > other ? pairAt(level, other) : pairAt(other, level));
