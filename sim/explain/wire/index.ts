/** TCP segments to and from PostgreSQL and Redis in words. A trace keeps the bytes, and the port says what they mean. */
import { describePostgresReply, describePostgresRequest, postgresFacts } from "./postgres.ts";
import { describeRedisReply, describeRedisRequest, redisFacts } from "./redis.ts";
import { serverMessageTypes, serverProtocols } from "./types.ts";

interface Segment {
  readonly port?: number;
  readonly fromPort?: number;
  readonly text?: string;
  readonly base64?: string;
}

const describers = {
  postgresql: { request: describePostgresRequest, reply: describePostgresReply, facts: postgresFacts },
  redis: { request: describeRedisRequest, reply: describeRedisReply, facts: redisFacts },
};

export const isServerPort = (port: number): boolean => serverProtocols.some((one) => one.port === port);

export const describeServerTraffic = (type: string, data: unknown): string | undefined => trafficOf(type, data)?.text;

/** Undefined for any other message. `isSetup` applies to a request, `isError` and `process` to a reply. */
export function trafficOf(type: string, data: unknown) {
  if (type !== "TCP" && !serverMessageTypes.includes(type)) return undefined;
  const { port, fromPort, text, base64 } = data as Segment;
  const protocol = serverProtocols.find((one) => one.port === port || one.port === fromPort);
  if (protocol === undefined || (text ?? base64) === undefined) return undefined;
  const bytes = text ?? atob(base64 ?? "");
  const { facts, request, reply } = describers[protocol.system];
  return {
    ...facts(bytes),
    text: (protocol.port === port ? request : reply)(bytes) ?? `${bytes.length} bytes of a longer message`,
  };
}
