/** A sweep's figure over time: its bins are slices, and it is drawn for any sweep whose runs have a fault. */
import { parseXml } from "@rgrove/parse-xml";
import { expect, test } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { serialExecutor } from "../../../sim/campaign/jobs/executor.ts";
import type { Outcome } from "../../../sim/campaign/jobs/job.ts";
import { overTimeFigure } from "../../../sim/campaign/sweep/over-time.ts";
import { planOf } from "../../../sim/campaign/sweep/plan.ts";
import { sweep } from "../../../sim/campaign/sweep/sweep.ts";
import { fitted, textWidth } from "../../../sim/explain/figure/canvas.ts";
import { placeLabels } from "../../../sim/explain/over-time/labels.ts";
import { overTimeSvg } from "../../../sim/explain/over-time/svg.ts";
import { run } from "../../../sim/index.ts";
import { binWidthNs } from "../../../sim/metrics/over-time.ts";
import { load } from "../../../sim/scenario/load.ts";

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

test("each bin has the figures of the slice with its times", async () => {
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

test("in a total outage nothing succeeds and staleness has a gap, wherever in the run the fault falls", async () => {
  const { figure, text } = await swept(
    `${STORE}faults: [{ at: 1s..2s, for: 1s, crash: all }]\nexperiment: { repeat: 3 }`,
  );
  const { series, faults } = figure!.groups[0]!;
  const { success, stale } = series[0]!.curves;
  const inFault = [...success.keys()].filter(
    (bin) => success[bin] && success[bin].timeNs > 0 && success[bin].timeNs < 0.8 * SECOND,
  );

  expect(inFault.map((bin) => [success[bin]!.high, stale[bin]])).toEqual(Array(4).fill([0, null]));
  expect(faults).toEqual([{ fromNs: expect.closeTo(0, -8), untilNs: expect.closeTo(SECOND, -8), share: 1 }]);
  expect(text).toContain("lww-register: ≥300ms");
  expect(text).toContain("From 3 runs");
});

test("a queue has no panel for stale reads, and a title stays text", async () => {
  const { text } = await swept(`name: "a <b> & c"
protocol: work-queue
duration: 3s
workload: { rate: 20/s }
faults: [{ at: 1s, for: 500ms, pause: n1 }]
experiment: { repeat: 1 }`);
  expect(text).toMatch(/a <b> & c[^]*Operations that succeed[^]*Latency/);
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

test("cells whose names differ only after a label's end are numbered, and named in full", async () => {
  const prefix = "three replicas in one data centre with";
  const cells = `cells: { ${prefix} loss: { network.loss: 1% }, ${prefix} none: {} }`;
  const { text } = await swept(`${STORE}faults: [{ at: 1s, for: 1s, crash: n1 }]\nexperiment: { repeat: 1, ${cells} }`);

  expect(text).toMatch(/\(1\) three replicas[^:]*…: [^]*\(2\) three replicas[^:]*…: /);
  expect(text).toContain(`(1) ${prefix} loss`);
  expect(text).toContain(`(2) ${prefix} none`);
});

test("a Japanese letter takes the room of two Latin ones", () => {
  expect(textWidth("一貫性")).toBe(textWidth("quorum"));
  expect(fitted("強い一貫性", textWidth("quorums"))).toBe("強い一…");
});

test("the figure explains the gap in which a closed loop sends nothing", async () => {
  const outage = "faults: [{ at: 1s, for: 2s, crash: all }]\nexperiment: { repeat: 1 }";
  const closed = await swept(STORE.replace("rate: 60/s", "think: 20ms").replace("300ms", "1s") + outage);
  const open = await swept(STORE + outage);

  expect(closed.text).toContain("A gap in the first panel");
  expect(open.text).not.toContain("A gap in the first panel");
});

test("six labels with one target stay in the panel, and do not overlap", () => {
  const panel = { left: 0, right: 600, top: 0, bottom: 120 };
  const areas = placeLabels(Array(6).fill({ width: 320, target: { x: 590, y: 120 } }), panel, []);
  const tops = areas.map(({ top }) => top).sort((a, b) => a - b);

  expect(areas.every(({ right, bottom }) => right <= 600 && bottom <= 120)).toBe(true);
  expect(tops.slice(1).every((top, index) => top - tops[index]! >= 15)).toBe(true);
});
