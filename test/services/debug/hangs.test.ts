// @module-tag programs
/** What reports offer for a run that hangs, and where `debug` stops by default. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ms, seconds } from "../../../sim/protocol.ts";
import { hangOf, type HangFacts } from "../../../sim/services/verdict/hang.ts";
import { Waits } from "../../../sim/services/verdict/waits.ts";
import { TestCalls, type Call } from "../../../sim/services/verdict/test-calls.ts";
import type { FaultResult } from "../../../sim/result/result.ts";
import type { TraceEvent } from "../../../sim/trace/event.ts";
import { PYTHON, programTest } from "../../guests/programs/support.ts";
import { emptyFolder, splitbrain } from "../../cli/cli.ts";

/** Line 6 waits for as many seconds as the path says. After a restart it waits for ever. */
const API = `import os, socket, time
restarted = os.path.exists("/data/started"); os.mkdir("/data/started") if not restarted else 0
listener = socket.create_server(("", 80))
while True:
    peer = listener.accept()[0]
    time.sleep(float(peer.recv(999).split()[1][1:]) + 999 * restarted)
    peer.sendall(b"HTTP/1.1 200 OK\\r\\nConnection: close\\r\\nContent-Length: 0\\r\\n\\r\\n"); peer.close()`;

const GET = `import assert from "node:assert";
  const get = (path) => fetch("http://api/" + path, { signal: AbortSignal.timeout(500) }).catch(() => undefined);`;

function project(source: string, scenario: object = {}) {
  const cwd = emptyFolder();
  const services = { api: { command: `${PYTHON} -S api.py` } };
  const workload = { script: [{ at: "1s", client: "c1" }], until: "2s" };
  const all = { version: 1, services, test: "./test.mjs", duration: "5s", workload, ...scenario };
  writeFileSync(join(cwd, "s.yaml"), JSON.stringify(all));
  writeFileSync(join(cwd, "api.py"), API);
  writeFileSync(join(cwd, "test.mjs"), `${GET}\n${source}`);
  return (line: string) => splitbrain(line.split(" "), { cwd });
}

const stacksLine = (report: string): string => /splitbrain (debug .*--stacks.*)/.exec(report)?.[1] ?? "missing";
const STUCK =
  /^api, process 8: .*api\.py \(1 stack\)\n  thread 8\n  > api\.py:6 [^]*\napi, process 7: sh -c .* \(a shell\)\n$/;

programTest(
  "a call that never returns gets a --stacks command, which shows the program before its shell",
  async () => {
    const cli = project(`export const client = () => fetch("http://api/99");`);
    const report = await cli("run s.yaml --set duration=4s");
    expect([report.code, stacksLine(report.stdout)]).toEqual([3, "debug s.yaml --stacks --set duration=4s"]);
    const { stdout, stderr } = await cli(stacksLine(report.stdout));
    expect(stdout).toMatch(STUCK);
    expect(stderr).toMatch(/^note: client is undecided: .*never returned\.\nStopped during the hang, at 4s,/);
  },
  ["python3"],
);

programTest(
  "a timeout is shown while it lasts, also from a trace, which `explain` refuses to rerun only once",
  async () => {
    const cli = project(`export const client = async () => assert.ok(await get(1));`);
    const trace = /splitbrain view (\S+)/.exec((await cli("run s.yaml")).stdout)?.[1];
    const { stdout } = await cli(`explain ${trace}`);
    expect(stdout.match(/needs\s+--allow-commands/g)).toHaveLength(1);
    expect(stdout).toContain(`Debug\n  splitbrain debug ${trace} --on api --allow-commands\n`);
    const stacks = await cli(stacksLine(stdout));
    expect(stacks).toMatchObject({ stdout: expect.stringMatching(STUCK), stderr: expect.stringContaining("at 1.50") });
  },
  ["python3"],
);

programTest("a program that is stuck before it listens gets a --stacks command", async () => {
  const cli = project("export const check = async () => assert.ok(await get(0));", {
    services: { api: { command: ["sleep", "99"] } },
  });
  expect(stacksLine((await cli("run s.yaml")).stdout)).toBe("debug s.yaml --stacks");
});

programTest(
  "a hunt offers --stacks for a service that never recovers",
  async () => {
    const source = `export const client = async () => { if (!(await get(0))) throw new Error("no reply"); };
      export const check = () => true;`;
    const faults = [{ at: "1s", for: "100ms", kill: "api" }];
    const scenario = { faults, workload: { clients: 1, rate: "2/s", until: "3s" }, expect: { recovers: true } };
    const cli = project(source, scenario);
    const report = await cli("hunt s.yaml --runs 1 --workers 1");
    expect(report.stdout).toContain("api never recovered");
    expect((await cli(stacksLine(report.stdout))).stdout).toMatch(STUCK);
  },
  ["python3"],
  ["slow"],
);

programTest(
  "a failure without a wait gets no --stacks command, and gdb starts before it, and warns of a restart",
  async () => {
    const source = `export const client = () => get(0); export const check = () => assert.fail("wrong");`;
    const cli = project(source, { faults: [{ at: "1.5s", for: "100ms", kill: "api" }] });
    expect((await cli("run s.yaml")).stdout).toMatch(/debug +splitbrain debug s\.yaml --on api\n$/);
    const { stderr } = await cli("debug s.yaml --gdb --process 99");
    expect(stderr).toMatch(/^Stopped at the start of the workload, at [\d.]+ms.*\nThe failure is at .* --at \d+\.\n/);
    expect(stderr).toContain("the one that starts at 1.6");
  },
  ["python3", "gdb"],
);

programTest("a program that is missing or crashes at once is an error, with its reason", async () => {
  const source = "export const check = () => true;";
  const services = { api: { command: "./missing" } };
  const cli = project(source, { services, duration: "3s" });
  const reason = "exited with code 127: sh: 1: ./missing: not found";
  expect(await cli("debug s.yaml -- true")).toMatchObject({ code: 2, stderr: expect.stringContaining(reason) });
  expect(await cli("debug s.yaml --at 1s --stacks")).toMatchObject({
    code: 2,
    stderr: expect.stringContaining(reason),
  });
  expect(await cli("debug s.yaml --at 3s -- true")).toMatchObject({ code: 0, stderr: expect.stringContaining(reason) });
  const crashing = await cli("debug s.yaml --stacks --set services.api.command=/bin/false");
  expect(crashing).toMatchObject({ code: 2, stderr: expect.stringContaining("api never stayed up") });
});

const END_NS = seconds(20);
const call = (outcome: Call["outcome"], from: number, until: number): Call => ({
  outcome,
  fromNs: seconds(from),
  untilNs: seconds(until),
});
const PARTITION = { fault: "partition", did: true, fromNs: seconds(1), untilNs: seconds(2) } as FaultResult;

function hang(verdict: string, calls: Call[], notes: object[] = [], more: Partial<HangFacts> = {}) {
  const facts = {
    expectations: [{ name: "check", verdict, detail: "" }] as HangFacts["expectations"],
    endNs: END_NS,
    notes: notes as HangFacts["notes"],
    calls: new TestCalls(calls, [PARTITION], []),
    traffic: { links: [], listeners: new Set<string>(), waits: new Waits([], 0) },
    failures: [],
    failedRestarts: [],
    ...more,
  };
  return hangOf(facts);
}

test.each([
  ["a call that a fault left waiting, in a run that passes", hang("pass", [call("pending", 1.5, 20)]), undefined],
  ["the same in a run that fails for another reason", hang("fail", [call("pending", 1.5, 20)]), undefined],
  ["the same in an undecided run", hang("unknown", [call("pending", 1.5, 20)]), END_NS],
  ["a call that hangs without a fault", hang("pass", [call("pending", 9, 20)]), END_NS],
  ["a call that has only just started", hang("fail", [call("pending", 19.9, 20)]), undefined],
  ["timeouts without a fault", hang("fail", [call("error", 7, 8), call("error", 5, 6)]), seconds(8)],
  ["quick errors", hang("fail", [call("error", 7, 7.01)]), undefined],
  ["a service that never listens", hang("unknown", [], [{ type: "unready" }]), END_NS],
  ["one that waits for a failed job", hang("unknown", [], [{ type: "unready" }, { type: "failedJob" }]), undefined],
  ["a setup that never returns", hang("unknown", [], [{ type: "unfinished", stage: "setup", count: 1 }]), END_NS],
  ["a crash in every boot", hang("unknown", [call("pending", 9, 20)], [], { failedRestarts: [{}] }), undefined],
])("the moment of a hang: %s", (_, actual, expected) => expect(actual).toBe(expected));

test("the test waits from its first unanswered data until the instance sends data or closes", () => {
  const waits = new Waits(["api", "db", "test"], 2);
  const segments = [
    [0, 2, 1, "TCP"],
    [1, 1, 2, "FIN"],
    [1000, 2, 0, "HTTP request"],
    [1001, 0, 2, "ACK"],
    [1100, 2, 0, "HTTP request"],
    [2000, 0, 2, "HTTP response"],
  ] as const;
  for (const [at, node, peer, name] of segments)
    waits.onSend({ kind: "send", time: ms(at), node, peer, name } as TraceEvent);
  expect([900, 1200, 1450, 2100].map((at) => waits.isWaiting("test", ms(at)))).toEqual([false, false, true, false]);
});
