/** The verdict on a run of services, from what its processes and its test reported. */
import { weigh, type Evidence } from "../../check/evidence.ts";
import { ClusterRecorder } from "../../explain/cluster/recorder.ts";
import { gistOf } from "../../explain/free-text.ts";
import { DataRecorder } from "../cause/data/recorder.ts";
import { storyOf } from "../cause/data/cause.ts";
import { countOf, formatCount, formatDuration, formatInstant, listOf } from "../../explain/index.ts";
import type { MetricValues } from "../../metrics/index.ts";
import type { TestStage, UserError } from "../../runtime/process.ts";
import { FINAL } from "../../runtime/program.ts";
import type { ExpectationResult, FaultResult, NotAsked, RunResult } from "../../scenario/outcome/result.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { realInstances, type ServiceConfig } from "../../scenario/services/config.ts";
import { plainText } from "../../scenario/services/describe.ts";
import type {
  ProcessExitResult,
  ProgramErrorResult,
  ServicesResult,
  TestFailure,
} from "../../scenario/services/result.ts";
import { SOMETIMES, type Annotation, type TraceEvent, type TraceSink } from "../../trace/event.ts";
import { outsiders } from "../../world/endpoints.ts";
import type { TimedNote } from "../../world/node/supervisor.ts";
import { judgeRecords, namedAssertions, warningsOfRecords } from "./assertions.ts";
import { clusterAccount, mayHaveAccount, type Verdicts } from "../cause/reruns/cluster-account.ts";
import { MAX_LINE_LENGTH, placeIn, summaryOf } from "./error-summary.ts";
import { rerunOf, type Laboratory } from "../cause/reruns/experiments.ts";
import { FinalReads } from "./final-reads.ts";
import { hangOf } from "./hang.ts";
import { judgeJobs } from "./programs.ts";
import { Lifetimes } from "./lifetimes.ts";
import { withLines } from "../cause/reruns/lines.ts";
import type { TestAftermath } from "./oversights.ts";
import { defectsIn, programErrorsOf, withFirstDefect } from "./program-errors.ts";
import type { RecoveryOvertime } from "./recovery/overtime.ts";
import { judgeRecovery } from "./recovery/verdict.ts";
import { byRelevance, LogLines } from "../cause/reruns/log-lines.ts";
import { notesOf, warningsOf, type NoteOf } from "./warnings.ts";
import { explainsStall, stallOf } from "../cause/reruns/stall.ts";
import { statementsOf } from "./statements.ts";
import { commonErrors, TestCalls, type Call } from "./test-calls.ts";
import { failsRun, judgeCommands, warningsOfCommands, type CommandsRun, type Rerun } from "./test-commands.ts";
import { Traffic } from "./traffic.ts";
import { judgeMissingResults, untestedIn } from "./untested.ts";

type Failed = NoteOf<"failed">;

/** For the error that makes a run unknown. Only a whole page in a message is longer. */
const FULL_LENGTH = 4_000;
const SLOW_RECOVERY =
  " A fault excuses failures for only 2s. To increase that, and wait for a recovery, add `expect: { recovers: true }`.";
const HOW_TO_ASSERT = "Use `node:assert` or vitest's `expect`";

/** The result of a part of the test that has not failed. `passed` and the evidence's gap are sentences. */
function weighed(name: string, evidence: Evidence, passed: string): ExpectationResult {
  const { verdict, reason } = weigh(false, evidence);
  return { name, verdict, detail: reason ?? passed, examined: { count: evidence.count, noun: evidence.noun } };
}

function commonestError(calls: readonly Call[]): string {
  const [error] = commonErrors(calls);
  const hung = calls.filter(({ outcome }) => outcome === "pending").length;
  const threw = error === undefined ? "" : ` ${countOf(error.count, "call")} threw ${summaryOf(error, FULL_LENGTH)}.`;
  return `${threw}${hung === 0 ? "" : ` ${countOf(hung, "call")} never returned.`}`;
}

export class ServicesJudge implements TraceSink {
  readonly takesAnnotations = "lines";
  /** Set if the test exports `operations`. */
  readonly finalReads: FinalReads | undefined;
  /** Set if a failure is to be explained. */
  readonly data: DataRecorder | undefined;
  readonly #cluster: ClusterRecorder | undefined;
  readonly #scenario: Scenario;
  readonly #names: readonly string[];
  readonly #allNotes: () => readonly TimedNote[];
  readonly #logs: LogLines;
  #nowNs = 0;
  #isComplete = true;
  /** No call of `client` succeeded, so an ordinary error in `check` shows nothing new. */
  #wasUnreachable = false;
  readonly #lifetimes: Lifetimes;
  readonly traffic: Traffic;
  #faults: readonly FaultResult[] = [];
  #calls = new TestCalls([], [], []);
  #delayNs = 0;
  #errors: readonly ProgramErrorResult[] = [];

  constructor(scenario: Scenario, notes: () => readonly TimedNote[], explains = false, keepsAccount = true) {
    this.#scenario = scenario;
    this.#names = [...scenario.world.nodes, ...outsiders(scenario.world)];
    this.#allNotes = notes;
    this.#logs = new LogLines(explains);
    const names = { nodes: scenario.world.nodes, clients: outsiders(scenario.world) };
    if (explains) this.data = new DataRecorder(names);
    if (keepsAccount && mayHaveAccount(scenario))
      this.#cluster = new ClusterRecorder(names, scenario.world.workload.clients);
    this.finalReads = scenario.world.workload.servers && new FinalReads(scenario);
    this.traffic = new Traffic(scenario);
    this.#lifetimes = new Lifetimes(scenario.world.nodes.length);
  }

  event(event: TraceEvent): void {
    if (event.time > this.#nowNs) this.#logs.keepBefore(this.#allNotes());
    this.#nowNs = event.time;
    this.#lifetimes.event(event);
    this.traffic.event(event);
    this.finalReads?.event(event);
    this.data?.event(event);
    this.#cluster?.event(event);
  }

  /** Called before anything is judged. */
  finish(faults: readonly FaultResult[], delayNs: number, addedFromNs = Infinity): void {
    // An operation is over at its timeout, whatever the test's code does after that.
    const timeoutNs = this.finalReads === undefined ? Infinity : this.#scenario.world.workload.timeout;
    const calls = this.#notes("call").map((note): Call => {
      const { startedNs: fromNs, atNs, node, target, outcome, error, ignoredStatus, hasReturnedFalse } = note;
      const isFinal = node.startsWith(FINAL);
      const call = { fromNs, target, isFinal, isAdded: !isFinal && fromNs >= addedFromNs };
      return atNs - fromNs >= timeoutNs
        ? { ...call, untilNs: fromNs + timeoutNs, outcome: "error", error: { message: "a timeout", stack: "" } }
        : { ...call, untilNs: atNs, outcome, error, ignoredStatus, hasReturnedFalse };
    });
    this.#calls = new TestCalls(calls, faults, this.#lifetimes.downtimes, this.#waitsForRecovery);
    this.#faults = faults;
    this.#delayNs = delayNs;
    this.#errors = programErrorsOf(this.#allNotes(), this.#services, (ns) => this.#calls.isCalmAt(ns));
  }

  annotation(annotation: Annotation): void {
    if (annotation.type !== "log" || annotation.level === SOMETIMES) return;
    const node = this.#names[annotation.node] as string;
    this.#logs.add({ node, atNs: this.#nowNs, text: plainText(annotation.text.slice(0, MAX_LINE_LENGTH)) });
  }

  #notes<Type extends TimedNote["type"]>(type: Type): NoteOf<Type>[] {
    return notesOf(this.#allNotes(), type);
  }

  get #services(): readonly ServiceConfig[] {
    return this.#scenario.deployment?.services ?? [];
  }

  get #waitsForRecovery(): boolean {
    return this.#scenario.deployment?.recoversWithinNs !== undefined;
  }

  recovery(overtime: RecoveryOvertime, succeedsWithoutFaults: () => boolean): ExpectationResult | NotAsked {
    const errorsSince = (ns: number): string => commonestError(this.#calls.all.filter(({ fromNs }) => fromNs >= ns));
    const run = {
      faults: this.#faults,
      services: this.#services,
      failedRestarts: this.#failedRestarts,
    };
    return judgeRecovery({ ...run, overtime, errorsSince, succeedsWithoutFaults });
  }

  get crashes(): number {
    return this.#notes("exit").filter(({ isCrash }) => isCrash).length;
  }

  get defects(): number {
    return defectsIn(this.#errors);
  }

  get #exits(): ProcessExitResult[] {
    return this.#notes("exit").map(({ node, atNs, ending, message, stack, isCrash, gist }) => ({
      ...{ node, atNs, ending, message, stack, isCrash },
      ...(gist !== undefined && { gist }),
    }));
  }

  /** The last exit of each process that a fault ended, and that has crashed in every boot since. */
  get #failedRestarts(): ProcessExitResult[] {
    return this.#scenario.world.nodes.flatMap((node, index) => {
      const crashes = this.#exits.filter((exit) => exit.node === node && exit.isCrash);
      const sinceNs = this.#lifetimes.failingSinceNs(
        index,
        crashes.map(({ atNs }) => atNs),
        (life) => this.#calls.isDisturbed(life),
      );
      return sinceNs !== undefined && sinceNs >= this.#calls.firstFaultNs ? crashes.slice(-1) : [];
    });
  }

  /** The attempts of `check` that returned or threw. */
  get #checks(): (Failed | NoteOf<"passed">)[] {
    return this.#allNotes().flatMap((note) =>
      (note.type === "passed" || note.type === "failed") && note.stage === "check" ? [note] : [],
    );
  }

  get #run(): CommandsRun {
    return { scenario: this.#scenario, notes: this.#allNotes(), firstFaultNs: this.#calls.firstFaultNs };
  }

  #failure(stage: Failed["stage"]): Failed | undefined {
    if (stage !== "check") return this.#notes("failed").find((one) => one.stage === stage && failsRun(one, this.#run));
    const last = this.#checks.at(-1);
    return last?.type === "failed" && this.#isComplete && !this.#hasRaced(last) ? last : undefined;
  }

  /**
   * Whether calls in flight may have made the last attempt of `check` fail. A fault can make a call hang for ever, so after
   * one, a failure counts if it repeats exactly.
   */
  #hasRaced({ racing = 0, message }: Failed): boolean {
    const previous = this.#checks.at(-2);
    const isStable = previous?.type === "failed" && previous.message === message;
    return racing > 0 && !(isStable && this.#calls.firstFaultNs !== Infinity);
  }

  /** `own` are the results of the scenario's `expect`. Services have no invariants, so a pass of those is left out. */
  expectations(
    own: readonly ExpectationResult[],
    metrics: MetricValues,
    isComplete: boolean,
    rerun: Rerun,
  ): ExpectationResult[] {
    this.#isComplete = isComplete;
    this.#wasUnreachable = (metrics["operations.invoked"] ?? 0) > 0 && metrics["operations.ok"] === 0;
    const jobs = judgeJobs(this.#allNotes(), summaryOf);
    if (jobs.length > 0) return jobs;
    const unread =
      own.some(({ verdict }) => verdict === "fail") && judgeMissingResults(this.#allNotes(), this.#calls.firstFaultNs);
    if (unread) return [unread];
    const test = this.#judgeTest(metrics["operations.invoked"] ?? 0, metrics["operations.ok"] ?? 0);
    return [
      ...this.#judgeStartup(),
      ...judgeCommands(test, this.#run, rerun),
      ...judgeRecords(this.#allNotes()),
      ...this.#judgeAwaits(),
      ...own
        .filter(({ name, verdict }) => name !== "invariants" || verdict === "fail")
        .map((one) => withFirstDefect(one, this.#errors)),
    ];
  }

  #judgeAwaits(): ExpectationResult[] {
    const places = this.#notes("overlooked")[0]?.unawaited ?? [];
    if (places.length === 0) return [];
    const gap = `A promise was asserted in place of its result, at ${listOf(places)}. Add \`await\`.`;
    return [weighed("assertions", { count: places.length, noun: "assertion", gap }, "")];
  }

  get aftermath(): TestAftermath {
    const { hasSent = true, ...overlooked } = this.#notes("overlooked")[0] ?? {};
    const crashes = this.#notes("exit").filter(({ isCrash, atNs }) => isCrash && this.#calls.isCalmAt(atNs));
    // The history has the results of `operations`, where a 404 can be a read of nothing.
    const calls = this.finalReads === undefined ? this.#calls.faultFree : [];
    const failures = this.finalReads === undefined ? this.#calls.unexplained : { count: 0, isBeforeFaults: false };
    return {
      ...overlooked,
      hasSent,
      isCheckUncounted: this.#isCheckUncounted,
      calls,
      failures,
      errors: this.#errors,
      untested: untestedIn({
        notes: this.#allNotes(),
        traffic: this.traffic,
        faults: this.#faults,
        services: this.#services,
      }),
      stall: this.#calls.stall,
      stuck: this.#calls.stuck,
      crashed: crashes.map(({ node }) => node),
      unableToStart: this.#failedRestarts.map(({ node }) => node),
    };
  }

  /** A process that crashed before any fault, and never stayed up. An expectation on crashes replaces this. */
  #judgeStartup(): ExpectationResult[] {
    const { expect, world, deployment } = this.#scenario;
    if (deployment?.test === undefined) return [];
    if (expect.some((one) => one.type === "metric" && one.metric === "process.crashes")) return [];
    const failed = world.nodes.flatMap((node, index) => {
      const exits = this.#notes("exit").filter((exit) => exit.node === node);
      const hasCrashed = exits[0]?.isCrash === true && exits[0].atNs < this.#calls.firstFaultNs;
      return hasCrashed && !this.#lifetimes.hasStarted(index) && exits.at(-1)?.isCrash === true ? [exits] : [];
    });
    const last = failed[0]?.at(-1);
    if (last === undefined) return [];
    const names = listOf(failed.map(([first]) => first?.node as string));
    const gap = `${names} never stayed up for a second: ${last.node} ${summaryOf(last, FULL_LENGTH)}.`;
    return [weighed("startup", { count: world.nodes.length, noun: "process", gap }, "")];
  }

  #judgeTest(invoked: number, succeeded: number): ExpectationResult[] {
    const always = this.#judgeAlways();
    if (this.#scenario.deployment?.test === undefined) {
      const detail = "The scenario has no `test` and no `expect`, so nothing was checked.";
      const isChecked = always.length > 0 || this.#hasOwnExpectations;
      return isChecked ? always : [{ name: "test", verdict: "unknown", detail }];
    }
    const stages = this.#notes("loaded")[0]?.stages ?? [];
    if (!this.#notes("passed").some(({ stage }) => stage === "setup")) return [this.#judgeSetup(), ...always];
    const hasClient = stages.includes("client") || this.#failure("client") !== undefined;
    const isCheckedElsewhere = stages.includes("check") || always.length > 0 || this.#hasOwnExpectations;
    if (this.finalReads !== undefined)
      return [
        ...this.#judgeOperations(invoked, isCheckedElsewhere),
        ...(stages.includes("check") ? [this.#judgeCheck()] : []),
        ...always,
      ];
    return [
      ...(hasClient ? [this.#judgeClient(invoked, succeeded, isCheckedElsewhere)] : []),
      ...(stages.includes("check") ? [this.#judgeCheck()] : []),
      ...always,
    ];
  }

  get #hasOwnExpectations(): boolean {
    return this.#scenario.expect.some(({ type }) => type !== "invariants");
  }

  #failed(note: Failed, context: string): ExpectationResult {
    const { stage: name, event, atNs } = note;
    const place = placeIn(note.stack);
    const where = place === undefined ? { symptom: gistOf(note.message) } : { place };
    return { name, verdict: "fail", detail: `${summaryOf(note)}, ${context}.`, ...where, event, atNs };
  }

  #unfinished(stage: TestStage): NoteOf<"unfinished"> | undefined {
    return this.#notes("unfinished").find((note) => note.stage === stage);
  }

  #judgeSetup(): ExpectationResult {
    const failure = this.#failure("setup") ?? this.#failure("client");
    if (failure !== undefined) return this.#failed(failure, "before any fault");
    const problem = this.#unfinished("setup") === undefined ? "never started" : "never returned";
    return { name: "setup", verdict: "unknown", detail: `It ${problem}, so no client ran and no fault started.` };
  }

  #judgeClient(invoked: number, succeeded: number, isCheckedElsewhere: boolean): ExpectationResult {
    const name = "client";
    const failure = this.#failure(name);
    if (failure !== undefined) {
      const who = failure.call === undefined ? "" : `in ${failure.call} of ${failure.node} `;
      return this.#failed(failure, `${who}at ${formatInstant(failure.atNs)}`);
    }
    const calls = `${formatCount(succeeded)} of ${countOf(invoked, "call")} succeeded`;
    const count = this.#clientAssertions;
    const gap = this.#gapInCalls(invoked, succeeded);
    if (count === 0 && isCheckedElsewhere) return weighed(name, { count: succeeded, noun: "call", gap }, `${calls}.`);
    const none = count === 0 ? `${calls}, but no assertion was evaluated. ${HOW_TO_ASSERT}.` : undefined;
    const passed = `${calls}, and ${countOf(count, "assertion")} held.`;
    return weighed(name, { count, noun: "assertion", gap: gap ?? none }, passed);
  }

  /** The scenario's expectations check the history, so this shows only what keeps them from meaning anything. */
  #judgeOperations(invoked: number, isCheckedElsewhere: boolean): ExpectationResult[] {
    if (this.#failure("client") !== undefined) return [this.#judgeClient(invoked, 0, false)];
    if (this.#scenario.world.workload.clients === 0 && isCheckedElsewhere) return [];
    const count = this.#clientAssertions;
    const none = "Nothing checks their history. Add an expectation, such as `expect: { linearizable: true }`.";
    const completed = this.#calls.all.filter(({ outcome }) => outcome === "ok").length;
    // Unlike `invoked`, the calls include the final reads.
    const calls = invoked === 0 ? 0 : Math.max(invoked, this.#calls.all.length);
    const gap = this.#gapInCalls(calls, completed) ?? (count === 0 && !isCheckedElsewhere ? none : undefined);
    if (gap === undefined && count === 0) return [];
    return [weighed("operations", { count, noun: "assertion", gap }, `${countOf(count, "assertion")} held.`)];
  }

  get #caught(): readonly UserError[] {
    return this.#notes("asserted")[0]?.caught ?? [];
  }

  /** A failed assertion that the test caught is no evidence. */
  get #clientAssertions(): number {
    return Math.max(0, (this.#notes("asserted")[0]?.count ?? 0) - this.#caught.length);
  }

  #gapInCalls(invoked: number, succeeded: number): string | undefined {
    const { all, faultFree, faultFreeFailures: failures, failMostlyWithoutFault } = this.#calls;
    if (invoked === 0) return "It was never called.";
    if (succeeded === 0) return `0 of ${countOf(invoked, "call")} succeeded.${commonestError(all)}`;
    if (!failMostlyWithoutFault) return undefined;
    const share = `${formatCount(failures.length)} of the ${countOf(faultFree.length, "call")}`;
    return `${share} that ran while no fault was active failed.${commonestError(failures)}${this.#waitsForRecovery || !this.#calls.mayRecoverSlowly ? "" : SLOW_RECOVERY}`;
  }

  #judgeCheck(): ExpectationResult {
    const name = "check";
    const checks = this.#checks;
    const last = checks.at(-1);
    const attempts = checks.length === 1 ? "its only attempt" : `the last of ${formatCount(checks.length)} attempts`;
    if (!this.#isComplete && last?.type !== "passed")
      return { name, verdict: "unknown", detail: "The run ended early, before it had passed." };
    if (last?.type === "failed" && this.#hasRaced(last)) {
      const context = `in ${attempts}, but ${countOf(last.racing ?? 0, "call")} still in flight may have caused that`;
      const { detail } = this.#failed(last, context);
      return { name, verdict: "unknown", detail: `${detail} Increase \`duration\`, or set \`workload.timeout\`.` };
    }
    if (last?.type === "failed") {
      const isOpen = this.#wasUnreachable && last.isOrdinary === true;
      return { ...this.#failed(last, `in ${attempts}`), verdict: isOpen ? "unknown" : "fail" };
    }
    if (last !== undefined) return this.#judgePassedCheck(last);
    const { reason } = this.#unfinished(name) ?? {};
    const detail = reason === undefined ? "It never returned." : `It never started: ${reason}. Increase \`duration\`.`;
    return { name, verdict: "unknown", detail };
  }

  #assertionsOf({ assertions }: NoteOf<"passed">): number {
    // Without calls and faults, nothing happens after `setup`, so it may do the asserting.
    const isIdle = this.#calls.all.length === 0 && this.#calls.firstFaultNs === Infinity;
    return assertions || (isIdle ? (this.#notes("passed")[0]?.assertions ?? 0) : 0);
  }

  /** `check` returned without an assertion, but the test has a `throw` that may stand for one. */
  get #isCheckUncounted(): boolean {
    const last = this.#checks.at(-1);
    return last?.type === "passed" && this.#assertionsOf(last) === 0 && this.#notes("asserted")[0]?.canThrow === true;
  }

  #judgePassedCheck(note: NoteOf<"passed">): ExpectationResult {
    const [{ atNs }, count, checks] = [note, this.#assertionsOf(note), this.#checks];
    const when = `at ${formatInstant(atNs)}${checks.length === 1 ? "" : `, in attempt ${formatCount(checks.length)}`}`;
    const first = checks.findIndex(({ type }) => type === "failed");
    const earlier = first < 0 ? "" : ` Attempt ${first + 1} failed with ${summaryOf(checks[first] as Failed)}.`;
    if (this.#isCheckUncounted)
      return weighed("check", { count: 1, noun: "attempt" }, `It returned ${when} without throwing.${earlier}`);
    const none = `It returned ${when}, but evaluated no assertion. ${HOW_TO_ASSERT}, or return a boolean.${earlier}`;
    const passed = `${countOf(count, "assertion")} held ${when}.${earlier}`;
    return weighed("check", { count, noun: "assertion", gap: count === 0 ? none : undefined }, passed);
  }

  #judgeAlways(): ExpectationResult[] {
    const failure = this.#failure("always");
    if (failure !== undefined) return [this.#failed(failure, `on ${failure.node} at ${formatInstant(failure.atNs)}`)];
    const count = this.#notes("evaluated").reduce((sum, note) => sum + note.count, 0);
    return count === 0
      ? []
      : [weighed("always", { count, noun: "assertion" }, `It held in ${countOf(count, "call")}.`)];
  }

  warnings(): string[] {
    const [notes, calls, hasOperations] = [this.#allNotes(), this.#calls, this.finalReads !== undefined];
    const own = warningsOf({
      notes,
      calls,
      hasOperations,
      listeners: this.traffic.listeners,
      exits: this.#exits,
      failedRestarts: this.#failedRestarts,
    });
    return [...own, ...warningsOfCommands(this.#run), ...warningsOfRecords(notes)];
  }

  notes(): Pick<RunResult, "notes"> {
    if (this.#delayNs === 0) return {};
    const cause = this.#scenario.deployment?.cluster?.hasLeader === true ? "the first leader" : "`setup`";
    const what = `the workload, the faults and the end of the run were postponed by ${formatDuration(this.#delayNs)}`;
    return { notes: [`${what}, to wait for startup and ${cause}`] };
  }

  result(verdicts: Verdicts, laboratory: Laboratory): ServicesResult {
    this.#logs.keepBefore(this.#allNotes());
    const account = this.#cluster && clusterAccount(this.#cluster, this.#scenario, this.#allNotes(), verdicts);
    const [data, failedRestarts] = [account === undefined ? this.data : undefined, this.#failedRestarts];
    const last = this.#checks.at(-1);
    const failed = (["setup", "client", "check", "always"] as const).flatMap((stage) => this.#failure(stage) ?? []);
    const failureOf = (note: Failed): TestFailure => {
      const { stage: name, node, atNs, message, stack } = note;
      const rerun = this.#isComplete ? rerunOf({ name, message }, laboratory) : undefined;
      const story =
        data && storyOf(data.finish(), { name, node, atNs, message: plainText(note.quoted ?? message) }, rerun);
      const located = story && withLines(story, laboratory, stack);
      const explained = located && { story: located, relatedLogs: this.#logs.during(story, atNs) };
      return { name, node, atNs, message, stack, logs: this.#logs.before(note), ...explained };
    };
    const [failures, programs] = [failed.map(failureOf), realInstances(this.#scenario.deployment)];
    const pendingCalls = this.#calls.all.filter(({ outcome }) => outcome === "pending").length;
    const needsStall = data !== undefined && this.#isComplete && !explainsStall(failures[0], verdicts);
    const stall = needsStall ? stallOf(data.finish(), verdicts, pendingCalls, laboratory) : undefined;
    const facts = { ...verdicts, ...this.#run, calls: this.#calls, traffic: this.traffic, failures, failedRestarts };
    return {
      folder: this.#scenario.deployment?.folder ?? ".",
      ...(programs.length > 0 && { realInstances: programs, ...(this.#isComplete && hangOf(facts)) }),
      unsettled: [...new Set(this.#notes("unsettled").map(({ place }) => place))],
      exits: this.#exits,
      ...(failedRestarts.length > 0 && { failedRestarts }),
      ...(this.#errors.length > 0 && { programErrors: byRelevance(this.#errors, (stall ?? failures[0])?.story) }),
      failures,
      ...(account && { account }),
      ...(pendingCalls > 0 && { pendingCalls }),
      ...(stall && { stall }),
      errors: commonErrors(this.#calls.all).map((error) => ({ message: summaryOf(error), count: error.count })),
      delayNs: this.#delayNs,
      ...namedAssertions(this.#allNotes()),
      assertions: this.#clientAssertions + (last?.type === "passed" ? last.assertions : 0),
      caught: [...new Set(this.#caught.map(({ stack }) => placeIn(stack) ?? "an unknown place"))],
      faultFreeCalls: this.#calls.faultFree.length - this.#calls.faultFreeFailures.length,
      faultsDuringCalls: this.#calls.faultsDuringCalls,
      statements: statementsOf(this.#notes("requests")[0]?.requests ?? [], this.#scenario, this.#delayNs),
    };
  }
}
