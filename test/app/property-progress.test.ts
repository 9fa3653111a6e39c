import { expect, test } from "vitest";
import { progressPrinter } from "../../sim/app/property/progress.ts";

function linesOf(runs: number, secondsPerRun: number): string[] {
  const lines: string[] = [];
  let nowSeconds = 100;
  const onRun = progressPrinter(
    "lock",
    runs,
    () => nowSeconds,
    (line) => lines.push(line),
  );
  for (let done = 1; done <= runs; done += 1) {
    nowSeconds += secondsPerRun;
    onRun(done);
  }
  return lines;
}

test("a property prints its progress after five seconds, and then every ten", () => {
  expect(linesOf(30, 1)).toEqual([
    '"lock": 5 of 30 runs done, about 25 s left',
    '"lock": 15 of 30 runs done, about 15 s left',
    '"lock": 25 of 30 runs done, about 5 s left',
  ]);
});

test("a property of under five seconds prints nothing", () => {
  expect(linesOf(40, 0.1)).toEqual([]);
});
