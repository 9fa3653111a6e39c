// @module-tag browser
import type { Page } from "playwright-core";
import { expect } from "vitest";
import { withAnswer } from "../../../sim/scenario/outcome/question.ts";
import { run as runScenario } from "../../runs.ts";
import { parse } from "../../determinism/scenarios.ts";
import { barriersOn } from "../layout/access.ts";
import { browserTest, serveViewer, slowBrowserTest } from "../browser.ts";
import { drawn, replayDrawn } from "../idle.ts";

/** Two primaries accept writes during the partition unless the old one is fenced. */
const OUTAGE = `version: 1
name: A failover in which the old primary keeps accepting writes while it is partitioned from the controllers
protocol: primary-backup
options: { replication: asynchronous, fencing: false, deadAfter: 500ms }
roles: { controller: 3, database: 2 }
duration: 7s
workload: { clients: 1, rate: 20/s, keys: { count: 1 }, operations: { add: 100 }, until: 5s }
faults: [{ at: 1s, for: 3s, isolate: database-1 }]
expect:
  invariants: true
  writes.lost: "> 20"
  availability: "> 1%"
  latency.p50: "< 9s"
  latency.p99: "< 9s"
  unavailable.longest: "< 9s"
  messages.sent: "> 1"
question: { asks: What does it lose?, answer: "It loses {writes.lost write|writes}.", change: { options.fencing: true } }
incident: { date: 2020-01-02, source: "https://example.org/", reported: { writes.lost: 61 }, cure: { options.fencing: true }, cured: { writes.lost: "< 20" } }
`;

async function open(page: Page, text: string, hash = ""): Promise<ReturnType<typeof runScenario>["result"]> {
  const chunks: Uint8Array[] = [];
  const { result } = runScenario(parse(text), { write: (bytes) => void chunks.push(bytes) });
  await page.goto(`${await serveViewer({ run: Buffer.concat(chunks) })}run/${hash}`);
  await replayDrawn(page);
  return result;
}

async function resized(page: Page, width: number): Promise<void> {
  await page.waitForFunction((wanted) => innerWidth === wanted, width);
  await drawn(page);
}

/** The elements that are clipped, or lie outside the header or the window. */
function hiddenInHeader(page: Page, selector: string): Promise<(string | null)[]> {
  return page.locator(selector).evaluateAll((elements) =>
    elements
      .filter((element) => {
        const [box, header] = [
          element.getBoundingClientRect(),
          element.closest(".header, .finding")!.getBoundingClientRect(),
        ];
        return box.bottom > header.bottom || box.right > innerWidth || element.scrollWidth > element.clientWidth;
      })
      .map(({ textContent }) => textContent),
  );
}

slowBrowserTest(
  "an outage shows its answer, its figures and every verdict, and the fix can be compared",
  async (page) => {
    const result = await open(page, OUTAGE);
    const { incident, question } = parse(OUTAGE);
    const fixed = runScenario(incident!.cured).result;
    const [lost, lostWithFix] = [result, fixed].map(({ metrics }) => String(metrics["writes.lost"]));
    const row = (table: string): Promise<string[]> =>
      page.locator(`${table} [role=row]:has-text("writes.lost") [role=cell]`).allTextContents();

    await expect.poll(() => row(".finding")).toEqual(["61", lost, lostWithFix]);
    await page.click(".tab.of-steps");
    expect(await page.textContent(".finding-answer")).toBe(`It loses ${lost} writes.`);
    const { changed } = withAnswer(result, question!, runScenario(question!.changed!).result).question!;
    expect(await page.textContent(".finding-fix")).toContain(`With options.fencing: true: ${changed}`);
    expect(await page.locator(".chip.is-expected").allTextContents()).toEqual([`!writes.lost: ${lost}, as expected`]);
    // Six expectations, and two guarantees that the expected loss does not contradict.
    expect(await page.textContent(".verdict-summary.is-expected")).toBe("1 expected violation, 8 passed");
    expect(await page.locator(".lane-role").allTextContents()).toContain("primary");
    expect(await barriersOn(page)).toEqual([]);
    for (const width of [1024, 390]) {
      await page.setViewportSize({ width, height: 844 });
      await resized(page, width);
      expect(await page.locator(".verdicts .chip").count()).toBe(2);
      expect(await hiddenInHeader(page, ".verdicts .chip, .verdicts .chip span, .finding [role=cell]")).toEqual([]);
    }
    expect(await hiddenInHeader(page, ".run-title h1")).toEqual([]);

    await page.click("text=Compare both runs");
    await expect
      .poll(() => page.textContent(".compare-headline h1"))
      .toContain(`${lostWithFix} lost writes instead of ${lost}`);
    await drawn(page);
    expect(await hiddenInHeader(page, ".compare-headline h1")).toEqual([]);
  },
);

browserTest("membership is a matrix of opinions, and a dense timeline follows the selected node", async (page) => {
  const text = "version: 1\nprotocol: gossip-swim\nnodes: 8\nduration: 12s\nfaults: [{ at: 1s, isolate: n8 }]\n";
  await open(page, `${text}expect: { invariants: true }`, "#t=11900000000&w=8000000000-12000000000");
  await expect
    .poll(() => page.textContent(".member-matrix .table-note"))
    .toMatch(/^n8 is up, but 7 nodes consider it dead/);
  const dead = (await page.getAttribute(".matrix-box .is-dead", "d"))!;
  // The other seven have given up on n8, and n8 on them.
  expect(dead.split("M").length - 1).toBeGreaterThan(7);
  await page.setViewportSize({ width: 390, height: 844 });
  await expect.poll(() => page.textContent(".view-controls .panel-caption")).toMatch(/zoom in for arrows/);
  await page.keyboard.press("8");
  await expect.poll(() => page.textContent(".view-controls .panel-caption")).toMatch(/showing only those of n8$/);
});
