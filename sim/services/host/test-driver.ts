/**
 * Schedules a test in JavaScript, and records how each call ends. When the services are ready, it loads the module and
 * calls `setup`. With a cluster, it then waits for a first write or a leader. The workload calls `client` or
 * `operations`, and `check` is retried afterwards until it passes.
 *
 * In the workload, an error of the kind `other`, such as a refused connection, is expected under faults and affects
 * only its operation. Any other kind, such as a failed assertion, is noted as a failure of the test.
 *
 * A note is a record for the run's report. An action is a function in the test's `actions`, which a fault calls.
 */
import { UnsupportedError } from "../../guests/common/guest.ts";
import { ms, NS_PER_MS, seconds } from "../../kernel/time.ts";
import type { AnyMessage, Completion, Operation } from "../../protocol.ts";
import { ACTION, type TestAction } from "../../runtime/process.ts";
import type { CallOutcome, Orchestrator, Oversights, Refusal, TestStage, UserError } from "../../runtime/process.ts";
import { FINAL } from "../../runtime/program.ts";
import { DEQUEUED, LEADER_TIMER, startupLimitOf, TEST_MACHINE } from "../../scenario/services/config.ts";
import type { ServiceReport, TestError, TestOutcome } from "../../guests/async/service-bridge.ts";
import { CHECK, CheckSchedule } from "./check-schedule.ts";
import { isRefused, type Served } from "./client/attempts.ts";
import { ClusterClient } from "./client/cluster-client.ts";
import { RequestCommands } from "./client/commands.ts";
import { unknownOutcome } from "./client/replies.ts";
import { Sender, type CallTest, type OnOutcome } from "./client/sender.ts";
import { factsOf } from "./code-facts.ts";
import { problemWithExports, withoutUnrelated, type Exports } from "./exports.ts";
import { noteFindings } from "./findings.ts";
import { LeaderWatch } from "./leader.ts";
import type { Loader } from "./loader.ts";
import type { RunningServices } from "./run.ts";
import { checkedAgainstSource, mayThrow } from "./source-oversights.ts";
import { TestProcess, type ClientCtx } from "./test-process.ts";

const STAGES = ["setup", "client", "check"] as const;
// The names of timers. CONCLUDE ends the run after the final reads.
const READY = "ready";
const CONCLUDE = "conclude";
/** The longest that the workload waits for a first leader. */
const FIRST_LEADER_NS = seconds(30);
const POLL_NS = ms(10);
const ACTION_TIMEOUT_MS = 5_000;

interface Call {
  readonly stage: TestStage | "leader" | "action";
  readonly action?: TestAction;
  readonly machine: string;
  readonly startedNs: number;
  /** `node` is set if the test exports `operations`. */
  readonly operation?: Operation & { readonly node?: string };
  /** How many messages with data the test had sent before this call. */
  readonly sentBefore?: number | undefined;
  /** The call's inputs, which a scenario can fix in order to repeat it. */
  readonly iteration?: number;
  readonly random?: number[];
  /** From a cluster's client: the refusals before the outcome, and a description of the last attempt. */
  readonly refusals?: readonly Refusal[];
  readonly lastRequest?: string;
}

/**
 * How a call ends in the history. An operation that throws may have taken effect, so its outcome is unknown (`info`).
 * A refusal had no effect, and a call of `client` has none that a checker looks at, so those are `fail`.
 */
function completionOf({ error, result, refusal }: TestOutcome, isOperation: boolean): Completion {
  if (refusal !== undefined) return { type: "fail", error: refusal };
  if (error === undefined) return { type: "ok", ...(result !== undefined && { value: result }) };
  const words = error.quoted ?? error.message;
  // An engine's own errors read differently in each version of Node.js, and the reason is part of the digest.
  const reason = words.replace(/^((?:Type|Range|Reference|Syntax)Error): (?!fetch failed).*/s, "$1");
  return { type: isOperation ? "info" : "fail", error: reason };
}

export class TestDriver {
  static readonly timers = [
    READY,
    CONCLUDE,
    CHECK,
    LEADER_TIMER,
    ACTION,
    ...TestProcess.timers,
    ...ClusterClient.timers,
    ...RequestCommands.timers,
  ];
  /** Undefined unless the test exports `leader`, or its client looks for one. */
  readonly leadership: LeaderWatch | undefined;
  readonly #run: RunningServices;
  readonly #orchestrator: Orchestrator;
  readonly #schedule: CheckSchedule;
  /** The calls in flight, by id. Id 0 is the loading of the module. */
  readonly #calls = new Map<number, Call>();
  /** Set with request templates or `workload.retry`. */
  readonly #client: ClusterClient | undefined;
  readonly #commands: RequestCommands | undefined;
  /** That client's calls of the test's process, each of which is one attempt. */
  readonly #attempts = new Map<number, OnOutcome>();
  /** By client: how many calls it has made, and the next `iteration`. */
  readonly #progress = new Map<string, { readonly calls: number; readonly next: number }>();
  /** By action: how its last call failed. Once a call has succeeded, the value stays undefined. */
  readonly #actionFailures = new Map<string, string | undefined>();
  #process: TestProcess | undefined;
  #exports: Exports | undefined;
  #lastCall = 0;
  #hasStarted = false;
  #setupEndNs = 0;
  #hasFoundLeader = false;
  #leaderError: UserError | undefined;
  /** Counts of assertions: those outside `setup` and `check`, and the total when `#newAssertions` was last called. */
  readonly #assertions = { ofClients: 0, seen: 0 };
  /** How many messages the test had sent at the start of the workload, and at the first attempt of `check`. */
  readonly #sent: { atStart?: number | undefined; atCheck?: number | undefined } = {};

  constructor(run: RunningServices, loader: Loader) {
    this.#run = run;
    this.#orchestrator = run.orchestrator;
    this.#schedule = new CheckSchedule(run, () => this.#pending("client").map(({ startedNs }) => startedNs));
    const { cluster, requests } = run.options.deployment;
    const { hasLeader = false, instances = [], client } = cluster ?? {};
    this.leadership = hasLeader || client?.leaderFrom !== undefined ? new LeaderWatch(run, instances) : undefined;
    this.#commands = requests?.commands && new RequestCommands(run, requests.commands, loader);
    const sender = new Sender(run, this.#attempt, this.#commands);
    this.#client = client && new ClusterClient(run, client, sender, this.leadership);
    run.onEnd(() => this.#onRunEnd());
  }

  onBoot(ctx: ClientCtx): void {
    this.#run.addClient(ctx.self);
    if (this.#commands !== undefined) this.#process?.enter(ctx);
    this.#commands?.onBoot(ctx);
    if (ctx.self === TEST_MACHINE) ctx.setTimer(READY, ms(1));
  }

  onTimer(ctx: ClientCtx, name: string, key: string): void {
    if (name === ACTION) return this.#enter(ctx, () => this.#act(this.#orchestrator.actionOf(key) as TestAction));
    if (name === CONCLUDE) return this.#concludeUnlessReading();
    if (name === READY) return this.#onReady(ctx);
    if (name === LEADER_TIMER) return this.#enter(ctx, () => this.#askLeader());
    this.#enter(ctx, (process) => {
      if (name === CHECK) this.#tryCheck();
      else if (ClusterClient.timers.includes(name)) this.#client?.onTimer(ctx, name);
      else if (this.#commands?.onTimer(ctx, name, key) !== true) process.onTimer(name);
    });
  }

  onMessage(ctx: ClientCtx, message: AnyMessage, from: string): void {
    this.#run.requests.onReceive(ctx.self, from, message);
    this.#enter(ctx, ({ guest }) => this.#commands?.onMessage(ctx, message, from) || guest.onMessage(message, from));
  }

  onOperation(ctx: ClientCtx, operation: NonNullable<Call["operation"]>): void {
    const { calls = 0, next = 0 } = this.#progress.get(ctx.self) ?? {};
    // The scenario may fix ("pin") a call's iteration and random numbers.
    const { iteration = next, random = [] } = this.#orchestrator.pinsOf(ctx.self, calls) ?? {};
    this.#progress.set(ctx.self, { calls: calls + 1, next: iteration + 1 });

    const timeoutMs = this.#run.options.timeoutNs / NS_PER_MS;
    const argument =
      operation.node === undefined
        ? { id: Number(ctx.self.slice(1)), iteration }
        : { ...operation, client: ctx.self, attempt: 1, timeoutMs };
    const call = { stage: "client", machine: ctx.self, operation, iteration, sentBefore: this.#sentSoFar } as const;
    if (this.#client !== undefined) return this.#invoke(this.#client, { ...call, startedNs: this.#orchestrator.now });
    this.#enter(ctx, () => this.#call({ ...call, random: [...random] }, argument));
  }

  get #sentSoFar(): number {
    return (this.#process?.sent ?? 0) + (this.#commands?.sent ?? 0);
  }

  /** Runs an operation through the cluster's client, which may make several attempts. */
  #invoke(client: ClusterClient, call: Call): void {
    this.#lastCall += 1;
    const callId = this.#lastCall;
    const operation = call.operation as Required<NonNullable<Call["operation"]>>;
    this.#calls.set(callId, call);
    client.invoke(call.machine, operation, ({ outcome, node, ...attempts }: Served) => {
      this.#calls.delete(callId);
      this.#onClientSettled(callId, { ...call, operation: { ...operation, node }, ...attempts }, outcome);
    });
  }

  /** Makes one attempt for the cluster's client, as a call in the test's process. */
  readonly #attempt: CallTest = (stage, argument, onEnd) => {
    this.#lastCall += 1;
    this.#attempts.set(this.#lastCall, onEnd);
    this.#process?.call(this.#lastCall, stage, argument);
  };

  /**
   * Polls until the services are ready, and only then loads the module, whose top level may connect to one.
   * It runs once more when the module has loaded, to call `setup`.
   */
  #onReady(ctx: ClientCtx): void {
    if (this.#exports !== undefined) this.#checkExports(this.#exports);
    if (this.#process !== undefined) return this.#enter(ctx, () => this.#call({ stage: "setup" }));
    if (!this.#run.isReady) return ctx.setTimer(READY, POLL_NS);

    this.#run.noteUnready();
    this.#process = new TestProcess(this.#run, ctx, (report) => this.#onReport(report));
    this.#calls.set(0, { stage: "setup", machine: TEST_MACHINE, startedNs: this.#orchestrator.now });
    this.#enter(ctx, ({ guest }) => guest.boot());
  }

  /** Runs `action` in the test's process, if that is alive. If the process crashes, the test fails. */
  #enter(ctx: ClientCtx, action: (process: TestProcess) => void): void {
    const process = this.#process;
    process?.enter(ctx);
    if (process === undefined || process.guest.crash !== undefined) return;
    action(process);
    const { crash } = process.guest as TestProcess["guest"];
    if (crash !== undefined) this.#fail("client", ctx.self, { ...crash, message: `the test ${crash.message}` });
  }

  #checkExports(exports: Exports): void {
    const problem = problemWithExports(exports, this.#run.options.deployment.cluster);
    if (problem === undefined) return;
    const { workspace, options } = this.#run;
    const { sources } = workspace.testProgram(options.deployment.test as string);
    throw new UnsupportedError(sources.diagnostic("", ...problem));
  }

  /** Calls one of the test's functions. `#onSettled` gets its outcome. */
  #call(call: Pick<Call, "stage"> & Partial<Call>, argument = {}): void {
    this.#lastCall += 1;
    this.#calls.set(this.#lastCall, { machine: TEST_MACHINE, ...call, startedNs: this.#orchestrator.now });
    const stage = call.operation?.node === undefined ? call.stage : "operation";
    this.#process?.call(this.#lastCall, stage, argument, call.random);
  }

  #onReport(report: ServiceReport): void {
    const node = TEST_MACHINE;
    if (report.type === "settled") return this.#onSettled(report.call, report);
    if (report.type === "violated") {
      return this.#orchestrator.note({ ...report.error, type: "failed", stage: "always", node });
    }
    if (report.type === "uncaught" && report.error.kind !== "other") return this.#fail("client", node, report.error);
    if (report.type === "uncaught") return this.#orchestrator.note({ ...report.error, type: "uncaught", node });

    // The module has loaded.
    this.#calls.delete(0);
    this.#exports = withoutUnrelated(report.exports, this.#run.options.deployment.cluster);
    this.#orchestrator.note({ type: "loaded", stages: STAGES.filter((stage) => stage in report.exports), node });
    this.#orchestrator.setTimer(node, READY, 0);
  }

  /** Passes the outcome of a call to the handler for its stage. */
  #onSettled(callId: number, outcome: TestOutcome): void {
    const { error } = outcome;
    const onAttempt = this.#attempts.get(callId);
    if (this.#attempts.delete(callId)) return onAttempt?.(outcome);

    const call = this.#calls.get(callId) as Call;
    const { stage } = call;
    this.#calls.delete(callId);
    if (stage === "client") return this.#onClientSettled(callId, call, outcome);
    if (stage === "action") return this.#onActed(call.action as TestAction, outcome);
    if (stage === "leader") return this.#onLeader(call, outcome);

    // What remains is `setup` or `check`.
    const node = TEST_MACHINE;
    const assertions = this.#newAssertions();
    if (error === undefined) this.#orchestrator.note({ type: "passed", stage, node, assertions });
    else {
      const facts = { isOrdinary: error.kind === "other", racing: error.kind === "bug" ? 0 : this.#schedule.racing };
      this.#orchestrator.note({ type: "failed", stage, node, message: error.message, stack: error.stack, ...facts });
    }
    this.#process?.on(TEST_MACHINE, (ctx) => ctx.emit(`test.${stage}`, { passed: error === undefined }));
    if (stage === "setup") {
      if (error === undefined) this.#afterSetup();
      return;
    }
    // A retry could only hide an error in the test's own code.
    this.#schedule.onAttemptEnd(error, error?.kind === "bug");
  }

  /** How many assertions the test has evaluated since this was last called. */
  #newAssertions(): number {
    const { seen } = this.#assertions;
    this.#assertions.seen = this.#process?.guest.entries.service.assertions() ?? 0;
    return Math.max(0, this.#assertions.seen - seen);
  }

  #afterSetup(): void {
    if (this.#client === undefined) this.#awaitLeader();
    else this.#client.awaitFirstWrite(() => this.#awaitLeader());
  }

  /** Whether the leader is found by polling the test's `leader`, and not by the probes of the cluster's client. */
  get #asksForLeader(): boolean {
    return this.leadership !== undefined && this.#run.options.deployment.cluster?.client?.leaderFrom === undefined;
  }

  #awaitLeader(): void {
    this.#setupEndNs = this.#orchestrator.now;
    if (!this.#asksForLeader) this.#start();
    else this.#orchestrator.setTimer(TEST_MACHINE, LEADER_TIMER, 0);
  }

  /**
   * Polls the test's `leader`. A new call does not wait for the last, which never returns if it asks a paused
   * instance.
   */
  #askLeader(): void {
    const limitNs = Math.min(FIRST_LEADER_NS, startupLimitOf(this.#run.options));
    if (!this.#hasStarted && this.#orchestrator.now - this.#setupEndNs >= limitNs) this.#start();
    this.#orchestrator.setTimer(TEST_MACHINE, LEADER_TIMER, (this.leadership as LeaderWatch).nextPollNs());
    this.#call({ stage: "leader" }, { nodes: this.#run.options.deployment.cluster?.instances });
  }

  /** Handles the result of the test's `leader`. */
  #onLeader({ startedNs }: Call, { error, result }: TestOutcome): void {
    const { instances = [], isGuessed = false } = this.#run.options.deployment.cluster ?? {};
    const leader = instances.find((name) => name === result);
    const isInvalidName = leader === undefined && Boolean(result);
    const isFailure = error !== undefined && error.kind !== "other";
    // `isGuessed`: only its name suggests that the export finds the leader. If it then fails or returns something else
    // before it has ever named an instance, it is taken for an unrelated helper.
    const mayBeHelper = isGuessed && !this.#hasFoundLeader;
    if (mayBeHelper && (isInvalidName || isFailure)) return this.#stopAskingLeader();

    if (isInvalidName) {
      const message = `\`leader\` returned ${JSON.stringify(result)}, but must return one of ${instances.join(", ")}, or nothing`;
      this.#fail("client", TEST_MACHINE, { message, stack: "" });
    }
    if (isFailure) this.#fail("client", TEST_MACHINE, error);

    this.#leaderError = error;
    this.#hasFoundLeader ||= leader !== undefined;
    // An error does not mean that there is no leader, so the last result stays.
    if (error === undefined) this.leadership?.onResult(leader, startedNs);
    if (!this.#hasStarted && leader !== undefined) this.#start();
  }

  /** Calls an action. It counts as "never returned" until its first call ends. */
  #act(action: TestAction): void {
    const { name, node, leader } = action;
    const nodes = this.#run.members.get(node)?.service.instances;
    if (!this.#actionFailures.has(name)) this.#actionFailures.set(name, "never returned");
    this.#call({ stage: "action", action }, { name, node, leader, nodes, timeoutMs: ACTION_TIMEOUT_MS });
  }

  /** Actions run during faults, so an ordinary error is expected. */
  #onActed(action: TestAction, { error, ignoredStatus, hasReturnedFalse }: TestOutcome): void {
    const { name, node } = action;
    const refusal = ignoredStatus ? `got HTTP ${ignoredStatus}` : hasReturnedFalse && "returned false";
    const failure = error ? `threw ${error.message}` : refusal;
    if (!failure) {
      this.#actionFailures.set(name, undefined);
      return;
    }

    if (error && error.kind !== "other") this.#fail("client", TEST_MACHINE, error, `the action ${name}`, action);
    this.#process?.on(TEST_MACHINE, (ctx) => ctx.log("warn", `the action ${name} for ${node} ${failure}`));
    if (this.#actionFailures.get(name) !== undefined) {
      this.#actionFailures.set(name, `never succeeded; last, it ${failure.split("\n")[0]}`);
    }
  }

  /** The export has turned out to be an unrelated helper. */
  #stopAskingLeader(): void {
    this.#orchestrator.cancelTimer(TEST_MACHINE, LEADER_TIMER);
    if (!this.#hasStarted) this.#start();
  }

  /** Starts the workload and the faults. */
  #start(): void {
    const exports = this.#exports as Exports;
    this.#hasStarted = true;
    this.#sent.atStart = this.#sentSoFar;
    this.#orchestrator.start("client" in exports || "operations" in exports);
    if ("check" in exports) this.#schedule.plan();
  }

  /** Notes a call of the workload. Its iteration and random numbers are included only if the test uses them. */
  #noteCall(
    { machine, startedNs, operation, iteration, sentBefore, random = [], refusals, lastRequest }: Call,
    outcome: CallOutcome,
    { error, ignoredStatus, hasReturnedFalse, result, refusal, isUnreadable }: TestOutcome = {},
  ): void {
    const { workspace, options } = this.#run;
    const { usesIteration, usesRandom } = factsOf(workspace.testProgram(options.deployment.test as string));
    const inputs = { ...(usesIteration && { iteration }), ...(usesRandom && random.length > 0 && { random }) };
    const isSilent = sentBefore === this.#sentSoFar;
    const hasNoResult = result === undefined;
    const operationFields = operation?.node !== undefined &&
      refusal === undefined && { f: operation.f, isSilent, hasNoResult };
    const details = {
      operation: operation?.operation,
      target: operation?.node,
      key: operation?.key,
      hasReturnedFalse,
      ...(refusals && { refusals, isUnreadable }),
      ...(error && lastRequest !== undefined && { error: { ...error, request: lastRequest } }),
      ...operationFields,
      ...inputs,
    };
    this.#orchestrator.note({ type: "call", node: machine, startedNs, outcome, error, ignoredStatus, ...details });
  }

  /** Records a call of the workload, and completes its operation in the history. */
  #onClientSettled(callId: number, call: Call, outcome: TestOutcome): void {
    const { machine, operation, iteration } = call;
    const { error } = outcome;
    const isOperation = operation?.node !== undefined;
    const isFailure = error !== undefined && error.kind !== "other";
    if (isFailure) this.#fail("client", machine, error, isOperation ? `a ${operation.f}` : `iteration ${iteration}`);

    // One instance's refusal is a normal result, as from a follower. But a cluster's client has tried every instance,
    // so its refusal is noted as an error.
    const isRefusedByAll = this.#client !== undefined && isRefused(outcome);
    if (isRefusedByAll) {
      this.#noteCall(call, "error", { ...outcome, ...unknownOutcome(`a refusal: ${outcome.refusal}`) });
    } else if (error === undefined) this.#noteCall(call, "ok", outcome);
    else this.#noteCall(call, isFailure ? "failed" : "error", outcome);

    this.#process?.on(machine, (ctx) => ctx.complete(operation as Operation, completionOf(outcome, isOperation)));
    if (isOperation && operation.f === "dequeue") this.#noteDequeued(callId, call, outcome);
    this.#schedule.onCallEnd();
    if (machine.startsWith(FINAL)) this.#afterFinalRead();
  }

  /**
   * Schedules the end of the run after the last final read. A test with `check` concludes when that passes instead.
   * The timer lets the last read reach the history first.
   */
  #afterFinalRead(): void {
    if (this.#orchestrator.hasFinalReads === undefined || "check" in (this.#exports as Exports)) return;
    // The run must go on if an `always` assertion of a service could still fail it.
    const mayConclude = (): boolean => !this.#run.callsAlways || this.#run.endsAtRest;
    if (this.#pending("client").length === 0 && mayConclude()) {
      this.#orchestrator.setTimer(TEST_MACHINE, CONCLUDE, POLL_NS);
    }
  }

  /** A final read may have been retried since the timer was set. Its end sets the timer again. */
  #concludeUnlessReading(): void {
    if (this.#pending("client").length === 0) this.#schedule.conclude();
  }

  /**
   * A dequeue that timed out or threw may have removed a message. In two cases the result is known after all, and is
   * emitted: the call returned a value after its timeout, or it threw without having sent data and so removed nothing.
   */
  #noteDequeued(callId: number, { machine, operation, startedNs, sentBefore }: Call, outcome: TestOutcome): void {
    const process = this.#process as TestProcess;
    const isKnown =
      outcome.error === undefined
        ? this.#orchestrator.now - startedNs >= this.#run.options.timeoutNs
        : sentBefore === process.sent || process.hasOnlyConnected(callId);
    const fields = { operation: (operation as Operation).operation, value: outcome.result ?? null };
    if (isKnown) process.on(machine, (ctx) => ctx.emit(DEQUEUED, fields));
  }

  #fail(stage: TestStage, node: string, { message, stack }: UserError, call?: string, action?: TestAction): void {
    this.#orchestrator.note({
      type: "failed",
      stage,
      node,
      message,
      stack,
      ...(call !== undefined && { call }),
      ...(action && { action }),
    });
  }

  #pending(stage: TestStage): Call[] {
    return [...this.#calls.values()].filter((call) => call.stage === stage);
  }

  #tryCheck(): void {
    if (!this.#schedule.begin()) return;
    this.#sent.atCheck ??= this.#sentSoFar;
    this.#assertions.ofClients += this.#newAssertions();
    this.#call({ stage: "check" });
  }

  /** At the end of the run, notes what the test did and asserted, from which the verdict decides what a pass shows. */
  #noteEvidence({ guest }: TestProcess): void {
    noteFindings(guest, TEST_MACHINE, this.#orchestrator);
    for (const [name, failure] of this.#actionFailures) {
      this.#orchestrator.note({ type: "action", node: TEST_MACHINE, name, failure });
    }
    for (const call of this.#pending("client")) this.#noteCall(call, "pending");
    if (this.#asksForLeader && this.#hasStarted && !this.#hasFoundLeader) {
      this.#orchestrator.note({ type: "leaderless", node: TEST_MACHINE, error: this.#leaderError });
    }

    const count = this.#assertions.ofClients + (this.#pending("check").length > 0 ? 0 : this.#newAssertions());
    const caught = JSON.parse(guest.entries.service.caught()) as TestError[];
    const program = this.#run.workspace.testProgram(this.#run.options.deployment.test as string);
    const canThrow = mayThrow(program.sources.own);
    this.#orchestrator.note({ type: "asserted", node: TEST_MACHINE, count, caught, canThrow });

    const found = JSON.parse(guest.entries.service.oversights()) as Oversights;
    const oversights = checkedAgainstSource(found, this.#exports ?? {}, program.sources.own);
    const hasSent = (this.#sent.atCheck ?? this.#sentSoFar) > (this.#sent.atStart ?? 0);
    this.#orchestrator.note({ type: "overlooked", node: TEST_MACHINE, hasSent, ...oversights });
  }

  #onRunEnd(): void {
    const note = (stage: TestStage, count: number, reason?: string): void =>
      this.#orchestrator.note({ type: "unfinished", node: TEST_MACHINE, stage, count, ...(reason && { reason }) });
    this.#commands?.onRunEnd();
    if (this.#process === undefined) this.#run.noteUnready();
    else this.#noteEvidence(this.#process);
    for (const stage of STAGES) if (this.#pending(stage).length > 0) note(stage, this.#pending(stage).length);
    if (this.#hasStarted && this.#schedule.attempts === 0) note("check", 0, this.#schedule.whyNotStarted);
  }
}
