/**
 * Where `converged` applies as a guarantee, and whether it was violated before the end of the run.
 *
 * Replicas that differ for a whole deadline, without a write and in a period to which the guarantee applies, have
 * violated it. That stands even if a later restart repairs them, or a later fault leaves no quiet time at the end.
 */
import { faultChangeOf } from "../../record/faults.ts";
import type { FindDifference } from "../../check/difference.ts";
import type { Verdict } from "../../check/verdict.ts";
import { formatInstant, formatTime } from "../../explain/index.ts";
import type { Run } from "../../run/run.ts";
import type { LivenessVerdict } from "../../scenario/outcome/expectations.ts";
import type { TraceEvent, TraceSink } from "../../trace/event.ts";
import type { ConvergenceCheck } from "../checks/rules/convergence.ts";
import type { LastWrite } from "../checks/rules/last-write.ts";
import { undeclaredNewcomers } from "../cluster/liveness/members.ts";
import { observeLiveness } from "../cluster/liveness/observer.ts";
import type { Period, Periods } from "../cluster/liveness/periods.ts";
import { lingersUntilNs } from "../cluster/liveness/lingering.ts";

export class ConvergenceGuarantee implements TraceSink {
  readonly takesRoutine = false;
  readonly takesAnnotations = false;
  readonly withinNs: number;
  readonly #run: Run;
  readonly #convergence: ConvergenceCheck;
  readonly #lastWrite: LastWrite;
  #earlierViolation: Verdict | undefined;

  constructor(run: Run, withinNs: number, convergence: ConvergenceCheck, lastWrite: LastWrite) {
    this.withinNs = withinNs;
    this.#run = run;
    this.#convergence = convergence;
    this.#lastWrite = lastWrite;
  }

  /** A fault's event precedes its effects, so the replicas and the period are still those from before it. */
  event(event: TraceEvent): void {
    if (faultChangeOf(event) === undefined) return;
    const period = this.#periods?.current;
    if (period?.isBinding === true) this.#earlierViolation ??= this.#missedDeadline(period, "the next fault");
  }

  /** Whether the run ends with a whole deadline without operations or faults, and every replica is covered. */
  get hasQuietEnd(): boolean {
    const { settledNs, endNs, lasting } = this.#run.ending;
    const sinceNs = this.#periods?.current?.sinceNs ?? 0;
    const hasTime = Math.max(settledNs, sinceNs) + this.withinNs <= endNs;
    return hasTime && lasting.length === 0 && this.outsiders.length === 0;
  }

  /** A missed deadline before a fault, or else at the end of the run. `findDifference` describes the latter. */
  violation(findDifference?: FindDifference): LivenessVerdict | undefined {
    const period = this.#periods?.current;
    const appliesAtEnd = period?.applicability.type === "applies";
    const atEnd = appliesAtEnd ? this.#missedDeadline(period, "the end", findDifference) : undefined;
    const verdict = atEnd ?? this.#earlierViolation;
    return verdict && { verdict, applicability: { type: "applies" } };
  }

  /** The nodes that the guarantee covers, if that is not every node that is up. */
  get comparedNodes(): ReadonlySet<number> | undefined {
    return this.outsiders.length > 0 ? this.#periods?.current?.core : undefined;
  }

  /** The nodes that are up and outside the core, such as "n3 (paused)". */
  get outsiders(): string[] {
    const period = this.#periods?.current;
    if (period === undefined || period.applicability.type === "excused") return [];

    const { world, faults } = this.#run;
    const outside = world.nodes.filter(({ index, isUp }) => isUp && !period.core.has(index));
    return outside.flatMap(({ id, index, isPaused }) => {
      if (isPaused) return `${id} (paused)`;
      if (period.members.includes(index)) return `${id} (unreachable or degraded)`;
      // A protocol with `quorums` also replicates to nodes that do not vote.
      const isReplica = world.protocol.quorums !== undefined && !undeclaredNewcomers(world).includes(id);
      return isReplica && faults.lasting.length === 0 ? [] : `${id} (no member)`;
    });
  }

  get #periods(): Periods | undefined {
    return this.#run.observer(observeLiveness)?.periodsOf("converged");
  }

  /** The failure, if the replicas' latest divergence has outlasted the deadline within this period. */
  #missedDeadline(period: Period, endName: string, findDifference?: FindDifference): Verdict | undefined {
    const { world } = this.#run;
    const { sinceNs } = period;
    const quietNs = Math.max(sinceNs, this.#lastWrite.endedNs(world.now), lingersUntilNs(world, sinceNs));
    if (quietNs + this.withinNs > world.now || this.#lastWrite.pending > 0) return undefined;
    // The run's own comparison includes every node that is up, and ends when a client starts to drain the queue.
    const { final } = world.config.workload;
    if (this.outsiders.length > 0 || (final?.drains === true && final.at <= world.now)) return undefined;

    // Light loss can make replicas differ again without a write, as after a false suspicion. That gets a new deadline.
    const fromNs = Math.max(quietNs, this.#convergence.divergedAt);
    if (fromNs + this.withinNs > world.now) return undefined;

    const { nodes } = world.config;
    const check = this.#convergence;
    const verdict = check.verdict(fromNs, this.withinNs, world.now, nodes, formatInstant, findDifference, "", endName);
    const hasReplicas = check.isDiverged || check.convergedAt !== null;
    if (verdict.verdict !== "fail" || !hasReplicas) return undefined;
    return check.isDiverged
      ? { ...verdict, detail: `${verdict.detail}; the limit is ${formatTime(this.withinNs)}` }
      : verdict;
  }
}
