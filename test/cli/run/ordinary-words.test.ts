import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { collectEntries } from "../../../sim/reference/collect.node.ts";
import { findEntries } from "../../../sim/reference/find.ts";
import { topics } from "../../../sim/reference/topics.ts";
import { kindsWhere } from "../../../sim/faults/kinds.ts";
import { wordsForFault } from "../../../sim/faults/words.ts";
import { faultHint } from "../../../sim/scenario/reading/nearest-faults.ts";
import { slow } from "../../cases.ts";
import { emptyFolder, root, splitbrain } from "../cli.ts";

const entries = collectEntries();
const kinds = kindsWhere(() => true);

test("every word for a fault finds it", slow, () => {
  const missed = kinds.flatMap((kind) =>
    wordsForFault(kind).filter((word) => {
      const { matches, others } = findEntries(entries, word);
      return ![...matches, ...others].some((entry) => entry.kind === "fault" && entry.name === kind);
    }),
  );
  expect(missed).toEqual([]);
});

test("each topic has a page, and no entry hides one of its words", () => {
  expect(topics.filter(({ page }) => !existsSync(join(root, page)))).toEqual([]);
  const words = topics.flatMap((topic) => topic.words);
  expect(words.filter((word) => findEntries(entries, word).matches.length > 0)).toEqual([]);
});

test.each([
  [["packet", "loss"], "flaky (fault)"],
  [["docker", "compose"], "compose.md"],
  [["race condition"], "splitbrain hunt"],
  [["jepsen"], "splitbrain check"],
])("describe %j shows %s", async (words, text) => {
  const { code, stdout } = await splitbrain(["describe", ...words], { cwd: emptyFolder() });
  expect([code, stdout]).toEqual([0, expect.stringContaining(text)]);
});

test.each([
  ["packetLoss", ["flaky"]],
  ["network-delay", ["slow"]],
  ["powerOutage", ["crash"]],
  ["disk", ["diskSlow", "diskStall", "diskFull"]],
  ["explode", []],
])("the unknown fault %s leads to %j", (name, nearest) => {
  expect(Array.from(faultHint(name, kinds).matchAll(/`(\w+)`/g), ([, kind]) => kind)).toEqual(nearest);
});
