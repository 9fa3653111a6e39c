/**
 * The events that a failure is about, and what connects them: the operations of its counterexample, the messages that
 * led to it, the elections and crashes of the nodes involved, and the faults behind those.
 *
 * Events are referred to by their ids in the trace. `Reading` is the opened trace, `Broken` is the failed check, and
 * `Told` is an event with its text. Endpoints are numbered with the nodes first, and then the clients.
 */
import type { TraceEvent, TraceSink } from "../trace/event.ts";
import { pathFromFault, pathTo } from "./causes/causes.ts";
import type { Reading as FullReading } from "./reading.ts";
import type { Moment } from "./list/moment.ts";
import { RunSteps } from "./list/run-steps.ts";
import { describeStep, type Broken, type Told } from "./way.ts";

type Reading = Omit<FullReading, "moments">;

export interface Subject {
  /** The event at which the failure showed; undefined if it was found at the end of the run. */
  readonly end: number | undefined;
  /** The operations that it is about, by number. */
  readonly operations: readonly number[];
  /** The nodes that a violated invariant names, by number. */
  readonly nodes: readonly number[];
}

/** How many messages before the failure are shown, and how far back the timer of an election is looked for. */
const LAST_MESSAGES = 3;
const MOST_CAUSES = 24;
/** The maximum number of an operation's attempts that are shown. The first and the last matter most. */
const MOST_ATTEMPTS = 3;

/** The steps in order of time. The last one's text ends with its `consequence`. */
export function describePath(
  { kind, name }: Broken,
  subject: Subject,
  run: Reading,
): (Told & { readonly consequence?: string })[] {
  return causalPath(subject, run).map((id) => {
    const step = describeStep(eventAt(id, run), run);
    // A schedule's `finish` runs until nothing is left to do. Its last step did not cause the stuck state.
    if (id === subject.end && name === "not stuck") {
      return { ...step, text: `${step.text}; the cluster is still stuck` };
    }

    const consequence = `, which violates ${name}`;
    return id === subject.end && kind === "violation" ? { ...step, text: step.text + consequence, consequence } : step;
  });
}

/** The ids of the events to show, in order. */
function causalPath(subject: Subject, run: Reading): number[] {
  const last = subject.end ?? run.events.count - 1;
  const survey = new Survey(subject.operations, last, run);
  const evidence = [
    ...(subject.end === undefined ? [] : [subject.end, ...lastMessages(subject.end, run)]),
    ...subject.operations.flatMap((operation) => survey.stepsOf(operation)),
  ];

  // For each node that is involved, add what happened to it before its last step.
  const lastEventByNode = new Map(subject.nodes.map((node) => [node, last]));
  for (const id of evidence) {
    const { node } = eventAt(id, run);
    if (node >= 0) lastEventByNode.set(node, Math.max(id, lastEventByNode.get(node) ?? -1));
  }
  const context = [...lastEventByNode].flatMap(([node, upTo]) => [
    ...election(node, upTo, survey, run),
    ...survey.lastOutage(node, upTo),
    ...survey.missedBy(node, upTo),
  ]);

  const steps = [...evidence, ...context];
  const faults = steps.flatMap((id) => survey.faults.get(eventAt(id, run).fault) ?? []);
  // Without a fault that touched these events themselves, show the nearest one that can have influenced the failure.
  const nearestFaultPath =
    faults.length > 0 || subject.end === undefined ? [] : pathFromFault(run.causes.around([last]), last);
  return [...new Set([...steps, ...faults, ...nearestFaultPath])].sort((a, b) => a - b);
}

const eventAt = (id: number, { events }: Reading): TraceEvent => events.at(id) as TraceEvent;

/** The last few messages and timers that led to an event, without redirects. */
function lastMessages(end: number, run: Reading): number[] {
  // Sends count if they come from a node or a client program. `incarnation` counts boots, and only a program boots.
  const isShown = ({ kind, node, incarnation }: TraceEvent): boolean =>
    kind === "timer" || (kind === "send" && (node < run.header.nodes.length || incarnation > 0));
  return pathTo(run.events, end, MOST_CAUSES)
    .filter((event) => isShown(event) && !isRedirect(event))
    .slice(0, LAST_MESSAGES)
    .map(({ id }) => id);
}

const isRedirect = ({ kind, data }: TraceEvent): boolean =>
  kind === "send" && (data as { readonly type?: unknown } | null)?.type === "redirect";

/**
 * How a node last became leader, if leadership has changed at all: the previous leader's crash or pause, a dropped
 * message from it, this node's timeout, and its win. Each `part` (a protocol embedded in another) has its own leaders.
 */
function election(node: number, upTo: number, survey: Survey, run: Reading): number[] {
  const { leaders } = survey;
  const position = leaders.findLastIndex(({ event }) => event <= upTo && eventAt(event, run).node === node);
  const won = leaders[position];
  if (won === undefined || leaders.filter(({ part }) => part === won.part).length < 2) return [];

  const previous = leaders.slice(0, position).findLast(({ part }) => part === won.part);
  const timer = pathTo(run.events, won.event, MOST_CAUSES).at(-1) as TraceEvent;
  if (previous === undefined || timer.kind !== "timer") return [won.event];

  const deposed = eventAt(previous.event, run).node;
  const outage = survey.lastOutage(deposed, timer.id).filter((id) => id > previous.event);
  const droppedFromDeposed = survey.drops.filter((drop) => drop.node === timer.node && drop.peer === deposed);
  // A drop between the setting of the election timer (its `cause`) and its firing.
  const lost = droppedFromDeposed.find(({ id }) => id > timer.cause && id < timer.id);
  return [...outage.slice(0, 1), ...(lost === undefined ? [] : [lost.id]), timer.id, won.event];
}

interface EventRef {
  readonly id: number;
  readonly node: number;
  readonly peer: number;
}

interface OperationEvents {
  readonly client: number;
  readonly invoked: number;
  /** Deliveries of the client's request that were not redirected. */
  readonly received: number[];
  completed?: number;
}

/** Collects faults, drops, crashes and the events of the wanted operations, in one pass up to the failure. */
class Survey implements TraceSink {
  readonly leaders: readonly Moment[];
  /** By fault: the event of its start. */
  readonly faults = new Map<number, number>();
  /** Messages that faults dropped. */
  readonly drops: EventRef[] = [];
  readonly #run: Reading;
  readonly #wanted: ReadonlySet<number>;
  readonly #operations = new Map<number, OperationEvents>();
  /** By event: the wanted operation whose messages led to it. */
  readonly #operationByEvent = new Map<number, number>();
  readonly #redirects = new Set<number>();
  /** Messages that were sent for a wanted operation and dropped. */
  readonly #missed: (EventRef & { readonly operation: number })[] = [];
  /** The starts (crash, pause) and ends (boot, resume) of the nodes' downtimes. */
  readonly #outages: (EventRef & { readonly isStart: boolean })[] = [];

  constructor(operations: readonly number[], last: number, run: Reading) {
    this.#run = run;
    this.#wanted = new Set(operations);
    const list = new RunSteps(run.header, { timeline: run.timeline }, { hasDetails: false, keepsLeaders: true });
    const { trace } = run.events;
    const sink: TraceSink = {
      event: (event) => {
        if (event.id > last) return;
        this.event(event);
        list.event(event);
      },
      annotation: (annotation) => {
        if (annotation.event <= last) list.annotation(annotation);
      },
    };
    trace.forEach(sink, 0, trace.blockOf(last) + 1);
    this.leaders = list.leaderChanges;
  }

  event(event: TraceEvent): void {
    const { id, kind, node, peer, fault } = event;
    if (kind === "fault") this.faults.set(fault, id);
    else if (kind === "drop" && fault >= 0) this.drops.push({ id, node, peer });
    else if (kind === "crash" || kind === "pause") this.#outages.push({ id, node, peer, isStart: true });
    else if (kind === "boot" || kind === "resume") this.#outages.push({ id, node, peer, isStart: false });

    const operation = this.#wanted.has(event.operation) ? event.operation : this.#operationByEvent.get(event.cause);
    if (operation === undefined || kind === "timer") return;
    this.#operationByEvent.set(id, operation);
    this.#follow(event, operation);
  }

  /** Records an event that belongs to a wanted operation, or that its messages led to. */
  #follow(event: TraceEvent, operation: number): void {
    const { id, kind, node, peer } = event;
    if (kind === "invoke") this.#operations.set(operation, { client: node, invoked: id, received: [] });
    const events = this.#operations.get(operation);
    if (events === undefined) return;

    if (isRedirect(event)) this.#redirects.add(id);
    // Among the messages that a client missed, only the response matters, because its loss explains a retry.
    const isAnswer = event.operation === operation && !this.#redirects.has(event.cause);
    if (kind === "drop" && (node < this.#run.header.nodes.length || isAnswer)) {
      this.#missed.push({ id, node, peer, operation });
    }

    if (event.operation !== operation) return;
    // A delivery's `peer` is its sender.
    if (kind === "deliver" && peer === events.client) events.received.push(id);
    else if (kind === "ok" || kind === "fail" || kind === "info") events.completed = id;
    else if (isRedirect(event) && events.received.includes(event.cause)) {
      events.received.splice(events.received.indexOf(event.cause), 1);
    }
  }

  /** An operation's invocation, reply and completion, and where it was received, unless the reply shows that already. */
  stepsOf(operation: number): number[] {
    const events = this.#operations.get(operation);
    if (events === undefined) return [];
    const { invoked, received, completed, client } = events;

    const reply =
      completed === undefined
        ? undefined
        : pathTo(this.#run.events, completed, MOST_CAUSES).find(({ kind, peer }) => kind === "send" && peer === client);
    const attempts =
      received.length > MOST_ATTEMPTS ? [...received.slice(0, 1), ...received.slice(1 - MOST_ATTEMPTS)] : received;

    const steps = [invoked];
    if (reply === undefined || attempts.length !== 1) steps.push(...attempts);
    if (reply !== undefined) steps.push(reply.id);
    if (completed !== undefined) steps.push(completed);
    return steps;
  }

  /** The node's last crash or pause up to an event, and its end. */
  lastOutage(node: number, upTo: number): number[] {
    const ofNode = this.#outages.filter((outage) => outage.node === node && outage.id <= upTo);
    const start = ofNode.findLastIndex(({ isStart }) => isStart);
    return start < 0 ? [] : ofNode.slice(start, start + 2).map(({ id }) => id);
  }

  /** For each wanted operation, its first message that did not reach this node. */
  missedBy(node: number, upTo: number): number[] {
    const missed = this.#missed.filter((drop) => drop.node === node && drop.id <= upTo);
    return [...this.#wanted].flatMap((operation) => missed.find((drop) => drop.operation === operation)?.id ?? []);
  }
}
