/**
 * Follows the guarantee of `progress` through every period (periods.ts). The checker sees the start of a period as a
 * fault, and only the operations that the guarantee covers: those of a served client that reach the core.
 */
import type { Suspect } from "../../../check/progress-suspects.ts";
import type { Change, Progress } from "../../../check/progress.ts";
import type { Run } from "../../../run/run.ts";
import type { TraceEvent } from "../../../trace/event.ts";
import { progressChecker, suspectsOf } from "../../checks/rules/progress-checker.ts";
import type { Period, Periods } from "./periods.ts";

export class ProgressInPeriods {
  readonly checker: Progress;
  /** Those of the earlier periods in which the deadline was binding. */
  readonly earlierSuspects: Suspect[] = [];
  /** The period that the checker is in. A change at the run's last instant does not end it. */
  period!: Period;
  readonly #run: Run;
  /** The invocations that have not reached the core yet, by operation. */
  readonly #held = new Map<number, TraceEvent>();
  #isEveryServerInCore = true;

  constructor(run: Run, periods: Periods, withinNs: number) {
    this.#run = run;
    this.checker = progressChecker(run, withinNs);
    periods.onNext = this.#onNextPeriod.bind(this);
  }

  /** An operation counts from its first message to the core: a client may choose a dead node many times in a row. */
  onOperation(event: TraceEvent): void {
    if (event.kind !== "invoke") this.#held.delete(event.operation);
    if (event.kind !== "invoke" || this.#isCovered(event.node)) this.checker.event(event);
    else if (this.period.clients.has(event.node)) this.#held.set(event.operation, { ...event });
  }

  /** `operation` is -1 for a message of a client's program, which may serve any of its operations. */
  onSend(from: number, to: number, operation: number): void {
    if (this.#held.size === 0 || !this.period.core.has(to) || !this.period.clients.has(from)) return;

    const candidates = operation < 0 ? this.#held.values() : [this.#held.get(operation)];
    for (const invoke of candidates) {
      if (invoke?.node !== from) continue;
      this.#held.delete(invoke.operation);
      this.checker.event({ ...invoke, time: this.#run.world.now });
    }
  }

  #onNextPeriod(next: Period, untilNs: number, change: Change): void {
    // A fault that ends with the run is like one that never ends.
    const ended: Period | undefined = this.period;
    if (ended !== undefined && change.time >= this.#run.world.endNs) return;

    if (ended?.isBinding) {
      const period = { sinceNs: ended.sinceNs, endNs: untilNs, isLast: false, servesEveryKey: true };
      this.earlierSuspects.push(...suspectsOf(this.#run, this.checker, period));
    }

    this.period = next;
    this.#isEveryServerInCore = this.#run.world.serving.every((node) => next.core.has(node));
    if (ended !== undefined) this.checker.restart(change, (client) => this.#isCovered(client));
  }

  /** Whether a client's operation counts, wherever it is sent. Otherwise it may be waiting for a node outside the core. */
  #isCovered(client: number): boolean {
    const { applicability, clients } = this.period;
    // Where a healed copy would decide, every operation counts.
    if (applicability.type === "excused" && !applicability.isDeclared) return true;
    return this.#isEveryServerInCore && clients.has(client);
  }
}
