/**
 * Checks the guarantee of `progress` in every period (periods.ts) to which it applies. The checker sees the start of a
 * period as a fault, and only the operations that the guarantee covers: those of a served client that reach the core.
 */
import type { Progress } from "../../../check/progress.ts";
import type { Verdict } from "../../../check/verdict.ts";
import { formatInstant } from "../../../explain/index.ts";
import type { Run } from "../../../run/run.ts";
import type { LivenessVerdict } from "../../../scenario/outcome/expectations.ts";
import type { TraceEvent } from "../../../trace/event.ts";
import { afterLingering, lingersUntilNs } from "./lingering.ts";
import type { Change, Period, Periods } from "./periods.ts";

const APPLIES = { type: "applies" } as const;

export class ProgressInPeriods {
  readonly #run: Run;
  readonly #periods: Periods;
  readonly #withinNs: number;
  readonly #checker: Progress;
  /** The invocations, by operation: those that have not reached the core yet, and those that the checker waits for. */
  readonly #held = new Map<number, TraceEvent>();
  readonly #open = new Map<number, TraceEvent>();
  /** The first violation in an earlier period. */
  #violation: Verdict | undefined;
  /** The period that the checker is in. A change at the run's last instant does not end it. */
  #period: Period | undefined;
  #isEveryServerInCore = true;

  constructor(run: Run, periods: Periods, withinNs: number, checkerWith: (servesEveryKey: () => boolean) => Progress) {
    this.#run = run;
    this.#periods = periods;
    this.#withinNs = withinNs;
    this.#checker = checkerWith(() => this.#period?.mayHideLoss === false);
    periods.onNext = (ended, untilNs, change) => this.#onNextPeriod(ended, untilNs, change);
  }

  start(): void {
    this.#enter(this.#periods.current!);
  }

  /** An operation counts from its first message to the core: a client may choose a dead node many times in a row. */
  onOperation(event: TraceEvent): void {
    if (event.kind !== "invoke") {
      this.#held.delete(event.operation);
      if (this.#open.delete(event.operation)) this.#checker.event(event);
    } else if (this.#period?.clients.has(event.node) === true) {
      if (this.#isEveryServerInCore) this.#begin({ ...event });
      else this.#held.set(event.operation, { ...event });
    }
  }

  /** `operation` is -1 for a message of a client's program, which may serve any of its operations. */
  onSend(from: number, to: number, operation: number): void {
    if (this.#held.size === 0 || !this.#period!.core.has(to) || !this.#period!.clients.has(from)) return;

    const candidates = operation < 0 ? this.#held.values() : [this.#held.get(operation)];
    for (const invoke of candidates) {
      if (invoke?.node !== from) continue;
      this.#held.delete(invoke.operation);
      this.#begin({ ...invoke, time: this.#run.world.now });
    }
  }

  /** A violation in the last period, or else the first in an earlier one, or else the verdict on the last. */
  verdict(): LivenessVerdict {
    const { applicability, clients, sinceNs } = this.#period!;
    const check = (withinNs: number): Verdict => this.#check(withinNs, this.#run.world.now);
    const verdict = afterLingering(this.#run, this.#withinNs, check, sinceNs);
    const failsAtEnd = verdict.verdict === "fail" && applicability.type === "applies";
    if (!failsAtEnd && this.#violation !== undefined) return { verdict: this.#violation, applicability: APPLIES };

    if (applicability.type !== "excused" && clients.size === 0) {
      const because = "no client had sound links to the cluster";
      return { verdict, applicability: { type: "excused", kind: "degraded", because } };
    }
    // No scenario can plan for a period that began by itself, as when a backlog drains.
    const isUnplanned = verdict.verdict === "unknown" && sinceNs > this.#run.faults.lastChangeNs;
    return { verdict: isUnplanned ? { reason: verdict.detail, kind: "duration" } : verdict, applicability };
  }

  #check(withinNs: number, endNs: number, isInterim = false): Verdict {
    const { world } = this.#run;
    return this.#checker.verdict(withinNs, endNs, (endpoint) => world.nameOf(endpoint), formatInstant, isInterim);
  }

  #onNextPeriod(ended: Period, untilNs: number, change: Change): void {
    const { world } = this.#run;
    // A fault that ends with the run is like one that never ends.
    if (change.time >= world.endNs) return;

    // A fault of an earlier period may still have delayed the cluster.
    const withinNs = this.#withinNs + Math.max(0, lingersUntilNs(world, ended.sinceNs) - ended.sinceNs);
    if (ended.isBinding && untilNs - ended.sinceNs >= withinNs && this.#violation === undefined) {
      const verdict = this.#check(withinNs, untilNs, /* isInterim */ true);
      if (verdict.verdict === "fail") this.#violation = verdict;
    }

    const next = this.#periods.current!;
    this.#enter(next);
    for (const [operation, invoke] of this.#open) {
      // It may be waiting for a node outside the core.
      if (next.clients.has(invoke.node) && this.#isEveryServerInCore) continue;
      this.#open.delete(operation);
      this.#checker.event({ ...invoke, kind: "info", reason: "timeout", time: change.time });
    }
    this.#checker.restart(change);
  }

  #enter(period: Period): void {
    this.#period = period;
    this.#isEveryServerInCore = this.#run.world.serving.every((node) => period.core.has(node));
  }

  #begin(invoke: TraceEvent): void {
    this.#open.set(invoke.operation, invoke);
    this.#checker.event(invoke);
  }
}
