// @module-tag browser
// @module-tag extended
import { gzipSync } from "node:zlib";
import type { Page, Route } from "playwright-core";
import { beforeAll, expect } from "vitest";
import { run as runScenario } from "../../runs.ts";
import { parse } from "../../determinism/scenarios.ts";
import { lostAppend } from "../../check/lost-append.ts";
import { browserTest, serveViewer, slowBrowserTest } from "../browser.ts";
import { replayDrawn } from "../idle.ts";
import { syntheticTrace } from "../open.ts";
import { FIRST_VISIT } from "../layout/panes.ts";

let base = "";
beforeAll(async () => {
  base = await serveViewer({});
});

const short =
  "version: 1\nname: Short\nprotocol: raft\nnodes: 3\nduration: 1s\nnetwork: { latency: empirical(rtt.csv) }\nworkload: { clients: 1, rate: 20/s, until: 800ms }\nexpect: { invariants: true }\n";
const windows = (text: string): Buffer => Buffer.from(`\uFEFF${text.replaceAll("\n", "\r\n")}`, "utf16le");
const fileOf = (name: string, content: string | Uint8Array) => ({
  name,
  mimeType: "",
  buffer: Buffer.from(content as string),
});

async function openStartPage(page: Page): Promise<void> {
  await page.goto(base);
  await page.waitForSelector(".welcome");
}

/** Gives files to the page by its file picker. */
const choose = (page: Page, ...files: readonly ReturnType<typeof fileOf>[]): Promise<void> =>
  page.setInputFiles("input[type=file]", files);

/** Drops a text as a file. */
async function drop(page: Page, name: string, text: string): Promise<void> {
  const transfer = await page.evaluateHandle(
    ([called, content]) => {
      const data = new DataTransfer();
      data.items.add(new File([content as string], called as string));
      return data;
    },
    [name, text],
  );
  await page.dispatchEvent("body", "drop", { dataTransfer: transfer });
}

browserTest(
  "a trace, a scenario with its table, and a history open together, each in a tab, however Windows has saved them",
  async (page) => {
    await openStartPage(page);
    await choose(
      page,
      fileOf("run.trace", gzipSync(syntheticTrace(1_000))),
      fileOf("SHORT.YAML", windows(short)),
      fileOf("rtt.csv", windows("latency_ms\n1\n2.5\n")),
      fileOf("c10.TXT", windows(lostAppend)),
    );
    await page.waitForSelector(".history-page .history-selected");
    await expect
      .poll(() => page.locator(".run-tab strong").allTextContents())
      .toEqual(["A made-up run", "Short", "c10.TXT"]);
    await expect.poll(() => page.textContent(".history-page .chip")).toBe("fail");
    await expect.poll(() => page.textContent(".history-selected")).toContain("first violation");
    await expect.poll(() => page.locator("dialog[open]").count()).toBe(0);
    await page.click(".run-tab >> text=Short");
    const { result } = runScenario(parse(short.replace("rtt.csv", "1ms 2.5ms")));
    await expect.poll(() => page.textContent(".digest")).toBe(result.digest);
  },
);

slowBrowserTest("a file that is opened while the page still looks for a served trace stays open", async (page) => {
  const lookup = new Promise<Route>((resolve) => void page.route("**/trace", resolve));
  await page.goto(base);
  const route = await lookup;
  await choose(page, fileOf("run.trace", syntheticTrace(500)));
  await replayDrawn(page);
  // One worker holds the file. The other was started for the served trace, and ends when the lookup does.
  await expect.poll(() => page.workers().length).toBe(2);
  await route.fulfill({ status: 404 });
  await expect.poll(() => page.workers().length).toBeLessThan(2);
  expect(await page.locator(".run-title h1").allTextContents()).toEqual(["A made-up run"]);
});

slowBrowserTest("what cannot be opened is named, with what would open it, and what is open stays", async (page) => {
  await openStartPage(page);
  await drop(
    page,
    "mine.yaml",
    short.replace("protocol: raft", "protocol: rafft").replace("empirical(rtt.csv)", "1ms"),
  );
  await expect.poll(() => page.textContent(".callout strong")).toBe("mine.yaml cannot be run");
  await expect
    .poll(() => page.textContent(".callout p"))
    .toMatch(/^mine\.yaml:3:11: unknown protocol rafft, did you mean raft/);
  await page.click("text=Fix it in the editor");
  await expect.poll(() => page.inputValue("dialog.bench textarea")).toContain("protocol: rafft");
  await page.keyboard.press("Escape");

  await choose(
    page,
    fileOf("own.yml", short.replace("protocol: raft", "protocol: ./mine.ts")),
    fileOf("good.trace", syntheticTrace(500)),
    fileOf("result.json", JSON.stringify({ version: 1, verdict: "pass", files: { trace: "out/good.trace" } })),
    fileOf("a.png", Buffer.from("\x89PNG\r\n\x1a\n\0\0\0\0", "latin1")),
    fileOf("none.txt", ""),
  );
  await expect
    .poll(() => page.locator(".notices .callout strong").allTextContents())
    .toEqual([
      "own.yml uses a custom protocol",
      "result.json is a JSON result, not a trace",
      "a.png is an image",
      "none.txt is empty",
    ]);
  await expect.poll(() => page.textContent(".notices")).toContain("out/good.trace");
  await page.click(".notices >> text=Close");
  await expect.poll(() => page.textContent(".run-title h1")).toBe("A made-up run");
});

slowBrowserTest(
  "a dropped configuration file runs its preset, with its settings, labels and remedies",
  async (page) => {
    await openStartPage(page);
    await drop(page, "sentinel.conf", "sentinel monitor m 10.0.0.1 6379 2\nsentinel down-after-milliseconds m 2000\n");
    await replayDrawn(page);
    await page.click(".settings summary");
    expect(await page.locator(".settings tr", { hasText: "down-after" }).innerText()).toMatch(/2000\s+default 30000/);
    expect(await page.innerText("#app")).toMatch(/s1\s+controller-1\s+sentinel/);
    expect(await page.textContent(".steps")).toContain("wait for down-after-milliseconds (2000)");
    await page.click(".what-if summary");
    await page.locator(".what-if-settings button").first().click();
    await page.locator(".compare-figures svg", { hasText: /Gained: .*lost writes instead of/ }).waitFor();
  },
  FIRST_VISIT,
);
