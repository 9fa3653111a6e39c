/** Traces are not masked, so git must not see the folder that has them. */
import { execFileSync } from "node:child_process";
import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { folders } from "../guests/async/support.ts";
import { splitbrain } from "./cli.ts";

const create = folders();
const SCENARIO = "{ version: 2, protocol: raft, duration: 1s }";

function repository(files: Record<string, string> = {}) {
  const cwd = create({ "s.yaml": SCENARIO, ...files });
  const git = (...args: string[]): string => execFileSync("git", args, { cwd, encoding: "utf8" });
  git("init", "--quiet");
  return { cwd, untracked: () => git("ls-files", "--others", "--exclude-standard").trim().split("\n") };
}

test.each([
  ["run", []],
  ["hunt", ["--runs", "1", "--workers", "1"]],
])("git ignores the folder that %s --out creates", async (command, flags) => {
  const { cwd, untracked } = repository();
  await splitbrain([command, "s.yaml", "--out", "build/out", ...flags], { cwd });
  expect(existsSync(join(cwd, "build/out"))).toBe(true);
  expect(untracked()).toEqual(["s.yaml"]);
});

test("git ignores a folder that has only earlier output", async () => {
  const { cwd, untracked } = repository();
  await splitbrain(["run", "s.yaml", "--out", "out"], { cwd });
  rmSync(join(cwd, "out/.gitignore"));
  await splitbrain(["run", "s.yaml", "--out", "out", "--seed", "2"], { cwd });
  expect(untracked()).toEqual(["s.yaml"]);
});

test("a folder with the user's files, or for kept failures, gets no .gitignore", async () => {
  const { cwd, untracked } = repository({ "notes/bug-seed1.yaml": SCENARIO });
  await splitbrain(["run", "s.yaml", "--out", "notes"], { cwd });
  await splitbrain(["keep", "s.yaml", "kept"], { cwd });
  expect(untracked()).toEqual(expect.arrayContaining(["notes/bug-seed1.yaml", "regressions/kept.yaml"]));
  expect(existsSync(join(cwd, "notes/.gitignore"))).toBe(false);
});
