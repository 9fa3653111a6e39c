/**
 * Ranks the designs of a design search, best first, from the runs that `race.ts` chose.
 *
 * - A *cell* is one design. A *healthy* run has all its nodes, and a *loss* is a run without some node or region.
 * - A cell is *qualified* if it has runs and none of them excluded it, for example by breaking a constraint.
 * - It is *confirmed* once it has also run on *fresh* seeds, which played no part in selecting it.
 * - `objective` is the criterion that ranks the cells, and `against` is the second criterion. A lower score is better.
 * - `design.chooses` is false if the search only checks constraints, and names no winner.
 *
 * The finalists are the confirmed cells. Among those that are statistically tied with the best score, the winner is
 * the one with the fewest risks (see `rankingOf`), and then the one whose worst loss scores best.
 */
import type { VerdictKind } from "../../check/verdict.ts";
import type { Outcome } from "../jobs/job.ts";
import { backlogIn, estimateOf, isDefinite, overloadRank, scoreOf } from "./candidate.ts";
import type { Candidate, Estimate, Exclusion } from "./candidate.ts";
import { frontierOf, isAlwaysBehind, isTied, type TradeOff } from "./compare.ts";
import { freshSeeds, runCriterion, type DesignPlan, type DesignSweep } from "./design.ts";
import type { Race } from "./race.ts";
import type { DesignHunt } from "./winner-hunt.ts";

/**
 * In the order of the table. `behind` means worse than the winner, and `missed` that the design is known to fail.
 * `qualified` remains only if there is no winner.
 */
const STANDINGS = ["best", "tied", "qualified", "behind", "unknown", "missed"] as const;
export type Standing = (typeof STANDINGS)[number];

export interface RankedCell extends TradeOff {
  readonly cell: number;
  readonly label: string;
  readonly standing: Standing;
  /** The healthy runs behind its figures. If it is confirmed, only those on fresh seeds. */
  readonly runs: readonly Outcome[];
  /** All its healthy runs. */
  readonly healthy: readonly Outcome[];
  /** All its runs, including its losses. */
  readonly runCount: number;
  readonly isConfirmed: boolean;
  readonly exclusion: Exclusion | undefined;
  /** The losses that ran, the worst first. It excludes `isolatedLosses`. */
  readonly losses: readonly RankedLoss[];
  /** The losses that begin with a partition. */
  readonly isolatedLosses: readonly RankedLoss[];
  readonly hasAllLosses: boolean;
  /** Whether it is on the Pareto frontier of `objective` and `against`. */
  readonly isOnFrontier: boolean;
  /** What piles up in most healthy runs, if anything does: "operations", or the name of the protocol's work. */
  readonly backlog: string | undefined;
}

export interface RankedLoss {
  readonly name: string;
  readonly objective: Estimate | undefined;
  readonly runs: readonly Outcome[];
}

export interface Ranking {
  readonly rows: readonly RankedCell[];
  readonly best: RankedCell | undefined;
  readonly tied: readonly RankedCell[];
  readonly isComplete: boolean;
  readonly verdict: VerdictKind;
  /** The winner's runs under random faults. They decide nothing. */
  readonly hunt: readonly Outcome[];
  /** If the winner broke a limit there: the hunts of the next designs, in order. */
  readonly rivalHunts: readonly DesignHunt[];
}

/** Ranks the candidates of a race. It names a winner only if the race is complete. */
export function rankingOf(plan: DesignSweep, { candidates, isComplete, hunts = [] }: Race): Ranking {
  const { design } = plan;
  const score = (row: RankedCell): number => scoreOf(design.objective, row.objective);
  // If the objective is a setting, such as the node count, many cells have exactly the same score.
  const tieBreaker = (row: RankedCell): number => (design.objective.setting ? scoreOf(design.against, row.against) : 0);
  const measured = withoutOverloaded(
    design,
    candidates
      .map((candidate) => rowOf(plan, candidate))
      .sort((a, b) => score(a) - score(b) || tieBreaker(a) - tieBreaker(b)),
  );

  const qualified = measured.filter(({ standing }) => standing === "qualified");
  const finalists = qualified.filter(({ isConfirmed }) => isConfirmed || candidates.length === 1);
  const worstCase = (row: RankedCell): number => scoreOf(runCriterion(design), row.losses[0]?.objective);
  // A design has one risk for each constraint that held without a guarantee, one for a growing backlog, and one for
  // discarded writes. A search begun by release 0.10 or earlier has no `revision`, and ignores risks to keep its
  // winner.
  const risks = (row: RankedCell): number =>
    design.revision
      ? unguaranteedIn(plan, row).length + Number(row.backlog !== undefined) + Math.sign(discardedIn(row))
      : 0;
  const tiedFinalists = finalists
    .filter((row, index) => index === 0 || isTied(design, row.runs, finalists[0]!.runs, finalists.length - 1))
    .filter((row) => !isAlwaysBehind(design, candidates[row.cell]!.healthy, candidates[finalists[0]!.cell]!.healthy))
    .sort((a, b) => risks(a) - risks(b) || worstCase(a) - worstCase(b));
  const winner = design.chooses && isComplete ? tiedFinalists[0] : undefined;

  const standingOf = (row: RankedCell): Standing => {
    if (winner === undefined || row.standing !== "qualified") return row.standing;
    if (row === winner) return "best";
    if (tiedFinalists.includes(row)) return "tied";
    return row.objective!.isLowerBound ? "unknown" : "behind";
  };

  const withAllLosses = qualified.filter(({ hasAllLosses }) => hasAllLosses);
  const frontier = new Set(frontierOf(design, withAllLosses));
  const rows = measured
    .map((row) => ({ ...row, standing: standingOf(row), isOnFrontier: frontier.has(row) }))
    .sort((a, b) => STANDINGS.indexOf(a.standing) - STANDINGS.indexOf(b.standing));
  const tied = rows.filter(({ standing }) => standing === "tied");
  const verdict = verdictOf(rows, design.chooses, isComplete);
  return {
    rows,
    best: winner && rows[0],
    tied,
    isComplete,
    verdict,
    hunt: hunts[0]?.runs ?? [],
    rivalHunts: hunts.slice(1),
  };
}

/**
 * Marks an overloaded design as unknown if it would otherwise beat or equal the best design that keeps up with the
 * load. `rows` are sorted, best first.
 */
function withoutOverloaded(design: DesignPlan, rows: RankedCell[]): RankedCell[] {
  const isOverloaded = ({ backlog }: RankedCell): boolean => overloadRank(design, backlog) > 0;
  const bestSteady = design.chooses && rows.find((row) => row.standing === "qualified" && !isOverloaded(row));
  if (!bestSteady) return rows;
  const isAhead = (row: RankedCell): boolean =>
    scoreOf(design.objective, row.objective) <= scoreOf(design.objective, bestSteady.objective);
  return rows.map((row) =>
    row.standing === "qualified" && isOverloaded(row) && isAhead(row) ? { ...row, standing: "unknown" } : row,
  );
}

/**
 * The most writes that conflict resolution discarded in one run, if `writes.lost` is a constraint, and otherwise 0.
 * A user who limits lost writes probably does not want discarded ones either.
 */
export const discardedIn = ({ healthy }: RankedCell): number =>
  Math.max(
    0,
    ...healthy.map(({ checked, qualifiers }) =>
      checked?.includes("writes.lost") ? qualifiers?.discardedWrites || 0 : 0,
    ),
  );

/** The constraints that held in a design's runs without a guarantee. */
export function unguaranteedIn({ cells }: DesignSweep, { cell }: RankedCell): string[] {
  const { unguaranteed = [], unguaranteedZeros = [] } = cells[cell]!;
  return [...unguaranteedZeros, ...unguaranteed];
}

function verdictOf(rows: readonly RankedCell[], chooses: boolean, isComplete: boolean): VerdictKind {
  const has = (standing: Standing): boolean => rows.some((row) => row.standing === standing);
  if (rows.some(({ exclusion }) => exclusion?.kind === "invariant") || (!chooses && has("missed"))) return "fail";
  if (has("best")) return "pass";
  if (!isComplete || has("unknown")) return "unknown";
  return chooses ? "fail" : "pass";
}

function rowOf(plan: DesignSweep, { cell, healthy, runs: runsByVariant, exclusion }: Candidate): RankedCell {
  const { objective, against } = plan.design;
  const { label = "", losses: plannedLosses = [] } = plan.cells[cell]!;
  const allSeeds = plan.repeat + freshSeeds(plan);
  const isConfirmed = exclusion === undefined && healthy.length >= allSeeds;
  // The seeds that selected a cell are biased in its favour, so a confirmed cell reports only the fresh ones.
  const runs = isConfirmed ? healthy.slice(plan.repeat, allSeeds) : healthy;

  const lossCriterion = runCriterion(plan.design);
  // Variant 0 is the healthy run, and the losses follow it.
  const completedLosses = plannedLosses
    .map((loss, index) => ({
      ...loss,
      runs: runsByVariant[index + 1]!,
      objective: estimateOf(lossCriterion, runsByVariant[index + 1]!),
    }))
    .filter((loss) => loss.runs.length > 0);
  const losses = completedLosses
    .filter(({ isolatedNs }) => !isolatedNs)
    .sort((a, b) => scoreOf(lossCriterion, b.objective) - scoreOf(lossCriterion, a.objective));

  let standing: Standing = "qualified";
  if (exclusion && isDefinite(exclusion)) standing = "missed";
  else if (exclusion !== undefined || runs.length === 0) standing = "unknown";

  return {
    cell,
    label,
    standing,
    objective: estimateOf(objective, runs),
    against: estimateOf(against, runs),
    runs,
    healthy,
    runCount: runsByVariant.flat().length,
    isConfirmed,
    exclusion,
    losses,
    isolatedLosses: completedLosses.filter(({ isolatedNs }) => isolatedNs),
    hasAllLosses: completedLosses.length === plannedLosses.length,
    isOnFrontier: false,
    backlog: backlogIn(healthy),
  };
}
