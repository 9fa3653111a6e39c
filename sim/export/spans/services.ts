/** Names the spans of services' segments after the requests and messages that they carry. */
import { serviceOf, Traffic } from "../../explain/services/traffic.ts";
import type { TraceEvent, TraceHeader } from "../../trace/event.ts";
import type { Transmission } from "../../wire/conversations.ts";
import type { TrackedMessage } from "../../wire/ledger.ts";
import { isAcknowledgement, type Operation } from "../../wire/operation.ts";
import { describeReply } from "../../wire/words.ts";
import type { Description } from "./conventions.ts";
import { attributeOf, type Attributes } from "./span.ts";

const DATABASES = new Set(["postgresql", "mysql", "redis", "mongodb"]);
const BROKERS: { readonly [protocol: string]: string } = { nats: "nats", amqp: "rabbitmq", kafka: "kafka" };

/** The messages that a segment hands to a consumer. */
export interface Handover {
  readonly description: Description;
  /** The root spans of the traces that published them. */
  readonly publishers: readonly number[];
  readonly isRedelivery: boolean;
  /** Whether the consumer has acknowledged them all, or the broker has delivered one again. */
  readonly outcome: () => "processed" | "redelivered" | undefined;
}

function attributesOf({ conversation: { protocol } }: Transmission<number>, all: readonly Operation[]): Attributes {
  const [first] = all as [Operation];
  const text = attributeOf(all.map((one) => one.summary ?? one.text).join("; "));
  if (DATABASES.has(protocol)) return { "db.system.name": protocol, "db.query.text": text };
  const system = BROKERS[protocol];
  if (system === undefined)
    return { "rpc.system.name": protocol, "rpc.method": first.statement ?? "", "splitbrain.request": text };
  const access = first.accesses.find(({ store }) => store === "queue");
  const type = isAcknowledgement(first) ? "settle" : access?.verb === "insert" ? "send" : access && "receive";
  return {
    "messaging.system": system,
    ...(type && { "messaging.operation.type": type }),
    ...(access && { "messaging.destination.name": access.name }),
    "splitbrain.request": text,
  };
}

export class ServiceSpans {
  readonly #header: TraceHeader;
  readonly #traffic: Traffic;
  /** The root span of the trace that sent each request. */
  readonly #roots = new WeakMap<Operation, number>();

  constructor(header: TraceHeader) {
    this.#header = header;
    this.#traffic = new Traffic(header);
  }

  event(event: TraceEvent): void {
    this.#traffic.event(event);
  }

  /** The last event is a send in this trace. */
  sentIn(root: number): void {
    for (const one of this.#traffic.sent?.transmission?.started ?? []) this.#roots.set(one, root);
  }

  /** For the segment that the last event sent. Undefined if it completes no request that we decode. */
  describe(): Description | undefined {
    const transmission = this.#traffic.sent?.transmission;
    const requests = transmission?.started.filter(({ statement, protocol }) => statement && protocol !== "tcp") ?? [];
    if (transmission === undefined || requests[0] === undefined) return undefined;
    const { protocol } = transmission.conversation;
    // Other HTTP spans keep the name of their segment's type.
    if (protocol === "http" && requests[0].formerStatement === undefined) return undefined;
    const statement = requests[0].statement as string;
    const name = DATABASES.has(protocol) ? (/^[a-z]+/i.exec(statement)?.[0] ?? statement) : statement;
    return { name, kind: "server", attributes: attributesOf(transmission, requests) };
  }

  /** What a service can read because of the last event. */
  handover({ node }: TraceEvent): Handover | undefined {
    const { readable, conversations } = this.#traffic;
    const operations = readable.flatMap(({ isRequest, started, answered }) =>
      isRequest ? [] : [...started, ...answered],
    );
    const carrier = operations.find(({ deliveries = [] }) => deliveries.length > 0);
    if (carrier === undefined || node >= this.#header.nodes.length) return undefined;
    const deliveries = operations.flatMap((one) => one.deliveries ?? []);
    const histories = deliveries.flatMap((one) => conversations.messages.historyOf(one) ?? []);
    if (histories.length === 0) return undefined;
    const queue = deliveries[0]?.queue ?? "";
    const attempt = histories.reduce((most, one) => Math.max(most, one.attempt), 1);
    const attributes: Attributes = {
      "messaging.system": BROKERS[carrier.protocol] ?? (carrier.protocol === "http" ? "aws_sqs" : carrier.protocol),
      "messaging.operation.type": "process",
      "messaging.destination.name": queue,
      "messaging.consumer.group.name": deliveries[0]?.group ?? serviceOf(node, this.#header),
      ...(histories.length > 1
        ? { "messaging.batch.message_count": histories.length }
        : deliveries[0]?.id !== undefined && { "messaging.message.id": deliveries[0].id }),
      "splitbrain.delivery": attempt,
      "splitbrain.message": attributeOf(carrier.isPushed === true ? carrier.text : describeReply(carrier)),
    };
    const outcome: Handover["outcome"] = () => {
      if (histories.some((one) => one.consumption.deliveries > one.attempt)) return "redelivered";
      return histories.every((one) => one.consumption.acknowledgedNs !== undefined) ? "processed" : undefined;
    };
    return {
      description: { name: `process ${queue}`, kind: "consumer", attributes },
      publishers: [...new Set(histories.flatMap(({ message }) => this.#publisherOf(message) ?? []))],
      isRedelivery: attempt > 1,
      outcome,
    };
  }

  #publisherOf({ publish }: TrackedMessage): number | undefined {
    return publish && this.#roots.get(publish.operation);
  }
}
