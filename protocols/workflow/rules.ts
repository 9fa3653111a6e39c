/** The rules that mutants and version 2 replace. */
import type { Event } from "./history.ts";
import type { ScheduleOptions } from "./options.ts";
import { deadlinesOf, type Deadline, type Limits } from "./server/deadlines.ts";
import type { Activity, Run, Token } from "./state.ts";

export interface Rules {
  /** The version of a worker's code. */
  version(): number;
  /** The timeouts and timers of a run. Called when it changes, and when one is due. */
  deadlinesOf(run: Run, limits: Limits): Deadline[];
  /** A stored run, as the server finds it at a start. */
  reload(run: Run, limits: Limits): Run;
  /** Whether a result is that of the activity's current attempt. */
  isCurrent(activity: Activity, token: Token): boolean;
  /** The buffered events that keep a workflow task from closing its run. */
  bufferAtClose(buffer: readonly Event[]): readonly Event[];
  /** The order in which replayed code sees the events of one workflow task. */
  replayOrder(events: readonly Event[]): readonly Event[];
  /** How many starts may wait for a schedule's open run. */
  bufferSize(overlap: ScheduleOptions["overlap"]): number;
  /** The scheduled time to wait for, after catching up from `first` to just before `next`. */
  nextTick(first: number, next: number): number | null;
}

/** Temporal's limit on the starts that `buffer-all` keeps. */
export const MAX_BUFFERED = 1000;

export const rules: Rules = {
  version: () => 1,
  deadlinesOf,
  reload: (run) => run,
  isCurrent: ({ status, attempt }, token) => status === "started" && attempt === token.attempt,
  bufferAtClose: (buffer) => buffer,
  replayOrder: (events) => events,
  bufferSize(overlap) {
    if (overlap === "skip") return 0;
    return overlap === "buffer-all" ? MAX_BUFFERED : 1;
  },
  nextTick: (_, next) => next,
};
