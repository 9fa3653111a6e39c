/** What the clients saw: the only input of every checker. */
import { Pairing } from "./pairing.ts";
import type { Version } from "./version.ts";
import { jsonText } from "./whole.ts";

export type OperationType = "invoke" | "ok" | "fail" | "info";

/** What a test harness records about an operation beside its value. */
export interface Notes {
  /** Whether it is a final read, in a test that marks those. */
  readonly isFinal?: boolean;
  /** The replica that replied. */
  readonly servedBy?: string;
  /** How often replicas received the request, if more than once. */
  readonly timesReceived?: number;
  /** Of a `remove`: the replica that replied had the element when the request arrived. */
  readonly foundElement?: boolean;
  /** Of an `assign`: the consumer keeps its position in the partitions that it already had. */
  readonly keepsPositions?: boolean;
  /** Of a poll: the partitions that a rebalance moved while it ran. */
  readonly rebalanced?: readonly string[];
  /** Of an `info` with `mayConsume`: the message that it returned after its timeout, or null if that is unknown. */
  readonly consumed?: unknown;
}

/** One line of a history in JSON Lines. */
export interface HistoryEvent {
  /** Never two operations at a time; a new one after an `info`. */
  readonly process: number;
  /** The session. */
  readonly client: string;
  readonly type: OperationType;
  readonly f: string;
  readonly key: string;
  /** `write`: the value; `cas`: `[expected, new]`; `read`: null at its invocation, what it returned at its end. */
  readonly value: unknown;
  /** Virtual time in nanoseconds. */
  readonly time: number;
  /** Of a `fail` or `info`: why. `mismatch`: the comparison was false, which constrains the state. */
  readonly error?: string;
  /** The id of the trace event, where the history comes from one of our runs. */
  readonly event?: number;
  /** Of an `ok`: the version of what was read or written, as the protocol reports it; of a transaction one for each step. */
  readonly version?: Version | readonly Version[];
  /** Of a dequeue's `info`: it may have removed a message for good. `value` is that message, if it is known. */
  readonly mayConsume?: true;
  readonly notes?: Notes;
}

/** One operation of a history: an invocation with its completion. */
export interface Operation {
  readonly index: number;
  readonly process: number;
  readonly client: string;
  readonly f: string;
  readonly key: string;
  /** The argument. */
  readonly input: unknown;
  /** What it returned; meaningful where `outcome` is `ok`. */
  readonly output: unknown;
  /** `mismatch`: a comparison that was false. `info`: never returned. Operations that failed otherwise are left out. */
  readonly outcome: "ok" | "mismatch" | "info";
  /** Positions in the order of history events; `returned` is Infinity where it never did. */
  readonly invoked: number;
  readonly returned: number;
  /** Virtual time in nanoseconds; `returnedAt` is Infinity where it never did. */
  readonly invokedAt: number;
  readonly returnedAt: number;
  /** What the protocol reports as the version of what was read or written. */
  readonly version?: Version | undefined;
  /** Ids of trace events, -1 where there are none. */
  readonly invokeEvent: number;
  readonly returnEvent: number;
  readonly notes?: Notes;
}

/** One mistake in a history, where it is and what was expected. Lines and columns count from 1. */
export interface HistoryProblem {
  readonly line: number;
  readonly column: number;
  readonly message: string;
}

/** A history that cannot be read or judged: the user's mistake, with its place. */
export class HistoryError extends Error {
  readonly problems: readonly HistoryProblem[];
  readonly file: string;

  constructor(problems: readonly HistoryProblem[], file = "") {
    const first = problems[0] ?? { line: 1, column: 1, message: "the history cannot be read" };
    super(`${file === "" ? "" : `${file}:`}${first.line}:${first.column}: ${first.message}`);
    this.name = "HistoryError";
    this.problems = problems;
    this.file = file;
  }

  get line(): number {
    return this.problems[0]?.line ?? 1;
  }

  get column(): number {
    return this.problems[0]?.column ?? 1;
  }
}

/** A mistake at the event of a position; `lines`: the line of each in its file, where there is one. */
export function problemAt(position: number, message: string, lines?: readonly number[]): HistoryProblem {
  return { line: lines?.[position] ?? position + 1, column: 1, message };
}

/** Throws a {@link HistoryError} with each operation in which something is wrong; `misfit` says what, or undefined. */
export function mustFit(operations: readonly Operation[], misfit: (operation: Operation) => string | undefined, lines?: readonly number[]): void {
  const problems = operations.flatMap((operation) => {
    const message = misfit(operation);
    return message === undefined ? [] : [problemAt(operation.invoked, message, lines)];
  });
  if (problems.length > 0) throw new HistoryError(problems);
}

/**
 * The operations of a history, in the order in which they were invoked. A plain `fail` did not happen and is left out;
 * a comparison that was false is kept; what has no completion, or ended as `info`, is open for ever.
 * Throws a {@link HistoryError} where a process has two operations at a time or completes what it did not invoke; its
 * lines are those of `lines` where given, else positions in the history, from 1.
 */
export function operationsOf(history: Iterable<HistoryEvent>, lines?: readonly number[]): Operation[] {
  const problems: HistoryProblem[] = [];
  const pairing = new Pairing((position, message) => problems.push(problemAt(position, message, lines)));
  let position = 0;
  for (const event of history) pairing.take(event, position++);
  const operations = pairing.end();
  if (problems.length > 0) throw new HistoryError(problems);
  return operations;
}

/** Whether these are operations and not events; of an empty list nobody knows, and no. */
export function isOperations(history: readonly HistoryEvent[] | readonly Operation[]): history is readonly Operation[] {
  return history.length > 0 && "outcome" in history[0]!;
}

/** One line of a history in JSON Lines, without its line break. */
export function formatHistory(event: HistoryEvent): string {
  const { process, client, type, f, key, value, time, error, version, mayConsume, notes } = event;
  return jsonText({ process, client, type, f, key, value: value === undefined ? null : value, time, ...(error === undefined ? {} : { error }), ...(version === undefined ? {} : { version }), ...(mayConsume && { mayConsume }),
    servedBy: notes?.servedBy, timesReceived: notes?.timesReceived });
}
