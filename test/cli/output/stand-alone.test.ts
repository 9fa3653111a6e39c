/** Results that are used away from the files and folders that they came from. */
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import type { Journal } from "../../../sim/campaign/journal/journal.ts";
import { JournalFile, readJournalFile } from "../../../sim/campaign/workers/journal-file.ts";
import { slow } from "../../cases.ts";
import { emptyFolder, splitbrain } from "../cli.ts";

function project(files: { readonly [name: string]: string }) {
  const cwd = emptyFolder();
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(cwd, name)), { recursive: true });
    writeFileSync(join(cwd, name), text);
  }
  const read = (name: string): string => readFileSync(join(cwd, name), "utf8");
  return { cwd, read, call: (line: string) => splitbrain(line.split(" "), { cwd }) };
}

const service = (code: string) => ({
  "app/api.js": code,
  "app/s.yaml": 'version: 1\nservices: { api: { run: ./api.js } }\nduration: 5s\nexpect: { process.crashes: "== 0" }',
});

test("traces of services are exported and compared without their programs", async () => {
  const { cwd, call } = project(service("setInterval(() => console.log(Math.random()), 1000);"));
  for (const seed of [1, 2]) await call(`run app/s.yaml --seed ${seed} --out .`);
  rmSync(join(cwd, "app"), { recursive: true });
  expect(JSON.parse((await call("export s-seed1.trace --json")).stdout)).toMatchObject({ hasTrace: true });
  expect(await call("diff s-seed1.trace s-seed1.trace")).toMatchObject({ code: 0, stderr: "" });
  expect((await call("explain s-seed1.trace")).stdout).toContain("Post-mortem: s");
  const again = await call("diff s-seed2.trace");
  expect([again.code, again.stderr]).toEqual([2, expect.stringContaining("api.js is not here")]);
});

test("merge writes the failure of a hunt of services, but runs no command of a journal", async () => {
  const { cwd, call, read } = project(service('require("splitbrain/assert").always(false, "it works");'));
  await call("hunt app/s.yaml --runs 2 --workers 1 --out hunt");
  expect((await call("merge hunt --out merged")).code).toBe(1);
  expect(read("merged/s-seed1.failure.yaml")).toBe(read("hunt/s-seed1.failure.yaml"));

  const { header } = readJournalFile(join(cwd, "hunt/s-seed1.hunt.jsonl")) as Journal;
  const text = header.plan.text.replace("run: ./api.js", "command: touch ran");
  JournalFile.begin(join(cwd, "other.hunt.jsonl"), { ...header, plan: { ...header.plan, text } }).close();
  const { warnings } = JSON.parse((await call("merge other.hunt.jsonl --json")).stdout) as { warnings: string[] };
  expect(warnings[0]).toContain("needs --allow-commands");
});

test("scenario files of the same name keep their own failures", slow, async () => {
  const scenario = `version: 1
protocol: lww-register
nodes: 2
duration: 2s
workload: { clients: 2, rate: 50/s, keys: { count: 1 } }
expect: { linearizable: true }`;
  const { cwd, call, read } = project({ "a/s.yaml": scenario, "b/s.yaml": scenario });
  for (const folder of ["a", "b"]) await call(`hunt ${folder}/s.yaml --workers 1 --out out`);
  const names = readdirSync(join(cwd, "out")).filter((name) => name.endsWith(".yaml"));
  expect(names.toSorted()).toEqual([
    "b-s-seed1.failure.yaml",
    "b-s-seed1.original.yaml",
    "s-seed1.failure.yaml",
    "s-seed1.original.yaml",
  ]);
  expect(read("out/s-seed1.failure.yaml")).toContain('# source: "../a/s.yaml"');
});

const protocol = `import { defineProtocol } from "splitbrain";
  export default defineProtocol({ name: "tiny election", boot: () => ({}), onMessage: {}, onRequest: {} });`;
const counterexample = "Counterexample: [\nversion: 1\nprotocol: tiny election\nduration: 1s\n]";

test("a counterexample finds its protocol through the imports of the test next to it", async () => {
  const { call } = project({
    "src/lock.ts": protocol,
    "test/lock.test.ts": 'import lock from "../src/lock.js";',
    "test/ce.yaml": counterexample,
  });
  const { stdout } = await call("run test/ce.yaml --no-trace --json");
  expect(JSON.parse(stdout)).toMatchObject({ protocol: "../src/lock.ts" });
});

test("if two modules define that protocol, the error names both", async () => {
  const { code, stderr } = await project({ "a.ts": protocol, "b.ts": protocol, "ce.yaml": counterexample }).call(
    "run ce.yaml",
  );
  expect([code, stderr]).toEqual([2, expect.stringContaining("./a.ts or ./b.ts")]);
});
