/**
 * Makes shown state read as reports print it: a log like an array, and a sorted map like a record. It takes proxies, so
 * only users' invariants get it. Handlers and bundled invariants see the original values.
 */
import { Log } from "../log.ts";
import { SortedMap } from "../sorted-map.ts";
import { hasCollection } from "./entries.ts";
import { LogWrapper } from "./log.ts";
import { MapWrapper } from "./map.ts";
import { isObject, originalOf } from "./original.ts";
import { Path } from "./path.ts";
import type { Uses } from "./uses.ts";
import { LIST_TARGET, MAP_TARGET, RecordWrapper, type ReadListener, type Wrapper, type Wrapping } from "./wrapper.ts";

/** With `collections`, plain records and arrays stay as they are. That is faster, but their reads are not reported. */
export type Depth = "everything" | "collections";

export class StateReader implements Wrapping {
  listener: ReadListener | undefined;
  uses: Uses | undefined;
  /** The evaluation is a repetition, whose result is usually discarded. */
  isRepeating = false;
  readonly root: Path;
  readonly #depth: Depth;
  /** Null for a value that needs no proxy. */
  readonly #wrappers = new WeakMap<object, Wrapper<object> | null>();
  #substitutes: ReadonlyMap<object, object> | undefined;
  /** A record's proxy contains those of its fields, so with substitutes it needs another. */
  readonly #temporary = new Map<object, Wrapper<object> | null>();

  constructor(depth: Depth, listener?: ReadListener, root = new Path()) {
    this.#depth = depth;
    this.listener = listener;
    this.root = root;
  }

  /** A new proxy for a node's whole state. Its large fields are getters, so it is read lazily. */
  state<Shown extends object>(state: Shown): Shown {
    const wrapper = Object.isExtensible(state) ? new RecordWrapper(state, state, this.root, this) : undefined;
    return (wrapper ?? this.#ofRecord(state, this.root)).proxy as Shown;
  }

  wrap<Value>(value: Value, path: Path): Value {
    if (!isObject(value)) return value;
    const wrapper = this.#wrapperOf(value, path);
    if (wrapper === null) return value;
    wrapper.path = path;
    if (this.uses !== undefined && wrapper.hasCollection) this.uses.note(originalOf(value), "isReached");
    return (this.#substitutes?.get(value) ?? wrapper.proxy) as Value;
  }

  /** While `evaluate` runs, these values get a substitute instead of their proxy. */
  withSubstitutes<Result>(substitutes: ReadonlyMap<object, object>, evaluate: () => Result): Result {
    this.#substitutes = substitutes;
    try {
      return evaluate();
    } finally {
      this.#substitutes = undefined;
      this.#temporary.clear();
    }
  }

  /** Has only the original's members and is not an array, but is neither identical nor deeply equal to the original. */
  decoy(value: object): object {
    if (!(value instanceof Log || value instanceof SortedMap)) return new Proxy(value, {});
    const { proxy } =
      value instanceof Log
        ? new LogWrapper(value, MAP_TARGET, this.root, this)
        : new MapWrapper(value, MAP_TARGET, this.root, this);
    const member = (key: string | symbol): unknown =>
      typeof key === "symbol" || key in value ? Reflect.get(proxy, key) : undefined;
    return new Proxy(proxy, { get: (_, key) => (key === Symbol.toStringTag ? "Decoy" : member(key)) });
  }

  /** For a value that an invariant has remembered, and that was stored without its proxy. */
  restore<Value>(value: Value): Value {
    if (!isObject(value) || !(this.#wrappers.has(value) || hasCollection(value))) return value;
    return (this.#wrapperOf(value, this.root.child("memory"))?.proxy ?? value) as Value;
  }

  #wrapperOf(value: object, path: Path): Wrapper<object> | null {
    if (this.#substitutes !== undefined && isPlain(value)) {
      if (!this.#temporary.has(value)) this.#temporary.set(value, this.#create(value, path));
      return this.#temporary.get(value)!;
    }
    let wrapper = this.#wrappers.get(value);
    if (wrapper === undefined) this.#wrappers.set(value, (wrapper = this.#create(value, path)));
    return wrapper;
  }

  #create(value: object, path: Path): Wrapper<object> | null {
    if (originalOf(value) !== value) return this.#wrapperOf(originalOf(value), path);
    if (value instanceof Log) return new LogWrapper(value, LIST_TARGET, path, this);
    if (value instanceof SortedMap) return new MapWrapper(value, MAP_TARGET, path, this);
    if (!isPlain(value)) return null;
    return this.#depth === "everything" || hasCollection(value) ? this.#ofRecord(value, path) : null;
  }

  /** A proxy must return a frozen target's own values, so its target is a copy that has their proxies. */
  #ofRecord(record: object, path: Path): Wrapper<object> {
    if (!Object.values(record).some(isObject)) return new RecordWrapper(record, record, path, this);
    const copy = mapValues(record, (item) =>
      isObject(item) ? (this.#substitutes?.get(item) ?? this.#wrapperOf(item, path)?.proxy ?? item) : item,
    );
    return new RecordWrapper(record, Object.isFrozen(record) ? Object.freeze(copy) : copy, path, this);
  }
}

const isPlain = (value: object): boolean =>
  Array.isArray(value) || Object.getPrototypeOf(Object.getPrototypeOf(value) ?? Object.prototype) === null;

const mapValues = (record: object, convert: (item: unknown) => unknown): object =>
  Array.isArray(record)
    ? record.map((item) => convert(item))
    : Object.fromEntries(Object.entries(record).map(([key, item]) => [key, convert(item)]));
