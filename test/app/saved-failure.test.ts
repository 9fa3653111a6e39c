/** The scenario that a failed test saves names its modules, so it runs without any flag. */
import { spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { packagePath } from "../../sim/platform/package.node.ts";
import { slow } from "../cases.ts";
import { emptyFolder, splitbrain } from "../cli/cli.ts";
import { folderWith } from "../cli/hunting.ts";

const FILES = {
  "src/variant.mjs": `import { extend } from "splitbrain";
    export default extend("raft", { name: "patient" }, () => ({}));`,
  "src/checks.mjs": `import { defineInvariant } from "splitbrain";
    export default [defineInvariant("no election", ({ term }) => term === 0)];`,
  "test/patient.test.mjs": `import { assertProperty } from "splitbrain";
    import protocol from "../src/variant.mjs";
    import invariants from "../src/checks.mjs";
    await assertProperty(protocol, { invariants, search: "basic", runs: 1 });`,
};

test("a variant's failure names its module and that of its invariants", { timeout: 120_000 }, async () => {
  const cwd = emptyFolder();
  for (const folder of ["src", "test", "node_modules"]) mkdirSync(join(cwd, folder));
  symlinkSync(packagePath(), join(cwd, "node_modules/splitbrain"), "junction");
  for (const [path, text] of Object.entries(FILES)) writeFileSync(join(cwd, path), text);

  const { stderr } = spawnSync(process.execPath, ["test/patient.test.mjs"], { cwd, encoding: "utf8" });
  expect(stderr).toMatch(/Keep: +npx splitbrain keep \S+\.failure\.yaml'?\n/);

  const name = readdirSync(join(cwd, ".splitbrain")).find((file) => file.endsWith(".failure.yaml"))!;
  const saved = readFileSync(join(cwd, ".splitbrain", name), "utf8");
  expect(saved).toContain("\nprotocol: ../src/variant.mjs\n");
  expect(saved).toContain("\ninvariants: ../src/checks.mjs\n");

  const { code, stdout } = await splitbrain(["run", `.splitbrain/${name}`, "--no-trace"], { cwd });
  expect([code, stdout]).toEqual([1, expect.stringContaining("“no election” is violated")]);
});

const flag = (isSet: boolean) => `import { defineInvariant, defineProtocol } from "splitbrain";
  export default defineProtocol({
    name: "flag",
    boot: () => ({ isSet: ${isSet} }),
    onMessage: {},
    onRequest: {},
    invariants: [defineInvariant("never set", ({ isSet }) => !isSet)],
  });`;

test.each([
  ["copy", flag(true)],
  ["spread", 'import flag from "./flag.mjs"; export default { ...flag, boot: () => ({ isSet: true }) };'],
])("the failure of a %s that keeps its protocol's name does not name the original", slow, (_, bug) => {
  const cwd = folderWith({
    "flag.mjs": flag(false),
    "bug.mjs": bug,
    "bug.test.mjs": `import { assertProperty } from "splitbrain";
      import store from "./bug.mjs";
      await assertProperty(store, { search: "basic", runs: 1 });`,
  });
  mkdirSync(join(cwd, "node_modules"));
  symlinkSync(packagePath(), join(cwd, "node_modules/splitbrain"), "junction");

  spawnSync(process.execPath, ["bug.test.mjs"], { cwd });
  const name = readdirSync(join(cwd, ".splitbrain")).find((file) => file.endsWith(".failure.yaml"))!;
  expect(readFileSync(join(cwd, ".splitbrain", name), "utf8")).toContain("\nprotocol: ../bug.mjs\n");
});
