/** A workflow is one trace, with a span for each activity, attempt and timer. Redrives and continued runs join it. */
import type { TraceEvent } from "../../trace/event.ts";
import { Recent } from "../recent.ts";
import { fieldsOf, type Fields } from "../stream.ts";
import { attributeOf, markFailed, type Attributes, type Span } from "./span.ts";

interface Execution {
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
  /** The server repeats its last events after a crash. */
  #lastEntry = -1;
  #nowNs = 0;

  constructor(output: (span: Span) => void) {
    this.#output = output;
  }

  /** `spanOf` finds the root span of a client's operation, whose trace a workflow that it starts then shares. */
  event(event: TraceEvent, spanOf: (operation: number) => Span | undefined): void {
    const fields = fieldsOf(event.data);
    const { entry, execution: number, id, step, reason, outcome } = fields;
    if (typeof entry !== "number" || typeof number !== "number" || number === 0 || entry <= this.#lastEntry) return;
    [this.#lastEntry, this.#nowNs] = [entry, event.time];
    if (event.name === "workflow.started") return this.#startRun(event, number, spanOf(Number(fields["request"])));
    const execution = this.#executions.get(number);
    if (execution === undefined) return;
    const [own, attempt] = [String(id), `${String(id)}/attempt`];
    const [family, what = ""] = event.name.split(".");
    if (event.name === "workflow.closed") this.#endAll(execution, String(outcome));
    else if (family === "workflow")
      execution.open.get(RUN)?.events.push({ timeNs: event.time, name: event.name, attributes: {} });
    else if (event.name === "activity.scheduled") this.#begin(execution, own, RUN, event, `activity ${String(step)}`);
    else if (event.name === "timer.started") this.#begin(execution, own, RUN, event, `timer ${String(step)}`);
    else if (event.name === "attempt.started") this.#begin(execution, attempt, own, event, `attempt ${String(step)}`);
    else for (const key of family === "attempt" ? [attempt] : [attempt, own]) this.#end(execution, key, what, reason);
  }

  finish(nowNs: number): void {
    this.#nowNs = nowNs;
    this.#executions.clear();
  }

  #startRun(event: TraceEvent, number: number, operation: Span | undefined): void {
    const known = this.#executions.get(number);
    const execution = known ?? { root: operation?.root ?? event.id, open: new Map<string, Span>() };
    this.#executions.set(number, execution);
    this.#begin(execution, RUN, undefined, event, "workflow");
  }

  #begin({ root, open }: Execution, key: string, parent: string | undefined, event: TraceEvent, name: string): void {
    const { id, node, time } = event;
    open.set(key, {
      id,
      root,
      parent: (parent === undefined ? undefined : open.get(parent)?.id) ?? (id === root ? undefined : root),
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

  #endAll(execution: Execution, outcome: string): void {
    for (const key of execution.open.keys()) this.#end(execution, key, key === RUN ? outcome : "unfinished");
  }
}
