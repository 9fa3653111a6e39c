/** Journals, failure files and caches outside the place in which they were written. */
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ensureEntry } from "../../../sim/guests/programs/cache.ts";
import { Project } from "../../../sim/guests/programs/stacks/project.ts";
import { splitbrain } from "../../cli/cli.ts";
import { folders } from "../../guests/async/support.ts";

const folderWith = folders();
const SCENARIO = "version: 1\nservices: { api: { run: ./api.cjs } }\ntest: ./test.mjs\nduration: 3s\n";
const FILES = {
  "s.yaml": SCENARIO,
  "api.cjs": `require("http").createServer((_, response) => response.end()).listen(80);`,
  "test.mjs": `export const setup = () => void setTimeout(() => { throw new Error("stray"); }, 1);
    export const client = async () => void (await fetch("http://api/", { signal: AbortSignal.timeout(300) }));
    export const check = async () => (await fetch("http://api/")).ok;`,
};
const HUNT = ["hunt", "s.yaml", "--seed", "7", "--workers", "1", "--json"];

test(
  "shards of two checkouts merge and resume in a third, with the warnings of their runs",
  { timeout: 120_000 },
  async () => {
    const cwd = folderWith(FILES);
    for (const shard of ["1/2", "2/2"]) {
      const checkout = folderWith(FILES);
      await splitbrain([...HUNT, "--runs", "2", "--shard", shard, "--out", join(cwd, "all")], { cwd: checkout });
      rmSync(checkout, { recursive: true });
    }
    const merged = JSON.parse((await splitbrain(["merge", "all", "--json"], { cwd })).stdout);
    expect(merged).toMatchObject({ runs: 2, warnings: [expect.stringMatching(/^in 2 runs .*stray/)] });
    const resumed = await splitbrain([...HUNT, "--runs", "3", "--resume"], { cwd });
    expect(JSON.parse(resumed.stdout)).toMatchObject({ runs: 3 });
    expect(resumed.stderr).toContain("resuming after 2 runs");
  },
);

test("a downloaded failure is kept in its project, and refused elsewhere", { timeout: 120_000 }, async () => {
  const downloads = folderWith({ "ci/bug.yaml": `# source: "../s.yaml"\n${SCENARIO}folder: ..\n` });
  const keepIn = async (cwd: string) => (await splitbrain(["keep", join(downloads, "ci/bug.yaml")], { cwd })).code;
  for (const other of [folderWith({}), folderWith({ "s.yaml": SCENARIO })])
    expect([await keepIn(other), existsSync(join(other, "regressions/bug.yaml"))]).toEqual([2, false]);
  const cwd = folderWith(FILES);
  expect(await keepIn(cwd)).toBe(0);
  const { code, stdout } = await splitbrain(["regressions", "--nearby", "1"], { cwd });
  expect([code, stdout]).toEqual([
    0,
    expect.stringContaining("warning: in 2 runs (first with seed 1), the test did not catch"),
  ]);
});

test.each([
  ["left alone", () => {}, "first"],
  ["removed", (file: string) => rmSync(file), "second"],
  ["truncated", (file: string) => writeFileSync(file, ""), "second"],
])("a cache entry whose file was %s", (_, damage, contents) => {
  const entry = join(folderWith({}), "entry");
  ensureEntry(entry, (draft) => writeFileSync(join(draft, "file"), "first"));
  damage(join(entry, "file"));
  ensureEntry(entry, (draft) => writeFileSync(join(draft, "file"), "second"));
  expect(readFileSync(join(entry, "file"), "utf8")).toBe(contents);
});

test("a project's folder `internal` is its own code, and Go's is not", () => {
  const project = new Project({ project: "/shop", isImage: false, realPathsOf: () => [] });
  const files = ["/shop/internal/store.go", "shop/internal/store.go", "internal/poll/fd.go", "/shop/vendor/pq/conn.go"];
  expect(files.map((file) => project.isLibrary({ file, line: 1, name: "" }))).toEqual([false, false, true, true]);
});
