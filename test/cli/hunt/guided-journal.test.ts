import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { folderWith, huntJson } from "../hunting.ts";

const scenario = `version: 1
name: Quick
protocol: raft
nodes: 3
duration: 3s
network: { latency: 1ms..3ms }
workload: { clients: 1, rate: 5/s, operations: { read: 50, write: 50 }, from: 500ms }
faults: [{ random: { kinds: [crash, partition] } }]
expect: { linearizable: true }
`;

test("the journal of a guided hunt from release f731555 resumes, and keeps its 20 runs", async () => {
  const stored = readFileSync(new URL("../stored/guided-f731555.hunt.jsonl", import.meta.url), "utf8");
  const journal = ".splitbrain/quick-seed1.hunt.jsonl";
  const cwd = folderWith({ "quick.yaml": scenario, [journal]: stored });
  const { code, stderr, result } = await huntJson(["quick.yaml", "--runs", "24", "--resume"], cwd);
  expect([code, result.runs]).toEqual([0, 24]);
  expect(stderr).toContain("resuming after 20 runs");
  const resumed = readFileSync(join(cwd, journal), "utf8");
  expect(resumed.startsWith(stored)).toBe(true);
  expect(resumed.match(/"digest":/g)).toHaveLength(24);
});
