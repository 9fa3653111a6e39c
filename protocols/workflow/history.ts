/** The server's journal: every run's event history, under Temporal's event names, and a few records beside them. */
import type { NodeId } from "../../sim/protocol.ts";

/** The events that a workflow task's commands become. */
export type CommandType =
  | "ActivityTaskScheduled"
  | "ActivityTaskCancelRequested"
  | "TimerStarted"
  | "TimerCanceled"
  | "MarkerRecorded"
  | "WorkflowExecutionCompleted"
  | "WorkflowExecutionFailed"
  | "WorkflowExecutionCanceled"
  | "WorkflowExecutionContinuedAsNew";

export type ResultType =
  | "ActivityTaskCompleted"
  | "ActivityTaskFailed"
  | "ActivityTaskTimedOut"
  | "ActivityTaskCanceled";

export type EventType =
  | CommandType
  | ResultType
  | "WorkflowExecutionStarted"
  | "WorkflowExecutionSignaled"
  | "WorkflowExecutionCancelRequested"
  | "WorkflowExecutionTerminated"
  | "WorkflowExecutionTimedOut"
  | "WorkflowTaskScheduled"
  | "WorkflowTaskStarted"
  | "WorkflowTaskCompleted"
  | "WorkflowTaskFailed"
  | "WorkflowTaskTimedOut"
  | "ActivityTaskStarted"
  | "TimerFired";

/** As in Temporal, retries add no history events. The journal records them for metrics, exports and the replay. */
export type RecordType =
  | "AttemptStarted"
  | "AttemptFailed"
  | "Stuck"
  | "Unstuck"
  | "ScheduleSkipped"
  | "ScheduleMissed";

export type Outcome =
  | "completed"
  | "compensated"
  | "dead-lettered"
  | "canceled"
  | "terminated"
  | "timed-out"
  | "continued";

/** What a run passes to the one that continues or redrives it. */
export type Carry = {
  readonly iteration: number;
  /** The steps of this iteration that have completed, and those that would have to be undone, both in order. */
  readonly done: readonly string[];
  readonly toUndo: readonly string[];
  /** The signals that no step has consumed yet. */
  readonly signals: readonly string[];
  /** Set if it was compensating. */
  readonly stopping?: "failed" | "canceled";
};

export type Event = {
  readonly type: EventType | RecordType;
  /** An activity's or a timer's number within the run. */
  readonly id?: number;
  readonly step?: string;
  readonly iteration?: number;
  readonly attempt?: number;
  readonly worker?: NodeId;
  readonly reason?: string;
  readonly duration?: number;
  readonly outcome?: Outcome;
  readonly carry?: Carry;
  /** The client's or operator's request that caused it. */
  readonly request?: string;
  /** For a schedule: the number of the scheduled time, from 1, and how many consecutive ones the record covers. */
  readonly tick?: number;
  readonly count?: number;
  /** Numbers the events that reached the run from outside a workflow task. */
  readonly arrival?: number;
  /** The version of the code that completed or failed a workflow task. */
  readonly version?: number;
};

export type Command = Event & { readonly type: CommandType };

/** `execution` is the first run of the chain that continue-as-new and redrives make. A schedule's records have run 0. */
export type Entry = Event & {
  readonly run: number;
  readonly execution: number;
  readonly workflow: string;
  /** The server's clock. */
  readonly at: number;
};

const RESULTS: readonly string[] = [
  "ActivityTaskCompleted",
  "ActivityTaskFailed",
  "ActivityTaskTimedOut",
  "ActivityTaskCanceled",
];

export const isResult = ({ type }: Event): boolean => RESULTS.includes(type);

export const isCommand = ({ type, outcome }: Event): boolean =>
  ["ActivityTaskScheduled", "ActivityTaskCancelRequested", "TimerStarted", "TimerCanceled", "MarkerRecorded"].includes(
    type,
  ) ||
  (outcome !== undefined && outcome !== "terminated" && outcome !== "timed-out");
