import fc from "fast-check";
import { expect, test } from "vitest";
import { Log, SortedMap } from "../../sim/protocol.ts";
import { canonicalJson } from "../../sim/data/canonical.ts";
import { Fingerprint } from "../../sim/world/observe/fingerprint.ts";
import { cases } from "../cases.ts";

type Fill = "record" | "array" | "map" | "log";
const change = fc.record({
  key: fc.nat({ max: 50 }),
  value: fc.oneof(
    fc.nat({ max: 2 }),
    fc.constant(undefined),
    fc.constantFrom<unknown>(Object.freeze({ b: 1, a: [2] }), Object.freeze({ a: [2], b: 1 }), "1", -0, null, true),
  ),
});
const changes = fc.array(fc.array(change, { minLength: 1, maxLength: 60 }), { minLength: 1, maxLength: 8 });

/** What a protocol may hold, as it is after each of these groups of changes; plain data is changed in place. */
function* held(kind: Fill, groups: readonly (readonly { key: number; value: unknown }[])[]): Generator<unknown> {
  const record: { [key: string]: unknown } = {};
  const array: unknown[] = [];
  let map = SortedMap.of<string, unknown>();
  let log = Log.of<unknown>();
  for (const group of groups) {
    for (const { key, value } of group) {
      record[`k${key}`] = value;
      if (value === undefined) delete record[`k${key}`];
      map = value === undefined ? map.delete(`k${key}`) : map.set(`k${key}`, value);
      if (value === undefined) array.length = Math.min(array.length, key);
      else array.push(value);
      log = value === undefined ? log.truncate(key) : log.append(value);
    }
    yield { record, array, map, log }[kind];
  }
}

test("nodes have the same fingerprint exactly where they hold the same, however they came to it", () => {
  const tells = fc.property(
    fc.constantFrom<Fill>("record", "array", "map", "log"),
    changes,
    changes,
    (kind, one, other) => {
      const [a, b] = [new Fingerprint(), new Fingerprint()];
      const seen: { readonly text: string; readonly json: string }[] = [];
      for (const [print, groups] of [
        [a, one],
        [b, [...other, ...one]],
      ] as const) {
        for (const value of held(kind, groups)) seen.push({ text: print.of(value), json: canonicalJson(value) });
      }
      for (const { text, json } of seen)
        for (const again of seen) expect(again.text === text).toBe(again.json === json);
      expect(new Fingerprint().of([...held(kind, one)].at(-1))).toBe(seen[one.length - 1]!.text);
    },
  );
  fc.assert(tells, { numRuns: cases(100) });
});

test("what is made anew at each look is looked at anew", () => {
  const print = new Fingerprint();
  const rows = (last: number): unknown =>
    Array.from({ length: 40 }, (_, index) => ({ n: index === 39 ? last : index }));
  expect(print.of(rows(1))).toBe(print.of(rows(1)));
  expect(print.of(rows(2))).not.toBe(print.of(rows(1)));
});

test("a small record is printed again when it, or a list in it, changes in place", () => {
  const fingerprint = new Fingerprint();
  const flat: { [key: string]: number } = { b: 1 };
  expect(fingerprint.of(flat)).toBe('{"b":1}');
  flat["a"] = 2;
  expect(fingerprint.of(flat)).toBe('{"a":2,"b":1}');
  delete flat["a"];
  expect(fingerprint.of(flat)).toBe('{"b":1}');

  const nested = { list: [1] };
  expect(fingerprint.of(nested)).toBe('{"list":[1]}');
  nested.list.push(2);
  expect(fingerprint.of(nested)).toBe('{"list":[1,2]}');
  expect(fingerprint.of(flat)).toBe('{"b":1}');
});
