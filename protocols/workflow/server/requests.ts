/**
 * What clients and operators ask of the server: start, signal, cancel, terminate and redrive. The server stores each
 * response, so a retried request takes effect once. A run is named by its number, and a workflow by its id.
 */
import type { Request } from "../../../sim/protocol.ts";
import type { Context, Of, Response, State } from "../state.ts";
import { changeRun, closeRun, deliver, openRunOf, scheduleTask, startRun } from "./runs.ts";

export function cancel(state: State, runNumber: number | undefined, ctx: Context): void {
  changeRun(state, runNumber, ctx, (run) => {
    if (run.isCancelRequested) return;
    run.isCancelRequested = true;
    deliver(state, run, { type: "WorkflowExecutionCancelRequested" }, ctx);
    scheduleTask(state, run, ctx);
  });
}

/** Runs no compensation, and does not stop running activities. */
export function terminate(state: State, runNumber: number | undefined, ctx: Context): void {
  changeRun(state, runNumber, ctx, (run) =>
    closeRun(state, run, { type: "WorkflowExecutionTerminated", outcome: "terminated" }, ctx),
  );
}

function signal(state: State, runNumber: number | undefined, step: string, request: string, ctx: Context): void {
  changeRun(state, runNumber, ctx, (run) => {
    deliver(state, run, { type: "WorkflowExecutionSignaled", step, request }, ctx);
    scheduleTask(state, run, ctx);
  });
}

/** The conflict policy applies if the id has an open run, and the reuse policy if its last run has closed. */
function start(state: State, workflow: string, request: string, ctx: Context): Response {
  const { idConflictPolicy, idReusePolicy } = ctx.options;
  const latest = state.latest.get(workflow);
  // A run that is still open has the outcome null.
  if (latest?.outcome === null) {
    if (idConflictPolicy === "fail") return { workflow, error: "already-started" };
    if (idConflictPolicy === "use-existing") return { workflow };
    terminate(state, latest.run, ctx);
  } else if (latest !== undefined && idReusePolicy !== "allow-duplicate") {
    // The third policy allows a new run only if the last one did not complete.
    if (idReusePolicy === "reject-duplicate" || latest.outcome === "completed") {
      return { workflow, error: "already-started" };
    }
  }

  startRun(state, { workflow, request }, ctx);
  return { workflow };
}

/** Runs `serve` for the first attempt of a request only. */
function once(state: State, request: string, serve: () => Response): Response {
  const response = state.responses.get(request) ?? serve();
  state.responses = state.responses.set(request, response);
  return response;
}

export function serveRequest(
  state: State,
  { operation, f, workflow, step = "" }: Of<"Request">,
  ctx: Context,
): Response {
  const request = String(operation);
  return once(state, request, () => {
    if (f === "start") return start(state, workflow, request, ctx);
    const run = openRunOf(state, workflow);
    if (run === undefined) return { workflow, error: "not-found" };
    if (f === "signal") signal(state, run, step, request, ctx);
    else cancel(state, run, ctx);
    return { workflow };
  });
}

/** The items that an operator's command names: the oldest, the newest, or all. */
function select<Item>(items: readonly Item[], which: unknown): readonly Item[] {
  if (which === "oldest") return items.slice(0, 1);
  return which === "newest" ? items.slice(-1) : items;
}

/**
 * Restarts dead-lettered workflows from the steps that had completed, and returns how many. One stays in the
 * dead-letter queue if its id has an open run.
 */
function redrive(state: State, which: unknown, ctx: Context): number {
  let count = 0;
  for (const [runNumber, letter] of select([...state.deadLetters.entries()], which)) {
    if (openRunOf(state, letter.workflow) !== undefined) continue;
    state.deadLetters = state.deadLetters.delete(runNumber);
    startRun(state, { ...letter, reason: "redriven" }, ctx);
    count += 1;
  }
  return count;
}

/** Fails with `not-found` if there was no workflow to act on. */
export function serveCommand(state: State, { f, value, client, sequence }: Request, ctx: Context): Response {
  const request = `${client}/${sequence}`;
  const responseTo = (count: number): Response => ({ workflow: "", ...(count === 0 && { error: "not-found" }) });
  return once(state, request, () => {
    if (f === "redrive") return responseTo(redrive(state, value, ctx));
    if (f === "signal" && !state.plan.steps.some((step) => step.name === value && step.signal)) return responseTo(0);

    const runs = select([...state.runs.entries()], f === "signal" ? "all" : value);
    for (const [runNumber] of runs) {
      if (f === "signal") signal(state, runNumber, value as string, `${request}/${runNumber}`, ctx);
      else if (f === "cancel") cancel(state, runNumber, ctx);
      else terminate(state, runNumber, ctx);
    }
    return responseTo(runs.length);
  });
}
