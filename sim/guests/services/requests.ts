/** Follows the requests between machines. It starts the faults that wait for one, and notes which were interrupted. */
import { ms } from "../../kernel/time.ts";
import type { AnyMessage } from "../../protocol.ts";
import type { Orchestrator, RequestRecord, RequestStep } from "../../runtime/process.ts";
import type { ServiceConfig } from "../../scenario/services/config.ts";
import { isServer } from "../../scenario/services/kinds.ts";
import { DISTINCT, matches, parseTrigger, RECOVERY, triggerText } from "../../scenario/services/triggers.ts";
import { isRead, isRequest, statementsIn, type Prepared, type Segment } from "../servers/statements.ts";

/** A request or reply that takes this long was retransmitted, or its receiver was paused. */
const LATE_NS = ms(200);
/** A recovery ends after this many distinct writes. */
const RECOVERY_WRITES = 4;

type Request = { -readonly [Key in keyof RequestRecord]: RequestRecord[Key] } & {
  arrivedNs?: number;
  repliedNs?: number;
  completedNs?: number;
};

interface Connection {
  readonly prepared: Prepared;
  /** By sequence number. */
  readonly inFlight: Map<number, Request>;
  /** Those that have arrived and have no reply yet, and those whose reply is in flight, by its sequence number. */
  unanswered: Request[];
  readonly replies: Map<number, Request[]>;
  nextSeq: number;
}

export class RequestWatch {
  readonly #orchestrator: Orchestrator;
  readonly #services = new Map<string, ServiceConfig>();
  readonly #named;
  readonly #requests: Request[] = [];
  readonly #connections = new Map<string, Connection>();
  /** The writes of each process that is recovering. */
  readonly #recoveries = new Map<string, string[]>();
  /** By process: the peers to which a connection has broken or stalled. */
  readonly #lostPeers = new Map<string, Set<string>>();
  /** The processes that a fault ends after the event in progress. */
  readonly #killed = new Set<string>();

  constructor(orchestrator: Orchestrator, services: readonly ServiceConfig[]) {
    this.#orchestrator = orchestrator;
    for (const service of services) for (const node of service.instances) this.#services.set(node, service);
    this.#named = orchestrator.awaitedEvents.flatMap((event) => parseTrigger(event) ?? []);
    orchestrator.onEnd(() => this.#noteRequests());
  }

  onBoot(node: string): void {
    this.#killed.delete(node);
    if (this.#orchestrator.hasStarted) this.#recoveries.set(node, []);
    this.#lostPeers.set(node, new Set());
  }

  /** Returns false if the segment must not leave, because a fault has ended its sender. */
  onSend(from: string, to: string, message: AnyMessage): boolean {
    if (this.#killed.has(from)) return false;
    const segment = message as unknown as Segment;
    const { type, seq } = segment;
    if (type === "SYN" && this.#lostPeers.get(from)?.delete(to) === true) this.#recoveries.set(from, []);
    if (seq === undefined || (segment.text ?? segment.base64) === undefined) return true;
    if (isRequest(segment)) return this.#onRequest(from, to, segment, seq);
    const connection = this.#connections.get(keyOf(to, segment));
    if (connection === undefined || connection.unanswered.length === 0 || connection.replies.has(seq)) return true;
    for (const request of connection.unanswered) request.repliedNs = this.#orchestrator.now;
    connection.replies.set(seq, connection.unanswered.splice(0));
    return true;
  }

  onReceive(to: string, from: string, message: AnyMessage): void {
    const segment = message as unknown as Segment;
    const { type, seq = -1 } = segment;
    if (type === "RST" || (type === "FIN" && !this.#isUp(from))) this.#lostPeers.get(to)?.add(from);
    if (this.#connections.size === 0 || (segment.text ?? segment.base64) === undefined) return;
    const { now } = this.#orchestrator;
    const connection = this.#connections.get(keyOf(isRequest(segment) ? from : to, segment));
    if (!isRequest(segment)) {
      for (const request of connection?.replies.get(seq) ?? []) request.completedNs ??= now;
      return;
    }
    const request = connection?.inFlight.get(seq);
    if (connection === undefined || request === undefined) return;
    connection.inFlight.delete(seq);
    connection.unanswered.push(request);
    request.arrivedNs = now;
    this.#trigger("received", request, to);
  }

  #isUp(node: string): boolean {
    return !this.#services.has(node) || this.#orchestrator.isUp(node);
  }

  #onRequest(from: string, to: string, segment: Segment, seq: number): boolean {
    const key = keyOf(from, segment);
    const connection = this.#connections.get(key) ?? newConnection();
    this.#connections.set(key, connection);
    if (seq < connection.nextSeq) return (this.#lostPeers.get(from)?.add(to), true);
    connection.nextSeq = seq + 1;
    const sender = this.#services.get(from);
    // What servers send is replication and monitoring.
    const statements = sender !== undefined && isServer(sender) ? [] : statementsIn(segment, connection.prepared);
    const { now, serving, hasStarted } = this.#orchestrator;
    if (statements.length === 0 || !hasStarted) return true;
    const request: Request = { type: segment.type, statements, from, to, operation: serving.operation, sentNs: now };
    const recovery = this.#recoveries.get(from);
    const write = statements.find((one) => !isRead(one) && recovery?.includes(one) === false);
    if (write !== undefined && recovery !== undefined && recovery.length < RECOVERY_WRITES)
      request.recoveryRank = recovery.push(write);
    this.#requests.push(request);
    this.#trigger("sending", request, from);
    if (this.#killed.has(from)) return false;
    connection.inFlight.set(seq, request);
    this.#trigger("sent", request, from);
    return true;
  }

  #trigger(step: RequestStep, request: Request, node: string): void {
    if (this.#named.length === 0) return;
    const emit = (event: string, statement: string, key?: string): void => {
      for (const { fault, isKill } of this.#orchestrator.trigger(event, node, key)) {
        request.faults = [...(request.faults ?? []), { fault, step, statement }];
        if (isKill && step !== "received" && this.#services.has(node)) this.#killed.add(node);
      }
    };
    for (const trigger of this.#named) {
      // The network itself starts the faults that wait for a type of message.
      if (trigger.step !== step || (trigger.statement === undefined && step !== "sending")) continue;
      const statement = request.statements.find((one) => matches(trigger, request.type, one));
      if (statement !== undefined) emit(triggerText(trigger), statement);
    }
    const sender = this.#services.get(request.from);
    const isTarget = sender !== undefined && !sender.isReliable && !sender.isJob;
    if (step === "received" ? sender === undefined && request.operation < 0 : !isTarget) return;
    for (const one of request.statements) emit(triggerText({ step, type: DISTINCT }), one, `${sender?.name} ${one}`);
    if (request.recoveryRank !== undefined) emit(triggerText({ step, type: RECOVERY }), request.statements[0] ?? "");
  }

  #noteRequests(): void {
    const { now } = this.#orchestrator;
    const requests = this.#requests.map(({ arrivedNs, repliedNs, completedNs, ...request }): RequestRecord => {
      const delays = [(arrivedNs ?? now) - request.sentNs, (completedNs ?? now) - (repliedNs ?? Infinity)];
      const [isBefore, isAfter] = delays.map((one) => one >= LATE_NS);
      if (!isBefore && !isAfter) return request;
      return { ...request, ...(isBefore && { isBefore }), ...(isAfter && { isAfter }), delayNs: Math.max(...delays) };
    });
    this.#orchestrator.note({ type: "requests", node: "", requests });
  }
}

const keyOf = (client: string, { id }: Segment): string => `${client} ${id}`;

const newConnection = (): Connection => ({
  prepared: new Map(),
  inFlight: new Map(),
  unanswered: [],
  replies: new Map(),
  nextSeq: 0,
});
