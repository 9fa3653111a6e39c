/** The context that a model's handlers get in an architecture. It has the model's own names for roles and parts. */
import type {
  AnyMessage,
  Disk,
  DurationRange,
  LogLevel,
  NodeId,
  PartView,
  Question,
  Reply,
  Request,
  Value,
} from "../protocol.ts";
import { REJECTIONS, type KeyedUpdate, type Rejection, type Update } from "../protocol/parts/conditional-write.ts";
import { outside } from "../protocol/parts.ts";
import { OPERATOR } from "../runtime/topology.ts";
import {
  BATCH,
  dotted,
  nodeOfSession,
  type CallRequest,
  type ForClient,
  type HostCtx,
  type Return,
  type Table,
} from "./messages.ts";
import type { Use } from "./wiring.ts";

/** The name of a model's own part, which runs beside it. */
export const nestedName = (use: string, part: string): string => `${use}-${part}`;

/** In the `about` of a query: the call that gets its answer. */
export const FORWARDED = "(forwarded)";

export const isWriteCall = ({ f }: Request): boolean => f === "update" || f === "write" || f === "delete";

/** A batch as one update for each of its keys. */
export function callsIn(request: CallRequest): CallRequest[] {
  if (request.f !== BATCH) return [request];
  const { items } = request.value as { items: KeyedUpdate[] };
  return items.map(({ key, ...value }) => ({ ...request, f: "update", key, value }));
}

/** What a store keeps in a request whose reply it delays. It later replies as it does to any write or read. */
interface DelayedRequest extends CallRequest {
  readonly rejection?: Rejection;
  readonly result?: Value;
  readonly position?: number;
  readonly range?: Value;
}

/** Undefined for an `add`. */
export function writtenValue(request: Request): Value | undefined {
  if (request.f === "update") return (request.value as Update).value;
  return request.f === "delete" ? null : request.value;
}

export const isRejection = (reply: Reply): boolean => reply.type === "fail" && REJECTIONS.includes(reply.error);

export class HostedContext {
  readonly self: NodeId;
  readonly nodes: readonly NodeId[];
  readonly role: string | undefined;
  readonly options: unknown;
  readonly rules: unknown;
  readonly disk: Disk;
  readonly #ctx: HostCtx;
  readonly #use: string;
  readonly #byRole = new Map<string, readonly NodeId[]>();

  constructor(ctx: HostCtx, { name, model, roles }: Use) {
    this.#ctx = ctx;
    this.#use = name;
    this.self = ctx.self;
    this.nodes = ctx.nodes;
    this.role = roles[ctx.role!];
    this.options = { ...ctx.options, ...model.fixed };
    this.rules = ctx.rules;
    this.disk = ctx.disk;
  }

  get peers(): readonly NodeId[] {
    return this.#ctx.peers;
  }

  get now(): number {
    return this.#ctx.now;
  }

  nodesOf(role: string): readonly NodeId[] {
    if (!this.#byRole.has(role)) this.#byRole.set(role, this.#ctx.nodesOf(`${this.#use}-${role}`));
    return this.#byRole.get(role)!.slice();
  }

  send(to: string, body: AnyMessage): void {
    const node = nodeOfSession(to);
    if (node === undefined) return this.#ctx.send(to, body);
    const message: ForClient = { type: "(client)", use: this.#use, session: to, body };
    this.#ctx.sendAs(dotted(this.#use, body.type), node, message);
  }

  sendAs(name: string, to: NodeId, message: AnyMessage): void {
    this.#ctx.sendAs(name, to, message);
  }

  reply(request: DelayedRequest, given: Reply): void {
    if (request.client === OPERATOR) return this.#ctx.reply(request, given);
    const { operation, caller, cause, call, by, rejection, result } = request;
    const reply =
      given.type !== "ok" ? given : (rejection ?? (result === undefined ? given : { ...given, value: result }));
    for (const write of reply.type === "ok" || isRejection(reply) ? callsIn(request).filter(isWriteCall) : []) {
      const { key } = write;
      const value = writtenValue(write);
      const order = request.position ?? (reply.type === "ok" ? reply.version : undefined);
      const event = reply.type === "ok" ? "call.written" : "call.rejected";
      this.#ctx.emit(event, {
        key,
        cause,
        call,
        by,
        ...(typeof order === "number" && { order }),
        ...(value === undefined ? { amount: (write.value as Update).add! } : { value }),
      });
    }
    const message: Return = { type: "(return)", operation, reply };
    const answered = { request: { ...request, f: outside(this.#use, request.f) }, reply };
    // A model's invariants would take a scan for a read of one key.
    this.#ctx.sendAs(dotted(this.#use, "reply"), caller, message, request.range ? undefined : answered);
  }

  ask(part: string, question: Question, about?: Value | Request): void {
    this.#ctx.ask(nestedName(this.#use, part), question, about);
  }

  /** A service has no client's session to pass on. Each attempt of a call is a new request, so this is a query. */
  forward(part: string, request: Request): void {
    if (request.client === OPERATOR) return this.#ctx.forward(nestedName(this.#use, part), request);
    const { f, key, value } = request;
    this.ask(part, { f, key, value }, { [FORWARDED]: request as unknown as Value });
  }

  part(part: string): PartView {
    return this.#ctx.part(nestedName(this.#use, part));
  }

  instancesOf(part: string): readonly string[] {
    return [part];
  }

  setTimer(name: string, after: DurationRange, key?: string): void {
    this.#ctx.setTimer(name, after, key);
  }

  cancelTimer(name: string, key?: string): void {
    this.#ctx.cancelTimer(name, key);
  }

  pick<Item>(list: readonly Item[]): Item {
    return this.#ctx.pick(list);
  }

  persist(how?: { readonly background?: boolean }): void {
    this.#ctx.persist(how);
  }

  emit(event: string, fields?: Table<Value>): void {
    this.#ctx.emit(event, fields);
  }

  sometimes(name: string): void {
    this.#ctx.sometimes(name);
  }

  log(level: LogLevel, text: string, fields?: Table<Value>): void {
    this.#ctx.log(level, text, fields);
  }
}
