type Plain = { [key: string]: unknown };

/** Engines keep records of more keys, which were set one by one, as tables: to spread such a one takes four times as long as to walk through it. */
const FEW = 32;

/** A copy of a plain record, one level deep. */
export function copyOfRecord(record: object): Plain {
  const keys = Object.keys(record);
  if (keys.length <= FEW) return { ...record };
  const copy: Plain = {};
  for (const key of keys) setField(copy, key, (record as Plain)[key]);
  return copy;
}

/** Sets a field by any name: plain assignment to `__proto__` would change the record's prototype instead. */
export function setField(record: Plain, key: string, value: unknown): void {
  if (key !== "__proto__") record[key] = value;
  else Object.defineProperty(record, key, { value, writable: true, enumerable: true, configurable: true });
}
