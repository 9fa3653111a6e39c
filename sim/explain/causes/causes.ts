/**
 * Searches a trace for why something happened, or did not. It knows no protocol.
 *
 * Each event names one earlier event as its cause, so the events form trees: a timer causes a send, which causes a
 * delivery, which causes the reply. There are three searches:
 *
 * - `pathTo` goes backwards from an event, to the timer or request that started its chain.
 * - `pathFromFault` goes further back, through what the nodes had received earlier, until it reaches a fault.
 * - `awaited` goes forwards from the start of a wait, and finds the messages that had not arrived by its end.
 *
 * Events are given by id, also in the parameters `start` and `until`. A message's "fate" is why it had not arrived.
 */
import { groupBy } from "../../data/group-by.ts";
import type { Absence, MessageFate } from "../../record/causes.ts";
import type { CausalEvent, CausalTrace } from "./trace.ts";

/** A search for missing messages stops after this many messages. */
export const MOST_MESSAGES = 400;
/** The limit on a path's length, and on the number of paths that the search for a fault follows. */
const MAX_CAUSES = 72;

/** A message that had not arrived. */
export interface Missing {
  readonly send: CausalEvent;
  readonly fate: MessageFate;
}

/** A message from its send to its delivery, or the time between two events of one node. */
export interface Hop {
  readonly from: CausalEvent;
  readonly to: CausalEvent;
  readonly isMessage: boolean;
}

// Backwards: what happened.

/** An event and its causes, nearest first, up to the timer, boot or invocation that started the chain. */
export function pathTo<Event extends CausalEvent>(
  events: { at(id: number): Event | undefined },
  id: number,
  maxLength = MAX_CAUSES,
  isStart = ({ kind }: Event): boolean => kind === "timer" || kind === "boot" || kind === "invoke",
): Event[] {
  const path: Event[] = [];
  let event = events.at(id);
  while (event !== undefined && path.length < maxLength) {
    path.push(event);
    if (isStart(event)) break;
    event = events.at(event.cause);
  }
  return path;
}

/** Cuts a result of `pathTo` into hops, nearest first. A message's hop includes its time in queues. */
export function hopsOf(path: readonly CausalEvent[]): Hop[] {
  const isInTransit = ({ kind, message }: CausalEvent): boolean =>
    message >= 0 && kind !== "send" && kind !== "deliver";
  const events = path.filter((event) => !isInTransit(event));

  const hops: Hop[] = [];
  for (let position = 1; position < events.length; position += 1) {
    const from = events[position]!;
    const to = events[position - 1]!;
    const isMessage = from.kind === "send" && to.kind === "deliver";
    if (isMessage || from.time < to.time) hops.push({ from, to, isMessage });
  }
  return hops;
}

/**
 * The events that lead from a fault to an event, in order: the fault's start, what it did to the nearest node, and the
 * messages from there on. Empty if no fault can have led there.
 *
 * It is a breadth-first search over nodes. A node's state also depends on what it received earlier, so if no fault has
 * acted on a node, the search continues at the senders of its last messages.
 */
export function pathFromFault(trace: CausalTrace, id: number): number[] {
  const queue = [pathTo(trace, id)];
  const visitedNodes = new Set<number>();

  for (const path of queue) {
    for (const position of visitNewNodes(trace, path, visitedNodes)) {
      const { node, id: eventAtNode } = path[position]!;
      const pathToNode = path.slice(0, position + 1);

      const faultEffect = trace.lastFaultAt(node, eventAtNode);
      if (faultEffect !== undefined) return eventsToShow(trace, faultEffect, pathToNode);

      for (const delivery of trace.lastDeliveriesTo(node, eventAtNode)) {
        if (visitedNodes.has(delivery.peer) || queue.length === MAX_CAUSES) continue;
        const backToSend = pathTo(trace, delivery.id, MAX_CAUSES, ({ kind }) => kind === "send");
        queue.push([...pathToNode, ...backToSend]);
      }
    }
  }
  return [];
}

/** Returns the positions at which the path first reaches a node that is not in `visited`, and adds those nodes. */
function visitNewNodes(trace: CausalTrace, path: readonly CausalEvent[], visited: Set<number>): number[] {
  const atServers: number[] = [];
  const atClients: number[] = [];
  for (const [position, { node }] of path.entries()) {
    if (node < 0 || visited.has(node)) continue;
    visited.add(node);
    if (trace.isClient(node)) atClients.push(position);
    else atServers.push(position);
  }
  // Most clients act the same with or without a fault, so they come last. But a client's program has state.
  return [...atServers, ...atClients];
}

/** `path` leads back from the event that is explained to the node on which the fault had its effect. */
function eventsToShow(trace: CausalTrace, faultEffect: CausalEvent, path: readonly CausalEvent[]): number[] {
  const explained = path[0]!.id;
  const faultStart = trace.faults.get(faultEffect.fault) ?? explained;

  // Messages to clients matter only if the fault acted on a client.
  const isFaultAtClient = trace.isClient(path.at(-1)!.node);
  const sends = path.slice(2).filter(({ kind, peer }) => kind === "send" && (isFaultAtClient || !trace.isClient(peer)));

  const ids = new Set([faultStart, faultEffect.id, ...sends.map((send) => send.id), explained]);
  return [...ids].sort((a, b) => a - b);
}

// Forwards: what did not happen.

/** What had not come of the event `start`, at which the node `waiter` began to wait, by the event `until`. */
export function awaited(trace: CausalTrace, start: number, until: number, waiter: number) {
  const missing: Missing[] = [];
  /** The sends that a disk sync still held back. */
  const held: CausalEvent[] = [];
  let messages = 0;

  // A breadth-first search over effects. It follows messages that arrived, disk writes, and the waiter's own timers.
  const queue = [{ id: start, isAfterTimer: false }];
  for (const { id, isAfterTimer } of queue) {
    for (const effect of trace.effectsOf(id)) {
      const { kind } = effect;
      if (effect.id >= until) {
        if (kind === "send" && !isAfterTimer && trace.isHeldBySync(effect)) held.push(effect);
        continue;
      }
      if (messages === MOST_MESSAGES) continue;

      if (kind === "timer" && effect.node === waiter) queue.push({ id: effect.id, isAfterTimer: true });
      if (kind === "persist" || kind === "write" || kind === "synced") queue.push({ id: effect.id, isAfterTimer });
      if (kind !== "send") continue;

      messages += 1;
      const fate = fateOf(trace, effect, until);
      if (fate === undefined) queue.push({ id: trace.endOf(effect)!.id, isAfterTimer });
      // A message is late only if its exchange took the whole wait, so no timer lies between `start` and it.
      else if (fate !== "late" || !isAfterTimer) missing.push({ send: effect, fate });
    }
  }
  return { missing, held, messages };
}

/** What did not arrive while a node's timer ran: the descendants of `start`, or else any messages of that node. */
export function missingIn(trace: CausalTrace, start: number, until: number, waiter: number): Missing[] {
  const { missing, held } = awaited(trace, start, until, waiter);
  const isExplained = missing.length > 0 || held.length > 0;
  return isExplained ? missing : missingAround(trace, start, until, waiter);
}

/** The messages between a node and other nodes that were held up. Those of clients are left out. */
export function missingAround(trace: CausalTrace, start: number, until: number, waiter: number): Missing[] {
  const incoming = trace.sendsBetween(start, until, undefined, waiter);
  const outgoing = trace.sendsBetween(start, until, waiter);
  const sends = [...incoming, ...outgoing].filter(({ node, peer }) => !trace.isClient(node) && !trace.isClient(peer));
  sends.sort((a, b) => a.id - b.id);
  return heldUp(trace, sends, until);
}

/** The sends that were dropped or held up. Any link has messages in flight, so merely late ones are left out. */
export function heldUp(trace: CausalTrace, sends: readonly CausalEvent[], until: number): Missing[] {
  const missing: Missing[] = [];
  for (const send of sends) {
    if (send.node === send.peer) continue;
    const fate = fateOf(trace, send, until);
    if (fate !== undefined && fate !== "late") missing.push({ send, fate });
    if (missing.length === MOST_MESSAGES) break;
  }
  return missing;
}

/** Why a message had not arrived by the event `until`. Undefined if it had. */
export function fateOf(trace: CausalTrace, send: CausalEvent, until: number): MessageFate | undefined {
  const end = trace.endOf(send);
  if (end?.kind === "deliver" && end.id <= until) return undefined;

  // A connection may be reset long after the wait. That drop then says less than the retransmission.
  const isRetransmitted = trace.isRetransmitted(send, until);
  if (end?.kind === "drop" && (end.id <= until || !isRetransmitted)) return fateOfDrop(end);

  const lastStopOfReceiver = trace.stops.findLast(({ node, id }) => node === send.peer && id < until);
  if (lastStopOfReceiver?.kind === "pause") return "paused";
  if (isRetransmitted) return "retransmitted";
  return isQueued(trace, send) ? "queued" : "late";
}

function fateOfDrop({ reason }: CausalEvent): MessageFate {
  if (reason === "cut") return "blocked";
  return reason === "down" ? "down" : "lost";
}

/** Whether the message waited in an inbox or for a link. */
export const isQueued = (trace: CausalTrace, send: CausalEvent): boolean =>
  trace.effectsOf(send.id).some(({ kind }) => kind === "arrive" || kind === "wait");

// Summaries of missing messages.

/**
 * The most messages that have one type and fate, and one sender or one receiver: "from A and B to C and D" may be
 * false.
 */
export function mainMissing(missing: readonly Missing[]): Missing[] {
  const alike = commonest(missing, ({ send, fate }) => `${send.name} ${fate}`);
  const ofOneSender = commonest(alike, ({ send }) => send.node);
  const ofOneReceiver = commonest(alike, ({ send }) => send.peer);
  return ofOneReceiver.length > ofOneSender.length ? ofOneReceiver : ofOneSender;
}

/** The record of missing messages that a result stores. `alike` is not empty, and has one type and fate. */
export function absenceOf(trace: CausalTrace, alike: readonly Missing[], untilNs: number): Absence {
  const { send: firstSend, fate } = alike[0]!;
  const senders = alike.map(({ send }) => send.node);
  const receivers = alike.map(({ send }) => send.peer);
  const firstArrivalNs = Math.min(...alike.map(({ send }) => trace.endOf(send)?.time ?? Infinity));
  const arrivedLate = fate === "late" && firstArrivalNs < Infinity;

  return {
    name: firstSend.name,
    fate,
    count: alike.length,
    from: namesOf(trace, senders),
    to: namesOf(trace, receivers),
    isOfClient: trace.isClient(firstSend.node) || trace.isClient(firstSend.peer),
    ...(arrivedLate && { lateNs: firstArrivalNs - untilNs }),
  };
}

/** The largest group of items with one key. Of equally large ones, the first. */
export function commonest<Item>(items: readonly Item[], keyOf: (item: Item) => unknown): Item[] {
  let largest: Item[] = [];
  for (const group of groupBy(items, keyOf).values()) {
    if (group.length > largest.length) largest = group;
  }
  return largest;
}

/** Without repeats, in the order of their numbers. */
export function namesOf(trace: CausalTrace, endpoints: readonly number[]): string[] {
  const distinct = [...new Set(endpoints)].sort((a, b) => a - b);
  return distinct.map((endpoint) => trace.nameOf(endpoint));
}
