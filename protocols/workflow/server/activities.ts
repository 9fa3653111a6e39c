/**
 * The server's side of an activity: attempts, retries and its one outcome. A timeout does not stop the worker.
 * An activity is "ready" until a worker takes it, then "started", and in "backoff" between attempts. `record` adds an
 * event only to the server's journal, and `deliver` also to the history that the workflow's code sees.
 */
import type { NodeId } from "../../../sim/protocol.ts";
import type { Event, ResultType } from "../history.ts";
import type { RetryPolicy } from "../options.ts";
import type { Activity, ActivityTask, Context, Report, Run, State } from "../state.ts";
import type { Timeout } from "./deadlines.ts";
import { deliver, record, scheduleTask } from "./runs.ts";

export const activityOf = ({ activities }: Run, id: number | undefined): Activity | undefined =>
  activities.find((activity) => activity.id === id);

export function update(run: Run, activity: Activity, changes: Partial<Activity>): void {
  run.activities = run.activities.map((other) => (other === activity ? { ...other, ...changes } : other));
}

export function scheduleActivity(run: Run, { id = 0, step = "", iteration = 0 }: Event, { now }: Context): void {
  const times = { at: now, scheduledAt: now, heartbeatAt: now };
  const activity: Activity = {
    id,
    step,
    iteration,
    status: "ready",
    attempt: 1,
    ...times,
    worker: null,
    isCancelRequested: false,
  };
  run.activities = [...run.activities, activity];
}

export function startActivity(state: State, run: Run, activity: Activity, worker: NodeId, ctx: Context): ActivityTask {
  const { id, step, iteration, attempt, at } = activity;
  update(run, activity, { status: "started", at: ctx.now, heartbeatAt: ctx.now, worker });
  record(state, run, { type: "AttemptStarted", id, step, attempt, worker, duration: Math.max(0, ctx.now - at) }, ctx);
  return { run: run.run, execution: run.execution, workflow: run.workflow, id, step, iteration, attempt };
}

/** The start of the last attempt enters the history only now, together with its result. */
export function endActivity(
  state: State,
  run: Run,
  activity: Activity,
  result: Pick<Event, "reason"> & { type: ResultType },
  ctx: Context,
): void {
  const { id, step, attempt, status, worker } = activity;
  run.activities = run.activities.filter((other) => other.id !== id);
  if (status === "started" && worker !== null) {
    deliver(state, run, { type: "ActivityTaskStarted", id, step, attempt, worker }, ctx);
  }
  deliver(state, run, { ...result, id, step, attempt }, ctx);
  scheduleTask(state, run, ctx);
}

/** The delay after this attempt has failed. */
export function retryDelay(
  { initialInterval, backoffCoefficient, maximumInterval }: RetryPolicy,
  attempt: number,
): number {
  let delay = initialInterval;
  for (let nth = 1; nth < attempt && delay < maximumInterval && backoffCoefficient > 1; nth += 1) {
    delay *= backoffCoefficient;
  }
  return Math.round(Math.min(delay, maximumInterval));
}

interface Failure {
  readonly type: ResultType;
  readonly reason: string;
  readonly isRetryable: boolean;
}

/** Schedules a retry, or ends the activity if none is allowed. A `maximumAttempts` of 0 means no limit. */
function failAttempt(
  state: State,
  run: Run,
  activity: Activity,
  { isRetryable, ...failure }: Failure,
  ctx: Context,
): void {
  const { id, step, attempt, scheduledAt, isCancelRequested } = activity;
  const { retry, scheduleToClose = Infinity } = state.plan.activities[step]!;
  const retryAt = ctx.now + retryDelay(retry, attempt);
  const hasAttempts = retry.maximumAttempts === 0 || attempt < retry.maximumAttempts;

  if (activity.status === "started") {
    record(state, run, { type: "AttemptFailed", id, step, attempt, reason: failure.reason }, ctx);
  }
  if (!isRetryable || isCancelRequested || !hasAttempts || retryAt > scheduledAt + scheduleToClose) {
    return endActivity(state, run, activity, failure, ctx);
  }
  update(run, activity, { status: "backoff", attempt: attempt + 1, at: retryAt, worker: null });
}

export function timeOut(state: State, run: Run, activity: Activity, timeout: Timeout, ctx: Context): void {
  const isRetryable = timeout === "start-to-close" || timeout === "heartbeat";
  failAttempt(state, run, activity, { type: "ActivityTaskTimedOut", reason: `${timeout} timeout`, isRetryable }, ctx);
}

export function onActivityReport(state: State, run: Run, report: Report, ctx: Context): void {
  const activity = activityOf(run, report.id);
  if (activity === undefined || !ctx.rules.isCurrent(activity, report)) return;
  if (report.result === "failed") {
    return failAttempt(
      state,
      run,
      activity,
      { type: "ActivityTaskFailed", reason: report.reason, isRetryable: report.isRetryable },
      ctx,
    );
  }
  const type = report.result === "completed" ? "ActivityTaskCompleted" : "ActivityTaskCanceled";
  endActivity(state, run, { ...activity, attempt: report.attempt }, { type }, ctx);
}
