import { isPlainRecord } from "../../trace/change.ts";

type Plain = { readonly [key: string]: unknown };

/** What a plain record or array held at one time, one level deep. It detects a change in place without serializing. */
export class Contents {
  /** Undefined for an array. */
  readonly #keys: readonly string[] | undefined;
  readonly #values: readonly unknown[];

  private constructor(keys: readonly string[] | undefined, values: readonly unknown[]) {
    this.#keys = keys;
    this.#values = values;
  }

  /** Undefined for any other kind of value. */
  static of(value: unknown): Contents | undefined {
    if (Array.isArray(value)) return new Contents(undefined, [...value]);
    return isPlainRecord(value) ? new Contents(Object.keys(value), Object.values(value)) : undefined;
  }

  /** Whether every element passes the test. */
  every(test: (element: unknown) => boolean): boolean {
    return this.#values.every(test);
  }

  /** Whether `value` has the identical elements, under the same keys and in the same order. */
  isHeldBy(value: unknown): boolean {
    const values = this.#values;
    if (this.#keys !== undefined) return isPlainRecord(value) && hasEntries(value, this.#keys, values);
    if (!Array.isArray(value) || value.length !== values.length) return false;
    for (let at = 0; at < values.length; at += 1) if (value[at] !== values[at]) return false;
    return true;
  }
}

function hasEntries(record: Plain, keys: readonly string[], values: readonly unknown[]): boolean {
  let at = 0;
  for (const key in record) {
    if (key !== keys[at] || record[key] !== values[at]) return false;
    at += 1;
  }
  return at === keys.length;
}
