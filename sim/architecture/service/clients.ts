/**
 * Runs a broker's client programs (the producer and consumer of Kafka or the work queue) inside a service's instance.
 * They were written for simulated clients, so `ProgramContext` imitates a client's context on the service's node.
 *
 * A standalone consumer simulates processing a message by setting a *work timer*. Here that timer is never set: the
 * service's handler runs instead, and `settleMessage` calls the timer's handler when it succeeds. The timer's key names
 * the *worker*, and a *receipt* identifies the delivery that the worker has. A *use* is the broker's name in `uses`.
 */
import {
  copyState,
  type AnyMessage,
  type ClientCtx,
  type ClientProgram,
  type Completion,
  type DurationRange,
  type LogLevel,
  type NodeId,
  type Operation,
  type Value,
} from "../../protocol.ts";
import { outside } from "../../protocol/parts.ts";
import { SESSION, sessionOn, spaced, type Delivery, type ForClient, type HostCtx, type Table } from "../messages.ts";
import type { Use } from "../wiring.ts";
import type { Instance, Source } from "./state.ts";

type Kind = "producer" | "consumer";

/** What stays the same for one client during a boot. */
interface Session {
  readonly use: Use;
  readonly kind: Kind;
  /** Its key in `state.clients`, and the prefix of its timers' keys. */
  readonly slot: string;
  /** The client's address, made of its node, kind and incarnation. */
  readonly self: string;
  readonly program: ClientProgram;
  readonly options: unknown;
  readonly nodes: readonly NodeId[];
  readonly brokers: readonly NodeId[];
}

const sessions = new WeakMap<HostCtx, Map<string, Session>>();

function sessionOf({ wiring, service, ctx }: Instance, name: string, kind: Kind): Session {
  const slot = spaced(name, kind);
  const known = sessions.get(ctx) ?? new Map<string, Session>();
  if (known.has(slot)) return known.get(slot)!;
  const use = wiring.uses[name]!;
  const broker = use.model.broker!;
  const session: Session = {
    use,
    kind,
    slot,
    self: sessionOn(ctx.self, kind, ctx.incarnation),
    program: kind === "producer" ? broker.producer : broker.consumer(service.name),
    options: { ...ctx.options[name], ...use.model.fixed, ...broker.clientOptions[kind] },
    nodes: Object.keys(use.roles).flatMap((role) => ctx.nodesOf(role)),
    brokers: use.serving.flatMap((role) => ctx.nodesOf(role)),
  };
  sessions.set(ctx, known.set(slot, session));
  return session;
}

/** The program's own operations, such as Kafka's polls, are not part of the architecture's history. */
const UNRECORDED = -1;

class ProgramContext implements ClientCtx<any, string, any, any> {
  readonly self: string;
  readonly kind: string;
  readonly nodes: readonly NodeId[];
  readonly brokers: readonly NodeId[];
  readonly options: unknown;
  readonly rules: unknown;
  /** The keys of the work timers that the program has set. */
  readonly started: string[] = [];
  readonly #instance: Instance;
  readonly #session: Session;

  constructor(instance: Instance, session: Session) {
    this.#instance = instance;
    this.#session = session;
    this.self = session.self;
    this.kind = session.kind;
    this.nodes = session.nodes;
    this.brokers = session.brokers;
    this.options = session.options;
    this.rules = session.use.model.protocol.rules;
  }

  get now(): number {
    return this.#instance.ctx.now;
  }

  send(to: NodeId, message: AnyMessage): void {
    const name = outside(this.#session.use.name, message.type);
    this.#instance.ctx.sendAs(name, to, Object.assign({ [SESSION]: this.self }, message));
  }

  setTimer(name: string, after: DurationRange, key = ""): void {
    if (name === this.#session.use.model.broker!.workTimer) this.started.push(key);
    else this.#instance.ctx.setTimer("client", after, `${this.#session.slot} ${name} ${key}`);
  }

  cancelTimer(name: string, key = ""): void {
    this.#instance.ctx.cancelTimer("client", `${this.#session.slot} ${name} ${key}`);
  }

  invoke(f: string, key: string, value: Value): Operation {
    return { operation: UNRECORDED, sequence: 0, f, key, value };
  }

  complete({ operation }: Operation, completion: Completion): void {
    if (operation === UNRECORDED) return;
    const reply =
      completion.type === "ok" ? { type: "ok" as const } : { type: "fail" as const, error: completion.error };
    this.#instance.agenda.push({ type: "sent", attempt: operation, reply });
  }

  isOpen({ operation }: Operation): boolean {
    return this.#instance.state.calls.has(operation);
  }

  pick<Item>(list: readonly Item[]): Item {
    return this.#instance.ctx.pick(list);
  }

  emit(event: string, fields?: Table<Value>): void {
    this.#instance.ctx.emit(outside(this.#session.use.name, event), fields);
  }

  sometimes(name: string): void {
    this.#instance.ctx.sometimes(outside(this.#session.use.name, name));
  }

  log(level: LogLevel, text: string, fields?: Table<Value>): void {
    this.#instance.ctx.log(level, text, fields);
  }
}

/**
 * Runs one step of a client program, booting it first if necessary, and queues a handler's input for each work timer
 * that it set. The stored state is frozen and may be shared with a copy of the world, so the program works on a copy.
 */
function drive(instance: Instance, session: Session, step: (state: any, ctx: ProgramContext) => void): void {
  const { clients } = instance.state;
  const ctx = new ProgramContext(instance, session);
  const stored = clients[session.slot];
  const state = stored === undefined ? session.program.boot(ctx) : copyState(stored);
  step(state, ctx);
  // The runtime does not look inside a frozen record, which saves freezing every table of each copy.
  clients[session.slot] = Object.freeze(state);
  const { name: use, model } = session.use;
  for (const worker of ctx.started) {
    const { delivery, receipt } = model.broker!.working(state, worker)!;
    instance.agenda.push({ type: "input", handler: use, delivery, source: { type: "broker", use, worker, receipt } });
  }
}

export function startConsumer(instance: Instance, use: string): void {
  drive(instance, sessionOf(instance, use, "consumer"), () => {});
}

/** A producer starts with its first message. */
export function produce(instance: Instance, use: string, attempt: number, delivery: Delivery): void {
  const session = sessionOf(instance, use, "producer");
  const f = session.use.model.broker!.send;
  const operation = { operation: attempt, sequence: attempt, f, key: delivery.key, value: delivery };
  drive(instance, session, (state, ctx) => session.program.onOperation[f]!(state, operation, ctx));
}

export function onClientMessage(instance: Instance, { use, session: name, body }: ForClient, from: NodeId): void {
  const session = sessionOf(instance, use, name.includes(":producer.") ? "producer" : "consumer");
  if (session.self !== name) return; // It is for an earlier boot.
  drive(instance, session, (state, ctx) => session.program.onMessage[body.type]!(state, body as never, from, ctx));
}

export function onClientTimer(instance: Instance, timer: string): void {
  const [use, kind, name, ...key] = timer.split(" ") as [string, Kind, string, ...string[]];
  const session = sessionOf(instance, use, kind);
  drive(instance, session, (state, ctx) => session.program.onTimer![name]!(state, ctx, key.join(" ")));
}

/**
 * Reports a handler's outcome to the consumer. Returns false if the handler failed and the broker cannot take the
 * message back, so that the service must retry it itself.
 */
export function settleMessage(
  instance: Instance,
  source: Extract<Source, { type: "broker" }>,
  hasSucceeded: boolean,
): boolean {
  const { use, worker, receipt } = source;
  const session = sessionOf(instance, use, "consumer");
  const broker = session.use.model.broker!;
  // A worker that has lost its lease has moved on, but nothing stops the handler that it had started.
  if (broker.working(instance.state.clients[session.slot], worker)?.receipt !== receipt) return true;
  if (hasSucceeded) {
    drive(instance, session, (state, ctx) => session.program.onTimer![broker.workTimer]!(state, ctx, worker));
  } else if (broker.reject === undefined) return false;
  else drive(instance, session, (state, ctx) => broker.reject!(state, ctx, worker));
  return true;
}
