// @module-tag browser
import { expect } from "vitest";
import { pack } from "../../../viz/model/navigation/origin.ts";
import { serveViewer, slowBrowserTest } from "../browser.ts";
import { replayDrawn } from "../idle.ts";

const text = `# Remarks
version: 1
protocol: raft
duration: 2s
workload: { clients: 1, rate: 10/s }
faults:
  - { at: 1s, for: 100ms, pause: follower }
${["<b>", "b", "c", "d"].map((name) => `  - { name: "${name}", when: election.won, nth: 9, crash: leader }`).join("\n")}
expect: { invariants: true }
`;

slowBrowserTest("the replay and its other seeds show three remarks, and the rest on request", async (page) => {
  await page.goto(`${await serveViewer({})}?run#run=${await pack(text)}`);
  await replayDrawn(page);
  await page.click(".tab.of-steps");
  const shown = page.locator(".summary p.remark:visible");
  await expect.poll(() => shown.count()).toBe(3);
  expect(await shown.first().textContent()).toContain("Warning: the fault <b> never started");
  await page.click('.summary summary:has-text("1 more remark")');
  await expect.poll(() => shown.count()).toBe(4);

  await page.click(".header-actions .menu summary");
  await page.click('.menu-item:has-text("Edit this scenario")');
  await page.fill('[aria-label="Number of seeds"]', "2");
  await page.click(".hunt .primary-button");
  await expect
    .poll(() => page.textContent(".hunt .remark"))
    .toContain("in 2 runs (first with seed 1), the fault <b> never started");
});
