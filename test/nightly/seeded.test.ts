import { join } from "node:path";
import { expect, test } from "vitest";
import { ROOT } from "../house/source.ts";
import { unseededLines } from "./seeded.mjs";

const firstLines = (...lines: string[]) =>
  unseededLines(join(ROOT, "test/check/a.test.ts"), lines.join("\n")).map(([first]) => first);
const IMPORT = 'import { dated as seedOf } from "../cases.ts"; // “Wide” characters do not shift the lines: → → →';

test("a test is seeded through any chain of declarations, and through its suite", () => {
  const lines = firstLines(
    IMPORT,
    "const outer = () => inner();",
    "function inner(): number { return seedOf(1); }",
    'test("a", () => outer());',
    'test.each([1])("seedOf", () => 1);',
    'describe("c", () => {',
    '  it("d", () => inner());',
    '  it("e", () => 1);',
    "});",
    'describe.each([seedOf(1)])("f", (seed) => { it("g", () => seed); });',
  );
  expect(lines).toEqual([5, 8]);
});

test("a seeded hook keeps every test of its file", () => {
  expect(firstLines(IMPORT, "let n;", "beforeAll(() => (n = seedOf(1)));", 'test("a", () => n);')).toEqual([]);
});

test("a seeded loop keeps the other tests only if it does more than define tests", () => {
  const after = (body: string) =>
    firstLines(IMPORT, `for (const n of [seedOf(1)]) { ${body} }`, 'test("a", () => all);');
  expect(after("const name = `${n}`; test(name, () => n);")).toEqual([3]);
  expect(after("all.push(n);")).toEqual([]);
});
