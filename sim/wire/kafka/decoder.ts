/** Kafka's Produce, Fetch and OffsetCommit with their responses. Other requests show only their names. */
import { hexOf, withoutDottedIds } from "../bytes.ts";
import { Cursor, Framer } from "../cursor.ts";
import { answer, message, type Access, type Decoder, type Moment, type Operation, type Reply } from "../operation.ts";
import { Fields, recordsIn, type KafkaRecord } from "./fields.ts";
import { committed, fetched, produced } from "./messages.ts";

/** A request's size, key, version, correlation id, and the start of a client's name, which ApiVersions may lack. */
export const isKafka = (bytes: string): boolean =>
  /^\0[^]{3}\0(?:[\0-\x60]\0[\0-\x18][^]{4}\0[\x01-\xff][ -~]|\x12\0[\0-\x08][^]{4}(?:\0\0|\xff\xff))/.test(bytes);

const [PRODUCE, FETCH, METADATA, OFFSET_COMMIT] = [0, 1, 3, 8];

/** The first version with compact lengths, and the first that names a topic by its id. */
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

interface Facts {
  readonly offset?: number;
  readonly error?: number;
  readonly records?: readonly KafkaRecord[];
}

type Partition = Facts & { readonly topic: string; readonly index: number };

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

function topicOf(key: number, fields: Fields, names: TopicNames): string {
  const id = fields.version >= (VERSIONS[key]?.byId ?? 0) ? hexOf(fields.take(16)) : undefined;
  if (id === METADATA_LOG.id) return METADATA_LOG.name;
  return id === undefined ? fields.text() : (names.get(id) ?? id);
}

function partitionsOf(key: number, fields: Fields, names: TopicNames, read: () => Facts): Partition[] {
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
const requested = new WeakMap<Operation, readonly Partition[]>();

const isPlaceholder = ({ bytes, count }: KafkaRecord): boolean => bytes === undefined || count !== undefined;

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
  requested.set(operation, partitions);
  return operation;
}

function produceRequest(fields: Fields, names: TopicNames): Operation {
  if (fields.version >= 3) fields.text(); // The transaction's id.
  const [acks] = [fields.signed(2), fields.take(4)];
  const partitions = partitionsOf(PRODUCE, fields, names, () => ({ records: recordsIn(fields.bytes()) }));
  return operationOf("Produce", partitions, "insert", acks === 0);
}

function produceResponse(fields: Fields, names: TopicNames): Partition[] {
  return partitionsOf(PRODUCE, fields, names, () => {
    const facts = { error: fields.signed(2), offset: fields.signed(8) };
    fields.skip(8, 2);
    fields.skip(8, 5);
    if (fields.version < 8) return facts;
    fields.list(() => [fields.take(4), fields.text()]);
    fields.text();
    return facts;
  });
}

/** The partitions of a connection's fetch session (KIP-227). After its first request, each lists only the changes. */
type Session = Map<string, Partition>;

function fetchRequest(fields: Fields, names: TopicNames, session: Session): Operation {
  fields.skip(4, 0, 14); // The replica.
  fields.skip(8); // How long to wait, and for how much.
  fields.skip(4, 3);
  fields.skip(1, 4);
  fields.skip(4, 7); // The session's id.
  const isIncremental = fields.version >= 7 && fields.signed(4) > 0;
  const partitions = partitionsOf(FETCH, fields, names, () => {
    fields.skip(4, 9);
    const offset = fields.signed(8);
    fields.skip(4, 12);
    fields.skip(8, 5);
    fields.skip(4);
    return { offset };
  });
  if (!isIncremental) session.clear();
  for (const one of partitions) session.set(`${one.topic} ${one.index}`, one);
  const forgotten = isIncremental ? fields.list(() => [topicOf(FETCH, fields, names), fields.numbers()] as const) : [];
  for (const [topic, indexes] of forgotten) for (const index of indexes) session.delete(`${topic} ${index}`);
  return operationOf("Fetch", [...session.values()], "read");
}

function fetchResponse(fields: Fields, names: TopicNames): Partition[] {
  fields.skip(4, 1);
  const error = fields.version >= 7 ? fields.signed(2) : 0;
  fields.skip(4, 7);
  const partitions = partitionsOf(FETCH, fields, names, () => {
    const own = fields.signed(2);
    fields.skip(8); // The high watermark.
    fields.skip(8, 4);
    fields.skip(8, 5);
    if (fields.version >= 4) fields.list(() => fields.take(16)); // Aborted transactions.
    fields.skip(4, 11);
    const records = recordsIn(fields.bytes());
    return { error: own, records, offset: records[0]?.offset ?? 0 };
  });
  for (const one of partitions) learnCreatedTopics(one, names);
  if (error !== 0) return [{ topic: "", index: 0, error }];
  return partitions.filter((one) => one.error !== 0 || one.records?.length !== 0);
}

function commitRequest(fields: Fields, names: TopicNames): Operation {
  const group = fields.text();
  fields.skip(4, 1); // The generation.
  if (fields.version >= 1) fields.text();
  if (fields.version >= 7) fields.text();
  fields.skip(8, 2, 4);
  const partitions = partitionsOf(OFFSET_COMMIT, fields, names, () => {
    const offset = fields.signed(8);
    fields.skip(4, 6);
    fields.skip(8, 1, 1);
    fields.text();
    return { offset };
  });
  return operationOf(`OffsetCommit ${group}`, partitions, "set");
}

function commitResponse(fields: Fields, names: TopicNames): Partition[] {
  fields.skip(4, 3);
  return partitionsOf(OFFSET_COMMIT, fields, names, () => ({ error: fields.signed(2) })).filter(
    ({ error }) => error !== 0,
  );
}

function learnNames(fields: Fields, names: TopicNames): Partition[] {
  if (fields.version < (VERSIONS[METADATA]?.byId ?? 0)) return [];
  fields.skip(4);
  fields.list(() => [fields.take(4), fields.text(), fields.take(4), fields.text()]); // The brokers.
  fields.text();
  fields.skip(4);
  fields.list(() => {
    const [error, name, id] = [fields.signed(2), fields.text(), hexOf(fields.take(16)), fields.take(1)];
    if (error === 0) names.set(id, name);
    fields.list(() => [fields.take(14), fields.numbers(), fields.numbers(), fields.numbers()]);
    fields.skip(4);
  });
  return [];
}

type Read<Result> = { readonly [key: number]: (fields: Fields, names: TopicNames, session: Session) => Result };
const requests: Read<Operation> = { [PRODUCE]: produceRequest, [FETCH]: fetchRequest, [OFFSET_COMMIT]: commitRequest };
const responses: Read<Partition[]> = {
  [PRODUCE]: produceResponse,
  [FETCH]: fetchResponse,
  [METADATA]: learnNames,
  [OFFSET_COMMIT]: commitResponse,
};

const messages = new Map([
  [PRODUCE, produced],
  [FETCH, fetched],
  [OFFSET_COMMIT, committed],
]);

function bodyOf(cursor: Cursor, key: number, version: number): Fields {
  const fields = new Fields(cursor.take(), version, version >= (VERSIONS[key]?.flexible ?? Infinity));
  fields.skipTags();
  return fields;
}

function replyOf(key: number, partitions: readonly Partition[] | undefined): Reply {
  const code = partitions?.find(({ error = 0 }) => error !== 0)?.error;
  if (code !== undefined) return { type: "error", message: ERRORS[code] ?? `error ${code}` };
  if (partitions === undefined) return { type: "value", value: "a response" };
  if (key !== PRODUCE && key !== FETCH) return { type: "done" };
  return { type: "value", value: partitions.length === 0 ? null : partitions.map(partitionText).join("; ") };
}

export class KafkaDecoder implements Decoder {
  readonly #requests = new Framer(4, (header) => 4 + header.signed(4));
  readonly #replies = new Framer(4, (header) => 4 + header.signed(4));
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
      const [key, version, id] = [cursor.signed(2), cursor.signed(2), cursor.signed(4)];
      cursor.take(cursor.signed(2)); // The client's name.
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
      Object.assign(operation, messages.get(key)?.(requested.get(operation) ?? [], partitions ?? []));
      return answer(operation, replyOf(key, partitions), at);
    });
  }
}
