/** Traces are not masked, so git must not see them. It must see everything that is meant to be committed. */
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { slow } from "../cases.ts";
import { folders } from "../guests/async/support.ts";
import { splitbrain } from "./cli.ts";

const create = folders();
const SCENARIO = "{ version: 2, protocol: raft, duration: 1s }";

/** `git init` comes last, so nothing can depend on the repository. */
function project(files: Record<string, string> = {}) {
  const cwd = create({ "s.yaml": SCENARIO, ...files });
  const git = (...args: string[]): string => execFileSync("git", args, { cwd, encoding: "utf8" });
  const command = (words: string) => splitbrain(words.split(" "), { cwd });

  function untracked(): string[] {
    git("init", "--quiet");
    const paths = git("ls-files", "--others", "--exclude-standard").trim().split("\n");
    return paths.filter((path) => !/(^|\/)\./.test(path) || path.startsWith(".splitbrain/"));
  }
  return { cwd, command, untracked };
}

test("git ignores all of .splitbrain", async () => {
  const { command, untracked } = project();
  await command("run s.yaml");
  await command("export s.yaml --to svg");
  expect(untracked()).toEqual(["s.yaml"]);
});

test.each(["run s.yaml", "hunt s.yaml --runs 1"])(
  "git ignores what %s writes beside a user's files",
  slow,
  async (words) => {
    const { cwd, command, untracked } = project({ "notes/bug.yaml": SCENARIO });
    await command(`${words} --out notes --run-events 900000`);
    writeFileSync(join(cwd, "s.yaml"), SCENARIO.replace("1s", "2s"));
    await command(`${words} --out notes`);

    expect(readdirSync(join(cwd, "notes")).join()).toContain(".old");
    expect(untracked()).toEqual(["notes/bug.yaml", "s.yaml"]);
  },
);

test("a kept failure and a figure are not ignored in a folder that has traces", async () => {
  const { command, untracked } = project();
  await command("run s.yaml --out regressions");
  await command("keep s.yaml kept");
  await command("export s.yaml --to svg --out regressions");
  expect(untracked()).toEqual(["regressions/kept.yaml", "regressions/s-seed1.svg", "s.yaml"]);
});

test("a kept failure is not ignored in a folder to which 0.18 gave the pattern *", async () => {
  const { command, untracked } = project({ "regressions/.gitignore": "*\n" });
  await command("keep s.yaml kept");
  expect(untracked()).toEqual(["regressions/kept.yaml", "s.yaml"]);
});

test("an existing .gitignore is appended to, once", async () => {
  const { cwd, command } = project({ "out/.gitignore": "mine.log" });
  await command("run s.yaml --out out");
  await command("run s.yaml --out out");

  const lines = readFileSync(join(cwd, "out/.gitignore"), "utf8").split("\n");
  expect(lines[0]).toBe("mine.log");
  expect(lines.filter((line) => line === "/*.trace")).toHaveLength(1);
  expect(lines).not.toContain("*");
});
