// @module-tag browser
/** The package has the viewer's worker once, compressed. */
import { cpSync, truncateSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { viewerFolder } from "../../../sim/platform/package.node.ts";
import { assetOf, packedPath } from "../../../viz/packedWorker.node.ts";
import { emptyFolder, splitbrain } from "../../cli/cli.ts";
import { browserTest, serveViewer, slowBrowserTest } from "../browser.ts";
import { replayDrawn } from "../idle.ts";

browserTest("a hosted viewer names its worker's file if that is truncated", async (page) => {
  const folder = emptyFolder();
  cpSync(viewerFolder(), folder, { recursive: true });
  truncateSync(packedPath(assetOf(folder, "worker", ".js")), 100_000);
  // An error in the first page's console would fail the test.
  const failing = await page.context().newPage();
  const failed = failing.waitForEvent("pageerror");
  // The trace arrives after the failure.
  await failing.route("**/trace", (route) => failed.then(() => route.continue()));
  await failing.goto(`${await serveViewer({ run: Buffer.from("unread") }, folder)}run/`);
  await expect.poll(() => failing.textContent("#app")).toMatch(/worker-\S+\.bin could not be loaded: it is truncated/);
  await failing.getByText("Open a live cluster").click();
  await expect.poll(() => failing.textContent(".live")).toContain("it is truncated");
});

slowBrowserTest("an exported site runs on a host that allows only its own scripts", async (page) => {
  const cwd = emptyFolder();
  await splitbrain(["export", "raft/figure-8", "--to", "site", "--out", "."], { cwd });
  await page.route("**/worker-*.js", async (route) => {
    const headers = { "content-type": "text/javascript", "content-security-policy": "default-src 'self'" };
    await route.fulfill({ response: await route.fetch(), headers });
  });
  const site = await serveViewer({}, join(cwd, "raft-figure-8-seed1-site"));
  await page.goto(site);
  await replayDrawn(page);
  expect(await page.title()).toMatch(/figure.8/i);
  await page.goto(`${site}?scenario=architectures/dual-write`);
  await expect.poll(() => page.textContent("#app")).toContain("must allow 'unsafe-eval'");
});
