/** The command line, the library, `assertProperty` and the browser's worker give the same account. */
import { expect, test } from "vitest";
import { assertProperty, defineInvariant, InputError, run } from "../../sim/index.ts";
import { doTask } from "../../viz/workerTasks.ts";
import { splitbrain } from "./cli.ts";
import { folderWith, huntJson } from "./hunting.ts";

const ask = (task: object) => (doTask({ task, modules: [] } as never) as any).done;

test("every caller reports a fix that fails", async () => {
  const source = JSON.stringify({
    version: 1,
    protocol: "raft",
    duration: "3s",
    network: { latency: "1ms..5ms" },
    workload: { clients: 3, rate: "40/s", keys: { count: 1 } },
    faults: [{ at: "1s", for: "1s", isolate: "leader" }],
    expect: { linearizable: true },
    incident: {
      date: "2020-01-01",
      source: "https://example.com",
      cure: { "options.mutant": "local-reads" },
      cured: { linearizable: true },
    },
  });
  const cwd = folderWith({ "s.yaml": source });
  const command = JSON.parse((await splitbrain(["run", "s.yaml", "--json"], { cwd })).stdout);
  const library = run(source);
  expect([command.verdict, library.verdict]).toEqual(["fail", "fail"]);
  expect(library.cured?.digest).toBe(command.cured.digest);
  const browser = ask({ type: "fix", scenario: { name: "s", source }, result: library, verify: true });
  expect(JSON.stringify(browser)).toContain("linearizable");
  const { result: hunt } = await huntJson(["s.yaml", "--runs", "1"], cwd);
  expect(hunt.verdict).toBe("pass");
  expect(hunt.remarks).toContainEqual(expect.objectContaining({ kind: "fix.failed", subject: "linearizable" }));
});

test("the editor refuses what a run refuses", () => {
  const source = "{ version: 1, protocol: kafka, options: { linger: 5ns } }";
  expect(() => run(source)).toThrow(InputError);
  expect(ask({ type: "read", scenario: { name: "s", source } }).mistakes).toHaveLength(1);
});

test("assertProperty names a field that an invariant never found", async () => {
  const invariants = [defineInvariant("terms", (node: any) => node.log.every((entry: any) => entry.epoch >= 1))];
  await expect(assertProperty("raft", { invariants, runs: 2, out: folderWith({}) })).rejects.toThrow("epoch");
});
