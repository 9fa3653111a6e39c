// @module-tag browser
// @module-tag extended
import { readFileSync } from "node:fs";
import type { Page } from "playwright-core";
import { describe, expect } from "vitest";
import type { CellData, Figures, PlotData, SweepPage } from "../../sim/campaign/sweep/page-data.ts";
import { browserTest } from "./browser.ts";

const template = readFileSync(new URL("../../.dist/sweep.html", import.meta.url), "utf8");

/** The figures of runs with these values, of so many. */
function figuresOf(values: readonly number[], runs: number): Figures {
  const [mean, max] = [values.reduce((sum, value) => sum + value, 0) / values.length, Math.max(...values)];
  const curve = { values, shares: values.map((_, at) => (at + 1) / runs) };
  return { measured: values.length, missing: runs - values.length, mean, ci95: [Math.min(...values), max], percentiles: [{ value: mean, ci95: [mean, null] }], differences: [], curve, extreme: { value: max, seed: 1, command: "splitbrain run mine.yaml" } };
}

const RUNS = 4;

/** A page of cells, two settings wide, with one metric; of each cell the values of its runs. */
function pageOf(plot: Omit<PlotData, "metric">, values: readonly (readonly number[])[], [across, up]: readonly [readonly string[], readonly string[]]): SweepPage {
  const cells = values.map((own, at): CellData => ({ at: [Math.floor(at / up.length), at % up.length], runs: RUNS, passed: RUNS, figures: { time: own.length === 0 ? null : figuresOf(own, RUNS) } }));
  const axes = [across, up].map((of, at) => ({ path: at === 0 ? "network.loss" : "options.electionTimeout", values: of, unit: "number" as const }));
  return { title: "T", description: "", facts: [], verdict: "pass", outcomes: "", failures: [], axes, cells, comparedWith: [], metrics: { time: { unit: "duration", summary: "", extreme: "greatest", percentiles: ["p50"] } }, plots: [{ ...plot, metric: "time" }], command: "", program: "" };
}

const open = async (page: Page, data: SweepPage): Promise<void> => page.setContent(template.replace("/*data*/", () => JSON.stringify(data)));

const ms = (...values: readonly number[]): number[] => values.map((value) => value * 1e6);
const plot = { kind: "line", by: [0, 1], x: "linear", y: "linear" } as const;

describe("the page of a sweep", () => {
  browserTest("leads with a clear difference, folds equal rows, and fits a phone", async (page) => {
    const data = pageOf(plot, [ms(1), ms(2)], [["Raft", "Flexible"], ["only"]]);
    const clear = { mean: 1e6, ci95: [0.9e6, 1.1e6], pairs: RUNS, noise: { type: "clear" } };
    const cells = data.cells.map((cell, at) => {
      const time = { ...cell.figures["time"]!, differences: [at === 0 ? null : clear] } as Figures;
      return { ...cell, figures: { equal: figuresOf(ms(5), RUNS), unclear: figuresOf(ms(7 + at), RUNS), time } };
    });
    const about = data.metrics["time"]!;
    const metrics = { equal: about, unclear: about, time: about };
    await open(page, { ...data, cells, comparedWith: ["vs. first cell"], metrics });
    expect(await page.locator(".is-overview tbody th code").allTextContents()).toEqual(["time", "unclear"]);
    expect(await page.textContent(".is-equal")).toBe("The same in every cell: equal 5ms.");
    const last = (await page.locator(".is-overview td.is-different").boundingBox())!;
    expect(last.x + last.width).toBeLessThanOrEqual(390);
  }, { viewport: { width: 390, height: 844 } });

  browserTest("breaks a line where no run had a value, and marks where some had none", async (page) => {
    await open(page, pageOf(plot, [ms(1, 2, 3, 4), [], ms(3), ms(4, 5, 6, 7), ms(5, 5, 5, 5)], [["a", "b", "c", "d", "e"], ["only"]]));
    // One stretch of one point, and one of three.
    const d = (await page.locator("path.curve").getAttribute("d")) ?? "";
    expect(d.match(/M/g)).toHaveLength(2);
    await expect.poll(() => page.locator(".plot path.mark").count()).toBe(4);
    await expect.poll(() => page.locator(".plot path.mark.is-hollow").count()).toBe(1);
    await expect.poll(() => page.locator(".legend-note").textContent()).toContain("some runs had no value");
  });

  browserTest("tells curves apart by their marks' form, and not by colour alone", async (page) => {
    await open(page, pageOf({ ...plot, kind: "cdf" }, Array.from({ length: 6 }, (_, at) => ms(at + 1, at + 2, at + 3, at + 4)), [["1%", "2%"], ["a", "b", "c"]]));
    const forms = await page.locator(".legend-item path.mark").evaluateAll((marks) => marks.map((mark) => mark.getAttribute("d")));
    expect(new Set(forms).size).toBe(6);
    await expect.poll(() => page.locator(".plot path.mark").count()).toBe(18);
  });

  browserTest("outlines the fields of a heat map that have no value, and names all rows within the drawing", async (page) => {
    await open(page, pageOf({ ...plot, kind: "heat" }, [ms(1, 1, 1, 1), [], ms(3, 3), ms(4, 4, 4, 4)], [["1%", "2%"], ["150ms..300ms", "a name that is rather long"]]));
    await expect.poll(() => page.locator(".field-text").allTextContents()).toEqual(["1ms", "–", "3ms*", "4ms"]);
    await expect.poll(() => page.locator(".field.is-empty").count()).toBe(1);
    const left = (await page.locator("svg.plot").boundingBox())?.x ?? 0;
    const names = await page.locator(".axis.left text").evaluateAll((texts) => texts.map((text) => text.getBoundingClientRect().x));
    expect(Math.min(...names)).toBeGreaterThanOrEqual(left);
  });

  browserTest("has each cell's figure beside the published one, and how far it is off", async (page) => {
    const data = pageOf(plot, [ms(1, 3), ms(2, 4)], [["1%", "2%"], ["a"]]);
    const rows = [{ cell: 0, published: 2.5e6, mean: 2e6, ci95: null }, { cell: 1, published: 0, mean: 3e6, ci95: [2e6, 4e6] as const }];
    await open(page, { ...data, published: { title: "Made up", source: "Nobody 2020", notes: [], tables: [{ metric: "time", rows }] } });
    const lines = page.locator("section", { hasText: "Compared with the reference" }).locator("tbody tr");
    await expect.poll(() => lines.allTextContents()).toEqual(["1%a2.5ms2ms–-20%", "2%a0s3ms2ms to 4ms–"]);
  });

  browserTest("says under which settings runs did not pass", async (page) => {
    const data = pageOf(plot, [ms(1, 2, 3, 4), ms(2, 3, 4, 5)], [["1%", "2%"], ["a"]]);
    await open(page, { ...data, cells: data.cells.map((cell, at) => ({ ...cell, passed: at === 0 ? RUNS : 1 })) });
    const rows = page.locator("section", { hasText: "Runs that did not pass" }).locator("tbody tr");
    await expect.poll(() => rows.allTextContents()).toEqual(["2%a1 of 4"]);
  });

  browserTest("has a scale that can be read, however near to each other the values lie", async (page) => {
    const ticks = async (): Promise<string[]> => page.locator(".axis:not(.left) text").allTextContents();
    await open(page, pageOf({ ...plot, kind: "cdf", x: "log" }, [ms(2.8, 3, 6, 9)], [["1%"], ["a"]]));
    await expect.poll(() => ticks()).toEqual(["3ms", "4ms", "5ms", "6ms", "7ms", "8ms", "9ms"]);

    await open(page, pageOf({ ...plot, kind: "cdf" }, [ms(5, 5, 5, 5)], [["1%"], ["a"]]));
    await expect.poll(async () => (await ticks()).at(-1)).toBe("5ms");
  });

  browserTest("ends the axis of a share at 100%, and mentions an interval only if it draws one", async (page) => {
    const data = pageOf(plot, [[1, 1], [1, 1]], [["a", "b"], ["only"]]);
    const metrics = { time: { ...data.metrics["time"]!, unit: "ratio" as const } };
    await open(page, { ...data, metrics });
    expect((await page.locator(".axis.left text").allTextContents()).at(-1)).toBe("100%");
    expect(await page.innerText("body")).toContain("runs, with its 95% confidence interval.");
    const cells = data.cells.map((cell) => ({ ...cell, figures: { time: { ...cell.figures["time"]!, ci95: null } } }));
    await open(page, { ...data, metrics, cells });
    expect(await page.innerText("body")).not.toContain("with its 95% confidence interval");
  });

  browserTest("can be read on a telephone: a drawing is scrolled, and not made tiny", async (page) => {
    await open(page, pageOf(plot, [ms(1, 2), ms(2, 3)], [["1%", "2%"], ["a"]]));
    expect((await page.locator("svg.plot").boundingBox())?.width).toBeGreaterThan(700);
    await expect.poll(() => page.evaluate(() => document.documentElement.scrollWidth)).toBe(390);
  }, { viewport: { width: 390, height: 800 } });
});
