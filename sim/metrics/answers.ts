/**
 * Decides whether the system answered an operation, which is what availability counts. A declared refusal is an answer,
 * unless a timeout caused it: two-phase commit aborts every write while a participant is down, and is not available.
 */
import type { TraceEvent } from "../trace/event.ts";
import { timeoutRefusalOf } from "../trace/outage.ts";
import { isAnswer } from "./operations.ts";

export class Answers {
  readonly #refusals: { readonly [reason: string]: unknown } | undefined;
  /** The operations that a node has aborted after a timeout. Their clients may not know yet. */
  readonly #timedOut = new Set<number>();

  constructor(refusals: { readonly [reason: string]: unknown } | undefined) {
    this.#refusals = refusals;
  }

  /** Call it for every `emit` event. It ignores any other. */
  note(event: TraceEvent): void {
    const operation = timeoutRefusalOf(event);
    if (operation !== undefined) this.#timedOut.add(operation);
  }

  /** `end` is an operation's `ok`, `fail` or `info` event. */
  has(end: TraceEvent): boolean {
    return isAnswer(end, this.#refusals) && !this.isTimedOutRefusal(end);
  }

  isTimedOutRefusal(end: TraceEvent): boolean {
    return end.kind === "fail" && this.#timedOut.has(end.operation) && isAnswer(end, this.#refusals);
  }
}
