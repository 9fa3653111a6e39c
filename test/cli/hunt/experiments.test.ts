/** A hunt of an experiment takes the cell that `run` takes. */
import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { folderWith, huntJson } from "../hunting.ts";

/** No run meets its limit, so the hunt saves the scenario that it ran first. */
const EXPERIMENT = `nodes: 3
protocol: raft
duration: 2s
options: { heartbeat: 20ms }
workload: { rate: 20/s }
expect: { operations.ok: "> 1000" }
experiment:
  cells:
    first: { protocol: raft, options.preVote: true }
    second: { protocol: multi-paxos, nodes: 4 }
  vary: { options.electionTimeout: [400ms..500ms, 1s..2s] }
`;

async function huntedScenario(...flags: string[]) {
  const cwd = folderWith({ "cells.yaml": EXPERIMENT });
  const { result } = await huntJson(["cells.yaml", "--runs", "1", "--workers", "1", ...flags], cwd);
  expect(result.verdict).toBe("fail");
  return parse(readFileSync(resolve(cwd, result.failures[0]!.scenario!), "utf8"));
}

test.each([[[]], [["--vary"]]])("it has the file's settings, and those of the first cell (%j)", async (flags) => {
  expect(await huntedScenario(...flags)).toMatchObject({
    protocol: "raft",
    nodes: 3,
    options: { heartbeat: "20ms", preVote: true, electionTimeout: "400ms..500ms" },
  });
});

test("--set chooses another cell, and overrides its settings", async () => {
  const scenario = await huntedScenario("--set", "experiment.cell=second", "--set", "options.electionTimeout=1s..3s");

  expect(scenario).toMatchObject({ protocol: "multi-paxos", nodes: 4 });
  expect(scenario.options).toEqual({ heartbeat: "20ms", electionTimeout: "1s..3s" });
});
