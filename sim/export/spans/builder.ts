/** Turns events into spans: an operation is a trace, with a span for each attempt and each handler that it causes. */
import { getOrAdd } from "../../data/maps.ts";
import { endpointName, isClient } from "../../explain/names.ts";
import type { TraceEvent, TraceHeader } from "../../trace/event.ts";
import { InFlight, Recent } from "../recent.ts";
import { fieldsOf } from "../stream.ts";
import { ArchitectureSpans } from "./architecture.ts";
import {
  describeCall,
  describeJob,
  describeOperation,
  describeServerMessage,
  type Description,
} from "./conventions.ts";
import { consumedBy, MOST_LINKS, producedBy, QueueLinks } from "./queues.ts";
import { ServiceSpans, type Handover } from "./services.ts";
import { attributeOf, attributesOf, markFailed, newSpan, type Attributes, type Span } from "./span.ts";
import { WorkflowSpans } from "./workflows.ts";

/** A trace whose spans may still change. */
export interface OpenTrace {
  readonly root: Span;
  /** The number of its operation, or -1 for a job. */
  readonly operation: number;
  spans: Span[];
  /** Attempts without a reply, and requests that a node has not answered. */
  readonly waiting: Map<string, Span>;
  /** Its keys in the builder's `#contexts`. */
  events: number[];
  isOpen: boolean;
}

export interface Context {
  readonly trace: OpenTrace;
  readonly span: Span;
}

interface Flight extends Context {
  readonly isRequest: boolean;
  readonly reply: unknown;
  readonly description: Description | undefined;
  arrivedNs?: number;
}

/** Bounds an operation that never completes, to which every later heartbeat could otherwise belong. */
const MOST_SPANS = 2000;
const MOST_SPAN_EVENTS = 128;
const OF_OPERATIONS = ["invoke", "ok", "fail", "info"];

export class SpanBuilder {
  readonly #header: TraceHeader;
  readonly #output: (span: Span) => void;
  readonly #open = new Recent<number | string, OpenTrace>((trace) => this.#abandon(trace, "unfinished"));
  /** The open jobs of each worker, which end if it crashes. */
  readonly #jobs = new Map<number, Set<string>>();
  /** The span of each event that may cause others. */
  readonly #contexts = new Map<number, Context>();
  readonly #flights = new InFlight<Flight>();
  readonly #links = new QueueLinks();
  readonly #workflows = new WorkflowSpans((span) => this.#output(span));
  readonly #services: ServiceSpans;
  /** Its spans replace those of messages, most of which are the models' own. */
  readonly #architecture: ArchitectureSpans | undefined;
  /** The broker deliveries that are exported as separate traces, by the trace's key. */
  readonly #handovers = new Map<string, Handover>();
  /** The latest handler that ran after its operation had completed. */
  #late: Context | undefined;
  #nowNs = 0;

  constructor(header: TraceHeader, output: (span: Span) => void) {
    this.#header = header;
    this.#output = output;
    this.#services = new ServiceSpans(header);
    this.#architecture = header.architecture && new ArchitectureSpans(header.architecture, output);
  }

  /** Returns the span that the event belongs to, if any. */
  event(event: TraceEvent): Context | undefined {
    this.#endHandovers();
    this.#nowNs = event.time;
    this.#services.event(event);
    this.#architecture?.event(event);
    if (this.#architecture !== undefined && !OF_OPERATIONS.includes(event.kind)) return undefined;
    switch (event.kind) {
      case "invoke":
        return this.#invoke(event);
      case "ok":
      case "fail":
      case "info":
        return this.#complete(event);
      case "send":
        return this.#send(event);
      case "deliver":
        return this.#deliver(event);
      case "timer":
        return this.#timer(event);
      case "synced":
        return this.#synced(event);
      case "emit":
        return this.#emit(event);
      case "drop":
        return this.#drop(event);
      default:
        return void this.#note(event);
    }
  }

  contextOf(event: number): Context | undefined {
    return this.#contexts.get(event) ?? (this.#late?.span.id === event ? this.#late : undefined);
  }

  /** Ends what is still open. */
  finish(): void {
    this.#endHandovers();
    this.#open.clear();
    this.#workflows.finish(this.#nowNs);
    this.#architecture?.finish(this.#nowNs);
    this.#setLate(undefined);
  }

  #note(event: TraceEvent): void {
    if (event.kind === "duplicate") this.#flights.duplicated(event, (flight) => ({ ...flight }));
    const flight = event.kind === "arrive" ? this.#flights.get(event.message) : undefined;
    if (flight !== undefined) flight.arrivedNs = event.time;
    if (event.kind !== "crash") return;
    for (const key of this.#jobs.get(event.node) ?? []) this.#abandon(this.#open.take(key), "crash");
    this.#jobs.delete(event.node);
  }

  #begin(key: number | string, event: TraceEvent, description: Description): Context {
    const span = newSpan(event, undefined, description);
    const operation = typeof key === "number" ? key : -1;
    const trace: OpenTrace = { root: span, operation, spans: [span], waiting: new Map(), events: [], isOpen: true };
    this.#open.set(key, trace);
    return this.#remember(event.id, { trace, span });
  }

  #remember(event: number, context: Context): Context {
    this.#contexts.set(event, context);
    context.trace.events.push(event);
    return context;
  }

  #child(event: TraceEvent, { trace, span: parent }: Context, description: Description, startNs = event.time) {
    if (trace.spans.length >= MOST_SPANS) return void (trace.root.attributes["splitbrain.truncated"] = true);
    const span = newSpan(event, parent, description, startNs);
    if (!trace.isOpen) return this.#setLate({ trace, span });
    trace.spans.push(span);
    return this.#remember(event.id, { trace, span });
  }

  #setLate(context: Context | undefined): Context | undefined {
    if (this.#late !== undefined) this.#output(this.#late.span);
    return (this.#late = context);
  }

  #invoke(event: TraceEvent): Context {
    this.#links.produced(producedBy(event), event.id);
    return this.#begin(event.operation, event, describeOperation(event, this.#header));
  }

  #complete(event: TraceEvent): Context | undefined {
    const trace = this.#open.take(event.operation);
    if (trace === undefined) return undefined;
    const { root } = trace;
    root.attributes["splitbrain.outcome"] = event.kind === "info" ? "unknown" : event.kind;
    if (event.kind === "ok") {
      root.attributes["splitbrain.result"] = attributeOf(event.data);
      root.links.push(...this.#links.producersOf(consumedBy(event)));
    } else if (event.reason === "mismatch") root.attributes["splitbrain.outcome"] = "mismatch";
    else markFailed(root, event.reason || "_OTHER");
    this.#close(trace);
    return { trace, span: root };
  }

  #abandon(trace: OpenTrace | undefined, why: string): void {
    if (trace === undefined) return;
    trace.root.attributes["splitbrain.outcome"] = why;
    if (why === "crash") markFailed(trace.root, why);
    this.#close(trace);
  }

  #close(trace: OpenTrace): void {
    trace.root.endNs = this.#nowNs;
    for (const span of trace.waiting.values()) {
      if (span.kind !== "client") continue;
      span.endNs = this.#nowNs;
      if (trace.root.attributes["splitbrain.outcome"] !== "unfinished") markFailed(span, "no_reply", "no reply");
    }
    for (const span of trace.spans) this.#output(span);
    for (const id of trace.events) if (this.#contexts.get(id)?.trace === trace) this.#contexts.delete(id);
    trace.waiting.clear();
    trace.spans = [];
    trace.events = [];
    trace.isOpen = false;
  }

  #send(event: TraceEvent): Context | undefined {
    const { type } = fieldsOf(event.data);
    const isMessage = type === event.name || event.name.endsWith(`/${String(type)}`);
    const isReply = !isMessage && event.name === "reply";
    const isRequest = !isMessage && !isReply;
    let context = this.#contexts.get(event.cause);
    if (isReply) context = this.#answered(event) ?? context;
    if (isRequest && isClient(event.node, this.#header)) context = this.#attempt(event);
    if (context === undefined) return undefined;
    // A send waits for the disk, so the handler's work ends here.
    context.span.endNs = event.time;
    this.#services.sentIn(context.span.root);
    const description = this.#services.describe() ?? describeServerMessage(event);
    this.#flights.sent(event, { ...context, isRequest, reply: isReply ? event.data : undefined, description });
    return context;
  }

  /** A reply may be sent by the handler of another operation, such as the one that commits a batch. */
  #answered(event: TraceEvent): Context | undefined {
    const trace = this.#open.get(event.operation);
    const span = trace?.waiting.get(requestKey(event));
    return trace && span && { trace, span };
  }

  #attempt(event: TraceEvent): Context | undefined {
    const trace = this.#open.get(event.operation);
    const context = trace && this.#child(event, { trace, span: trace.root }, describeCall("client", event.name));
    if (context === undefined) return undefined;
    context.span.attributes["server.address"] = endpointName(event.peer, this.#header);
    context.span.attributes["splitbrain.attempt"] = event.attempt;
    context.trace.waiting.set(String(event.attempt), context.span);
    return context;
  }

  #deliver(event: TraceEvent): Context | undefined {
    const flight = this.#flights.take(event.message);
    const handover = this.#services.handover(event);
    if (handover !== undefined && !followsPublish(handover, flight)) return this.#process(event, handover);
    if (flight === undefined) return undefined;
    if (flight.reply !== undefined && isClient(event.node, this.#header)) return this.#onReply(event, flight);
    const description = handover?.description ?? flight.description ?? describeCall("server", event.name);
    const context = this.#child(event, flight, description, flight.arrivedNs);
    if (context === undefined) return undefined;
    const { span, trace } = context;
    span.attributes["client.address"] = endpointName(event.peer, this.#header);
    if (event.time > span.startNs) span.attributes["splitbrain.inbox_wait_ns"] = event.time - span.startNs;
    if (flight.isRequest && trace.isOpen) trace.waiting.set(requestKey(event), span);
    return context;
  }

  /** It lasts until its messages are acknowledged, and is linked to the traces that published them. */
  #process(event: TraceEvent, handover: Handover): Context {
    const key = `delivery ${event.id}`;
    this.#jobs.set(event.node, (this.#jobs.get(event.node) ?? new Set<string>()).add(key));
    this.#handovers.set(key, handover);
    const begun = this.#begin(key, event, handover.description);
    begun.span.links.push(...handover.publishers.slice(0, MOST_LINKS));
    return begun;
  }

  #endHandovers(): void {
    for (const [key, handover] of this.#handovers) {
      const trace = this.#open.get(key);
      const outcome = trace && handover.outcome();
      if (outcome !== undefined) this.#abandon(this.#open.take(key), outcome);
      if (trace === undefined || outcome !== undefined) this.#handovers.delete(key);
    }
  }

  #onReply(event: TraceEvent, { trace, reply }: Flight): Context | undefined {
    const span = trace.operation === event.operation ? trace.waiting.get(String(event.attempt)) : undefined;
    if (span === undefined) return undefined;
    trace.waiting.delete(String(event.attempt));
    const { type, error } = fieldsOf(reply);
    span.endNs = event.time;
    span.attributes["splitbrain.reply"] = attributeOf(type);
    if (type === "fail" && error !== "mismatch") markFailed(span, String(error ?? "_OTHER"));
    return this.#remember(event.id, { trace, span });
  }

  #timer(event: TraceEvent): Context | undefined {
    const context = this.#contexts.get(event.cause);
    return context && this.#child(event, context, { name: `timer ${event.name}`, kind: "internal", attributes: {} });
  }

  /** What a handler does after a sync belongs to the span that asked for it. */
  #synced(event: TraceEvent): Context | undefined {
    const context = this.#contexts.get(event.cause);
    return context && this.#remember(event.id, context);
  }

  #drop(event: TraceEvent): Context | undefined {
    const flight = this.#flights.take(event.message);
    const attributes = { message: event.name, to: endpointName(event.node, this.#header), reason: event.reason };
    if (flight?.trace.isOpen === true) addEvent(flight.span, event.time, "message.dropped", attributes);
    return flight;
  }

  #emit(event: TraceEvent): Context | undefined {
    const context = this.contextOf(event.cause);
    const fields = fieldsOf(event.data);
    this.#workflows.event(event, (operation) => this.#open.get(operation)?.root);
    if (context !== undefined) addEvent(context.span, event.time, event.name, attributesOf(fields));
    const { name: job } = fields;
    return (typeof job === "string" ? this.#onJob(event, job, context) : undefined) ?? context;
  }

  /** A worker's attempt at a job is a separate trace, linked to the operation that enqueued the job. */
  #onJob(event: TraceEvent, job: string, context: Context | undefined): Context | undefined {
    if (event.name === "job.accepted" && context !== undefined) this.#links.produced([["job", job]], context.span.root);
    if (event.name !== "job.received" && event.name !== "job.processed") return undefined;
    const key = `${event.node} ${job}`;
    const jobs = getOrAdd(this.#jobs, event.node, () => new Set());
    const earlier = this.#open.take(key);
    this.#abandon(earlier, event.name === "job.processed" ? "processed" : "redelivered");
    jobs.delete(key);
    if (event.name === "job.processed") return earlier && { trace: earlier, span: earlier.root };
    jobs.add(key);
    const begun = this.#begin(key, event, describeJob(job, this.#header));
    begun.span.links.push(...this.#links.producersOf([["job", job]]));
    return this.#remember(event.cause, begun);
  }
}

/** A message that its broker pushes at once stays in the trace that published it. */
const followsPublish = ({ isRedelivery, publishers }: Handover, flight: Flight | undefined): boolean =>
  !isRedelivery && flight?.trace.isOpen === true && publishers.every((root) => root === flight.span.root);

const requestKey = ({ node, peer, operation, attempt }: TraceEvent): string =>
  `${node} ${peer} ${operation} ${attempt}`;

function addEvent(span: Span, timeNs: number, name: string, attributes: Attributes): void {
  if (span.events.length < MOST_SPAN_EVENTS) span.events.push({ timeNs, name, attributes });
}
