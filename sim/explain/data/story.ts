/** A service's failure as plain data: a lane for each request, and their steps in order. A result and a trace store it. */
import type { Difference } from "./differences.ts";
import type { Access, MarkId, Moment, Operation, Reply, Work, Fault } from "./exchange.ts";
import type { Excerpt, StepStack } from "./source.ts";
import type { JobStep, LastingError, StuckJob } from "./stuck.ts";

export interface Lane {
  readonly kind: Work["kind"];
  readonly node: string;
  /** For a request: its method and path. For a job: the message that started it. */
  readonly request?: string;
  /** From its start to its last step. Earlier versions lack it. */
  readonly spanNs?: readonly [number, number];
  /** Without a pattern: it is one of the two that the story's experiment ran in sequence. */
  readonly isRacing?: boolean;
  /** For a redelivered message, and for two that are out of order. `attempt` counts its deliveries from 1. */
  readonly published?: { readonly by: string; readonly atNs: number; readonly attempt: number };
}

export interface StepBase extends Moment {
  /** Unset for a fault, and for what the test read. */
  readonly lane?: number;
  /** The user's `file:line`s, the innermost first. */
  readonly frames: readonly string[];
  /** The same with their functions and source. Earlier versions lack it. */
  readonly stack?: StepStack;
  /** For a real program: where a rerun finds them. */
  readonly mark?: MarkId;
  /** Why that rerun found none. */
  readonly noLine?: "library" | "noDebugInfo" | "unreadable" | "diverged";
  /** How many of them are in helpers that send other things too. */
  readonly helpers?: number;
  /** Its part in each of the story's `possiblePatterns`. */
  readonly roleIn?: { readonly [pattern in PatternName]?: Role | "missing" | "response" };
  /** A short report shows the heaviest steps. */
  readonly weight: number;
}

/** The write whose data a read returned. If it is a step of the story too, that has the same `order`. */
export interface SeenWrite extends JobStep {
  readonly order: number;
  /** The test's `setup` made it. */
  readonly isOfSetup?: boolean;
  readonly place?: string;
}

/** Its time is when the server executed it. */
export interface ExchangeStep extends StepBase {
  readonly type: "exchange";
  readonly role?: Role;
  readonly protocol: Operation["protocol"];
  readonly text: string;
  readonly client: string;
  readonly server: string;
  readonly access?: Access;
  readonly reply?: Reply;
  readonly order: number;
  readonly sentNs: number;
  readonly receivedNs?: number;
  /** When its transaction committed, if that was later. */
  readonly committedNs?: number;
  readonly fate?: "pending" | "undelivered" | "unanswered" | "unconfirmed" | "replyLost" | "rolledBack" | "uncommitted";
  readonly lockNs?: number;
  readonly idempotencyKey?: string;
  /** The Lua script that it runs, if that is short. */
  readonly script?: string;
  /** For a repeated write: its values are not all those of the first. */
  readonly isVariant?: boolean;
  /** It may be of another request that was waiting at the time. */
  readonly isGuessed?: boolean;
  /** A service read it while it served the test's request. */
  readonly isIndirect?: boolean;
  /** For a query: a lane whose write to that table was not committed yet. */
  readonly unseenLane?: number;
  /** For a read, if only one write fits its result. */
  readonly saw?: SeenWrite;
  /** The line that responded, in the service that it reached. */
  readonly servedAt?: string;
}

export type DataStep =
  | ExchangeStep
  | (StepBase & { readonly type: "response"; readonly reply: Reply; readonly isLost: boolean })
  | (StepBase & { readonly type: "wait"; readonly untilNs: number; readonly isDescheduled?: boolean })
  /** `isAttempt`: a connection that was not established, whether it was refused or got no answer. */
  | (StepBase & { readonly type: "refused"; readonly server: string; readonly isAttempt?: boolean })
  /** Where the lane was when its process died, or when the assertion failed. */
  | (StepBase & { readonly type: "suspended" })
  /** A request that has no response at the failure; or, without a lane, other threads that wait in the user's code. */
  | (StepBase & {
      readonly type: "stuck";
      readonly node: string;
      /** When its request arrived. With neither this nor `threads`, it is the instance that serves nothing. */
      readonly sinceNs?: number;
      /** The id of the thread that serves the request. */
      readonly thread?: number;
      readonly threads?: { readonly count: number; readonly areGoroutines: boolean };
      /** The library's function in which it waits. */
      readonly call?: string;
    })
  /** A step that the lane never took. The text is from other work that did. */
  | (StepBase & { readonly type: "missing"; readonly text: string; readonly server: string })
  /** A program logs a traceback. */
  | (StepBase & { readonly type: "error"; readonly node: string; readonly message: string })
  /** An instance of a cluster becomes its leader. */
  | (StepBase & { readonly type: "leader"; readonly node: string })
  | (StepBase & { readonly type: "fault"; readonly untilNs?: number } & Pick<
        Fault,
        "name" | "nodes" | "data" | "losesData" | "lostFiles"
      >);

export interface DataStory {
  readonly pattern?: PatternName;
  /** What supports the pattern. Earlier versions named patterns without one. */
  readonly experiment?: Experiment;
  /** In place of `pattern`: two that both fit the wrong values, and that the reruns support. */
  readonly possiblePatterns?: readonly PatternName[];
  /** How what the test read differs from a rerun that passes. */
  readonly differences?: readonly Difference[];
  /** Without a pattern: how many other requests take the same steps, which one experiment cannot all change. */
  readonly repeats?: number;
  /** An instance that does not respond, and how many requests wait there. */
  readonly hang?: { readonly node: string; readonly requests: number; idleNs?: number; restartNs?: number };
  /** The job that the assertion names, if that never finished. */
  readonly job?: StuckJob;
  readonly lastingError?: LastingError;
  /** The tables, keys and services that the assertion read. */
  readonly items: readonly Pick<Access, "store" | "name">[];
  readonly lanes: readonly Lane[];
  readonly steps: readonly DataStep[];
  /** Where the test failed. Earlier versions lack it and the excerpts. */
  readonly assertion?: StepStack;
  readonly excerpts?: readonly Excerpt[];
}

const NUMBERED_STEPS = 6;
/** The weight of a step that only `explain` shows. */
export const ROUTINE = 10;
/** Every report shows the steps of this weight. */
export const ESSENTIAL = 80;

/** The heaviest steps, in their order. Of equal ones, the later are closer to the failure. */
export function heaviest(steps: readonly DataStep[], count: number): DataStep[] {
  const kept = new Set(
    steps
      .toReversed()
      .sort((a, b) => b.weight - a.weight)
      .slice(0, count),
  );
  return steps.filter((step) => kept.has(step));
}

/** The steps that `explain` and the replay number. */
export const shownSteps = ({ steps }: DataStory): DataStep[] => heaviest(steps, NUMBERED_STEPS);

export type PatternName =
  | "expired-lock"
  | "shared-transaction"
  | "outside-transaction"
  | "skipped-row"
  | "retry"
  | "lost-update"
  | "check-then-insert"
  | "check-then-act"
  | "write-skew"
  | "stale-cache"
  | "stale-message"
  | "duplicate"
  | "early-ack"
  | "partial-write"
  | "unsynced-write"
  | "overwrite"
  | "memory-only"
  | "unsynced-response"
  | "unsynced-rename"
  | "lost-write"
  | "failover-loss"
  | "replica-lag";

/** `read` and `write` are those of the work that is at fault. */
export type Role =
  | "read"
  | "write"
  | "otherRead"
  | "otherWrite"
  | "lock"
  | "otherLock"
  | "invalidation"
  | "failed"
  | "cursor"
  | "watch"
  | "guard"
  | "sync"
  | "end";

/** The experiment that supports a story's pattern. */
export interface Experiment {
  readonly type: "sequence" | "postponed" | "lossless" | "withheld";
  /** The control delayed an unrelated request as much. A lossless crash delays nothing, and needs no control. */
  readonly delayNs: number;
}
