import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { readTrace } from "../../../sim/trace/decode.ts";
import { zoneLatenciesOf } from "../../../viz/worker/zones.ts";
import { emptyFolder, splitbrain } from "../cli.ts";
import { slow } from "../../cases.ts";

const SCENARIO = `version: 1
protocol: lww-register
duration: 2s
nodes: { us-east: 1, us-west: 1 }
network: { regions: ./rtt.csv }
workload: { clients: 2, at: { us-east: 1, paris: 1 }, rate: 20/s, keys: { count: 1 }, retry: { after: 1s } }
`;
const CAPACITY = "experiment: { repeat: 2, capacity: { between: [20/s, 900/s], target: 5000/s } }\n";

function project(more: string) {
  const cwd = emptyFolder();
  writeFileSync(join(cwd, "s.yaml"), SCENARIO + more);
  writeFileSync(join(cwd, "rtt.csv"), "RTT (ms);us-west;paris\r\nus-east;60,5;80\r\nus-west;;140\r\n");
  const files = (suffix: string): string[] =>
    readdirSync(cwd, { recursive: true, encoding: "utf8" }).filter(
      (name) => name.endsWith(suffix) && name !== "s.yaml",
    );
  const command = (...args: string[]) => splitbrain(args, { cwd });
  const json = async (...args: string[]) => {
    const { stdout, stderr } = await command(...args, "--json");
    expect(stdout, stderr).not.toBe("");
    return JSON.parse(stdout);
  };
  return { cwd, files, command, json, removeTable: () => rmSync(join(cwd, "rtt.csv")) };
}

test("a trace, a hunt's failure and a shrunk scenario do not need the table's file", slow, async () => {
  const { cwd, files, command, json, removeTable } = project("expect: { linearizable: true }\n");
  const first = await json("run", "s.yaml");
  expect((await command("hunt", "s.yaml", "--runs", "4")).code).toBe(1);
  removeTable();
  const { header } = readTrace(readFileSync(join(cwd, first.files.trace)));
  writeFileSync(join(cwd, "copy.yaml"), header.source);
  expect((await json("run", "copy.yaml", "--no-trace")).digest).toBe(first.digest);
  expect(zoneLatenciesOf(header)).toEqual([{ a: "us-east", b: "us-west", medianNs: 30.25e6 }]);
  expect((await command("shrink", "copy.yaml")).code).not.toBe(2);
  const written = files(".yaml");
  expect(written.length).toBeGreaterThan(2);
  for (const name of written) expect((await json("run", name, "--no-trace")).verdict).toBe("fail");
});

test("workers find the same capacity, and the winner runs at that rate without the table's file", slow, async () => {
  const { files, json, removeTable } = project(
    `cpu: { perMessage: 15ms }\nexpect: { latency.p50: "< 1s" }\n${CAPACITY}`,
  );
  const { best, answer } = await json("sweep", "s.yaml", "--workers", "1");
  expect((await json("sweep", "s.yaml", "--workers", "2")).best).toEqual(best);
  expect(answer).toContain("No number of shards serves 5,000/s, extrapolated");
  removeTable();
  expect((await json("run", files("best.yaml")[0]!, "--no-trace")).utilization).toEqual([best.capacity.bottleneck]);
});

test.each([
  [CAPACITY, "cpu: { perMessage: 50us }"],
  ["experiment: { maximize: capacity }", "needs rates to search"],
  ["experiment: { capacity: { between: [9/s, 1/s] } }", "a lower and a higher rate"],
  ["experiment: { capacity: { between: [1/s, 9/s] }, vary: { workload.rate: [1/s] } }", "sets `workload.rate`"],
])("a capacity search that cannot work says what to set: %#", async (more, message) => {
  expect(await project(more).command("sweep", "s.yaml")).toMatchObject({
    code: 2,
    stderr: expect.stringContaining(message),
  });
});
