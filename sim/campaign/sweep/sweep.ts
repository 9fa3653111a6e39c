/** An experiment: every cell of a matrix under the same seeds, and what the metrics came to in each. */
import type { Remark } from "../../explain/remarks/remark.ts";
import { Streams } from "../../kernel/stream.ts";
import type { VerdictKind } from "../../check/verdict.ts";
import type { SweepOptions, Workers } from "../jobs/loop.ts";
import { entriesOfVerdicts } from "../ledger/verdicts.ts";
import { verdictOfLedger } from "../ledger/ledger.ts";
import { runMatrix } from "./jobs.ts";
import type { OutcomeKind } from "../jobs/job.ts";
import { Tally, type HuntReport } from "../hunt/tally.ts";
import type { SweepCell } from "./matrix.ts";
import { basesOf, differenceOf, type Compared, type Difference } from "./difference.ts";
import { pooledPercentile, type Pooled } from "../statistics/pooled.ts";
import { percentileOf, resultName } from "./names.ts";
import type { CellSetup } from "./setup.ts";
import { CellSamples } from "./samples.ts";
import { isShareOfRuns, summarise, type Summary } from "./summary.ts";
import { violatesInvariant } from "../design/candidate.ts";
import { isDesignSweep, jobAt, type DesignPlan, type DesignSweep } from "../design/design.ts";
import { race, type Race } from "../design/race.ts";
import { rankingOf, type Ranking } from "../design/ranking.ts";
import { withPhaseControls, type PhaseEffect } from "./phases.ts";

export interface SweepPlan {
  /** About the configuration files, which no run sees. */
  readonly settingsRemarks?: readonly Remark[];
  readonly cells: readonly SweepCell[];
  /** Seeds a cell. */
  readonly repeat: number;
  readonly firstSeed: number;
  /** Metrics by the names that they have in scenarios. */
  readonly measure: readonly string[];
  /** Those that the user did not ask for. The report omits them if no run has a value. */
  readonly optional?: readonly string[];
  /** Set if the user asked for none: the common metrics that `measure`, and so the table's file, does not have. */
  readonly added?: readonly string[] | undefined;
  /** By cell. A journal does not have them. */
  readonly setups?: readonly CellSetup[] | undefined;
  /** Some cell has a fault, so the sweep draws its figure over time. */
  readonly hasFaults?: boolean | undefined;
  readonly design?: DesignPlan | undefined;
}

export const measuredIn = ({ measure, added = [] }: SweepPlan): string[] => [...measure, ...added];

export interface SweptCell {
  readonly settings: SweepCell["settings"];
  readonly lengths?: SweepCell["lengths"] | undefined;
  readonly runs: number;
  readonly kinds: { readonly [kind in OutcomeKind]: number };
  /** By the metric's name; null where no run had a value. */
  readonly metrics: { readonly [metric: string]: Summary | null };
  readonly samples: CellSamples;
  readonly phaseEffect?: PhaseEffect | undefined;
}

export interface SweepReport {
  readonly cells: readonly SweptCell[];
  /** What failed, and how often, over all cells. */
  readonly campaign: HuntReport;
  /** Of a search for a design. */
  readonly ranking?: Ranking;
}

export async function sweep(executor: Workers, plan: SweepPlan, options: SweepOptions): Promise<SweepReport> {
  if (isDesignSweep(plan)) return raceReport(plan, await race(executor, plan, options));
  const samples = plan.cells.map(() => new CellSamples(measuredIn(plan).map(resultName)));
  const tally = new Tally();
  await runMatrix(executor, plan, options, tally, (outcome, cell) => samples[cell]?.add(outcome));
  const cells = sweptCells(plan, samples);
  const isWhole = cells.every(({ runs }) => runs === plan.repeat);
  return { cells: isWhole ? await withPhaseControls(cells, plan, executor) : cells, campaign: tally.report() };
}

export const sweepVerdict = ({ ranking, campaign }: SweepReport): VerdictKind =>
  ranking?.verdict ?? verdictOfLedger(entriesOfVerdicts(campaign));

/** A missed constraint is in the ranking, so only violated invariants are listed as failures. */
export function raceReport(plan: DesignSweep, raced: Race): SweepReport {
  const samples = plan.cells.map(() => new CellSamples(plan.measure.map(resultName)));
  const tally = new Tally();
  for (const { cell, healthy, runs } of raced.candidates) {
    for (const run of healthy) samples[cell]!.add(run);
    for (const run of runs.flat()) tally.add(run, jobAt(plan, run.index));
  }
  const broken = new Set(raced.candidates.flatMap(({ runs }) => runs.flat().filter(violatesInvariant))
    .map(({ index }) => index));
  const all = tally.report();
  const campaign = { ...all, failures: all.failures.filter(({ job }) => broken.has(job.index)) };
  return { cells: sweptCells(plan, samples), campaign, ranking: rankingOf(plan, raced) };
}

export function sweptCells(plan: SweepPlan, samples: readonly CellSamples[]): SweptCell[] {
  const { cells, firstSeed, design } = plan;
  const measure = measuredIn(plan);
  // The resampling has the experiment's seed as well: the same experiment has the same intervals.
  const streams = new Streams(firstSeed);
  const bases = basesOf(cells);
  return cells.map(({ settings, lengths }, at): SweptCell => {
    const own = samples[at] as CellSamples;
    const metrics: { [metric: string]: Summary | null } = {};
    for (const metric of measure) {
      const [column, name] = [own.column(resultName(metric)), `bootstrap/${metric}/${at}`];
      const from = (base: number): Difference | undefined => {
        const other = (samples[base] as CellSamples).column(resultName(metric));
        const isShare = isShareOfRuns(metric, [...column.values, ...other.values]);
        return differenceOf(column, other, isShare, streams.get(`${name}/from/${base}`));
      };
      const ofRuns = summarise(metric, column, streams.get(`${name}/mean`));
      const summary = ofRuns && { ...ofRuns, pooled: pooledOf(metric, own) };
      metrics[metric] = summary && { ...summary,
        ...(at > 0 && !design && differencesOf(bases[at] ?? {}, Object.keys(settings).length > 1, from)) };
    }
    return { settings, ...(lengths && { lengths }), runs: own.runs, kinds: own.kinds, metrics, samples: own };
  });
}

function pooledOf(metric: string, { operations }: CellSamples): Pooled | undefined {
  const { sample = "", perMille = 0 } = percentileOf(metric) ?? {};
  return pooledPercentile(operations.flatMap((run) => run[sample] ?? []), perMille);
}

/** From the first cell, and in a matrix from those that differ in one setting: each is compared once, though it may be both. */
function differencesOf(bases: { readonly [path: string]: number }, isMatrix: boolean, from: (base: number) => Difference | undefined): Compared {
  const found = new Map([...new Set([0, ...Object.values(bases)])].map((base) => [base, from(base)]));
  const differences = Object.fromEntries(Object.entries(bases).map(([path, base]) => [path, found.get(base)]));
  return { difference: found.get(0), ...(isMatrix && { differences }) };
}
