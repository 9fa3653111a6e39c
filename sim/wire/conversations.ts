/**
 * Follows TCP connections from their segments: which end is the client, what each end says, and what arrives. Triggers,
 * the servers' observers, causes and the replay all read traffic through this.
 *
 * A conversation is one connection, with a stream for each direction. A segment is decoded once, when it is first
 * sent, and becomes readable when it and all earlier ones have been delivered. Sequence numbers count segments.
 *
 * The caller passes each segment to `Conversations.onSend` when it is sent, and to `onDeliver` when it arrives. An
 * `End` is a machine, an *incarnation* is one boot of it, and a `Moment` is the id and time of a trace event.
 */
import { systemAt } from "./describe.ts";
import { HttpDecoder } from "./http.ts";
import type { TopicNames } from "./kafka/decoder.ts";
import { MessageLedger, type Link } from "./ledger.ts";
import type { Decoder, Moment, Operation } from "./operation.ts";
import { isTls } from "./plain.ts";
import { protocols, recognize, type DecoderContext, type ProtocolName } from "./protocols.ts";
import type { Segment } from "./segments.ts";
import { FIRST_EPHEMERAL_PORT } from "./types.ts";

/** A segment with data. Its retransmissions share it. */
export interface Transmission<End> {
  readonly conversation: Conversation<End>;
  /** Whether it is from the client. */
  readonly isRequest: boolean;
  readonly bytes: string;
  /** The requests that it completes, or the messages that the server pushes. */
  readonly started: readonly Operation[];
  /** The requests whose replies it completes. */
  readonly answered: readonly Operation[];
}

/** A segment at the moment when it is sent. */
export interface Sent<End> {
  readonly conversation: Conversation<End>;
  readonly isRequest: boolean;
  readonly isRepeated: boolean;
  /** Undefined if it has no data, or if that has arrived already. */
  readonly transmission: Transmission<End> | undefined;
}

/** One direction of a connection. The SYN or SYN-ACK has the sequence number 0. */
class Stream<End> {
  /** The boot of the receiver that the connection belongs to. */
  incarnation: number | undefined;
  /** The receiver has closed the connection, so its code never sees what arrives later. */
  isAbandoned = false;
  /** The sequence number of the next new segment. A lower one is a retransmission. */
  nextSent = 1;
  /** The data that is not readable yet, by sequence number. */
  readonly carried = new Map<number, Transmission<End>>();
  /** Whether each unread segment has arrived, in sending order. One that was not seen to be sent blocks nothing. */
  readonly #unread = new Map<number, boolean>();

  onSent(seq: number): void {
    this.nextSent = seq + 1;
    this.#unread.set(seq, false);
  }

  /** Returns the transmissions that this arrival makes readable, in order. */
  onDelivered(seq: number): Transmission<End>[] {
    if (!this.#unread.has(seq)) return [];
    this.#unread.set(seq, true);

    const readable: Transmission<End>[] = [];
    for (const [next, hasArrived] of this.#unread) {
      if (!hasArrived) break;
      const transmission = this.carried.get(next);
      if (transmission !== undefined) readable.push(transmission);
      this.carried.delete(next);
      this.#unread.delete(next);
    }
    return this.isAbandoned ? [] : readable;
  }
}

/** A client may write its first message in small pieces. */
const MAX_OPENING_BYTES = 32;
/** A switch to TLS comes within the client's first segments. */
const SEGMENTS_BEFORE_TLS = 2;

export class Conversation<End> {
  readonly client: End;
  readonly server: End;
  readonly clientPort: number;
  readonly requests = new Stream<End>();
  readonly replies = new Stream<End>();
  protocol: ProtocolName = "plain";
  decoder: Decoder;
  readonly #context: DecoderContext;
  /** What the client has sent while the protocol is undecided. Undefined once it is decided, or no longer can be. */
  #opening: string | undefined = "";
  #clientSegments = 0;

  constructor(client: End, server: End, clientPort: number, context: DecoderContext) {
    this.client = client;
    this.server = server;
    this.clientPort = clientPort;
    this.#context = context;
    this.decoder = protocols.plain.decoder(context);
  }

  get serverPort(): number {
    return this.#context.port;
  }

  /** Decodes a segment's data, and switches decoders if it reveals the protocol, TLS or an upgrade to WebSocket. */
  decode(bytes: string, isRequest: boolean, at: Moment): Transmission<End> {
    if (isRequest) {
      this.#clientSegments += 1;
      if (this.#clientSegments <= SEGMENTS_BEFORE_TLS && isTls(bytes)) this.#decide("tls");
    }

    const undecoded = this.#opening === undefined ? bytes : this.#recognize(bytes, isRequest);
    const operations = isRequest ? this.decoder.onRequest(undecoded) : this.decoder.onReply(undecoded, at);

    const frames = this.decoder instanceof HttpDecoder ? this.decoder.afterUpgrade : undefined;
    if (frames !== undefined) {
      this.#decide("websocket");
      operations.push(...this.decoder.onReply(frames, at));
    }

    const started = operations.filter(({ isPushed }) => isRequest || isPushed === true);
    const answered = operations.filter((operation) => !started.includes(operation));
    return { conversation: this, isRequest, bytes, started, answered };
  }

  /** Tries to identify the protocol. Returns the bytes that the current decoder has not seen. */
  #recognize(bytes: string, isRequest: boolean): string {
    const opening = isRequest ? this.#opening + bytes : bytes;
    // A reply can identify the protocol only if the server speaks first.
    const isFirst = isRequest || this.#opening === "";
    // If the bytes match no protocol, the server's port decides: Redis also takes commands as plain lines, and MySQL
    // may greet with an error.
    const protocol = isFirst ? (recognize(opening, isRequest) ?? systemAt(this.#context.port)) : undefined;
    if (protocol !== undefined) {
      this.#decide(protocol);
      return opening;
    }

    const mayStillMatch = isRequest && opening.length < MAX_OPENING_BYTES;
    this.#opening = mayStillMatch ? opening : undefined;
    return bytes;
  }

  #decide(protocol: ProtocolName): void {
    this.protocol = protocol;
    this.decoder = protocols[protocol].decoder(this.#context);
    this.#opening = undefined;
  }
}

/** Where a segment is seen. `incarnation` counts the boots of that end, if the caller sees other boots' segments. */
export interface Seen<End> {
  readonly type: string;
  readonly from: End;
  readonly to: End;
  readonly segment: Segment;
  readonly incarnation?: number;
}

/** An end is a machine's name or number. */
export class Conversations<End extends string | number> {
  readonly #serviceOf: (server: End) => string;
  readonly #byClientEnd = new Map<string, Conversation<End>>();
  readonly #topics: TopicNames = new Map();
  readonly #links = new WeakMap<Conversation<End>, Link>();
  #opened = 0;
  /** The messages that have passed through brokers. */
  readonly messages = new MessageLedger();
  readonly #isDecoded: (client: End, server: End) => boolean;

  constructor(serviceOf: (server: End) => string, isDecoded: (client: End, server: End) => boolean) {
    this.#isDecoded = isDecoded;
    this.#serviceOf = serviceOf;
  }

  [Symbol.iterator](): Iterator<Conversation<End>> {
    return this.#byClientEnd.values();
  }

  /** The segment's conversation, and whether the segment is from its client. */
  #find({ from, to, segment: { id, port, fromPort } }: Seen<End>): [Conversation<End>, boolean] | undefined {
    const asClient = this.#byClientEnd.get(`${from} ${id} ${fromPort}`);
    if (asClient !== undefined) return [asClient, true];
    const asServer = this.#byClientEnd.get(`${to} ${id} ${port}`);
    return asServer && [asServer, false];
  }

  /**
   * Starts following a connection. If the trace lacks its SYN, the first data decides which end is the client: the
   * sender is, unless it sends an HTTP response, or sends to an ephemeral port.
   */
  #open({
    type,
    from,
    to,
    segment: { id, port, fromPort, text, base64 },
  }: Seen<End>): [Conversation<End>, boolean] | [] {
    if (type !== "SYN" && (text ?? base64) === undefined) return [];
    const isRequest = type === "SYN" || (type !== "HTTPResponse" && port < FIRST_EPHEMERAL_PORT);
    const client = isRequest ? from : to;
    const server = isRequest ? to : from;
    const clientPort = isRequest ? fromPort : port;
    const serverPort = isRequest ? port : fromPort;

    const context = { service: this.#serviceOf(server), port: serverPort, topics: this.#topics };
    const conversation = new Conversation(client, server, clientPort, context);
    this.#byClientEnd.set(`${client} ${id} ${clientPort}`, conversation);
    this.#opened += 1;
    this.#links.set(conversation, { broker: context.service, client: this.#serviceOf(client), id: this.#opened });
    return [conversation, isRequest];
  }

  /**
   * Decodes a segment that is being sent. Undefined for a datagram, a bare ACK, and a connection that is not decoded.
   */
  onSend(seen: Seen<End>, at: Moment): Sent<End> | undefined {
    const { type, segment, incarnation } = seen;
    if (type === "ACK" || type === "UDP") return undefined;
    const [conversation, isRequest = false] = this.#find(seen) ?? this.#open(seen);
    if (conversation === undefined || !this.#isDecoded(conversation.client, conversation.server)) return undefined;

    const { requests, replies } = conversation;
    const outgoing = isRequest ? requests : replies;
    const incoming = isRequest ? replies : requests;
    // The replies belong to the boot that sent the SYN, and the requests to the boot that sent the SYN-ACK. After a
    // repeated SYN, that may be a later boot.
    if (type === "SYN" || type === "SYN-ACK") incoming.incarnation = incarnation;
    if (isRequest && (type === "FIN" || type === "RST")) incoming.isAbandoned = true;

    const { seq = 0, text, base64 } = segment;
    const isRepeated = seq > 0 && seq < outgoing.nextSent;
    if (seq >= outgoing.nextSent) {
      outgoing.onSent(seq);
      const bytes = text ?? atob(base64 ?? "");
      if (bytes !== "") outgoing.carried.set(seq, this.#decode(conversation, bytes, isRequest, at));
    }
    return { conversation, isRequest, isRepeated, transmission: outgoing.carried.get(seq) };
  }

  #decode(conversation: Conversation<End>, bytes: string, isRequest: boolean, at: Moment): Transmission<End> {
    const transmission = conversation.decode(bytes, isRequest, at);
    const { started, answered } = transmission;
    for (const operation of started) this.messages.onSent(operation, at);
    if (isRequest) return transmission;
    for (const operation of [...answered, ...started]) {
      this.messages.onReply(operation, this.#links.get(conversation) as Link, at);
    }
    return transmission;
  }

  /** What the receiver can read now, in order. */
  onDeliver(seen: Seen<End>): Transmission<End>[] {
    if (seen.type === "ACK" || seen.type === "UDP") return [];
    const [conversation, isRequest] = this.#find(seen) ?? [];
    if (conversation === undefined || !this.#isDecoded(conversation.client, conversation.server)) return [];

    const stream = isRequest === true ? conversation.requests : conversation.replies;
    const isForOtherBoot = stream.incarnation !== undefined && stream.incarnation !== seen.incarnation;
    if (isForOtherBoot) return [];

    const readable = stream.onDelivered(seen.segment.seq ?? 0);
    if (isRequest !== true) return readable;
    for (const { started } of readable) {
      for (const operation of started) this.messages.onArrival(operation, this.#links.get(conversation) as Link);
    }
    return readable;
  }
}
