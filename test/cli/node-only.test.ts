/** What Node.js alone can test of the commands whose other tests are in `npm run test:full`. */
import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { commands } from "../../sim/cli/commands/index.ts";
import { read } from "../house/source.ts";
import { coreFiles, fullGroups, LONG } from "../tiers.ts";
import { emptyFolder, root, splitbrain } from "./cli.ts";

test("`npm test` has a command-line test of every command", () => {
  const source = coreFiles
    .filter((file) => file.startsWith("test/cli/"))
    .map(read)
    .join("\n");
  expect(commands.map(({ name }) => name).filter((name) => !source.match(`\\["${name}[" ]`))).toEqual([]);
});

test("every file that is listed as long exists", () => {
  expect(LONG.filter((file) => !fullGroups.some(({ files }) => files.includes(file)))).toEqual([]);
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

test("images lists an empty cache", async () => {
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
