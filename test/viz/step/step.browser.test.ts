// @module-tag browser
// @module-tag extended
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Page } from "playwright-core";
import { expect } from "vitest";
import { readTrace } from "../../../sim/trace/decode.ts";
import { traceOf } from "../../../viz/workerRun.ts";
import { emptyFolder, outcomeOf, printed, root, splitbrain, start } from "../../cli/cli.ts";
import { barriersOn } from "../layout/access.ts";
import { browserTest, serveViewer, slowBrowserTest } from "../browser.ts";
import { drawn, replayDrawn } from "../idle.ts";
import { at, LAPTOP, open, press, results, skip, withRole } from "../live/hands.ts";
import { openTrace } from "../open.ts";

/** The highlighted lines must be those lines of the file. */
async function markedLines(page: Page, file: string): Promise<string> {
  const listing = page.locator(".handler-source pre").first();
  await listing.waitFor();
  const marks = await listing
    .locator("mark")
    .evaluateAll((all) => all.map((mark) => [Number(mark.dataset["line"]), mark.textContent.trim()] as const));
  const lines = readFileSync(file, "utf8").split("\n");
  for (const [line, text] of marks) expect(text).toBe(lines[line - 1]!.trim());
  return marks.map(([, text]) => text).join("\n");
}

browserTest(
  "one click on a live message shows its sentence, its changes and the branch that runs",
  async (page) => {
    await open(page, `${await serveViewer({})}#live=raft`);
    const [candidate, voter] = await withRole(page, "follower");
    await at(page, candidate!, "Fire election timer");
    expect(await page.textContent(".live-step-log")).toContain("It becomes a candidate");
    const request = page.getByRole("button", { name: `RequestVote from ${candidate} to ${voter}` });
    while ((await request.count()) === 0) {
      await page.keyboard.press("ArrowRight");
      await drawn(page);
    }
    await request.press("Enter");
    const marked = await markedLines(page, join(root, "protocols/raft/election.ts"));
    expect(marked).toContain("state.votedFor = from;");
    expect(marked).not.toContain("afterDenial");
    expect(await page.textContent(".handler-sentence")).toContain(`${voter} votes for ${candidate}`);
    expect(await page.textContent(".handler-changes")).toContain("votedFor");
    expect(await barriersOn(page)).toEqual([]);
  },
  LAPTOP,
);

const store = (line7: string): string => `import { defineProtocol } from "splitbrain";
export default defineProtocol({
  name: "store", model: "kv", boot: () => ({ data: {} }), onMessage: {},
  onRequest: {
    read: (state, request, ctx) => ctx.reply(request, { type: "ok", value: state.data[request.key] ?? null }),
    write(state, request, ctx) {
      ${line7}
      ctx.reply(request, { type: "ok" });
    },
  },
});`;
const WRITE = "state.data[request.key] = request.value; // <b>stored</b>";

async function viewing(page: Page, cwd: string, args: string[], use: (url: string) => Promise<void>): Promise<void> {
  const child = start(["view", ...args, "--port", "0", "--quiet"], { cwd });
  const ended = outcomeOf(child);
  try {
    await use((await printed(child, "stdout", /\n/)).trim());
    // A live page polls for saves, and would log an error once the server has stopped.
    await page.goto("about:blank");
  } finally {
    child.kill("SIGINT");
  }
  expect((await ended).code).toBe(0);
}

slowBrowserTest(
  "saving a module repeats the actions on it, and its errors name the file and line",
  async (page) => {
    const cwd = emptyFolder();
    const save = (line: string): void => writeFileSync(join(cwd, "my store.ts"), store(line));
    save(WRITE);
    await viewing(page, cwd, ["./my store.ts", "--live", "--watch"], async (url) => {
      await open(page, url);
      for (const action of ["Write k1", "Read k1"]) {
        await at(page, "n1", action);
        await skip(page);
      }
      expect(await results(page)).toEqual(["read 1"]);
      save("state.data = = 1;");
      await expect.poll(() => page.textContent(".live-reload")).toContain("my store.ts:7:20");
      save("Math.random();");
      await expect.poll(() => page.textContent(".live-reload")).toContain("my store.ts:7: Math.random");
      expect(await results(page)).toEqual(["read 1"]);
      save("");
      await expect.poll(() => results(page)).toEqual([expect.stringContaining("read empty")]);
      save('throw new Error("oops");');
      await expect.poll(() => page.textContent(".live-steps")).toContain("oops (my store.ts:7)");
    });
  },
  LAPTOP,
);

slowBrowserTest(
  "the replay of a violation lists its rows, and a row unfolds into its steps",
  async (page) => {
    await viewing(page, emptyFolder(), ["raft/figure-8", "--mutant", "commit-old-term"], async (url) => {
      await page.goto(url);
      await replayDrawn(page);
      expect(await page.locator(".row-heading .suspect-tag").count()).toBe(1);
      // The steps' numbers are hidden, so the note names the node and its handler.
      expect(await page.locator(".summary-note.is-suspect").textContent()).toMatch(/^Suspect: n\d's /);
      // Only the last step, which states the violation. The list has scrolled to it.
      expect(await page.locator(".step:visible").count()).toBe(1);
      const list = (await page.locator(".summary-body").boundingBox())!;
      expect((await page.locator(".step:visible").boundingBox())!.y).toBeLessThan(list.y + list.height);
      const row = page.locator(".story-row", { has: page.locator(".row-heading", { hasText: "n1 restarts" }) });
      await row.locator(".row-heading").click();
      await expect.poll(() => row.locator(".row-heading").getAttribute("aria-current")).toBe("true");
      expect(await row.locator(".step:visible").count()).toBeGreaterThan(1);
    });
  },
  LAPTOP,
);

slowBrowserTest(
  "the panel scrolls to a chosen step that was below its edge",
  async (page) => {
    await viewing(page, emptyFolder(), ["raft/figure-8", "--mutant", "commit-old-term"], async (url) => {
      await page.goto(url);
      await replayDrawn(page);
      const last = page.locator(".step:visible").last();
      const overhang = async () => {
        const step = (await last.boundingBox())!;
        const body = (await page.locator(".summary-body").boundingBox())!;
        return step.y + step.height - (body.y + body.height);
      };
      await page.locator(".row-heading").first().click();
      await drawn(page);
      expect(await overhang()).toBeGreaterThan(1);
      // Playwright's own click would scroll the step into view.
      await last.dispatchEvent("click");
      await expect.poll(overhang).toBeLessThanOrEqual(1);
    });
  },
  LAPTOP,
);

slowBrowserTest("the replay explains a module that declares nothing", async (page) => {
  const cwd = emptyFolder();
  writeFileSync(join(cwd, "store.ts"), store(WRITE));
  const workload = { script: [{ at: "1s", client: "c1", write: "k1" }] };
  writeFileSync(join(cwd, "one.yaml"), JSON.stringify({ version: 1, protocol: "./store.ts", nodes: 1, workload }));
  // The events are the boot, the invocation, and then the request.
  await viewing(page, cwd, ["one.yaml", "--at", "2"], async (url) => {
    await page.goto(url);
    expect(await page.textContent(".handler-sentence")).toContain("It changes data. It acknowledges c1's write.");
    await press(page, "Changes and source");
    expect(await markedLines(page, join(cwd, "store.ts"))).toContain(WRITE);
    expect(await barriersOn(page)).toEqual([]);
    await page.keyboard.press("Escape");
    await page.locator(".handler-dialog").waitFor({ state: "detached" });
    await page.locator(".messages .target").first().click();
    expect(await markedLines(page, join(cwd, "store.ts"))).toContain(WRITE);
  });
});

slowBrowserTest("an exported page has the source of its protocol, and of that protocol's parts", async (page) => {
  const cwd = emptyFolder();
  const scenario = { version: 1, name: "shards", protocol: "sharded-transactions", duration: "600ms" };
  writeFileSync(join(cwd, "shards.yaml"), JSON.stringify(scenario));
  const blob = traceOf(
    { type: "run", scenario: "shards", source: JSON.stringify(scenario), seed: undefined },
    () => {},
  );
  const { events } = openTrace(readTrace(new Uint8Array(await blob.arrayBuffer())));
  const vote = events.find(({ kind, name }) => kind === "deliver" && name.endsWith("/RequestVote"))!;
  const { stdout } = await splitbrain(["export", "shards.yaml", "--at", String(vote.id), "--json"], { cwd });
  await page.context().setOffline(true);
  await page.goto(pathToFileURL(join(cwd, JSON.parse(stdout).file)).href);
  await press(page, "Changes and source");
  await page.locator(".handler-source pre").first().waitFor();
  expect(await page.textContent(".handler-source")).toContain("protocols/raft/election.ts");
  expect(await page.locator(".handler-source mark").allTextContents()).toContainEqual(
    expect.stringContaining("state.votedFor = from;"),
  );
});

slowBrowserTest(
  "a scenario about a bug opens its mutant beside the correct protocol",
  async (page) => {
    await page.goto(`${await serveViewer({})}?scenario=raft/figure-8`);
    await replayDrawn(page);
    const headline = page.locator(".summary-headline");
    expect(await headline.textContent()).toMatch(
      /^Without the bug commit-old-term, every expectation holds.*The bug: /,
    );
    const step = (await page.locator('.step[aria-current="step"]').boundingBox())!;
    const [above, body] = [(await headline.boundingBox())!, (await page.locator(".summary-body").boundingBox())!];
    expect(step.y).toBeGreaterThanOrEqual(above.y + above.height - 1);
    expect(step.y + step.height).toBeLessThanOrEqual(body.y + body.height + 1);
    await press(page, "Compare with the mutant");
    await page.waitForSelector(".compare-desk");
    expect(await page.textContent(".compare-failure")).toMatch(/^Run b fails .*without an entry of its own term/);
  },
  LAPTOP,
);
