// @module-tag browser
/** An async node with alerts, exported as a page: the page holds the trace, and shows the grades below the timeline. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect } from "vitest";
import { emptyFolder, splitbrain } from "../cli/cli.ts";
import { browserTest } from "./browser.ts";
import { replayDrawn } from "./idle.ts";

const NODE = `import { defineNode } from "splitbrain";
export default defineNode((node) => node.onRequest("read", () => null), { model: "kv" });`;

const SCENARIO = `version: 1
protocol: ./node.mjs
nodes: 1
duration: 12s
workload: { clients: 2, rate: 10/s, timeout: 200ms, operations: { read: 1 } }
faults: [{ at: 1.5s, for: 3s, crash: n1 }, { at: 7.2s, for: 1.6s, crash: n1 }]
alerts: { name: "<b>Down</b>", expr: up == 0, for: 1s }
`;

browserTest("an async node's page opens offline, with its outages and alerts on the timeline", async (page) => {
  const cwd = emptyFolder();
  writeFileSync(join(cwd, "node.mjs"), NODE);
  writeFileSync(join(cwd, "watched.yaml"), SCENARIO);
  const { stdout } = await splitbrain(["export", "watched.yaml", "--at", "10s", "--json"], { cwd });
  const { file, digest } = JSON.parse(stdout);
  await page.context().setOffline(true);
  await page.goto(pathToFileURL(join(cwd, file)).href);
  await replayDrawn(page);
  await page.waitForFunction((wanted) => document.querySelector(".digest")?.textContent === wanted, digest);
  await page.waitForFunction(() => /t=10000000000\b/.test(location.hash));

  // n1 is down at the scrapes of 2, 3 and 4 s, but only at one scrape of its second crash.
  expect(await page.locator(".alert-names span").allTextContents()).toEqual(["Outages", "<b>Down</b>"]);
  expect(await page.locator(".alert-bar").allTextContents()).toEqual([
    "caught by <b>Down</b>",
    "missed by the alerts",
    "pending",
    "firing",
  ]);
  await page.locator(".alert-bar.is-firing").dispatchEvent("click");
  await page.waitForFunction(() => /t=3000000000\b/.test(location.hash));
});
