/**
 * Runs the previous release's bundled scenarios, templates and manual on both builds. Each difference must be in
 * corrected.json, which quotes the changelog's entry for it.
 */
import { spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { isNightly, slow } from "../cases.ts";
import { emptyFolder, plainEnvironment } from "../cli/cli.ts";
import { runHere } from "../cli/here.ts";
import { read, ROOT } from "../house/source.ts";
import { ADVICE, corrected, differences, isCorrected, type Observed } from "./differences.ts";
import { onPreviousRelease, PREVIOUS_VERSION, previousRelease } from "./previous.ts";
import { expectInSchema } from "../cli/result-schema.ts";

test("each corrected result is in the changelog", () => {
  const changelog = read("CHANGELOG.md").replace(/\s+/g, " ");
  expect(corrected.filter((one) => !changelog.includes(one.changelog))).toEqual([]);
});

test("the version differs from the previous release's, and opens the changelog", () => {
  const { version } = JSON.parse(read("package.json"));
  expect(version).not.toBe(PREVIOUS_VERSION);
  expect(/^## (.*)/m.exec(read("CHANGELOG.md"))![1]).toBe(version);
});

test("an entry accepts only its named metrics, in its named programs", () => {
  const entries = [{ programs: ["raft/steady.yaml"], metrics: ["messages"], changelog: "" }];
  const accepts = (program: string, difference: string) => isCorrected(program, difference, entries);
  expect(accepts("raft/steady.yaml", "metric messages: 1 → 2")).toBe(true);
  expect(accepts("raft/steady.yaml", "metric messages.lost: 1 → 2")).toBe(false);
  expect(accepts("raft/steady.yaml", "verdict: pass → fail")).toBe(false);
  expect(accepts("raft/learner.yaml", "metric messages: 1 → 2")).toBe(false);
});

test("a changed verdict, a new warning and a lost field are differences, and an added field is none", () => {
  const warning = { kind: "fault.missed", severity: "warning" };
  const before = { verdict: "pass", expectations: [{ name: "a", verdict: "pass", examined: { count: 1 } }] };
  const now = { verdict: "pass", expectations: [{ name: "a", verdict: "fail" }], remarks: [warning] };
  expect(differences({ code: 0, result: before }, { code: 1, result: now })).toEqual([
    "exit code 0 → 1",
    "a: pass → fail",
    "new warning fault.missed",
    "no field expectations[].examined",
  ]);
});

test("a metric with another value is a difference", () => {
  const withMetrics = (metrics: object) => ({ code: 0, result: { metrics } });
  expect(differences(withMetrics({ a: 1, b: 2 }), withMetrics({ a: 1, b: null, c: 3 }))).toEqual([
    "metric b: 2 → null",
  ]);
});

/** A project that has one of the builds installed. */
function projectWith(build: string) {
  const cwd = emptyFolder();
  mkdirSync(join(cwd, "node_modules"));
  writeFileSync(join(cwd, "package.json"), '{ "type": "module" }');
  symlinkSync(build, join(cwd, "node_modules/splitbrain"));
  for (const name of ["vitest", "fast-check"])
    symlinkSync(join(ROOT, "node_modules", name), join(cwd, "node_modules", name));
  const command = async (words: readonly string[], release = build): Promise<Observed> => {
    const start = { program: join(release, ".dist/cli.js"), cwd, env: plainEnvironment() };
    const { code, stdout } = await runHere([...words, "--json"], start);
    return { code, result: stdout.startsWith("{") ? JSON.parse(stdout) : undefined };
  };
  const vitest = (file: string): Observed => {
    const words = [join(ROOT, "node_modules/vitest/vitest.mjs"), "run", file, "--testTimeout=600000"];
    return { code: spawnSync(process.execPath, words, { cwd, env: plainEnvironment() }).status };
  };
  return { cwd, command, vitest };
}

type Project = ReturnType<typeof projectWith>;

describe("the previous release's", { ...slow, timeout: 1_800_000 }, () => {
  const previous = isNightly ? previousRelease() : ROOT;
  const filesIn = (folder: string, ending: RegExp) =>
    readdirSync(join(previous, folder), { recursive: true, encoding: "utf8" }).filter((name) => ending.test(name));

  /** `program` returns what each of its steps did. */
  async function compare(name: string, program: (project: Project) => Promise<Record<string, Observed>>) {
    const before = await onPreviousRelease(name + read("test/releases/compare.test.ts"), () =>
      program(projectWith(previous)),
    );
    const now = await program(projectWith(ROOT));
    const found = Object.entries(before).flatMap(([step, observed]) =>
      differences(observed, now[step] ?? { code: null }).map((difference) => ({ step, difference })),
    );
    expect(
      found.filter(({ difference }) => !isCorrected(name, difference)),
      ADVICE,
    ).toEqual([]);
    if (now["run"]?.result !== undefined) expectInSchema(now["run"].result);
  }

  test("version is PREVIOUS_VERSION", () => {
    expect(JSON.parse(readFileSync(join(previous, "package.json"), "utf8")).version).toBe(PREVIOUS_VERSION);
  });

  test("METRICS_VERSION is raised if a metric was corrected", () => {
    const [then, today] = [previous, ROOT].map((root) => {
      const source = readFileSync(join(root, "sim/campaign/journal/stored-outcome.ts"), "utf8");
      return Number(/METRICS_VERSION = (\d+)/.exec(source)![1]);
    });
    const isRedefined = corrected.some(({ metrics }) => metrics !== undefined);
    expect(today).toBeGreaterThanOrEqual(then! + Number(isRedefined));
  });

  test.each(filesIn("scenarios", /\.ya?ml$/))("scenario %s", (file) =>
    compare(file, async ({ command }) => ({
      run: await command(["run", join(previous, "scenarios", file), "--no-trace"]),
    })),
  );

  test.each(["services", "node", "protocol", "system", "architecture", "crdt", "scenario"])("template %s", (kind) =>
    compare(`new ${kind}`, async ({ command, vitest }) => {
      const steps: Record<string, Observed> = {};
      for (const file of (await command(["new", kind, "mine"], previous)).result.files as string[]) {
        if (file.endsWith(".test.ts")) steps[file] = vitest(file);
        if (!file.endsWith(".yaml")) continue;
        steps[`run ${file}`] = await command(["run", file]);
        steps[`hunt ${file}`] = await command(["hunt", file, "--runs", "5", "--workers", "1"]);
      }
      return steps;
    }),
  );

  const pages = ["README.md", ...filesIn("scenarios/manual", /\.md$/).map((page) => `scenarios/manual/${page}`)];
  test.each(pages)("page %s", (page) =>
    compare(page, (project) => followPage(readFileSync(join(previous, page), "utf8"), project, previous)),
  );
});

/** Saves the files that a page shows, and runs its scenarios, its tests, and its commands that give a verdict. */
async function followPage(page: string, { cwd, command, vitest }: Project, previous: string) {
  const steps: Record<string, Observed> = {};
  for (const [at, [, language, text = ""]] of [...page.matchAll(/^```(\w*)\n([^]*?)^```$/gm)].entries()) {
    const named = /^(?:#|\/\/) ([\w.-]+\.(?:ya?ml|ts))\n/.exec(text)?.[1];
    const isTest = language === "ts" && text.includes('from "vitest"') && text.includes('from "splitbrain"');
    const isScenario = language === "yaml" && /^protocol:/m.test(text);
    const file = isTest ? `block-${at}.test.ts` : (named ?? (isScenario ? `block-${at}.yaml` : undefined));
    if (file !== undefined) writeFileSync(join(cwd, file), text);
    if (isTest) steps[file!] = vitest(file!);
    if (isScenario) steps[file!] = await command(["run", file!, "--no-trace"]);
    for (const line of language === "sh" ? text.split("\n") : []) {
      const words = /^(?:npx )?splitbrain ((?:new|run|hunt|sweep) [^#]*)/.exec(line)?.[1]!.trim().split(/\s+/);
      if (words === undefined || /\bslow\b|--(host|queue|watch|time|all)\b|\b[A-Z]{2,}\b/.test(line)) continue;
      if (words[0] === "new") await command(words, previous);
      else steps[line] = await command(shortened(words));
    }
  }
  return steps;
}

function shortened(words: readonly string[]): string[] {
  if (words[0] === "run") return [...words];
  const isLimit = (word = "") => word === "--runs" || word === "--workers";
  const others = words.filter((word, at) => !isLimit(word) && !isLimit(words[at - 1]));
  return [...others, "--runs", words[0] === "hunt" ? "5" : "1", "--workers", "1"];
}
