import { expect, test } from "vitest";
import { parse } from "yaml";
import { ScenarioDocument } from "../../../sim/scenario/reading/document.ts";
import { applyOverrides } from "../../../sim/scenario/reading/overrides.ts";

const read = (text: string) => new ScenarioDocument(text, "s.yaml");

test.each([
  "a: &a { x: 1, y: 2 }\nb: { y: 3, <<: *a, z: 4 }",
  "a: &a { x: 1 }\nb: &b { x: 2, y: 2 }\nc: { <<: [*a, *b] }",
  "a: &a { x: [1] }\nb: &b { <<: *a, y: 2 }\nc: [{ <<: *b }, *b]",
  "a:\n  <<: &base { x: &x [1], y: 1 }\n  y: 2\nb: { <<: *base }\nc: *base\nd: *x",
  'a: { "<<": 1, b: x << y }',
])("%j means what the yaml package makes of it", (text) => {
  const expected = text.includes('"<<"') ? parse(text) : parse(text, { merge: true });
  expect(read(text).yaml.toJS()).toEqual(expected);
  expect(parse(read(text).yaml.toString())).toEqual(expected);
});

test("an override changes a merged value in one place", () => {
  const document = read("a: &a { env: { X: 1 } }\nb: { <<: *a }");
  expect(applyOverrides(document, [{ path: "b.env.X", value: "2" }])).toEqual([]);
  expect(parse(document.text)).toEqual({ a: { env: { X: 1 } }, b: { env: { X: 2 } } });
});

test("a merge key that is no map, contains itself or multiplies is an input error", () => {
  expect(() => read("a: &a 1\nb: { <<: *a }")).toThrow("s.yaml:2:6: a merge key needs a map");
  expect(() => read("a: &a { b: { <<: *a } }")).toThrow("s.yaml:1:14: a merge key refers to a map that contains it");
  expect(() => read("a: &a { b: *a }\nc: { <<: *a }")).toThrow("too many values");
  const levels = Array.from({ length: 30 }, (_, at) => `a${at + 1}: &a${at + 1} { x: *a${at}, y: *a${at} }`);
  expect(() => read(["a0: &a0 1", ...levels, "<<: *a30"].join("\n"))).toThrow("too many values");
});
