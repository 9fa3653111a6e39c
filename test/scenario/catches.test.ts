import { expect, test } from "vitest";
import { parseScenario } from "../../sim/scenario/parse.ts";
import { bundledContext } from "./bundled.ts";

const warningsOf = (catches: string, overrides: { path: string; value: string }[] = []) =>
  parseScenario(`version: 1\nprotocol: raft\ncatches: ${catches}`, { ...bundledContext, overrides }).warnings;

test("a misspelt mutant in `catches` gets a warning with the right name", () => {
  expect(warningsOf("commit-old-term")).toBeUndefined();
  expect(warningsOf("comit-old-term")).toEqual([expect.stringContaining("did you mean `commit-old-term`?")]);
});

test("a scenario about a Raft mutant runs on another protocol without a warning", () => {
  expect(warningsOf("commit-old-term", [{ path: "protocol", value: "epaxos" }])).toBeUndefined();
});
