/**
 * Words the caveats in the answer of a design search: why the winner may be less safe than its runs suggest, and which
 * designs are safer.
 *
 * - A *row* of the ranking is one design, and `row.cell` is its index in `plan.cells`. The `tied` designs are as good
 *   as the `best` on the objective. Those `behind` meet the constraints, but are worse.
 * - A *zero* is a constraint such as `writes.lost: 0`. It may hold in the runs without being guaranteed.
 * - A *loss* is a run of a design without some node or region. Its other runs are `healthy`.
 * - A *broken limit* is a constraint that failed when the winner was then hunted with random faults. In that case the
 *   next designs, its *rivals*, are hunted too. A *resistant* rival passed its hunt.
 * - A *model limit* is unrelated to those: a remark that the protocol's model differs from the real system.
 */
import { minOf } from "../../data/sum.ts";
import { figure } from "../../explain/estimates.ts";
import { countOf, formatCount, listOf } from "../../explain/index.ts";
import type { Outcome } from "../jobs/job.ts";
import { SURVIVING_SHARE } from "./candidate.ts";
import type { DesignSweep } from "./design.ts";
import { brokenLimits, quoted, resistantRival } from "./hunt-findings.ts";
import { breakingRun } from "./winner-hunt.ts";
import { discardedIn, unguaranteedIn, type RankedCell, type Ranking } from "./ranking.ts";

/** The most model limits that the answer lists. The report's notes have the others. */
const MOST_LIMITS = 2;

/** The designs that the answer recommends: the best and those tied with it or, without a winner, all that qualify. */
export const recommendedIn = ({ best, tied, rows }: Ranking): readonly RankedCell[] =>
  best ? [best, ...tied] : rows.filter(({ standing }) => standing === "qualified");

/** A clause for the answer's first sentence, such as ", but it is overloaded: …". Empty if there is no caveat. */
export function reservationOf(plan: DesignSweep, ranking: Ranking, rows: readonly RankedCell[]): string {
  const broken = brokenLimits(plan, ranking);
  const unguaranteed = new Set(rows.flatMap(({ cell }) => plan.cells[cell]!.unguaranteedZeros ?? []));
  const unbrokenZeros = [...unguaranteed].filter((limit) => !broken.some(({ metric }) => metric === limit));
  const brokenZeros = broken
    .map(({ metric }) => metric)
    .filter((name) => plan.cells[ranking.best!.cell]!.zeroLimits?.includes(name));
  const fewestRuns = minOf(rows, ({ runCount }) => runCount);
  const discarded = Math.max(0, ...rows.map(discardedIn));
  const [modelLimit] = avoidableModelLimits(ranking);

  const brokenPrefix = brokenZeros.length > 0 ? `0 for ${quoted(brokenZeros)} is not guaranteed: ` : "";
  const clauses = [
    lostWritesOf(rows),
    overloadOf(rows),
    discarded > 0 &&
      `last write wins discarded up to ${countOf(discarded, "acknowledged write")} in a run, which \`writes.lost\` does not count (see \`writes.discarded\`)`,
    modelLimit !== undefined && `its result may be wrong, because in this model ${modelLimit}`,
    broken.length > 0 && `${brokenPrefix}under random faults it ${listOf(broken.map(({ text }) => text))}`,
    unbrokenZeros.length > 0 &&
      `0 for ${quoted(unbrokenZeros)} is not guaranteed: it merely held in ${countOf(fewestRuns, "run")}`,
  ].filter(Boolean);
  return clauses.length === 0 ? "" : `, but ${clauses.join(", and ")}`;
}

const modelLimitsOf = ({ runs }: RankedCell): string[] =>
  runs.flatMap(({ remarks = [] }) => remarks.flatMap(({ kind, text }) => (kind === "model.limit" ? text : [])));

/** The other designs that met the constraints, in order of rank. */
const othersThanBest = ({ rows }: Ranking): RankedCell[] =>
  rows.filter(({ standing }) => standing === "tied" || standing === "behind");

/** The model's limits that affect the winner, if some qualified design is affected by none. */
function avoidableModelLimits(ranking: Ranking): string[] {
  const isAvoidable = othersThanBest(ranking).some((row) => modelLimitsOf(row).length === 0);
  return ranking.best && isAvoidable ? [...new Set(modelLimitsOf(ranking.best))] : [];
}

/** The risks that other designs have and the winner does not. A tie compares only the objective. */
export function tiedRisks(plan: DesignSweep, ranking: Ranking): string[] {
  const { best, tied } = ranking;
  const shared = best ? unguaranteedIn(plan, best) : [];
  const extraRisksOf = (row: RankedCell): string[] =>
    unguaranteedIn(plan, row).filter((name) => !shared.includes(name));
  const rows = tied.filter((row) => extraRisksOf(row).length > 0);
  const [first] = rows;
  const more = rows.length > 1 ? `, like ${formatCount(rows.length - 1)} more` : "";

  const discarding =
    best && discardedIn(best) === 0 ? othersThanBest(ranking).filter((row) => discardedIn(row) > 0) : [];

  return [
    first && `Of the tied designs, ${first.label} has no guarantee for ${quoted(extraRisksOf(first))}${more}.`,
    discarding.length > 0 &&
      `Last write wins discarded acknowledged writes in ${listOf(discarding.slice(0, 3).map(({ label }) => label))}.`,
  ].filter((sentence) => typeof sentence === "string");
}

function overloadOf(rows: readonly RankedCell[]): string | undefined {
  const row = rows.find(({ backlog }) => backlog !== undefined);
  const whose = rows.length > 1 ? `${row?.label} is overloaded` : "it is overloaded";
  return row && `${whose}: its backlog of ${row.backlog} grows, so a longer run may miss the constraints`;
}

/**
 * Names up to three designs that were not hunted and are as good as `row` on the objective. A short hunt misses rare
 * faults, so one of them may be safer. Empty if there are none.
 */
function equalDesignsText({ design }: DesignSweep, ranking: Ranking, row: RankedCell): string {
  const isEqual = (other: RankedCell): boolean =>
    Math.abs(other.objective!.value - row.objective!.value) <= design.tolerance * Math.abs(row.objective!.value);
  const untested = othersThanBest(ranking).filter(({ cell }) => !ranking.rivalHunts.some((hunt) => hunt.cell === cell));
  const labels = untested
    .filter(isEqual)
    .slice(0, 3)
    .map(({ label }) => label);
  return labels.length === 0 ? "" : `. Equally good, and perhaps safer: ${labels.join("; ")}`;
}

/** For each doubt about the winner, the best design that is free of it. */
export function saferThanBest(plan: DesignSweep, ranking: Ranking): { row: RankedCell; why: string }[] {
  const { best } = ranking;
  const resistant = resistantRival(plan, ranking);
  const zeros = (row: RankedCell): readonly string[] => plan.cells[row.cell]!.unguaranteedZeros ?? [];
  const others = othersThanBest(ranking);
  const unaffected = avoidableModelLimits(ranking).length > 0 && others.find((row) => modelLimitsOf(row).length === 0);
  const withoutDiscards = best && discardedIn(best) > 0 && others.find((row) => discardedIn(row) === 0);
  const guaranteed = best && zeros(best).length > 0 && others.find((row) => zeros(row).length === 0);

  const safer: { row: RankedCell; why: string }[] = [];
  if (unaffected) safer.push({ row: unaffected, why: "that the model's limit does not affect" });
  if (withoutDiscards) safer.push({ row: withoutDiscards, why: "that discarded no write" });
  if (resistant) {
    const why = `that passed a short hunt, which is no guarantee${equalDesignsText(plan, ranking, resistant)}`;
    safer.push({ row: resistant, why });
  }
  if (guaranteed) safer.push({ row: guaranteed, why: `that guarantees 0 for ${quoted(zeros(best))}` });
  return safer;
}

/** Whether a design met the constraints, but cannot win because it is overloaded. */
export const isHeldBack = ({ standing, exclusion, backlog }: RankedCell): boolean =>
  standing === "unknown" && exclusion === undefined && backlog !== undefined;

/** Whether the runs that lost nodes justify the word "survives". */
export const survives = (plan: DesignSweep, row: RankedCell): boolean =>
  lostWritesOf([row]) === undefined && !plan.cells[row.cell]!.unguaranteedZeros?.length;

/** Describes the first run of these designs that lost writes, if any did. */
function lostWritesOf(rows: readonly RankedCell[]): string | undefined {
  const lostIn = (runs: readonly Outcome[]) =>
    runs.flatMap(({ remarks = [] }) => remarks).find(({ kind }) => kind === "harm.lostWrites");
  for (const { label, runs, losses, isolatedLosses } of rows) {
    for (const { name, runs: variantRuns } of [{ name: undefined, runs }, ...losses, ...isolatedLosses]) {
      const lost = lostIn(variantRuns);
      if (lost) {
        return `${lost.text}${name ? ` in the run without ${name}` : ""}${rows.length > 1 ? ` (${label})` : ""}`;
      }
    }
  }
  return undefined;
}

/**
 * Warns that the lowest setting that passed may still fail now and then. With no failure in n seeds, the failure rate
 * is at most 1 - 0.05^(1/n) at 95% confidence (Clopper and Pearson): 26% after 10 seeds.
 */
export function marginOf({ healthy, label }: RankedCell): string {
  const seeds = healthy.filter(({ kind }) => kind === "pass").length;
  const share = figure(1 - 0.05 ** (1 / seeds), "ratio");
  return `After ${countOf(seeds, "passing seed")}, ${label} may still miss the constraints in up to ${share} of runs (95% confidence), so leave a margin.`;
}

/** What the search assumed or left untried. */
export function assumptionsOf({ design, cells }: DesignSweep, ranking: Ranking, rows: readonly RankedCell[]): string[] {
  const { survive, revision, fixedRoles, isOrderUndeclared } = design;
  const levels = new Set(
    rows.flatMap(({ cell }) => cells[cell]!.unguaranteed ?? []).filter((level) => !breakingRun(level, ranking.hunt)),
  );
  const checked = rows.flatMap(({ losses }) => losses.flatMap(({ runs }) => runs[0]?.checked ?? []));
  // A placement of nodes in regions has a label such as `eu + us`.
  const isPlaced = cells.some(({ settings }) => (settings["nodes"] ?? settings["roles"])?.includes(" + "));
  const otherModelLimits = new Set(
    rows.flatMap(modelLimitsOf).filter((text) => text !== avoidableModelLimits(ranking)[0]),
  );

  const checksOnlyLastWrites = rows.some(
    ({ runs: [run] }) => run?.qualifiers?.checksLastWrites && run.checked?.includes("writes.lost"),
  );
  const limitsFalseAlarmsWithPauses = rows.some(
    ({ runs: [run] }) => run?.faults["pause"] && run.checked?.some((name) => name.endsWith(".falseAlarms")),
  );
  const usesDefaultAvailability = survive && checked.length > 0 && !checked.includes("availability");
  const isFromEarlierRelease = revision === undefined;

  return [
    checksOnlyLastWrites &&
      "`writes.lost` checks only each key's last write here, so a later write hides a loss. More `workload.keys` make that less likely.",
    limitsFalseAlarmsWithPauses &&
      "`falseAlarms` does not count a paused node that is declared dead. To forbid that too, limit the metric's `count`.",
    ...[...otherModelLimits].slice(0, MOST_LIMITS).map((text) => `The model has a limit here: ${text}.`),
    ...[...levels].map(
      (level) => `${ranking.best ? "The winner" : "It"} passed \`${level}\` in these runs, but does not guarantee it.`,
    ),
    usesDefaultAvailability &&
      `A design survives a loss if it passes its checks and keeps ${figure(SURVIVING_SHARE, "ratio")} of its availability.`,
    fixedRoles &&
      `Trying each region as the ${listOf(fixedRoles)} needs too many cells, so the order of the regions' names decided; list fewer in \`among\`.`,
    isOrderUndeclared &&
      "Nodes are in the order of their regions' names. If the first one has a special role, declare the protocol's `positions` to try each region.",
    isFromEarlierRelease &&
      survive &&
      "An earlier release began this search: a lost node's messages still arrive, which can hide lost writes.",
    isFromEarlierRelease &&
      isPlaced &&
      "An earlier release began this search: a role such as the primary is in each cell's first region.",
  ].filter((sentence) => typeof sentence === "string");
}
