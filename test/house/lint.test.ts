import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { ROOT } from "./source.ts";

const folder = mkdtempSync(join(tmpdir(), "splitbrain-lint-test-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

interface Answer {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

function run(program: string, args: readonly string[], cwd: string, env: Record<string, string> = {}): Answer {
  // A hook that runs these tests sets variables that name its own repository.
  const own = Object.entries(process.env).filter(([name]) => !name.startsWith("GIT_"));
  const { status, stdout, stderr } = spawnSync(program, args, {
    cwd,
    encoding: "utf8",
    env: { ...Object.fromEntries(own), ...env },
  });
  return { code: status, stdout, stderr };
}

const git = (cwd: string, ...args: string[]): string => {
  const { code, stdout, stderr } = run(
    "git",
    ["-c", "user.name=test", "-c", "user.email=test@localhost", ...args],
    cwd,
  );
  if (code !== 0) throw new Error(stderr);
  return stdout.trim();
};

const lint = (cwd: string, args: readonly string[], env?: Record<string, string>): Answer =>
  run(process.execPath, [join(ROOT, "test/house/lint.mjs"), ...args], cwd, env);

const lines = (name: string): string =>
  Array.from({ length: 20 }, (_, index) => `export const ${name}${index} = ${index};\n`).join("");

/** A project with an old file that is moved, rewritten and moved again, and with new ones, the last not committed. */
function project(): { readonly root: string; readonly since: string } {
  const root = join(folder, "project");
  mkdirSync(root);
  const commit = (subject: string): void => void git(root, "commit", "--quiet", "--all", "--message", subject);
  const add = (file: string, text: string): void => (
    writeFileSync(join(root, file), text),
    void git(root, "add", file)
  );
  git(root, "init", "--quiet");
  add("old.ts", lines("old"));
  add("other.ts", lines("other"));
  commit("the beginning");
  const since = git(root, "rev-parse", "HEAD");
  git(root, "mv", "old.ts", "moved.ts");
  commit("move");
  add("moved.ts", lines("rewritten"));
  add("new.ts", lines("fresh"));
  commit("rewrite");
  renameSync(join(root, "moved.ts"), join(root, "moved again.ts"));
  writeFileSync(join(root, "untracked.ts"), "export const last = 1;\n");
  writeFileSync(join(root, "notes.txt"), "no source\n");
  return { root, since };
}

test("new is what was not there at the beginning, under whatever name, committed or not", () => {
  const { root, since } = project();
  const before = git(root, "status", "--porcelain");
  expect(lint(root, ["--since", since, "--list"])).toEqual({ code: 0, stdout: "new.ts\nuntracked.ts\n", stderr: "" });
  expect(git(root, "status", "--porcelain")).toBe(before);

  const shallow = join(folder, "shallow");
  git(folder, "clone", "--quiet", "--depth", "1", `file://${root}`, shallow);
  expect(lint(shallow, ["--since", since])).toEqual({
    code: 2,
    stdout: "",
    stderr: `error: commit ${since} is not here, and files that are newer than it are linted; this clone is shallow: \`git fetch --unshallow\` brings the rest\n`,
  });

  // Such as an installed package in somebody's repository.
  const inside = join(root, "node_modules/splitbrain");
  mkdirSync(inside, { recursive: true });
  expect(lint(inside, ["--since", since])).toMatchObject({
    code: 2,
    stderr: expect.stringMatching(/^error: this folder is no git clone of the project, [^\n]*\n$/) as string,
  });
  expect(lint(root, [], { PATH: inside })).toMatchObject({
    code: 2,
    stderr: expect.stringMatching(/^error: git cannot be started \([^\n]*\n$/) as string,
  });
});

test("new files of the project pass the linter", ({ skip }) => {
  const hasHistory = run("git", ["cat-file", "-e", "2f4653b^{commit}"], ROOT).code === 0;
  if (!hasHistory) skip("needs a full git clone, whose history says which files are new");
  const { code, stdout, stderr } = lint(ROOT, []);
  expect(code, stdout + stderr).toBe(0);
});
