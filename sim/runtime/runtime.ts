/**
 * The runtime of one node. `step` calls one handler and returns its effects; `perform` carries out one effect through
 * the host. It knows nothing about virtual time, sockets or files.
 *
 *     host ──input──▶ step ──▶ the actor's handler ──effects──▶ perform ──┬─▶ host         timers, events, log lines
 *                                                                         └─▶ durability   writes, syncs and sends
 *
 * `Durability` holds a send back until every earlier `persist()` is on disk, and then passes it to `#release`. A protocol
 * with parts (sub-protocols) can also query one with `ctx.ask`, or pass a client's request to one with `ctx.forward`.
 */
import type { AnyProtocol, Recovery, Reply, Request } from "../protocol.ts";
import { hasHandler, insideOf, recoveryOf } from "../protocol/parts.ts";
import { Actor, placeOf, type Acting, type Environment } from "./actor.ts";
import type { Body, Envelope } from "./body.ts";
import { Composite } from "./composite.ts";
import type { Asked, Effect, Origin } from "./context.ts";
import { costs } from "./cost-meter.ts";
import { Durability, type Device, type Outgoing } from "./durability/durability.ts";
import { atOnce, isForbidden } from "./forbidden.ts";
import { originAt, type Host, type Input } from "./host.ts";
import { lastCall } from "./last-call.ts";
import { sessionName } from "./program.ts";
import { Forwarder } from "./requests/forwarder.ts";
import { PartClient, type SavedQueries } from "./requests/part-client.ts";
import type { RequestTimer } from "./requests/requester.ts";
import type { State } from "./snapshot.ts";
import { placeOfThrow, ProcessExit, thrownInRun, thrownInWords } from "./thrown.ts";
import { OPERATOR, type Topology } from "./topology.ts";

/** A handler threw. Its effects are discarded, and the host must crash the node. */
export class HandlerFailure {
  /** For the trace. It is the same in every JavaScript engine. */
  readonly reason: string;
  /** For the report. */
  readonly message: string;
  readonly place: string | undefined;
  readonly restart: ProcessExit["restart"];

  constructor(node: string, handler: string, error: unknown) {
    const isExit = error instanceof ProcessExit;
    this.place = placeOfThrow(error);
    this.restart = isExit ? error.restart : undefined;
    this.reason = isExit ? error.reason : `${handler} threw ${thrownInRun(error)}`;
    this.message = isExit ? `${node} ${error.message}` : `${node}'s ${handler} threw ${thrownInWords(error)}`;
  }
}

/** The state of `ctx.ask` and `ctx.forward`, as plain data. */
export interface Routing {
  readonly asks: SavedQueries;
  /** By part: the node that is tried first. */
  readonly forwards: ReadonlyMap<string, number>;
}

export class Runtime {
  readonly durability: Durability;
  readonly #environment: Environment;
  readonly #topology: Topology;
  readonly #host: Host;
  #parts: PartClient;
  #forwarder: Forwarder;
  #actor: Acting;
  #protocol: AnyProtocol;
  #version: number;

  /** With `original`, a copy of that runtime. `device` must then hold a copy of the original's write buffer. */
  constructor(topology: Topology, index: number, host: Host, device: Device, original?: Runtime) {
    this.#environment = { topology, index, host, disk: device.buffer };
    this.#topology = topology;
    this.#host = host;
    this.#version = original === undefined ? 1 : original.#version;
    this.#protocol = topology.programAt(this.#version, index);
    this.durability = new Durability(
      device,
      {
        release: (outgoing, origin) => this.#release(outgoing, origin),
        onSynced: (token, event) => host.handle({ type: "synced", token }, originAt(event)),
      },
      original?.durability,
    );
    this.#parts = new PartClient(topology, index, host, original && original.#parts);
    this.#forwarder = new Forwarder(topology, index, host, original && original.#forwarder);
    this.#actor = original === undefined ? this.#newActor() : original.#actor.copy(this.#environment, this.#protocol);
  }

  /** The protocol's state and the functions that read it. */
  get actor(): Acting {
    return this.#actor;
  }

  get version(): number {
    return this.#version;
  }

  /** What the protocol does when it finds its disk damaged at boot. */
  get recovery(): Recovery {
    return recoveryOf(this.#protocol, this.#topology.options);
  }

  /** Whether the protocol or one of its parts has this optional handler. */
  handles(handler: "onDisconnect" | "onDiskError"): boolean {
    return hasHandler(this.#protocol, handler);
  }

  /** Returns a function that goes back to the present queries and routes, any number of times. */
  saveRouting(): (() => void) | undefined {
    if (this.#protocol.parts === undefined) return undefined;

    const savedParts = this.#copyOfPartClient(this.#parts);
    const savedForwarder = this.#copyOfForwarder(this.#forwarder);
    return () => {
      this.#parts = this.#copyOfPartClient(savedParts);
      this.#forwarder = this.#copyOfForwarder(savedForwarder);
    };
  }

  #copyOfPartClient(original: PartClient): PartClient {
    return new PartClient(this.#topology, this.#environment.index, this.#host, original);
  }

  #copyOfForwarder(original: Forwarder): Forwarder {
    return new Forwarder(this.#topology, this.#environment.index, this.#host, original);
  }

  /** A view without times, which the next step changes. Undefined if the protocol has no parts. */
  routing(): Routing | undefined {
    return this.#protocol.parts && { asks: this.#parts.save(), forwards: this.#forwarder.save() };
  }

  /** Continues from a saved state. The host restores its own timers and disk, and `durability`. */
  restore(fields: State, routing: Routing | undefined): void {
    this.#actor.restore(fields);
    this.#parts.restore(routing?.asks);
    this.#forwarder.restore(routing?.forwards);
  }

  /** Selects the version for the next boot. */
  install(version: number): void {
    this.#version = version;
    this.#protocol = this.#topology.programAt(version, this.#environment.index);
  }

  /** The node crashed: held sends and open queries to parts are lost. */
  stop(): void {
    this.durability.reset();
    this.#parts.reset();
    this.#forwarder.reset();
  }

  /**
   * False if the node's version has no handler for it, in which case the host drops it. In a protocol without versions
   * a missing handler is a bug, which `step` reports.
   */
  accepts({ name, body }: Envelope): boolean {
    if (this.#topology.protocol.versions === undefined || body.type === "reply") return true;
    return this.#actor.knows(name, body.type === "request" ? body.request : undefined);
  }

  /** Routes what was delivered in `event`: a reply to the query that waits for it, anything else to `Host.handle`. */
  receive(envelope: Envelope, event: number): void {
    const { body, name, operation, attempt } = envelope;
    if (body.type === "reply") {
      if (body.forwarded === undefined) return this.#parts.onReply(envelope, body.reply, event);
      return this.#relayToClient(body.forwarded, body.reply, envelope.from, event);
    }

    const origin = { event, operation, attempt };
    if (body.type === "request") return this.#host.handle({ type: "request", request: body.request }, origin);

    // Each boot of a client program is a new session, with its own name.
    const sender = this.#topology.idOf(envelope.from);
    const from = this.#topology.isClient(envelope.from) ? sessionName(sender, body.session ?? 1) : sender;
    this.#host.handle({ type: "message", message: body.message, from, name }, origin);
  }

  /** A part has replied to a request that this node forwarded. The forwarder may follow a redirect instead. */
  #relayToClient(forwarded: Request, partsReply: Reply, from: number, event: number): void {
    const relayed = this.#forwarder.onReply(forwarded, partsReply, this.#topology.identityOf(from), event);
    if (relayed === undefined) return;

    const [request, reply] = relayed;
    this.#reply(this.#topology.clientNamed(request.client), request, reply, event);
  }

  /** A timer that was set through `Host.schedule` is due. */
  onRequestTimer(timer: RequestTimer): void {
    this.#parts.onTimer(timer);
  }

  /** Calls the handler for one input, and returns its effects in order. Throws a ForbiddenError, and nothing else. */
  step(input: Input): Asked | HandlerFailure {
    if (input.type === "boot") this.#actor = this.#newActor();
    const actor = this.#actor;

    lastCall.count += 1;
    lastCall.node = this.#topology.nameOf(this.#environment.index);
    lastCall.input = input;

    actor.begin();
    try {
      costs.meter?.start();
      atOnce(dispatch(actor, input)); // Throws if the handler returns a promise.
      costs.meter?.stop("handlers", partOf(input, this.#protocol));
    } catch (error) {
      if (isForbidden(error)) throw error.in(handlerOf(input));
      actor.take(); // Discards its effects.
      return new HandlerFailure(this.#topology.nameOf(this.#environment.index), handlerOf(input), error);
    }
    return actor.take();
  }

  /** Carries out what `step` returned. */
  performAll(effects: Asked, origin: Origin): void {
    if (effects === undefined) return;
    if (!Array.isArray(effects)) return this.perform(effects, origin);
    for (let position = 0; position < effects.length; position += 1) this.perform(effects[position]!, origin);
  }

  perform(effect: Effect, origin: Origin): void {
    switch (effect.type) {
      case "message":
      case "reply":
      case "ask":
      case "forward":
        return this.durability.holdOrRelease(effect, origin);
      case "persist":
        this.#useDisk();
        return this.durability.persist(effect.capture, origin.event, effect.isBackground);
      case "write":
        this.#useDisk();
        return this.durability.write(effect, origin.event);
      case "sync":
        this.#useDisk();
        return this.durability.sync(effect.token, origin.event);
      default:
        return this.#host.apply(effect, origin);
    }
  }

  #useDisk(): void {
    if (this.#host.usage !== undefined) this.#host.usage.disk = true;
  }

  /** Everything that was persisted before this effect is on disk. */
  #release(outgoing: Outgoing, origin: Origin): void {
    switch (outgoing.type) {
      case "message": {
        const name = outgoing.name ?? outgoing.message.type;
        const sent = this.#host.send(outgoing.to, name, outgoing, origin.event, origin.operation, origin.attempt);
        if (outgoing.answered) this.#host.onReplied(outgoing.answered.request, outgoing.answered.reply, sent);
        return;
      }
      case "reply":
        return this.#reply(outgoing.to, outgoing.request, outgoing.reply, origin.event);
      case "ask":
        return this.#parts.ask(outgoing, origin.event);
      case "forward":
        return this.#forwarder.forward(outgoing.part, outgoing.request, origin.event);
      default:
        return this.#host.onMarker(outgoing, origin);
    }
  }

  #reply(to: number, request: Request, reply: Reply, cause: number): void {
    const wasForwarded = request.via !== undefined;
    const body: Body = wasForwarded ? { type: "reply", reply, forwarded: request } : { type: "reply", reply };
    const sent = this.#host.send(to, "reply", body, cause, request.operation, request.attempt);
    if (request.client !== OPERATOR) this.#host.onReplied(request, reply, sent);
  }

  #newActor(): Acting {
    const environment = this.#environment;
    if (this.#protocol.parts !== undefined) return new Composite(environment, this.#protocol, this.#version);
    return new Actor(environment, this.#protocol, this.#version, placeOf(environment));
  }
}

/** The part that an input is for. Empty if it is for the protocol itself. */
function partOf(input: Input, { parts }: AnyProtocol): string {
  const name = "name" in input ? input.name : "";
  return insideOf(parts, input.type === "request" ? input.request.f : name)?.part ?? "";
}

function dispatch(actor: Acting, input: Input): unknown {
  switch (input.type) {
    case "message":
      return actor.onMessage(input.message, input.from, input.name);
    case "timer":
      return actor.onTimer(input.name, input.key);
    case "request":
      return actor.onRequest(input.request);
    case "operation":
      return actor.onOperation(input.operation);
    case "synced":
      return actor.onSynced(input.token);
    case "answer":
      return actor.onAnswer(input.answer);
    case "diskError":
      return actor.onDiskError(input.error);
    case "disconnect":
      return actor.onDisconnect(
        input.peer,
        input.lost.map(({ message }) => message),
        input.lost.map(({ name }) => name),
      );
    case "boot":
      return actor.boot();
  }
}

const plainHandlers = {
  boot: "boot",
  synced: "onSynced",
  answer: "onAnswer",
  diskError: "onDiskError",
  disconnect: "onDisconnect",
} as const;

/** The handler's name in the protocol's source, such as `onMessage.AppendEntries`. */
export function handlerOf(input: Input): string {
  const named = (table: string, name: string): string => (name === "" ? table : `${table}.${name}`);
  switch (input.type) {
    case "message":
      return `onMessage.${input.name}`;
    case "timer":
      return named("onTimer", input.name);
    case "request":
      return named(input.request.client === OPERATOR ? "onCommand" : "onRequest", input.request.f);
    case "operation":
      return named("onOperation", input.operation.f);
    default:
      return plainHandlers[input.type];
  }
}
