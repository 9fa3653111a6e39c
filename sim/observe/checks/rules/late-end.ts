/**
 * Calls `onEnd` for a run that ends too early for it. The first call follows the usual quiet time. A violation may only
 * mean that the cluster is slow, so it is checked again several times, and counts if it lasts for ten minutes.
 *
 * A run that has had its quiet time is called at once, and again until its pending timers have fired.
 */
import { seconds } from "../../../kernel/time.ts";
import { withoutMachine } from "../../../platform/guard.ts";
import type { AnyProtocol } from "../../../protocol.ts";
import { architectureOf } from "../../../runtime/architecture.ts";
import { isAsyncNode } from "../../../runtime/async-node.ts";
import { commandOf } from "../../../runtime/process.ts";
import type { Violation } from "../../../trace/event.ts";
import type { Watch } from "../../../world/observe/watch.ts";
import type { World } from "../../../world/world.ts";
import { Continuation, PATIENCE_NS } from "./continuation.ts";

const RECHECKS_NS = [seconds(10), seconds(60)];

/** The state of a program cannot be copied, and an architecture's checks follow the events of the run itself. */
export function canCheckEndLate(protocol: AnyProtocol): boolean {
  return !isAsyncNode(protocol) && commandOf(protocol) === undefined && architectureOf(protocol) === undefined;
}

export type LateEndResult =
  /** `watch` has called `onEnd`. `shownAfterNs` is the least time after the run that shows the violations, if any. */
  | { type: "checked"; watch: Watch; violations: readonly Violation[]; waitedNs: number; shownAfterNs: number }
  | { type: "unfinished"; waitedNs: number };

export class LateEnd {
  /** Undefined until `advance` has returned false. */
  result: LateEndResult | undefined;
  readonly #continuation: Continuation;
  readonly #quietNs: number;
  /** The times of the remaining calls, counted from the end of the run. */
  readonly #checksNs: number[];

  /** `onEnd` is first called `quietNs` after the end of the run, and last `patienceNs` after it. */
  constructor(original: World, quietNs: number, patienceNs = PATIENCE_NS) {
    this.#continuation = new Continuation(original, {});
    this.#quietNs = quietNs;
    const rechecksNs = [...RECHECKS_NS.filter((ns) => ns < patienceNs), patienceNs];
    this.#checksNs = [quietNs, ...rechecksNs.filter((ns) => ns > quietNs)];
  }

  /** True while there is more. */
  advance(maxSteps: number): boolean {
    if (this.result !== undefined) return false;
    const continuation = this.#continuation;
    const checkNs = this.#checksNs[0]!;
    if (continuation.advance(maxSteps, checkNs, () => continuation.violations.length > 0)) return true;

    this.result = this.#earlyResult() ?? this.#check(checkNs);
    return this.result === undefined;
  }

  /** The result of a continuation that did not reach the time of the next call. */
  #earlyResult(): LateEndResult | undefined {
    const { world, violations, elapsedNs, isOutOfSteps, isForbidden } = this.#continuation;
    if (violations.length > 0) {
      return { type: "checked", watch: world.watch, violations, waitedNs: elapsedNs, shownAfterNs: elapsedNs + 1 };
    }
    return isOutOfSteps || isForbidden ? { type: "unfinished", waitedNs: elapsedNs } : undefined;
  }

  /** Undefined if a violation gets more time. */
  #check(waitedNs: number): LateEndResult | undefined {
    const { world } = this.#continuation;
    // `onEnd` may change its memory, so each call has its own copy.
    const { watch } = withoutMachine(() => world.copy({ strict: world.isStrict }));
    withoutMachine(() => watch.onEnd(world.events - 1, world.now));
    const violations = watch.violations.slice(world.watch.violations.length);

    this.#checksNs.shift();
    if (violations.length === 0 || this.#checksNs.length === 0) {
      return { type: "checked", watch, violations, waitedNs, shownAfterNs: this.#quietNs };
    }
    if (waitedNs === this.#quietNs) this.#continuation.addStepsBeforeFailure();
    return undefined;
  }
}
