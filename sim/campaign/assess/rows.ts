/**
 * Summarizes the runs of one failure mode as a row of the assessment. Each run has an `Effect`: its outages, lost
 * writes and stale reads. The row has the range of each figure over the seeds, and the seed of the worst run.
 * `healthy` always means the effects of the runs without a fault. Times are nanoseconds.
 *
 * An outage is total ("whole") if no operation succeeds, and partial if only a share of them fail. Its `recovery`
 * says how it ends: "itself" while the fault is still active, "repair" only when the fault ends, or "never".
 */
import { worst, type VerdictKind } from "../../check/verdict.ts";
import { MIN_OUTAGE_NS, MIN_PARTIAL_NS } from "../../metrics/outages/outage.ts";
import { formatDuration } from "../../text/units.ts";
import type { Outcome } from "../jobs/job.ts";
import type { Effect, Interruption, Recovery } from "./effect.ts";
import type { Mode, ModeKind } from "./modes.ts";
import type { PlannedRow } from "./plan.ts";

/** The least and the most over the seeds. */
export type Range = readonly [least: number, most: number];

export interface AssessedOutage {
  /** The longest time without a success. It is 0 if that is no longer than without a fault. */
  readonly wholeNs: Range;
  /** The worst of any run. */
  readonly recovery: Recovery;
  readonly partial?: { readonly lengthNs: Range; readonly share: Range; readonly recovery: Recovery };
  /** The repair ended it, but came before the client's timeout, which might have ended it too. */
  readonly isLowerBound?: true;
}

export interface AssessedLoss {
  readonly count: Range;
  /** For how long writes were being lost. Absent if they cannot be identified. */
  readonly spanNs?: Range;
  readonly isFromStart: boolean;
  readonly isUntilRepair: boolean;
  /** Set if the loss reaches back to the last save: how old that can be. */
  readonly sinceSaveNs?: number;
  /** No run lost a write, and the protocol guarantees that. */
  readonly isGuaranteed: boolean;
}

export interface AssessedRow {
  readonly name: string;
  readonly title: string;
  readonly kind: ModeKind;
  /** Whether its verdict counts towards the verdict of the whole assessment. */
  readonly isGuarded: boolean;
  readonly verdict: VerdictKind;
  /** The number of runs that have figures. `problem` says why a run has none, or is undecided. */
  readonly runs: number;
  readonly problem?: string;
  /** The mechanism that the model lacks. The figures are then the model's, and say nothing of the real system. */
  readonly notModelled?: string;
  readonly needsOperator?: string;
  /** The longest that a record waited for its consumer. It is 0 if that is about as long as without a fault. */
  readonly consumers?: AssessedOutage;
  /** Null if the workload has no such operations, or losses cannot be counted. */
  readonly writes: AssessedOutage | null;
  readonly reads: AssessedOutage | null;
  readonly lost: AssessedLoss | null;
  /** Acknowledged writes that lost a conflict. */
  readonly discarded: Range;
  readonly stale: { readonly ageNs: Range; readonly isGuaranteed: boolean };
  /** The most nodes that were no longer replicas at the end of a run. */
  readonly notRejoined: number;
  readonly recovery: Recovery;
  readonly failures: readonly { readonly name: string; readonly message: string; readonly seed: number }[];
  /** The seed of the worst run, and the scenario that repeats it. */
  readonly seed: number;
  readonly scenario: string;
  readonly file?: string;
}

/** How an outage ends, from best to worst. */
export const RECOVERIES: readonly Recovery[] = ["itself", "repair", "never"];

const rangeOf = (values: readonly number[]): Range =>
  values.length === 0 ? [0, 0] : [Math.min(...values), Math.max(...values)];

const worstRecovery = (recoveries: readonly (Recovery | undefined)[]): Recovery =>
  RECOVERIES.findLast((recovery) => recoveries.includes(recovery)) ?? "itself";

/**
 * After a short fault, changes the recovery "repair" to "itself". Such a fault ends before a failover can happen, so
 * only a long one shows that the system cannot recover without the repair.
 */
function underMode(effect: Effect, { isLong }: Mode): Effect {
  if (isLong) return effect;
  const adjustRecovery = (recovery: Recovery): Recovery => (recovery === "repair" ? "itself" : recovery);
  const adjust = (outage: Interruption | null): Interruption | null =>
    outage && {
      ...outage,
      recovery: adjustRecovery(outage.recovery),
      ...(outage.partial && { partial: { ...outage.partial, recovery: adjustRecovery(outage.partial.recovery) } }),
    };
  const lost = effect.lost && { ...effect.lost, isUntilRepair: false };
  return { ...effect, writes: adjust(effect.writes), reads: adjust(effect.reads), lost };
}

/** Null if no run has operations of this kind. */
function outageOf(kind: "writes" | "reads", effects: readonly Effect[], healthy: readonly Effect[]) {
  const outages = effects.flatMap((effect) => effect[kind] ?? []);
  if (outages.length === 0) return null;
  // A gap between successes counts as an outage only if it is well above the median of the runs without a fault.
  const thresholdNs = Math.max(MIN_OUTAGE_NS, ...healthy.map((effect) => 4 * (effect[kind]?.medianNs ?? 0)));

  const partials = outages.flatMap(({ partial }) => partial ?? []);
  const recovery = worstRecovery(partials.map((outage) => outage.recovery));
  const partial = {
    lengthNs: rangeOf(outages.map((outage) => outage.partial?.lengthNs ?? 0)),
    share: rangeOf(partials.filter((outage) => outage.recovery === recovery).map(({ share }) => share)),
    recovery,
  };

  return {
    wholeNs: rangeOf(outages.map(({ wholeNs }) => (wholeNs > thresholdNs ? wholeNs : 0))),
    recovery: worstRecovery(outages.map((outage) => outage.recovery)),
    ...(partials.length > 0 && { partial }),
  } satisfies AssessedOutage;
}

function lossOf(effects: readonly Effect[], isGuaranteed: boolean, sinceSaveNs?: number): AssessedLoss | null {
  const losses = effects.flatMap(({ lost }) => lost ?? []);
  const count = rangeOf(losses.map((loss) => loss.count));
  if (losses.length === 0) return null;
  // To report that nothing was lost, we need a count from every run.
  if (losses.length < effects.length && count[1] === 0) return null;

  const isIdentified = losses.every((loss) => loss.count === 0 || loss.spanNs !== null);
  const reachesLastSave =
    sinceSaveNs !== undefined && losses.some(({ beforeFaultNs = 0 }) => beforeFaultNs > MIN_PARTIAL_NS);
  return {
    count,
    ...(isIdentified && { spanNs: rangeOf(losses.map(({ spanNs }) => spanNs ?? 0)) }),
    isFromStart: losses.some((loss) => loss.isFromStart),
    isUntilRepair: losses.some((loss) => loss.isUntilRepair),
    ...(reachesLastSave && { sinceSaveNs }),
    isGuaranteed: isGuaranteed && count[1] === 0,
  };
}

/** The consumers' lag as an outage. Undefined if no run has consumers. */
function consumersOf(
  effects: readonly Effect[],
  healthy: readonly Effect[],
  { mode, consumerTimeoutNs = 0 }: PlannedRow,
): AssessedOutage | undefined {
  const thresholdNs = Math.max(MIN_PARTIAL_NS, ...healthy.map(({ consumers }) => 2 * (consumers?.lagNs ?? 0)));
  const delays = effects.flatMap(({ consumers }) => consumers ?? []);
  if (delays.length === 0) return undefined;

  const wholeNs = rangeOf(delays.map(({ lagNs }) => (lagNs > thresholdNs ? lagNs : 0)));
  const lastsUntilRepair = mode.isLong && delays.some(({ isUntilRepair }) => isUntilRepair);
  if (!lastsUntilRepair) return { wholeNs, recovery: "itself" };
  return { wholeNs, recovery: "repair", ...(consumerTimeoutNs > mode.lengthNs && { isLowerBound: true }) };
}

/**
 * The outage limits of `expect` that a run violates by this stricter reading: an outage that lasts as long as the fault
 * exceeds any limit, and a partial outage counts like a total one.
 */
function brokenLimits(effect: Effect): { name: string; message: string }[] {
  return effect.limits.flatMap(({ name, scope, limitNs, text }) => {
    // A limit's `scope` restricts it to writes or to reads. Any other limit applies to both.
    const kinds = (["writes", "reads"] as const).filter((kind) => scope !== (kind === "reads" ? "writes" : "reads"));
    const [reason] = kinds.flatMap((kind) => {
      const { recovery = "itself", partial } = effect[kind] ?? {};
      if (recovery !== "itself") return `No ${kind} succeed while the fault lasts, however long that is`;
      if (partial === undefined) return [];

      const endsByItself = partial.recovery === "itself";
      if (endsByItself && partial.lengthNs <= limitNs) return [];
      const length = endsByItself ? `for ${formatDuration(partial.lengthNs)}` : "while the fault lasts";
      return `${Math.round(100 * partial.share)}% of the ${kind} are not served ${length}`;
    });
    return reason === undefined ? [] : { name, message: `${reason}, but expected ${text}.` };
  });
}

/** A sort key, compared element by element: whether the run failed, its lost writes, and its outages. */
function severityOf(failures: number, effect: Effect | undefined): number[] {
  const outages = [effect?.writes, effect?.reads].flatMap((outage) => outage ?? []);
  const recoveries = outages.flatMap(({ recovery, partial }) => [recovery, partial?.recovery]);
  const lengthNs = outages.reduce((sum, { wholeNs, partial }) => sum + wholeNs + (partial?.lengthNs ?? 0), 0);
  return [Math.sign(failures), effect?.lost?.count ?? 0, RECOVERIES.indexOf(worstRecovery(recoveries)), lengthNs];
}

/** Why a run has no figures, if it has none. */
function problemOf(outcome: Outcome | undefined): string | undefined {
  if (outcome === undefined) return "it was not run";
  if (outcome.effect === undefined) return outcome.message ?? "it did not finish";
  return outcome.effect.hasFired ? undefined : "its fault affected no node";
}

export interface RowContext {
  /** The effects of the runs without a fault. */
  readonly healthy: readonly Effect[];
  readonly isGuarded: boolean;
  /** Whether the user wrote an `expect`. Only then does an undecided check make the row's verdict unknown. */
  readonly hasOwnExpect: boolean;
  scenarioOf(nth: number): string;
}

/**
 * Summarizes the runs of one failure mode as its row. `outcomes` has an item for each of the planned runs (`cells`),
 * which is undefined if that run was not made.
 */
export function rowOf(
  planned: PlannedRow,
  outcomes: readonly (Outcome | undefined)[],
  context: RowContext,
): AssessedRow {
  const { mode, cells, guarantees } = planned;
  const { healthy, isGuarded, hasOwnExpect } = context;
  const runs = outcomes.map((outcome, nth) => {
    // A run whose fault affected no node has no figures.
    const effect = outcome?.effect?.hasFired ? underMode(outcome.effect, mode) : undefined;
    const violations = [...(outcome?.failures ?? []), ...(effect ? brokenLimits(effect) : [])];
    const failures = violations.map(({ name, message }) => ({ name, message, seed: cells[nth]!.seed! }));
    return { nth, effect, failures, harm: severityOf(failures.length, effect) };
  });

  const effects = runs.flatMap(({ effect }) => effect ?? []);
  // Worst first: the first element of `harm` that differs decides.
  const ranked = runs.toSorted((a, b) => b.harm.map((value, at) => value - a.harm[at]!).find(Boolean) ?? 0);
  const failures = ranked.flatMap((run) => run.failures);
  const undecided = outcomes.find((outcome) => hasOwnExpect && outcome?.kind === "unknown")?.message;
  const problem = outcomes.map(problemOf).find(Boolean) ?? undecided;

  const verdictWithoutFailures = problem === undefined ? "pass" : "unknown";

  const writes = outageOf("writes", effects, healthy);
  const reads = outageOf("reads", effects, healthy);
  const consumers = consumersOf(effects, healthy, planned);
  const definiteOutages = [writes, reads, consumers?.isLowerBound ? undefined : consumers];
  const ageNs = rangeOf(effects.map(({ staleNs }) => staleNs));

  return {
    name: mode.name,
    title: mode.title,
    kind: mode.kind,
    isGuarded,
    verdict: failures.length > 0 ? "fail" : verdictWithoutFailures,
    runs: effects.length,
    ...(problem !== undefined && { problem }),
    ...planned.remarks,
    ...(consumers && { consumers }),
    writes,
    reads,
    lost: lossOf(effects, guarantees.noLoss, mode.kind === "lost-disk" ? undefined : planned.saveIntervalNs),
    discarded: rangeOf(effects.map(({ discarded }) => discarded)),
    stale: { ageNs, isGuaranteed: guarantees.noStaleReads && ageNs[1] === 0 },
    notRejoined: Math.max(0, ...effects.map(({ replicas }) => (healthy[0]?.replicas ?? 0) - replicas)),
    recovery: worstRecovery(definiteOutages.flatMap((outage) => [outage?.recovery, outage?.partial?.recovery])),
    failures: failures.filter((failure, index) => failures.findIndex(({ name }) => name === failure.name) === index),
    seed: cells[ranked[0]!.nth]!.seed!,
    scenario: context.scenarioOf(ranked[0]!.nth),
  };
}

export const verdictOfRows = (rows: readonly AssessedRow[]): VerdictKind =>
  worst(rows.filter(({ isGuarded }) => isGuarded).map(({ verdict }) => verdict));
