// @module-tag browser
import { expect } from "vitest";
import { barriersOn } from "../layout/access.ts";
import { serveViewer, slowBrowserTest } from "../browser.ts";
import { drawn } from "../idle.ts";
import { run } from "../../runs.ts";
import { load } from "../../protocols/running.ts";

slowBrowserTest("the replay of a fork opens on the blocks, with one row for each branch", async (page) => {
  const chunks: Uint8Array[] = [];
  run(load("scenarios/hotstuff/two-twins.yaml"), { write: (bytes) => void chunks.push(bytes.slice()) });
  await page.goto(`${await serveViewer({ fork: Buffer.concat(chunks) })}fork/`);
  await page.click(".tab.of-state");
  await expect.poll(() => page.textContent(".state-choice :checked")).toBe("Blocks");
  await page.keyboard.press("End");
  await drawn(page);
  const committed = (label: string) => page.locator(".graph-vertex.is-final", { hasText: label }).boundingBox();
  const [write, read] = [await committed("1.1 c1 write"), await committed("1.1 c2 read")];
  expect(read!.x).toBe(write!.x);
  expect(read!.y).toBeGreaterThan(write!.y + write!.height);
  expect(await barriersOn(page)).toEqual([]);
});
