/**
 * Lists what a service did, a row for each client operation, HTTP request, statement, file change and log line. It
 * sees the trace's events in order. The row of an HTTP request is completed in `rows`, once its response is known.
 */
import { ClusterRecorder } from "../../sim/explain/cluster/recorder.ts";
import { describeCall, faultPhrase } from "../../sim/explain/event.ts";
import { crashPhrase } from "../../sim/explain/fault.ts";
import { endpointName, type Names } from "../../sim/explain/names.ts";
import { formatValue } from "../../sim/explain/value.ts";
import { abridge } from "../../sim/wire/bytes.ts";
import { describeFileChange, FilePaths, journalEntryOf } from "../../sim/explain/services/files.ts";
import type { Operation } from "../../sim/wire/operation.ts";
import { describeData, isSegment, type Segment } from "../../sim/wire/segments.ts";
import { isListed, Statements } from "../../sim/explain/services/statements.ts";
import { SOMETIMES, VERSION, type Annotation, type TraceEvent, type TraceSink } from "../../sim/trace/event.ts";
import { TEST_MACHINE } from "../../sim/trace/service-names.ts";
import { BackgroundTraffic } from "./background.ts";
import type { ListRow } from "./data.ts";
import { joined } from "./statements.ts";

type Row = { -readonly [Field in keyof ListRow]: ListRow[Field] };

const MAX_LOG_LINE = 200;
/** Journal entries that correspond to no call by the service. */
const INTERNAL = ["base", "mount"];

/** The row for a fault, a crash or a restart. Undefined for any other event. */
export function faultRow(event: TraceEvent, names: Names): ListRow | undefined {
  const { kind, name, incarnation, id } = event;
  // A `crash` or `kill` fault needs no row, because the crash that it causes has one.
  const isFault = (kind === "fault" || kind === "faultEnd") && name !== "crash" && name !== "kill";
  // `incarnation` counts a node's boots from 1.
  const isRestart = kind === "boot" && incarnation > 1;
  if (!isFault && kind !== "crash" && !isRestart) return undefined;

  const who = isFault ? "fault" : endpointName(event.node, names);
  let text = "restarts";
  if (isFault) text = faultPhrase(event, names);
  else if (kind === "crash") text = crashPhrase(event.reason, name, names.protocol);
  return { event: id, kind: "fault", who, text, result: "", isFailed: false };
}

export class Requests implements TraceSink {
  /** Whether any node used a socket or a file. */
  isService = false;
  readonly #names: Names;
  readonly #rows: Row[] = [];
  readonly #statements: Statements;
  readonly #background: BackgroundTraffic;
  /** Knows the instance that each of a test's operations went to. */
  readonly #cluster: ClusterRecorder | undefined;
  readonly #paths = new FilePaths();
  /** The rows of HTTP requests. A later segment may still add to a request or its response. */
  readonly #calls = new Map<Operation, { readonly row: Row; hasArrived?: true; hasReturned?: true }>();
  /** The nodes that have restarted and not logged since. Their next line is listed as `startup`. */
  readonly #restarted = new Set<number>();
  /** The text of each open operation's call. */
  readonly #callTexts = new Map<number, string>();

  constructor(names: Names) {
    this.#names = names;
    this.#statements = new Statements(names);
    this.#background = new BackgroundTraffic(names);
    if (names.clients.includes(TEST_MACHINE)) this.#cluster = new ClusterRecorder(names, names.clients.length);
  }

  event(event: TraceEvent): void {
    this.#statements.event(event);
    this.#background.event(event);
    this.#cluster?.event(event);
    this.#paths.event(event);

    const { kind } = event;
    if (kind === "boot" && event.incarnation > 1) this.#restarted.add(event.node);
    const fault = faultRow(event, this.#names);
    if (fault !== undefined) this.#rows.push(fault);
    else if (kind === "send" && isSegment(event.data)) this.#onSegment(event, event.data);
    else if (kind === "write") this.#onFile(event);
    else if (kind === "invoke") this.#callTexts.set(event.operation, describeCall(event.name, event.key, event.data));
    // An operation ends as `ok`, as `fail` if it had no effect, or as `info` if its outcome is unknown.
    else if (kind === "ok" || kind === "fail" || kind === "info") this.#onCompletion(event);

    // Notes which HTTP requests have now reached their server, and which responses have reached their client.
    for (const { started, answered } of this.#statements.traffic.readable) {
      for (const request of started) Object.assign(this.#calls.get(request) ?? {}, { hasArrived: true });
      for (const request of answered) Object.assign(this.#calls.get(request) ?? {}, { hasReturned: true });
    }
  }

  annotation(line: Annotation): void {
    if (line.type !== "log" || line.level === SOMETIMES || line.level === VERSION) return;

    const who = endpointName(line.node, this.#names);
    const text = abridge(line.text, MAX_LOG_LINE);
    const kind = this.#restarted.delete(line.node) ? "startup" : "log";
    this.#rows.push({ event: line.event, kind, who, text, result: "", isFailed: line.level === "error" });
  }

  /** All rows in order of time, without background traffic. Call this after the last event. */
  rows(): ListRow[] {
    for (const [{ text, reply, replySummary }, { row, hasArrived, hasReturned }] of this.#calls) {
      const unanswered = hasArrived ? "no response" : "never arrived";
      const result =
        replySummary === undefined ? unanswered : `${replySummary}${hasReturned ? "" : " (response lost)"}`;
      const isFailed = !hasReturned || (reply?.type === "status" && reply.status >= 400);
      Object.assign(row, { text: abridge(text, MAX_LOG_LINE), result, isFailed });
    }

    return [...this.#rows, ...joined(this.#statements.all())]
      .filter(({ kind, event }) => kind !== "request" || !this.#background.has(event))
      .sort((a, b) => a.event - b.event);
  }

  #add({ id, node, peer }: TraceEvent, kind: Row["kind"], text: string, result = "", isFailed = false): Row {
    const who = [node, ...(peer < 0 ? [] : [peer])].map((endpoint) => endpointName(endpoint, this.#names)).join("→");
    const row = { event: id, kind, who, text, result, isFailed };
    this.#rows.push(row);
    return row;
  }

  #onFile(event: TraceEvent): void {
    const entry = journalEntryOf(event);
    if (entry === undefined || INTERNAL.includes(entry.op)) return;
    this.isService = true;
    this.#add(event, "file", describeFileChange(this.#paths.withPath(event))!);
  }

  #onCompletion(event: TraceEvent): void {
    const { kind, name, key, data, reason, operation } = event;
    const call = this.#callTexts.get(operation) ?? name;
    this.#callTexts.delete(operation);
    // `call` is one call of the test's own code. If it succeeds, it adds nothing to the rows of its requests.
    if (kind === "ok" && call === "call") return;

    // A result that only repeats the call's argument is shown as "ok".
    const isEcho = name !== "read" && describeCall(name, key, data) === call;
    // The result of a `send` is the offset of its record.
    const success = isEcho ? "ok" : `${name === "send" ? "offset " : ""}${formatValue(data)}`;
    const failure = kind === "fail" ? "failed" : "outcome unknown";
    const result = kind === "ok" ? success : `${failure}: ${reason}`;
    const row = this.#add(event, "operation", call, result, kind !== "ok");

    // If the operation contacted exactly one instance, the row names it.
    const [instance, other] = this.#cluster?.calls.get(operation)?.peers ?? [];
    const hasOneInstance = instance !== undefined && other === undefined;
    if (name !== "call" && hasOneInstance) row.who += `→${instance}`;
  }

  /**
   * Adds a row for a sent TCP segment or UDP datagram. Retransmissions get none, and neither does traffic that
   * `#statements` lists. An HTTP segment gets one row for each request that starts in it.
   */
  #onSegment(event: TraceEvent, segment: Segment): void {
    this.isService = true;
    if (event.name === "UDP") {
      this.#add(event, "request", describeData(segment));
      return;
    }

    const { transmission, isRepeated } = this.#statements.traffic.sent ?? {};
    if (transmission === undefined || isRepeated === true || isListed(transmission)) return;
    if (transmission.conversation.protocol !== "http") {
      this.#add(event, "request", describeData(segment));
      return;
    }
    for (const request of transmission.started) this.#calls.set(request, { row: this.#add(event, "request", "") });
  }
}
