/**
 * Decides which work an output belongs to. A work is a call of the test, a request that a service handles, or a
 * job. The simulated Node.js reports the owner. For a real program it is inferred: first from the sending thread,
 * then from the values in the output, and last from the event that caused it.
 *
 * - output: a statement, request or file operation that a process sends. Once it has an owner, it is a step of that.
 * - origin: the task and the stack behind an output. Only the simulated Node.js has them.
 * - mark: the system call behind a real program's output, with its thread.
 * - cause: the earlier event that made the process run, such as the delivery of a reply.
 * - token: a word or number in a value. An identifier is a token such as `order-7`.
 * - shape: a step's text without its values.
 * - delivery: a broker's message, which starts a job. Its receipt also appears in its acknowledgement.
 *
 * For example, an event loop serves `POST /orders/order-7` and `POST /orders/order-8` at once, so its thread says
 * nothing. `UPDATE … 'order-8'` goes to the second request by its identifier. The COMMIT has none, and goes to the work
 * that has the connection's open transaction. `DataRecorder` calls `ownerOf` for each output, in the order of events.
 */
import type { TraceEvent } from "../../../trace/event.ts";
import { Deliveries } from "./deliveries.ts";
import {
  momentOf,
  type Exchange,
  type MarkId,
  type Moment,
  type Operation,
  type Origin,
  type Work,
} from "../../../explain/data/exchange.ts";
import { isMainThread, threadOf, Threads } from "./threads.ts";
import { isIdentifier, tokensIn } from "./tokens.ts";

/** The process number of the test, which all clients share. Nodes from `#nodeCount` on are clients. */
const TEST = -1;
/** Each output is compared with the inputs of at most this many requests and messages. */
const MAX_CANDIDATES = 50;

/** Whether it is waiting for a reply. */
const isBusy = ({ exchanges }: Work): boolean => {
  const last = exchanges.at(-1);
  return last !== undefined && last.received === undefined && last.isOneWay !== true;
};

const lastActive = ({ exchanges, start }: Work): number => (exchanges.at(-1)?.received ?? start).event;

const inputs = new WeakMap<readonly string[], readonly string[]>();

/** The tokens with a digit in the request or message that started it. */
function inputOf({ request, delivery }: Work): readonly string[] {
  const { values } = request ?? delivery ?? {};
  if (values === undefined) return [];
  if (!inputs.has(values)) {
    inputs.set(
      values,
      tokensIn(values).filter((token) => /\d/.test(token)),
    );
  }
  return inputs.get(values) as readonly string[];
}

/** The work whose input has the most of these tokens. Undefined for a tie, or if none has any. */
function soleOwner(tokens: readonly string[], works: readonly Work[]): Work | undefined {
  const counts = works.map((work) => inputOf(work).filter((token) => tokens.includes(token)).length);
  const most = Math.max(1, ...counts);
  return counts.filter((count) => count === most).length === 1 ? works[counts.indexOf(most)] : undefined;
}

/** A lookup of a name, or a switch between threads, takes no longer than this. */
const BRIEF_PAUSE_NS = 5e6;

/**
 * Guesses which idle request takes the step. Requests run the same code, so it is one of those that have taken it least
 * often: one that has just arrived, or else the one that has waited longest.
 */
function nextToStep(idle: readonly Work[], { shape }: Operation, nowNs: number): Work | undefined {
  const countOf = ({ exchanges }: Work): number => exchanges.filter((step) => step.shape === shape).length;
  const fewest = Math.min(...idle.map(countOf));
  const behind = idle.filter((work) => countOf(work) === fewest);
  const isNew = ({ exchanges, start }: Work): boolean =>
    exchanges.length === 0 && nowNs - start.timeNs <= BRIEF_PAUSE_NS;
  return behind.find(isNew) ?? behind[0];
}

/** What is known about a connection. */
interface Session {
  /** The work that used it last. */
  last: Work;
  /** The statements of its open transaction. */
  transaction: Operation[] | undefined;
}

/** An operation that a process sends, with all that is known about its sender. */
export interface Output {
  readonly event: TraceEvent;
  readonly operation: Operation;
  readonly origin: Origin | undefined;
  readonly mark: MarkId | undefined;
  /** Unset for a file operation. */
  readonly connection?: object;
}

export class Works {
  readonly list: Work[] = [];
  readonly threads = new Threads();
  /** The steps that several requests could have taken, as far as the run shows. */
  readonly guessed = new WeakSet<Operation>();
  readonly #nodeCount: number;
  /** By process, and then by `Origin.task`. */
  readonly #tasks = new Map<number, Map<string, Work>>();
  /** By process: the calls and requests that have not ended. */
  readonly #open = new Map<number, Set<Work>>();
  readonly #deliveries = new Map<number, Deliveries>();
  /** The work that each event continues. */
  readonly #owners = new Map<number, Work>();
  readonly #sessions = new WeakMap<object, Session>();

  constructor(nodeCount: number) {
    this.#nodeCount = nodeCount;
  }

  #processOf(node: number): number {
    return node < this.#nodeCount ? node : TEST;
  }

  #tasksOn(node: number): Map<string, Work> {
    const process = this.#processOf(node);
    if (!this.#tasks.has(process)) this.#tasks.set(process, new Map());
    return this.#tasks.get(process) as Map<string, Work>;
  }

  openOn(node: number): Set<Work> {
    const process = this.#processOf(node);
    if (!this.#open.has(process)) this.#open.set(process, new Set());
    return this.#open.get(process) as Set<Work>;
  }

  begin(task: string, event: TraceEvent, facts: Pick<Work, "kind" | "operation" | "request">): Work {
    const work: Work = { ...facts, node: event.node, start: momentOf(event), exchanges: [], waits: [] };
    this.list.push(work);
    this.#tasksOn(event.node).set(task, work);
    if (work.kind !== "job") this.openOn(event.node).add(work);
    this.#owners.set(event.id, work);
    return work;
  }

  /** Returns the work that gets a broker's message: a new job in a service, or the work in progress in the test. */
  deliver(delivery: NonNullable<Work["delivery"]>, event: TraceEvent): Work {
    const { node } = event;
    if (node >= this.#nodeCount) return this.#idleOn(node)[0] ?? [...this.openOn(node)][0] ?? this.named("", event);

    const work: Work = { kind: "job", delivery, node, start: momentOf(event), exchanges: [], waits: [] };
    if (!this.#deliveries.has(node)) this.#deliveries.set(node, new Deliveries());
    this.#deliveries.get(node)?.add(work);
    this.list.push(work);
    return work;
  }

  hasWorkOn(node: number): boolean {
    return this.openOn(node).size > 0 || this.#deliveries.has(node);
  }

  end(work: Work, at: Moment): void {
    work.end ??= at;
    this.openOn(work.node).delete(work);
  }

  onCrash(event: TraceEvent): void {
    const { node } = event;
    const works = [...this.#tasksOn(node).values(), ...(this.#deliveries.get(node)?.recent ?? [])];
    for (const work of works) work.interruption ??= momentOf(event);
    this.#tasksOn(node).clear();
    this.openOn(node).clear();
    this.#deliveries.delete(node);
    this.threads.onCrash(node);
  }

  /** Notes that the event is a continuation of `work`. */
  continues(event: number, work: Work | undefined): void {
    if (work !== undefined) this.#owners.set(event, work);
  }

  /** The work of the event's cause, if that is in the same process. */
  causeOf({ cause, node }: TraceEvent): Work | undefined {
    const work = this.#owners.get(cause);
    return work !== undefined && this.#processOf(work.node) === this.#processOf(node) ? work : undefined;
  }

  /** Finds the work of an output, and records the step for later guesses. */
  ownerOf(output: Output): Work {
    const { event, operation, connection } = output;
    const session = connection && this.#sessions.get(connection);
    const work = this.#find(output, session);
    if (work.delivery !== undefined) this.#deliveries.get(event.node)?.onStep(work, operation);

    if (connection === undefined) return work;
    const { shape } = operation;
    const transaction = /^(begin|start transaction)\b/.test(shape) ? [] : session?.transaction;
    transaction?.push(operation);
    // `ROLLBACK TO SAVEPOINT` does not end the transaction.
    const isOver = /^(commit|rollback)\b(?! (\w+ )?to )/.test(shape);
    this.#sessions.set(connection, { last: work, transaction: isOver ? undefined : transaction });
    return work;
  }

  /** Tries the evidence from the strongest to the weakest: task or thread, receipt, values, and then cause or order. */
  #find(output: Output, session: Session | undefined): Work {
    const { event, operation, origin, mark } = output;
    const deliveries = this.#deliveries.get(event.node);
    const known = origin === undefined ? this.#ownerByThread(output) : this.known(origin.task, event.node);
    if (known !== undefined && known.kind !== "job") return known;

    const acknowledged = deliveries?.acknowledgedBy(operation);
    if (acknowledged !== undefined) return acknowledged;

    const isInService = event.node < this.#nodeCount;
    let task = origin?.task;
    if (task === undefined && isInService && this.threads.isBackground(event.node, mark)) task = threadOf(mark);
    if (operation.isPoll === true && isInService) return this.named(task ?? "", event);

    const byValues = this.#ownerByValues(output, origin !== undefined);
    if (byValues !== undefined) {
      // The earlier statements of its transaction belong to the same work.
      if (origin === undefined) {
        for (const statement of session?.transaction ?? []) this.move(statement as Exchange, byValues);
      }
      return byValues;
    }

    const guess = task === undefined ? this.#guess(output, session) : this.#continued(output, session);
    const owner = deliveries === undefined ? guess : deliveries.ownerOf(operation, guess);
    return owner ?? this.named(task ?? "", event);
  }

  /** For a real program: the request that the sending thread serves. */
  #ownerByThread(output: Output): Work | undefined {
    const { event, mark } = output;
    const work = this.threads.workOf(event.node, mark);
    if (work === undefined || mark === undefined) return undefined;
    const hasEndedEarlier = work.end !== undefined && work.end.timeNs < event.time;
    if (hasEndedEarlier && isMainThread(mark)) return undefined;

    // Goroutines look like threads until two requests meet in one thread. So if another request caused the output,
    // that request is the owner when the thread's own is awaiting a reply, or when the output has its identifiers.
    const cause = this.causeOf(event);
    if (cause?.kind !== "request" || cause === work) return work;
    return isBusy(work) || this.#ownerByValues(output, false) === cause ? cause : work;
  }

  /**
   * For an output of a background task: the work that it continues, by its open transaction or its cause. That counts
   * only if it is a message's job, or an open request of a real program, whose I/O thread may be sending for it.
   */
  #continued({ event, origin }: Output, session: Session | undefined): Work | undefined {
    const work = session?.transaction === undefined ? this.causeOf(event) : session.last;
    const isForRequest = origin === undefined && work?.kind === "request" && work.end === undefined;
    return isForRequest || work?.delivery !== undefined ? work : undefined;
  }

  /** The work of a task, if it has begun. */
  known(task: string, node: number): Work | undefined {
    return this.#tasksOn(node).get(task);
  }

  /** The work of a task. An unknown task begins a job. */
  named(task: string, event: TraceEvent): Work {
    return this.known(task, event.node) ?? this.begin(task, event, { kind: "job" });
  }

  /**
   * The open works that await no reply. Those on this node come first, since each of a test's commands has its own
   * machine, and then those that have waited longest.
   */
  #idleOn(node: number): Work[] {
    const idle = [...this.openOn(node)].filter((work) => !isBusy(work) && work.abandoned === undefined);
    return idle.sort((a, b) => Number(b.node === node) - Number(a.node === node) || lastActive(a) - lastActive(b));
  }

  /**
   * The work whose request or message has the output's identifiers. The cause alone can mislead: a pool or a lock lets
   * one request's event continue another. `isBackground`: the output is known to be no step of a request.
   */
  #ownerByValues({ event, operation }: Output, isBackground: boolean): Work | undefined {
    const identifiers = tokensIn(operation.values).filter(isIdentifier);
    if (identifiers.length === 0) return undefined;

    const cause = this.causeOf(event);
    const deliveries = this.#deliveries.get(event.node);
    // The cause's message is acknowledged already, and this step belongs to the next message.
    if (cause !== undefined && deliveries?.isPast(cause, operation) === true) {
      return soleOwner(identifiers, deliveries.recent.slice(0, MAX_CANDIDATES));
    }

    const isCauseOpen = cause !== undefined && cause.end === undefined;
    const mayBeCause = isCauseOpen && (!isBackground || cause.delivery !== undefined);
    if (mayBeCause) {
      const causeIds = inputOf(cause).filter(isIdentifier);
      if (causeIds.length === 0) return undefined;
      if (causeIds.some((id) => identifiers.includes(id))) return cause;
    }

    // A request that awaits a reply takes its next step only at a timeout.
    let requests: Work[] = [];
    if (!isBackground) requests = mayBeCause ? this.#idleOn(event.node) : [...this.openOn(event.node)];
    const candidates = [...requests, ...(deliveries?.recent ?? [])];
    return soleOwner(identifiers, candidates.slice(0, MAX_CANDIDATES));
  }

  /** The last resort, for an output whose thread and identifiers say nothing. */
  #guess({ event, operation }: Output, session: Session | undefined): Work | undefined {
    const cause = this.causeOf(event);
    const open = this.openOn(event.node);
    const idle = this.#idleOn(event.node).slice(0, MAX_CANDIDATES);
    const { last, transaction } = session ?? {};
    const isInTransaction = transaction !== undefined && last !== undefined;
    if (isInTransaction && (open.has(last) || last.delivery)) return last;

    // A request that has responded passes its lock or its pooled connection on to one that waits.
    if (cause !== undefined) return cause.end === undefined ? cause : (idle[0] ?? cause);
    const byNumbers = soleOwner(tokensIn(operation.values), idle);
    if (byNumbers !== undefined) return byNumbers;

    // After a sleep, the loop that used this connection goes on.
    const isLoop = last?.kind === "job" && last.delivery === undefined && last.interruption === undefined;
    if (isLoop && this.#deliveries.get(event.node)?.hasWaiting !== true) return last;

    const candidates = idle.filter(({ node }) => node === idle[0]?.node);
    if (candidates.length > 1) this.guessed.add(operation);
    return nextToStep(candidates, operation, event.time) ?? [...open][0];
  }

  /** Moves an acknowledgement to its message's job, if its receipt came in a later segment than its start. */
  settle(exchange: Exchange): void {
    const deliveries = this.#deliveries.get(exchange.client);
    const work = deliveries?.acknowledgedBy(exchange);
    if (work === undefined) return;
    this.move(exchange, work);
    deliveries?.onStep(work, exchange);
  }

  /** Makes the exchange a step of `work` instead of its present owner. */
  move(exchange: Exchange, work: Work): void {
    if (exchange.work === work) return;
    const { exchanges } = exchange.work;
    exchanges.splice(exchanges.lastIndexOf(exchange), 1);
    exchange.work = work;
    work.exchanges.push(exchange);
    work.exchanges.sort((a, b) => a.sent.event - b.sent.event);
  }

  /**
   * Gives an exchange to the work that its reply resumed. The sender can mislead, because a connection pool often sends
   * one request's statement from another request's callback.
   */
  reassign(exchange: Exchange, origin: Origin, event: TraceEvent): void {
    exchange.origin = origin;
    const isOfMessage =
      exchange.work.delivery !== undefined && (this.known(origin.task, event.node)?.kind ?? "job") === "job";
    if (!isOfMessage) this.move(exchange, this.named(origin.task, event));
  }
}
