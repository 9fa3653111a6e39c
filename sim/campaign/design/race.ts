/**
 * Decides which runs a design search needs. A candidate is one design, which is one cell of the sweep. The search is a
 * race: every candidate starts with a few seeds, and only those that could still win get more. `stages` has the order.
 * The winner is then *hunted*, which means run with random faults.
 *
 * - A *healthy* run has all nodes, and a *loss* is a run without some node or region (see `candidate.ts`).
 * - A *variant* is the healthy run (0) or one of the losses. A *round* is the position of a seed, from 0.
 * - The first `plan.repeat` seeds select the best candidates, and further *fresh* seeds confirm them.
 * - The *leader* is the candidate with the best score so far.
 *
 * Each batch depends only on the outcomes of earlier batches, so the result is the same with any number of workers,
 * and after any interruption.
 */
import type { SweepOptions, Workers } from "../jobs/loop.ts";
import type { Outcome } from "../jobs/job.ts";
import { backlogIn, Candidate, overloadRank, scoreOf, violatesInvariant } from "./candidate.ts";
import { frontierOf, isClearlyBehind } from "./compare.ts";
import { freshSeeds, indexOf, jobAt, type DesignSweep } from "./design.ts";
import { rankingOf } from "./ranking.ts";
import { breakingRun, HUNT_BATCHES, huntedIn, MOST_RIVAL_RUNS, type DesignHunt } from "./winner-hunt.ts";

/** Up to this many cells, each starts with several seeds and runs its losses. */
const SMALL_SEARCH = 50;
const FIRST_SEEDS = 3;
/** In a larger search, this many leading cells run their losses, and the others only if they could win. */
export const LEADING_CELLS = 10;
/** The winner and the runner-up are always confirmed. */
const LEAST_FINALISTS = 2;
const FINAL_LOSS_SEEDS = 3;
/** A design that fails one run in ten passes this many runs with a probability of only 4%. */
const MARGIN_SEEDS = 30;

interface PlannedRun {
  readonly candidate: Candidate;
  readonly variant: number;
  readonly round: number;
}

export interface Race {
  readonly candidates: readonly Candidate[];
  readonly isComplete: boolean;
  /** The runs under random faults: the winner's, and then those of the next designs. */
  readonly hunts?: readonly DesignHunt[];
}

/**
 * Runs the batches until the race is decided or interrupted. `options.done` has the outcomes of a resumed search.
 */
export async function race(executor: Workers, plan: DesignSweep, options: SweepOptions): Promise<Race> {
  const outcomes = new Map(options.done);
  const steps = batches(plan, outcomes);
  for (let step = steps.next(); ; step = steps.next()) {
    if (step.done) return step.value;
    await runBatch(executor, plan, step.value, outcomes, options);
  }
}

/** The race as far as these outcomes take it. */
export function recordedRace(plan: DesignSweep, outcomes: ReadonlyMap<number, Outcome>): Race {
  const steps = batches(plan, outcomes);
  for (let step = steps.next(); ; step = steps.next()) if (step.done) return step.value;
}

/** Runs the jobs that have no outcome yet, as many at a time as there are workers, and adds to `outcomes`. */
async function runBatch(
  executor: Workers,
  plan: DesignSweep,
  indexes: readonly number[],
  outcomes: Map<number, Outcome>,
  { isOver, onOutcome }: SweepOptions,
): Promise<void> {
  const running = new Set<Promise<void>>();
  let isStopped = false;
  const run = async (index: number): Promise<void> => {
    const outcome = await executor.run(jobAt(plan, index));
    isStopped ||= outcome === undefined || outcome.diagnostics !== undefined;
    if (outcome === undefined) return;
    onOutcome?.(outcome);
    outcomes.set(index, outcome);
  };
  for (const index of indexes.filter((wanted) => !outcomes.has(wanted))) {
    // `width` is the number of workers, which can change while the search runs.
    while (running.size >= Math.max(1, executor.width)) await Promise.race(running);
    if (isStopped || isOver()) break;
    const job: Promise<void> = run(index).then(() => void running.delete(job));
    job.catch(() => undefined); // It stays in `running`, so the next wait throws.
    running.add(job);
  }
  await Promise.all(running);
}

/** Yields the indexes of each batch. If the caller then lacks one of their outcomes, the race ends incomplete. */
function* batches(plan: DesignSweep, outcomes: ReadonlyMap<number, Outcome>): Generator<number[], Race> {
  const candidates = plan.cells.map(({ losses = [] }, cell) => new Candidate(cell, losses, plan.design));
  for (;;) {
    const batch = nextBatch(plan, candidates);
    if (batch.length === 0) return yield* huntBatches(plan, candidates, outcomes);
    const indexes = batch.map(({ candidate, variant, round }) => indexOf(plan, candidate.cell, variant, round));
    yield indexes;
    for (const [position, { candidate, variant, round }] of batch.entries()) {
      const outcome = outcomes.get(indexes[position]!);
      const isNextRound = candidate.runs[variant]!.length === round;
      const isExtra = round >= plan.repeat + freshSeeds(plan);
      if (outcome !== undefined && isNextRound) candidate.add(variant, outcome, isExtra);
    }
    if (!indexes.every((index) => outcomes.has(index))) return { candidates, isComplete: false };
  }
}

/** Hunts the winner. If it breaks a constraint, hunts the next designs in turn until one passes. */
function* huntBatches(
  plan: DesignSweep,
  candidates: readonly Candidate[],
  outcomes: ReadonlyMap<number, Outcome>,
): Generator<number[], Race> {
  if (!plan.design.huntRuns) return { candidates, isComplete: true };

  const { best, rows } = rankingOf(plan, { candidates, isComplete: true });
  const qualified = best ? rows.filter(({ standing }) => ["best", "tied", "behind"].includes(standing)) : [];
  const hunts: DesignHunt[] = [];
  for (const { cell } of qualified) {
    // What a hunt could break: consistency levels, and limits of zero that the protocol does not guarantee.
    const { huntedLevels = [], unguaranteedZeros = [] } = plan.cells[cell]!;
    const rivalRuns = hunts.slice(1).flatMap(({ runs }) => runs).length;
    const hasNothingToHunt = unguaranteedZeros.length + huntedLevels.length === 0;
    const isRival = hunts.length > 0;
    if (isRival && (hasNothingToHunt || rivalRuns >= MOST_RIVAL_RUNS)) break;

    const runs = yield* huntOf(plan, cell, outcomes);
    if (runs === undefined) return { candidates, isComplete: false };
    hunts.push({ cell, runs });
    const breaksConstraint = huntedIn(plan.cells[cell]!).some((name) => breakingRun(name, runs));
    const isUnsafeRival = isRival && runs.some(violatesInvariant);
    if (!breaksConstraint && !isUnsafeRival) break;
  }
  return { candidates, isComplete: true, hunts };
}

/** Hunts one cell until every hunted constraint is broken, or the batches end. Undefined if an outcome is missing. */
function* huntOf(
  plan: DesignSweep,
  cell: number,
  outcomes: ReadonlyMap<number, Outcome>,
): Generator<number[], Outcome[] | undefined> {
  const { variants, huntRuns = 0 } = plan.design;
  const runs: Outcome[] = [];
  for (const size of HUNT_BATCHES) {
    if (huntedIn(plan.cells[cell]!).every((name) => breakingRun(name, runs))) break;
    // A cell's last `huntRuns` variants are the runs of its hunt.
    const first = variants - huntRuns + runs.length;
    const indexes = Array.from({ length: size }, (_, position) => indexOf(plan, cell, first + position, 0));
    yield indexes;
    runs.push(...indexes.flatMap((index) => outcomes.get(index) ?? []));
    // The scenario may have no room for random faults.
    if (runs.some(({ diagnostics }) => diagnostics !== undefined)) break;
    if (!indexes.every((index) => outcomes.has(index))) return undefined;
  }
  return runs;
}

function nextBatch(plan: DesignSweep, candidates: readonly Candidate[]): PlannedRun[] {
  const eligible = candidates.filter(({ exclusion }) => exclusion === undefined);
  for (const batch of stages(plan, eligible)) if (batch.length > 0) return batch;
  return [];
}

/**
 * Yields the runs that each stage still lacks. A stage is reached once all earlier ones lack none. The stages start
 * again after every batch, so if a leader is excluded, cells that had fallen behind can return.
 */
function* stages(plan: DesignSweep, eligible: readonly Candidate[]): Generator<PlannedRun[]> {
  const { design, repeat, cells } = plan;
  // With no winner to choose, every candidate simply gets all its runs.
  if (!design.chooses || cells.length === 1) {
    yield eligible.flatMap((candidate) => healthyRuns(candidate, repeat));
    yield eligible.flatMap((candidate) => lossRuns(candidate, repeat));
    return;
  }

  const isSmall = cells.length <= SMALL_SEARCH;
  const allSeeds = repeat + freshSeeds(plan);
  // Doubles a candidate's seeds up to `repeat`, and then adds the fresh seeds that confirm it.
  const moreSeeds = (candidate: Candidate): PlannedRun[] =>
    healthyRuns(
      candidate,
      candidate.healthy.length < repeat ? Math.min(repeat, 2 * candidate.healthy.length) : allSeeds,
    );
  // Every candidate runs its first seeds.
  yield eligible.flatMap((candidate) => healthyRuns(candidate, isSmall ? Math.min(repeat, FIRST_SEEDS) : 1));

  const score = (candidate: Candidate): number => scoreOf(design.objective, candidate.estimate(design.objective));
  const overloads = new Map(
    eligible.map((candidate) => [candidate, overloadRank(design, backlogIn(candidate.healthy))]),
  );
  const ranked = eligible.toSorted((a, b) => overloads.get(a)! - overloads.get(b)! || score(a) - score(b));
  // The leading candidates run their losses once, and the best two get all their seeds.
  yield ranked.slice(0, isSmall ? undefined : LEADING_CELLS).flatMap((candidate) => lossRuns(candidate, 1));
  yield ranked.slice(0, LEAST_FINALISTS).flatMap(moreSeeds);

  // So does every candidate that may still equal the leader. Those with all seeds then repeat their losses.
  const contenders = ranked.filter((candidate) => !isClearlyBehind(design, candidate.healthy, ranked[0]!.healthy));
  yield contenders.filter((candidate) => candidate.healthy.length < repeat).flatMap(moreSeeds);
  yield contenders.flatMap((candidate) => lossRuns(candidate, 1));
  yield contenders.flatMap(moreSeeds);
  yield marginRuns(plan, ranked);
  yield ranked
    .filter((candidate) => candidate.healthy.length >= allSeeds)
    .flatMap((candidate) => lossRuns(candidate, FINAL_LOSS_SEEDS));

  // The plot recommends the designs on the Pareto frontier too, so they need more evidence than one healthy run.
  const points = ranked.map((candidate) => ({
    candidate,
    objective: candidate.estimate(design.objective),
    against: candidate.estimate(design.against),
  }));
  const frontier = frontierOf(design, points).map(({ candidate }) => candidate);
  yield frontier.flatMap((candidate) => lossRuns(candidate, 1));
  yield frontier.flatMap((candidate) => healthyRuns(candidate, Math.min(repeat, FIRST_SEEDS)));
}

/**
 * More seeds for the leader if the objective is a setting, such as the number of nodes. The lowest value that passed
 * its first seeds may still fail now and then.
 */
function marginRuns({ design, measure }: DesignSweep, [leader, next]: readonly Candidate[]): PlannedRun[] {
  // With `capacity`, each run is itself a search. Without a next design, more seeds could only fail a sweep that
  // passed. A search begun by release 0.10 or earlier has no `revision`, and gets no such runs.
  const needsMargin = design.objective.setting && design.revision && next && !measure.includes("capacity");
  return needsMargin ? healthyRuns(leader!, MARGIN_SEEDS) : [];
}

function missingRuns(candidate: Candidate, variant: number, seeds: number): PlannedRun[] {
  const done = candidate.runs[variant]!.length;
  return Array.from({ length: Math.max(0, seeds - done) }, (_, position) => ({
    candidate,
    variant,
    round: done + position,
  }));
}

const healthyRuns = (candidate: Candidate, seeds: number): PlannedRun[] => missingRuns(candidate, 0, seeds);

/** The missing runs of the first loss that has fewer than `seeds`. If that loss fails, the others need not run. */
function lossRuns(candidate: Candidate, seeds: number): PlannedRun[] {
  const variant = candidate.runs.findIndex((runs, position) => position > 0 && runs.length < seeds);
  return variant < 0 ? [] : missingRuns(candidate, variant, seeds);
}
