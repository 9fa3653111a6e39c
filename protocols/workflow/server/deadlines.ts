/** When a run's timers and timeouts are due. */
import type { Options } from "../options.ts";
import type { Plan } from "../plan.ts";
import type { Activity, Run } from "../state.ts";

export type Timeout = "schedule-to-start" | "start-to-close" | "schedule-to-close" | "heartbeat";

export interface Deadline {
  readonly kind: Timeout | "retry" | "timer" | "execution" | "task-timeout" | "task-retry" | "stuck";
  readonly at: number;
  /** The activity or timer; otherwise 0. */
  readonly id: number;
}

export type Limits = Pick<Options, "workflowTaskTimeout" | "stuckAfter"> & Pick<Plan, "activities">;

function activityDeadlines({ id, step, status, at, scheduledAt, heartbeatAt }: Activity, limits: Limits): Deadline[] {
  const { scheduleToStart, startToClose, scheduleToClose, heartbeatTimeout } = limits.activities[step] ?? {};
  const after = (kind: Deadline["kind"], from: number, limit: number | undefined): Deadline[] =>
    limit === undefined ? [] : [{ kind, at: from + limit, id }];
  const overall = after("schedule-to-close", scheduledAt, scheduleToClose);
  if (status === "backoff") return [...overall, ...after("retry", at, 0)];
  if (status === "ready") return [...overall, ...after("schedule-to-start", at, scheduleToStart)];
  return [
    ...overall,
    ...after("start-to-close", at, startToClose),
    ...after("heartbeat", heartbeatAt, heartbeatTimeout),
  ];
}

/** It sleeps, or its activities are in their first attempts. */
export const isWaitingNormally = ({ task, timers, activities }: Run): boolean =>
  task === null &&
  timers.length + activities.length > 0 &&
  activities.every(({ status, attempt }) => status === "started" && attempt === 1);

export function deadlinesOf(run: Run, limits: Limits): Deadline[] {
  const { deadline, task, timers, activities } = run;
  const deadlines = timers.map(({ id, at }): Deadline => ({ kind: "timer", at, id }));
  if (deadline !== null) deadlines.unshift({ kind: "execution", at: deadline, id: 0 });
  if (task?.status === "started") {
    deadlines.push({ kind: "task-timeout", at: task.at + limits.workflowTaskTimeout, id: 0 });
  }
  if (task?.status === "backoff") deadlines.push({ kind: "task-retry", at: task.at, id: 0 });
  for (const activity of activities) deadlines.push(...activityDeadlines(activity, limits));
  if (!run.isStuck && !isWaitingNormally(run)) {
    deadlines.push({ kind: "stuck", at: run.progressAt + limits.stuckAfter, id: 0 });
  }
  return deadlines;
}

export const earliest = (deadlines: readonly Deadline[]): Deadline | undefined =>
  deadlines.reduce<Deadline | undefined>(
    (first, deadline) => (first === undefined || deadline.at < first.at ? deadline : first),
    undefined,
  );
