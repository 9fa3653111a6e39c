import { expect, test } from "vitest";
import { parse } from "yaml";
import { read, ROOT } from "../house/source.ts";
// @ts-expect-error It has no declarations.
import { filesOf, NIGHTLY_PARTS, RELEASE_PARTS, TEST_PARTS } from "./parts.mjs";

test("the workflow's jobs run each part of the nightly once", () => {
  const { parts } = parse(read(".github/workflows/nightly.yml")).jobs.nightly.strategy.matrix;
  expect(parts.join().split(",").sort()).toEqual(NIGHTLY_PARTS.toSorted());
});

test("the release check runs the other parts", () => {
  expect(read(".ci/run")).toContain(`--parts ${RELEASE_PARTS.join()} `);
});

test.each([
  ["browser", /[bB]rowserTest\b/],
  ["tools|servers", /\b(program|redis|slowRedis)Test\b|\bPYTHON\b/],
  ["servers", /\bserverTest\b|"promtool"/],
])("`.ci/run nightly` installs the %s for each part that has a test with %s", (kind, use) => {
  const lines = read(".ci/run").matchAll(new RegExp(`^needs_(?:${kind})\\(.*nightly '(.*)'`, "gm"));
  const installing = [...lines].flatMap(([, parts]) => parts!.split("|"));
  const filesIn = (part: string) => Object.values<string[]>(filesOf(ROOT, part)).flat();
  const needing = TEST_PARTS.filter((part: string) => filesIn(part).some((file) => use.test(read(file))));
  expect(needing).not.toEqual([]);
  expect(installing).toEqual(expect.arrayContaining(needing));
});

test("the nightly runs every file with a moved test", () => {
  const whole = TEST_PARTS.flatMap((part: string) => filesOf(ROOT, part).generated);
  expect(Object.keys(JSON.parse(read("test/nightly/moved.json"))).filter((file) => !whole.includes(file))).toEqual([]);
});
