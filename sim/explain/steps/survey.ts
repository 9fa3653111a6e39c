/**
 * Reads a run's events once, and collects what the steps of an explanation are built from: what the nodes emitted and
 * logged, the faults, the operations, the disk errors and the restarts. The other files in this folder then select from
 * these lists, depending on the failure or the metric that is explained. Events are given by id.
 */
import { addTo } from "../../data/maps.ts";
import type { Observer } from "../../metrics/declared.ts";
import { firstWhere } from "../../record/copies/notes.ts";
import { FaultSpans } from "../../record/faults.ts";
import { TraceEvent, VERSION, type Annotation, type TraceHeader, type TraceSink } from "../../trace/event.ts";
import { BY_CRASH } from "../../trace/lost-files.ts";
import { describeHttp, isSegment } from "../../wire/segments.ts";
import type { Statements } from "../services/statements.ts";
import { Replies } from "./replies.ts";
import { Restarts } from "./restarts.ts";
import type { RunFacts } from "./step.ts";

/** Something that a node reported: a protocol event, or a line of its log. */
export interface Report {
  readonly event: number;
  readonly timeNs: number;
  readonly node: number;
  /** Empty for a log line, whose text is `data`. */
  readonly name: string;
  readonly data: unknown;
  /** Set if the text is an HTTP request that the node sent. */
  readonly receiver?: number;
  /** No node emitted it: an observer derived it from this report. */
  readonly origin?: Report | undefined;
  /** The `outcome` of the message that its node sent next in the same handler. */
  outcome?: string;
}

export interface FaultOccurrence {
  readonly start: TraceEvent;
  end?: TraceEvent;
}

/** A protocol's observer, which derives events for its metrics, and that observer's state. */
interface RunningObserver {
  readonly observer: Observer;
  readonly memory: unknown;
}

export class Survey implements TraceSink {
  readonly header: TraceHeader;
  /** By event: its time. */
  readonly times: number[] = [];
  /** In order of time. */
  readonly reports: Report[] = [];
  /** Those that are emitted or derived events, by name. */
  readonly emitted = new Map<string, Report[]>();
  /** By number. Faults without an effect are left out. */
  readonly faults = new Map<number, FaultOccurrence>();
  /** By operation: the event that completed it. */
  readonly completions = new Map<number, number>();
  /** The events that invoked operations. */
  readonly invocations: number[] = [];
  /** By the event of a won election: the `votes` that the winner's state showed then. */
  readonly voters = new Map<number, readonly string[]>();
  /** Disk errors, and damage that no crash caused. */
  readonly diskEvents: number[] = [];
  readonly statements: Statements | undefined;
  readonly restarts = new Restarts();
  readonly replies: Replies;

  /** The latest emitted event, and the event whose handler emitted it. */
  #lastEmission: { readonly report: Report; readonly cause: number } | undefined;
  readonly #faultSpans = new FaultSpans();
  /** By node: the latest value of its field `votes`. */
  readonly #votes = new Map<number, unknown>();
  /** The last event for which `voters` is needed. */
  readonly #lastVoteEvent: number;
  readonly #observers: readonly RunningObserver[];

  constructor(header: TraceHeader, { metrics, subject, statements }: RunFacts) {
    this.header = header;
    this.replies = new Replies(header);
    this.statements = statements;
    this.#lastVoteEvent = lastVoteEventFor(subject);

    const observers = new Set(Object.values(metrics.declared ?? {}).flatMap(({ derivedBy }) => derivedBy ?? []));
    this.#observers = [...observers].map((observer) => {
      const { begin } = observer;
      return { observer, memory: begin() };
    });
  }

  event(event: TraceEvent): void {
    this.times.push(event.time);
    this.restarts.event(event);
    this.replies.event(event);
    this.statements?.event(event);
    this.#collect(event);

    for (const span of this.#faultSpans.event(event)) {
      const fault = this.faults.get(span.id);
      const hadDuration = span.event !== event.id;
      if (fault !== undefined && hadDuration) fault.end = copyOf(event);
    }
  }

  #collect(event: TraceEvent): void {
    switch (event.kind) {
      case "send":
        return this.#onSend(event);
      case "emit":
        return this.#onEmit(event);
      case "crash":
        return this.#runObservers(event);
      case "invoke":
        this.invocations.push(event.id);
        return;
      case "ok":
      case "fail":
      case "info":
        this.completions.set(event.operation, event.id);
        return;
      case "damage":
        if (event.reason !== BY_CRASH) this.diskEvents.push(event.id);
        return;
      case "diskError":
        this.diskEvents.push(event.id);
        return;
      case "fault":
        if (Object(event.data).did !== false) this.faults.set(event.fault, { start: copyOf(event) });
        return;
    }
  }

  #onSend({ id, time, node, peer, name, data, cause }: TraceEvent): void {
    if (name === "HTTP" && isSegment(data)) {
      this.reports.push({ event: id, timeNs: time, node, name: "", data: describeHttp(data), receiver: peer });
    }

    const emission = this.#lastEmission;
    const isFromSameHandler = emission?.cause === cause;
    if (!isFromSameHandler) return;
    const { outcome } = Object(data);
    if (typeof outcome === "string") emission.report.outcome ??= outcome;
  }

  #onEmit(event: TraceEvent): void {
    const { id, time, node, name, data, cause } = event;
    const report = { event: id, timeNs: time, node, name, data };
    this.#lastEmission = { report, cause };
    this.#addEmitted(report);

    if (name === "election.won" && id <= this.#lastVoteEvent) this.#recordVoters(id, node);
    this.#runObservers(event);
  }

  #addEmitted(report: Report): void {
    this.reports.push(report);
    addTo(this.emitted, report.name, report);
  }

  /** `votes` is just a conventional name, so the field counts only if it is a list of nodes. */
  #recordVoters(event: number, winner: number): void {
    const votes = this.#votes.get(winner);
    if (!Array.isArray(votes) || votes.length === 0) return;
    if (votes.every((voter) => this.header.nodes.includes(voter))) this.voters.set(event, votes.toSorted());
  }

  /** Passes an emitted event or a crash to the observers, and collects the events that they derive. */
  #runObservers(event: TraceEvent): void {
    try {
      for (const running of this.#observers) this.#runObserver(running, event);
    } catch {
      // The run's report warns of an observer that throws.
    }
  }

  #runObserver({ observer, memory }: RunningObserver, { kind, name, data, id, time, node }: TraceEvent): void {
    const origin = kind === "emit" ? this.#lastEmission?.report : undefined;
    const emit = (derivedName: string, fields?: unknown): void =>
      this.#addEmitted({ event: id, timeNs: time, node, name: derivedName, data: fields, origin });
    const observation = { timeNs: time, source: node, emit };

    const { onCrash, onEvent } = observer;
    if (kind === "crash") onCrash?.(memory, observation);
    else if (Object.hasOwn(onEvent, name)) onEvent[name]?.(memory, data, observation);
  }

  annotation(annotation: Annotation): void {
    if (annotation.type === "change") {
      this.#onChange(annotation);
    } else if (annotation.type === "log" && annotation.level !== VERSION) {
      const { event, node, text } = annotation;
      this.reports.push({ event, timeNs: this.times.at(-1) ?? 0, node, name: "", data: text });
    }
  }

  #onChange(annotation: Extract<Annotation, { readonly type: "change" }>): void {
    this.restarts.change(annotation);
    if (annotation.event > this.#lastVoteEvent) return;

    const votes = annotation.change["votes"];
    if (votes?.type === "set") this.#votes.set(annotation.node, votes.value);
  }

  /** The last event at or before a time, or else the first event. */
  eventAt(timeNs: number): number {
    const firstLater = firstWhere(this.times, (eventNs) => eventNs > timeNs);
    return Math.max(0, firstLater - 1);
  }
}

/** Voters are needed up to a violation, and throughout a run that has no failure or metric to explain. -1 is never. */
function lastVoteEventFor(subject: RunFacts["subject"]): number {
  if (subject.kind === "violation") return subject.event ?? -1;
  return subject.kind === "none" ? Infinity : -1;
}

const copyOf = (event: TraceEvent): TraceEvent => Object.assign(new TraceEvent(), event);
