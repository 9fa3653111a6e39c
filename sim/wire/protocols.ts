/** The protocols that we decode. The first bytes of a connection say which it speaks, whatever its port. */
import { AmqpDecoder, isAmqp } from "./amqp.ts";
import { GrpcDecoder, isHttp2, isHttp2Settings } from "./grpc/decoder.ts";
import { HttpDecoder, isHttp } from "./http.ts";
import { isKafka, KafkaDecoder, type TopicNames } from "./kafka/decoder.ts";
import { isMongo, MongoDecoder } from "./mongodb/decoder.ts";
import { MysqlDecoder } from "./mysql/decoder.ts";
import { isMysqlGreeting } from "./mysql/packets.ts";
import { isNats, NatsDecoder } from "./nats.ts";
import type { Decoder } from "./operation.ts";
import { PlainDecoder } from "./plain.ts";
import { PostgresDecoder } from "./postgres/decoder.ts";
import { isPostgres } from "./postgres/messages.ts";
import { RedisDecoder } from "./redis/decoder.ts";
import { isRedisCommand } from "./redis/values.ts";
import type { RequestType } from "./types.ts";
import { WebSocketDecoder } from "./websocket/decoder.ts";

export interface DecoderContext {
  /** The server's service, such as `api`. */
  readonly service: string;
  readonly port: number;
  readonly topics: TopicNames;
}

export interface Protocol {
  /** As a fault's `when` names its requests. */
  readonly requestType: RequestType;
  /** Whether a client, or a server that speaks first, starts with these bytes. */
  readonly opens?: (bytes: string) => boolean;
  readonly greets?: (bytes: string) => boolean;
  readonly decoder: (context: DecoderContext) => Decoder;
}

export const protocols = {
  http: { requestType: "HTTP", opens: isHttp, decoder: ({ service }) => new HttpDecoder(service) },
  postgresql: { requestType: "SQLQuery", opens: isPostgres, decoder: () => new PostgresDecoder() },
  mysql: { requestType: "SQLQuery", greets: isMysqlGreeting, decoder: () => new MysqlDecoder() },
  redis: { requestType: "RedisCommand", opens: isRedisCommand, decoder: () => new RedisDecoder() },
  amqp: { requestType: "AMQP", opens: isAmqp, decoder: () => new AmqpDecoder() },
  mongodb: { requestType: "MongoDB", opens: isMongo, decoder: () => new MongoDecoder() },
  nats: { requestType: "NATS", opens: isNats, greets: isNats, decoder: () => new NatsDecoder() },
  kafka: { requestType: "Kafka", opens: isKafka, decoder: ({ topics }) => new KafkaDecoder(topics) },
  grpc: {
    requestType: "gRPC",
    opens: isHttp2,
    greets: isHttp2Settings,
    decoder: ({ service }) => new GrpcDecoder(service),
  },
  websocket: { requestType: "WebSocket", decoder: () => new WebSocketDecoder() },
  tls: { requestType: "TCP", decoder: ({ service, port }) => new PlainDecoder(service, port, true) },
  plain: { requestType: "TCP", decoder: ({ service, port }) => new PlainDecoder(service, port) },
} satisfies { readonly [name: string]: Protocol };

export type ProtocolName = keyof typeof protocols;

export function recognize(bytes: string, isRequest: boolean): ProtocolName | undefined {
  const entries = Object.entries(protocols) as [ProtocolName, Protocol][];
  return entries.find(([, { opens, greets }]) => (isRequest ? opens : greets)?.(bytes) === true)?.[0];
}
