/** TCP segments to and from PostgreSQL and Redis in words. A trace keeps the bytes, and the port says what they mean. */
import { describePostgresReply, describePostgresRequest } from "./postgres.ts";
import { describeRedisReply, describeRedisRequest } from "./redis.ts";
import { serverMessageTypes, serverProtocols } from "./types.ts";

interface Segment {
  readonly port?: number;
  readonly fromPort?: number;
  readonly text?: string;
  readonly base64?: string;
}

const describers = {
  postgresql: { request: describePostgresRequest, reply: describePostgresReply },
  redis: { request: describeRedisRequest, reply: describeRedisReply },
};

export const isServerPort = (port: number): boolean => serverProtocols.some((one) => one.port === port);

/** Undefined for any other message. */
export function describeServerTraffic(type: string, data: unknown): string | undefined {
  if (type !== "TCP" && !serverMessageTypes.includes(type)) return undefined;
  const { port, fromPort, text, base64 } = data as Segment;
  const protocol = serverProtocols.find((one) => one.port === port || one.port === fromPort);
  if (protocol === undefined || (text ?? base64) === undefined) return undefined;
  const bytes = text ?? atob(base64 ?? "");
  const describe = describers[protocol.system][protocol.port === port ? "request" : "reply"];
  return describe(bytes) ?? `${bytes.length} bytes of a longer message`;
}
