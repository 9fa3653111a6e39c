/**
 * An index of the operations on one replicated collection: a set, a list, or a multi-value register ("siblings").
 * The checks of final values and of sessions use it to look up what added an element, what removed it, and what read
 * it.
 *
 * An element is identified by the `valueText` of its value. A "put" is an update that adds one:
 *
 *     operation            puts    removes, if it saw them
 *     add v, append v      v
 *     remove v                     v
 *     write v              v       all elements
 *     replace [seen, v]    v       the elements of `seen`
 *     delete seen                  the elements of `seen`
 *     delete                       all elements
 */
import { addTo, getOrAdd } from "../../data/maps.ts";
import type { Operation } from "../history.ts";
import { type Collection, type Model, valueText } from "../models/model.ts";
import { shown } from "../words.ts";
import { type Follows, timesReceived } from "./visibility.ts";

const PUT_FUNCTIONS = ["add", "append", "write", "replace"];

/** The input of a `replace`. */
type Replacement = readonly [seen: readonly unknown[] | null, value: unknown];

export class Elements {
  readonly kind: Collection;
  /** The elements that it starts with. Empty for a list, whose initial entries are skipped in each read instead. */
  readonly initial: ReadonlySet<string>;
  /** By element: the updates that add it. */
  readonly puts = new Map<string, Operation[]>();
  readonly updates: Operation[] = [];
  /** By element: the updates that name it for removal. */
  readonly #removers = new Map<string, Operation[]>();
  /** The updates that remove every element that they see. */
  readonly #overwrites: Operation[] = [];
  readonly #successfulReads: Operation[] = [];
  /** By element: its value, for messages. */
  readonly #values = new Map<string, unknown>();
  readonly #foundByCache = new Map<Operation, ReadonlyMap<string, number>>();
  /** The number of entries that a list starts with. */
  readonly #initialLength: number;
  readonly #follows: Follows;

  /** `follows` decides whether an operation certainly saw an earlier one. */
  constructor(operations: readonly Operation[], model: Model, follows: Follows) {
    this.kind = model.collection!;
    this.#follows = follows;

    const initial = model.specify(operations).initial as readonly string[];
    const isList = this.kind === "list";
    this.initial = new Set(isList ? [] : initial);
    this.#initialLength = isList ? initial.length : 0;

    for (const operation of operations) this.#index(operation);
  }

  #index(operation: Operation): void {
    const added = this.putBy(operation);
    if (added !== undefined) addTo(this.puts, added, operation);

    if (removesEverything(operation)) this.#overwrites.push(operation);
    for (const value of valuesRemovedBy(operation)) addTo(this.#removers, this.#elementOf(value), operation);

    if (isUpdate(operation)) this.updates.push(operation);
    else if (operation.outcome === "ok") this.#successfulReads.push(operation);
  }

  /** The element that an operation adds, if it is a put. */
  putBy({ f, input }: Operation): string | undefined {
    if (!PUT_FUNCTIONS.includes(f)) return undefined;
    const value = f === "replace" ? (input as Replacement)[1] : input;
    return this.#elementOf(value);
  }

  putsOf(element: string): readonly Operation[] {
    return this.puts.get(element) ?? [];
  }

  /** The updates that remove the element if they see it. */
  removersOf(element: string): readonly Operation[] {
    const removers = this.#removers.get(element) ?? [];
    return this.#overwrites.length === 0 ? removers : [...removers, ...this.#overwrites];
  }

  /** The elements that a read returned, in order, with repeats. */
  listedBy(read: Operation): string[] {
    const { f, input, output } = read;
    if (f === "contains") return output === true ? [this.#elementOf(input)] : [];

    if (this.isWhole(read)) {
      const values = (output as unknown[]).slice(this.#initialLength);
      return values.map((value) => this.#elementOf(value));
    }

    // A list's `read` with an input returns the entry at that position.
    const isAppendedEntry = f === "read" && output !== null && (input as number) >= this.#initialLength;
    return isAppendedEntry ? [this.#elementOf(output)] : [];
  }

  /** The elements that a read returned, each with its last position in `listedBy`. */
  foundBy(read: Operation): ReadonlyMap<string, number> {
    return getOrAdd(
      this.#foundByCache,
      read,
      () => new Map(this.listedBy(read).map((element, position) => [element, position])),
    );
  }

  /** Whether the operation reads the entire collection. */
  isWhole({ f, input }: Operation): boolean {
    const readsOnePosition = this.kind === "list" && input !== undefined && input !== null;
    return f === "read" && !readsOnePosition;
  }

  /** Whether the read shows that the element is absent. */
  lacks(read: Operation, element: string): boolean {
    if (read.f === "contains") return read.output === false && valueText(read.input) === element;
    return this.isWhole(read) && !this.foundBy(read).has(element);
  }

  /**
   * The operation which proves that `update` saw `put`, or undefined if the history does not prove it. It is the put
   * itself, or a read before the update that returned the element when no other put can have added it.
   */
  proofOfSight(put: Operation, update: Operation): Operation | undefined {
    const isTwoPhase = this.kind === "two-phase set";
    const listsSeenValues = update.f === "replace" || (update.f === "delete" && Array.isArray(update.input));

    // Each copy of a retried add has its own tag, so the update may have missed one. A list of values covers all
    // copies.
    const mayHaveMissedCopy = timesReceived(put) > 1 && !isTwoPhase && !listsSeenValues;
    if (mayHaveMissedCopy) return undefined;
    if (this.#follows(put, update)) return put;

    // Otherwise the update's client must have seen the element, and the element must have come from this put.
    const element = this.putBy(put)!;
    if (this.initial.has(element)) return undefined;
    const otherPut = isTwoPhase ? undefined : this.putsOf(element).find((other) => other !== put);
    const isReplicaUnknown = update.notes?.servedBy === undefined;
    if (listsSeenValues && isReplicaUnknown && otherPut === undefined) return put;

    const otherPutBegan = otherPut?.invoked ?? Infinity;
    return this.#successfulReads.find(
      (read) => this.#follows(read, update) && read.returned < otherPutBegan && this.foundBy(read).has(element),
    );
  }

  /** The element as a message shows it. */
  shown(element: string): string {
    if (this.#values.has(element)) return shown(this.#values.get(element));
    // Only its text is known, and the `valueText` of a string has no closing quote.
    return element.replace(/^"(.*)/s, '"$1"');
  }

  /** Also remembers the value, for `shown`. */
  #elementOf(value: unknown): string {
    const element = valueText(value);
    this.#values.set(element, value);
    return element;
  }
}

export const isUpdate = ({ f }: Operation): boolean => f === "remove" || f === "delete" || PUT_FUNCTIONS.includes(f);

const removesEverything = ({ f, input }: Operation): boolean =>
  f === "write" || (f === "delete" && !Array.isArray(input));

/** The values that an operation's input names for removal. */
function valuesRemovedBy({ f, input }: Operation): readonly unknown[] {
  if (f === "remove") return [input];
  if (f === "replace") return (input as Replacement)[0] ?? [];
  if (f === "delete" && Array.isArray(input)) return input;
  return [];
}
