/**
 * The safety properties of a workflow engine like Temporal. Most read the durable part of the server's journal, one
 * entry at a time. The journal has the events of all runs, and its first `reported` entries are durable. The events of
 * the schedule, which starts workflows periodically, have the run number 0.
 *
 * A run is one history of a workflow. A workflow task is a worker's replay of that history, which returns new commands.
 * An activity is a step's work, retried in attempts. A tick is the number of a scheduled time.
 */
import { SortedMap, type Invariant, type NodeId, type View } from "../../sim/protocol.ts";
import { isResult, type Entry } from "./history.ts";
import { deadlinesOf, earliest } from "./server/deadlines.ts";
import type { ServerShown, Shown } from "./shown.ts";
import type { Run } from "./state.ts";

function serverAt(node: NodeId, view: View<Shown>): ServerShown | undefined {
  const shown = view.shown(node);
  return shown?.role === "server" ? shown : undefined;
}

interface JournalCursor<Memory> {
  /** The number of journal entries that have been checked. */
  seen: number;
  readonly memory: Memory;
}

/**
 * An invariant that calls `check` once for each durable entry. `check` returns the rest of a sentence about the entry's
 * workflow, such as "has two started workflow tasks", or undefined if nothing is wrong.
 */
function overJournal<Memory>(
  about: Pick<Invariant, "name" | "summary">,
  begin: () => Memory,
  check: (memory: Memory, entry: Entry, server: ServerShown) => string | undefined,
): Invariant<Shown, JournalCursor<Memory>> {
  return {
    ...about,
    fields: ["reported"],
    begin: () => ({ seen: 0, memory: begin() }),
    onChange(cursor, node, view) {
      const server = serverAt(node, view);
      let message: string | undefined;
      for (; server !== undefined && cursor.seen < server.reported; cursor.seen += 1) {
        const entry = server.journal.at(cursor.seen) as Entry;
        const problem = check(cursor.memory, entry, server);
        if (problem !== undefined) {
          message ??= `${entry.run === 0 ? "the schedule" : `workflow ${entry.workflow}`} ${problem}`;
        }
      }
      return message === undefined ? undefined : { message, nodes: [node] };
    },
  };
}

const historyGrows: Invariant<Shown, null> = {
  name: "history only grows",
  summary: "A durable event is never changed or removed.",
  fields: ["journal"],
  begin: () => null,
  onChange(_, node, view) {
    const current = serverAt(node, view);
    const before = view.before(node) as ServerShown | undefined;
    if (current === undefined || before === undefined) return undefined;
    if (current.journal.commonPrefix(before.journal) >= before.reported) return undefined;
    return { message: `${node} lost or changed some of its ${before.reported} durable events`, nodes: [node] };
  },
};

const replayIsDeterministic = overJournal(
  { name: "replay is deterministic", summary: "Code of the version that wrote a history reproduces its commands." },
  () => new Map<number, readonly number[]>(),
  (versions, { type, run, version, reason = "" }) => {
    if (version === undefined) return undefined;
    const earlier = versions.get(run) ?? [];
    if (type === "WorkflowTaskCompleted" && !earlier.includes(version)) versions.set(run, [...earlier, version]);
    // A failed task is a violation only if all earlier tasks of the run were completed by the same version of the code.
    const isOwnHistory = type === "WorkflowTaskFailed" && earlier.every((earlierVersion) => earlierVersion === version);
    return isOwnHistory ? `failed to replay with the code that wrote its history (${reason})` : undefined;
  },
);

const oneOpenRun = overJournal(
  {
    name: "one open run per id",
    summary: "A workflow id has at most one open run, and a run at most one started workflow task.",
  },
  () => ({ open: new Set<string>(), busy: new Set<number>() }),
  ({ open, busy }, { type, workflow, run, outcome }) => {
    if (type === "WorkflowExecutionStarted" && open.has(workflow)) return "was started while it had an open run";
    if (type === "WorkflowTaskStarted" && busy.has(run)) return "has two started workflow tasks";

    if (type === "WorkflowExecutionStarted") open.add(workflow);
    // Only the event that closes a run has an `outcome`.
    if (outcome !== undefined) open.delete(workflow);
    if (type === "WorkflowTaskStarted") busy.add(run);
    else if (type.startsWith("WorkflowTask") && type !== "WorkflowTaskScheduled") busy.delete(run);
    return undefined;
  },
);

/** Its memory has, for each activity without an outcome, the number of the running attempt, or 0 between attempts. */
const oneOutcome = overJournal(
  {
    name: "one outcome per activity",
    summary: "An activity has at most one outcome, and it completes only by its current attempt.",
  },
  () => new Map<string, number>(),
  (attempts, entry) => {
    const { type, run, id, step, attempt = 0 } = entry;
    const key = `${run}/${id}`;
    if (type === "ActivityTaskScheduled" || type === "AttemptFailed") attempts.set(key, 0);
    if (type === "AttemptStarted") attempts.set(key, attempt);
    if (!isResult(entry)) return undefined;

    const running = attempts.get(key);
    attempts.delete(key);
    if (running === undefined) return `has a second outcome for ${step}`;
    return type === "ActivityTaskCompleted" && running !== attempt
      ? `completed ${step} by attempt ${attempt}, which had timed out`
      : undefined;
  },
);

const arrivalOrder = overJournal(
  {
    name: "events keep their order",
    summary: "Events enter a history in the order they arrived, except that buffered results go last.",
  },
  () => new Map<string, number>(),
  (lastArrivals, entry) => {
    const { run, arrival, type } = entry;
    if (arrival === undefined) return undefined;
    // Results and other events are compared separately, because buffered results go last.
    const key = `${run}/${isResult(entry)}`;
    const isLate = arrival < (lastArrivals.get(key) ?? 0);
    lastArrivals.set(key, arrival);
    return isLate ? `has ${type} after an event that arrived later` : undefined;
  },
);

const timersFireOnce = overJournal(
  {
    name: "timers fire once, on time",
    summary: "A timer fires at most once, never early by the server's clock, and never after it is cancelled.",
  },
  () => new Map<string, number>(),
  (due, { type, run, id, step, at, duration = 0 }) => {
    const key = `${run}/${id}`;
    if (type === "TimerStarted") due.set(key, at + duration);
    if (type !== "TimerFired" && type !== "TimerCanceled") return undefined;
    const dueAt = due.get(key);
    due.delete(key);
    if (dueAt === undefined) return `has two ends of the timer of ${step}`;
    return type === "TimerFired" && at < dueAt ? `had the timer of ${step} fire early` : undefined;
  },
);

interface Signals {
  /** By request: the workflow of a signal that was acknowledged and is in no history yet. */
  readonly missing: Map<string, string>;
  /** The signals that are in a history, by request, and the workflows that are open. */
  readonly recorded: Set<string>;
  readonly open: Set<string>;
}

/** A violation if the workflow is closed while one of its acknowledged signals is missing from its history. */
function lostSignal({ missing, open }: Signals, workflow: string, source: NodeId) {
  if (open.has(workflow) || ![...missing.values()].includes(workflow)) return undefined;
  return { message: `workflow ${workflow} closed without a signal that the server had acknowledged`, nodes: [source] };
}

const signalsAreKept: Invariant<Shown, Signals> = {
  name: "acknowledged signals are kept",
  summary: "Every acknowledged signal is in the history of its workflow by the time that closes.",
  begin: () => ({ missing: new Map(), recorded: new Set(), open: new Set() }),
  onEvent: {
    "workflow.started": ({ open }, _, { workflow }) => void open.add(workflow),
    "workflow.signaled"({ missing, recorded }, _, { request }) {
      recorded.add(request);
      missing.delete(request);
      return undefined;
    },
    "signal.acknowledged"(signals, client, { workflow, request }) {
      if (!signals.recorded.has(request)) signals.missing.set(request, workflow);
      return lostSignal(signals, workflow, client);
    },
    "workflow.closed"(signals, server, { workflow }) {
      signals.open.delete(workflow);
      return lostSignal(signals, workflow, server);
    },
  },
};

const tasksAreStored: Invariant<Shown, null> = {
  name: "every deadline has a stored task",
  summary: "The server wakes each run no later than its next timer or timeout.",
  fields: ["runs"],
  begin: () => null,
  onChange(_, node, view) {
    const server = serverAt(node, view);
    const before = (view.before(node) as ServerShown | undefined)?.runs ?? SortedMap.of<number, Run>();
    for (const { after: run } of server?.runs.changes(before) ?? []) {
      const due = run && earliest(deadlinesOf(run, server!.settings));
      if (run === undefined || due === undefined || (run.wakeAt ?? Infinity) <= due.at) continue;
      return {
        message: `workflow ${run.workflow} has a pending ${due.kind} deadline, but no task for it`,
        nodes: [node],
      };
    }
    return undefined;
  },
};

const scheduleFollowsPolicy = overJournal(
  {
    name: "schedules follow their policy",
    summary: "A scheduled time starts at most one run, not before its time, and only as the overlap policy allows.",
  },
  () => ({ started: new Set<number>(), open: new Set<number>() }),
  ({ started, open }, { type, tick, execution, outcome, at }, { settings: { schedule } }) => {
    if (schedule === undefined) return undefined;
    // A run that is "continued" goes on as a new run, so its execution stays open.
    if (outcome !== undefined && outcome !== "continued") open.delete(execution);
    if (type !== "WorkflowExecutionStarted" || tick === undefined) return undefined;

    const isRepeated = started.has(tick);
    const overlaps = open.size > 0 && schedule.overlap !== "allow-all";
    started.add(tick);
    open.add(execution);

    if (isRepeated) return "was started twice for one scheduled time";
    if (overlaps) return `was started while the previous one was open, under ${schedule.overlap}`;
    return at < tick * schedule.every && schedule.overlap === "skip" ? "was started before its time" : undefined;
  },
);

const scheduleGoesOn: Invariant<Shown, null> = {
  name: "schedules keep their next time",
  summary: "A schedule always knows its next time, and under buffer-one at most one start waits.",
  fields: ["schedule"],
  begin: () => null,
  onChange(_, node, view) {
    const server = serverAt(node, view);
    const { overlap } = server?.settings.schedule ?? {};
    if (server === undefined || overlap === undefined) return undefined;
    const { buffer, next } = server.schedule;
    if (overlap === "buffer-one" && buffer.length > 1) {
      return { message: `${buffer.length} starts wait under buffer-one`, nodes: [node] };
    }
    return next === null ? { message: "the schedule has no next time", nodes: [node] } : undefined;
  },
};

export const invariants = [
  historyGrows,
  replayIsDeterministic,
  oneOpenRun,
  oneOutcome,
  arrivalOrder,
  timersFireOnce,
  signalsAreKept,
  tasksAreStored,
  scheduleFollowsPolicy,
  scheduleGoesOn,
];
