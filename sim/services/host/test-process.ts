/**
 * The test's one JavaScript context, spread over several machines. Clients share the module's variables, as the calls of
 * an ordinary test do, but each connection belongs to the machine whose call opened it.
 *
 * An event happens on one machine. If the test then sends or logs for another, that action is queued, and a timer with
 * no delay runs it on the right machine.
 */
import { getOrAdd } from "../../data/maps.ts";
import type { GuestCtx } from "../../guests/common/guest.ts";
import { Log, type AnyMessage, type Completion, type Operation, type Value } from "../../protocol.ts";
import { TEST_MACHINE } from "../../scenario/services/config.ts";
import { timerKinds } from "../../guests/async/bridge.ts";
import { Guest } from "../../guests/async/guest.ts";
import type { ServiceReport, TestFunction } from "../../guests/async/service-bridge.ts";
import type { RunningServices } from "./run.ts";
import { TEST_BOOT } from "./test-interface.ts";

export type ClientCtx = GuestCtx & { complete(operation: Operation, completion: Completion): void };
type Action = (ctx: ClientCtx) => void;

/** Runs what another machine's event has queued for this one. */
const WAKE = "wake";
/** Completes the test's disk syncs. Its disk stores nothing, so they take no time. */
const SYNCED = "synced";
/** How many random numbers of a call are recorded for replay. */
const MAX_SAMPLES = 12;
const CONTROL_SEGMENTS = new Set(["SYN", "SYN-ACK", "ACK", "FIN", "RST"]);

export class TestProcess {
  static readonly timers = [WAKE, SYNCED, ...timerKinds];
  readonly guest: Guest;
  /** How many messages with data the test has sent. */
  sent = 0;
  readonly #run: RunningServices;
  readonly #queued = new Map<string, Action[]>();
  /** The machine of each local port. */
  readonly #owners = new Map<number, string>();
  /** The call that opened each local port. */
  readonly #openers = new Map<number, number | undefined>();
  /** For each call that has opened a connection or sent data: whether it has sent data. */
  readonly #hasSent = new Map<number | undefined, boolean>();
  /** The pending disk syncs, each by the id that the guest gave it. The next SYNCED timer completes them. */
  readonly #syncs: number[] = [];
  /** The context of the event in progress. */
  #ctx: ClientCtx;
  /** The recorded random numbers of the call in progress, and how many it has used. */
  #samples: { readonly values: number[]; used: number } | undefined;

  constructor(run: RunningServices, ctx: ClientCtx, onReport: (report: ServiceReport) => void) {
    const { workspace, options } = run;
    const entry = options.deployment.test as string;
    this.#run = run;
    this.#ctx = ctx;

    const hooks = {
      hasNode: (name: string) => run.members.has(name) || name === TEST_MACHINE,
      resolveService: (name: string) => run.resolve(name).join(" "),
      report: (json: string) => onReport(JSON.parse(json) as ServiceReport),
    };
    const service = { ...TEST_BOOT, epochMs: run.epochMs, published: run.published };
    const boot = { name: undefined, isProbe: false, service };
    this.guest = new Guest(workspace.testProgram(entry), this.#sharedCtx(), { shown: {}, syncs: 0 }, boot, hooks);
  }

  /** Begins an event on a machine, and runs the actions queued for it. */
  enter(ctx: ClientCtx): void {
    this.#ctx = ctx;
    for (const action of this.#queued.get(ctx.self)?.splice(0) ?? []) action(ctx);
  }

  /**
   * Runs an action on a machine: immediately if the current event is there, or else in a new event at the same
   * time.
   */
  on(machine: string, action: Action): void {
    if (machine === this.#ctx.self) return action(this.#ctx);
    const queue = getOrAdd(this.#queued, machine, () => []);
    queue.push(action);
    if (queue.length === 1) this.#run.orchestrator.setTimer(machine, WAKE, 0);
  }

  /**
   * Starts the test function `stage` as the call with the id `call`. `random` makes its randomness repeatable: the call
   * gets these numbers first, and fresh ones are appended to the array. That ends when the call first waits, or after
   * `MAX_SAMPLES` numbers.
   */
  call(call: number, stage: TestFunction, argument: object, random?: number[]): void {
    this.#samples = random && { values: random, used: 0 };
    this.guest.enter(({ service }) => service.call(call, stage, this.#ctx.self, JSON.stringify(argument)));
    this.#samples = undefined;
  }

  /** Replays the call's next recorded random number, or else records `fresh` and returns it. */
  #sample(fresh: number): number {
    const samples = this.#samples;
    if (samples === undefined || samples.used === MAX_SAMPLES) return fresh;
    const index = samples.used;
    samples.used += 1;
    samples.values[index] ??= fresh;
    return samples.values[index];
  }

  onTimer(name: string): void {
    if (name === SYNCED) for (const token of this.#syncs.splice(0)) this.guest.onSynced(token);
    else if (name !== WAKE) this.guest.onTimer();
  }

  /** Whether the call tried to connect, and neither it nor its connections sent any data. */
  hasOnlyConnected(call: number): boolean {
    return this.#hasSent.get(call) === false;
  }

  /** Records an outgoing message. Data counts for the running call, and for the call that opened the port. */
  #count(type: string, port: number): void {
    if (type === "SYN" && !this.#openers.has(port)) {
      const call = this.guest.entries.service.runningCall();
      this.#openers.set(port, call);
      if (!this.#hasSent.has(call)) this.#hasSent.set(call, false);
    }

    if (CONTROL_SEGMENTS.has(type)) return;
    this.sent += 1;
    this.#hasSent.set(this.guest.entries.service.runningCall(), true);
    this.#hasSent.set(this.#openers.get(port), true);
  }

  /** Sends a packet from the machine that owns its local port, which may not be that of the current event. */
  #send(to: string, message: AnyMessage): void {
    const { fromPort } = message as AnyMessage & { readonly fromPort: number };
    this.#count(message.type, fromPort);

    const opensPort = message.type === "SYN" || message.type === "UDP";
    if (opensPort && !this.#owners.has(fromPort)) {
      this.#owners.set(fromPort, this.guest.entries.service.machine() ?? this.#ctx.self);
    }
    this.on(this.#owners.get(fromPort) ?? this.#ctx.self, (ctx) => {
      if (this.#run.requests.onSend(ctx.self, to, message)) ctx.send(to, message);
    });
  }

  /**
   * The one context that the test's code sees on all machines. It has an exact clock, and a disk that no fault affects.
   * The orchestrator lets it set timers on a machine other than that of the current event.
   */
  #sharedCtx(): GuestCtx {
    const { orchestrator } = this.#run;
    const { machine, nodes } = this.#ctx;
    const ignore = (): void => undefined;
    const sync = (token?: Value): void => {
      this.#syncs.push(token as number);
      orchestrator.setTimer(TEST_MACHINE, SYNCED, 0);
    };
    return {
      self: TEST_MACHINE,
      nodes,
      options: {},
      get now() {
        return orchestrator.now;
      },
      machine: Object.create(machine, {
        steadyNow: { get: () => orchestrator.now },
        random: { value: () => this.#sample(machine.random()) },
        takeDiskFaults: { value: undefined },
      }) as GuestCtx["machine"],
      disk: { append: ignore, truncate: ignore, sync, read: () => Log.of() },
      setTimer: (name, after) => orchestrator.setTimer(TEST_MACHINE, name, after as number),
      cancelTimer: (name) => orchestrator.cancelTimer(TEST_MACHINE, name),
      send: (to, message) => this.#send(to, message),
      reply: ignore,
      persist: ignore,
      emit: (event, fields) => this.#ctx.emit(event, fields),
      sometimes: (name) => this.#ctx.sometimes(name),
      log: (level, text) =>
        this.on(this.guest.entries.service.machine() ?? this.#ctx.self, (ctx) => ctx.log(level, text)),
    };
  }
}
