/**
 * The lost messages that an explanation shows, with the calls that sent them. The slice cannot find those calls: it
 * follows what arrived, and a failure may depend on what did not.
 */
import { groupBy } from "../../../data/group-by.ts";
import { equal } from "../../../protocol.ts";
import type { TraceEvent } from "../../../trace/event.ts";
import { pinnedFaults } from "../pinned-faults.ts";
import { outputsOf, type Call } from "./calls.ts";
import { addTo, type Slice } from "./slice.ts";
import type { Failure } from "./start.ts";

/** The messages of one type that one node sent in vain. */
export interface LostMessages {
  /** In order of time. */
  readonly drops: readonly TraceEvent[];
  /** The call that sent the first. */
  readonly sender: Call;
}

/** A shrunk run needs each of its faults, and they drop at most about so many kinds of message. */
const FEW_KINDS = 4;

/** A pin or the network's own loss rate dropped it, so no fault has a row for it. */
export const isWithoutFault = ({ fault, reason }: TraceEvent): boolean => fault < 0 && reason === "loss";

/** The sender and the type of a message that was dropped or delivered. */
export const kindOf = ({ peer, name }: TraceEvent): string => `${peer} ${name}`;

/**
 * Of a run with more kinds, only those of which a receiver missed a single message. A fault's own row implies that it
 * drops a steady stream, such as heartbeats.
 */
export function lostMessagesOf(failure: Failure, slice: Slice, lastEvent: number): LostMessages[] {
  const { calls, events, isAtEnd, scenario } = failure;

  // A loss that begins in a stall may go on after its limit.
  const end = isAtEnd ? events.count : Math.min(lastEvent + 1, events.count);
  const drops: TraceEvent[] = [];
  const deliveries = new Map<string, TraceEvent[]>();
  for (let id = calls[0]?.event ?? 0; id < end; id += 1) {
    const event = events.at(id)!;
    if (event.kind === "drop") drops.push(event);
    if (event.kind === "deliver") addTo(deliveries, kindOf(event), event);
  }

  // A message that was only held up, because the same one arrived later, needs no row.
  const arrivedLater = (drop: TraceEvent): boolean => {
    const isCopy = (delivery: TraceEvent): boolean =>
      delivery.id > drop.id &&
      delivery.node === drop.node &&
      equal(events.sendOf(delivery)?.data, events.sendOf(drop)?.data);
    return deliveries.get(kindOf(drop))?.some(isCopy) === true;
  };

  // Shrinking has shown that the failure needs a pinned loss. It shows nothing about each loss of `network.loss`.
  const lossPins = pinnedFaults(scenario).filter(({ isLost }) => isLost);
  const isPinned = (drop: TraceEvent): boolean =>
    isWithoutFault(drop) && lossPins.some(({ subject }) => subject.kind === "message" && subject.name === drop.name);

  const kinds: LostMessages[] = [];
  for (const alike of groupBy(drops, kindOf).values()) {
    if (alike[0]!.id > lastEvent) continue;

    const sender = senderOf(alike[0]!, slice);
    const isImplied = alike.every((drop) => !isPinned(drop) && arrivedLater(drop));
    if (sender !== undefined && !isImplied) kinds.push({ drops: alike, sender });
  }
  if (kinds.length <= FEW_KINDS) return kinds;

  const singles = kinds.filter(({ drops: alike }) => new Set(alike.map(({ node }) => node)).size === alike.length);
  return singles.slice(-FEW_KINDS);
}

/** Undefined for a workload's request, and for a call that was not recorded. */
function senderOf(drop: TraceEvent, slice: Slice): Call | undefined {
  return slice.callsBehind(drop.id).findLast((call) => sendsOf(call, drop).length > 0);
}

const sendsOf = (call: Call, { name }: TraceEvent) =>
  outputsOf(call).filter(({ method, args }) => (method === "send" ? args[1].type === name : method === name));

/** Adds the sends to the slice, without their own causes. */
export function markSends(losses: readonly LostMessages[], slice: Slice): void {
  for (const { drops, sender } of losses) {
    for (const send of sendsOf(sender, drops[0]!)) slice.need(sender).effects.add(send);
  }
}
