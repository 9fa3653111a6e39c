import fc from "fast-check";
import { expect, test } from "vitest";
import { Canvas } from "../../sim/explain/figure/canvas.ts";
import { Frame } from "../../sim/explain/figure/frame.ts";
import { formatExactInstant, formatInstant, momentText, tickText } from "../../sim/text/times.ts";
import { targetOf } from "../../viz/find/target.ts";
import { secondsText } from "../../viz/live/render.ts";
import { plainText } from "../../viz/model/layout/plainText.ts";

const DAY_NS = 86_400e9;

test("the steps, the clock, the state and the ruler write an instant after 20 days alike", () => {
  const ns = 20 * DAY_NS + 3.89e9;
  const texts = [
    formatInstant(ns),
    formatExactInstant(ns),
    plainText(ns, "leaseUntil"),
    tickText(ns, 1e6),
    secondsText(ns),
  ];
  expect(new Set(texts)).toEqual(new Set(["480h0m3.890s"]));
  expect(momentText(ns)).toBe("480h0m3.890000s");
});

test("search reads back what any pane prints", () => {
  const milliseconds = fc.oneof(fc.nat(700_000), fc.nat(2e9));
  fc.assert(
    fc.property(milliseconds, (ms) => {
      const timeNs = ms * 1e6;
      for (const text of [formatInstant(timeNs), momentText(timeNs), tickText(timeNs, 1e6), secondsText(timeNs)]) {
        expect(targetOf(text), text).toMatchObject({ timeNs });
      }
    }),
  );
});

test("search reads days, as a scenario does", () => {
  expect(["20d", "1.5d", "20x"].map(targetOf)).toMatchObject([
    { timeNs: 20 * DAY_NS },
    { timeNs: 1.5 * DAY_NS },
    undefined,
  ]);
});

test.each([
  [20 * DAY_NS, ["0s", "48h", "96h", "144h"]],
  [DAY_NS, ["0s", "2h", "4h", "6h"]],
  [3600e9, ["0s", "5m", "10m", "15m"]],
  [12e9, ["0s", "1s", "2s", "3s"]],
])("a ruler over %d ns has round ticks", (untilNs, first) => {
  const canvas = new Canvas(false);
  new Frame([0, 0, 700], { fromNs: 0, untilNs }).drawAxis(canvas);
  const labels = [...canvas.markup.matchAll(/>([^<]+)<\/text>/g)].map(([, text]) => text);
  expect(labels.slice(0, 4)).toEqual(first);
});
