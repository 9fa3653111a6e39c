import fc from "fast-check";
import { expect, it } from "vitest";
import { parseDocument, visit } from "yaml";
import { compactJsonTree, treeOfData } from "../../../sim/scenario/reading/compact-json.ts";

it("builds the same tree as the YAML parser, with the same positions", () => {
  fc.assert(
    fc.property(fc.jsonValue({ maxDepth: 4 }), (value) => {
      const text = JSON.stringify({ value, after: [1e-7, 0.5, 'a "b"\n', {}, []] });
      expect(compactJsonTree(text)).toEqual(parseDocument(text).contents);
    }),
  );
});

it("builds the same tree from an object as the parser does from its JSON, also for values that JSON lacks", () => {
  const lacking = { absent: undefined, method() {}, list: [undefined, NaN, -0, Infinity], date: new Date(0) };
  fc.assert(
    fc.property(fc.jsonValue({ maxDepth: 4 }), (value) => {
      const data = { ...lacking, value, nested: lacking };
      expect(treeOfData(data)).toEqual(parseDocument(JSON.stringify(data)).contents);
    }),
  );
});

it.each(['{"a": 1}', '{"a":1,"a":2}', '{"a":1.50}', '{"a":b}', '{"a":1', "a: 1"])("leaves %s to the parser", (text) => {
  expect(compactJsonTree(text)).toBeUndefined();
});

it("builds the same tree for indented JSON, apart from the white space after a value", () => {
  const trimmed = (tree: any): unknown => {
    visit(tree, { Node: (_, node) => void node.range!.pop() });
    return tree;
  };
  fc.assert(
    fc.property(fc.jsonValue({ maxDepth: 4 }), (value) => {
      const text = JSON.stringify({ value, after: [0.5, { a: [1] }, {}, []] }, null, 2);
      expect(trimmed(compactJsonTree(text))).toEqual(trimmed(parseDocument(text).contents));
    }),
  );
});
