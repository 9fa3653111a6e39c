/**
 * Finds the message in which a write reached a node. That need not be the one on which the node applied it:
 *
 *     Replicate { key: k3, value: 7 } arrives, and is held back        the source
 *     Stabilize { vector } arrives, and k3 becomes 7                   only releases it
 */
import { fateOf } from "../../explain/causes/causes.ts";
import type { SpreadMessage } from "../../explain/spread/model.ts";
import type { TraceEvent } from "../../trace/event.ts";
import { plain } from "../calls/changes.ts";
import { holdingsOf } from "./holdings.ts";
import { describeMessage, messageBehind, sendBehind, trailOf, type Trail } from "./trail.ts";

/** For an event at which a node applies the write or a newer version. Undefined if no message is known to have it. */
export function sourceOf(trail: Trail, event: number): SpreadMessage | undefined {
  const { history, write, changes } = trail;
  const trigger = sendBehind(history, event);
  if (trigger === undefined) return undefined;

  const node = trigger.peer;
  const newer = changes.find((change) => change.event === event && change.holding === "newer");
  const newerChanges = newer?.by && holdingsOf(history, newer.by);
  const applied = newerChanges ? trailOf(history, newer.by!, newerChanges) : trail;
  if (applied.carries(trigger)) return messageBehind(history, event);

  // If the newer write is unknown, the messages with the followed one say nothing about it.
  const isKnown = newer === undefined || applied !== trail;
  const hasArrived = (send: TraceEvent): boolean =>
    send.peer === node && send.node !== node && send.id < event && fateOf(history.trace, send, event) === undefined;
  const earlier = isKnown ? applied.sends.find((send) => hasArrived(send) && applied.carries(send)) : undefined;
  if (earlier !== undefined) return describeMessage(history, earlier);

  // A merged state, such as a counter's, has the update without showing its value.
  return write.key === "" || namesKey(plain(trigger.data), write.key) ? messageBehind(history, event) : undefined;
}

function namesKey(data: unknown, key: string): boolean {
  if (typeof data !== "object" || data === null) return data === key;
  return Object.entries(data).some(([name, part]) => name === key || namesKey(part, key));
}
