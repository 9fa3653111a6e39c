import { expect, test } from "vitest";
import { verdictText } from "../../viz/history/verdict-text.ts";

test.each([
  ["pass", "linearizable", "pass: linearizable"],
  ["fail", "linearizable", "fail: not linearizable"],
  ["fail", "snapshotIsolation", "fail: violates snapshotIsolation"],
  ["unknown", "serializable", "unknown: serializable is undecided"],
] as const)("the tab of a history with the verdict %s for %s reads '%s'", (verdict, level, text) => {
  expect(verdictText({ verdict, facts: [level, "kv"] })).toBe(text);
});
