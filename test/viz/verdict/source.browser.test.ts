// @module-tag browser
// @module-tag programs
/** The source pane, the sequence of requests and the `debug` command, in exported pages of services with known bugs. */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Page } from "playwright-core";
import { expect } from "vitest";
import { emptyFolder, splitbrain } from "../../cli/cli.ts";
import { PYTHON } from "../../guests/programs/support.ts";
import { barriersOn } from "../layout/access.ts";
import { slowBrowserTest } from "../browser.ts";
import { drawn, replayDrawn } from "../idle.ts";

const MARKUP = `// </script><img src=x onerror="alert(1)"> &amp;`;
const TEST = `import assert from "node:assert"; let calls = 0;
export async function client() { await (await fetch("http://api/", { method: "POST" })).text(); calls += 1; }
export async function check() { assert.equal(Number(await (await fetch("http://api/")).text()), calls); }`;

const JS = `import { createServer } from "node:http"; import fs from "node:fs";
const load = () => (fs.existsSync("n") ? Number(fs.readFileSync("n", "utf8")) : 0);
function save(n) {
  fs.writeFileSync("n", String(n)); ${MARKUP}
}
fs.writeFileSync("n", "0");
createServer(async (request, response) => {
  const n = load();
  await new Promise((resolve) => setTimeout(resolve, 20));
  if (request.method === "POST") save(n + 1);
  response.end(String(n));
}).listen(80);${"\n".repeat(10)}const SECRET = "far from every step";`;

const PY = `import fcntl, os, socket, threading, time
def save(n):
    with open("/data/n", "a") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        file.write(f" {n}"); file.flush()
        os.fsync(file.fileno())
        time.sleep(0.01)
def serve(peer):
    is_post, n = peer.recv(4096).startswith(b"POST"), int(open("/data/n").read().split()[-1])
    time.sleep(0.02)
    if is_post: save(n + 1)
    peer.sendall(b"HTTP/1.1 200 OK\\r\\nConnection: close\\r\\nContent-Length: 1\\r\\n\\r\\n%d" % n); peer.close()
save(0)
listener = socket.create_server(("", 80))
while True: threading.Thread(target=serve, args=[listener.accept()[0]]).start()`;

async function open(page: Page, api: object): Promise<{ cwd: string; printed: string }> {
  const cwd = emptyFolder();
  const workload = { clients: 2, script: ["c1", "c2"].map((client) => ({ at: "300ms", client })) };
  const scenario = { version: 1, services: { api }, test: "./test.js", duration: "3s", workload };
  const files = { "api.js": JS.replaceAll("\n", "\r\n"), "api.py": PY, "test.js": TEST };
  for (const [name, text] of Object.entries({ ...files, "s.yaml": JSON.stringify(scenario) }))
    writeFileSync(join(cwd, name), text);
  const { stdout: printed } = await splitbrain(["export", "s.yaml"], { cwd });
  await page.goto(pathToFileURL(join(cwd, printed.split("\n")[0]!)).href);
  await replayDrawn(page);
  await page.click(".tab.of-steps");
  return { cwd, printed: printed.replace(/\s+/g, " ") };
}

async function lineAfter(page: Page, selector: string, text: string): Promise<string | null> {
  await page.locator(selector, { hasText: text }).first().click();
  await drawn(page);
  return page.locator(".source-line[aria-current] code").textContent();
}

/** The labels of arrows that a lifeline runs through. */
const crossedLabels = (page: Page): Promise<(string | null)[]> =>
  page.evaluate(() => {
    const lines = [...document.querySelectorAll(".flow-lines span")].map((one) => one.getBoundingClientRect().x);
    return [...document.querySelectorAll(".flow-row > :is(.flow-label, .flow-remarks)")].flatMap((label) => {
      const range = document.createRange();
      range.selectNodeContents(label);
      const { left, right } = range.getBoundingClientRect();
      return lines.some((x) => left < x && x < right) ? [label.textContent] : [];
    });
  });

slowBrowserTest("the source pane follows the step and its frames, and shows code as text", async (page) => {
  const { printed } = await open(page, { run: "./api.js" });
  expect(printed).toContain("only these excerpts: api.js:1-21, test.js:1-3.");
  expect(await page.locator(".source-extent").textContent()).toContain("24 lines of api.js and test.js");
  expect(await lineAfter(page, ".flow-row", "write n")).toBe(`  fs.writeFileSync("n", String(n)); ${MARKUP}`);
  expect(await lineAfter(page, ".source-frame", "api.js:10")).toContain("save(n + 1)");
  expect(await lineAfter(page, ".step", "AssertionError")).toContain("assert.equal");
  expect(await page.locator(".source img, .debug").count()).toBe(0);
  expect(await barriersOn(page, ".source, .sequence")).toEqual([]);
  for (const width of [1440, 390]) {
    await page.setViewportSize({ width, height: 900 });
    await drawn(page);
    expect(await crossedLabels(page)).toEqual([]);
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(width);
  }
});

if (process.platform === "linux" && existsSync(PYTHON))
  slowBrowserTest(
    "a real program's lock, write and sync have their lines, and its debug command works",
    async (page) => {
      const { cwd } = await open(page, { command: [PYTHON, "-S", "api.py"] });
      expect(await lineAfter(page, ".flow-row", "wait for the lock")).toContain("fcntl.flock");
      expect(await lineAfter(page, ".flow-row", "write /data/n")).toContain("file.write");
      expect(await lineAfter(page, ".flow-row", "fsync /data/n")).toContain("os.fsync");
      expect(await page.locator(".source-frame span").allTextContents()).toEqual(["save", "serve"]);
      expect(await barriersOn(page, ".source, .sequence, .debug")).toEqual([]);

      await lineAfter(page, ".step", "AssertionError");
      const [download] = await Promise.all([page.waitForEvent("download"), page.locator(".debug .hint .link").click()]);
      writeFileSync(join(cwd, download.suggestedFilename()), readFileSync(await download.path()));
      const words = (await page.locator(".debug-command").textContent())!.split(" ").slice(2);
      const { stdout } = await splitbrain([...words, "--", "cat", "/data/n"], { cwd });
      expect(stdout.trim()).toBe("0 1 1");
    },
  );
