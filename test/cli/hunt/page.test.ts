/** The page of a hunt of services, and the workflow that uploads it. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { progressSentence } from "../../../sim/cli/hunt/page-progress.ts";
import type { HuntResult } from "../../../sim/app/hunt/result.ts";
import { foreignPackagesError } from "../../../sim/cli/output/foreign-packages.ts";
import { folderWith } from "../../services/compose/support.ts";
import { splitbrain } from "../cli.ts";

test("shards and their merge write a page, in which the user's text stays text", async () => {
  const cwd = folderWith({
    "api.mjs": `import http from "node:http"; http.createServer((_, response) => response.end("<img src=x>")).listen(80);`,
    "test.mjs": `import assert from "node:assert";
      export const client = () => fetch("http://api", { signal: AbortSignal.timeout(200) });
      export const check = async () => assert.fail(await (await fetch("http://api")).text());`,
    "s.yaml": "{ version: 1, name: <b>shop</b>, services: { api: { run: api.mjs } }, test: test.mjs, duration: 4s }",
  });
  const summary = join(cwd, "summary.md");
  const hunt = await splitbrain(["hunt", "s.yaml", "--runs", "1", "--workers", "1", "--shard", "1/1"], { cwd });
  expect(hunt.code, hunt.stdout).toBe(1);
  const env = { GITHUB_STEP_SUMMARY: summary };
  await splitbrain(["merge", ".splitbrain", "--out", "all", "--reporter", "github"], { cwd, env });
  const page = readFileSync(join(cwd, "all/s-seed1.hunt.html"), "utf8");
  expect(page).toContain("&lt;img src=x&gt;");
  expect(page).not.toMatch(/<(img|b>|script)/);
  expect(existsSync(join(cwd, "all", /href="([^"]+)"/.exec(page)?.[1] ?? "none"))).toBe(true);
  expect(page).toMatch(/check<\/td>.*failed in 1 run<[^]*held in 1 run</);
  expect(page).toContain("not the attempts to shrink");
  expect(readFileSync(summary, "utf8")).toMatch(/^ {4}check \(seed 1\)$/m);
  // Outside a code block, Markdown takes a tag for HTML unless a backslash precedes it.
  expect(readFileSync(summary, "utf8").replace(/^ {4}.*/gm, "")).not.toMatch(/(?<!\\)</);
});

test.each([
  [5, 1, "too early"],
  [100, 76, "a longer hunt may find more"],
  [100, 75, "a change to the test"],
])("after %i runs with the last new behaviour in run %i: %s", (runs, run, words) => {
  expect(progressSentence({ runs, discoveries: [{ run, count: 1 }] } as unknown as HuntResult)).toContain(words);
});

test("`new ci` hunts the project's scenarios, and installs what they need", async () => {
  const cwd = folderWith({
    "sim/it's.yaml": "{ version: 1, folder: .., services: { db: { redis: {} }, api: { command: no-such-server } } }",
    "stack.yaml": "{ version: 1, compose: . }",
    "compose.yaml": "services: { a: { image: a } }",
    "regressions/old.yaml": "{ version: 1, compose: .. }",
    "requirements.txt": "",
  });
  const { stdout } = await splitbrain(["new", "ci"], { cwd });
  expect(stdout).toMatch(/npm pack[^]*installs no-such-server/);
  const { on, jobs } = parse(readFileSync(join(cwd, ".github/workflows/hunt.yaml"), "utf8"));
  expect(Object.keys(on)).toContain("pull_request");
  expect(jobs.hunt.strategy.matrix.scenario).toEqual(["sim/it's.yaml", "stack.yaml"]);
  const commands = (job: any): string => job.steps.map(({ run }: any) => run).join("\n");
  expect(commands(jobs.hunt)).toMatch(/gcc libc6-dev redis-server[^]*pip install[^]*--time "\$TIME".*--pull --build/);
  expect(commands(jobs.hunt)).toContain('splitbrain run "./$SCENARIO" --no-trace --pull --build');
  expect(commands(jobs.regressions)).toContain("splitbrain regressions --pull --build");
});

test.each([
  ["pytest -q e2e", { "requirements.txt": "" }, "python -m pip install -r requirements.txt pytest"],
  [
    "python3 -m pytest",
    { "tests/requirements-dev.txt": "" },
    "python -m pip install -r tests/requirements-dev.txt pytest",
  ],
  [".venv/bin/pytest", {}, ".venv/bin/python -m pip install pytest"],
])("`new ci` installs all that `%s` needs for one Python", async (client, files, install) => {
  const cwd = folderWith({ ...files, "s.yaml": JSON.stringify({ version: 1, compose: ".", test: { client } }) });
  await splitbrain(["new", "ci"], { cwd });
  const { jobs } = parse(readFileSync(join(cwd, ".github/workflows/hunt.yaml"), "utf8"));
  const commands: string[] = jobs.hunt.steps.flatMap(({ run }: { run?: string }) => run ?? []);
  expect(commands.filter((one) => /pytest|pip/.test(one))).toEqual([install]);
});

test("the dev container of a Python project without a package.json gets Splitbrain, pytest and Docker", async () => {
  const scenario = "{ version: 1, compose: ., test: { client: pytest } }";
  const cwd = folderWith({ "s.yaml": scenario, "splitbrain-1.0.0.tgz": "" });
  await splitbrain(["new", "devcontainer"], { cwd });
  const { postCreateCommand, features } = JSON.parse(
    readFileSync(join(cwd, ".devcontainer/devcontainer.json"), "utf8"),
  );
  expect(postCreateCommand).toMatch(/^npm install --no-save .\/splitbrain-1.0.0.tgz && .*pip install .*pytest$/);
  expect(Object.keys(features).join()).toContain("docker-outside-of-docker");
});

test("packages for another platform are named as the cause", () => {
  const manifestWith = (name: string) =>
    join(folderWith({ [`@esbuild/${name}/package.json`]: "" }), "esbuild/package.json");
  expect(foreignPackagesError(manifestWith("aix-ppc64"))?.message).toContain("installed for aix-ppc64");
  expect(foreignPackagesError(manifestWith(`${process.platform}-${process.arch}`))).toBeUndefined();
});
