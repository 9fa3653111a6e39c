/** `map` and `filter` for the entries of a record. Both keep the order of its keys. */

/** The values of a mere `object` are unknown. */
type Source<Value> = { readonly [key: string]: Value } | object;

export const mapValues = <From, To>(record: Source<From>, change: (value: From, key: string) => To) =>
  Object.fromEntries(Object.entries(record).map(([key, value]): [string, To] => [key, change(value, key)]));

export const filterEntries = <Value>(record: Source<Value>, isKept: (key: string, value: Value) => unknown) =>
  Object.fromEntries(Object.entries(record).filter(([key, value]) => isKept(key, value)));
