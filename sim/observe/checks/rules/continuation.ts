/**
 * Continues a copy of a finished run's world, without new operations or faults. The final checks get their quiet time
 * from it, and the trace and the figures still end at `duration`.
 */
import { seconds } from "../../../kernel/time.ts";
import { withoutMachine } from "../../../platform/guard.ts";
import type { Run } from "../../../run/run.ts";
import { isAsyncNode } from "../../../runtime/async-node.ts";
import { isForbidden } from "../../../runtime/forbidden.ts";
import { commandOf } from "../../../runtime/process.ts";
import type { Override } from "../../../scenario/reading/overrides.ts";
import { formatDuration } from "../../../scenario/values/quantities.ts";
import type { Violation } from "../../../trace/event.ts";
import type { World, WorldOptions } from "../../../world/world.ts";

/** A correct cluster that is overloaded, or loses most messages, can need minutes. So a check fails only after this. */
export const PATIENCE_NS = seconds(600);

/** An exchange of messages may never end, so the copy gets ten steps for each of the run's events, or this many. */
const LEAST_STEPS = 200_000;
const STEPS_PER_EVENT = 10;
/** Before a check fails, the copy gets this many steps more. They cover ten minutes of a small cluster's heartbeats. */
const STEPS_BEFORE_FAILURE = 1_000_000;
/** A continuation holds up to three worlds at once, and 10,000 nodes of gossip fill the default heap with one. */
const MOST_COPIED_NODES = 2_000;

/** The state of a program cannot be copied, and a run that was cut short has no end to continue from. */
export function canCopy({ scenario: { protocol }, options, ending, world }: Run): boolean {
  const isPlain = !isAsyncNode(protocol) && commandOf(protocol) === undefined;
  const fitsInMemory = world.nodes.length <= MOST_COPIED_NODES;
  return isPlain && fitsInMemory && options.host === undefined && !ending.isCutShort;
}

/** Work that calls handlers. At each `yield` it returns to the run's driver, and gets the steps of its next slice. */
export type Sliced<Result> = Generator<void, Result, number>;

/** `advance` returns true while there is more. */
export function* inSlices(advance: (maxSteps: number) => boolean): Sliced<void> {
  let hasMore = true;
  while (hasMore) hasMore = advance(yield);
}

/** Drives such work from an observer's `followUp`. */
export class FollowUp<Result> {
  /** Undefined until the work is done. */
  result: Result | undefined;
  readonly #work: Sliced<Result>;

  constructor(work: Sliced<Result>) {
    this.#work = work;
  }

  advance(maxSteps: number): boolean {
    const { done, value } = this.#work.next(maxSteps);
    if (done === true) this.result ??= value;
    return done !== true;
  }
}

export class Continuation {
  readonly world: World;
  readonly #original: World;
  #stepsLeft: number;
  #isForbidden = false;

  constructor(original: World, options: WorldOptions) {
    this.#original = original;
    this.#stepsLeft = Math.max(LEAST_STEPS, STEPS_PER_EVENT * original.events);
    this.world = withoutMachine(() => original.copy({ ...options, strict: original.isStrict }));
    this.world.supervisor.holdsBack = ({ type }) => type === "arrival" || type === "fault" || type === "lastLook";
  }

  /** The virtual time since the end of the run. */
  get elapsedNs(): number {
    return this.world.now - this.#original.now;
  }

  get isOutOfSteps(): boolean {
    return this.#stepsLeft <= 0;
  }

  /** The violations and exceptions since the end of the run. */
  get violations(): readonly Violation[] {
    return this.world.watch.violations.slice(this.#original.watch.violations.length);
  }

  /** A handler called something that a run may not use, such as the wall clock. The run itself never reached it. */
  get isForbidden(): boolean {
    return this.#isForbidden;
  }

  get hasThrown(): boolean {
    return this.#isForbidden || this.violations.length > 0;
  }

  /** Lets the workload go on as the scenario says. */
  admitWorkload(): void {
    this.world.supervisor.holdsBack = ({ type }) => type === "fault" || type === "lastLook";
  }

  /** Lets the final readers, whose endpoints follow those of the workload's clients, start and send their operations. */
  admitFinalReads(): void {
    const { nodes, config, supervisor } = this.world;
    const firstReader = nodes.length + config.workload.clients;
    supervisor.holdsBack = (event) =>
      event.type === "fault" || (event.type === "arrival" && event.client < firstReader);
  }

  addStepsBeforeFailure(): void {
    this.#stepsLeft += STEPS_BEFORE_FAILURE;
  }

  /** Runs until `overtimeNs` after the end of the run, or until `isDone`. True if `maxSteps` were too few for that. */
  advance(maxSteps: number, overtimeNs: number, isDone: () => boolean): boolean {
    // Timers beyond the end of virtual time all fire at its last instant, so the copy stops before that.
    const untilNs = Math.min(this.#original.now + overtimeNs, Number.MAX_SAFE_INTEGER - 1);
    try {
      return withoutMachine(() => this.#advance(maxSteps, untilNs, isDone));
    } catch (error) {
      if (!isForbidden(error)) throw error;
      this.#isForbidden = true;
      return false;
    }
  }

  #advance(maxSteps: number, untilNs: number, isDone: () => boolean): boolean {
    for (let steps = 0; steps < maxSteps; steps += 1) {
      if (this.#isForbidden || this.isOutOfSteps || this.world.nextEventAt > untilNs || isDone()) return false;
      if (!this.world.step()) return false;
      this.#stepsLeft -= 1;
    }
    return true;
  }
}

/** The `--set` values that put this much of the continuation into the run itself, and so into its trace. */
export function settingsToShow({ now, config }: World, overtimeNs: number): Override[] {
  const { clients, script, until } = config.workload;
  const durationNs = Math.ceil((now + overtimeNs) / seconds(1)) * seconds(1);
  const followsDuration = clients > 0 && script === undefined;
  return [
    ...(followsDuration ? [{ path: "workload.until", value: formatDuration(until) }] : []),
    { path: "duration", value: formatDuration(durationNs) },
  ];
}

/** The faults that heal the cluster at the end of the run, as `--set` values. */
export function settingsToHeal({ now, config }: World, heals: readonly string[]): Override[] {
  return heals.map((heal, nth) => ({
    path: `faults.${config.faults.length + nth}`,
    value: JSON.stringify({ at: formatDuration(now), heal }),
  }));
}

/** A result's `evidenceSettings`. */
export const asFlags = (settings: readonly Override[]): string[] =>
  settings.map(({ path, value }) => `${path}=${value}`);
