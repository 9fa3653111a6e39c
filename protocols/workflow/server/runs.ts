/**
 * Starts, changes and closes the runs of workflows, as Temporal's server does. A change to a run, the tasks that it
 * queues and its next wake-up are stored together.
 *
 * - The *journal* has the events of all runs. A run's *history* lists the journal positions of those that its code
 *   replays.
 * - A *workflow task* is a worker's replay of the history. Events that arrive during one wait in the run's `buffer`.
 * - An *execution* is a workflow across its runs. A `carry` is the progress that continue-as-new, or a redrive from the
 *   dead-letter queue, passes to the next run.
 */
import { isResult, type Carry, type Event } from "../history.ts";
import type { Context, Run, State } from "../state.ts";
import { earliest, isWaitingNormally } from "./deadlines.ts";

/** Adds to the journal, but not to the run's history. */
export function record(
  state: State,
  { run, execution, workflow }: Pick<Run, "run" | "execution" | "workflow">,
  event: Event,
  ctx: Context,
): void {
  state.journal = state.journal.append({ ...event, run, execution, workflow, at: ctx.now });
}

/** Adds to the journal and to the run's history. A completed workflow task counts as progress. */
export function append(state: State, run: Run, event: Event, ctx: Context): void {
  run.history = [...run.history, state.journal.length];
  record(state, run, event, ctx);
  if (event.type !== "WorkflowTaskCompleted") return;

  run.progressAt = ctx.now;
  if (run.isStuck) record(state, run, { type: "Unstuck" }, ctx);
  run.isStuck = false;
}

export function markStuck(state: State, run: Run, reason: string, ctx: Context): void {
  if (!run.isStuck) record(state, run, { type: "Stuck", reason }, ctx);
  run.isStuck = true;
}

/**
 * Adds an event from outside the workflow's code, such as an activity's result. It must not come between a workflow
 * task's start and its commands, so it is buffered while one runs.
 */
export function deliver(state: State, run: Run, event: Event, ctx: Context): void {
  run.arrivals += 1;
  const numbered = { ...event, arrival: run.arrivals };
  if (run.task?.status === "started") run.buffer = [...run.buffer, numbered];
  else append(state, run, numbered, ctx);
}

/** Moves the buffer to the history, with activity results last as in Temporal. Returns whether it had any event. */
export function flush(state: State, run: Run, ctx: Context): boolean {
  const { buffer } = run;
  run.buffer = [];
  for (const event of [...buffer.filter((buffered) => !isResult(buffered)), ...buffer.filter(isResult)]) {
    append(state, run, event, ctx);
  }
  return buffer.length > 0;
}

export function scheduleTask(state: State, run: Run, ctx: Context): void {
  if (run.task !== null) return;
  run.task = { status: "ready", attempt: 1, at: ctx.now, number: 0 };
  append(state, run, { type: "WorkflowTaskScheduled" }, ctx);
}

interface Start extends Pick<Event, "request" | "tick" | "reason"> {
  readonly workflow: string;
  readonly execution?: number;
  readonly carry?: Carry;
  /** For continue-as-new: the execution's deadline. */
  readonly deadline?: number | null;
}

export function startRun(state: State, { workflow, execution, deadline, ...event }: Start, ctx: Context): void {
  const { executionTimeout } = ctx.options;
  state.runCount += 1;
  const number = state.runCount;
  const run: Run = {
    run: number,
    execution: execution ?? number,
    workflow,
    deadline: deadline ?? (executionTimeout === undefined ? null : ctx.now + executionTimeout),
    isContinued: event.reason === "continued",
    history: [],
    buffer: [],
    arrivals: 0,
    task: null,
    tasksStarted: 0,
    activities: [],
    timers: [],
    isCancelRequested: false,
    progressAt: ctx.now,
    isStuck: false,
    wakeAt: null,
    outcome: null,
  };

  state.latest = state.latest.set(workflow, { run: number, outcome: null });
  append(state, run, { type: "WorkflowExecutionStarted", ...event }, ctx);
  scheduleTask(state, run, ctx);
  saveRun(state, undefined, run, ctx);
}

/**
 * Closes the run with `event.outcome`. A running workflow task is failed first, so that the buffered events can enter
 * the history. With a `carry`, the execution continues in a new run, or else goes to the dead-letter queue.
 */
export function closeRun(state: State, run: Run, event: Event, ctx: Context): void {
  const { outcome = "completed", carry } = event;
  const { execution, workflow, deadline } = run;
  if (run.task?.status === "started" && run.task.attempt === 1) {
    append(state, run, { type: "WorkflowTaskFailed", reason: outcome }, ctx);
  }
  flush(state, run, ctx);
  append(state, run, event, ctx);
  run.outcome = outcome;
  state.latest = state.latest.set(workflow, { run: run.run, outcome });

  if (carry === undefined) return;
  if (outcome === "continued") startRun(state, { workflow, execution, deadline, carry, reason: "continued" }, ctx);
  else state.deadLetters = state.deadLetters.set(run.run, { execution, workflow, carry });
}

/** Applies `change` to a copy of the run, and stores that. Does nothing if the run has closed. */
export function changeRun(state: State, number: number | undefined, ctx: Context, change: (run: Run) => void): void {
  const before = number === undefined ? undefined : state.runs.get(number);
  if (before === undefined) return;
  // Time spent sleeping, or in an activity's first attempt, does not count as a lack of progress.
  const run = { ...before, progressAt: isWaitingNormally(before) ? ctx.now : before.progressAt };
  change(run);
  saveRun(state, before, run, ctx);
}

export const openRunOf = ({ latest }: State, workflow: string): number | undefined =>
  latest.get(workflow)?.outcome === null ? latest.get(workflow)?.run : undefined;

/** A key that sorts by time, then by run. The time is in microseconds, plus 1e14 because clocks may be negative. */
const queueKey = (at: number, run: number, id: number): string =>
  `${String(Math.floor(at / 1000) + 1e14).padStart(15, "0")}/${String(run).padStart(8, "0")}/${String(id).padStart(4, "0")}`;

/** Adds a run's ready tasks to the task queues and counts it if it is stuck. With `isAdded` false, undoes both. */
export function index(state: State, run: Run, isAdded: boolean): void {
  if (run.isStuck) state.stuck += isAdded ? 1 : -1;
  if (run.task?.status === "ready") {
    const key = queueKey(run.task.at, run.run, 0);
    state.readyWorkflows = isAdded ? state.readyWorkflows.set(key, run.run) : state.readyWorkflows.delete(key);
  }
  for (const { id, at, status } of run.activities) {
    if (status !== "ready") continue;
    const key = queueKey(at, run.run, id);
    state.readyActivities = isAdded
      ? state.readyActivities.set(key, { run: run.run, id })
      : state.readyActivities.delete(key);
  }
}

const readyTasks = (run: Run | undefined) =>
  [run?.task, ...(run?.activities ?? [])].filter((task) => task?.status === "ready");

/** Replaces the stored run `before`, with its queued tasks and its timer. A closed run is removed. */
function saveRun(state: State, before: Run | undefined, run: Run, ctx: Context): void {
  if (before !== undefined) index(state, before, false);
  if (run.outcome !== null) {
    state.runs = state.runs.delete(run.run);
    return ctx.cancelTimer("run", String(run.run));
  }

  run.wakeAt = earliest(ctx.rules.deadlinesOf(run, state.settings))?.at ?? null;
  state.runs = state.runs.set(run.run, run);
  index(state, run, true);
  state.hasNewTasks ||= readyTasks(run).some((task) => !readyTasks(before).includes(task));
  if (run.wakeAt !== before?.wakeAt) setWakeUp(run, ctx);
}

export function setWakeUp({ run, wakeAt }: Run, ctx: Context): void {
  if (wakeAt === null) ctx.cancelTimer("run", String(run));
  else ctx.setTimer("run", Math.max(0, wakeAt - ctx.now), String(run));
}
