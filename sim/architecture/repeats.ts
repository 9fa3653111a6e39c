/**
 * Counts effects that one client's request has had more than once, such as a second charge or a second email.
 *
 * Each handler and call has a *path*: the chain of handlers and calls from that request. A retry or a redelivery has
 * the path of the first attempt, while two calls in a loop have different ones. So a path done twice is a repeat.
 *
 * A client's retry is a new *attempt*, identified by its `cause`. It has the same paths too, but counts only by its
 * net effect: clients may repeat a read or an idempotent write, or take and release a lock again. For example, a client
 * retries `order` after a timeout. If both attempts add 5 to a balance, the second is counted. If both write
 * `status = "paid"`, it is not.
 *
 * A *task* is one execution of a handler. A *copy* is a store that `follows` another, which is its source. A *sink* is
 * a handler that a service calls and that calls nothing itself. It stands for an external system, such as a mailer, so
 * running it is itself an effect. A repeat is counted by emitting an event through `at`.
 */
import { getOrAdd } from "../data/maps.ts";
import { equal, type EventMetric, type Observation, type Observer, type Value } from "../protocol.ts";
import { outside } from "../protocol/parts.ts";
import type { CallStarted, HandlerEnded, HandlerReceived } from "../trace/architecture.ts";
import { valueAfter, type Table, type Written } from "./messages.ts";
import { isBuiltIn } from "./service/built-ins.ts";
import type { Use, Wiring } from "./wiring.ts";

interface RunningHandler {
  readonly service: string;
  readonly path: number;
  readonly cause: number;
  readonly node: number;
  /** True until it makes a call, if a service called it for a request other than a read. */
  readonly isSink: boolean;
  /** Its calls so far, by target and key. */
  readonly made: readonly string[];
}

/** What one attempt of a client has done to one key. */
interface Change {
  readonly store: string;
  readonly isCopy: boolean;
  readonly before: Value;
  /** As if no other request had written in between. */
  after: Value;
  /** Its writes that changed the value, and that another attempt had made too. */
  repeats: number;
}

/** An attempt with a running handler. Its net effect is known when the last one ends. */
interface Attempt {
  /** By store and key. */
  readonly changes: Map<string, Change>;
  /** The services of its handlers that ended in another attempt too. */
  readonly repeatedHandlers: string[];
  runningHandlers: number;
}

interface Memory {
  /** Numbers the paths, so that a long chain has a short name. */
  readonly paths: Map<string, number>;
  readonly tasks: Map<number, RunningHandler>;
  /** By call: its path. */
  readonly calls: Map<number, number>;
  /** By the path of a handler, or of a write with its key: the client's attempts that have done it. */
  readonly done: Map<string, readonly number[]>;
  /** By cause. */
  readonly attempts: Map<number, Attempt>;
  /** The client's attempts that have repeated a write. */
  readonly harmful: Set<number>;
  /** The attempts of a client's `read` or `get`. A service that they call is a backend, and not a sink. */
  readonly reads: Set<number>;
  /** By store and key. */
  readonly values: Map<string, Value>;
  /** By request, store, key and value: the handler that wrote it first. */
  readonly writers: Map<string, string>;
}

function pathOf({ paths }: Memory, name: string): number {
  return getOrAdd(paths, name, () => paths.size);
}

/** Records a path as done. Returns which attempt had done it before: this one, only another one, or none. */
function recordDone({ done }: Memory, path: string, cause: number): "same" | "other" | "none" {
  const causes = done.get(path) ?? [];
  if (causes.includes(cause)) return "same";
  done.set(path, [...causes, cause]);
  return causes.length > 0 ? "other" : "none";
}

function attemptOf({ attempts }: Memory, cause: number): Attempt {
  return getOrAdd(attempts, cause, () => ({ changes: new Map(), repeatedHandlers: [], runningHandlers: 0 }));
}

/** Ends an attempt, and counts its repeated writes to the keys that it left changed. */
function countNetEffect(memory: Memory, cause: number, at: Observation): void {
  const { changes, repeatedHandlers } = attemptOf(memory, cause);
  memory.attempts.delete(cause);

  const lasting = [...changes.values()].filter(({ before, after, repeats }) => repeats > 0 && !equal(before, after));
  if (lasting.some(({ isCopy }) => !isCopy)) memory.harmful.add(cause);
  const isHarmful = memory.harmful.has(cause);

  // A copy's repeats count only if the source had none. If the source was changed again, the copy has to follow.
  for (const { store, repeats } of lasting.filter(({ isCopy }) => !isCopy || !isHarmful)) {
    for (let count = 0; count < repeats; count += 1) at.emit(`${store}.repeated`);
  }
  if (isHarmful) for (const service of repeatedHandlers) at.emit("handler.repeated", { service });
}

/** A handler has returned, failed or crashed. */
function onEnded(memory: Memory, task: number, at: Observation): void {
  const cause = memory.tasks.get(task)?.cause;
  if (cause === undefined) return;
  memory.tasks.delete(task);
  const attempt = attemptOf(memory, cause);
  attempt.runningHandlers -= 1;
  if (attempt.runningHandlers === 0) countNetEffect(memory, cause, at);
}

/** A handler has started. `parent` is the call that led to it. Without one, its path starts at the input's `id`. */
function onReceived(memory: Memory, received: HandlerReceived, at: Observation): void {
  const { task, parent, service, handler, cause, id } = received;
  const origin = parent === null ? id : (memory.calls.get(parent) ?? `task ${task}`);
  const path = pathOf(memory, `${origin} ${service}.${handler}`);

  if (parent === null && (handler === "read" || handler === "get")) memory.reads.add(cause);
  const mayBeSink = parent !== null && !memory.reads.has(cause);
  memory.tasks.set(task, { service, path, cause, node: at.source, isSink: mayBeSink, made: [] });
  attemptOf(memory, cause).runningHandlers += 1;
}

/** Counts a handler that has now run to its end twice. After a client's retry, only a sink counts at once. */
function onReturned(memory: Memory, { task }: HandlerEnded, at: Observation): void {
  const { service, path, cause, isSink } = memory.tasks.get(task)!;
  const earlier = recordDone(memory, String(path), cause);
  const isRepeat = earlier === "same" || (earlier === "other" && isSink);
  if (isRepeat) at.emit("handler.repeated", { service });
  else if (earlier === "other") attemptOf(memory, cause).repeatedHandlers.push(service); // The net effect decides.
  onEnded(memory, task, at);
}

/** Gives a call its path. `isCounted` is false for a read, and for `next`, since a gap in a sequence does no harm. */
function onCall(memory: Memory, { task, call, target, method, key, items }: CallStarted, isCounted: boolean): void {
  const running = memory.tasks.get(task)!;
  if (!isCounted) {
    memory.tasks.set(task, { ...running, isSink: false });
    return;
  }

  // A batch's first key may be a new one in each attempt.
  const name = `${target}.${method} ${items ? "" : key}`;
  // Equal calls of one handler are numbered, so that a loop's second call is not taken for a repeat of its first.
  const occurrence = running.made.filter((made) => made === name).length;
  memory.tasks.set(task, { ...running, isSink: false, made: [...running.made, name] });
  memory.calls.set(call, pathOf(memory, `${running.path} ${occurrence} ${name}`));
}

/** Whether a different handler has made this same write for the same request, as the worker of a retry queue may. */
function isByAnotherHandler({ writers }: Memory, store: string, { cause, key, value, amount, by }: Written): boolean {
  const effect = JSON.stringify([cause, store, key, value, amount]);
  if (!writers.has(effect)) writers.set(effect, by);
  return writers.get(effect) !== by;
}

/** A repeat within one attempt counts at once. A repeat of another attempt's write waits for the net effect. */
function onWrite(memory: Memory, store: string, write: Written, isCopy: boolean, at: Observation): void {
  const { call, cause, key } = write;
  // Only counted calls have a path.
  if (!memory.calls.has(call)) return;

  const storeKey = `${store}/${key}`;
  const before = memory.values.get(storeKey) ?? null;
  const after = valueAfter(write, before);
  memory.values.set(storeKey, after);

  const { changes, runningHandlers } = attemptOf(memory, cause);
  const change = getOrAdd(changes, storeKey, () => ({ store, isCopy, before, after: before, repeats: 0 }));
  change.after = valueAfter(write, change.after);

  const earlier = recordDone(memory, `${memory.calls.get(call)} ${key}`, cause);
  const repeatsAnotherHandler = !isCopy && isByAnotherHandler(memory, store, write);
  const repeatsThisAttempt = !isCopy && earlier === "same";
  if (earlier === "other" && !equal(before, after)) change.repeats += 1;
  else if (repeatsAnotherHandler || repeatsThisAttempt) at.emit(`${store}.repeated`);

  // The write landed after the attempt's last handler had ended, so nothing else will count it.
  if (runningHandlers === 0) countNetEffect(memory, cause, at);
}

/**
 * The methods whose repeats do no harm. Only a bundled store has `contents`. In a user's store, `scan` and `next` may
 * mean anything.
 */
function uncountedMethods(store: Use["model"]["store"]): string[] {
  if (!store) return [];
  return store.contents ? ["read", "scan", "next"] : ["read"];
}

/** The metrics `STORE.repeated` for each store that is not a copy, and `handlers.repeated`. */
export function repeatMetrics({ uses, sources }: Wiring): Table<EventMetric> {
  const stores = Object.keys(uses).filter((name) => uses[name]!.model.store);
  // `sources` maps each copy to its source. Copies get no metric here, and writes to a cache copy are not even tracked.
  const counted = stores.filter((name) => !(name in sources));
  const watched = stores.filter((name) => !(name in sources && uses[name]!.model.store!.isCache));

  const onWritten = (store: string) => (memory: Memory, write: Written, at: Observation) =>
    onWrite(memory, store, write, store in sources, at);
  const derivedBy: Observer<Memory> = {
    begin: () => ({
      paths: new Map(),
      tasks: new Map(),
      calls: new Map(),
      done: new Map(),
      attempts: new Map(),
      harmful: new Set(),
      reads: new Set(),
      values: new Map(),
      writers: new Map(),
    }),
    onEvent: {
      "handler.received": onReceived,
      "handler.returned": onReturned,
      "handler.failed": (memory, { task }: HandlerEnded, at) => onEnded(memory, task, at),
      "call.started"(memory, call: CallStarted) {
        const uncounted = uncountedMethods(uses[call.target]?.model.store);
        if (!isBuiltIn(call.target)) onCall(memory, call, !uncounted.includes(call.method));
      },
      ...Object.fromEntries(watched.map((store) => [outside(store, "call.written"), onWritten(store)])),
    },
    onCrash(memory, at) {
      for (const [task, { node }] of memory.tasks) if (node === at.source) onEnded(memory, task, at);
    },
    onEnd(memory, at) {
      for (const cause of memory.attempts.keys()) countNetEffect(memory, cause, at);
    },
  };

  const metric = (event: string, summary: string): EventMetric => ({ event, harm: "tolerated", derivedBy, summary });
  const ofStore = (store: string): EventMetric =>
    metric(
      `${store}.repeated`,
      `Writes that ${store} applied again: after a retry or a redelivery, or from another handler of the same request.`,
    );
  return {
    ...Object.fromEntries(counted.map((store) => [`${store}.repeated`, ofStore(store)])),
    "handlers.repeated": {
      ...metric("handler.repeated", "Handlers that ran to their end again after a retry or a redelivery."),
      by: ["service"],
    },
  };
}
