/**
 * Decodes a block's events quickly into columns of numbers and names, and skips their data. That is enough to scan a
 * long run for what happened when, and between which endpoints.
 */
import { eventKinds, TraceEvent } from "./event.ts";
import type { ReadingPlan } from "./events.ts";
import { type BlockParts, BLOCK_EVENTS } from "./layout.ts";
import { afterValue, afterVarint } from "./skip.ts";
import { ByteReader, MalformedError, NameReader } from "./value.ts";

/** The code of a kind that this program does not know. */
const UNKNOWN = 255;

const codes = new Map<string, number>(eventKinds.map((kind, code) => [kind, code]));

/** Events as columns, to be filled again for each block. A place in a column stands for the event `first + place`. */
export class EventColumns {
  first = 0;
  count = 0;
  /** Places in {@link eventKinds}. */
  kind = new Uint8Array(0);
  time = new Float64Array(0);
  cause = new Int32Array(0);
  node = new Int16Array(0);
  peer = new Int16Array(0);
  operation = new Int32Array(0);
  message = new Int32Array(0);
  /** Places in `texts`. */
  name = new Uint16Array(0);
  key = new Uint16Array(0);
  reason = new Uint16Array(0);
  /** The texts of the block; the first is the empty one. */
  texts: string[] = [""];

  /** Begins a block, with every column empty. */
  begin(first: number, count: number): void {
    this.first = first;
    this.count = count;
    this.texts = [""];
    if (count > this.kind.length) this.#grow(Math.max(count, BLOCK_EVENTS));
    for (const column of [this.node, this.peer, this.operation, this.message]) column.fill(-1, 0, count);
    for (const column of [this.name, this.key, this.reason]) column.fill(0, 0, count);
  }

  #grow(room: number): void {
    this.kind = new Uint8Array(room);
    this.time = new Float64Array(room);
    [this.cause, this.operation, this.message] = [new Int32Array(room), new Int32Array(room), new Int32Array(room)];
    [this.node, this.peer] = [new Int16Array(room), new Int16Array(room)];
    [this.name, this.key, this.reason] = [new Uint16Array(room), new Uint16Array(room), new Uint16Array(room)];
  }

  /** Puts an event into its place, for traces whose events have to be upgraded one by one. */
  put(event: TraceEvent): void {
    const at = event.id - this.first;
    this.kind[at] = codes.get(event.kind) ?? UNKNOWN;
    this.time[at] = event.time;
    this.cause[at] = event.cause;
    this.node[at] = event.node;
    this.peer[at] = event.peer;
    this.operation[at] = event.operation;
    this.message[at] = event.message;
    for (const column of ["name", "key", "reason"] as const) this[column][at] = this.#placeOf(event[column]);
  }

  #placeOf(text: string): number {
    const known = this.texts.indexOf(text);
    return known < 0 ? this.texts.push(text) - 1 : known;
  }
}

/** Fields from this code on are values, like those that this program does not know. */
const FIRST_VALUE = 14;

/** How the events of a kind are skimmed. */
export interface SkimmingPlan {
  /** The kind's place in {@link eventKinds}. */
  readonly kind: number;
  /** Its numbers and names as a set of bits, by their codes in the schema. */
  readonly fields: number;
  /** How many values follow them. */
  readonly values: number;
}

/** Undefined if some kind has its fields in another order than the schema: such a trace must be read in full. */
export function skimmingPlans(plans: readonly ReadingPlan[]): readonly SkimmingPlan[] | undefined {
  const skimming: SkimmingPlan[] = [];
  for (const { kind, fields } of plans) {
    const plain = fields.filter((code) => code >= 0 && code < FIRST_VALUE);
    if (plain.some((code, at) => code !== fields[at] || code <= (plain[at - 1] ?? -1))) return undefined;
    skimming.push({
      kind: codes.get(kind) ?? UNKNOWN,
      fields: plain.reduce((set, code) => set | (1 << code), 0),
      values: fields.length - plain.length,
    });
  }
  return skimming;
}

/** Fills the columns with the events of a block. Throws a MalformedError on bytes that are no events. */
export function skimEvents(
  { count, events: bytes, firstEvent }: BlockParts,
  plans: readonly SkimmingPlan[],
  into: EventColumns,
): void {
  into.begin(firstEvent, count);
  const { kind, time, cause, node, operation, message, peer, name, key, reason, texts } = into;
  const from = new ByteReader(bytes);
  const keys = new NameReader();
  let timeNs = 0;
  let messageId = 0;
  for (let row = 0; row < count; row += 1) {
    const code = from.byte();
    const plan = plans[code];
    if (plan === undefined) throw new MalformedError(`unknown event kind ${code}`);
    const { fields } = plan;
    kind[row] = plan.kind;
    time[row] = timeNs += from.varint();
    const ago = from.varint();
    cause[row] = ago === 0 ? -1 : firstEvent + row - ago;
    if (fields & (1 << 0)) node[row] = from.varint() - 1;
    if (fields & (1 << 1)) from.at = afterVarint(bytes, from.at);
    if (fields & (1 << 2)) from.at = afterVarint(bytes, from.at);
    if (fields & (1 << 3)) operation[row] = from.varint() - 1;
    if (fields & (1 << 4)) from.at = afterVarint(bytes, from.at);
    if (fields & (1 << 5)) from.at = afterVarint(bytes, from.at);
    if (fields & (1 << 6)) message[row] = messageId += from.zigzag();
    if (fields & (1 << 7)) peer[row] = from.varint() - 1;
    if (fields & (1 << 8)) from.at = afterVarint(bytes, from.at);
    if (fields & (1 << 9)) from.at = afterVarint(bytes, from.at);
    if (fields & (1 << 10)) name[row] = readText(from, texts);
    if (fields & (1 << 11)) key[row] = readText(from, texts);
    if (fields & (1 << 12)) reason[row] = readText(from, texts);
    if (fields & (1 << 13)) from.at = afterVarint(bytes, from.at);
    for (let left = plan.values; left > 0; left -= 1) from.at = afterValue(bytes, from.at, keys);
  }
  from.skip(0); // Throws if the last event ran past the end.
}

/** The text's place in `texts`, to which it is added if it is new. */
function readText(from: ByteReader, texts: string[]): number {
  const place = from.varint() + 1;
  if (place > texts.length) throw new MalformedError(`name ${place - 1} is used before its definition`);
  if (place === texts.length) texts.push(from.string());
  return place;
}
