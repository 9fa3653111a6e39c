// @module-tag browser
// @module-tag extended
/** Small things that a user meets when changing and running scenarios. */
import type { Page } from "playwright-core";
import { expect } from "vitest";
import { browserTest, serveViewer, slowBrowserTest } from "../browser.ts";
import { drawn } from "../idle.ts";

async function drop(page: Page, name: string, text: string): Promise<void> {
  await page.setInputFiles("input[type=file]", { name, mimeType: "text/plain", buffer: Buffer.from(text) });
}

async function search(page: Page, text: string): Promise<void> {
  await page.keyboard.press("/");
  await drawn(page);
  await page.fill(".find-input:visible", text);
  await drawn(page);
  await page.keyboard.press("Enter");
  await drawn(page);
}

const register = (rate: number): string => `protocol: lww-register
nodes: 5
duration: 10s
workload: { rate: ${rate}/s, until: 4s }
faults: [{ at: 2s, for: 3s, isolate: n1 }]
expect: { converged: { within: 20ms } }`;

slowBrowserTest(
  "What if keeps a failing check, lengthens both runs, and follows the run that it changed",
  async (page) => {
    await page.goto(await serveViewer({}));
    await drop(page, "s.yaml", register(10));
    await page.waitForSelector(".clock");
    await drop(page, "s.yaml", register(20));
    const tabs = page.locator(".run-tab strong");
    await expect.poll(() => tabs.allTextContents()).toEqual(["s", "s (2)"]);

    // An error goes when the form changes.
    await search(page, "9.2s");
    await page.click(".what-if summary");
    await page.selectOption(".what-if-option select[aria-label=Option]", "gossipPeriod");
    await page.fill(".what-if-option input", "banana");
    await page.press(".what-if-option input", "Enter");
    await page.waitForSelector(".what-if .menu-note:has-text('banana')");
    await page.selectOption(".what-if-option select[aria-label=Option]", { index: 1 });
    expect(await page.textContent(".what-if")).not.toContain("banana");

    await page.click(".what-if .menu-item:has-text('Crash')");
    await page.waitForSelector(".compare-clock");
    await drawn(page);
    expect(await tabs.allTextContents()).toEqual([
      "s",
      "s (2)",
      "lengthened to 10.2s",
      expect.stringMatching(/crashes at 9.2s$/),
    ]);
    expect(await page.textContent(".workspace")).toContain(
      "The fault made no clear difference: the violation of converged came before it.",
    );
    expect(await page.textContent(".compare-settings")).toMatch(/^The runs differ in extra faults: [^;]*$/);
  },
);

browserTest("Enter wraps around to the first match, and a stale read shows its own key", async (page) => {
  await page.goto(await serveViewer({}));
  await drop(page, "s.yaml", register(20).replace("until: 4s", "until: 4s, keys: 3").replace("20ms", "2s"));
  await page.waitForSelector(".clock");
  await search(page, "9s");
  await search(page, "kind:fault");
  await expect.poll(() => page.textContent(".clock")).toBe("2.000000s");

  await page.selectOption(".key-choice", "k3");
  await page.getByRole("tab", { name: "What happened" }).click();
  await page.getByRole("button", { name: "Go to the next stale read" }).click();
  await drawn(page);
  const [, key] = /read (k\d)/.exec((await page.textContent(".now h2"))!)!;
  await expect.poll(() => page.locator(".key-choice option:checked").textContent()).toBe(`key ${key}`);
  expect(await page.inputValue(".key-choice")).toBe("");
});

slowBrowserTest("an experiment names its download, a phone has its legend, and a curve opens a run", async (page) => {
  await page.goto(await serveViewer({}));
  const result = { version: 1, verdict: "pass", files: { page: "out/sweep.html" } };
  await drop(page, "sweep.json", JSON.stringify(result));
  await page.getByText("Its report is out/sweep.html. Open that in a new tab").waitFor();

  const experiment = "experiment: { vary: { nodes: [3, 5] }, repeat: 2, measure: [availability] }";
  const faults = "faults: [{ at: 2s, for: 1s, crash: n1 }]";
  await drop(page, "mine.yaml", `name: My test\nprotocol: abd\nduration: 4s\n${faults}\n${experiment}`);
  await page.getByRole("button", { name: "Run the whole experiment" }).click();
  await page.getByText("Finished.").waitFor();
  expect(await page.locator(".experiment footer code").textContent()).toMatch(/^splitbrain sweep scenario\.yaml /);

  await page.setViewportSize({ width: 390, height: 844 });
  const legend = page.locator(".curve-legend li:visible");
  expect(await legend.allTextContents()).toEqual([expect.stringContaining("3"), expect.stringContaining("5")]);
  for (const item of await legend.all()) {
    const { x, width } = (await item.boundingBox())!;
    expect(x).toBeGreaterThanOrEqual(0);
    expect(x + width).toBeLessThanOrEqual(390);
  }

  await page.setViewportSize({ width: 1440, height: 900 });
  await page.locator(".over-time [data-cell='1'] path").last().dispatchEvent("click");
  await expect.poll(() => page.textContent(".run-tab.is-open")).toContain("5");
  await page.waitForSelector(".clock");
});

slowBrowserTest("the editor marks the seeds of an earlier text, and gives way to a dropped file", async (page) => {
  await page.goto(await serveViewer({}));
  await drop(page, "s.yaml", register(10));
  await page.click(".header-actions .menu summary");
  await page.click(".menu-item:has-text('Edit this scenario')");
  await page.getByLabel("Number of seeds").fill("1");
  await page.getByRole("button", { name: "Run seeds" }).click();
  await page.locator(".hunt-told", { hasText: /^1 run: / }).waitFor();
  expect(await page.isVisible(".hunt-outdated")).toBe(false);

  const text = await page.inputValue(".editor-field");
  await page.fill(".editor-field", text.replace("20ms", "2s"));
  expect(await page.isVisible(".hunt-outdated")).toBe(true);
  await page.fill(".editor-field", text);
  expect(await page.isVisible(".hunt-outdated")).toBe(false);

  await drop(page, "x.sweep.md", "# A sweep\n\n| metric | a |\n| --- | --- |\n| availability | 100% |\n");
  await page.getByText("x.sweep.md is a Markdown report").waitFor();
  expect(await page.isVisible(".bench")).toBe(false);
  await page.keyboard.press("Escape");
  await drop(page, "pod.yaml", "apiVersion: v1\nkind: Pod\nmetadata: { name: web }\n");
  await page.getByText("pod.yaml is a Kubernetes manifest").waitFor();
});
