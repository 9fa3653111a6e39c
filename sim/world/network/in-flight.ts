import type { PendingEvent } from "../../kernel/queue.ts";
import type { WorldEvent } from "../event.ts";
import type { Flight } from "./message.ts";

export interface InFlight extends PendingEvent<WorldEvent> {
  readonly flight: Flight;
  /** It is on an ordered connection, which never loses a single message. */
  readonly isOrdered: boolean;
}

/**
 * The messages among the pending events, in the order in which they were sent. A node's messages to itself are left
 * out.
 */
export function messagesInFlight(pending: readonly PendingEvent<WorldEvent>[]): InFlight[] {
  const found = pending.flatMap((event) => {
    const { payload } = event;
    const isOrdered = payload.type === "connection";
    if (payload.type !== "connection" && payload.type !== "deliver") return [];
    const flight = isOrdered ? payload.flight : payload;
    return flight === undefined || flight.from === flight.to ? [] : [{ ...event, flight, isOrdered }];
  });
  return found.toSorted((a, b) => a.flight.id - b.flight.id);
}
