// @module-tag browser
/** A first Play and a failure's first screen, as a student sees them on a laptop. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Page } from "playwright-core";
import { expect } from "vitest";
import { emptyFolder, splitbrain } from "../../cli/cli.ts";
import { isNightly } from "../../cases.ts";
import { read } from "../../house/source.ts";
import { browserTest, serveViewer } from "../browser.ts";
import { drawn, replayDrawn } from "../idle.ts";
import { FIRST_VISIT } from "../layout/panes.ts";
import { coveringLabels } from "./covered.ts";
import { journeyTrace } from "./runs.ts";

const LAPTOP = { ...FIRST_VISIT, viewport: { width: 1280, height: 800 }, reducedMotion: "reduce" } as const;

const raft = (nodes: number): string => `protocol: raft
nodes: ${nodes}
duration: 2500ms
workload: { rate: 30/s }
faults: [{ at: 600ms, for: 500ms, crash: leader }, { at: 1400ms, for: 600ms, isolate: leader }]`;

async function open(page: Page, nodes: number): Promise<void> {
  await page.goto(`${await serveViewer({ run: journeyTrace("raft", raft(nodes)) })}run/`);
  await replayDrawn(page);
}

type Holding = { held?: { type: string; send(): void }[] };

/** While `window.held` is a list, the messages to the worker wait there. */
function holdMessages(): void {
  window.Worker = class extends Worker {
    override postMessage(message: { type: string }): void {
      const send = (): void => super.postMessage(message);
      if ((window as Holding).held?.push({ type: message.type, send }) === undefined) send();
    }
  };
}

browserTest(
  "while the worker is behind a first Play, State says that it is loading, and the heading follows the clock",
  async (page) => {
    await page.addInitScript(holdMessages);
    await open(page, 5);
    await page.evaluate(() => void ((window as Holding).held = []));
    await page.click(".play");
    await page.waitForSelector(".viewer.is-loading");
    expect(await page.locator(".state-body").evaluate((body) => getComputedStyle(body).opacity)).toBe("0");

    // The state is requested first, and no drawing but that of the step on the screen.
    const requests = await page.evaluate(() => (window as Holding).held!.map(({ type }) => type));
    expect(requests[0]).toBe("shown");
    expect(requests.filter((type) => type === "mechanism").length).toBeLessThanOrEqual(1);

    await page.keyboard.press("Space");
    await page.evaluate(() => {
      const { held } = window as Holding;
      delete (window as Holding).held;
      for (const { send } of held!) send();
    });
    await drawn(page);
    expect(await page.locator(".is-loading").count()).toBe(0);
    expect(await page.textContent(".log-foot .table-note")).toMatch(/^(The logs are empty|1 entry)/);

    await page.keyboard.press("/");
    await page.fill(".find-input:visible", "0.65s");
    await page.keyboard.press("Enter");
    await page.getByRole("tab", { name: "What happened" }).click();
    await page.keyboard.press("<");
    await page.click(".play");
    await page.locator(".now p", { hasText: /^The latest step, at 6\d\dms\.$/ }).waitFor();
    expect(await page.locator(".legend-item", { hasText: "AppendEntries" }).isVisible()).toBe(true);
  },
  LAPTOP,
);

for (const nodes of isNightly ? [3, 4, 5, 6, 7, 8, 9] : [9]) {
  browserTest(
    `with ${nodes} nodes, no label covers a vote, an arrow or another label`,
    async (page) => {
      await open(page, nodes);
      const steps = await page.locator(".step").all();
      const problems: string[] = [];
      let withVotes = 0;
      for (const [at, step] of steps.entries()) {
        await step.click();
        await drawn(page);
        problems.push(...(await page.evaluate(coveringLabels)).map((text) => `step ${at + 1}: ${text}`));
        if (!(await step.textContent())!.includes("is elected")) continue;

        // Just before it wins, the node is a candidate with its votes beside it.
        for (let back = 0; back < 4; back += 1) await page.keyboard.press("ArrowLeft");
        await drawn(page);
        withVotes += await page.locator(".vote-dots.is-granted[d^=M]").count();
        problems.push(...(await page.evaluate(coveringLabels)).map((text) => `before step ${at + 1}: ${text}`));
      }
      expect(withVotes).toBeGreaterThan(0);
      expect(problems).toEqual([]);
    },
    LAPTOP,
  );
}

// n1 holds the lease, and sleeps past its end. Then n2 gets the lease, and n1's clock is set back.
const CLOCK_JUMP = `protocol: ./lease.ts
nodes: 2
duration: 33s
faults:
  - { at: 0s, for: 1s, crash: n2 }
  - { at: 500ms, for: 30s, pause: n1 }
  - { at: 30520ms, for: 1s, skew: { nodes: n1, by: -5s } }`;

browserTest(
  "a failure opens with its violation in view, and State marks both leases and shows each clock",
  async (page) => {
    const cwd = emptyFolder();
    writeFileSync(join(cwd, "lease.ts"), /```ts\n(.*?)```/s.exec(read("scenarios/manual/protocols/leases.md"))![1]!);
    writeFileSync(join(cwd, "jump.yaml"), CLOCK_JUMP);
    const { stdout } = await splitbrain(["export", "jump.yaml", "--json"], { cwd });
    await page.setViewportSize({ width: 1280, height: 600 });
    await page.goto(pathToFileURL(join(cwd, JSON.parse(stdout).file)).href);
    await replayDrawn(page);

    const violation = (await page.locator(".step[aria-current]", { hasText: "clock shows" }).boundingBox())!;
    const list = (await page.locator(".summary-body").boundingBox())!;
    expect(violation.y).toBeGreaterThanOrEqual(list.y);
    expect(violation.y + violation.height).toBeLessThanOrEqual(list.y + list.height + 1);
    expect(await page.locator(".clock-row td").allTextContents()).toEqual(["25.520s (5s behind)", "30.520s"]);
    expect(await page.locator("tr:has-text('leaseUntil') [data-violated]").count()).toBe(2);
  },
  LAPTOP,
);
