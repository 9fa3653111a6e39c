/**
 * Schedules a test that is made of commands. When the services are ready it runs `setup`, then the workload, and then
 * `check`, which is retried. An Antithesis template's `anytime_` commands run beside the workload, and its
 * `eventually_` or `finally_` command runs once before `check`.
 *
 * The plan's `drivers` are the workload's commands: each call runs one. A note is a record for the verdict, such as
 * "`setup` passed". This class writes the same notes as a test in JavaScript.
 */
import { ms, seconds } from "../../../kernel/time.ts";
import type { AnyMessage, Operation } from "../../../protocol.ts";
import type { Orchestrator, TestStage } from "../../../runtime/process.ts";
import { TEST_MACHINE, type Command } from "../../../scenario/services/config.ts";
import type { TestCommands } from "../../../scenario/services/test-commands.ts";
import { CHECK, CheckSchedule } from "../check-schedule.ts";
import type { Loader } from "../loader.ts";
import type { RunningServices } from "../run.ts";
import type { ClientCtx } from "../test-process.ts";
import { CommandCalls, TIMEOUT } from "./calls.ts";
import { Launcher, type CommandStart } from "./launcher.ts";
import { TestMachine } from "./machine.ts";
import type { Outcome } from "./outcome.ts";
import { placementOf } from "./placement.ts";
import { planOfCommands, planOfTemplate, type Plan } from "./plan.ts";
import type { TestSite } from "./running-command.ts";
import { SharedFolder } from "./shared-folder.ts";

// The names of timers.
const READY = "ready";
const ANYTIME = "anytime";
const ENDING = "ending";
const POLL_NS = ms(10);
/** The pause between two of a template's `anytime_` commands. */
const ANYTIME_PAUSE_NS = ms(500);
/** The longest that a template waits for `setup_complete`, once a program has started an SDK. */
const MAX_SETUP_WAIT_NS = seconds(30);
const FIRST_CLIENT = "c1";

export class CommandDriver {
  static readonly timers = [READY, CHECK, ENDING, ANYTIME, TIMEOUT, ...TestMachine.timers];
  /** A test of commands does not poll for a leader. `TestDriver` has the same field. */
  readonly leadership = undefined;
  readonly #run: RunningServices;
  readonly #orchestrator: Orchestrator;
  readonly #test: TestCommands;
  readonly #site: TestSite;
  readonly #launcher: Launcher;
  readonly #plan: Plan;
  readonly #calls: CommandCalls;
  readonly #schedule: CheckSchedule;
  /** True until the services are ready and `setup` starts. */
  #isWaiting = true;
  /** `setup` has passed, and the workload has started. */
  #hasStarted = false;
  /** The first attempt of `check` has begun. */
  #isEnding = false;
  /** The count of TCP segments with data that the test had sent, when the workload started and when `check` did. */
  readonly #sent: { atStart?: number; atCheck?: number } = {};

  constructor(run: RunningServices, test: TestCommands, loader: Loader, machine: ClientCtx["machine"]) {
    const { service, templates } = placementOf(test, run.workspace);
    const random = (): number => machine.random();
    this.#run = run;
    this.#orchestrator = run.orchestrator;
    this.#test = test;
    this.#site = { run, service, program: loader.open(service, run.workspace), folder: new SharedFolder(), sent: 0 };
    this.#launcher = new Launcher(this.#site);
    this.#plan = templates === undefined ? planOfCommands(test) : planOfTemplate(test, templates, random);
    this.#schedule = new CheckSchedule(run, () => this.#calls.inFlight);
    this.#calls = new CommandCalls(run, test, this.#plan, this.#launcher, () => this.#schedule.onCallEnd());
    run.onEnd(() => this.#onRunEnd());
  }

  onBoot(ctx: ClientCtx): void {
    this.#run.addClient(ctx.self);
    this.#launcher.onBoot(ctx);
    if (ctx.self === TEST_MACHINE) ctx.setTimer(READY, ms(1));
  }

  onTimer(ctx: ClientCtx, name: string, key: string): void {
    if (name === TIMEOUT) this.#calls.onTimeout(key);
    else if (name === READY) this.#onReady(ctx);
    else if (name === CHECK) this.#tryCheck();
    else if (name === ENDING) this.#check();
    else if (name === ANYTIME) this.#runAnytime(ctx);
    else this.#launcher.machine(ctx.self).onTimer(name, key);
  }

  onMessage(ctx: ClientCtx, message: AnyMessage, from: string): void {
    this.#run.requests.onReceive(ctx.self, from, message);
    this.#launcher.machine(ctx.self).onMessage(message, from);
  }

  onOperation(ctx: ClientCtx, operation: Operation): void {
    this.#calls.onOperation(ctx, operation);
  }

  /** Polls until the services are ready, and then runs `setup`. */
  #onReady(ctx: ClientCtx): void {
    const { assertions } = this.#run;
    const needsSetupComplete = this.#test.template !== undefined && assertions.awaitsSetup === true;
    const isStillWaiting = needsSetupComplete && this.#orchestrator.now < MAX_SETUP_WAIT_NS;
    if (!this.#run.isReady || isStillWaiting) return ctx.setTimer(READY, POLL_NS);

    this.#isWaiting = false;
    this.#run.noteUnready();
    const { setup, drivers, check } = this.#plan;
    const stages = Object.entries({ setup, client: drivers, check }).flatMap(([stage, commands]) =>
      commands.length > 0 ? (stage as TestStage) : [],
    );
    this.#orchestrator.note({ type: "loaded", stages, node: TEST_MACHINE });

    this.#inTurn(setup, { stage: "setup", machine: TEST_MACHINE }, (outcome) => {
      // Unlike `check`, `setup` is not meant to test anything.
      this.#report("setup", TEST_MACHINE, { ...outcome, tests: 0 });
      if (outcome.error === undefined) this.#start(ctx);
    });
  }

  /** Runs the commands in sequence until one fails. `tests` sums their tests, with 1 for a command without a report. */
  #inTurn(
    commands: readonly Command[],
    launch: Omit<CommandStart, "command">,
    onEnd: (sum: Outcome) => void,
    tests = 0,
  ): void {
    const [command, ...rest] = commands;
    if (command === undefined) return onEnd({ error: undefined, tests });
    this.#launcher.start({ ...launch, command }, (outcome) => {
      if (outcome.error !== undefined) return onEnd(outcome);
      this.#inTurn(rest, launch, onEnd, tests + (outcome.tests ?? 1));
    });
  }

  #report(stage: "setup" | "check", node: string, { error, tests = 0 }: Outcome): void {
    const { racing } = this.#schedule;
    if (error === undefined) this.#orchestrator.note({ type: "passed", stage, node, assertions: tests });
    else this.#orchestrator.note({ type: "failed", stage, node, ...error, racing });
    this.#launcher.machine(node).ctx.emit(`test.${stage}`, { passed: error === undefined });
  }

  #start(ctx: ClientCtx): void {
    const { drivers, background, check } = this.#plan;
    this.#hasStarted = true;
    this.#sent.atStart = this.#site.sent;
    this.#orchestrator.start(drivers.length > 0);
    if (background.length > 0) ctx.setTimer(ANYTIME, POLL_NS);
    if (check.length > 0) this.#schedule.plan();
  }

  /** Starts a random `anytime_` command, and schedules the next one when it ends. */
  #runAnytime(ctx: ClientCtx): void {
    const { background } = this.#plan;
    const { now, delayNs } = this.#orchestrator;
    if (this.#isEnding || now > this.#run.options.checkFromNs + delayNs) return;
    const command = background[Math.floor(ctx.machine.random() * background.length)] as Command;
    const launch = { stage: "anytime", machine: TEST_MACHINE, command } as const;
    this.#launcher.start(launch, () => ctx.setTimer(ANYTIME, ANYTIME_PAUSE_NS));
  }

  /** Handles the CHECK timer. A control run may delay the first attempt by `endingDelayNs`. */
  #tryCheck(): void {
    if (this.#plan.stopsDrivers && !this.#orchestrator.hasActiveFaults) this.#calls.stopAll();
    if (!this.#schedule.begin()) return;

    this.#isEnding = true;
    this.#sent.atCheck ??= this.#site.sent;
    const { endingDelayNs } = this.#run.options;
    if (endingDelayNs === undefined || this.#schedule.attempts > 1) this.#check();
    else this.#orchestrator.setTimer(TEST_MACHINE, ENDING, endingDelayNs);
  }

  /** One attempt of `check`. A template's commands run only in the first attempt, and their failure is final. */
  #check(): void {
    const { check, checksOnce, checksWithClient } = this.#plan;
    // Without a `check` command, one more run of `client` replaces it, on the first client if that is up.
    const isOnClient = checksWithClient && this.#run.hasMachine(FIRST_CLIENT) && this.#orchestrator.isUp(FIRST_CLIENT);
    const machine = isOnClient ? FIRST_CLIENT : TEST_MACHINE;
    const iteration = checksWithClient ? this.#calls.takeIteration(FIRST_CLIENT) : undefined;
    const launch = { stage: "check", machine, iteration } as const;
    // The first `checksOnce` commands are a template's. They may be destructive, so they are never retried.
    const once = this.#schedule.attempts === 1 ? check.slice(0, checksOnce) : [];
    const retried = check.slice(checksOnce);

    const endAttempt = (outcome: Outcome, isFinal = this.#calls.cannotStart): void => {
      this.#report("check", machine, outcome);
      this.#schedule.onAttemptEnd(outcome.error, isFinal);
    };
    const startedNs = this.#orchestrator.now;
    // `wake` runs the commands in a new event of that machine, at the current time.
    this.#launcher.machine(machine).wake(() =>
      this.#inTurn(once, launch, (outcome) => {
        if (outcome.error !== undefined) this.#orchestrator.note({ type: "failedEnding", node: machine, startedNs });
        // `true` makes this attempt the last.
        if (outcome.error !== undefined || retried.length === 0) endAttempt(outcome, true);
        else this.#inTurn(retried, launch, endAttempt, outcome.tests);
      }),
    );
  }

  /** Writes the closing notes: the assertions made, whether the workload sent anything, and what is unfinished. */
  #onRunEnd(): void {
    const orchestrator = this.#orchestrator;
    const node = TEST_MACHINE;
    if (this.#isWaiting) this.#run.noteUnready();
    this.#launcher.onRunEnd();
    this.#calls.onRunEnd();

    orchestrator.note({ type: "asserted", node, count: this.#calls.evidence, caught: [] });
    const hasSent = (this.#sent.atCheck ?? this.#site.sent) > (this.#sent.atStart ?? 0);
    orchestrator.note({ type: "overlooked", node, hasSent, swallowed: [], unawaited: [], vacuous: [] });

    for (const stage of ["setup", "client", "check"] as const) {
      const count = this.#launcher.running.filter((command) => command.stage === stage).length;
      if (count > 0) orchestrator.note({ type: "unfinished", node, stage, count });
    }
    if (this.#hasStarted && this.#schedule.attempts === 0) {
      orchestrator.note({ type: "unfinished", node, stage: "check", count: 0, reason: this.#schedule.whyNotStarted });
    }
  }
}
