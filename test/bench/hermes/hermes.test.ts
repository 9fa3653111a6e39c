import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { slow } from "../../cases.ts";
import { assertProperty } from "splitbrain";
import hermes from "./hermes.ts";
import { mistakes } from "./mistakes.ts";

test("one property checks that Hermes is linearizable in every run, and live with nodes down", slow, async () => {
  const { checked, notTested } = await assertProperty(hermes, { runs: 21, seed: 1 });
  expect(checked["linearizable"]).toBe(21);
  expect(checked["progress"]).toBeGreaterThan(0);
  expect(notTested.join()).not.toContain("progress with a node down");
});

test.each(Object.entries(mistakes))("the mistake that %s applies to exactly one place", (_, replacements) => {
  const source = readFileSync(new URL("hermes.ts", import.meta.url), "utf8");
  for (const [correct] of replacements) expect(source.split(correct)).toHaveLength(2);
});
