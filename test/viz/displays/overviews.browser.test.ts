// @module-tag browser
import { expect } from "vitest";
import { barriersOn } from "../layout/access.ts";
import { serveViewer, slowBrowserTest } from "../browser.ts";

slowBrowserTest("an anomaly and a missed outage are shown without a click, and are accessible", async (page) => {
  const base = await serveViewer({});
  await page.goto(`${base}?scenario=sharded-transactions/write-skew`);
  expect(await page.textContent(".anomaly-table h3")).toBe("G2-item (write skew) violates serializable");
  expect(await page.locator(".anomaly-table tbody tr:not(.is-context) .is-write").count()).toBe(2);
  expect(await barriersOn(page)).toEqual([]);
  await page.click(".tab.of-state");
  await page.selectOption(".state-choice", { label: "Transactions" });
  expect(await page.textContent(".list-table .is-violation")).toContain("committed");
  expect(await barriersOn(page)).toEqual([]);

  await page.goto(`${base}?scenario=alerts/dead-consumer`);
  expect(await page.textContent(".outage-card.is-missed")).toContain("No alert fired");
  expect(await page.locator(".lane-label.is-client .lane-name").allTextContents()).toEqual([
    "producer-1",
    "consumer-1",
  ]);
  expect(await barriersOn(page)).toEqual([]);
});
