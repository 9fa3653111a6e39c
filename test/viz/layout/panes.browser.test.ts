// @module-tag browser
import type { Page } from "playwright-core";
import { expect } from "vitest";
import { pack } from "../../../viz/model/navigation/origin.ts";
import { barriersOn } from "./access.ts";
import { serveViewer, slowBrowserTest } from "../browser.ts";
import { drawn, replayDrawn, settled } from "../idle.ts";
import { FIRST_VISIT } from "./panes.ts";

const addressOf = async (protocol: string, nodes = 5, minority = "n1, n2"): Promise<string> =>
  `?run#run=${await pack(`version: 1
protocol: ${protocol}
nodes: ${nodes}
duration: 3s
workload: { clients: 4, rate: 40/s, keys: { count: 1 }, operations: { read: 50, write: 50 }, target: sticky, until: 2500ms }
faults: [{ at: 1s, for: 1s, partition: [[${minority}, c1], rest] }]
`)}`;

const boxOf = (page: Page, selector: string): Promise<DOMRect> =>
  page
    .locator(selector)
    .first()
    .evaluate((element) => element.getBoundingClientRect().toJSON());
const contains = (outer: DOMRect, inner: DOMRect): boolean =>
  inner.left >= outer.left && inner.right <= outer.right && inner.top >= outer.top && inner.bottom <= outer.bottom;
const openPanes = (page: Page): Promise<string[]> =>
  page.locator(".side .tab[aria-selected=true], .expander[aria-expanded=true]").allTextContents();

async function reload(page: Page, address: string): Promise<void> {
  await page.goto("about:blank");
  await page.goto(address);
  await replayDrawn(page);
}

slowBrowserTest(
  "the first screen is calm, and panes open by click, link and key, resize and are remembered",
  async (page) => {
    const address = `${await serveViewer({})}${await addressOf("raft")}&t=1500000000`;
    await reload(page, address);
    const controls = page.locator(
      ":is(button, select, input, summary, a, [role=separator]):not(.step, .tab, .timeline *, .transport-view *):visible",
    );
    expect(await controls.count()).toBeLessThanOrEqual(25);
    const cluster = await boxOf(page, ".cluster");
    const plot = await boxOf(page, ".timeline");
    expect(cluster.width * cluster.height + plot.width * plot.height).toBeGreaterThan((1366 * 768) / 3);
    expect(cluster.height).toBeGreaterThan(320);
    const minority = await boxOf(page, ".area.is-apart");
    const marks = ['.node:has-text("n1") .node-disc', '.client:has-text("c1")', '.client:has-text("c2")'];
    expect(await Promise.all(marks.map(async (one) => contains(minority, await boxOf(page, one))))).toEqual([
      true,
      true,
      false,
    ]);
    expect(await barriersOn(page)).toEqual([]);

    await page.click(marks[0]!, { force: true });
    await page.getByRole("button", { name: "Deselect the node" }).click();
    await page.mouse.move(cluster.right - 3, 200);
    await page.mouse.down();
    await page.mouse.move(cluster.right - 103, 200);
    await page.mouse.up();
    await page.click(".expander");
    await page.keyboard.press("/");
    await settled(page);
    expect(await openPanes(page)).toEqual(["Events", "operations"]);
    expect(await page.locator(".find-field input:focus").count()).toBe(1);
    expect(page.url()).toContain("&w=");

    await reload(page, address);
    expect(await openPanes(page)).toEqual(["What happened", "operations"]);
    expect((await boxOf(page, ".cluster")).width).toBeCloseTo(cluster.width - 100, 0);
    await page.goto(`${address}&w=1000000000-2000000000&find=kind:drop`);
    await expect.poll(() => openPanes(page)).toEqual(["Events", "operations"]);
    const timeline = await boxOf(page, ".timeline");
    await page.getByRole("separator", { name: "Height of the timeline" }).press("ArrowUp");
    expect((await boxOf(page, ".timeline")).height).toBeGreaterThan(timeline.height + 10);
  },
  FIRST_VISIT,
);

slowBrowserTest(
  "on a phone, the story's nodes come first among 51, and the cluster stays in view while playing",
  async (page) => {
    await reload(page, `${await serveViewer({})}${await addressOf("lww-register", 51, "n33, n47")}`);
    expect((await page.locator(".node-head").allTextContents()).slice(0, 2)).toEqual(["n33", "n47"]);
    await page.locator(".state .log-foot").scrollIntoViewIfNeeded();
    expect((await boxOf(page, ".cluster")).top).toBeLessThan(0);
    await page.click(".play");
    await expect.poll(async () => (await boxOf(page, ".cluster")).top).toBeGreaterThanOrEqual(0);
    expect((await boxOf(page, ".cluster")).bottom).toBeLessThan((await boxOf(page, ".transport")).top);
  },
  { ...FIRST_VISIT, viewport: { width: 390, height: 700 } },
);

slowBrowserTest("Raft beside a register is a trade-off, and opens at the first fault", async (page) => {
  const beside = encodeURIComponent(await addressOf("raft"));
  await page.goto(`${await serveViewer({})}${await addressOf("lww-register")}&beside=${beside}`);
  expect(await page.textContent(".compare-headline h1")).toMatch(
    /^With raft in place of lww-register: linearizable now holds, but /,
  );
  await drawn(page);
  expect(await page.textContent(".compare-clock")).toBe("1.000000s");
  expect(await barriersOn(page)).toEqual([]);
});
