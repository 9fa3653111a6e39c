/** Puts a TCP connection's segments in order, and notes when each request and reply was sent and when it arrived. */
import type { Segment } from "../../wire/segments.ts";
import { systemAt } from "../../wire/describe.ts";
import { isRedisCommand } from "../../wire/redis/values.ts";
import type { Decoder } from "../../wire/operation.ts";
import type { Exchange, Moment, Operation } from "./exchange.ts";
import { HttpDecoder, isHttp, PlainDecoder } from "../../wire/http.ts";
import { MysqlDecoder } from "../../wire/mysql/decoder.ts";
import { PostgresDecoder } from "../../wire/postgres/decoder.ts";
import { RedisDecoder } from "../../wire/redis/decoder.ts";

/** One direction. The SYN or SYN-ACK has the number 0. */
class Stream {
  /** The boot of the receiver that the connection belongs to. */
  incarnation: number | undefined;
  /** The receiver has closed the connection, so its code never sees what arrives later. */
  isAbandoned = false;
  #nextSent = 1;
  #nextDelivered = 1;
  readonly #carried = new Map<number, readonly Exchange[]>();
  readonly #early = new Set<number>();

  /** False for a retransmission. */
  isNew(seq: number): boolean {
    return seq >= this.#nextSent;
  }

  onSent(seq: number, exchanges: readonly Exchange[]): void {
    this.#nextSent = seq + 1;
    this.#carried.set(seq, exchanges);
  }

  /** What the receiver can read now. */
  onDelivered(seq: number): Exchange[] {
    const readable: Exchange[] = [];
    for (this.#early.add(seq); this.#early.delete(this.#nextDelivered); this.#nextDelivered += 1) {
      readable.push(...(this.#carried.get(this.#nextDelivered) ?? []));
      this.#carried.delete(this.#nextDelivered);
    }
    return this.isAbandoned ? [] : readable;
  }
}

export class Connection {
  readonly requests = new Stream();
  readonly replies = new Stream();
  readonly client: number;
  readonly server: number;
  readonly clientPort: number;
  /** How many requests have reached the server. */
  served = 0;
  decoder: Decoder | undefined;
  readonly #port: number;
  readonly #service: string;

  constructor(client: number, server: number, service: string, { port, fromPort }: Segment) {
    this.client = client;
    this.server = server;
    this.clientPort = fromPort;
    this.#port = port;
    this.#service = service;
    // This server speaks first.
    if (systemAt(port) === "mysql") this.decoder = new MysqlDecoder();
  }

  decodeRequest(bytes: string): Operation[] {
    this.decoder ??= this.#decoderFor(bytes);
    return this.decoder.onRequest(bytes);
  }

  decodeReply(bytes: string, at: Moment): Exchange[] {
    return (this.decoder?.onReply(bytes, at) ?? []) as Exchange[];
  }

  #decoderFor(bytes: string): Decoder {
    const system = systemAt(this.#port);
    if (system === "postgresql") return new PostgresDecoder();
    if (system === "redis" || isRedisCommand(bytes)) return new RedisDecoder();
    return isHttp(bytes) ? new HttpDecoder(this.#service) : new PlainDecoder(this.#service);
  }
}
