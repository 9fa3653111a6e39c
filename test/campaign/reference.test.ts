import { readFileSync, readdirSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { serialExecutor } from "../../sim/campaign/jobs/executor.ts";
import { cellsOf } from "../../sim/campaign/sweep/matrix.ts";
import { isPublishedTable } from "../../sim/campaign/sweep/published.ts";
import { compareWith, readReference } from "../../sim/campaign/sweep/reference.ts";
import { CellSamples } from "../../sim/campaign/sweep/samples.ts";
import { sweep, type SweptCell } from "../../sim/campaign/sweep/sweep.ts";
import { percentile } from "../../sim/campaign/statistics/sample.ts";
import { InputError } from "../../sim/scenario/reading/diagnostics.ts";
import { parseScenario } from "../../sim/scenario/parse.ts";
import { slow } from "../cases.ts";

const folder = new URL("../../scenarios/experiments/", import.meta.url);
const bundled = (name: string): ReturnType<typeof readReference> => readReference(name, `${name}.csv`, readFileSync(new URL(`reference/${name}.csv`, folder), "utf8"));

describe("the bundled figures", () => {
  const curves = readdirSync(new URL("reference/", folder)).filter((file) => !isPublishedTable(readFileSync(new URL(`reference/${file}`, folder), "utf8")));

  it.each(curves)("%s say what they are and where they come from", (file) => {
    const reference = bundled(file.replace(".csv", ""));
    expect(reference.source).toMatch(/\d{4}/);
    expect(reference.title).not.toBe("");
    expect(reference.curves.length).toBeGreaterThan(1);
  });

  it("have what the text of the paper says of Figure 16", () => {
    const { curves } = bundled("raft-2014-figure-16");
    const curve = (label: string) => curves.find((one) => one.label === label)!;
    // “a median downtime of 287 ms” with 5 ms of randomness, “the worst-case completion time (over 1000 trials) was 513 ms” with 50 ms.
    expect(Math.round(percentile(curve("150ms..155ms").steps.values, 500) / 1e6)).toBe(287);
    expect(Math.round((curve("150ms..200ms").steps.values.at(-1) as number) / 1e6)).toBe(512);
    // “without randomness … consistently took longer than 10 seconds”.
    expect(curve("150ms..150ms").steps.values[0]).toBeGreaterThan(10e9);
    expect(curves.map(({ trials }) => trials)).toEqual([100, 1000, 1000, 1000, 1000, 1000]);
    // “with an election timeout of 12–24 ms, it takes only 35 ms on average to elect a leader (the longest trial took 152 ms)”.
    const [short] = bundled("raft-2014-figure-16-scale").curves;
    const values = [...short!.steps.values];
    expect([Math.round(values.reduce((sum, value) => sum + value, 0) / values.length / 1e6), Math.round(values.at(-1)! / 1e6)]).toEqual([35, 152]);
  });
});

const table = `# title: Made up
# source: Nobody 2020
# metric: latency.p50
# unit: ms
# by: nodes
3,5
10,
30,7
20,5
40,6
`;

function cellOf(nodes: string, values: readonly (number | null)[]): SweptCell {
  const samples = new CellSamples(["latency.p50Ns"]);
  values.forEach((value, index) => samples.add({ index, seed: index, kind: "pass", digest: "", events: 0, virtualNs: 0, failures: [], faults: {}, covered: [], metrics: { "latency.p50Ns": value } }));
  return { settings: { nodes }, runs: samples.runs, kinds: samples.kinds, metrics: {}, samples };
}

describe("a table of published figures", () => {
  it("is trials in columns, in the metric's own unit, and in any order", () => {
    const { curves, by, metric, title } = readReference("made", "made.csv", table);
    expect([by, metric, title]).toEqual(["nodes", "latency.p50", "Made up"]);
    expect(curves.map(({ label, trials, steps }) => [label, trials, [...steps.values], [...steps.shares]])).toEqual([
      ["3", 4, [10e6, 20e6, 30e6, 40e6], [0.25, 0.5, 0.75, 1]],
      ["5", 3, [5e6, 6e6, 7e6], [1 / 3, 2 / 3, 1]],
    ]);
  });

  it("is compared with the cell that has the curve's setting", () => {
    const reference = readReference("made", "made.csv", table);
    const [same, half] = compareWith(reference, [cellOf("3", [10e6, 20e6, 30e6, 40e6]), cellOf("5", [5e6, 8e6, 9e6]), cellOf("7", [1])]);
    expect([same?.distance, half?.distance]).toEqual([0, expect.closeTo(2 / 3, 12)]);
    expect(same?.quantiles.find(({ quantile }) => quantile === 0.5)).toEqual({ quantile: 0.5, reference: 20e6, measured: 20e6 });
    expect(compareWith(reference, [cellOf("9", [1])])).toEqual([]);
  });

  it("counts runs without a value as later than all others", () => {
    const reference = readReference("made", "made.csv", table);
    const [one] = compareWith(reference, [cellOf("3", [10e6, 20e6, null, null])]);
    expect(one?.distance).toBe(0.5);
    expect(one?.quantiles.map(({ measured }) => measured)).toEqual([10e6, 10e6, 20e6, null, null, null, null]);
  });

  it("may come from a spreadsheet, and say no more of itself than it must", () => {
    const { title, source, curves } = readReference("ours.csv", "ours.csv", "\uFEFF# metric: latency.p50\r\n# unit: ms\r\nours\r\n2\r\n3\r\n");
    expect([title, source, [...curves[0]!.steps.values]]).toEqual(["ours.csv", "", [2e6, 3e6]]);
  });

  it.each([
    ["by Excel", ["# title: Made up,,", '"# source: Nobody, 2020",,', "# metric: latency.p50,,", "# unit: ms,,", "# by: nodes,,", "Times to answer,,", "3,5,", "1.00E+01,,", "30,7,", "2.00E+01,5,", "40,6,", ",,"]],
    ["where decimal commas are usual", ["# title: Made up;", "# source: Nobody, 2020;", "# metric: latency.p50;", "# unit: s;", "# by: nodes;", "3;5", "0,01;", "0,03;0,007", "0,02;0,005", "0,04;0,006"]],
  ])("is the same when it was saved %s", (_, lines) => {
    const saved = readReference("made", "made.csv", lines.join("\r\n"));
    expect(saved).toEqual({ ...readReference("made", "made.csv", table), source: "Nobody, 2020" });
  });

  it("has no figure where a spreadsheet had none, and says so", () => {
    expect(() => readReference("made", "made.csv", table.replace("10,\n", "#N/A,1\n"))).toThrow(/made\.csv:7:1: expected a number, found `#N\/A`[^]*leave the cell empty/);
  });

  it("has the quantiles of a curve by their shares, though some are left out and the lines in any order", () => {
    const { curves } = readReference("made", "made.csv", table.replace(/3,5[\s\S]*/, "quantile,3,5\n99%,90,80\n25%,,10\n50%,20,30\n"));
    expect(curves.map(({ steps }) => [[...steps.shares], [...steps.values]])).toEqual([[[0.5, 0.99], [20e6, 90e6]], [[0.25, 0.5, 0.99], [10e6, 30e6, 80e6]]]);
  });

  it("may be quantiles, which are compared where they are known", () => {
    const reference = readReference("made", "made.csv", table.replace(/3,5[\s\S]*/, "quantile,3\n25%,10\n50%,20\n100%,50\n").replace("# by", "# trials: 400\n# by"));
    const [one] = compareWith(reference, [cellOf("3", [10e6, 15e6, 30e6, 40e6])]);
    expect([one?.trials, one?.distance]).toEqual([400, 0]);
    expect(one?.quantiles).toEqual([{ quantile: 0.25, reference: 10e6, measured: 10e6 }, { quantile: 0.5, reference: 20e6, measured: 15e6 }, { quantile: 1, reference: 50e6, measured: 40e6 }]);
  });

  it.each([
    ["10,\n", "10\n", "this line has 1 cell, but the header has 2", 7],
    ["10,\n", "10,x\n", "expected a number, found `x`", 7],
    ["# unit: ms", "# unit: weeks", "unknown unit `weeks`: use ns, us, ms, s or %", 4],
    ["latency.p50", "latancy.p50", "unknown metric `latancy.p50`, did you mean `latency.p50`?", 3],
    ["# unit: ms\n", "", "a table of durations needs a unit: add a line such as `# unit: ms`", 3],
    ["# metric: latency.p50\n", "", "the reference table names no metric: add a line such as `# metric: election.time`", 1],
  ])("with %j as %j is refused: %s", (from, to, message, line) => {
    try {
      readReference("made", "made.csv", table.replace(from, to));
    } catch (error) {
      expect(error).toBeInstanceOf(InputError);
      expect((error as InputError).diagnostics).toMatchObject([{ file: "made.csv", line, message }]);
      return;
    }
    throw new Error("nothing was refused");
  });
});

/** A bundled experiment with few runs, in this thread. */
async function swept(name: string, repeat: number): Promise<ReturnType<typeof compareWith>> {
  const text = readFileSync(new URL(`${name}.yaml`, folder), "utf8");
  const { experiment } = parseScenario(text, { file: name, protocols: (protocol) => protocols[protocol], protocolNames: Object.keys(protocols) });
  const { axes, measure, reference, text: base } = experiment!;
  const executor = serialExecutor({ text: base, file: name, overrides: [], mostEvents: 1e7, measure: ["election.timeNs"] }, { protocols });
  const { cells } = await sweep(executor, { cells: cellsOf(axes), repeat, firstSeed: 1, measure }, { isOver: () => false });
  return compareWith(bundled(reference!), cells);
}

describe("elections beside what was published", () => {
  it("have the wide-area times of Ongaro's simulator, with five, four and three nodes up", slow, async () => {
    const comparisons = await swept("wan-elections", 300);
    // All is specified, so chance alone may tell them apart: with 300 runs by 0.08 in one of twenty cases.
    expect(comparisons.map(({ distance, criticalDistance }) => distance < criticalDistance!)).toEqual([true, true, true]);
    for (const { quantiles } of comparisons) {
      const median = quantiles.find(({ quantile }) => quantile === 0.5)!;
      expect(Math.abs(median.measured! / median.reference - 1)).toBeLessThan(0.04);
    }
  });

  it("have the medians of Figure 16 to within a tenth, from 5 ms of randomness on", slow, async () => {
    const comparisons = await swept("election-timeout", 60);
    const medians = comparisons.map(({ settings, quantiles }) => {
      const { reference, measured } = quantiles.find(({ quantile }) => quantile === 0.5)!;
      return { timeout: settings["options.electionTimeout"], off: measured! / reference - 1 };
    });
    expect(medians.map(({ timeout }) => timeout)).toEqual(["150ms..151ms", "150ms..155ms", "150ms..175ms", "150ms..200ms", "150ms..300ms"]);
    for (const { timeout, off } of medians.slice(1)) expect(Math.abs(off), timeout).toBeLessThan(0.1);
    // One millisecond is a world of its own: votes are split again and again, for a second and more.
    expect(Math.abs(medians[0]!.off)).toBeLessThan(0.5);
  });
});
