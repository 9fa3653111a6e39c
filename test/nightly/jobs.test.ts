import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { folderWith } from "../cli/hunting.ts";
import { isWindows } from "../platform.ts";
import { read, ROOT } from "../house/source.ts";
// @ts-expect-error It has no declarations.
import { NIGHTLY_PARTS, RELEASE_PARTS, TEST_PARTS } from "./parts.mjs";
// @ts-expect-error It has no declarations.
import { filesOf } from "./tests.mjs";

const selected = Object.fromEntries(TEST_PARTS.map((part: string) => [part, filesOf(ROOT, part)]));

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
  const lines = read(".ci/run").matchAll(new RegExp(`^needs_(?:${kind})\\([^}]*nightly '(.*)'`, "gm"));
  const installing = [...lines].flatMap(([, parts]) => parts!.split("|"));
  const filesIn = (part: string) => Object.values<string[]>(selected[part]).flat();
  const needing = TEST_PARTS.filter((part: string) => filesIn(part).some((file) => use.test(read(file))));
  expect(needing).not.toEqual([]);
  expect(installing).toEqual(expect.arrayContaining(needing));
});

test.skipIf(isWindows)("`.ci/run nightly` refuses a misspelt part before it installs anything", () => {
  const outcome = spawnSync(".ci/run", ["nightly", "--parts", "viewr"], { cwd: ROOT, encoding: "utf8" });
  expect(outcome).toMatchObject({ status: 2, stdout: "", stderr: expect.stringContaining("not viewr") });
});

test("a file joins the nightly through the helpers that it uses", () => {
  const root = folderWith({
    "test/check/seeded.ts": 'import { dated } from "../cases.ts"; export const seed = dated(1); export const one = 1;',
    "test/check/long.ts": 'export { slow as long } from "../cases.ts";',
    "test/check/a.test.ts": 'import { seed } from "./seeded.ts";',
    "test/check/b.test.ts": 'import { long } from "./long.ts";',
    "test/check/c.test.ts": 'import { one } from "./seeded.ts"; test("edge cases of a slow disk");',
    "test/check/d.test.ts": 'test("tagged", { tags: ["slow"] });',
  });
  expect(filesOf(root, "checkers")).toEqual({
    generated: ["test/check/a.test.ts"],
    slow: ["test/check/b.test.ts", "test/check/d.test.ts"],
  });
});

test("the nightly runs every file with a moved test", () => {
  const whole = TEST_PARTS.flatMap((part: string) => selected[part].generated);
  expect(Object.keys(JSON.parse(read("test/nightly/moved.json"))).filter((file) => !whole.includes(file))).toEqual([]);
});
