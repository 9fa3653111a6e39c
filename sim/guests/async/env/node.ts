/**
 * The `node` object that a module's main function receives, and the module `splitbrain` that it imports.
 *
 * An incoming message goes to the oldest pending `node.receive()`, or else to every `onMessage` handler. If there is
 * neither, it waits in the inbox.
 */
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

/** The results of `defineNode`. A `perBoot` collection is emptied before each boot. */
export const definitions = perBoot<Definition[]>([]);

/** Takes a main function and an optional declaration, in either order. */
function defineNode(...parameters: unknown[]): Definition {
  const main = parameters.find((parameter) => typeof parameter === "function") as NodeMain | undefined;
  if (main === undefined) throw new TypeError("defineNode needs a main function: defineNode(async (node) => { … })");
  const definition = {
    main,
    declaration: (parameters.find((parameter) => typeof parameter === "object") ?? {}) as Definition["declaration"],
  };
  definitions.push(definition);
  return definition;
}

/** The host turns a model's definition into a model. */
export const library = { defineNode, defineModel: (definition: unknown) => definition, equal, ms, seconds, us };

/** What `node.fail`, `node.redirect` and `node.unknown` return. An unknown outcome sends no reply. */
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

const reservedTypes = new Set([WRAPPED, ...socketTypes]);
const inbox = perBoot<Received[]>([]);
const pendingReceives = perBoot<((received: Received) => void)[]>([]);
const messageHandlers = perBoot<((message: any, from: string) => unknown)[]>([]);
export const requestHandlers = perBoot(new Map<string, RequestHandler>());
/** Requests wait here until their handler is registered. */
let unservedRequests: { readonly number: number; readonly request: NodeRequest }[] = [];

// The state of `node.show`, which takes either fields or a function that returns them.
let fixedFields: object | undefined;
let hasNewFields = false;
let readFields: (() => object) | undefined;

onReset(() => {
  unservedRequests = [];
  fixedFields = undefined;
  hasNewFields = false;
  readFields = undefined;
});

export function createNode(): AsyncNode {
  return {
    id: boot.id,
    address: addressOf(boot.id),
    nodes: [...boot.nodes],
    peers: boot.nodes.filter((name) => name !== boot.id),
    options: boot.options,
    send,
    receive: () =>
      new Promise((resolve) => {
        if (inbox.length > 0) resolve(inbox.shift() as Received);
        else pendingReceives.push(resolve);
      }),
    onMessage(handler) {
      requireFunction(handler, "handler");
      messageHandlers.push(handler);
      for (const received of inbox.splice(0)) queueIo(() => deliver(received));
    },
    onRequest(operation, handler) {
      if (typeof operation !== "string") {
        throw new TypeError('node.onRequest needs an operation: node.onRequest("read", handler)');
      }
      requireFunction(handler, "handler");
      requestHandlers.set(operation, handler);

      const earlier = unservedRequests;
      unservedRequests = [];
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

/** A message with a `type` property is sent unchanged, so that traces show that type. Any other value is wrapped. */
function send(to: string, message: any): void {
  if (!host.hasNode(to)) throw new RangeError(`node.send: there is no node ${String(to)}`);

  const hasOwnType = typeof message?.type === "string" && Object.hasOwn(message, "type") && !("toJSON" in message);
  const needsWrapping = !hasOwnType || reservedTypes.has(message.type);
  host.send(to, needsWrapping ? { type: WRAPPED, body: message } : message);
}

/** Called by the host with a message from another node's `node.send`. */
export function onUserMessage(sent: any, from: string): void {
  const message = copyIn(sent.type === WRAPPED ? sent.body : sent);
  queueIo(() => deliver({ from, message }));
}

function deliver(received: Received): void {
  if (pendingReceives.length > 0) pendingReceives.shift()?.(received);
  else if (messageHandlers.length === 0) inbox.push(received);
  else for (const handler of messageHandlers) handler(received.message, received.from);
}

/**
 * Runs a request's handler and replies. `number` identifies the request to the host. An `Outcome` may be returned or
 * thrown; any other error stays unhandled.
 */
export function serve(number: number, request: NodeRequest): void {
  const handler = requestHandlers.get(request.f);
  if (handler === undefined) {
    unservedRequests.push({ number, request });
    return;
  }

  const reply = (result: unknown): void =>
    host.reply(number, result instanceof Outcome ? result.reply : { type: "ok", value: result });
  void new Promise((resolve) => resolve(handler(request))).then(reply, (error: unknown) => {
    if (!(error instanceof Outcome)) throw error;
    reply(error);
  });
}

/** Passes the fields of `node.show` to the host. Called at the end of every event. */
export function publishFields(): void {
  if (readFields !== undefined) {
    host.show(fixedFields === undefined ? readFields() : { ...fixedFields, ...readFields() });
  } else if (hasNewFields) host.show(fixedFields as object);
  hasNewFields = false;
}
