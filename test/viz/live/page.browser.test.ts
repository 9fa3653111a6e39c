// @module-tag browser
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { beforeAll, expect } from "vitest";
import { emptyFolder, outcomeOf, printed, root, splitbrain, start } from "../../cli/cli.ts";
import { barriersOn } from "../layout/access.ts";
import { browserTest, serveViewer, slowBrowserTest } from "../browser.ts";
import { drawn, settled } from "../idle.ts";
import { at, drag, LAPTOP, node, open, PHONE, press, ready, results, skip, withRole } from "./hands.ts";

let base = "";
beforeAll(async () => {
  base = await serveViewer({});
});

const actions = (page: Page): Promise<string[]> => page.locator(".live-steps .is-action > p").allTextContents();

async function expectNoBarriers(page: Page): Promise<void> {
  for (const colorScheme of ["dark", "light"] as const) {
    await page.emulateMedia({ colorScheme });
    expect(await barriersOn(page)).toEqual([]);
  }
}

browserTest(
  "three stores get one partition, one write and one read, and the session is shared as a link and a scenario",
  async (page) => {
    await open(page, `${base}#live=raft,quorum-store,lww-register`);
    const [[leader], [follower]] = [await withRole(page, "leader"), await withRole(page, "follower")];
    await drag(page, leader!);
    await skip(page, 2);
    await at(page, follower!, "Write k1");
    await skip(page);
    expect(await results(page)).toEqual(["wrote 1", "wrote 1", "wrote 1"]);
    await at(page, leader!, "Read k1");
    await skip(page, 2);
    const got = await results(page);
    expect(got).toEqual([
      expect.stringMatching(/^timed out after /),
      expect.stringMatching(/^failed/),
      "read empty (stale)",
    ]);
    expect(await page.textContent(".live-steps")).toContain(`${leader} reaches only 1 of 5 nodes`);
    expect(await page.textContent(".live-verdict")).toMatch(/trade-off: lww-register .* raft and quorum-store gave up/);
    await expectNoBarriers(page);

    await press(page, "Share");
    const [link, digest] = [
      await page.inputValue('.live-menu input[aria-label="Link"]'),
      await page.locator(".live-digest").last().textContent(),
    ];
    await expectNoBarriers(page);
    const [cwd, download] = [emptyFolder(), page.waitForEvent("download")];
    await press(page, "Download scenario");
    await (await download).saveAs(join(cwd, "live.yaml"));
    const { stdout } = await splitbrain(["run", "live.yaml", "--json"], { cwd });
    expect(JSON.parse(stdout)).toMatchObject({ digest, verdict: "pass", protocol: "lww-register" });
    await press(page, "Open in the replay");
    await page.waitForSelector(".viewer");
    await open(page, link);
    expect(await results(page)).toEqual(got);
  },
  LAPTOP,
);

slowBrowserTest(
  "the first screen is calm, the keyboard fires a timer and drops a message, and a rewound session takes another turn",
  async (page) => {
    await open(page, `${base}#live=raft`);
    const controls = page.locator(".live :is(button, select, input, a):not(.live-stage *, .live-steps *):visible");
    expect(await controls.count()).toBeLessThanOrEqual(25);
    const { width, height } = (await page.locator(".live-stage").boundingBox())!;
    expect(width * height).toBeGreaterThan((1366 * 768) / 3);
    const [follower] = await withRole(page, "follower");
    await node(page, follower!).press("Enter");
    await expectNoBarriers(page);
    await page.getByRole("button", { name: "Fire election timer" }).press("Enter");
    await drawn(page);
    expect(await withRole(page, "candidate")).toEqual([follower]);
    const requests = page.getByRole("button", { name: "RequestVote from" });
    while ((await requests.count()) === 0) await page.keyboard.press("ArrowRight").then(() => drawn(page));
    expect(await requests.count()).toBe(4);
    await requests.first().press("Enter");
    await page.keyboard.press("Enter");
    await drawn(page);
    expect(await requests.count()).toBe(3);
    await requests.last().click();
    await press(page, "Delay by 100ms");
    expect((await actions(page)).map((text) => text.split(" ")[0])).toEqual(["Fire", "Drop", "Delay"]);

    await page.locator(".is-action .live-when").first().click();
    await drawn(page);
    expect(await withRole(page, "candidate")).toEqual([]);
    await at(page, follower!, "Crash");
    await skip(page);
    await page.getByRole("separator", { name: "Width of the story" }).press("ArrowLeft");
    await settled(page);
    await page.reload();
    await ready(page);
    expect(await actions(page)).toEqual([`Crash ${follower}`]);
    expect((await page.locator(".live-stage").boundingBox())!.width).toBeLessThan(width);
    await press(page, "Undo");
    expect(await withRole(page, "crashed")).toEqual([]);
  },
  LAPTOP,
);

slowBrowserTest(
  "on a phone, a finger partitions and writes while the cluster plays in full view",
  async (page) => {
    await open(page, `${base}#challenge=stale-read`);
    const [from, stage] = [(await node(page, "n1").boundingBox())!, (await page.locator(".live-stage").boundingBox())!];
    const screen = await page.context().newCDPSession(page);
    for (const [type, boxes] of [
      ["touchStart", [from]],
      ["touchMove", [stage]],
      ["touchEnd", []],
    ] as const)
      await screen.send("Input.dispatchTouchEvent", {
        type,
        touchPoints: boxes.map(({ x, y }) => ({ x: x + 20, y: y + 20 })),
      });
    await expect.poll(() => actions(page)).toEqual(["Partition: n1 | n2, n3, n4, n5"]);
    await node(page, "n2").tap();
    await page.getByRole("button", { name: "Write k1" }).tap();
    await page.getByRole("button", { name: "Play" }).tap();
    await page.waitForSelector(".live-result.is-ok");
    await page.getByRole("button", { name: "Pause" }).tap();
    await expectNoBarriers(page);
    await at(page, "n1", "Read k1");
    await skip(page);
    await press(page, "Try the same on Raft");
    await press(page, "raft");
    await expectNoBarriers(page);
    const boxes = await page
      .locator(".live-disc:visible, .live-transport > *, .live-head > *")
      .evaluateAll((all) => all.map((one) => one.getBoundingClientRect()));
    expect(boxes.filter(({ left, right, top, bottom }) => left < 0 || top < 0 || right > 390 || bottom > 844)).toEqual(
      [],
    );
  },
  PHONE,
);

slowBrowserTest(
  "a changed option repeats the actions, and a wrong one leaves the session as it was",
  async (page) => {
    await open(page, `${base}#live=raft`);
    const [leader] = await withRole(page, "leader");
    await at(page, leader!, "Isolate");
    await at(page, leader!, "Read k1");
    await skip(page, 2);
    await press(page, "Options");
    await expectNoBarriers(page);
    await page.getByRole("textbox", { name: "nodes" }).fill("51");
    await press(page, "Apply, and repeat my actions");
    expect(await page.textContent(".live-problem")).toContain("at most 15 nodes");
    expect(await results(page)).toEqual([expect.stringMatching(/^timed out after /)]);
    await press(page, "Options");
    await page.getByRole("combobox", { name: "mutant" }).selectOption("local-reads");
    await press(page, "Apply, and repeat my actions");
    expect(await results(page)).toEqual(["read empty"]);
  },
  LAPTOP,
);

slowBrowserTest(
  "a session plays by itself, and stands still while a menu is open",
  async (page) => {
    await page.goto(`${base}#live=raft`);
    await page.waitForSelector(".live-message");
    await node(page, "n1").press("Enter");
    // This returns only if the page has stopped advancing.
    await drawn(page);
    const held = (await page.textContent(".live-now"))!;
    await page.keyboard.press("Escape");
    await page.locator(".live-now", { hasNotText: held }).waitFor();
    expect(parseFloat((await page.textContent(".live-now"))!)).toBeGreaterThan(parseFloat(held));
  },
  { ...LAPTOP, reducedMotion: "no-preference" },
);

slowBrowserTest(
  "a damaged link and an unknown protocol are explained",
  async (page) => {
    await page.goto(`${base}#session=abc`);
    await page.getByText("may have been truncated").waitFor();
    await page.goto(`${base}#live=rafft`);
    await page.getByText(/did you mean .raft/).waitFor();
    await page.getByRole("link", { name: "Start a new session" }).click();
    await ready(page);
    expect(await withRole(page, "leader")).toHaveLength(1);
  },
  LAPTOP,
);

const UNREPLICATED = `import { defineProtocol } from "splitbrain";
export default defineProtocol({
  name: "unreplicated",
  model: "kv",
  boot: () => ({ role: "<i>alone</i>", data: {} }),
  onMessage: {},
  onRequest: {
    read: (state, request, ctx) => ctx.reply(request, { type: "ok", value: state.data[request.key] ?? null }),
    write(state, request, ctx) {
      state.data[request.key] = request.value;
      ctx.reply(request, { type: "ok" });
    },
  },
});`;

slowBrowserTest(
  "`view --live` runs your own module beside a bundled protocol",
  async (page) => {
    const cwd = emptyFolder();
    writeFileSync(join(cwd, "store.ts"), UNREPLICATED);
    const child = start(["view", "./store.ts,raft", "--live", "--set", "nodes=3", "--port", "0", "--quiet"], { cwd });
    const ended = outcomeOf(child);
    try {
      await open(page, (await printed(child, "stdout", /\n/)).trim());
      expect(await page.getByText("<i>alone</i>").count()).toBe(3);
      await at(page, "n1", "Write k1");
      await skip(page);
      await at(page, "n2", "Read k1");
      await skip(page);
      expect(await results(page)).toEqual(["read empty (stale)", "read 1"]);
      // A live page polls for saves, and would log an error once the server has stopped.
      await page.goto("about:blank");
    } finally {
      child.kill("SIGINT");
    }
    expect((await ended).code).toBe(0);
  },
  LAPTOP,
);

// SPLITBRAIN_WRITE_PICTURES=1 saves this scene for the manual.
slowBrowserTest(
  "a deposed leader's entry is marked as the conflicting one",
  async (page) => {
    await open(page, `${base}#live=raft,lww-register`);
    const [[leader], [follower]] = [await withRole(page, "leader"), await withRole(page, "follower")];
    await drag(page, leader!);
    await at(page, leader!, "Write k1");
    await skip(page, 2);
    await at(page, follower!, "Write k1");
    await skip(page);
    await at(page, follower!, "Read k1");
    await at(page, leader!, "Read k1");
    await skip(page, 2);
    expect(await page.locator(".log-row:not([hidden]) .is-different").allTextContents()).toEqual([
      expect.stringMatching(/k1 = 1$/),
    ]);
    expect(await results(page)).toEqual([expect.stringMatching(/^timed out after /), "read 1 (stale)"]);
    if (process.env["SPLITBRAIN_WRITE_PICTURES"] !== "1") return;
    await page.mouse.click(200, 20);
    for (const colorScheme of ["light", "dark"] as const) {
      await page.emulateMedia({ colorScheme });
      await page.screenshot({ path: join(root, `viz/picture/live-${colorScheme}.png`) });
    }
  },
  { ...LAPTOP, viewport: { width: 1280, height: 720 } },
);
