// @module-tag core
/** Each command once, with nothing but Node.js. Their other tests are in `npm run test:full`. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { commands } from "../../sim/cli/commands/index.ts";
import { emptyFolder, root, splitbrain } from "./cli.ts";
import { folderWith, moduleWith, withModule } from "./hunting.ts";
import { viewHere } from "./viewing.ts";
import { isWindows } from "../platform.ts";

const SCENARIO = `version: 1
protocol: lww-register
duration: 1s
workload: { rate: 40/s, keys: 1 }
faults: [{ at: 0s, isolate: n1 }]
expect: [linearizable]
experiment: { measure: [p90] }`;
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
  [`explain ${TRACE} --runs 2`, 1, "linearizable"],
  [`export ${TRACE} --to link`, 0, "#"],
  ["explore abd --mutant reads-store-nothing", 1, "linearizable"],
  ["hunt lww-register --runs 1 --out shard", 0, "PASS"],
  ["merge shard", 0, "PASS"],
  ["hunt s.yaml --runs 1 --out found", 1, "linearizable"],
  ["keep found/s-seed1.failure.yaml", 0, "regressions"],
  ["regressions", 1, "linearizable"],
  ["assess abd --runs 1 --no-remedies --workers 1 --set workload.rate=2/s", 0, "power cut"],
];

/** These need more than one line, and have a test below. */
const OTHERS = ["images", "maelstrom", "mutate", "view", "debug", "worker"];

test("the commands of a short session work on each other's files", async () => {
  const cwd = folderWith({ "s.yaml": SCENARIO });
  for (const [line, code, part] of SESSION)
    expect
      .soft(await splitbrain(line.split(" "), { cwd }), line)
      .toMatchObject({ code, stdout: expect.stringContaining(part) });
});

test("every command is tested here", () => {
  const tested = [...SESSION.map(([line]) => line.split(" ")[0]), ...OTHERS];
  expect([...new Set(tested)].toSorted()).toEqual(commands.map(({ name }) => name).toSorted());
});

test("view serves the replay", async () => {
  const { url } = await viewHere(["s.yaml"], folderWith({ "s.yaml": SCENARIO }));
  expect(await (await fetch(url)).text()).toContain("<title>Splitbrain");
});

test("mutate reports which check catches a mutant", async () => {
  const source = moduleWith("if (request.attempt < 0) throw new Error('no attempt is negative');");
  const cwd = folderWith({ "mine.js": source, "mine.yaml": withModule });
  const { stdout } = await splitbrain("mutate mine.yaml --file mine.js:10 --runs 1 --workers 1 --json".split(" "), {
    cwd,
  });
  const caught = { by: expect.any(String), message: expect.stringContaining("no attempt is negative") };
  expect(JSON.parse(stdout).mutants).toContainEqual(
    expect.objectContaining({ caught: expect.objectContaining(caught) }),
  );
});

test("maelstrom passes a correct node and fails a broken one", async () => {
  const node = join(root, "test/maelstrom/nodes/node.mjs");
  const flags = "--virtual -w unique-ids --node-count 2 --time-limit 2 --rate 20 unique-ids".split(" ");
  const run = (...more: string[]) =>
    splitbrain(["maelstrom", "test", "--bin", node, ...flags, ...more], { cwd: emptyFolder() });
  expect(await run()).toMatchObject({ code: 0 });
  expect(await run("broken")).toMatchObject({ code: 1 });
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
