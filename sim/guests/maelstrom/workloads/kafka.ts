/**
 * The kafka workload. A client polls all its assigned logs at once, commits what it received, and is sometimes assigned
 * other logs. A final read polls one log from offset 0 until nothing new comes.
 *
 * Operations have Jepsen's form: `[["send", key, message]]` completes as `[["send", key, [offset, message]]]`, and
 * `[["poll"]]` as `[["poll", batches]]`. A consumer's `positions` hold the next offset to poll in each assigned log.
 */
import { mapValues } from "../../../data/records.ts";
import { maxOf } from "../../../data/sum.ts";
import type { Operation, Value } from "../../../protocol.ts";
import type { Body } from "../messages.ts";
import { integer, ok, type Consumer, type FieldRule, type Next, type Workload } from "./workload.ts";
import { isRecord } from "../../../data/is-record.ts";

type Batch = readonly (readonly [offset: number, message: Value])[];
type Batches = { readonly [key: string]: Batch };
/** The value of a `send` when it is invoked, and that of an ordinary `poll` when it has completed. */
type SendValue = readonly [readonly [f: string, log: string, message: Value]];
type PollValue = readonly [readonly [f: string, batches: Batches]];

const mapOf = (must: string, test: (value: Value) => boolean): FieldRule => ({
  must: `an object that maps keys to ${must}`,
  test: (value) => value === null || (isRecord(value) && Object.values(value).every(test)),
});
const isPair = (pair: Value): boolean => Array.isArray(pair) && pair.length === 2 && Number.isSafeInteger(pair[0]);
const isBatch = (batch: Value): boolean => batch === null || (Array.isArray(batch) && batch.every(isPair));

const allKeys = (count: number): string[] => Array.from({ length: count }, (_, at) => `k${at + 1}`);

/** Maelstrom's keys are decimal strings, which nodes parse to choose an owner. The history calls them `k1`, `k2`, … */
const toWire = (key: string): string => key.replace(/^k(?=\d+$)/, "");
const fromWire = (key: string): string => key.replace(/^(?=\d+$)/, "k");

const withKeysRenamed = <Item>(
  table: { readonly [key: string]: Item },
  rename: typeof toWire,
): { [key: string]: Item } => Object.fromEntries(Object.entries(table).map(([key, item]) => [rename(key), item]));

function lastOffsets(batches: Batches): { [key: string]: number } {
  const last = (batch: Batch): number => maxOf(batch, ([offset]) => offset);
  return mapValues(batches, (batch) => last(batch));
}

/** The non-empty batches of a `poll_ok`, by the history's keys. */
function batchesIn(reply: Body): Batches {
  const byWireKey = (reply["msgs"] ?? {}) as { readonly [key: string]: Batch | null };
  const batches = Object.entries(withKeysRenamed(byWireKey, fromWire));
  return Object.fromEntries(batches.filter((entry): entry is [string, Batch] => (entry[1]?.length ?? 0) > 0));
}

/** Moves each position past the batch that was received. A position never moves back. */
function advance(consumer: Consumer, batches: Batches): void {
  const next = Object.entries(lastOffsets(batches)).map(([key, offset]) => [key, offset + 1] as const);
  const advanced = next.filter(([key, offset]) => offset > (consumer.positions[key] ?? 0));
  consumer.positions = { ...consumer.positions, ...Object.fromEntries(advanced) };
}

/**
 * Handles a `poll_ok`. An ordinary poll that received messages goes on to commit their offsets: `then` sends that
 * request before the operation completes with `value`. A final read commits nothing.
 */
function onPolled({ key }: Operation, reply: Body, consumer: Consumer, isFinal: boolean): Next {
  const batches = batchesIn(reply);
  if (isFinal) {
    advance(consumer, batches);
    return ok(batches[key] ?? []);
  }

  const value = [["poll", batches]];
  if (Object.keys(batches).length === 0) return ok(value);

  const offsets = withKeysRenamed(lastOffsets(batches), toWire);
  return { type: "then", request: { type: "commit_offsets", offsets }, value };
}

export const kafka: Workload = {
  model: "kafka",
  level: "delivered",
  operations: { send: 5, poll: 4, assign: 1 },
  keys: 4,
  hasFinalReads: true,
  isSerial: true,
  replies: {
    send_ok: { offset: integer },
    poll_ok: { msgs: mapOf("lists of [offset, message] pairs", isBatch) },
    commit_offsets_ok: {},
    list_committed_offsets_ok: { offsets: mapOf("integers", (offset) => offset === null || integer.test(offset)) },
  },
  // `below(n)` is a random integer below n. The history gets `key: ""`, because the logs are named in the value.
  generator:
    (_, keys) =>
    ({ f, key, value }, below) => {
      if (f !== "assign") return { f, key: "", value: f === "send" ? [["send", key, value]] : [["poll"]] };

      // The operation's key is always assigned, and each other log with probability 1/2.
      const assigned = allKeys(keys).filter((log) => log === key || below(2) === 0);
      return { f, key: "", value: assigned };
    },
  request({ f, key, value }, { positions }, isFinal): Body {
    if (f === "assign") return { type: "list_committed_offsets", keys: (value as readonly string[]).map(toWire) };
    if (f === "poll") {
      const offsets = isFinal ? { [key]: positions[key] ?? 0 } : positions;
      return { type: "poll", offsets: withKeysRenamed(offsets, toWire) };
    }

    const [[, log, msg]] = value as SendValue;
    return { type: "send", key: toWire(log), msg };
  },
  onReply(operation, reply, consumer, isFinal) {
    const { f, value } = operation;
    if (f === "poll") return onPolled(operation, reply, consumer, isFinal);
    if (f === "send") {
      const [[, log, message]] = value as SendValue;
      return ok([["send", log, [reply["offset"] as number, message]]]);
    }

    // After `assign`, a log that the consumer already had keeps its position, and a new one starts at its committed
    // offset.
    const committed = withKeysRenamed((reply["offsets"] ?? {}) as Consumer["positions"], fromWire);
    const startOffset = (key: string): number => consumer.positions[key] ?? committed[key] ?? 0;
    consumer.positions = Object.fromEntries((value as readonly string[]).map((key) => [key, startOffset(key)]));
    return ok();
  },
  // Positions advance only now, so that a poll whose commit timed out does not skip messages that were never recorded.
  onDone({ f, key }, value, consumer) {
    const isOrdinaryPoll = f === "poll" && key === "";
    if (!isOrdinaryPoll) return;
    const [[, batches]] = value as PollValue;
    advance(consumer, batches);
  },
};
