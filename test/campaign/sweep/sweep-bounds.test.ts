import { describe, expect, test } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { serialExecutor } from "../../../sim/campaign/jobs/executor.ts";
import type { Outcome } from "../../../sim/campaign/jobs/job.ts";
import { withoutResult } from "../../../sim/campaign/jobs/outcome.ts";
import { noteTexts } from "../../../sim/campaign/sweep/notes.ts";
import { pageData } from "../../../sim/campaign/sweep/page.ts";
import { planOf } from "../../../sim/campaign/sweep/plan.ts";
import { CellSamples } from "../../../sim/campaign/sweep/samples.ts";
import { sweep, sweptCells } from "../../../sim/campaign/sweep/sweep.ts";
import { tableOf } from "../../../sim/campaign/sweep/table.ts";
import { scenarioOf } from "../../alerts/scenario.ts";

const TIME = "election.time";
const exactly = (ns: number): Partial<Outcome> => ({ metrics: { [`${TIME}Ns`]: ns }, qualifiers: {} });
const atLeast = (ns: number): Partial<Outcome> => ({ ...exactly(ns), qualifiers: { lowerBounds: { [TIME]: "open" } } });

function summarised(...runs: Partial<Outcome>[][]) {
  const named = runs.map((_, at) => ({ settings: { cell: "abc"[at]! }, overrides: [] }));
  const plan = { cells: named, repeat: 5, firstSeed: 0, measure: [TIME] };
  const samples = runs.map((own) => {
    const cell = new CellSamples([`${TIME}Ns`]);
    own.forEach((one, seed) => cell.add({ ...withoutResult({ index: seed, seed }, { kind: "pass" }), ...one }));
    return cell;
  });
  const cells = sweptCells(plan, samples);
  return { cells, times: cells.map(({ metrics }) => metrics[TIME]), notes: noteTexts(plan, cells) };
}

async function swept(text: string, mostEvents = 1e6) {
  const planned = planOf(scenarioOf(text), protocols, { file: "-", mostEvents });
  const report = await sweep(serialExecutor(planned.plan, { protocols }), planned.sweep, { isOver: () => false });
  return { cells: report.cells, page: pageData(planned, report, { program: "splitbrain", scenario: "-" }) };
}

describe("a sweep with lower bounds", () => {
  const known = [1, 2, 3, 4, 5].map(exactly);
  const open = [...[1, 2, 3, 4].map(exactly), atLeast(90)];

  test("marks only the statistics that the unfinished runs could change", () => {
    const { times, notes } = summarised(known, open);
    const lowerBounds = { runs: 1, statistics: ["mean", "p95", "p99", "max"] };
    expect(times[1]).toMatchObject({ measured: 5, mean: 20, p50: 3, ci95: null, lowerBounds });
    expect(notes).toEqual(["Only a lower bound is known for election.time in 1 of 5 runs of `b`: open (seed 4)."]);
    expect(summarised([atLeast(0), ...known]).times[0]?.lowerBounds?.statistics).toContain("p50");
  });

  test("bounds a difference on one side, or not at all", () => {
    expect(summarised(known, open).times[1]?.difference).toMatchObject({ mean: 17, bound: "lower", ci95: null });
    expect(summarised(open, known, open).times.map((one) => one?.difference?.bound)).toEqual([
      undefined,
      "upper",
      "unknown",
    ]);
  });

  test("flags them in the CSV file, whose columns have distinct names", () => {
    expect(tableOf(summarised([exactly(1), atLeast(9)]).cells, [TIME]).split("\n")).toEqual([
      "cellNumber,cell,seed,verdict,election.timeNs,digest,election.timeNs.isLowerBound",
      "1,a,0,pass,1,,false",
      "1,a,1,pass,9,,true",
      "",
    ]);
  });

  test("counts replicas that never converge until the end of the run", async () => {
    const { cells } = await swept(`protocol: lww-register
duration: 3s
workload: { rate: 20/s, until: 500ms }
faults: [{ at: 0s, isolate: n1 }, { at: 1s, isolate: n2 }]
experiment: { repeat: 2, measure: convergence.time }`);
    expect(cells[0]?.metrics["convergence.time"]).toMatchObject({ mean: 2e9, missing: 0, lowerBounds: { runs: 2 } });
  });
});

test("an earlier release's outcomes count with a warning, except those of aborted runs", () => {
  const old = (ns: number): Partial<Outcome> => ({ ...exactly(ns), qualifiers: undefined });
  const { times, notes } = summarised([old(4), { ...old(99), kind: "endless" }, exactly(6)]);
  expect(times[0]).toMatchObject({ mean: 5, measured: 2, missing: 1 });
  expect(notes).toEqual([
    expect.stringContaining("earlier release recorded 1 of 3"),
    expect.stringContaining("leave out 1 of 3"),
  ]);
});

test("a sweep reports aborted runs, its runs' warnings, and a requested metric without a value", async () => {
  const text = `protocol: raft
duration: 1s
faults: [{ at: 100ms, crash: leader }]
experiment: { repeat: 2, vary: { workload.rate: [10/s, 5000/s] }, measure: [availability, link.wait.max] }`;
  const { cells, page } = await swept(text, 2000);
  expect(cells.map(({ metrics }) => metrics["availability"]?.measured)).toEqual([2, undefined]);
  expect(page.notes?.join("\n")).toMatch(
    /link.wait.max has no value.*In 2 of 2 runs of `10\/s`: no fault.*leave out 2 of 2 runs of `5000\/s`/s,
  );
});

test("a sweep of a cluster that dies says so, although it measures something else", async () => {
  const { page } = await swept(`protocol: raft
duration: 3s
faults: [{ at: 1s, crash: all }]
expect: { invariants: true }
experiment: { repeat: 2, measure: messages.sent }`);
  expect(page.notes).toContainEqual(
    expect.stringMatching(/^In 2 of 2 runs: no operation .*(no expectation checks|not checked)/),
  );
});

test("a level that always held has an exact interval, and can be plotted", async () => {
  const { cells, page } = await swept(
    "protocol: raft\nduration: 1s\nexperiment: { repeat: 2, plot: { bars: linearizable } }",
  );
  expect(cells[0]?.metrics["linearizable"]?.ci95).toEqual([expect.closeTo(Math.sqrt(0.025), 9), 1]);
  expect(page.plots).toMatchObject([{ kind: "bars", metric: "linearizable" }]);
});

test("a sweep over the load plots latency against throughput without being asked", async () => {
  const { page } = await swept(
    "protocol: lww-register\nduration: 1s\nexperiment: { repeat: 1, vary: { workload.rate: [20/s, 40/s] } }",
  );
  const against = page.plots.filter((plot) => plot.against === "operations.perSecond");
  expect(against.map(({ metric }) => metric)).toEqual(["latency.p50", "latency.p99"]);
});

test.each([
  ["slices: [erly]", "there is no slice `erly`"],
  ["slices: [early], measure: election.time", "none of the measured metrics can be sliced"],
  ["plot: { cdf: latency.p50, against: availability }", "applies only to a `line` plot"],
  ["percentiles: poled", "pooled"],
])("an experiment with %s is refused", (keys, message) => {
  expect(() => scenarioOf(`protocol: raft\nslices: { early: { between: [0s, 1s] } }\nexperiment: { ${keys} }`)).toThrow(
    message,
  );
});
