// @module-tag browser
import type { Page } from "playwright-core";
import { beforeAll, expect } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { scenarioOf } from "../../../viz/scenarios.ts";
import { isNightly } from "../../cases.ts";
import { browserTest, serveViewer, slowBrowserTest } from "../browser.ts";
import { drawn } from "../idle.ts";
import { at, open, PHONE, press, skip } from "./hands.ts";

let base = "";
beforeAll(async () => {
  base = await serveViewer({});
});

const SMALL_PHONE = { ...PHONE, viewport: { width: 390, height: 664 } };
/** Tiny labels would not overlap either. */
const LEAST_ZOOM = 0.6;

/** The labels that overlap another, a node or a message, or that leave the stage. Messages may meet each other. */
async function collisions(page: Page): Promise<string[]> {
  // A label is measured in the frame that shows it, and moved in the next.
  await drawn(page);
  await drawn(page);
  return page.evaluate((leastZoom) => {
    const stage = document.querySelector(".live-stage")!;
    const boxes = (selector: string) =>
      [...stage.querySelectorAll(selector)]
        .map((element) => ({ name: element.textContent || element.ariaLabel, box: element.getBoundingClientRect() }))
        .filter(({ box }) => box.width > 0 && box.height > 0);
    const labels = boxes(".live-disc, .live-figure .node > g, .live-client, .cluster-label, .live-latency");
    // A message's button is larger than its dot.
    const dots = boxes(".live-message").map(({ name, box }) => ({
      name,
      box: new DOMRect(box.x + 6, box.y + 6, 16, 16),
    }));
    const meet = (a: DOMRect, b: DOMRect): boolean =>
      Math.min(a.right, b.right) - Math.max(a.left, b.left) > 1 &&
      Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > 1;
    const { left, right, top, bottom } = stage.getBoundingClientRect();
    const zoom = Number(getComputedStyle(stage).getPropertyValue("--zoom"));
    if (zoom < leastZoom) return [`the zoom is only ${zoom}`];
    return labels.flatMap(({ name, box }, index) => {
      const others = [...labels.slice(0, index), ...dots].filter((other) => meet(box, other.box));
      const isOutside = Math.max(left - box.left, box.right - right, top - box.top, box.bottom - bottom) > 1;
      return [...others.map((other) => `${name} | ${other.name}`), ...(isOutside ? [`${name} is outside`] : [])];
    });
  }, LEAST_ZOOM);
}

/** These have the most nodes, or the longest labels. */
const CROWDED = ["hotstuff", "kafka", "sharded-transactions", "primary-backup-kv"];
const names = isNightly ? Object.keys(protocols) : CROWDED;
const PER_PAGE = 4;

for (let first = 0; first < names.length; first += PER_PAGE) {
  const some = names.slice(first, first + PER_PAGE);
  slowBrowserTest(
    `on a phone, no labels overlap in ${some.join(", ")}`,
    async (page) => {
      await open(page, `${base}#live=crdt-g-set`);
      for (const protocol of some) {
        await page.selectOption('select[aria-label="Protocol"]', protocol);
        await page.locator(`.live-side[aria-label="${protocol}"] .live-disc[aria-label]`).first().waitFor();
        await skip(page);
        expect.soft(await collisions(page), protocol).toEqual([]);
        if (scenarioOf(`intro/${protocol}`) === undefined) continue;
        await page.locator(".live-show button").dispatchEvent("click");
        await page.waitForSelector(".live-intro h2");
        await page.locator(".live-bar input").press("End");
        await page.locator(".live-steps", { hasText: "You take over" }).waitFor();
        expect.soft(await collisions(page), `${protocol}, after Show me`).toEqual([]);
      }
    },
    SMALL_PHONE,
  );
}

browserTest(
  "on a phone, the latencies between zones overlap nothing",
  async (page) => {
    await open(page, `${base}#continue=experiments/five-regions`);
    await skip(page);
    expect(await collisions(page)).toEqual([]);
    expect(await page.locator(".live-latency").count()).toBeGreaterThan(0);
  },
  SMALL_PHONE,
);

slowBrowserTest(
  "on a phone, no labels overlap with a partition, a skewed clock and messages in flight",
  async (page) => {
    await open(page, `${base}#live=raft`);
    await at(page, "n1", "Clock +10s");
    await at(page, "n2", "Isolate");
    await at(page, "n3", "Write k1");
    for (let event = 0; event < 6; event += 1) {
      await press(page, "Next event");
      expect.soft(await collisions(page)).toEqual([]);
    }
    await press(page, "progress not checked");
    expect(await page.locator(".live-menu").textContent()).toContain("only at the end of a run");
  },
  SMALL_PHONE,
);
