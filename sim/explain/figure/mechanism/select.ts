/**
 * Selects the messages, syncs and timers that show an event's or an operation's causes.
 *
 * The anchor is the event to explain, and the path is the chain of causes that leads back from it. Each selected
 * message has a role (see `CausalMessage`). Events and handlers are identified by event ids: a handler's id is that
 * of its input, and is the `cause` of everything that it sends.
 *
 * The roles are `path`, `heard` (it set the timer that fired), `missing` (it was awaited and did not arrive in time)
 * and `round` (context, such as the rest of a broadcast). The result, a `Mechanism`, is drawn as a sequence diagram.
 *
 * In a `CausalEvent`, `node` is where it happened, and a send's `peer` is the receiver. `trace.endOf(send)` is the
 * delivery or the drop. A hop is one link of the path, such as a message in flight or a sync.
 *
 * The `diagnosis` (from `causeAt`) says why there was a wait. It is undefined if none was found, and for a stale read.
 * Its `cause` is the summary for the report, and its other fields have the events to draw:
 *
 * - `timer`: the timer that ended the wait.
 * - `missing`: the awaited messages. Each one's `fate` is the reason for its absence, such as `lost` or `late`.
 * - `rounds`: the handlers that started the elections. It is set only for a split vote, with one for each candidate,
 *   and for an election whose replies were late, with that election and the candidate's next.
 * - `hops`: the longest hops of a slow operation. `cause.hops` describes the same hops, in the same order.
 */
import { ELECTED, withinPart } from "../../../record/leaders.ts";
import { awaited, fateOf, hopsOf, mainMissing, MOST_MESSAGES, pathTo, type Missing } from "../../causes/causes.ts";
import type { CausalEvent, CausalTrace } from "../../causes/trace.ts";
import { causeAt, endOfElection, startsLostElection, type FoundCause } from "../../causes/waits.ts";
import { FEW_MISSING } from "./model.ts";
import type { CausalMessage, CausalOperation, Mechanism, MechanismQuery, SyncWait, TimerWait } from "./model.ts";
import { isLong } from "./words.ts";

/** A longer path is truncated to this many messages, those nearest to the anchor. */
const MOST_HOPS = 8;

/**
 * Whether the message sent at event `send` grants a request, such as a vote. Undefined if the protocol does not
 * say.
 */
type GrantOf = (send: number) => boolean | undefined;

/**
 * The query names an event, an operation, or a stale read and then the write that it missed. Undefined if neither a
 * message nor a timer led to the event.
 */
export function mechanismOf(trace: CausalTrace, query: MechanismQuery, grantOf: GrantOf): Mechanism | undefined {
  const [operation, missed] = query.operations;
  // For a step that summarizes a period, `example` is the one operation or election to draw.
  const anchor = trace.at(query.example ?? query.event);
  if (anchor === undefined) return undefined;

  const diagnosis = missed === undefined ? causeAt(trace, operation?.id ?? anchor.id) : undefined;
  const selection = new Selection(trace, diagnosis);
  if (operation !== undefined) selection.addOperation(operation);
  else if (diagnosis?.rounds !== undefined) selection.addElections(diagnosis.rounds);
  else selection.addEvent(anchor);

  const isLostElection = operation === undefined && startsLostElection(trace, anchor.id);
  if (isLostElection && diagnosis?.rounds === undefined) {
    selection.addElections([anchor.cause]);
    selection.removeEndingAfter(anchor.id, endOfElection(trace, anchor.id));
  }

  if (operation !== undefined && missed !== undefined) selection.addAbsence(operation, missed);
  selection.addMissing(diagnosis?.timer?.cause ?? operation?.id ?? anchor.id);

  const messages = selection.messages(grantOf);
  const timers = [...selection.timers.values()];
  if (messages.length + timers.length === 0) return undefined;

  // The handler to show is the one that denied a lost election's first vote, or else the one that caused the anchor.
  const denials = messages.filter(({ grants, fate }) => grants === false && fate === "delivered");
  const denial = denials.find(({ events }) => isLostElection && events[0] > anchor.id);
  const causes = pathTo(trace, denial?.events[0] ?? anchor.id);
  const handler = causes.find(({ kind }) => /^(deliver|timer|synced)$/.test(kind))?.id;

  const syncs = [...selection.syncs.values()];
  return {
    ...query,
    timeNs: anchor.time,
    messages,
    syncs,
    timers,
    cause: diagnosis?.cause,
    earlier: diagnosis?.earlier,
    isLostElection,
    isWonElection: anchor.kind === "emit" && withinPart(anchor.name) === ELECTED,
    handler,
  };
}

/**
 * Collects a mechanism's parts, each by its event. A message keeps its first role, unless `addMissing` changes it.
 * So call `addMissing` after the other `add…` methods, and `messages` last.
 */
class Selection {
  readonly syncs = new Map<number, SyncWait>();
  readonly timers = new Map<number, TimerWait>();
  readonly #trace: CausalTrace;
  readonly #diagnosis: FoundCause | undefined;
  readonly #sends = new Map<number, Partial<Missing> & { send: CausalEvent; role: CausalMessage["role"] }>();

  constructor(trace: CausalTrace, diagnosis: FoundCause | undefined) {
    this.#trace = trace;
    this.#diagnosis = diagnosis;
    if (diagnosis?.timer !== undefined) this.#addTimer(diagnosis.timer, /* isWait */ true);
  }

  /** Adds the path to an event at a node, and the timer that started the path, if one did. */
  addEvent(anchor: CausalEvent): void {
    const start = this.#addPath(anchor.id);

    // The event's outcome may be a reply that the same handler sent, and that was dropped.
    const sender = anchor.kind === "emit" ? this.#trace.at(anchor.cause)?.peer : undefined;
    for (const send of this.#sentBy(anchor.cause)) {
      if (send.peer === sender && this.#trace.endOf(send)?.kind === "drop") this.#add("round", send);
    }

    if (start?.kind !== "timer") return;
    this.#addTimer(start, start.node === anchor.node);
    if (start.node === anchor.node) this.#addHeld(start.cause, start.id, start.node);
    const cause = this.#diagnosis?.cause;
    if (cause?.type === "timeout" && cause.heard !== undefined) this.#add("heard", this.#sendBefore(start.cause));
  }

  /**
   * Adds the requests of each handler that started an election, and their replies. If the first election's replies
   * were late, the next election is only context.
   */
  addElections(handlers: readonly number[]): void {
    for (const [index, handler] of handlers.entries()) {
      const role = index > 0 && this.#diagnosis?.cause.type === "lateElection" ? "round" : "path";
      const event = this.#trace.at(handler);
      if (event?.kind === "timer") this.#addTimer(event, /* isWait */ false);
      for (const request of this.#sentBy(handler)) {
        // A split vote or a late election is explained by requests that arrived, so dropped ones are left out.
        // An election without such a diagnosis (no `rounds`) keeps them as context.
        const isDropped = this.#trace.endOf(request)?.kind === "drop";
        if (!isDropped || !this.#diagnosis?.rounds) this.#addExchange(role, request);
      }
    }
  }

  /**
   * Removes the messages that were sent after `start` and end after `end`, and the syncs after `end`. A message that a
   * paused node handles after the election took no part in it.
   */
  removeEndingAfter(start: number, end: number): void {
    for (const { send } of this.#sends.values()) {
      const isLate = (this.#trace.endOf(send) ?? send).id > end;
      if (send.id > start && isLate) this.#sends.delete(send.id);
    }
    for (const event of this.syncs.keys()) if (event > end) this.syncs.delete(event);
  }

  /** Adds an operation's path, each attempt of its client, and the messages that the receiving handlers sent. */
  addOperation({ id, endEvent, fate: outcome }: CausalOperation): void {
    const invoke = this.#trace.at(id);
    if (invoke === undefined) return;
    this.#addPath(endEvent, invoke);

    // An operation's `fate` is how it ended. If it was not served, a slow sync may have held back a reply.
    const isUnserved = outcome === "failed" || outcome === "timedOut";
    for (const attempt of this.#trace.courseOf(invoke).attempts) {
      this.#add("round", attempt);
      const arrival = this.#trace.endOf(attempt);
      const arrivedInTime = arrival !== undefined && arrival.id < endEvent;
      if (isUnserved && arrivedInTime) this.#addHeld(arrival.id, endEvent, attempt.peer);
      for (const send of this.#sentBy(arrival?.id)) this.#add("round", send);
    }
  }

  /**
   * `waiter` waited for replies between the events `start` and `until`. If a reply was still held back by a disk
   * sync at the end, adds that sync and the request. At most one is added for each node.
   */
  #addHeld(start: number, until: number, waiter: number): void {
    for (const send of awaited(this.#trace, start, until, waiter).held) {
      const node = this.#trace.nameOf(send.node);
      const awaitedSyncs = [...this.syncs.values()].filter(({ isAwaited }) => isAwaited);
      const isCovered = awaitedSyncs.some((sync) => sync.node === node && sync.untilNs >= send.time);
      if (isCovered) continue;

      this.#add("path", this.#sendBefore(send.cause));
      this.#addSync(this.#trace.at(send.cause)!, send.time, /* isAwaited */ true);
    }
  }

  /**
   * Explains a stale read. Adds the path of the write that it missed, and the messages from the write's server to
   * the read's server that had not arrived when the read was handled.
   */
  addAbsence(read: CausalOperation, write: CausalOperation): void {
    const invoke = this.#trace.at(write.id);
    const acknowledgement = this.#sendBefore(write.endEvent);
    const reply = this.#sendBefore(read.endEvent);
    if (invoke === undefined || acknowledgement === undefined || reply === undefined) return;

    const undelivered = this.#trace
      .sendsBetween(write.id, reply.id, acknowledgement.node, reply.node)
      .filter((send) => fateOf(this.#trace, send, reply.cause) !== undefined);
    const ofWrite = undelivered.filter(({ operation }) => operation === invoke.operation);
    // Later messages that belong to no operation (`operation < 0`) count too. If the write sent none, any later one
    // does.
    const background = undelivered.filter(
      ({ id, operation }) => id > acknowledgement.cause && (ofWrite.length === 0 || operation < 0),
    );

    for (const send of [...ofWrite, ...background.slice(0, MOST_MESSAGES / 2)]) this.#add("missing", send);
    this.#addPath(write.endEvent, invoke);
  }

  /** Adds the awaited messages that did not arrive in time. If they are few, also adds their causes back to `start`. */
  addMissing(start: number): void {
    const missing = this.#diagnosis?.missing ?? [];
    const areFew = missing.length <= FEW_MISSING;
    for (const { send, fate: absenceReason } of areFew ? missing : mainMissing(missing)) {
      // A message on the path keeps that role, unless it was late or the diagnosis is of an election (`rounds`).
      const isOnPath = this.#sends.get(send.id)?.role === "path";
      if (!isOnPath || absenceReason === "late" || this.#diagnosis?.rounds) {
        this.#sends.set(send.id, { send, role: "missing", fate: absenceReason });
      }
      if (!areFew) continue;

      const chain = pathTo(this.#trace, send.cause, MOST_MESSAGES, ({ id }) => id <= start);
      if (chain.at(-1)?.id !== start) continue;
      for (const event of chain.slice(0, -1)) {
        if (event.kind === "send") this.#add("path", event);
        else if (event.kind === "timer") this.#addTimer(event, /* isWait */ false);
      }
    }
  }

  /** The selected messages in the order of their sends, each reply paired with its request. */
  messages(grantOf: GrantOf): CausalMessage[] {
    const trace = this.#trace;
    // The delivered messages that no reply has been paired with yet.
    const unanswered = new Set<CausalEvent>();
    const entries = [...this.#sends.values()].sort((a, b) => a.send.id - b.send.id);
    const names = [...new Set(entries.map(({ send }) => send.name))];
    const slowHopDescriptions = this.#diagnosis?.cause.type === "slow" ? this.#diagnosis.cause.hops : [];

    return entries.map(({ send, role, fate: absenceReason }) => {
      const end = trace.endOf(send) ?? send;
      // A request may look like a reply, as when AppendEntries goes back to the node that forwarded a write.
      // So a message is taken for a request if its name begins another's, as AppendEntries begins
      // AppendEntriesReply.
      const isRequest = names.some((name) => name !== send.name && name.startsWith(send.name));
      // A missing message is paired with a request only if it was merely late, and not if it was lost, for example.
      const mayBeReply = !isRequest && (role !== "missing" || absenceReason === "late");
      const request = mayBeReply ? [...unanswered].findLast((candidate) => this.#answers(send, candidate)) : undefined;
      if (request !== undefined) unanswered.delete(request);
      else if (end.kind === "deliver" && role !== "heard") unanswered.add(send);

      // The result's `fate` is what finally became of the message. Its `absence` is why it was missing during the wait.
      const delivery = end.kind === "drop" ? "dropped" : "delivered";
      // `diagnosis.hops` has the events by which to find the hop, and `cause.hops` its description at the same index.
      const hopIndex =
        this.#diagnosis?.hops?.findIndex(({ from, isMessage }) => isMessage && from.id === send.id) ?? -1;
      return {
        role,
        name: send.name,
        from: trace.nameOf(send.node),
        to: trace.nameOf(send.peer),
        events: [send.id, end.id],
        fromNs: send.time,
        untilNs: end.time,
        fate: end === send ? "inFlight" : delivery,
        absence: absenceReason,
        slow: slowHopDescriptions[hopIndex],
        replyTo: request?.id,
        grants: grantOf(send.id),
      };
    });
  }

  /** Whether `send` is the reply to `request`. A client never replies. */
  #answers(send: CausalEvent, request: CausalEvent): boolean {
    const goesBack = request.node === send.peer && request.peer === send.node;
    if (!goesBack || this.#trace.isClient(send.node)) return false;
    if (this.#trace.isClient(send.peer)) return send.operation === request.operation;
    return this.#trace.endOf(request)?.id === send.cause;
  }

  /**
   * Adds the path that leads back from `last`, with its syncs and rounds. An operation's path goes back to its
   * `invoke`, and may pass timers. Returns the path's earliest event, or undefined if the path was truncated.
   */
  #addPath(last: number, invoke?: CausalEvent): CausalEvent | undefined {
    const path = pathTo(this.#trace, last, undefined, invoke && (({ id }) => id <= invoke.id));
    const hops = hopsOf(path.filter(({ id }) => id >= (invoke?.id ?? 0)));
    const messageHops = hops.filter(({ isMessage }) => isMessage);
    const slowMessageHops = this.#diagnosis?.hops?.filter(({ isMessage }) => isMessage) ?? [];
    const sends = [...messageHops.slice(0, MOST_HOPS), ...slowMessageHops].map(({ from }) => from);
    const isTruncated = messageHops.length > MOST_HOPS;
    for (const send of sends) this.#add("path", send);

    for (const { from, to } of hops) {
      const isBeyondLimit = isTruncated && to.id < messageHops[MOST_HOPS]!.to.id;
      if (to.kind === "synced" && !isBeyondLimit) this.#addSync(from, to.time, /* isAwaited */ true);
    }

    // Add the rest of each broadcast, unless there are slow messages, which would be hard to see among them.
    const hasSlowHop = this.#diagnosis?.cause.type === "slow" && this.#diagnosis.cause.hops.some(isLong);
    for (const send of hasSlowHop ? [] : sends) {
      // A round is the messages of one type that one handler sent. For an operation, it counts as awaited if it is
      // neither to nor from the client (`invoke.node`). For an event, the event's own node
      // (`path[0]`) must have sent it. Otherwise one received heartbeat would bring those to all other nodes.
      const isAwaitedRound = invoke
        ? send.node !== invoke.node && send.peer !== invoke.node
        : send.node === path[0]!.node;
      if (!isAwaitedRound) continue;

      for (const other of this.#sentBy(send.cause)) {
        if (other.name === send.name && other.id !== send.id) this.#addExchange("round", other);
      }
    }
    return isTruncated ? undefined : path.at(-1);
  }

  /** Adds a request and its reply. A request that was not delivered is only context. */
  #addExchange(role: CausalMessage["role"], request: CausalEvent): void {
    const end = this.#trace.endOf(request);
    this.#add(end?.kind === "deliver" ? role : "round", request);

    const reply = this.#sentBy(end?.id).find(({ peer }) => peer === request.node);
    this.#add(role, reply);
  }

  /** Adds a message between two endpoints, and the sync that held it back, if one did. */
  #add(role: CausalMessage["role"], send: CausalEvent | undefined): void {
    if (send === undefined || send.node === send.peer) return;
    if (this.#sends.has(send.id) || this.#sends.size >= MOST_MESSAGES) return;

    this.#sends.set(send.id, { send, role });
    if (role === "missing" || role === "heard") return;
    if (this.#trace.isHeldBySync(send)) this.#addSync(this.#trace.at(send.cause) ?? send, send.time, role === "path");
  }

  #addSync({ id: event, node, time: fromNs }: CausalEvent, untilNs: number, isAwaited: boolean): void {
    if (this.#trace.pausesWithin(node, fromNs, untilNs)) return;
    if (fromNs < untilNs && !this.syncs.get(event)?.isAwaited) {
      this.syncs.set(event, { node: this.#trace.nameOf(node), event, fromNs, untilNs, isAwaited });
    }
  }

  /** With `isWait`, the timer is drawn as a period from when it was set. Otherwise only its firing is drawn. */
  #addTimer({ id, node, name, cause, time }: CausalEvent, isWait: boolean): void {
    const fromNs = isWait ? (this.#trace.at(cause)?.time ?? time) : time;
    if (!this.timers.has(id)) {
      this.timers.set(id, { node: this.#trace.nameOf(node), event: id, name, fromNs, untilNs: time });
    }
  }

  #sentBy(handler = -1): CausalEvent[] {
    return this.#trace.effectsOf(handler).filter(({ kind }) => kind === "send");
  }

  /** The message that a handler received, if the event is that handler's input or effect. */
  #sendBefore(event: number): CausalEvent | undefined {
    const [hop] = hopsOf(pathTo(this.#trace, event));
    return hop?.isMessage ? hop.from : undefined;
  }
}
