/**
 * Plays the part of an init system or orchestrator in a simulated run. It has three duties:
 *
 * - It restarts a process that has exited, and stops one with SIGTERM and then a kill. `rollouts.ts` has rolling deploys.
 * - It holds back the workload and the faults until a test's setup has run, and the final reads until the services have
 *   recovered. A search may also end the run early.
 * - It is the `Orchestrator`, through which users' programs and their test ask about the run. `runtime/process.ts`
 *   documents those methods.
 *
 * `cause` is always the id of a trace event, and `fault` the index of a fault, or -1 for none.
 */
import { ms } from "../../kernel/time.ts";
import { ACTION } from "../../runtime/process.ts";
import type { CodeTracer, Orchestrator, ProcessNote, ProgramAction, TriggeredFault } from "../../runtime/process.ts";
import { TimerLog } from "../../runtime/timer-log.ts";
import type { CallPins, WorldConfig } from "../config.ts";
import type { WorldEvent } from "../event.ts";
import type { UnstartedFault } from "../faults/schedule.ts";
import type { Postponement } from "./postponement.ts";
import { POLL_NS, Rollouts, type Rollout } from "./rollouts.ts";
import type { SimulatedNode } from "./simulated-node.ts";

interface SupervisorWorld {
  readonly now: number;
  readonly events: number;
  readonly config: Pick<WorldConfig, "nodes" | "workload" | "syncsBootFiles" | "seed" | "bootSeed" | "restartSeed">;
  readonly streams: { renew(seed: number): void };
  readonly postponement: Postponement;
  readonly schedules: {
    readonly isAnyEnding: boolean;
    readonly targets: ReadonlyMap<number, unknown>;
    readonly unstarted: readonly UnstartedFault[];
    killsAt(node: string, event: string, count: number): boolean;
    readonly awaitedEvents: readonly string[];
    onEmit(event: string, cause: number, emitter: number, key?: string): readonly number[];
    endsProcess(index: number, node: string): boolean;
  };
  interrupt(): void;
  endpoint(name: string): number;
  clientAt(index: number): { earliestNs: number };
  simulated(index: number): SimulatedNode;
  schedule(after: number, event: WorldEvent): number;
  inEvent(event: number, act: () => void): void;
}

/** Prolongs a run after its workload and its faults. `check`, the final reads and the end wait for it. */
export interface Overtime {
  readonly isHolding: boolean;
  readonly addedNs: number;
  /** Returns the time until the next tick, or undefined once it is over. */
  onTick(hasWorkload: boolean): number | undefined;
}

export type SupervisorEvent = { readonly type: "supervise"; readonly fault: number; readonly cause: number } & (
  | { readonly step: "restart"; readonly node: number }
  | { readonly step: "kill"; readonly node: number; readonly incarnation: number }
  | { readonly step: "overtime" }
  | { readonly step: "conclude"; readonly isDue: () => boolean }
  | { readonly step: "move"; readonly node: number }
  | { readonly step: "deploy"; readonly rollout: Rollout }
);

export type TimedNote = ProcessNote & { readonly atNs: number; readonly event: number };

/** How often a search checks whether it may end the run. */
const CONCLUSION_POLL_NS = ms(200);

/** The origin of a timer that serves no client's operation. */
const withoutOperation = (event: number) => ({ event, operation: -1, attempt: 0 });

export class Supervisor implements Orchestrator {
  readonly notes: TimedNote[] = [];
  onNote: ((note: TimedNote) => void) | undefined;
  readonly timers = new TimerLog();
  /** The event whose handler is running. */
  cause = -1;
  /** The operation that this handler serves. */
  serving: Orchestrator["serving"] = { operation: -1, attempt: 0 };
  readonly tracer: CodeTracer | undefined;
  readonly programs: Orchestrator["programs"];
  /** The run only looks for a failure, so it may end as soon as none is possible. */
  isSearching = false;
  hasSkippedChecks = false;
  hasFinalReads: Orchestrator["hasFinalReads"];
  /** Set once a run that is only searching has nothing left to find. */
  hasConcluded = false;
  /** Set once a debugging session has stopped the run. It then has no end and no triggers, and skips these events. */
  holdsBack: ((event: WorldEvent) => boolean) | undefined;
  readonly #world: SupervisorWorld;
  readonly #rollouts: Rollouts;
  readonly #endListeners: (() => void)[] = [];
  /** The nodes that have been sent SIGTERM. */
  readonly #signalled = new Set<number>();
  readonly #actions: ProgramAction[] = [];
  #hasWorkload = true;
  #hasArrivals = false;
  #overtime: Overtime | undefined;

  constructor(world: SupervisorWorld, tracer?: CodeTracer, programs?: Orchestrator["programs"]) {
    this.programs = programs;
    this.tracer = tracer;
    this.#world = world;
    this.#rollouts = new Rollouts(world, (node, graceNs, fault, cause) => this.stop(node, graceNs, fault, cause));
  }

  onEvent(event: SupervisorEvent): void {
    if (event.step === "conclude") return this.concludeWhen(event.isDue);
    if (event.step === "overtime") return this.#onOvertimeTick(event);

    const { fault, cause } = event;
    this.#world.inEvent(cause, () => {
      switch (event.step) {
        case "deploy":
          return this.#rollouts.advance(event.rollout, fault, cause);
        case "move":
          return this.#rollouts.move(event.node, fault);
        case "restart":
          return this.#world.simulated(event.node).restartAfterExit();
        case "kill":
          return this.#killIfStillRunning(event.node, event.incarnation, fault, cause);
      }
    });
  }

  // Stopping and deploying

  /** Sends SIGTERM, and kills the process if it is still running after the grace period. */
  stop(node: number, graceNs: number, fault: number, cause: number): void {
    const target = this.#world.simulated(node);
    const hasReceivedSignal = target.terminate(fault, cause);
    if (!hasReceivedSignal) return;

    this.#signalled.add(node);
    const { incarnation } = target;
    this.#world.schedule(graceNs, { type: "supervise", step: "kill", node, incarnation, fault, cause });
  }

  #killIfStillRunning(node: number, incarnation: number, fault: number, cause: number): void {
    const target = this.#world.simulated(node);
    if (target.isUp && target.incarnation === incarnation) target.killAfterGrace(fault, cause);
  }

  deploy(rollout: Rollout, fault: number, cause: number): void {
    this.#rollouts.begin(rollout, fault, cause);
  }

  deployedOn(node: string): string | undefined {
    return this.#rollouts.entries.get(this.#world.endpoint(node));
  }

  deploysOn(node: string): number {
    return this.#rollouts.replacements.get(this.#world.endpoint(node)) ?? 0;
  }

  movesOf(node: string): number {
    return this.#rollouts.moves.get(node) ?? 0;
  }

  // The start of the workload

  get hasStarted(): boolean {
    return !this.#world.postponement.isWaiting;
  }

  awaitStart(waitNs: number): void {
    this.#world.postponement.allowUntil(this.now + waitNs);
  }

  /** The test's setup has ended. */
  start(hasWorkload: boolean): void {
    const { config, postponement, streams } = this.#world;
    this.#hasWorkload = hasWorkload;
    this.#syncBootFiles();

    // With a `bootSeed`, the run's own seed applies only from here on.
    if (config.bootSeed !== undefined && postponement.isWaiting) streams.renew(config.seed);
    postponement.start();
  }

  /** Whether a fault or an operation that is due must not start now. */
  holds(event: Extract<WorldEvent, { readonly type: "fault" | "arrival" }>): boolean {
    if (this.#world.postponement.holds(event)) return true;
    if (event.type === "fault") return false;

    const isFirstOperation = this.#hasWorkload && !this.#hasArrivals;
    if (isFirstOperation) this.#syncBootFiles();
    this.#hasArrivals = true;
    return !this.#hasWorkload;
  }

  /** Called before the first fault can start, and again at the first operation. */
  #syncBootFiles(): void {
    const { nodes, syncsBootFiles } = this.#world.config;
    if (syncsBootFiles !== true) return;
    for (const node of nodes) this.#named(node).storage.guestFiles?.flush();
  }

  // The end of the run

  /** How much later the end comes than the scenario says. */
  get delayNs(): number {
    return this.#world.postponement.delayNs + this.overtimeNs;
  }

  get overtimeNs(): number {
    return this.#overtime?.addedNs ?? 0;
  }

  /** `fromNs` is one of the scenario's times. */
  prolongBy(overtime: Overtime, fromNs: number): void {
    this.#overtime = overtime;
    this.#world.postponement.plan(fromNs, { type: "supervise", step: "overtime", fault: -1, cause: -1 });
  }

  #onOvertimeTick(event: SupervisorEvent): void {
    if (this.#world.postponement.holds(event)) return;
    const nextTickNs = this.#overtime?.onTick(this.#hasWorkload);
    if (nextTickNs !== undefined) this.#world.schedule(nextTickNs, event);
  }

  /** Whether the final reads must wait. They then keep their distance from the end of the run. */
  defers(finalReads: Extract<WorldEvent, { readonly type: "lastLook" }>): boolean {
    const { config, postponement } = this.#world;
    if (this.#overtime === undefined || postponement.isWaiting) return postponement.holds(finalReads);

    const dueNs = (config.workload.final?.at ?? 0) + this.delayNs;
    const waitNs = this.#overtime.isHolding ? POLL_NS : dueNs - this.now;
    if (waitNs <= 0) return false;

    this.#world.schedule(waitNs, finalReads);
    return true;
  }

  /** The test has passed. A search, or a run that has its final reads, ends here unless a fault may still start. */
  conclude(): void {
    const isDecided = this.isSearching || this.hasFinalReads?.() === true;
    this.hasConcluded = isDecided && !this.#world.schedules.unstarted.some(mayStillStart);
    if (this.hasConcluded) this.#world.interrupt();
  }

  concludeWhen(isDue: () => boolean): void {
    const mayEndEarly = this.isSearching || this.hasFinalReads !== undefined;
    if (!mayEndEarly) return;

    if (isDue()) return this.conclude();
    this.#world.schedule(CONCLUSION_POLL_NS, { type: "supervise", step: "conclude", isDue, fault: -1, cause: -1 });
  }

  onEnd(listener: () => void): void {
    this.#endListeners.push(listener);
  }

  finish(): void {
    this.cause = this.#world.events - 1;
    for (const listener of this.#endListeners.splice(0)) listener();
  }

  // Faults

  get hasHadFault(): boolean {
    return this.#world.schedules.targets.size > 0;
  }

  get hasActiveFaults(): boolean {
    return this.hasUnendedFaults || this.#overtime?.isHolding === true;
  }

  get hasUnendedFaults(): boolean {
    return this.#rollouts.inProgress > 0 || this.isAnyStopping || this.#world.schedules.isAnyEnding;
  }

  get isAnyStopping(): boolean {
    return [...this.#signalled].some((node) => this.#world.simulated(node).isStopping);
  }

  get awaitedEvents(): readonly string[] {
    return this.#world.schedules.awaitedEvents;
  }

  isKilledAt(node: string, event: string, count: number): boolean {
    if (this.holdsBack !== undefined || !this.hasStarted) return false;
    return this.#world.schedules.killsAt(node, event, count);
  }

  /** Starts the faults that wait for this event of a program. */
  trigger(event: string, node: string, key?: string): readonly TriggeredFault[] {
    if (this.holdsBack !== undefined) return [];

    const { schedules } = this.#world;
    const faults = schedules.onEmit(event, this.cause, this.#world.endpoint(node), key);
    return faults.map((fault) => ({ fault, isKill: schedules.endsProcess(fault, node) }));
  }

  /** Passes an action to a program as a timer that is due at once. The timer's key leads to it through `actionOf`. */
  act(node: string, action: ProgramAction, cause: number): void {
    const key = String(this.#actions.length);
    this.#actions.push(action);
    this.#named(node).apply({ type: "setTimer", name: ACTION, key, after: 0 }, withoutOperation(cause));
  }

  actionOf(key: string): ProgramAction {
    return this.#actions[Number(key)]!;
  }

  // What programs and their test ask

  get now(): number {
    return this.#world.now;
  }

  get restartSeed(): number | undefined {
    return this.#world.config.restartSeed;
  }

  isUp(endpoint: string): boolean {
    return this.#named(endpoint).isUp;
  }

  isPaused(node: string): boolean {
    return this.isUp(node) && !this.#named(node).isRunning;
  }

  isAway(node: string): boolean {
    return !this.#named(node).hasBeenThere;
  }

  setTimer(endpoint: string, name: string, after: number): void {
    this.#named(endpoint).apply({ type: "setTimer", name, key: "", after }, withoutOperation(this.cause));
  }

  cancelTimer(endpoint: string, name: string): void {
    this.#named(endpoint).apply({ type: "cancelTimer", name, key: "" }, withoutOperation(-1));
  }

  pinsOf(client: string, nth: number): CallPins | undefined {
    const { nodes, workload } = this.#world.config;
    const clientIndex = this.#world.endpoint(client) - nodes.length;
    const calls = workload.script?.filter((call) => call.client === clientIndex);
    return calls?.[nth]?.pins;
  }

  holdClient(client: string, untilNs: number): void {
    this.#world.clientAt(this.#world.endpoint(client)).earliestNs = untilNs - this.delayNs;
  }

  note(note: ProcessNote): void {
    const timedNote = { ...note, atNs: this.now, event: Math.max(0, this.cause) };
    this.notes.push(timedNote);
    this.onNote?.(timedNote);
  }

  #named(endpoint: string): SimulatedNode {
    return this.#world.simulated(this.#world.endpoint(endpoint));
  }
}

/** A fault that waits for an event, at any time. */
function mayStillStart({ config: { start } }: UnstartedFault): boolean {
  return start.type === "when" && start.between === undefined;
}
