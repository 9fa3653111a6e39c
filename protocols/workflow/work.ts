/** The engine's work: workflows, and the times of a schedule. */
import type { Work, WorkObservation, WorkObserver } from "../../sim/protocol.ts";
import type { Options, ScheduleOptions } from "./options.ts";

interface Recorded {
  readonly entry: number;
  readonly workflow: string;
  readonly execution: number;
}

/** After a crash, the server may report an entry again. */
function isNew(seen: Set<string>, { entry, workflow }: Recorded): boolean {
  const before = seen.size;
  return seen.add(`${entry} ${workflow}`).size > before;
}

const keyOf = ({ workflow, execution }: Recorded): string => `${execution} ${workflow}`;

/** Continue-as-new and a redrive belong to the same execution. */
const executions: WorkObserver<Set<string>, Options> = {
  begin: () => new Set(),
  onEvent: {
    "workflow.started"(seen, fields, at) {
      if (isNew(seen, fields)) at.emit("execution.opened", keyOf(fields));
    },
    "workflow.closed"(seen, fields, at) {
      if (isNew(seen, fields) && fields.outcome !== "continued") at.emit(`execution.${fields.outcome}`, keyOf(fields));
    },
  },
};

interface Ticks {
  readonly schedule: ScheduleOptions;
  /** By the first of a range of scheduled times that have been started or dropped: their number. */
  readonly ended: Map<number, number>;
}

function accept({ schedule }: Ticks, tick: number, count: number, at: WorkObservation): void {
  if (count > 0) at.emit("tick.due", tick, { count, sinceNs: tick * schedule.every });
}

const ending =
  (event: string) =>
  (ticks: Ticks, { tick, count = 1 }: { tick?: number; count?: number }, at: WorkObservation): void => {
    if (tick === undefined || ticks.ended.has(tick)) return;
    ticks.ended.set(tick, count);
    accept(ticks, tick, count, at);
    at.emit(event, tick);
  };

const deadlineOf = ({ catchupWindow, every }: ScheduleOptions): number => catchupWindow ?? every;

/** A time is due whether or not the server is running, so those that have not ended are accepted last. */
function acceptRest(ticks: Ticks, at: WorkObservation): void {
  const { every, count = Infinity } = ticks.schedule;
  const end = Math.min(count + 1, Math.ceil(at.timeNs / every));
  const firstInTime = Math.ceil((at.timeNs - deadlineOf(ticks.schedule)) / every);
  let from = 1;
  for (const [tick, length] of [...ticks.ended, [end, 0] as const].sort(([a], [b]) => a - b)) {
    const middle = Math.max(from, Math.min(tick, firstInTime));
    accept(ticks, from, middle - from, at);
    accept(ticks, middle, tick - middle, at);
    from = Math.max(from, tick + length);
  }
}

const scheduledTimes: WorkObserver<Ticks, Options> = {
  begin: ({ schedule }) => schedule && { schedule, ended: new Map() },
  onEvent: {
    "workflow.started": ending("tick.started"),
    "schedule.skipped": ending("tick.skipped"),
    "schedule.missed": ending("tick.missed"),
  },
  onEnd: acceptRest,
};

export const work: { readonly [name: string]: Work<Options> } = {
  workflows: {
    noun: "workflow",
    key: "execution",
    accepted: "execution.opened",
    completed: "execution.completed",
    failed: {
      "execution.compensated": "compensated",
      "execution.dead-lettered": "dead-lettered",
      "execution.timed-out": "ended by executionTimeout",
    },
    canceled: { "execution.canceled": "canceled", "execution.terminated": "terminated" },
    derivedBy: executions,
  },
  starts: {
    noun: "scheduled start",
    key: "tick",
    accepted: "tick.due",
    completed: "tick.started",
    verb: "happened",
    failed: { "tick.missed": "missed" },
    canceled: { "tick.skipped": "skipped" },
    within: ({ schedule }) => schedule && deadlineOf(schedule),
    derivedBy: scheduledTimes,
  },
};
