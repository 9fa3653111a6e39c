/** A search for the best design, as plain data for journals and workers. */
import type { DesignKeys } from "../../scenario/experiment/design.ts";
import type { Override } from "../../scenario/reading/overrides.ts";
import { seedAt } from "../jobs/seeds.ts";
import type { Job } from "../jobs/job.ts";
import type { Quantities } from "../sweep/scale.ts";
import type { SweepPlan } from "../sweep/sweep.ts";

export interface Criterion {
  readonly metric: string;
  /** Its name in outcomes. */
  readonly key: string;
  /** A value times this is a score, and a lower score is better. */
  readonly sign: 1 | -1;
  readonly isShare: boolean;
  /** With `percentiles: pooled`. */
  readonly pooled?: { readonly sample: string; readonly perMille: number } | undefined;
  /** If `metric` is the path of a varied setting: its value in each cell. */
  readonly setting?: Setting | undefined;
}

export interface Setting extends Quantities {
  /** If some values are ranges, which count as their midpoints: each cell's value as written. */
  readonly texts?: readonly string[];
}

/** The loss of one region, zone or node. */
export interface Loss {
  readonly name: string;
  readonly overrides: readonly Override[];
  /** Set if its nodes stop reaching the others so long before they crash. That run only looks for lost writes. */
  readonly isolatedNs?: number;
}

export interface ImpossibleCell {
  readonly cell: string;
  readonly reason: string;
}

export interface DesignPlan extends Pick<DesignKeys, "asks" | "survive"> {
  /** False with only `place` or `survive`: every cell must pass, and `objective` only orders the table. */
  readonly chooses: boolean;
  readonly objective: Criterion;
  readonly against: Criterion;
  readonly tolerance: number;
  readonly failoverNs: number;
  /** The healthy cluster, plus the most losses that a cell has, plus `huntRuns`. */
  readonly variants: number;
  /** The last variants are the runs of the winner's hunt. They exist only in the first round. */
  readonly huntRuns?: number | undefined;
  /** The special roles for which `place` did not try each region, because of the limit on cells. */
  readonly fixedRoles?: readonly string[] | undefined;
  /** `place` ordered the nodes of a user's protocol, which does not say whether their order matters. */
  readonly isOrderUndeclared?: true | undefined;
  /** Journals of Splitbrain 0.10 and earlier lack it. Their losses only crash, and their nodes follow `among`. */
  readonly revision?: 2 | undefined;
  readonly impossible: readonly ImpossibleCell[];
}

/** What compares the runs of one cell. A setting cannot, because it is the same in all of them. */
export const runCriterion = ({ objective, against }: DesignPlan): Criterion =>
  objective.setting ? against : objective;

export type DesignSweep = SweepPlan & { readonly design: DesignPlan };

export const isDesignSweep = (plan: SweepPlan): plan is DesignSweep => plan.design !== undefined;

export const LEAST_FRESH_SEEDS = 5;

/** The seeds on which the leaders are confirmed. They follow the `repeat` seeds that selected those leaders. */
export const freshSeeds = ({ repeat }: SweepPlan): number => Math.max(LEAST_FRESH_SEEDS, repeat);

/** Every possible run has a fixed index, whichever of them the search needs. Variant 0 is the healthy cluster. */
export const indexOf = ({ cells, design }: DesignSweep, cell: number, variant: number, round: number): number =>
  (round * design.variants + variant) * cells.length + cell;

export function lossAt({ cells, design }: SweepPlan, index: number): Loss | undefined {
  const variant = Math.floor(index / cells.length) % (design?.variants ?? 1);
  return cells[index % cells.length]!.losses?.[variant - 1];
}

/** Also for an ordinary sweep, which has one variant. */
export function jobAt(plan: SweepPlan, index: number): Job {
  const { cells, design, firstSeed } = plan;
  const { variants = 1, huntRuns = 0 } = design ?? {};
  const round = Math.floor(index / (cells.length * variants));
  const { overrides, hunt = [] } = cells[index % cells.length]!;
  const huntRun = (Math.floor(index / cells.length) % variants) - (variants - huntRuns);
  if (huntRun >= 0) return { index, seed: seedAt(firstSeed, huntRun), overrides: [...overrides, ...hunt] };
  const loss = lossAt(plan, index)?.overrides ?? [];
  return { index, seed: seedAt(firstSeed, round), overrides: [...overrides, ...loss] };
}
