/** The rows of the bundled mutants' failures: each is one line of at most 100 columns, and counts nothing. */
import { expect, test } from "vitest";
import { failureStory } from "../../sim/diagnose/failure/find.ts";
import { rowLines } from "../../sim/explain/steps/rows.ts";
import { run } from "../runs.ts";
import { isNightly } from "../cases.ts";
import { hunts, seedsOf } from "../protocols/hunts.ts";
import { isCaught, load } from "../protocols/running.ts";

/** A mutant's own history fails early, so its story is cheap. The nightly takes the first of each protocol. */
const withHistory = Object.keys(hunts).filter((name) => hunts[name]!.scenario.includes("/mutant-histories/"));
const protocolOf = (name: string): string => name.split("/")[0]!;
const firstOfEach = withHistory.filter(
  (name) => name === withHistory.find((other) => protocolOf(other) === protocolOf(name)),
);

const IN_CI = ["lww-register/ties-not-broken", "two-phase-commit/aborts-in-doubt", "crdt-g-counter/effect-twice"];

test.each(isNightly ? firstOfEach : IN_CI)("the rows of %s fit, and count nothing", { timeout: 120_000 }, (name) => {
  const { scenario, by } = hunts[name]!;
  const mutant = name.split("/")[1];
  const seeds = Array.from({ length: seedsOf(scenario) }, (_, position) => position + 1);
  const seed = seeds.find((candidate) => isCaught(scenario, { mutant, seed: candidate }, by))!;
  const { story } = run(load(scenario, { mutant, seed }), { story: failureStory });

  expect(story?.omitted ?? "").not.toContain("a rerun that records them failed");
  const rows = story?.rows ?? [];
  if (IN_CI.includes(name)) expect(rows.length).toBeGreaterThan(2);
  const lines = rowLines(rows, 100, "    ");
  const calls = rows.filter(({ kind }) => kind === "event");
  expect(lines).toHaveLength(rows.length + rows.flatMap((row) => row.lines).length - calls.length);
  expect(lines.filter((line) => line.length > 100 || /\d (more|omitted|fields|calls)\b|#\d+ =/.test(line))).toEqual([]);
});
