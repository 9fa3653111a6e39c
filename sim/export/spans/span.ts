/** A span in OpenTelemetry's terms, before it is encoded. */
import { digestOf } from "../../data/hash.ts";
import { mapValues } from "../../data/records.ts";
import { endpointName } from "../../explain/names.ts";
import type { TraceEvent, TraceHeader } from "../../trace/event.ts";
import type { Fields } from "../stream.ts";

export type SpanKind = "internal" | "server" | "client" | "producer" | "consumer";
export type Attributes = { [name: string]: string | number | boolean };

export interface SpanEvent {
  readonly timeNs: number;
  readonly name: string;
  readonly attributes: Attributes;
}

/** Spans are identified by the event at which they start, and traces by their root span. */
export interface Span {
  readonly id: number;
  readonly root: number;
  readonly parent: number | undefined;
  readonly node: number;
  readonly peer: number | undefined;
  readonly name: string;
  readonly kind: SpanKind;
  readonly startNs: number;
  endNs: number;
  readonly attributes: Attributes;
  readonly events: SpanEvent[];
  /** Root spans of other traces. */
  readonly links: number[];
  /** For a consumer's span, the span in the same trace that sent the message. */
  sender?: number;
  error: string | undefined;
}

export interface Description {
  readonly name: string;
  readonly kind: SpanKind;
  readonly attributes: Attributes;
}

export function newSpan(
  event: TraceEvent,
  parent: Pick<Span, "id" | "root"> | undefined,
  description: Description,
  startNs = event.time,
): Span {
  const { id, node, peer, time } = event;
  const { name, kind, attributes } = description;
  attributes["splitbrain.event"] = id;
  return {
    id,
    root: parent?.root ?? id,
    parent: parent?.id,
    node,
    peer: peer < 0 ? undefined : peer,
    name,
    kind,
    startNs,
    endNs: time,
    attributes,
    events: [],
    links: [],
    error: undefined,
  };
}

/** The instances of an architecture's service share its name. Any other node or client is a separate service. */
export const serviceName = (node: number, header: TraceHeader): string =>
  (header.architecture && header.roles?.[node]) ?? endpointName(node, header);

const hex = (number: number, digits: number): string => number.toString(16).padStart(digits, "0");

/** Ids depend on the run's digest alone, so the logs and the spans of one run agree in every export. */
export class Ids {
  readonly #digest: string;

  constructor(digest: string) {
    this.#digest = digest;
  }

  trace(root: number): string {
    const { high, low } = digestOf(this.#digest, root);
    return `${hex(high >>> 0, 8)}${hex(low >>> 0, 8)}${this.span(root)}`;
  }

  /** Unique within a run, and never zero. */
  span(id: number): string {
    return `${this.#digest.slice(0, 6)}${hex(id + 1, 10)}`;
  }
}

const LONGEST_VALUE = 1024;

/** Nested values become JSON, which every backend can show. */
export function attributeOf(value: unknown): string | number | boolean {
  if (typeof value === "boolean") return value;
  if (typeof value === "number") return Number.isFinite(value) ? value : String(value);
  const text = typeof value === "string" ? value : JSON.stringify(value ?? null);
  return text.length <= LONGEST_VALUE ? text : `${text.slice(0, LONGEST_VALUE).replace(/[\ud800-\udbff]$/, "")}…`;
}

export function attributesOf(fields: Fields): Attributes {
  return mapValues(fields, (value) => attributeOf(value));
}

export function markFailed(span: Span, type: string, message = type): void {
  span.error = message;
  span.attributes["error.type"] = type;
}
