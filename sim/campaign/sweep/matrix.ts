/** The cells of an experiment, and the order in which they are run. */
import type { ShardPlan } from "../capacity/plan.ts";
import type { Override } from "../../scenario/reading/overrides.ts";
import type { Axis } from "../../scenario/scenario.ts";
import type { Job } from "../jobs/job.ts";
import { seedAt } from "../jobs/seeds.ts";
import type { Loss } from "../design/design.ts";

/** One combination of settings. */
export interface SweepCell {
  /** By path, what the file calls each value. */
  readonly settings: { readonly [path: string]: string };
  readonly overrides: readonly Override[];
  /** Its own seed, in a sweep that runs each cell once. */
  readonly seed?: number;
  /** Those of `overrides` that make it as long as the other cells. */
  readonly lengths?: readonly Override[];
  /** In a search for a design. */
  readonly label?: string;
  /** The consistency levels in `expect`, and `converged`, that its protocol does not guarantee. */
  readonly unguaranteed?: readonly string[];
  /** The metrics that `expect` limits to zero, and what puts the cell under random faults to test those. */
  readonly zeroLimits?: readonly string[];
  /** The consistency levels that this hunt tests too: those without a guarantee, and all of a user's protocol. */
  readonly huntedLevels?: readonly string[];
  readonly hunt?: readonly Override[];
  /** Those of `zeroLimits` that its protocol does not guarantee. */
  readonly unguaranteedZeros?: readonly string[];
  readonly shard?: ShardPlan | undefined;
  readonly losses?: readonly Loss[] | undefined;
}

/** Every combination: the last axis changes fastest. Without axes there is one cell, the scenario as it is. */
export function cellsOf(axes: readonly Axis[]): SweepCell[] {
  return axes.reduce<SweepCell[]>(
    (cells, { path, values }) =>
      cells.flatMap(({ settings, overrides }) =>
        values.map((value) => ({ settings: { ...settings, [path]: value.label }, overrides: [...overrides, ...(value.overrides ?? [{ path, value: value.text }])] })),
      ),
    [{ settings: {}, overrides: [] }],
  );
}

/**
 * The jobs of a matrix. All cells are run under the same seeds, so that what differs between them is not luck (common
 * random numbers); and seed by seed, so that what has been done is a fair share of every cell, wherever it was interrupted.
 */
export function matrixJobs(cells: readonly SweepCell[], firstSeed: number, binnedSeeds: number): (index: number) => Job {
  return (index) => {
    const { overrides, seed } = cells[index % cells.length] as SweepCell;
    const round = Math.floor(index / cells.length);
    return { index, seed: seed ?? seedAt(firstSeed, round), overrides, ...(round < binnedSeeds && { keepsBins: true }) };
  };
}
