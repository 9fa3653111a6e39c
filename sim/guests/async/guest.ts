/**
 * One boot of an async node, seen from the simulator. The user's code runs in a separate V8 context.
 *
 * Calls cross in two directions. `Entries` deliver events into the context, and the `Bridge` lets the context use the
 * runtime's `Ctx` for the clock, the network and the disk. After each event, `#finish` runs the context's event loop
 * until it has nothing to do at the current time.
 *
 * An async node is a JavaScript program that runs on the simulated Node.js: a node of `defineNode`, a service, or a
 * test. A refusal is the error for a feature that is not simulated, and ends the run.
 */
import { DEFAULT_EPOCH_MS } from "../../scenario/services/date.ts";
import type { AnyMessage, Reply, Request, Value } from "../../protocol.ts";
import type { CodeOrigin, CodeTracer } from "../../runtime/process.ts";
import type { ProcessEnding } from "../../runtime/program-error.ts";
import type { DiskFaults } from "../../runtime/host.ts";
import {
  crashFor,
  UnsupportedError,
  type Crash,
  type Fields,
  type GuestCtx,
  type GuestState,
} from "../common/guest.ts";
import { BUNDLE_FILE, type BootInfo, type Bridge, type Computations, type Entries } from "./bridge.ts";
import { COMMAND_HINT } from "./builtins.ts";
import type { NodeBundle } from "./bundle.ts";
import { computationsFor } from "./computations.ts";
import { openContext, type Context } from "./contexts.ts";
import { environmentScript, type Script } from "./environment.ts";
import { builtin, withTimeLimit } from "../../platform/machine.ts";
import type { ServiceReport } from "./service-bridge.ts";
import { SocketTable } from "../common/sockets.ts";
import { Sources } from "./sources.ts";
import { copyOut } from "./values.ts";
import { withPanic } from "./panic.ts";

const BY_ERROR: ProcessEnding = { type: "error" };
/** The file of `ctx.disk` that holds the journal of the node's file system. */
const JOURNAL = "fs";
/** Wall time for a boot. A run's watchdog does not cover the first boots. */
const BOOT_LIMIT_MS = 30_000;
/** TCP segments that no line of the user's code sends, so they are not traced to one. */
const CONTROL_SEGMENTS = new Set(["SYN-ACK", "ACK", "FIN", "RST"]);
/** The limit on the rounds of `#finish` in one event. Beyond it, the process counts as being in an endless loop. */
const MAX_NATIVE_ROUNDS = 100_000;

/** A bundle, compiled once for all boots. */
export class Program {
  readonly bundle: NodeBundle;
  readonly sources: Sources;
  readonly computations: Computations;
  readonly environment = environmentScript();
  readonly script: Script;
  /**
   * An empty script. Evaluating it runs the context's native microtasks, which only code from `eval` or `Function` can
   * queue. Undefined if the bundle uses neither.
   */
  readonly drain: Script | undefined;

  /** `files` are the real paths of files and folders that every disk starts with. */
  constructor(bundle: NodeBundle, { files }: { readonly files?: readonly string[] } = {}) {
    const { Script } = builtin("vm");
    this.bundle = bundle;
    this.sources = new Sources(bundle);
    this.computations = computationsFor(this.sources, files);
    const map = builtin("inspector").url() === undefined ? "" : this.sources.inlineMap();
    this.script = new Script(bundle.text + map, { filename: BUNDLE_FILE });
    this.drain = /(\beval|Function)\(/.test(bundle.text) ? new Script("") : undefined;
  }
}

export class Guest {
  /** Set once the process has ended. */
  crash: Crash | undefined;
  /** What `console.error` last printed in the current event. */
  #lastError: string | undefined;
  /** Set once it has been sent SIGTERM. */
  isTerminating = false;
  /** Returns false if a fault has ended the process before this message. */
  maySend: ((to: string, message: AnyMessage) => boolean) | undefined;
  readonly entries: Entries;
  readonly sockets = new SocketTable();
  readonly #program: Program;
  readonly #ctx: GuestCtx;
  readonly #state: GuestState;
  readonly #context: Context;
  readonly #tracer: CodeTracer | undefined;
  readonly #requests = new Map<number, Request>();
  readonly #diskFaults: DiskFaults | undefined;
  #requestCount = 0;
  /** How often each fault point (a named place for which a fault can wait) has been passed in the current event. */
  readonly #faultPoints = new Map<string, number>();
  #timer: string | undefined;
  #refusal: UnsupportedError | undefined;

  constructor(
    program: Program,
    ctx: GuestCtx,
    state: GuestState,
    boot: Pick<BootInfo, "name" | "isProbe" | "service" | "diskErrors">,
    hooks: Partial<Bridge> = {},
  ) {
    this.#program = program;
    this.#ctx = ctx;
    this.#state = state;
    this.#tracer = ctx.machine.orchestrator?.tracer;
    const hasDiskErrors = boot.diskErrors ?? boot.service !== undefined;
    this.#diskFaults = hasDiskErrors ? ctx.machine.takeDiskFaults?.() : undefined;

    const file = builtin("path").basename(program.bundle.path);
    const info: BootInfo = {
      ...boot,
      id: ctx.self,
      nodes: ctx.nodes,
      options: ctx.options,
      file,
      isTraced: this.#tracer !== undefined,
    };
    const opened = openContext(
      ctx.machine.orchestrator,
      ctx.self,
      { ...this.#bridge(boot.service), ...hooks },
      JSON.stringify(info),
    );
    this.#context = opened.context;
    this.entries = opened.entries;
  }

  boot(): void {
    this.whileStarting(() => {
      this.entries.boot(this.#context.load(this.#program.script));
      this.#finish();
    });
  }

  /** Limits the wall time of events that happen outside a run, where no watchdog does. */
  whileStarting(act: () => void): void {
    withTimeLimit(BOOT_LIMIT_MS, act, () => {
      const message = `${this.#ctx.self} did not finish starting within ${BOOT_LIMIT_MS / 1000}s`;
      throw new UnsupportedError(this.#program.sources.diagnostic("", message, "Look for an endless loop."));
    });
  }

  onMessage(message: AnyMessage, from: string): void {
    this.sockets.onReceived(from, message);
    this.entries.message(message, from);
    this.#finish();
  }

  onRequest(request: Request): void {
    this.#requestCount += 1;
    this.#requests.set(this.#requestCount, request);
    this.entries.request(this.#requestCount, request);
    this.#finish();
  }

  onTimer(): void {
    this.#timer = undefined;
    this.entries.timer();
    this.#finish();
  }

  onSynced(token: number): void {
    this.entries.synced(token);
    this.#finish();
  }

  terminate(): void {
    this.isTerminating = true;
    this.enter(({ service }) => service.terminate());
  }

  /** Handles one event. */
  enter(act: (entries: Entries) => void): void {
    this.#lastError = undefined;
    act(this.entries);
    this.#finish();
  }

  /** Runs the event loop to the end of this event. Throws if the code has used a feature that is not simulated. */
  #finish(): void {
    for (let round = 0; this.entries.finish(); round += 1) {
      this.#program.drain?.runInContext(this.#context.global);
      if (round === MAX_NATIVE_ROUNDS) {
        this.crash ??= { ending: BY_ERROR, reason: "endless loop", message: "is in an endless loop", stack: "" };
      }
      if (this.crash !== undefined) break;
    }

    if (this.#faultPoints.size > 0) this.#faultPoints.clear();
    if (this.#refusal !== undefined) throw this.#refusal;
  }

  /** `copyOut` copies a value out of the context. Its second argument says whether that is a message. */
  #bridge(service: BootInfo["service"]): Bridge {
    const ctx = this.#ctx;
    const { machine } = ctx;
    return {
      ...this.#program.computations,
      clock: () => (service?.epochMs ?? DEFAULT_EPOCH_MS) + Math.floor(ctx.now / 1e6),
      steadyClock: () => machine.steadyNow,
      random: () => machine.random(),
      hasNode: (name) => machine.hasNode(name),
      movesOf: (name) => machine.orchestrator?.movesOf(name) ?? 0,
      setTimer: (kind, afterNs) => this.#setTimer(kind, afterNs),
      noteTimer: (kind, delayNs) => machine.orchestrator?.timers?.add(ctx.self, "sleep", kind, delayNs),
      send: (to, message) => this.#send(to, copyOut(message, true) as unknown as AnyMessage),
      resolveService: () => "",
      report: (json) => this.#onReport(JSON.parse(json) as ServiceReport),
      faultPoint: (name) => this.#onFaultPoint(name),
      resumed: (origin, waitedNs) => this.#tracer?.onResume?.(JSON.parse(origin) as CodeOrigin, waitedNs),
      reached: (origin) => this.#tracer?.onReach?.(JSON.parse(origin) as CodeOrigin),
      reply: (number, reply) => this.#reply(number, reply),
      show: (fields) => this.#show(fields),
      emit: (event, fields) => ctx.emit(event, copyOut(fields, false) as Fields | undefined),
      sometimes: (name) => ctx.sometimes(name),
      log: (level, text) => {
        if (level === "error") this.#lastError = text;
        ctx.log(level, text);
      },
      readJournal: () => this.#readJournal(),
      appendJournal: (entry) => this.#appendJournal(entry, service !== undefined),
      lastCrash: () => JSON.stringify({ lost: machine.lostUnsynced, ...this.#diskFaults?.writeBack.atCrash }),
      isDiskFull: () => this.#diskFaults?.isFull() ?? false,
      failSync: () => this.#diskFaults?.failSync(),
      sync: (token) => ctx.disk.sync(token),
      syncAndHold: () => {
        this.#state.syncs += 1;
        ctx.persist();
      },
      crash: (howJson, message, stack, isIdle) => {
        const how = JSON.parse(howJson) as ProcessEnding | string;
        const ended = typeof how === "string" ? { ending: BY_ERROR, reason: how } : crashFor(how);
        this.crash ??= { ...ended, message: withPanic(message, this.#lastError), stack, isIdle };
      },
      refuse: (what, hint, stack) => {
        const subject = service === undefined ? "an async node" : "a service";
        const advice = service === undefined || service.isTest ? hint : `${hint} ${COMMAND_HINT}`;
        const message = `${subject} cannot use \`${what}\`, which is not simulated`;
        this.#refusal ??= new UnsupportedError(this.#program.sources.diagnostic(stack, message, advice));
      },
    };
  }

  #send(to: string, message: AnyMessage): void {
    if (this.maySend?.(to, message) === false) return;
    this.sockets.onSent(to, message);
    this.#ctx.send(to, CONTROL_SEGMENTS.has(message.type) ? message : this.#traced(message));
  }

  /** In a traced run, attributes a message or a journal entry to the code that produced it. */
  #traced<Output extends object>(output: Output): Output {
    const connection = "fromPort" in output && "id" in output ? (output.id as number) : undefined;
    this.#tracer?.onOutput(output, JSON.parse(this.entries.service.origin(connection)) as CodeOrigin);
    return output;
  }

  #appendJournal(entry: unknown, isService: boolean): void {
    const { disk } = this.#ctx;
    if (isService) this.#diskFaults?.writeBack.onAppend(disk.read(JOURNAL).length);
    disk.append(JOURNAL, this.#traced(copyOut(entry, false) as object) as Value);
  }

  #readJournal(): string {
    const entries = this.#ctx.disk.read(JOURNAL);
    this.#tracer?.onMount?.(this.#ctx.self, entries.length);
    return JSON.stringify(entries);
  }

  /** The operations of requests that still wait for a handler. */
  get unservedOperations(): string[] {
    const handledOperations = this.entries.operations();
    const requestedOperations = new Set([...this.#requests.values()].map(({ f }) => f));
    return [...requestedOperations].filter((f) => !handledOperations.includes(f));
  }

  /** In a node of `defineNode`, a false `always` is a crash, which fails the run. */
  #onReport(report: ServiceReport): void {
    if (report.type !== "violated") return;
    const message = `violated always(): ${report.error.message}`;
    this.crash ??= { ending: BY_ERROR, reason: "violated always()", message, stack: report.error.stack };
  }

  /** Returns true if a fault kills the process at this point. */
  #onFaultPoint(name: string): boolean {
    const count = (this.#faultPoints.get(name) ?? 0) + 1;
    this.#faultPoints.set(name, count);
    this.#ctx.emit(name);
    return this.#ctx.machine.orchestrator?.isKilledAt(this.#ctx.self, name, count) === true;
  }

  /** The context multiplexes its alarms onto one timer of the runtime. Without a `kind`, that timer is cancelled. */
  #setTimer(kind: string | undefined, afterNs: number): void {
    if (this.#timer !== undefined && this.#timer !== kind) this.#ctx.cancelTimer(this.#timer);
    if (kind !== undefined) this.#ctx.setTimer(kind, afterNs);
    this.#timer = kind;
  }

  #reply(number: number, reply: object | undefined): void {
    const request = this.#requests.get(number) as Request;
    this.#requests.delete(number);
    if (reply !== undefined) this.#ctx.reply(request, copyOut(reply, false) as Reply);
  }

  #show(fields: object): void {
    const shown = copyOut(fields, false, this.#state.shown);
    if (Object(shown) !== shown || Array.isArray(shown)) {
      throw new TypeError("node.show needs an object of fields: node.show(() => ({ role, term }))");
    }
    this.#state.shown = shown as Fields;
  }
}
