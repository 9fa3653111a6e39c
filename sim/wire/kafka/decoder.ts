/**
 * Decodes Kafka's Produce, Fetch and OffsetCommit with their responses. Other requests show only their names.
 *
 * A request's "key" is the number of its API. Each function reads one message's fields in wire order, and skips those
 * that we do not need: `fields.skip(4, 7)` skips 4 bytes in version 7 and later.
 *
 * `requests` and `responses` hold those functions by key. `KafkaDecoder` pairs a response with its request by their
 * correlation id.
 */
import { hexOf, withoutDottedIds } from "../bytes.ts";
import { Cursor, Framer } from "../cursor.ts";
import { answer, message, type Access, type Decoder, type Moment, type Operation, type Reply } from "../operation.ts";
import { Fields, recordsIn, type KafkaRecord } from "./fields.ts";
import { committed, fetched, produced } from "./messages.ts";

/** A request's size, key, version, correlation id, and the start of a client's name, which ApiVersions may lack. */
export const isKafka = (bytes: string): boolean =>
  /^\0[^]{3}\0(?:[\0-\x60]\0[\0-\x18][^]{4}\0[\x01-\xff][ -~]|\x12\0[\0-\x08][^]{4}(?:\0\0|\xff\xff))/.test(bytes);

const PRODUCE = 0;
const FETCH = 1;
const METADATA = 3;
const OFFSET_COMMIT = 8;

/**
 * By key: the first version that is "flexible" (KIP-482: lengths are varints, and structures end in tagged fields), and
 * the first that names a topic by its id.
 */
const VERSIONS: { readonly [key: number]: { readonly flexible: number; readonly byId: number } } = {
  [PRODUCE]: { flexible: 9, byId: 13 },
  [FETCH]: { flexible: 12, byId: 13 },
  [METADATA]: { flexible: 9, byId: 10 },
  [OFFSET_COMMIT]: { flexible: 8, byId: 10 },
};

const OTHER_REQUESTS: { readonly [key: number]: string } = {
  2: "ListOffsets",
  9: "OffsetFetch",
  11: "JoinGroup",
  13: "LeaveGroup",
  14: "SyncGroup",
  19: "CreateTopics",
  22: "InitProducerId",
  26: "EndTxn",
  28: "TxnOffsetCommit",
};

const ERRORS: { readonly [code: number]: string } = {
  1: "OFFSET_OUT_OF_RANGE",
  3: "UNKNOWN_TOPIC_OR_PARTITION",
  5: "LEADER_NOT_AVAILABLE",
  6: "NOT_LEADER_OR_FOLLOWER",
  7: "REQUEST_TIMED_OUT",
  16: "NOT_COORDINATOR",
  19: "NOT_ENOUGH_REPLICAS",
  20: "NOT_ENOUGH_REPLICAS_AFTER_APPEND",
  22: "ILLEGAL_GENERATION",
  25: "UNKNOWN_MEMBER_ID",
  27: "REBALANCE_IN_PROGRESS",
  45: "OUT_OF_ORDER_SEQUENCE_NUMBER",
  47: "INVALID_PRODUCER_EPOCH",
  70: "FETCH_SESSION_ID_NOT_FOUND",
  71: "INVALID_FETCH_SESSION_EPOCH",
  74: "FENCED_LEADER_EPOCH",
  75: "UNKNOWN_LEADER_EPOCH",
  100: "UNKNOWN_TOPIC_ID",
};

interface PartitionFields {
  readonly offset?: number;
  readonly error?: number;
  readonly records?: readonly KafkaRecord[];
}

type Partition = PartitionFields & { readonly topic: string; readonly index: number };

/** Topics' names by their ids. A client learns them on one connection, and uses them on others. */
export type TopicNames = Map<string, string>;

/** KRaft's log. A record that creates a topic starts with the frame's version, its type and its own version. */
const METADATA_LOG = { id: "1".padStart(32, "0"), name: "__cluster_metadata", topicRecord: "\x01\x02\0" };

/** Brokers learn the ids from KRaft's log, and send no Metadata request. */
function learnCreatedTopics({ topic, records = [] }: Partition, names: TopicNames): void {
  if (topic !== METADATA_LOG.name) return;
  for (const { bytes = "" } of records) {
    const fields = new Fields(bytes, 0, true);
    if (fields.take(3) !== METADATA_LOG.topicRecord) continue;
    const name = fields.text();
    names.set(hexOf(fields.take(16)), name);
  }
}

/** Reads a topic's name or, in later versions, its id. An unknown id stands in for the name. */
function topicOf(key: number, fields: Fields, names: TopicNames): string {
  if (fields.version < (VERSIONS[key]?.byId ?? 0)) return fields.text();
  const id = hexOf(fields.take(16));
  return id === METADATA_LOG.id ? METADATA_LOG.name : (names.get(id) ?? id);
}

/** Reads a list of topics, each with a list of partitions. `read` reads what follows a partition's index. */
function partitionsOf(key: number, fields: Fields, names: TopicNames, read: () => PartitionFields): Partition[] {
  const topics = fields.list(() => {
    const topic = topicOf(key, fields, names);
    return fields.list(() => ({ topic, index: fields.signed(4), ...read() }));
  });
  return topics.flat();
}

function partitionText({ topic, index, offset, records = [] }: Partition): string {
  const texts = records.map(({ text }) => text).join(", ");
  return `${topic}[${index}]${offset === undefined ? "" : `@${offset}`} ${texts}`.trim();
}

/** The partitions of each request, until its response says what became of their records. */
const requestedPartitions = new WeakMap<Operation, readonly Partition[]>();

/** Whether it stands for records that were not decoded, such as a compressed batch. */
const isPlaceholder = ({ bytes, count }: KafkaRecord): boolean => bytes === undefined || count !== undefined;

/** Creates the operation for a request. `verb` is `insert` for Produce, `read` for Fetch and `set` for OffsetCommit. */
function operationOf(
  name: string,
  partitions: readonly Partition[],
  verb: Access["verb"],
  isOneWay = false,
): Operation {
  const topics = [...new Set(partitions.map(({ topic }) => topic))];
  const accessOf = (topic: string): Access =>
    verb === "set"
      ? { store: "key", name: `offsets of ${topic}`, verb, where: {} }
      : { store: "queue", name: topic, verb, where: {} };

  const statement = `${name.split(" ")[0]} ${withoutDottedIds(topics[0] ?? "")}`;
  const operation = message("kafka", `${name} ${partitions.map(partitionText).join("; ")}`, statement, {
    accesses: topics.map(accessOf),
    values: partitions.flatMap(({ records = [] }) => records.map(({ text }) => text)),
    isOneWay,
    isPoll: verb === "read",
    ...(partitions.some(({ records = [] }) => records.some(isPlaceholder)) && { isUndecoded: true }),
  });
  requestedPartitions.set(operation, partitions);
  return operation;
}

function produceRequest(fields: Fields, names: TopicNames): Operation {
  if (fields.version >= 3) fields.text(); // The transaction's id.
  const acks = fields.signed(2);
  fields.skip(4); // The timeout.
  const partitions = partitionsOf(PRODUCE, fields, names, () => ({ records: recordsIn(fields.bytes()) }));
  // With `acks=0` the broker sends no response.
  return operationOf("Produce", partitions, "insert", acks === 0);
}

function produceResponse(fields: Fields, names: TopicNames): Partition[] {
  return partitionsOf(PRODUCE, fields, names, () => {
    const result = { error: fields.signed(2), offset: fields.signed(8) };
    fields.skip(8, 2); // The time of the append.
    fields.skip(8, 5); // The log's start offset.
    if (fields.version < 8) return result;
    fields.list(() => [fields.take(4), fields.text()]); // The errors of single records.
    fields.text(); // The error message.
    return result;
  });
}

/** The partitions of a connection's fetch session (KIP-227). After its first request, each lists only the changes. */
type Session = Map<string, Partition>;

function fetchRequest(fields: Fields, names: TopicNames, session: Session): Operation {
  // The third argument of `skip` is the last version that has the field.
  fields.skip(4, 0, 14); // The replica.
  fields.skip(8); // How long to wait, and for how much.
  fields.skip(4, 3); // The maximum size.
  fields.skip(1, 4); // The isolation level.
  fields.skip(4, 7); // The session's id.
  // The session's epoch is positive in an incremental fetch.
  const isIncremental = fields.version >= 7 && fields.signed(4) > 0;
  const partitions = partitionsOf(FETCH, fields, names, () => {
    fields.skip(4, 9); // The current leader epoch.
    const offset = fields.signed(8);
    fields.skip(4, 12); // The last fetched epoch.
    fields.skip(8, 5); // The log's start offset.
    fields.skip(4); // The maximum size.
    return { offset };
  });

  if (!isIncremental) session.clear();
  for (const partition of partitions) session.set(`${partition.topic} ${partition.index}`, partition);
  const forgotten = isIncremental ? fields.list(() => [topicOf(FETCH, fields, names), fields.numbers()] as const) : [];
  for (const [topic, indexes] of forgotten) for (const index of indexes) session.delete(`${topic} ${index}`);
  return operationOf("Fetch", [...session.values()], "read");
}

function fetchResponse(fields: Fields, names: TopicNames): Partition[] {
  fields.skip(4, 1); // The throttle time.
  const error = fields.version >= 7 ? fields.signed(2) : 0;
  fields.skip(4, 7); // The session's id.
  const partitions = partitionsOf(FETCH, fields, names, () => {
    const partitionError = fields.signed(2);
    fields.skip(8); // The high watermark.
    fields.skip(8, 4); // The last stable offset.
    fields.skip(8, 5); // The log's start offset.
    if (fields.version >= 4) fields.list(() => fields.take(16)); // Aborted transactions.
    fields.skip(4, 11); // The preferred read replica.
    const records = recordsIn(fields.bytes());
    return { error: partitionError, records, offset: records[0]?.offset ?? 0 };
  });

  for (const partition of partitions) learnCreatedTopics(partition, names);
  // An error of the whole request has no partition, so a placeholder carries it to `replyOf`.
  if (error !== 0) return [{ topic: "", index: 0, error }];
  return partitions.filter((partition) => partition.error !== 0 || partition.records?.length !== 0);
}

function commitRequest(fields: Fields, names: TopicNames): Operation {
  const group = fields.text();
  fields.skip(4, 1); // The generation.
  if (fields.version >= 1) fields.text(); // The member's id.
  if (fields.version >= 7) fields.text(); // The group instance's id.
  fields.skip(8, 2, 4); // The retention time.
  const partitions = partitionsOf(OFFSET_COMMIT, fields, names, () => {
    const offset = fields.signed(8);
    fields.skip(4, 6); // The leader epoch.
    fields.skip(8, 1, 1); // The timestamp.
    fields.text(); // The metadata.
    return { offset };
  });
  return operationOf(`OffsetCommit ${group}`, partitions, "set");
}

function commitResponse(fields: Fields, names: TopicNames): Partition[] {
  fields.skip(4, 3); // The throttle time.
  return partitionsOf(OFFSET_COMMIT, fields, names, () => ({ error: fields.signed(2) })).filter(
    ({ error }) => error !== 0,
  );
}

/** Reads a Metadata response, only to learn the topics' names. */
function learnNames(fields: Fields, names: TopicNames): Partition[] {
  if (fields.version < (VERSIONS[METADATA]?.byId ?? 0)) return [];
  fields.skip(4); // The throttle time.
  fields.list(() => [fields.take(4), fields.text(), fields.take(4), fields.text()]); // The brokers.
  fields.text(); // The cluster's id.
  fields.skip(4); // The controller.
  fields.list(() => {
    const error = fields.signed(2);
    const name = fields.text();
    const id = hexOf(fields.take(16));
    if (error === 0) names.set(id, name);
    fields.skip(1); // Whether the topic is internal.
    fields.list(() => [fields.take(14), fields.numbers(), fields.numbers(), fields.numbers()]); // The partitions.
    fields.skip(4); // The authorized operations.
  });
  return [];
}

type ReadersByKey<Result> = { readonly [key: number]: (fields: Fields, names: TopicNames, session: Session) => Result };
const requests: ReadersByKey<Operation> = {
  [PRODUCE]: produceRequest,
  [FETCH]: fetchRequest,
  [OFFSET_COMMIT]: commitRequest,
};
const responses: ReadersByKey<Partition[]> = {
  [PRODUCE]: produceResponse,
  [FETCH]: fetchResponse,
  [METADATA]: learnNames,
  [OFFSET_COMMIT]: commitResponse,
};

/** By key: the publications, deliveries or acknowledgements of a request that got its response. */
const messageEventsByKey = new Map([
  [PRODUCE, produced],
  [FETCH, fetched],
  [OFFSET_COMMIT, committed],
]);

/** The rest of a message, after the tagged fields that end a flexible header. */
function bodyOf(cursor: Cursor, key: number, version: number): Fields {
  const fields = new Fields(cursor.take(), version, version >= (VERSIONS[key]?.flexible ?? Infinity));
  fields.skipTags();
  return fields;
}

/** `partitions` is undefined for a response that is not decoded. */
function replyOf(key: number, partitions: readonly Partition[] | undefined): Reply {
  const code = partitions?.find(({ error = 0 }) => error !== 0)?.error;
  if (code !== undefined) return { type: "error", message: ERRORS[code] ?? `error ${code}` };
  if (partitions === undefined) return { type: "value", value: "a response" };
  if (key !== PRODUCE && key !== FETCH) return { type: "done" };
  return { type: "value", value: partitions.length === 0 ? null : partitions.map(partitionText).join("; ") };
}

export class KafkaDecoder implements Decoder {
  // Each frame starts with 4 bytes that give the length of the rest.
  readonly #requests = new Framer(4, (header) => 4 + header.signed(4));
  readonly #replies = new Framer(4, (header) => 4 + header.signed(4));
  /** The requests that await a response, by correlation id. */
  readonly #pending = new Map<
    number,
    { readonly key: number; readonly version: number; readonly operation: Operation }
  >();
  readonly #session: Session = new Map();
  readonly #names: TopicNames;

  constructor(names: TopicNames) {
    this.#names = names;
  }

  onRequest(bytes: string): Operation[] {
    return this.#requests.read(bytes).map((frame) => {
      const cursor = new Cursor(frame.slice(4));
      const key = cursor.signed(2);
      const version = cursor.signed(2);
      const id = cursor.signed(4);
      cursor.take(cursor.signed(2)); // The client's name.

      // A request that we cannot even name is marked `isSetup`, which leaves it out of reports' lists.
      const name = OTHER_REQUESTS[key];
      const operation =
        requests[key]?.(bodyOf(cursor, key, version), this.#names, this.#session) ??
        message("kafka", name ?? `request ${key}`, name, { isSetup: name === undefined });
      this.#pending.set(id, { key, version, operation });
      return operation;
    });
  }

  onReply(bytes: string, at: Moment): Operation[] {
    return this.#replies.read(bytes).flatMap((frame) => {
      const cursor = new Cursor(frame.slice(4));
      const id = cursor.signed(4);
      const request = this.#pending.get(id);
      if (request === undefined) return [];
      this.#pending.delete(id);

      const { key, version, operation } = request;
      const partitions = responses[key]?.(bodyOf(cursor, key, version), this.#names, this.#session);
      Object.assign(
        operation,
        messageEventsByKey.get(key)?.(requestedPartitions.get(operation) ?? [], partitions ?? []),
      );
      return answer(operation, replyOf(key, partitions), at);
    });
  }
}
