// @module-tag extended
import { spawnSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { slow } from "../../cases.ts";
import { emptyFolder, root, splitbrain } from "../../cli/cli.ts";
import { read } from "../../house/source.ts";

const folder = join(root, "scenarios/extensions");
const modules = readdirSync(folder).filter((file) => file.endsWith(".ts"));

test("the examples pass the strict compiler without `any` or a cast", () => {
  const flags = ["--ignoreConfig", "--strict", "--noUncheckedIndexedAccess", "--noEmit", "--skipLibCheck"];
  const tsc = [join(root, "node_modules/typescript/bin/tsc"), "--module", "nodenext", "--allowImportingTsExtensions"];
  const { status, stdout } = spawnSync(process.execPath, [...tsc, ...flags, ...modules], {
    cwd: folder,
    encoding: "utf8",
  });
  expect([stdout, status]).toEqual(["", 0]);

  const code = modules.map((file) => read(`scenarios/extensions/${file}`)).join("\n");
  expect(code).not.toMatch(/[:<] ?any ?[,;)>=[]|\bas (never|unknown|[A-Z])/);
});

test.each([
  ["my-raft", "one-ahead"],
  ["leaseguard", "no-limbo"],
  ["quorum-reads", "no-rinse"],
])("`new extension %s` passes its scenario, and a hunt finds %s", slow, async (name, mutant) => {
  const cwd = emptyFolder();
  const codeOf = async (...words: string[]) => (await splitbrain(words, { cwd })).code;
  expect(await codeOf("new", "extension", name)).toBe(0);
  expect(await codeOf("run", `${name}.yaml`, "--no-trace")).toBe(0);
  // With `--runs`, no limit on wall time applies, so a busy machine makes the same runs.
  expect(await codeOf("hunt", `./${name}.ts`, "--mutant", mutant, "--runs", "1000", "--workers", "1")).toBe(1);
});

test("the comparison of the two designs runs", async () => {
  const words = ["sweep", join(folder, "reads.yml"), "--set", "experiment.repeat=1", "--workers", "1"];
  const { code, stdout } = await splitbrain(words, { cwd: emptyFolder() });
  expect(code).toBe(0);
  expect(stdout).toMatch(/LeaseGuard[^]*Quorum reads/);
});

test("`describe` explains every bundled rule", () => {
  const summaries: Record<string, Record<string, string>> = JSON.parse(read("sim/reference/rule-summaries.json"));
  const texts = Object.entries(summaries).flatMap(([type, rules]) =>
    Object.entries(rules).map((rule) => [type, ...rule]),
  );
  expect(texts.length).toBeGreaterThan(300);
  expect(texts.filter(([, , text]) => /^\([^)]*\)$/.test(text!))).toEqual([]);
});
