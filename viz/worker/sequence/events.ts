/**
 * Chooses the events that a failure's sequence diagram shows, one on each row. Each step of the story has an "anchor":
 * the event whose row gets the step's number. A small run shows all its events. A larger one shows the anchors and
 * their nearest causes, and the messages in between are folded into a summary line. Only the worker imports this.
 */
import { increment } from "../../../sim/data/maps.ts";
import { pathTo } from "../../../sim/explain/causes/causes.ts";
import type { Step } from "../../../sim/explain/steps/index.ts";
import type { Trace } from "../../../sim/trace/decode.ts";
import type { Annotation, Change, TraceEvent, TraceHeader } from "../../../sim/trace/event.ts";
import { EventLookup } from "../../../sim/trace/lookup.ts";

/** In a run with more events, only the steps and their causes are read. */
const MOST_EVENTS = 200_000;
/** A run with at most this many rows shows all of them. One with an explicit `schedule` may have `MOST_SCHEDULED`. */
const FEW_ROWS = 14;
const MOST_SCHEDULED = 40;
/** How many inputs before each step are shown, while there is room. */
const MOST_CAUSES = 3;
/** This many rows, with their folds, fit on a laptop's screen. */
const MOST_ROWS = 11;
const MOST_LIFELINES = 6;
/** A message that took this many times the median latency is slow. */
const SLOW = 3;
/** A type of message is routine if it has at least this many arrivals, and at least this share of them. */
const ROUTINE = { count: 30, share: 0.2 };
/** The events to leave out: TCP segments without a payload, and the timers of the simulated environment. */
const INTERNAL_EVENT =
  /^(SYN|SYN-ACK|ACK|FIN|RST|fs|tcp|execve|nanosleep|output|faultPoint|ready|wake|setTimeout|setImmediate)$/;
/** Besides messages, timers and restarts, these kinds of events get a row. */
const NOTED = new Set(["crash", "pause", "resume", "info", "damage", "diskError", "recover"]);

export const hasSchedule = ({ source }: TraceHeader): boolean => source.includes("\nschedule:");

export const isArrival = ({ kind }: Pick<TraceEvent, "kind">): boolean => kind === "deliver" || kind === "drop";

/** Those events, and the messages that a node sends to itself, such as requests to a protocol that it embeds. */
const isInternal = (event: TraceEvent): boolean =>
  INTERNAL_EVENT.test(event.name) || (isArrival(event) && event.node === event.peer);

export type Arrival = Pick<TraceEvent, "id" | "kind" | "name" | "message" | "node" | "peer">;

export class StoryEvents {
  readonly header: TraceHeader;
  readonly #lookup: EventLookup;
  readonly #changes = new Map<number, Change>();
  readonly #arrivals: Arrival[] = [];
  /** The events that a diagram of the whole run would have. */
  readonly #rowEvents: number[] = [];
  readonly #medianNs: number;

  /** Reads the trace up to the event `last`, unless that is too far in. */
  constructor(trace: Trace, last: number) {
    this.header = trace.header;
    this.#lookup = new EventLookup(trace);

    const sentAt = new Map<number, number>();
    const latencies: number[] = [];
    const event = (traceEvent: TraceEvent): void => {
      const { id, kind, name, message, time, node, peer } = traceEvent;
      if (id > last || isInternal(traceEvent)) return;
      if (kind === "send") sentAt.set(message, time);
      if (kind === "deliver") latencies.push(time - (sentAt.get(message) ?? time));
      if (isArrival(traceEvent)) this.#arrivals.push({ id, kind, name, message, node, peer });
      if (this.#isRow(traceEvent)) this.#rowEvents.push(id);
    };
    const annotation = (line: Annotation): void => {
      if (line.type === "change") this.#changes.set(line.event, line.change);
    };

    if (last <= MOST_EVENTS) trace.forEach({ event, annotation }, 0, trace.blockOf(last) + 1);
    this.#medianNs = latencies.toSorted((a, b) => a - b)[latencies.length >> 1] ?? 0;
  }

  changeAt(event: number): Change | undefined {
    return this.#changes.get(event);
  }

  isSlow(latencyNs: number): boolean {
    return latencyNs > SLOW * this.#medianNs;
  }

  arrivalsBetween(from: number, to: number): Arrival[] {
    return this.#arrivals.filter(({ id }) => id > from && id < to);
  }

  /** The frequent types of message between nodes that no step is about, such as heartbeats. */
  routineTypes(anchors: readonly (TraceEvent | undefined)[]): string[] {
    const counts = new Map<string, number>();
    for (const { name, node, peer } of this.#arrivals) {
      if (Math.max(node, peer) < this.header.nodes.length) increment(counts, name);
    }

    const least = Math.max(ROUTINE.count, ROUTINE.share * this.#arrivals.length);
    const isRoutine = (type: string): boolean =>
      counts.get(type)! >= least && !anchors.some((anchor) => anchor?.name === type);
    return [...counts.keys()].filter(isRoutine);
  }

  sendOf(arrival: TraceEvent): TraceEvent | undefined {
    return this.#lookup.sendOf(arrival);
  }

  /** The event whose row has the step's number. A message is shown where it arrives, and a result as its reply. */
  anchorOf({ event: id }: Step): TraceEvent | undefined {
    const event = this.#lookup.at(id);
    if (event?.kind === "send") {
      const arrival = this.#arrivals.find(({ message }) => message === event.message);
      return this.#lookup.at(arrival?.id ?? id);
    }

    const cause = event && this.#lookup.at(event.cause);
    const isResult = /^(ok|fail|mismatch)$/.test(event?.kind ?? "");
    return isResult && cause?.kind === "deliver" ? cause : event;
  }

  /** The anchors, with every other row of a small run, or else with their nearest causes. In order of time. */
  around(anchors: readonly (TraceEvent | undefined)[]): TraceEvent[] {
    const shown = new Map(anchors.flatMap((event) => (event === undefined ? [] : [[event.id, event] as const])));
    const mostRows = hasSchedule(this.header) ? MOST_SCHEDULED : FEW_ROWS;
    if (this.#rowEvents.length > 0 && this.#rowEvents.length <= mostRows) {
      // The effects of a fault that has a row need no separate rows. No event has -2 as its cause.
      const shownFaults = new Set([...shown.values()].map(({ kind, id }) => (kind === "fault" ? id : -2)));
      for (const event of this.#rowEvents.map((id) => this.#lookup.at(id)!)) {
        if (!NOTED.has(event.kind) || !shownFaults.has(event.cause)) shown.set(event.id, event);
      }
    } else {
      this.#addCauses(shown);
      this.#addSingles(shown);
    }
    return [...shown.values()].toSorted((a, b) => a.id - b.id);
  }

  /** Adds the inputs that led to the shown events, one level at a time. The latest steps get their causes first. */
  #addCauses(shown: Map<number, TraceEvent>): void {
    let effects = [...shown.values()].toReversed();
    for (let depth = 0; depth < MOST_CAUSES; depth += 1) {
      effects = effects.flatMap((effect) => {
        if (effect.kind === "timer" || effect.kind === "boot") return [];
        const cause = this.#inputBefore(effect);
        if (cause === undefined || shown.has(cause.id)) return [];

        const endpoints = [...shown.values(), cause].flatMap(({ node, peer }) => [node, peer]);
        const lifelines = new Set(endpoints.filter((endpoint) => endpoint >= 0));
        if (shown.size >= MOST_ROWS || lifelines.size > MOST_LIFELINES) return [];
        shown.set(cause.id, cause);
        return [cause];
      });
    }
  }

  /** A single lost message is shown in place of its fold, if its lifelines are there already. */
  #addSingles(shown: Map<number, TraceEvent>): void {
    const endpoints = new Set([...shown.values()].flatMap(({ node, peer }) => [node, peer]));
    const ids = [...shown.keys()].toSorted((a, b) => a - b);
    for (const [at, id] of ids.entries()) {
      const [single, second] = this.arrivalsBetween(ids[at - 1] ?? -1, id);
      if (single?.kind !== "drop" || second !== undefined) continue;
      if (endpoints.has(single.node) && endpoints.has(single.peer)) shown.set(single.id, this.#lookup.at(single.id)!);
    }
  }

  /** The message or the node's timer whose handler led to the event. */
  #inputBefore(effect: TraceEvent): TraceEvent | undefined {
    const isInput = (event: TraceEvent): boolean => /^(deliver|timer)$/.test(event.kind) && !isInternal(event);
    const isStart = (event: TraceEvent): boolean => isInput(event) || /^(invoke|boot|fault)$/.test(event.kind);
    return pathTo(this.#lookup, effect.cause, Infinity, isStart).find(isInput);
  }

  #isRow(event: TraceEvent): boolean {
    const { kind, incarnation } = event;
    // `incarnation` counts the node's boots, so only a restart gets a row.
    if (kind === "boot") return incarnation > 1;
    if (isArrival(event) || NOTED.has(kind) || kind === "timer") return true;
    return kind === "synced" && hasSchedule(this.header);
  }
}
