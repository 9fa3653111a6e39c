/**
 * Follows a run of services, and records each statement, command, request and file operation with the work that
 * sent it.
 *
 * `Traffic` decodes segments into operations. The recorder makes each an `Exchange`, notes when it was sent,
 * arrived and was answered, and asks `Works` which call, request or job it belongs to. There are two sources for
 * that: the simulated Node.js reports origins (a task and a stack), and a real program reports marks (a system call
 * and its thread). `finish` splits background loops into rounds, and returns the `Recording`.
 *
 * Order of calls: `onOutput`, `onSegment` and `onMark` come while a handler runs, before `event` gets the events that
 * it caused. An input is an event that runs a process's code, such as a delivery or a timer. What its handler left
 * pending is recorded when the next input begins.
 *
 * A `Work` is a call of the test, a request that a service handles, or a background job. A task is the simulated
 * Node.js's name for the asynchronous code of one work. A conversation is the decoded traffic of one connection.
 *
 * Nodes are numbered with the services' instances first, so an index of `names.nodes.length` or more is the test's.
 */
import { increment } from "../../../data/maps.ts";
import type { TraceEvent, TraceSink } from "../../../trace/event.ts";
import { lostFileOf } from "../../../trace/lost-files.ts";
import { ELECTED } from "../../../trace/service-names.ts";
import type { FaultData } from "../../../explain/fault.ts";
import { endpointName, type Names } from "../../../explain/names.ts";
import { FilePaths, journalEntryOf } from "../../../explain/services/files.ts";
import { describePayload, isSegment } from "../../../wire/segments.ts";
import type { Conversation } from "../../../wire/conversations.ts";
import { Traffic } from "../../../explain/services/traffic.ts";
import {
  writesOf,
  momentOf,
  type Exchange,
  type Mark,
  type MarkId,
  type Moment,
  type Operation,
  type Origin,
  type Work,
  type Fault,
} from "../../../explain/data/exchange.ts";
import type { MessageLedger } from "../../../wire/ledger.ts";
import { PostgresDecoder } from "../../../wire/postgres/decoder.ts";
import { Attempts } from "./attempts.ts";
import { Closes, type ConnectionEnd } from "./closes.ts";
import { fileOperation, MarkedFiles } from "./files.ts";
import { roundsOf } from "./rounds.ts";
import { markReceives } from "./receives.ts";
import { dropFilesOfServers } from "./stock-servers.ts";
import { Works, type Output } from "./works.ts";

export interface LoggedError extends Moment {
  readonly node: number;
  readonly message: string;
  /** As `file:line`. */
  readonly place: string | undefined;
}

export type ProcessEnd = Moment & { readonly node: number; readonly fault: Fault };

export interface Recording {
  readonly names: Names;
  readonly works: readonly Work[];
  readonly faults: readonly Fault[];
  /** Each time that an instance of a cluster became its leader. */
  readonly elections: readonly (Moment & { readonly node: number })[];
  /** What went wrong inside programs, such as a logged traceback. */
  readonly errors: readonly LoggedError[];
  /** `A B` for each two servers of which the first sent something to the second. */
  readonly links: ReadonlySet<string>;
  /** By node: each time that it refused or reset a connection. */
  readonly resets?: ReadonlyMap<number, readonly number[]>;
  readonly processEnds?: readonly ProcessEnd[];
  /** By connection: when its client closed it, or learned that it was closed. */
  readonly closes?: ReadonlyMap<number, ConnectionEnd>;
  readonly messages?: MessageLedger;
  /** The id of the last event up to that time. */
  lastEventAt(timeNs: number): number;
}

export { serviceOf } from "../../../explain/services/traffic.ts";

/** The kinds of event that run a process's code. */
const INPUT_KINDS: ReadonlySet<TraceEvent["kind"]> = new Set(["deliver", "timer", "invoke", "synced", "boot", "crash"]);

/** `isSetup` marks an operation that reports leave out, such as a handshake. */
const isShown = ({ isSetup }: Operation): boolean => isSetup !== true;

/** Each request that is shown became an exchange when it was sent. */
const exchangesIn = (operations: readonly Operation[]): Exchange[] => operations.filter(isShown) as Exchange[];

/** The jobs that a poll's reply starts: one for each message of SQS, and one for a whole batch of Kafka. */
function polledBy({ isPoll, reply, text, deliveries = [] }: Exchange): NonNullable<Work["delivery"]>[] {
  if (isPoll !== true) return [];
  if (reply?.type === "value") {
    return reply.value ? [{ text: `${text.split(" ")[0]} ${reply.value}`, values: [reply.value], deliveries }] : [];
  }
  return deliveries.map((delivery) => ({
    text: `${text} ${delivery.body}`,
    values: [delivery.body],
    receipt: delivery.receipt,
    deliveries: [delivery],
  }));
}

export class DataRecorder implements TraceSink {
  readonly takesAnnotations = false;
  readonly #names: Names;
  /** The nodes that run unmodified servers. `finish` drops their file operations. */
  readonly #stockNodes: readonly number[];
  readonly #works: Works;
  readonly #faults: Fault[] = [];
  readonly #elections: (Moment & { node: number })[] = [];
  readonly #errors: LoggedError[] = [];
  /** The nodes that run real programs. */
  readonly #programs = new Set<number>();
  readonly #traffic: Traffic;
  readonly #attempts: Attempts;
  /** By conversation: how many of its HTTP requests have reached the server. */
  readonly #served = new WeakMap<object, number>();
  /** By message: its direction, and the work that it continues. */
  readonly #inFlight = new Map<number, { readonly isRequest: boolean; readonly work: Work | undefined }>();
  readonly #paths = new FilePaths();
  readonly #origins = new WeakMap<object, Origin>();
  /** By client: how many calls it has begun. */
  readonly #counts = new Map<string, number>();
  readonly #links = new Set<string>();
  readonly #resets = new Map<number, number[]>();
  readonly #processEnds: ProcessEnd[] = [];
  readonly #closes = new Closes();
  /** The last event that ran a process's code, the replies that it brought, and the tasks that it resumed. */
  #input:
    | { readonly event: TraceEvent; replies: readonly Exchange[]; readonly resumed: Map<string, Origin> }
    | undefined;
  /** The marks of the handler in progress that are not recorded yet, and the sends behind each segment. */
  readonly #marks: Mark[] = [];
  readonly #sends = new WeakMap<object, readonly Mark[]>();
  readonly #files = new MarkedFiles();
  /** By node and connection: the requests that no thread has read yet, and the thread that sent the last request. */
  readonly #unread = new Map<string, Work[]>();
  readonly #senders = new Map<string, MarkId>();
  /** By conversation: the work that serves its latest request. */
  readonly #handlers = new WeakMap<object, Work>();
  /** The last event of each instant. */
  readonly #instants: Moment[] = [];
  #lastEvent = 0;
  /** How many exchanges there are so far. It gives each its `order`. */
  #exchanges = 0;
  #recording: Recording | undefined;

  constructor(names: Names, stockInstances: readonly string[] = []) {
    this.#stockNodes = stockInstances.map((name) => names.nodes.indexOf(name));
    this.#names = names;
    this.#traffic = new Traffic(names);
    this.#attempts = new Attempts(names);
    this.#works = new Works(names.nodes.length);
  }

  /** `output` is the data of a coming event. */
  onOutput(output: object, origin: Origin): void {
    this.#origins.set(output, origin);
  }

  onMark(mark: Mark): void {
    if (mark.kind !== "send") this.#marks.push(mark);
  }

  /** `segment` is the data of a coming event. */
  onSegment(segment: object, marks: readonly Mark[]): void {
    this.#sends.set(segment, marks);
  }

  /**
   * Code has started something asynchronous. If it uses callbacks, only this shows that its previous timer has
   * fired.
   */
  onReach({ task, frames }: Origin): void {
    const { event } = this.#input ?? {};
    const work = event && this.#works.known(task, event.node);
    if (event === undefined || work === undefined) return;

    const { suspended } = work;
    const hasSlept = suspended !== undefined && event.kind === "timer" && suspended.at.timeNs < event.time;
    if (hasSlept && !work.end) {
      work.waits.push({ from: suspended.at, until: momentOf(event), frames: suspended.frames });
    }
    work.suspended = { at: momentOf(event), frames };
  }

  /**
   * The event in progress resumes code that has waited at `origin`. Only a task's first resume in an event counts: the
   * later ones are just the callers of that function.
   */
  onResume(origin: Origin, waitedNs: number): void {
    const { event, resumed } = this.#input ?? {};
    const work = event && this.#works.known(origin.task, event.node);
    // A wait that took no time is no step, but it is over.
    if (work !== undefined && work.suspended?.frames[0] === origin.frames[0]) work.suspended = undefined;
    if (event === undefined || resumed === undefined) return;
    if (waitedNs === 0 || resumed.has(origin.task)) return;

    resumed.set(origin.task, origin);
    if (work !== undefined) work.suspended = undefined;

    const isRefusal = event.kind === "deliver" && event.name === "RST";
    if (origin.frames.length === 0 || !(event.kind === "timer" || isRefusal)) return;
    const from = { event: event.id, timeNs: event.time - waitedNs };
    const wait = { from, until: momentOf(event), frames: origin.frames, ...(isRefusal && { refusedBy: event.peer }) };
    this.#works.named(origin.task, event).waits.push(wait);
  }

  /**
   * Corrects the owners of the exchanges whose replies the last event brought. A pool or an offline queue sends a
   * statement from another task's callback, but the reply resumes the task that asked for it.
   */
  #attributeReplies(): void {
    if (this.#input === undefined) return;
    const { event, replies, resumed } = this.#input;
    const waiters = [...resumed.values()];
    for (const [index, exchange] of replies.entries()) {
      const { origin, protocol } = exchange;
      const senderTask = resumed.get(origin?.task ?? "");
      // One segment has one origin, but a client may batch the commands of several requests.
      const isBatch = replies.length > 1 && replies.length === waiters.length;

      // With as many resumed tasks as replies, they are paired in order. A single reply goes to the task that sent the
      // request, or else to the first that resumed.
      let waiter = senderTask;
      if (isBatch) waiter = waiters[index];
      else if (replies.length === 1) waiter ??= waiters[0];

      const mayBePooled = protocol === "sql" && senderTask === undefined;
      const isDoubtful = isBatch || origin?.isBorrowed === true || mayBePooled;
      if (waiter !== undefined && isDoubtful) this.#works.reassign(exchange, waiter, event);
    }
  }

  event(event: TraceEvent): void {
    const { kind, name } = event;
    if (INPUT_KINDS.has(kind)) {
      // The previous input's handler is over.
      this.#takeMarks();
      this.#attributeReplies();
      this.#input = { event: { ...event }, replies: [], resumed: new Map() };
    }

    this.#traffic.event(event);
    this.#closes.event(event);
    if (kind === "send") this.#onSend(event);
    else if (kind === "deliver") this.#onDeliver(event);
    else if (kind === "timer" && name === "execve" && event.node < this.#names.nodes.length) {
      // Only a real program has this timer.
      this.#programs.add(event.node);
    } else if (kind === "write") this.#onFile(event);
    else if (kind === "emit") this.#onEmit(event);
    else if (kind === "crash") this.#onCrash(event);
    else if (kind === "damage") this.#onDamage(event);
    else if (kind === "fault" || kind === "faultEnd") this.#onFault(event);
    else if (kind === "timer" && name === "wake") this.#works.continues(event.id, this.#works.causeOf(event));
    else if (event.node >= this.#names.nodes.length) this.#onTest(event);

    if (kind === "duplicate" && this.#inFlight.has(event.of)) {
      this.#inFlight.set(event.message, this.#inFlight.get(event.of)!);
    }
    this.#lastEvent = event.id;
    if (this.#instants.at(-1)?.timeNs === event.time) this.#instants.pop();
    this.#instants.push(momentOf(event));
  }

  finish(): Recording {
    if (this.#recording !== undefined) return this.#recording;
    this.#takeMarks();

    this.#works.threads.assign();
    dropFilesOfServers(this.#works.list, this.#stockNodes);
    const works = this.#works.list.flatMap(roundsOf);
    markReceives(works);
    this.#recording = {
      names: this.#names,
      works,
      messages: this.#traffic.conversations.messages,
      faults: this.#faults,
      elections: this.#elections,
      errors: this.#errors,
      links: this.#links,
      resets: this.#resets,
      processEnds: this.#processEnds,
      closes: this.#closes.byConnection,
      lastEventAt: (ns) => this.#instants.findLast(({ timeNs }) => timeNs <= ns)?.event ?? 0,
    };
    return this.#recording;
  }

  /** The task of a client's next call, such as `c1#3`. */
  #nextTask(name: string): string {
    increment(this.#counts, name);
    return `${name}#${this.#counts.get(name)}`;
  }

  /** Begins and ends the work of the test: its calls, `setup` and `check`. */
  #onTest(event: TraceEvent): void {
    const { kind, name, operation, node } = event;
    const openWorks = [...this.#works.openOn(node)];
    if (kind === "invoke") {
      this.#works.begin(this.#nextTask(endpointName(node, this.#names)), event, { kind: "call", operation });
    }
    if (kind === "ok" || kind === "fail" || kind === "info") {
      for (const work of openWorks) if (work.operation === operation) this.#works.end(work, momentOf(event));
    }

    if (kind !== "timer" || (name !== "check" && name !== "ready")) return;
    const stage = name === "check" ? "check" : "setup";
    // The timer of `check` also fires while it has to wait.
    for (const work of openWorks) {
      if (work.kind === stage && work.exchanges.length === 0) this.#works.openOn(node).delete(work);
    }
    this.#works.begin(stage, event, { kind: stage });
  }

  #onEmit(event: TraceEvent): void {
    const { name, node, data } = event;
    if (name === ELECTED) this.#elections.push({ ...momentOf(event), node });

    const { message, place } = Object(data);
    if (name === "process.error" && typeof message === "string") {
      this.#errors.push({ ...momentOf(event), node, message, place });
    }

    if (name === "test.check" || name === "test.setup") {
      for (const work of this.#works.openOn(node)) {
        if (`test.${work.kind}` === name) this.#works.end(work, momentOf(event));
      }
    }

    if (name !== "postgres.commit") return;
    for (const { server, decoder } of this.#traffic.conversations) {
      if (server === node && decoder instanceof PostgresDecoder && decoder.process === Object(data).process) {
        decoder.onCommit(momentOf(event));
      }
    }
  }

  #onFault(event: TraceEvent): void {
    // `did` is false for a fault that had no effect.
    const { nodes = [], did = true } = Object(event.data) as { nodes?: string[]; did?: boolean };
    const begun = this.#faults.findLast(({ fault }) => fault === event.fault);
    if (event.kind === "faultEnd" && begun !== undefined) begun.until = momentOf(event);

    if (event.kind === "fault" && did) {
      this.#faults.push({
        fault: event.fault,
        name: event.name,
        nodes,
        data: event.data as FaultData,
        from: momentOf(event),
      });
    }
  }

  #onCrash(event: TraceEvent): void {
    const node = endpointName(event.node, this.#names);
    const from = momentOf(event);
    const hasWork = this.#works.hasWorkOn(event.node);
    this.#works.onCrash(event);

    const fault = this.#faults.findLast((known) => known.fault === event.fault && event.fault >= 0);
    // A process that ended by itself is recorded as an `exit` fault, if it had work in progress.
    const exit = { fault: -1, name: "exit", nodes: [node], from, until: from };
    this.#processEnds.push({ ...from, node: event.node, fault: fault ?? exit });
    if (fault === undefined && hasWork) this.#faults.push(exit);
    if (fault === undefined) return;

    // A crash event is named after what the node loses.
    fault.losesData = event.name !== "nothing";
    // For a real program, each lost file gets its own event, so an empty list means that none was lost. The loss of the
    // whole disk has no such events, and leaves the list undefined.
    const isProgram = this.#programs.has(event.node) || this.#traffic.servers.has(event.node);
    if (isProgram && event.name !== "disk") fault.lostFiles ??= [];
  }

  #onDamage(event: TraceEvent): void {
    const file = lostFileOf(event);
    const fault = this.#faults.findLast((known) => known.fault === event.fault);
    if (file === undefined || fault === undefined) return;
    fault.lostFiles ??= [];
    if (!fault.lostFiles.some(({ path }) => path === file.path)) fault.lostFiles.push(file);
  }

  /** Records the requests and replies that a segment completes. */
  #onSend(event: TraceEvent): void {
    const { node, peer, name, data: segment } = event;
    if (!isSegment(segment) || name === "ACK") return;
    if (name === "SYN-ACK") this.#attempts.onAccepted(event, segment.port);
    if (name === "RST" && !this.#resets.has(node)) this.#resets.set(node, []);
    if (name === "RST") this.#resets.get(node)?.push(event.time);

    const { servers, sent } = this.#traffic;
    if (servers.has(node) && servers.has(peer)) this.#links.add(`${node} ${peer}`);
    if (sent === undefined) return;
    const { conversation, isRequest, isRepeated, transmission } = sent;

    // The handshake continues the work that connects.
    const work = isRequest ? this.#works.causeOf(event) : this.#inFlight.get(this.#input?.event.message ?? -1)?.work;
    this.#inFlight.set(event.message, { isRequest, work });

    const isClosedByServer = !isRequest && (name === "FIN" || name === "RST");
    const handler = isClosedByServer ? this.#handlers.get(conversation) : undefined;
    const isUnanswered = handler && handler.end === undefined && handler.interruption === undefined;
    if (isUnanswered) handler.abandoned ??= momentOf(event);
    if (transmission === undefined || isRepeated) return;

    const origin = this.#origins.get(segment);
    const marks = this.#sends.get(segment) ?? [];
    if (marks[0] !== undefined) this.#takeMarks(marks[0].index);
    for (const exchange of exchangesIn(transmission.answered)) this.#onReply(exchange, origin, marks[0]);

    const started = transmission.started.filter(isShown);
    for (const [index, operation] of started.entries()) {
      // Unless each operation has its own mark, they share the first.
      const mark = marks[marks.length === started.length ? index : 0];
      if (isRequest) this.#send({ event, operation, origin, mark, connection: conversation }, peer);
      else operation.applied = momentOf(event);
      Object.assign(operation, { connection: segment.id });
      if (isRequest && mark !== undefined) this.#senders.set(`${node} ${segment.id}`, mark);
    }
  }

  /** Records an output as a step of the work that it belongs to. */
  #send(output: Output, server: number): Exchange {
    const { event, operation, mark } = output;
    const work = this.#works.ownerOf(output);
    const isOwnedByThread = mark !== undefined && this.#works.threads.workOf(event.node, mark) === work;
    const origin = isOwnedByThread ? { task: "", frames: [], atNs: mark.atNs } : output.origin;
    return Object.assign(this.#add(operation, event, work, server), {
      origin,
      mark,
      isGuessed: this.#works.guessed.has(operation),
    });
  }

  /** Turns the operation into an exchange in place, so that its decoder can still fill in the reply. */
  #add(operation: Operation, event: TraceEvent, work: Work, server: number): Exchange {
    this.#exchanges += 1;
    const ends = { client: event.node, server, order: this.#exchanges };
    const exchange = Object.assign(operation, ends, { sent: momentOf(event), work });
    work.exchanges.push(exchange);
    return exchange;
  }

  #onReply(exchange: Exchange, replyOrigin: Origin | undefined, replyMark: MarkId | undefined): void {
    const { handler, replied } = Object.assign(exchange, { replyOrigin, replyMark });
    if (handler === undefined) return;
    if (exchange.acks !== undefined) this.#works.settle(exchange);
    if (replyMark !== undefined) this.#works.threads.onResponse(replyMark, handler);
    this.#works.end(handler, replied as Moment);
  }

  /** Records the arrival of requests and replies, and starts a job for each message that they bring. */
  #onDeliver(event: TraceEvent): void {
    this.#attempts.onDeliver(event);
    const flight = this.#inFlight.get(event.message);
    if (flight === undefined) return;
    const replies: Exchange[] = [];
    const jobs: Work[] = [];
    for (const transmission of this.#traffic.readable) {
      const { conversation, isRequest, started, answered } = transmission;
      replies.push(...exchangesIn(answered));
      for (const operation of started.filter(isShown)) {
        if (isRequest) this.#onArrival(operation as Exchange, conversation, event);
        else jobs.push(this.#onPush(operation, conversation, event));
      }
    }

    for (const exchange of replies) {
      exchange.received = momentOf(event);
      if (exchange.client >= this.#names.nodes.length) continue;
      const started = polledBy(exchange).map((delivery) => this.#works.deliver(delivery, event));
      if (started[0] !== undefined) this.#works.move(exchange, started[0]);
      jobs.push(...started);
    }

    if (flight.isRequest) return;
    this.#works.continues(event.id, jobs[0] ?? replies.at(-1)?.work ?? flight.work);
    if (this.#input !== undefined) this.#input.replies = replies;
  }

  /** A request has reached its server. One of HTTP or gRPC begins a work there. */
  #onArrival(exchange: Exchange, conversation: Conversation<number>, event: TraceEvent): void {
    exchange.arrived = momentOf(event);
    // The broker does not confirm a one-way publish, so it counts as applied when it arrives.
    if (exchange.isOneWay === true && writesOf(exchange).some(({ store }) => store === "queue")) {
      exchange.applied = exchange.arrived;
    }
    if (exchange.protocol !== "http" && exchange.protocol !== "grpc") return;
    // The later messages of a stream begin no work.
    if (exchange.isOneWay === true) return;

    const count = (this.#served.get(conversation) ?? 0) + 1;
    this.#served.set(conversation, count);
    // The task's name is the one that the simulated Node.js reports in `Origin.task`.
    const task = `${conversation.clientPort}#${count}`;
    exchange.handler = this.#works.begin(task, event, { kind: "request", request: exchange });
    this.#handlers.set(conversation, exchange.handler);

    if (!this.#programs.has(event.node)) return;
    const key = `${event.node} ${exchange.connection}`;
    this.#unread.set(key, [...(this.#unread.get(key) ?? []).slice(-1), exchange.handler]);
  }

  /** The server has sent something unasked, such as a broker's message. Returns the work that gets it. */
  #onPush(operation: Operation, { server }: Conversation<number>, event: TraceEvent): Work {
    const moment = momentOf(event);
    const work = operation.accesses.length > 0 ? this.#works.deliver(operation, event) : this.#works.named("", event);
    const exchange = this.#add(operation, event, work, server);
    return Object.assign(exchange, { arrived: moment, replied: moment, received: moment }).work;
  }

  #onFile(event: TraceEvent): void {
    this.#paths.event(event);
    const entry = journalEntryOf(this.#paths.withPath(event));
    if (entry?.path === undefined) return;
    const content = entry.op === "write" ? describePayload(entry) : "";
    const operation = fileOperation({ ...entry, path: entry.path }, content, momentOf(event));
    if (operation) {
      this.#useFile({ event, operation, origin: this.#origins.get(event.data as object), mark: undefined });
    }
  }

  #useFile(output: Output): void {
    const exchange = this.#send(output, output.event.node);
    exchange.received = exchange.sent;
    exchange.arrived = exchange.sent;
    // Each machine has its own files.
    for (const { where } of exchange.accesses) Object.assign(where, { node: String(exchange.client) });

    // A real program reads and writes a file in pieces. Only the first piece of an instant is kept as a step.
    const { exchanges } = exchange.work;
    const previous = exchanges.at(-2);
    if (output.mark === undefined || previous === undefined || previous.values[0] !== exchange.values[0]) return;

    // A `create` that is followed by a write to the same file is dropped, because the write implies it.
    if (previous.shape === "create" && exchange.shape === "write") exchanges.splice(-2, 1);
    const isPiece = previous.shape === exchange.shape && previous.sent.timeNs === exchange.sent.timeNs;
    if (isPiece) exchanges.pop();
  }

  /**
   * Records the pending marks before `beforeIndex`. Marks are reported before the events of their handler, so each is
   * kept until the sends that preceded it have been recorded.
   */
  #takeMarks(beforeIndex = Infinity): void {
    const count = this.#marks.findIndex(({ index }) => index >= beforeIndex);
    for (const mark of this.#marks.splice(0, count < 0 ? Infinity : count)) {
      const node = this.#names.nodes.indexOf(mark.node);
      if (node < 0 || this.#input === undefined || this.#traffic.servers.has(node)) continue;

      if (mark.kind === "receive") this.#onReceive(node, mark);
      const event = { ...this.#input.event, id: this.#lastEvent, node, cause: this.#input.event.id };
      if (mark.kind === "connect") this.#attempts.onMark(mark, this.#works.threads.workOf(node, mark), momentOf(event));
      if (mark.kind === "sleep" || mark.kind === "descheduled") this.#onWait(node, mark, momentOf(event));
      const operation = this.#files.operationOf(mark, momentOf(event));
      if (operation !== undefined) this.#useFile({ event, operation, origin: undefined, mark });
    }
  }

  #onWait(node: number, mark: Mark, until: Moment): void {
    const work = this.#works.threads.workOf(node, mark);
    if (work === undefined || (work.end ?? work.abandoned) !== undefined) return;
    // For such a mark, `bytes` is the length of the wait in microseconds.
    const from = { ...until, timeNs: Math.max(work.start.timeNs, until.timeNs - 1_000 * mark.bytes) };
    work.waits.push({ from, until, frames: [], mark, isDescheduled: mark.kind === "descheduled" });
  }

  /** A thread reads from a connection: either the requests that arrived on it, or the reply to one that was sent. */
  #onReceive(node: number, mark: Mark): void {
    const key = `${node} ${mark.connection}`;
    for (const work of this.#unread.get(key) ?? []) this.#works.threads.onRequest(mark, work);
    this.#unread.delete(key);
    const sender = this.#senders.get(key);
    if (sender !== undefined) this.#works.threads.onReply(node, sender, mark);
  }
}
