/**
 * Repeats a scenario's run up to a moment, which is a virtual time or an event's number. From there a debugger may
 * continue it, or a command may run while the test and the faults are suspended.
 */
import { formatInstant } from "../../explain/index.ts";
import { runningServicesOf } from "../host/protocol.ts";
import { ms } from "../../protocol.ts";
import { withoutMachine } from "../../platform/guard.ts";
import { review, type Run, type RunOptions } from "../../run/run.ts";
import type { RunResult } from "../../result/result.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { TraceEvent, TraceSink } from "../../trace/event.ts";
import type { WorldEvent } from "../../world/event.ts";
import type { World } from "../../world/world.ts";
import { UsageError } from "../../input/usage-error.ts";
import { nextTurn } from "../../platform/next-turn.ts";
import type { Moment } from "../../trace/moment.ts";
import { openRun } from "../../run/probe.ts";
import { OBSERVERS } from "../../observe/index.ts";

/** The number of steps in a slice. Signals and input are handled between slices. */
export const SLICE_STEPS = 200;

/** The time that a program gets to load. Computing takes little virtual time, so only one that waits takes longer. */
const LOADING_NS = ms(100);
const READY_POLL_NS = ms(10);

/** For each event, a checksum of the run up to it. Two runs diverge at the first event whose checksums differ. */
export class Checksums implements TraceSink {
  readonly sums: number[] = [];

  event({ kind, time, node, cause, bytes }: TraceEvent): void {
    let sum = this.sums.at(-1) ?? 0;
    // Mixes the fields as the FNV-1a hash does.
    for (const value of [kind.length, time % 2 ** 32, node, cause, bytes]) sum = Math.imul(sum ^ value, 0x01000193);
    this.sums.push(sum);
  }
}

export interface FaultInEffect {
  readonly id: number;
  readonly kind: string;
  readonly nodes: readonly string[];
}

/**
 * Whether an event is suspended while a debugging command runs. The network, disks and services' timers continue, and
 * the list has their event types. The test, faults and restarts are suspended.
 */
function isHeldBack(event: WorldEvent, world: World): boolean {
  if (event.type === "timer") return world.isClient(event.node);
  if (event.type === "deliver") return world.isClient(event.to);
  return !["corrupt", "connection", "card", "served", "synced", "diskError", "release"].includes(event.type);
}

export class Rerun {
  readonly checksums = new Checksums();
  readonly run: Run;
  readonly world: World;
  readonly #faults = new Map<number, FaultInEffect>();
  /** By node: the event of its last boot. */
  readonly lastBoots = new Map<number, number>();
  /** The event at which `advanceTo` must stop. */
  #lastEvent = Infinity;
  #isFinished = false;

  constructor(scenario: Scenario, programs?: RunOptions["programs"]) {
    const sinks = [this.checksums, { event: (event: TraceEvent) => this.#onEvent(event) }];
    this.run = openRun(scenario, OBSERVERS, { purpose: "control", programs, sinks });
    this.world = this.run.world;
  }

  get faults(): FaultInEffect[] {
    return [...this.#faults.values()];
  }

  /** Whether the instance is listening, or has had the time to load its program. */
  isReady(name: string): boolean {
    const { process, startedNs = Infinity } = runningServicesOf(this.world.supervisor)?.members.get(name) ?? {};
    return process?.isListening === true || this.world.now >= startedNs + LOADING_NS;
  }

  /**
   * Without a moment it runs to the end. Returns false if the run ends before the moment. It stops earlier once the
   * instance `awaited` is ready.
   */
  async advanceTo(
    moment: Moment | undefined,
    progress: { show(): void; clear(): void },
    awaited?: string,
  ): Promise<boolean> {
    const { run, world } = this;
    const untilNs = moment !== undefined && "timeNs" in moment ? moment.timeNs : Infinity;
    this.#lastEvent = moment !== undefined && "event" in moment ? moment.event : Infinity;

    const hasArrived = (): boolean => {
      if (world.events > this.#lastEvent) return true;
      if (world.now >= untilNs && world.nextEventAt > untilNs) return true;
      return awaited !== undefined && this.isReady(awaited);
    };
    const advance = (): boolean =>
      awaited === undefined
        ? run.advance(SLICE_STEPS, untilNs)
        : run.advance(1, Math.min(untilNs, world.now + READY_POLL_NS));

    try {
      while (!hasArrived() && advance()) {
        progress.show();
        await nextTurn();
      }
      // The run may also end just before the requested event, because the last event of a trace is the end itself.
      return moment === undefined || hasArrived() || world.events === this.#lastEvent;
    } finally {
      progress.clear();
      this.#lastEvent = Infinity;
    }
  }

  endedBefore(moment: Moment): UsageError {
    const { events, now } = this.world;
    if ("event" in moment) {
      return new UsageError(`the run has no event ${moment.event}`, `Its events are numbered 0 to ${events}.`);
    }
    return new UsageError(`the run ends before ${formatInstant(moment.timeNs)}`, `It ends at ${formatInstant(now)}.`);
  }

  /** From now on the run does not end, and only the services make progress. */
  holdTestAndFaults(): void {
    this.world.supervisor.holdsBack = (event) => isHeldBack(event, this.world);
  }

  /** Handles up to a slice of events, until `isDone`. If no event is due by `untilNs`, the clock advances to it. */
  step(untilNs: number, isDone: () => boolean): void {
    const { world } = this;
    withoutMachine(() => {
      for (let steps = 0; steps < SLICE_STEPS && !isDone(); steps += 1) {
        if (world.nextEventAt > untilNs) {
          world.runUntil(untilNs);
          return;
        }
        world.step();
      }
    });
  }

  /** The result of the run, which must have reached its end. */
  finish(): RunResult {
    this.#isFinished = true;
    return review(this.run).result;
  }

  /** Releases its instances. */
  close(): void {
    if (!this.#isFinished) withoutMachine(() => this.world.supervisor.finish());
  }

  #onEvent({ id, kind, node, fault, name, data }: TraceEvent): void {
    if (id === this.#lastEvent) this.world.interrupt();
    if (kind === "boot") this.lastBoots.set(node, id);
    if (kind === "faultEnd") this.#faults.delete(fault);
    if (kind !== "fault") return;
    const { nodes, did: tookEffect } = data as { nodes: readonly string[]; did: boolean };
    if (tookEffect) this.#faults.set(fault, { id: fault, kind: name, nodes });
  }
}

export const endingText = ({ virtualTimeNs, verdict, digest }: RunResult): string =>
  `The run has ended at ${formatInstant(virtualTimeNs)}: ${verdict}, digest ${digest}.`;
