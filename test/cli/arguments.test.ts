import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, it } from "vitest";
import { commands } from "../../sim/cli/commands/index.ts";
import { VERSION } from "../../sim/version.ts";
import { emptyFolder, program, root, splitbrain } from "./cli.ts";

const manifest = JSON.parse(readFileSync(join(root, "package.json"), "utf8")) as { readonly version: string };

/** The packages that a built file imports before it does anything, through its chunks. */
function packagesOf(file: string, seen = new Set<string>()): Set<string> {
  const packages = new Set<string>();
  if (seen.has(file)) return packages;
  seen.add(file);
  for (const [, name] of readFileSync(file, "utf8").matchAll(/^(?:import|export)\b[^;'"]*?["']([^"']+)["'];$/gm)) {
    if (name === undefined) continue;
    if (name.startsWith(".")) for (const inner of packagesOf(join(dirname(file), name), seen)) packages.add(inner);
    else packages.add(name);
  }
  return packages;
}

describe("the command line", () => {
  it("tells the version of package.json", async () => {
    expect(VERSION).toBe(manifest.version);
    const { code, stdout, stderr } = await splitbrain(["--version"], { cwd: emptyFolder() });
    expect({ code, stdout, stderr }).toEqual({ code: 0, stdout: `${manifest.version}\n`, stderr: "" });
  });

  it("starts without a single package, so that the version is there at once", () => {
    // Node's own modules turn the compile cache on, and read whether standard output blocks.
    expect([...packagesOf(program)]).toEqual([]);
    expect([...packagesOf(join(dirname(program), "main.js"))]).toEqual(["node:fs", "node:module"]);
  });

  it("lists its commands on --help", async () => {
    const { code, stdout } = await splitbrain(["--help"], { cwd: emptyFolder() });
    expect(code).toBe(0);
    for (const command of ["run <scenario>", "explore <scenario>", "check <history..>", "view [what]", "diff <a> [b]", "list [kind]", "new <kind> [name]"]) expect(stdout).toContain(`\n  ${command}`);
    expect(stdout).toMatch(/\nFind bugs:\n {2}hunt /);
  });

  it("shows a command's common options first", async () => {
    const { stdout } = await splitbrain(["hunt", "--help"], { cwd: emptyFolder() });
    expect(stdout).toMatch(/Common options:\n +--runs[^]*Other options:[^]*--shard/);
    for (const { common = [], options } of commands)
      expect(Object.keys(options)).toEqual(expect.arrayContaining([...common]));
  });

  it.each([
    [["rnu", "x"], "unknown command 'rnu', did you mean `run`?"],
    [[], "no command given"],
    [["run"], "a required argument is missing"],
    [["run", "x", "--sede", "3"], "run has no option --sede, did you mean `--seed`?"],
    [["run", "x", "-q"], "run has no option -q"],
    [["run", "x", "y"], "unexpected argument 'y' for run"],
    [["run", "raft/leader-isolated", "--seed"], "--seed needs a value"],
    [["run", "raft/leader-isolated", "--seed", "-1"], "--seed takes a whole number from 0 to 9007199254740991, not '-1'"],
    [["run", "raft/leader-isolated", "--seed", "1.5"], "--seed takes a whole number from 0 to 9007199254740991, not '1.5'"],
    [["run", "raft/leader-isolated", "--seed", "9007199254740993"], "--seed takes a whole number from 0 to 9007199254740991, not '9007199254740993'"],
    [["run", "raft/leader-isolated", "--seed", "1", "--seed", "2"], "--seed was given 2 times"],
    [["run", "raft/leader-isolated", "--set", "seed"], "--set takes path=value, not 'seed'"],
    [["run", "raft/leader-isolated", "--log-level", "wran"], "--log-level cannot be 'wran', did you mean `warn`?"],
    [["run", "raft/leader-isolatde"], "there is no file or bundled scenario named 'raft/leader-isolatde', did you mean `raft/leader-isolated`?"],
    [["run", "leader-isolated"], "did you mean `raft/leader-isolated`?"],
    [["list", "mutant5"], "cannot list 'mutant5', did you mean `mutants`?"],
    [["new", "protocl"], "kind cannot be 'protocl', did you mean `protocol`?"],
  ])("says what is wrong with %j and exits 2", async (args, message) => {
    const cwd = emptyFolder();
    const { code, stdout, stderr } = await splitbrain(args, { cwd });
    expect(stderr).toContain(message);
    expect(stderr).not.toMatch(/^\s+at /m);
    expect({ code, stdout }).toEqual({ code: 2, stdout: "" });
  });

  it("puts a usage error into one JSON document with --json", async () => {
    const { code, stdout, stderr } = await splitbrain(["run", "x", "--sede", "3", "--json"], { cwd: emptyFolder() });
    expect({ code, stderr }).toEqual({ code: 2, stderr: "" });
    const { version, errors } = JSON.parse(stdout) as { version: number; errors: { message: string }[] };
    expect(version).toBe(1);
    expect(errors[0]?.message).toContain("run has no option --sede");
  });

  it("prints a completion script that knows the commands", async () => {
    const script = await splitbrain(["completion"], { cwd: emptyFolder(), env: { SHELL: "/bin/bash" } });
    expect(script.code).toBe(0);
    expect(script.stdout).toContain("splitbrain --get-yargs-completions");
    const completions = await splitbrain(["--get-yargs-completions", "splitbrain", "r"], { cwd: emptyFolder(), env: { SHELL: "/bin/bash" } });
    expect(completions.stdout.split("\n")).toContain("run");
  });
});
