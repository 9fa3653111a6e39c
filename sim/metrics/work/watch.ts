/** Feeds a run's events to the ledger of one kind of work. It also runs in lean runs, which have no metrics. */
import type { Value } from "../../protocol.ts";
import type { Work, WorkObservation } from "../../protocol/work.ts";
import type { TraceEvent, TraceSink } from "../../trace/event.ts";
import { fieldOf } from "../kinds/intervals.ts";
import type { WorkBalance } from "./balance.ts";
import { Ledger } from "./ledger.ts";
import type { WriteLoss } from "../../record/copies/notes.ts";

interface Unsynced {
  readonly key: string;
  readonly node: number;
  readonly event: number;
}

type Moment = Pick<TraceEvent, "id" | "time" | "node">;

export class WorkWatch implements TraceSink {
  readonly takesRoutine: boolean;
  /** Called when an item is accepted, ends or is duplicated. */
  onItem?: (name: string, key: string, at: { event: number; timeNs: number; endpoint: number }, count: number) => void;
  readonly #name: string;
  readonly #work: Work;
  readonly #options: unknown;
  /** The nodes and then the clients, for the observer's `sourceName`. */
  endpointNames: readonly string[] = [];
  readonly #ledger: Ledger;
  #memory: unknown;
  /** By operation: its `invoke` event and its argument. */
  readonly #invoked = new Map<number, { readonly id: number; readonly value: Value }>();
  /** By the key of an item that has not completed: the `invoke` event of the write that it came from. */
  readonly #writes = new Map<string, number>();
  /** By time, for `onItem`: the events that may have erased a write. */
  readonly #erasures = new Map<number, Moment>();
  #end: Moment | undefined;
  #unsynced: Unsynced[] = [];
  #hasMatch = false;
  #strayEvent: string | undefined;
  #problem: string | undefined;

  constructor(name: string, work: Work, options: unknown, clients: readonly string[], lateNs?: number) {
    this.takesRoutine = work.durable === true;
    this.#name = name;
    this.#work = work;
    this.#options = options;
    this.#ledger = new Ledger(name, work, lateNs);
    this.#guard(() => (this.#memory = work.derivedBy?.begin(options, clients)));
  }

  event(event: TraceEvent): void {
    const { id, time, kind } = event;
    if (this.onItem && (kind === "crash" || event.name === this.#work.derivedBy?.lostWrite?.rolledBack))
      this.#erasures.set(time, { id, time, node: event.node });
    switch (kind) {
      case "emit":
        return this.#emit(event);
      case "synced":
        // A sync covers what the node had saved when it started.
        if (this.#unsynced.length > 0)
          this.#unsynced = this.#unsynced.filter((one) => one.node !== event.node || one.event > event.cause);
        return;
      case "crash":
        for (const { key, node } of this.#unsynced)
          if (node === event.node && event.name !== "nothing") this.#ledger.retract(key);
        this.#unsynced = this.#unsynced.filter(({ node }) => node !== event.node);
        return this.#observe(event, (at) => this.#work.derivedBy?.onCrash?.(this.#memory, at));
      case "invoke":
      case "ok":
      case "fail":
      case "info":
        return this.#work.derivedBy?.onOperation === undefined ? undefined : this.#operation(event);
      case "end":
        this.#end = { id, time, node: -1 };
        return this.#observe(event, (at) => this.#work.derivedBy?.onEnd?.(this.#memory, at));
    }
  }

  /** Undefined if the run has no work of this kind. */
  balance(endNs: number, isFaultActive: boolean): WorkBalance | undefined {
    let withinNs: number | undefined;
    if (this.#work.derivedBy !== undefined && this.#memory === undefined) return undefined;
    this.#guard(() => (withinNs = this.#work.within?.(this.#options)));
    return this.#ledger.balance(endNs, withinNs, isFaultActive);
  }

  /** Why the balance cannot be trusted, as a clause. */
  get problem(): string | undefined {
    const { accepted, key } = this.#work;
    const stray = `no ${this.#strayEvent} event had the \`${key}\` of an earlier ${accepted} event`;
    const problem = this.#problem ?? (this.#strayEvent !== undefined && !this.#hasMatch ? stray : undefined);
    return problem && `the work \`${this.#name}\` does not add up: ${problem}`;
  }

  #emit(event: TraceEvent): void {
    const { derivedBy, held, accepted, key } = this.#work;
    const count = event.name === held?.event ? fieldOf(event, held.field) : undefined;
    if (typeof count === "number") this.#ledger.reconcile(count, event.time);
    if (derivedBy !== undefined) {
      if (Object.hasOwn(derivedBy.onEvent, event.name))
        this.#observe(event, (at) => derivedBy.onEvent[event.name]?.(this.#memory, event.data, at));
    } else if (
      event.name === accepted ||
      (this.onItem && event.name === this.#work.duplicated) ||
      this.#ledger.ends(event.name)
    ) {
      const id = fieldOf(event, key);
      if (id === undefined) this.#problem ??= `the event ${event.name} has no field \`${key}\``;
      else this.#record(event, event.name, typeof id === "object" ? JSON.stringify(id) : String(id));
    }
  }

  #operation(event: TraceEvent): void {
    const { kind, operation, name: f, key } = event;
    if (kind === "invoke") return void this.#invoked.set(operation, { id: event.id, value: event.data as Value });
    const { id, value = null } = this.#invoked.get(operation) ?? {};
    const succeeded = { f, key, value, result: event.data as Value };
    this.#invoked.delete(operation);
    if (kind === "ok")
      this.#observe(event, (at) => this.#work.derivedBy?.onOperation?.(this.#memory, succeeded, at), id);
  }

  /** After the run: ends the items whose writes are gone, whatever the observer had inferred about them. */
  endLost(lossOf: (id: number) => WriteLoss | undefined): void {
    for (const [key, id] of this.#writes) {
      const { how, atNs } = lossOf(id) ?? {};
      const name = this.#work.derivedBy!.lostWrite![how === "rollback" ? "rolledBack" : "erased"];
      if ((atNs === undefined && how !== "abandoned") || !this.#ledger.ends(name) || this.#end === undefined) continue;
      const time = atNs ?? this.#end.time;
      this.#record(this.#erasures.get(time) ?? { ...this.#end, time }, name, key);
    }
  }

  statusOf(key: string): ReturnType<Ledger["statusOf"]> {
    return this.#ledger.statusOf(key);
  }

  late(limitNs?: number): ReturnType<Ledger["late"]> {
    return this.#ledger.late(limitNs);
  }

  #record({ time, node, id }: Moment, name: string, key: string, { count = 1, sinceNs = time } = {}): void {
    const isEnd = this.#ledger.ends(name);
    if (this.onItem && (!isEnd || this.statusOf(key)))
      this.onItem(name, key, { event: id, timeNs: sinceNs, endpoint: node }, count);
    if (name === this.#work.duplicated && !isEnd) return;
    if (name === this.#work.accepted) {
      const isNew = this.#ledger.accept(key, { count, sinceNs });
      if (isNew && this.#work.durable === true) this.#unsynced.push({ key, node, event: id });
    } else if (!isEnd) this.#problem ??= `its observer derived the undeclared event ${name}`;
    else if (this.#ledger.end(key, name, time)) this.#hasMatch = true;
    else this.#strayEvent ??= name;
  }

  #observe(event: TraceEvent, handle: (at: WorkObservation) => void, write?: number): void {
    if (this.#memory === undefined) return;
    const emit: WorkObservation["emit"] = (name, key, batch) => {
      const { accepted, lost = {}, derivedBy } = this.#work;
      if (name === accepted && write !== undefined && derivedBy!.lostWrite) this.#writes.set(String(key), write);
      else if (!Object.hasOwn(lost, name)) this.#writes.delete(String(key));
      this.#record(event, name, String(key), batch);
    };
    const duplicate = (key: string | number): void => {
      if (this.#work.duplicated !== undefined) emit(this.#work.duplicated, key);
    };
    const sourceName = this.endpointNames[event.node];
    this.#guard(() => handle({ timeNs: event.time, source: event.node, sourceName, emit, duplicate }));
  }

  #guard(call: () => unknown): void {
    try {
      call();
    } catch (error) {
      this.#problem ??= `its declaration threw ${String(error)}`;
    }
  }
}
