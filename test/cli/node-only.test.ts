/** What Node.js alone can test of the commands whose other tests are in `npm run test:full`. */
import { existsSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { commands } from "../../sim/cli/commands/index.ts";
import { coreFiles, cpuSecondsOf, fullGroups, recordedLongFiles } from "../tiers.ts";
import { emptyFolder, root, splitbrain } from "./cli.ts";
import { isWindows } from "../platform.ts";

const TRACE = ".splitbrain/s-seed1.trace";

/** A command line, its exit code, and part of its output. Each may use the files of those before it. */
const SESSION: readonly (readonly [string, number, string])[] = [
  ["new scenario other", 0, "other.yaml"],
  ["list protocols", 0, "lww-register"],
  ["describe lww-register", 0, "lww-register"],
  ["run s.yaml", 1, "✗ linearizable"],
  ["check .splitbrain/s-seed1.history.jsonl", 1, "linearizable"],
  [`logs ${TRACE}`, 0, "n1"],
  [`diff ${TRACE} ${TRACE}`, 0, "events"],
  ["sweep s.yaml --runs 1", 1, "latency.p90"],
  ["shrink s.yaml", 1, "linearizable"],
];

/** The other commands need more than one line, and these files run them. */
const IN_CORE = {
  ...Object.fromEntries(["hunt", "keep", "regressions", "images", "maelstrom"].map((name) => [name, "node-only"])),
  assess: "assess",
  explain: "explain",
  explore: "explore",
  export: "export-data",
  mutate: "mutate",
  view: "view",
};
const IN_FULL = { debug: "debug/commands", worker: "queue", merge: "merge" };

test("the commands of a short session work on each other's files", async () => {
  const cwd = emptyFolder();
  writeFileSync(
    join(cwd, "s.yaml"),
    `version: 1
protocol: lww-register
duration: 1s
workload: { rate: 40/s, keys: 1 }
faults: [{ at: 0s, isolate: n1 }]
expect: [linearizable]
experiment: { measure: [p90] }`,
  );
  for (const [line, code, part] of SESSION)
    expect
      .soft(await splitbrain(line.split(" "), { cwd }), line)
      .toMatchObject({ code, stdout: expect.stringContaining(part) });
});

test("every command is in that session, or has a test file in the tier that is listed for it", () => {
  const tested = [...SESSION.map(([line]) => line.split(" ")[0]), ...Object.keys({ ...IN_CORE, ...IN_FULL })];
  expect(tested.toSorted()).toEqual(commands.map(({ name }) => name).toSorted());
  const filesOf = (table: object) =>
    expect.arrayContaining(Object.values(table).map((name) => `test/cli/${name}.test.ts`));
  expect(coreFiles).toEqual(filesOf(IN_CORE));
  expect(fullGroups.flatMap(({ files }) => files)).toEqual(filesOf(IN_FULL));
});

test("nearly every file of `npm test` has a recorded time: otherwise, update test/cpu-seconds.txt", () => {
  expect(coreFiles.filter((file) => cpuSecondsOf(file) === undefined).slice(40)).toEqual([]);
});

test("every long file in test/cpu-seconds.txt exists: a renamed one would join `npm test`", () => {
  expect(recordedLongFiles.filter((file) => !existsSync(join(root, file!)))).toEqual([]);
});

test("maelstrom passes a correct node and fails a broken one", async () => {
  const node = join(root, "test/maelstrom/nodes/node.mjs");
  const flags = "--virtual -w unique-ids --node-count 2 --time-limit 2 --rate 20 unique-ids".split(" ");
  const run = (...more: string[]) =>
    splitbrain(["maelstrom", "test", "--bin", node, ...flags, ...more], { cwd: emptyFolder() });
  expect(await run()).toMatchObject({ code: 0 });
  expect(await run("broken")).toMatchObject({ code: 1 });
});

test("a kept failure fails `regressions`", async () => {
  const cwd = emptyFolder();
  const scenario = {
    version: 1,
    protocol: "lww-register",
    nodes: 3,
    duration: "10s",
    workload: { rate: "50/s", keys: { count: 1 }, clients: 3 },
    expect: { linearizable: true },
  };
  writeFileSync(join(cwd, "s.yaml"), JSON.stringify(scenario));
  expect(await splitbrain(["hunt", "s.yaml", "--runs", "3", "--out", "found"], { cwd })).toMatchObject({ code: 1 });
  const found = (end: string) => `found/${readdirSync(join(cwd, "found")).find((name) => name.endsWith(end))}`;
  expect(await splitbrain(["keep", found(".failure.yaml")], { cwd })).toMatchObject({ code: 0 });
  expect(await splitbrain(["regressions"], { cwd })).toMatchObject({ code: 1 });
});

test.skipIf(isWindows)("images lists an empty cache", async () => {
  const cwd = emptyFolder();
  const { stdout } = await splitbrain(["images", "--json"], { cwd, env: { XDG_CACHE_HOME: cwd } });
  expect(JSON.parse(stdout).images).toEqual([]);
});

test.each([
  [["debug", "raft/steady"], /real program/],
  [["worker"], /needs --queue/],
])("%j says what it needs", async (args, message) => {
  expect(await splitbrain(args, { cwd: emptyFolder() })).toMatchObject({
    code: 2,
    stderr: expect.stringMatching(message),
  });
});
