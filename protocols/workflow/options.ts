/** The options of the workflow engine. Timeouts and policies have Temporal's names and defaults. */
import { ms, seconds, type Distribution, type OptionShapes, type Shape } from "../../sim/protocol.ts";

/** Durations are in nanoseconds, and rates from 0 to 1. */
export interface RetryPolicy {
  readonly initialInterval: number;
  readonly backoffCoefficient: number;
  readonly maximumInterval: number;
  /** Includes the first attempt. 0 is unlimited. */
  readonly maximumAttempts: number;
}

export interface ActivityOptions {
  readonly service?: string;
  readonly duration?: Distribution;
  readonly failureRate?: number;
  readonly nonRetryableRate?: number;
  readonly idempotent?: boolean;
  readonly scheduleToStart?: number;
  readonly startToClose?: number;
  readonly scheduleToClose?: number;
  readonly heartbeatTimeout?: number;
  readonly retry?: Partial<RetryPolicy>;
}

export type FailurePolicy = "compensate" | "dead-letter";

export interface StepOptions extends ActivityOptions {
  readonly after?: readonly string[];
  readonly sleep?: number;
  readonly signal?: { readonly sentAfter: Distribution; readonly sentRate: number; readonly timeout?: number };
  readonly compensation?: boolean | (ActivityOptions & { readonly evenIfFailed?: boolean });
  readonly onFailure?: FailurePolicy;
  readonly change?: "added" | "removed";
}

const OVERLAPS = ["skip", "buffer-one", "buffer-all", "cancel-other", "terminate-other", "allow-all"] as const;

export interface ScheduleOptions {
  readonly every: number;
  readonly overlap: (typeof OVERLAPS)[number];
  readonly catchupWindow?: number;
  readonly count?: number;
}

export interface Options {
  readonly steps: { readonly [name: string]: StepOptions };
  readonly onFailure?: FailurePolicy;
  readonly iterations: number;
  readonly continueAsNewAfter?: number;
  readonly versioning: "none" | "patched";
  readonly schedule?: ScheduleOptions;
  readonly workflowId: "unique" | "key";
  readonly idConflictPolicy: "fail" | "use-existing" | "terminate-existing";
  readonly idReusePolicy: "allow-duplicate" | "allow-duplicate-failed-only" | "reject-duplicate";
  readonly cancelRate: number;
  readonly cancelAfter?: Distribution;
  readonly waitForCancellation: boolean;
  readonly executionTimeout?: number;
  readonly workflowTaskTimeout: number;
  readonly slots: number;
  readonly connectTimeout: number;
  readonly stuckAfter: number;
}

const period = (summary: string): Shape => ({ type: "duration", min: ms(1), summary });
const timeout = (summary: string): Shape => ({ type: "duration", min: ms(1), tolerance: true, summary });

const activity: { readonly [Name in keyof ActivityOptions]-?: Shape } = {
  service: { type: "text", summary: "The node that does the work. Default: the worker itself." },
  duration: { type: "distribution", summary: "How long an attempt takes. Default: 100ms." },
  failureRate: { type: "ratio", summary: "The share of attempts that fail without an effect, and may be retried." },
  nonRetryableRate: { type: "ratio", summary: "The share of attempts that fail permanently, as for a declined card." },
  idempotent: { type: "boolean", summary: "Whether running it again is harmless. Default: false." },
  scheduleToStart: timeout("How long an attempt may wait for a worker. It is not retried."),
  startToClose: timeout("How long an attempt may run. This or `scheduleToClose` is required."),
  scheduleToClose: timeout("How long all attempts together may take."),
  heartbeatTimeout: timeout(
    "If set, the activity sends heartbeats, and an attempt times out after this long without one.",
  ),
  retry: {
    type: "fields",
    summary: "The retry policy.",
    optional: true,
    fields: {
      maximumAttempts: {
        type: "integer",
        min: 0,
        tolerance: true,
        summary: "Includes the first: three retries are 4. Default: unlimited.",
      },
      initialInterval: timeout("The delay before the first retry. Default: 1s."),
      backoffCoefficient: { type: "number", min: 1, summary: "Multiplies each further delay. Default: 2." },
      maximumInterval: timeout("The longest delay. Default: 100 times the first."),
    },
  },
};

const onFailure = (summary: string): Shape => ({ type: "choice", of: ["compensate", "dead-letter"], summary });

const step: Shape = {
  type: "fields",
  fields: {
    after: {
      type: "list",
      of: { type: "text" },
      summary: "The earlier steps that it waits for; [] starts it at once. Default: all of them.",
    },
    ...activity,
    compensation: {
      type: "either",
      summary:
        "The activity that undoes it, or true. It inherits the step's service, duration, timeouts and idempotence.",
      scalar: { type: "boolean" },
      map: {
        type: "fields",
        optional: true,
        fields: {
          ...activity,
          evenIfFailed: {
            type: "boolean",
            summary: "Also undoes a step that failed, which may still have taken effect.",
          },
        },
      },
    },
    onFailure: onFailure("Overrides the workflow's `onFailure` for this step."),
    sleep: period("Makes the step a durable timer."),
    signal: {
      type: "fields",
      summary: "Makes the step wait for a signal.",
      required: ["sentAfter"],
      fields: {
        sentAfter: {
          type: "distribution",
          summary: "How long after starting the workflow its client sends the signal.",
        },
        sentRate: { type: "ratio", default: 1, summary: "The share of workflows that are sent one." },
        timeout: timeout("The step fails if it has waited this long."),
      },
    },
    change: {
      type: "choice",
      of: ["added", "removed"],
      summary: "What version 2 of the workers' code does to this step.",
    },
  },
};

const defaultStep = { startToClose: seconds(1), idempotent: true };

export const options: OptionShapes<Options> = {
  steps: {
    type: "map",
    values: step,
    default: { first: defaultStep, second: defaultStep },
    summary: "The workflow's steps by name, in order. Each is an activity, a `sleep` or a `signal`.",
  },
  onFailure: onFailure(
    "What happens when a step fails permanently. Default: compensate if any step has a compensation, and otherwise dead-letter.",
  ),
  iterations: {
    type: "integer",
    min: 1,
    max: 100_000,
    default: 1,
    summary: "How many times a workflow runs its steps.",
  },
  continueAsNewAfter: {
    type: "integer",
    min: 1,
    summary: "Continues as new after this many iterations. Default: never.",
  },
  versioning: {
    type: "choice",
    of: ["none", "patched"],
    default: "none",
    summary: "With patched, a workflow that got past a changed step on version 1 keeps the old steps on version 2.",
  },
  schedule: {
    type: "fields",
    summary: "Starts the workflow periodically.",
    required: ["every"],
    fields: {
      every: { type: "duration", min: ms(10), summary: "The interval. The first start is one interval into the run." },
      overlap: {
        type: "choice",
        of: OVERLAPS,
        default: "skip",
        summary: "What happens if the previous run is still open.",
      },
      catchupWindow: {
        type: "duration",
        min: seconds(10),
        summary: "A start that is later than this is dropped. Default: a year.",
      },
      count: { type: "integer", min: 1, summary: "Ends the schedule after this many scheduled times. Default: never." },
    },
  },
  workflowId: {
    type: "choice",
    of: ["unique", "key"],
    default: "unique",
    summary: "Whether each start has a new workflow id, or uses the workload's key, so that ids repeat.",
  },
  idConflictPolicy: {
    type: "choice",
    of: ["fail", "use-existing", "terminate-existing"],
    default: "fail",
    summary: "What a start does if its id has an open run.",
  },
  idReusePolicy: {
    type: "choice",
    of: ["allow-duplicate", "allow-duplicate-failed-only", "reject-duplicate"],
    default: "allow-duplicate",
    summary: "Whether a start may use the id of a closed run.",
  },
  cancelRate: { type: "ratio", default: 0, summary: "The share of workflows that their client cancels." },
  cancelAfter: {
    type: "distribution",
    summary: "How long after starting a workflow its client cancels it. Default: 1s.",
  },
  waitForCancellation: {
    type: "boolean",
    default: false,
    summary: "Whether a cancelled workflow waits for its running activities to end before it compensates and closes.",
  },
  executionTimeout: timeout("The server ends a workflow after this long, without compensation. Default: never."),
  workflowTaskTimeout: {
    type: "duration",
    min: ms(1),
    default: seconds(10),
    summary: "How long a worker has to replay a history and return its commands.",
  },
  slots: { type: "integer", min: 1, max: 100_000, default: 100, summary: "How many activities a worker runs at once." },
  connectTimeout: {
    type: "duration",
    min: ms(1),
    default: seconds(1),
    summary:
      "How long a call to a service that is down or unreachable takes to fail. It does not limit a slow service. Other messages are resent after as long.",
  },
  stuckAfter: {
    type: "duration",
    min: ms(1),
    default: seconds(60),
    retention: true,
    summary:
      "A workflow counts in `workflows.stuck` after this long without progress, unless it is sleeping or running " +
      "an activity's first attempt.",
  },
};

export const aliases = {
  StartToCloseTimeout: "steps",
  ScheduleToCloseTimeout: "steps",
  RetryPolicy: "steps",
  WorkflowExecutionTimeout: "executionTimeout",
  WorkflowIdConflictPolicy: "idConflictPolicy",
  WorkflowIdReusePolicy: "idReusePolicy",
  MaxConcurrentActivityExecutionSize: "slots",
  maxConcurrentActivityTaskExecutions: "slots",
  cancellationType: "waitForCancellation",
  ScheduleOverlapPolicy: "schedule",
  concurrencyPolicy: "schedule",
  GetVersion: "versioning",
};
