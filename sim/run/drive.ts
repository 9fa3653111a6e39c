/**
 * The one loop that drives a run. It owns the limits, the guard against endless handlers, and aborts. Its units are:
 *
 *     step     one entry of the event queue
 *     batch    one call of `Run.advance`: as many steps as `Pace` allows, which is fewer for a slow protocol
 *     slice    the batches that fit into about 50 ms of wall time, under one call of the guard
 *
 * Between two slices the caller gets control, and may abort or abandon the run.
 *
 * Probes, controls, recordings of handlers, late final reads, the debugger and the real host call `Run.advance`
 * themselves, through `probe`, `rerun` or `openRun`. Pending operations and explained steps continue a copy of the
 * world. test/house/one-way.test.ts restricts where code constructs a run or a world.
 */
import { wallMs } from "../platform/clock.ts";
import { complete } from "../platform/generators.ts";
import type { Scenario } from "../scenario/scenario.ts";
import { Pace } from "./driving/pace.ts";
import { SlowRunLimit } from "./driving/patience.ts";
import { StoppedClockDetector } from "./driving/stopped-clock.ts";
import { Whereabouts } from "./driving/whereabouts.ts";
import { review, Run, type RunOptions, type RunOutcome } from "./run.ts";
import type { ObserverList } from "./observer.ts";

/**
 * Calls `work` under a time limit, because a handler may never return. With `describeHandler`, the limit applies to each
 * handler's call, and otherwise to all of `work`. The rest is for its error.
 */
export type Guard = <Result>(
  work: () => Result,
  describeHandler?: () => string,
  scenario?: Scenario,
  describeInput?: () => string,
) => Result;

/** How to drive a run. Without any of these, it runs to its end. */
export interface Driving {
  // Limits on real time. Exceeding one throws.

  /** Limits the time of one handler. */
  readonly guard?: Guard | undefined;
  /** True: the guard does not cover the start, at which real programs may be set up for minutes. */
  readonly trustsStart?: boolean;
  /** The CPU time that 100,000 steps may take. A slower run throws a SlowRunError. */
  readonly patienceMs?: number | undefined;

  // Deterministic limits. They stop the run at the same step on every machine.

  /** The maximum number of steps. */
  readonly mostSteps?: number | undefined;
  /** Stops the run once it has shown enough. `isReached` is called after every `everySteps` steps. */
  readonly cutoff?: { readonly everySteps: number; isReached(run: Run): boolean } | undefined;

  // Callbacks that are polled once per slice.

  /** Called while the run is not over. A reason aborts the run, and appears in its result. */
  readonly abortReason?: (steps: number) => string | undefined;
  /** True ends the run where it is, and keeps its results so far. */
  readonly isInterrupted?: () => boolean;
  /** True ends the run and its programs, with no result. It must not be passed to `review` then. */
  readonly isAbandoned?: () => boolean;
}

export interface Driven {
  /** For `review`, or for `finish` if it is a rerun. */
  readonly run: Run;
  readonly isAbandoned: boolean;
  /** Knows the handler that ran last, for error messages. */
  readonly whereabouts: Whereabouts;
}

/** A call of the guard costs as much as many steps, so it covers as many steps as fit into this wall time. */
const SLICE_MS = 50;
/** A slice is also limited in steps, because the clock may stand still, as under a test runner's fake timers. */
const MAX_SLICE_STEPS = 500_000;
/** Handlers can become slow at any time. A batch is then interrupted, so that the caller soon gets control. */
const INTERRUPT_AFTER_MS = 100;
/** Reading the clock at every event would slow a fast run. */
const EVENTS_PER_CLOCK_READ = 16;

/** Yields the run between two slices, so that the caller can show progress or serve its event loop. */
export function* drive(
  scenario: Scenario,
  observers: ObserverList,
  options: RunOptions,
  driving: Driving = {},
): Generator<Run, Driven, void> {
  const { guard = (work) => work(), abortReason, isAbandoned = () => false } = driving;
  const slicer = new Slicer(scenario, observers, options, driving);
  const { whereabouts } = slicer;
  const runSlice = () => slicer.runSlice();
  const describeHandler = () => String(whereabouts);
  const describeInput = () => whereabouts.input;

  if (driving.trustsStart === true) slicer.start();
  for (;;) {
    const run = guard(runSlice, describeHandler, scenario, describeInput);

    const isInProgress = !run.isOver && !run.isInterrupted;
    const reason = isInProgress ? (slicer.stoppedClock ?? abortReason?.(run.world.steps())) : undefined;
    if (reason !== undefined) {
      const busiestInputs = whereabouts.busiest.clause((endpoint) => run.world.nameOf(endpoint));
      run.giveUp(reason + busiestInputs);
      return { run, whereabouts, isAbandoned: false };
    }
    if (slicer.hasEnded) return { run, whereabouts, isAbandoned: false };

    yield run;

    if (isAbandoned()) {
      run.world.supervisor.finish();
      return { run, whereabouts, isAbandoned: true };
    }
  }
}

/** `drive` without a pause. */
export const driveNow = (
  scenario: Scenario,
  observers: ObserverList,
  options: RunOptions,
  driving: Driving = {},
  onProgress?: (run: Run) => void,
): Driven => complete(drive(scenario, observers, options, driving), (run) => onProgress?.(run));

/** A reviewed run without limits, for a scenario that is known to end. */
export const driveToEnd = (scenario: Scenario, observers: ObserverList, options: RunOptions): RunOutcome =>
  review(driveNow(scenario, observers, options).run);

/** Creates a run, and advances it one slice at a time. */
class Slicer {
  readonly whereabouts = new Whereabouts();
  /** The run has no more steps, or has reached a deterministic limit. */
  hasEnded = false;
  /** The reason to abort the run, once its virtual clock has stopped. */
  stoppedClock: string | undefined;
  readonly #scenario: Scenario;
  readonly #observers: ObserverList;
  readonly #options: RunOptions;
  readonly #driving: Driving;
  /** Adapts the size of a batch to the protocol's speed. */
  readonly #pace = new Pace();
  readonly #slowRunLimit: SlowRunLimit | undefined;
  readonly #clockDetector: StoppedClockDetector;
  #run: Run | undefined;

  constructor(scenario: Scenario, observers: ObserverList, options: RunOptions, driving: Driving) {
    this.#scenario = scenario;
    this.#observers = observers;
    this.#options = { ...options, sinks: [...(options.sinks ?? []), this.whereabouts] };
    this.#driving = driving;

    const { patienceMs, mostSteps = Infinity } = driving;
    this.#slowRunLimit = patienceMs === undefined ? undefined : new SlowRunLimit(patienceMs, scenario);
    this.#clockDetector = new StoppedClockDetector(scenario, mostSteps);
  }

  /** Creates the run on the first call, which boots its nodes. */
  start(): Run {
    this.#run ??= new Run(this.#scenario, this.#observers, this.#options);
    return this.#run;
  }

  runSlice(): Run {
    const startMs = wallMs();
    const run = this.start();
    if (this.#driving.isInterrupted?.() === true) run.interrupt();

    // On a fast machine a whole run fits into one slice. The first is short, so that `abortReason` is called there too.
    const isShort = this.#driving.abortReason !== undefined && run.world.steps() === 0;
    const lastStep = run.world.steps() + (isShort ? 1 : MAX_SLICE_STEPS);
    do {
      this.#runBatch(run, startMs);
    } while (!this.hasEnded && wallMs() < startMs + SLICE_MS && run.world.steps() < lastStep);
    return run;
  }

  #runBatch(run: Run, sliceStartMs: number): void {
    const { mostSteps = Infinity, cutoff } = this.#driving;
    const { world } = run;
    const stepsBefore = world.steps();
    const startMs = wallMs();

    // What follows the end of a run has its own limit.
    const stepsLeft = run.isOver ? Infinity : Math.min(mostSteps, this.#clockDetector.dueStep) - stepsBefore;
    const batchSteps = Math.min(cutoff?.everySteps ?? this.#pace.steps, stepsLeft);

    // A cutoff must be checked at fixed steps, so the clock may not interrupt its batches.
    if (cutoff === undefined) {
      this.whereabouts.setAlarm({
        atMs: sliceStartMs + INTERRUPT_AFTER_MS,
        everyEvents: this.#pace.isSlow ? 1 : EVENTS_PER_CLOCK_READ,
        ring: () => world.interrupt(),
      });
    }
    const hasMore = run.advance(batchSteps);
    this.whereabouts.setAlarm(undefined);
    this.#pace.took(wallMs() - startMs);

    const isOutOfSteps = !run.isOver && world.steps() >= mostSteps;
    this.stoppedClock = run.isOver ? undefined : this.#clockDetector.check(world.steps(), world.now);
    this.hasEnded = !hasMore || cutoff?.isReached(run) === true || isOutOfSteps || this.stoppedClock !== undefined;
    if (!this.hasEnded) this.#slowRunLimit?.spend(world.steps() - stepsBefore);
  }
}
