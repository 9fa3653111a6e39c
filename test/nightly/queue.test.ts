// @module-tag extended
import { spawnSync } from "node:child_process";
import { cpSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { slow } from "../cases.ts";
import { emptyFolder } from "../cli/cli.ts";
import { ROOT } from "../house/source.ts";
// @ts-expect-error It has no declarations.
import { batchesOf, queueOf, statusOf } from "./order.mjs";
import { begin, type ItemState, resultOf, store } from "./results.mjs";

afterEach(() => void vi.useRealTimers());

/** Stores the results in the given order, a second apart. */
function nightWith(results: [item: string, state: ItemState, differences?: object][]) {
  const night = { folder: emptyFolder(), commit: "new", seed: "7", size: "2", budgetMs: 60_000 };
  vi.useFakeTimers();
  for (const [item, state, differences] of results) {
    store({ ...night, ...differences }, item, state);
    vi.advanceTimersByTime(1000);
  }
  return night;
}

test("the queue starts with items without a result, goes on with the oldest, and repeats no pass", () => {
  const night = nightWith([
    ["e", "passed", { commit: "old" }],
    ["d", "passed", { seed: "6" }],
    ["c", "passed"],
    ["b", "failed"],
    ["a", "passed", { size: "50" }],
  ]);
  expect(queueOf(night, [..."abcdef"])).toEqual([..."fedba"]);
  expect(statusOf(night, [..."abcdef"])).toEqual({
    passed: [..."acd"],
    failed: ["b"],
    skipped: [],
    unfinished: [],
    outstanding: [..."ef"],
  });
});

test("an item that outlasts half of the budget goes to the back, and one that started late keeps its place", () => {
  const night = nightWith([["old", "passed", { commit: "old" }]]);
  begin(night, "long");
  vi.advanceTimersByTime(20_000);
  begin(night, "late");
  vi.advanceTimersByTime(20_000);
  expect(queueOf(night, ["long", "old", "late"])).toEqual(["late", "old", "long"]);
});

test("only consecutive items of one kind share a process", () => {
  expect(batchesOf(["a1", "a2", "b1", "a3"], (item: string) => item[0])).toEqual([["a1", "a2"], ["b1"], ["a3"]]);
});

function nightly(folder: string, flags: string, cwd = ROOT) {
  const args = ["test/nightly/queue.mjs", "--results", folder, "--seed", "5", ...flags.split(" ")];
  const env = { ...process.env, SPLITBRAIN_TEST_BUILD: "0", SPLITBRAIN_TEST_CPU_LOG: undefined };
  return spawnSync(process.execPath, args, { cwd, encoding: "utf8", env });
}

const [FIFO, LOG] = ["test/data/fifo.test.ts", "test/data/log.test.ts"];

test("a nightly stores each file's result with its commit, and the next one runs only what is left", () => {
  const folder = emptyFolder();
  expect(nightly(folder, `--files ${FIFO}`)).toMatchObject({ status: 0 });
  const first = resultOf(folder, FIFO)!;
  const head = spawnSync("git", ["rev-parse", "HEAD"], { cwd: ROOT, encoding: "utf8" }).stdout;
  expect([first.state, first.seed, first.commit.slice(0, 8)]).toEqual(["passed", "5", head.slice(0, 8)]);

  const both = `--files ${FIFO} --files ${LOG}`;
  expect(nightly(folder, `${both} --minutes 0`).stdout).toContain(`Outstanding: 1\n  simulator: 1, such as ${LOG}\n`);
  expect(nightly(folder, both)).toMatchObject({ status: 0, stdout: expect.stringContaining("2 of 2 passed") });
  expect(resultOf(folder, FIFO)).toEqual(first);

  store({ ...first, folder }, LOG, "failed");
  const again = `FAILED: npm run nightly -- --parts simulator --files ${LOG} --seed 5 --cases 2\n`;
  expect(nightly(folder, `${both} --minutes 0`)).toMatchObject({ status: 1, stdout: expect.stringContaining(again) });
});

/** A checkout with the nightly's scripts, one worker, and one file for each body of a test, run in order of name. */
function checkoutWith(bodies: Record<string, string>): string {
  const cwd = emptyFolder();
  const scripts = ["queue.mjs", "options.mjs", "order.mjs", "parts.mjs", "results.mjs", "recorder.ts"];
  for (const file of ["tiers.mjs", "cpu-seconds.txt", ...scripts.map((name) => `nightly/${name}`)])
    cpSync(join(ROOT, "test", file), join(cwd, "test", file));
  symlinkSync(join(ROOT, "node_modules"), join(cwd, "node_modules"), "junction");
  const config = `export default { test: {
    globals: true, tags: [{ name: "core" }], isolate: false, maxWorkers: 1, reporters: ["./test/nightly/recorder.ts"],
    sequence: { sequencer: class { sort = (files) => files.toSorted((a, b) => a.moduleId.localeCompare(b.moduleId)) } },
  } };`;
  writeFileSync(join(cwd, "test/vitest.config.ts"), config);
  writeFileSync(join(cwd, ".gitignore"), "*");
  for (const [name, body] of Object.entries(bodies))
    writeFileSync(join(cwd, `test/${name}.test.ts`), `test("it", async () => { ${body} });`);
  spawnSync("git", ["init"], { cwd });
  spawnSync("git", "-c user.name=test -c user.email=test@example.com commit --allow-empty -m empty".split(" "), {
    cwd,
  });
  return cwd;
}

test(
  "a file that kills its worker, leaves an unhandled error or has an unknown tag fails, and the queue goes on",
  slow,
  () => {
    const cwd = checkoutWith({
      a: 'process.kill(process.pid, "SIGKILL")',
      b: 'Promise.reject(new Error("stray")); await new Promise((done) => setTimeout(done))',
      c: "",
      d: ["/*", "@module-tag", "unknown */"].join(" "),
    });
    const folder = emptyFolder();
    expect(nightly(folder, "--files test/", cwd).status).toBe(1);
    const states = [..."abcd"].map((name) => resultOf(folder, `test/${name}.test.ts`)?.state);
    expect(states).toEqual(["failed", "failed", "passed", "failed"]);
  },
);

test("a budget that ends before any result is no pass", () => {
  const stdout = expect.stringContaining("0 of 1 passed");
  expect(nightly(emptyFolder(), `--files ${FIFO} --minutes 0.001`)).toMatchObject({ status: 3, stdout });
});

test.each([
  ["--files test/nowhere", "starts with test/nowhere"],
  [`--files ${FIFO} --results package.json/results`, "cannot store results in"],
  ["--minutes 1h", "--minutes takes a number"],
])("%s is refused", (flags, message) => {
  expect(nightly(emptyFolder(), flags)).toMatchObject({ status: 2, stderr: expect.stringContaining(message) });
});
