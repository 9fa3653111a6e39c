/** What a run of services adds to its result. Times are in nanoseconds. */
import type { ClusterAccount } from "../explain/cluster/account.ts";
import type { DataStory } from "../explain/data/story.ts";
import type { LongerRun } from "../explain/data/stuck.ts";
import type { AssertionCount } from "../runtime/assertions.ts";
import type { ProcessEnding, ProgramErrorFacts } from "../runtime/program-error.ts";

export interface ServicesResult {
  /** Whether more time ends the failure. Only a run that `explains` has it. */
  readonly longerRun?: LongerRun;
  /** Where the paths in stacks start, relative to the scenario's folder. */
  readonly folder: string;
  /** The instances that `debug` can enter, if there are any. Earlier versions lack it. */
  readonly realInstances?: readonly string[];
  /** With real programs: a time at which the test, or the start of a service, had been waiting for long. */
  readonly hangAtNs?: number;
  /** Roles come from the test's `leader`, and not from the instances. */
  readonly isLeaderPolled?: true;
  /** The test's `actions` that were called, if any. */
  readonly actions?: readonly ActionResult[];
  /** Each time that a process ended by itself. */
  readonly exits: readonly ProcessExitResult[];
  /** The last exit of each process that has crashed in every boot since a fault. */
  readonly failedRestarts?: readonly ProcessExitResult[];
  /** What went wrong inside programs, by its place in the code. Defects come first. */
  readonly programErrors?: readonly ProgramErrorResult[];
  /** The first failure of each expectation of the test; of `check`, its last attempt. */
  readonly failures: readonly TestFailure[];
  /** For a failure of `operations`, or of calls in a protocol that is not decoded. Its failures then have no story. */
  readonly account?: ClusterAccount;
  /** If all calls failed, or most of those that met no fault: the first lines that the programs printed meanwhile. */
  readonly logs?: readonly LogLine[];
  /** Where the threads of a stuck cluster wait. Only a run that `explains` has it. */
  readonly stacks?: readonly WaitingThreads[];
  /** The calls of `client` that never returned. */
  readonly pendingCalls?: number;
  /** The instance whose output exceeded the limit, which aborted the run. */
  readonly busyInstance?: string;
  /** The requests that hang or keep failing, and the expectation that they affect. Only a run that `explains` has it. */
  readonly stall?: { readonly name: string; readonly story: DataStory };
  /** The warnings of the run that are about its services and its test. */
  readonly warnings?: readonly ServicesWarning[];
  /** Where promises were created that never settled. */
  readonly unsettled: readonly string[];
  /** The errors that calls of `client` threw, other than failed assertions, the most frequent first. */
  readonly errors: readonly { readonly message: string; readonly count: number }[];
  /** How much later than in the scenario the workload, the faults and the end were. Earlier versions lack the rest too. */
  readonly delayNs?: number;
  /** Those that held in calls of `client`, and in the last attempt of `check` if it passed. */
  readonly assertions?: number;
  /** The named assertions of the programs, such as those of `splitbrain/assert`. */
  readonly namedAssertions?: readonly AssertionCount[];
  /** Where assertions failed that the test caught. */
  readonly caught?: readonly string[];
  /** The calls that overlapped no fault, and either succeeded or failed the run. */
  readonly faultFreeCalls?: number;
  /** The faults that were active while a call was in flight. */
  readonly faultsDuringCalls?: number;
  /** The distinct statements, commands and HTTP requests that services sent. */
  readonly statements?: readonly StatementResult[];
}

/** Threads or goroutines of one instance with the same frames in the user's code. */
export interface WaitingThreads {
  readonly node: string;
  readonly atNs: number;
  readonly count: number;
  /** The library's function that they are in. */
  readonly call?: string;
  /** One frame per line. */
  readonly stack: string;
}

export interface ActionResult {
  readonly name: string;
  readonly hasSucceeded: boolean;
}

export interface ServicesWarning {
  readonly text: string;
  /** A hunt counts the runs that have this key. Without one, it counts the same in another way, or expects it. */
  readonly key?: string;
}

export interface StatementResult {
  readonly service: string;
  /** With `?` for each value. */
  readonly statement: string;
  /** Whether it was ever lost or delayed before it could take effect, and whether its reply was. */
  readonly interruptedBefore: boolean;
  readonly interruptedAfter: boolean;
}

/** The first of a group of errors; or its first defect, if it has any. */
export interface ProgramErrorResult extends ProgramErrorFacts {
  readonly service: string;
  readonly node: string;
  readonly atNs: number;
  readonly event: number;
  readonly count: number;
  /** How many of them no fault excuses. */
  readonly defects: number;
  /** It ended its instance, so it is also among the exits. */
  readonly isExit: boolean;
}

export interface ProcessExitResult {
  readonly ending: ProcessEnding;
  readonly node: string;
  readonly atNs: number;
  readonly message: string;
  /** For a real program: the message with only the line of output that most likely says why. */
  readonly gist?: string;
  /** Source-mapped frames, one per line. */
  readonly stack: string;
  /** False for a clean exit after SIGTERM, or of a service with `restart: no`. */
  readonly isCrash: boolean;
}

export interface TestFailure {
  /** The expectation: `setup`, `client`, `check` or `always`. */
  readonly name: string;
  readonly node: string;
  readonly atNs: number;
  readonly message: string;
  readonly stack: string;
  /** The last lines that any process logged before it. */
  readonly logs: readonly LogLine[];
  /** The instances that were down then. */
  readonly down?: readonly { readonly node: string; readonly sinceNs: number }[];
  /** The requests that wrote what the assertion read. Only a run that `explains` has it. */
  readonly story?: DataStory;
  /** What the instances of those requests logged while they ran. */
  readonly relatedLogs?: readonly LogLine[];
  /** Set if `check` passed in a rerun that gave it this much more time. Only a run that `explains` has it. */
  readonly passesWithExtraNs?: number;
}

export interface LogLine {
  readonly node: string;
  readonly atNs: number;
  readonly text: string;
}
