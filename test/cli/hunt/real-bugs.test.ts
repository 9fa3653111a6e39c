import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, onTestFinished, test, vi } from "vitest";
import { printRealBugs } from "../../bench/real-bugs/index.ts";
import { slow } from "../../cases.ts";

const cli = fileURLToPath(new URL("../../../.dist/cli.js", import.meta.url));
const buggy = { scenario: "s.yaml", build: "v1" };
const files = {
  "bugs.json": JSON.stringify({ bugs: { 1: { signature: "is lost", buggy, control: buggy } } }),
  "build.sh": 'echo "$1" >>builds',
  "s.yaml": "version: 1\nservices: { api: { run: ./api.mjs } }\ntest: ./test.mjs\nduration: 3s\n",
  "api.mjs": 'import http from "node:http"; http.createServer((_, reply) => reply.end()).listen(80);',
  "test.mjs": `import assert from "node:assert";
    export const client = async () => assert.ok(await (await fetch("http://api")).text(), "the write is lost");`,
};

test.runIf(process.platform === "linux")("the benchmark builds once, and keeps the file of a find", slow, async () => {
  const root = mkdtempSync(join(tmpdir(), "splitbrain-real-bugs-"));
  const folder = join(root, "test/bench/real-bugs/toy");
  mkdirSync(folder, { recursive: true });
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  const log = vi.spyOn(console, "log").mockImplementation(() => undefined);
  vi.stubEnv("SPLITBRAIN_REAL_BUGS", root);
  onTestFinished(() => {
    log.mockRestore();
    vi.unstubAllEnvs();
    rmSync(root, { recursive: true });
  });

  await printRealBugs(root, ["--build-only"]);
  await printRealBugs(root, ["toy/1", "--seeds", "1", "--cli", cli]);

  const [verdict, headline, file = ""] = log.mock.calls.join("\n").split("\n");
  expect(verdict).toContain("toy/1 (buggy), first seed 1: FOUND in run 1,");
  expect(headline).toContain("the write is lost");
  expect(file.endsWith(".yaml") && existsSync(file.trim())).toBe(true);
  expect(readFileSync(join(root, "toy/builds"), "utf8")).toBe("v1\n");
});
