/** Follows a run of services, and records each statement, command, request and file operation with the work that sent it. */
import type { TraceEvent, TraceSink } from "../../trace/event.ts";
import { lostFileOf, type LostFile } from "../../trace/lost-files.ts";
import { ELECTED } from "../../trace/service-names.ts";
import type { FaultData } from "../fault.ts";
import { endpointName, type Names } from "../names.ts";
import { FilePaths, journalEntryOf } from "../services/files.ts";
import { describePayload, isSegment } from "../../wire/segments.ts";
import type { Conversation } from "../../wire/conversations.ts";
import { Traffic } from "../services/traffic.ts";
import { writesOf, type Exchange, type Moment, type Operation, type Origin, type Work } from "./exchange.ts";
import { PostgresDecoder } from "../../wire/postgres/decoder.ts";
import { roundsOf } from "./rounds.ts";
import { momentOf, Works } from "./works.ts";

export interface Fault {
  /** Its position in the result's `faults`; -1 for a process that crashed by itself. */
  readonly fault: number;
  readonly name: string;
  readonly nodes: readonly string[];
  readonly data?: FaultData;
  readonly from: Moment;
  until?: Moment;
  /** For a crash: whether the disk lost what was not synced. */
  losesData?: boolean;
  /** The files of a real program that it changed. */
  lostFiles?: LostFile[];
}

export interface LoggedError extends Moment {
  readonly node: number;
  readonly message: string;
  /** As `file:line`. */
  readonly place: string | undefined;
}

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
}

export { serviceOf } from "../services/traffic.ts";

const FILE_VERBS = { write: "change", truncate: "set", create: "insert", rename: "set", remove: "delete" } as const;

const isShown = ({ isSetup }: Operation): boolean => isSetup !== true;

/** Each request that is shown became an exchange when it was sent. */
const exchangesIn = (operations: readonly Operation[]): Exchange[] => operations.filter(isShown) as Exchange[];

export class DataRecorder implements TraceSink {
  readonly takesAnnotations = false;
  readonly #names: Names;
  readonly #works: Works;
  readonly #faults: Fault[] = [];
  readonly #elections: (Moment & { node: number })[] = [];
  readonly #errors: LoggedError[] = [];
  /** The nodes that run real programs. */
  readonly #programs = new Set<number>();
  readonly #traffic: Traffic;
  /** How many HTTP requests of each have reached the server. */
  readonly #served = new WeakMap<object, number>();
  readonly #inFlight = new Map<number, { readonly isRequest: boolean; readonly work: Work | undefined }>();
  readonly #paths = new FilePaths();
  readonly #origins = new WeakMap<object, Origin>();
  readonly #counts = new Map<string, number>();
  readonly #links = new Set<string>();
  /** The last event that ran a process's code, the replies that it brought, and the tasks that it resumed. */
  #input:
    | { readonly event: TraceEvent; replies: readonly Exchange[]; readonly resumed: Map<string, Origin> }
    | undefined;
  #exchanges = 0;
  #recording: Recording | undefined;

  constructor(names: Names) {
    this.#names = names;
    this.#traffic = new Traffic(names);
    this.#works = new Works(names.nodes.length);
  }

  /** `output` is the data of a coming event. */
  onOutput(output: object, origin: Origin): void {
    this.#origins.set(output, origin);
  }

  /** Code that uses callbacks resumes nothing, so its next step shows that its timer has fired. */
  onReach({ task, frames }: Origin): void {
    const { event } = this.#input ?? {};
    const work = event && this.#works.known(task, event.node);
    if (event === undefined || work === undefined) return;
    const { suspended } = work;
    if (suspended !== undefined && event.kind === "timer" && suspended.at.timeNs < event.time && !work.end)
      work.waits.push({ from: suspended.at, until: momentOf(event), frames: suspended.frames });
    work.suspended = { at: momentOf(event), frames };
  }

  /** The event in progress resumes code that has waited at `origin`. Callers follow their callees, and add nothing. */
  onResume(origin: Origin, waitedNs: number): void {
    const { event, resumed } = this.#input ?? {};
    if (event === undefined || resumed === undefined || waitedNs === 0 || resumed.has(origin.task)) return;
    resumed.set(origin.task, origin);
    Object.assign(this.#works.known(origin.task, event.node) ?? {}, { suspended: undefined });
    const isRefusal = event.kind === "deliver" && event.name === "RST";
    if (origin.frames.length === 0 || !(event.kind === "timer" || isRefusal)) return;
    const from = { event: event.id, timeNs: event.time - waitedNs };
    const wait = { from, until: momentOf(event), frames: origin.frames, ...(isRefusal && { refusedBy: event.peer }) };
    this.#works.named(origin.task, event).waits.push(wait);
  }

  /** A pool or an offline queue sends a statement from another's callback, but the reply resumes the code that asked. */
  #attributeReplies(): void {
    if (this.#input === undefined) return;
    const { event, replies, resumed } = this.#input;
    const waiters = [...resumed.values()];
    for (const [at, exchange] of replies.entries()) {
      const { origin, protocol } = exchange;
      const own = resumed.get(origin?.task ?? "");
      // One segment has one origin, but a client may batch the commands of several requests.
      const isBatch = replies.length > 1 && replies.length === waiters.length;
      const waiter = isBatch ? waiters[at] : (own ?? (replies.length === 1 ? waiters[0] : undefined));
      const isDoubtful = isBatch || origin?.isBorrowed === true || (protocol === "sql" && own === undefined);
      if (waiter !== undefined && isDoubtful) this.#works.reassign(exchange, waiter, event);
    }
  }

  event(event: TraceEvent): void {
    const { kind, name } = event;
    if (
      kind === "deliver" ||
      kind === "timer" ||
      kind === "invoke" ||
      kind === "synced" ||
      kind === "boot" ||
      kind === "crash"
    ) {
      this.#attributeReplies();
      this.#input = { event: { ...event }, replies: [], resumed: new Map() };
    }
    this.#traffic.event(event);
    if (kind === "send") this.#onSend(event);
    else if (kind === "deliver") this.#onDeliver(event);
    else if (kind === "timer" && name === "execve" && event.node < this.#names.nodes.length)
      this.#programs.add(event.node);
    else if (kind === "write") this.#onFile(event);
    else if (kind === "emit") this.#onEmit(event);
    else if (kind === "crash") this.#onCrash(event);
    else if (kind === "damage") this.#onDamage(event);
    else if (kind === "fault" || kind === "faultEnd") this.#onFault(event);
    else if (kind === "timer" && name === "wake") this.#works.continues(event.id, this.#works.causeOf(event));
    else if (event.node >= this.#names.nodes.length) this.#onTest(event);
    if (kind === "duplicate" && this.#inFlight.has(event.of))
      this.#inFlight.set(event.message, this.#inFlight.get(event.of)!);
  }

  finish(): Recording {
    return (this.#recording ??= {
      names: this.#names,
      works: this.#works.all.flatMap(roundsOf),
      faults: this.#faults,
      elections: this.#elections,
      errors: this.#errors,
      links: this.#links,
    });
  }

  #next(name: string): string {
    this.#counts.set(name, (this.#counts.get(name) ?? 0) + 1);
    return `${name}#${this.#counts.get(name)}`;
  }

  #onTest(event: TraceEvent): void {
    const { kind, name, operation, node } = event;
    const open = [...this.#works.openOn(node)];
    if (kind === "invoke")
      this.#works.begin(this.#next(endpointName(node, this.#names)), event, { kind: "call", operation });
    if (kind === "ok" || kind === "fail" || kind === "info")
      for (const work of open) if (work.operation === operation) this.#works.end(work, momentOf(event));
    const stage = kind !== "timer" ? undefined : name === "check" ? "check" : name === "ready" ? "setup" : undefined;
    if (stage === undefined) return;
    // The timer of `check` also fires while it has to wait.
    for (const work of open)
      if (work.kind === stage && work.exchanges.length === 0) this.#works.openOn(node).delete(work);
    this.#works.begin(stage, event, { kind: stage });
  }

  #onEmit(event: TraceEvent): void {
    const { name, node, data } = event;
    if (name === ELECTED) this.#elections.push({ ...momentOf(event), node });
    const { message, place } = Object(data);
    if (name === "process.error" && typeof message === "string")
      this.#errors.push({ ...momentOf(event), node, message, place });
    if (name === "test.check" || name === "test.setup")
      for (const work of this.#works.openOn(node))
        if (`test.${work.kind}` === name) this.#works.end(work, momentOf(event));
    if (name !== "postgres.commit") return;
    for (const { server, decoder } of this.#traffic.conversations)
      if (server === node && decoder instanceof PostgresDecoder && decoder.process === Object(data).process)
        decoder.onCommit(momentOf(event));
  }

  #onFault(event: TraceEvent): void {
    const { nodes = [], did = true } = Object(event.data) as { nodes?: string[]; did?: boolean };
    const begun = this.#faults.findLast(({ fault }) => fault === event.fault);
    if (event.kind === "faultEnd" && begun !== undefined) begun.until = momentOf(event);
    if (event.kind === "fault" && did)
      this.#faults.push({
        fault: event.fault,
        name: event.name,
        nodes,
        data: event.data as FaultData,
        from: momentOf(event),
      });
  }

  #onCrash(event: TraceEvent): void {
    const [node, from] = [endpointName(event.node, this.#names), momentOf(event)];
    const hasWork = this.#works.hasWorkOn(event.node);
    this.#works.onCrash(event);
    const fault = this.#faults.findLast((one) => one.fault === event.fault && event.fault >= 0);
    if (fault === undefined && hasWork)
      this.#faults.push({ fault: -1, name: "exit", nodes: [node], from, until: from });
    if (fault === undefined) return;
    fault.losesData = event.name !== "nothing";
    // Each file that a real program loses has an event, unless the whole disk is gone.
    const isProgram = this.#programs.has(event.node) || this.#traffic.servers.has(event.node);
    if (isProgram && event.name !== "disk") fault.lostFiles ??= [];
  }

  #onDamage(event: TraceEvent): void {
    const file = lostFileOf(event);
    const fault = this.#faults.findLast((one) => one.fault === event.fault);
    if (file === undefined || fault === undefined) return;
    if (!(fault.lostFiles ??= []).some(({ path }) => path === file.path)) fault.lostFiles.push(file);
  }

  #onSend(event: TraceEvent): void {
    const { node, peer, name, data: segment } = event;
    if (!isSegment(segment) || name === "ACK") return;
    const { servers, sent } = this.#traffic;
    if (servers.has(node) && servers.has(peer)) this.#links.add(`${node} ${peer}`);
    if (sent === undefined) return;
    const { conversation, isRequest, isRepeated, transmission } = sent;
    // The handshake continues the work that connects.
    const work = isRequest ? this.#works.causeOf(event) : this.#inFlight.get(this.#input?.event.message ?? -1)?.work;
    this.#inFlight.set(event.message, { isRequest, work });
    if (transmission === undefined || isRepeated) return;
    const origin = this.#origins.get(segment);
    for (const one of exchangesIn(transmission.answered)) this.#onReply(one, origin);
    for (const one of transmission.started.filter(isShown))
      if (isRequest)
        this.#add(
          one,
          event,
          this.#works.ownerOf({ event, operation: one, origin, connection: conversation }),
          origin,
          peer,
        );
      else one.applied = momentOf(event);
    for (const one of transmission.started) Object.assign(one, { connection: segment.id });
  }

  #add(operation: Operation, event: TraceEvent, work: Work, origin?: Origin, server = event.node): Exchange {
    const ends = { client: event.node, server, order: (this.#exchanges += 1) };
    const exchange = Object.assign(operation, ends, { sent: momentOf(event), origin, work });
    work.exchanges.push(exchange);
    return exchange;
  }

  #onReply(exchange: Exchange, origin: Origin | undefined): void {
    exchange.replyOrigin = origin;
    if (exchange.handler !== undefined) this.#works.end(exchange.handler, exchange.replied as Moment);
  }

  #onDeliver(event: TraceEvent): void {
    const seen = this.#inFlight.get(event.message);
    if (seen === undefined) return;
    const replies: Exchange[] = [];
    const jobs: Work[] = [];
    for (const transmission of this.#traffic.readable) {
      const { conversation, isRequest, started, answered } = transmission;
      replies.push(...exchangesIn(answered));
      for (const one of started.filter(isShown))
        if (isRequest) this.#onArrival(one as Exchange, conversation, event);
        else jobs.push(this.#onPush(one, conversation, event));
    }
    for (const exchange of replies) {
      exchange.received = momentOf(event);
      const { isPoll, reply, text, client } = exchange;
      if (isPoll !== true || reply?.type !== "value" || !reply.value || client >= this.#names.nodes.length) continue;
      jobs.push(this.#works.deliver({ text: `${text.split(" ")[0]} ${reply.value}`, values: [reply.value] }, event));
      this.#works.move(exchange, jobs.at(-1) as Work);
    }
    if (seen.isRequest) return;
    this.#works.continues(event.id, jobs[0] ?? replies.at(-1)?.work ?? seen.work);
    if (this.#input !== undefined) this.#input.replies = replies;
  }

  #onArrival(exchange: Exchange, conversation: Conversation<number>, event: TraceEvent): void {
    exchange.arrived = momentOf(event);
    // A broker confirms no such message.
    if (exchange.isOneWay === true && writesOf(exchange).some(({ store }) => store === "queue"))
      exchange.applied = exchange.arrived;
    if (exchange.protocol !== "http" && exchange.protocol !== "grpc") return;
    // The later messages of a stream.
    if (exchange.isOneWay === true) return;
    const count = (this.#served.get(conversation) ?? 0) + 1;
    this.#served.set(conversation, count);
    const task = `${conversation.clientPort}#${count}`;
    exchange.handler = this.#works.begin(task, event, { kind: "request", request: exchange });
  }

  #onPush(operation: Operation, { server }: Conversation<number>, event: TraceEvent): Work {
    const at = momentOf(event);
    const work = operation.accesses.length > 0 ? this.#works.deliver(operation, event) : this.#works.named("", event);
    const exchange = this.#add(operation, event, work, undefined, server);
    return Object.assign(exchange, { arrived: at, replied: at, received: at }).work;
  }

  #onFile(event: TraceEvent): void {
    this.#paths.event(event);
    const entry = journalEntryOf(this.#paths.withPath(event));
    if (entry?.path === undefined || !(entry.op in FILE_VERBS || entry.op === "fsync")) return;
    const [path, to] = [entry.path, entry.to].map((one) => one?.replace(/^\/app\//, "")) as [string, string?];
    const verb = FILE_VERBS[entry.op as keyof typeof FILE_VERBS] as (typeof FILE_VERBS)["write"] | undefined;
    const content = entry.op === "write" ? describePayload(entry) : (to ?? "");
    const at = momentOf(event);
    const operation: Operation = {
      protocol: "file",
      text: `${entry.op} ${path} ${content}`.trim(),
      shape: entry.op,
      accesses: [{ store: "file", name: to ?? path, verb: verb ?? "read", where: {} }],
      values: [path, content],
      replied: at,
      ...(verb !== undefined && { applied: at }),
    };
    const origin = this.#origins.get(event.data as object);
    Object.assign(this.#add(operation, event, this.#works.ownerOf({ event, operation, origin }), origin), {
      arrived: at,
      received: at,
    });
  }
}
