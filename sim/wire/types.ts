/** The message types of TCP segments that carry data to and from the ports of PostgreSQL and Redis. */

export const serverProtocols = [
  { system: "postgresql", port: 5432, request: "SQLQuery", reply: "SQLQueryReply" },
  { system: "redis", port: 6379, request: "RedisCommand", reply: "RedisCommandReply" },
] as const;

/** Linux takes the ports of outgoing connections from here. */
export const FIRST_EPHEMERAL_PORT = 32_768;

export const serverMessageTypes: readonly string[] = serverProtocols.flatMap(({ request, reply }) => [request, reply]);

/** Undefined if neither port is a server's. */
export const serverMessageType = (port: number, fromPort: number): string | undefined =>
  serverProtocols.find((server) => server.port === port)?.request ??
  serverProtocols.find((server) => server.port === fromPort)?.reply;

/** The types by which a fault's `when` names requests. They follow a connection's protocol, and not its port. */
export const REQUEST_TYPES = [
  "SQLQuery",
  "RedisCommand",
  "HTTP",
  "AMQP",
  "MongoDB",
  "NATS",
  "Kafka",
  "gRPC",
  "WebSocket",
  "TCP",
] as const;
export type RequestType = (typeof REQUEST_TYPES)[number];

export const segmentTypes = [..."SYN SYN-ACK ACK FIN RST TCP HTTP HTTPResponse".split(" "), ...serverMessageTypes];
