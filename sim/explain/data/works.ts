/** Decides which call, request or job an output belongs to: by its origin if the run is traced, or else by its causes. */
import type { TraceEvent } from "../../trace/event.ts";
import type { Exchange, Moment, Origin, Work } from "./exchange.ts";

export const momentOf = ({ id, time }: TraceEvent): Moment => ({ event: id, timeNs: time });

/** All clients share the test's process. */
const TEST = -1;

const isBusy = ({ exchanges }: Work): boolean => exchanges.length > 0 && exchanges.at(-1)?.received === undefined;
const lastActive = ({ exchanges, start }: Work): number => (exchanges.at(-1)?.received ?? start).event;

export class Works {
  readonly all: Work[] = [];
  readonly #nodeCount: number;
  /** By process, and then by `Origin.task`. */
  readonly #tasks = new Map<number, Map<string, Work>>();
  readonly #open = new Map<number, Set<Work>>();
  /** The work that each event continues. */
  readonly #owners = new Map<number, Work>();
  readonly #lastUsers = new WeakMap<object, Work>();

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
    this.all.push(work);
    this.#tasksOn(event.node).set(task, work);
    if (work.kind !== "job") this.openOn(event.node).add(work);
    this.#owners.set(event.id, work);
    return work;
  }

  end(work: Work, at: Moment): void {
    work.end ??= at;
    this.openOn(work.node).delete(work);
  }

  onCrash(event: TraceEvent): void {
    for (const work of this.#tasksOn(event.node).values()) work.interruption ??= momentOf(event);
    this.#tasksOn(event.node).clear();
    this.openOn(event.node).clear();
  }

  continues(event: number, work: Work | undefined): void {
    if (work !== undefined) this.#owners.set(event, work);
  }

  /** The work of the event's cause, if that is in the same process. */
  causeOf({ cause, node }: TraceEvent): Work | undefined {
    const work = this.#owners.get(cause);
    return work !== undefined && this.#processOf(work.node) === this.#processOf(node) ? work : undefined;
  }

  /** `connection` is unset for a file operation. */
  ownerOf(event: TraceEvent, origin: Origin | undefined, connection?: object): Work {
    const work = origin === undefined ? this.#guess(event, connection) : this.named(origin.task, event);
    if (connection !== undefined) this.#lastUsers.set(connection, work);
    return work;
  }

  known(task: string, node: number): Work | undefined {
    return this.#tasksOn(node).get(task);
  }

  named(task: string, event: TraceEvent): Work {
    return this.known(task, event.node) ?? this.begin(task, event, { kind: "job" });
  }

  /** After a sleep, the work that used this connection goes on, or else the one that has been idle for longest. */
  #guess(event: TraceEvent, connection: object | undefined): Work {
    const [cause, open] = [this.causeOf(event), this.openOn(event.node)];
    const last = connection && this.#lastUsers.get(connection);
    const idle = [...open].filter((work) => !isBusy(work)).sort((a, b) => lastActive(a) - lastActive(b));
    // A request that has responded passes its lock or its pooled connection on to one that waits.
    if (cause !== undefined) return cause.end === undefined ? cause : (idle[0] ?? cause);
    if (last !== undefined && (open.has(last) || (last.kind === "job" && last.interruption === undefined))) return last;
    return idle[0] ?? [...open][0] ?? this.named("", event);
  }

  /** Gives an exchange to the work that its reply resumed. A pool often sends a statement from another's callback. */
  reassign(exchange: Exchange, origin: Origin, event: TraceEvent): void {
    const { exchanges } = exchange.work;
    exchanges.splice(exchanges.lastIndexOf(exchange), 1);
    Object.assign(exchange, { origin, work: this.named(origin.task, event) });
    exchange.work.exchanges.push(exchange);
    exchange.work.exchanges.sort((a, b) => a.sent.event - b.sent.event);
  }
}
