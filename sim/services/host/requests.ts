/**
 * Decodes the segments between machines into requests. It starts the faults that wait for a request, and records which
 * requests were delayed or abandoned. Machines call `onSend` and `onReceive` for every segment.
 *
 * - A statement is a request's short text, such as `POST /orders`. One request may carry several.
 * - A transmission is the data of a segment, with the operations that it starts (`started`) or replies to (`answered`).
 * - A fault can wait for one of three steps: `sending` (before the request leaves), `sent` and `received`.
 * - A recovery is a process's first few distinct writes after a restart or a reconnection.
 * - "Operation" has two meanings. An `Operation` is one decoded command on the wire. The number `request.operation`
 *   is the id of the workload's call that caused the request, or -1.
 */
import { ms } from "../../kernel/time.ts";
import type { AnyMessage } from "../../protocol.ts";
import type { Orchestrator, RequestRecord, RequestStep } from "../../runtime/process.ts";
import type { ServiceConfig } from "../../scenario/services/config.ts";
import { isServer } from "../../scenario/services/kinds.ts";
import {
  DISTINCT,
  parseTrigger,
  RECOVERY,
  startsStatement,
  triggerText,
  type RequestTrigger,
} from "../../scenario/services/triggers.ts";
import { Conversations, type Transmission } from "../../wire/conversations.ts";
import { expiryNsOf } from "../../wire/expiries.ts";
import { isRead, isReceive, type Operation } from "../../wire/operation.ts";
import { protocols } from "../../wire/protocols.ts";
import { isSegment, type Segment } from "../../wire/segments.ts";
import { Answers } from "./answers.ts";
import { LateWrites } from "./late-writes.ts";
import type { StepWatch } from "./steps.ts";

/** A request or reply that takes this long was retransmitted, or its receiver was paused. */
const LATE_NS = ms(200);
/** A recovery ends after this many distinct writes. */
const RECOVERY_WRITES = 4;

type TrackedRequest = { -readonly [Key in keyof RequestRecord]: RequestRecord[Key] } & {
  /** When the request arrived, when its reply was sent, and when that arrived. */
  arrivedNs?: number;
  repliedNs?: number;
  completedNs?: number;
};

/** A request with the segment that completed it. */
interface Watched {
  readonly request: TrackedRequest;
  readonly segment: Segment & { readonly type: string };
  readonly operations: readonly Operation[];
}

export class RequestWatch {
  readonly #orchestrator: Orchestrator;
  readonly #services = new Map<string, ServiceConfig>();
  /** The triggers that name a request, from the faults' `when`. */
  readonly #named;
  readonly #steps: StepWatch;
  readonly #requests: TrackedRequest[] = [];
  readonly #conversations = new Conversations<string>(
    (server) => this.#services.get(server)?.name ?? server,
    // The connections that servers open are for replication and monitoring.
    (client) => !isServer(this.#services.get(client) ?? { kind: "" }),
  );
  readonly #inFlight = new WeakMap<Transmission<string>, Watched>();
  readonly #byOperation = new WeakMap<Operation, TrackedRequest>();
  /** The writes of each process that is recovering. */
  readonly #recoveries = new Map<string, string[]>();
  /** By process: the peers to which a connection has broken or stalled. */
  readonly #lostPeers = new Map<string, Set<string>>();
  /** The processes that a fault ends after the event in progress. */
  readonly #killed = new Set<string>();
  /** By operation of the workload: the lowest HTTP status that its client has received. */
  readonly #bestStatuses = new Map<number, number>();
  readonly answers = new Answers();
  readonly lateWrites = new LateWrites();

  constructor(orchestrator: Orchestrator, services: readonly ServiceConfig[], steps: StepWatch) {
    this.#steps = steps;
    this.#orchestrator = orchestrator;
    for (const service of services) for (const node of service.instances) this.#services.set(node, service);
    this.#named = orchestrator.awaitedEvents.flatMap((event) => parseTrigger(event) ?? []);
    orchestrator.onEnd(() => this.#noteRequests());
  }

  onBoot(node: string): void {
    this.#killed.delete(node);
    this.#abandon((other) => other === node);
    if (this.#orchestrator.hasStarted) this.#recoveries.set(node, []);
    this.#lostPeers.set(node, new Set());
  }

  /** Returns false if the segment must not leave, because a fault has ended its sender. */
  onSend(from: string, to: string, message: AnyMessage): boolean {
    if (this.#killed.has(from)) return false;
    if (!isSegment(message)) return true;
    const { type } = message;

    const isReconnecting = type === "SYN" && this.#lostPeers.get(from)?.delete(to) === true;
    if (isReconnecting) this.#recoveries.set(from, []);

    const { now } = this.#orchestrator;
    // The event's number is not needed here, so it is -1.
    const sent = this.#conversations.onSend({ type, from, to, segment: message }, { event: -1, timeNs: now });
    // A retransmitted request means that the connection has stalled.
    const hasStalled = sent?.isRepeated === true && sent.isRequest && type !== "FIN";
    if (hasStalled) this.#lostPeers.get(from)?.add(to);
    if (sent?.transmission === undefined || sent.isRepeated) return true;

    for (const request of this.#requestsOf(sent.transmission)) request.repliedNs ??= now;
    // Only now is the body of each request known.
    for (const operation of sent.transmission.answered) {
      this.#orchestrator.timers?.add(to, "expiry", operation.statement ?? operation.shape, expiryNsOf(operation) ?? 0);
    }
    return this.#onRequest(from, to, message, sent.transmission);
  }

  onReceive(to: string, from: string, message: AnyMessage): void {
    if (!isSegment(message)) return;
    const { type } = message;
    const isBroken = type === "RST" || (type === "FIN" && !this.#isUp(from));
    if (isBroken) this.#lostPeers.get(to)?.add(from);

    const { now } = this.#orchestrator;
    if (!this.#services.has(to)) this.answers.onSegment(to, type, now);
    for (const transmission of this.#conversations.onDeliver({ type, from, to, segment: message })) {
      for (const request of this.#requestsOf(transmission)) request.completedNs ??= now;
      this.#noteReplies(to, transmission);
      const watched = this.#inFlight.get(transmission);
      if (watched === undefined) continue;
      watched.request.arrivedNs = now;
      this.#trigger("received", watched, to);
    }
  }

  /** The lowest HTTP status that this call of the workload received, if all its responses were errors. */
  errorStatusOf(operation: number): number | undefined {
    const status = this.#bestStatuses.get(operation) ?? 0;
    return status >= 400 ? status : undefined;
  }

  /** Records the errors and HTTP statuses in the replies that `to` has received. */
  #noteReplies(to: string, { answered }: Transmission<string>): void {
    for (const operation of answered) {
      const { reply } = operation;
      const request = this.#byOperation.get(operation);
      if (request !== undefined) {
        request.isReplyRead = true;
        if (reply?.type === "error") request.error ??= reply.message;
        if (reply?.type === "status") request.status = reply.status;
      }

      // The rest is about the statuses that the test receives.
      if (reply?.type !== "status" || this.#services.has(to)) continue;
      this.answers.onStatus(to, reply.status, this.#orchestrator.now);
      if (request === undefined) continue;
      const best = this.#bestStatuses.get(request.operation) ?? Infinity;
      this.#bestStatuses.set(request.operation, Math.min(reply.status, best));
    }
  }

  /** Marks the requests that arrived and have no reply, if the process at either end has ended. */
  #abandon(hasEnded: (node: string) => boolean): void {
    for (const request of this.#requests) {
      const isOpen = request.arrivedNs !== undefined && request.repliedNs === undefined;
      if (isOpen && (hasEnded(request.from) || hasEnded(request.to))) request.isAbandoned = true;
    }
  }

  /** The requests that a transmission replies to. */
  #requestsOf({ answered }: Transmission<string>): TrackedRequest[] {
    return answered.flatMap((operation) => this.#byOperation.get(operation) ?? []);
  }

  #isUp(node: string): boolean {
    return !this.#services.has(node) || this.#orchestrator.isUp(node);
  }

  /**
   * Records the request that a transmission starts, if any. Returns false if a fault kills the sender before it
   * leaves.
   */
  #onRequest(from: string, to: string, segment: Watched["segment"], transmission: Transmission<string>): boolean {
    const { started, conversation, isRequest } = transmission;
    const { now, serving, hasStarted } = this.#orchestrator;
    const statements = started.flatMap(({ statement }) => statement ?? []);
    const isAwaited = isRequest && this.#named.some((trigger) => namesPort(trigger, segment));
    if (!hasStarted) return true;
    if (statements.length === 0 && !isAwaited) return true;

    const type = protocols[conversation.protocol].requestType;
    const request: TrackedRequest = { type, statements, from, to, operation: serving.operation, sentNs: now };
    for (const operation of started) this.#byOperation.set(operation, request);

    const sender = this.#services.get(from);
    // What the instances of one service send each other is replication.
    if (isRequest && sender !== this.#services.get(to)) {
      // The test has no service, so its requests are passed without a node.
      for (const operation of started) this.lateWrites.onRequest(operation, sender && from, now);
    }

    const firstWrite = started.find(
      (operation) => operation.statement !== undefined && !isRead(operation) && !isReceive(operation),
    );
    if (firstWrite?.statement !== undefined) request.write = firstWrite.statement;

    // Number the first distinct writes of a recovering process, so that a fault can wait for one of them.
    const recovery = this.#recoveries.get(from);
    if (recovery !== undefined && recovery.length < RECOVERY_WRITES) {
      const writes = started
        .filter((operation) => operation.isPushed !== true && !isRead(operation))
        .flatMap(({ statement }) => statement ?? []);
      const newWrite = writes.find((statement) => !recovery.includes(statement));
      if (newWrite !== undefined) {
        recovery.push(newWrite);
        request.recoveryRank = recovery.length;
      }
    }

    this.#requests.push(request);
    const watched = { request, segment, operations: started };
    this.#trigger("sending", watched, from);
    if (this.#killed.has(from)) return false;
    this.#inFlight.set(transmission, watched);
    this.#trigger("sent", watched, from);
    return true;
  }

  /**
   * Starts the faults that wait for this step of a request at `node`. A fault may wait for a named request, for any
   * step of a service (see steps.ts), for each distinct statement, or for a write in a recovery.
   */
  #trigger(step: RequestStep, watched: Watched, node: string): void {
    if (this.#named.length === 0 && !this.#steps.awaitsAny) return;
    const { request } = watched;
    // A kill takes effect only after this event, so `#killed` holds back the sender's remaining segments.
    const emit = (event: string, statement: string, key?: string): void => {
      for (const { fault, isKill } of this.#orchestrator.trigger(event, node, key)) {
        request.faults = [...(request.faults ?? []), { fault, step, statement }];
        if (isKill && step !== "received" && this.#services.has(node)) this.#killed.add(node);
      }
    };

    for (const trigger of this.#named) {
      const statement = trigger.step === step ? matchOf(trigger, watched) : undefined;
      if (statement !== undefined) emit(triggerText(trigger), statement);
    }

    if (step !== "received") {
      for (const statement of request.statements) {
        for (const [event, key] of this.#steps.occurrencesOf(node, `${step} ${statement}`)) emit(event, statement, key);
      }
    }

    // The remaining triggers name no particular request. `received` applies if a service or the workload sent it.
    // `sending` and `sent` apply only if the sender is a service that faults may target.
    const sender = this.#services.get(request.from);
    const isTarget = sender !== undefined && !sender.isReliable && !sender.isJob;
    const isFromWorkload = request.operation >= 0;
    const isEligible = step === "received" ? sender !== undefined || isFromWorkload : isTarget;
    if (!isEligible) return;

    for (const statement of request.statements) {
      emit(triggerText({ step, type: DISTINCT }), statement, `${sender?.name} ${statement}`);
    }
    if (request.recoveryRank !== undefined) emit(triggerText({ step, type: RECOVERY }), request.statements[0] ?? "");
  }

  /** At the end of the run, notes every request. `isBefore` marks a late request, and `isAfter` a late reply. */
  #noteRequests(): void {
    const { now } = this.#orchestrator;
    this.#abandon((node) => !this.#isUp(node));
    const requests = this.#requests.map(({ arrivedNs, repliedNs, completedNs, ...request }): RequestRecord => {
      if (repliedNs !== undefined) request.isAnswered = true;
      const requestDelayNs = (arrivedNs ?? now) - request.sentNs;
      const replyDelayNs = (completedNs ?? now) - (repliedNs ?? Infinity);
      const delays = [requestDelayNs, replyDelayNs];
      const [isBefore, isAfter] = delays.map((delayNs) => delayNs >= LATE_NS);
      if (!isBefore && !isAfter) return request;
      return { ...request, ...(isBefore && { isBefore }), ...(isAfter && { isAfter }), delayNs: Math.max(...delays) };
    });

    const encrypted = [...this.#conversations].filter(({ protocol }) => protocol === "tls");
    for (const [node, port] of new Map(encrypted.map(({ server, serverPort }) => [server, serverPort]))) {
      this.#orchestrator.note({ type: "encrypted", node, port });
    }
    const messages = this.#conversations.messages.consumptions();
    this.#orchestrator.note({ type: "requests", node: "", requests, messages, lateWrite: this.lateWrites.first() });
  }
}

/** `TCP port 5672` is any data to that port, also in a protocol that we decode. */
const namesPort = ({ type, statement }: RequestTrigger, segment: Watched["segment"]): boolean =>
  type === "TCP" && segment.type === "TCP" && statement === `port ${segment.port}`;

/**
 * The statement that matches the trigger, or undefined. A trigger's type may be the decoded protocol's or the
 * segment's, such as TCP. Its statement, if it has one, is a prefix.
 */
function matchOf(trigger: RequestTrigger, { request, segment, operations }: Watched): string | undefined {
  const { step, type, statement: start } = trigger;
  if (namesPort(trigger, segment)) return start;
  if (type !== request.type && type !== segment.type) return undefined;

  const isNamed = ({ statement, formerStatement }: Operation): boolean =>
    [statement, formerStatement].some((text) => text !== undefined && startsStatement(start ?? "", text));
  if (start !== undefined) return operations.find(isNamed)?.statement;
  // The network itself starts the faults that wait for a type of segment.
  return step !== "sending" && type === segment.type ? undefined : request.statements[0];
}
