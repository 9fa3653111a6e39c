// @module-tag real-time
/** `run --host real`. The machine may be busy, so these tests check safety and never a latency. */
import { spawn } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { readTraceFile } from "../../sim/trace/file.node.ts";
import { outcomeOf, plainEnvironment, program, splitbrain, start } from "../cli/cli.ts";
import { isRunning } from "./processes.ts";
import { slow } from "../cases.ts";

const REAL = ["run", "s.yaml", "--host", "real"];

// The runs mostly wait for the clock, so they overlap. The usual helpers clean up after "the current test", and
// concurrent tests have none.
const parent = mkdtempSync(join(tmpdir(), "splitbrain-test-"));
afterAll(() => rmSync(parent, { recursive: true, force: true }));
const emptyFolder = (): string => mkdtempSync(join(parent, "run-"));
const runApart = (args: readonly string[], cwd: string) =>
  outcomeOf(spawn(process.execPath, [program, ...args], { cwd, env: plainEnvironment(), timeout: 110_000 }));

function folderWith(scenario: string): string {
  const cwd = emptyFolder();
  writeFileSync(join(cwd, "s.yaml"), `version: 1\n${scenario}`);
  return cwd;
}

async function runReal(scenario: string, cwd = folderWith(scenario), args = REAL) {
  const { stdout, stderr } = await runApart([...args, "--json"], cwd);
  expect(stderr).toBe("");
  expect(stdout).toContain(`"files"`);
  const result = JSON.parse(stdout);
  const lines = readFileSync(join(cwd, result.files.history), "utf8").trim().split("\n");
  const verdicts = Object.fromEntries(result.expectations.map((one: any) => [one.name, one.verdict]));
  return { cwd, result, verdicts, ok: lines.map((line) => JSON.parse(line)).filter(({ type }) => type === "ok") };
}

/** Stretches the times and lowers the rates. A timeout that matters must be in the text, even if it is the default. */
const slower = (scenario: string, scale: number): string =>
  scenario
    .replace(/\d+(?=m?s\b)/g, (time) => String(scale * Number(time)))
    .replace(/\d+(?=\/s\b)/g, (rate) => String(Number(rate) / scale));

type RealRun = Awaited<ReturnType<typeof runReal>>;
const hasFailed = ({ result }: RealRun): boolean => result.verdict === "fail";
const completed = (f: string) => (run: RealRun) => run.ok.some((one) => one.f === f);

const wroteBothKeys = ({ ok }: RealRun): boolean =>
  new Set(ok.filter(({ f }) => f === "write").map(({ key }) => key)).size === 2;

/** If the machine was too busy for a run to show anything, repeats it at a lower speed. */
async function repeatUntil(isFinal: (run: RealRun) => boolean, attempt: (scale: number) => Promise<RealRun>) {
  for (const scale of [1, 4]) {
    const run = await attempt(scale);
    if (isFinal(run)) return run;
  }
  return attempt(8);
}

/** A failure is final, so that no repetition hides a violation. For the same reason, these tests have no `retry`. */
const runUntil = (isConclusive: (run: RealRun) => boolean, scenario: string): Promise<RealRun> =>
  repeatUntil(
    (run) => hasFailed(run) || isConclusive(run),
    (scale) => runReal(slower(scenario, scale)),
  );

/** Writes, a power cut for the whole cluster, and reads. */
const powerCut = (lose: string): string => `
protocol: raft
options: { electionTimeout: 150ms..300ms }
nodes: 3
duration: 9s
workload: { clients: 2, think: 100ms, keys: { count: 2 }, operations: { write: 1 }, until: 2s, timeout: 5s, final: { after: 4s } }
faults: [{ at: 2500ms, for: 100ms, crash: all, lose: ${lose} }]
expect: { linearizable: true, invariants: true, progress: off, converged: off }`;

const chain = `chain
roles: { controller: 3, server: 2 }
options: { heartbeat: 50ms, deadAfter: 500ms, patience: 300ms, config: { heartbeat: 50ms, electionTimeout: 150ms..300ms } }`;

describe.concurrent("protocols", () => {
  test("Raft stays linearizable through kills, a pause and a partition, and its trace opens", async () => {
    const { cwd, result, verdicts, ok } = await runUntil(
      (run) => run.ok.length > 20,
      `
protocol: raft
options: { electionTimeout: 150ms..300ms }
nodes: 3
duration: 7s
workload: { clients: 3, think: 80ms, keys: { count: 2 }, target: any }
faults:
  - { when: election.won, after: 500ms, for: 200ms, crash: leader }
  - { at: 3s, for: 700ms, isolate: n1 }
  - { at: 4s, for: 600ms, pause: n2 }
  - { at: 5s, for: 500ms, flaky: { link: [n1, n3], loss: 30% } }
expect: { linearizable: true, invariants: true, progress: off, converged: off }`,
    );
    expect(verdicts).toEqual({ linearizable: "pass", invariants: "pass" });
    expect(result.host).toBe("real");
    expect(ok.length).toBeGreaterThan(20);
    const trace = readTraceFile(join(cwd, result.files.trace));
    expect([trace.header.host, trace.footer.complete]).toEqual(["real", true]);
    const explained = await runApart(["explain", result.files.trace], cwd);
    expect([explained.code, explained.stderr]).toEqual([2, expect.stringContaining("recorded on real processes")]);
    expect(readdirSync(join(cwd, ".splitbrain")).filter((name) => name.startsWith("nodes-"))).toEqual([]);
  });

  test("Raft recovers from its files after every node is killed", async () => {
    const { verdicts, ok } = await runUntil(
      (run) => completed("read")(run) && wroteBothKeys(run),
      powerCut("unsynced"),
    );
    expect(verdicts).toEqual({ linearizable: "pass", invariants: "pass" });
    const finalReads = ok.filter(({ f }) => f === "read");
    expect(finalReads.length).toBeGreaterThan(0);
    expect(finalReads.map(({ value }) => value)).not.toContain(null);
  });

  test("a deadline after a crash counts from the start of the new processes", slow, async () => {
    // Raft cannot agree within 1 ms, so the check always has to extend its limit.
    const scenario = powerCut("unsynced").replace("converged: off", "converged: 1ms");
    const { result } = await repeatUntil(completed("read"), (scale) => runReal(slower(scenario, scale)));
    const { detail } = result.expectations.find(({ name }: any) => name === "converged");
    expect(detail).toMatch(/a process was starting for .+ after the last fault, which extends the limit/);
  });

  test("without its files it loses the writes, and the invariants notice", slow, async () => {
    // The invariants fail first, so a slow run can fail without having reached its final reads.
    const { verdicts } = await repeatUntil(
      (run) => run.verdicts["linearizable"] === "fail",
      (scale) => runReal(slower(powerCut("disk"), scale)),
    );
    expect(verdicts).toEqual({ linearizable: "fail", invariants: "fail" });
  });

  test("the mutant local-reads is caught", slow, async () => {
    const { verdicts } = await runUntil(
      hasFailed,
      `
protocol: raft
options: { mutant: local-reads, electionTimeout: 150ms..300ms, heartbeat: 50ms }
nodes: 3
duration: 6s
workload: { clients: 5, rate: 40/s, keys: { count: 1 }, operations: { read: 70, write: 30 }, target: any, timeout: 1s }
faults: [{ when: election.won, after: 700ms, isolate: leader }]
expect: { linearizable: true, invariants: true, progress: off, converged: off }`,
    );
    expect(verdicts).toEqual({ linearizable: "fail", invariants: "pass" });
  });

  test.each([
    ["the quorum store", "quorum-store\nnodes: 3\noptions: { patience: 2s }", "read", "n1"],
    ["the work queue, whose clients are programs", "work-queue\nnodes: 2", "dequeue", "n1"],
    ["the chain, which queries a Raft part", chain, "write", "server-1"],
  ])("%s runs through a restart", slow, async (_, protocol, operation, node) => {
    const { verdicts, ok } = await runUntil(
      completed(operation),
      `
protocol: ${protocol}
duration: 4s
workload: { clients: 3, rate: 10/s, keys: { count: 2 }, timeout: 4s }
faults: [{ at: 2s, restart: ${node} }]
expect: { invariants: true }`,
    );
    expect(verdicts["invariants"]).toBe("pass");
    expect(ok.map(({ f }) => f)).toContain(operation);
  });

  test("the final reads that `delivered` needs are added inside the run", slow, async () => {
    const hasFinalRead = ({ ok }: RealRun): boolean => ok.some(({ client }) => client.startsWith("final-"));
    const run = await runUntil(
      hasFinalRead,
      `
protocol: kafka
duration: 8s
workload: { clients: 2, rate: 8/s, until: 3s }`,
    );
    expect([hasFinalRead(run), hasFailed(run)]).toEqual([true, false]);
  });

  test("a module from `new protocol` runs on both hosts", async () => {
    const cwd = emptyFolder();
    await runApart(["new", "protocol", "mine"], cwd);
    const file = readdirSync(cwd, { recursive: true, encoding: "utf8" }).find((name) => name.endsWith(".yaml"))!;
    const short = "--set duration=3s --set workload.until=2s --set faults=[] --set workload.rate=20/s";
    for (const host of ["simulated", "real"]) {
      const { result, ok } = await repeatUntil(
        (run) => run.result.violations.length > 0 || run.ok.length > 0,
        (scale) => runReal("", cwd, ["run", file, "--host", host, ...slower(short, scale).split(" ")]),
      );
      expect([result.violations, ok.length > 0]).toEqual([[], true]);
    }
  });

  test("a handler that throws is a violation with its file and line", async () => {
    const scenario = "protocol: ./p.js\nnodes: 1\nduration: 1s\nworkload: { clients: 1, rate: 20/s }";
    const module = `export default { name: "p", boot: () => ({}), onMessage: {}, onRequest: {\nread() { throw new Error("no"); } } };`;
    const { result } = await repeatUntil(hasFailed, (scale) => {
      const cwd = folderWith(scenario);
      writeFileSync(join(cwd, "p.js"), module);
      return runReal("", cwd, [...REAL, "--set", `duration=${scale}s`]);
    });
    expect(result.violations.map(({ message }: any) => message)).toEqual([
      "n1's onRequest.read threw Error: no (p.js:2)",
    ]);
  });
});

describe("refusals", () => {
  test.each([
    ["nodes: 3\nduration: 2s\nfaults: [{ at: 1s, diskStall: n1 }, { at: 1s, bitrot: n2 }]", "`diskStall` and `bitrot`"],
    ["nodes: 3\nduration: 2s\nfaults: [{ at: 1s, crash: n1, lose: torn }]", "`crash with lose: torn`"],
    ["nodes: 33\nduration: 2s", "at most 32 nodes"],
    ["nodes: 3\nduration: 61m", "at most 1h"],
  ])("%j", async (rest, message) => {
    const cwd = folderWith(`protocol: raft\n${rest}`);
    const { code, stderr } = await splitbrain(REAL, { cwd });
    expect([code, stderr.replace(/\s+/g, " ")]).toEqual([2, expect.stringContaining(message)]);
    expect(existsSync(join(cwd, ".splitbrain"))).toBe(false);
  });
});

test.each([
  ["SIGINT", 130],
  ["SIGKILL", null],
] as const)("%s leaves no process or node file behind, even of a paused node", async (signal, exitCode) => {
  const cwd = folderWith("protocol: raft\nnodes: 2\nduration: 10m\nfaults: [{ at: 0s, pause: n1 }]");
  const driver = start([...REAL, "--log-level", "debug"], { cwd });
  const outcome = outcomeOf(driver);
  let log = "";
  driver.stderr!.on("data", (text: string) => (log += text));
  const pids = (): number[] => [...log.matchAll(/process (\d+) is listening/g)].map((match) => Number(match[1]));
  await expect.poll(() => pids().length).toBe(2);
  if (existsSync("/proc")) await expect.poll(() => readFileSync(`/proc/${pids()[0]}/stat`, "utf8")).toMatch(/\) T /);
  driver.kill(signal);
  expect((await outcome).code).toBe(exitCode);
  await expect.poll(() => pids().filter(isRunning)).toEqual([]);
  await expect
    .poll(() => readdirSync(join(cwd, ".splitbrain")).filter((name) => name.startsWith("nodes-")))
    .toEqual([]);
});
