/**
 * A shrunk failure is still the user's bug: the fixed design passes the file.
 *
 * Each folder in `pairs` has `s.yaml`, which fails, and `fix`, with one `path=value` a line that makes it pass.
 */
import { cpSync, mkdirSync, readdirSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { readData, sectionOf, without } from "../../sim/campaign/shrink/data.ts";
import { shrink } from "../../sim/campaign/shrink/shrink.ts";
import { isNightly } from "../cases.ts";
import { emptyFolder, root, splitbrain } from "../cli/cli.ts";
import { coreMutants, hunts, seedThatCatches } from "../protocols/hunts.ts";
import { load } from "../protocols/running.ts";
import { attempt, registry } from "./shrink-support.ts";

const PAIRS = join(root, "test/campaign/pairs");

function copyOf(pair: string): string {
  const folder = emptyFolder();
  cpSync(join(PAIRS, pair), folder, { recursive: true });
  mkdirSync(join(folder, "node_modules"), { recursive: true });
  symlinkSync(root, join(folder, "node_modules/splitbrain"), "junction");
  return folder;
}

test.each(readdirSync(PAIRS))("the fix of %s passes its shrunk file, also if the run goes on", async (pair) => {
  const cwd = copyOf(pair);
  const read = (file: string): string => readFileSync(join(cwd, file), "utf8");
  const json = async (...args: string[]) => JSON.parse((await splitbrain([...args, "--json"], { cwd })).stdout);

  const { scenario, reproduced } = await json("shrink", "s.yaml", "--workers", "1", "--out", ".");
  expect(reproduced).toBe(true);

  const fix = read("fix").trim().split(/\r?\n/);
  for (const settings of [fix, [...fix, `duration=${readData(read("s.yaml"))["duration"]}`]]) {
    const { verdict } = await json("run", scenario, "--no-trace", ...settings.flatMap((line) => ["--set", line]));
    expect(verdict, read(scenario)).toBe("pass");
  }
});

test("the seed beside a failure is that of its file, and the JSON keeps the first one", async () => {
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
