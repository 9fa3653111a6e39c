// @module-tag browser
import type { Page } from "playwright-core";
import { beforeAll, expect } from "vitest";
import { challenges } from "../../../viz/live/challenges.ts";
import { serveViewer, slowBrowserTest } from "../browser.ts";
import { at, drag, LAPTOP, press, ready, results, skip, withRole } from "./hands.ts";

let base = "";
beforeAll(async () => {
  base = await serveViewer({});
});

const isSolved = (page: Page): Promise<boolean> => page.locator(".live-challenge.is-solved").isVisible();

/** Each follows its hint, up to the last action. */
const solutions: { readonly [id: string]: (page: Page) => Promise<void> } = {
  async "stale-read"(page) {
    await drag(page, "n1");
    await at(page, "n2", "Write k1");
    await skip(page);
    await at(page, "n1", "Read k1");
  },
  async "skewed-clock"(page) {
    await at(page, "n1", "Clock +10s");
    await at(page, "n1", "Write k1");
    await skip(page);
    await at(page, "n2", "Write k1");
  },
  async failover(page) {
    await drag(page, "database-1");
    await at(page, "database-1", "Write k1");
    await skip(page, 3);
    expect(await results(page)).toEqual(["wrote 1"]);
    await press(page, "Heal the network");
  },
  async "deposed-leader"(page) {
    const [old] = await withRole(page, "leader");
    await drag(page, old!);
    await skip(page, 2);
    const elected = (await withRole(page, "leader")).find((name) => name !== old);
    await at(page, elected!, "Write k1");
    await skip(page);
    await at(page, old!, "Read k1");
  },
  async "lost-disk"(page) {
    const [[leader], [behind, erased]] = [await withRole(page, "leader"), await withRole(page, "follower")];
    await drag(page, behind!);
    await at(page, leader!, "Write k1");
    await skip(page);
    await at(page, leader!, "Crash");
    await at(page, erased!, "Erase disk");
    await drag(page, behind!, erased);
  },
};

for (const { id, title, contrast } of challenges) {
  slowBrowserTest(
    `the challenge “${title}” is solved by following its hint, and its contrast survives the same actions`,
    async (page) => {
      await page.goto(`${base}?scenarios`);
      await page.locator(".live-cards a", { hasText: title }).click();
      await ready(page);
      await solutions[id]!(page);
      expect(await isSolved(page)).toBe(false);
      await skip(page, 2);
      expect(await isSolved(page)).toBe(true);
      if (contrast === undefined) return;
      await press(page, `Try the same on ${contrast.name}`);
      const sides = page.locator(".live-side");
      expect(await sides.evaluateAll((all) => all.map((one) => !!one.querySelector(".is-fail")))).toEqual([
        true,
        false,
      ]);
    },
    LAPTOP,
  );
}
