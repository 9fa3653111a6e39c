/** Lists what a service did: client operations, HTTP requests, statements, file changes and log lines. */
import { ClusterRecorder } from "../../sim/explain/cluster/recorder.ts";
import { describeCall, faultPhrase } from "../../sim/explain/event.ts";
import { crashPhrase } from "../../sim/explain/fault.ts";
import { endpointName, type Names } from "../../sim/explain/names.ts";
import { formatValue } from "../../sim/explain/value.ts";
import { abridge } from "../../sim/wire/bytes.ts";
import { describeFileChange, FilePaths, journalEntryOf } from "../../sim/explain/wire/files.ts";
import { describeHttp, describePayload, isSegment, type Segment } from "../../sim/wire/segments.ts";
import { describeServerTraffic } from "../../sim/wire/describe.ts";
import { Statements } from "../../sim/explain/wire/statements.ts";
import { SOMETIMES, VERSION, type Annotation, type TraceEvent, type TraceSink } from "../../sim/trace/event.ts";
import { TEST_MACHINE } from "../../sim/trace/service-names.ts";
import { BackgroundTraffic } from "./background.ts";
import type { ListRow } from "./data.ts";
import { joined } from "./statements.ts";

type Row = { -readonly [Field in keyof ListRow]: ListRow[Field] };

const MAX_LOG_LINE = 200;
/** Journal entries that no call of the service stands for. */
const INTERNAL = ["base", "mount"];

/** A crash, or a boot after one. Undefined for any other event. */
export function faultRow(event: TraceEvent, names: Names): ListRow | undefined {
  const { kind, name, incarnation, id } = event;
  // The crash that such a fault causes has a row.
  const isFault = (kind === "fault" || kind === "faultEnd") && name !== "crash" && name !== "kill";
  if (!isFault && kind !== "crash" && !(kind === "boot" && incarnation > 1)) return undefined;
  const who = isFault ? "fault" : endpointName(event.node, names);
  const text = kind === "boot" ? "restarts" : isFault ? faultPhrase(event, names) : crashPhrase(event.reason, name);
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
  /** By sender, connection and sequence number: what the segment's arrival does. A retransmission finds it here. */
  readonly #segments = new Map<string, (() => void) | undefined>();
  /** The same by message id. */
  readonly #inFlight = new Map<number, (() => void) | undefined>();
  /** By connection: the requests that have no response yet. */
  readonly #waiting = new Map<number, Row[]>();
  /** By sender and connection: appends a later segment to the last HTTP message. */
  readonly #continuations = new Map<string, (text: string) => void>();
  readonly #restarted = new Set<number>();
  readonly #arguments = new Map<number, string>();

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
    const { kind, message } = event;
    if (kind === "boot" && event.incarnation > 1) this.#restarted.add(event.node);
    const fault = faultRow(event, this.#names);
    if (fault !== undefined) this.#rows.push(fault);
    else if (kind === "send" && isSegment(event.data)) this.#onSegment(event, event.data);
    else if (kind === "write") this.#onFile(event);
    else if (kind === "invoke") this.#arguments.set(event.operation, describeCall(event.name, event.key, event.data));
    else if (kind === "ok" || kind === "fail" || kind === "info") this.#onCompletion(event);
    if (kind === "deliver") this.#inFlight.get(message)?.();
    if (kind === "deliver" || kind === "drop") this.#inFlight.delete(message);
  }

  annotation(line: Annotation): void {
    if (line.type !== "log" || line.level === SOMETIMES || line.level === VERSION) return;
    const [who, text] = [endpointName(line.node, this.#names), abridge(line.text, MAX_LOG_LINE)];
    const kind = this.#restarted.delete(line.node) ? "startup" : "log";
    this.#rows.push({ event: line.event, kind, who, text, result: "", isFailed: line.level === "error" });
  }

  rows(): ListRow[] {
    return [...this.#rows, ...joined(this.#statements.all())]
      .filter(({ kind, event }) => kind !== "request" || !this.#background.has(event))
      .sort((a, b) => a.event - b.event);
  }

  #add({ id, node, peer }: TraceEvent, kind: Row["kind"], text: string, result = "", isFailed = false): Row {
    const who = [node, ...(peer < 0 ? [] : [peer])].map((one) => endpointName(one, this.#names)).join("→");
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
    const call = this.#arguments.get(operation) ?? name;
    this.#arguments.delete(operation);
    // A test's call that succeeds says nothing that its requests do not.
    if (kind === "ok" && call === "call") return;
    const isEcho = name !== "read" && describeCall(name, key, data) === call;
    const success = isEcho ? "ok" : `${name === "send" ? "offset " : ""}${formatValue(data)}`;
    const result = kind === "ok" ? success : `${kind === "fail" ? "failed" : "outcome unknown"}: ${reason}`;
    const row = this.#add(event, "operation", call, result, kind !== "ok");
    const [instance, other] = this.#cluster?.calls.get(operation)?.peers ?? [];
    if (name !== "call" && instance !== undefined && other === undefined) row.who += `→${instance}`;
  }

  #onSegment(event: TraceEvent, segment: Segment): void {
    this.isService = true;
    if ((segment.text ?? segment.base64) === undefined) return;
    if (describeServerTraffic(event.name, segment) !== undefined) return;
    const key = `${event.node}:${segment.id}:${segment.seq ?? `#${event.id}`}`;
    if (!this.#segments.has(key)) this.#segments.set(key, this.#onData(event, segment));
    this.#inFlight.set(event.message, this.#segments.get(key));
  }

  /** Returns what happens when the segment arrives. */
  #onData(event: TraceEvent, segment: Segment): (() => void) | undefined {
    const direction = `${event.node}:${segment.id}`;
    if (event.name === "HTTP") return this.#onRequest(event, segment, direction);
    if (event.name === "HTTPResponse") return this.#onResponse(segment, direction);
    const continuation = this.#continuations.get(direction);
    const text = describePayload(segment);
    // The last chunk of a chunked body is a bare 0.
    if (continuation === undefined) this.#add(event, "request", text);
    else if (text !== "0") continuation(text);
    return undefined;
  }

  #onRequest(event: TraceEvent, segment: Segment, direction: string): () => void {
    const row = this.#add(event, "request", describeHttp(segment), "never arrived", true);
    this.#waiting.set(segment.id, [...(this.#waiting.get(segment.id) ?? []), row]);
    this.#continuations.set(direction, (text) => (row.text = abridge(`${row.text} ${text}`, MAX_LOG_LINE)));
    return () => void (this.#waiting.get(segment.id)?.includes(row) && (row.result = "no response"));
  }

  #onResponse(segment: Segment, direction: string): (() => void) | undefined {
    let response = describeHttp(segment);
    const row = response.startsWith("100 ") ? undefined : this.#waiting.get(segment.id)?.shift();
    if (row === undefined) return undefined;
    let hasArrived = false;
    const update = (): void => {
      row.result = hasArrived ? response : `${response} (response lost)`;
      row.isFailed = !hasArrived || /^[45]/.test(response);
    };
    update();
    this.#continuations.set(direction, (text) => {
      response = abridge(`${response} ${text}`, MAX_LOG_LINE);
      update();
    });
    return () => {
      hasArrived = true;
      update();
    };
  }
}
