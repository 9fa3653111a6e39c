/**
 * Records what happens to a message, as trace events. Each method returns the event's id. If nothing watches the run,
 * it only takes an id, so that later events have the same ids either way.
 */
import type { TraceEvent } from "../../trace/event.ts";
import type { Recorder } from "../observe/record.ts";
import { contentsOf, type Flight } from "./message.ts";
import type { Sender } from "./post.ts";

/** `cut` is a partition, `down` a receiver that is down, and `queue` and `inbox` are overflows. */
export type DropReason = "cut" | "loss" | "down" | "queue" | "checksum" | "reset" | "inbox" | "unknown";

type InFlightKind = "duplicate" | "corrupt" | "wait" | "drop" | "packetLoss" | "deliver";

interface RecordedWorld {
  readonly now: number;
  readonly recorder: Recorder;
}

export class MessageEvents {
  readonly #world: RecordedWorld;
  readonly #recorder: Recorder;

  constructor(world: RecordedWorld) {
    this.#world = world;
    this.#recorder = world.recorder;
  }

  sent(
    from: Sender,
    to: number,
    id: number,
    name: string,
    body: Flight["body"],
    cause: number,
    operation: number,
    attempt: number,
  ): number {
    if (!this.#recorder.isWatched) return this.#recorder.skip();
    const data = contentsOf(body);
    const bytes = this.#recorder.bytesOf(data);

    const record = this.#recorder.begin("send", this.#world.now, cause);
    record.node = from.index;
    record.incarnation = from.incarnation;
    record.nodeTime = from.clockNow;
    record.operation = operation;
    record.attempt = attempt;
    record.message = id;
    record.peer = to;
    record.bytes = bytes;
    record.name = name;
    record.data = data;
    return this.#recorder.commit();
  }

  queued(flight: Flight, messagesAhead: number, waitNs: number): number {
    if (!this.#recorder.isWatched) return this.#recorder.skip();
    const record = this.#begin("wait", flight);
    record.queue = messagesAhead;
    record.data = waitNs;
    return this.#recorder.commit();
  }

  duplicated(copy: Flight, originalId: number, fault: number): number {
    return this.#record("duplicate", copy, fault, "", originalId);
  }

  corrupted(flight: Flight, fault: number): number {
    return this.#record("corrupt", flight, fault);
  }

  dropped(flight: Flight, reason: DropReason, fault: number): number {
    return this.#record("drop", flight, fault, reason);
  }

  packetLost(flight: Flight, reason: string, fault: number): number {
    return this.#record("packetLoss", flight, fault, reason);
  }

  /** A process records its own deliveries, when its CPU gets to them. */
  deliveredToClient(flight: Flight): number {
    return this.#record("deliver", flight, -1);
  }

  #record(kind: InFlightKind, flight: Flight, fault: number, reason = "", originalId = -1): number {
    if (!this.#recorder.isWatched) return this.#recorder.skip();
    const record = this.#begin(kind, flight);
    record.fault = fault;
    record.reason = reason;
    record.of = originalId;
    if (kind === "corrupt") record.data = contentsOf(flight.body);
    return this.#recorder.commit();
  }

  #begin(kind: InFlightKind, flight: Flight): TraceEvent {
    const record = this.#recorder.begin(kind, this.#world.now, flight.sentBy);
    const isAtSender = kind === "duplicate" || kind === "corrupt" || kind === "wait";
    record.node = isAtSender ? flight.from : flight.to;
    record.peer = isAtSender ? flight.to : flight.from;
    record.operation = flight.operation;
    record.attempt = flight.attempt;
    record.message = flight.id;
    record.name = flight.name;
    return record;
  }
}
