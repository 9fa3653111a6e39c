/**
 * Interns plain data for the explorer (hash-consing): equal values get the same number and the same frozen object.
 * Code that compares by identity, as `Log.commonPrefix` does, therefore works on equal values that different schedules
 * produced.
 *
 * For example, `{ term: 2, votes: [] }` is stored as the tuple [the shape "a record of term and votes", the number of
 * 2, the number of []], and its own number is that of the tuple.
 */
import { setField } from "../../data/copy.ts";
import { Immutable } from "../../data/immutable.ts";
import { Log } from "../../data/log.ts";
import { RecordVersion } from "../../data/noted-record.ts";
import { SortedMap } from "../../data/sorted-map.ts";
import { NotPlainData } from "../refusal.ts";
import { Tuples } from "./tuples.ts";

/**
 * A value is stored as the number of its shape, followed by the numbers of its items. The items of a `map` or `sorted`
 * map alternate between keys and values. A log's first item is its `base`, the position of its first entry.
 */
export interface Shape {
  readonly kind: "scalar" | "array" | "record" | "log" | "sorted" | "map" | "set";
  /** The keys of a record. */
  readonly keys: readonly string[];
}

const NO_KEYS: readonly string[] = [];

export class Interner {
  readonly tuples = new Tuples();
  readonly shapes: Shape[] = [];
  readonly #shapeIds = new Map<string, number>();
  /** The numbers of scalars, and of the objects that `valueOf` has returned. */
  readonly #ids = new Map<unknown, number>();
  readonly #values = new Map<number, unknown>();

  /** Throws NotPlainData if the value is not plain data. */
  idOf(value: unknown): number {
    const known = this.#ids.get(value);
    if (known !== undefined) return known;

    if (typeof value === "function" || typeof value === "symbol") {
      throw new NotPlainData(`a ${typeof value} is not plain data`);
    }
    if (typeof value !== "object" || value === null) {
      // A new scalar has no items. The table's size makes its tuple unique.
      const id = this.tuples.idOf([this.shapeId("scalar"), this.tuples.size]);
      return this.#remember(id, value);
    }
    if (value instanceof RecordVersion) return this.idOf(value.toJSON());

    const [kind, items, keys] = partsOf(value);
    const tuple = [this.shapeId(kind, keys)];
    for (let at = 0; at < items.length; at += 1) tuple.push(this.idOf(items[at]));
    return this.tuples.idOf(tuple);
  }

  /** The one frozen object with this number. It is built on first use. */
  valueOf<Value>(id: number): Value {
    const known = this.#values.get(id);
    if (known !== undefined || this.#values.has(id)) return known as Value;

    const tuple = this.tuples.get(id);
    const shape = this.shapes[tuple.shift() as number] as Shape;
    const items = tuple.map((item) => this.valueOf(item));
    const value = build(shape, items);
    this.#remember(id, value instanceof Immutable ? value : Object.freeze(value));
    return value as Value;
  }

  /** The one frozen object that equals this value. */
  intern<Value>(value: Value): Value {
    return this.valueOf(this.idOf(value));
  }

  /** Whether this very object is the interned one for its value, and not merely equal to it. */
  has(value: object): boolean {
    return this.#ids.has(value);
  }

  shapeId(kind: Shape["kind"], keys = NO_KEYS): number {
    const name = `${kind}${keys.length === 0 ? "" : JSON.stringify(keys)}`;
    let id = this.#shapeIds.get(name);
    if (id === undefined) {
      id = this.shapes.length;
      this.shapes.push({ kind, keys });
      this.#shapeIds.set(name, id);
    }
    return id;
  }

  #remember(id: number, value: unknown): number {
    this.#ids.set(value, id);
    this.#values.set(id, value);
    return id;
  }
}

/** Takes a collection apart into its kind, its items and, for a record, its keys. */
export function partsOf(value: object): [Shape["kind"], items: readonly unknown[], keys?: readonly string[]] {
  if (Array.isArray(value) && !(value instanceof Log)) return ["array", value];
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype === Object.prototype || prototype === null) return ["record", Object.values(value), Object.keys(value)];
  if (value instanceof RecordVersion) return partsOf(value.toJSON() as object);
  if (value instanceof Log) return ["log", [value.base, ...value.slice()]];
  if (value instanceof SortedMap) return ["sorted", [...value].flat()];
  if (value instanceof Map) return ["map", [...value].flat()];
  if (value instanceof Set) return ["set", [...value]];
  throw new NotPlainData(`a ${value.constructor?.name ?? "class instance"} is not plain data`);
}

/** The inverse of `partsOf`. */
export function build({ kind, keys }: Shape, items: unknown[]): object {
  if (kind === "array") return items;
  if (kind === "set") return new Set(items);
  if (kind === "map") return new Map(inPairs(items));
  if (kind === "sorted") return SortedMap.of(inPairs(items) as [string, unknown][]);
  if (kind === "log") {
    const [base, ...entries] = items;
    const empty: Log<unknown> = Log.of().compact(base as number);
    return entries.reduce<Log<unknown>>((log, entry) => log.append(entry), empty);
  }

  const record = {};
  keys.forEach((key, at) => setField(record, key, items[at]));
  return record;
}

export const inPairs = <Item>(items: readonly Item[]): [Item, Item][] =>
  Array.from({ length: items.length / 2 }, (_, at) => [items[2 * at] as Item, items[2 * at + 1] as Item]);
