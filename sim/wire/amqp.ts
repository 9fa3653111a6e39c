/**
 * Decodes AMQP 0-9-1, which RabbitMQ speaks: publishes with their confirms, deliveries, and acknowledgements. Message
 * properties and the methods that `METHODS` does not list are not decoded, and bodies are truncated.
 *
 * A frame is a type (1 byte), a channel (2), a size (4), the payload and an end byte. A *method* is AMQP's word for a
 * command, such as `basic.publish`. Its arguments are read in order from its cursor, so the order of the reads matters.
 * A tag numbers a delivery or a publish on its channel. A receipt, "channel tag", pairs a delivery with its ack.
 *
 * `message(protocol, text, statement, facts)` creates an `Operation`, whose statement is its text without the values
 * that vary. `answer` records an operation's reply.
 */
import { printable, utf8, withoutDottedIds } from "./bytes.ts";
import { Cursor, Framer } from "./cursor.ts";
import { answer, message, type Access, type Decoder, type Moment, type Operation, type Reply } from "./operation.ts";

const HEADER = "AMQP\0\0\t\x01";
export const isAmqp = (bytes: string): boolean => bytes.startsWith(HEADER);

const FRAME = { method: 1, header: 2, body: 3 };
const MAX_BODY = 4_000;

/**
 * By class and method. The reply to a method has the next number, except `basic.get-empty`, which has the one after.
 */
const METHODS: { readonly [id: string]: string } = {
  "10.40": "connection.open",
  "10.50": "connection.close",
  "20.10": "channel.open",
  "20.40": "channel.close",
  "40.10": "exchange.declare",
  "40.20": "exchange.delete",
  "50.10": "queue.declare",
  "50.20": "queue.bind",
  "50.30": "queue.purge",
  "50.40": "queue.delete",
  "50.50": "queue.unbind",
  "60.10": "basic.qos",
  "60.20": "basic.consume",
  "60.30": "basic.cancel",
  "60.40": "basic.publish",
  "60.50": "basic.return",
  "60.60": "basic.deliver",
  "60.70": "basic.get",
  "60.71": "basic.get-ok",
  "60.72": "basic.get-empty",
  "60.80": "basic.ack",
  "60.90": "basic.reject",
  "60.120": "basic.nack",
  "85.10": "confirm.select",
  "90.10": "tx.select",
  "90.20": "tx.commit",
  "90.30": "tx.rollback",
};
const WITH_CONTENT = /^basic\.(publish|return|deliver|get-ok)$/;
const ACKNOWLEDGING = /^basic\.(ack|nack|reject)$/;
/** Their first argument, after a reserved one, names a queue or an exchange. */
const HAS_NAME = /^(queue\.|exchange\.|basic\.(consume|get)$)/;
/** The bit of `no-ack` among their flags. */
const NO_ACK: { readonly [name: string]: number } = { "basic.consume": 2, "basic.get": 1 };
/** The methods that read or change messages, beside publishes and acknowledgements. The others are housekeeping. */
const ACCESSES_DATA = /^(basic\.get|tx\.(commit|rollback)|queue\.(purge|delete))$/;

interface Method {
  readonly channel: number;
  readonly classId: number;
  readonly methodId: number;
  readonly name: string;
  readonly args: Cursor;
  body: string;
  bytesLeft: number;
}

/** Reads the methods of one direction. A method with content is complete when its header and body have followed. */
class MethodReader {
  // The header is 7 bytes, and the end byte makes 8 beside the payload.
  readonly #frames = new Framer(7, (header) => 8 + new Cursor(header.take().slice(3)).unsigned(4));
  readonly #incomplete = new Map<number, Method>();

  read(bytes: string): Method[] {
    return this.#frames.read(bytes).flatMap((frame) => this.#onFrame(new Cursor(frame)) ?? []);
  }

  #onFrame(frame: Cursor): Method | undefined {
    const type = frame.unsigned(1);
    const channel = frame.unsigned(2);
    const payload = new Cursor(frame.take(frame.unsigned(4)));
    if (type === FRAME.method) {
      const classId = payload.unsigned(2);
      const methodId = payload.unsigned(2);
      const name = METHODS[`${classId}.${methodId}`] ?? "";
      const method = { channel, classId, methodId, name, args: payload, body: "", bytesLeft: Infinity };
      if (!WITH_CONTENT.test(name)) return method;
      this.#incomplete.set(channel, method);
    }

    const method = this.#incomplete.get(channel);
    if (method === undefined) return undefined;
    // A content header has a class and a weight, 2 bytes each, and then the body's size.
    if (type === FRAME.header) method.bytesLeft = new Cursor(payload.take().slice(4)).unsigned(8);
    if (type === FRAME.body) {
      method.bytesLeft -= payload.left;
      method.body += payload.take(MAX_BODY - method.body.length);
    }
    if (method.bytesLeft > 0) return undefined;
    this.#incomplete.delete(channel);
    return method;
  }
}

interface Channel {
  /** The methods that wait for their replies, with the queue that each names. */
  readonly pending: { readonly method: Method; readonly queue: string; readonly operation: Operation }[];
  /** Queues by consumer tag, and by delivery tag. */
  readonly consumers: Map<string, string>;
  readonly deliveries: Map<number, string>;
  /** The queues that it reads with `no-ack`. */
  readonly noAckQueues: Set<string>;
  /** The publishes that wait for their confirms, by tag. */
  readonly unconfirmed: Map<number, Operation>;
  /** The number of publishes since confirms were turned on. Undefined until then. */
  publishes?: number;
}

const shortText = (args: Cursor): string => utf8(args.take(args.unsigned(1)));
const queueAccess = (name: string, verb: Access["verb"]): Access[] => [{ store: "queue", name, verb, where: {} }];
/** RabbitMQ names an exclusive queue at random. */
const masked = (name: string): string => (name.startsWith("amq.gen-") ? "?" : withoutDottedIds(name));

/**
 * Removes and returns the entry with this tag. With `isMultiple`, all up to that tag, and every entry for the tag 0.
 */
function settle<Value>(entries: Map<number, Value>, tag: number, isMultiple: boolean): Value[] {
  const tags = isMultiple ? [...entries.keys()].filter((entryTag) => entryTag <= tag || tag === 0) : [tag];
  const values = tags.flatMap((entryTag) => (entries.has(entryTag) ? [entries.get(entryTag) as Value] : []));
  for (const entryTag of tags) entries.delete(entryTag);
  return values;
}

export class AmqpDecoder implements Decoder {
  readonly #requests = new MethodReader();
  readonly #replies = new MethodReader();
  readonly #channels = new Map<number, Channel>();
  #hasStarted = false;

  onRequest(bytes: string): Operation[] {
    const frames = this.#hasStarted ? bytes : bytes.slice(HEADER.length);
    this.#hasStarted = true;
    return this.#requests.read(frames).flatMap((method) => (method.name === "" ? [] : this.#requestOf(method)));
  }

  onReply(bytes: string, at: Moment): Operation[] {
    return this.#replies.read(bytes).flatMap((method) => this.#onReply(method, this.#channel(method.channel), at));
  }

  #channel(id: number): Channel {
    if (!this.#channels.has(id)) {
      this.#channels.set(id, {
        pending: [],
        consumers: new Map(),
        deliveries: new Map(),
        noAckQueues: new Set(),
        unconfirmed: new Map(),
      });
    }
    return this.#channels.get(id) as Channel;
  }

  #requestOf(method: Method): Operation {
    const { name, args } = method;
    if (name === "channel.open") this.#channels.delete(method.channel);
    const channel = this.#channel(method.channel);
    if (name === "basic.publish") return publishOf(method, channel);
    if (ACKNOWLEDGING.test(name)) return acknowledgementOf(method, channel);

    if (name === "confirm.select") channel.publishes ??= 0;
    // `take(2)` consumes the reserved argument before the name.
    const queue = HAS_NAME.test(name) && args.take(2) !== "" ? shortText(args) : "";
    // A consumer that has chosen its tag need not wait for the reply.
    if (name === "basic.consume") channel.consumers.set(shortText(args), queue);
    if (Object.hasOwn(NO_ACK, name)) {
      const isNoAck = (args.unsigned(1) & (NO_ACK[name] as number)) !== 0;
      if (isNoAck) channel.noAckQueues.add(queue);
      else channel.noAckQueues.delete(queue);
    }

    const operation = message(
      "amqp",
      `${name} ${queue}`,
      ACCESSES_DATA.test(name) ? `${name} ${masked(queue)}` : undefined,
      {
        accesses: name === "basic.get" ? queueAccess(queue, "take") : [],
        isSetup: /^(connection|channel)\./.test(name),
        isOneWay: !ACCESSES_DATA.test(name),
      },
    );
    channel.pending.push({ method, queue, operation });
    return operation;
  }

  /** Handles a method from the server. Returns the operations that it answers, or the message that it pushes. */
  #onReply(method: Method, channel: Channel, at: Moment): Operation[] {
    const { name, args, classId, methodId } = method;
    if (name === "basic.deliver" || name === "basic.return") return [pushOf(method, channel)];

    if (ACKNOWLEDGING.test(name)) {
      const reply: Reply =
        name === "basic.ack" ? { type: "value", value: "confirmed" } : { type: "error", message: "nack" };
      const tag = args.unsigned(8);
      const isMultiple = (args.unsigned(1) & 1) !== 0;
      return settle(channel.unconfirmed, tag, isMultiple).map((publish) => answer(publish, reply, at));
    }

    // A close from the server fails everything that is waiting on the channel.
    if (name.endsWith(".close")) {
      const error = `${args.unsigned(2)} ${shortText(args)}`;
      const failed = [
        ...channel.pending.splice(0).map(({ operation }) => operation),
        // With these arguments, `settle` takes every unconfirmed publish.
        ...settle(channel.unconfirmed, 0, true),
      ];
      if (failed.length === 0) return [message("amqp", `${name} ${error}`, undefined, { isPushed: true })];
      return failed.map((operation) => answer(operation, { type: "error", message: error }, at));
    }

    const repliesTo = ({ method: sent }: Channel["pending"][number]): boolean =>
      sent.classId === classId && sent.methodId === methodId - (name === "basic.get-empty" ? 2 : 1);
    // Earlier pending methods were sent with `no-wait`, and are dropped.
    const request = channel.pending.splice(0, channel.pending.findIndex(repliesTo) + 1).at(-1);
    if (request === undefined) return [];

    if (request.method.name === "basic.consume") channel.consumers.set(shortText(args), request.queue);
    if (name === "basic.get-ok") request.operation.deliveries = [deliveryOf(method, channel, request.queue).delivery];
    const value = name === "basic.get-ok" ? printable(method.body) : null;
    return [answer(request.operation, name.startsWith("basic.get-") ? { type: "value", value } : { type: "done" }, at)];
  }
}

/** A consumer's `basic.ack`, `basic.nack` or `basic.reject`. A message that is requeued is not acknowledged. */
function acknowledgementOf({ name, args, channel: channelId }: Method, { deliveries }: Channel): Operation {
  const tag = args.unsigned(8);
  const flags = args.unsigned(1);
  // `ack` has the bit `multiple`, `nack` has `multiple` and then `requeue`, and `reject` has only `requeue`.
  const isMultiple = name !== "basic.reject" && (flags & 1) !== 0;
  const requeueBit = name === "basic.nack" ? 2 : 1;
  const requeues = name !== "basic.ack" && (flags & requeueBit) !== 0;

  const openTags = [...deliveries.keys()];
  const [queue = ""] = settle(deliveries, tag, isMultiple);
  const settledTags = requeues ? [] : openTags.filter((openTag) => !deliveries.has(openTag));
  const acks = settledTags.map((settledTag) => ({ receipt: `${channelId} ${settledTag}` }));

  const text = `${name} ${queue} #${tag}${requeues ? " requeue" : ""}`;
  return message("amqp", text, `${name} ${masked(queue)}`, { isOneWay: true, receipt: `${channelId} ${tag}`, acks });
}

function publishOf({ name, args, body }: Method, channel: Channel): Operation {
  args.take(2); // Reserved.
  const exchange = shortText(args);
  const key = shortText(args);
  const text = printable(body);
  const target = [exchange, key].filter((part) => part !== "");
  const operation = message("amqp", `${name} ${target.join("/")} ${text}`, `${name} ${target.map(masked).join("/")}`, {
    accesses: queueAccess(key || exchange, "insert"),
    values: [text],
    isOneWay: channel.publishes === undefined,
    publications: [{ queue: exchange === "" ? key : target.join("/"), body: text }],
  });
  if (channel.publishes !== undefined) {
    channel.publishes += 1;
    channel.unconfirmed.set(channel.publishes, operation);
  }
  return operation;
}

/** Records a delivery. The delivery tag and the `redelivered` flag must be the method's next arguments. */
function deliveryOf({ args, body, channel }: Method, { deliveries, noAckQueues }: Channel, queue: string) {
  const tag = args.unsigned(8);
  const isRedelivered = (args.unsigned(1) & 1) !== 0;
  deliveries.set(tag, queue);
  const receipt = noAckQueues.has(queue) ? undefined : `${channel} ${tag}`;
  return { tag, delivery: { queue, group: queue, body: printable(body), receipt, isRedelivered } };
}

/** A message that the server sent unprompted: a delivery to a consumer, or a publish that it returned. */
function pushOf(method: Method, state: Channel): Operation {
  const { name, args, body, channel } = method;
  const text = printable(body);
  if (name === "basic.return") {
    return message("amqp", `${name} ${args.unsigned(2)} ${shortText(args)}: ${text}`, name, {
      values: [text],
      isPushed: true,
    });
  }

  const queue = state.consumers.get(shortText(args)) ?? "";
  const { tag, delivery } = deliveryOf(method, state, queue);
  return message(
    "amqp",
    `${name} ${queue} #${tag}${delivery.isRedelivered ? " (redelivered)" : ""} ${text}`,
    `${name} ${masked(queue)}`,
    {
      accesses: queueAccess(queue, "take"),
      values: [text],
      isPushed: true,
      receipt: `${channel} ${tag}`,
      deliveries: [delivery],
    },
  );
}
