import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { emptyFolder, splitbrain } from "../cli.ts";

test("a shard's journal has forward slashes in its paths, on any operating system", async () => {
  const cwd = emptyFolder();
  const file = join("a", "b", "small.yaml");
  mkdirSync(join(cwd, "a", "b"), { recursive: true });
  writeFileSync(
    join(cwd, file),
    "version: 1\nprotocol: abd\nduration: 2s\nworkload: { rate: 10 }\nassert: [linearizable]\n",
  );
  await splitbrain(["hunt", file, "--runs", "2", "--shard", "1/2"], { cwd });
  const journal = readFileSync(join(cwd, ".splitbrain/small-seed1.shard1of2.hunt.jsonl"), "utf8");
  expect(journal).toContain('"folder":"a/b"');
  expect(journal).toContain('"file":"a/b/small.yaml"');
});
