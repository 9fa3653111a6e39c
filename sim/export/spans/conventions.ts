/** Names and attributes of root spans, after OpenTelemetry's semantic conventions for databases and messaging. */
import { describeServerTraffic } from "../../wire/describe.ts";
import { serverProtocols } from "../../wire/types.ts";
import type { TraceEvent, TraceHeader } from "../../trace/event.ts";
import { attributeOf, type Attributes, type Description, type SpanKind } from "./span.ts";

export type { Description };

/** By a client's operation: its span kind and `messaging.operation.type`. Any other counts as a database's. */
const MESSAGING = new Map<string, readonly [SpanKind, type: string]>([
  ["enqueue", ["producer", "send"]],
  ["send", ["producer", "send"]],
  ["dequeue", ["consumer", "receive"]],
  ["poll", ["consumer", "receive"]],
  ["ack", ["client", "settle"]],
]);

export const messaging = (system: string, name: string, type: string): Attributes => ({
  "messaging.system": system,
  "messaging.operation.name": name,
  "messaging.operation.type": type,
});

/** The root span of a client's operation. In an architecture, it is a remote call of the first service. */
export function describeOperation({ name, key, data, operation }: TraceEvent, header: TraceHeader): Description {
  const { protocol, architecture } = header;
  const [kind, type] = MESSAGING.get(name) ?? ["client"];
  const attributes =
    type === undefined ? { "db.system.name": protocol, "db.operation.name": name } : messaging(protocol, name, type);
  const splitbrainAttributes: Attributes = { "splitbrain.operation": operation };
  if (key !== "") splitbrainAttributes["splitbrain.key"] = attributeOf(key);
  if (data !== null) splitbrainAttributes["splitbrain.argument"] = attributeOf(data);
  const call = architecture && describeCall("client", `${architecture.boxes[0]!.name}/${name}`);
  return { name, kind, ...call, attributes: { ...(call?.attributes ?? attributes), ...splitbrainAttributes } };
}

export function describeJob(job: string, { protocol }: TraceHeader): Description {
  const attributes = { ...messaging(protocol, "process", "process"), "messaging.message.id": job };
  return { name: "process", kind: "consumer", attributes };
}

/** The span of a message to or from PostgreSQL or Redis. A request's is named after its verb, such as `SELECT`. */
export function describeServerMessage({ name, data }: TraceEvent): Description | undefined {
  const protocol = serverProtocols.find(({ request, reply }) => name === request || name === reply);
  const text = protocol && describeServerTraffic(name, data);
  if (protocol === undefined || text === undefined) return undefined;
  const isRequest = name === protocol.request;
  const attributes = { "db.system.name": protocol.system, [isRequest ? "db.query.text" : "splitbrain.reply"]: text };
  return { name: (isRequest ? /^[a-z]+/i.exec(text)?.[0] : undefined) ?? name, kind: "server", attributes };
}

export function describeCall(kind: SpanKind, name: string): Description {
  return { name, kind, attributes: { "rpc.system.name": "splitbrain", "rpc.method": name } };
}
