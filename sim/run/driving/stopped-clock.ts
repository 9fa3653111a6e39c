/**
 * Detects a run whose virtual clock has stopped, as it does if a timer sets itself again without a delay, or in a storm
 * of messages. The clock is read at fixed steps, so the run ends at the same step on every machine.
 */
import { countOf } from "../../explain/index.ts";
import { NS_PER_MS } from "../../kernel/time.ts";
import type { Scenario } from "../../scenario/scenario.ts";

const LEAST_STEPS = 1_000_000;
/** In a large cluster, a few rounds of messages between all pairs can fall into one millisecond. */
const STEPS_PER_PAIR = 10;
/** A longer burst is allowed if it is below this share of the limit on events, so that a user can make room for it. */
const SHARE_OF_LIMIT = 1 / 200;

export class StoppedClockDetector {
  /** The step at which `check` is due. */
  dueStep: number;
  readonly #periodSteps: number;
  #lastNs = 0;

  constructor({ world: { nodes, workload } }: Scenario, mostSteps: number) {
    const pairs = (nodes.length + workload.clients) ** 2;
    this.#periodSteps = Math.max(LEAST_STEPS, STEPS_PER_PAIR * pairs, Math.ceil(SHARE_OF_LIMIT * mostSteps));
    this.dueStep = this.#periodSteps;
  }

  /** Returns the reason to abort the run, if there is one. */
  check(steps: number, nowNs: number): string | undefined {
    if (steps < this.dueStep) return undefined;

    const hasStopped = nowNs - this.#lastNs < NS_PER_MS;
    this.#lastNs = nowNs;
    this.dueStep = steps + this.#periodSteps;
    if (!hasStopped) return undefined;
    return `its virtual clock advanced by less than 1ms in ${countOf(this.#periodSteps, "event")}`;
  }
}
