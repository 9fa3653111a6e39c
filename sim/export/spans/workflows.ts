/**
 * Turns the workflow server's events into spans. A workflow is one trace, with a span for each activity, attempt and
 * timer. Redrives and continued runs join it.
 *
 * An *execution* is a workflow with all its runs. Its open spans have these keys: `run` for the run, the id of an
 * activity or a timer, and `ID/attempt` for an activity's current attempt.
 */
import type { TraceEvent } from "../../trace/event.ts";
import { Recent } from "../recent.ts";
import { fieldsOf, type Fields } from "../stream.ts";
import { attributeOf, markFailed, type Attributes, type Span } from "./span.ts";

interface Execution {
  /** The id of its trace's root span. */
  readonly root: number;
  /** The open run, and its open activities, attempts and timers. */
  readonly open: Map<string, Span>;
}

const RUN = "run";
const FAILED_OUTCOMES = ["compensated", "dead-lettered", "timed-out"];
const ATTRIBUTES = {
  workflow: "workflow.id",
  run: "workflow.run",
  attempt: "workflow.attempt",
  worker: "workflow.worker",
};

function attributesFrom(fields: Fields): Attributes {
  const present = Object.entries(ATTRIBUTES).filter(([field]) => fields[field] !== undefined);
  return Object.fromEntries(present.map(([field, name]) => [name, attributeOf(fields[field])]));
}

export class WorkflowSpans {
  readonly #output: (span: Span) => void;
  readonly #executions = new Recent<number, Execution>((execution) => this.#endAll(execution, "unfinished"));
  /** The last entry of the server's log that was handled. The server repeats its last events after a crash. */
  #lastEntry = -1;
  #nowNs = 0;

  constructor(output: (span: Span) => void) {
    this.#output = output;
  }

  /** `spanOf` finds the root span of a client's operation, whose trace a workflow that it starts then shares. */
  event(event: TraceEvent, spanOf: (operation: number) => Span | undefined): void {
    const fields = fieldsOf(event.data);
    const { entry, execution: executionNumber, id, step, reason, outcome } = fields;
    const isOfExecution = typeof executionNumber === "number" && executionNumber !== 0;
    if (!isOfExecution || typeof entry !== "number" || entry <= this.#lastEntry) return;
    this.#lastEntry = entry;
    this.#nowNs = event.time;

    if (event.name === "workflow.started") {
      return this.#startRun(event, executionNumber, spanOf(Number(fields["request"])));
    }
    const execution = this.#executions.get(executionNumber);
    if (execution === undefined) return;

    const stepKey = String(id);
    const attemptKey = `${stepKey}/attempt`;
    switch (event.name) {
      case "workflow.closed":
        return this.#endAll(execution, String(outcome));
      case "activity.scheduled":
        return this.#begin(execution, stepKey, RUN, event, `activity ${String(step)}`);
      case "timer.started":
        return this.#begin(execution, stepKey, RUN, event, `timer ${String(step)}`);
      case "attempt.started":
        return this.#begin(execution, attemptKey, stepKey, event, `attempt ${String(step)}`);
    }

    const [family, stepOutcome = ""] = event.name.split(".");
    if (family === "workflow") {
      execution.open.get(RUN)?.events.push({ timeNs: event.time, name: event.name, attributes: {} });
      return;
    }

    // Any other event ends the attempt and, unless it is only about the attempt, the activity or the timer.
    this.#end(execution, attemptKey, stepOutcome, reason);
    if (family !== "attempt") this.#end(execution, stepKey, stepOutcome, reason);
  }

  finish(nowNs: number): void {
    this.#nowNs = nowNs;
    this.#executions.clear();
  }

  #startRun(event: TraceEvent, executionNumber: number, operation: Span | undefined): void {
    const known = this.#executions.get(executionNumber);
    const execution = known ?? { root: operation?.root ?? event.id, open: new Map<string, Span>() };
    this.#executions.set(executionNumber, execution);
    this.#begin(execution, RUN, undefined, event, "workflow");
  }

  /** Opens a span. If it has no open parent, it is a child of the root, or the root itself. */
  #begin({ root, open }: Execution, key: string, parentKey: string | undefined, event: TraceEvent, name: string): void {
    const { id, node, time } = event;
    const parent = parentKey === undefined ? undefined : open.get(parentKey);
    const defaultParent = id === root ? undefined : root;
    open.set(key, {
      id,
      root,
      parent: parent?.id ?? defaultParent,
      node,
      peer: undefined,
      name,
      kind: "internal",
      startNs: time,
      endNs: time,
      attributes: { ...attributesFrom(fieldsOf(event.data)), "splitbrain.event": id },
      events: [],
      links: [],
      error: undefined,
    });
  }

  #end({ open }: Execution, key: string, outcome: string, reason?: unknown): void {
    const span = open.get(key);
    if (span === undefined) return;
    open.delete(key);

    span.endNs = this.#nowNs;
    span.attributes["splitbrain.outcome"] = outcome;
    if (outcome === "failed") markFailed(span, String(reason));
    if (key === RUN && FAILED_OUTCOMES.includes(outcome)) markFailed(span, outcome);
    this.#output(span);
  }

  /** Ends the run with this outcome, and its other open spans as unfinished. */
  #endAll(execution: Execution, outcome: string): void {
    for (const key of execution.open.keys()) this.#end(execution, key, key === RUN ? outcome : "unfinished");
  }
}
