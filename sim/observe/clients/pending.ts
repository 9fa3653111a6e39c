/**
 * Finds the outcomes of the operations that are pending when the run is over. A copy of the world continues without
 * new operations or faults, so the trace, the history and every check of state still end at `duration`.
 *
 * The outcomes are *late endings*, which only metrics and monitoring use. The run calls `followUp` until it returns
 * false. `fold` is the metrics observer's accumulated state, and `withoutMachine` blocks access to the host machine
 * while protocol code runs.
 */
import { Answers } from "../../metrics/answers.ts";
import type { LateEnding, LateEndings } from "../../metrics/pending.ts";
import { isAsyncNode } from "../../runtime/async-node.ts";
import { isForbidden } from "../../runtime/forbidden.ts";
import { commandOf } from "../../runtime/process.ts";
import type { TraceEvent, TraceSink } from "../../trace/event.ts";
import { World } from "../../world/world.ts";
import { withoutMachine } from "../../platform/guard.ts";
import { protocolRunning } from "../checks/rules/protocol-judge.ts";
import { runningOf } from "../judge.ts";
import type { Run } from "../../run/run.ts";
import { observeMetrics } from "../metrics.ts";
import { observeMonitoring } from "../monitoring/observer.ts";
import type { Observer } from "../../run/observer.ts";

/** A client's timeout may be hours, so the copy takes at most as many steps as the run had events, or this if more. */
const LEAST_STEPS = 20_000;
/** Repeating a run doubles its cost, so that is done only for a backlog: this many operations, and this share of all. */
const BACKLOG = { count: 10, share: 0.01 };

/** The continued world. It observes that world's events to see each pending operation end. */
class Continuation implements TraceSink {
  // As a sink, it needs neither routine events (sends, deliveries, timers, syncs) nor the sizes of messages.
  readonly takesRoutine = false;
  readonly omitsSizes = true;
  readonly #original: World;
  readonly #endings = new Map<number, LateEnding>();
  readonly #world: World;
  readonly #pending: Set<number>;
  readonly #answers: Answers;
  #stepsLeft: number;
  /** Async nodes cannot be copied, so their world starts again and catches up. */
  #isCatchingUp: boolean;
  #hasDiverged = false;

  constructor(original: World, operations: readonly number[]) {
    this.#pending = new Set(operations);
    this.#stepsLeft = Math.max(LEAST_STEPS, original.events);
    this.#original = original;
    this.#answers = new Answers(original.protocol.refusals);

    this.#isCatchingUp = isAsyncNode(original.protocol);
    // `watches: false` turns off the invariants.
    const options = { sinks: [this], watches: false, strict: original.isStrict };
    this.#world = this.#isCatchingUp ? new World(original.config, original.protocol, options) : original.copy(options);
  }

  event(event: TraceEvent): void {
    const { kind, operation, time } = event;
    this.#answers.note(event);
    const isCompletion = kind === "ok" || kind === "fail" || kind === "info";
    if (!isCompletion || !this.#pending.delete(operation)) return;

    // `Answers` decides what counts as a response, which includes the protocol's declared refusals.
    const failure = kind === "info" ? "unanswered" : "failed";
    const outcome = this.#answers.has(event) ? "completed" : failure;
    this.#endings.set(operation, { outcome, timeNs: time });
  }

  /** Returns true while there are more steps to take. */
  advance(maxSteps: number): boolean {
    if (this.#isCatchingUp) {
      if (!this.#world.runUntil(this.#original.now, maxSteps)) return true;
      this.#isCatchingUp = false;
      this.#hasDiverged = this.#world.events !== this.#original.events;
    }

    // Suppress new operations, new faults and final reads (`lastLook`).
    this.#world.supervisor.holdsBack = ({ type }) => type === "arrival" || type === "fault" || type === "lastLook";
    for (let steps = 0; this.#pending.size > 0 && this.#stepsLeft > 0; steps += 1) {
      if (steps >= maxSteps) return true;
      const hasStepped = this.#world.step();
      this.#stepsLeft = hasStepped ? this.#stepsLeft - 1 : 0;
    }

    for (const operation of this.#pending) {
      this.#endings.set(operation, { outcome: "unanswered", timeNs: this.#world.now });
    }
    return false;
  }

  /**
   * The outcomes. Empty if the rerun diverged or a handler threw, as it may if the protocol's state cannot be copied.
   */
  finish(): LateEndings {
    this.#world.supervisor.finish();
    return this.#hasDiverged || this.#world.watch.violations.length > 0 ? new Map() : this.#endings;
  }
}

/** A world that can be copied continues for any pending operation. One that must be rerun does so only for a backlog. */
function shouldContinue({ scenario: { protocol, luck = [] }, operations }: Run, pending: number): boolean {
  if (!isAsyncNode(protocol)) return pending > 0;
  // Only a protocol can be rerun here: not services, a real program (`commandOf`), or a run that was reseeded (`luck`).
  const isRepeatable =
    runningOf(protocol) === protocolRunning && commandOf(protocol) === undefined && luck.length === 0;
  return isRepeatable && pending >= Math.max(BACKLOG.count, BACKLOG.share * operations);
}

export function observePending(run: Run): Observer | undefined {
  if (run.skipsRoutine || run.options.host !== undefined || run.scenario.world.schedule !== undefined) return undefined;

  let continuation: Continuation | undefined;
  return {
    followUp(maxSteps) {
      const { fold } = run.observer(observeMetrics);
      if (continuation === undefined && !shouldContinue(run, fold.pendingOperations.length)) return false;

      continuation ??= withoutMachine(() => new Continuation(run.world, fold.pendingOperations));
      try {
        const hasMore = withoutMachine(() => continuation!.advance(maxSteps));
        if (hasMore) return true;
      } catch (error) {
        // The handler tried to use the host machine. That happened after the run's end, so it must not fail the run.
        if (isForbidden(error)) return false;
        throw error;
      }

      fold.lateEndings = withoutMachine(() => continuation!.finish());
      run.observer(observeMonitoring)?.useLateEndings(fold.lateEndings);
      return false;
    },
  };
}
