/**
 * Decides `delivered` after the end of a run, in a copy of its world (continuation.ts). Only the history goes on, so the
 * final readers change no figure of the run, and finish no job that its workers left.
 *
 *     end of the run ── added final reads ── the pending timers fire ── final reads again
 *
 * The first reads are those that the loader added (`isAfterRun`). A scenario's own `workload.final` is part of the run.
 * The second reads happen only if a message is still missing: a timer may yet redeliver it.
 */
import type { Operation } from "../../../check/history.ts";
import type { Verdict } from "../../../check/verdict.ts";
import { formatInstant } from "../../../explain/index.ts";
import { seconds } from "../../../kernel/time.ts";
import type { HistoryLog } from "../../../run/logs.ts";
import { FINAL } from "../../../runtime/program.ts";
import { finalAfter } from "../../../scenario/workload/final.ts";
import type { World } from "../../../world/world.ts";
import { Continuation } from "./continuation.ts";
import { distantTimerText, timeToLastTimerNs } from "./pending-timers.ts";

/** The history is checked so long after the reads begin, until it has a verdict. A backlog takes time to drain. */
const READING_NS = [1, 4, 16, 64].map((length) => seconds(length));

/** The anomalies that a late delivery would refute. Any other is final. */
const MISSING: readonly string[] = ["lost", "unseen"];

type Check = (operations: readonly Operation[]) => Verdict;

/** Whether more time could change the verdict. */
export function mayStillDeliver({ verdict, anomalies = [] }: Verdict): boolean {
  return verdict === "unknown" || (verdict === "fail" && anomalies.every((anomaly) => MISSING.includes(anomaly)));
}

export class LateDelivery {
  /** The history with the first final reads, and when they began. Undefined if those were part of the run. */
  addedReads: { readonly operations: readonly Operation[]; readonly atNs: number } | undefined;
  readonly #original: World;
  readonly #continuation: Continuation;
  readonly #log: HistoryLog;
  readonly #check: Check;
  readonly #runOperations: number;
  readonly #script: Generator<number, void>;
  /** How long after the run the history is checked next. Undefined once it is over. */
  #untilNs: number | undefined;
  #verdict: Verdict;

  /** `log` has the run's history, on which `check` gave `inRun`. The second reads wait for `timerNs`. */
  constructor(original: World, log: HistoryLog, check: Check, inRun: Verdict, timerNs = timeToLastTimerNs(original)) {
    this.#original = original;
    this.#log = log.copy();
    this.#check = check;
    this.#verdict = inRun;
    this.#runOperations = original.operations;
    this.#continuation = new Continuation(original, { sinks: [this.#log], watches: false });
    this.#continuation.admitFinalReads();
    // The readers drain concurrently, which would overload a slow CPU, and a read that times out decides nothing.
    this.#continuation.world.healed = [...original.healed, "cpu"];
    this.#script = this.#waits(timerNs);
    this.#untilNs = this.#script.next().value ?? undefined;
  }

  /** True while there is more. */
  advance(maxSteps: number): boolean {
    if (this.#untilNs === undefined) return false;
    if (this.#continuation.advance(maxSteps, this.#untilNs, () => false)) return true;

    const { isOutOfSteps, isForbidden } = this.#continuation;
    this.#untilNs = this.#script.next().value ?? undefined;
    if (isOutOfSteps || isForbidden) this.#untilNs = undefined;
    return this.#untilNs !== undefined;
  }

  get isUnfinished(): boolean {
    return this.#continuation.isOutOfSteps || this.#continuation.hasThrown;
  }

  /** `inRun` is the verdict on the run's own history. A failure that it shows is the one that the trace can explain. */
  verdict(inRun: Verdict): Verdict {
    const late = this.#verdict;
    const timer = distantTimerText(this.#original);
    if (late.verdict === "pass") return late;
    if (inRun.verdict === "fail") return { ...inRun, detail: inRun.detail + timer };
    if (late.failure === undefined) return late;

    // The trace ends with the run, so the failure points into it.
    const { events, now } = this.#original;
    const operations = late.failure.operations.filter((position) => position < this.#runOperations);
    const failure = { ...late.failure, operations, event: events - 1, time: now };
    const when = `The final reads came after the run (${formatInstant(now)})`;
    const detail = `${late.detail}${timer}. ${when}; set \`workload.final\` to see them in the replay`;
    return { ...late, detail, brief: undefined, failure };
  }

  /** Yields the times, counted from the end of the run, to which the copy must advance. */
  *#waits(timerNs: number | undefined): Generator<number, void> {
    const { now, config, protocol } = this.#original;
    const final = config.workload.final!;
    let waitedNs = 0;

    if (final.isAfterRun === true) {
      waitedNs = yield* this.#reading(final.at - now);
      this.addedReads = { operations: this.#log.operations(), atNs: final.at };
    }

    if (timerNs === undefined || !mayStillDeliver(this.#verdict)) return;

    const startNs = Math.max(waitedNs, timerNs + finalAfter(protocol, config.options));
    this.#continuation.addStepsBeforeFailure();
    this.#continuation.world.scheduleAt(now + startNs, { type: "lastLook" });
    yield* this.#reading(startNs);
  }

  /** Waits for the reads that begin at `startNs`. Returns when they had a verdict, or were given up. */
  *#reading(startNs: number): Generator<number, number> {
    let completed = -1;
    for (const lengthNs of READING_NS) {
      yield startNs + lengthNs;
      const operations = this.#log.operations();
      this.#verdict = this.#check(operations);

      // If the last wait completed no final read, the readers are done or stuck.
      const completedBefore = completed;
      completed = operations.filter(({ client, outcome }) => client.startsWith(FINAL) && outcome === "ok").length;
      if (this.#verdict.verdict !== "unknown" || completed === completedBefore) return startNs + lengthNs;
    }
    return startNs + READING_NS.at(-1)!;
  }
}
