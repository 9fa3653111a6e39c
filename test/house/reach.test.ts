import { expect, test } from "vitest";
import { needsPages, reaches } from "../reach.ts";
import config from "../vitest.config.ts";

const CLOCK = "test/world/clock.test.ts";
const COMMAND = "test/cli/arguments.test.ts";
const BROWSER = "test/viz/layout/layout.browser.test.ts";
const LINKS = "test/readme/links.test.ts";

test.each([
  ["sim/cli/help.ts", [COMMAND, BROWSER]],
  ["viz/viewer.ts", [BROWSER]],
  ["test/cli/here.ts", [COMMAND]],
  [CLOCK, [CLOCK]],
  ["package-lock.json", [CLOCK, COMMAND, BROWSER]],
  ["LICENSE", []],
])("a change to %s reaches %j", (file, reached) => {
  expect([CLOCK, COMMAND, BROWSER].filter((one) => reaches([file], one))).toEqual(reached);
});

test("a page of the manual reaches the tests of pages, and no test of the simulator", () => {
  expect([CLOCK, LINKS].filter((one) => reaches(["README.md"], one))).toEqual([LINKS]);
});

test("only a test of a page makes the viewer be rebuilt", () => {
  const view = "test/cli/view.test.ts";
  expect([CLOCK, "test/cli/merge.test.ts", view, BROWSER].filter(needsPages)).toEqual([view, BROWSER]);
});

test("a misspelt mode is refused, and does not just leave its files out", () => {
  expect(() => config({ mode: "long,browsers", command: "serve" })).toThrow(/--mode takes .*, not browsers$/);
});
