/** Version 2 through the commands: sweeps, hunts, shrinking, `keep` and links. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { slow } from "../../cases.ts";
import { splitbrain } from "../cli.ts";
import { folderWith, huntJson } from "../hunting.ts";

const oneLine = (text: string): string => text.replace(/\s+/g, " ");

const zoned = (version: number): string => `version: ${version}
protocol: abd
nodes: { us: 2, eu: 1 }
workload: { rate: 5/s, at: { us: 2, eu: 1 } }
faults: [{ at: 10s, for: 5s, isolate: zone(us) }]
experiment: { vary: { faults.0.for: [5s, 20s] } }
`;

test("a sweep says what it simulated, gives its cells one length, and keeps its columns", async () => {
  const cwd = folderWith({ "s.yaml": zoned(2) });
  const { stdout } = await splitbrain(["sweep", "s.yaml", "--runs", "1", "--workers", "1", "--out", "."], { cwd });
  const report = oneLine(stdout);
  expect(report).toContain("nodes 3 nodes (2 in us, 1 in eu) network round trips of 2ms between zones");
  expect(report).toContain(
    "with a deadline of 1s for each operation requests go where the client program sends them " +
      "workload 5/s on 5 keys duration 43s, with operations measured from 1s to 43s",
  );
  expect(report).toContain("at 10s for 20s: us-1, us-2, c1 and c2 are partitioned from eu-1 and c3 (`20s`)");
  expect(report).toContain("The zones have no distances");
  expect(report).toMatch(/Comparison.* availability@during\.reads .*The same in every cell: .*staleness\.share 0%/);
  expect(readFileSync(join(cwd, "s-seed1.sweep.csv"), "utf8").split("\n")[0]).toContain(
    "verdict,availability,latency.p50Ns,latency.p99Ns,unavailable.longestNs,staleness.share,election.timeNs," +
      "convergence.timeNs,messages.perOperation,digest",
  );
});

test("in version 1, cells of different lengths get a note", async () => {
  const cwd = folderWith({ "s.yaml": zoned(1) });
  const { stdout } = await splitbrain(["sweep", "s.yaml", "--runs", "1", "--workers", "1"], { cwd });
  expect(oneLine(stdout)).toContain("The cells differ in duration, from 28s to 43s");
});

/** It keeps its one register in memory, so any restart loses the last write. */
const forgetful = `import { defineProtocol } from "splitbrain";
export default defineProtocol({
  name: "forgetful",
  model: "kv",
  boot: () => ({ values: {} }),
  onMessage: {},
  onRequest: {
    read: (state, request, ctx) => ctx.reply(request, { type: "ok", value: state.values[request.key] ?? null }),
    write(state, request, ctx) {
      state.values[request.key] = request.value;
      ctx.reply(request, { type: "ok" });
    },
  },
  replicated: (state) => state.values,
});
`;

const lossy = (version: number): string => `version: ${version}
protocol: ./forgetful.js
nodes: 1
workload: { rate: 5/s, keys: 50, final: { after: 100ms } }
expect: { writes.lost: "== 0" }
`;

test("a hunt enforces a limit of zero on lost writes, and its failure fails again when it is kept", slow, async () => {
  const cwd = folderWith({ "one.yaml": lossy(1), "two.yaml": lossy(2), "forgetful.js": forgetful });
  const flags = ["--runs", "8", "--workers", "1", "--no-long-faults"];
  const first = await huntJson(["one.yaml", ...flags], cwd);
  expect([first.code, first.result.failures.map(({ name }) => name)]).toEqual([1, ["writes.lost"]]);
  const { code, result } = await huntJson(["two.yaml", ...flags], cwd);
  expect([code, result.failures.map(({ name }) => name)]).toEqual([1, ["writes.lost"]]);
  const file = result.failures[0]!.scenario;
  expect(readFileSync(join(cwd, file), "utf8")).toMatch(/^version: 2$[^]*^duration: /m);
  const kept = JSON.parse((await splitbrain(["keep", file, "--json"], { cwd })).stdout).file;
  expect((await splitbrain(["run", kept, "--no-trace"], { cwd })).code).toBe(1);
});

test("the two flags for long faults exclude each other", async () => {
  const args = ["hunt", "raft", "--long-faults", "--no-long-faults"];
  expect(await splitbrain(args, { cwd: folderWith({}) })).toMatchObject({ code: 2 });
});

test("a hunt that varies the rest keeps a late fault, and an isolated zone whole", async () => {
  const cwd = folderWith({ "s.yaml": zoned(2).replace(/experiment.*/, "") });
  const { code, result } = await huntJson(["s.yaml", "--vary", "--runs", "2", "--workers", "1"], cwd);
  expect([code, result.runs]).toEqual([0, 2]);
  const journal = readFileSync(join(cwd, result.files.journal), "utf8");
  expect(JSON.parse(journal.split("\n")[0]!).entry.plan.text).toMatch(/partition.*zone\(us\).*rest/);
});

test("a search for a design gives its cells one length, and its losses keep the clients' start", slow, async () => {
  const text = `version: 2
protocol: raft
workload: { rate: 5/s }
expect: { availability: "> 90%" }
experiment: { vary: { options.electionTimeout: [300ms..600ms, 1s..2s] }, minimize: latency.p50, survive: node }
`;
  const cwd = folderWith({ "s.yaml": text });
  const { code, stdout } = await splitbrain(["sweep", "s.yaml", "--runs", "2", "--workers", "1", "--json"], { cwd });
  expect(code).toBe(0);
  // The slower cell is ready after 4 s, and then has 10 s of workload.
  expect(readFileSync(join(cwd, JSON.parse(stdout).files.best), "utf8")).toMatch(/^duration: 14s$/m);
});
