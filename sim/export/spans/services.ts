/**
 * Describes the network traffic of real services as OpenTelemetry spans, following its semantic conventions.
 *
 * A *segment* is the bytes of one send event. Decoding it gives a `transmission`, which lists the requests that the
 * segment completes (`started`) and those whose replies it completes (`answered`). The segment's span is named
 * after its first request, such as `SELECT`. If it delivers a broker's messages to a consumer (a `Handover`), there
 * is also a `process` span, linked to the OpenTelemetry traces that published them.
 */
import { maxOf } from "../../data/sum.ts";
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
  /**
   * Call it after the last event. "processed" if all were acknowledged, and "redelivered" if one was delivered
   * again.
   */
  readonly outcome: () => "processed" | "redelivered" | undefined;
}

/** The attributes of a database's query, a broker's operation, or else a remote call. */
function attributesOf(
  { conversation: { protocol } }: Transmission<number>,
  requests: readonly Operation[],
): Attributes {
  const [first] = requests as [Operation];
  const text = attributeOf(requests.map((request) => request.summary ?? request.text).join("; "));
  if (DATABASES.has(protocol)) return { "db.system.name": protocol, "db.query.text": text };

  const system = BROKERS[protocol];
  if (system === undefined) {
    return { "rpc.system.name": protocol, "rpc.method": first.statement ?? "", "splitbrain.request": text };
  }

  const access = first.accesses.find(({ store }) => store === "queue");
  let type: string | undefined;
  if (isAcknowledgement(first)) type = "settle";
  else if (access !== undefined) type = access.verb === "insert" ? "send" : "receive";
  return {
    "messaging.system": system,
    ...(type && { "messaging.operation.type": type }),
    ...(access && { "messaging.destination.name": access.name }),
    "splitbrain.request": text,
  };
}

/** Pass every event of the run to `event`, in order. The other methods describe the event that was passed last. */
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

  /** Records that the last event, a send, belongs to the trace with this root span. */
  sentIn(root: number): void {
    const requests = this.#traffic.sent?.transmission?.started ?? [];
    for (const request of requests) this.#roots.set(request, root);
  }

  /** For the segment that the last event sent. Undefined if it completes no request that we decode. */
  describe(): Description | undefined {
    const transmission = this.#traffic.sent?.transmission;
    const requests = transmission?.started.filter(({ statement, protocol }) => statement && protocol !== "tcp") ?? [];
    if (transmission === undefined || requests[0] === undefined) return undefined;

    const { protocol } = transmission.conversation;
    // Most HTTP requests get no name here, and their spans are named after the segment's type. The exception is a
    // request that was decoded further, which is marked by a `formerStatement`.
    if (protocol === "http" && requests[0].formerStatement === undefined) return undefined;

    const statement = requests[0].statement as string;
    const verb = DATABASES.has(protocol) ? /^[a-z]+/i.exec(statement)?.[0] : undefined;
    const name = verb ?? statement;
    return { name, kind: "server", attributes: attributesOf(transmission, requests) };
  }

  /** The broker's messages that a service can read because of the last event. Undefined if there are none. */
  handover({ node }: TraceEvent): Handover | undefined {
    const { readable, conversations } = this.#traffic;
    const operations = readable.flatMap(({ isRequest, started, answered }) =>
      isRequest ? [] : [...started, ...answered],
    );
    const deliveringOperation = operations.find(({ deliveries = [] }) => deliveries.length > 0);
    const isService = node < this.#header.nodes.length;
    if (deliveringOperation === undefined || !isService) return undefined;

    const deliveries = operations.flatMap((operation) => operation.deliveries ?? []);
    const histories = deliveries.flatMap((delivery) => conversations.messages.historyOf(delivery) ?? []);
    if (histories.length === 0) return undefined;

    const firstDelivery = deliveries[0]!;
    const queue = firstDelivery.queue ?? "";
    const attempt = maxOf(histories, (history) => history.attempt, 1);
    const isBatch = histories.length > 1;
    // A delivery over HTTP is labelled as SQS.
    const fallbackSystem = deliveringOperation.protocol === "http" ? "aws_sqs" : deliveringOperation.protocol;
    const attributes: Attributes = {
      "messaging.system": BROKERS[deliveringOperation.protocol] ?? fallbackSystem,
      "messaging.operation.type": "process",
      "messaging.destination.name": queue,
      "messaging.consumer.group.name": firstDelivery.group ?? serviceOf(node, this.#header),
      ...(isBatch && { "messaging.batch.message_count": histories.length }),
      ...(!isBatch && firstDelivery.id !== undefined && { "messaging.message.id": firstDelivery.id }),
      "splitbrain.delivery": attempt,
      "splitbrain.message": attributeOf(
        deliveringOperation.isPushed === true ? deliveringOperation.text : describeReply(deliveringOperation),
      ),
    };

    // A function, because `consumption` changes when later events acknowledge or redeliver the message.
    const outcome: Handover["outcome"] = () => {
      if (histories.some((history) => history.consumption.deliveries > history.attempt)) return "redelivered";
      return histories.every((history) => history.consumption.acknowledgedNs !== undefined) ? "processed" : undefined;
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
