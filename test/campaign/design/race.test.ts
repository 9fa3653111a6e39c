import { expect, test } from "vitest";
import { marginOf } from "../../../sim/campaign/design/certainty.ts";
import type { DesignSweep } from "../../../sim/campaign/design/design.ts";
import { resistantRival } from "../../../sim/campaign/design/hunt-findings.ts";
import { race } from "../../../sim/campaign/design/race.ts";
import { rankingOf } from "../../../sim/campaign/design/ranking.ts";
import type { Job, Outcome } from "../../../sim/campaign/jobs/job.ts";
import { Streams } from "../../../sim/kernel/stream.ts";
import { failureNamed, passed, PuppetExecutor } from "../outcomes.ts";

type Run = (cell: number, job: Job) => Partial<Outcome>;

function planFor(length: number, sign: 1 | -1 = 1, losses: string[] = [], isShare = false): DesignSweep {
  const cells = Array.from({ length }, (_, cell) => ({
    settings: {},
    overrides: [],
    label: String(cell),
    losses: losses.map((name) => ({ name, overrides: [{ path: "lost", value: name }] })),
  }));
  const objective = { metric: "y", key: "y", sign, isShare };
  const against = { metric: "x", key: "x", sign: 1, isShare } as const;
  const design = {
    chooses: true,
    objective,
    against,
    tolerance: 0.01,
    failoverNs: 0,
    variants: 1 + losses.length,
    impossible: [],
  };
  return { cells, repeat: 10, firstSeed: 1, measure: [], design };
}

const outcomes =
  (plan: DesignSweep, run: Run) =>
  (job: Job): Outcome => ({
    ...passed(job.index),
    seed: job.seed,
    qualifiers: { unmet: [] },
    ...run(job.index % plan.cells.length, job),
  });

async function ranked(plan: DesignSweep, run: Run) {
  const executor = { width: 1, run: async (job: Job) => outcomes(plan, run)(job) };
  const raced = await race(executor, plan, { isOver: () => false });
  const ranking = rankingOf(plan, raced);
  const standings = ranking.rows.toSorted((a, b) => a.cell - b.cell).map(({ standing }) => standing);
  return { ...ranking, standings, runs: raced.candidates.map(({ runs }) => runs.flat().length) };
}

/** Exponential with mean 1, which is more skewed than the t-test assumes. */
const noise = (trial: number, { index }: Job): number => -Math.log(1 - new Streams(trial).get(`${index}`).double());
const y = (value: number): Partial<Outcome> => ({ metrics: { y: value } });
const fails = (name: string): Partial<Outcome> => ({
  ...y(1),
  kind: "fail",
  failures: [failureNamed(name)],
  qualifiers: { unmet: [{ name, verdict: "fail" }] },
});

test.each([2, 5])("%i equal designs with independent noise tie in at least 90 of 100 trials", async (cells) => {
  let ties = 0;
  for (let trial = 0; trial < 100; trial += 1)
    if ((await ranked(planFor(cells), (_, job) => y(noise(trial, job)))).tied.length === cells - 1) ties += 1;
  expect(ties).toBeGreaterThanOrEqual(90);
});

test("a lead of three standard deviations wins outright in at least 18 of 20 trials", async () => {
  let wins = 0;
  for (let trial = 0; trial < 20; trial += 1) {
    const { standings } = await ranked(planFor(3), (cell, job) => y((cell === 1 ? 0 : 3) + noise(trial, job)));
    if (standings.join() === "behind,best,behind") wins += 1;
  }
  expect(wins).toBeGreaterThanOrEqual(18);
});

test("a design that is worse on every seed does not tie, however noisy it is", async () => {
  const plan = planFor(2);
  const latest = { ...plan, design: { ...plan.design, revision: 2 } } as const;
  const { standings } = await ranked(latest, (cell, job) => y(cell === 0 ? 1 : job.index % 14 === 1 ? 1000 : 2));
  expect(standings).toEqual(["best", "behind"]);
});

test("a rare harm does not tie with none", async () => {
  const plan = planFor(2);
  const latest = { ...plan, design: { ...plan.design, revision: 2 } } as const;
  expect((await ranked(latest, (_, { index }) => y(Number(index === 31)))).standings).toEqual(["best", "behind"]);
});

test("a lowest setting that fails one run in ten does not win", async () => {
  const plan = planFor(3);
  const objective = { ...plan.design.objective, setting: { numbers: [1, 2, 3], unit: "count" } } as const;
  const latest = { ...plan, repeat: 1, design: { ...plan.design, objective, revision: 2 } } as const;
  const { standings, best } = await ranked(latest, (cell, { index }) =>
    cell === 0 && index === 30 ? fails("y") : y(1),
  );
  expect(standings).toEqual(["missed", "best", "behind"]);
  // 1 - 0.05^(1/30)
  expect(marginOf(best!)).toMatch(/After 30 passing seeds, .* up to 9.5% of runs/);
});

test("a rival that violates an invariant in its hunt is not recommended", async () => {
  const plan = planFor(3);
  const limits = { zeroLimits: ["lost"], unguaranteedZeros: ["lost"], hunt: [{ path: "random", value: "{}" }] };
  const design = { ...plan.design, revision: 2, huntRuns: 20, variants: 21 } as const;
  const hunted = { ...plan, design, cells: plan.cells.map((cell) => ({ ...cell, ...limits })) };
  const ranking = await ranked(hunted, (cell, { overrides = [] }) => ({
    ...(overrides.length > 0 && cell < 2 && fails(cell === 0 ? "lost" : "invariants")),
    metrics: { y: cell + 1, lost: 0 },
  }));
  expect([ranking.best?.cell, resistantRival(hunted, ranking)?.cell]).toEqual([0, 2]);
});

test("a large search spends one run on each cell that is clearly behind", async () => {
  const { runs, best } = await ranked(planFor(200), (cell, job) => y(100 + 20 * cell + noise(1, job)));
  expect([best?.cell, runs]).toEqual([0, [20, 20, ...Array(198).fill(1)]]);
});

test("only fresh seeds decide between the leaders", async () => {
  const { best } = await ranked(planFor(2), (cell, { seed }) => y(cell === 1 ? 10 : seed <= 10 ? 1 : 12));
  expect([best?.cell, best?.objective?.value]).toEqual([1, 10]);
});

test("a dropped cell returns when the leaders miss a constraint late, or in a loss", async () => {
  const run: Run = (cell, { seed, overrides }) =>
    (cell < 2 ? seed === 20 : cell < 40 && overrides?.[0]?.value === "us") ? fails("linearizable") : y(1 + cell);
  const { best, verdict } = await ranked(planFor(60, 1, ["eu", "us"]), run);
  expect([best?.cell, best?.isConfirmed, best?.hasAllLosses, verdict]).toEqual([40, true, true, "pass"]);
});

const bound = { qualifiers: { unmet: [], lowerBounds: { y: "it timed out" } } };

test.each<[string, Partial<Outcome>, string, string]>([
  ["an unknown check", { kind: "unknown" }, "pass", "unknown"],
  ["an aborted run", { kind: "endless" }, "pass", "unknown"],
  ["a lower bound", bound, "pass", "unknown"],
  ["no value", { metrics: {} }, "pass", "unknown"],
  ["a missed constraint", fails("availability"), "pass", "fail"],
  ["a violated invariant", fails("invariants"), "fail", "fail"],
])("a cell with %s never wins", async (_, flaw, withOther, alone) => {
  const run: Run = (cell, { seed }) => ({ ...y(1 + cell), ...(cell === 0 && seed === 7 && flaw) });
  expect(await ranked(planFor(2), run)).toMatchObject({ best: { cell: 1 }, verdict: withOther });
  expect(await ranked(planFor(1), run)).toMatchObject({ best: undefined, verdict: alone });
});

test("a lower bound can win a maximum, and may be better than a winner above it", async () => {
  expect((await ranked(planFor(2, -1), (cell) => (cell ? { ...y(2), ...bound } : y(1)))).standings).toEqual([
    "behind",
    "best",
  ]);
  expect((await ranked(planFor(2, -1), (cell) => (cell ? { ...y(1), ...bound } : y(2)))).standings).toEqual([
    "best",
    "unknown",
  ]);
});

test("99.5% does not tie with 99.9%", async () => {
  const { standings } = await ranked(planFor(2, -1, [], true), (cell) => y(cell ? 0.999 : 0.995));
  expect(standings).toEqual(["behind", "best"]);
});

test("the frontier has exactly the qualified cells that no other dominates", async () => {
  const stream = new Streams(3).get("points");
  const coordinate = (): number => Math.floor(20 * stream.double());
  const points = Array.from({ length: 80 }, coordinate).map((x) => ({ x, y: 20 - x + coordinate() }));
  const { rows } = await ranked(planFor(80), (cell) => ({ ...(cell < 20 && fails("slo")), metrics: points[cell]! }));
  const qualified = points.slice(20);
  const wanted = qualified.filter((a) => !qualified.some((b) => b.x <= a.x && b.y <= a.y && b.x + b.y < a.x + a.y));
  const found = rows.filter(({ isOnFrontier }) => isOnFrontier).sort((a, b) => a.cell - b.cell);
  expect(found.map(({ cell }) => points[cell])).toEqual(wanted);
});

test.each([0, 5, 30, 70])(
  "interrupted after %i runs on four workers, it resumes to the same ranking",
  async (limit) => {
    const plan = planFor(8, 1, ["eu"]);
    const run: Run = (cell, job) => y(cell + noise(2, job));
    const done = new Map<number, Outcome>();
    const executor = new PuppetExecutor(4, outcomes(plan, run), (count) => count - 1);
    const first = await race(executor, plan, {
      isOver: () => done.size >= limit,
      onOutcome: (one) => done.set(one.index, one),
    });
    expect(rankingOf(plan, first)).toMatchObject({ best: undefined, verdict: "unknown" });
    const resumed = await race(executor, plan, { isOver: () => false, done });
    const whole = await ranked(plan, run);
    expect(rankingOf(plan, resumed).rows).toEqual(whole.rows);
    expect(executor.asked).toHaveLength(whole.runs.reduce((sum, runs) => sum + runs));
  },
);
