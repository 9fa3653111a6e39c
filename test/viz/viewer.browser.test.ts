// @module-tag browser
import { readFileSync } from "node:fs";
import type { Page } from "playwright-core";
import { beforeAll, expect, test } from "vitest";
import { parse } from "../determinism/scenarios.ts";
import { protocols } from "../../protocols/index.ts";
import { parseScenario } from "../../sim/scenario/parse.ts";
import { run as runScenario } from "../runs.ts";
import { browserTest, serveViewer, slowBrowserTest } from "./browser.ts";
import { drawn, replayDrawn, settled } from "./idle.ts";
import { openSynthetic, syntheticTrace } from "./open.ts";
import { isNightly } from "../cases.ts";

const SMALL = 4_000;
const { events, run } = openSynthetic(SMALL);
const violation = run.story.troubles[0]!.event;
let base = "";

beforeAll(async () => {
  const small = syntheticTrace(SMALL);
  // Only slow tests open this one.
  const large = isNightly ? syntheticTrace(200_000) : small;
  const foreign = new TextEncoder().encode("hello, this is no trace at all");
  base = await serveViewer({ small, large, half: large.slice(0, large.length / 2), cut: small.slice(0, small.length / 2), foreign, changed: changedTrace() });
});

/** A short run with a setting, a mutant and a seed from the command line. */
function changedTrace(): Uint8Array {
  const chunks: Uint8Array[] = [];
  const text = readFileSync(new URL("../../scenarios/raft/steady.yaml", import.meta.url), "utf8");
  const overrides = [{ path: "duration", value: "2s" }, { path: "workload.until", value: "1500ms" }, { path: "expect", value: "{ invariants: true }" }];
  const scenario = parseScenario(text, { file: "steady.yaml", protocols: (name) => protocols[name], protocolNames: Object.keys(protocols), overrides, mutant: "local-reads", seed: 4 });
  runScenario(scenario, { write: (bytes) => void chunks.push(bytes) });
  return Buffer.concat(chunks);
}

/** The current event, as the page says it. */
async function eventOf(page: Page): Promise<number> {
  const text = (await page.textContent(".event-number")) ?? "";
  return Number(/event ([\d,]+)/.exec(text)![1]!.replaceAll(",", ""));
}

/** Waits until the page says that this is the current event. */
async function isAt(page: Page, event: number): Promise<void> {
  await page.waitForFunction((wanted) => document.querySelector(".event-number")?.textContent?.startsWith(`event ${wanted} of`) === true, event.toLocaleString("en"));
}

async function settledHash(page: Page): Promise<string> {
  await settled(page);
  return page.evaluate(() => location.hash);
}

async function open(page: Page, path: string): Promise<void> {
  await page.goto(base + path);
  await replayDrawn(page);
}

browserTest("a trace opens on its first violation; keys step, and jump to faults, leaders, violations and both ends", async (page) => {
  await open(page, "small/");
  await isAt(page, violation);
  await expect.poll(() => page.textContent(".inspector .callout strong")).toBe("Violated: log matching");
  await expect.poll(() => page.title()).toBe("A made-up run · Splitbrain");

  await page.keyboard.press("ArrowRight");
  await isAt(page, violation + 1);
  await page.keyboard.press("ArrowLeft");
  await page.keyboard.press("ArrowLeft");
  await isAt(page, violation - 1);
  await page.waitForFunction((wanted) => document.querySelector(".transcript-line.is-now")?.getAttribute("aria-current") === "true" && location.hash.includes(`e=${wanted}`), violation - 1);

  await page.keyboard.press("Home");
  await isAt(page, 0);
  const [firstLeader, secondLeader] = run.jumpsTo("leader") as [number, number];
  await page.keyboard.press("l");
  await isAt(page, firstLeader);
  await page.keyboard.press("l");
  await isAt(page, secondLeader);
  await page.keyboard.press("Shift+L");
  await isAt(page, firstLeader);
  await page.keyboard.press("Shift+ArrowRight");
  await isAt(page, run.story.faults[0]!.begin);
  await page.keyboard.press("v");
  await isAt(page, violation);
  await page.keyboard.press("End");
  await isAt(page, run.count - 1);
  await page.keyboard.press("Shift+ArrowLeft");
  await isAt(page, run.jumpsTo("fault").at(-1)!);
});

slowBrowserTest("the address holds moment, node, axis and window, and opens the same view in another page", async (page) => {
  await open(page, "small/#e=1234&sel=n2");
  await isAt(page, 1_234);
  await expect.poll(() => page.textContent(".inspector .event-sentence")).toMatch(/^n2 is /);
  await page.keyboard.press("x");
  await page.keyboard.press("+");
  await page.waitForFunction(() => location.hash.includes("axis=order"));
  const hash = await settledHash(page);
  const caption = await page.textContent(".view-controls .panel-caption");
  const other = await page.context().newPage();
  await open(other, `small/${hash}`);
  await isAt(other, 1_234);
  await expect.poll(() => other.textContent(".view-controls .panel-caption")).toBe(caption);
  await expect.poll(() => other.getAttribute(".view-controls .segmented button:nth-child(2)", "aria-pressed")).toBe("true");
  await expect.poll(() => other.textContent(".inspector .event-sentence")).toMatch(/^n2 is /);
  await expect.poll(() => settledHash(other)).toBe(hash);
});

browserTest("a link goes to another moment, and a click selects a node, an event of the transcript or its cause", async (page) => {
  await open(page, "small/");
  await page.evaluate(() => { location.hash = "#e=77&sel=n4"; });
  await isAt(page, 77);
  // The panels are drawn one after the other.
  await page.waitForFunction(() => document.querySelector(".inspector .event-sentence")?.textContent?.startsWith("n4 is "));

  await page.evaluate(() => { location.hash = "#e=500"; });
  await isAt(page, 500);
  await page.click(".node[data-node=n3]");
  await page.waitForFunction(() => document.querySelector(".inspector .event-sentence")?.textContent?.startsWith("n3 is up") === true);
  await page.keyboard.press("Escape");
  await page.waitForFunction(() => document.querySelector(".inspector .facts") !== null);
  const reply = events.findIndex(({ cause, id, kind }) => id > 500 && cause >= 0 && kind === "deliver");
  await page.evaluate((event) => { location.hash = `#e=${event}`; }, reply);
  await isAt(page, reply);
  await page.keyboard.press("c");
  const { cause } = events[reply]!;
  await isAt(page, cause);
  // Its effects are known when the inspector shows it.
  await drawn(page);
  expect(await page.textContent(".inspector .facts")).toContain(`event${cause.toLocaleString("en")}, `);
  await page.keyboard.press("e");
  await isAt(page, events.find((event) => event.cause === cause)!.id);
});

slowBrowserTest("a click on a lane goes to the event that is drawn there", async (page) => {
  const isAlone = (event: number): boolean => run.timeOf(event) - run.timeOf(event - 1) > 100_000 && run.timeOf(event + 1) - run.timeOf(event) > 100_000;
  const event = events.findIndex(({ id, kind, node }) => id > 600 && node === 2 && kind === "deliver" && isAlone(id));
  const time = run.timeOf(event);
  // The moment is elsewhere; the window has the event at its first third.
  await open(page, `small/#e=0&w=${time - 1_000_000}-${time + 2_000_000}`);
  await page.waitForFunction(() => /in view/.test(document.querySelector(".view-controls .panel-caption")?.textContent ?? ""));
  const field = (await page.locator(".timeline-field").boundingBox())!;
  const label = (await page.locator(".timeline-gutter button").nth(2).boundingBox())!;
  await page.mouse.click(field.x + field.width / 3, label.y + label.height / 2);
  await isAt(page, event);
});

slowBrowserTest("space plays and pauses, and virtual time passes meanwhile", async (page) => {
  await open(page, "small/#e=300");
  await page.keyboard.press("Space");
  await page.waitForFunction(() => !/^event 300 /.test(document.querySelector(".event-number")?.textContent ?? ""));
  await page.waitForSelector(".play[aria-label=Pause]");
  await page.keyboard.press("Space");
  await page.waitForSelector(".play[aria-label=Play]");
  await expect.poll(() => eventOf(page)).toBeGreaterThan(300);
});

browserTest("logs open where they part; a reader who scrolls up stays there, the tail is a click away, and every tab and axis draws", async (page) => {
  await open(page, `small/#e=${run.story.faults[0]!.end - 1}`);
  await page.click(".tab.of-state");
  await page.waitForSelector(".log-cell.is-different");
  const indexes = (selector: string): Promise<number[]> => page.locator(selector).evaluateAll((rows) => rows.map((row) => Number(row.querySelector(".log-index")?.textContent)));
  const parting = Number(/diverge at index (\d+)/.exec((await page.textContent(".log-foot .table-note"))!)![1]);
  expect(Math.min(...(await indexes(".log-row:not([hidden]):has(.is-different)")))).toBe(parting);
  expect(Math.min(...(await indexes(".log-row:not([hidden])")))).toBeLessThan(parting);
  await page.hover(".log-scroll");
  await page.mouse.wheel(0, -5_000);
  await page.waitForFunction(() => document.querySelector(".log-row:not([hidden]) .log-index")?.textContent === "1");
  await drawn(page);
  await page.click(".follow-button");
  await page.waitForFunction(() => document.querySelector(".log-row:not([hidden]) .log-index")?.textContent !== "1");

  const tabs = await page.locator(".state-choice option").allTextContents();
  expect(tabs).toEqual(["Log", "Next index", "All fields"]);
  for (const tab of tabs) {
    await page.selectOption(".state-choice", { label: tab });
    await drawn(page);
    expect(await page.textContent(".state-choice :checked")).toBe(tab);
  }
  await expect.poll(() => page.textContent(".state tbody th")).toBe("role");
  await page.click(".of-view");
  for (const axis of ["Order", "Compressed", "Time"]) await page.click(`.view-controls .segmented button:text-is("${axis}")`);
});

slowBrowserTest("?, t and 0 show the keys, change the theme and fit the whole run", async (page) => {
  await open(page, "small/");
  await page.keyboard.press("?");
  await expect.poll(() => page.isVisible("dialog.help")).toBe(true);
  // What is pressed in the help does not reach the replay.
  const there = await eventOf(page);
  for (const key of ["ArrowRight", "l", "End", "v"]) await page.keyboard.press(key);
  await drawn(page);
  expect(await eventOf(page)).toBe(there);
  await page.keyboard.press("?");
  await expect.poll(() => page.isVisible("dialog.help")).toBe(false);
  const before = await page.evaluate(() => getComputedStyle(document.body).backgroundColor);
  await page.keyboard.press("t");
  await expect.poll(() => page.evaluate(() => getComputedStyle(document.body).backgroundColor)).not.toBe(before);
  await page.keyboard.press("0");
  await page.waitForFunction((count) => document.querySelector(".view-controls .panel-caption")?.textContent?.startsWith(`${count} events`) === true, run.count.toLocaleString("en"));
  await page.reload();
  await page.waitForSelector(".viewer");
  await expect.poll(() => page.evaluate(() => document.documentElement.dataset["theme"])).toBe("dark");
});

slowBrowserTest(
  "the page is dark where the system is",
  async (page) => {
    await open(page, "small/");
    const [red = 255] = (await page.evaluate(() => getComputedStyle(document.body).backgroundColor)).match(/\d+/g)!.map(Number);
    expect(red).toBeLessThan(60);
  },
  { colorScheme: "dark" },
);

slowBrowserTest(
  "on a narrow page the panels stand below each other and none is wider than it",
  async (page) => {
    await open(page, "small/");
    await expect.poll(() => page.evaluate(() => document.documentElement.scrollWidth)).toBe(390);
    await expect.poll(() => page.evaluate(() => document.querySelectorAll(".panel").length)).toBe(8);
    await expect.poll(() => page.isVisible(".verdict-summary")).toBe(true);
    await expect.poll(() => page.textContent(".verdict-summary")).toBe("1 failed, 2 passed");
    const overlapping = await page.evaluate(() => {
      const buttons = [...document.querySelectorAll(".header button, .header summary, .transport button, .transport .clock")].filter((button) => button.getClientRects().length > 0 && button.closest(".menu-list") === null);
      const boxes = buttons.map((button) => ({ name: button.getAttribute("aria-label") ?? button.textContent, ...button.getBoundingClientRect().toJSON() as DOMRect }));
      return boxes.flatMap((a, at) => boxes.slice(at + 1).filter((b) => a.left < b.right - 1 && b.left < a.right - 1 && a.top < b.bottom - 1 && b.top < a.bottom - 1).map((b) => `${a.name} and ${b.name}`));
    });
    expect(overlapping).toEqual([]);
  },
  { viewport: { width: 390, height: 844 } },
);

slowBrowserTest("a trace that is cut short, and a file that is none, are named as what they are", async (page) => {
  await page.goto(`${base}cut/`);
  await expect.poll(() => page.textContent(".callout strong")).toBe("This trace is truncated");
  await page.goto(`${base}foreign/`);
  await expect.poll(() => page.textContent(".callout strong")).toBe("This is not a trace");
});

slowBrowserTest("a trace that was cut short shows what is whole, and says so", async (page) => {
  await open(page, "half/");
  await expect.poll(() => page.textContent(".verdicts")).toBe("truncated: no verdict");
  await page.keyboard.press("End");
  await page.waitForFunction(() => /^event ([\d,]+) of \1$/.test(document.querySelector(".event-number")?.textContent ?? ""));
  const last = await eventOf(page);
  expect(last % 4096).toBe(4095);
  expect(last).toBeGreaterThan(50_000);
});

slowBrowserTest("End pressed while a trace is being read opens it at its last event", async (page) => {
  let release = (): void => {};
  const released = new Promise<void>((resolve) => (release = resolve));
  await page.context().route(/worker[^/]*\.js$/, (route) => released.then(() => route.continue()));
  await page.goto(`${base}small/`);
  await page.waitForSelector(".loading");
  await page.keyboard.press("End");
  release();
  await isAt(page, run.count - 1);
});

slowBrowserTest("with another seed the scenario on the screen runs, with its settings and its mutant, and the link to it works", async (page) => {
  await open(page, "changed/");
  await page.click(".header-actions .menu summary");
  await page.click('.menu-item:has-text("Rerun with the next seed")');
  await page.waitForFunction(() => document.querySelector(".run-facts")?.textContent?.includes("seed 5") === true);
  // The first run stays open beside it, and goes where the second goes.
  await expect.poll(() => page.locator(".run-tab > button:first-child").allTextContents()).toEqual(["Raft without faultsseed 4, local-reads", "Raft without faultsseed 5, local-reads"]);
  await page.keyboard.press("End");
  await page.waitForFunction(() => document.querySelector(".clock")?.textContent?.startsWith("2.000") === true);
  await page.click(".run-tab > button:first-child >> nth=0");
  await page.waitForFunction(() => document.querySelector(".run-facts")?.textContent?.includes("seed 4") === true && document.querySelector(".clock")?.textContent?.startsWith("2.000") === true);
  await page.goBack();
  await page.waitForFunction(() => document.querySelector(".run-facts")?.textContent?.includes("seed 5") === true);
  const facts = await page.textContent(".run-facts");
  expect(facts).toMatch(/^raft, mutant local-readsseed 5/);
  expect(await page.textContent(".run-counts")).toContain("2s");
  expect(await settledHash(page)).toMatch(/&e=\d/);
  const other = await page.context().newPage();
  await other.goto(page.url());
  await other.waitForSelector(".run-facts");
  await expect.poll(() => other.textContent(".run-facts")).toBe(facts);
  await expect.poll(() => other.textContent(".digest")).toBe(await page.textContent(".digest"));
});

slowBrowserTest("what if: a trace whose scenario cannot be run says so when it is asked", async (page) => {
  await open(page, "small/");
  await page.click("text=What if…");
  await page.waitForFunction(() => document.querySelector(".what-if .menu-note")?.textContent === "Cannot run the scenario: the key protocol is missing.");
  await expect.poll(() => page.locator(".run-tab").count()).toBe(0);
});

slowBrowserTest("what is closed is released: ten reopenings leave no element, listener or worker behind", async (page) => {
  const session = await page.context().newCDPSession(page);
  const measure = async (): Promise<{ nodes: number; listeners: number; heap: number }> => {
    for (let time = 0; time < 3; time += 1) await session.send("HeapProfiler.collectGarbage");
    const { metrics } = await session.send("Performance.getMetrics");
    const valueOf = (name: string): number => metrics.find((metric) => metric.name === name)!.value;
    return { nodes: valueOf("Nodes"), listeners: valueOf("JSEventListeners"), heap: valueOf("JSHeapUsedSize") };
  };
  /** Waits without a handle to the element, which would keep it. */
  const goTo = async (search: string, selector: string): Promise<void> => {
    await page.evaluate((address) => { history.pushState(null, "", address); dispatchEvent(new PopStateEvent("popstate")); }, search);
    await page.waitForFunction((wanted) => document.querySelector(wanted) !== null, selector);
  };
  await session.send("Performance.enable");
  await page.goto(`${base}small/?scenarios`);
  for (let time = 0; time < 2; time += 1) { await goTo("?", ".inspector .event-sentence"); await goTo("?scenarios", ".welcome"); }
  await expect.poll(() => page.workers().length).toBe(0);
  const before = await measure();
  for (let time = 0; time < 10; time += 1) { await goTo("?", ".inspector .event-sentence"); await goTo("?scenarios", ".welcome"); }
  // Workers end, and the browser drops its own references, some time after a run is closed.
  await expect.poll(() => page.workers().length).toBe(0);
  for (const [what, limit] of [["nodes", 50], ["listeners", 10], ["heap", 3_000_000]] as const) {
    await expect.poll(async () => (await measure())[what] - before[what], { message: what }).toBeLessThan(limit);
  }
});

slowBrowserTest("a scenario that does not exist is named, and the others are offered", async (page) => {
  await page.goto(`${base}?scenario=raft/nothing`);
  await expect.poll(() => page.textContent(".callout")).toContain("raft/nothing");
  await expect.poll(() => page.locator(".scenario-card").count()).toBeGreaterThan(3);
});

for (const [id, seed] of ([["raft/figure-8", undefined], ["lww-register/partition-heals", 7]] as const).slice(isNightly ? 0 : 1)) {
  browserTest(`the page runs ${id} itself, with the digest and the verdicts that Node gets`, async (page) => {
    const { result } = runScenario(parse(readFileSync(new URL(`../../scenarios/${id}.yaml`, import.meta.url), "utf8"), seed));
    await open(page, `?scenario=${id}${seed === undefined ? "" : `&seed=${seed}`}`);
    await expect.poll(() => page.textContent(".digest")).toBe(result.digest);
    await expect.poll(() => page.textContent(".run-facts")).toContain(`seed ${result.seed}`);
    await expect.poll(() => page.locator(".verdict-row:is(.is-pass, .is-expected)").count()).toBe(result.expectations.filter(({ verdict }) => verdict === "pass").length);
  });
}

slowBrowserTest("200,000 events open and are scrubbed from end to end without an element more", async (page) => {
  const began = Date.now();
  await open(page, "large/");
  const openedMs = Date.now() - began;
  const elements = (): Promise<number> => page.evaluate(() => document.querySelectorAll(".cluster *, .timeline *, .state *, .transcript *").length);
  await page.click(".tab.of-state");
  await page.waitForSelector(".log-cell:not(.is-empty)");
  const before = await elements();
  const framesMs = await page.evaluate(async () => {
    const scrub = document.querySelector<HTMLInputElement>(".scrub")!;
    const took: number[] = [];
    let last = performance.now();
    for (let step = 0; step <= 60; step += 1) {
      scrub.value = String(Math.floor((Number(scrub.max) * step) / 60));
      scrub.dispatchEvent(new Event("input"));
      await new Promise(requestAnimationFrame);
      took.push(performance.now() - last);
      last = performance.now();
    }
    return took.sort((a, b) => a - b);
  });
  console.log(`opened 200,000 events in ${openedMs} ms; scrubbing takes ${framesMs[30]!.toFixed(1)} ms a frame (median)`);
  await isAt(page, 199_999);
  // Lists and pictures are reused: what is shown does not grow with the run.
  await drawn(page);
  expect(await elements()).toBeLessThan(before + 400);
  expect(await page.locator(".cluster svg *").count()).toBeLessThan(500);
});

test("the made-up run is the same every time", () => {
  expect(Buffer.compare(Buffer.from(syntheticTrace(1_000)), Buffer.from(syntheticTrace(1_000)))).toBe(0);
});
