/** Gives the guarantee `converged`, and a measured `convergence.time`, the quiet time that a run lacks. */
import { seconds } from "../../../kernel/time.ts";
import type { LastWrite } from "./last-write.ts";
import type { World } from "../../../world/world.ts";
import { Continuation, PATIENCE_NS } from "./continuation.ts";
import { convergenceOf, type ConvergenceCheck } from "./convergence.ts";
import { baseChecksOf } from "../../../protocol/invariants/bundled.ts";
import { guaranteedChecks, longestTime } from "../../../scenario/protocol/promises.ts";

export const LEAST_OVERTIME_NS = seconds(10);

/** Without a deadline, a repair gets this many times the protocol's longest delay. */
const ROUNDS = 4;

/** How long the replicas get to converge. A bundled protocol declares that, if it needs more than the minimum. */
function timeToConverge({ protocol, config, nodes }: World): number {
  const declared = protocol.convergesWithin?.(config.options, nodes.length) ?? 0;
  const origin = baseChecksOf(protocol)?.origin;
  const isAsBundled = origin && origin.options === protocol.options && origin.promises === protocol.promises;
  if (isAsBundled) return declared;

  const [promised] = guaranteedChecks({ protocol, world: config }).flatMap((check) =>
    check.type === "converged" ? check.within : [],
  );
  return Math.max(declared, promised ?? ROUNDS * longestTime(protocol, config.options));
}

export class LateConvergence {
  readonly check: ConvergenceCheck;
  readonly #endOfRunNs: number;
  readonly #continuation: Continuation;
  readonly #writes: LastWrite;
  #overtimeNs = 0;

  /** `writes` follows the writes in flight, which may change replicas that agree now. */
  constructor(original: World, writes: LastWrite) {
    const { convergence, told } = convergenceOf(original.protocol, original.nodes.length, Infinity);
    this.check = convergence;
    this.#endOfRunNs = original.now;
    this.#writes = writes;
    this.#waitFor(Math.max(LEAST_OVERTIME_NS, timeToConverge(original)));
    this.#continuation = new Continuation(original, { ...told, sinks: [writes], watches: false });
    this.#continuation.world.schedule(0, { type: "settle" });
  }

  get now(): number {
    return this.#continuation.world.now;
  }

  /** How long after the end of the run the replicas were last compared, if they never agreed. */
  get waitedNs(): number {
    return this.isOutOfSteps ? this.#continuation.elapsedNs : this.#overtimeNs;
  }

  get isOutOfSteps(): boolean {
    return this.#continuation.isOutOfSteps;
  }

  /** If a handler threw, its node is down, and the agreement of the others means nothing. */
  get hasThrown(): boolean {
    return this.#continuation.isForbidden || this.#continuation.violations.length > 0;
  }

  /** From when the replicas had every chance to agree: no write was in flight, and no connection was backing off. */
  get quietFromNs(): number {
    if (this.#writes.pending > 0) return Infinity;
    return Math.max(this.#writes.endedNs(this.now), this.#continuation.world.post.transport?.resumesNs ?? 0);
  }

  /** `convergence.time`, and why it is a lower bound if it is one. A write in flight may end after `settledNs`. */
  timeSince(settledNs: number): [number | null, string?] | undefined {
    if (this.hasThrown) return undefined;
    const fromNs = Math.max(settledNs, this.#writes.endedNs(this.now));
    if (!this.check.isDiverged) return [this.check.timeToConverge(fromNs)];
    return [this.#endOfRunNs + this.waitedNs - fromNs, "the replicas did not converge, even after the end of the run"];
  }

  /** Lets replicas that still differ continue, for long enough that it is a failure if they never agree. */
  extend(deadlineNs: number): void {
    this.#waitFor(Math.max(PATIENCE_NS, this.#overtimeNs + deadlineNs));
    this.#continuation.addStepsBeforeFailure();
  }

  /** True while there is more. */
  advance(maxSteps: number): boolean {
    return this.#continuation.advance(maxSteps, this.#overtimeNs, () => this.#hasConverged);
  }

  #waitFor(overtimeNs: number): void {
    this.#overtimeNs = Math.min(overtimeNs, Number.MAX_SAFE_INTEGER - this.#endOfRunNs - 1);
  }

  get #hasConverged(): boolean {
    const { now, nextEventAt } = this.#continuation.world;
    return nextEventAt > now && this.#writes.pending === 0 && this.check.convergedAt !== null;
  }
}
