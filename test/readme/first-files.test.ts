/** The manual's first two examples, in every command that a new user tries next. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { emptyFolder, outcomeOf, printed, splitbrain, start } from "../cli/cli.ts";
import { folderWith } from "../cli/hunting.ts";
import { read } from "../house/source.ts";
import { isNightly, slow } from "../cases.ts";

const EXAMPLES = read("scenarios/manual/start/examples.md");
const NAMES = ["failover.yaml", "stale.yaml"];
const textOf = (name: string): string => new RegExp(`^# ${name}\\n[^]*?(?=^\`\`\`)`, "m").exec(EXAMPLES)![0];

/** Requires the exit code 0. */
async function outputOf(command: string) {
  const cwd = folderWith(Object.fromEntries(NAMES.map((name) => [name, textOf(name)])));
  const { code, stdout, stderr } = await splitbrain(command.split(" "), { cwd });
  expect(code, stdout + stderr).toBe(0);
  return { text: stdout.replace(/\s+/g, " "), file: (name: string) => readFileSync(join(cwd, name), "utf8") };
}

test("`run` and `sweep` both show the fault in the p99", slow, async () => {
  const run = await outputOf("run failover.yaml");
  const [, p99] = /latency\.p99@during (\d+ms)/.exec(run.text)!;
  const sweep = await outputOf("sweep failover.yaml --runs 1 --workers 1");
  const [, cell] = /150ms\.\.300ms \S+ \S+ (\d+ms)/.exec(sweep.text)!;
  // The sweep's clients start later, to wait for its slowest cell. Both runs wait for an election and a retry.
  for (const figure of [p99, cell]) expect(Number.parseInt(figure!)).toBeGreaterThan(150);
  expect(sweep.file(".splitbrain/failover-seed1.sweep.html")).not.toContain('"kind":"cdf"');
});

test.each(["run stale.yaml", "sweep stale.yaml --runs 2 --workers 1", "hunt stale.yaml --runs 6 --workers 1"])(
  "%s passes without advice on progress",
  async (command) => {
    const { text } = await outputOf(command);
    expect(text).toContain("PASS");
    expect(text).not.toMatch(/raise `duration`|try more runs|`progress` was never/);
  },
);

test("a hunt of the failover passes", slow, async () => {
  expect((await outputOf("hunt failover.yaml --runs 2 --workers 1")).text).toContain("PASS");
});

test("`explain` has one timeline, and tries the file's other timeout and a shorter one", slow, async () => {
  const { text } = await outputOf("explain failover.yaml --runs 16 --set duration=9s");
  expect(text.match(/is isolated from all/g)).toHaveLength(1);
  expect(text).toContain("prolongs it with electionTimeout=500ms..1s");
  expect(text).toMatch(/(shortens|halves) it with electionTimeout=75ms\.\.150ms/);
  expect(text.match(/no effect/g)).toHaveLength(1);
});

test("`explain` and the figure call the read stale, and the other figure has the election", slow, async () => {
  expect((await outputOf("explain stale.yaml")).text).toMatch(/What happened.*stale.*Impact/);
  const stale = await outputOf("export stale.yaml --to svg --out o");
  expect(stale.file("o/stale-seed1.svg")).toMatch(/<desc>[^<]*4(\.\d+)?s: [^<]*stale/);
  const failover = await outputOf("export failover.yaml --to svg --out o");
  expect(failover.file("o/failover-seed1.svg")).toContain("elected leader in term 2");
});

test.each(isNightly ? NAMES : NAMES.slice(0, 1))("`view %s` serves a page", slow, async (name) => {
  const child = start(["view", name, "--port", "0", "--quiet"], { cwd: folderWith({ [name]: textOf(name) }) });
  const ended = outcomeOf(child);
  try {
    const [url] = /http:\S+/.exec(await printed(child, "stdout", /http:\S+\n/))!;
    expect((await fetch(url)).status).toBe(200);
  } finally {
    child.kill();
    await ended;
  }
});

test("`new ci` in a subfolder writes a workflow for both files at the repository's root", async () => {
  const root = emptyFolder();
  for (const folder of [".git", "sim"]) mkdirSync(join(root, folder));
  for (const name of NAMES) writeFileSync(join(root, "sim", name), textOf(name));
  expect((await splitbrain(["new", "ci"], { cwd: join(root, "sim") })).code).toBe(0);
  const { defaults, jobs } = parse(readFileSync(join(root, ".github/workflows/hunt.yaml"), "utf8"));
  expect(defaults).toEqual({ run: { "working-directory": "sim" } });
  expect(jobs.hunt.strategy.matrix.scenario).toEqual(NAMES);
  expect(jobs.hunt.steps.at(-1).with.path).toBe("sim/hunt/*.yaml\nsim/hunt/*.html\n");
  expect(jobs.regressions.steps.at(-1).if).toContain("'sim/regressions/**'");
});
