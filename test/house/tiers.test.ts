// @module-tag core
import { expect, test } from "vitest";
import { CI_PARTS, cpuSecondsOf, filesOfParts, partOf, tagsIn, tagsOf, testFiles } from "../tiers.mjs";
import { familyOf, PROTOCOL_GROUPS } from "../../sim/explain/families.ts";
import { REPRESENTATIVES } from "../registry.ts";
import { read } from "./source.ts";

/** 90 s on two cores, less vitest's own start. */
const CORE_BUDGET_SECONDS = 170;

const core = filesOfParts(["core"]);

test("a file's part is the one that vitest reads from it", ({ task }) => {
  expect([tagsOf(task.file.name), partOf(task.file.name)]).toEqual([task.file.tags, "core"]);
});

// The word is put in afterwards, because vitest would take these for this file's tags.
test.each(["// TAG browser", "//TAG browser", "/** TAG browser */", "/**\n * Summary.\n * TAG browser\n */"])(
  "%j is a tag",
  (comment) => expect(tagsIn(comment.replace("TAG", "@module-tag"))).toEqual(["browser"]),
);

test(".ci/run knows every part, and the workflow runs each", () => {
  const parts = ["static", ...CI_PARTS];
  expect(read(".ci/run")).toContain(`all_parts=(${parts.join(" ")})`);
  expect(read(".github/workflows/ci.yml")).toContain(`part: [${parts.join(", ")}]`);
  expect(filesOfParts(CI_PARTS)).toEqual(testFiles);
});

test("CI's loops over the registry have a protocol of each family", () => {
  expect(new Set(REPRESENTATIVES.map(familyOf))).toEqual(new Set(Object.values(PROTOCOL_GROUPS).flat()));
});

test("`npm test` needs only Node.js", () => {
  expect(core.filter((file) => tagsOf(file).length > 1)).toEqual([]);
});

test("each file of `npm test` has a line in test/cpu-seconds.txt, and together they fit its budget", () => {
  expect(core.filter((file) => cpuSecondsOf(file) === undefined)).toEqual([]);
  expect(core.reduce((sum, file) => sum + cpuSecondsOf(file)!, 0)).toBeLessThanOrEqual(CORE_BUDGET_SECONDS);
});
