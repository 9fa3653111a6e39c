// @module-tag browser
// @module-tag extended
/** What the user typed or opened stays, and an error appears beside its cause. Text is typed key by key. */
import { gzipSync } from "node:zlib";
import type { Locator, Page } from "playwright-core";
import { beforeAll, expect } from "vitest";
import { lostAppend } from "../../check/lost-append.ts";
import { browserTest, serveViewer, slowBrowserTest } from "../browser.ts";
import { replayDrawn, settled } from "../idle.ts";
import { syntheticTrace } from "../open.ts";
import { FIRST_VISIT } from "./panes.ts";

const LAPTOP = { ...FIRST_VISIT, viewport: { width: 1280, height: 800 } };

let base = "";
beforeAll(async () => {
  base = await serveViewer({});
});

const scenario = (protocol: string, name = "Short"): string => `name: ${name}
protocol: ${protocol}
nodes: 3
duration: 3s
workload: { clients: 1, rate: 20/s, keys: 3, until: 1500ms }
`;

const passingHistory = `{:process 0, :type :invoke, :f :write, :value 1}
{:process 0, :type :ok, :f :write, :value 1}
{:process 0, :type :invoke, :f :read, :value nil}
{:process 0, :type :ok, :f :read, :value 1}
`;

function openFile(page: Page, name: string, content: string | Uint8Array): Promise<void> {
  return page.setInputFiles("input[type=file]", { name, mimeType: "", buffer: Buffer.from(content as string) });
}

async function openStartPage(page: Page): Promise<void> {
  await page.goto(base);
  await page.waitForSelector(".welcome");
}

async function openScenario(page: Page, text: string): Promise<void> {
  await openStartPage(page);
  await openFile(page, "short.yaml", text);
  await replayDrawn(page);
}

/** Whether its middle is in the window, and nothing covers it. */
const isInView = (element: Locator): Promise<boolean> =>
  element.evaluate((target) => {
    const { x, y, width, height } = target.getBoundingClientRect();
    return target.contains(document.elementFromPoint(x + width / 2, y + height / 2));
  });

async function linkedSettings(page: Page): Promise<URLSearchParams> {
  await settled(page);
  return new URLSearchParams(new URL(page.url()).hash.slice(1));
}

slowBrowserTest(
  "a typed time is no filter, and a link keeps the chosen key and tab, also with a name of two lines",
  async (page) => {
    await openScenario(page, scenario("lww-register", '"Two\\nlines"'));
    await page.keyboard.press("/");
    await page.keyboard.type("1.3s");
    await page.keyboard.press("Enter");
    expect(await page.inputValue(".find-input")).toBe("");
    const settings = await linkedSettings(page);
    expect([settings.get("find"), settings.get("t")]).toEqual([null, "1300000000"]);

    await page.keyboard.press("/");
    await page.keyboard.type(".5s");
    await page.keyboard.press("Enter");
    const earlier = await linkedSettings(page);
    expect([earlier.get("find"), earlier.get("t")]).toEqual([null, "500000000"]);

    await page.selectOption(".cluster .key-choice", "k2");
    await page.getByRole("tab", { name: "Source" }).click();
    await settled(page);
    await page.reload();
    await replayDrawn(page);
    await expect.poll(() => page.inputValue(".cluster .key-choice")).toBe("k2");
    expect(await page.getByRole("tab", { name: "Source" }).getAttribute("aria-selected")).toBe("true");
  },
  LAPTOP,
);

slowBrowserTest(
  "What if shows an error at its field, keeps Save in view, and offers no fault at the run's end",
  async (page) => {
    await openScenario(page, scenario("raft"));
    await page.click(".what-if summary");
    await page.selectOption(".what-if-option select", "electionTimeout");
    await page.getByLabel("electionTimeout").selectText();
    await page.keyboard.type("abc");
    await page.keyboard.press("Enter");
    const error = page.locator(".what-if-option .menu-note");
    expect(await error.textContent()).toMatch(/abc/);
    expect(await isInView(error)).toBe(true);
    expect(await isInView(page.getByText("Save the scenario"))).toBe(true);

    await page.keyboard.press("Escape");
    await page.locator("body").press("End");
    await page.click(".what-if summary");
    await page.getByText("The run ends here").waitFor();
    expect(await page.getByText(/^Crash n\d now/).count()).toBe(0);
  },
  LAPTOP,
);

slowBrowserTest("a history does not replace another of the same name, and a wrong file is named", async (page) => {
  await openStartPage(page);
  const manifest = { name: "shop", type: "module", dependencies: { events: "^3.3.0", process: "^0.11.0" } };
  const wrongFiles = [
    ["run.trace.gz", gzipSync(syntheticTrace(200)).subarray(0, 300), "truncated or damaged"],
    ["README.md", "# Shop\n\n```ts\nimport { run } from 'splitbrain';\n```\n", "is a Markdown document"],
    ["package.json", JSON.stringify(manifest, null, 2), "this is not a history"],
    ["latencies.csv", "a,b,c\n1,2,3\n", "unrecognised history format; splitbrain list formats describes"],
  ] as const;
  for (const [name, content, message] of wrongFiles) {
    await openFile(page, name, content);
    const callout = page.locator(".callout", { hasText: name });
    expect(await callout.textContent()).toContain(message);

    const sentence = callout.locator("p");
    expect(await sentence.evaluate(({ scrollWidth, clientWidth }) => scrollWidth <= clientWidth)).toBe(true);
  }

  await openFile(page, "history.edn", lostAppend);
  await page.waitForSelector(".history-page");
  await openFile(page, "history.edn", passingHistory);
  await page.waitForSelector(".run-tab");
  expect(await page.locator(".run-tab > button:first-child").allTextContents()).toEqual([
    expect.stringMatching(/^history\.ednfail: (not|violates) \w+$/),
    expect.stringMatching(/^history\.edn \(2\)pass: linearizable$/),
  ]);
});

browserTest("a history that is still being checked stays when another file is opened", async (page) => {
  await openStartPage(page);
  // Both are dropped in one task, so no worker can answer in between.
  await page.evaluate(
    (histories) => {
      for (const history of histories) {
        const dataTransfer = new DataTransfer();
        dataTransfer.items.add(new File([history], "history.edn"));
        window.dispatchEvent(new DragEvent("drop", { dataTransfer }));
      }
    },
    [lostAppend, passingHistory],
  );
  await page.waitForSelector(".run-tab");
  expect(await page.locator(".run-tab > button:first-child").allTextContents()).toEqual([
    expect.stringMatching(/^history\.ednfail/),
    expect.stringMatching(/^history\.edn \(2\)pass/),
  ]);
});

slowBrowserTest("the start page refuses a fractional seed, and passes a whole one to the editor", async (page) => {
  await openStartPage(page);
  await page.getByLabel("Edit before running").check();
  const seed = page.locator("input.seed");
  const card = page.locator(".tour-offer .scenario-card").first();
  await seed.pressSequentially("1.5");
  await card.click();
  expect(await page.locator("dialog[open]").count()).toBe(0);
  expect(await seed.evaluate((input) => input.matches(":focus:invalid"))).toBe(true);

  await seed.selectText();
  await page.keyboard.type("37");
  await card.click();
  expect(await page.inputValue(".bench textarea")).toMatch(/^seed: 37$/m);

  await page.keyboard.press("Control+End");
  await page.keyboard.type("\nnodez: 3");
  await expect.poll(() => page.locator(".bench-mistakes span code").allTextContents()).toContain("nodez");
  expect(await page.textContent(".bench-mistakes")).not.toContain("`");
  expect(await page.locator(".editor-told code").allTextContents()).toContain("nodez");
});

slowBrowserTest("a wrong file leaves a live cluster open", async (page) => {
  await page.goto(`${base}#live=raft`);
  await page.waitForSelector(".live:not(.is-loading)");
  const cluster = await page.$(".live");
  await openFile(page, "empty.txt", "");
  await page.locator("dialog.notices").getByRole("button", { name: "Close" }).click();
  expect(await cluster!.evaluate((element) => element.isConnected)).toBe(true);

  await openFile(page, "damaged.trace", "SPLITBRN and nothing else");
  await page.waitForSelector("dialog.notices");
  await page.waitForSelector(".live:not(.is-loading)");
});
