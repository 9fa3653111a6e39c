/** The words that join a report's figures are true of the run. Each answer follows from the scenario. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { emptyFolder, splitbrain } from "../cli.ts";

async function report(fields: object): Promise<string> {
  const cwd = emptyFolder();
  writeFileSync(join(cwd, "s.yaml"), JSON.stringify({ version: 2, ...fields }));
  const { stdout } = await splitbrain(["run", "s.yaml", "--no-trace"], { cwd });
  return stdout.replace(/\s+/g, " ");
}

test("a missing quorum is the reason only while two of three replicas are down", async () => {
  const faults = [
    { at: "1s", for: "4s", crash: "n3" },
    { at: "3s", for: "1500ms", crash: "n1" },
  ];
  const text = await report({ protocol: "quorum-store", duration: "7s", options: { N: 3, R: 2, W: 2 }, faults });

  const [withOneDown, withTwoDown] = text.split("n1 crashes");
  expect(withOneDown).toContain("time out");
  expect(withOneDown).not.toContain("too few");
  expect(withTwoDown).toContain("too few");
});

test("where reads are stale without faults too, no line says until when they are", async () => {
  const faults = [{ at: "2s", for: "2s", skew: "n2", by: "1s" }];
  const text = await report({ protocol: "lww-register", duration: "8s", faults });
  expect(text).toMatch(/reads are stale, by up to \S+ \(without faults/);
  expect(text).not.toMatch(/until \S+ \d+ of \d+ reads/);
});

test("the advice to check false alarms follows their count, and not the death of a paused node", async () => {
  const faults = [
    { at: "1s", for: "4s", pause: "n3" },
    { at: "7s", for: "3s", flaky: "n1", loss: "50%" },
  ];
  const text = await report({ protocol: "swim", nodes: 6, duration: "12s", faults });
  expect(text).toContain("declared dead");
  expect(text).toMatch(/PASS, but `suspicion` raised \d+ false alarms/);
});

test("an operation that waits at the end has the state of the end", async () => {
  const script = ["500ms", "1s"].map((at) => ({ at, client: "c1", write: "k", to: "n1" }));
  const faults = [
    { at: "900ms", crash: "n2" },
    { at: "900ms", crash: "n3" },
    { at: "1500ms", for: "10ms", crash: "n1" },
  ];
  const text = await report({
    protocol: "raft",
    nodes: 3,
    duration: "3s",
    workload: { script, timeout: "9s" },
    faults,
  });
  expect(text).toMatch(/still waiting at the end, while n2( \(leader\))? and n3( \(leader\))? were down/);
});

test("clients on one side of a partition are not counted as nodes", async () => {
  const faults = [{ at: "1s", for: "3s", partition: [["n1", "c1", "c2", "c3", "c4"], ["rest"]] }];
  const text = await report({
    protocol: "raft",
    nodes: 3,
    duration: "6s",
    workload: { clients: 4, rate: "20/s" },
    faults,
  });
  expect(text).toMatch(/while n1( \(leader\))? was partitioned from n2 and n3/);
});

test("a busy consumer's receive is not sent, and the jobs that are still queued are not lost", async () => {
  const workload = { rate: "40/s" };
  const text = await report({ protocol: "work-queue", duration: "4s", options: { work: "2s" }, workload });
  expect(text).toMatch(/of which \d+ not sent \(consumer busy\)/);
  expect(text).toContain("✓ delivered");
});

test("a pass with an outage that never ends says why `progress` was skipped", async () => {
  const faults = [{ at: "2s", crash: ["n1", "n2"] }];
  const text = await report({ protocol: "raft", nodes: 3, duration: "6s", faults });
  expect(text).toContain("– progress Skipped: the protocol does not guarantee it without n1 and n2");
});

test("a failed run points to `explain`, and a passed one does not", async () => {
  const cwd = emptyFolder();
  const scenario = { version: 2, protocol: "raft", duration: "2s", expect: { "operations.ok": ">= 1" } };
  writeFileSync(join(cwd, "s.yaml"), JSON.stringify(scenario));
  const passed = await splitbrain(["run", "s.yaml"], { cwd });
  const failed = await splitbrain(["run", "s.yaml", "--set", "expect.linearizable=false"], { cwd });
  expect([passed.code, failed.code]).toEqual([0, 1]);
  expect(passed.stdout).not.toContain("splitbrain explain");
  expect(failed.stdout).toMatch(/explain +splitbrain explain \S+\.trace\n/);
});
