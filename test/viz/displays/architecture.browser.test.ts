// @module-tag browser
// @module-tag extended
import type { Page } from "playwright-core";
import { expect } from "vitest";
import { emptyFolder, outcomeOf, printed, start } from "../../cli/cli.ts";
import { barriersOn } from "../layout/access.ts";
import { browserTest, serveViewer, slowBrowserTest } from "../browser.ts";
import { drawn, replayDrawn } from "../idle.ts";
import { LAPTOP, press, skip } from "../live/hands.ts";

async function viewing(page: Page, args: readonly string[], hash: string, body: () => Promise<void>): Promise<void> {
  const child = start(["view", ...args, "--port", "0", "--quiet"], { cwd: emptyFolder() });
  const ended = outcomeOf(child);
  try {
    await page.goto((await printed(child, "stdout", /\n/)).trim() + hash);
    await page.waitForSelector(".boxes-arrows g", { state: "attached" });
    await drawn(page);
    await body();
    // A live page polls for saves, and would log an error once the server has stopped.
    await page.goto("about:blank");
  } finally {
    child.kill("SIGINT");
  }
  await ended;
}

const arrows = (page: Page): Promise<string[]> =>
  page.locator(".boxes-arrows g").evaluateAll((all) => all.map(({ ariaLabel }) => ariaLabel!));

const box = (page: Page, name: string) => page.locator(`.box:has(b:text-is("${name}"))`);

slowBrowserTest(
  "the replay draws an architecture's boxes and backlogs, and a box opens into its nodes",
  async (page) => {
    // Three writes reach the topic while its only consumer is paused.
    const script = [1, 2, 3].map((at) => `{ at: ${1000 + 100 * at}ms, client: c1, write: k${at}, value: 1 }`);
    const settings = [`workload={ clients: 1, script: [${script.join()}] }`, "duration=2s"];
    settings.push("faults=[{ at: 900ms, for: 1s, pause: indexer-1 }]");
    const args = ["architectures/dual-write-fixed", ...settings.flatMap((one) => ["--set", one])];
    await viewing(page, args, "#t=1800000000", async () => {
      await box(page, "events").locator("summary").click();
      await drawn(page);
      expect(await arrows(page)).toEqual([
        "api to db: 0 calls",
        "db to relay: 0 changes",
        "relay to events: 0 calls",
        "events to indexer: 3 records",
        "indexer to search: 0 calls",
      ]);
      expect(await box(page, "indexer").textContent()).toContain("1 paused");
      await box(page, "events").getByRole("button", { name: "events-broker-2" }).click();
      await drawn(page);
      expect(await page.textContent(".inspector")).toContain("events-broker-2");
      for (const colorScheme of ["dark", "light"] as const) {
        await page.emulateMedia({ colorScheme });
        expect(await barriersOn(page)).toEqual([]);
      }
      await press(page, "Nodes");
      expect([await page.isVisible(".cluster-svg"), await page.isVisible(".boxes-sheet")]).toEqual([true, false]);
    });
  },
  LAPTOP,
);

slowBrowserTest(
  "in a live architecture, a node's menu opens from its box, and a change waits while its consumer is down",
  async (page) => {
    await viewing(page, ["architectures/retry-queue", "--live"], "", async () => {
      await skip(page, 2);
      for (const name of ["indexer", "api"]) await box(page, name).locator("summary").click();
      await box(page, "indexer").getByRole("button").click();
      await press(page, "Crash");
      await box(page, "api").getByRole("button").click();
      await press(page, "Write k1");
      await skip(page);
      expect(await arrows(page)).toContain("db to indexer: 1 change");
      await box(page, "api").getByRole("button").click();
      await press(page, "Isolate");
      expect(await arrows(page)).toContain("api to db: 0 calls, partitioned");
      expect(await box(page, "api").textContent()).toContain("1 partitioned");
    });
  },
  LAPTOP,
);

browserTest(
  "the start page runs a bundled architecture, with its handlers' lines",
  async (page) => {
    await page.goto(`${await serveViewer({})}?scenarios`);
    await page.fill(".scenario-search", "architectures/retry-queue");
    await page.click('[data-scenario="architectures/retry-queue"]');
    await replayDrawn(page);
    expect(await page.textContent(".summary .steps")).toMatch(/retry-queue\.ts:\d+/);
    const lifelines = await page.locator(".flow-name strong").allTextContents();
    expect(lifelines.toSorted()).toEqual(["a client", "api", "db", "indexer", "retries", "search"]);
  },
  LAPTOP,
);
