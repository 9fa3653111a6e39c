/** What a host provides when its nodes are operating-system processes, as async nodes and services are. */
import type { AnyMessage, AnyProtocol } from "../protocol.ts";
import type { AssertionNote, Doubt } from "./assertions.ts";
import type { Origin } from "./context.ts";
import type { MarkTracer } from "./marks.ts";
import type { ProcessEnding, ProgramErrorFacts } from "./program-error.ts";
import type { ProgramSettings } from "./program-settings.ts";
import type { TimerLog } from "./timer-log.ts";

export interface Packet {
  readonly to: string;
  readonly message: AnyMessage;
}

/** The part of a machine's operating system that outlives its process. */
export interface SocketLayer {
  /** The process is gone. Returns the segments that close its connections. */
  close(state: object): readonly Packet[];
  /** The reply to a segment that arrives while no process runs. */
  refuse(message: AnyMessage): AnyMessage | undefined;
  /** The replies to a segment that arrives while the process is paused. It is delivered when the process resumes. */
  answerPaused?(state: object, message: AnyMessage, from: string): readonly Packet[];
}

/** The key of a protocol's `SocketLayer`. It is a symbol because protocol authors cannot declare one. */
export const SOCKETS = Symbol.for("splitbrain.sockets");

export const socketsOf = (protocol: AnyProtocol): SocketLayer | undefined => Reflect.get(protocol, SOCKETS);

/** The key of the words that start each node, if a protocol's nodes are real programs. */
export const COMMAND = Symbol.for("splitbrain.command");

export const commandOf = (protocol: AnyProtocol): readonly string[] | undefined => Reflect.get(protocol, COMMAND);

/** The signal arrives as the timer of this name. */
export const SIGTERM = "(SIGTERM)";
/** So does the fault `promote`. */
export const PROMOTE = "(promote)";
/** And so does a `ProgramAction`. The timer's key identifies it. */
export const ACTION = "(fault)";
export const EXEC_SUCCEEDED = "exec.succeeded";
export const CHILD_KILLED = "child.killed";

/** A call of one of the test's `actions`. */
export interface TestAction {
  readonly type: "action";
  readonly name: string;
  readonly node: string;
  readonly leader: string | undefined;
  /** The function may have another purpose, so its errors count only if faults cause them. */
  readonly isOptional: boolean;
}

/** What a fault does inside a real program, or in the test. */
export type ProgramAction =
  | TestAction
  | { readonly type: "exec"; readonly command: string }
  | { readonly type: "killChild" }
  | { readonly type: "silentClient"; readonly node: string }
  | { readonly type: "stall"; readonly fault: number; readonly call: number; readonly countsAll: boolean }
  | { readonly type: "resume"; readonly fault: number };

/** What the services of one run can do across machines. Only the simulator provides it. */
export interface Orchestrator {
  /** Virtual time in nanoseconds, which no clock skew affects. */
  readonly now: number;
  /** How much later than in the scenario the workload, the faults and the end are, because `setup` ended late or a recovery took time. */
  readonly delayNs: number;
  /** True while a fault that will end, a graceful stop or a deploy is in progress, or the run waits for a recovery. */
  readonly hasActiveFaults: boolean;
  /**
   * The client's operation that the running handler serves, if any. A handler that continues earlier work, such as a
   * commit after its sync, sets it, and its messages then belong to that operation.
   */
  serving: Pick<Origin, "operation" | "attempt">;
  readonly timers?: TimerLog;
  readonly tracer?: CodeTracer | undefined;
  readonly programs?: ProgramSettings | undefined;
  readonly restartSeed?: number | undefined;
  isUp(endpoint: string): boolean;
  isPaused(node: string): boolean;
  /** The entry file that a deploy has installed on a node. */
  deployedOn(node: string): string | undefined;
  /** How many deploys have reached a node. */
  deploysOn(node: string): number;
  /** How often a deploy has given it a new address. */
  movesOf(node: string): number;
  readonly notes: readonly (ProcessNote & { readonly atNs: number })[];
  /** A service may need this long to become ready, so the run lasts that much longer while the test waits to start. */
  awaitStart(waitNs: number): void;
  setTimer(endpoint: string, name: string, afterNs: number): void;
  cancelTimer(endpoint: string, name: string): void;
  /** Lets the faults start, and the workload too if `hasWorkload` is set. */
  start(hasWorkload: boolean): void;
  /** Whether a fault ends this node's process as soon as the event has occurred `count` more times. */
  isKilledAt(node: string, event: string, count: number): boolean;
  /** Whether the workload and the faults have started. */
  readonly hasStarted: boolean;
  readonly hasHadFault: boolean;
  /** Whether a node has yet to `join`. */
  isAway(node: string): boolean;
  actionOf(key: string): ProgramAction;
  /** The events that faults wait for. */
  readonly awaitedEvents: readonly string[];
  /** An event that is not recorded. A fault counts each `key` once. Returns the faults that it starts. */
  trigger(event: string, node: string, key?: string): readonly TriggeredFault[];
  /** What the workload's script fixes of a client's nth call, counted from 0. */
  pinsOf(
    client: string,
    nth: number,
  ): { readonly iteration?: number | undefined; readonly random?: readonly number[] | undefined } | undefined;
  /** In a closed loop, the client starts no call before this time. */
  holdClient(client: string, untilNs: number): void;
  /** Set in a run that only has to show whether the test fails. */
  readonly isSearching: boolean;
  /** Set once a search has skipped attempts of `check`. Up to there it equals the full run. */
  hasSkippedChecks: boolean;
  /** Set in a run that may end once the test has passed and this returns true. */
  readonly hasFinalReads?: (() => boolean) | undefined;
  /** The test has passed. A run that is only searching ends here. */
  conclude(): void;
  /** The same, as soon as the condition holds. */
  concludeWhen(isDue: () => boolean): void;
  /** Records a finding for the run's report. It is not part of the digest. */
  note(note: ProcessNote): void;
  onEnd(listener: () => void): void;
}

/** The work that a guest's code serves, and the user's `file:line`s behind it, the innermost first. */
export interface CodeOrigin {
  readonly task: string;
  readonly frames: readonly string[];
  readonly isBorrowed?: boolean;
  readonly atNs: number;
}

/** Watches the code of async nodes and services. It costs a stack trace for each callback, so most runs go without. */
export interface CodeTracer extends MarkTracer {
  /** `output` is a message or an entry of the file system's journal. */
  onOutput(output: object, origin: CodeOrigin): void;
  /** An async function continues after it has waited at `origin`. */
  onResume?(origin: CodeOrigin, waitedNs: number): void;
  /** The user's code starts something asynchronous. */
  onReach?(origin: CodeOrigin): void;
  /** A boot has found this many entries in its journal. */
  onMount?(node: string, length: number): void;
}

export interface TriggeredFault {
  /** Its position in the scenario. */
  readonly fault: number;
  /** Whether it ends the process that emitted the event, at once. */
  readonly isKill: boolean;
}

/** A process that is killed at `sending` never sends the request. */
export type RequestStep = "sending" | "sent" | "received";

/** A message that a broker accepted, for one consumer group. */
export interface MessageRecord {
  readonly publishedNs: number;
  readonly deliveries: number;
  readonly acknowledgedNs?: number;
}

/** A service's change of what `check` had read, after that passed. */
export interface LateWrite {
  readonly node: string;
  readonly text: string;
  readonly atNs: number;
  readonly passedNs: number;
}

/** One segment with statements, commands or an HTTP request. */
export interface RequestRecord {
  readonly type: string;
  /** With `?` for each value. */
  readonly statements: readonly string[];
  readonly from: string;
  readonly to: string;
  /** The call that caused it, or -1. */
  readonly operation: number;
  readonly sentNs: number;
  /** The first of its statements that may change data, and does not only ask for a job. */
  readonly write?: string;
  /** Set for the first few distinct writes after a restart or a reconnect. It counts from 1. */
  readonly recoveryRank?: number;
  /** The faults that it started. */
  readonly faults?: readonly { readonly fault: number; readonly step: RequestStep; readonly statement: string }[];
  /** Set if it was lost or delayed before it could take effect, or if its reply was. */
  readonly isBefore?: true;
  readonly isAfter?: true;
  /** Set if it arrived and had no reply when its sender or its receiver ended. */
  readonly isAbandoned?: true;
  /** Set if its reply was sent. */
  readonly isAnswered?: true;
  /** Set if its reply arrived, with that reply's HTTP status or the message of its error. */
  readonly isReplyRead?: true;
  readonly status?: number;
  readonly error?: string;
  /** The longer of these two delays. For a lost message, it lasts until the end of the run. */
  readonly delayNs?: number;
}

/** A log line, sync or rename, as the `when` that names it, with the faults that it started. */
export interface StepRecord {
  readonly event: string;
  readonly operation: number;
  readonly atNs: number;
  readonly faults: readonly number[];
}

/** An error in the user's code. `stack` has one source-mapped frame per line. */
export interface UserError {
  readonly message: string;
  /** The test's or the store's own words, where `message` has ours too, such as a command's exit code. */
  readonly quoted?: string;
  readonly stack: string;
  /** For a cluster's client: the operation, and where its last attempt went. */
  readonly request?: string;
}

/** An instance's reply that had no effect, or the reason why it gave none. */
export interface Refusal {
  readonly node: string;
  readonly reason: string;
}

export type TestStage = "setup" | "client" | "check";

/** `error` is an exception that does not fail the run, and `failed` one that does. */
export type CallOutcome = "ok" | "error" | "failed" | "pending";

/** A program has printed more than `lines` lines within `windowNs`. */
export interface Flood {
  readonly lines: number;
  readonly windowNs: number;
  readonly lastLine: string;
  /** Its further output is dropped, and the run is aborted. */
  readonly isPastLimit: boolean;
}

export type ProcessNote = { readonly node: string } & (
  | AssertionNote
  | ({
      readonly type: "exit";
      readonly ending: ProcessEnding;
      readonly isCrash: boolean;
      readonly gist?: string | undefined;
      readonly place?: string | undefined;
    } & UserError)
  /** Something went wrong inside a program. `sinceNs`: when it began to say so. */
  | ({ readonly type: "error"; readonly sinceNs: number } & ProgramErrorFacts)
  | ({ readonly type: "failedJob" } & UserError)
  | { readonly type: "unfinishedJob" }
  | ({ readonly type: "flood" } & Flood)
  /** `killChild` found no worker process. */
  | { readonly type: "childless" }
  /** At the end of the run, for each of the test's `actions` that was called. `failure`: no call succeeded. */
  | { readonly type: "action"; readonly name: string; readonly failure: string | undefined }
  | { readonly type: "failedExec"; readonly command: string; readonly failure: string }
  /** At the end of the run, if a fault waited for any. */
  | { readonly type: "steps"; readonly steps: readonly StepRecord[] }
  /** At the end of the run: a real program has refused connections to `port`, and listens on `ports`. */
  | { readonly type: "refusedPort"; readonly port: number; readonly ports: readonly number[] }
  /** At the end of the run: it began to listen after the test had stopped waiting for that. */
  | { readonly type: "listenedLate"; readonly ports: readonly number[]; readonly hasRefused: boolean }
  /** A connection to this port has used TLS. */
  | { readonly type: "encrypted"; readonly port: number }
  /** `failure` says how the last health check failed. */
  | { readonly type: "unhealthy"; readonly failure: string }
  /** `services` never started because of it. */
  | { readonly type: "neverHealthy"; readonly services: readonly string[]; readonly failure: string | undefined }
  /** At the end of the run: it does not listen, and has asked for a system call that is not simulated. */
  | { readonly type: "missingCall"; readonly call: string }
  /** A server restarted with writes that its stock settings could have lost. */
  | {
      readonly type: "keptByDefault";
      readonly settings: readonly { readonly name: string; readonly ours: string; readonly stock: string }[];
    }
  /** The test stopped waiting for this process to listen. */
  | { readonly type: "unready" }
  /** It had no open port when the run ended. `haveAllListened`: its service's instances, when the test began. */
  | { readonly type: "notListening"; readonly haveAllListened: boolean }
  /** A name without a domain, which no service has, was looked up again and again. */
  | { readonly type: "unknownHost"; readonly host: string }
  /** The test module has loaded, and exports these functions. */
  | { readonly type: "loaded"; readonly stages: readonly TestStage[] }
  | { readonly type: "passed"; readonly stage: "setup" | "check"; readonly assertions: number }
  | ({
      readonly type: "failed";
      readonly stage: TestStage | "always";
      readonly call?: string;
      /** Set if one of the test's `actions` threw. */
      readonly action?: TestAction;
      /** Set if `check` threw neither an assertion nor an error in its own code. */
      readonly isOrdinary?: boolean;
      /** For `check`, the number of calls of `client` that were in flight during the attempt. */
      readonly racing?: number;
    } & UserError)
  /** A template's `eventually_` or `finally_` command has failed, and is not retried. */
  | { readonly type: "failedEnding"; readonly startedNs: number }
  /** A call of `client` has ended, or the run has. */
  | {
      readonly type: "call";
      readonly startedNs: number;
      /** For a call of `operations`, its number, its key and the instance that it went to. */
      readonly operation?: number | undefined;
      readonly key?: string | undefined;
      readonly target?: string | undefined;
      /** For the same calls, the kind, whether the test sent no data during it, and whether it returned undefined. */
      readonly f?: string | undefined;
      readonly isSilent?: boolean | undefined;
      readonly hasNoResult?: boolean | undefined;
      /** For a cluster's client, the attempts before the last, and whether a read's reply was unreadable. */
      readonly refusals?: readonly Refusal[] | undefined;
      readonly isUnreadable?: boolean | undefined;
      /** Set if the test's code mentions them: the call's `iteration`, and its first random numbers. */
      readonly iteration?: number | undefined;
      readonly random?: readonly number[] | undefined;
      readonly outcome: CallOutcome;
      readonly ignoredStatus?: number | undefined;
      readonly doubt?: Doubt | undefined;
      readonly hasReturnedFalse?: boolean | undefined;
      readonly error?: UserError | undefined;
    }
  /** At the end of the run: `leader` never named an instance. `error` is the last that it threw. */
  | { readonly type: "leaderless"; readonly error?: UserError | undefined }
  /** Before the workload, this instance alone accepted writes. */
  | { readonly type: "foundLeader" }
  /** No instance accepted the first write, or returned its `value`, so the workload never started. */
  | {
      readonly type: "noFirstWrite";
      readonly f: "write" | "read";
      readonly value: number;
      readonly waitedNs: number;
      readonly replies: readonly Refusal[];
    }
  /** An error that the test did not catch. It does not fail the run. */
  | ({ readonly type: "uncaught" } & UserError)
  /** At the end of the run: the assertions evaluated outside `setup` and `check`, and the failed ones that were caught. */
  | {
      readonly type: "asserted";
      readonly count: number;
      readonly caught: readonly UserError[];
      /** The test may fail in a way that is not counted, such as `throw`. */
      readonly canThrow?: boolean;
    }
  /** At the end of the run. `hasSent`: whether the test sent any data between its first call and `check`. */
  | ({ readonly type: "overlooked"; readonly hasSent: boolean } & Oversights)
  /** At the end of the run: calls that have not returned, and why a stage has not started. */
  | { readonly type: "unfinished"; readonly stage: TestStage; readonly count: number; readonly reason?: string }
  /** At the end of the run: promises that were created at one place and are still pending. */
  | { readonly type: "unsettled"; readonly place: string; readonly count: number; readonly sinceNs: number }
  /** At the end of the run: a node of `defineNode` has received requests for which it has no handler. */
  | { readonly type: "unserved"; readonly operation: string }
  /** At the end of the run: all requests since the workload started. */
  | {
      readonly type: "requests";
      readonly requests: readonly RequestRecord[];
      readonly messages: readonly MessageRecord[];
      readonly lateWrite: LateWrite | undefined;
    }
  /** At the end of the run: how often `always` was evaluated. */
  | { readonly type: "evaluated"; readonly count: number }
);

/** Places in a test, as `file:line`. */
export interface Oversights {
  /** An assertion failed here, and its call returned all the same. */
  readonly swallowed: readonly string[];
  /** An assertion was given a promise in place of its result. */
  readonly unawaited: readonly string[];
  /** An assertion here tested nothing each time that it ran. */
  readonly vacuous: readonly {
    readonly place: string;
    readonly reason: "matcher" | "function" | "message" | "undefined" | "array";
  }[];
  /** The names of exported functions that neither the simulator nor the test calls. */
  readonly uncalled?: readonly string[];
}
