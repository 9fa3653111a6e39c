/** Who read from whom, of registers, as far as the values tell: of those that were written once (“differentiated” histories) they do. */
import type { Operation } from "../history.ts";
import { type Access, type Model, writtenBy } from "../models/model.ts";
import { numberIn } from "../lists.ts";
import { SessionOrder } from "./sessions.ts";
import { countBelow } from "../../data/count-below.ts";

/** In place of a writer: nothing was read; or what was there before the first write. */
export const NOTHING = -1;
export const INITIAL = -2;

export interface Sources {
  readonly order: SessionOrder;
  /** By number: the part that the operation belongs to. */
  readonly partOf: Int32Array;
  /** By number: which operation wrote what it saw. */
  readonly source: Int32Array;
  /** By number: 1 where it wrote. */
  readonly writes: Uint8Array;
  readonly writesOf: Writes;
  /** Of which the values do not tell who wrote what they saw, in the order of their returns. Here they saw nothing. */
  readonly open: readonly Operation[];
}

/** Why there are none: a value that nobody wrote refutes every level. */
export type NoSources = { readonly unwritten: Operation };

/** Who wrote what an operation saw, where it is assumed; undefined: it was there at first. */
export type Assumed = ReadonlyMap<Operation, Operation | undefined>;

/**
 * The operations that saw or wrote something, and their sources. An open write that nobody saw is left out, as it need not
 * have happened. A value that was written twice does not tell who wrote it, and of a comparison that was false it is only
 * known what it did not find: who wrote what these saw may be `assumed`. What refutes a level without them refutes it.
 */
export function sourcesOf(operations: readonly Operation[], model: Model, assumed: Assumed = new Map()): Sources | NoSources {
  const writers = new Writers(operations, model);
  const sourceFor = (operation: Operation): Source => (assumed.has(operation) ? (assumed.get(operation) ?? INITIAL) : writers.sourceOf(operation));
  const kept = keptOf(operations, model, sourceFor);
  if ("unwritten" in kept) return kept;

  // A false comparison whose source is not assumed neither saw nor wrote anything.
  const there = [...kept.keys()].filter((operation) => operation.outcome !== "mismatch" || kept.get(operation) !== OPEN);
  const order = new SessionOrder(there);
  const numbers = new Map(order.operations.map((operation, number) => [operation, number]));
  const parts = new Map<string, number>();
  const partOf = Int32Array.from(order.operations, (operation) => numberIn(parts, model.part(operation)));
  const source = Int32Array.from(order.operations, (operation) => {
    const from = kept.get(operation)!;
    return typeof from === "object" ? numbers.get(from)! : from === OPEN ? NOTHING : from;
  });
  const writes = Uint8Array.from(order.operations, (operation) => (writtenBy(model.access!(operation)) === undefined ? 0 : 1));
  const open = [...kept.keys()].filter((operation) => kept.get(operation) === OPEN).sort((a, b) => a.returned - b.returned);
  return { order, partOf, source, writes, writesOf: new Writes(order, partOf, writes), open };
}

/** In place of a writer: any of several. */
const OPEN = -3;

type Source = Operation | typeof NOTHING | typeof INITIAL | typeof OPEN | undefined;

/** Who wrote what, as far as values tell. */
class Writers {
  readonly #model: Model;
  /** By part and value; undefined where several did, or where it was there at first. */
  readonly #writers = new Map<string, Operation | undefined>();

  constructor(operations: readonly Operation[], model: Model) {
    this.#model = model;
    for (const operation of operations) {
      const value = writtenBy(model.access?.(operation));
      if (value === undefined) continue;
      const place = placeOf(model.part(operation), value);
      this.#writers.set(place, this.#writers.has(place) || value === model.initial ? undefined : operation);
    }
  }

  /** Undefined where nobody wrote what it saw. */
  sourceOf(operation: Operation): Source {
    const does = this.#model.access!(operation)!;
    const seen = does.type === "mismatch" ? does.expected : seenBy(does, operation);
    if (seen === undefined) return NOTHING;
    const place = placeOf(this.#model.part(operation), seen);
    const isKnown = this.#writers.has(place);
    // Who did not find what nobody ever wrote may have found anything.
    if (does.type === "mismatch") return isKnown || seen === this.#model.initial ? OPEN : NOTHING;
    if (!isKnown) return seen === this.#model.initial ? INITIAL : undefined;
    return this.#writers.get(place) ?? OPEN;
  }
}

/** What certainly happened, with its source: what returned, and what wrote a value that something which happened saw. */
function keptOf(operations: readonly Operation[], model: Model, sourceFor: (operation: Operation) => Source): Map<Operation, Exclude<Source, undefined>> | NoSources {
  const kept = new Map<Operation, Exclude<Source, undefined>>();
  const todo = operations.filter((operation) => operation.outcome !== "info" && model.access?.(operation) !== undefined);
  for (let operation = todo.pop(); operation !== undefined; operation = todo.pop()) {
    if (kept.has(operation)) continue;
    const source = sourceFor(operation);
    if (source === undefined) return { unwritten: operation };
    kept.set(operation, source);
    if (typeof source === "object") todo.push(source);
  }
  return kept;
}

/** An open comparison whose value was seen must have been true. */
function seenBy(does: Access, { outcome }: Operation): string | undefined {
  if (does.type === "cas") return does.expected;
  return does.type === "read" && outcome === "ok" ? does.value : undefined;
}

function placeOf(part: string, value: string): string {
  return `${part}\u0000${value}`;
}

/** The writes of one part in one chain: their places in it, and their numbers. */
interface Row {
  readonly chain: number;
  readonly places: number[];
  readonly numbers: number[];
}

/** The writes of each part in each chain, to find the last one before a place. */
export class Writes {
  /** By part: a row for each chain that writes it. */
  readonly #rows: Row[][] = [];

  constructor(order: SessionOrder, partOf: Int32Array, writes: Uint8Array) {
    for (const members of order.members) {
      for (const number of members) {
        if (writes[number] === 0) continue;
        const rows = (this.#rows[partOf[number]!] ??= []);
        const [chain, last] = [order.chainOf[number]!, rows.at(-1)];
        const row = last?.chain === chain ? last : { chain, places: [], numbers: [] };
        if (row !== last) rows.push(row);
        row.places.push(order.placeOf[number]!);
        row.numbers.push(number);
      }
    }
  }

  /** Of each chain, the last write to a part before the place that `past` says for an operation; without one of them. */
  lasts(part: number, past: { countOf(number: number, chain: number): number }, number: number, but: number): number[] {
    const found: number[] = [];
    for (const { chain, places, numbers } of this.#rows[part] ?? []) {
      const count = past.countOf(number, chain);
      const before = count === 0 ? 0 : countBelow(places, count);
      if (before > 0 && numbers[before - 1] !== but) found.push(numbers[before - 1]!);
    }
    return found;
  }
}
