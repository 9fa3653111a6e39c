/** A listed record or array must be indistinguishable from the plain one that a spread gives. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { equal } from "../../sim/data/equal.ts";
import { type Entries, frozenWithEntries, frozenWithTail, itemsOf, keysOf, valuesOf } from "../../sim/data/growing.ts";
import { listingOf } from "../../sim/data/listing.ts";
import { same } from "../../sim/trace/change.ts";
import { ByteWriter, Names, sizeOf, writeValue } from "../../sim/trace/value.ts";
import { cases, dated } from "../cases.ts";

const AWKWARD_KEYS = ["__proto__", "toString", "", "01", "-1", "1.5", "4294967294", "4294967295", "é"];
const key = fc.oneof(
  fc.nat({ max: 40 }).map(String),
  fc.nat({ max: 200 }).map((nth) => `n1:${nth}`),
  fc.constantFrom(...AWKWARD_KEYS),
);
const value = fc.oneof(
  fc.integer(),
  fc.string(),
  fc.array(fc.nat(), { maxLength: 2 }),
  fc.nat().map((time) => ({ time })),
);
const change = fc.record({
  entries: fc.array(fc.tuple(key, value), { maxLength: 40, size: "max" }),
  deleted: fc.array(key, { maxLength: 6 }),
  isMeasured: fc.boolean(),
});
const settings = { seed: dated(1), numRuns: cases(60) };

/** Encodes versions with one dictionary of names, as a trace does. */
function encoded(versions: readonly unknown[]): { readonly hex: string; readonly surplus: number } {
  const out = new ByteWriter();
  const names = new Names();
  for (const version of versions) writeValue(version, out, names);
  names.cut(3);
  for (const version of versions.toReversed()) writeValue(version, out, names);
  return { hex: Buffer.from(out.bytes.subarray(0, out.length)).toString("hex"), surplus: names.surplus };
}

test("a listed record has the entries, order, size, encoding and equality of a plain one", () => {
  const property = fc.property(fc.array(change, { minLength: 1, maxLength: 16, size: "max" }), (changes) => {
    const plain: Entries<unknown>[] = [{}];
    const listed: Entries<unknown>[] = [{}];
    for (const { entries, deleted, isMeasured } of changes) {
      const expected = { ...plain.at(-1), ...Object.fromEntries(entries) };
      for (const name of deleted) delete expected[name];
      const next = frozenWithEntries(listed.at(-1)!, entries, deleted);

      expect(listingOf(next)).toBeDefined();
      expect(Object.getPrototypeOf(next)).toBe(Object.prototype);
      expect(JSON.stringify(next)).toBe(JSON.stringify(expected));
      expect([keysOf(next), valuesOf(next)]).toEqual([Object.keys(expected), Object.values(expected)]);
      expect([next, ...Object.values(next)].every(Object.isFrozen)).toBe(true);
      expect(equal(next, listed.at(-1))).toBe(equal(expected, plain.at(-1)));
      expect(same(listed.at(-1), next)).toBe(same(plain.at(-1), expected));
      if (isMeasured) expect(sizeOf(next)).toBe(sizeOf(expected));
      plain.push(expected);
      listed.push(next);
    }

    expect(listed.map(sizeOf)).toEqual(plain.map(sizeOf));
    expect(encoded(listed)).toEqual(encoded(plain));
  });
  fc.assert(property, settings);
});

test("listed records are equal if they have the same entries, in whatever order", () => {
  const listed = (record: Entries<unknown>) => frozenWithEntries({}, Object.entries(record), []);
  const record = listed({ a: [1], b: 2, c: 3 });

  expect(equal(record, listed({ b: 2, a: [1], c: 3 }))).toBe(true);
  expect(equal(record, listed({ b: 2, a: [0], c: 3 }))).toBe(false);
  expect(equal(record, listed({ a: [1], b: 2, c: 0 }))).toBe(false);
  expect(equal(record, listed({ a: [1], b: 2, d: 3 }))).toBe(false);
});

test("a field that is undefined stays in the record, and out of its size", () => {
  const record = frozenWithEntries<unknown>({ a: 1 }, [["b", undefined]], []);

  expect(keysOf(record)).toEqual(["a", "b"]);
  expect(sizeOf(record)).toBe(sizeOf({ a: 1 }));
});

test("a listed array has the items and size of a plain one", () => {
  const edit = fc.record({ dropped: fc.nat({ max: 3 }), tail: fc.array(value), isMeasured: fc.boolean() });
  const property = fc.property(fc.array(edit), (edits) => {
    let plain: readonly unknown[] = [];
    let listed: readonly unknown[] = [];
    for (const { dropped, tail, isMeasured } of edits) {
      const kept = Math.max(0, plain.length - dropped);
      plain = [...plain.slice(0, kept), ...tail];
      listed = frozenWithTail(listed, kept, tail);

      expect([listed, itemsOf(listed)]).toEqual([plain, plain]);
      expect([listed, ...listed].every(Object.isFrozen)).toBe(true);
      if (isMeasured) expect(sizeOf(listed)).toBe(sizeOf(plain));
    }
  });
  fc.assert(property, settings);
});
