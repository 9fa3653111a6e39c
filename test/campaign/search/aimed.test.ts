// @module-tag extended
/** Aimed walks, on models of public bugs. Each model's source says what its fix is. */
import { spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, test } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { entryText, untestedEntries } from "../../../sim/campaign/ledger/words.ts";
import type { HuntResult } from "../../../sim/app/hunt/result.ts";
import { aimedCluster } from "../../../sim/campaign/aim/cluster.ts";
import { aimedSteps } from "../../../sim/campaign/search/budget/walks.ts";
import { featuresNeededBy } from "../../../sim/scenario/contract/features.ts";
import { generationOf, swarmPlan } from "../../../sim/campaign/swarm/plan.ts";
import { Stream } from "../../../sim/kernel/stream.ts";
import { loadFor } from "../../../sim/scenario/load.ts";
import { Dice } from "../../../sim/scenario/random/dice.ts";
import leastFinds from "../../bench/reach/least.json" with { type: "json" };
import { slow } from "../../cases.ts";
import { emptyFolder, splitbrain } from "../../cli/cli.ts";

function projectWith(bug: string): { cwd: string; fix(): void } {
  const cwd = emptyFolder();
  mkdirSync(join(cwd, "node_modules"));
  symlinkSync(resolve("."), join(cwd, "node_modules/splitbrain"));
  writeFileSync(join(cwd, "package.json"), '{ "type": "module" }');

  const source = readFileSync(`test/bench/reach/bugs/${bug}.ts`, "utf8");
  writeFileSync(join(cwd, "model.ts"), source);
  return { cwd, fix: () => writeFileSync(join(cwd, "model.ts"), source.replace("FIXED = false", "FIXED = true")) };
}

async function hunt(cwd: string, ...words: string[]): Promise<HuntResult> {
  return JSON.parse((await splitbrain(["hunt", ...words, "--workers", "1", "--json"], { cwd })).stdout);
}

test.each(["scheduler", "lock"])("%s.ts is found and shrunk, and its fix passes the file", slow, async (bug) => {
  const { cwd, fix } = projectWith(bug);
  const { failures } = await hunt(cwd, "./model.ts", "--runs", "60");
  const file = failures[0]!.scenario!;
  expect(readFileSync(join(cwd, file), "utf8").match(/^ +- \{ at:/gm)!.length).toBeLessThanOrEqual(8);
  expect((await splitbrain(["run", file, "--no-trace"], { cwd })).code).toBe(1);

  fix();
  expect((await splitbrain(["run", file, "--no-trace"], { cwd })).code).toBe(0);
});

test.each([
  ["heartbeat", "a follower that forgets what it acknowledged"],
  ["two-outages", "the longest outages of two nodes in a row"],
])("%s.ts is found: it needs %s", slow, async (bug) => {
  const { cwd, fix } = projectWith(bug);
  const { failures } = await hunt(cwd, "./model.ts", "--runs", "40");

  fix();
  expect((await splitbrain(["run", failures[0]!.scenario!, "--no-trace"], { cwd })).code).toBe(0);
});

test("a scenario's hunt takes aimed walks, or says which setting rules them out", async () => {
  const { cwd } = projectWith("scheduler");
  writeFileSync(join(cwd, "free.yaml"), "protocol: ./model.ts\nduration: 2s\n");
  writeFileSync(join(cwd, "crashes.yaml"), "protocol: ./model.ts\nfaults: [{ random: { kinds: [crash] } }]\n");

  const free = await hunt(cwd, "free.yaml", "--runs", "40");
  expect([free.verdict, Object.keys(free.searches ?? {}).includes("aimedWalks")]).toEqual(["fail", true]);
  const { ledger } = await hunt(cwd, "crashes.yaml", "--runs", "2");
  expect(untestedEntries(ledger).map(entryText)).toContain("aimed walks, because `random` is set");
}, 120_000);

test("a second copy of a client's request counts as a retry", () => {
  const copy = (from: string) => featuresNeededBy({ clog: { from, to: "n1", copy: true } }, ["c1"]);
  expect(copy("c1")).toContain("retries");
  expect(copy("n2")).not.toContain("retries");
});

test("Kafka's lossy restarts meet the options that it lists, and never its default of one in-sync replica", () => {
  const generation = generationOf(swarmPlan("kafka", protocols), protocols);
  const load = (data: object) => loadFor(protocols.kafka!, JSON.stringify(data), "s.yaml");
  const clusters = [...Array(40).keys()].map((seed) =>
    aimedCluster(generation, seed, new Dice(new Stream(`${seed}`)), load),
  );
  const minimumOf = ({ context }: (typeof clusters)[number]) => context.options["minInsyncReplicas"];
  const withCrashes = clusters.filter(({ base }) => base.faults?.some((fault) => "crash" in fault));

  expect(clusters.map(minimumOf)).toContain(1);
  expect(withCrashes.length).toBeGreaterThan(0);
  expect(withCrashes.map(minimumOf)).not.toContain(1);
});

test.each([2, 3, 4, 8])("each of %i shards has aimed walks", (shards) => {
  const aimedTurn = (seed: number) => aimedSteps({ index: seed - 1, seed }, { orders: true, time: false }) > 0;
  const positions = Array.from({ length: 100 }, (_, index) => index + 1).filter(aimedTurn);
  expect(new Set(positions.map((position) => position % shards)).size).toBe(shards);
});

test.each(Object.keys(leastFinds))("the search still reaches %s", { ...slow, timeout: 900_000 }, (bug) => {
  const { status, stdout } = spawnSync(process.execPath, ["test/bench/run.mjs", "reach", bug], { encoding: "utf8" });
  expect(stdout).toContain("FOUND");
  expect(status, stdout).toBe(0);
});
