/**
 * Schedules start a workflow periodically. Tick n is the scheduled time n × `every`. A due tick joins `buffer`, unless
 * it is older than the catch-up window, as after downtime. `startBuffered` then applies the overlap policy, which says
 * what happens if an earlier workflow is still running: the tick starts, waits, is skipped, or replaces that workflow.
 */
import type { ScheduleOptions } from "../options.ts";
import { MAX_BUFFERED } from "../rules.ts";
import type { Context, State } from "../state.ts";
import { cancel, terminate } from "./requests.ts";
import { openRunOf, record, startRun } from "./runs.ts";

const SCHEDULE = { run: 0, execution: 0, workflow: "schedule" };

export function setScheduleTimer({ schedule }: State, ctx: Context): void {
  const { every = 0, count = Infinity } = ctx.options.schedule ?? {};
  if (schedule.next !== null && schedule.next <= count) {
    ctx.setTimer("schedule", Math.max(0, schedule.next * every - ctx.now));
  }
}

/** After downtime several times are due at once. The policy applies to them in order. */
export function onScheduleTimer(state: State, ctx: Context): void {
  const options = ctx.options.schedule as ScheduleOptions;
  const { every, count = Infinity, catchupWindow } = options;
  const first = state.schedule.next as number;
  const last = Math.min(count, Math.floor(ctx.now / every));
  const oldest =
    catchupWindow === undefined
      ? first
      : Math.min(last + 1, Math.max(first, Math.ceil((ctx.now - catchupWindow) / every)));
  if (oldest > first) record(state, SCHEDULE, { type: "ScheduleMissed", tick: first, count: oldest - first }, ctx);

  const due = fitting(state, oldest, Math.max(0, last - oldest + 1), ctx);
  const next = ctx.rules.nextTick(first, Math.max(first, last + 1));
  state.schedule = { ...state.schedule, next, buffer: [...state.schedule.buffer, ...due] };
  setScheduleTimer(state, ctx);
}

const replacesRun = (overlap: ScheduleOptions["overlap"]): boolean =>
  overlap === "cancel-other" || overlap === "terminate-other";

/**
 * Returns as many of the `due` ticks from `oldest` as can matter: one to start, and a full buffer. The others are
 * skipped as one range, because there may be millions.
 */
function fitting(state: State, oldest: number, due: number, ctx: Context): number[] {
  const length = Math.min(due, MAX_BUFFERED + 1);
  const count = due - length;
  const keepsNewest = replacesRun((ctx.options.schedule as ScheduleOptions).overlap);
  const kept = keepsNewest ? oldest + count : oldest;
  const tick = keepsNewest ? oldest : oldest + length;
  if (count > 0) record(state, SCHEDULE, { type: "ScheduleSkipped", tick, count }, ctx);
  return Array.from({ length }, (_, offset) => kept + offset);
}

function start(state: State, tick: number, ctx: Context): void {
  const workflow = `scheduled-${tick}`;
  startRun(state, { workflow, tick }, ctx);
  state.schedule = { ...state.schedule, running: [...state.schedule.running, workflow] };
}

/** Records each range of consecutive times as one entry. */
function skip(state: State, ticks: readonly number[], ctx: Context): void {
  for (let at = 0, end = 1; at < ticks.length; at = end, end += 1) {
    while (ticks[end] === ticks[end - 1]! + 1) end += 1;
    record(state, SCHEDULE, { type: "ScheduleSkipped", tick: ticks[at] as number, count: end - at }, ctx);
  }
}

/** Called after every change, because the end of a workflow may release a buffered start. */
export function startBuffered(state: State, ctx: Context): void {
  if (state.schedule.buffer.length === 0) return;
  const { overlap } = ctx.options.schedule as ScheduleOptions;
  const replaces = replacesRun(overlap);
  if (replaces) {
    const stop = overlap === "cancel-other" ? cancel : terminate;
    for (const workflow of state.schedule.running) stop(state, openRunOf(state, workflow), ctx);
    skip(state, state.schedule.buffer.slice(0, -1), ctx);
  }

  const running = state.schedule.running.filter((workflow) => openRunOf(state, workflow) !== undefined);
  const waiting = replaces ? state.schedule.buffer.slice(-1) : state.schedule.buffer;
  const starting = overlap === "allow-all" ? waiting.length : Number(running.length === 0);
  const kept = waiting.slice(starting, starting + ctx.rules.bufferSize(overlap));
  state.schedule = { ...state.schedule, running, buffer: kept };
  for (const tick of waiting.slice(0, starting)) start(state, tick, ctx);
  skip(state, waiting.slice(starting + kept.length), ctx);
}
