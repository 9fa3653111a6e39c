/** The architecture's own protocol, which runs the services. On a model's node it does nothing. */
import type { AnyProtocol, NodeId, Request } from "../../protocol.ts";
import { consumerField } from "../consumers.ts";
import { mapTable, packetOf, spaced, type Call, type HostCtx } from "../messages.ts";
import type { Use } from "../wiring.ts";
import { onBackoffTimer, onCrashTimer, onRedirectTimer, onReturn, onSleepTimer, onTimeout } from "./calls.ts";
import { onClientMessage, onClientTimer, startConsumer } from "./clients.ts";
import { checkpoint, onChanges, startFeed, tail } from "./feed.ts";
import type { Replayer } from "./replay.ts";
import { boot, type Instance, type State } from "./state.ts";
import { accept, onRedeliverTimer, onWorkTimer, runAgenda } from "./tasks.ts";

export const serviceEvents = {
  "handler.received":
    "A service receives an input. service, handler: its handler; task: its number; key, value, version, id: the input; open: the inputs that the instance has now.",
  "handler.returned": "A handler returns. task: its number.",
  "handler.failed": "A handler throws. service, handler, task, key: as in handler.received; error: the message.",
  "handler.crashed": "A handler calls crash(). service, handler, key: as in handler.received.",
  "assertion.failed": "A handler's assertion fails. service, handler, key: as in handler.received; message: its text.",
  "call.started": "A handler makes a call. task: the handler; call: its number; target, method, key, value: the call.",
  "call.ended": "A call returns or throws, after its last attempt. call: its number; reply: the response.",
  "call.retried": "A service retries a call. service: the caller; target: what it calls; call: its number.",
  "call.timed-out": "An attempt of a call times out. The fields are those of call.retried.",
  "call.refused": "An open circuit breaker fails a call. The fields are those of call.retried.",
};

const ofCalls = ["service", "target"];

export const serviceMetrics: NonNullable<AnyProtocol["metrics"]> = {
  "handlers.inputs": {
    event: "handler.received",
    by: ["service"],
    summary: "Inputs that services received, including retries and redeliveries.",
  },
  "handlers.failures": { event: "handler.failed", by: ["service"], harm: "tolerated", summary: "Handlers that threw." },
  "handlers.crashes": {
    event: "handler.crashed",
    by: ["service"],
    harm: true,
    summary: "Handlers that crashed their process.",
  },
  "handlers.open": {
    event: "handler.received",
    field: "open",
    unit: "count",
    by: ["service"],
    harm: "values",
    summary: "The inputs that are running or waiting in an instance when one arrives, including that one.",
  },
  "calls.retries": { event: "call.retried", by: ofCalls, summary: "Attempts of a call after its first." },
  "calls.timeouts": { event: "call.timed-out", by: ofCalls, harm: "tolerated", summary: "Attempts that timed out." },
  "calls.refused": {
    event: "call.refused",
    by: ofCalls,
    harm: "tolerated",
    summary: "Calls that an open breaker failed.",
  },
};

function onStart(instance: Instance): void {
  const { service, wiring, ctx } = instance;
  for (const use of service.consumes) {
    if (wiring.uses[use]!.model.broker !== undefined) startConsumer(instance, use);
    else if (ctx.self === ctx.nodesOf(service.name)[0]) startFeed(instance, use);
  }
  for (const [handler, period] of Object.entries(service.periods)) ctx.setTimer("every", [0, period], handler);
}

/** Each tick is a separate request. */
function onTick(instance: Instance, handler: string): void {
  const cause = instance.state.last + 1;
  accept(
    instance,
    handler,
    { key: "", value: null, version: 0, id: `tick/${cause}`, cause, parent: null },
    { type: "tick" },
  );
}

function onRequest(instance: Instance, request: Request): void {
  const { operation, f, key, value } = request;
  const cause = instance.state.last + 1;
  const delivery = { key, value, version: 0, id: `operation/${operation}`, cause, parent: null };
  accept(instance, f, delivery, { type: "client", request });
}

function onCall(instance: Instance, { request }: Call): void {
  const { state } = instance;
  if (state.received.has(packetOf(request))) return;
  state.received = state.received.set(packetOf(request), true);
  const { f, key, value, headers, cause, call } = request;
  accept(instance, f, { key, value, ...headers!, cause, parent: call }, { type: "service", request });
}

const NOTHING = Object.freeze({});

/** `brokers`: those whose consumers have something to show. */
function inspect({ running, queued, open, clients, cursors }: State, brokers: readonly Use[]): object {
  if (running === undefined) return NOTHING;
  const shown: { [field: string]: unknown } = { running: running.size, queued: queued.size };
  if (Object.keys(open).length > 0) shown["calls"] = open;
  for (const use in cursors) shown[spaced(use, "cursor")] = cursors[use]!.cursor;
  for (const { name, model } of brokers) {
    const consumer = clients[consumerField(name)];
    if (consumer !== undefined) shown[consumerField(name)] = model.broker!.showConsumer!(consumer);
  }
  return shown;
}

/** Their key is the number of a task or an attempt. */
const NUMBERED_TIMERS = {
  work: onWorkTimer,
  sleep: onSleepTimer,
  timeout: onTimeout,
  backoff: onBackoffTimer,
  redirect: onRedirectTimer,
  redeliver: onRedeliverTimer,
};
const NAMED_TIMERS = { client: onClientTimer, tail, checkpoint, every: onTick, crash: onCrashTimer };

export function serviceProtocol(replayer: Replayer): Omit<AnyProtocol, "name"> {
  const { wiring } = replayer;
  for (const service of Object.values(wiring.services)) replayer.checkParameters(service);
  const brokers = Object.values(wiring.uses).filter(({ model }) => model.broker?.showConsumer !== undefined);

  function step(state: State, ctx: HostCtx, act: (instance: Instance) => void): void {
    const service = wiring.services[ctx.role!];
    if (service === undefined) return;
    const instance = { wiring, replayer, service, options: ctx.options[service.name], state, ctx, agenda: [] };
    act(instance);
    runAgenda(instance);
  }
  const message =
    <Message>(handler: (instance: Instance, message: Message, from: NodeId) => void) =>
    (state: State, body: Message, from: NodeId, ctx: HostCtx) =>
      step(state, ctx, (instance) => handler(instance, body, from));
  const timer = (handler: (instance: Instance, key: string) => void) => (state: State, ctx: HostCtx, key: string) =>
    step(state, ctx, (instance) => handler(instance, key));
  const numbered = (handler: (instance: Instance, id: number) => void) =>
    timer((instance, key) => handler(instance, Number(key)));
  const request = (state: State, given: Request, ctx: HostCtx) =>
    step(state, ctx, (instance) => onRequest(instance, given));

  return {
    boot: (ctx) => (ctx.role! in wiring.services ? boot(ctx) : { checkpoints: {} }),
    durable: ["checkpoints"],
    onStart: (state, ctx) => step(state, ctx, onStart),
    onRequest: Object.fromEntries(wiring.operations.map((f) => [f, request])),
    onMessage: {
      "(call)": message(onCall),
      "(return)": message(onReturn),
      "(client)": message(onClientMessage),
      "(changes)": message(onChanges),
    },
    onTimer: { ...mapTable(NUMBERED_TIMERS, numbered), ...mapTable(NAMED_TIMERS, timer) },
    // The runtime passes on the events of parts only if this handler exists, and the models need their own parts' events.
    onPartEvent() {},
    inspect: (state) => inspect(state, brokers),
  };
}
