/** What users expect of any command line: its flags, its signals, and the files that it writes. */
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { workerEnvironment } from "../../sim/campaign/workers/environment.ts";
import { installation } from "../../sim/scaffold/ci/installation.node.ts";
import { slow } from "../cases.ts";
import { hasSignals } from "../platform.ts";
import { emptyFolder, outcomeOf, program, splitbrain, start } from "./cli.ts";

const SCENARIO = "protocol: raft\nnodes: 3\nduration: 1s\nworkload: { rate: 10/s }\n";

function folderWith(files: { readonly [path: string]: string }): string {
  const folder = emptyFolder();
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  return folder;
}

test.each([
  ["--json=1", "--json cannot be '1'"],
  ["--quiet=yes", "--quiet cannot be 'yes'"],
  ["--scenario=other.yaml", "run has no option --scenario"],
])("%s is refused, because it would have no effect", async (flag, message) => {
  const { code, stdout, stderr } = await splitbrain(["run", "s.yaml", flag], {
    cwd: folderWith({ "s.yaml": SCENARIO }),
  });
  expect([code, stdout + stderr]).toEqual([2, expect.stringContaining(message)]);
});

test.each(["s.yaml", "-s.yaml"])("`run -- %s` runs that file", async (name) => {
  const { stdout } = await splitbrain(["run", "--json=true", "--", name], { cwd: folderWith({ [name]: SCENARIO }) });
  expect(JSON.parse(stdout).verdict).toBe("pass");
});

test.runIf(hasSignals).each(["SIGINT", "SIGTERM"] as const)(
  "%s ends the process after its report",
  slow,
  async (signal) => {
    const cwd = folderWith({ "s.yaml": SCENARIO.replace("1s", "24h") });
    const child = start(["run", "s.yaml", "--no-trace"], { cwd });
    const outcome = outcomeOf(child);
    await expect.poll(() => existsSync(join(cwd, ".splitbrain")), { timeout: 60_000 }).toBe(true);

    child.kill(signal);

    const { stdout, stderr } = await outcome;
    expect(stdout + stderr).toMatch(/interrupted/i);
    expect(child.signalCode).toBe(signal);
  },
);

test.runIf(hasSignals).each(["keep s.yaml bug", "new protocol ring"])(
  "`%s` leaves no file if it cannot write",
  slow,
  (words) => {
    const cwd = folderWith({ "s.yaml": SCENARIO });
    const script = `ulimit -f 0; "$0" "$1" ${words}`;

    const { status, stderr } = spawnSync("sh", ["-c", script, process.execPath, program], { cwd, encoding: "utf8" });

    expect([status, stderr]).toEqual([2, expect.stringContaining("cannot write")]);
    expect(readdirSync(cwd)).toEqual(["s.yaml"]);
  },
);

test("export writes the file that --out names, and refuses a name of another format", async () => {
  const cwd = folderWith({ "s.yaml": SCENARIO });

  await splitbrain(["export", "s.yaml", "--to", "svg", "--out", "docs/a.svg"], { cwd });
  const refused = await splitbrain(["export", "s.yaml", "--out", "b.svg"], { cwd });

  expect(readFileSync(join(cwd, "docs/a.svg"), "utf8")).toContain("<svg");
  expect([refused.code, refused.stderr]).toEqual([2, expect.stringContaining("Use --to svg")]);
});

test("a rejected promise in the user's module is not reported as our bug", slow, async () => {
  const invariants = `import { defineInvariant } from "splitbrain";
Promise.reject(new Error("forgotten"));
export default [defineInvariant("any", () => true)];`;
  const cwd = folderWith({ "s.yaml": SCENARIO, "mine.mjs": invariants });

  const { code, stderr } = await splitbrain(["run", "s.yaml", "--set", "invariants=./mine.mjs"], {
    cwd,
    isApart: true,
  });

  expect([code, stderr]).toEqual([2, expect.stringContaining("Error: forgotten (mine.mjs:2)")]);
});

test("scenarios of one name keep their own traces, and each has the same name in a later run", async () => {
  const cwd = folderWith({ "s.yaml": SCENARIO, "a/t.yaml": SCENARIO, "b/t.yaml": SCENARIO, "a/s.yaml": SCENARIO });
  const traces: string[] = [];

  for (const file of ["a/t.yaml", "b/t.yaml", "a/s.yaml", "s.yaml", "b/t.yaml", "a/t.yaml"]) {
    traces.push(JSON.parse((await splitbrain(["run", file, "--json"], { cwd })).stdout).files.trace);
  }

  const names = ["t", "b-t", "a-s", "s", "b-t", "t"];
  expect(traces).toEqual(names.map((name) => `.splitbrain/${name}-seed1.trace`));
});

test("a worker gets Yarn's loaders from NODE_OPTIONS, and nothing else", () => {
  const yarn = '--require "/my app/.pnp.cjs" --experimental-loader file:///my%20app/.pnp.loader.mjs';
  expect(workerEnvironment({ NODE_OPTIONS: `--inspect ${yarn} --require ./hook.cjs` })).toEqual({ NODE_OPTIONS: yarn });
  expect(workerEnvironment({ NODE_OPTIONS: "--inspect", HOME: "/home" })).toEqual({ HOME: "/home" });
});

test.each([
  ["file:../../checkout/splitbrain-1.0.0.tgz", "./splitbrain-1.0.0.tgz"],
  ["link:../../checkout", "npm pack"],
  ["file:/opt/splitbrain-1.0.0.tgz", "./splitbrain-1.0.0.tgz"],
  ["file:../vendor/splitbrain-1.0.0.tgz", undefined],
  ["git+https://example.org/splitbrain.git", undefined],
  ["~1.0.0", undefined],
])("`new ci` says what to commit only if a clone lacks %s", (specifier, advice) => {
  const manifest = JSON.stringify({ devDependencies: { splitbrain: specifier } });
  const repository = folderWith({ ".git/HEAD": "", "app/package.json": manifest });

  const { notes } = installation(join(repository, "app"));

  expect(notes).toEqual(advice === undefined ? [] : [expect.stringContaining(advice)]);
});

test("describe lists the rules that a variant can replace", async () => {
  const { stdout } = await splitbrain(["describe", "raft", "rules"], { cwd: emptyFolder() });
  expect(stdout).toMatch(/isUpToDate +\(log, lastIndex, lastTerm, state\)/);
});

test("a hunt's failure has the command that keeps it", async () => {
  const cwd = folderWith({ "s.yaml": `${SCENARIO}expect: { messages.sent: "< 1" }\n` });
  const { stdout } = await splitbrain(["hunt", "s.yaml", "--runs", "1"], { cwd });

  const [, failure] = /^ +keep +.*splitbrain keep (\S+)$/m.exec(stdout)!;

  expect((await splitbrain(["keep", failure!], { cwd })).code).toBe(0);
});
