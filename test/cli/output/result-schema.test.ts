// @module-tag extended
/** `schema/result.json` accepts real results, and describes each of their fields. */
import { expect, test } from "vitest";
import { emptyFolder, splitbrain } from "../cli.ts";
import { expectInSchema, schema, undescribed } from "../result-schema.ts";

test("a field that the schema lacks is found, also inside a list", () => {
  expect(undescribed({ seed: 1, faults: [{ name: "a", colour: 1 }], other: 1 }, schema)).toEqual([
    ".faults[].colour",
    ".other",
  ]);
});

async function expectDescribed(words: readonly string[], cwd = emptyFolder()): Promise<void> {
  const result = JSON.parse((await splitbrain(["run", ...words, "--json"], { cwd })).stdout);
  expectInSchema(result);
}

/** The release check validates the other bundled scenarios, in test/releases/compare.test.ts. */
const SAMPLE = [
  "replica-set/rollback",
  "crdt/counts-while-apart",
  "architectures/dual-write",
  "raft/saturated-leader",
  "alerts/dead-consumer",
];

test.each(SAMPLE)("%s", (name) => expectDescribed([name]));

test("the template of services", async () => {
  const cwd = emptyFolder();
  await splitbrain(["new", "services", "shop"], { cwd });
  await expectDescribed(["shop.yaml"], cwd);
});
