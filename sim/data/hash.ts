/** A 64-bit hash of plain data that does not depend on the order of a record's keys. */
import { ByteWriter } from "./bytes.ts";
import { canonicalJson } from "./canonical.ts";
import { Digest } from "./digest.ts";
import { isMutableRecord } from "./is-record.ts";

type Plain = { readonly [key: string]: unknown };

const out = new ByteWriter();

/** The hash of one entry of a collection. */
export function digestOf(key: string | number, value: unknown): { high: number; low: number } {
  out.clear();
  out.string(String(key));
  write(value);
  const digest = new Digest();
  digest.update(out.bytes, 0, out.length);
  const [high, low] = digest.words();
  return { high, low };
}

/**
 * Distinguishes the same values as {@link canonicalJson}, and is faster. Each kind of value has a distinct tag byte.
 */
function write(value: unknown): void {
  if (typeof value === "string") {
    out.byte(1);
    return out.string(value);
  }
  if (typeof value === "number" && Number.isFinite(value)) {
    out.byte(2);
    return out.double(value === 0 ? 0 : value); // -0 is 0, as in JSON.
  }
  if (typeof value !== "object" || value === null || !(Array.isArray(value) || isMutableRecord(value))) {
    out.byte(3);
    return out.string(value === null || typeof value === "boolean" ? String(value) : canonicalJson(value));
  }
  writeParts(value);
}

function writeParts(value: readonly unknown[] | Plain): void {
  if (Array.isArray(value)) {
    out.byte(4);
    out.varint(value.length);
    for (const item of value) write(item);
    return;
  }
  const record = value as Plain;
  const keys = Object.keys(record)
    .sort()
    .filter((key) => record[key] !== undefined);
  out.byte(5);
  out.varint(keys.length);
  for (const key of keys) {
    out.string(key);
    write(record[key]);
  }
}
