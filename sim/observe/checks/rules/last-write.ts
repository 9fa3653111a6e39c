/**
 * The check `converged` measures from the end of the last write. `LastWrite` finds that time during a run, and
 * `comparedFromNs` estimates beforehand how early the replicas must be compared so as not to miss it.
 */
import { sumBy } from "../../../data/sum.ts";
import { seconds } from "../../../kernel/time.ts";
import { isReadOnly } from "../../../metrics/operations.ts";
import type { TraceEvent, TraceSink } from "../../../trace/event.ts";
import type { WorkloadConfig, WorldConfig } from "../../../world/config.ts";
import { lastOperationNs } from "../../../run/ending.ts";
import { listFaults } from "../../../scenario/cluster/fault-list.ts";

/** Follows the workload's writes, that is, all operations that are not read-only. */
export class LastWrite implements TraceSink {
  // This sink needs no sends, deliveries, timers or disk events.
  readonly takesRoutine = false;
  readonly #workload: WorkloadConfig;
  /** Endpoints from this number on are not clients of the workload. */
  readonly #outside: number;
  #pending = 0;
  #endedNs = 0;
  #acknowledgedNs = 0;

  constructor({ nodes, workload }: WorldConfig) {
    this.#workload = workload;
    this.#outside = nodes.length + workload.clients;
  }

  get pending(): number {
    return this.#pending;
  }

  /** Copies the count of pending writes, for a copy of the world. */
  copy(config: WorldConfig): LastWrite {
    const copy = new LastWrite(config);
    copy.#pending = this.#pending;
    return copy;
  }

  event({ kind, node, name, time }: TraceEvent): void {
    if (kind !== "invoke" && kind !== "ok" && kind !== "fail" && kind !== "info") return;
    if (node >= this.#outside || isReadOnly(name)) return;
    this.#pending += kind === "invoke" ? 1 : -1;
    this.#endedNs = time;
    if (kind === "ok") this.#acknowledgedNs = time;
  }

  /**
   * When the last write ended, or 0 without writes. An acknowledgement can move that past the workload's end, but a
   * timeout cannot. In a run that ended early, it is when the workload would have ended.
   */
  endedNs(nowNs: number): number {
    const plannedNs = lastOperationNs(this.#workload);
    if (nowNs < plannedNs) return plannedNs;
    const endedNs = Math.min(this.#workload.until, this.#pending > 0 ? nowNs : this.#endedNs);
    return Math.max(endedNs, this.#acknowledgedNs);
  }
}

/** A Poisson process has a gap of this many mean intervals about twice in a billion runs. */
const EMPTY_INTERVALS = 20;
/** In a cluster up to this size, comparing the replicas after every event is cheap. */
const SMALL_CLUSTER = 20;

/**
 * The time from which the replicas are compared after every event, which is expensive:
 *
 * - in a small cluster that has a script or no clients, from the start;
 * - if convergence is expected, from before the last write and before any permanent fault, which may make them differ;
 * - otherwise from before the last write, but for at most the workload's last second.
 */
export function comparedFromNs(world: WorldConfig, expectsConvergence: boolean): number {
  const { nodes, workload } = world;
  if ((workload.clients === 0 || workload.script !== undefined) && nodes.length <= SMALL_CLUSTER) return 0;
  const beforeLastWrite = Math.max(0, Math.floor(beforeLastWriteNs(workload)));
  if (!expectsConvergence) return Math.max(beforeLastWrite, workload.until - seconds(1));
  const permanent = listFaults(world).flatMap(({ isLasting, firstNs, config }) =>
    isLasting && config.start.type === "at" ? firstNs : [],
  );
  return Math.min(beforeLastWrite, ...permanent);
}

/** A lower bound on when the last write ends, or 0 if none is known. */
function beforeLastWriteNs({ clients, script, rate, bursts, operations, until }: WorkloadConfig): number {
  if (clients === 0) return 0;
  if (script !== undefined) return script.findLast(({ f }) => !isReadOnly(f))?.at ?? 0;
  if (typeof rate !== "number") return 0;
  const weightOf = (mix: typeof operations): number => sumBy(mix, ({ weight }) => weight);
  const writeShare = weightOf(operations.filter(({ f }) => !isReadOnly(f))) / weightOf(operations);
  const writesPerSecond = Math.min(rate, bursts?.rate ?? rate) * writeShare;
  // Random arrivals almost certainly include a write in the last `EMPTY_INTERVALS` mean intervals.
  return writesPerSecond > 0 ? until - (EMPTY_INTERVALS * seconds(1)) / writesPerSecond : 0;
}
