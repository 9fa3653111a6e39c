/** `keep` and `regressions`, on a service that acknowledges a write some time before it saves it. */
import { execFileSync } from "node:child_process";
import { copyFileSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { slow } from "../cases.ts";
import { folderWith } from "../services/compose/support.ts";
import { splitbrain } from "./cli.ts";

const api = (delayMs: number | undefined): string => `import fs from "node:fs"; import http from "node:http";
  const save = () => fs.writeFileSync("saved", "");
  http.createServer(({ method }, response) => {
    if (method === "POST") ${delayMs === undefined ? "save()" : `setTimeout(save, ${delayMs})`};
    response.end(String(fs.existsSync("saved")));
  }).listen(80);`;

const files = {
  ".env": "TOKEN=hunter2",
  "api.mjs": api(50),
  "test.mjs": `import assert from "node:assert";
    let isAcknowledged = false;
    export async function client() { await fetch("http://api", { method: "POST" }); isAcknowledged = true; }
    export async function check() {
      assert.ok((await (await fetch("http://api")).json()) || !isAcknowledged, "the write was lost");
    }`,
  "found/s-seed1.failure.yaml": `version: 1
folder: ..
services: { api: { run: ./api.mjs, envFile: .env } }
test: ./test.mjs
duration: 3s
workload: { script: [{ at: 500ms, client: c1 }] }
faults: [{ at: 535ms, for: 100ms, kill: api }]`,
};

test("a kept failure fails until the bug is fixed, also if a change only moves the timing", async () => {
  const cwd = folderWith(files);
  execFileSync("git", ["init", "--quiet"], { cwd });
  const command = (...words: string[]) => splitbrain(words, { cwd });
  expect(await command("regressions")).toMatchObject({ code: 2, stderr: expect.stringContaining("splitbrain keep") });
  expect((await command("keep", "found/s-seed1.failure.yaml", "lost", "--out", "tests/kept")).code).toBe(0);
  expect(readFileSync(join(cwd, "tests/kept/lost.yaml"), "utf8")).not.toContain("hunter2");
  const run = () => command("regressions", "tests/kept", "--workers", "1");
  expect(await run()).toMatchObject({ code: 1, stdout: expect.stringContaining("the write was lost") });

  writeFileSync(join(cwd, "api.mjs"), api(20));
  expect(await run()).toMatchObject({ code: 1, stdout: expect.stringMatching(/faults\s+20ms\s+earlier/) });
  expect((await command("run", ".splitbrain/lost-nearby.failure.yaml", "--no-trace")).code).toBe(1);
  expect(execFileSync("git", ["status", "--short"], { cwd, encoding: "utf8" })).not.toContain(".splitbrain");

  writeFileSync(join(cwd, "api.mjs"), api(undefined));
  expect(await run()).toMatchObject({ code: 0, stdout: expect.stringMatching(/moved\s+by\s+up\s+to\s+100ms/) });
});

test("a failure file that was moved by hand names the key to change, and `keep` overwrites nothing", async () => {
  const cwd = folderWith({ ...files, "regressions/s-seed1.yaml": "mine" });
  mkdirSync(join(cwd, "a/b"), { recursive: true });
  copyFileSync(join(cwd, "found/s-seed1.failure.yaml"), join(cwd, "a/b/moved.yaml"));
  expect((await splitbrain(["run", "a/b/moved.yaml"], { cwd })).stderr).toContain("`folder`");
  expect((await splitbrain(["keep", "found/s-seed1.failure.yaml"], { cwd })).code).toBe(2);
  expect(readFileSync(join(cwd, "regressions/s-seed1.yaml"), "utf8")).toBe("mine");
});

/** It remembers each request of these kinds for good, and may remember 20. */
const leak = (...kinds: string[]): string => `const serve = (kind) => (state, request, ctx) => {
    if (${JSON.stringify(kinds)}.includes(kind)) state.count += 1;
    ctx.reply(request, { type: "ok", value: null });
  };
  export default { name: "leak", model: "kv", boot: () => ({ count: 0 }), onMessage: {},
    onRequest: { read: serve("read"), write: serve("write") },
    invariants: [{ name: "bounded", summary: "",
      onChange: (_, node, view) => (view.shown(node).count > 20 ? { message: "leaked", nodes: [node] } : undefined) }] };`;

test("a fix that halves a leak passes the shrunk failure, and fails its original", slow, async () => {
  const cwd = folderWith({
    "leak.mjs": leak("read", "write"),
    "s.yaml": "{ protocol: ./leak.mjs, nodes: 1, duration: 10s, workload: { rate: 20/s } }",
  });
  const command = (...words: string[]) => splitbrain(words, { cwd });
  const regressions = () => command("regressions", "--nearby", "0", "--workers", "1");
  await command("hunt", "s.yaml", "--runs", "1");
  await command("keep", ".splitbrain/s-seed1.failure.yaml", "leak");
  expect(readdirSync(join(cwd, "regressions")).toSorted()).toEqual(["leak.original.yaml", "leak.yaml"]);

  writeFileSync(join(cwd, "leak.mjs"), leak("write"));
  expect(await regressions()).toMatchObject({ code: 1, stdout: expect.stringContaining("1 of 1 kept failure") });

  // A folder from an earlier release has only the shrunk file.
  rmSync(join(cwd, "regressions/leak.original.yaml"));
  expect((await regressions()).code).toBe(0);
});
