/** How a metric differs between two cells, seed by seed, and which cells are worth comparing. */
import type { DifferenceBound } from "../../explain/estimates.ts";
import type { Noise } from "../../explain/noise.ts";
import type { Stream } from "../../kernel/stream.ts";
import { LEAST_NUMBERS, type Interval } from "../statistics/bootstrap.ts";
import { meanConfidence } from "../statistics/mean.ts";
import { seedsToResolve, seedsToResolveShare } from "../statistics/power.ts";
import { meanOf } from "../statistics/sample.ts";
import { pairedShareInterval } from "../statistics/paired-share.ts";
import type { SweepCell } from "./matrix.ts";
import type { Column } from "./samples.ts";

type Settled = Pick<SweepCell, "settings">;

export interface Difference {
  /** How many seeds had a value in both cells. */
  readonly pairs: number;
  readonly mean: number;
  /** Set if either cell has lower bounds. */
  readonly bound?: DifferenceBound;
  readonly ci95: Interval | null;
  /** How far the two cells go together under the same seeds, from -1 to 1: the nearer to 1, the more the pairing sharpens. */
  readonly correlation: number | null;
  /** Not in the JSON result. */
  readonly noise: Noise;
}

export interface Compared {
  /** From the first cell; left out in the first cell itself. */
  readonly difference?: Difference | undefined;
  /**
   * Where several settings vary: by the path of each, from the cell that has its first value and all else the same. Left out
   * in that cell itself.
   */
  readonly differences?: { readonly [path: string]: Difference | undefined } | undefined;
}

/**
 * For each cell, by the path of each setting that varies, the position of the cell that has its first value and all else the
 * same: what one setting does is seen where nothing else changes. The cell itself is left out.
 */
export function basesOf(cells: readonly Settled[]): { readonly [path: string]: number }[] {
  const first = cells[0]?.settings ?? {};
  const nameOf = (settings: Settled["settings"]): string => JSON.stringify(Object.values(settings));
  const places = new Map(cells.map(({ settings }, at) => [nameOf(settings), at]));
  return cells.map(({ settings }) => {
    const changed = Object.keys(settings).filter((path) => settings[path] !== first[path]);
    return Object.fromEntries(changed.map((path) => [path, places.get(nameOf({ ...settings, [path]: first[path] as string })) as number]));
  });
}

/** What each cell is compared with, for people: `vs. first cell`, or in a matrix `vs. protocol raft` and `vs. loss 0%`. */
export function comparedWith(cells: readonly Settled[]): string[] {
  const first = Object.entries(cells[0]?.settings ?? {});
  if (cells.length < 2) return [];
  return first.length === 1 ? ["vs. first cell"] : first.map(([path, label]) => `vs. ${path.slice(path.lastIndexOf(".") + 1)} ${label}`);
}

/** A cell's differences in the same order; undefined where there is none. */
export function comparisonsOf(cells: readonly Settled[], summary: Compared | null): (Difference | undefined)[] {
  const paths = Object.keys(cells[0]?.settings ?? {});
  if (cells.length < 2) return [];
  return paths.length === 1 ? [summary?.difference] : paths.map((path) => summary?.differences?.[path]);
}

/** Both under the same seed, so that what is luck in both falls out. Undefined where no seed has a value in both. */
export function differenceOf(own: Column, base: Column, isShare: boolean, stream: Stream): Difference | undefined {
  const runs = [...own.values.keys()].filter((run) => !Number.isNaN(own.values[run]! - (base.values[run] ?? NaN)));
  if (runs.length === 0) return undefined;
  const pairs = runs.map((run) => [own.values[run]!, base.values[run]!] as const);
  const differences = Float64Array.from(pairs, ([a, b]) => a - b);
  const common = { pairs: pairs.length, mean: meanOf(differences) };
  const count = (change: number): number => differences.filter((one) => one === change).length;
  const ci95 = isShare ? pairedShareInterval(count(1), count(-1), pairs.length) : meanConfidence(differences, stream);
  const noise = noiseOf(differences, ci95, own.values.length, isShare);

  const [isOwnOpen, isBaseOpen] = [own, base].map(({ bounded }) => runs.some((run) => bounded.has(run)));
  if (!isOwnOpen && !isBaseOpen) return { ...common, ci95, correlation: correlationOf(pairs), noise };

  // The true value of a lower bound can only widen a difference that already points that way.
  const bound = !isBaseOpen ? "lower" : isOwnOpen ? "unknown" : "upper";
  const isWidened = noise.type === "clear" && bound === (common.mean > 0 ? "lower" : "upper");
  const keepsNoise = isWidened || noise.type === "fewSeeds";
  return { ...common, bound, ci95: null, correlation: null, noise: keepsNoise ? noise : { type: "unknown" } };
}

/** `seeds` includes those without a value. */
function noiseOf(differences: Float64Array, ci95: Interval | null, seeds: number, isShare: boolean): Noise {
  if (ci95 === null || differences.length < LEAST_NUMBERS) return { type: "fewSeeds" };
  if (ci95[0] > 0 || ci95[1] < 0) return { type: "clear" };
  if (meanOf(differences) === 0) return { type: "unclear" };
  return { type: "unclear", seedsNeeded: (isShare ? seedsToResolveShare : seedsToResolve)(differences, seeds) };
}

/** Pearson's; null where one of the two does not vary. */
function correlationOf(pairs: readonly (readonly [number, number])[]): number | null {
  const [meanA, meanB] = [0, 1].map((side) => meanOf(Float64Array.from(pairs, (pair) => pair[side as 0 | 1]))) as [number, number];
  let [ab, aa, bb] = [0, 0, 0];
  for (const [a, b] of pairs) {
    ab += (a - meanA) * (b - meanB);
    aa += (a - meanA) * (a - meanA);
    bb += (b - meanB) * (b - meanB);
  }
  return aa === 0 || bb === 0 ? null : ab / Math.sqrt(aa * bb);
}
