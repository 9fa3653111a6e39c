/**
 * Watches an invariant's memory, the value that its `begin` returns, through proxies. It records which event last
 * wrote each entry, and which entries an evaluation reads. For example, if a check stores the leader of term 3 at
 * event 10, and reads it at event 50, that evaluation has the read `{ writer: 10, key: 3 }`.
 */
import { Immutable } from "../../../data/immutable.ts";
import { isObject } from "../../../data/readable/original.ts";

export interface MemoryRead {
  /** The event whose check wrote the entry. */
  readonly writer: number;
  readonly key: unknown;
}

type Collection = Map<unknown, unknown> | Set<unknown>;

const ITERATORS = new Set<unknown>([Symbol.iterator, "keys", "values", "entries"]);

export class MemoryReads {
  /** The reads of the current evaluation, in order. Reads of what this evaluation itself wrote are left out. */
  reads: MemoryRead[] = [];
  #event = -1;
  /** The event that last wrote each entry, by container and key. */
  readonly #writers = new WeakMap<object, Map<unknown, number>>();
  readonly #proxies = new WeakMap<object, object>();
  /** The original of each proxy. */
  readonly #targets = new WeakMap<object, object>();

  /** Starts the evaluation of an event, and returns the memory to pass to it. */
  watch(memory: unknown, event: number): unknown {
    this.#event = event;
    this.reads = [];
    return this.#proxy(memory);
  }

  #proxy(value: unknown): unknown {
    const isMutable = isObject(value) && !(value instanceof Immutable) && !Object.isFrozen(value);
    if (!isMutable || this.#targets.has(value)) return value;

    const known = this.#proxies.get(value);
    if (known !== undefined) return known;

    const isCollection = value instanceof Map || value instanceof Set;
    const proxy = new Proxy(
      value,
      isCollection ? { get: (_, name) => this.#member(value, name) } : this.#recordHandler,
    );
    this.#proxies.set(value, proxy);
    this.#targets.set(proxy, value);
    return proxy;
  }

  readonly #recordHandler: ProxyHandler<object> = {
    get: (target, key) => {
      this.#read(target, key);
      return this.#proxy(Reflect.get(target, key));
    },
    has: (target, key) => {
      this.#read(target, key);
      return Reflect.has(target, key);
    },
    ownKeys: (target) => {
      for (const key of Object.keys(target)) this.#read(target, key);
      return Reflect.ownKeys(target);
    },
    set: (target, key, entry) => {
      if (Reflect.get(target, key) !== this.#unwrap(entry)) this.#write(target, key);
      return Reflect.set(target, key, this.#unwrap(entry));
    },
    deleteProperty: (target, key) => {
      if (key in target) this.#write(target, key);
      return Reflect.deleteProperty(target, key);
    },
  };

  /** A Map's or a Set's property. A method is wrapped, to record the call and to run it on the original collection. */
  #member(collection: Collection, name: string | symbol): unknown {
    const member: unknown = Reflect.get(collection, name);
    if (name === "size") this.#readAll(collection);
    if (typeof member !== "function" || name === "constructor") return member;

    return (...given: unknown[]): unknown => {
      const args = given.map((arg) => this.#unwrap(arg));
      if (isChange(collection, name, args)) this.#write(collection, args[0]);
      if (name === "get" || name === "has") this.#read(collection, args[0]);
      if (name === "forEach") this.#readAll(collection);

      const result = member.apply(collection, args);
      if (ITERATORS.has(name)) return this.#iterate(collection, result);
      return name === "get" || result === collection ? this.#proxy(result) : result;
    };
  }

  /** Records each entry as the loop reaches it. So if the check stops at a conflict, that entry is its last read. */
  *#iterate(collection: Collection, items: Iterable<unknown>): Generator<unknown> {
    const keys = collection.keys();
    for (const item of items) {
      this.#read(collection, keys.next().value);
      yield item;
    }
  }

  #readAll(collection: Collection): void {
    for (const key of collection.keys()) this.#read(collection, key);
  }

  #read(container: object, key: unknown): void {
    const writer = this.#writers.get(container)?.get(key);
    if (writer !== undefined && writer !== this.#event) this.reads.push({ writer, key });
  }

  #write(container: object, key: unknown): void {
    const writers = this.#writers.get(container) ?? new Map<unknown, number>();
    writers.set(key, this.#event);
    this.#writers.set(container, writers);
  }

  #unwrap(value: unknown): unknown {
    return isObject(value) ? (this.#targets.get(value) ?? value) : value;
  }
}

/** Whether the call changes the collection. If a check keeps adding the same entry, only the first time is a write. */
function isChange(collection: Collection, method: string | symbol, [key, value]: readonly unknown[]): boolean {
  if (method === "delete") return collection.has(key);
  if (method !== "add" && method !== "set") return false;
  return !collection.has(key) || (collection instanceof Map && collection.get(key) !== value);
}
