/**
 * Runs one node or client program for the explorer. It restores a saved state, runs one input, and saves the result.
 *
 * It replaces the simulator's network, clock and disk. Nothing is scheduled: sends are collected in `Effects`, a timer
 * is only a name that the search may fire at any point, and the clock stands still during a step.
 *
 * For each step, the caller uses `run`, then optionally `completeSyncs`, and then `save`. The other public methods
 * are the runtime's callbacks. What a process "shows" is the view of its state that invariants get.
 */
import { addTo } from "../../data/maps.ts";
import type { Completion, Operation, Reply, Request } from "../../protocol.ts";
import type { Body } from "../../runtime/body.ts";
import type { Device, Held, SyncToken } from "../../runtime/durability/durability.ts";
import { isForbidden } from "../../runtime/forbidden.ts";
import { originAt, type Host, type HostEffect, type Input } from "../../runtime/host.ts";
import { programOf } from "../../runtime/program.ts";
import type { RequestTimer } from "../../runtime/requests/requester.ts";
import { HandlerFailure, Runtime, type Routing } from "../../runtime/runtime.ts";
import type { State } from "../../runtime/snapshot.ts";
import { askTimers } from "../../world/schedule/step.ts";
import type { Setup } from "../setup.ts";
import type { Interner } from "../values/interner.ts";
import type { Enumerator } from "./choices.ts";
import { Disk, type DiskState } from "../../walk/disk.ts";
import type { Observation } from "./evaluation.ts";
import { restoredFields, sharingOf, type Sharing } from "./fields.ts";
import type { Message, Messages } from "./messages.ts";

/** Everything about a node or client program that affects its future. It holds names, not endpoint numbers. */
export interface ProcessState {
  /** How often it has booted. */
  readonly incarnation: number;
  readonly fields: State;
  /** Which fields are frozen or hold the same object; see `fields.ts`. */
  readonly sharing: Sharing;
  readonly timers: ReadonlySet<readonly [name: string, key: string]>;
  readonly disk: DiskState;
  /** The messages that may be sent only once a sync completes, by receiver. */
  readonly held: ReadonlyMap<string, readonly Pick<Held, "outgoing" | "until">[]>;
  /** The syncs that a handler waits for. */
  readonly tokens: readonly SyncToken[];
  readonly routing: Routing | undefined;
  /** The pending operations, if the process is a client program. */
  readonly open: ReadonlySet<number>;
}

export type LocalInput =
  | Message
  | { readonly type: "boot" | "sync" }
  | { readonly type: "timer"; readonly name: string; readonly key: string }
  // `keeps` is the number of unsynced writes that survive the crash.
  | { readonly type: "crash"; readonly keeps: number }
  | { readonly type: "operation"; readonly operation: Operation };

export type ClientEvent =
  | { readonly type: "invoke"; readonly operation: Operation }
  | { readonly type: "complete"; readonly operation: number; readonly completion: Completion };

/** What one input did besides changing the process. */
export interface Effects {
  readonly sends: Message[];
  /** What was sent, before it was interned. */
  readonly bodies: Body[];
  readonly observations: Observation[];
  readonly clientEvents: ClientEvent[];
  /** The names passed to `ctx.emit`, and to `ctx.sometimes`. */
  readonly emitted: string[];
  readonly marked: string[];
  /** What invariants see of the process afterwards. */
  shown: State | undefined;
  /** The first operation number that is still unused. */
  nextOperation: number;
  /** How many syncs completed within the step. */
  syncs: number;
  readsClock: boolean;
  hasThrown: boolean;
}

/**
 * Nothing is traced here, so every effect gets the same dummy origin. The zeros passed as event ids are dummies too.
 */
const ORIGIN = originAt(0);
/** The runtime's own timers, for the requests that a process makes. `askTimers` gives the name of each. */
const askTimerTypes = Object.keys(askTimers) as RequestTimer["type"][];

export class StepHost implements Host, Device {
  incarnation = 0;
  readonly buffer = new Disk();
  readonly isStrict = true;
  readonly isFull = false;
  readonly #setup: Setup;
  readonly #index: number;
  readonly #interner: Interner;
  readonly #messages: Messages;
  readonly #choices: Enumerator;
  readonly #runtime: Runtime;
  /** Whether an invariant or the goal looks at what this process shows. */
  readonly #isObserved: boolean;
  #timers = new Map<string, readonly [name: string, key: string]>();
  #open = new Set<number>();
  #now = 0;
  #effects = noEffects(undefined, 0);
  /** What was shown before the running handler; between handlers, what is shown now. */
  #before: State | undefined;

  constructor(setup: Setup, index: number, interner: Interner, messages: Messages, choices: Enumerator) {
    const { topology, invariants } = setup;
    this.#setup = setup;
    this.#index = index;
    this.#interner = interner;
    this.#messages = messages;
    this.#choices = choices;

    const hasGoal = setup.stuck !== undefined && topology.protocol.explore?.goal !== undefined;
    const hasObservers = invariants.length > 0 || hasGoal;
    const canShow = !topology.isClient(index) || programOf(topology.protocol)?.inspect !== undefined;
    this.#isObserved = hasObservers && canShow;
    this.#runtime = new Runtime(topology, index, this, this);
  }

  /** `now`: what the clock shows during the step. */
  run(state: ProcessState, shown: State | undefined, input: LocalInput, nextOperation: number, now: number): Effects {
    this.#restore(state);
    this.#effects = noEffects(shown, nextOperation);
    this.#before = shown;
    this.#now = now;
    this.#dispatch(input);
    return this.#effects;
  }

  /** Completes the syncs that the last `run` started, unless a handler waits for one. */
  completeSyncs(): void {
    // `syncing` is negative if no sync is in progress.
    while (this.isUp && this.buffer.syncing >= 0 && this.#runtime.durability.waiting.tokens.length === 0) {
      this.#dispatch({ type: "sync" });
      this.#effects.syncs += 1;
    }
  }

  /** The state after `run`. */
  save(): ProcessState {
    const { held, tokens } = this.#runtime.durability.waiting;
    // A saved state has names instead of endpoint numbers, so that symmetry reduction can rename nodes.
    const byReceiver = new Map<string, Pick<Held, "outgoing" | "until">[]>();
    for (const { outgoing, until } of held) {
      const receiver = "to" in outgoing ? this.#setup.topology.nameOf(outgoing.to) : "";
      const send = {
        outgoing: "to" in outgoing ? { ...outgoing, to: -1 } : outgoing,
        // Relative, so that states which differ only in the number of earlier writes are equal.
        until: this.buffer.relative(until),
      };
      addTo(byReceiver, receiver, send);
    }

    const fields = this.#runtime.actor.fields();
    return {
      incarnation: this.incarnation,
      fields,
      sharing: sharingOf(fields, this.#setup.topology.nameOf(this.#index)),
      timers: new Set([...this.#timers].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, timer]) => timer)),
      disk: this.buffer.save(),
      held: byReceiver,
      tokens: tokens.map(({ version, token }) => ({ version: this.buffer.relative(version), token })),
      routing: this.#runtime.routing(),
      open: this.#open,
    };
  }

  #restore({ incarnation, fields, sharing, timers, disk, held, tokens, routing, open }: ProcessState): void {
    const { topology } = this.#setup;
    this.incarnation = incarnation;
    this.#runtime.restore(restoredFields(fields, sharing), routing);
    this.#timers = new Map([...timers].map((timer) => [timer.join("\n"), timer]));
    this.#open = new Set(open);
    this.buffer.restore(disk);

    const sends = [...held].flatMap(([receiver, waiting]) =>
      waiting.map(({ outgoing, until }) => ({
        outgoing: "to" in outgoing ? { ...outgoing, to: topology.endpoint(receiver) } : outgoing,
        until,
        origin: ORIGIN,
      })),
    );
    this.#runtime.durability.restore({ held: sends.sort((a, b) => a.until - b.until), tokens });
  }

  #dispatch(input: LocalInput): void {
    switch (input.type) {
      case "message":
        if (this.#runtime.accepts(input)) this.#runtime.receive(input, 0);
        return;
      case "timer":
        return this.#fire(input.name, input.key);
      case "sync":
        this.buffer.endSync();
        return this.#runtime.durability.onSynced(0);
      case "operation":
        this.#open.add(input.operation.operation);
        return this.handle(input);
      case "crash":
        this.#runtime.stop();
        this.#timers.clear();
        this.buffer.crash(input.keeps);
    }

    // A first boot, or the restart that follows a crash at once.
    this.incarnation += 1;
    this.handle({ type: "boot" });
  }

  /** A timer is either the protocol's own, or the runtime's for a request that the process has made. */
  #fire(name: string, key: string): void {
    this.#timers.delete(`${name}\n${key}`);
    const type = askTimerTypes.find((candidate) => askTimers[candidate] === name);
    if (type === undefined) this.handle({ type: "timer", name, key });
    else this.#runtime.onRequestTimer({ type, client: this.#index, operation: Number(key) });
  }

  /** As in the simulator, replies and events are checked while the effects run, and the change afterwards. */
  handle(input: Input): void {
    const requestedEffects = this.#runtime.step(input);
    if (requestedEffects instanceof HandlerFailure) {
      this.#effects.hasThrown = true;
      return;
    }

    const before = this.#effects.shown;
    const after = this.#isObserved ? this.#show() : undefined;
    this.#before = before;
    this.#effects.shown = after;
    this.#runtime.performAll(requestedEffects, ORIGIN);

    const hasChanged = after !== before || (after !== undefined && input.type === "boot");
    if (hasChanged) {
      this.#effects.observations.push({
        type: this.#setup.topology.isClient(this.#index) ? "clientChange" : "change",
        before,
        now: after,
      });
    }
    this.#before = this.#effects.shown;
  }

  #show(): State | undefined {
    try {
      return this.#interner.intern(this.#runtime.actor.show());
    } catch (error) {
      if (isForbidden(error)) throw error;
      this.#effects.hasThrown = true;
      return undefined;
    }
  }

  apply(effect: HostEffect): void {
    switch (effect.type) {
      case "setTimer":
        this.#timers.set(`${effect.name}\n${effect.key}`, [effect.name, effect.key]);
        break;
      case "cancelTimer":
        this.#timers.delete(`${effect.name}\n${effect.key}`);
        break;
      case "emit":
        this.#emit(effect.event, effect.fields);
        break;
      case "sometimes":
        this.#effects.marked.push(effect.name);
        break;
      case "complete":
        if (this.#open.delete(effect.operation)) this.#effects.clientEvents.push(effect);
        break;
      case "invoke":
        this.#open.add(effect.operation.operation);
        this.#effects.clientEvents.push(effect);
        break;
    }
  }

  #emit(event: string, fields: unknown): void {
    const { emitted, observations, shown: now } = this.#effects;
    emitted.push(event);
    if (this.#setup.invariants.some(({ onEvent }) => onEvent?.[event] !== undefined)) {
      observations.push({ type: "event", event, fields, before: this.#before, now });
    }
  }

  onReplied(request: Request, reply: Reply): void {
    const { observations, shown: now } = this.#effects;
    if (this.#setup.invariants.some(({ onReply }) => onReply !== undefined)) {
      observations.push({ type: "reply", request, reply, before: this.#before, now });
    }
  }

  send(to: number, name: string, body: Body, _cause: number, operation: number, attempt: number): number {
    this.#effects.bodies.push(body);
    this.#effects.sends.push(this.#messages.of(this.#index, to, name, body, operation, attempt));
    return 0;
  }

  /** Sets a request's timer. The returned handle encodes only its type and operation, so equal states stay equal. */
  schedule(_after: number, { type, operation }: RequestTimer): number {
    this.apply({ type: "setTimer", name: askTimers[type], key: String(operation), after: 0 });
    return 1 + operation * askTimerTypes.length + askTimerTypes.indexOf(type);
  }

  /** Decodes a handle from `schedule`. */
  cancel(handle: number): void {
    const type = askTimerTypes[(handle - 1) % askTimerTypes.length];
    const key = String(Math.floor((handle - 1) / askTimerTypes.length));
    if (type !== undefined) this.apply({ type: "cancelTimer", name: askTimers[type], key });
  }

  get clockNow(): number {
    this.#effects.readsClock = true;
    return this.#now;
  }

  /** A crashed node restarts at once here, so a process is down only after its handler has thrown. */
  get isUp(): boolean {
    return !this.#effects.hasThrown;
  }

  members(): readonly number[] {
    return this.#setup.topology.founders.map((_, index) => index);
  }

  choices(): Enumerator {
    return this.#choices;
  }

  nextOperation(): number {
    return this.#effects.nextOperation++;
  }

  /** Client programs do not crash here. */
  latestSession(): number {
    return 1;
  }

  isPending(operation: number): boolean {
    return this.#open.has(operation);
  }

  onSaved(): number {
    return 0;
  }

  // Completing a sync is a separate step, the disk never fills up, and nothing is recorded.
  startSync(): void {}
  onWritten(): void {}
  onRefused(): void {}
  onMarker(): void {}
}

const noEffects = (shown: State | undefined, nextOperation: number): Effects => ({
  sends: [],
  bodies: [],
  observations: [],
  clientEvents: [],
  emitted: [],
  marked: [],
  shown,
  nextOperation,
  syncs: 0,
  readsClock: false,
  hasThrown: false,
});
