/**
 * Records what an architecture's handlers did, so that a violation can be reported as a story: the steps of the
 * requests involved, in order of time.
 *
 * Steps are grouped by `cause`, the id that all handlers and calls resulting from one client request or one tick share.
 * This file calls such a group a request.
 *
 * - A *tick* is one execution of a periodic job, and a *task* is one execution of a handler.
 * - An `Entry` is a recorded step: a call to a store or service, or another fact such as a crash.
 * - `keys` are the keys that the violation is about, and `until` is the id of a trace event.
 *
 * `event` records during the run. Afterwards `writersOf`, `skippersOf` and `causeOf` find the requests involved, and
 * `storyOf` turns them into the steps of the report.
 */
import { getOrAdd } from "../../data/maps.ts";
import type { ChangeFact, ChangeStep, ChangeStory, SeenWrite } from "../../explain/changes.ts";
import type { ArchitectureFacts } from "../../runtime/architecture.ts";
import type { CallEnded, CallStarted, CallWritten, HandlerEnded, HandlerReceived } from "../../trace/architecture.ts";
import type { TraceEvent } from "../../trace/event.ts";
import { isCall, isWrite, keysOf, shownOf, shownRows } from "./change-entries.ts";
import type { Call, CallEntry, Entry, Task } from "./change-entries.ts";
import { SeenWrites, type RowWrite } from "./seen-writes.ts";
import { scansPast } from "./skipped-rows.ts";

/** Limits on memory. The oldest request is dropped first, and a long request keeps its first and its last steps. */
const MAX_REQUESTS = 20_000;
const FIRST_STEPS = 12;
const LAST_STEPS = 500;
/**
 * A story also shows the requests whose writes were read. At most `racing` of them, which overlapped the read or
 * failed, are shown with their other steps. Up to `total`, further ones are shown with only that write.
 */
const MAX_WRITERS = { racing: 3, total: 8 };

interface RequestLog {
  /** Its recorded steps. `omitted` counts those that were dropped from the middle. */
  readonly kept: Entry[];
  omitted: number;
  /** The keys that it tried to write, each with the event of its first attempt. */
  readonly written: Map<string, number>;
  /** One of its handlers threw or crashed. */
  isBroken: boolean;
  /** The operation's number, if a client's request started these entries. */
  operation?: number;
}

const writerOf = ({ entry }: RowWrite): number => entry.call.task.input.cause;

/** Reduces the result of a scan to the rows that are shown, and counts the others. */
function withFewRows(fact: ChangeFact, keys: readonly string[]): ChangeFact {
  if (fact.type !== "call" || fact.method !== "scan" || fact.ended === undefined) return fact;
  const { reply } = fact.ended;
  if (!Array.isArray(reply.value)) return fact;
  const value = shownRows(reply.value, keys);
  const otherRows = reply.value.length - value.length;
  return value === reply.value ? fact : { ...fact, ended: { ...fact.ended, reply: { ...reply, value }, otherRows } };
}

export class ChangeJournal {
  readonly #facts: ArchitectureFacts;
  readonly #byCause = new Map<number, RequestLog>();
  /** The number of a client's operation, by the id of its `invoke` event. */
  readonly #operations = new Map<number, number>();
  /** The request's `cause`, by the number of its client's operation. */
  readonly #causes = new Map<number, number>();
  /** The tasks and the calls in progress. */
  readonly #tasks = new Map<number, Task>();
  readonly #calls = new Map<number, Call>();
  /** A cache of the source location of each call of a task. */
  readonly #places = new WeakMap<Task, readonly (string | undefined)[]>();
  readonly #faults = new Map<number, { event: number; atNs: number; fault: string; data: unknown; forNs?: number }>();

  constructor(facts: ArchitectureFacts) {
    this.#facts = facts;
  }

  event(event: TraceEvent): void {
    if (event.kind === "invoke") this.#operations.set(event.id, event.operation);
    if (event.kind === "crash") return this.#onCrash(event);
    if (event.kind === "fault" || event.kind === "faultEnd") return this.#onFault(event);
    if (event.kind !== "emit") return;
    switch (event.name) {
      case "handler.received":
        return this.#onInput(event, event.data as HandlerReceived);
      case "handler.returned":
      case "handler.failed":
        return this.#onEnded(event, event.data as HandlerEnded);
      case "call.started":
        return this.#onCall(event, event.data as CallStarted);
      case "call.retried":
      case "call.ended":
        return this.#onAttempt(event, event.data as CallEnded);
    }

    if (!event.name.endsWith("/call.written")) return;
    const { cause, key, value } = event.data as CallWritten;
    const store = event.name.slice(0, event.name.indexOf("/"));
    this.#add(cause, event, { fact: { type: "written", store, key, ...(value !== undefined && { value }) } });
  }

  #onInput(event: TraceEvent, input: HandlerReceived): void {
    const { task, cause, parent, service, handler, key, value } = input;
    if (input.operation !== undefined) this.#causes.set(input.operation, cause);
    this.#tasks.set(task, { input, node: event.node, calls: [] });
    if (input.isTick) return this.#add(cause, event, { fact: { type: "tick", handler } });

    // A consumer's handler is named after what it consumes. `caller` is null if no other handler's call caused the
    // input.
    const isConsumer = this.#facts.layout.arrows.some((arrow) => arrow.from === handler && arrow.to === service);
    const caller = parent === null ? null : (this.#calls.get(parent)?.task.input.service ?? "a service");
    this.#add(cause, event, { fact: { type: "input", from: isConsumer ? handler : caller, handler, key, value } });
    if (input.operation !== undefined) this.#byCause.get(cause)!.operation = input.operation;
  }

  #onEnded(event: TraceEvent, { task, error }: HandlerEnded): void {
    const { cause, service, handler, operation } = this.#tasks.get(task)!.input;
    this.#tasks.delete(task);
    if (error === undefined && operation !== undefined) this.#add(cause, event, { fact: { type: "responded" } });
    if (error !== undefined) {
      this.#add(cause, event, { fact: { type: "threw", handler: `${service}.${handler}`, error } });
    }
  }

  #onCall(event: TraceEvent, started: CallStarted): void {
    const task = this.#tasks.get(started.task)!;
    const call = { task, started, startNs: event.time };
    task.calls.push(call);
    this.#calls.set(started.call, call);
    // An assertion is a step only if it carries a value.
    if (started.target !== "assert" || started.value !== undefined) this.#add(task.input.cause, event, { call });
  }

  #onAttempt(event: TraceEvent, ended: CallEnded): void {
    const call = this.#calls.get(ended.call)!;
    if (event.name === "call.retried") {
      return this.#add(call.task.input.cause, event, { fact: { type: "retried", target: call.started.target } });
    }
    call.ended = { ...ended, afterNs: event.time - call.startNs };
    this.#calls.delete(ended.call);
  }

  /** Records a fault at its start, and its length at its end. One with `did: false` had no effect, and is left out. */
  #onFault({ kind, id, time, fault, name, data }: TraceEvent): void {
    const startedFault = this.#faults.get(fault);
    if (startedFault !== undefined) startedFault.forNs = time - startedFault.atNs;
    else if (kind === "fault" && Object(data).did !== false) {
      this.#faults.set(fault, { event: id, atNs: time, fault: name, data });
    }
  }

  #onCrash(event: TraceEvent): void {
    for (const [task, { input, node, calls }] of this.#tasks) {
      if (node !== event.node) continue;
      this.#tasks.delete(task);
      for (const { started } of calls) this.#calls.delete(started.call);
      this.#add(input.cause, event, { fact: { type: "crashed", handler: `${input.service}.${input.handler}` } });
    }
  }

  /** Appends a step to the request `cause`. */
  #add(cause: number, { time, id, node }: TraceEvent, step: { fact: ChangeFact } | { call: Call }): void {
    const log = getOrAdd(this.#byCause, cause, () => ({ kept: [], omitted: 0, written: new Map(), isBroken: false }));
    if (this.#byCause.size > MAX_REQUESTS) this.#byCause.delete(this.#byCause.keys().next().value!);

    log.kept.push({ atNs: time, event: id, node, ...step });
    if ("fact" in step) log.isBroken ||= step.fact.type === "threw" || step.fact.type === "crashed";
    else if (isWrite(step.call)) {
      for (const key of keysOf(step.call.started)) if (!log.written.has(key)) log.written.set(key, id);
    }

    if (log.kept.length > FIRST_STEPS + LAST_STEPS) {
      log.kept.splice(FIRST_STEPS, 1);
      log.omitted += 1;
    }
  }

  /** The requests that tried to write one of these keys, to any store, up to the event `until`. */
  writersOf(keys: readonly string[], until: number): { readonly cause: number; readonly isBroken: boolean }[] {
    return [...this.#byCause]
      .filter(([, { written }]) => keys.some((key) => written.has(key) && written.get(key)! <= until))
      .map(([cause, { isBroken }]) => ({ cause, isBroken }));
  }

  /** The requests whose scans skipped this key: they went past the place of its row without returning it. */
  skippersOf(key: string): number[] {
    const entries = [...this.#byCause.values()].flatMap(({ kept }) => kept);
    return scansPast(key, entries).map(({ call }) => call.task.input.cause);
  }

  /** The request that a client's `invoke` event started. Undefined if it never reached a service. */
  causeOf(invocation: number): number | undefined {
    return this.#causes.get(this.#operations.get(invocation) ?? -1);
  }

  /**
   * The steps to show for the requests `causes`, and for the requests whose writes they read. They are in order of
   * time, with the faults up to the event `until`. Undefined if a request is too old to be known.
   */
  storyOf(
    causes: readonly number[],
    keys: readonly string[],
    nodes: readonly string[],
    until: number,
  ): Pick<ChangeStory, "requests" | "operations" | "steps"> | undefined {
    if (causes.length === 0 || causes.some((cause) => !this.#byCause.has(cause))) return undefined;

    const writes = new SeenWrites([...this.#byCause.values()].flatMap(({ kept }) => kept));
    const shownByCause = this.#shownWith(causes, keys, writes);
    const order = [...shownByCause.keys()].sort((a, b) => this.#keptOf(a)[0]!.event - this.#keptOf(b)[0]!.event);
    const factOf = (entry: Entry): ChangeFact => {
      if (!isCall(entry)) return entry.fact;
      const saw = writes.of(entry.call, keys).map((write) => this.#seenFact(write, order, nodes));
      return withFewRows({ ...this.#factOf(entry.call), ...(saw.length > 0 && { saw }) }, keys);
    };

    const steps = order.flatMap((cause, request) => {
      const { kept, omitted } = this.#byCause.get(cause)!;
      const shownEntries = shownByCause.get(cause)!;
      // A request that is included only for a write lacks its first step, and gets no markers for omitted steps.
      const isOnlyWrite = !shownEntries.has(kept[0]!);
      const requestSteps: ChangeStep[] = [];
      let hidden = 0;

      // Each series of hidden steps becomes one "omitted" marker, before the next shown step or at the request's end.
      for (const [index, entry] of kept.entries()) {
        const isShown = shownEntries.has(entry);
        if (index === FIRST_STEPS) hidden += omitted;
        if (!isShown) hidden += 1;
        if (!isShown && index < kept.length - 1) continue;

        const where = { atNs: entry.atNs, event: entry.event, node: nodes[entry.node]!, request };
        if (hidden > 0 && !isOnlyWrite) requestSteps.push({ ...where, type: "omitted", count: hidden });
        if (isShown) requestSteps.push({ ...where, ...factOf(entry), ...(isOnlyWrite && { isOnlyWrite }) });
        hidden = 0;
      }
      return requestSteps;
    });

    const faults = [...this.#faults.values()]
      .filter(({ event }) => event <= until)
      .map((fault): ChangeStep => ({ ...fault, type: "fault", nodes, node: "", request: 0 }));
    const operations = [...new Set(order.flatMap((cause) => this.#byCause.get(cause)!.operation ?? []))];
    return { requests: order.length, operations, steps: [...steps, ...faults].sort((a, b) => a.event - b.event) };
  }

  #keptOf(cause: number): readonly Entry[] {
    return this.#byCause.get(cause)!.kept;
  }

  /** The entries to show, by request: those of `causes`, and those of the requests whose writes they read. */
  #shownWith(causes: readonly number[], keys: readonly string[], writes: SeenWrites): Map<number, Set<Entry>> {
    const lineOf = (call: Call): string => this.#placeOf(call) ?? `${call.started.target} ${call.started.method}`;
    const shown = new Map(causes.map((cause) => [cause, shownOf(this.#keptOf(cause), keys, lineOf)]));
    const readsLatestFirst = (): { read: CallEntry; write: RowWrite }[] =>
      [...shown.values()]
        .flatMap((entries) => [...entries].filter(isCall))
        .sort((a, b) => b.event - a.event)
        .flatMap((read) => writes.of(read.call, keys).map((write) => ({ read, write })));

    // First add the writers that failed, or that were still in progress at the read, with their steps.
    for (const { read, write } of readsLatestFirst()) {
      const cause = writerOf(write);
      const { kept, isBroken } = this.#byCause.get(cause)!;
      const isRacing = isBroken || kept.at(-1)!.event > read.event;
      if (isRacing && !shown.has(cause) && shown.size < causes.length + MAX_WRITERS.racing) {
        shown.set(cause, shownOf(kept, [...keys, write.key], lineOf));
      }
    }

    // Then add every other write that a shown read returned, by itself.
    for (const { write } of readsLatestFirst()) {
      const cause = writerOf(write);
      if (shown.has(cause)) shown.get(cause)!.add(write.entry);
      else if (shown.size < causes.length + MAX_WRITERS.total) shown.set(cause, new Set([write.entry]));
    }
    return shown;
  }

  #seenFact(write: RowWrite, order: readonly number[], nodes: readonly string[]): SeenWrite {
    const { atNs, event, node } = write.entry;
    const request = order.indexOf(writerOf(write));
    const { key, value, isLastOfSeveral } = write;
    const optional = { ...(request >= 0 && { request }), ...(isLastOfSeveral && { isLastOfSeveral }) };
    return { key, atNs, event, node: nodes[node]!, isDelete: value === null, ...optional };
  }

  /** The location in the source from which a call was made. */
  #placeOf(call: Call): string | undefined {
    const { task } = call;
    if (!this.#places.has(task)) {
      // `placesOf` derives the locations from the handler's input and the replies to its earlier calls.
      const replies = task.calls.slice(0, -1).map((earlier) => earlier.ended!.reply);
      this.#places.set(task, this.#facts.placesOf(task.input, replies));
    }
    return this.#places.get(task)![task.calls.indexOf(call)];
  }

  #factOf(call: Call): Extract<ChangeFact, { type: "call" }> & Pick<ChangeStep, "place"> {
    const { started, ended } = call;
    const place = this.#placeOf(call);
    const { task: _task, call: _call, ...called } = started;
    const { call: _same, ...outcome } = ended ?? {};
    return { type: "call", ...called, ...(ended && { ended: outcome as typeof ended }), ...(place && { place }) };
  }
}
