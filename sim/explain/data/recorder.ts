/** Follows a run of services, and records each statement, command, request and file operation with the work that sent it. */
import type { TraceEvent, TraceSink } from "../../trace/event.ts";
import { lostFileOf, type LostFile } from "../../trace/lost-files.ts";
import { ELECTED } from "../../trace/service-names.ts";
import type { FaultData } from "../fault.ts";
import { endpointName, type Names } from "../names.ts";
import { FilePaths, journalEntryOf } from "../wire/files.ts";
import { describePayload, isSegment, type Segment } from "../../wire/segments.ts";
import { Connection } from "./connection.ts";
import type { Exchange, Moment, Operation, Origin, Work } from "./exchange.ts";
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

export interface Recording {
  readonly names: Names;
  readonly works: readonly Work[];
  readonly faults: readonly Fault[];
  /** Each time that an instance of a cluster became its leader. */
  readonly elections: readonly (Moment & { readonly node: number })[];
  /** Each completed sync of a disk. */
  readonly syncs: readonly { readonly node: number; readonly event: number }[];
  /** `A B` for each two servers of which the first sent something to the second. */
  readonly links: ReadonlySet<string>;
}

/** `api` for `api-2`. */
export const serviceOf = (node: number, names: Names): string => endpointName(node, names).replace(/-\d+$/, "");

const FILE_VERBS = { write: "change", truncate: "set", create: "insert", rename: "set", remove: "delete" } as const;

export class DataRecorder implements TraceSink {
  readonly takesAnnotations = false;
  readonly #names: Names;
  readonly #works: Works;
  readonly #faults: Fault[] = [];
  readonly #elections: (Moment & { node: number })[] = [];
  readonly #syncs: { node: number; event: number }[] = [];
  readonly #connections = new Map<string, Connection>();
  readonly #inFlight = new Map<number, { connection: Connection; segment: Segment; work: Work | undefined }>();
  readonly #paths = new FilePaths();
  readonly #origins = new WeakMap<object, Origin>();
  readonly #counts = new Map<string, number>();
  /** What servers send each other is replication and monitoring. */
  readonly #servers = new Set<number>();
  readonly #links = new Set<string>();
  /** The last event that ran a process's code, the replies that it brought, and the tasks that it resumed. */
  #input:
    | { readonly event: TraceEvent; replies: readonly Exchange[]; readonly resumed: Map<string, Origin> }
    | undefined;
  #exchanges = 0;
  #recording: Recording | undefined;

  constructor(names: Names) {
    this.#names = names;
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
    if (kind === "send") this.#onSend(event);
    else if (kind === "deliver") this.#onDeliver(event);
    else if (kind === "synced") this.#syncs.push({ node: event.node, event: event.id });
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
      syncs: this.#syncs,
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
    if (name === "server.started") this.#servers.add(node);
    if (name === "test.check" || name === "test.setup")
      for (const work of this.#works.openOn(node))
        if (`test.${work.kind}` === name) this.#works.end(work, momentOf(event));
    if (name !== "postgres.commit") return;
    for (const { server, decoder } of this.#connections.values())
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
    const hasWork = this.#works.openOn(event.node).size > 0;
    this.#works.onCrash(event);
    const fault = this.#faults.findLast((one) => one.fault === event.fault && event.fault >= 0);
    if (fault !== undefined) fault.losesData = event.name !== "nothing";
    else if (hasWork) this.#faults.push({ fault: -1, name: "exit", nodes: [node], from, until: from });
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
    if (this.#servers.has(node) && this.#servers.has(peer)) return void this.#links.add(`${node} ${peer}`);
    const { id, port, fromPort, seq = 0, text, base64 } = segment;
    const key = `${id}:${Math.min(port, fromPort)}:${Math.max(port, fromPort)}`;
    if (name === "SYN" && !this.#connections.has(key))
      this.#connections.set(key, new Connection(node, peer, serviceOf(peer, this.#names), segment));
    const connection = this.#connections.get(key);
    if (connection === undefined) return;
    const isRequest = node === connection.client;
    const [out, back] = isRequest
      ? [connection.requests, connection.replies]
      : [connection.replies, connection.requests];
    back.incarnation ??= event.incarnation;
    if (isRequest && (name === "FIN" || name === "RST")) back.isAbandoned = true;
    // The handshake continues the work that connects.
    const work = isRequest ? this.#works.causeOf(event) : this.#inFlight.get(this.#input?.event.message ?? -1)?.work;
    this.#inFlight.set(event.message, { connection, segment, work });
    if (!out.isNew(seq)) return;
    const bytes = text ?? atob(base64 ?? "");
    const origin = this.#origins.get(segment);
    const replied = (): Exchange[] =>
      connection.decodeReply(bytes, momentOf(event)).map((one) => this.#onReply(one, origin));
    const sent = (): Exchange[] =>
      connection.decodeRequest(bytes).map((one) => this.#add(one, event, origin, connection));
    out.onSent(seq, bytes === "" ? [] : isRequest ? sent() : replied());
  }

  #add(operation: Operation, event: TraceEvent, origin: Origin | undefined, connection?: Connection): Exchange {
    const work = this.#works.ownerOf(event, origin, connection);
    const ends = { client: event.node, server: connection?.server ?? event.node, order: (this.#exchanges += 1) };
    const exchange = Object.assign(operation, ends, { sent: momentOf(event), origin, work });
    work.exchanges.push(exchange);
    return exchange;
  }

  #onReply(exchange: Exchange, origin: Origin | undefined): Exchange {
    exchange.replyOrigin = origin;
    if (exchange.handler !== undefined) this.#works.end(exchange.handler, exchange.replied as Moment);
    return exchange;
  }

  #onDeliver(event: TraceEvent): void {
    const { connection, segment, work } = this.#inFlight.get(event.message) ?? {};
    if (connection === undefined) return;
    const isRequest = event.node === connection.server;
    const stream = isRequest ? connection.requests : connection.replies;
    if ((stream.incarnation ?? event.incarnation) !== event.incarnation) return;
    const readable = stream.onDelivered(segment?.seq ?? 0);
    for (const exchange of readable) {
      exchange[isRequest ? "arrived" : "received"] = momentOf(event);
      if (!isRequest || exchange.protocol !== "http") continue;
      const task = `${connection.clientPort}#${(connection.served += 1)}`;
      exchange.handler = this.#works.begin(task, event, { kind: "request", request: exchange });
    }
    if (isRequest) return;
    this.#works.continues(event.id, readable.at(-1)?.work ?? work);
    if (this.#input !== undefined) this.#input.replies = readable;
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
    Object.assign(this.#add(operation, event, this.#origins.get(event.data as object)), { arrived: at, received: at });
  }
}
