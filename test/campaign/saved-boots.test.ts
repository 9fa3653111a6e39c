import fc from "fast-check";
import { expect, test } from "vitest";
import { Tally } from "../../sim/campaign/hunt/tally.ts";
import type { Attempt, Result } from "../../sim/campaign/jobs/branches.ts";
import type { CampaignPlan } from "../../sim/campaign/jobs/job.ts";
import { withoutResult } from "../../sim/campaign/jobs/outcome.ts";
import { restartsOf, withSavedBoots } from "../../sim/campaign/jobs/saved-boots.ts";
import { harmRemark, remark } from "../../sim/explain/remarks/remark.ts";

const PLAN: CampaignPlan = { text: "", file: "", overrides: [], mostEvents: 1, savesBoots: true };
const JOB = { index: 0, seed: 1 };

const resultWith = (keys: readonly string[], kind: Result["kind"] = "pass"): Result => ({
  ...withoutResult(JOB, { kind }),
  remarks: keys.flatMap((key) => [remark("services.warning", key, key), harmRemark({ name: key, text: key })]),
});

const attemptOf =
  (saved: () => Result, real: () => Result): Attempt =>
  (programs) => {
    programs?.onSavedBoot?.();
    return programs?.onSavedBoot === undefined ? real() : saved();
  };

const broken = (): never => {
  throw new Error("broken");
};

test("each group of eight seeds has one run with real restarts, at varying places", () => {
  const real = [...Array(800).keys()].filter((seed) => restartsOf(PLAN, seed).length === 0);
  expect(real.map((seed) => seed >> 3)).toEqual([...Array(100).keys()]);
  expect(new Set(real.map((seed) => seed % 8)).size).toBe(8);
});

test("anything but a pass is replaced by the run with real restarts", () => {
  const real = resultWith(["real"]);
  const others = (["fail", "unknown", "endless"] as const).map((kind) => () => resultWith([], kind));
  for (const saved of [...others, broken]) {
    const attempt = attemptOf(saved, () => real);
    expect(withSavedBoots(attempt, { ...PLAN }, JOB)()).toBe(real);
  }
});

test("a run without a saved boot is not repeated, and neither is a known warning", () => {
  let runs = 0;
  const counted = (kind: Result["kind"]) => () => ((runs += 1), resultWith(["a"], kind));
  withSavedBoots(counted("fail"), { ...PLAN }, JOB)();
  expect(runs).toBe(1);
  const [plan, attempt] = [{ ...PLAN }, attemptOf(() => resultWith(["a"]), counted("pass"))];
  for (const index of [0, 1, 2]) withSavedBoots(attempt, plan, { index, seed: index })();
  expect(runs).toBe(2);
});

test("a warning counts from the first run that has it both ways, whichever worker runs what and when", () => {
  const keys = fc.subarray(["a", "b", "c"]);
  const runs = fc.array(fc.record({ saved: keys, real: keys, worker: fc.nat(2), turn: fc.nat(9) }));
  const property = fc.property(runs, (all) => {
    const [plans, tally] = [[{ ...PLAN }, { ...PLAN }, { ...PLAN }], new Tally()];
    const outcomes = [...all.entries()]
      .sort(([, a], [, b]) => a.turn - b.turn)
      .map(([index, { saved, real, worker }]) => {
        const [first, second] = [() => resultWith(saved), () => resultWith(real)];
        const job = { index, seed: index };
        return { ...withSavedBoots(attemptOf(first, second), plans[worker] as CampaignPlan, job)(), ...job };
      });
    for (const outcome of outcomes.sort((a, b) => a.index - b.index)) tally.add(outcome, outcome);
    const [harm, warning] = tally.report().remarks?.filter(({ subject }) => subject === "a") ?? [];
    const first = all.findIndex(({ saved, real }) => saved.includes("a") && real.includes("a"));
    const count = all.slice(first).filter(({ saved }) => saved.includes("a")).length;
    const reported = [warning?.seed, warning?.runs, harm?.runs];
    expect(reported).toEqual(first < 0 ? [undefined, undefined, undefined] : [first, count, count]);
  });
  fc.assert(property);
});
