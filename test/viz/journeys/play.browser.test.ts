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
import { serveViewer, slowBrowserTest } from "../browser.ts";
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

slowBrowserTest(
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

/**
 * Makes the heading taller, and tells whether the timeline is blank in that frame. Observers are called in the order of
 * their creation, so this one sees what the browser is about to show.
 */
async function isBlankUnderTallerHeading(): Promise<boolean> {
  let onResize = (): void => {};
  new ResizeObserver(() => onResize()).observe(document.querySelector(".state")!);
  // The first call only reports the present size.
  await new Promise<void>((resolve) => (onResize = resolve));

  const heading = document.querySelector<HTMLElement>(".selection .now")!;
  heading.style.minHeight = `${heading.offsetHeight + 20}px`;
  await new Promise<void>((resolve) => (onResize = resolve));

  const canvas = document.querySelector<HTMLCanvasElement>(".timeline-ground")!;
  const { data } = canvas.getContext("2d")!.getImageData(0, 0, canvas.width, canvas.height);
  return data.every((channel) => channel === 0);
}

slowBrowserTest(
  "during Play, the timeline is not blank in a frame in which the heading changes its height",
  async (page) => {
    await open(page, 3);
    // Zoomed out and at a constant speed, the timeline stays a canvas.
    await page.keyboard.press("0");
    await page.keyboard.press("<");
    await page.click(".play");
    await page.waitForSelector(".is-playing .timeline:not(.is-folded)");
    expect(await page.evaluate(isBlankUnderTallerHeading)).toBe(false);
  },
  LAPTOP,
);

slowBrowserTest(
  "on a phone, a log entry shows the number of its term",
  async (page) => {
    await open(page, 5);
    await page.locator(".step", { hasText: "is elected leader in term 2" }).click();
    await drawn(page);
    const prefixes = await page
      .locator(".state .log-cell[data-term]:visible")
      .evaluateAll((cells) => cells.map((cell) => getComputedStyle(cell, "::before").content));
    expect(prefixes).toContain('"2"');
    expect(prefixes).not.toContain("none");
  },
  { ...LAPTOP, viewport: { width: 390, height: 844 } },
);

for (const nodes of isNightly ? [3, 4, 5, 6, 7, 8, 9] : [9]) {
  slowBrowserTest(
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

/** Opens a scenario of the manual's lease protocol. */
async function openLease(page: Page, scenario: string): Promise<void> {
  const cwd = emptyFolder();
  writeFileSync(join(cwd, "lease.ts"), /```ts\n(.*?)```/s.exec(read("scenarios/manual/protocols/leases.md"))![1]!);
  writeFileSync(join(cwd, "jump.yaml"), scenario);
  const { stdout } = await splitbrain(["export", "jump.yaml", "--json"], { cwd });
  await page.goto(pathToFileURL(join(cwd, JSON.parse(stdout).file)).href);
  await replayDrawn(page);
}

// n1 holds the lease, and sleeps past its end. Then n2 gets the lease, and n1's clock is set back.
const CLOCK_JUMP = `protocol: ./lease.ts
nodes: 2
duration: 33s
faults:
  - { at: 0s, for: 1s, crash: n2 }
  - { at: 500ms, for: 30s, pause: n1 }
  - { at: 30520ms, for: 1s, skew: { nodes: n1, by: -5s } }`;

slowBrowserTest(
  "a failure opens with its violation in view, and State marks both leases and shows each clock",
  async (page) => {
    await page.setViewportSize({ width: 1280, height: 600 });
    await openLease(page, CLOCK_JUMP);

    async function checkViolationInView(): Promise<void> {
      const violation = (await page.locator(".step[aria-current]", { hasText: "clock shows" }).boundingBox())!;
      const list = (await page.locator(".summary-body").boundingBox())!;
      expect(violation.y).toBeGreaterThanOrEqual(list.y);
      expect(violation.y + violation.height).toBeLessThanOrEqual(list.y + list.height + 1);
    }
    await checkViolationInView();
    expect(await page.locator(".clock-row td").allTextContents()).toEqual(["25.520s (5s behind)", "30.520s"]);
    expect(await page.locator("tr:has-text('leaseUntil') [data-violated]").count()).toBe(2);

    await page.locator(".flow-row").first().click();
    await drawn(page);
    await page.locator(".summary-body").evaluate((list) => list.scrollTo(0, 0));
    await page.locator(".flow-row", { hasText: "invariant violated" }).click();
    await drawn(page);
    await checkViolationInView();
  },
  LAPTOP,
);

// The same after an outage of 33 days, which are 792 hours or 2,851,200 seconds.
const LATE_CLOCK_JUMP = `protocol: ./lease.ts
nodes: 2
duration: 2851233s
faults:
  - { at: 0s, for: 2851201s, crash: n2 }
  - { at: 10ms, for: 792h, pause: n1 }
  - { at: 2851200.5s, for: 30s, pause: n1 }
  - { at: 2851230.52s, for: 1s, skew: { nodes: n1, by: -5s } }`;

slowBrowserTest(
  "in the Sequence view, the numbers of the steps are in line beside times of milliseconds and of hours",
  async (page) => {
    await openLease(page, LATE_CLOCK_JUMP);
    const times = await page.locator(".flow-gutter:has(.step-number) .flow-time").allTextContents();
    expect(times).toContain("10ms");
    expect(times).toContain("792h0m30.520s");

    const leftEdges = await page
      .locator(".flow-gutter .step-number")
      .evaluateAll((numbers) => numbers.map((number) => number.getBoundingClientRect().left));
    expect(new Set(leftEdges).size).toBe(1);
  },
  LAPTOP,
);
