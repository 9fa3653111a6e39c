/** TCP segments to and from PostgreSQL and Redis in words. A trace keeps the bytes, and the port says what they mean. */
import { describePostgresReply, describePostgresRequest } from "./postgres.ts";
import { describeRedisReply, describeRedisRequest } from "./redis.ts";

interface Segment {
  readonly port?: number;
  readonly fromPort?: number;
  readonly text?: string;
  readonly base64?: string;
}

const protocols = [
  { port: 5432, request: describePostgresRequest, reply: describePostgresReply },
  { port: 6379, request: describeRedisRequest, reply: describeRedisReply },
];

export const isServerPort = (port: number): boolean => protocols.some((one) => one.port === port);

/** Undefined for any other message. */
export function describeServerTraffic(type: string, data: unknown): string | undefined {
  if (type !== "TCP") return undefined;
  const { port, fromPort, text, base64 } = data as Segment;
  const protocol = protocols.find((one) => one.port === port || one.port === fromPort);
  if (protocol === undefined || (text ?? base64) === undefined) return undefined;
  const bytes = text ?? atob(base64 ?? "");
  const describe = protocol.port === port ? protocol.request : protocol.reply;
  return describe(bytes) ?? `${bytes.length} bytes of a longer message`;
}
