// @module-tag browser
import type { Page } from "playwright-core";
import { beforeAll, expect } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { parseScenario } from "../../../sim/scenario/parse.ts";
import { run } from "../../runs.ts";
import { packScenario } from "../../../viz/model/navigation/origin.ts";
import { serveViewer, slowBrowserTest } from "../browser.ts";
import { replayDrawn, settled } from "../idle.ts";
import { smallStore } from "../small-store.ts";

const text = smallStore(5);

const resultOf = (seed: number) =>
  run(
    parseScenario(text, {
      file: "small.yaml",
      protocols: (name) => protocols[name],
      protocolNames: Object.keys(protocols),
      seed,
    }),
  ).result;

let base = "";
beforeAll(async () => {
  base = await serveViewer({});
});

async function choose(page: Page, item: string): Promise<void> {
  await replayDrawn(page);
  await page.click(".header-actions .menu summary");
  await page.click(`.menu-item:has-text("${item}")`);
}

slowBrowserTest(
  "a scenario is edited, with the command line's words at each mistake, and tried with other seeds",
  async (page) => {
    await page.goto(`${base}?run#run=${await packScenario(`# A small store\n${text}`)}&seed=7`);
    await choose(page, "Edit this scenario");
    await expect.poll(() => page.inputValue(".editor-field")).toBe(text.replace("seed: 5", "seed: 7"));
    await page.fill(".editor-field", text.replace("duration:", "duraton:"));
    await expect
      .poll(() => page.textContent(".bench-mistakes li"))
      .toMatch(/^7:1unknown key duraton, did you mean duration\?Change to duration$/);
    await settled(page);
    await page.click('.bench-mistakes button:has-text("Change to duration")');
    await expect.poll(() => page.inputValue(".editor-field")).toBe(text);
    await expect.poll(() => page.textContent(".bench-told")).toBe("No errors");

    const seeds = [1, 2, 3, 4, 5, 6];
    const results = seeds.map(resultOf);
    const failed = seeds.filter((_, at) => results[at]!.verdict === "fail");
    // One press is enough where others are under way.
    await page.fill('[aria-label="Number of seeds"]', "2000");
    await page.click(".hunt .primary-button");
    await expect.poll(() => page.textContent(".hunt .primary-button")).toBe("Stop");
    await page.fill('[aria-label="Number of seeds"]', String(seeds.length));
    await page.click(".hunt .primary-button");
    await expect
      .poll(() => page.textContent(".hunt-told"))
      .toContain(`6 runs: ${6 - failed.length} passed, ${failed.length} failed. Estimated failure rate: `);
    await expect.poll(() => page.locator(".hunt-kind .seed-button").allTextContents()).toEqual(failed.map(String));
    await page.click(".hunt-kind .seed-button >> nth=0");
    await expect.poll(() => page.textContent(".run-tab.is-open")).toContain(`A small store`);
    await expect.poll(() => page.textContent(".digest")).toBe(results[failed[0]! - 1]!.digest);
    // What was typed is kept, also where the page is loaded anew.
    await page.goBack();
    await expect.poll(() => page.textContent(".run-facts")).toContain("seed 7");
    await expect.poll(() => page.evaluate(() => location.hash)).toContain("seed=7");
    await page.reload();
    await choose(page, "Edit this scenario");
    await expect.poll(() => page.inputValue(".editor-field")).toBe(text);
    await page.keyboard.press("Escape");
    await expect.poll(() => page.isVisible(".bench")).toBe(false);
    await expect.poll(() => page.workers().length).toBe(1);
  },
);
