/**
 * Writes and reads an abridged form of the state changes in one block of a trace.
 *
 * A trace is stored in *blocks* of events. A block's *annotations* record every change of a node's state, and its
 * *outline* is a smaller summary that a reader can use instead. In the outline:
 * - roles and terms (whose changes are called *turns*), and fields with few changes, are kept in full;
 * - in a busier field, consecutive changes are merged into the first. A counter that goes from 1 to 100 gets one
 *   change;
 * - a busy log keeps its changes, but with a *print* (a 32-bit fingerprint) in place of each entry.
 *
 * Every field still ends the block with its true value.
 *
 * Each encoded item starts with the number of events since the previous item, and a byte for its form. A field's
 * change continues with how far back its event is, the node, the field's name, and the change.
 */
import { addTo } from "../data/maps.ts";
import { readFieldChange, writeFieldChange } from "./annotations.ts";
import { type ArrayChange, changeInPlace } from "./change.ts";
import type { FieldChange, Violation } from "./event.ts";
import { PrintReader } from "./prints.ts";
import { type ChangeVisitor, isTurn, skimChanges, skimFieldChange, type SkimmedChange } from "./skim-changes.ts";
import { ByteReader, ByteWriter, MalformedError, NameReader, Names, readValue, setField, writeValue } from "./value.ts";
import { isRecord } from "../data/is-record.ts";

/** A field with at most this many changes in a block keeps them all. */
export const FEW_CHANGES = 4;

// The forms of an item. PRINTS is a log's change with fingerprints in place of its entries.
const WHOLE = 0;
const MERGED = 1;
const PRINTS = 2;
const VIOLATION = 3;
/** This flag is added to the form if more fields of the same change follow. */
const MORE = 4;
/** PRINTS for a compacted log, preceded by its base: the number of entries that were compacted away. */
const COMPACTED_PRINTS = 8;

interface FieldItem {
  /** How many of the block's events precede it. */
  readonly position: number;
  /** The id of the event that made the change. */
  readonly event: number;
  readonly node: number;
  readonly field: string;
  /** The index of its annotation in the block. */
  readonly annotation: number;
  change: SkimmedChange;
  form: number;
  /** The number of changes that it represents, or 0 once it has been merged into another. */
  changes: number;
}

type Item = FieldItem | { readonly position: number; readonly violation: Violation };

/** Abridges a block's annotations. `hasTurns` says whether any role or term changes. */
export function abridgeChanges(
  annotations: Uint8Array,
  firstEvent: number,
): { readonly changes: ByteWriter; readonly hasTurns: boolean } {
  const collector = new Collector();
  skimChanges(annotations, firstEvent, collector);

  let hasTurns = false;
  for (const fields of collector.byNode.values()) {
    for (const [field, items] of fields) {
      if (isTurn(field)) hasTurns = true;
      else if (items.length > FEW_CHANGES) shorten(items);
    }
  }

  const kept = collector.items.filter((item) => "violation" in item || item.changes > 0);
  return { changes: encode(kept, firstEvent), hasTurns };
}

/** Collects a block's items in order, and also groups the field changes by node and field. */
class Collector implements ChangeVisitor {
  readonly items: Item[] = [];
  readonly byNode = new Map<number, Map<string, FieldItem[]>>();
  #annotation = 0;

  field(position: number, event: number, node: number, field: string, change: SkimmedChange, isLast: boolean): void {
    const item = { position, event, node, field, annotation: this.#annotation, change, form: WHOLE, changes: 1 };
    this.items.push(item);
    if (isLast) this.#annotation += 1;

    let fields = this.byNode.get(node);
    if (fields === undefined) {
      fields = new Map();
      this.byNode.set(node, fields);
    }
    addTo(fields, field, item);
  }

  violation(position: number, violation: Violation): void {
    this.items.push({ position, violation });
  }
}

/** Merges or fingerprints the changes of one field of one node. */
function shorten(items: readonly FieldItem[]): void {
  let mergeTarget: FieldItem | undefined;
  for (const item of items) {
    if (item.change.type === "log") item.form = item.change.base ? COMPACTED_PRINTS : PRINTS;
    else item.form = MERGED;

    const combined = mergeTarget && merged(mergeTarget.change, item.change);
    if (mergeTarget === undefined || combined === undefined) mergeTarget = item;
    else {
      mergeTarget.change = combined;
      mergeTarget.changes += 1;
      item.changes = 0;
    }
  }
}

/**
 * Merges two consecutive changes, possibly by mutating the first. A "set" replaces the value, a "record" sets and
 * removes (`gone`) keys, and an "array" replaces the entries after `from`. Undefined for logs, for changes of
 * different types, and if only one of two new values is a record.
 */
function merged(first: SkimmedChange, next: SkimmedChange): SkimmedChange | undefined {
  if (first.type === "set" && next.type === "set") {
    return isRecord(first.value) === isRecord(next.value) ? next : undefined;
  }
  if (first.type === "array" && next.type === "array") return mergedArrays(first, next);
  if (first.type !== "record" || next.type !== "record") return undefined;

  const set = first.set as { [key: string]: unknown };
  for (const key of next.gone) {
    delete set[key];
    (first.gone as string[]).push(key);
  }
  for (const key in next.set) setField(set, key, next.set[key]);
  return first;
}

function mergedArrays(first: ArrayChange, next: ArrayChange): ArrayChange {
  if (next.from <= first.from) return next;
  changeInPlace(first.entries as unknown[], { from: next.from - first.from, entries: next.entries });
  return first;
}

function encode(items: readonly Item[], firstEvent: number): ByteWriter {
  const out = new ByteWriter();
  const names = new Names();
  let position = 0;
  items.forEach((item, at) => {
    out.varint(item.position - position);
    position = item.position;
    if ("violation" in item) {
      out.byte(VIOLATION);
      return writeValue(item.violation, out, names);
    }

    const next = items[at + 1];
    const hasMore = next !== undefined && "annotation" in next && next.annotation === item.annotation;
    out.byte(item.form + (hasMore ? MORE : 0));
    out.zigzag(firstEvent + position - 1 - item.event);
    out.varint(item.node + 1);
    names.write(item.field, out);
    encodeChange(item, out, names);
  });
  return out;
}

function encodeChange({ change, changes, form }: FieldItem, out: ByteWriter, names: Names): void {
  if (form === MERGED) out.varint(changes);
  if (change.type !== "log") return writeFieldChange(change, out, names);
  if (form === WHOLE) return writeFieldChange(change.inFull?.() as FieldChange, out, names);
  if (form === COMPACTED_PRINTS) out.varint(change.base ?? 0);
  out.varint(change.from);
  out.varint(change.prints.length);
  for (const print of change.prints) out.uint32(print);
}

/** Reads what {@link abridgeChanges} wrote. Throws a MalformedError on anything else. */
export function skimAbridged(bytes: Uint8Array, firstEvent: number, visitor: ChangeVisitor): void {
  const reader = new ByteReader(bytes);
  const names = new NameReader();
  const prints = new PrintReader(reader, names);
  let position = 0;
  while (!reader.isAtEnd) {
    position += reader.varint();
    const formByte = reader.byte();
    if (formByte === VIOLATION) {
      visitor.violation(position, readValue(reader, names) as Violation);
      continue;
    }

    const event = firstEvent + position - 1 - reader.zigzag();
    const node = reader.varint() - 1;
    const field = names.read(reader);
    const form = formByte & ~MORE;
    let change: SkimmedChange;
    if (form === PRINTS) change = readPrints(reader, 0);
    else if (form === COMPACTED_PRINTS) change = readPrints(reader, reader.varint());
    else if (form === MERGED) change = readMerged(reader, names);
    else change = skimFieldChange(reader, names, prints);
    visitor.field(position, event, node, field, change, (formByte & MORE) === 0);
  }
}

function readPrints(reader: ByteReader, base: number): SkimmedChange {
  const from = reader.varint();
  const count = reader.varint();
  const prints = count === 1 ? [reader.uint32() | 0] : [];
  while (prints.length < count) prints.push(reader.uint32() | 0);
  return { type: "log", from, base, prints };
}

function readMerged(reader: ByteReader, names: NameReader): SkimmedChange {
  const standsFor = reader.varint();
  const change = readFieldChange(reader, names);
  if (change.type === "log") throw new MalformedError("a merged change contains a log");
  if (change.type === "array") return { ...change, standsFor };
  return change.type === "set"
    ? { type: "set", value: change.value, standsFor }
    : { type: "record", set: change.set, gone: change.gone, standsFor };
}
