/** A sweep's figure over time: its bins are slices, and it is drawn for any sweep whose runs have a fault. */
import { parseXml } from "@rgrove/parse-xml";
import { expect, test } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { serialExecutor } from "../../../sim/campaign/jobs/executor.ts";
import type { Outcome } from "../../../sim/campaign/jobs/job.ts";
import { overTimeFigure } from "../../../sim/campaign/sweep/over-time.ts";
import { planOf } from "../../../sim/campaign/sweep/plan.ts";
import { sweep } from "../../../sim/campaign/sweep/sweep.ts";
import { fitted, linesOf, textWidth } from "../../../sim/explain/figure/canvas.ts";
import { overTimeSvg } from "../../../sim/explain/over-time/svg.ts";
import { run } from "../../../sim/index.ts";
import { binWidthNs } from "../../../sim/metrics/over-time.ts";
import { load } from "../../../sim/scenario/load.ts";
import { slow } from "../../cases.ts";

const SECOND = 1e9;

async function swept(text: string, done?: Map<number, Outcome>) {
  const planned = planOf(load({ text, file: "-", protocols }, {}), protocols, { file: "-", mostEvents: 1e6 });
  const outcomes: Outcome[] = [];
  const options = { isOver: () => false, done, onOutcome: (outcome: Outcome) => void outcomes.push(outcome) };
  const { cells } = await sweep(serialExecutor(planned.plan, { protocols }), planned.sweep, options);
  const figure = overTimeFigure(planned, cells);
  return { cells, outcomes, figure, text: figure && parseXml(overTimeSvg(figure)).text.replace(/\s+/g, " ") };
}

const STORE = `protocol: lww-register
nodes: 3
duration: 4s
guarantees: off
workload: { rate: 60/s, keys: 2, from: 0s, timeout: 300ms, retry: false }
`;
const CRASH = "faults: [{ at: 1s, for: 1s, crash: n1 }]\n";

test("each bin has the figures of the slice with its times", slow, async () => {
  const scenario = `${STORE}faults: [{ at: 1100ms, for: 1s, crash: n1 }]\n`;
  const { outcomes } = await swept(`${scenario}experiment: { repeat: 1 }`);
  const { originNs, widthNs, firstBin, bins, during } = outcomes[0]!.overTime!;
  // 4 s in at least 20 bins, of which the first is incomplete.
  expect([originNs, widthNs, firstBin, bins.success.length]).toEqual([1.1 * SECOND, 0.2 * SECOND, -5, 19]);

  const slices = bins.success.map((_, bin) => `b${bin}: { between: [${100 + 200 * bin}ms, ${300 + 200 * bin}ms] }`);
  const { metrics } = run(
    `version: 2\n${scenario}slices: { ${slices.join(", ")} }\nexpect: { availability@during: ">= 0%" }`,
  );
  const ofSlices = (key: (slice: string) => string, unit = 1) =>
    slices.map((_, bin) => Number((metrics[key(`b${bin}`)]! / unit).toPrecision(3)));

  expect(bins).toEqual({
    success: ofSlices((slice) => `availability@${slice}`),
    p50Us: ofSlices((slice) => `latency.p50@${slice}Ns`, 1000),
    p99Us: ofSlices((slice) => `latency.p99@${slice}Ns`, 1000),
    stale: ofSlices((slice) => `staleness.share@${slice}`),
  });
  expect(during.success).toBeCloseTo(metrics["availability@during"]!, 3);
  expect(Math.min(...(bins.success as number[]))).toBeLessThan(1);
  expect(Math.max(...(bins.stale as number[]))).toBeGreaterThan(0);
});

test.each([
  ["60 bins at most", 60, 1000, 1],
  ["50 operations in each", 20, 100, 0.5],
  ["20 bins at least", 10, 5, 0.5],
  ["a closed loop", 10, undefined, 0.2],
])("the width of a bin allows for %s", (_, seconds, perSecond, widthSeconds) => {
  expect(binWidthNs(seconds * SECOND, perSecond)).toBe(widthSeconds * SECOND);
});

test(
  "in a total outage nothing succeeds and staleness has a gap, wherever in the run the fault falls",
  slow,
  async () => {
    const { figure, text } = await swept(
      `${STORE}faults: [{ at: 1s..2s, for: 1s, crash: all }]\nexperiment: { repeat: 3 }`,
    );
    const { series, faults } = figure!.groups[0]!;
    const { success, stale } = series[0]!.levels.both.curves;
    const inFault = [...success.keys()].filter(
      (bin) => success[bin] && success[bin].timeNs > 0 && success[bin].timeNs < 0.8 * SECOND,
    );

    expect(inFault.map((bin) => [success[bin]!.high, stale[bin]])).toEqual(Array(4).fill([0, null]));
    expect(faults).toEqual([{ fromNs: expect.closeTo(0, -8), untilNs: expect.closeTo(SECOND, -8), share: 1 }]);
    expect(text).toContain("lww-register: ≥300ms");
    expect(text).toContain("From 3 runs");
  },
);

test("a queue has no panel for stale reads, and a title stays text", async () => {
  const { text } = await swept(`name: "a <b> & c"
protocol: work-queue
duration: 3s
workload: { rate: 20/s }
faults: [{ at: 1s, for: 500ms, pause: n1 }]
experiment: { repeat: 1 }`);
  expect(text).toMatch(/a <b> & c[^]*that succeed[^]*atency/);
  expect(text).not.toContain("Stale reads");
});

test("many cells are grouped by a setting, or else the figure names those that it leaves out", async () => {
  const varying = (vary: string) =>
    swept(
      `${STORE.replace("60/s", "5/s")}faults: [{ at: 1s, for: 1s, crash: n1 }]\nexperiment: { repeat: 1, vary: { ${vary} } }`,
    );

  const matrix = await varying("network.loss: [0%, 1%, 2%, 3%], nodes: [2, 3]");
  expect(matrix.figure!.groups.map(({ heading, series }) => [heading, series.length])).toEqual([
    ["nodes = 2", 4],
    ["nodes = 3", 4],
  ]);

  const row = await varying("network.loss: [0%, 1%, 2%, 3%, 4%, 5%, 6%]");
  expect(row.figure!.groups[0]!.series).toHaveLength(6);
  expect(row.text).toContain("1 cell not drawn: loss = 3%.");
});

test("a cell without a fault is drawn beside the others, and a sweep without any has no figure", async () => {
  const cells = "cells: { calm: {}, crash: { faults: [{ at: 2s, for: 1s, crash: n1 }] } }";
  const { figure, text } = await swept(`${STORE}experiment: { repeat: 1, ${cells} }`);
  expect(figure!.span).toEqual({ fromNs: -2 * SECOND, untilNs: 2 * SECOND });
  expect(text).toContain("calm: 100% without a fault");

  const healthy = await swept(`${STORE}experiment: { repeat: 1 }`);
  expect([healthy.figure, healthy.outcomes[0]!.overTime]).toEqual([undefined, undefined]);
});

test("a resumed sweep whose first runs have no bins says how many runs the figure rests on", async () => {
  const withSeeds = (repeat: number) =>
    `${STORE}faults: [{ at: 1s, for: 1s, crash: n1 }]\nexperiment: { repeat: ${repeat} }`;
  const { outcomes } = await swept(withSeeds(2));
  const older = new Map(outcomes.map((outcome) => [outcome.index, { ...outcome, overTime: undefined }]));

  expect((await swept(withSeeds(2), older)).figure).toBeUndefined();
  expect((await swept(withSeeds(3), older)).text).toContain("From 1 of 3 runs");
});

test("a long name wraps in its label, and every label stays clear of the curves and of the others", async () => {
  const prefix = "three replicas in one data centre with";
  const cells = [0, 1, 2, 3, 4, 5].map((loss) => `${prefix} ${loss}% loss: { network.loss: ${loss}% }`);
  const { figure, text } = await swept(
    `${STORE.replace("60/s", "10/s")}${CRASH}experiment: { repeat: 1, cells: { ${cells.join(", ")} } }`,
  );
  expect(text).toContain(`${prefix} 5% loss: `);

  const svg = overTimeSvg(figure!);
  const curves = [...svg.matchAll(/stroke-width="1\.[38]"[^>]* d="([^"]*)"/g)].map(([, path]) => path!);
  const rightmost = Math.max(...curves.flatMap((path) => [...path.matchAll(/([\d.]+) [\d.]+/g)].map(([, x]) => +x!)));
  const texts = [...svg.matchAll(/<text x="(\d+)" y="(\d+)"[^>]*>([^<]*)/g)];
  const column = Number(texts.find(([, , , line]) => line!.startsWith("three replicas"))![1]);
  const baselines = texts.filter(([, x]) => Number(x) === column).map(([, , y]) => Number(y));

  expect(column).toBeGreaterThan(rightmost + 10);
  expect(baselines.length).toBeGreaterThan(2 * 6 * 4);
  expect(baselines.filter((y, index) => y - (baselines[index - 1] ?? 0) < 12)).toEqual([]);
});

test("reads and writes have their own panels, and a panel of zeros becomes a line of the caption", async () => {
  // With R = 1 and W = 3, one crashed replica of three stops the writes, and no read misses an acknowledged write.
  const store = STORE.replace("lww-register", "quorum-store\noptions: { N: 3, R: 1, W: 3 }");
  const { figure, text } = await swept(`${store}${CRASH}experiment: { repeat: 1 }`);
  const { reads, writes } = figure!.groups[0]!.series[0]!.levels;

  expect(writes!.during.success).toBeLessThan(0.1);
  // Only the reads that go to the crashed replica fail: a third, on average.
  expect(reads!.during.success).toBeGreaterThan(0.4);
  expect(text).toMatch(/Reads that succeed[^]*Writes that succeed[^]*Read latency[^]*Write latency/);
  expect(text).toContain("Stale reads: 0% throughout");
  expect(text).not.toContain("share of the reads that missed");

  const onlyWrites = STORE.replace("keys: 2", "operations: { write: 1 }");
  expect((await swept(`${onlyWrites}${CRASH}experiment: { repeat: 1 }`)).text).toContain("Operations that succeed");
});

test("labels say which differences are noise, and a cell keeps its style in any set of panels", async () => {
  const store = STORE.replace("60/s", "20/s");
  const cells = "cells: { first: {}, same: {}, down: { faults: [{ at: 1s, for: 1s, crash: all }] } }";
  const { text } = await swept(`${store}${CRASH}experiment: { repeat: 5, ${cells} }`);
  expect(text).toMatch(/same: \d+% \(100% before, no clear difference[^)]*\); down: \d+% \(100% before, worse by /);

  const matrix = "vary: { network.loss: [0%, 1%, 2%, 3%], nodes: [2, 3] }";
  const { figure } = await swept(`${store}${CRASH}experiment: { repeat: 1, ${matrix} }`);
  expect(figure!.groups.map(({ series }) => series.map(({ style }) => style))).toEqual([
    [0, 2, 4, 6],
    [1, 3, 5, 7],
  ]);
});

test("a Japanese letter takes the room of two Latin ones", () => {
  expect(textWidth("一貫性")).toBe(textWidth("quorum"));
  expect(fitted("強い一貫性", textWidth("quorums"))).toBe("強い一…");
  expect(linesOf("リーダー、一貫性", textWidth("quorum") + 1)).toEqual(["リーダ", "ー、一", "貫性"]);
});

test("the figure explains the gap in which a closed loop sends nothing", async () => {
  const outage = "faults: [{ at: 1s, for: 2s, crash: all }]\nexperiment: { repeat: 1 }";
  const closed = await swept(STORE.replace("rate: 60/s", "think: 20ms").replace("300ms", "1s") + outage);
  const open = await swept(STORE + outage);

  expect(closed.text).toContain("A gap in a curve of success");
  expect(open.text).not.toContain("A gap in a curve of success");
});
