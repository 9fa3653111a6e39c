/**
 * A candidate is one design (a cell of the sweep) during a search: its runs so far, and why it cannot win, if it
 * cannot. That reason is its *exclusion*. Its runs are grouped by variant. Variant 0 is the *healthy* run, with all
 * nodes, and variant N is the run with the Nth *loss*, such as that of a node or a region. A `Criterion` ranks designs,
 * by a measured metric or by one of their settings.
 */
import { getOrAdd } from "../../data/maps.ts";
import { sumBy } from "../../data/sum.ts";
import type { Outcome } from "../jobs/job.ts";
import { pooledPercentile } from "../statistics/pooled.ts";
import type { Criterion, DesignPlan, Loss } from "./design.ts";

/**
 * After a loss, a design must keep this share of its healthy availability. Otherwise a cluster that has stopped serving
 * would pass, because it violates no safety check.
 */
export const SURVIVING_SHARE = 0.9;

export interface Exclusion {
  /**
   * `invariant`, `constraint`: that check failed. `unavailable`: a loss cost too much availability. `unknown`: the
   * run had no verdict. `unfaulted`: its faults hit nothing. `unmeasured`: the objective has no value.
   * `lowerBound`: the objective is to be minimized, and only a lower bound is known.
   */
  readonly kind: "invariant" | "constraint" | "unavailable" | "unknown" | "unfaulted" | "unmeasured" | "lowerBound";
  readonly outcome: Outcome;
}

/** Whether the design is known to fail, as opposed to having an unknown result. */
export const isDefinite = ({ kind }: Exclusion): boolean => ["invariant", "constraint", "unavailable"].includes(kind);

/**
 * `qualifiers.unmet` lists the checks that did not pass. An aborted run lacks it, and only an invariant can fail one.
 */
export const violatesInvariant = ({ kind, qualifiers }: Outcome): boolean =>
  kind === "fail" &&
  (qualifiers?.unmet?.some(({ name, verdict }) => name === "invariants" && verdict === "fail") ?? true);

export interface Estimate {
  readonly value: number;
  readonly isLowerBound: boolean;
}

/** The criterion's value in each run that has one: the cell's setting, or a measured metric. */
export const valuesOf = ({ key, setting }: Criterion, runs: readonly Outcome[]): number[] =>
  runs.flatMap(({ index, metrics }) => {
    // `numbers` has one value for each cell, and a run's index modulo the number of cells is its cell.
    const value = setting ? setting.numbers[index % setting.numbers.length] : metrics[key];
    return value ?? [];
  });

const hasLowerBound = ({ metric }: Criterion, { qualifiers }: Outcome): boolean =>
  qualifiers?.lowerBounds?.[metric] !== undefined;

/** The mean over the runs, or with `pooled` a percentile of all their operations. Undefined if no run has a value. */
export function estimateOf(criterion: Criterion, runs: readonly Outcome[]): Estimate | undefined {
  const { sample: sampleName = "", perMille = 0 } = criterion.pooled ?? {};
  const operations = runs.flatMap(({ samples }) => samples?.[sampleName] ?? []);
  const pooled = pooledPercentile(operations, perMille);
  if (pooled !== undefined) return { value: pooled.value, isLowerBound: pooled.isLowerBound };

  const values = valuesOf(criterion, runs);
  if (values.length === 0) return undefined;
  // The mean is computed from differences, so that equal values give exactly that value, without a rounding error.
  const value = values[0]! + sumBy(values, (sample) => sample - values[0]!) / values.length;
  return { value, isLowerBound: runs.some((run) => hasLowerBound(criterion, run)) };
}

/** Lower is better, and a missing value is worst. */
export const scoreOf = ({ sign }: Criterion, estimate: Estimate | undefined): number =>
  estimate === undefined ? Number.MAX_VALUE : sign * estimate.value;

/**
 * The name of a backlog that grows in at least three quarters of the runs. One run is enough to show fast growth. A
 * slow rise can be random, so it counts only with three runs or more.
 */
export function backlogIn(runs: readonly Outcome[]): string | undefined {
  const names = runs.flatMap(({ load }) => load?.growing ?? (runs.length >= 3 ? load?.rising : undefined) ?? []);
  return names.length >= 0.75 * runs.length ? names[0] : undefined;
}

/**
 * A sort key: 1 for a design with a growing backlog, and otherwise 0. Such a design ranks last, because a longer run
 * would change its figures. The key is always 0 in a search for the highest throughput, which overloads on purpose, and
 * in a search that an earlier release began, which must keep its winner.
 */
export function overloadRank({ revision, objective }: DesignPlan, backlog: string | undefined): number {
  // `sign` is -1 if higher is better. Only a search of an earlier release has no `revision`.
  const maximizesAmount = objective.sign < 0 && !objective.setting && !objective.isShare;
  return Number(backlog !== undefined && revision !== undefined && !maximizesAmount);
}

const isUnsafe = (outcome: Outcome): boolean =>
  violatesInvariant(outcome) ||
  !!outcome.qualifiers?.unmet?.some(({ name, verdict }) => name === "writes.lost" && verdict === "fail");

export class Candidate {
  readonly cell: number;
  /** By variant, in the order of the seeds. */
  readonly runs: Outcome[][];
  exclusion: Exclusion | undefined;
  readonly #design: DesignPlan;
  readonly #losses: readonly Loss[];
  readonly #estimates = new Map<Criterion, Estimate | undefined>();

  constructor(cell: number, losses: readonly Loss[], design: DesignPlan) {
    this.cell = cell;
    this.runs = Array.from({ length: 1 + losses.length }, () => []);
    this.#losses = losses;
    this.#design = design;
  }

  get healthy(): readonly Outcome[] {
    return this.runs[0]!;
  }

  /** Over all its healthy runs. */
  estimate(criterion: Criterion): Estimate | undefined {
    return getOrAdd(this.#estimates, criterion, () => estimateOf(criterion, this.healthy));
  }

  /**
   * Records a run, and any exclusion that it causes. The first exclusion is kept unless a later one is more severe.
   * `isExtra` marks a seed that the other candidates did not run, which counts only if the run fails.
   */
  add(variant: number, outcome: Outcome, isExtra = false): void {
    this.runs[variant]!.push(outcome);
    this.#estimates.clear();

    const kind = this.#reasonIn(variant, outcome);
    if (kind === undefined || (isExtra && outcome.kind !== "fail")) return;

    const severity = (exclusion: Exclusion): number =>
      Number(isDefinite(exclusion)) + Number(exclusion.kind === "invariant");
    if (!this.exclusion || severity({ kind, outcome }) > severity(this.exclusion)) this.exclusion = { kind, outcome };
  }

  /** Why this run excludes the design, if it does. */
  #reasonIn(variant: number, outcome: Outcome): Exclusion["kind"] | undefined {
    const { objective, chooses } = this.#design;
    // A loss that begins with a partition is checked only for safety.
    if (this.#losses[variant - 1]?.isolatedNs && !isUnsafe(outcome)) return undefined;
    if (outcome.kind === "fail") return violatesInvariant(outcome) ? "invariant" : "constraint";
    if (variant > 0 && this.#isUnavailable(outcome)) return "unavailable";
    if (outcome.kind !== "pass") return "unknown";

    // The rest concerns the objective, which only the healthy runs of a search for a winner decide.
    if (variant > 0 || !chooses) return undefined;
    if (this.#missesItsFaults(outcome)) return "unfaulted";
    if (objective.setting) return undefined;
    if (outcome.metrics[objective.key] == null) return "unmeasured";
    return objective.sign > 0 && hasLowerBound(objective, outcome) ? "lowerBound" : undefined;
  }

  /** Whether the faults had no effect in most of its runs, for example because it had no leader to crash. */
  #missesItsFaults(latest: Outcome): boolean {
    const isMiss = ({ remarks = [] }: Outcome): boolean => remarks.some(({ kind }) => kind === "fault.allMissed");
    const { length } = this.healthy;
    if (this.#design.revision === undefined || length < 3 || !isMiss(latest)) return false;
    return 2 * this.healthy.filter(isMiss).length > length;
  }

  /** Whether a loss cost too much availability. A constraint on `availability` replaces this rule. */
  #isUnavailable({ metrics, checked = [], qualifiers }: Outcome): boolean {
    if (qualifiers === undefined || checked.includes("availability")) return false;
    return (metrics["availability"] ?? 0) < SURVIVING_SHARE * (this.healthy[0]?.metrics["availability"] ?? 0);
  }
}
