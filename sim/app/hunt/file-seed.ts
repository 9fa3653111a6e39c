/**
 * A failure has one seed: that of its file. Shrinking may replace the seed with which the hunt found it. That one is
 * still the `seed` of the JSON result, with which `--seed` repeats the hunt.
 */

/** A symbol, so that JSON leaves it out. */
export const FILE_SEED = Symbol("the seed in a failure's file");

export interface FileSeed {
  /** Set if it differs from the hunt's seed. */
  readonly [FILE_SEED]?: number;
}

export const fileSeedField = (fileSeed: number | undefined, huntSeed: number): FileSeed =>
  fileSeed === undefined || fileSeed === huntSeed ? {} : { [FILE_SEED]: fileSeed };

/** The seed to print beside a failure. */
export const seedOf = (failure: FileSeed & { readonly seed: number }): number => failure[FILE_SEED] ?? failure.seed;
