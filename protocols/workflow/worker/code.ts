/**
 * The workflow's code, as the user's steps define it. It is deterministic: events go in, and commands come out.
 * A step begins once those that it comes `after` are done. After a failure or a cancellation the code unwinds: it waits
 * for or cancels what is pending, then runs the compensations in `#toUndo`, last first, unless it goes to the
 * dead-letter queue. A `Carry` is the progress that continue-as-new or a redrive passes to the next run.
 *
 * A step's `change` says that version 2 of the code added or removed it. `#patches` records, for each such step,
 * whether this run takes the new branch, as Temporal's `patched` does with a marker in the history.
 */
import type { Carry, Command, Event, Outcome } from "../history.ts";
import type { Options } from "../options.ts";
import { undoOf, type Plan, type StepPlan } from "../plan.ts";

export interface Program {
  readonly plan: Plan;
  readonly options: Options;
  readonly version: number;
}

/** What the code is waiting for. A `deadline` is the timeout of a wait for a signal. */
interface Pending {
  readonly step: StepPlan;
  readonly kind: "activity" | "canceling" | "undo" | "sleep" | "deadline";
}

/** One replay of one run. It lives within a handler, and is never part of a node's state. */
export class WorkflowCode {
  readonly #program: Program;
  /** By the id of the command that started it. */
  readonly #pending = new Map<number, Pending>();
  readonly #begun = new Set<string>();
  readonly #patches = new Map<string, boolean>();
  readonly #firstIteration: number;
  #iteration: number;
  /** The steps that have completed in this iteration, in order. */
  #done: string[];
  #toUndo: string[];
  /** The signals that have arrived and are not consumed yet, by the name of their step. */
  #signals: string[];
  /** Why the code is unwinding: "failed" or "canceled". Undefined while it runs normally. */
  #stopping: Carry["stopping"];
  #isDeadLettering = false;
  #isCompensating = false;
  #isClosed = false;
  #lastId = 0;
  #commands: Command[] = [];
  /** The commands that the history has for this workflow task; undefined if it is the live one. */
  #recorded: readonly Event[] | undefined;

  constructor(program: Program, carry: Carry = { iteration: 0, done: [], toUndo: [], signals: [] }) {
    this.#program = program;
    this.#iteration = carry.iteration;
    this.#firstIteration = carry.iteration;
    this.#done = [...carry.done];
    this.#toUndo = [...carry.toUndo];
    this.#signals = [...carry.signals];
    this.#stopping = carry.stopping;
  }

  /** Runs one workflow task: the code sees the new events, and continues until it has to wait. */
  run(events: readonly Event[], recorded: readonly Event[] | undefined): readonly Command[] {
    this.#commands = [];
    this.#recorded = recorded;
    for (const event of events) this.#see(event);

    if (this.#stopping !== undefined) {
      this.#unwind();
    } else {
      while (!this.#isClosed) {
        if (!this.#advance()) break;
      }
    }
    return this.#commands;
  }

  #see({ type, id = 0, step: name = "" }: Event): void {
    if (type === "WorkflowExecutionSignaled") {
      this.#signals.push(name);
      return;
    }
    if (type === "WorkflowExecutionCancelRequested") {
      this.#stopping ??= "canceled";
      return;
    }

    const { step, kind } = this.#pending.get(id) ?? {};
    if (step === undefined || type === "ActivityTaskStarted") return;
    this.#pending.delete(id);

    const hasSucceeded = type === "ActivityTaskCompleted" || kind === "sleep";
    if (kind === "undo") {
      if (hasSucceeded) this.#toUndo.pop();
      else this.#isDeadLettering = true;
    } else if (hasSucceeded) {
      this.#complete(step);
    } else if (kind !== "deadline" || !this.#signals.includes(step.name)) {
      // The activity failed, or the deadline passed. A deadline is ignored if its signal has already arrived.
      this.#fail(step);
    }
  }

  #complete({ name, undo }: StepPlan): void {
    this.#done.push(name);
    // A step's `undo` says from when it needs its compensation: once it is "scheduled", or once it has "completed".
    if (undo === "completed") this.#toUndo.push(name);
  }

  #fail({ onFailure }: StepPlan): void {
    if (this.#stopping !== undefined) return;
    this.#stopping = "failed";
    this.#isDeadLettering = onFailure === "dead-letter";
  }

  /** Takes one step, if any can be taken. Steps resume in the order in which what they waited for completed. */
  #advance(): boolean {
    const { steps } = this.#program.plan;
    const open = steps.filter(({ name }) => !this.#done.includes(name));
    if (open.length === 0) return this.#endIteration();

    const canMove = ({ name, after, signal }: StepPlan): boolean =>
      this.#begun.has(name)
        ? signal !== undefined && this.#signals.includes(name)
        : after.every((earlier) => this.#done.includes(earlier));
    const readyAt = ({ after }: StepPlan): number =>
      Math.max(-1, ...after.map((earlier) => this.#done.indexOf(earlier)));
    const [step] = open.filter(canMove).sort((a, b) => readyAt(a) - readyAt(b));
    if (step === undefined) return false;

    if (this.#begun.has(step.name)) this.#consumeSignal(step);
    else if (this.#includes(step)) this.#begin(step);
    else this.#done.push(step.name);
    return true;
  }

  /**
   * Whether this run executes the step. Without versioning, that depends only on the code's version. With `patched`, a
   * live task takes the new branch and records a marker. A replay takes it only if the history has that marker.
   */
  #includes({ name, change }: StepPlan): boolean {
    const { version, options } = this.#program;
    if (change === undefined) return true;

    const isAdded = change === "added";
    if (version === 1 || options.versioning === "none") return isAdded ? version > 1 : version <= 1;
    if (!this.#patches.has(name)) {
      const isNew = this.#recorded?.some(({ type, step }) => type === "MarkerRecorded" && step === name) ?? true;
      this.#patches.set(name, isNew);
      if (isNew) this.#commands.push({ type: "MarkerRecorded", step: name });
    }
    return this.#patches.get(name) === isAdded;
  }

  #begin(step: StepPlan): void {
    const { name, sleep, signal, undo } = step;
    this.#begun.add(name);
    if (sleep !== undefined) {
      return this.#waitFor({ step, kind: "sleep" }, { type: "TimerStarted", step: name, duration: sleep });
    }
    if (signal === undefined) {
      if (undo === "scheduled" && !this.#toUndo.includes(name)) this.#toUndo.push(name);
      return this.#waitFor(
        { step, kind: "activity" },
        { type: "ActivityTaskScheduled", step: name, iteration: this.#iteration },
      );
    }
    if (signal.timeout !== undefined && !this.#signals.includes(name)) {
      this.#waitFor({ step, kind: "deadline" }, { type: "TimerStarted", step: name, duration: signal.timeout });
    }
  }

  #waitFor(pending: Pending, command: Command): void {
    this.#lastId += 1;
    this.#pending.set(this.#lastId, pending);
    this.#commands.push({ ...command, id: this.#lastId });
  }

  #consumeSignal(step: StepPlan): void {
    this.#signals.splice(this.#signals.indexOf(step.name), 1);
    for (const [id, pending] of this.#pending) if (pending.step === step) this.#cancelTimer(id, step);
    this.#complete(step);
  }

  #cancelTimer(id: number, { name }: StepPlan): void {
    this.#pending.delete(id);
    this.#commands.push({ type: "TimerCanceled", id, step: name });
  }

  #endIteration(): boolean {
    const { iterations, continueAsNewAfter = Infinity } = this.#program.options;
    this.#iteration += 1;
    this.#done = [];
    this.#toUndo = [];
    this.#begun.clear();
    if (this.#iteration >= iterations) {
      this.#close("WorkflowExecutionCompleted", "completed");
    } else if (this.#iteration - this.#firstIteration >= continueAsNewAfter) {
      this.#close("WorkflowExecutionContinuedAsNew", "continued");
    }
    return true;
  }

  /** After a failure the running activities finish first. After a cancellation they are asked to stop. */
  #unwind(): void {
    for (const [id, { step, kind }] of this.#pending) {
      if (kind === "sleep" || kind === "deadline") this.#cancelTimer(id, step);
      if (kind !== "activity" || this.#stopping !== "canceled") continue;
      this.#commands.push({ type: "ActivityTaskCancelRequested", id, step: step.name });
      if (this.#program.options.waitForCancellation) this.#pending.set(id, { step, kind: "canceling" });
      else this.#pending.delete(id);
    }

    if (this.#pending.size > 0) return;
    if (this.#isDeadLettering) return this.#close("WorkflowExecutionFailed", "dead-lettered");
    const step = this.#program.plan.steps.find(({ name }) => name === this.#toUndo.at(-1));
    if (step !== undefined) {
      this.#waitFor(
        { step, kind: "undo" },
        { type: "ActivityTaskScheduled", step: undoOf(step.name), iteration: this.#iteration },
      );
    } else if (this.#stopping === "canceled") {
      this.#close("WorkflowExecutionCanceled", "canceled");
    } else {
      this.#close("WorkflowExecutionFailed", "compensated");
    }
    this.#isCompensating = true;
  }

  #close(type: Command["type"], outcome: Outcome): void {
    this.#isClosed = true;
    const progress = { iteration: this.#iteration, done: this.#done, toUndo: this.#toUndo, signals: this.#signals };
    const carry: Carry = { ...progress, ...(this.#isCompensating && this.#stopping && { stopping: this.#stopping }) };
    this.#commands.push({ type, outcome, ...((outcome === "continued" || outcome === "dead-lettered") && { carry }) });
  }
}
