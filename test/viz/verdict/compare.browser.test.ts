// @module-tag browser
import { readFileSync } from "node:fs";
import type { Page } from "playwright-core";
import { expect } from "vitest";
import { run as runScenario } from "../../runs.ts";
import { parse } from "../../determinism/scenarios.ts";
import { serveViewer, slowBrowserTest } from "../browser.ts";
import { drawn, replayDrawn, settled } from "../idle.ts";

/** Small, so that the page runs it quickly. Without guarantees, a change does not lengthen it. */
const text = `version: 1
name: Steady
protocol: raft
options: { mutant: local-reads }
nodes: 3
seed: 4
duration: 2s
workload: { clients: 2, rate: 50/s, until: 1500ms }
expect: { invariants: true }
guarantees: off
`;

/** The worker adds items to the menu, which moves the others. */
async function openMenu(page: Page, button: string): Promise<void> {
  await page.click(button);
  await drawn(page);
}

slowBrowserTest(
  "what if: both runs stand side by side where they part, can be changed again, saved, and sent as a link",
  async (page) => {
    const chunks: Uint8Array[] = [];
    runScenario(parse(text), { write: (bytes) => void chunks.push(bytes) });
    await page.goto(`${await serveViewer({ steady: Buffer.concat(chunks) })}steady/#t=1000000000`);
    await replayDrawn(page);
    await page.keyboard.press("1");
    await openMenu(page, "text=What if…");
    await page.click('.menu-item:has-text("Crash n1 now")');
    const headline = page.locator(".compare-divergence span");
    await expect
      .poll(() => headline.textContent())
      .toMatch(/^The runs diverge at 1\.000s, after [\d,]+ identical events: n1 crashes \(run b\)\.$/);
    await expect.poll(() => page.textContent(".compare-figures svg")).toMatch(/a: Steady.*b: .*n1 crashes/s);
    await page.setViewportSize({ width: 1366, height: 768 });
    const scroller = page.locator(".compare-scroller");
    await expect.poll(() => scroller.evaluate((one) => one.scrollHeight - one.clientHeight)).toBe(0);
    await page.click("text=Save SVG");
    const [figure] = await Promise.all([page.waitForEvent("download"), page.click(".save-figure >> text=Download")]);
    expect(readFileSync(await figure.path(), "utf8")).toMatch(/^<svg .*a: Steady.*b: .*n1 crashes/s);
    await page.click("text=Event differences");
    const current = page.locator(".compare-line.is-now");
    await expect.poll(() => current.textContent()).toContain("n1 crashes");
    await expect.poll(() => current.getAttribute("class")).toMatch(/is-alone of-b/);

    // The next event is its own, too; going back and jumping return to the first.
    await page.keyboard.press("ArrowRight");
    await expect.poll(() => current.textContent()).toContain("n1 crashes (unsynced writes are lost)");
    await expect.poll(() => page.locator(".compare-run .node.is-down").count()).toBe(1);
    await page.click(".compare-divergence button");
    await expect.poll(() => current.textContent()).toContain("fault crash");

    await page.keyboard.press("ArrowRight");
    await openMenu(page, ".compare-run.of-b .what-if summary");
    await page.click('.menu-item:has-text("Heal now")');
    await expect.poll(() => headline.textContent()).toMatch(/: all faults are healed.* \(run b\)\.$/);
    await expect
      .poll(() => page.locator(".run-tab strong").allTextContents())
      .toEqual(["Steady", "n1 crashes at 1s", "healed at 1s"]);
    await settled(page);
    const link = await page.evaluate(() => location.href);
    expect(link).toContain("&t=");

    await page.click('.run-tab > button:first-child:has-text("healed")');
    await openMenu(page, "text=What if…");
    const [file] = await Promise.all([
      page.waitForEvent("download"),
      page.click('.menu-item:has-text("Save the scenario")'),
    ]);
    const { result } = runScenario(parse(readFileSync(await file.path(), "utf8")));
    await expect.poll(() => page.textContent(".digest")).toBe(result.digest);
    expect(result.faults.map(({ fault }) => fault)).toEqual(["crash", "heal"]);

    // Who follows the link has neither run yet.
    await page.goto("about:blank");
    await page.goto(link);
    await expect.poll(() => headline.textContent()).toMatch(/: all faults are healed.* \(run b\)\.$/);
    await expect
      .poll(() => page.locator(".run-tab.is-open strong").allTextContents())
      .toEqual(["n1 crashes at 1s · Steady", "healed at 1s"]);
  },
);

// A majority is down for 2s of 5s, so about 80% of the operations succeed. `progress` needs 2s after the last fault.
const FAILING = `protocol: raft
nodes: 3
duration: 5s
workload: { rate: 20/s }
faults: [{ at: 1s, for: 2s, crash: majority }]
expect: { availability: ">= 82%", progress: { within: 2s } }`;

slowBrowserTest(
  "what if: a lengthened run keeps the original's figures and its failure, also in a link",
  async (page) => {
    const chunks: Uint8Array[] = [];
    const { result } = runScenario(parse(FAILING), { write: (bytes) => void chunks.push(bytes) });
    await page.goto(`${await serveViewer({ failing: Buffer.concat(chunks) })}failing/#t=4900000000`);
    await replayDrawn(page);
    await page.keyboard.press("1");
    await openMenu(page, "text=What if…");
    await page.click('.menu-item:has-text("Crash n1 now")');

    async function checkFigures(): Promise<void> {
      await page.waitForSelector(".compare-figures svg");
      await settled(page);
      const texts = await page.locator(".compare-figures .plot-field text").allTextContents();
      const prose = texts.join(" ");
      expect(prose).toContain("The figures cover the operations sent before 5s, when the original workload ends.");
      expect(prose.match(/availability@original is [\d.]+%, but must be >= 82%/g)).toHaveLength(2);

      // The legend of each run has a count for each outcome.
      const counts = texts.flatMap((text) => /^(\d+) (served|delayed|timed out|failed)$/.exec(text)?.[1] ?? []);
      expect(counts.reduce((sum, count) => sum + Number(count), 0)).toBe(2 * result.metrics["operations.invoked"]!);
    }
    await checkFigures();
    expect(await page.textContent(".run-tab.is-open strong")).toMatch(/^lengthened to /);

    const link = await page.evaluate(() => location.href);
    await page.goto("about:blank");
    await page.goto(link);
    await checkFigures();
  },
);

slowBrowserTest("a step goes to its event, and what if opens at the first fault", async (page) => {
  await page.goto(`${await serveViewer({})}?scenario=raft/stale-reads`);
  await replayDrawn(page);
  await page.click(".tab.of-steps");
  await page.click(':is(.step, .row-heading):visible:has-text("is isolated")');
  await expect.poll(() => page.textContent(".clock")).toBe("3.000000s");
  await page.keyboard.press("End");
  await openMenu(page, "text=What if…");
  await page.click('.menu-item:has-text("mutant")');
  await page.waitForSelector(".comparison");
  await expect.poll(() => page.textContent(".compare-clock")).toBe("3.000000s");
});

slowBrowserTest("a run that is still shown leaves the address of a coming comparison alone", async (page) => {
  await page.goto(`${await serveViewer({})}?scenario=raft/figure-8`);
  await replayDrawn(page);
  await page.evaluate(() => history.pushState(null, "", "#beside=other"));
  await page.keyboard.press("ArrowRight");
  await settled(page);
  expect(await page.evaluate(() => location.hash)).toBe("#beside=other");
});
