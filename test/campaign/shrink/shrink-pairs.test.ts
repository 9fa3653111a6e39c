// @module-tag extended
/**
 * A shrunk failure is still the user's bug: the fixed design passes the file.
 *
 * Each folder in `pairs` has `s.yaml`, which fails, and `fix`, with one `path=value` a line that makes it pass.
 */
import { cpSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { readData, sectionOf, timeOf, without, writeData } from "../../../sim/campaign/shrink/data.ts";
import { shrink } from "../../../sim/campaign/shrink/shrink.ts";
import { seconds } from "../../../sim/kernel/time.ts";
import { isNightly, slow } from "../../cases.ts";
import { emptyFolder, root, splitbrain } from "../../cli/cli.ts";
import { coreMutants, hunts, seedThatCatches } from "../../protocols/hunts.ts";
import { load } from "../../protocols/running.ts";
import { attempt, registry } from "../shrink-support.ts";

const PAIRS = join(root, "test/campaign/pairs");

function copyOf(pair: string): string {
  const folder = emptyFolder();
  cpSync(join(PAIRS, pair), folder, { recursive: true });
  mkdirSync(join(folder, "node_modules"), { recursive: true });
  symlinkSync(root, join(folder, "node_modules/splitbrain"), "junction");
  return folder;
}

const read = (cwd: string, file: string): string => readFileSync(join(cwd, file), "utf8");

async function json(cwd: string, ...args: string[]) {
  return JSON.parse((await splitbrain([...args, "--json"], { cwd })).stdout);
}

/** Shrinks `s.yaml`, and returns the name of the result. */
async function shrunkFile(cwd: string): Promise<string> {
  const { scenario, reproduced } = await json(cwd, "shrink", "s.yaml", "--workers", "1", "--out", ".");
  expect(reproduced).toBe(true);
  return scenario;
}

async function expectFixToPass(cwd: string, file: string): Promise<void> {
  const fix = read(cwd, "fix").trim().split(/\r?\n/);
  for (const settings of [fix, [...fix, `duration=${readData(read(cwd, "s.yaml"))["duration"]}`]]) {
    const { verdict } = await json(cwd, "run", file, "--no-trace", ...settings.flatMap((line) => ["--set", line]));
    expect(verdict, read(cwd, file)).toBe("pass");
  }
}

const durationNsOf = (cwd: string, file: string): number => timeOf(readData(read(cwd, file))["duration"])!;

test.each(readdirSync(PAIRS))("the fix of %s passes its shrunk file, also if the run goes on", slow, async (pair) => {
  const cwd = copyOf(pair);
  await expectFixToPass(cwd, await shrunkFile(cwd));
});

/** These violate safety within 4 s. The others fail a check that needs the end of the run. */
const SAFETY_PAIRS = [
  "lww-roaming-clients",
  "lww-skew-sticky",
  "own-memory-store",
  "own-wall-clock-stamps",
  "quorum-monotonic-reads-flaky",
  "quorum-one-one-slow",
  "raft-lease-drift",
  "replica-set-secondary-reads",
];

test.each(isNightly ? readdirSync(PAIRS) : SAFETY_PAIRS)(
  "the fix of %s passes what 20 s shrink to",
  slow,
  async (pair) => {
    const cwd = copyOf(pair);
    writeFileSync(join(cwd, "s.yaml"), writeData({ ...readData(read(cwd, "s.yaml")), duration: "20s" }));

    const file = await shrunkFile(cwd);
    await expectFixToPass(cwd, file);
    if (SAFETY_PAIRS.includes(pair)) expect(durationNsOf(cwd, file)).toBeLessThan(seconds(10));
  },
);

test("a change that only postpones the violation by a timeout fails the file that was cut", async () => {
  const cwd = copyOf("../postponed");
  const file = await shrunkFile(cwd);
  expect(durationNsOf(cwd, file)).toBeLessThan(seconds(15));

  // The standby waits 2.5 s, so twice that is further than the 2 s that any cut run keeps.
  const { verdict, violations } = await json(cwd, "run", file, "--no-trace", "--set", "options.takeoverMs=5000");
  expect([verdict, violations[0].invariant]).toEqual(["fail", "one primary"]);
});

test("the seed beside a failure is that of its file, and the JSON keeps the first one", slow, async () => {
  const cwd = copyOf("lww-roaming-clients");
  const args = ["shrink", "s.yaml", "--workers", "1", "--out", "."];

  const { stdout } = await splitbrain(args, { cwd });
  const { seed } = readData(readFileSync(join(cwd, "s-shrunk.failure.yaml"), "utf8"));
  expect(seed).toBeGreaterThan(1);
  expect(stdout).toContain(`(seed ${seed})`);

  expect(JSON.parse((await splitbrain([...args, "--json"], { cwd })).stdout).seed).toBe(1);
});

const mutants = isNightly ? Object.keys(hunts) : coreMutants.slice(0, 2);

test.each(mutants)("the correct form of %s passes its shrunk file", async (mutant) => {
  const { scenario: file, by } = hunts[mutant]!;
  const seed = seedThatCatches(mutant, { lean: true })!;
  const scenario = load(file, { seed, mutant });
  const data = readData(scenario.source);
  const source = JSON.stringify({ ...data, seed, options: { ...sectionOf(data, "options"), mutant: scenario.mutant } });

  const { failures } = attempt(source);
  const target = failures.find(({ name }) => by.includes(name)) ?? failures[0]!;
  const budget = { mostAttempts: 150, mostEvents: 200_000 };
  const { text, outcome } = await shrink(source, { attempt, protocols: registry, target, ...budget });

  const shrunk = readData(text);
  const correct = attempt({ ...shrunk, options: without(sectionOf(shrunk, "options"), "mutant") });
  expect([outcome.kind, correct.kind], text).toEqual(["fail", "pass"]);
});
