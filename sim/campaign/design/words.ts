/**
 * The text of a design search, for both the terminal and the page: the answer, the reason for each cell's rank, the
 * method and the notes. Many functions list their possible sentences as `condition && text`, and keep the strings.
 *
 * - A design is one cell of the sweep, and one row of the ranking. The `objective` is what ranks the rows: a
 *   metric, or a varied `setting` such as the number of workers. Its `sign` is 1 if lower is better, and -1 if
 *   higher is.
 * - A loss is a run without some node or region. `survive` says which kind the design must survive.
 * - An `exclusion` is the run that ruled a design out. A design is "held back" if it is only overloaded.
 * - After the ranking, the winner is hunted with random faults. A "resistant" rival is one that passed such a hunt.
 */
import { figure } from "../../explain/estimates.ts";
import { countOf, formatCount, formatDuration, NOTHING } from "../../explain/index.ts";
import { utilizationText } from "../../explain/utilization.ts";
import { metricInfo } from "../../metrics/index.ts";
import { CAPACITY } from "../../scenario/experiment/capacity.ts";
import { formatCompared } from "../../scenario/outcome/expectations.ts";
import { capacityAnswer, capacityOf } from "../capacity/answer.ts";
import { capacitySentences, rateText, shardSentences } from "../capacity/words.ts";
import type { Outcome } from "../jobs/job.ts";
import { resultName, shownUnitOf } from "../sweep/names.ts";
import { sweepNotes, type NoteText } from "../sweep/notes.ts";
import type { SweptCell } from "../sweep/sweep.ts";
import { RunTally, type RemarkOfRuns } from "../tally/tally.ts";
import type { Estimate, Exclusion } from "./candidate.ts";
import {
  assumptionsOf,
  isHeldBack,
  marginOf,
  recommendedIn,
  reservationOf,
  saferThanBest,
  survives,
  tiedRisks,
} from "./certainty.ts";
import { freshSeeds, lossAt, runCriterion, type Criterion, type DesignSweep } from "./design.ts";
import { huntSentences, huntWarnings, resistantRival } from "./hunt-findings.ts";
import type { RankedCell, RankedLoss, Ranking } from "./ranking.ts";
import { remarkKey, type Remark } from "../../explain/remarks/remark.ts";

/** A criterion's value as text. A setting that is a range keeps the form in which the user wrote it. */
export function estimateText({ metric, setting }: Criterion, estimate: Estimate | undefined): string {
  if (metric === CAPACITY && estimate) return `${estimate.isLowerBound ? "≥" : ""}${rateText(estimate.value)}`;

  const writtenValue = setting?.texts?.[setting.numbers.indexOf(estimate?.value ?? NaN)];
  if (writtenValue !== undefined) return writtenValue;
  return figure(estimate?.value ?? null, setting?.unit ?? shownUnitOf(metric), estimate?.isLowerBound);
}

/** The answer in one sentence, and then its details. */
export function answerOf(plan: DesignSweep, ranking: Ranking): string[] {
  const violators = ranking.rows.filter(({ exclusion }) => exclusion?.kind === "invariant");
  const failure = `The sweep fails, because ${countOf(violators.length, "design")} violated an invariant${violators.length > 1 ? ", such as" : ":"} ${violators[0]?.label}.`;
  const capacity = ranking.best && capacityAnswer(plan, ranking.best);
  const recommended = ranking.best ? [ranking.best] : recommendedIn(ranking);
  return [
    ...(capacity ? shardSentences(capacity) : []),
    `${headline(plan, ranking)}${ranking.isComplete ? reservationOf(plan, ranking, recommended) : ""}.`,
    ...(capacity ? capacitySentences(capacity) : []),
    ...details(plan, ranking),
    ...(violators.length > 0 ? [failure] : []),
    ...assumptionsOf(plan, ranking, recommended),
  ];
}

function headline(plan: DesignSweep, ranking: Ranking): string {
  const { rows, best, tied, isComplete } = ranking;
  const { objective, chooses } = plan.design;
  const count = (standing: string): number => rows.filter((row) => row.standing === standing).length;
  if (!isComplete) return "The search did not finish, so it has no answer yet";
  if (!chooses) return `${formatCount(count("qualified"))} of ${countOf(rows.length, "design")} met the constraints`;
  if (best === undefined && count("unknown") === 0) return "No design meets the constraints";
  if (best === undefined) {
    return `No design qualifies: the result is unknown for ${countOf(count("unknown"), "design")}`;
  }

  const value = `${objective.metric} ${estimateText(objective, best.objective)}`;
  if (rows.length === 1) return `The only design meets the constraints, with ${value}`;
  if (saferThanBest(plan, ranking).length > 0) return `In these runs ${best.label} did best, with ${value}`;
  if (tied.length === 0 && objective.setting) {
    const extreme = objective.sign > 0 ? "lowest" : "highest";
    const met = `met the constraints${rows.some(isHeldBack) ? " and kept up with the load" : ""}`;
    return `The best design is ${best.label}: it has the ${extreme} ${objective.metric} that ${met}`;
  }
  if (tied.length === 0) return `The best design is ${best.label}, with ${value}`;
  return `${formatCount(tied.length + 1)} designs tie for best, with ${value}, among them ${best.label}`;
}

/** The sentences after the headline: safer designs, the worst loss, the hunt and the rivals. */
function details(plan: DesignSweep, ranking: Ranking): string[] {
  const { best, rows, rivalHunts } = ranking;
  const { objective, survive } = plan.design;
  if (best === undefined) return [];
  const claim = survives(plan, best) ? "survives the loss of any" : "met the constraints in the runs that lost a";
  const safer = saferThanBest(plan, ranking).map(({ row, why }, index) => {
    const value = objective.setting ? "" : `, with ${estimateText(objective, row.objective)}`;
    return index === 0
      ? `Prefer ${row.label}${value}: it is the best design ${why}.`
      : `The best design ${why} is ${row.label}${value}.`;
  });

  // "It" is clear only if the previous sentence is about the winner. With a capacity, that is about the bottleneck.
  let subject = `The design ${best.label}`;
  if (best.runs[0]?.capacity) subject = "The design";
  else if (safer.length === 0 && rivalHunts.length === 0) subject = "It";

  const heldBack = rows.findLast(isHeldBack);
  const resistant = resistantRival(plan, ranking);
  const brokenRivals = rivalHunts
    .filter(({ cell }) => cell !== resistant?.cell)
    .map(({ cell }) => plan.cells[cell]!.label!);
  const needsHunt = ranking.hunt.length === 0 && best.runs[0]?.checked?.includes("writes.lost");
  return [
    ...safer,
    brokenRivals.length > 0 &&
      `Random faults also broke a constraint of ${brokenRivals.slice(0, 3).join("; ")}${brokenRivals.length > 3 ? "; and more" : ""}.`,
    survive && `${subject} ${claim} ${survive}; the worst case is ${worstText(plan, best)}.`,
    objective.setting && marginOf(best),
    heldBack && `With ${heldBack.label} the constraints held too, but it is ${overloadText(heldBack)}.`,
    ...huntSentences(plan, ranking),
    needsHunt && "A few seeds can miss a lost write, so hunt this design before you rely on `writes.lost`.",
    ...(safer.length === 0 ? rivalsOf(plan, ranking, best) : []),
    ...tiedRisks(plan, ranking),
    unknownText(plan, ranking),
  ].filter((sentence) => typeof sentence === "string");
}

/** Sentences on the designs that tie with the winner, on the worst value among them, and on the next best design. */
function rivalsOf({ design: { objective, tolerance } }: DesignSweep, { rows }: Ranking, best: RankedCell): string[] {
  const [farthest] = rows
    .filter((row) => row.standing === "tied" && Math.abs(row.objective!.value / best.objective!.value - 1) > tolerance)
    .sort((a, b) => objective.sign * (b.objective!.value - a.objective!.value));
  const next = rows.find(({ standing }) => standing === "behind");
  const tied = rows.filter(({ standing }) => standing === "tied").map(({ label }) => label);
  return [
    tied.length > 0 && tied.length <= 3 && `Also tied: ${tied.join("; ")}.`,
    farthest && `The tie extends to ${estimateText(objective, farthest.objective)}; more seeds may break it.`,
    next &&
      `The next best is ${next.label}${objective.setting ? "" : `, with ${estimateText(objective, next.objective)}`}.`,
  ].filter((sentence) => typeof sentence === "string");
}

/** The designs with an unknown result that could beat the winner. */
const unknownContenders = ({ design: { objective } }: DesignSweep, { best, rows }: Ranking): RankedCell[] =>
  rows.filter((row) => {
    if (row.standing !== "unknown" || isHeldBack(row)) return false;
    if (!row.objective || !row.exclusion) return true;
    return objective.sign * (row.objective.value - best!.objective!.value) < 0;
  });

function unknownText(plan: DesignSweep, ranking: Ranking): string | undefined {
  const contenders = unknownContenders(plan, ranking);
  const [first] = contenders;
  const which = contenders.length > 1 ? ", such as" : ":";
  return (
    first && `${countOf(contenders.length, "design")} with an unknown result might be better${which} ${first.label}.`
  );
}

/** A design's figure after its worst loss, such as "12 ms without eu". */
export function worstText({ design }: DesignSweep, { losses: [worst], hasAllLosses, exclusion }: RankedCell): string {
  if (worst === undefined || !hasAllLosses) return exclusion ? NOTHING : "not run";
  const name = design.objective.setting ? `${design.against.metric} ` : "";
  return `${name}${worst.objective ? estimateText(runCriterion(design), worst.objective) : "unmeasured"} without ${worst.name}`;
}

/** Why a cell has its rank. */
export function reasonOf(plan: DesignSweep, ranking: Ranking, row: RankedCell): string {
  const capacityFound = row.exclusion ? row.exclusion.outcome.capacity : capacityOf(row.runs);
  const rate = capacityFound && row.exclusion ? `at ${rateText(capacityFound.rate)}, ` : "";
  const bottleneck = capacityFound?.bottleneck ? `; ${utilizationText(capacityFound.bottleneck)}` : "";
  return `${rate}${standingText(plan, ranking, row)}${bottleneck}`;
}

function standingText(plan: DesignSweep, { best, tied, isComplete }: Ranking, row: RankedCell): string {
  const { objective } = plan.design;
  if (row.exclusion !== undefined) {
    const { index, seed } = row.exclusion.outcome;
    const loss = lossAt(plan, index);
    const when = loss?.isolatedNs
      ? `if ${loss.name} is partitioned for ${formatDuration(loss.isolatedNs)} before it fails, `
      : `without ${loss?.name}, `;
    return `${loss ? when : ""}${exclusionText(objective, row.exclusion)} (seed ${seed})`;
  }

  if (row.runs.length === 0) return "not run";
  if (best === undefined) return isComplete ? "meets the constraints" : "not finished";
  if (isHeldBack(row)) return overloadText(row);
  if (row.standing === "unknown") return `${objective.metric} is only a lower bound`;
  if (row.standing !== "behind") return tied.length === 0 ? "best" : "tied for best";

  const gap = row.objective!.value - best.objective!.value;
  if (objective.setting?.texts) return gap > 0 ? "higher" : "lower";
  return `${estimateText(objective, { value: Math.abs(gap), isLowerBound: false })} ${gap > 0 ? "higher" : "lower"}`;
}

const overloadText = ({ backlog }: RankedCell): string => `overloaded: its backlog of ${backlog} grows`;

/** A sentence without its full stop. */
const clause = (sentence = ""): string => sentence.replace(/\.$/, "");

function exclusionText({ metric }: Criterion, { kind, outcome }: Exclusion): string {
  switch (kind) {
    case "invariant":
      return `violates the invariant "${outcome.failures[0]?.name}"`;
    case "constraint":
      return missesOf(outcome).join("; ") || clause(outcome.failures[0]?.message);
    case "unavailable":
      return `availability falls to ${figure(outcome.metrics["availability"] ?? 0, "ratio")}`;
    case "unknown":
      return `${outcome.kind === "unknown" ? "unknown" : "aborted"}: ${clause(outcome.message)}`;
    case "unfaulted":
      return "unknown: no fault affected any node";
    case "unmeasured":
      return [`${metric} has no value`, clause(metricInfo(metric)?.ifUnmeasured)].filter(Boolean).join(". ");
    case "lowerBound":
      return `${metric} is only a lower bound: ${outcome.qualifiers?.lowerBounds?.[metric]}`;
  }
}

/** A clause for each constraint that the run failed. */
function missesOf({ qualifiers: { unmet = [], lowerBounds = {} } = {}, metrics, failures }: Outcome): string[] {
  return unmet
    .filter(({ verdict }) => verdict === "fail")
    .map(({ name, limit }) => {
      const value = metrics[resultName(name)];
      const missedDeadline =
        ["converged", "progress"].includes(name) && failures.find((failure) => failure.name === name);
      if (missedDeadline) return `fails ${name}: ${clause(missedDeadline.message)}`;
      if (limit === undefined || value == null) return `fails ${name}`;
      return `${name} is ${name in lowerBounds ? "≥" : ""}${formatCompared(name, value, limit.value)}, not ${limit.text}`;
    });
}

/** How the table was made, and what it leaves out. */
export function methodOf(plan: DesignSweep, { best, rows }: Ranking): string[] {
  const { impossible, tolerance, survive, failoverNs, objective } = plan.design;
  const [first] = impossible;
  return [
    objective.pooled ? "Percentiles are pooled over seeds." : "Figures are means over seeds.",
    "The constraints must hold in every run.",
    best?.isConfirmed &&
      `The leaders were confirmed on ${freshSeeds(plan)} fresh seeds, and their figures use only those; rows with fewer seeds are rough.`,
    best?.isConfirmed &&
      !objective.setting &&
      `A difference within ${figure(tolerance, "ratio")}, or too small for those seeds to show, is a tie.`,
    rows.some(({ exclusion }) => exclusion?.kind === "invariant") &&
      "If the violations are acceptable, set `expect.invariants: off` to rank those designs too.",
    survive && `After the loss of a ${survive}, the first ${formatDuration(failoverNs)} are not measured.`,
    survive &&
      rows.some(({ exclusion }) => exclusion !== undefined) &&
      "If a design only recovers later than that, raise `experiment.failover`.",
    first &&
      `Skipped ${countOf(impossible.length, "impossible cell")}, such as ${first.cell}: ${clause(first.reason)}.`,
  ].filter((sentence) => typeof sentence === "string");
}

export function factsOf({ cells, firstSeed }: DesignSweep): string {
  return `${countOf(cells.length, "design")}, starting at seed ${firstSeed}`;
}

/** The notes on the recommended cells, or on all cells if there is no winner. */
export function designNotes(
  plan: DesignSweep,
  ranking: Ranking,
  cells: readonly SweptCell[],
  most?: number,
): NoteText[] {
  const { best, rows } = ranking;
  const constrained = new Set(rows.flatMap(({ runs }) => runs[0]?.checked ?? []));
  const notesPlan = { ...plan, optional: plan.optional?.filter((metric) => !constrained.has(metric)) ?? [] };
  const shown = best ? recommendedIn(ranking).map(({ cell }) => cells[cell]!) : cells;
  const hunted = huntWarnings(plan, ranking);
  const overload = best?.backlog && `The best design's backlog of ${best.backlog} grows. Check it with a longer run.`;
  return [
    ...[overload || [], hunted].flat().map((text) => ({ text, isRoutine: false })),
    ...sweepNotes(notesPlan, shown, most),
    ...hiddenRemarks(best ? [best] : recommendedIn(ranking), cells),
    ...(recommendedIn(ranking).length === 0 ? lossLimits(rows) : []),
  ];
}

/**
 * If no design is recommended, the reason may be a known limit of the protocol's model, such as a client that stays
 * with a dead master. This lists such remarks from each design's worst loss.
 */
function lossLimits(rows: readonly RankedCell[]): NoteText[] {
  const notes = new Map<string, string>();
  for (const { name, runs } of rows.flatMap(({ losses }) => losses.slice(0, 1))) {
    for (const { kind, text } of new RunTally(runs).remarks) {
      if (kind === "model.limit" && !notes.has(text)) notes.set(text, `Without ${name}: ${text}.`);
    }
  }
  return [...notes.values()].map((text) => ({ text, isRoutine: false }));
}

/**
 * The remarks that the ranking would otherwise hide: those of the runs with a loss, and those about harm that no
 * constraint covers. Each appears once.
 */
function hiddenRemarks(rows: readonly RankedCell[], cells: readonly SweptCell[]): NoteText[] {
  const seenRemarks = new Set<string>();
  // Also records the remark, so it is true only once for each.
  const isNew = (remark: Remark): boolean => {
    const key = remarkKey(remark);
    if (seenRemarks.has(key)) return false;
    seenRemarks.add(key);
    return true;
  };
  const noteOf = (prefix: string, { text, seed, severity }: RemarkOfRuns): NoteText => ({
    text: `${prefix}: ${text} (seed ${seed}).`,
    isRoutine: severity === "note",
  });

  return rows.flatMap(({ cell, label, losses, isolatedLosses }) => {
    const { tally, notes } = cells[cell]!.samples;
    const where = cells.length > 1 ? ` in \`${label}\`` : "";
    const unshown = tally.remarks
      .filter((remark) => isNew(remark) && !notes.has(remarkKey(remark)) && remark.subject !== "faults")
      .map((remark) => noteOf(`No constraint covers this${where}`, remark));
    const notesOf = (shown: readonly RankedLoss[], isWanted: (remark: Remark) => boolean): NoteText[] =>
      shown.flatMap(({ name, runs }) =>
        new RunTally(runs).remarks
          .filter((remark) => isWanted(remark) && isNew(remark))
          .map((remark) => noteOf(`Without ${name}${where}`, remark)),
      );
    const lostWrites = notesOf(isolatedLosses, ({ kind }) => kind === "harm.lostWrites");
    return [...unshown, ...notesOf(losses, () => true), ...lostWrites];
  });
}
