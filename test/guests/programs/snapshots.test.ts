/** A run that branches from a snapshot must equal the same run from nothing, whatever earlier branches have done. */
import { execSync } from "node:child_process";
import { cpSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { ROOT } from "../../house/source.ts";
import { projects } from "../servers/support.ts";
import { expectEqualBranches, type Branch } from "./snapshots/branches.ts";
import { compileC, programTest, PYTHON } from "./support.ts";

const project = projects();

const TEST = `
  import assert from "node:assert";
  const call = async () => {
    const letter = "abcdefghij"[Math.floor(Math.random() * 10)];
    const body = await (await fetch("http://api/" + letter)).text();
    console.log("reply", body);
    assert.notEqual(body, "");
  };
  export const setup = call;
  export const client = call;`;

function folderWith(fixtures: string, test = TEST): string {
  const folder = project({ "test.js": test });
  cpSync(join(ROOT, "test/guests/programs", fixtures), folder, { recursive: true });
  return folder;
}

const serving = (command: unknown) => ({ services: { api: { command } }, duration: "3s", workload: { rate: "5/s" } });
const crash = (node: string, at = "1s") => [{ at, for: "100ms", crash: node }];
const afterBoot = (node = "api"): Branch[] => [{ seed: 1, faults: crash(node) }, { seed: 2 }, { seed: 3, faults: crash(node) }];
const replies = ({ lines }: { lines: string[] }): string[] => lines.filter((line) => line.startsWith("reply"));

programTest("a C program keeps its files, mappings, locks, pipes, sockets, threads and child in every branch", () => {
  const folder = folderWith("snapshots");
  compileC("state.c", folder, "state", "-Wno-unused-result");
  const { fresh, resumes, declined } = expectEqualBranches(folder, serving("exec ./state"), afterBoot());
  expect([resumes, declined]).toEqual([2, {}]);
  // Process 7 is the first of an instance. It holds both locks, and is the peer of both connections.
  expect(replies(fresh[0]!).at(-1)).toMatch(/ 7 7 \/tmp\/socket .* locks -1 7 10; /);

  const midway = ["400ms", "900ms", "1500ms"].flatMap((from) =>
    [1, 2].map((seed) => ({ seed: 4, luck: { from, seed }, faults: crash("api", "1100ms") })),
  );
  expect(expectEqualBranches(folder, serving("exec ./state"), midway).resumes).toBe(midway.length - 1);
});

programTest("Python keeps an open SQLite database in every branch", () => {
  const { fresh, resumes } = expectEqualBranches(folderWith("snapshots"), serving([PYTHON, "ledger.py"]), afterBoot());
  expect(resumes).toBe(2);
  expect(replies(fresh[0]!).at(-1)?.match(/\//g)).toHaveLength(replies(fresh[0]!).length);
}, ["python3"]);

const runtimes = [
  { name: "Node.js", needs: "node", command: [process.execPath, "server.mjs"] },
  { name: "Ruby", needs: "ruby", command: "ruby server.rb" },
  { name: "a JVM", needs: "javac", build: "javac Server.java", command: "java Server" },
  { name: "Go", needs: "go", build: "CGO_ENABLED=0 go build server.go", command: "./server" },
];

for (const { name, needs, build, command } of runtimes) {
  const body = (): void => {
    const folder = folderWith("runtimes");
    if (build !== undefined) execSync(build, { cwd: folder });
    expect(expectEqualBranches(folder, serving(command), afterBoot()).resumes).toBeGreaterThan(0);
  };
  programTest(`${name} branches as if it had booted again`, body, [needs], ["slow"]);
}
