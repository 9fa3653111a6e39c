/** For each mutant of the workflow engine: a scenario that exposes it, and the check that must catch it. */
const history = (name: string): string => `test/protocols/mutant-histories/workflow/${name}.yaml`;
const noTask = { scenario: history("timeouts"), by: ["every deadline has a stored task"] };
const schedule = { scenario: history("schedule"), by: ["schedules keep their next time"] };

export const workflowHunts = {
  "workflow/timer-without-task": noTask,
  "workflow/reload-loses-heartbeat-timeout": noTask,
  "workflow/schedule-to-close-first-attempt-only": noTask,
  "workflow/continued-run-without-timeout": noTask,
  "workflow/old-attempt-accepted": { scenario: history("timeouts"), by: ["one outcome per activity"] },
  "workflow/close-drops-buffered-signals": { scenario: history("slow-worker"), by: ["acknowledged signals are kept"] },
  "workflow/buffer-reloaded-out-of-order": { scenario: history("slow-worker"), by: ["events keep their order"] },
  "workflow/replay-in-scheduling-order": { scenario: history("slow-worker"), by: ["replay is deterministic"] },
  "workflow/buffer-one-keeps-two": schedule,
  "workflow/schedule-stops-after-100-misses": schedule,
};
