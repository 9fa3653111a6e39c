// @module-tag programs
// @module-tag extended
/** Each program in `stacks/` ends a line with `write`, `sync`, `rename`, `send` or `wait` where it does that. */
import { execSync } from "node:child_process";
import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, vi } from "vitest";
import { ProgramProcess } from "../../../sim/guests/programs/process.ts";
import type { SnapshotUse } from "../../../sim/runtime/program-settings.ts";
import { Loader } from "../../../sim/services/host/loader.ts";
import { servicesProtocol } from "../../../sim/services/host/protocol.ts";
import { EXPLAINING } from "../../../sim/run/snapshots.ts";
import type { Mark, MarkTracer, Stack } from "../../../sim/runtime/marks.ts";
import { parseScenario } from "../../../sim/scenario/parse.ts";
import { isNightly } from "../../cases.ts";
import { ROOT } from "../../house/source.ts";
import { projects } from "../../services/servers/support.ts";
import { programTest, PYTHON } from "./support.ts";
import { startRun } from "../../runs.ts";

const project = projects();
const PEER = `require("node:http").createServer((_, response) => response.end("ok")).listen(80);`;
const KINDS = ["write", "sync", "rename", "send"];
/** A copy at another path, as in a container that builds it. */
const elsewhere = (file: string, build: string): string =>
  `here=$PWD && cd $(mktemp -d) && cp $here/src/${file} . && ${build} && cp client $here && rm -r $PWD`;

const innermost = ({ frames }: Stack): string | undefined =>
  frames.flatMap(({ file, line, isOwn }) => (isOwn ? `${file}:${line}` : []))[0];

function prepared(build: string | undefined): string {
  const folder = project({ "peer.js": PEER });
  cpSync(join(ROOT, "test/guests/programs/stacks"), join(folder, "src"), { recursive: true });
  if (build !== undefined) execSync(build, { cwd: folder });
  return folder;
}

/** Runs of one protocol can share snapshots. */
const protocols = new Map<string, ReturnType<typeof servicesProtocol>>();

/** With a tracer, it also takes every thread's stack shortly before the end. */
function simulate(folder: string, command: string, tracer?: MarkTracer, snapshots?: SnapshotUse) {
  const services = { one: { command }, peer: { run: "./peer.js" } };
  const text = JSON.stringify({ version: 1, name: "test", duration: "3s", services });
  const protocol = protocols.get(folder) ?? servicesProtocol(new Loader(folder));
  protocols.set(folder, protocol);
  const scenario = parseScenario(text, { file: "test", protocols: () => protocol, protocolNames: [] });
  const boot = vi.spyOn(ProgramProcess.prototype, "boot");
  onTestFinished(() => boot.mockRestore());
  const run = startRun(scenario, { programs: { snapshots }, tracer: tracer && { onOutput() {}, ...tracer } });
  run.advance(Infinity, 2.5e9);
  const threads = tracer === undefined ? [] : (boot.mock.contexts.at(-1) as ProgramProcess).stacks();
  run.advance(Infinity);
  const { digest, outputDigest } = run.finish().result;
  return { digests: [digest, outputDigest], threads };
}

function traced(folder: string, command: string, isHooked = false) {
  const [marks, stacks, carried] = [[] as Mark[], new Map<string, Stack>(), [] as Mark[]];
  const isOfInterest = ({ kind, path, peer }: Mark) => KINDS.includes(kind) && (path?.startsWith("/data/") ?? peer);
  const plain = simulate(folder, command, { onMark: (mark) => void marks.push(mark) });
  const wanted = marks.filter(isOfInterest);
  const tracer: MarkTracer = {
    onMark() {},
    onSegment: (_, sends) => void carried.push(...sends),
    stacksWanted: () => (isHooked ? [] : wanted),
    hooksNode: () => isHooked,
    onStack: (mark, stack) => void (isOfInterest(mark) && stacks.set(mark.kind, stack)),
  };
  const rerun = (one: MarkTracer) => simulate(folder, command, one, { ...EXPLAINING.snapshots, minCalls: 1 });
  // It leaves a snapshot just before the first stack, so the stacks are those of resumed processes.
  if (isNightly && !isHooked) rerun({ onMark() {}, stacksWanted: () => wanted });
  const outcome = rerun(tracer);
  return { ...outcome, plain, wanted, stacks, carried };
}

const runtimes = [
  { name: "C", file: "client.c", needs: "addr2line", build: elsewhere("client.c", "cc -O2 -g client.c -o client") },
  { name: "Python", file: "client.py", needs: "python3", command: `${PYTHON} src/client.py` },
  { name: "Node.js", file: "client.mjs", needs: "node", command: `${process.execPath} src/client.mjs` },
  { name: "Ruby", file: "client.rb", needs: "ruby", command: "cd /app && ruby src/client.rb", isSlow: true },
  {
    name: "Java",
    file: "Client.java",
    needs: "javac",
    build: "javac -d . src/Client.java",
    command: "java Client",
    isSlow: true,
  },
  {
    name: "Rust",
    file: "client.rs",
    needs: "rustc",
    build: elsewhere("client.rs", "rustc -O -g client.rs"),
    isSlow: true,
  },
  {
    name: "stripped Go",
    file: "client.go",
    needs: "go",
    build: elsewhere("client.go", "CGO_ENABLED=0 go build -ldflags='-s -w' client.go"),
    isSlow: true,
  },
];

for (const { name, file, needs, build, command = "./client", isSlow } of runtimes) {
  const body = (): void => {
    const folder = prepared(build);
    const source = readFileSync(join(folder, "src", file), "utf8").split("\n");
    const lineOf = (word: string): string => `src/${file}:${1 + source.findIndex((line) => line.endsWith(` ${word}`))}`;
    const isHooked = name === "Node.js";
    const { digests, plain, threads, wanted, stacks, carried } = traced(folder, command, isHooked);
    expect(wanted).toMatchObject([
      { kind: "write", path: "/data/a.tmp", text: "one", bytes: 3 },
      { kind: "sync", path: "/data/a.tmp" },
      { kind: "rename", path: "/data/a.tmp", to: "/data/a" },
      { kind: "send", peer: "peer", peerPort: 80, text: expect.stringMatching(/^GET \/ HTTP/) },
    ]);
    expect(carried.map(({ text }) => text)).toEqual([wanted[3]?.text]);
    expect([...stacks.values()].map(innermost)).toEqual(KINDS.map(lineOf));
    expect(threads.map(innermost)).toContain(lineOf("wait"));
    expect(simulate(folder, command).digests).toEqual(isHooked ? plain.digests : digests);
  };
  programTest(
    `a stack in ${name} has the user's line, and leaves the run as it was`,
    body,
    [needs],
    isSlow ? ["slow"] : [],
  );
}

programTest("a stack of a program without line information says so", () => {
  const { stacks } = traced(prepared("cc src/client.c -o client"), "./client");
  expect(stacks.get("sync")?.noLine).toBe("noDebugInfo");
  expect(stacks.get("sync")?.frames.map(({ name }) => name)).toEqual(expect.arrayContaining(["save", "main"]));
});
