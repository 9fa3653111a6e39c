/**
 * Workflow tasks: a worker replays the history and returns commands, which the server commits in one step. Only a
 * task's first attempt is written to the history as it happens. A later attempt is added when it succeeds.
 * Events that arrive during a task wait in `run.buffer`, and `flush` moves them into the history when it ends.
 *
 * A `Run` is one execution of a workflow, and its `history` has positions in the server's `journal`. `task.attempt`
 * counts the retries of one task, from 1. `task.number` counts all task starts of the run, and the worker echoes it
 * as `report.attempt`, so that a stale report is ignored.
 */
import { seconds } from "../../../sim/protocol.ts";
import type { Command, Event } from "../history.ts";
import type { Assignment, Context, Report, Run, State, WorkflowTask } from "../state.ts";
import { activityOf, endActivity, scheduleActivity, update } from "./activities.ts";
import { append, closeRun, flush, markStuck, scheduleTask } from "./runs.ts";

const MAX_RETRY_DELAY = seconds(600);

const TASK_START: readonly Event[] = [{ type: "WorkflowTaskScheduled" }, { type: "WorkflowTaskStarted" }];

/** Marks the run's task as started, and returns what the worker needs to execute it. */
export function startWorkflowTask(state: State, run: Run, ctx: Context): Assignment {
  const task = run.task as WorkflowTask;
  run.tasksStarted += 1;
  run.task = { ...task, status: "started", at: ctx.now, number: run.tasksStarted };
  if (task.attempt === 1) append(state, run, { type: "WorkflowTaskStarted" }, ctx);

  const history = run.history.map((position): Event => {
    const { type, id, step, carry } = state.journal.at(position)!;
    return { type, ...(id !== undefined && { id }), ...(step !== undefined && { step }), ...(carry && { carry }) };
  });
  return {
    run: run.run,
    id: 0,
    attempt: run.tasksStarted,
    history: task.attempt === 1 ? history : [...history, ...TASK_START],
  };
}

/**
 * Ends a failed or timed-out task, and schedules its retry. The first retry is immediate, as is one after a
 * timeout. After further failures, the delay starts at the task timeout and doubles.
 */
export function failWorkflowTask(state: State, run: Run, event: Event, ctx: Context): void {
  const { attempt, number } = run.task as WorkflowTask;
  if (attempt === 1) append(state, run, event, ctx);
  // If events arrived meanwhile, the retry counts as a new task, and is recorded in the history.
  run.task = null;
  if (flush(state, run, ctx)) return scheduleTask(state, run, ctx);

  const backsOff = attempt > 1 && event.type === "WorkflowTaskFailed";
  const doublings = Math.min(attempt - 2, 20);
  const delay = backsOff ? Math.min(MAX_RETRY_DELAY, ctx.options.workflowTaskTimeout * (1 << doublings)) : 0;
  run.task = { status: backsOff ? "backoff" : "ready", attempt: attempt + 1, at: ctx.now + delay, number };
}

export function onWorkflowReport(state: State, run: Run, report: Report, ctx: Context): void {
  const { task } = run;
  if (task?.status !== "started" || task.number !== report.attempt) return;
  if (report.result === "nondeterminism") {
    const reason = `nondeterminism: ${report.reason}`;
    failWorkflowTask(state, run, { type: "WorkflowTaskFailed", reason, version: report.version }, ctx);
    return markStuck(state, run, reason, ctx);
  }
  if (report.result !== "commands") return;

  const closesRun = report.commands.some(({ outcome }) => outcome !== undefined);
  if (closesRun) run.buffer = ctx.rules.bufferAtClose(run.buffer);
  // The workflow's code has not seen the buffered events, and might not close the run if it had. So it must run
  // again.
  if (closesRun && run.buffer.length > 0) {
    return failWorkflowTask(state, run, { type: "WorkflowTaskFailed", reason: "UnhandledCommand" }, ctx);
  }

  if (task.attempt > 1) for (const event of TASK_START) append(state, run, event, ctx);
  append(state, run, { type: "WorkflowTaskCompleted", version: report.version }, ctx);
  for (const command of report.commands) execute(state, run, command, ctx);
  run.task = null;
  if (run.outcome === null && flush(state, run, ctx)) scheduleTask(state, run, ctx);
}

function execute(state: State, run: Run, command: Command, ctx: Context): void {
  const { type, id = 0, step = "", duration = 0 } = command;
  if (command.outcome !== undefined) {
    run.task = null;
    run.buffer = []; // It can only have the results of activities that this same task has cancelled.
    return closeRun(state, run, command, ctx);
  }

  append(state, run, command, ctx);
  if (type === "ActivityTaskScheduled") scheduleActivity(run, command, ctx);
  if (type === "ActivityTaskCancelRequested") requestCancel(state, run, id, ctx);
  if (type === "TimerStarted") run.timers = [...run.timers, { id, step, at: ctx.now + duration }];
  if (type !== "TimerCanceled") return;
  run.timers = run.timers.filter((timer) => timer.id !== id);
  run.buffer = run.buffer.filter((event) => event.type !== "TimerFired" || event.id !== id);
}

/** An activity that has not started is cancelled at once. A running one learns of it from the reply to a heartbeat. */
function requestCancel(state: State, run: Run, id: number, ctx: Context): void {
  const activity = activityOf(run, id);
  if (activity?.status === "started") update(run, activity, { isCancelRequested: true });
  else if (activity !== undefined) endActivity(state, run, activity, { type: "ActivityTaskCanceled" }, ctx);
}
