import type { Log } from "../log.ts";
import type { SortedMap } from "../sorted-map.ts";

/** Shown state as your invariant sees it: a log is also an array, and a sorted map is also a record. */
export type Readable<Value> = Added<Value> & Value;

/** Readable states, which also work with a helper that returns a plain one, as in `states.reduce(longer)`. */
export type ReadableStates<Shown> = Filtering<Shown> & readonly Readable<Shown>[] & WithPlain<Shown>;

interface Filtering<Shown, State = Readable<Shown>> {
  filter<Some extends State>(test: (state: State, index: number, states: readonly State[]) => state is Some): Some[];
  filter(
    test: (state: State, index: number, states: readonly State[]) => unknown,
  ): Filtering<Shown> & State[] & WithPlain<Shown>;
}

interface WithPlain<Shown> {
  reduce(choose: (a: Shown, b: Shown, index: number) => Shown, initial?: Shown): Shown;
  includes(state: Shown, from?: number): boolean;
  indexOf(state: Shown, from?: number): number;
}

/** The members that a value gains, at any depth. The first condition detects `any`. */
type Added<Value> = 0 extends 1 & Value
  ? unknown
  : Value extends Log<infer Entry>
    ? LogMethods<Entry> & readonly Entry[]
    : Value extends SortedMap<infer Key, infer Item>
      ? { readonly [key: string]: Item } & MapMethods<Key, Item>
      : Value extends readonly unknown[]
        ? Value
        : Value extends object
          ? { readonly [Field in keyof Value]: Added<Value[Field]> }
          : Value;

/** What is derived from a readable value is readable too, so `log = log.truncate(1)` compiles. */
interface LogMethods<Entry> {
  append(entry: Entry): Readable<Log<Entry>>;
  truncate(length: number): Readable<Log<Entry>>;
  compact(base: number): Readable<Log<Entry>>;
}

interface MapMethods<Key extends number | string, Item> {
  set(key: Key, value: Item): Readable<SortedMap<Key, Item>>;
  setAll(entries: Iterable<readonly [Key, Item]>): Readable<SortedMap<Key, Item>>;
  delete(key: Key): Readable<SortedMap<Key, Item>>;
  every(test: (value: Item, key: Key) => unknown): boolean;
  // oxlint-disable-next-line id-denylist -- the public method is named after Array's
  some(test: (value: Item, key: Key) => unknown): boolean;
  find(test: (value: Item, key: Key) => unknown): Item | undefined;
  filter(test: (value: Item, key: Key) => unknown): Item[];
  map<Result>(convert: (value: Item, key: Key) => Result): Result[];
}
