// @module-tag browser
import { expect } from "vitest";
import { barriersOn } from "../layout/access.ts";
import { serveViewer, slowBrowserTest } from "../browser.ts";
import { at, LAPTOP, open, press, skip } from "./hands.ts";

slowBrowserTest(
  "the state and the inspector follow a live counter, and a phone shows them in place of the cluster",
  async (page) => {
    await open(page, `${await serveViewer({})}#live=crdt-g-counter`);
    await at(page, "n2", "Inspect");
    await at(page, "n1", "Increment k1");
    await skip(page);
    const cells = page.locator(".display-table tbody tr").nth(1).locator("th, td");
    await expect.poll(() => cells.allTextContents()).toEqual(["n2", "1", "n1:\u00a01"]);
    await expect.poll(() => page.locator(".node-field").first().textContent()).toBe("valuesk1: 1");
    expect(await barriersOn(page, ".live-state-pane")).toEqual([]);
    await press(page, "Close the inspector");
    await page.getByLabel("State to show").selectOption("values");
    await expect.poll(() => page.locator(".table-note").textContent()).toBe("1 key: all nodes agree");
    await page.setViewportSize({ width: 390, height: 664 });
    await page.locator(".live-stage").waitFor({ state: "hidden" });
    await press(page, "State");
    expect([await page.isVisible(".live-stage"), await page.isVisible(".state")]).toEqual([true, false]);
  },
  LAPTOP,
);
