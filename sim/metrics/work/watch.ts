/**
 * Feeds a run's events to the ledger of one kind of work. *Work* is a set of items, such as jobs, that a protocol
 * accepts and should complete. The `Ledger` tracks each item by its key, and its `balance` counts them by outcome.
 * This is also used in runs that compute no other metrics.
 *
 * The protocol declares its work in one of two ways:
 * - it emits the events that accept and end items itself, such as `job.accepted` and `job.done`;
 * - an *observer* (`derivedBy`) derives such events from other events and from client operations.
 *
 * A declaration that throws, or whose events do not match, is reported as `problem`.
 */
import type { Value } from "../../protocol.ts";
import type { Work, WorkObservation } from "../../protocol/work.ts";
import type { TraceEvent, TraceSink } from "../../trace/event.ts";
import { fieldOf } from "../kinds/intervals.ts";
import type { WorkBalance } from "./balance.ts";
import { Ledger } from "./ledger.ts";
import type { WriteLoss } from "../../record/copies/notes.ts";

/** A node accepted a durable item, and has not synced its disk since. A crash can undo that. */
interface UnsyncedAcceptance {
  readonly key: string;
  readonly node: number;
  readonly event: number;
}

type EventPosition = Pick<TraceEvent, "id" | "time" | "node">;

export class WorkWatch implements TraceSink {
  /** Makes the trace deliver routine events too, such as disk syncs. Only durable work needs them. */
  readonly takesRoutine: boolean;
  /** Called when an item is accepted, ends or is duplicated. */
  onItem?: (name: string, key: string, at: { event: number; timeNs: number; endpoint: number }, count: number) => void;
  readonly #name: string;
  readonly #work: Work;
  readonly #options: unknown;
  /** The nodes and then the clients, for the observer's `sourceName`. */
  endpointNames: readonly string[] = [];
  readonly #ledger: Ledger;
  /** What the observer's `begin` returned. While it is undefined, the observer is not called. */
  #observerState: unknown;
  /** By operation: its `invoke` event and its argument. */
  readonly #invoked = new Map<number, { readonly id: number; readonly value: Value }>();
  /** By the key of an item that has not completed: the `invoke` event of the write that it came from. */
  readonly #writes = new Map<string, number>();
  /** By time, for `onItem`: the events that may have erased a write. */
  readonly #erasures = new Map<number, EventPosition>();
  #endOfRun: EventPosition | undefined;
  #unsynced: UnsyncedAcceptance[] = [];
  /** Whether any event has ended a known item. */
  #hasMatch = false;
  /** The name of the first event that tried to end an unknown or completed item. */
  #strayEvent: string | undefined;
  #problem: string | undefined;

  constructor(name: string, work: Work, options: unknown, clients: readonly string[], lateNs?: number) {
    this.takesRoutine = work.durable === true;
    this.#name = name;
    this.#work = work;
    this.#options = options;
    this.#ledger = new Ledger(name, work, lateNs);
    this.#catchProblem(() => {
      this.#observerState = work.derivedBy?.begin(options, clients);
    });
  }

  event(event: TraceEvent): void {
    const { id, time, kind } = event;
    if (this.onItem) {
      const mayEraseWrite = kind === "crash" || event.name === this.#work.derivedBy?.lostWrite?.rolledBack;
      if (mayEraseWrite) this.#erasures.set(time, { id, time, node: event.node });
    }

    switch (kind) {
      case "emit":
        return this.#onEmit(event);
      case "synced":
        // The sync covers the items that this node accepted up to the event that started it (`cause`).
        if (this.#unsynced.length > 0) {
          this.#unsynced = this.#unsynced.filter((item) => item.node !== event.node || item.event > event.cause);
        }
        return;
      case "crash":
        for (const { key, node } of this.#unsynced) {
          // A crash event's name says which unsynced writes it lost. With "nothing", the acceptances survive.
          if (node === event.node && event.name !== "nothing") this.#ledger.retract(key);
        }
        this.#unsynced = this.#unsynced.filter(({ node }) => node !== event.node);
        return this.#observe(event, (observation) => this.#work.derivedBy?.onCrash?.(this.#observerState, observation));
      case "invoke":
      case "ok":
      case "fail":
      case "info":
        if (this.#work.derivedBy?.onOperation !== undefined) this.#onOperation(event);
        return;
      case "end":
        this.#endOfRun = { id, time, node: -1 };
        return this.#observe(event, (observation) => this.#work.derivedBy?.onEnd?.(this.#observerState, observation));
    }
  }

  /** Undefined if the run has no work of this kind. */
  balance(endNs: number, isFaultActive: boolean): WorkBalance | undefined {
    if (this.#work.derivedBy !== undefined && this.#observerState === undefined) return undefined;

    let withinNs: number | undefined;
    this.#catchProblem(() => {
      withinNs = this.#work.within?.(this.#options);
    });
    return this.#ledger.balance(endNs, withinNs, isFaultActive);
  }

  /** Why the balance cannot be trusted, as a clause. */
  get problem(): string | undefined {
    const { accepted, key } = this.#work;
    const keysNeverMatch = this.#strayEvent !== undefined && !this.#hasMatch;
    const mismatch = `no ${this.#strayEvent} event had the \`${key}\` of an earlier ${accepted} event`;
    const problem = this.#problem ?? (keysNeverMatch ? mismatch : undefined);
    return problem && `the work \`${this.#name}\` does not add up: ${problem}`;
  }

  #onEmit(event: TraceEvent): void {
    const { derivedBy, held, accepted, key } = this.#work;
    // The protocol may report how many items it has, which the ledger reconciles with its own count.
    const heldCount = event.name === held?.event ? fieldOf(event, held.field) : undefined;
    if (typeof heldCount === "number") this.#ledger.reconcile(heldCount, event.time);

    if (derivedBy !== undefined) {
      if (Object.hasOwn(derivedBy.onEvent, event.name)) {
        this.#observe(event, (observation) =>
          derivedBy.onEvent[event.name]?.(this.#observerState, event.data, observation),
        );
      }
      return;
    }

    const isWatchedDuplicate = this.onItem && event.name === this.#work.duplicated;
    const isAboutItem = event.name === accepted || isWatchedDuplicate || this.#ledger.ends(event.name);
    if (!isAboutItem) return;

    const itemKey = fieldOf(event, key);
    if (itemKey === undefined) this.#problem ??= `the event ${event.name} has no field \`${key}\``;
    else this.#record(event, event.name, typeof itemKey === "object" ? JSON.stringify(itemKey) : String(itemKey));
  }

  /** Passes each successful operation to the observer, with the argument of its invocation. */
  #onOperation(event: TraceEvent): void {
    const { kind, operation, name: f, key } = event;
    if (kind === "invoke") {
      this.#invoked.set(operation, { id: event.id, value: event.data as Value });
      return;
    }

    const { id, value = null } = this.#invoked.get(operation) ?? {};
    const succeeded = { f, key, value, result: event.data as Value };
    this.#invoked.delete(operation);
    if (kind === "ok") {
      this.#observe(
        event,
        (observation) => this.#work.derivedBy?.onOperation?.(this.#observerState, succeeded, observation),
        id,
      );
    }
  }

  /**
   * Call it after the run. `lossOf` takes a write's `invoke` event, and says how and when the write was lost, if it
   * was. The item that came from such a write then ends as lost, replacing any loss that the observer had inferred.
   */
  endLost(lossOf: (id: number) => WriteLoss | undefined): void {
    for (const [key, invokeEvent] of this.#writes) {
      const { how, atNs } = lossOf(invokeEvent) ?? {};
      const lossEvent = this.#work.derivedBy!.lostWrite![how === "rollback" ? "rolledBack" : "erased"];
      const isLost = atNs !== undefined || how === "abandoned";
      if (!isLost || !this.#ledger.ends(lossEvent)) continue;
      if (this.#endOfRun === undefined) continue;

      const time = atNs ?? this.#endOfRun.time;
      // Attribute the loss to the crash or rollback at that time, if there was one.
      this.#record(this.#erasures.get(time) ?? { ...this.#endOfRun, time }, lossEvent, key);
    }
  }

  statusOf(key: string): ReturnType<Ledger["statusOf"]> {
    return this.#ledger.statusOf(key);
  }

  late(limitNs?: number): ReturnType<Ledger["late"]> {
    return this.#ledger.late(limitNs);
  }

  /** Applies the event `name` to the item `key`, and reports it to `onItem`. */
  #record({ time, node, id }: EventPosition, name: string, key: string, { count = 1, sinceNs = time } = {}): void {
    const isEnd = this.#ledger.ends(name);
    if (this.onItem) {
      const endsUnknownItem = isEnd && this.statusOf(key) === undefined;
      if (!endsUnknownItem) this.onItem(name, key, { event: id, timeNs: sinceNs, endpoint: node }, count);
    }
    // A duplicate is only reported. It does not change the ledger.
    if (name === this.#work.duplicated && !isEnd) return;

    if (name === this.#work.accepted) {
      const isNew = this.#ledger.accept(key, { count, sinceNs });
      if (isNew && this.#work.durable === true) this.#unsynced.push({ key, node, event: id });
    } else if (isEnd) {
      const wasKnown = this.#ledger.end(key, name, time);
      if (wasKnown) this.#hasMatch = true;
      else this.#strayEvent ??= name;
    } else {
      this.#problem ??= `its observer derived the undeclared event ${name}`;
    }
  }

  /** Calls a handler of the observer. `invokeEvent`: the invocation, if `event` completes a client's operation. */
  #observe(event: TraceEvent, handle: (observation: WorkObservation) => void, invokeEvent?: number): void {
    if (this.#observerState === undefined) return;

    const emit: WorkObservation["emit"] = (name, key, batch) => {
      const { accepted, lost = {}, derivedBy } = this.#work;
      // Remember which write an item came from, for `endLost`. Any later event about it, other than a loss, forgets
      // that.
      const isAcceptedByWrite = name === accepted && invokeEvent !== undefined;
      if (isAcceptedByWrite && derivedBy!.lostWrite) this.#writes.set(String(key), invokeEvent);
      else if (!Object.hasOwn(lost, name)) this.#writes.delete(String(key));
      this.#record(event, name, String(key), batch);
    };
    const duplicate = (key: string | number): void => {
      if (this.#work.duplicated !== undefined) emit(this.#work.duplicated, key);
    };

    const sourceName = this.endpointNames[event.node];
    this.#catchProblem(() => handle({ timeNs: event.time, source: event.node, sourceName, emit, duplicate }));
  }

  #catchProblem(call: () => unknown): void {
    try {
      call();
    } catch (error) {
      this.#problem ??= `its declaration threw ${String(error)}`;
    }
  }
}
