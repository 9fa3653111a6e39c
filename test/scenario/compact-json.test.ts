import fc from "fast-check";
import { expect, it } from "vitest";
import { parseDocument } from "yaml";
import { compactJsonTree } from "../../sim/scenario/reading/compact-json.ts";

it("builds the same tree as the YAML parser, with the same positions", () => {
  fc.assert(
    fc.property(fc.jsonValue({ maxDepth: 4 }), (value) => {
      const text = JSON.stringify({ value, after: [1e-7, 0.5, 'a "b"\n', {}, []] });
      expect(compactJsonTree(text)).toEqual(parseDocument(text).contents);
    }),
  );
});

it.each(['{"a": 1}', '{"a":1,"a":2}', '{"a":1.50}', '{"a":b}', '{"a":1', "a: 1"])("leaves %s to the parser", (text) => {
  expect(compactJsonTree(text)).toBeUndefined();
});
