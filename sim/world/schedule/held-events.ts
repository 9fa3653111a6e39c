/** The messages, syncs and timers that wait for a step of an explicit schedule to select them. */
import type { WorldEvent } from "../event.ts";
import type { Flight } from "../network/message.ts";

export type EventFilter = (event: WorldEvent) => boolean;

export interface HeldFlight {
  readonly handle: number;
  readonly flight: Flight;
}

/** Every list is a snapshot, oldest first. */
export class HeldEvents {
  readonly #byHandle = new Map<number, WorldEvent>();
  #nextHandle = 1;

  /** Returns its handle. */
  add(event: WorldEvent): number {
    this.#byHandle.set(this.#nextHandle, event);
    return this.#nextHandle++;
  }

  remove(handle: number): void {
    this.#byHandle.delete(handle);
  }

  /** Removes the oldest event that matches, and returns it. */
  take(matches: EventFilter): WorldEvent | undefined {
    for (const [handle, event] of this.#byHandle) {
      if (!matches(event)) continue;
      this.#byHandle.delete(handle);
      return event;
    }
    return undefined;
  }

  get events(): WorldEvent[] {
    return [...this.#byHandle.values()];
  }

  get flights(): HeldFlight[] {
    const flights: HeldFlight[] = [];
    for (const [handle, event] of this.#byHandle) {
      if (event.type === "deliver") flights.push({ handle, flight: event });
    }
    return flights;
  }
}
