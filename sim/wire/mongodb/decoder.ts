/**
 * Decodes MongoDB's commands with their replies, from OP_MSG. Compressed messages are only counted.
 *
 * A message is a header and sections: one main document, whose first key names the command, and any number of named
 * sequences of documents. A reply is paired with its command by the header's `responseTo`.
 */
import { countOf } from "../../text/units.ts";
import { withoutIds } from "../bytes.ts";
import { Cursor, Framer } from "../cursor.ts";
import { answer, message, type Access, type Decoder, type Moment, type Operation, type Reply } from "../operation.ts";
import { formatValue, isDocument, readDocument, scalarsIn, type Document, type Value } from "./bson.ts";

const OP = { query: 2004, compressed: 2012, message: 2013 };
const FLAG = { checksum: 1, moreToCome: 2 };
const MAX_DOCUMENTS = 50;

/**
 * A connection starts with `hello` or `isMaster`, as OP_QUERY or OP_MSG. The pattern is a header: a length, an id, a
 * `responseTo` of 0, and one of those opcodes in little-endian order.
 */
export const isMongo = (bytes: string): boolean => /^[^]{3}\0[^]{4}\0{4}[\xd4\xdd]\x07\0\0/.test(bytes);

/** The empty name is that of an OP_QUERY, whose body is not decoded. */
const HOUSEKEEPING = /^(hello|ismaster|ping|buildinfo|sasl\w+|authenticate|getnonce|endsessions|killcursors|)$/i;
const VERBS: { readonly [command: string]: Access["verb"] } = {
  find: "read",
  aggregate: "read",
  count: "read",
  distinct: "read",
  insert: "insert",
  update: "set",
  findAndModify: "set",
  delete: "delete",
};

interface Message {
  readonly id: number;
  readonly responseTo: number;
  readonly opcode: number;
  readonly flags: number;
  /** With its sequences of documents as arrays. */
  readonly body: Document;
}

function messageOf(bytes: string): Message {
  // The first four bytes are the message's length.
  const header = new Cursor(bytes.slice(4));
  const id = header.int32();
  const responseTo = header.int32();
  const opcode = header.int32();
  const flags = header.int32();
  const checksumBytes = 4 * (flags & FLAG.checksum);
  const sections = new Cursor(opcode === OP.message ? header.take(header.left - checksumBytes) : "");

  let main: Document = new Map();
  const sequences: [string, Value][] = [];
  while (sections.left > 0) {
    // A section of kind 0 is the main document. Kind 1 has a size that includes itself, a name, and documents.
    const isMainDocument = sections.unsigned(1) === 0;
    if (isMainDocument) main = readDocument(sections);
    else {
      const sequence = new Cursor(sections.take(sections.int32() - 4));
      sequences.push([sequence.terminated(), sequence.repeat(MAX_DOCUMENTS, () => readDocument(sequence))]);
    }
  }
  return { id, responseTo, opcode, flags: opcode === OP.message ? flags : 0, body: new Map([...main, ...sequences]) };
}

const documentsIn = (value: Value | undefined): Document[] => [value ?? []].flat().filter(isDocument);

/** The fields of a filter that have a scalar value. */
function equalitiesIn(filter: Value | undefined): Access["where"] {
  const fields = documentsIn(filter).flatMap((document) => [...document]);
  const scalars = fields.filter(([, value]) => typeof value !== "object");
  return Object.fromEntries(scalars.map(([key, value]) => [key, String(value)]));
}

/** What a command selects, and how it changes that. A write command may have several of these. */
function partsOf(body: Document): (readonly [filter: Value | undefined, change?: Value | undefined])[] {
  const listed = [
    ...documentsIn(body.get("documents")).map((document) => [document] as const),
    ...documentsIn(body.get("updates") ?? body.get("deletes")).map(
      // In a statement of `update` or `delete`, `q` is the filter and `u` the update.
      (statement) => [statement.get("q"), statement.get("u")] as const,
    ),
  ];
  if (listed.length > 0) return listed;
  const filter = body.get("filter") ?? body.get("query") ?? body.get("pipeline");
  return [[filter, body.get("update")]];
}

function accessOf(name: string, verb: Access["verb"], [filter, change]: ReturnType<typeof partsOf>[number]): Access {
  const access = { store: "table", name, verb, where: Array.isArray(filter) ? {} : equalitiesIn(filter) } as const;
  if (verb !== "set" || !isDocument(change)) return access;

  // An operator such as `$inc` depends on the stored value, so the access is a `change`, with no known new values.
  const operators = [...change.keys()].filter((key) => key.startsWith("$") && key !== "$setOnInsert");
  if (operators.some((key) => key !== "$set")) return { ...access, verb: "change" };
  return { ...access, values: equalitiesIn(change.get("$set") ?? change) };
}

function operationOf({ opcode, flags, body }: Message): Operation {
  if (opcode === OP.compressed) return message("mongodb", "a compressed command", "compressed", { isUndecoded: true });
  // The first key is the command, and its value is usually the collection: `{find: "users"}`.
  const [name = "", first] = [...body][0] ?? [];
  // Housekeeping is marked as one-way, so its reply is not tracked.
  if (HOUSEKEEPING.test(name)) return message("mongodb", name || "hello", undefined, { isSetup: true, isOneWay: true });

  const collection = [first, body.get("collection")].find((value) => typeof value === "string") ?? "";
  const verb = Object.hasOwn(VERBS, name) ? VERBS[name] : undefined;
  const parts = verb === undefined ? [] : partsOf(body);
  const data = parts.flat().filter((value) => typeof value === "object" && value !== null);
  const text = [name, collection, ...data.map(formatValue)].join(" ");
  return message("mongodb", text, `${name} ${withoutIds(collection)}`, {
    accesses: verb === undefined ? [] : parts.map((part) => accessOf(collection, verb, part)),
    values: data.flatMap(scalarsIn),
    isOneWay: (flags & FLAG.moreToCome) !== 0,
  });
}

function replyOf({ opcode, body }: Message): Reply {
  const failures = [body.get("ok") === 0 ? body : [], body.get("writeErrors"), body.get("writeConcernError")];
  const [failure] = failures.flatMap(documentsIn);
  if (failure !== undefined) return { type: "error", message: String(failure.get("errmsg") ?? "") };

  const [cursor] = documentsIn(body.get("cursor"));

  // A query's documents are in its cursor's batch, `findAndModify` has its one in `value`, and `n` counts a write's.
  const batch = cursor?.get("firstBatch") ?? cursor?.get("nextBatch");
  const found = batch ?? body.get("value");
  const count = body.get("n");
  if (found === undefined) {
    if (opcode === OP.compressed) return { type: "value", value: "a compressed reply" };
    return typeof count === "number" ? { type: "done", count } : { type: "done" };
  }

  const documents = documentsIn(found);
  const shown = documents.slice(0, MAX_DOCUMENTS).map(formatValue).join(" ");
  const value = documents.length === 1 ? shown : `${countOf(documents.length, "document")}: ${shown}`;
  return { type: "value", value: documents.length === 0 ? null : value };
}

export class MongoDecoder implements Decoder {
  readonly #requests = new Framer(4, (header) => header.int32());
  readonly #replies = new Framer(4, (header) => header.int32());
  readonly #pending = new Map<number, { readonly operation: Operation; readonly isInTransaction: boolean }>();

  onRequest(bytes: string): Operation[] {
    return this.#requests.read(bytes).map((frame) => {
      const request = messageOf(frame);
      const operation = operationOf(request);
      if (operation.isOneWay !== true) {
        // Only a command in a transaction has the field `autocommit`.
        this.#pending.set(request.id, { operation, isInTransaction: request.body.has("autocommit") });
      }
      return operation;
    });
  }

  onReply(bytes: string, at: Moment): Operation[] {
    return this.#replies.read(bytes).flatMap((frame) => {
      // The header's `responseTo`.
      const id = new Cursor(frame.slice(8, 12)).int32();
      const request = this.#pending.get(id);
      if (request === undefined) return [];
      this.#pending.delete(id);

      const reply = replyOf(messageOf(frame));
      if (!request.isInTransaction) return answer(request.operation, reply, at);
      // A transaction may commit on another connection, so it is unknown when its writes become visible.
      // With `false`, they are not marked as applied.
      return answer(request.operation, reply.type === "done" ? { type: "done" } : reply, at, false);
    });
  }
}
