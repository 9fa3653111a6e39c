/**
 * The server's handlers. Each changes runs, commits, and only then responds. A long poll is modelled in two steps: the
 * server offers tasks to the workers (TasksAvailable), and a worker takes some with a Poll.
 *
 * A run is one execution of a workflow, with its history. A workflow task asks a worker to replay that history and
 * return new commands, and has the id 0. An activity task is one attempt at a step's work. A worker's `slots` are
 * how many more activities it can take. `journal` has the events of all histories.
 */
import { SortedMap, type ClientId, type NodeId, type Request } from "../../../sim/protocol.ts";
import { slower } from "../plan.ts";
import { keyOf, type Assignment, type Context, type Of, type Run, type State } from "../state.ts";
import { activityOf, onActivityReport, startActivity, timeOut, update } from "./activities.ts";
import { earliest, type Deadline } from "./deadlines.ts";
import { reportBacklogAge } from "./report.ts";
import { serveCommand, serveRequest } from "./requests.ts";
import { changeRun, closeRun, deliver, index, markStuck, scheduleTask, setWakeUp } from "./runs.ts";
import { onScheduleTimer, setScheduleTimer, startBuffered } from "./schedule.ts";
import { failWorkflowTask, onWorkflowReport, startWorkflowTask } from "./workflow-tasks.ts";

/** The most workflow tasks in one response to a poll. */
const MAX_WORKFLOW_TASKS = 100;

const hasTasks = ({ readyWorkflows, readyActivities }: State): boolean =>
  readyWorkflows.size + readyActivities.size > 0;

/** Ends a handler: saves the state, and offers any new tasks. New events are reported when the sync ends. */
function commit(state: State, ctx: Context): void {
  startBuffered(state, ctx);
  ctx.persist();
  if (state.journal.length > state.synced) ctx.disk.sync(state.journal.length);
  state.synced = state.journal.length;
  if (!state.hasNewTasks) return;
  state.hasNewTasks = false;
  notify(state, ctx);
}

/** Offers the ready tasks to every worker, and sets a timer to repeat the offer. */
function notify(state: State, ctx: Context): void {
  if (!hasTasks(state)) return;
  ctx.setTimer("notify", state.resendAfter);
  const { workers } = state;
  // The first worker to poll gets the task, so the order of the offers starts at a random worker.
  const first = workers.length > 1 ? workers.indexOf(ctx.pick(workers)) : 0;
  for (const worker of [...workers.slice(first), ...workers.slice(0, first)]) offerTasks(state, worker, ctx);
}

function offerTasks({ readyWorkflows }: State, worker: NodeId, ctx: Context): void {
  ctx.send(worker, { type: "TasksAvailable", hasWorkflowTasks: readyWorkflows.size > 0 });
}

/**
 * How many ready activities one poll gets, up to `slots`. In Temporal a poll gets one task, so the workers share a
 * backlog about evenly. To model that, a poll gets the oldest, and each further one with probability 1 / workers.
 * If there are enough for every worker to fill that many slots, it gets `slots`.
 */
function shareOf({ workers, readyActivities }: State, slots: number, ctx: Context): number {
  if (workers.length < 2 || readyActivities.size >= slots * workers.length) {
    return Math.min(slots, readyActivities.size);
  }

  let share = Math.min(1, readyActivities.size);
  for (let left = readyActivities.size - 1; left > 0 && share < slots; left -= 1) {
    if (ctx.pick(workers) === workers[0]) share += 1;
  }
  return share;
}

export function onNotifyTimer(state: State, ctx: Context): void {
  state.resendAfter = slower(state.resendAfter);
  reportBacklogAge(state, ctx);
  notify(state, ctx);
}

/** Timers and queues are rebuilt from the stored runs. */
export function startServer(state: State, ctx: Context): void {
  const runs = [...state.runs.values()].map((run) => ctx.rules.reload(run, state.settings));
  state.runs = SortedMap.of<number, Run>().setAll(runs.map((run) => [run.run, run] as const));
  for (const run of runs) {
    index(state, run, true);
    setWakeUp(run, ctx);
  }
  setScheduleTimer(state, ctx);
  // This forces a sync, which reports the entries that were durable but not yet reported.
  state.synced = -1;
  state.hasNewTasks = true;
  commit(state, ctx);
}

export function onRequest(state: State, request: Of<"Request">, client: ClientId, ctx: Context): void {
  const response = serveRequest(state, request, ctx);
  commit(state, ctx);
  ctx.send(client, { type: "Response", operation: request.operation, response });
}

export function onCommand(state: State, request: Request, ctx: Context): void {
  if (state.role !== "server") return ctx.reply(request, { type: "redirect", to: state.server });
  const { error } = serveCommand(state, request, ctx);
  commit(state, ctx);
  ctx.reply(request, error === undefined ? { type: "ok" } : { type: "fail", error: "no such workflow" });
}

export function onPoll(state: State, { poll, slots }: Of<"Poll">, worker: NodeId, ctx: Context): void {
  // A worker that joins is not among the initial nodes.
  if (!state.workers.includes(worker)) state.workers = [...state.workers, worker];
  const lastResponse = state.polls[worker];
  // A repeated poll gets the same response again, since the first one may have been lost.
  if (lastResponse !== undefined && poll <= lastResponse.poll) return ctx.send(worker, lastResponse);

  const tasks: Assignment[] = [];
  for (let count = 0; count < MAX_WORKFLOW_TASKS && state.readyWorkflows.size > 0; count += 1) {
    changeRun(state, state.readyWorkflows.first()?.[1], ctx, (run) => {
      tasks.push(startWorkflowTask(state, run, ctx));
    });
  }
  const share = shareOf(state, slots, ctx);
  for (let count = 0; count < share && state.readyActivities.size > 0; count += 1) {
    const { run: runNumber, id } = state.readyActivities.first()![1];
    changeRun(state, runNumber, ctx, (run) => {
      tasks.push(startActivity(state, run, activityOf(run, id)!, worker, ctx));
    });
  }

  state.resendAfter = ctx.options.connectTimeout;
  state.hasNewTasks ||= state.readyWorkflows.size > 0;
  if (hasTasks(state)) ctx.setTimer("notify", state.resendAfter);
  else ctx.cancelTimer("notify");
  commit(state, ctx);
  const response = { type: "Tasks", poll, tasks } as const;
  state.polls[worker] = response;
  ctx.send(worker, response);
  // This worker has free slots, and the others may be down or full, so offer it the remaining activities.
  if (share < slots && state.readyActivities.size > 0) offerTasks(state, worker, ctx);
}

export function onRespond(state: State, { report }: Of<"Respond">, worker: NodeId, ctx: Context): void {
  const onReport = report.id === 0 ? onWorkflowReport : onActivityReport;
  changeRun(state, report.run, ctx, (run) => onReport(state, run, report, ctx));
  commit(state, ctx);
  ctx.send(worker, { type: "Responded", key: keyOf(report), hasTasks: hasTasks(state) });
}

/** An activity's heartbeat. `token` identifies its run, its id and its attempt. A stale or cancelled one is stopped. */
export function onHeartbeat(state: State, { token }: Of<"Heartbeat">, worker: NodeId, ctx: Context): void {
  let mayContinue = false;
  changeRun(state, token.run, ctx, (run) => {
    const activity = activityOf(run, token.id);
    if (activity?.status !== "started" || activity.attempt !== token.attempt) return;
    update(run, activity, { heartbeatAt: ctx.now });
    mayContinue = !activity.isCancelRequested;
  });
  commit(state, ctx);
  if (!mayContinue) ctx.send(worker, { type: "StopActivity", key: keyOf(token) });
}

/** Each run has one timer, for its earliest deadline. `key` is the run's number. */
export function onRunTimer(state: State, ctx: Context, key: string): void {
  changeRun(state, Number(key), ctx, (run) => {
    while (run.outcome === null) {
      const due = earliest(ctx.rules.deadlinesOf(run, state.settings));
      if (due === undefined || due.at > ctx.now) return;
      expire(state, run, due, ctx);
    }
  });
  // The timer fires early if the clock was set back.
  const run = state.runs.get(Number(key));
  if (run !== undefined) setWakeUp(run, ctx);
  commit(state, ctx);
}

/** Acts on one of a run's timers or timeouts that is due. */
function expire(state: State, run: Run, { kind, id }: Deadline, ctx: Context): void {
  switch (kind) {
    case "execution":
      return closeRun(state, run, { type: "WorkflowExecutionTimedOut", outcome: "timed-out" }, ctx);
    case "stuck":
      return markStuck(state, run, "no progress", ctx);
    case "task-timeout":
      return failWorkflowTask(state, run, { type: "WorkflowTaskTimedOut" }, ctx);
    case "task-retry":
      run.task &&= { ...run.task, status: "ready" };
      return;
    case "retry":
      return update(run, activityOf(run, id)!, { status: "ready" });
    case "timer":
      deliver(state, run, { type: "TimerFired", id, step: run.timers.find((timer) => timer.id === id)!.step }, ctx);
      run.timers = run.timers.filter((timer) => timer.id !== id);
      return scheduleTask(state, run, ctx);
    default:
      return timeOut(state, run, activityOf(run, id)!, kind, ctx);
  }
}

export function onSchedule(state: State, ctx: Context): void {
  onScheduleTimer(state, ctx);
  commit(state, ctx);
}
