/**
 * The clients' history as Jepsen's `history.edn`, with faults as operations of the nemesis. Each invocation and each
 * completion is one line, an EDN map that starts like this:
 *
 *     {:index 0, :time 1000, :type :invoke, :process 0, :f :write, :key "k1", :value 7, …}
 */
import { isRecord } from "../data/is-record.ts";
import { describeEvent, endpointName, isClient } from "../explain/index.ts";
import { sessionName } from "../runtime/program.ts";
import type { Trace } from "../trace/decode.ts";
import { VERSION, type Annotation, type TraceEvent, type TraceHeader } from "../trace/event.ts";
import { Lines, oneLine, streamLines, type Chunks } from "./stream.ts";

/** Operations whose value is a list of micro-operations, each of which starts with a keyword. */
const WITH_STEPS = new Set(["txn", "send", "poll", "exchange"]);

export function* jepsen(trace: Trace): Chunks {
  const lines = new Lines();
  yield* streamLines(trace, new HistoryWriter(trace.header, lines, usesKafkaModel(trace)), lines);
  return { line: lines.count };
}

/**
 * Whether `send` is that of the kafka model, and not a custom model's. The sign is the check `delivered`, among those
 * that the run expected or skipped (`notAsked`).
 */
function usesKafkaModel({ header, footer }: Trace): boolean {
  type Named = readonly { readonly name: string }[];
  const { expectations = [], notAsked = [] } = (footer.result ?? {}) as { expectations?: Named; notAsked?: Named };
  return header.protocol === "kafka" || [...expectations, ...notAsked].some(({ name }) => name === "delivered");
}

/** Keys in the namespace `splitbrain` hold what Jepsen's format cannot express. Jepsen and Elle ignore them. */
class HistoryWriter {
  readonly #header: TraceHeader;
  readonly #lines: Lines;
  /** By client: the name of its current session. */
  readonly #sessions = new Map<number, string>();
  readonly #hasLogs: boolean;
  /** By pending send: its message, which the completion repeats. */
  readonly #inputs = new Map<number, unknown>();
  /** The latest line. It is held back, because an annotation with the version of the operation's value may follow. */
  #pending: { readonly event: number; readonly entries: string[] } | undefined;

  constructor(header: TraceHeader, lines: Lines, hasKafkaLogs: boolean) {
    this.#hasLogs = hasKafkaLogs;
    this.#header = header;
    this.#lines = lines;
  }

  event(event: TraceEvent): void {
    const { kind, node } = event;
    if (kind === "boot" && isClient(node, this.#header)) {
      this.#sessions.set(node, sessionName(endpointName(node, this.#header), event.incarnation));
    }

    const isOperation = kind === "invoke" || kind === "ok" || kind === "fail" || kind === "info";
    const isFault = kind === "fault" || kind === "faultEnd";
    if (!isOperation && !isFault) return;

    this.finish();
    const entries = isOperation ? this.#operation(event) : this.#nemesis(event);
    this.#pending = { event: event.id, entries: [`:index ${this.#lines.count}`, `:time ${event.time}`, ...entries] };
  }

  annotation(annotation: Annotation): void {
    const isVersion = annotation.type === "log" && annotation.level === VERSION;
    if (isVersion && annotation.event === this.#pending?.event) {
      this.#pending.entries.push(`:splitbrain/version ${edn(annotation.fields)}`);
    }
  }

  /** Writes the line that was held back. */
  finish(): void {
    if (this.#pending !== undefined) this.#lines.add(`{${this.#pending.entries.join(", ")}}`);
    this.#pending = undefined;
  }

  /** A protocol's `send` to one log, as a micro-operation of jepsen.tests.kafka. Undefined for any other operation. */
  #kafkaSend({ kind, operation, name: f, key, data }: TraceEvent): unknown {
    if (!this.#hasLogs || f !== "send") return undefined;

    if (kind === "invoke") this.#inputs.set(operation, data);
    const input = this.#inputs.get(operation);
    if (kind !== "invoke") this.#inputs.delete(operation);

    const isSingleMessage = key !== "" && input !== undefined && input !== null && !Array.isArray(input);
    if (!isSingleMessage) return undefined;
    if (kind !== "ok") return [["send", key, input]];
    const offset = Number.isInteger(data) ? data : null;
    return [["send", key, [offset, input]]];
  }

  #operation(event: TraceEvent): string[] {
    const { kind, node, process, name, reason } = event;
    const send = this.#kafkaSend(event);
    const key = send === undefined ? event.key : "";
    const data = send ?? event.data;
    const value = WITH_STEPS.has(name) && Array.isArray(data) ? `[${data.map(microOperation).join(" ")}]` : edn(data);

    return [
      `:type :${kind}`,
      `:process ${process}`,
      `:f ${keyword(name)}`,
      ...(key === "" ? [] : [`:key ${edn(key)}`]),
      `:value ${value}`,
      ...(reason === "" ? [] : [`:error ${keyword(reason)}`]),
      ...(reason === "mismatch" ? [":splitbrain/mismatch true"] : []),
      `:splitbrain/session ${edn(this.#sessions.get(node) ?? endpointName(node, this.#header))}`,
    ];
  }

  #nemesis(event: TraceEvent): string[] {
    const f = keyword(`${event.kind === "fault" ? "start" : "stop"}-${event.name}`);
    return [":type :info", ":process :nemesis", `:f ${f}`, `:value ${edn(describeEvent(event, this.#header))}`];
  }
}

/** `["r", "k1", null]` becomes `[:r "k1" nil]`. */
function microOperation(value: unknown): string {
  if (!Array.isArray(value) || typeof value[0] !== "string") return edn(value);
  const operands = value.slice(1).map(value[0] === "poll" ? recordsByKey : edn);
  return `[${[keyword(value[0]), ...operands].join(" ")}]`;
}

/** A poll's records by key. A send names its key as a string, and in EDN a keyword would be another key. */
function recordsByKey(records: unknown): string {
  if (!isRecord(records)) return edn(records);
  const entries = Object.entries(records).map(([key, ofKey]) => `${edn(key)} ${edn(ofKey)}`);
  return `{${entries.join(", ")}}`;
}

/** A name that cannot be a keyword stays a string. */
const keyword = (name: string): string => (/^[a-z][\w.?-]*$/i.test(name) ? `:${name}` : edn(name));

/** Field names such as `amount` become keywords. Keys such as `k1` stay strings, as they are elsewhere. */
const mapKey = (name: string): string => (/^[a-z][a-z-]*$/i.test(name) ? `:${name}` : edn(name));

function edn(value: unknown): string {
  if (value === null || value === undefined) return "nil";
  if (typeof value === "string") return `"${oneLine(value.replace(/["\\]/g, "\\$&"))}"`;
  if (typeof value === "number" && !Number.isFinite(value)) return `##${String(value).replace("Infinity", "Inf")}`;
  if (typeof value !== "object") return String(value);
  if (Array.isArray(value)) return `[${value.map(edn).join(" ")}]`;
  const entries = Object.entries(value).map(([name, field]) => `${mapKey(name)} ${edn(field)}`);
  return `{${entries.join(", ")}}`;
}
