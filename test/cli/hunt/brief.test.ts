import { expect, it } from "vitest";
import { slow } from "../../cases.ts";
import { splitbrain } from "../cli.ts";
import { folderWith, moduleWith } from "../hunting.ts";

it("a hunt of a module that declares no checks is unknown, and names its unreached conditions", slow, async () => {
  const cwd = folderWith({ "mine.js": moduleWith("", 'sometimes: { evicted: "An entry is evicted." },') });
  const { code, stdout } = await splitbrain(["hunt", "./mine.js", "--runs", "6", "--workers", "1"], { cwd });
  const text = stdout.replace(/\s+/g, " ");
  expect(code).toBe(3);
  expect(text).toContain("No invariant or guarantee was checked");
  expect(text).toContain("undeclared guarantees (consistency, progress); unreached condition (evicted)");
});

it("a hunt counts the warnings of its runs, and checks progress after a clock jump", async () => {
  const faults = [
    { at: "1s", skew: { nodes: "n1", by: "1s" } },
    { when: "election.won", nth: 500, for: "1s", crash: "n2" },
  ];
  const scenario = { version: 1, protocol: "raft", nodes: 3, duration: "20s", workload: { rate: "5/s" }, faults };
  const cwd = folderWith({ "s.yaml": JSON.stringify(scenario) });
  const { stdout } = await splitbrain(["hunt", "s.yaml", "--runs", "2", "--workers", "1"], { cwd });
  const text = stdout.replace(/\s+/g, " ");
  expect(text).toContain("warning: in 2 runs (first with seed 1), the fault `crash` never started");
  expect(text).toContain("Checked: invariants, linearizable, progress, converged.");
});
