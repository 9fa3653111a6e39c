/** The messages of Redis streams that consumer groups read. */
import { utf8 } from "../bytes.ts";
import type { Delivery, Operation } from "../operation.ts";
import type { RedisValue } from "./values.ts";

const MAX_FIELD = 2_000;

const partsOf = (value: RedisValue | undefined): readonly RedisValue[] =>
  Array.isArray(value?.content) ? value.content : [];
const textOf = (value: RedisValue | undefined): string => (typeof value?.content === "string" ? value.content : "");
const receiptOf = (key: string, group: string, id: string): string => `${key} ${group} ${id}`;

/** An entry that was deleted has no fields. */
function deliveriesIn(entries: RedisValue | undefined, queue: string, group: string, needsAck = true): Delivery[] {
  return partsOf(entries).flatMap((entry) => {
    const [id, fields] = partsOf(entry);
    if (partsOf(fields).length === 0) return [];
    const receipt = needsAck ? receiptOf(queue, group, textOf(id)) : undefined;
    const values = partsOf(fields).map((field) => utf8(textOf(field).slice(0, MAX_FIELD)));
    return [{ queue, group, body: "", values, id: `${queue} ${textOf(id)}`, receipt }];
  });
}

/** The messages that a stream command published, delivered or acknowledged. `words` are the command's arguments. */
export function streamFacts(name: string, words: readonly string[], reply: RedisValue): Partial<Operation> {
  // XREADGROUP starts with `GROUP name`, so `group` is right for it too, although `key` is not.
  const [key = "", group = "", ...rest] = words;
  if (name === "XADD" && textOf(reply) !== "") {
    return { publications: [{ queue: key, body: "", id: `${key} ${textOf(reply)}` }] };
  }
  if (name === "XACK") return { acks: rest.map((id) => ({ receipt: receiptOf(key, group, id) })) };
  if (name === "XCLAIM") return { deliveries: deliveriesIn(reply, key, group) };
  if (name === "XAUTOCLAIM") return { deliveries: deliveriesIn(partsOf(reply)[1], key, group) };
  if (name !== "XREADGROUP") return {};
  // RESP2 has a pair for each stream, and RESP3 a map (`%`). Flatten either to stream, entries, stream, entries…
  const flat = reply.type === "%" ? partsOf(reply) : partsOf(reply).flatMap(partsOf);
  const needsAck = !rest.some((word) => word.toUpperCase() === "NOACK");
  const read = (stream: RedisValue, at: number): Delivery[] =>
    at % 2 === 0 ? deliveriesIn(flat[at + 1], textOf(stream), group, needsAck) : [];
  return { deliveries: flat.flatMap(read) };
}
