/** A schedule may end while a message still carries a write that no running node has. The next step could deliver it. */
import type { Operation } from "../../../check/history.ts";
import { textsIn } from "../../../check/lost/values.ts";
import { contentsOf } from "../../../world/network/message.ts";
import type { World } from "../../../world/world.ts";

export interface LostWrites {
  /** Null if it is unknown. */
  readonly count: number | null;
  /** The events that invoked them, as far as they can be identified. */
  readonly ids: readonly number[];
}

/** Leaves out the writes that are in flight to a running node. If no other is lost, the count is unknown. */
export function withoutWritesInFlight(
  lost: LostWrites,
  world: World,
  operations: () => readonly Operation[],
): LostWrites {
  if (!lost.count || world.stepper === undefined) return lost;

  const flights = world.stepper.flights.filter(({ to }) => world.nodes[to]?.isUp === true);
  if (flights.length === 0) return lost;

  const carried = new Set(flights.flatMap(({ body }) => textsIn(contentsOf(body))));
  const inputs = new Map(operations().map(({ invokeEvent, input }) => [invokeEvent, input]));
  // A write that cannot be identified, such as an increment, may be in any message, and so is not counted.
  const ids = lost.ids.filter((id) => !textsIn(inputs.get(id)).some((text) => carried.has(text)));
  return { count: ids.length === 0 ? null : ids.length, ids };
}
