/**
 * Packs a column of non-negative integers so that it can be read without a branch for each number. The format is a byte
 * for the width (0, 1 or 2), that many bytes for each number, and then the exceptions, which did not fit. These are
 * varints: their count, and for each its distance from the previous one and its value.
 */
import { type ByteReader, type ByteWriter, MalformedError } from "../data/bytes.ts";

/** The approximate size of an exception. */
const EXCEPTION_BYTES = 4;
/** For each width, the smallest number that does not fit. */
const LIMITS = [1, 2 ** 8, 2 ** 16];

export function pack(values: Float64Array, out: ByteWriter): void {
  const { length } = values;
  const exceptions = LIMITS.map((limit) => countFrom(values, limit));
  const sizes = exceptions.map((count, width) => width * length + EXCEPTION_BYTES * count);
  const width = sizes.indexOf(Math.min(...sizes));
  const limit = LIMITS[width] as number;
  out.byte(width);
  for (let at = 0; at < length && width > 0; at += 1) {
    out.byte((values[at] as number) & 255);
    if (width === 2) out.byte(((values[at] as number) >> 8) & 255);
  }
  out.varint(exceptions[width] as number);
  for (let at = 0, last = 0; at < length; at += 1) {
    if ((values[at] as number) < limit) continue;
    out.varint(at - last);
    out.varint(values[at] as number);
    last = at;
  }
}

function countFrom(values: Float64Array, limit: number): number {
  let count = 0;
  for (let at = 0; at < values.length; at += 1) count += Number((values[at] as number) >= limit);
  return count;
}

/** Fills the first `count` places. Throws a MalformedError on bytes that {@link pack} did not write. */
export function unpack(from: ByteReader, count: number, into: Int32Array | Float64Array): void {
  const width = from.byte();
  if (width > 2 || count > into.length) throw new MalformedError("invalid packed column");
  const bytes = from.raw(width * count);
  if (width === 0) into.fill(0, 0, count);
  else if (width === 1) into.set(bytes);
  else {
    for (let at = 0; at < count; at += 1) into[at] = (bytes[2 * at] as number) | ((bytes[2 * at + 1] as number) << 8);
  }
  for (let left = from.varint(), at = 0; left > 0; left -= 1) {
    at += from.varint();
    into[at] = from.varint();
  }
}
