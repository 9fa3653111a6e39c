// @module-tag browser
import type { Page } from "playwright-core";
import { beforeAll, expect } from "vitest";
import { troubleOf } from "../../../sim/campaign/hunt/trouble.ts";
import { readThrough } from "../../../sim/explain/reading.ts";
import type { RunResult } from "../../../sim/result/result.ts";
import { readTrace } from "../../../sim/trace/decode.ts";
import { read } from "../../house/source.ts";
import { pathTo } from "../../../viz/worker/path.ts";
import { traceOf } from "../../../viz/workerRun.ts";
import { serveViewer, slowBrowserTest } from "../browser.ts";
import { drawn, replayDrawn } from "../idle.ts";

let base = "";
/** The causal path to the stale read. */
let told: readonly { readonly event: number }[] = [];

beforeAll(async () => {
  const trace = new Uint8Array(
    await traceOf(
      { type: "run", scenario: "raft/stale-reads", source: read("scenarios/raft/stale-reads.yaml"), seed: undefined },
      () => {},
    ).arrayBuffer(),
  );
  const decoded = readTrace(trace);
  const reading = readThrough(decoded, {});
  told = pathTo(troubleOf(decoded.footer.result as RunResult, reading.waits)!, reading, decoded);
  base = await serveViewer({ stale: trace });
});

async function open(page: Page, path: string): Promise<void> {
  await page.goto(base + path);
  await replayDrawn(page);
}

const eventNumber = async (page: Page): Promise<number> =>
  Number(/event ([\d,]+)/.exec((await page.textContent(".event-number")) ?? "")?.[1]?.replaceAll(",", ""));
const sentences = (page: Page): Promise<string[]> =>
  page.locator(".transcript-line:visible .transcript-sentence").allTextContents();

slowBrowserTest(
  "a filter hides what does not match, says how much, and tells a wrong word at once; # goes to an event",
  async (page) => {
    await open(page, "stale/");
    await page.keyboard.press("/");
    await page.keyboard.type("kind:drop node:n3x");
    await expect
      .poll(() => page.textContent(".find-bar"))
      .toContain("No event in this run matches “node:n3x”. Valid values: n1, n2, n3");
    await page.keyboard.press("Backspace");
    await expect
      .poll(() => page.textContent(".find-bar"))
      .toMatch(/^[\d,]+ hidden, \d+ matches$|^[\d,]+ hidden, \d+ matches±/);
    await drawn(page);
    const shown = await sentences(page);
    expect(shown).not.toEqual([]);
    expect(shown.filter((sentence) => !/→n3 \w+ dropped: partition$/.test(sentence))).toEqual([]);
    await expect
      .poll(() => page.textContent(".view-controls .panel-caption"))
      .toMatch(/ in view; [\d,]+ hidden, \d+ matches$/);
    await page.keyboard.press("Enter");
    await expect.poll(() => page.textContent(".inspector .event-sentence")).toMatch(/→n3 \w+ dropped: partition$/);
    await page.keyboard.press("Control+A");
    await page.keyboard.type("#77");
    await page.keyboard.press("Enter");
    await expect.poll(() => eventNumber(page)).toBe(77);
    await page.keyboard.press("Backspace");
    await expect.poll(() => page.textContent(".inspector .event-sentence")).toMatch(/→n3 \w+ dropped: partition$/);
  },
);

slowBrowserTest("a bookmark's note stays text, and a link brings it back", async (page) => {
  await open(page, "stale/#e=500");
  await page.keyboard.press("b");
  await page.keyboard.type("<img src=x onerror=alert(1)> & more");
  await page.keyboard.press("Enter");
  // The address follows a little behind what is typed.
  await page.waitForFunction(() => /mark=500\b.*more/.test(location.hash));
  const other = await page.context().newPage();
  await other.goto(await page.evaluate(() => `${location.href.replace("e=500", "e=700")}`));
  await replayDrawn(other);
  await other.click(".bookmarks summary");
  await expect
    .poll(() => other.textContent(".bookmarks .menu-item:nth-child(2) strong"))
    .toBe("<img src=x onerror=alert(1)> & more");
  await other.click(".bookmarks .menu-item:nth-child(2)");
  await expect.poll(() => eventNumber(other)).toBe(500);
});

slowBrowserTest("p steps through the causal path", async (page) => {
  await open(page, "stale/");
  expect(told.length).toBeGreaterThan(2);
  for (const { event } of told) {
    await page.keyboard.press("p");
    await expect.poll(() => eventNumber(page)).toBe(event);
  }
  await expect
    .poll(() => page.textContent(".find-bar.is-way p"))
    .toBe(`Step ${told.length} of ${told.length} in the causal path`);
});
