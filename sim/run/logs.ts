/** Collects a run's history from its events. */
import type { HistoryEvent, Operation } from "../check/history.ts";
import { type Annotation, type TraceEvent, type TraceSink, VERSION } from "../trace/event.ts";
import { sessionName } from "../runtime/program.ts";
import { COMMAND_CALL, DEQUEUED, TEST_MACHINE } from "../trace/service-names.ts";
import { HistoryColumns } from "./history-columns.ts";
import type { RequestRoutes } from "./request-routes.ts";

/** Collects what the clients saw, with the versions that their protocol reports. */
export class HistoryLog implements TraceSink, Iterable<HistoryEvent> {
  readonly takesAnnotations = "lines";
  readonly takesRoutine: boolean;
  readonly #routes: RequestRoutes | undefined;
  readonly #columns = new HistoryColumns();
  readonly #nodes: number;
  readonly #clients: readonly string[];
  /** Each client's present session, which a program that has crashed begins anew. */
  readonly #sessions: string[];
  /** By operation: the `info` of a test's dequeue, whose code goes on after the timeout. */
  readonly #dequeues = new Map<number, number>();

  /** Clients are the endpoints from number `nodes` on. */
  constructor(nodes: number, clients: readonly string[], routes?: RequestRoutes) {
    this.#routes = routes;
    this.takesRoutine = routes !== undefined;
    this.#columns.notes = routes?.notes;
    this.#nodes = nodes;
    this.#sessions = clients.slice();
    this.#clients = clients;
  }

  get events(): readonly HistoryEvent[] {
    return this.#columns.events();
  }

  [Symbol.iterator](): Iterator<HistoryEvent> {
    return this.#columns[Symbol.iterator]();
  }

  /** Without the events, which take more memory. Throws where they do not pair. */
  operations(): Operation[] {
    return this.#columns.operations();
  }

  /** For a copy of the world that runs on. Both share the routes. */
  copy(): HistoryLog {
    const copy = new HistoryLog(this.#nodes, this.#clients, this.#routes);
    for (const event of this.#columns) copy.#columns.add(event);
    copy.#sessions.splice(0, Infinity, ...this.#sessions);
    return copy;
  }

  event(event: TraceEvent): void {
    this.#routes?.event(event);
    const type = event.kind;
    if (type === "boot" && event.node >= this.#nodes) return this.#beginSession(event);
    if (type === "emit" && event.name === DEQUEUED) return this.#onDequeued(event);
    if (type !== "invoke" && type !== "ok" && type !== "fail" && type !== "info") return;
    const { process, name: f, key, data: value, time, reason, id } = event;
    if (f === COMMAND_CALL.f && key === COMMAND_CALL.key && this.#clients.includes(TEST_MACHINE)) return;
    if (type === "info" && f === "dequeue" && this.#clients.includes(TEST_MACHINE)) this.#onUnknownDequeue(event);
    const client = this.#sessions[event.node - this.#nodes] ?? "";
    if (reason === "") this.#columns.add({ process, client, type, f, key, value, time, event: id });
    else this.#columns.add({ process, client, type, f, key, value, time, error: reason, event: id });
  }

  /** A protocol redelivers what a client did not receive. A test's `dequeue` may have acknowledged it already. */
  #onUnknownDequeue({ operation, id }: TraceEvent): void {
    this.#dequeues.set(operation, id);
    this.#columns.consumed.set(id, null);
  }

  #onDequeued({ data }: TraceEvent): void {
    const { operation, value } = data as { readonly operation: number; readonly value: unknown };
    const id = this.#dequeues.get(operation);
    if (id === undefined) return;
    if (value === null) this.#columns.consumed.delete(id);
    else this.#columns.consumed.set(id, value);
  }

  #beginSession({ node, incarnation }: TraceEvent): void {
    const client = node - this.#nodes;
    this.#sessions[client] = sessionName(this.#clients[client] ?? "", incarnation);
  }

  annotation(annotation: Annotation): void {
    if (annotation.type === "log" && annotation.level === VERSION) this.#columns.noteVersion(annotation.event, annotation.fields as HistoryEvent["version"]);
  }
}
