import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { formatJunit } from "../../../sim/cli/hunt/junit.ts";
import { splitbrain } from "../cli.ts";
import { folderWith, huntJson, moduleWith } from "../hunting.ts";
import { slow } from "../../cases.ts";
import { INVARIANT_THAT_HOLDS } from "../../checks.ts";

const METRICS = 'metrics: { duplicates: { event: "duplicate", harm: true, summary: "Duplicates." } },';
const ALWAYS = 'ctx.emit("duplicate");';
/** Only a node that has restarted serves its first read so late. */
const AFTER_FAULT = `if (state.reads === 1 && ctx.now > 3e8) ${ALWAYS}`;
const NO_DUPLICATES = 'duplicates.count: "== 0"';

const folder = (read: string, expected: string, more = METRICS): string =>
  folderWith({
    "mine.js": moduleWith(read, more),
    "s.yaml": `version: 1
protocol: ./mine.js
nodes: 1
duration: 3s
network: { latency: 1ms }
workload: { clients: 1, think: 50ms, operations: { read: 1 } }
expect: { ${expected} }
`,
  });

test("a broken limit in the scenario as written fails the hunt, its merged shards and its failure file", async () => {
  const cwd = folder("", 'latency.max: "< 1ms"');
  const { code, result } = await huntJson(["s.yaml", "--runs", "4", "--shard", "2/2"], cwd);
  const failures = [{ name: "latency.max", isAsWritten: true, faults: 0, reproduced: true }];
  expect([code, result]).toMatchObject([1, { runs: 0, ended: "failure", failures }]);
  expect((await splitbrain(["run", result.failures[0]!.scenario], { cwd })).code).toBe(1);
  for (const journal of [".splitbrain", "all"]) {
    const merged = await splitbrain(["merge", journal, "--json", "--out", "all"], { cwd });
    expect([merged.code, JSON.parse(merged.stdout)]).toMatchObject([1, { runs: 0, ended: "failure", failures }]);
  }
});

test("a broken limit on time is not shrunk", slow, async () => {
  const cwd = folder("", 'latency.max: "< 1ms"');
  const { result } = await huntJson(["s.yaml", "--runs", "2"], cwd);
  const saved = parse(readFileSync(join(cwd, result.failures[0]!.scenario), "utf8"));
  expect(saved).toMatchObject({ duration: "3s", network: { latency: "1ms" }, workload: { think: "50ms" } });

  const { stdout, stderr } = await splitbrain(["hunt", "s.yaml", "--runs", "2"], { cwd });
  expect(stdout).toContain("The scenario was not shrunk.");
  expect(stderr).not.toContain("shrinking");
});

test("an expected violation that does not occur fails the hunt", async () => {
  const { code, result } = await huntJson(["s.yaml", "--runs", "2"], folder("", 'duplicates.count: "> 0"'));
  expect([code, result.failures]).toMatchObject([1, [{ name: "duplicates.count", isAsWritten: true }]]);
});

test("a limit that no run decides makes the hunt unknown", async () => {
  const cwd = folder("", `${NO_DUPLICATES}, election.time: "< 1s"`);
  const { code, stdout } = await splitbrain(["hunt", "s.yaml", "--runs", "2"], { cwd });
  expect(stdout.replace(/\s+/g, " ")).toContain(
    "UNKNOWN: no failure in 2 runs, but one of your limits was not tested No run decided the limit on election.time.",
  );
  expect(code).toBe(3);
});

test.each([
  [AFTER_FAULT, NO_DUPLICATES],
  [`if (state.reads === 1 && ctx.now > 3e8) for (let n = 0; n < 3; n += 1) ${ALWAYS}`, 'duplicates.count: "<= 2"'],
])("an upper limit on duplicated work is enforced under added faults (%#)", slow, async (read, limit) => {
  const cwd = folder(read, limit);
  expect((await splitbrain(["run", "s.yaml", "--no-trace"], { cwd })).code).toBe(0);
  const { code, result } = await huntJson(["s.yaml", "--runs", "8"], cwd);
  expect([code, result.failures[0]?.name]).toEqual([1, "duplicates.count"]);
});

test.each(["invariants: off, ", ""])("a hunt that skips its only limit is unknown, also merged (%s)", async (more) => {
  const cwd = folder("", `${more}latency.max: "< 1s"`);
  const { code, stdout } = await splitbrain(["hunt", "s.yaml", "--runs", "2"], { cwd });
  expect([code, stdout]).toEqual([3, expect.stringContaining("The runs checked no expectation.")]);
  expect((await splitbrain(["merge", ".splitbrain", "--out", "all"], { cwd })).code).toBe(3);
});

test("a hang in the scenario as written alone leaves a file that repeats it, and JUnit passes with the hunt", async () => {
  // Only a node that never restarts gets through 29 ticks in time.
  const timers = `onStart(state, ctx) { ctx.setTimer("tick", 1e8); },
    onTimer: { tick(state, ctx) { state.ticks = (state.ticks ?? 0) + 1; ctx.setTimer("tick", state.ticks < 29 ? 1e8 : 0); } },`;
  const cwd = folder("", "invariants: true", timers + INVARIANT_THAT_HOLDS);
  const { code, result } = await huntJson(["s.yaml", "--runs", "1", "--run-events", "2000"], cwd);
  expect([code, result.withoutVerdict]).toMatchObject([0, [{ kind: "endless", isAsWritten: true }]]);
  const { scenario = "", flags = [] } = result.withoutVerdict[0]!;
  const again = JSON.parse((await splitbrain(["run", scenario, ...flags, "--json"], { cwd })).stdout);
  expect([again.faults, again.givenUp]).toEqual([[], expect.stringContaining("n1's timer tick")]);
  expect(formatJunit(result)).toMatch(/errors="0" skipped="1"[^]*splitbrain run \S+as-written/);
});
