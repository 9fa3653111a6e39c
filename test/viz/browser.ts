/**
 * A browser for tests: finds a Chromium, starts it once a file, and serves the built viewer to it with traces beside it.
 * Without a Chromium the tests are skipped with a word about why, unless SPLITBRAIN_REQUIRE_BROWSER=1 makes that a failure.
 */
import { existsSync, readFileSync } from "node:fs";
import { createServer, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { extname, join, normalize } from "node:path";
import { fileURLToPath } from "node:url";
import { chromium, type Browser, type BrowserContextOptions, type Page } from "playwright-core";
import { afterAll, test } from "vitest";
import { findChromium } from "../../sim/cli/view/chromium.ts";
import { slow } from "../cases.ts";
import { lagMs, trackWork } from "./idle.ts";
import { openPanes } from "./layout/panes.ts";

const VIEWER = fileURLToPath(new URL("../../.dist/viewer", import.meta.url));

/**
 * The omnibox popups are two pages that Chromium loads for every context, at 1.5 CPU-seconds a test. The last
 * --disable-features wins, so the others repeat Playwright's own list.
 */
const disabledFeatures = [
  "WebUIOmniboxPopup", "WebUIOmniboxAimPopup", "AvoidUnnecessaryBeforeUnloadCheckSync", "DestroyProfileOnBrowserClose", "HttpsUpgrades",
  "HttpsFirstBalancedModeAutoEnable", "LensOverlay", "MediaRouter", "PaintHolding", "ThirdPartyStoragePartitioning",
  "AvoidCorsURLLoaderRestartOnRedirect", "OptimizationHints", "NetworkTimeServiceQuerying", "AimEnabled", "PreconnectToSearch",
];

const args = ["--no-sandbox", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking", "--disable-component-update", "--disable-sync", `--disable-features=${disabledFeatures.join(",")}`];

const missing = "no Chromium was found: install one, or name it by CHROME_PATH";

let started: Promise<Browser> | undefined;

/** Only a failing test waits this long, so it can allow for a busy machine. */
const TIMEOUT_MS = 90_000;

/**
 * The last defence against a crash or a long stall of Chromium; it is no substitute for waiting properly. What a page shows
 * depends on a seeded run alone, so a wrong result fails both attempts.
 */
const retry = lagMs === 0 ? 1 : 0;

async function browser(path: string): Promise<Browser> {
  const running = await started?.catch(() => undefined);
  if (running?.isConnected() === true) return running;
  started = chromium.launch({ executablePath: path, args, headless: true });
  return started;
}

async function closeAll(): Promise<void> {
  const running = started;
  started = undefined;
  await (await running?.catch(() => undefined))?.close();
  for (const server of servers.splice(0)) server.close();
}

/** A test that gets a fresh page. Anything that the page says at the level of an error, or throws, fails it. */
export function browserTest(name: string, body: (page: Page) => Promise<void>, options: BrowserContextOptions = {}, tags: string[] = []): void {
  // Test files share this module, and each has an end of its own.
  afterAll(closeAll);
  test(name, { retry, tags }, async ({ skip, task }) => {
    if (!task.file.tags?.includes("browser")) throw new Error("add the line `// @module-tag browser` to this file");
    const path = findChromium();
    if (path === undefined && process.env["SPLITBRAIN_REQUIRE_BROWSER"] === "1") throw new Error(missing);
    if (path === undefined) return skip(missing);

    const context = await (await browser(path)).newContext({ viewport: { width: 1440, height: 900 }, ...options });
    context.setDefaultTimeout(TIMEOUT_MS);
    await trackWork(context);
    if (options.storageState === undefined) await openPanes(context);
    const page = await context.newPage();
    const complaints: string[] = [];
    page.on("pageerror", (error) => complaints.push(String(error.stack ?? error)));
    page.on("console", (message) => {
      // That there is no trace beside the page is an answer, which the browser calls an error.
      if (message.type() === "error" && !message.location().url.endsWith("/trace")) complaints.push(message.text());
    });
    try {
      await body(page);
    } finally {
      await context.close();
    }
    if (complaints.length > 0) throw new Error(`the page complained:\n${complaints.join("\n")}`);
  });
}

/** A browser test that only the nightly runs. Opening a replay costs several CPU seconds. */
export function slowBrowserTest(name: string, body: (page: Page) => Promise<void>, options: BrowserContextOptions = {}): void {
  browserTest(name, body, options, slow.tags);
}

const types: { readonly [extension: string]: string } = { ".html": "text/html", ".js": "text/javascript", ".css": "text/css" };
const servers: Server[] = [];

/** As static hosts do it. */
function sendPiece(trace: Uint8Array, range: string | undefined, response: ServerResponse): void {
  response.setHeader("accept-ranges", "bytes");
  const [, from, to] = /^bytes=(\d+)-(\d*)$/.exec(range ?? "") ?? [];
  if (from === undefined) return void response.end(trace);
  const piece = trace.subarray(Number(from), to === "" ? trace.length : Number(to) + 1);
  response.writeHead(206, { "content-range": `bytes ${from}-${Number(from) + piece.length - 1}/${trace.length}` }).end(piece);
}

/** Serves the viewer under `/<name>/`, each with a trace of its own; under `/` without one. Returns the address. */
export async function serveViewer(traces: { readonly [name: string]: Uint8Array }, viewer = VIEWER): Promise<string> {
  if (!existsSync(join(viewer, "index.html"))) throw new Error("the viewer is not built: node sim/cli/build.mjs");
  const server = createServer((request, response) => {
    const [, name = "", rest = name] = /^\/(?:([\w-]+)\/)?([^?]*)/.exec(request.url ?? "") ?? [];
    const trace = traces[name];
    const path = trace === undefined ? (request.url ?? "").replace(/\?.*/, "").slice(1) : rest;
    if (path === "trace" && trace !== undefined) return void sendPiece(trace, request.headers.range, response);
    const file = normalize(join(viewer, path === "" ? "index.html" : path));
    if (!file.startsWith(viewer) || !existsSync(file)) {
      response.statusCode = 404;
      return void response.end();
    }
    response.setHeader("content-type", types[extname(file)] ?? "application/octet-stream");
    response.end(readFileSync(file));
  });
  servers.push(server);
  await new Promise<void>((resolve) => void server.listen(0, "127.0.0.1", resolve));
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
}
