/**
 * The state of the server, the workers and the services, and the messages between them. The terms are Temporal's.
 *
 * - A run is one history of a workflow. Continue-as-new or a redrive starts another run of the same execution.
 * - A workflow task asks a worker to replay a run's history, and to return the next commands.
 * - An activity is a step's work, which a worker performs in attempts, often by calling a service.
 * - The journal is the server's log of the events of all runs.
 */
import { Log, SortedMap, type Ctx, type NodeId, type ToClient } from "../../sim/protocol.ts";
import type { Carry, Command, Entry, Event, Outcome } from "./history.ts";
import type { Options } from "./options.ts";
import { planOf, rolesOf, type Plan, type Role } from "./plan.ts";
import type { Rules } from "./rules.ts";
import type { Limits } from "./server/deadlines.ts";

/** `backoff` and `ready` have `at` as the time from which a worker may take the task, and `started` as the time one did. */
interface Task {
  readonly status: "backoff" | "ready" | "started";
  readonly attempt: number;
  readonly at: number;
}

export interface Activity extends Task {
  readonly id: number;
  readonly step: string;
  readonly iteration: number;
  readonly scheduledAt: number;
  readonly heartbeatAt: number;
  readonly worker: NodeId | null;
  readonly isCancelRequested: boolean;
}

/** Only a first attempt is in the history. A later one is added when it succeeds. */
export interface WorkflowTask extends Task {
  /** Counts the run's started tasks, so that an old one's response is recognized. */
  readonly number: number;
}

/** An open run. The server changes a copy of it, and then stores that. */
export interface Run {
  readonly run: number;
  readonly execution: number;
  readonly workflow: string;
  readonly deadline: number | null;
  readonly isContinued: boolean;
  /** Positions in the journal. */
  history: readonly number[];
  /** Events that arrived while a workflow task was running. */
  buffer: readonly Event[];
  arrivals: number;
  task: WorkflowTask | null;
  tasksStarted: number;
  activities: readonly Activity[];
  timers: readonly { readonly id: number; readonly step: string; readonly at: number }[];
  isCancelRequested: boolean;
  progressAt: number;
  isStuck: boolean;
  /** The stored task: when the server next looks at this run's timers and timeouts. */
  wakeAt: number | null;
  outcome: Outcome | null;
}

export interface Schedule {
  /** The number of the next scheduled time; null without a schedule. */
  readonly next: number | null;
  readonly buffer: readonly number[];
  /** The ids of its open workflows. */
  readonly running: readonly string[];
}

/** Identifies one attempt. `id` is 0 for a workflow task, whose `attempt` is then its number. */
export type Token = { readonly run: number; readonly id: number; readonly attempt: number };

export const keyOf = ({ run, id, attempt }: Token): string => `${run}/${id}/${attempt}`;

export type ActivityTask = Token & {
  readonly execution: number;
  readonly workflow: string;
  readonly iteration: number;
  readonly step: string;
};

export type Assignment = ActivityTask | (Token & { readonly history: readonly Event[] });

export type Report = Token &
  (
    | { readonly result: "commands"; readonly commands: readonly Command[]; readonly version: number }
    | { readonly result: "nondeterminism"; readonly reason: string; readonly version: number }
    | { readonly result: "completed" | "canceled" }
    | { readonly result: "failed"; readonly reason: string; readonly isRetryable: boolean }
  );

export type Levels = {
  readonly open: number;
  readonly stuck: number;
  readonly backlog: number;
  readonly deadLetters: number;
};

/** An attempt in one of a worker's slots. */
export interface Running {
  readonly task: ActivityTask;
  readonly service: NodeId;
  readonly isAccepted: boolean;
  /** The network has dropped the call or a probe, so the connection has failed. */
  readonly isLost: boolean;
  /** Set once the response is overdue: the delay before the next probe. */
  readonly probeAfter: number | null;
}

export interface State {
  readonly role: Role;
  readonly plan: Plan;
  /** What the server's timeouts and its schedule depend on. */
  readonly settings: Limits & Pick<Options, "schedule">;
  readonly server: NodeId;
  /** The server adds a worker that has joined when that polls. */
  workers: readonly NodeId[];

  // The server, durable.
  journal: Log<Entry>;
  /** How many entries have been emitted as events. Only durable ones are. */
  reported: number;
  runs: SortedMap<number, Run>;
  runCount: number;
  /** The latest run of each workflow id. Its outcome is null while it is open. */
  latest: SortedMap<string, { readonly run: number; readonly outcome: Outcome | null }>;
  /** The responses to requests, so that a retried one takes effect once. */
  responses: SortedMap<string, Response>;
  deadLetters: SortedMap<number, Pick<Run, "execution" | "workflow"> & { readonly carry: Carry }>;
  schedule: Schedule;

  // The server, volatile.
  /** The task queues, oldest first. */
  readyWorkflows: SortedMap<string, number>;
  readyActivities: SortedMap<string, Pick<Token, "run" | "id">>;
  hasNewTasks: boolean;
  /** How many open runs are stuck. */
  stuck: number;
  /** The length of the journal when the last sync began. */
  synced: number;
  /** The gauges as last reported. */
  levels: Levels | null;
  /** Each worker's last poll, so that a repeated one gets the same tasks. */
  polls: Record<NodeId, Of<"Tasks">>;

  // Workers.
  /** Durable. With `pollCount`, it makes poll ids increase across restarts. */
  boots: number;
  pollCount: number;
  poll: Of<"Poll"> | null;
  wantsPoll: boolean;
  running: SortedMap<string, Running>;
  /** After SIGTERM, it takes no more tasks. */
  isDraining: boolean;
  /** Reports that the server has not acknowledged. */
  outbox: SortedMap<string, Report>;
  /** On the server too: the delay before the next resend. */
  resendAfter: number;

  // Services, and workers for the steps without one.
  /** By attempt. Null once it has ended, and `reset` if its response was then lost. */
  calls: SortedMap<string, { readonly task: ActivityTask; readonly caller: NodeId } | null | "reset">;
}

export type Response = { readonly workflow: string; readonly error?: "already-started" | "not-found" };

export type Message =
  /** A client's request. `workflow` is the id, and `step` names a signal. */
  | { type: "Request"; operation: number; f: string; workflow: string; step?: string }
  | ToClient<{ type: "Response"; operation: number; response: Response }>
  /** Ends a worker's long poll, in effect: there are tasks to take. */
  | { type: "TasksAvailable"; hasWorkflowTasks: boolean }
  | { type: "Poll"; poll: number; slots: number }
  | { type: "Tasks"; poll: number; tasks: readonly Assignment[] }
  | { type: "Respond"; report: Report }
  | { type: "Responded"; key: string; hasTasks: boolean }
  | { type: "Heartbeat"; token: Token }
  /** The reply to a heartbeat of an attempt that is cancelled or has timed out. */
  | { type: "StopActivity"; key: string }
  | { type: "Call"; task: ActivityTask }
  | { type: "Accepted"; key: string; duration: number }
  | { type: "Returned"; key: string; error: "error" | "non-retryable" | null }
  /** Tests the connection of a call whose response is overdue, like a TCP keepalive. */
  | { type: "Probe"; key: string; isAccepted: boolean }
  /** The response will never come. */
  | { type: "Reset"; key: string }
  | { type: "Abort"; key: string };

export type Of<Type extends Message["type"]> = Extract<Message, { readonly type: Type }>;
export type Timer = "run" | "schedule" | "notify" | "resend" | "call" | "lost" | "heartbeat" | "work";
export type Context = Ctx<Message, Timer, Options, Rules>;

export function boot(ctx: Context): State {
  const plan = planOf(ctx.options);
  const roles = rolesOf(plan, ctx.nodes);
  const { workflowTaskTimeout, stuckAfter, schedule } = ctx.options;
  const otherRole = roles.service.includes(ctx.self) ? "service" : "worker";
  return {
    role: roles.server.includes(ctx.self) ? "server" : otherRole,
    plan,
    settings: { activities: plan.activities, workflowTaskTimeout, stuckAfter, ...(schedule && { schedule }) },
    server: roles.server[0] as NodeId,
    workers: roles.worker,
    journal: Log.of(),
    reported: 0,
    runs: SortedMap.of(),
    runCount: 0,
    latest: SortedMap.of(),
    responses: SortedMap.of(),
    deadLetters: SortedMap.of(),
    schedule: { next: schedule === undefined ? null : 1, buffer: [], running: [] },
    readyWorkflows: SortedMap.of(),
    readyActivities: SortedMap.of(),
    hasNewTasks: false,
    stuck: 0,
    synced: 0,
    levels: null,
    polls: {},
    boots: 0,
    pollCount: 0,
    poll: null,
    wantsPoll: false,
    running: SortedMap.of(),
    isDraining: false,
    outbox: SortedMap.of(),
    resendAfter: ctx.options.connectTimeout,
    calls: SortedMap.of(),
  };
}

export const durable = [
  "journal",
  "reported",
  "runs",
  "runCount",
  "latest",
  "responses",
  "deadLetters",
  "schedule",
  "boots",
] as const;
