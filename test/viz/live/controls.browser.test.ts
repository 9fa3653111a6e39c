// @module-tag browser
import { beforeAll, expect } from "vitest";
import { barriersOn } from "../layout/access.ts";
import { browserTest, serveViewer, slowBrowserTest } from "../browser.ts";
import { drawn } from "../idle.ts";
import { at, LAPTOP, node, open, PHONE, press, results, skip } from "./hands.ts";

let base = "";
beforeAll(async () => {
  base = await serveViewer({});
});

slowBrowserTest(
  "a typed element is added and removed, Space plays after a click, and starting over can be undone",
  async (page) => {
    await open(page, `${base}#live=crdt-or-set`);
    await node(page, "n1").click();
    await page.getByRole("textbox", { name: "element" }).fill("<i>z?</i>");
    expect(await barriersOn(page)).toEqual([]);
    await press(page, "Add k1");
    await page.keyboard.press("Space");
    await page.getByRole("button", { name: "Pause", exact: true }).waitFor();
    await page.keyboard.press("Space");
    await skip(page);
    await at(page, "n2", "Remove k1");
    await press(page, "Next step");
    await press(page, "Start over");
    await press(page, "Undo");
    await skip(page);
    expect(await results(page)).toEqual([expect.stringMatching(/^remove.*<i>z\?<\/i>/)]);
    await page.locator(".is-action .live-when").last().click();
    await drawn(page);
    expect(await page.textContent(".live-later")).toContain("Remove k1");
    await page.keyboard.press("?");
    expect(await page.locator("dialog[open] h3").allTextContents()).toEqual(["Session", "Page"]);
  },
  LAPTOP,
);

slowBrowserTest(
  "a replay continues live in the middle of its partition",
  async (page) => {
    await page.goto(`${base}?scenario=raft/leader-isolated`);
    await page.waitForSelector(".viewer");
    await drawn(page);
    for (const key of ["Home", "Shift+ArrowRight"]) await page.keyboard.press(key);
    await page.getByText("What if…").click();
    const opened = page.waitForEvent("popup");
    await page.getByRole("button", { name: "Continue live from here" }).click();
    const live = await opened;
    await live.getByRole("button", { name: "Heal the network" }).click();
    await expect
      .poll(() => live.textContent(".live-steps"), { timeout: 30_000 })
      .toMatch(/take over.*Heal the network/s);
    await live.close();
  },
  LAPTOP,
);

browserTest(
  "on a phone the first tip is in view, and the start page marks a solved challenge",
  async (page) => {
    await open(page, `${base}#challenge=stale-read`);
    const isSeen = await page.getByText("Click a node").evaluate((tip) => {
      const { x, y } = tip.getBoundingClientRect();
      return document.elementFromPoint(x + 4, y + 4) === tip;
    });
    expect(isSeen).toBe(true);
    await at(page, "n1", "Isolate");
    await at(page, "n2", "Write k1");
    await skip(page);
    await at(page, "n1", "Read k1");
    await skip(page);
    await page.goto(base);
    expect(await page.locator(".live-cards a:has(.live-solved)").getAttribute("href")).toBe("#challenge=stale-read");
  },
  { ...PHONE, viewport: { width: 390, height: 664 } },
);
