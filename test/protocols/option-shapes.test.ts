import { expect, test } from "vitest";
import { protocols } from "../../protocols/index.ts";
import type { Shape } from "../../sim/protocol.ts";

const listsIn = (shapes: { readonly [name: string]: Shape }, prefix: string): string[] =>
  Object.entries(shapes).flatMap(([name, shape]) => {
    if (shape.type === "fields") return listsIn(shape.fields, `${prefix}${name}.`);
    return "of" in shape && !Array.isArray(shape.of) ? [prefix + name] : [];
  });

// Programs written before 0.4.0 walk the bundled options and their `fields`, and take any `of` for a list of choices.
test("in the bundled protocols' options, `of` is always an array", () => {
  expect(listsIn({ members: { type: "list", of: { type: "text" } } }, "")).toEqual(["members"]);
  expect(Object.entries(protocols).flatMap(([name, { options = {} }]) => listsIn(options, `${name}: `))).toEqual([]);
});
