// @module-tag browser
/** Every step of several runs, on a laptop's screen. */
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import type { Page } from "playwright-core";
import { expect } from "vitest";
import { readTrace } from "../../../sim/trace/decode.ts";
import { barriersOn } from "../layout/access.ts";
import { serveViewer, slowBrowserTest } from "../browser.ts";
import { drawn, replayDrawn, settled } from "../idle.ts";
import { FIRST_VISIT } from "../layout/panes.ts";
import { illegibleTexts, nodesInLanes, recordCanvasTexts } from "./legibility.ts";
import { journeyTrace } from "./runs.ts";

const LAPTOP = { ...FIRST_VISIT, viewport: { width: 1280, height: 720 }, reducedMotion: "reduce" } as const;

async function open(page: Page, name: string): Promise<string> {
  const address = `${await serveViewer({ run: journeyTrace(name) })}run/`;
  await page.addInitScript(recordCanvasTexts);
  await page.goto(address);
  await replayDrawn(page);
  return address;
}

async function textsOf(page: Page, selector: string): Promise<string[]> {
  await drawn(page);
  return page.locator(`${selector}:visible`).allTextContents();
}

const regionsOf = (page: Page): Promise<DOMRect[]> =>
  page.$$eval(".cluster, .selection, .timeline, .side", (all) =>
    all.map((one) => one.getBoundingClientRect().toJSON()),
  );

/** By run and step: the role that takes no part, so that its nodes have no lanes. */
const IDLE_ROLES: Record<string, Record<number, string>> = {
  kafka: { 1: "controller", 2: "controller", 14: "broker", 15: "controller" },
};

async function checkEveryStep(page: Page, name: string): Promise<void> {
  await open(page, name);
  const { nodes, roles } = readTrace(journeyTrace(name)).header;
  const regions = await regionsOf(page);
  const steps = await page.locator(".step").all();
  const problems = new Map<string, number>();
  expect(regions[0]!.height).toBeGreaterThanOrEqual(320);
  expect(steps.length).toBeGreaterThan(2);
  for (const [at, step] of steps.entries()) {
    await step.dispatchEvent("click");
    await settled(page);
    expect(await regionsOf(page)).toEqual(regions);
    const idle = nodes.filter((_, node) => roles !== undefined && roles[node] === IDLE_ROLES[name]?.[at + 1]);
    const shown = nodes.filter((node) => !idle.includes(node));
    if ((await page.evaluate(nodesInLanes, shown)) !== shown.length) problems.set("a node has no lane", at + 1);
    if ((await page.evaluate(nodesInLanes, idle)) > 0) problems.set("an idle node has a lane", at + 1);
    for (const problem of await page.evaluate(illegibleTexts)) problems.set(problem, at + 1);
  }
  expect([...problems].map(([problem, step]) => `step ${step}, ${problem}`)).toEqual([]);
}

for (const name of ["failover", "stale"])
  slowBrowserTest(`every step of ${name} is legible`, (page) => checkEveryStep(page, name), LAPTOP);

for (const name of ["big", "cart", "kafka", "oneway", "partial", "quorum"])
  slowBrowserTest(`every step of ${name} is legible`, (page) => checkEveryStep(page, name), LAPTOP);

slowBrowserTest(
  "a replica's lane and the table of faults give the same lag",
  async (page) => {
    await open(page, "failover");
    const inTable = /\d+ writes behind/.exec((await page.locator(".impact-notes").allTextContents()).join())![0];
    await page.keyboard.press("0");

    const onCanvas = (): Promise<string[]> =>
      page.$$eval("canvas", (canvases) =>
        canvases.flatMap((canvas) => Object(canvas).texts ?? []).map(({ text }) => text),
      );
    await expect.poll(async () => (await onCanvas()).filter((text) => text.endsWith("behind"))).toEqual([inTable]);
  },
  LAPTOP,
);

slowBrowserTest(
  "an election draws its votes, also from a link, in a saved figure and in play",
  async (page) => {
    await open(page, "failover");
    const regions = await regionsOf(page);
    // The headline and the selected step have the outage's length, and the heading has what the diagram shows.
    expect(await page.textContent(".now h2")).toMatch(/^Sent during the outage, c\d's (read|write) .* took \d+ms$/);

    const rounds = expect.arrayContaining(["PreVote", "RequestVote", "election timer", "isolated"]);
    await page.locator(".step", { hasText: "elected leader in term 2" }).click();
    expect(await textsOf(page, ".folded text")).toEqual(rounds);
    // With its own vote, the candidate has three of five.
    expect(await page.locator(".causes .grant-mark:not(.is-in-flight)").count()).toBe(2);
    // A vote that arrives after the majority has a tick too.
    expect(await page.locator(".causes .grant-mark.is-in-flight").count()).toBeGreaterThan(0);
    await settled(page);
    await page.reload();
    await replayDrawn(page);
    expect(await textsOf(page, ".folded text")).toEqual(rounds);
    for (const colorScheme of process.env["SPLITBRAIN_WRITE_PICTURES"] ? (["dark", "light"] as const) : []) {
      await page.mouse.move(0, 0);
      await page.emulateMedia({ colorScheme });
      await settled(page);
      await page.screenshot({
        path: fileURLToPath(new URL(`../../../viz/picture/replay-${colorScheme}.png`, import.meta.url)),
      });
    }
    expect(await barriersOn(page)).toEqual([]);
    await page.click(".of-view");
    await page.click("text=Save SVG");
    const [file] = await Promise.all([page.waitForEvent("download"), page.click(".save-figure >> text=Download")]);
    expect(readFileSync(await file.path(), "utf8")).toMatch(
      /AppendEntries dropped \(some overlap\)<.*>PreVote<.*>RequestVote</s,
    );
    await page.click(".tab.of-source");
    await expect.poll(() => page.textContent(".tab-page.of-source")).toContain("Source of onMessage.RequestVoteReply");
    for (const control of [".tab.of-events", ".expander", ".node-name", ".tab.of-steps", "[aria-label='Zoom out']"]) {
      await page.click(control);
      await drawn(page);
      expect(await regionsOf(page)).toEqual(regions);
      expect(await page.evaluate(nodesInLanes, ["n1", "n2", "n3", "n4", "n5"]), control).toBe(5);
    }
    expect(await textsOf(page, ".folded text")).toEqual([]);
    await page.locator(".step", { hasText: "no operation succeeds" }).click();
    await page.click(".play");
    await page.locator(".folded text", { hasText: "RequestVote" }).waitFor();
    await page.locator(".cluster .causal", { hasText: "RequestVoteReply" }).first().waitFor({ state: "attached" });
  },
  LAPTOP,
);

slowBrowserTest(
  "a stale read draws the update that never arrived, and each replica's value",
  async (page) => {
    await open(page, "stale");
    await page.keyboard.press("0");
    await page.click(".timeline .fate >> text=stale");
    await expect.poll(() => textsOf(page, ".folded text")).toContain("stale read");
    const texts = await textsOf(page, ".folded text");
    expect(texts).toEqual(expect.arrayContaining(["x = new", "partitioned", expect.stringMatching(/Gossip dropped/)]));
    expect(texts.filter((text) => text === "x = old")).toHaveLength(3);

    await page.$eval(
      ".now h2",
      (one: HTMLElement) => void (one.style.cssText = "font-size: 10px; translate: -30px 22px"),
    );
    const kinds = (await page.evaluate(illegibleTexts)).map((problem) => problem.split(":")[0]);
    expect(kinds, "the measurement notices damage").toEqual(expect.arrayContaining(["cut", "10 px", "overlap"]));
  },
  LAPTOP,
);

slowBrowserTest(
  "each partial failure has its own shape and words",
  async (page) => {
    const address = await open(page, "partial");
    const expected = [
      [".is-wall", 1, "reaches both sides"],
      [".is-loss", 1, "50% lost"],
      [".is-delay", 1, "+100ms delay"],
      [".is-one-way", 1, "n1 to n3 blocked"],
      [".is-one-way", 4, "outgoing blocked"],
      [".is-apart", 1, "isolated"],
      [".is-disk.is-stopped", 1, "disk stalled"],
      [".is-clock", 1, "clock +2s"],
    ] as const;
    for (const [at, [shape, count, words]] of expected.entries()) {
      await page.goto(`${address}#t=${(2.5 + 2 * at) * 1e9}`);
      await expect.poll(() => textsOf(page, ".cluster-label.is-fault")).toContain(words);
      expect(await page.locator(`.cluster ${shape}`).count()).toBe(count);
      expect(await page.locator(`.cluster :is(${expected.map(([one]) => one).join()})`).count()).toBe(count);
    }
  },
  LAPTOP,
);

const RUMOUR = readFileSync(new URL("../../../scenarios/gossip/rumour-dies-out.yaml", import.meta.url), "utf8");

slowBrowserTest(
  "a write's step follows it to every replica",
  async (page) => {
    const source = RUMOUR.replace(/^name:.*?^protocol/ms, "name: A rumour among 16 nodes\nprotocol")
      .replace("nodes: 100", "nodes: 16")
      .replace(", antiEntropy: off", "")
      .replace(/^expect:.*/ms, "");
    await page.goto(`${await serveViewer({ run: journeyTrace("rumour", source) })}run/`);
    await replayDrawn(page);
    await page.locator(".step", { hasText: "acknowledges" }).click();
    await settled(page);
    expect(await textsOf(page, ".now h2")).toEqual([expect.stringMatching(/^k1 = 1 reaches all 16 replicas in/)]);
    const texts = await textsOf(page, ".folded text");
    expect(new Set(texts.filter((text) => /^n\d+$/.test(text))).size).toBe(16);
    expect(texts).toContainEqual(expect.stringMatching(/^last, from n\d+$/));
    for (const colorScheme of process.env["SPLITBRAIN_WRITE_PICTURES"] ? (["dark", "light"] as const) : []) {
      await page.mouse.move(0, 0);
      await page.emulateMedia({ colorScheme });
      await settled(page);
      await page.screenshot({
        path: fileURLToPath(new URL(`../../../viz/picture/spread-${colorScheme}.png`, import.meta.url)),
      });
    }
  },
  LAPTOP,
);

slowBrowserTest(
  "a failed `converged` opens on the write that a replica missed",
  async (page) => {
    const source = `version: 2
protocol: quorum-store
options: { W: 2, R: 2, antiEntropy: 0s, readRepair: off, handoff: 0s }
duration: 6s
workload: { script: [{ at: 2s, client: c1, to: n1, write: address, value: Lima }] }
faults: [{ at: 1900ms, for: 200ms, block: { from: n1, to: n3 } }]
expect: { converged: { within: 2s } }`;
    await page.goto(`${await serveViewer({ run: journeyTrace("missed", source) })}run/`);
    await replayDrawn(page);
    await settled(page);
    expect(await textsOf(page, ".now h2")).toEqual(["n3 never applies address = Lima"]);
    expect(await textsOf(page, ".folded text")).toContain("Put address dropped: partition");
    expect(await barriersOn(page)).toEqual([]);
  },
  LAPTOP,
);

slowBrowserTest(
  "a counter's stale read is only an example, and its count of dropped messages a lower bound",
  async (page) => {
    const source = `version: 2
protocol: crdt-pn-counter
nodes: 4
seed: 5
duration: 10s
faults: [{ at: 2s, for: 2500ms, block: { from: [n1, n2, n4], to: n3 } }, { at: 3s, for: 1s, crash: n1 }]`;
    await page.goto(`${await serveViewer({ run: journeyTrace("counter", source) })}run/`);
    await replayDrawn(page);
    await page.locator(".step", { hasText: "are stale" }).nth(1).click();
    await expect
      .poll(() => page.textContent(".now p"))
      .toMatch(/^For example: .* to n3 in at least \d+ Whole messages, which were dropped/);
    await settled(page);
    expect((await textsOf(page, ".folded text")).join("\n")).toMatch(/^at least \d+ × Whole dropped/m);
  },
  LAPTOP,
);

slowBrowserTest(
  "the key of a conflict says that the winner's colour is that of any value that beats the loser",
  async (page) => {
    const source = `version: 2
protocol: lww-register
duration: 5s
faults: [{ at: 1s, for: 2s, partition: [[n1], rest] }]`;
    await page.goto(`${await serveViewer({ run: journeyTrace("beaten", source) })}run/`);
    await replayDrawn(page);
    await page.locator(".step", { hasText: "loses a conflict" }).click();
    await expect
      .poll(async () => (await textsOf(page, ".folded text")).join("\n"))
      .toMatch(/^(k\d = \d+) \(loses\)\n.* \(wins\), or another value that beats \1$/m);
  },
  LAPTOP,
);

slowBrowserTest(
  "an ordinary run opens on its stalest read, and follows its catch-up and the next stale read",
  async (page) => {
    const source = `version: 2
protocol: crdt-or-set
duration: 6s
faults: [{ at: 2s, for: 2s, partition: [[n1], rest] }]`;
    await page.goto(`${await serveViewer({ run: journeyTrace("ordinary", source) })}run/`);
    await replayDrawn(page);
    await settled(page);
    expect(await page.textContent(".now p")).toMatch(/^The stalest: c\d's read .* misses the (add|remove) of /);
    expect(await textsOf(page, ".folded text")).toContain("stale read");

    await page.locator(".step", { hasText: "caught up" }).first().click();
    await expect
      .poll(() => page.textContent(".now p"))
      .toMatch(/lacked the (add|remove) of .* It (gets|skips) that.*, in the \w+ message from n\d/);

    await page.locator(".step", { hasText: "loses a conflict" }).click();
    await expect.poll(() => page.textContent(".now p")).toContain("An add wins over a remove that has not seen it");

    await page.getByText("Go to the next stale read").click();
    await expect.poll(() => page.textContent(".now h2")).toMatch(/^c\d's read .* misses the (add|remove) of /);
  },
  LAPTOP,
);

slowBrowserTest(
  "the plot of values shows the key that is chosen",
  async (page) => {
    const source = "version: 2\nprotocol: lww-register\nduration: 4s\nworkload: { until: 3s }";
    await page.addInitScript(recordCanvasTexts);
    await page.goto(`${await serveViewer({ run: journeyTrace("keys", source) })}run/`);
    await replayDrawn(page);
    await page.keyboard.press("0");

    const keysOnCanvases = async (): Promise<string[]> => {
      const texts = await page.$$eval(".timeline canvas", (canvases) =>
        canvases.flatMap((canvas) => (Object(canvas).texts ?? []).map(({ text }: { text: string }) => text)),
      );
      return texts.flatMap((text) => /^(k\d) read /.exec(text)?.[1] ?? []);
    };
    for (const key of ["k2", "k5"]) {
      await page.selectOption(".key-choice", key);
      await expect.poll(keysOnCanvases).toEqual([key]);
    }
  },
  LAPTOP,
);

slowBrowserTest(
  "the heading of a write that times out says so once",
  async (page) => {
    const source = `version: 2
protocol: raft
duration: 4s
workload: { script: [{ at: 2010ms, client: c1, to: leader, write: x, value: 2 }] }
faults: [{ at: 2s, for: 1500ms, block: { from: followers, to: leader } }]`;
    await page.goto(`${await serveViewer({ run: journeyTrace("deaf", source) })}run/`);
    await replayDrawn(page);
    await page.locator(".step", { hasText: "x = 2 times out" }).click();
    await settled(page);
    expect((await page.textContent(".now"))!.trim()).toBe("c1's write x = 2 times out after 1s");
    expect(await textsOf(page, ".folded text")).toContain("AppendEntriesReply dropped");
  },
  LAPTOP,
);
