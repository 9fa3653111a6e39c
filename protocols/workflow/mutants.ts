/** Injected bugs: the engine with one rule broken. README.md names the bug reports that most are modelled on. */
import type { Mutant } from "../../sim/protocol.ts";
import { isResult } from "./history.ts";
import { rules, type Rules } from "./rules.ts";
import { deadlinesOf, earliest, type Deadline } from "./server/deadlines.ts";
import type { Run } from "./state.ts";

const forgetting =
  (isForgotten: (deadline: Deadline, run: Run) => boolean): Rules["deadlinesOf"] =>
  (run, limits) =>
    deadlinesOf(run, limits).filter((deadline) => !isForgotten(deadline, run));

const withoutHeartbeats = forgetting(({ kind }) => kind === "heartbeat");

export const mutants: { readonly [name: string]: Mutant & { readonly rules: Partial<Rules> } } = {
  "timer-without-task": {
    summary: "A timer is recorded in the history, but no task is stored to fire it.",
    rules: { deadlinesOf: forgetting(({ kind }) => kind === "timer") },
  },
  "reload-loses-heartbeat-timeout": {
    summary: "A server that restarts forgets the heartbeat timeouts of running activities.",
    rules: { reload: (run, limits) => ({ ...run, wakeAt: earliest(withoutHeartbeats(run, limits))?.at ?? null }) },
  },
  "schedule-to-close-first-attempt-only": {
    summary: "The schedule-to-close timeout is ignored after an activity's first attempt.",
    rules: {
      deadlinesOf: forgetting(
        ({ kind, id }, { activities }) =>
          kind === "schedule-to-close" && activities.some((activity) => activity.id === id && activity.attempt > 1),
      ),
    },
  },
  "close-drops-buffered-signals": {
    summary: "A workflow task closes its run although a signal is buffered, so an acknowledged signal is lost.",
    rules: { bufferAtClose: () => [] },
  },
  "buffer-reloaded-out-of-order": {
    summary: "A server that restarts loads a run's buffered events in reverse order.",
    rules: { reload: (run) => ({ ...run, buffer: run.buffer.toReversed() }) },
  },
  "continued-run-without-timeout": {
    summary: "Continue-as-new stores no task for the new run's execution timeout.",
    rules: { deadlinesOf: forgetting(({ kind }, { isContinued }) => kind === "execution" && isContinued) },
  },
  "replay-in-scheduling-order": {
    summary: "A replay delivers activity results in the order they were scheduled, not the order they completed.",
    rules: {
      replayOrder: (events) => [
        ...events.filter((event) => !isResult(event)),
        ...events.filter(isResult).sort((a, b) => a.id! - b.id!),
      ],
    },
  },
  "old-attempt-accepted": {
    summary: "The server accepts the result of an attempt that has timed out.",
    rules: { isCurrent: () => true },
  },
  "buffer-one-keeps-two": {
    summary: "The overlap policy buffer-one keeps a second waiting start.",
    rules: { bufferSize: (overlap) => rules.bufferSize(overlap) + Number(overlap === "buffer-one") },
  },
  "schedule-stops-after-100-misses": {
    summary: "A schedule stops permanently if more than 100 of its times have passed during downtime.",
    rules: { nextTick: (first, next) => (next - first > 100 ? null : next) },
  },
};
