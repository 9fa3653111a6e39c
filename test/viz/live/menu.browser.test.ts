// @module-tag browser
import type { Page } from "playwright-core";
import { beforeAll, expect } from "vitest";
import { browserTest, serveViewer, slowBrowserTest } from "../browser.ts";
import { drawn } from "../idle.ts";
import { LAPTOP, node, open, PHONE } from "./hands.ts";

let base = "";
beforeAll(async () => {
  base = await serveViewer({});
});

const focused = (page: Page): Promise<string | null> =>
  page.evaluate(() => document.activeElement!.ariaLabel ?? document.activeElement!.textContent);

slowBrowserTest(
  "a menu keeps the focus, closes on Escape or a click beside it, and returns the focus to its node",
  async (page) => {
    await open(page, `${base}#live=raft`);
    const menu = page.getByRole("dialog", { name: "n1" });
    const opener = await node(page, "n1").getAttribute("aria-label");
    await node(page, "n1").press("Enter");
    expect(await focused(page)).toBe("Write k1");
    await page.keyboard.press("Shift+Tab");
    expect(await focused(page)).toBe("Inspect");
    await page.keyboard.press("Tab");
    expect(await focused(page)).toBe("Write k1");
    await page.getByRole("button", { name: "Share" }).focus();
    expect(await focused(page)).toBe("Write k1");

    await page.keyboard.press("?");
    await page.keyboard.press("Escape");
    expect(await page.locator("dialog[open]").getAttribute("aria-label")).toBe("n1");
    await page.keyboard.press("Escape");
    expect([await menu.count(), await focused(page)]).toEqual([0, opener]);

    const time = await page.textContent(".live-now");
    const { x, y } = (await page.getByRole("button", { name: "Skip 500ms" }).boundingBox())!;
    await node(page, "n1").click();
    await page.mouse.click(x + 10, y + 10);
    await drawn(page);
    expect([await menu.count(), await focused(page), await page.textContent(".live-now")]).toEqual([0, opener, time]);
  },
  LAPTOP,
);

browserTest(
  "on a phone a menu is at the bottom, and scrolls if it does not fit",
  async (page) => {
    await open(page, `${base}#live=raft`);
    await node(page, "n1").tap();
    const menu = page.getByRole("dialog");
    const { x, y, width, height } = (await menu.boundingBox())!;
    expect([x, width, Math.round(y + height)]).toEqual([0, 390, 844]);
    await page.setViewportSize({ width: 390, height: 200 });
    expect((await menu.boundingBox())!.y).toBeGreaterThan(0);
    await page.getByRole("button", { name: "Isolate" }).tap();
    await page.getByRole("button", { name: "Heal the network" }).waitFor({ state: "attached" });
  },
  PHONE,
);
