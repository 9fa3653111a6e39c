/**
 * Follows the guarantee of `progress` through every period (periods.ts). The checker sees the start of a period as a
 * fault, and only the operations that the guarantee covers: those of a served client that reach the core.
 */
import type { Suspect } from "../../../check/progress-suspects.ts";
import type { Progress } from "../../../check/progress.ts";
import type { Run } from "../../../run/run.ts";
import type { TraceEvent } from "../../../trace/event.ts";
import { progressChecker, suspectsOf } from "../../checks/rules/progress-checker.ts";
import { needsRecovery } from "./healing.ts";
import type { Change, Period, Periods } from "./periods.ts";

export class ProgressInPeriods {
  readonly checker: Progress;
  /** Those of the earlier periods in which the deadline was binding. */
  readonly earlierSuspects: Suspect[] = [];
  /** The period that the checker is in. A change at the run's last instant does not end it. */
  period!: Period;
  readonly #run: Run;
  readonly #periods: Periods;
  readonly #withinNs: number;
  /** The invocations, by operation: those that have not reached the core yet, and those that the checker waits for. */
  readonly #held = new Map<number, TraceEvent>();
  readonly #open = new Map<number, TraceEvent>();
  /** Where a healed copy would decide, every operation counts. */
  #coversAll = false;
  #isEveryServerInCore = true;

  constructor(run: Run, periods: Periods, withinNs: number) {
    this.#run = run;
    this.#periods = periods;
    this.#withinNs = withinNs;
    this.checker = progressChecker(run, withinNs);
    periods.onNext = (ended, untilNs, change) => this.#onNextPeriod(ended, untilNs, change);
  }

  start(): void {
    this.#enter(this.#periods.current!);
  }

  /** An operation counts from its first message to the core: a client may choose a dead node many times in a row. */
  onOperation(event: TraceEvent): void {
    if (event.kind !== "invoke") {
      this.#held.delete(event.operation);
      if (this.#open.delete(event.operation)) this.checker.event(event);
    } else if (this.#coversAll || this.period.clients.has(event.node)) {
      if (this.#coversAll || this.#isEveryServerInCore) this.#begin({ ...event });
      else this.#held.set(event.operation, { ...event });
    }
  }

  /** `operation` is -1 for a message of a client's program, which may serve any of its operations. */
  onSend(from: number, to: number, operation: number): void {
    if (this.#held.size === 0 || !this.period.core.has(to) || !this.period.clients.has(from)) return;

    const candidates = operation < 0 ? this.#held.values() : [this.#held.get(operation)];
    for (const invoke of candidates) {
      if (invoke?.node !== from) continue;
      this.#held.delete(invoke.operation);
      this.#begin({ ...invoke, time: this.#run.world.now });
    }
  }

  #onNextPeriod(ended: Period, untilNs: number, change: Change): void {
    // A fault that ends with the run is like one that never ends.
    if (change.time >= this.#run.world.endNs) return;

    if (ended.isBinding && untilNs - ended.sinceNs >= this.#withinNs) {
      const period = { sinceNs: ended.sinceNs, endNs: untilNs, isLast: false, servesEveryKey: true };
      this.earlierSuspects.push(...suspectsOf(this.#run, this.checker, period));
    }

    const next = this.#periods.current!;
    this.#enter(next);
    for (const [operation, invoke] of this.#open) {
      // It may be waiting for a node outside the core.
      if (this.#coversAll || (next.clients.has(invoke.node) && this.#isEveryServerInCore)) continue;
      this.#open.delete(operation);
      this.checker.event({ ...invoke, kind: "info", reason: "timeout", time: change.time });
    }
    this.checker.restart(change);
  }

  #enter(period: Period): void {
    const { applicability } = period;
    this.period = period;
    this.#coversAll = applicability.type === "excused" && needsRecovery(applicability);
    this.#isEveryServerInCore = this.#run.world.serving.every((node) => period.core.has(node));
  }

  #begin(invoke: TraceEvent): void {
    this.#open.set(invoke.operation, invoke);
    this.checker.event(invoke);
  }
}
