import { expect, test } from "vitest";
import { shown } from "../../sim/check/words.ts";
import { formatValue } from "../../sim/explain/value.ts";

const upTo = (length: number): number[] => Array.from({ length }, (_, at) => 100 + at);

test.each([
  [upTo(20), 24, "[100, 101, and 18 more]"],
  [upTo(20), 8, "[20 items]"],
  [{ a: 1, b: "x".repeat(50), c: 3 }, 24, "{a: 1, and 2 more}"],
  [{ a: "x".repeat(50) }, 24, "{1 field}"],
  [{ voters: upTo(20) }, 34, "{voters: [100, 101, and 18 more]}"],
])("a value that does not fit loses whole items, which are counted", (value, atMost, text) => {
  expect(formatValue(value, atMost)).toBe(text);
});

test("a checker shows whole items from both ends of a long list", () => {
  const [, first, omitted, last] = /^\[([\d,]+),… (\d+) more …,([\d,]+)\]$/.exec(shown(upTo(200)))!;
  const [head, tail] = [first!, last!].map((items) => items.split(",").map(Number));
  expect([...head!, ...upTo(200).slice(head!.length, head!.length + Number(omitted)), ...tail!]).toEqual(upTo(200));
});
