/**
 * What a run of services has shown. Every part of its verdict reads this record, and none starts another run. Its
 * sources are the notes that processes and the test report, and the events that `traffic`, `lifetimes` and `logs`
 * follow. `calls`, `requests`, `faults` and `errors` are empty until `finish`.
 *
 * A note is a record that the supervisor keeps, such as the end of a call or the exit of a process. A stage is a
 * part of the test: `setup`, `client`, `check` or `always`. A control is a rerun that confirms or excuses a
 * failure.
 */
import type { RequestRecord, UserError } from "../../runtime/process.ts";
import { FINAL } from "../../runtime/program.ts";
import type { FaultResult } from "../../result/result.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { ServiceConfig } from "../../scenario/services/config.ts";
import type { ProcessExitResult, ProgramErrorResult } from "../../result/services.ts";
import type { TimedNote } from "../../world/node/supervisor.ts";
import { LogLines } from "../cause/reruns/log-lines.ts";
import { Lifetimes } from "./lifetimes.ts";
import { programErrorsOf } from "./program-errors.ts";
import { RECOVERY_NS, TestCalls, type Call, type Span } from "./test-calls.ts";
import { failsRun } from "./test-commands.ts";
import { Traffic } from "./traffic.ts";
import { WAIT } from "./waits.ts";

export type NoteOf<Type extends TimedNote["type"]> = Extract<TimedNote, { readonly type: Type }>;
export type Failed = NoteOf<"failed">;

export const notesOf = <Type extends TimedNote["type"]>(notes: readonly TimedNote[], type: Type): NoteOf<Type>[] =>
  notes.filter((note): note is NoteOf<Type> => note.type === type);

export class ServicesFacts {
  readonly scenario: Scenario;
  readonly services: readonly ServiceConfig[];
  /** Whether the test exports `operations`. */
  readonly hasOperations: boolean;
  /** What a report calls one unit of the workload. */
  readonly callNoun: "operation" | "call";
  readonly logs: LogLines;
  readonly lifetimes: Lifetimes;
  readonly traffic: Traffic;
  notes: readonly TimedNote[] = [];
  faults: readonly FaultResult[] = [];
  requests: readonly RequestRecord[] = [];
  calls = new TestCalls([], [], []);
  errors: readonly ProgramErrorResult[] = [];
  isComplete = false;
  /** The failures that a control has shown to be harmless. */
  readonly excused = new Set<Failed>();
  /** Whether a program has logged that a certificate or a token is not valid yet. */
  hasLoggedFutureDate = false;
  /** The logged lines that match `MISCONFIGURED`. */
  readonly complaints: { readonly node: string; readonly atNs: number; readonly text: string }[] = [];

  /** With `explains`, a failure is to be explained, so all log lines are kept. */
  constructor(scenario: Scenario, explains: boolean) {
    this.scenario = scenario;
    this.services = scenario.deployment?.services ?? [];
    this.hasOperations = scenario.world.workload.servers !== undefined;
    this.callNoun = this.hasOperations ? "operation" : "call";
    this.logs = new LogLines(explains);
    this.traffic = new Traffic(scenario);
    this.lifetimes = new Lifetimes(scenario.world.nodes.length);
  }

  /** Derives the calls and errors from the notes. Calls from `addedFromNs` on were added to wait for a recovery. */
  finish(faults: readonly FaultResult[], isComplete: boolean, addedFromNs = Infinity): void {
    // An operation is over at its timeout, whatever the test's code does after that.
    const timeoutNs = this.hasOperations ? this.scenario.world.workload.timeout : Infinity;
    const notes = this.notesOf("call");
    // A final read is a read after the workload, by a client whose name starts with FINAL. It may be retried, and
    // `isServedInTheEnd` says that some attempt on the same key succeeded.
    const served = notes.filter(({ outcome, startedNs, atNs }) => outcome === "ok" && atNs - startedNs < timeoutNs);
    const readOf = ({ node, key }: NoteOf<"call">): string => `${node} ${key}`;
    const servedFinalReads = new Set(served.filter(({ node }) => node.startsWith(FINAL)).map(readOf));

    const calls = notes.map((note): Call => {
      const { startedNs: fromNs, atNs, node, target, outcome, error, ignoredStatus, hasReturnedFalse, doubt } = note;
      const isFinal = node.startsWith(FINAL);
      const isServedInTheEnd = servedFinalReads.has(readOf(note));
      const call = { fromNs, target, isFinal, isServedInTheEnd, isAdded: !isFinal && fromNs >= addedFromNs };
      return atNs - fromNs >= timeoutNs
        ? { ...call, untilNs: fromNs + timeoutNs, outcome: "error", error: { message: "a timeout", stack: "" } }
        : { ...call, untilNs: atNs, outcome, error, ignoredStatus, hasReturnedFalse, doubt };
    });

    this.calls = new TestCalls(calls, faults, this.lifetimes.downtimes, this.waitsForRecovery);
    this.requests = this.notesOf("requests")[0]?.requests ?? [];
    this.faults = faults;
    this.isComplete = isComplete;
    this.errors = programErrorsOf(this);
  }

  notesOf<Type extends TimedNote["type"]>(type: Type): NoteOf<Type>[] {
    return notesOf(this.notes, type);
  }

  /** Undefined for a machine of the test. */
  readonly serviceOf = (node: string) => this.services.find(({ instances }) => instances.includes(node));

  /**
   * The instances that were down at this time, without jobs. `life` is the last uptime, and `exit` is set if it
   * ended by itself.
   */
  downAt(ns: number): { node: string; life: Span; exit: ProcessExitResult | undefined }[] {
    return this.scenario.world.nodes.flatMap((node, index) => {
      const uptime = this.serviceOf(node)?.isJob ? undefined : this.lifetimes.endedBefore(index, ns);
      if (uptime === undefined) return [];
      return {
        node,
        life: uptime,
        exit: this.exits.find((exit) => exit.node === node && exit.atNs === uptime.untilNs),
      };
    });
  }

  get waitsForRecovery(): boolean {
    return this.scenario.deployment?.recoversWithinNs !== undefined;
  }

  /**
   * Whether the services are treated as a cluster, whose instances may differ in what they serve and in their peers.
   */
  get isCluster(): boolean {
    return this.hasOperations || this.scenario.deployment?.cluster?.hasLeader === true;
  }

  /**
   * The time by which background work should have recovered too: the end of the last fault, plus an allowance of at
   * least RECOVERY_NS. It is 0 in a run without faults.
   */
  get settledNs(): number {
    const allowedNs = Math.min(this.scenario.deployment?.recoversWithinNs ?? 0, WAIT.hopelessNs / 2);
    return this.calls.firstFaultNs === Infinity ? 0 : this.calls.lastFaultEndNs + Math.max(RECOVERY_NS, allowedNs);
  }

  get failures(): Failed[] {
    return (["setup", "client", "check", "always"] as const).flatMap((stage) => this.failure(stage) ?? []);
  }

  get exits(): ProcessExitResult[] {
    return this.notesOf("exit").map(({ node, atNs, ending, message, stack, isCrash, gist }) => ({
      ...{ node, atNs, ending, message, stack, isCrash },
      ...(gist !== undefined && { gist }),
    }));
  }

  /** The last exit of each process that a fault ended, and that has crashed in every boot since. */
  get failedRestarts(): ProcessExitResult[] {
    return this.scenario.world.nodes.flatMap((node, index) => {
      const crashes = this.exits.filter((exit) => exit.node === node && exit.isCrash);
      const sinceNs = this.lifetimes.failingSinceNs(
        index,
        crashes.map(({ atNs }) => atNs),
        (life) => this.calls.isDisturbed(life),
      );
      return sinceNs !== undefined && sinceNs >= this.calls.firstFaultNs ? crashes.slice(-1) : [];
    });
  }

  /** The attempts of `check` that returned or threw. */
  get checks(): (Failed | NoteOf<"passed">)[] {
    return this.notes.flatMap((note) =>
      (note.type === "passed" || note.type === "failed") && note.stage === "check" ? [note] : [],
    );
  }

  /** The failure of a stage that counts for the verdict. For `check`, which is retried, only the last attempt can. */
  failure(stage: Failed["stage"]): Failed | undefined {
    if (stage !== "check") {
      return this.notesOf("failed").find(
        (note) => note.stage === stage && !this.excused.has(note) && failsRun(note, this),
      );
    }

    const last = this.checks.at(-1);
    if (last?.type !== "failed" || !this.isComplete) return undefined;
    return this.hasRaced(last) || this.excused.has(last) ? undefined : last;
  }

  /**
   * Whether calls in flight (`racing` counts them) may have made the last attempt of `check` fail. A fault can make a
   * call hang for ever. So in a run with a fault, two last attempts with the same message are not blamed on a race.
   */
  hasRaced({ racing = 0, message }: Failed): boolean {
    const previous = this.checks.at(-2);
    const isStable = previous?.type === "failed" && previous.message === message;
    return racing > 0 && !(isStable && this.calls.firstFaultNs !== Infinity);
  }

  /** The failed assertions that the test caught. */
  get caught(): readonly UserError[] {
    return this.notesOf("asserted")[0]?.caught ?? [];
  }

  /** The number of assertions that the test made, less the failed ones that it caught. */
  get clientAssertions(): number {
    return Math.max(0, (this.notesOf("asserted")[0]?.count ?? 0) - this.caught.length);
  }

  /** How many assertions count for an attempt of `check` that passed. */
  assertionsOf({ assertions }: NoteOf<"passed">): number {
    // Without calls and faults, nothing happens after `setup`, so it may do the asserting.
    const isIdle = this.calls.all.length === 0 && this.calls.firstFaultNs === Infinity;
    return assertions || (isIdle ? (this.notesOf("passed")[0]?.assertions ?? 0) : 0);
  }

  /** `check` returned without an assertion, but the test has a `throw` that may stand for one. */
  get isCheckUncounted(): boolean {
    const last = this.checks.at(-1);
    return last?.type === "passed" && this.assertionsOf(last) === 0 && this.notesOf("asserted")[0]?.canThrow === true;
  }
}

export const serviceName = (run: ServicesFacts, node: string): string => run.serviceOf(node)?.name ?? node;
