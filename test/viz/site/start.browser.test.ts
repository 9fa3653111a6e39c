// @module-tag browser
import { beforeAll, expect } from "vitest";
import { serveViewer, slowBrowserTest } from "../browser.ts";
import { drawn, replayDrawn } from "../idle.ts";

let base = "";
beforeAll(async () => {
  base = await serveViewer({});
});

slowBrowserTest(
  "without a trace the page offers the bundled scenarios with pictures, which can be searched",
  async (page) => {
    await page.goto(base);
    await page.waitForSelector(".scenario-group");
    // A static host has no manual next to the viewer.
    expect(await page.getByRole("link", { name: "Manual" }).count()).toBe(0);
    await expect
      .poll(() => page.locator(".scenario-group h2").allTextContents())
      .toEqual(expect.arrayContaining(["Outages", "Questions", "Raft"]));
    await expect
      .poll(() => page.locator(".scenario-groups .scenario-card:has(.thumbnail)").count())
      .toBeGreaterThan(130);
    await page.setViewportSize({ width: 390, height: 844 });
    await page.reload();
    expect(await page.locator(".welcome").evaluate(({ scrollHeight }) => scrollHeight)).toBeLessThan(3 * 844);
    for (const word of ["cassandra", "sqs", "redis", "duplicate"]) {
      await page.fill(".scenario-search", word);
      await expect.poll(() => page.locator(".scenario-groups .scenario-card:visible").count()).toBeGreaterThan(0);
    }
    await page.fill(".scenario-search", "outbox every-event-twice");
    await drawn(page);
    expect(await page.textContent(".scenario-find [role=status]")).toBe("1 found");
    await page.press(".scenario-search", "Enter");
    await replayDrawn(page);
    await expect.poll(() => page.evaluate(() => location.search)).toBe("?scenario=outbox/every-event-twice");
  },
);

slowBrowserTest(
  "the tour leads through three runs, with a word where each thing stands, and can be left",
  async (page) => {
    await page.goto(base);
    await page.click("text=Take the tour");
    const titles = ["Verdicts", "The violation", "Play the story", "The timeline", "Ask what if"];
    for (const title of titles) {
      await expect.poll(() => page.textContent(".tour h2")).toBe(title);
      await expect.poll(() => page.locator(".is-toured").count()).toBe(1);
      if (title !== titles.at(-1)) await page.click(".tour >> text=Next");
    }
    await expect.poll(() => page.locator(".run-tab").count()).toBe(3);
    await page.click(".tour >> text=Done");
    await expect.poll(() => page.locator(".tour").count()).toBe(0);

    await page.click(".header .brand");
    await page.click("text=Take the tour");
    await page.waitForSelector(".tour");
    await page.keyboard.press("Escape");
    await expect.poll(() => page.locator(".tour, .is-toured").count()).toBe(0);
  },
);
