/**
 * Follows each message through its broker, from its publish through its deliveries to its acknowledgement.
 *
 * A delivery is matched to its message by the broker's id for it or, if there is none, by its body. Each consumer
 * group has its own count of deliveries. A receipt links a delivery to the acknowledgement that later names it.
 *
 * For each operation, call `onSent`, then `onArrival` when it reaches the broker, and `onReply` when the broker
 * responds. A `Moment` is the id and time of a trace event.
 */
import { getOrAdd } from "../data/maps.ts";
import type { Acknowledgement, Delivery, Moment, Operation, Publication } from "./operation.ts";

/** What one consumer group has done with a message. */
export interface Consumption {
  deliveries: number;
  acknowledgedNs?: number;
}

export interface TrackedMessage {
  /** Its broker, and the queue, subject or topic to which it was published. */
  readonly source: string;
  id: string | undefined;
  /** Unset if its publish was not decoded. */
  publish?: { readonly operation: Operation; readonly sent: Moment };
  readonly firstSeenNs: number;
  /** `unconfirmed`: the broker has it, but keeps it only if it belongs to a stream. */
  state: "queued" | "unconfirmed" | "refused";
  readonly groups: Map<string, Consumption>;
}

export interface DeliveryHistory {
  readonly message: TrackedMessage;
  readonly consumption: Readonly<Consumption>;
  /** It counts from 1. */
  readonly attempt: number;
}

/** The ends of a connection, as services. */
export interface Link {
  readonly broker: string;
  readonly client: string;
  /** Distinguishes it from other connections. */
  readonly id: number;
}

function entryOf<Value>(map: Map<string, Value[]>, key: string): Value[] {
  if (!map.has(key)) map.set(key, []);
  return map.get(key) as Value[];
}

function hasFailed({ reply, isRolledBack }: Operation): boolean {
  if (isRolledBack === true || reply?.type === "error") return true;
  return reply?.type === "status" && reply.status >= 400;
}

/** An AMQP tag means something only on its connection, and a Kafka offset only to its consumer group. */
function receiptKey({ protocol }: Operation, receipt: string, link: Link): string {
  if (protocol === "amqp") return `${link.id} ${receipt}`;
  return `${protocol === "kafka" ? link.client : link.broker} ${receipt}`;
}

export class MessageLedger {
  readonly #messages: TrackedMessage[] = [];
  readonly #byId = new Map<string, TrackedMessage>();
  /** Only those that had no id when they were first seen. */
  readonly #byBody = new Map<string, TrackedMessage[]>();
  readonly #published = new WeakMap<Publication, TrackedMessage>();
  readonly #sent = new WeakMap<Operation, Moment>();
  readonly #histories = new WeakMap<Delivery, DeliveryHistory>();
  /** By `receiptKey`. */
  readonly #unacknowledged = new Map<string, { readonly offset: number; readonly consumption: Consumption }[]>();

  historyOf(delivery: Delivery): DeliveryHistory | undefined {
    return this.#histories.get(delivery);
  }

  /** Each message, once for every group that reads from its source, whether or not that group has got it yet. */
  consumptions(): (Consumption & { readonly publishedNs: number })[] {
    const readers = new Map<string, Set<string>>();
    for (const { source, groups } of this.#messages) {
      for (const group of groups.keys()) readers.set(source, (readers.get(source) ?? new Set<string>()).add(group));
    }

    return this.#messages.flatMap(({ source, state, groups, publish, firstSeenNs }) => {
      if (state === "refused") return [];
      // A queued message whose source has no readers yet counts once, for an unnamed group.
      const names = [...(readers.get(source) ?? (state === "queued" ? [""] : []))];
      const publishedNs = publish?.sent.timeNs ?? firstSeenNs;
      return names.map((name) => ({ publishedNs, deliveries: 0, ...groups.get(name) }));
    });
  }

  onSent(operation: Operation, at: Moment): void {
    this.#sent.set(operation, at);
  }

  /** A request has reached the broker, which may deliver its messages before it confirms them. */
  onArrival(operation: Operation, link: Link): void {
    const { protocol, publications = [], acks = [], isOneWay } = operation;
    // Only NATS and AMQP messages are tracked from their arrival. For other brokers, tracking starts at the reply.
    if (protocol !== "nats" && protocol !== "amqp") return;
    for (const publication of publications) {
      this.#publish(publication, operation, link, protocol === "amqp" ? "queued" : "unconfirmed");
    }
    // A one-way request gets no reply, so its acknowledgements take effect now.
    if (isOneWay === true) for (const ack of acks) this.#acknowledge(ack, operation, link);
  }

  /** The broker has sent its reply, or has pushed a message. */
  onReply(operation: Operation, link: Link, at: Moment): void {
    const { publications = [], deliveries = [], acks = [] } = operation;
    if (hasFailed(operation)) {
      for (const message of publications.flatMap((publication) => this.#published.get(publication) ?? [])) {
        message.state = "refused";
      }
      return;
    }

    for (const publication of publications) this.#confirm(publication, operation, link);
    for (const ack of acks) this.#acknowledge(ack, operation, link);
    // Kafka's brokers replicate by fetching from each other, which is no delivery to a consumer.
    if (link.client !== link.broker) for (const delivery of deliveries) this.#deliver(delivery, operation, link, at);
  }

  #add({ queue, body, id }: Publication, { broker }: Link, atNs: number): TrackedMessage {
    const source = `${broker} ${queue}`;
    const message: TrackedMessage = { source, id, firstSeenNs: atNs, state: "queued", groups: new Map() };
    this.#messages.push(message);
    if (id === undefined) entryOf(this.#byBody, `${broker} ${body}`).push(message);
    return message;
  }

  #publish(publication: Publication, operation: Operation, link: Link, state: TrackedMessage["state"]): TrackedMessage {
    const sent = this.#sent.get(operation) as Moment;
    const message = Object.assign(this.#add(publication, link, sent.timeNs), { state, publish: { operation, sent } });
    this.#published.set(publication, message);
    return message;
  }

  /** The broker has accepted a publish. If it has an id, that may belong to a message that is tracked already. */
  #confirm(publication: Publication, operation: Operation, link: Link): void {
    const tracked = this.#published.get(publication);
    const known = publication.id === undefined ? undefined : this.#byId.get(idKey(publication, link));
    if (known !== undefined) {
      known.publish ??= { operation, sent: this.#sent.get(operation) as Moment };
      // The broker has recognized a repeated publish.
      if (tracked !== undefined && tracked !== known) tracked.state = "refused";
      return;
    }

    const message = tracked ?? this.#publish(publication, operation, link, "queued");
    if (publication.id !== undefined) this.#identify(message, publication, link);
  }

  /** Marks a message as kept by its broker, and records the id under which it was seen. */
  #identify(message: TrackedMessage, seen: Publication, link: Link): void {
    message.state = "queued";
    message.id = seen.id;
    if (seen.id !== undefined) this.#byId.set(idKey(seen, link), message);
  }

  /** The tracked message that a delivery carries. Without ids, equal messages are assumed to leave in FIFO order. */
  #find(delivery: Delivery, group: string, link: Link): TrackedMessage | undefined {
    const withBody = this.#byBody.get(`${link.broker} ${delivery.body}`) ?? [];
    const candidates = withBody.filter(({ state }) => state !== "refused");
    if (delivery.id !== undefined) {
      const source = `${link.broker} ${delivery.queue}`;
      const identified = this.#byId.get(idKey(delivery, link));
      return identified ?? candidates.find((message) => message.id === undefined && message.source === source);
    }

    // Prefer a message that the group has not seen, unless the broker flags a redelivery.
    const undelivered = candidates.find(({ groups }) => !groups.has(group));
    if (delivery.isRedelivered === false) return undelivered;
    const unacknowledged = candidates.find(
      ({ groups }) => groups.has(group) && groups.get(group)?.acknowledgedNs === undefined,
    );
    return delivery.isRedelivered === true ? (unacknowledged ?? undelivered) : (undelivered ?? unacknowledged);
  }

  #deliver(delivery: Delivery, operation: Operation, link: Link, { timeNs }: Moment): void {
    const group = delivery.group ?? (operation.protocol === "kafka" ? link.client : "");
    const message = this.#find(delivery, group, link) ?? this.#add(delivery, link, timeNs);
    this.#identify(message, delivery, link);

    const consumption = getOrAdd(message.groups, group, () => ({ deliveries: 0 }));
    consumption.deliveries += 1;
    this.#histories.set(delivery, { message, consumption, attempt: consumption.deliveries });

    // A broker that delivers it again has not kept an earlier acknowledgement.
    delete consumption.acknowledgedNs;
    const { receipt, offset = 0 } = delivery;
    // Without a receipt, a delivery needs no acknowledgement.
    if (receipt === undefined) consumption.acknowledgedNs = timeNs;
    else entryOf(this.#unacknowledged, receiptKey(operation, receipt, link)).push({ offset, consumption });
  }

  /**
   * Acknowledges the deliveries with this receipt. With `below`, only those at lower offsets, as a Kafka commit
   * does.
   */
  #acknowledge({ receipt, below = Infinity }: Acknowledgement, operation: Operation, link: Link): void {
    const key = receiptKey(operation, receipt, link);
    const open = this.#unacknowledged.get(key) ?? [];
    const { timeNs } = this.#sent.get(operation) as Moment;
    for (const { offset, consumption } of open) if (offset < below) consumption.acknowledgedNs ??= timeNs;

    const rest = open.filter(({ offset }) => offset >= below);
    if (rest.length > 0) this.#unacknowledged.set(key, rest);
    else this.#unacknowledged.delete(key);
  }
}

/** Includes the body, because a broker that has lost data can give the same id to a second message. */
const idKey = ({ id, body }: Publication, { broker }: Link): string => `${broker} ${id} ${body}`;
