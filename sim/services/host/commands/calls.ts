/**
 * The workload of a test that is made of commands. Each operation of a client is a call, which runs one command (a
 * driver). That is the test's `client` command, or one of the workload commands of an Antithesis test template. Calls
 * wait in order until they may start, and are killed at their timeout. An exclusive call runs alone. A singleton is the
 * workload's only call. The orchestrator generates the operations, and `orchestrator.start(false)` stops that.
 */
import { ms } from "../../../kernel/time.ts";
import type { Operation } from "../../../protocol.ts";
import type { CallOutcome, UserError } from "../../../runtime/process.ts";
import { MAX_RUNNING_COMMANDS, type TestCommands } from "../../../scenario/services/test-commands.ts";
import type { RunningServices } from "../run.ts";
import type { ClientCtx } from "../test-process.ts";
import type { CommandStart, Launcher } from "./launcher.ts";
import type { Outcome } from "./outcome.ts";
import type { Driver, Plan } from "./plan.ts";
import type { Ending } from "./running-command.ts";

interface Call extends CommandStart {
  readonly iteration: number;
  readonly invoked: Operation;
  readonly isExclusive: boolean;
  /** Set if it chose among several drivers. */
  readonly random: readonly number[] | undefined;
  readonly startedNs: number;
  /** Whether this is its client's first call. */
  readonly isFirst: boolean;
  isRunning: boolean;
}

/** The key of this timer is the operation's number. */
export const TIMEOUT = "timeout";
/**
 * Computing takes no virtual time, so back-to-back commands would run thousands of times in a virtual second. Unless the
 * scenario sets their pace, the next call waits for about as long as the last would have taken on a real machine.
 */
const PACE_NS = { least: ms(100), perSystemCall: ms(0.1) };

export const realTimeOf = (systemCalls: number): number => systemCalls * PACE_NS.perSystemCall;

export class CommandCalls {
  /** The JUnit tests that passed, and one for each command that passed without a report. */
  evidence = 0;
  /** The first call of a suite has failed before it contacted a service, so repeating it would show nothing. */
  cannotStart = false;
  readonly #run: RunningServices;
  readonly #test: TestCommands;
  readonly #plan: Plan;
  readonly #launcher: Launcher;
  readonly #onEnd: () => void;
  /** Those that run or wait, in the order of their start. */
  readonly #calls = new Set<Call>();
  /** By client: how many calls it has made, and the next `iteration`. */
  readonly #progress = new Map<string, { readonly calls: number; readonly next: number }>();

  constructor(run: RunningServices, test: TestCommands, plan: Plan, launcher: Launcher, onEnd: () => void) {
    this.#run = run;
    this.#test = test;
    this.#plan = plan;
    this.#launcher = launcher;
    this.#onEnd = onEnd;
  }

  /** When each started. */
  get inFlight(): number[] {
    return [...this.#calls].map(({ startedNs }) => startedNs);
  }

  /** Counts a call, and returns its iteration number. `pinned` overrides the client's next number. */
  takeIteration(client: string, pinned?: number): number {
    const { calls = 0, next = 0 } = this.#progress.get(client) ?? {};
    this.#progress.set(client, { calls: calls + 1, next: (pinned ?? next) + 1 });
    return pinned ?? next;
  }

  onOperation(ctx: ClientCtx, invoked: Operation): void {
    const { orchestrator, options } = this.#run;
    const { drivers, isSingleton } = this.#plan;
    if (isSingleton) {
      const hasCalled = this.#progress.size > 0;
      if (hasCalled) return ctx.complete(invoked, { type: "fail", error: "skipped" });
      // This ends the workload: no further call is generated.
      orchestrator.start(false);
    }

    // Pins are the iteration and the random choice that the scenario fixes for this call.
    const pins = orchestrator.pinsOf(ctx.self, this.#progress.get(ctx.self)?.calls ?? 0);
    const random = drivers.length > 1 ? [pins?.random?.[0] ?? ctx.machine.random()] : undefined;
    const driver = drivers[Math.floor((random?.[0] ?? 0) * drivers.length) % drivers.length] as Driver;
    const isFirst = !this.#progress.has(ctx.self);
    const iteration = this.takeIteration(ctx.self, pins?.iteration);

    const { operation } = invoked;
    const common = { stage: "client", machine: ctx.self, startedNs: orchestrator.now, isRunning: false } as const;
    this.#calls.add({ ...common, ...driver, iteration, invoked, operation, random, isFirst });
    if (options.timeoutNs <= options.durationNs) ctx.setTimer(TIMEOUT, options.timeoutNs, String(operation));
    this.#startWaiting(ctx.self);
  }

  onTimeout(key: string): void {
    const timedOut = [...this.#calls].find(({ operation }) => String(operation) === key);
    if (timedOut !== undefined) this.#stop(timedOut);
  }

  stopAll(): void {
    for (const call of [...this.#calls].toReversed()) this.#stop(call);
  }

  onRunEnd(): void {
    for (const call of this.#calls) this.#note(call, "pending");
  }

  #stop(call: Call): void {
    if (call.isRunning) return this.#launcher.kill(call);
    this.#calls.delete(call);
    const machine = this.#launcher.machine(call.machine);
    machine.wake(() => machine.ctx.complete(call.invoked, { type: "fail", error: "it never started" }));
  }

  /**
   * Starts the calls that may run. Invariant: a client's calls start in order, with a limit on how many run at
   * once, and an exclusive call starts only when all earlier calls have ended, and blocks all later ones.
   */
  #startWaiting(current: string): void {
    // With the test's `overlap`, a client may start a call while its earlier ones still run.
    const callsPerClient = this.#test.overlap ? Math.floor(MAX_RUNNING_COMMANDS / this.#launcher.clients) : 1;
    const earlier = new Map<string, number>();
    for (const call of this.#calls) {
      const ahead = earlier.get(call.machine) ?? 0;
      if (call.isExclusive && earlier.size > 0) return;
      if (!call.isRunning && ahead < Math.max(1, callsPerClient)) this.#start(call, current);
      if (call.isExclusive) return;
      earlier.set(call.machine, ahead + 1);
    }
  }

  /** `current` is the machine whose event is in progress. */
  #start(call: Call, current: string): void {
    const start = (): void => this.#launcher.start(call, (outcome, ending) => this.#finish(call, outcome, ending));
    call.isRunning = true;
    if (call.machine === current) start();
    else this.#launcher.machine(call.machine).wake(start);
  }

  /** Records how a call ended, completes its operation, and starts the calls that waited for it. */
  #finish(call: Call, { error, tests, doubt }: Outcome, { exit, systemCalls, operations, hasSent }: Ending): void {
    const { ctx } = this.#launcher.machine(call.machine);
    const { now } = this.#run.orchestrator;
    this.#calls.delete(call);
    ctx.cancelTimer(TIMEOUT, String(call.operation));

    const isLate = now - call.startedNs >= this.#run.options.timeoutNs;
    // An HTTP error is noted only if the call passed without checking anything. A test in a JUnit report may expect the
    // error, and a recorded read of a missing key may get a 404.
    const isUnchecked = error === undefined && tests === undefined && operations === 0;
    const ignoredStatus = isUnchecked ? this.#run.requests.errorStatusOf(call.invoked.operation) : undefined;
    // A driver that is killed to make way for a template's `eventually_` command has neither failed nor succeeded.
    if (exit !== undefined || isLate) {
      this.#note(call, error === undefined ? "ok" : "error", { error, ignoredStatus, doubt });
    }
    if (exit !== undefined && error !== undefined) {
      this.#noteEarlyFailure(call, error);
      if (!hasSent) this.#onSilentFailure(call);
    }
    if (error === undefined) this.evidence += tests ?? 1;

    const costNs = Math.max(PACE_NS.least, realTimeOf(systemCalls));
    if (!this.#test.isPaced) this.#run.orchestrator.holdClient(call.machine, call.startedNs + costNs);
    ctx.complete(call.invoked, error === undefined ? { type: "ok" } : { type: "fail", error: error.message });
    this.#startWaiting(call.machine);
    this.#onEnd();
  }

  /**
   * For a call that failed without sending a packet. If it was the first call of the only client, with no fault active,
   * the suite cannot start, and the workload stops. This applies only to a test whose `client` also serves as its
   * `check`.
   */
  #onSilentFailure({ isFirst }: Call): void {
    const isAlone = isFirst && this.#launcher.clients === 1 && !this.#test.overlap;
    if (!isAlone || !this.#plan.checksWithClient || this.#run.orchestrator.hasActiveFaults) return;
    this.cannotStart = true;
    this.#run.orchestrator.start(false);
  }

  /** Notes the failure of a client's first call, or of a template's driver. It counts only if no fault preceded it. */
  #noteEarlyFailure({ machine: node, iteration, isFirst }: Call, error: UserError): void {
    if (!isFirst && this.#test.template === undefined) return;
    const call = `iteration ${iteration}`;
    this.#run.orchestrator.note({ type: "failed", stage: "client", node, call, ...error });
  }

  #note(
    { machine: node, startedNs, operation, iteration, random }: Call,
    outcome: CallOutcome,
    details?: Pick<Outcome, "error" | "doubt"> & { readonly ignoredStatus: number | undefined },
  ): void {
    this.#run.orchestrator.note({ type: "call", node, startedNs, outcome, ...details, operation, iteration, random });
  }
}
