/**
 * Counts how often each triple of levels has occurred in a covering array (`covering.ts`). A column is a setting,
 * and a level is one of its values. The levels of all columns are numbered in one sequence, column by column.
 *
 * For each column of a row, the caller calls `select` with the levels chosen so far, `rarity` for each candidate
 * level, and `count` for the level that it takes. `startRow` comes first in each row.
 *
 * The triple high > middle > low has the position C(high, 3) + C(middle, 2) + low, which leaves no holes. The
 * candidate is the high, the middle or the low level, as the other two are below, around or above its column. Their
 * part of the position is the same for every candidate, so `select` computes it once. Speed matters here, because a
 * property's random seeds need hundreds of rows at once.
 */

/** A combination that has not occurred counts as this many occurrences, so it gains far more than one that has. */
export const UNSEEN = 0.1;

/** The position in a table of pairs. */
export const pairAt = (high: number, low: number): number => ((high * (high - 1)) >> 1) + low;

/** A triple's position is `triplesBelow(high) + pairAt(middle, low)`. */
const triplesBelow = (level: number): number => ((level * (level - 1) * (level - 2)) / 6) | 0;

export class Triples {
  readonly #counts: Uint16Array;
  /** By count. A lookup is faster than a division. */
  #rarities = new Float64Array(0);
  #rows = 0;
  /** For each selected pair, its part of a triple's position. First come the pairs below the column. */
  readonly #positions: Int32Array;
  /** Where the pairs around the column start, where those above it start, and where they end. */
  #around = 0;
  #above = 0;
  #end = 0;

  constructor(levels: number, columns: number) {
    this.#counts = new Uint16Array(triplesBelow(levels));
    this.#positions = new Int32Array(pairAt(columns, 0));
  }

  startRow(): void {
    this.#rows += 1;
    if (this.#rows <= this.#rarities.length) return;
    this.#rarities = Float64Array.from({ length: 2 * this.#rows }, (_, count) => 1 / (count + UNSEEN));
  }

  /** Selects all pairs of `chosen`, which is in ascending order. The first `below` are below the next column. */
  select(chosen: readonly number[], below: number): void {
    const positions = this.#positions;
    let next = 0;
    let nextAbove = pairAt(below, 0) + below * (chosen.length - below);
    this.#around = pairAt(below, 0);
    this.#above = nextAbove;
    this.#end = pairAt(chosen.length, 0);
    for (let high = 1; high < chosen.length; high += 1) {
      const base = high < below ? pairAt(chosen[high]!, 0) : triplesBelow(chosen[high]!);
      const split = Math.min(high, below);
      for (let low = 0; low < split; low += 1) positions[next++] = base + chosen[low]!;
      // Both are above the column: `pairAt(middle, base)` is C(middle, 2) plus the high level's part.
      for (let low = split; low < high; low += 1) positions[nextAbove++] = pairAt(chosen[low]!, base);
    }
  }

  /** The sum of the rarities of this level's triples with the selected pairs. */
  rarity(level: number): number {
    return (
      this.#sum(0, this.#around, triplesBelow(level)) +
      this.#sum(this.#around, this.#above, pairAt(level, 0)) +
      this.#sum(this.#above, this.#end, level)
    );
  }

  /** Counts those triples. */
  count(level: number): void {
    this.#increment(0, this.#around, triplesBelow(level));
    this.#increment(this.#around, this.#above, pairAt(level, 0));
    this.#increment(this.#above, this.#end, level);
  }

  /**
   * Adds up the rarities of a range of `#positions`, four at a time. `offset` is the candidate's part of each
   * position.
   */
  #sum(from: number, to: number, offset: number): number {
    const positions = this.#positions;
    const counts = this.#counts;
    const rarities = this.#rarities;
    let sum = 0;
    let at = from;
    for (; at < to - 3; at += 4) {
      sum +=
        rarities[counts[positions[at]! + offset]!]! +
        rarities[counts[positions[at + 1]! + offset]!]! +
        rarities[counts[positions[at + 2]! + offset]!]! +
        rarities[counts[positions[at + 3]! + offset]!]!;
    }
    for (; at < to; at += 1) sum += rarities[counts[positions[at]! + offset]!]!;
    return sum;
  }

  #increment(from: number, to: number, offset: number): void {
    const positions = this.#positions;
    const counts = this.#counts;
    for (let at = from; at < to; at += 1) counts[positions[at]! + offset]! += 1;
  }
}
