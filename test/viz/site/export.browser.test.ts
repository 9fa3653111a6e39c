// @module-tag browser
// @module-tag extended
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Page } from "playwright-core";
import { expect, test } from "vitest";
import { emptyFolder, splitbrain } from "../../cli/cli.ts";
import { browserTest, serveViewer, slowBrowserTest } from "../browser.ts";
import { replayDrawn } from "../idle.ts";

const raft = `version: 1
protocol: raft
nodes: 3
duration: 2s
workload: { clients: 2, rate: 50/s, until: 1500ms, operations: { read: 1, write: 1 } }
faults:
  - { at: 1s, for: 300ms, isolate: leader }
  - random: { kinds: [crash], intensity: 20% }
`;

interface Exported {
  readonly file: string;
  readonly bytes: number;
  readonly digest: string;
}

async function exported(cwd: string, ...args: readonly string[]): Promise<Exported> {
  const { code, stdout, stderr } = await splitbrain(["export", ...args, "--json"], { cwd });
  expect(code, stderr).toBe(0);
  const written = JSON.parse(stdout) as Exported;
  return { ...written, file: join(cwd, written.file) };
}

/** Opens a page as a file, without a network. */
async function open(page: Page, file: string): Promise<void> {
  await page.context().setOffline(true);
  await page.goto(pathToFileURL(file).href);
  await replayDrawn(page);
}

browserTest("an exported page runs by itself, with Node's digest, at the moment that was asked for", async (page) => {
  const cwd = emptyFolder();
  writeFileSync(join(cwd, "small.yaml"), raft);
  const { file, bytes, digest } = await exported(cwd, "small.yaml", "--seed", "7", "--at", "1.2s");
  expect(bytes).toBe(readFileSync(file).length);
  expect(bytes).toBeLessThan(2_400_000);
  const requests: string[] = [];
  page.on("request", (request) => requests.push(request.url()));
  await open(page, file);
  await expect.poll(() => page.textContent(".digest")).toBe(digest);
  await expect.poll(() => page.evaluate(() => location.hash)).toMatch(/^#(e=\d+&)?t=1200000000/);
  expect(requests.filter((url) => !/^(file|blob|data):/.test(url))).toEqual([]);

  // A file may change its address, too: another run, and back.
  await page.click("summary[title^='Run a scenario']");
  await page.click(".menu-item:has-text('seed 8')");
  await page.waitForFunction(
    () => document.querySelector(".run-tab.is-open")?.textContent?.includes("seed 8") === true,
  );
  await page.goBack();
  await page.waitForFunction((wanted) => document.querySelector(".digest")?.textContent === wanted, digest);
});

slowBrowserTest("the page includes the user's protocol", async (page) => {
  const cwd = emptyFolder();
  expect((await splitbrain(["new", "protocol", "mine"], { cwd })).code).toBe(0);
  const { file, digest } = await exported(cwd, "mine.yaml");
  await open(page, file);
  await expect.poll(() => page.textContent(".digest")).toBe(digest);
});

slowBrowserTest("a site opens on its run, and any viewer on that of a link", async (page) => {
  const cwd = emptyFolder();
  writeFileSync(join(cwd, "small.yaml"), raft);
  const written = async (...args: readonly string[]): Promise<{ folder: string; link: string; digest: string }> =>
    JSON.parse((await splitbrain(["export", "small.yaml", "--json", ...args], { cwd })).stdout) as never;
  const [site, link] = [await written("--to", "site"), await written("--to", "link", "--seed", "3", "--at", "100")];
  const base = await serveViewer({}, join(cwd, site.folder));
  for (const [address, digest] of [
    ["", site.digest],
    [link.link, link.digest],
  ] as const) {
    await page.goto("about:blank");
    await page.goto(`${base}${address}`);
    await replayDrawn(page);
    await expect.poll(() => page.textContent(".digest")).toBe(digest);
  }
  await expect.poll(() => page.textContent(".event-number")).toMatch(/^event 100 /);
});

test("a link takes no program along", async () => {
  const cwd = emptyFolder();
  expect((await splitbrain(["new", "protocol", "mine"], { cwd })).code).toBe(0);
  const refused = await splitbrain(["export", "mine.yaml", "--to", "link"], { cwd });
  expect(refused).toMatchObject({
    code: 2,
    stdout: "",
    stderr: expect.stringContaining("a link cannot include ./mine.ts") as string,
  });
});

test("what cannot be exported is refused, and nothing is written", async () => {
  const cwd = emptyFolder();
  writeFileSync(join(cwd, "small.yaml"), raft);
  const late = await splitbrain(["export", "small.yaml", "--at", "3s"], { cwd });
  expect(late).toMatchObject({ code: 2, stderr: expect.stringContaining("small.yaml ends before 3s") as string });
  expect((await splitbrain(["run", "small.yaml", "--quiet"], { cwd })).code).toBe(0);
  const set = await splitbrain(["export", ".splitbrain/small-seed1.trace", "--seed", "2"], { cwd });
  expect(set).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("--seed cannot be used with a trace") as string,
  });
});

slowBrowserTest("an exported failure cites the lines of the user's own source", async (page) => {
  const cwd = emptyFolder();
  const source = `import { defineProtocol } from "splitbrain";

// The compiled module has neither this comment nor the type below, so its lines differ.
type State = { tokens: number };

export default defineProtocol<State>({
  name: "spender",
  boot: () => ({ tokens: 0 }),
  onStart: (_, ctx) => ctx.setTimer("spend", 1e6),
  onTimer: {
    spend(state) {
      state.tokens -= 1;
    },
  },
  onMessage: {},
  onRequest: {},
  invariants: [{
    name: "no debt",
    summary: "No node spends what it lacks.",
    onChange: (_, node, view) => (view.shown(node).tokens < 0 ? { message: "a debt", nodes: [node] } : undefined),
  }],
  inspect: ({ tokens }) => ({ tokens }),
});`;
  writeFileSync(join(cwd, "spender.ts"), source);
  writeFileSync(
    join(cwd, "s.yaml"),
    "version: 2\nprotocol: ./spender.ts\nnodes: 1\nduration: 1s\nworkload: { clients: 0 }",
  );
  await open(page, (await exported(cwd, "s.yaml")).file);
  const line = source.split("\n").findIndex((one) => one.includes("-= 1")) + 1;
  expect(await page.textContent(".row-line .step-place")).toBe(`spender.ts:${line}`);
});
