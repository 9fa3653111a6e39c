/** Updates of a map's entry that may not exist yet. */

export function increment<Key>(counts: Map<Key, number>, key: Key, by = 1): void {
  counts.set(key, (counts.get(key) ?? 0) + by);
}

/** Changes the key's list in place. */
export function addTo<Key, Item>(lists: Map<Key, Item[]>, key: Key, item: Item): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [item]);
  else list.push(item);
}

/** A `Map` or a `WeakMap`. */
interface Entries<Key, Value> {
  has(key: Key): boolean;
  get(key: Key): Value | undefined;
  set(key: Key, value: Value): unknown;
}

/** The key's value. If it has none, `make` gives it one. */
export function getOrAdd<Key, Value>(map: Entries<Key, Value>, key: NoInfer<Key>, make: () => NoInfer<Value>): Value {
  const known = map.get(key);
  if (known !== undefined || map.has(key)) return known as Value;

  const made = make();
  map.set(key, made);
  return made;
}

/** In the order of the keys' code units, which is the same in every locale. */
export const sortedEntries = <Value>(map: ReadonlyMap<string, Value>): [string, Value][] =>
  [...map].sort(([a], [b]) => (a < b ? -1 : 1));
