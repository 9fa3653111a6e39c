/** What a run reports about the named assertions in its programs, and about a test that is made of commands. */
import type { Value } from "../protocol.ts";

/** `reachable` and `unreachable` come only from Antithesis's SDKs. */
export type AssertionKind = "always" | "sometimes" | "reachable" | "unreachable";

export interface AssertionCount {
  readonly kind: AssertionKind;
  readonly name: string;
  /** How often its condition was true, and false. Both are 0 if it was only declared. */
  readonly held: number;
  readonly failed: number;
  /** As `file:line`. */
  readonly place?: string;
  /** It need not be reached. */
  readonly isOptional?: true;
}

/** What an instance reports of itself. In an update, null removes a field. */
export type ReportedState = { readonly [field: string]: Value };

export type StateChange = "candidate" | "leader" | "steppedDown" | "snapshot";

/** An entry that an instance has stored in its log. */
export interface ReportedEntry {
  readonly index: number;
  readonly term: number;
  readonly value?: Value;
}

export type AssertionNote =
  /** `boot` counts the instance's boots, and `state` is all that this boot has reported, including `update`. */
  | {
      readonly type: "state";
      readonly boot: number;
      readonly update: ReportedState;
      readonly state: ReportedState;
      readonly changes: readonly StateChange[];
    }
  /** `replaced` counts the entries that it removed, and `conflict` is another instance's entry at its index. */
  | (ReportedEntry & {
      readonly type: "entry";
      readonly boot: number;
      readonly replaced: number;
      readonly conflict?: { readonly node: string; readonly term: number } | undefined;
    })
  | { readonly type: "agree"; readonly name: string; readonly key: Value; readonly value: Value }
  /** At the end of a process or of the run. Counts with the same kind and name add up. */
  | { readonly type: "assertions"; readonly counts: readonly AssertionCount[] }
  /** A line of the channel was not understood. `isInterrupted`: its writer was stopped in the middle of it. */
  | { readonly type: "unreadable"; readonly line: string; readonly reason: string; readonly isInterrupted: boolean }
  /** A command of the test has ended. `tests` is how many its JUnit reports show to have run. */
  | {
      readonly type: "commandEnded";
      readonly stage: "setup" | "client" | "check" | "anytime";
      readonly command: string;
      readonly startedNs: number;
      readonly iteration?: number | undefined;
      /** How many it recorded. */
      readonly operations: number;
      readonly systemCalls?: number;
      readonly tests?: number | undefined;
      readonly doubt?: Doubt | undefined;
      /** It got HTTP responses, and neither a server error nor a reset. */
      readonly wasServed?: boolean;
      /** It printed the summary of a test runner. */
      readonly hasSummary: boolean;
      readonly error?: { readonly message: string; readonly stack: string } | undefined;
    };

/** What contradicts a command's exit with 0: its own summary, or the only answers that it got. */
export type Doubt =
  | { readonly type: "failed" | "skipped"; readonly line: string }
  | { readonly type: "status"; readonly status: number }
  | { readonly type: "refused" };
