// Temporal's history service, which fires a workflow's durable timer through a scheduled task.
// Source and fix: https://github.com/temporalio/temporal/pull/7030
//
// Bug: the queue submits a task when the wall clock reaches its visibility time, and the executor reads the wall clock
// again. If the clock has moved back, the executor finds no expired timer and completes the task, so the workflow
// never wakes. Fix: the executor uses the later of the clock and the task's visibility time.
//
// Simplifications: the first node is the database, and every other node is a history host with one shard that never
// moves. A workflow sleeps once, for 5 s, and then ends. The executor always loads the workflow from the database.
// Tasks are deleted one at a time, without ack levels. A retried start may create a second workflow.
import { defineInvariant, defineProtocol, ms, type Ctx, type NodeId, type Request } from "splitbrain";

const FIXED = false;

const WORKFLOW_SLEEP = ms(5_000);
const TASK_RETRY_INTERVAL = ms(1_000);
const MAX_POLL_INTERVAL = ms(300_000);

interface Task {
  id: string;
  shard: NodeId;
  visibleAt: number;
}
interface State {
  role: "database" | "history";
  // The database. A workflow and its task have the same id.
  lastId: number;
  sleepingUntil: Record<string, number>;
  tasks: Record<string, Task>;
  // A history host.
  starting: Record<string, Request>;
  queue: Record<string, Task & { isSubmitted: boolean }>;
}
type Message =
  | { type: "CreateWorkflow"; start: string; fireAt: number }
  | { type: "WorkflowCreated"; start: string; task: Task }
  | { type: "ReadTasks" }
  | { type: "Tasks"; tasks: Task[] }
  | { type: "LoadWorkflow"; id: string }
  | { type: "Workflow"; id: string; fireAt: number | null }
  | { type: "CompleteTask"; id: string; firesTimer: boolean }
  | { type: "TaskCompleted"; id: string };
type Timer = "poll" | "taskDue" | "retryTask";
type Context = Ctx<Message, Timer>;

/** The database stores times in milliseconds, so comparisons have that precision. */
function hasReached(time: number, deadline: number): boolean {
  return Math.floor(time / ms(1)) >= Math.floor(deadline / ms(1));
}

function poll(_: State, ctx: Context): void {
  ctx.send(ctx.nodes[0]!, { type: "ReadTasks" });
  ctx.setTimer("poll", TASK_RETRY_INTERVAL);
}

function execute(_: State, ctx: Context, id: string): void {
  ctx.send(ctx.nodes[0]!, { type: "LoadWorkflow", id });
  ctx.setTimer("retryTask", TASK_RETRY_INTERVAL, id);
}

function submitIfDue(state: State, ctx: Context, id: string): void {
  const task = state.queue[id]!;
  if (!hasReached(ctx.now, task.visibleAt)) {
    return ctx.setTimer("taskDue", Math.max(ms(1), task.visibleAt - ctx.now), id);
  }
  state.queue[id] = { ...task, isSubmitted: true };
  execute(state, ctx, id);
}

function enqueue(state: State, task: Task, ctx: Context): void {
  if (task.id in state.queue) {
    return;
  }
  state.queue[task.id] = { ...task, isSubmitted: false };
  submitIfDue(state, ctx, task.id);
}

const everyTimerHasTask = defineInvariant<State>(
  "every sleeping workflow has a timer task",
  ({ sleepingUntil, tasks }) => Object.keys(sleepingUntil).every((id) => id in tasks),
);

export default defineProtocol<State, Message, Timer>({
  name: "temporal-timer-task",
  boot: (ctx) => ({
    role: ctx.self === ctx.nodes[0] ? "database" : "history",
    lastId: 0,
    sleepingUntil: {},
    tasks: {},
    starting: {},
    queue: {},
  }),
  durable: ["lastId", "sleepingUntil", "tasks"],
  onStart(state, ctx) {
    if (state.role === "history") {
      poll(state, ctx);
    }
  },
  onMessage: {
    CreateWorkflow(state, { start, fireAt }, from, ctx) {
      const task = { id: `w${++state.lastId}`, shard: from, visibleAt: fireAt };
      state.sleepingUntil[task.id] = fireAt;
      state.tasks[task.id] = task;
      ctx.persist();
      ctx.send(from, { type: "WorkflowCreated", start, task });
    },
    ReadTasks(state, _, from, ctx) {
      ctx.send(from, { type: "Tasks", tasks: Object.values(state.tasks).filter(({ shard }) => shard === from) });
    },
    LoadWorkflow(state, { id }, from, ctx) {
      ctx.send(from, { type: "Workflow", id, fireAt: state.sleepingUntil[id] ?? null });
    },
    CompleteTask(state, { id, firesTimer }, from, ctx) {
      if (firesTimer) {
        delete state.sleepingUntil[id];
      }
      delete state.tasks[id];
      ctx.persist();
      ctx.send(from, { type: "TaskCompleted", id });
    },
    WorkflowCreated(state, { start, task }, _, ctx) {
      enqueue(state, task, ctx);
      const request = state.starting[start];
      delete state.starting[start];
      if (request !== undefined) {
        ctx.reply(request, { type: "ok" });
      }
    },
    Tasks(state, { tasks }, _, ctx) {
      for (const task of tasks) {
        enqueue(state, task, ctx);
      }
      ctx.setTimer("poll", MAX_POLL_INTERVAL);
    },
    Workflow(state, { id, fireAt }, from, ctx) {
      const task = state.queue[id];
      if (task === undefined || !task.isSubmitted) {
        return;
      }
      const referenceTime = FIXED ? Math.max(ctx.now, task.visibleAt) : ctx.now;
      ctx.send(from, { type: "CompleteTask", id, firesTimer: fireAt !== null && hasReached(referenceTime, fireAt) });
    },
    TaskCompleted(state, { id }, _, ctx) {
      delete state.queue[id];
      ctx.cancelTimer("taskDue", id);
      ctx.cancelTimer("retryTask", id);
    },
  },
  onTimer: { poll, taskDue: submitIfDue, retryTask: execute },
  onRequest: {
    start(state, request, ctx) {
      if (state.role === "database") {
        return ctx.reply(request, { type: "redirect" });
      }
      const start = `${request.client}/${request.sequence}`;
      state.starting[start] = request;
      ctx.send(ctx.nodes[0]!, { type: "CreateWorkflow", start, fireAt: ctx.now + WORKFLOW_SLEEP });
    },
  },
  invariants: [everyTimerHasTask],
  swarm: { nodes: [2, 3], asynchronous: true },
});
