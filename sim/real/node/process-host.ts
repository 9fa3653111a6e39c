/**
 * The real host of one runtime, inside the node's own process: wall-clock timers, a file, and the driver's socket.
 *
 * It replaces the simulator's `SimulatedNode`, and `WriteAheadLog.sync` is its disk. It sends what happened to the
 * driver, the parent process that runs the clients and the checks. There, `RemoteNode` passes each message to the
 * simulated network.
 */
import { DeltaTracker } from "../../data/delta.ts";
import { Streams } from "../../kernel/stream.ts";
import type { Reply, Request } from "../../protocol.ts";
import type { Body } from "../../runtime/body.ts";
import type { Origin } from "../../runtime/context.ts";
import type { Capture } from "../../runtime/durability/capture.ts";
import type { Device, FileWrite } from "../../runtime/durability/durability.ts";
import { SavedBytes } from "../../runtime/durability/saved-bytes.ts";
import { WriteBuffer, type Write } from "../../runtime/durability/write-buffer.ts";
import { originAt, type Choices, type Host, type HostEffect, type Input } from "../../runtime/host.ts";
import type { RequestTimer } from "../../runtime/requests/requester.ts";
import { HandlerFailure, Runtime } from "../../runtime/runtime.ts";
import type { Topology } from "../../runtime/topology.ts";
import { errorMessage } from "../../text/errors.ts";
import { since, type Boot, type Command, type EventReport, type Report, type Setup } from "../wire.ts";
import { WallTimers } from "./wall-timers.ts";
import { WriteAheadLog } from "./write-ahead-log.ts";

export class ProcessHost implements Host, Device {
  readonly incarnation: number;
  readonly isStrict = true;
  readonly isFull = false;
  isUp = true;
  readonly buffer = new WriteBuffer();
  readonly #topology: Topology;
  readonly #publish: (reports: readonly Report[]) => void;
  readonly #epoch: bigint;
  readonly #streams: Streams;
  readonly #log: WriteAheadLog;
  readonly #runtime: Runtime;
  readonly #state = new DeltaTracker();
  readonly #savedBytes = new SavedBytes();
  readonly #timers = new WallTimers(
    () => this.clockNow,
    (work) => this.#run(work),
  );
  /** The handles of the protocol's timers, by name and key. */
  readonly #named = new Map<string, number>();
  #reports: Report[] = [];
  #events = 0;
  #nextOperation: number;

  /** Recovers the node's file and boots the protocol. */
  constructor(
    topology: Topology,
    setup: Pick<Setup, "index" | "seed" | "logFile">,
    boot: Boot,
    publish: (reports: readonly Report[]) => void,
  ) {
    this.incarnation = boot.incarnation;
    this.#topology = topology;
    this.#publish = publish;
    this.#epoch = BigInt(boot.epoch);
    this.#streams = new Streams(setup.seed);
    this.#nextOperation = boot.firstOperation;
    this.#log = new WriteAheadLog(setup.logFile);
    this.buffer.load(this.#log.saved, this.#log.files);
    this.#runtime = new Runtime(topology, setup.index, this, this);
    this.#run(() => this.handle({ type: "boot" }, originAt(this.#record({ type: "boot" }))));
  }

  receive(command: Exclude<Command, Boot>): void {
    this.#run(() => {
      if (command.type === "disconnect") {
        const event = this.#record({ type: "disconnect" });
        if (this.#runtime.handles("onDisconnect")) this.handle(command, originAt(event));
      } else if (this.#runtime.accepts(command.envelope)) {
        this.#runtime.receive(command.envelope, this.#record({ type: "deliver", id: command.id }));
      } else this.#reports.push({ type: "unknown", id: command.id });
    });
  }

  /** Runs one unit of work, and sends its reports to the driver in one frame. */
  #run(work: () => void): void {
    if (!this.isUp) return;
    try {
      work();
      if (this.#reports.length > 0) this.#publish(this.#reports);
    } catch (error) {
      this.isUp = false;
      this.#publish([{ type: "fatal", message: errorMessage(error) }]);
    }
    this.#reports = [];
  }

  /** Queues a trace event for the driver. Returns its number, by which later reports refer to it. */
  #record(event: EventReport): number {
    this.#reports.push({ type: "event", event });
    return this.#events++;
  }

  // Host

  get clockNow(): number {
    return since(this.#epoch);
  }

  handle(input: Input, origin: Origin): void {
    if (!this.isUp) return;
    const { event } = origin;
    const effects = this.#runtime.step(input);
    if (effects instanceof HandlerFailure) {
      this.isUp = false;
      this.#reports.push({ type: "failed", reason: effects.reason, message: effects.message, event });
      return;
    }

    this.#reports.push({ type: "changed", event, delta: this.#state.next(this.#runtime.actor.fields()) });
    this.#runtime.performAll(effects, origin);
    this.#reports.push({ type: "handled", event });
  }

  apply(effect: HostEffect, origin: Origin): void {
    if (effect.type === "complete" || effect.type === "invoke") throw new Error("client programs run in the driver");
    if (effect.type !== "setTimer" && effect.type !== "cancelTimer") {
      this.#reports.push({ type: "effect", effect, origin });
      return;
    }

    const { name, key } = effect;
    const id = `${name}\n${key}`;
    // 0 stands for no timer.
    this.#timers.cancel(this.#named.get(id) ?? 0);
    this.#named.delete(id);
    if (effect.type === "cancelTimer") return;

    const fire = (): void => {
      this.#named.delete(id);
      this.handle(
        { type: "timer", name, key },
        originAt(this.#record({ type: "timer", name, key, cause: origin.event })),
      );
    };
    this.#named.set(id, this.#timers.set(effect.after, fire));
  }

  send(to: number, name: string, body: Body, cause: number, operation: number, attempt: number): number {
    return this.#record({ type: "send", to, name, body, cause, operation, attempt });
  }

  onReplied(request: Request, reply: Reply, event: number): void {
    this.#reports.push({ type: "replied", request, reply, event });
  }

  /** This host queues no markers. */
  onMarker(): void {}

  schedule(after: number, timer: RequestTimer): number {
    return this.#timers.set(after, () => this.#runtime.onRequestTimer(timer));
  }

  cancel(handle: number): void {
    this.#timers.cancel(handle);
  }

  /** Joins and leaves are refused on this host. */
  members(): readonly number[] {
    return this.#topology.founders.map((_, index) => index);
  }

  /** Each boot gets its own streams. A restarted node would otherwise repeat its timeouts. */
  choices(name: string): Choices {
    return this.#streams.get(`${name}/${this.incarnation}`);
  }

  nextOperation(): number {
    return this.#nextOperation++;
  }

  /** Only the driver knows the sessions. It drops a message for one that does not exist. */
  latestSession(): number {
    return Infinity;
  }

  /** Client programs run in the driver. */
  isPending(): boolean {
    return false;
  }

  // Device

  onSaved(before: Capture | undefined, saved: Capture, cause: number): number {
    return this.#record({ type: "saved", bytes: this.#savedBytes.between(before ?? {}, saved), cause });
  }

  onWritten({ file, how, data }: FileWrite, cause: number): void {
    this.#record({ type: "written", file, how, data, cause });
  }

  /** `isFull` is never true. A real write error ends the run. */
  onRefused(): void {}

  startSync(_: number, cause: number): void {
    const writes: Write[] = [];
    while (this.buffer.hasWork) writes.push(this.buffer.takeWrite());
    const onDone = (error: Error | null): void => {
      if (error !== null) throw error;
      this.buffer.markSynced();
      this.#runtime.durability.onSynced(this.#record({ type: "synced", cause }));
    };
    // Write after the current reports have left, so that a restarted node never has state that the driver did not see.
    process.nextTick(() => this.#log.sync(writes, (error) => this.#run(() => onDone(error))));
  }
}
