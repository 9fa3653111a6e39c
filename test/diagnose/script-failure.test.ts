/** A script's `returns` fails on a correct protocol: a partitioned replica has not seen the last write. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { RunResult } from "../../sim/result/result.ts";
import { readTrace } from "../../sim/trace/decode.ts";
import { runSummary } from "../../viz/worker/summary.ts";
import { slow } from "../cases.ts";
import { splitbrain } from "../cli/cli.ts";
import { folderWith } from "../cli/hunting.ts";

const cart = `version: 2
protocol: lww-register
nodes: 4
duration: 4s
faults: [{ at: 1500ms, for: 2s, partition: [[n1, n4], [n2, n3]] }]
workload:
  script:
    - { at: 500ms, client: c1, to: n4, write: cart, value: 7 }
    - { at: 2s, client: c1, to: n4, write: cart, value: 12 }
    - { at: 3s, client: c2, to: n3, read: cart, returns: 12 }
`;

test("the replay's steps are the script's operations and the partition, without the gossip", async () => {
  const cwd = folderWith({ "cart.yaml": cart });
  expect((await splitbrain(["run", "cart.yaml", "--out", "."], { cwd })).code).toBe(1);
  const trace = readTrace(readFileSync(join(cwd, "cart-seed1.trace")));
  const { steps, omitted } = runSummary(trace, trace.footer.result as RunResult, true);
  const texts = steps.map(({ text }) => text).join("\n");
  expect(texts).toMatch(/partitioned[^]*cart = 12[^]*returns 7/);
  expect(texts).not.toMatch(/gossip/i);
  expect(omitted).toContain("splitbrain explain");
});

test("`explain` blames the partition, and does not try the read at the time of the write", slow, async () => {
  const cwd = folderWith({ "cart.yaml": cart });
  const { stdout } = await splitbrain(["explain", "cart.yaml", "--runs", "1"], { cwd });
  const text = stdout.replace(/\s+/g, " ");
  expect(text).not.toContain("also happens without");
  expect(text).toMatch(/script expects 12\. [^.]*partition/);
  expect(text).toContain("gossip timer");
});
