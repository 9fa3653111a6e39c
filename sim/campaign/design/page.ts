/**
 * What a search for a design adds to the HTML page of its sweep: the answer, and a row for each design (cell).
 * `objective` is the criterion that ranks the designs, and `against` is the other axis of the plot. A loss is a run
 * without some node or region. A row's `losses` are sorted with the worst first.
 */
import type { Override } from "../../scenario/reading/overrides.ts";
import type { Outcome } from "../jobs/job.ts";
import type { SweepPage, Unit } from "../sweep/page-data.ts";
import type { PlannedSweep } from "../sweep/plan.ts";
import type { SweepReport } from "../sweep/sweep.ts";
import { frontierOf } from "./compare.ts";
import { isDesignSweep, runCriterion, type DesignPlan } from "./design.ts";
import type { RankedCell } from "./ranking.ts";
import { medianRun, runOverrides, winnerText } from "./winner.ts";
import { answerOf, designNotes, factsOf, methodOf, reasonOf, worstText } from "./words.ts";

export interface DesignData {
  /** The question that the scenario states, if any. */
  readonly asks: string | undefined;
  readonly answer: readonly string[];
  readonly method: readonly string[];
  readonly objective: string;
  /** If the objective is a setting, and so not among the page's metrics. */
  readonly settingUnit?: Unit | undefined;
  readonly against: string;
  readonly rows: readonly DesignRow[];
  /** The winning design, as the text of a scenario. */
  readonly winner: string | undefined;
}

export interface RunLink {
  readonly seed: number;
  /** Besides the cell's. */
  readonly overrides: readonly Override[];
}

export interface DesignRow extends Pick<
  RankedCell,
  "cell" | "label" | "standing" | "objective" | "against" | "isOnFrontier"
> {
  readonly seeds: number;
  readonly reason: string;
  readonly worst: string | undefined;
  /** The objective in its worst loss, and whether it is Pareto-optimal in the objective and that. */
  readonly afterLoss?: Pick<RankedCell, "against" | "isOnFrontier"> | undefined;
  readonly medianRun: RunLink | undefined;
  readonly worstRun: RunLink | undefined;
  /** The run that excluded it. */
  readonly excludingRun: RunLink | undefined;
}

/** Each cell's objective in its worst loss. Empty if the objective is a setting, which has no worst case. */
function afterLosses(design: DesignPlan, rows: readonly RankedCell[]): Map<number, DesignRow["afterLoss"]> {
  const points = rows
    .filter(({ hasAllLosses, losses }) => !design.objective.setting && hasAllLosses && losses[0]?.objective)
    .map((row) => ({ ...row, against: row.losses[0]!.objective }));
  const feasible = points.filter(({ standing }) => standing !== "missed" && standing !== "unknown");
  const frontier = frontierOf({ ...design, against: design.objective }, feasible);
  return new Map(
    points.map((point) => [point.cell, { against: point.against, isOnFrontier: frontier.includes(point) }]),
  );
}

/** Returns the page of an ordinary sweep unchanged. */
export function withDesign(page: SweepPage, planned: PlannedSweep, { ranking, cells }: SweepReport): SweepPage {
  const { sweep: plan, experiment } = planned;
  if (ranking === undefined || !isDesignSweep(plan)) return page;
  const { asks, objective, against, survive } = plan.design;
  const link = (run?: Outcome): RunLink | undefined => run && { seed: run.seed, overrides: runOverrides(plan, run) };
  const afterLoss = afterLosses(plan.design, ranking.rows);
  const rows = ranking.rows.map((row): DesignRow => ({
    cell: row.cell,
    label: row.label,
    standing: row.standing,
    objective: row.objective,
    against: row.against,
    isOnFrontier: row.isOnFrontier,
    seeds: row.runs.length,
    reason: reasonOf(plan, ranking, row),
    worst: survive && worstText(plan, row),
    afterLoss: afterLoss.get(row.cell),
    medianRun: link(medianRun(runCriterion(plan.design), row.runs)),
    worstRun: row.hasAllLosses ? link(medianRun(runCriterion(plan.design), row.losses[0]?.runs ?? [])) : undefined,
    excludingRun: link(row.exclusion?.outcome),
  }));
  return {
    ...page,
    facts: page.facts.with(1, factsOf(plan)),
    outcomes: ranking.verdict,
    notes: designNotes(plan, ranking, cells, Infinity).map(({ text }) => text),
    cells: page.cells.map((cell, at) => ({ ...cell, label: plan.cells[at]!.label })),
    comparedWith: [],
    plots: experiment.plots.length > 0 ? page.plots : [],
    design: {
      asks,
      answer: answerOf(plan, ranking),
      method: methodOf(plan, ranking),
      objective: objective.metric,
      settingUnit: objective.setting?.unit,
      against: against.metric,
      rows,
      winner: ranking.best && winnerText(planned, ranking.best),
    },
  };
}
