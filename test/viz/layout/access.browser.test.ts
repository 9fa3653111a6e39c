// @module-tag browser
import type { Page } from "playwright-core";
import { beforeAll, expect } from "vitest";
import { barriersOn } from "./access.ts";
import { serveViewer, slowBrowserTest } from "../browser.ts";
import { drawn, replayDrawn } from "../idle.ts";
import { syntheticTrace } from "../open.ts";
import { isNightly } from "../../cases.ts";

let base = "";
beforeAll(async () => {
  base = await serveViewer({ small: syntheticTrace(2_000) });
});

/** What the replay opens over itself: how, and where it stands. */
const opened: readonly (readonly [part: string, open: (page: Page) => Promise<void>])[] = [
  [".verdicts", (page) => page.click(".verdict-summary")],
  [".what-if", (page) => page.click(".what-if summary")],
  [".header-actions", (page) => page.click("summary[title^='Run a scenario']")],
  [".transport", (page) => page.click(".of-view")],
  [".legend-box", (page) => page.click(".cluster .legend-button")],
  ["dialog.help", (page) => page.keyboard.press("?")],
  [".inspector", (page) => page.keyboard.press("1")],
  [
    ".seen",
    async (page) => {
      await page.keyboard.press("h");
      await page.waitForSelector(".seen");
    },
  ],
  // A filter that is being written, the way to what broke, a bookmark with its note, and what the clients saw.
  [
    ".transcript",
    async (page) => {
      for (const key of ["p", "b", "Enter", "/", "k"]) {
        await page.keyboard.press(key);
        await drawn(page);
      }
      await page.waitForSelector(".find-option");
    },
  ],
];

for (const colorScheme of isNightly ? (["light", "dark"] as const) : (["light"] as const)) {
  slowBrowserTest(
    `everybody can use the first page, the editor and the replay, with menus and dialogs open, when it is ${colorScheme}`,
    async (page) => {
      const barriers: string[] = [];
      const look = async (part?: string): Promise<void> => void barriers.push(...(await barriersOn(page, part)));
      await page.goto(base);
      await page.waitForSelector(".scenario-card");
      await look();
      await page.click("text=Edit before running");
      await page.click(".scenario-card >> nth=0");
      await look("dialog.bench");
      await page.goto(`${base}small/`);
      await replayDrawn(page);
      await look();
      await page.click(".tab.of-state");
      await page.waitForSelector(".log-cell:not(.is-empty)");
      await look();
      for (const [part, open] of opened) {
        await open(page);
        await look(part);
        await page.keyboard.press("Escape");
      }
      expect([...new Set(barriers)]).toEqual([]);
    },
    { colorScheme },
  );
}
