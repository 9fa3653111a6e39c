/** One simulated cluster that takes actions while it runs, and writes them down as a scenario. */
import { writeData, type Fields } from "../../../sim/campaign/shrink/data.ts";
import { Story } from "../../../sim/explain/story.ts";
import { withoutMachine } from "../../../sim/run/guard.ts";
import { headerOf } from "../../../sim/run/header.ts";
import { HistoryLog } from "../../../sim/run/logs.ts";
import { formatDuration } from "../../../sim/scenario/values/quantities.ts";
import { TraceEncoder } from "../../../sim/trace/encode.ts";
import type { TraceEvent, TraceHeader } from "../../../sim/trace/event.ts";
import type { ScriptedOperation } from "../../../sim/world/config.ts";
import { World } from "../../../sim/world/world.ts";
import { DELAY_NS, type Action, type Exported, type TimedAction } from "../wire.ts";
import { Calls, type Call } from "./calls.ts";
import { LiveFaults, type LiveFault } from "./faults.ts";
import { LiveError, type Prepared } from "./setup.ts";

/** Rewinding repeats the run, so its length is bounded. */
const MOST_EVENTS = 1_000_000;

export class LiveCluster {
  readonly prepared: Prepared;
  readonly world: World;
  readonly header: TraceHeader;
  readonly history: HistoryLog;
  readonly story: Story;
  /** By the time of the action that started each. */
  readonly calls = new Map<number, Call>();
  /** The `send` events of the messages in flight, by message. */
  readonly sends = new Map<number, TraceEvent>();
  /** The times of the actions that found nothing to act on, as when they are repeated with other options. */
  readonly ineffective = new Set<number>();
  historyLength = 0;
  #actionAt = 0;
  readonly #encoder: TraceEncoder;
  readonly #tracker = new Calls(() => this.world);
  readonly #faults = new LiveFaults();
  readonly #written: { readonly faults: Fields[]; readonly script: Fields[] } = { faults: [], script: [] };
  #disturbedUntil = 0;

  constructor(prepared: Prepared) {
    const { world: config, protocol } = prepared.scenario;
    this.prepared = prepared;
    this.header = headerOf(prepared.scenario);
    this.#encoder = new TraceEncoder(this.header);
    this.history = new HistoryLog(config.nodes.length, this.header.clients);
    this.story = new Story({ names: this.header, timeline: protocol.timeline, atMost: 1000 });
    const sinks = [this.#encoder, this.history, this.story, this.#tracker, { event: this.#observe.bind(this) }];
    const workload = { ...config.workload, script: [] };
    this.world = withoutMachine(() => new World({ ...config, workload }, protocol, { sinks }));
  }

  #observe(event: TraceEvent): void {
    const { kind, message } = event;
    if (kind === "send") this.sends.set(message, { ...event });
    else if (kind === "deliver" || kind === "drop") this.sends.delete(message);
    else if (kind === "fault" && Object(event.data).did === false) this.ineffective.add(this.#actionAt);
    else if (kind === "invoke" || kind === "ok" || kind === "fail" || kind === "info") this.historyLength += 1;
  }

  /** How long every node has been running without a fault. */
  get faultFreeNs(): number {
    const { nodes, now } = this.world;
    return this.#faults.isAnyActive || nodes.some(({ isRunning }) => !isRunning) ? 0 : now - this.#disturbedUntil;
  }

  nodeAt(slot: number): string | undefined {
    return this.header.nodes[this.prepared.slots[slot] ?? -1];
  }

  /** The client that stays with this node. Clients of several kinds, as in Kafka, belong to no node. */
  clientAt(slot: number): string | undefined {
    const { members, clients } = this.world.config.workload;
    return members === undefined && slot < clients ? this.header.clients[slot] : undefined;
  }

  advanceTo(time: number): void {
    if (!withoutMachine(() => this.world.runUntil(time, MOST_EVENTS - this.world.events)))
      throw new LiveError("the session has reached its limit of a million events; rewind, or start over");
  }

  /**
   * Events of one instant run in the order in which they were scheduled, and a scenario schedules an action long before
   * the user thought of it. At an instant without another event, that makes no difference.
   */
  apply(action: TimedAction): void {
    let { at } = action;
    this.#actionAt = at;
    for (this.advanceTo(at - 1); this.world.nextEventAt === at; at += 1) this.advanceTo(at);
    this.advanceTo(at);
    if (action.type === "call") return this.#call(action);
    for (const { item, ...fault } of this.#faultsOf(action)) {
      const written = { at: formatDuration(at), ...item };
      this.#written.faults.push(written);
      const config = {
        ...fault,
        start: { type: "at", at: [at, at] },
        lasts: undefined,
        text: JSON.stringify(written),
      } as const;
      withoutMachine(() => this.world.schedules.inject(config));
      if (action.type !== "skew") this.#disturbedUntil = at + (action.type === "delay" ? DELAY_NS : 0);
    }
  }

  #faultsOf(action: Exclude<Action, { type: "call" }>): LiveFault[] {
    if ("nth" in action) return this.#faults.onMessage(action);
    if (action.type !== "partition") {
      const node = this.nodeAt(action.slot);
      return node === undefined ? [] : this.#faults.onNode(action, node);
    }
    const groups = new Map<number, string[]>();
    for (const slot of this.prepared.slots.keys()) {
      const [group, client] = [action.groups[slot] ?? 0, this.clientAt(slot)];
      groups.set(group, [...(groups.get(group) ?? []), this.nodeAt(slot)!, ...(client === undefined ? [] : [client])]);
    }
    return this.#faults.partition([...groups.values()]);
  }

  #call({ at, slot, f: wanted, key }: Extract<TimedAction, { type: "call" }>): void {
    const { world, prepared } = this;
    const f = this.#operationFor(wanted, slot);
    if (f === undefined || slot >= prepared.servers) return;
    const client =
      world.config.workload.members?.findIndex(({ operations }) => operations.some((one) => one.f === f)) ?? slot;
    if (client < 0) return;
    const step = prepared.writeStep && (f === "read" ? "r" : prepared.writeStep);
    const to = world.topology.hasPrograms ? undefined : prepared.slots[slot];
    this.#written.script.push({
      at: formatDuration(world.now),
      client: this.header.clients[client],
      ...(step ? { txn: [`${step} ${key}`] } : { [f]: key }),
      ...(to !== undefined && { to: this.nodeAt(slot) }),
    });
    const what = step ? { f: "txn", key: "", steps: [[step, key]] } : { f, key };
    const operation = world.operations;
    this.#tracker.isInvoking = true;
    withoutMachine(() => world.clients[client]!.inject({ at: world.now, client, to, ...what } as ScriptedOperation));
    this.#tracker.isInvoking = false;
    const call = this.#tracker.byOperation.get(operation);
    if (call !== undefined) this.calls.set(at, call);
  }

  #operationFor(wanted: string, slot: number): string | undefined {
    const { operations, scenario } = this.prepared;
    // Beside a register's write, a set adds and a counter increments.
    const f = operations.includes(wanted) ? wanted : operations.find((one) => wanted === "write" && one !== "read");
    // A bank's client reads in place of its first transfer if its script has any read, even a later one.
    const isFirst = () => !this.#written.script.some((one) => one["client"] === this.clientAt(slot) && "read" in one);
    return scenario.model === "bank" && f === "transfer" && operations.includes("read") && isFirst() ? "read" : f;
  }

  /** The scenario up to now, and the digest that this world would have if it ended now. */
  export(expect: Fields): Exported {
    const { data, scenario } = this.prepared;
    const { faults, script } = this.#written;
    const name = `Live session of ${scenario.protocol.name}`;
    const source = writeData({
      ...data,
      name,
      duration: formatDuration(this.world.now),
      workload: { ...data.workload, ...(script.length > 0 && { script }) },
      ...(faults.length > 0 && { faults }),
      expect: { invariants: true, ...expect },
    });
    const encoder = this.#encoder.copy();
    withoutMachine(() => this.world.copy({ sinks: [encoder] }).finish("duration"));
    return { name, source, digest: encoder.digest() };
  }
}
