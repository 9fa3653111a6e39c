/**
 * Runs a service's tasks. A task is one execution of a handler, for an input from a client, another service, a broker,
 * a database's change feed or a periodic tick. It goes through these functions:
 *
 * 1. `accept` starts it, queues it until `admit` finds a free slot, or rejects it as overloaded.
 * 2. `start` waits for the simulated processing time, `work`.
 * 3. `advance` runs the handler up to its next call, and `resume` continues it with the reply.
 * 4. `report` sends the outcome to the input's source.
 *
 * An `Instance` is one node of the service. A task's state is only its input and its `finished` calls, from which the
 * `replayer` brings the handler to its next call.
 */
import type { Reply } from "../../protocol.ts";
import { INDEFINITE } from "../../runtime/architecture.ts";
import { dotted, READS, type Delivery, type Return } from "../messages.ts";
import { isBuiltIn } from "./built-ins.ts";
import { endAttempt, startCall } from "./calls.ts";
import { settleMessage } from "./clients.ts";
import { onChangeHandled } from "./feed.ts";
import type { FinishedCall } from "./replay.ts";
import { depthOf, type Instance, type Source, type Task } from "./state.ts";

/** Handles the work that the current step has queued on the instance's agenda, including what is added meanwhile. */
export function runAgenda(instance: Instance): void {
  for (const next of instance.agenda) {
    if (next.type === "input") accept(instance, next.handler, next.delivery, next.source);
    else if (next.type === "sent") endAttempt(instance, next.attempt, next.reply);
    else resume(instance, next.task, next.call);
  }
}

export function accept(instance: Instance, handler: string, delivery: Delivery, source: Source): void {
  const { state, ctx, service, options } = instance;
  state.last += 1;
  const task = state.last;
  const operation = source.type === "client" && { operation: source.request.operation };
  const tick = source.type === "tick" && { isTick: true };
  const openTasks = state.running.size + state.queued.size + 1;
  ctx.emit("handler.received", {
    service: service.name,
    handler,
    task,
    ...delivery,
    ...operation,
    ...tick,
    open: openTasks,
  });

  // Only a caller can be rejected. Messages, changes and ticks wait.
  const isCall = source.type === "client" || source.type === "service";
  if (isCall && openTasks > (options.concurrency ?? Infinity) + (options.maxWaiting ?? Infinity)) {
    return fail(instance, task, { handler, delivery, source, finished: [] }, "overloaded");
  }
  if (openTasks <= (options.concurrency ?? Infinity) && state.queued.size === 0) {
    return start(instance, task, { handler, delivery, source, finished: [] });
  }
  state.queued = state.queued.set(task, { handler, delivery, source, finished: [] });
  admit(instance);
}

function admit(instance: Instance): void {
  const { state, options } = instance;
  while (state.queued.size > 0 && state.running.size < (options.concurrency ?? Infinity)) {
    const [id, task] = state.queued.first()!;
    state.queued = state.queued.delete(id);
    start(instance, id, task);
  }
}

function start(instance: Instance, id: number, task: Task): void {
  const { state, ctx, options } = instance;
  state.running = state.running.set(id, task);
  // `work` is a range, [shortest, longest].
  if (options.work[1] > 0) ctx.setTimer("work", options.work, String(id));
  else advance(instance, id);
}

export function onWorkTimer(instance: Instance, id: number): void {
  advance(instance, id);
  admit(instance);
}

function resume(instance: Instance, id: number, call: FinishedCall): void {
  const { state } = instance;
  const task = state.running.get(id)!;
  state.running = state.running.set(id, { ...task, finished: [...task.finished, call] });
  advance(instance, id);
  admit(instance);
}

function advance(instance: Instance, id: number): void {
  const { state, ctx, service, replayer } = instance;
  const task = state.running.get(id)!;
  const { handler, delivery, finished } = task;
  const progress = replayer.advance(service, handler, delivery, finished, depthOf(task.source));
  if (progress.type === "call") return startCall(instance, id, progress.intent);
  state.running = state.running.delete(id);
  if (progress.type === "returned") {
    ctx.emit("handler.returned", { task: id });
    return report(instance, id, task, { type: "ok", value: progress.value });
  }
  fail(instance, id, task, progress.error);
}

function fail(instance: Instance, id: number, task: Task, error: string): void {
  const { handler, delivery } = task;
  instance.ctx.emit("handler.failed", { service: instance.service.name, handler, task: id, key: delivery.key, error });
  report(instance, id, task, { type: "fail", error });
}

function report(instance: Instance, id: number, task: Task, reply: Reply): void {
  const { ctx, service } = instance;
  const { source } = task;
  const hasSucceeded = reply.type === "ok";
  switch (source.type) {
    case "client":
      if (hasSucceeded) return ctx.reply(source.request, reply);
      // A plain `fail` would tell the checkers that the operation had no effect. `INDEFINITE` makes its outcome
      // unknown. `attemptOnly` says that this attempt had no effect, although another attempt may have.
      return ctx.reply(source.request, {
        ...reply,
        [mayHaveEffects(instance, task) ? INDEFINITE : "attemptOnly"]: true,
      } as Reply);
    case "service": {
      const message: Return = { type: "(return)", operation: source.request.operation, reply };
      return ctx.sendAs(dotted(service.name, "reply"), source.request.caller, message);
    }
    case "broker":
      // `settleMessage` returns false if the handler failed and the broker cannot take the message back.
      return settleMessage(instance, source, hasSucceeded) ? undefined : redeliver(instance, id, task);
    case "tick":
      return ctx.setTimer("every", service.periods[task.handler]!, task.handler);
    case "feed":
      return hasSucceeded ? onChangeHandled(instance, source.use) : redeliver(instance, id, task);
  }
}

/**
 * Whether the task may have changed anything: it finished a call other than a read or a built-in. A `scan` counts as a
 * read only in a bundled store, which is one with `contents`.
 */
const mayHaveEffects = ({ wiring }: Instance, { handler, finished }: Task): boolean =>
  handler !== "read" &&
  finished.some(({ intent: { target, f } }) =>
    f === "scan" ? !wiring.uses[target]?.model.store?.contents : !isBuiltIn(target) && !READS.includes(f),
  );

/** Retries the input after `redeliveryDelay`. Later inputs of its broker partition or change feed wait meanwhile. */
function redeliver({ state, ctx, options }: Instance, id: number, task: Task): void {
  state.failed = state.failed.set(id, { ...task, finished: [] });
  ctx.setTimer("redeliver", options.redeliveryDelay, String(id));
}

export function onRedeliverTimer(instance: Instance, id: number): void {
  const { handler, delivery, source } = instance.state.failed.get(id)!;
  instance.state.failed = instance.state.failed.delete(id);
  accept(instance, handler, delivery, source);
}
