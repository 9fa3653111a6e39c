/** The workload's operations as series, counted for all clients together, as a load balancer would. */
import type { TraceEvent } from "../../trace/event.ts";
import { Answers } from "../answers.ts";
import { builtIn } from "./families.ts";
import type { SeriesSource } from "./scraper.ts";
import type { Target } from "./target.ts";

/** An operation of the workload that has ended. */
export interface Completion {
  readonly tookNs: number;
  readonly isError: boolean;
  /** The end of the run interrupted it, so it has neither failed nor succeeded. */
  readonly isInterrupted: boolean;
}

/** Pairs the workload's invocations with their completions. Final reads and operator commands are left out. */
export class Workload {
  readonly #source: SeriesSource;
  /** By operation: when it was invoked. */
  readonly #pending = new Map<number, number>();
  readonly #answers: Answers;

  constructor(source: SeriesSource) {
    this.#source = source;
    this.#answers = new Answers(source.refusals);
  }

  emit(event: TraceEvent): void {
    this.#answers.note(event);
  }

  /** False if the operation is not one of the workload. */
  invoke({ node, name, operation, time }: TraceEvent): boolean {
    const { nodes, workloadClients, ownOperations } = this.#source;
    // Later endpoints are not the workload's clients, and `ownOperations` are those that client programs start
    // themselves.
    if (node >= nodes.length + workloadClients || ownOperations?.includes(name) === true) return false;
    this.#pending.set(operation, time);
    return true;
  }

  complete(event: TraceEvent): Completion | undefined {
    const invokedNs = this.#pending.get(event.operation);
    this.#pending.delete(event.operation);
    if (invokedNs === undefined) return undefined;
    const isInterrupted = event.reason === "end of run";
    const isError = !isInterrupted && !this.#answers.has(event);
    return { tookNs: event.time - invokedNs, isError, isInterrupted };
  }
}

export class RequestSeries {
  readonly #workload: Workload;
  readonly #target: Target;
  readonly #operations = new Set<string>();

  constructor(source: SeriesSource, target: Target) {
    this.#workload = new Workload(source);
    this.#target = target;
  }

  invoke(event: TraceEvent): void {
    if (!this.#workload.invoke(event)) return;
    const labels = { operation: event.name };
    if (!this.#operations.has(event.name)) {
      // `rate` cannot see the first error of a counter that did not exist before it.
      for (const name of ["requests", "errors", "timeouts", "duration"] as const) {
        this.#target.of(builtIn[name], labels);
      }
      this.#operations.add(event.name);
    }
    this.#target.of(builtIn.inFlight, labels).add(1);
  }

  emit(event: TraceEvent): void {
    this.#workload.emit(event);
  }

  complete(event: TraceEvent): void {
    const completion = this.#workload.complete(event);
    if (completion === undefined || completion.isInterrupted) return;
    const target = this.#target;
    const labels = { operation: event.name };
    target.of(builtIn.inFlight, labels).add(-1);
    target.of(builtIn.requests, labels).add(1);
    if (completion.isError) target.of(builtIn.errors, labels).add(1);
    else target.of(builtIn.duration, labels).observe(completion.tookNs / 1e9);
    if (event.reason === "timeout") target.of(builtIn.timeouts, labels).add(1);
  }
}
