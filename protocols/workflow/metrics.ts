/**
 * The workflow engine's events and metrics. One observer sees the server's events and the services' events
 * together, and derives further events (`at.emit`), which the metrics count. `at.source` is the node that emitted
 * an event.
 *
 * - An *execution* is a workflow across all its runs. A *redrive* restarts it from the dead-letter queue.
 * - An *effect* is one successful piece of work in a service, such as a charge, whether or not the server learns of
 *   it.
 * - A *compensation* is the step that undoes an effect, such as a refund. `undoOf(step)` is its name.
 * - An effect is *kept* (uncompensated) if its workflow closed without completing, and nothing undid it.
 */
import type { EventMetric, Observation, Observer } from "../../sim/protocol.ts";
import type { Outcome } from "./history.ts";
import { undoOf } from "./plan.ts";

interface Execution {
  /** By iteration and activity: how often it has taken effect. */
  readonly effects: Map<string, number>;
  /** The effects of the latest iteration that have a compensation, and have been neither undone nor counted. */
  toUndo: { readonly step: string; readonly iteration: number }[];
  /** Whether it was cancelled, or has closed without completing. */
  isAbandoned: boolean;
  /** Null while it is open. */
  outcome: Outcome | null;
  /** The steps whose effects have been counted as uncompensated. */
  readonly kept: string[];
}

interface Memory {
  /** The server's events up to this entry have been counted. */
  counted: number;
  readonly executions: Map<number, Execution>;
  /** By execution, iteration and activity: the nodes that are working on it. */
  readonly working: Map<string, number[]>;
}

interface Work {
  readonly execution: number;
  readonly iteration: number;
  readonly step: string;
  readonly idempotent: boolean;
  readonly undoable: boolean;
}

function executionOf({ executions }: Memory, executionId: number): Execution {
  const execution = executions.get(executionId) ?? {
    effects: new Map(),
    toUndo: [],
    isAbandoned: false,
    outcome: null,
    kept: [],
  };
  executions.set(executionId, execution);
  return execution;
}

const workKey = ({ execution, iteration, step }: Pick<Work, "execution" | "iteration" | "step">): string =>
  `${execution}/${iteration}/${step}`;

function onWorkEnded({ working }: Memory, work: Work, at: Observation): void {
  const nodes = working.get(workKey(work)) ?? [];
  nodes.splice(nodes.indexOf(at.source), 1);
  if (nodes.length === 0) working.delete(workKey(work));
}

/**
 * Counts the effects that a failed workflow leaves in place. Until the run is over, it waits if a redrive or a
 * running compensation may still undo them.
 */
function countKept(memory: Memory, executionId: number, at: Observation, isRunOver = false): void {
  const execution = executionOf(memory, executionId);
  const { outcome, toUndo, kept } = execution;
  if (outcome === null || outcome === "completed" || (outcome === "dead-lettered" && !isRunOver)) return;

  const mayBeUndone = ({ step, iteration }: Execution["toUndo"][number]): boolean =>
    !isRunOver && memory.working.has(workKey({ execution: executionId, iteration, step: undoOf(step) }));
  execution.toUndo = toUndo.filter(mayBeUndone);
  for (const { step } of toUndo.filter((effect) => !mayBeUndone(effect))) {
    kept.push(step);
    at.emit("effect.kept", { step });
  }
}

/** Counts one effect, and whether it is repeated or late. It also updates the effects that are still to be undone. */
function onEffect(memory: Memory, work: Work, at: Observation): void {
  onWorkEnded(memory, work, at);
  const { step, iteration, idempotent } = work;
  const execution = executionOf(memory, work.execution);
  const { effects, isAbandoned } = execution;

  const notYetUndone = execution.toUndo.filter((effect) => effect.iteration === iteration);
  // A compensation undoes one effect, so one of two charges stays. An idempotent step has at most one.
  const undone = notYetUndone.findIndex((effect) => undoOf(effect.step) === step);
  const isRepeat = idempotent && (notYetUndone.some((effect) => effect.step === step) || execution.kept.includes(step));
  execution.toUndo = notYetUndone.filter((_, position) => position !== undone);
  if (work.undoable && !isRepeat) execution.toUndo.push({ step, iteration });
  countKept(memory, work.execution, at);

  const count = (effects.get(`${iteration}/${step}`) ?? 0) + 1;
  effects.set(`${iteration}/${step}`, count);
  at.emit("effect", { step });
  if (count > 1) at.emit("effect.repeated", { step });
  if (count > 1 && !idempotent) at.emit("effect.duplicated", { step });
  const isLate = isAbandoned || effects.has(`${iteration}/${undoOf(step)}`);
  const isCompensation = step.startsWith(undoOf(""));
  if (isLate && !isCompensation) at.emit("effect.late", { step });
}

type Handler = (memory: Memory, fields: any, at: Observation) => void;

/**
 * The server may report an event again after a crash. `entry`, its position in the journal, shows that it is a
 * repeat.
 */
const ignoringRepeats =
  (handler: Handler): Handler =>
  (memory, fields, at) => {
    if (fields.entry <= memory.counted) return;
    memory.counted = fields.entry;
    handler(memory, fields, at);
  };

const counting = (event: string): Handler => ignoringRepeats((_, fields, at) => at.emit(event, fields));

const observer: Observer<Memory> = {
  begin: () => ({ counted: -1, executions: new Map(), working: new Map() }),
  onEvent: {
    "workflow.started": ignoringRepeats((memory, fields, at) => {
      if (fields.reason === "continued") return;
      Object.assign(executionOf(memory, fields.execution), { isAbandoned: false, outcome: null });
      at.emit("execution.opened", fields);
      at.emit(fields.reason === "redriven" ? "execution.redriven" : "execution.started");
      if (fields.tick !== undefined) at.emit("tick.started");
    }),
    "workflow.cancel-requested": ignoringRepeats((memory, { execution }) => {
      executionOf(memory, execution).isAbandoned = true;
    }),
    "workflow.closed": ignoringRepeats((memory, fields, at) => {
      at.emit(`execution.${fields.outcome}`);
      if (fields.outcome === "continued") return;
      executionOf(memory, fields.execution).isAbandoned ||= fields.outcome !== "completed";
      executionOf(memory, fields.execution).outcome = fields.outcome;
      countKept(memory, fields.execution, at);
      if (fields.outcome !== "dead-lettered") at.emit("execution.closed", fields);
    }),
    "workflow.stuck": counting("execution.stuck"),
    "attempt.started": counting("attempt.counted"),
    "attempt.failed": counting("attempt.lost"),
    "activity.failed": counting("activity.exhausted"),
    "schedule.skipped": counting("tick.skipped"),
    "schedule.missed": counting("tick.missed"),
    "work.began"({ working }, work: Work, at) {
      const others = working.get(workKey(work)) ?? [];
      if (others.length > 0) at.emit("work.overlapped", { step: work.step });
      working.set(workKey(work), [...others, at.source]);
    },
    "work.took-effect": onEffect,
    "work.failed": onWorkEnded,
    "work.aborted": onWorkEnded,
  },
  onEnd(memory, at) {
    for (const executionId of memory.executions.keys()) countKept(memory, executionId, at, /* isRunOver */ true);
  },
  onCrash({ working }, { source }) {
    for (const [key, nodes] of working) {
      working.set(
        key,
        nodes.filter((node) => node !== source),
      );
    }
  },
};

const derived = (event: string, summary: string, more: Partial<EventMetric> = {}): EventMetric => ({
  event,
  summary,
  derivedBy: observer,
  ...more,
});
const ended = (outcome: Outcome, summary: string, more?: Partial<EventMetric>): EventMetric =>
  derived(`execution.${outcome}`, summary, more);
const gaugeOf = (field: string, summary: string): EventMetric => ({
  event: "workflows.measured",
  field,
  kind: "gauge",
  gauge: "shared",
  onChange: true,
  unit: "count",
  harm: "values",
  summary,
});

const harm = { harm: true } as const;
const tolerated = { harm: "tolerated" } as const;
const byStep = { by: ["step"] } as const;
const amount = { kind: "amount", field: "count", unit: "count" } as const;

export const metrics: { readonly [name: string]: EventMetric } = {
  "workflows.started": derived(
    "execution.started",
    "Workflows that were started, not counting redrives and continue-as-new.",
  ),
  "workflows.completed": ended("completed", "Workflows that ran all their steps."),
  "workflows.compensated": ended(
    "compensated",
    "Workflows in which a step failed permanently, and whose completed steps were undone.",
    harm,
  ),
  "workflows.deadLettered": ended(
    "dead-lettered",
    "Times that a workflow went to the dead-letter queue, because a step or a compensation failed permanently.",
    harm,
  ),
  "workflows.redriven": derived(
    "execution.redriven",
    "Times that a workflow was restarted from the dead-letter queue.",
  ),
  "workflows.canceled": ended("canceled", "Workflows that closed after a cancellation."),
  "workflows.terminated": ended("terminated", "Workflows that were terminated, without compensation."),
  "workflows.timedOut": ended("timed-out", "Workflows that reached `executionTimeout`, without compensation.", harm),
  "workflows.continued": ended("continued", "Times that a workflow continued as new."),
  "workflows.stalls": derived("execution.stuck", "Times that a workflow became stuck.", tolerated),
  "workflows.stuck": gaugeOf("stuck", "Open workflows that fail to replay, or have made no progress for `stuckAfter`."),
  "workflows.open": gaugeOf("open", "Open workflows."),
  deadLetters: gaugeOf("deadLetters", "Workflows in the dead-letter queue."),
  backlog: gaugeOf("backlog", "Tasks that wait for a worker."),
  "backlog.age": {
    event: "backlog.measured",
    field: "age",
    kind: "gauge",
    gauge: "shared",
    unit: "duration",
    harm: "values",
    summary: "How long the oldest task has waited for a worker.",
  },
  "workflow.time": derived(
    "execution.closed",
    "End-to-end latency: from a workflow's start until it closes. A dead-lettered one counts as open until a redrive closes it.",
    {
      kind: "interval",
      start: "execution.opened",
      key: "execution",
      unit: "duration",
      harm: "values",
    },
  ),
  attempts: derived("attempt.counted", "Attempts that workers took, by activity.", byStep),
  "attempts.failed": derived("attempt.lost", "Attempts that failed or timed out, by activity.", {
    ...byStep,
    ...tolerated,
  }),
  "activities.failed": derived("activity.exhausted", "Activities that failed or timed out permanently.", {
    ...byStep,
    ...tolerated,
  }),
  effects: derived("effect", "Attempts that took effect, by activity. A compensation is named `undo-STEP`.", byStep),
  "effects.repeated": derived(
    "effect.repeated",
    "Effects of an activity that had already taken effect in its workflow.",
    { ...byStep, ...tolerated },
  ),
  "effects.duplicated": derived("effect.duplicated", "The repeated effects of activities that are not idempotent.", {
    ...byStep,
    ...harm,
  }),
  "effects.overlapping": derived(
    "work.overlapped",
    "Attempts that began while an earlier one of the same activity was still running.",
    { ...byStep, ...tolerated },
  ),
  "effects.late": derived(
    "effect.late",
    "Effects of a step after its workflow was cancelled or had failed, or after its compensation.",
    { ...byStep, ...harm },
  ),
  "effects.uncompensated": derived(
    "effect.kept",
    "Effects of steps with a compensation that were never undone, although their workflow closed without completing. That includes late and duplicate effects, and workflows that timed out, were terminated or are still dead-lettered.",
    { ...byStep, ...harm },
  ),
  "schedule.started": derived("tick.started", "Scheduled times that started a workflow."),
  "schedule.skipped": derived("tick.skipped", "Scheduled times that the overlap policy dropped.", {
    ...amount,
    work: "starts",
  }),
  "schedule.missed": derived("tick.missed", "Scheduled times that were older than `catchupWindow`.", {
    work: "starts",
    ...amount,
    ...harm,
  }),
};

/**
 * A sentence for the report, if workflows were stuck at the end. A workflow that fails to replay is known to be
 * stuck at once, long before its age would make it count as overdue.
 */
export function unfinished(values: { readonly [name: string]: number | null | undefined }): string | undefined {
  const started = values["workflows.started.count"] ?? 0;
  const stuck = values["workflows.stuck.last"] ?? 0;
  return stuck > 0 ? `${stuck} of ${started} workflows ${stuck === 1 ? "was" : "were"} stuck at the end.` : undefined;
}

export const events = {
  "workflow.started":
    "A workflow's run starts. workflow: its id; reason: continued or redriven, if it is not the first.",
  "workflow.signaled": "A signal enters a history. workflow, step.",
  "workflow.cancel-requested": "A cancellation request enters a history. workflow.",
  "workflow.stuck":
    "A workflow is stuck: `reason`. It fails to replay, or has made no progress for `stuckAfter`. workflow.",
  "workflow.closed": "A workflow's run closes. workflow, outcome.",
  "workflows.measured": "The server's counts have changed. open, stuck, backlog, deadLetters.",
  "backlog.measured": "The backlog has changed, or is still waiting. age: that of its oldest task.",
  "activity.scheduled": "A workflow schedules an activity. workflow, step.",
  "activity.completed": "An activity completes. workflow, step, attempt.",
  "activity.failed": "An activity fails for good: `reason`. workflow, step, attempt.",
  "activity.canceled": "An activity ends because it was cancelled. workflow, step.",
  "attempt.started":
    "A worker takes an attempt. workflow, step, attempt, worker; duration: how long it waited for one.",
  "attempt.failed": "An attempt fails: `reason`. workflow, step, attempt.",
  "timer.started": "A workflow starts a durable timer. workflow, step, duration.",
  "timer.fired": "A durable timer fires. workflow, step.",
  "timer.canceled": "A workflow cancels a timer. workflow, step.",
  "schedule.skipped": "The overlap policy drops scheduled times. tick: the number of the first; count.",
  "schedule.missed": "Scheduled times are older than the catch-up window. tick, count.",
  "signal.acknowledged": "A client learns that the server has its signal. workflow.",
  "work.began": "A service or a worker begins an attempt's work. workflow, step, attempt.",
  "work.took-effect": "An attempt takes effect. workflow, step, attempt.",
  "work.failed": "An attempt's work fails without an effect. workflow, step, attempt.",
  "work.aborted": "An attempt's work stops, because a heartbeat's reply said so. workflow, step, attempt.",
};
