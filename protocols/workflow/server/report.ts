/** Emits the journal's entries as events once they are durable, so that no metric counts what a crash undoes. */
import { equal, type Value } from "../../../sim/protocol.ts";
import type { Entry } from "../history.ts";
import type { Context, State } from "../state.ts";

const EVENTS: { readonly [Type in Entry["type"]]?: string } = {
  WorkflowExecutionStarted: "workflow.started",
  WorkflowExecutionSignaled: "workflow.signaled",
  WorkflowExecutionCancelRequested: "workflow.cancel-requested",
  Stuck: "workflow.stuck",
  ActivityTaskScheduled: "activity.scheduled",
  AttemptStarted: "attempt.started",
  AttemptFailed: "attempt.failed",
  ActivityTaskCompleted: "activity.completed",
  ActivityTaskFailed: "activity.failed",
  ActivityTaskTimedOut: "activity.failed",
  ActivityTaskCanceled: "activity.canceled",
  TimerStarted: "timer.started",
  TimerFired: "timer.fired",
  TimerCanceled: "timer.canceled",
  ScheduleSkipped: "schedule.skipped",
  ScheduleMissed: "schedule.missed",
};

/** `entry` numbers the events. A crash can repeat the last few, which metrics and exports then recognize. */
function emit(
  { type, at: _at, carry: _carry, arrival: _arrival, ...fields }: Entry,
  entry: number,
  ctx: Context,
): void {
  const event = fields.outcome === undefined ? EVENTS[type] : "workflow.closed";
  if (event !== undefined) ctx.emit(event, { ...fields, entry });
}

export function reportBacklogAge({ runs, readyWorkflows, readyActivities }: State, ctx: Context): void {
  const { run = 0, id } = readyActivities.first()?.[1] ?? {};
  const oldest = [
    runs.get(readyWorkflows.first()?.[1] ?? 0)?.task,
    runs.get(run)?.activities.find((activity) => activity.id === id),
  ];
  ctx.emit("backlog.measured", { age: Math.max(0, ...oldest.map((task) => ctx.now - (task?.at ?? ctx.now))) });
}

/** Runs when the first `length` entries of the journal are on disk. It also reports the gauges that have changed. */
export function onSynced(state: State, length: Value, ctx: Context): void {
  const from = state.reported;
  for (; state.reported < (length as number); state.reported += 1) {
    emit(state.journal.at(state.reported)!, state.reported, ctx);
  }
  if (state.reported > from) ctx.persist();
  const backlog = state.readyWorkflows.size + state.readyActivities.size;
  const levels = { open: state.runs.size, stuck: state.stuck, backlog, deadLetters: state.deadLetters.size };
  if (!equal(levels, state.levels)) ctx.emit("workflows.measured", levels);
  if (backlog !== state.levels?.backlog) reportBacklogAge(state, ctx);
  state.levels = levels;
}
