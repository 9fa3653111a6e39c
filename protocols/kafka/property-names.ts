/** Which setting a written property is: that depends on the program that reads it, and on its client library. */
import type { PropertyContext } from "../../sim/protocol.ts";

/** librdkafka's names for settings that Java's clients have too. */
export const LIBRDKAFKA_NAMES: ReadonlyMap<string, string> = new Map([
  ["request.required.acks", "acks"],
  ["message.send.max.retries", "retries"],
  ["max.in.flight", "max.in.flight.requests.per.connection"],
  ["queue.buffering.max.ms", "linger.ms"],
  ["message.timeout.ms", "delivery.timeout.ms"],
  ["topic.metadata.refresh.interval.ms", "metadata.max.age.ms"],
  ["fetch.wait.max.ms", "fetch.max.wait.ms"],
]);

/** Producers and consumers each have their own value of these. */
const OF_EVERY_CLIENT = ["request.timeout.ms", "retry.backoff.ms", "metadata.max.age.ms"];

/** A file with one of these belongs to that program. */
const SIGNS = {
  broker: ["log.dirs", "log.dir", "broker.id", "node.id", "process.roles", "listeners"],
  producer: ["acks", "enable.idempotence", "linger.ms", "delivery.timeout.ms", "transactional.id", "value.serializer"],
  consumer: ["group.id", "auto.offset.reset", "enable.auto.commit", "max.poll.records", "value.deserializer"],
};

/** Kafka Streams, Connect and Spring Boot put a prefix before a client's properties. */
const PREFIX = /^(?:spring\.kafka\.)?(?:(producer|consumer)\.)?(?:properties\.)?/;

const bare = (written: string): string => written.replace(PREFIX, "").replaceAll("-", ".");

/** Undefined if the file is for several programs, or nothing shows whose it is. */
function programOf({ file, names }: PropertyContext): string | undefined {
  const plain = names.map(bare).map((name) => LIBRDKAFKA_NAMES.get(name) ?? name);
  const programs = Object.entries(SIGNS).filter(([, signs]) => signs.some((sign) => plain.includes(sign)));
  if (programs.length > 0) return programs.length === 1 ? programs[0]![0] : undefined;
  return /(producer|consumer|broker|server)[^/\\]*$/.exec(file)?.[1]?.replace("server", "broker");
}

export function nameOf(written: string, context: PropertyContext): string {
  const isLibrdkafka = context.option("clientLibrary") === "librdkafka";
  const name = (isLibrdkafka && LIBRDKAFKA_NAMES.get(bare(written))) || bare(written);
  if (!OF_EVERY_CLIENT.includes(name)) return name;
  const program = PREFIX.exec(written)?.[1] ?? programOf(context);
  return program === undefined ? name : `${program}.${name}`;
}
