// @module-tag browser
// @module-tag extended
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect } from "vitest";
import { lostAppend } from "../check/lost-append.ts";
import { ROOT } from "../house/source.ts";
import { traceOf } from "../../viz/workerRun.ts";
import { read } from "../house/source.ts";
import { browserTest, serveViewer, slowBrowserTest } from "./browser.ts";
import { drawn, replayDrawn } from "./idle.ts";

const folder = mkdtempSync(join(tmpdir(), "splitbrain-history-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
let base = "";

beforeAll(async () => {
  writeFileSync(join(folder, "c10.txt"), lostAppend);
  spawnSync(process.execPath, [join(ROOT, ".dist/cli.js"), "check", join(folder, "c10.txt"), "--html", join(folder, "c10.html")], { cwd: ROOT });
  const cli = (...words: string[]): void => void spawnSync(process.execPath, [join(ROOT, ".dist/cli.js"), ...words], { cwd: ROOT });
  cli("run", "raft/stale-transactions", "--quiet", "--out", folder);
  cli("check", join(folder, "raft-stale-transactions-local-reads-seed1.history.jsonl"), "--html", join(folder, "transactions.html"));
  const trace = async (name: string): Promise<Uint8Array> => new Uint8Array(await traceOf({ type: "run", scenario: `raft/${name}`, source: read(`scenarios/raft/${name}.yaml`), seed: undefined }, () => {}).arrayBuffer());
  base = await serveViewer({ stale: await trace("stale-reads"), transactions: await trace("stale-transactions") });
});

browserTest("the page of a history opens without a server on the first impossible operation, and the keyboard walks through what refutes it", async (page) => {
  await page.goto(`file://${join(folder, "c10.html")}`);
  await expect.poll(() => page.textContent(".history-selected")).toBe('client 8: get 0 → ab · events 127 to 128 · first violation');
  await expect.poll(() => page.textContent("tr.is-culprit")).toContain("get 0");
  await page.keyboard.press("n");
  await expect.poll(() => page.textContent(".history-selected")).toMatch(/^client 9: append 0 a /);
  await page.focus("text=First violation");
  await page.keyboard.press("Enter");
  await expect.poll(() => page.textContent(".history-selected")).toMatch(/first violation$/);
  await page.keyboard.press("/");
  await page.keyboard.type("put 3");
  await expect.poll(() => page.textContent(".history-count")).toMatch(/^\d+ found$/);
  await page.keyboard.press("Enter");
  await expect.poll(() => page.textContent(".history-selected")).toMatch(/put/);
  await page.keyboard.type(" nowhere");
  await expect.poll(() => page.textContent(".history-count")).toBe("no matches");
  await page.keyboard.press("Escape");
  const before = await page.textContent(".history-selected");
  await page.keyboard.press("ArrowRight");
  await expect.poll(() => page.textContent(".history-selected")).not.toBe(before);
});

slowBrowserTest("one operation that is wrong by itself is shown so large that it can be told from those around it", async (page) => {
  const event = (at: number, type: string): string => JSON.stringify({ process: 0, type, f: "read", value: type === "ok" && at === 600 ? 7 : null });
  writeFileSync(join(folder, "lone.jsonl"), Array.from({ length: 1000 }, (_, at) => `${event(at, "invoke")}\n${event(at, "ok")}`).join("\n"));
  spawnSync(process.execPath, [join(ROOT, ".dist/cli.js"), "check", join(folder, "lone.jsonl"), "--html", join(folder, "lone.html")], { cwd: ROOT });
  await page.goto(`file://${join(folder, "lone.html")}`);
  await drawn(page);
  const { width } = (await page.locator(".history-field").boundingBox())!;
  // It begins in the middle; of all two thousand events a bar would be half a pixel wide.
  await page.click(".history-field", { position: { x: width / 2 + 4, y: 14 } });
  await expect.poll(() => page.textContent(".history-selected")).toMatch(/^client 0: read → 7/);
});

slowBrowserTest("of a session guarantee it is said whose order of writes is whose", async (page) => {
  const event = (client: string, type: string, f: string, value: number | null): string => JSON.stringify({ process: client.charCodeAt(0), client, type, f, key: "x", value });
  const read = (client: string, value: number): string[] => [event(client, "invoke", "read", null), event(client, "ok", "read", value)];
  const writes = ["invoke", "ok"].flatMap((type) => [event("a", type, "write", 1), event("b", type, "write", 2)]);
  writeFileSync(join(folder, "orders.jsonl"), [...writes, ...read("c", 1), ...read("c", 2), ...read("d", 2), ...read("d", 1)].join("\n"));
  spawnSync(process.execPath, [join(ROOT, ".dist/cli.js"), "check", join(folder, "orders.jsonl"), "--consistency", "monotonicReads", "--html", join(folder, "orders.html")], { cwd: ROOT });
  await page.goto(`file://${join(folder, "orders.html")}`);
  await expect.poll(() => page.locator("ol.reasons li").allTextContents()).toEqual(["all other sessions: a write 1, then b write 2", "d: b write 2, then a write 1"]);
});

slowBrowserTest("what the clients saw lies on the timeline's time: it moves with the window, " +
  "marks what refutes it, and a click goes to an operation and back",
  async (page) => {
  await page.goto(`${base}stale/`);
  await replayDrawn(page);
  await page.keyboard.press("h");
  await expect.poll(() => page.textContent(".seen-verdict .chip")).toBe("violated, as expected");
  await expect.poll(() => page.textContent(".seen-verdict .panel-caption")).toMatch(/^Read of k3 by c2 returned 69/);
  await page.keyboard.press("Home");
  await page.keyboard.press("r");
  await expect.poll(() => page.textContent(".inspector .event-sentence")).toBe("c2 write k3 = 69 ok");
  await page.keyboard.press("r");
  await expect.poll(() => page.textContent(".inspector .event-sentence")).toBe("c4 write k3 = 73 ok");
  // The operation ends at the moment; the caption says what is pointed at.
  await drawn(page);
  const { x, y, width, height } = (await page.locator(".seen-body").boundingBox())!;
  const now = (await page.locator(".seen-now").boundingBox())!.x;
  const isFound = async (): Promise<boolean> => (await page.textContent(".seen-verdict .panel-caption"))?.startsWith("c4: write k3 73") === true;
  for (let at = y + 4; at < y + height && !(await isFound()); at += 7) {
    await page.mouse.move(now - 6, at);
    await drawn(page);
  }
  await page.mouse.down();
  await page.mouse.up();
  await expect.poll(() => page.textContent(".inspector .event-sentence")).toBe("c4 invokes write k3 = 73");
  await drawn(page);
  const before = await page.textContent(".view-controls .panel-caption");
  await page.mouse.move(x + width / 2, y + 20);
  await page.mouse.wheel(0, -400);
  await expect.poll(() => page.textContent(".view-controls .panel-caption")).not.toBe(before);
  await page.keyboard.press("h");
  await expect.poll(() => page.isVisible(".seen")).toBe(false);
});

slowBrowserTest("the page of transactions calls each by its number, says the circle that refutes them, and finds one by what it read", async (page) => {
  await page.goto(`file://${join(folder, "transactions.html")}`);
  await expect.poll(() => page.textContent(".chip")).toBe("fail");
  const text = (await page.textContent("body")) ?? "";
  expect(text).toContain("strictSerializable");
  expect(text).toContain("list-append");
  expect(text).toMatch(/\d+ transactions/);
  const [, reader, missed] = /G-single-realtime.*?(T\d+) read .*? from k\d and missed (T\d+)'s append/s.exec(text)!;
  await expect.poll(() => page.textContent(".history-selected")).toMatch(/^c\d: T\d+ {2}/);
  await page.focus(".history-field");
  await page.keyboard.press("/");
  await page.keyboard.type(`${reader} r`);
  await expect.poll(() => page.textContent(".history-count")).toBe("1 found");
  await page.keyboard.press("Enter");
  await expect.poll(() => page.textContent(".history-selected")).toMatch(new RegExp(`^c\\d: ${reader} {2}r k\\d → \\[`));
  await page.keyboard.press("/");
  await page.keyboard.press("Control+A");
  await page.keyboard.type(`${missed} append`);
  await page.keyboard.press("Enter");
  await expect.poll(() => page.textContent(".history-selected")).toMatch(new RegExp(`^c\\d: ${missed} {2}.*append k`));
});

browserTest("the replay of transactions shows their history, judged by the level that they were to break", async (page) => {
  await page.goto(`${base}transactions/#clients=1`);
  await expect.poll(() => page.textContent(".seen-verdict .chip")).toBe("violated, as expected");
  await expect.poll(() => page.getAttribute(".seen-verdict .chip", "title")).toMatch(/^strictSerializable · list-append · \d+ transactions/);
  await page.keyboard.press("Home");
  await page.keyboard.press("r");
  await expect.poll(() => page.textContent(".inspector .event-sentence")).toMatch(/c\d txn: (r|append) k\d/);
});
