// @module-tag browser
/** Where the panels are, and that they have content. Unlike screenshots, this holds for any font and any browser version. */
import type { Page } from "playwright-core";
import { beforeAll, expect } from "vitest";
import { isNightly } from "../../cases.ts";
import { browserTest, serveViewer, slowBrowserTest } from "../browser.ts";
import { drawn } from "../idle.ts";

interface Box {
  readonly left: number;
  readonly top: number;
  readonly right: number;
  readonly bottom: number;
}

const PANELS = ["header", "cluster", "state", "transport", "timeline", "seen", "inspector", "transcript"] as const;
type Panel = (typeof PANELS)[number];

const NARROW = 390;
/** For borders and rounding, in pixels. */
const SLACK = 1.5;

const WIDE: { readonly above: readonly Panel[][]; readonly leftOf: readonly Panel[][] } = {
  above: [
    ["header", "cluster", "timeline", "transport"],
    ["header", "state", "timeline"],
    ["header", "inspector", "seen", "transport"],
    ["header", "transcript"],
  ],
  leftOf: [
    ["cluster", "state", "transcript"],
    ["cluster", "inspector", "transcript"],
    ["transport", "transcript"],
    ["timeline", "transcript"],
  ],
};
const STACKED: typeof WIDE = {
  above: [
    ["header", "transcript", "timeline", "cluster", "state"],
    ["transcript", "inspector"],
    ["header", "transport"],
  ],
  leftOf: [],
};

/** Runs in the page. */
function measure(panels: readonly string[]) {
  const boxOf = (name: string): Box | undefined => {
    const box = document.querySelector(`.viewer ${name === "header" || name === "transport" ? "" : ".panel"}.${name}`);
    const { left = 0, top = 0, right = 0, bottom = 0 } = box?.getBoundingClientRect() ?? {};
    return right > left && bottom > top ? { left, top, right, bottom } : undefined;
  };
  const colours = new Set<number>();
  for (const canvas of document.querySelectorAll<HTMLCanvasElement>(".timeline-field canvas")) {
    if (canvas.width * canvas.height === 0) continue;
    const { data } = canvas.getContext("2d")!.getImageData(0, 0, canvas.width, canvas.height);
    for (const pixel of new Uint32Array(data.buffer)) if (colours.size < 10) colours.add(pixel);
  }
  // A selected step is drawn as SVG, in place of the canvas.
  const labels = [...document.querySelectorAll(".timeline .folded svg text")].filter((one) => one.checkVisibility());
  const hasTimeline = colours.size >= 10 || labels.length >= 5;
  const shapes = document.querySelectorAll(".cluster svg *, .cluster canvas").length;
  const texts = ["state", "inspector", "transcript"].filter(
    (name) => document.querySelector<HTMLElement>(`.panel.${name}`)?.textContent.match(/\d/) != null,
  );
  const [red = 0] = getComputedStyle(document.body).backgroundColor.match(/\d+/g)!.map(Number);
  return {
    boxes: Object.fromEntries(panels.map((name) => [name, boxOf(name)])),
    filled: [...texts, ...(hasTimeline ? ["timeline"] : []), ...(shapes > 0 ? ["cluster"] : [])],
    theme: red < 128 ? "dark" : "light",
    width: innerWidth,
    height: innerHeight,
    scrollWidth: document.documentElement.scrollWidth,
  };
}

async function problemsOf(page: Page, theme: string, hasClients = false): Promise<string[]> {
  await drawn(page);
  const { boxes, filled, width, height, scrollWidth, ...shown } = await page.evaluate(measure, PANELS);
  const isNarrow = width === NARROW;
  const problems = scrollWidth > width ? ["the page scrolls sideways"] : [];
  if (shown.theme !== theme) problems.push(`the theme is ${shown.theme}`);
  for (const name of PANELS) {
    const box = boxes[name];
    if (box === undefined && (name !== "seen" || hasClients)) problems.push(`${name} is missing`);
    if (box === undefined) continue;
    const isBar = name === "header" || name === "transport";
    if (box.right - box.left < 280 || box.bottom - box.top < (isBar ? 30 : 120)) problems.push(`${name} is too small`);
    if (box.left < -SLACK || box.right > width + SLACK || (!isNarrow && box.bottom > height + SLACK))
      problems.push(`${name} leaves the window`);
    if (!isBar && name !== "seen" && !filled.includes(name)) problems.push(`${name} is empty`);
  }
  const misplaced = (chains: readonly Panel[][], end: keyof Box, start: keyof Box, relation: string): string[] =>
    chains.flatMap((chain) => {
      const present = chain.filter((name) => boxes[name] !== undefined);
      return present.slice(1).flatMap((next, at) => {
        const name = present[at]!;
        return boxes[name]![end] > boxes[next]![start] + SLACK ? [`${name} is not ${relation} ${next}`] : [];
      });
    });
  const { above, leftOf } = isNarrow ? STACKED : WIDE;
  return [...problems, ...misplaced(above, "bottom", "top", "above"), ...misplaced(leftOf, "right", "left", "left of")];
}

async function show(page: Page, width: number, colorScheme: "light" | "dark"): Promise<void> {
  await page.setViewportSize({ width, height: 900 });
  await page.emulateMedia({ colorScheme, reducedMotion: "reduce" });
  await page.waitForFunction((wanted) => innerWidth === wanted, width);
}

let base = "";
beforeAll(async () => {
  base = await serveViewer({});
});

async function open(page: Page, address: string): Promise<void> {
  await page.goto("about:blank");
  await page.goto(`${base}${address}`);
  await page.waitForSelector(".inspector .event-sentence, .scenario-card");
}

/** The page's policy forbids a new style sheet, but not a script that sets a style. */
const setStyle = (page: Page, selector: string, style: string): Promise<void> =>
  page.$eval(selector, (element, text) => void (element.style.cssText = text), style);

slowBrowserTest(
  "the replay's panels are in place at each width, in both themes and with another font",
  async (page) => {
    await open(page, "?scenario=raft/stale-reads");
    for (const [width, theme] of [
      [NARROW, "light"],
      [1024, "dark"],
      [1440, "light"],
    ] as const) {
      await show(page, width, theme);
      expect(await problemsOf(page, theme), `${width} px`).toEqual([]);
    }
    await page.click(".tab.of-state");
    await page.selectOption(".state-choice", { label: "All fields" });
    await page.keyboard.press("h");
    await setStyle(page, ".viewer", "font-family: monospace");
    expect(await problemsOf(page, "light", true)).toEqual([]);

    await setStyle(page, ".panel.transcript", "display: none");
    await setStyle(page, ".panel.state", "translate: -16px");
    expect(await problemsOf(page, "light", true)).toEqual(["transcript is missing", "cluster is not left of state"]);
  },
);

slowBrowserTest(
  "the start page offers its tour as a row of cards with thumbnails, or one card on a phone",
  async (page) => {
    await open(page, "?scenarios");
    const thumbnails = async (width: number): Promise<Box[]> => {
      await show(page, width, "light");
      expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBeLessThanOrEqual(width);
      return page.$$eval(".tour-offer .scenario-card .thumbnail:has(*)", (all) =>
        all.map((one) => one.getBoundingClientRect().toJSON() as Box).filter(({ left, right }) => right - left > 100),
      );
    };
    const [first, second] = await thumbnails(1440);
    expect([second!.top, second!.left > first!.right]).toEqual([first!.top, true]);
    expect(await thumbnails(NARROW)).toHaveLength(1);
  },
);

const others = [
  ["lww-register/partition-heals#t=5000000000", 1440],
  ["work-queue/worker-wakes-up", 1440],
  ["gossip/rumour-dies-out#t=1000000000", 1440],
  ["crdt/cart-lost", 1024],
  ["outages/aws-dynamodb-2025", 1440],
] as const;

for (const [scenario, width] of isNightly ? others : [])
  browserTest(`the panels are in place for ${scenario}`, async (page) => {
    await show(page, width, "light");
    await open(page, `?scenario=${scenario}`);
    expect(await problemsOf(page, "light")).toEqual([]);
  });

/** Runs in the page: the words that the visible lower edge of a scrolling panel goes through. */
function cutTexts(): string[] {
  return [...document.querySelectorAll<HTMLElement>(".summary-body, .inspector-body")].flatMap((box) => {
    const covered = Number.parseFloat(getComputedStyle(box).getPropertyValue("--cut"));
    const edge = box.getBoundingClientRect().bottom - covered;
    const [walker, range] = [document.createTreeWalker(box, NodeFilter.SHOW_TEXT), document.createRange()];
    const cut: string[] = Number.isNaN(edge) ? ["no edge"] : [];
    while (walker.nextNode()) {
      range.selectNodeContents(walker.currentNode);
      if ([...range.getClientRects()].some(({ top, bottom }) => top < edge - 3 && bottom > edge + 3))
        cut.push(range.toString());
    }
    return cut;
  });
}

slowBrowserTest("the steps and the inspector end between two lines, and the heading is whole", async (page) => {
  await show(page, 1024, "light");
  await open(page, "?scenario=crdt/cart-lost");
  await page.click(".tab.of-steps");
  for (const height of [700, 707, 800, 807]) {
    await page.setViewportSize({ width: 900, height });
    await expect.poll(() => page.evaluate(cutTexts)).toEqual([]);
  }
  const overflow = await page.$eval(".now", (one) =>
    Math.max(one.scrollWidth - one.clientWidth, one.scrollHeight - one.clientHeight),
  );
  expect(await page.textContent(".now")).toMatch(/^[^…]{20,}$/);
  expect(overflow).toBeLessThanOrEqual(1);
});
