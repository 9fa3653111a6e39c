/**
 * The program that Maelstrom's clients and services run. Each client talks to one node, and never retries.
 *
 * An operation is usually one call: a request with a `msg_id`, and the reply to it. A workload may add a follow-up
 * call, as kafka commits its offsets after a poll. The operation then completes with its first result, whatever the
 * reply to the follow-up is. An endpoint with a service's name, such as `lin-kv`, runs that service instead.
 */
import type { ClientCtx, ClientProgram, Completion, Operation, Value } from "../../protocol.ts";
import { errorBody, errorName, isDefinite, type Body } from "./messages.ts";
import { serviceNames, services } from "./services.ts";
import type { Consumer, Options, Workload } from "./workloads/workload.ts";

type Context = ClientCtx<any, never, Options>;

interface PendingCall {
  readonly id: number;
  readonly operation: Operation;
  readonly type: string;
  /** The operation's result, if this call only follows up on it. */
  readonly value?: Value;
}

interface State extends Consumer {
  lastId: number;
  calls: readonly PendingCall[];
  /** The state of a service, in a list so that it is frozen as a whole. Empty on a client. */
  service: readonly unknown[];
}

/** The history's name for the one set or counter, however many keys a scenario has. */
const ONLY_KEY = "k1";
const FINAL_READER_PREFIX = "final-";
/** Whether this is the client that makes a node's final reads. */
export const isFinalReader = (name: string): boolean => name.startsWith(FINAL_READER_PREFIX);

/** A handler table for messages of every type. */
export const forEveryType = <Handler>(handler: Handler): { readonly [type: string]: Handler } =>
  new Proxy(
    {},
    { get: (_, type) => (typeof type === "string" && type !== "toJSON" ? handler : undefined), has: () => true },
  );

/** Clients are assigned to nodes round robin. The final reader `final-n2` talks to `n2`. */
function nodeOf({ self, nodes }: Context): string {
  if (isFinalReader(self)) return self.slice(FINAL_READER_PREFIX.length);
  const clientNumber = Number.parseInt(self.slice(1), 10);
  return nodes[(clientNumber - 1) % nodes.length] as string;
}

/** Sends a request to the client's node, and forgets the calls whose operations have ended. */
function call(state: State, ctx: Context, request: Body, context: Pick<PendingCall, "operation" | "value">): void {
  state.lastId += 1;
  const id = state.lastId;
  const stillOpen = state.calls.filter(({ operation }) => ctx.isOpen(operation));
  state.calls = [...stillOpen, { ...context, id, type: request.type }];
  ctx.send(nodeOf(ctx), { ...request, msg_id: id });
}

/** How an operation ends after any reply but `_ok`. Only a definite error is a "fail". "info" is an unknown outcome. */
function failure(workload: Workload, operation: Operation, reply: Body): Completion {
  if (reply.type !== "error") return { type: "info", error: `unexpected ${reply.type}` };
  const name = errorName(reply["code"]);
  const error = name ?? `error ${reply["code"] as number}`;
  const override = name && workload.onError?.(operation, name);
  return override ?? { type: isDefinite(name) ? "fail" : "info", error };
}

function onReply(workload: Workload, state: State, reply: Body, ctx: Context): void {
  const pending = state.calls.find(({ id }) => id === reply["in_reply_to"]);
  if (pending === undefined || !ctx.isOpen(pending.operation)) return;
  const { operation, type, value } = pending;
  state.calls = state.calls.filter((other) => other !== pending);

  let next: ReturnType<Workload["onReply"]>;
  if (value !== undefined) next = { type: "ok", value };
  else if (reply.type === `${type}_ok`) next = workload.onReply(operation, reply, state, isFinalReader(ctx.self));
  else next = failure(workload, operation, reply);

  // "then" asks for a follow-up call, which carries the operation's result until its own reply arrives.
  if (next.type === "then") return call(state, ctx, next.request, { operation, value: next.value });
  if (next.type === "ok") workload.onDone?.(operation, next.value ?? null, state);
  ctx.complete(operation, next);
}

/** Answers one request to the service that this endpoint runs. */
function serve(state: State, request: Body, from: string, ctx: Context): void {
  // Answering an error could start an endless exchange of errors.
  if (request.type === "error") return;

  const service = services[ctx.self]!;
  const [current] = state.service;
  const [next, reply] = service.serves.includes(request.type)
    ? service.handle(current, request, from, (list) => ctx.pick(list))
    : [current, errorBody("not-supported", `${ctx.self} serves ${service.serves.join(", ")}`)];
  state.service = [next];
  ctx.send(from, { ...reply, in_reply_to: request["msg_id"] ?? null });
}

export function clientProgram(workload: Workload): ClientProgram<State, any, never, Options> {
  // A workload without `keys` has a single set or counter.
  const hasOneObject = workload.keys === undefined;
  const onOperation = (state: State, operation: Operation, ctx: Context): void => {
    const isFinal = isFinalReader(ctx.self);
    if (hasOneObject && operation.key !== ONLY_KEY) {
      return ctx.complete(operation, { type: "fail", error: "no such key" });
    }

    const isSerial = workload.isSerial === true && !isFinal;
    if (isSerial && state.calls.some((other) => ctx.isOpen(other.operation))) {
      throw new Error("this workload allows one operation at a time for each client; use workload.think, not rate");
    }
    call(state, ctx, workload.request(operation, state, isFinal), { operation });
  };

  const onMessage = (state: State, body: Body, from: string, ctx: Context): void =>
    serviceNames.includes(ctx.self) ? serve(state, body, from, ctx) : onReply(workload, state, body, ctx);

  return {
    services: serviceNames,
    generator(options, keys) {
      const generate = workload.generator?.(options, keys) ?? ((operation) => operation);
      return (operation, below) => generate(hasOneObject ? { ...operation, key: ONLY_KEY } : operation, below);
    },
    boot: ({ self }) => ({
      lastId: 0,
      calls: [],
      positions: {},
      service: serviceNames.includes(self) ? [services[self]!.initial] : [],
    }),
    onOperation: Object.fromEntries(Object.keys(workload.operations).map((f) => [f, onOperation])),
    onMessage: forEveryType(onMessage),
  };
}
