import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { emptyFolder, splitbrain } from "../cli/cli.ts";

async function created(name: string): Promise<string> {
  const cwd = emptyFolder();
  await splitbrain(["new", "architecture", name], { cwd });
  return cwd;
}

async function resultIn(cwd: string, file: string): Promise<any> {
  return JSON.parse((await splitbrain(["run", file, "--json", "--no-trace"], { cwd })).stdout);
}

// The manual's page runs the sixth example, dual-write.
test.each([
  ["retry-queue", "search ends with the values of db"],
  ["stale-fill", "cache ends with the values of db"],
  ["lagging-replica", "search ends with the values of db"],
  ["double-charge", "ledger ends with the values of orders"],
  ["retry-storm", undefined],
])("%s fails, and its fixed design passes with every check", async (name, invariant) => {
  const cwd = await created(name);
  const broken = await resultIn(cwd, `${name}.yaml`);
  expect([broken.verdict, broken.violations[0]?.invariant]).toEqual(["fail", invariant]);
  const fixed = await resultIn(cwd, `${name}-fixed.yaml`);
  expect([fixed.verdict, fixed.notAsked ?? []]).toEqual(["pass", []]);
});

test("a hunt lengthens runs that are too short for follows, and a forgotten yield* is reported at its line", async () => {
  const cwd = await created("lagging-replica");
  const short = ["lagging-replica-fixed.yaml", "--set", "duration=5s"];
  expect((await splitbrain(["run", ...short, "--no-trace"], { cwd })).stdout).toContain("search receives every change");
  const { stdout } = await splitbrain(["hunt", ...short, "--runs", "1", "--workers", "1", "--json"], { cwd });
  expect(JSON.parse(stdout)).toMatchObject({ verdict: "pass" });
  expect(stdout).not.toContain("search receives every change");

  const path = join(cwd, "lagging-replica.ts");
  const source = readFileSync(path, "utf8").replace("yield* search.write", "search.write");
  writeFileSync(path, source);
  const line = source.split("\n").findIndex((text) => text.includes("search.write")) + 1;
  const { code, stderr } = await splitbrain(["run", "lagging-replica.yaml", "--no-trace"], { cwd });
  expect([code, stderr]).toEqual([2, expect.stringMatching(`lagging-replica.ts:${line}:\\d+: .indexer.db. calls`)]);
});
