/** The `node` that a module's main function gets, and the `splitbrain` that the module imports. */
import { equal } from "../../../data/equal.ts";
import { ms, seconds, us } from "../../../kernel/time.ts";
import { socketTypes, WRAPPED } from "../bridge.ts";
import type { AsyncNode, NodeMain, NodeOutcome, NodeRequest } from "../node.ts";
import { addressOf } from "./network/addresses.ts";
import { copyIn } from "./copy-in.ts";
import { requireFunction } from "./errors.ts";
import { boot, host } from "./host.ts";
import { queueIo } from "./scheduling/loop.ts";
import { onReset, perBoot } from "./reset.ts";

export interface Definition {
  readonly main: NodeMain;
  readonly declaration: { readonly [part: string]: unknown };
}

export const definitions = perBoot<Definition[]>([]);

function defineNode(...parts: unknown[]): Definition {
  const main = parts.find((part) => typeof part === "function") as NodeMain | undefined;
  if (main === undefined) throw new TypeError("defineNode needs a main function: defineNode(async (node) => { … })");
  const definition = {
    main,
    declaration: (parts.find((part) => typeof part === "object") ?? {}) as Definition["declaration"],
  };
  definitions.push(definition);
  return definition;
}

/** The host turns a model's definition into a model. */
export const library = { defineNode, defineModel: (definition: unknown) => definition, equal, ms, seconds, us };

class Outcome implements NodeOutcome {
  readonly outcome: NodeOutcome["outcome"];
  readonly reply: object | undefined;

  constructor(outcome: NodeOutcome["outcome"], fields?: object) {
    this.outcome = outcome;
    this.reply = fields && { type: outcome, ...fields };
  }
}

type Received = { readonly from: string; readonly message: any };
type RequestHandler = (request: NodeRequest) => unknown;

const reserved = new Set([WRAPPED, ...socketTypes]);
const inbox = perBoot<Received[]>([]);
const receivers = perBoot<((received: Received) => void)[]>([]);
const messageHandlers = perBoot<((message: any, from: string) => unknown)[]>([]);
export const requestHandlers = perBoot(new Map<string, RequestHandler>());
/** Requests wait here until their handler is registered. */
let waiting: { readonly number: number; readonly request: NodeRequest }[] = [];

let fixedFields: object | undefined;
let hasNewFields = false;
let readFields: (() => object) | undefined;

onReset(() => ([waiting, fixedFields, hasNewFields, readFields] = [[], undefined, false, undefined]));

export function createNode(): AsyncNode {
  return {
    id: boot.id,
    address: addressOf(boot.id),
    nodes: [...boot.nodes],
    peers: boot.nodes.filter((name) => name !== boot.id),
    options: boot.options,
    send,
    receive: () =>
      new Promise((resolve) => (inbox.length > 0 ? resolve(inbox.shift() as Received) : receivers.push(resolve))),
    onMessage(handler) {
      requireFunction(handler, "handler");
      messageHandlers.push(handler);
      for (const received of inbox.splice(0)) queueIo(() => deliver(received));
    },
    onRequest(operation, handler) {
      if (typeof operation !== "string")
        throw new TypeError('node.onRequest needs an operation: node.onRequest("read", handler)');
      requireFunction(handler, "handler");
      requestHandlers.set(operation, handler);
      const earlier = waiting;
      waiting = [];
      for (const { number, request } of earlier) queueIo(() => serve(number, request));
    },
    fail: (error) => new Outcome("fail", { error: String(error) }),
    redirect: (to) => new Outcome("redirect", { to: to || undefined }),
    unknown: () => new Outcome("unknown"),
    show(fields) {
      if (typeof fields === "function") readFields = fields as () => object;
      else fixedFields = { ...fixedFields, ...fields };
      hasNewFields = true;
    },
    emit: (event, fields) => host.emit(event, fields),
    sometimes: (name) => host.sometimes(String(name)),
  };
}

function send(to: string, message: any): void {
  if (!host.hasNode(to)) throw new RangeError(`node.send: there is no node ${String(to)}`);
  const isNamed = typeof message?.type === "string" && Object.hasOwn(message, "type") && !("toJSON" in message);
  host.send(to, isNamed && !reserved.has(message.type) ? message : { type: WRAPPED, body: message });
}

export function onUserMessage(sent: any, from: string): void {
  const message = copyIn(sent.type === WRAPPED ? sent.body : sent);
  queueIo(() => deliver({ from, message }));
}

function deliver(received: Received): void {
  if (receivers.length > 0) receivers.shift()?.(received);
  else if (messageHandlers.length === 0) inbox.push(received);
  else for (const handler of messageHandlers) handler(received.message, received.from);
}

export function serve(number: number, request: NodeRequest): void {
  const handler = requestHandlers.get(request.f);
  if (handler === undefined) return void waiting.push({ number, request });
  const answer = (result: unknown): void =>
    host.reply(number, result instanceof Outcome ? result.reply : { type: "ok", value: result });
  void new Promise((resolve) => resolve(handler(request))).then(answer, (error: unknown) => {
    if (!(error instanceof Outcome)) throw error;
    answer(error);
  });
}

/** Called at the end of every event. */
export function publishFields(): void {
  if (readFields !== undefined)
    host.show(fixedFields === undefined ? readFields() : { ...fixedFields, ...readFields() });
  else if (hasNewFields) host.show(fixedFields as object);
  hasNewFields = false;
}
