// @module-tag browser
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, expect } from "vitest";
import { splitbrain } from "../../cli/cli.ts";
import { barriersOn } from "../layout/access.ts";
import { browserTest, serveViewer, slowBrowserTest } from "../browser.ts";
import { drawn, replayDrawn } from "../idle.ts";

/** What would run, were it ever taken for markup. */
const EVIL = `<img src=x onerror="window.harm=1"> '"</script><script>window.harm=1</script>`;
const text = JSON.stringify(EVIL);

const protocol = `import { defineProtocol } from "splitbrain";
const evil = ${text};
export default defineProtocol({
  name: "evil", model: "kv",
  boot: () => ({ role: evil, values: {} }),
  onRequest: {
    read: (state, request, ctx) => ctx.reply(request, { type: "ok", value: evil }),
    write(state, request, ctx) {
      state.values[evil + request.key] = evil;
      ctx.log("warn", evil, { [evil]: evil });
      ctx.emit(evil, { [evil]: evil });
      for (const peer of ctx.peers) ctx.send(peer, { type: "Evil", text: evil });
      ctx.reply(request, { type: "ok" });
    },
  },
  onMessage: { Evil: () => {} },
  inspect: (state) => state,
});
`;
const scenario = `version: 1
name: ${text}
description: ${text}
protocol: ./evil.js
nodes: 3
duration: 1s
workload: { clients: 2, rate: 40/s, until: 800ms, operations: { read: 1, write: 1 } }
faults: [{ name: ${text}, at: 300ms, for: 100ms, isolate: n1 }]
expect: { linearizable: true }
experiment: { repeat: 2, vary: { network.loss: [0%, 10%] }, measure: [availability] }
`;

const cwd = mkdtempSync(join(tmpdir(), "splitbrain-policy-"));
afterAll(() => rmSync(cwd, { recursive: true, force: true }));
const pages: { [name: string]: string } = {};
let base = "";

beforeAll(async () => {
  writeFileSync(join(cwd, "evil.js"), protocol);
  writeFileSync(join(cwd, "evil.yaml"), scenario);
  const json = async (...args: readonly string[]): Promise<any> => {
    const { stdout, stderr } = await splitbrain([...args, "--json"], { cwd });
    if (stdout === "") throw new Error(stderr);
    return JSON.parse(stdout);
  };
  const { files } = await json("run", "evil.yaml");
  await json("check", files.history, "--html", "history.html");
  const explained = await splitbrain(["explain", files.trace, "--format", "html", "--runs", "1"], { cwd });
  writeFileSync(join(cwd, "explained.html"), explained.stdout);
  pages["an exported replay"] = (await json("export", "evil.yaml")).file;
  pages["a history"] = "history.html";
  pages["a sweep"] = (await json("sweep", "evil.yaml")).files.page;
  pages["a post-mortem"] = "explained.html";
  base = await serveViewer({ evil: readFileSync(join(cwd, files.trace)) });
});

/** Shows the text, has no element of it, and lets no other host in. */
async function isHarmless(page: Page, name: string): Promise<void> {
  await expect.poll(() => page.textContent("body"), { message: name }).toContain("<img src=x");
  await drawn(page);
  expect(
    await page.evaluate(() => [document.querySelectorAll("img").length, (window as { harm?: number }).harm]),
    name,
  ).toEqual([0, undefined]);
  const policy = (await page.getAttribute("meta[http-equiv=Content-Security-Policy]", "content")) ?? "";
  expect(policy, name).toMatch(/^default-src 'none'; /);
  expect(policy, name).not.toMatch(/https?:|unsafe|\*/);
}

/** Walks through what the replay shows of a run. */
async function lookAround(page: Page): Promise<void> {
  await replayDrawn(page);
  for (const index of (await page.locator(".state-choice option").all()).keys()) {
    await page.click(".tab.of-state");
    await page.selectOption(".state-choice", { index });
    await drawn(page);
  }
  for (const tab of await page.locator(".tab").all()) {
    await tab.click();
    await drawn(page);
  }
  for (const key of ["1", "Escape", "End", "v", "l"]) {
    await page.keyboard.press(key);
    await drawn(page);
  }
  await page.click(".what-if summary");
  await page.keyboard.press("Escape");
}

browserTest(
  "what data say stays text on every page, and no page asks for more than its policy allows",
  async (page) => {
    await page.goto(`${base}evil/`);
    await lookAround(page);
    await isHarmless(page, "the replay");
    await page.setInputFiles("input[type=file]", [
      { name: `${EVIL}.txt`, mimeType: "", buffer: Buffer.from("nothing") },
    ]);
    await expect.poll(() => page.textContent(".notices")).toContain("<img src=x");
    await isHarmless(page, "a notice");

    for (const [name, file] of Object.entries(pages)) {
      await page.goto(pathToFileURL(join(cwd, file)).href);
      if (name === "an exported replay") await lookAround(page);
      await isHarmless(page, name);
    }
  },
);

for (const colorScheme of ["light", "dark"] as const) {
  slowBrowserTest(
    `everybody can use the pages that commands write, when it is ${colorScheme}`,
    async (page) => {
      const barriers: string[] = [];
      for (const name of ["a history", "a sweep", "a post-mortem"]) {
        await page.goto(pathToFileURL(join(cwd, pages[name]!)).href);
        barriers.push(...(await barriersOn(page)).map((one) => `${name}: ${one}`));
      }
      expect(barriers).toEqual([]);
    },
    { colorScheme },
  );
}
