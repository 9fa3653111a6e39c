// @module-tag programs
/** `explain` and `debug` must show the same with snapshots as from nothing. */
import { once } from "node:events";
import fs, { writeFileSync } from "node:fs";
import { createServer, type AddressInfo } from "node:net";
import { join } from "node:path";
import { expect, onTestFinished, vi } from "vitest";
import { encodeRequest } from "../../../sim/guests/programs/messages.ts";
import { cpuLimitMs, START } from "../../../sim/guests/programs/supervisor.ts";
import { run } from "../../runs.ts";
import { rerunWithServers } from "../../../sim/services/cause/reruns/servers.ts";
import { snapshotCounts } from "../../../sim/run/snapshots.ts";
import { splitbrain } from "../../cli/cli.ts";
import { AdapterClient, InspectorClient } from "../../services/debug/clients.ts";
import { projects } from "../../services/servers/support.ts";
import { project as parser } from "../../services/host/support.ts";
import { programTest, PYTHON } from "./support.ts";

const project = projects();

/** Line 8 overwrites what a concurrent request has added. */
const API = `import _thread, socket, time
open("/data/items", "w").write("first")
def serve(peer):
    method, path = peer.recv(999).decode().split()[:2]
    text = open("/data/items").read()
    if method == "POST":
        time.sleep(0.2)
        with open("/data/items", "w") as file: file.write(text + path)
    peer.sendall(f"HTTP/1.1 200 OK\\r\\nConnection: close\\r\\nContent-Length: {len(text)}\\r\\n\\r\\n{text}".encode())
    peer.close()
listener = socket.create_server(("", 80))
while True: _thread.start_new_thread(serve, (listener.accept()[0],))`;

/** debugpy follows only the threads of `threading`. */
const THREAD = "threading.Thread(target=serve, args=(listener.accept()[0],)).start()";

const TEST = `import assert from "node:assert";
  let count = 0;
  export const client = async () => (await fetch("http://api/item-" + count++, { method: "POST" })).text();
  export const check = async () =>
    assert.ok((await (await fetch("http://api/")).text()).includes("item-0"), "item-0 is lost");`;

const scenario = {
  services: { api: { command: [PYTHON, "api.py"] } },
  test: "./test.mjs",
  duration: "1s",
  workload: { script: ["100ms", "200ms"].map((at) => ({ at, client: "c1" })), until: "600ms" },
};

function prepared(): string {
  // An earlier test may have run a program that is not deterministic.
  snapshotCounts.hasDiverged = false;
  const folder = project({ "api.py": API, "test.mjs": TEST });
  writeFileSync(join(folder, "s.yaml"), JSON.stringify({ version: 1, ...scenario }));
  return folder;
}

/** The command line has its own modules, so this watches what it writes to supervisors. */
function countResumes(): () => number {
  const { buffer, length } = encodeRequest([{ kind: "resume" }], START, cpuLimitMs());
  // The snapshot's number follows the operation's kind.
  const start = Buffer.from(buffer.subarray(0, length / 2 + 4));
  const write = fs.writeSync;
  let count = 0;
  const spy = vi.spyOn(fs, "writeSync").mockImplementation((...given) => {
    if (Buffer.isBuffer(given[1]) && start.equals(given[1].subarray(0, start.length))) count += 1;
    return write(...given);
  });
  onTestFinished(() => spy.mockRestore());
  return () => count;
}

/** The command's outcome, which must be the same without snapshots. */
async function resumed(words: string[]) {
  const [cwd, resumes] = [prepared(), countResumes()];
  const outcome = await splitbrain(words, { cwd, env: { SPLITBRAIN_SNAPSHOTS: "" } });
  const count = resumes();
  expect(count).toBeGreaterThan(0);
  expect(await splitbrain(words, { cwd, env: { SPLITBRAIN_SNAPSHOTS: "0" } })).toEqual(outcome);
  expect(resumes()).toBe(count);
  return outcome;
}

programTest(
  "the reruns behind a cause resume, and the repeat that confirms the failure does not",
  () => {
    const [parsed, before] = [parser(prepared()).parse(scenario), snapshotCounts.resumes];
    const { result } = run(parsed, { explains: true });
    expect(result.services?.failures[0]?.story?.steps.flatMap(({ frames }) => frames)).toContain("api.py:8");
    const { resumes, recalled } = snapshotCounts;
    expect(resumes).toBeGreaterThan(before);
    expect(rerunWithServers(parsed, result)).toEqual({ versions: [], mismatch: undefined });
    expect(snapshotCounts).toMatchObject({ resumes, recalled });
  },
  ["python3"],
);

programTest(
  "`debug` resumes, and shows the files of the failure",
  async () => {
    expect((await resumed(["debug", "s.yaml", "--", "cat", "/data/items"])).stdout).toBe("first/item-1");
  },
  ["python3"],
  ["slow"],
);

programTest(
  "`explain` resumes, and names the same cause and line",
  async () => {
    expect((await resumed(["explain", "s.yaml"])).stdout).toMatch(/rerun\s+passes[^]*api\.py:8/);
  },
  ["python3"],
  ["slow"],
);

programTest(
  "`debug --stacks` shows the line of a resumed thread",
  async () => {
    expect((await resumed(["debug", "s.yaml", "--stacks"])).stdout).toContain("api.py:12");
  },
  ["python3"],
  ["slow"],
);

programTest(
  "gdb unwinds a resumed process",
  async () => {
    const words = ["debug", "s.yaml", "--gdb", "--", "-nx", "-batch", "-ex", "bt"];
    const { stdout } = await splitbrain(words, { cwd: prepared(), isApart: true });
    expect(stdout).toMatch(/<signal handler called>[^]*accept[^]*Py_BytesMain/);
  },
  ["python3", "gdb"],
  ["slow"],
);

/** Starts a debugger's session in this process, and waits until an instance has resumed. */
async function resumedSession(cwd: string, option: string) {
  const probe = createServer().listen(0, "127.0.0.1");
  await once(probe, "listening");
  const { port } = probe.address() as AddressInfo;
  await once(probe.close(), "close");
  const resumes = countResumes();
  const words = ["debug", "s.yaml", option, "--port", String(port)];
  const outcome = splitbrain(words, { cwd, env: { SPLITBRAIN_SNAPSHOTS: "" } });
  await vi.waitUntil(() => resumes() > 0, { timeout: 60_000 });
  return { port, outcome };
}

programTest(
  "debugpy loads into a resumed process, and stops at the first request",
  async () => {
    const cwd = prepared();
    writeFileSync(join(cwd, "api.py"), API.replace("_thread,", "threading,").replace(/_thread\.start.*/, THREAD));
    const { port, outcome } = await resumedSession(cwd, "--debugpy");
    const client = new AdapterClient(port);
    await client.ask("initialize", { adapterID: "debugpy", pathFormat: "path", linesStartAt1: true });
    void client.ask("attach", { justMyCode: false });
    await client.event("initialized");
    const source = { path: "/app/api.py" };
    await client.ask("setBreakpoints", { source, breakpoints: [{ line: 5 }] });
    await client.ask("configurationDone");
    const { threadId } = await client.event("stopped");
    const [{ id: frameId }] = (await client.ask("stackTrace", { threadId })).stackFrames;
    expect((await client.ask("evaluate", { frameId, expression: "path" })).result).toBe("'/item-0'");
    await client.ask("setBreakpoints", { source, breakpoints: [] });
    await client.ask("continue", { threadId });
    expect((await outcome).stderr).toContain("The run has ended at 1s");
  },
  ["python3"],
  ["slow"],
);

programTest(
  "the inspector starts in a resumed process, and stops at the first request",
  async () => {
    const cwd = prepared();
    const services = { api: { command: "node api.js" } };
    writeFileSync(join(cwd, "s.yaml"), JSON.stringify({ version: 1, ...scenario, services }));
    writeFileSync(join(cwd, "api.js"), "require('http').createServer((request, reply) =>\nreply.end()).listen(80);");
    const { port, outcome } = await resumedSession(cwd, "--inspect");
    const client = await InspectorClient.open(port);
    await client.ask("Debugger.enable");
    await client.ask("Debugger.setBreakpointByUrl", { url: "file:///app/api.js", lineNumber: 1 });
    const { callFrameId } = (await client.next(({ method }) => method === "Debugger.paused")).params.callFrames[0];
    const { result } = await client.ask("Debugger.evaluateOnCallFrame", { callFrameId, expression: "request.url" });
    expect(result.value).toBe("/item-0");
    await client.ask("Debugger.disable");
    expect((await outcome).stderr).toContain("The run has ended at 1s: fail");
  },
  [],
  ["slow"],
);
