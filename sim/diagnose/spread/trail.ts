/**
 * The evidence about one write: where it was held, and which messages between nodes had to do with it.
 *
 * A message *brings* the write if its receiver stores the write on it, and *carries* it if its contents show it. The
 * two differ: a lost message only carries a write, and a commit notice only brings it.
 */
import { pathTo } from "../../explain/causes/causes.ts";
import { describeSent } from "../../explain/event.ts";
import type { SpreadMessage } from "../../explain/spread/model.ts";
import type { MessageFate } from "../../record/causes.ts";
import type { Write } from "../../record/copies/writes.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { shorten } from "../../text/shorten.ts";
import type { TraceEvent } from "../../trace/event.ts";
import { plain } from "../calls/changes.ts";
import { carrierTest } from "./carriers.ts";
import type { WriteHistory } from "./history.ts";
import { originOf, type HoldingChange } from "./holdings.ts";

const LONGEST_MESSAGE = 60;

export interface Trail {
  readonly history: WriteHistory;
  readonly write: Write;
  readonly invocation: TraceEvent;
  /** Those of all nodes. */
  readonly changes: readonly HoldingChange[];
  /** The change with which the first node stored it. */
  readonly origin: HoldingChange | undefined;
  /** All messages between nodes since it was invoked. */
  readonly sends: readonly TraceEvent[];
  /** The names of the messages that brought it, or a newer version. */
  readonly spreadingTypes: ReadonlySet<string>;
  readonly carries: (send: TraceEvent) => boolean;
}

export function trailOf(history: WriteHistory, write: Write, changes: readonly HoldingChange[]): Trail {
  const invocation = history.invocations.get(write.id)!;
  const origin = originOf(changes);
  const sends = [...history.sends.values()].filter(({ id }) => id > write.id);

  const stores = changes.filter(({ holding }) => holding === "own");
  const bringing = stores.map(({ event }) => sendBehind(history, event)).filter((send) => send !== undefined);

  const gains = changes.filter(({ holding, event }) => holding !== "none" && event > write.id);
  const spreadingTypes = new Set(gains.flatMap(({ event }) => sendBehind(history, event)?.name ?? []));

  const { operation } = invocation;
  const released = changes.find(({ node, event }) => node === origin?.node && event > origin.event)?.event ?? Infinity;
  const isFromSource = (send: TraceEvent): boolean => {
    if (origin === undefined) return send.operation === operation;
    const isWhileHeld = origin.event < send.id && send.id < released;
    return send.node === origin.node && (send.operation === operation || isWhileHeld);
  };
  const carries = carrierTest(write, { operation, bringing, fromSource: sends.filter(isFromSource) });
  return { history, write, invocation, changes, origin, sends, spreadingTypes, carries };
}

/** The peer's message that led to an event, at once or after a sync. */
export function sendBehind({ trace, sends }: WriteHistory, event: number): TraceEvent | undefined {
  const path = pathTo(trace, event);
  if (path[0]?.kind === "crash") return undefined;

  const nearestSend = path.find(({ kind }) => kind === "send");
  return nearestSend && sends.get(nearestSend.id);
}

/** The same, described, unless the node sent it to itself. */
export function messageBehind(history: WriteHistory, event: number): SpreadMessage | undefined {
  const send = sendBehind(history, event);
  if (send === undefined || send.node === send.peer) return undefined;

  // Of a message that the network duplicated, either copy may be the one that arrived.
  const delivery = pathTo(history.trace, event).find(({ kind }) => kind === "deliver")!;
  const message = describeMessage(history, send);
  return { ...message, untilNs: delivery.time, events: [send.id, delivery.id], dropped: undefined };
}

/** `fate`: why it did not arrive in time. A message that is held up or still in flight ends where it began. */
export function describeMessage(history: WriteHistory, send: TraceEvent, fate?: MessageFate): SpreadMessage {
  const { trace, scenario } = history;
  const isHeldUp = fate === "paused" || fate === "retransmitted";
  const end = isHeldUp ? send : (trace.endOf(send) ?? send);
  const isDropped = fate !== undefined && !isHeldUp;
  return {
    name: send.name,
    text: messageText(send, scenario),
    from: trace.nameOf(send.node),
    to: trace.nameOf(send.peer),
    events: [send.id, end.id],
    fromNs: send.time,
    untilNs: end.time,
    fate,
    dropped: isDropped ? end.reason : undefined,
  };
}

/** A user's `words` may throw, and the verdict must not be lost with it. */
function messageText(send: TraceEvent, { world: { nodes }, protocol: { words = {} } }: Scenario): string {
  try {
    const [, text] = describeSent({ ...send, data: plain(send.data) }, { nodes, clients: [] }, words);
    return shorten(text, LONGEST_MESSAGE);
  } catch {
    return send.name;
  }
}
