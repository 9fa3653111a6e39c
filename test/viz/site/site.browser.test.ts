// @module-tag browser
// @module-tag extended
/** `npm run site`. The nightly builds the whole manual; otherwise two real pages and one of awkward text stand for it. */
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { dirname, extname, join } from "node:path";
import type { Page } from "playwright-core";
import { afterAll, expect } from "vitest";
import { isNightly } from "../../cases.ts";
import { read, ROOT } from "../../house/source.ts";
import { linksOf, pages } from "../../readme/pages.ts";
import { browserTest } from "../browser.ts";

const SCENARIO = "work-queue/sqs-visibility-timeout";
const TYPES: Record<string, string> = {
  ".html": "text/html",
  ".js": "text/javascript",
  ".css": "text/css",
  ".svg": "image/svg+xml",
};
const folder = mkdtempSync(join(tmpdir(), "splitbrain-site-"));
const servers: Server[] = [];
afterAll(() => {
  for (const server of servers) server.close();
  rmSync(folder, { recursive: true, force: true });
});

const AWKWARD = `# Awkward text

Replace <name> in {{ $labels.x }} and \`{{ $value }}\` { at: 3s }

## 2. What's \`--set a.b=c\` for?

[The heading](#2-whats---set-abc-for) and [a file](../work-queue/sqs-visibility-timeout.yaml).

<picture>
  <source media="(prefers-color-scheme: dark)" srcset="../../viz/picture/replay-dark.png">
  <img src="../../viz/picture/replay-light.png" alt="A replay">
</picture>
`;

/** Outside the nightly, the pages that the real ones link to keep only their headings. */
function writeManual(source: string): void {
  const write = (path: string, text: string): void => {
    mkdirSync(dirname(join(source, path)), { recursive: true });
    writeFileSync(join(source, path), text);
  };
  const complete = isNightly ? pages : ["scenarios/manual/experiments/questions.md", "protocols/work-queue/README.md"];
  const linked = complete.flatMap(linksOf).map(({ path }) => path);
  for (const path of [
    "README.md",
    "scenarios/manual/README.md",
    "scenarios/manual/start/install.md",
    `scenarios/${SCENARIO}.yaml`,
    "viz/picture",
    ...linked,
  ]) {
    if (path.endsWith(".md"))
      write(
        path,
        read(path)
          .match(/^#+ .*/gm)
          ?.join("\n") ?? "",
      );
    else cpSync(join(ROOT, path), join(source, path), { recursive: true });
  }
  for (const page of complete) write(page, read(page));
  write("scenarios/manual/awkward.md", AWKWARD);
}

/** Builds the site once, and returns two addresses that serve it. */
async function serveSite(): Promise<[string, string]> {
  const [source, site] = [join(folder, "source"), join(folder, "site")];
  writeManual(source);
  // For the short build, the optimizing compiler costs more than it saves.
  const flags = isNightly ? [] : ["--no-opt", "--min-semi-space-size=64"];
  const args = [...flags, join(ROOT, "viz/site/build.mjs"), "--source", source, "--out", site];
  const { status, stderr } = spawnSync(process.execPath, args, { encoding: "utf8" });
  expect(status, stderr).toBe(0);
  const server = createServer((request, response) => {
    const path = /^\/(?:docs|team\/tools\/v2)(\/[^?]*)/.exec(request.url ?? "")?.[1] ?? "missing";
    const file = join(site, path.replace(/\/$/, "/index.html"));
    if (!existsSync(file)) response.writeHead(404).end();
    else response.writeHead(200, { "content-type": TYPES[extname(file)] ?? "text/plain" }).end(readFileSync(file));
  }).listen(0, "127.0.0.1");
  servers.push(server);
  await new Promise((resolve) => server.once("listening", resolve));
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return [`${origin}/docs/`, `${origin}/team/tools/v2/`];
}

browserTest("a search leads to a guide whose scenario runs in the playground, under any sub-path", async (page) => {
  const [first, second] = await serveSite();
  const requests: string[] = [];
  page.context().on("request", (request) => requests.push(request.url()));

  await page.goto(first, { waitUntil: "networkidle" });
  await page.getByRole("button", { name: "Search" }).click();
  await page.getByRole("searchbox").fill("visibility timeout");
  await page.locator('.VPLocalSearchBox a[href*="experiments/questions"]').first().click();
  await page
    .getByRole("link", { name: `Run ${SCENARIO} in the playground`, exact: true })
    .first()
    .click();
  await expect.poll(() => page.locator(".run-facts").textContent()).toMatch(/^work-queue/);
  expect(await page.textContent(".run-counts")).toMatch(/\d events/);
  expect(page.url()).toContain(`${first}playground/index.html?scenario=${SCENARIO}`);
  expect(await page.getByRole("link", { name: "Manual" }).evaluate((a: HTMLAnchorElement) => a.href)).toBe(
    `${first}index.html`,
  );
  expect(requests.splice(0).filter((url) => !url.startsWith(first))).toEqual([]);
  expect(await (await fetch(`${second}scenarios/manual/awkward.html`)).text()).toContain(
    "Replace &lt;name&gt; in {{ $labels.x }} and <code>{{ $value }}</code> { at: 3s }",
  );
  if (isNightly) await browseFurther(page, second);
  expect(requests.filter((url) => !url.startsWith(second))).toEqual([]);
});

/** Starts a new scenario, then loads a nested page directly, switches the theme and follows a link to a file. */
async function browseFurther(page: Page, site: string): Promise<void> {
  await useHomePage(page, site);
  await page.goto(`${site}playground/?scenarios`);
  await page.getByRole("button", { name: "New scenario" }).click();
  await expect.poll(() => page.locator(".bench-told").textContent()).toBe("No errors");

  await page.goto(`${site}scenarios/manual/awkward.html`, { waitUntil: "networkidle" });
  expect(await page.locator(".vp-doc p").first().textContent()).toBe(
    "Replace <name> in {{ $labels.x }} and {{ $value }} { at: 3s }",
  );
  const picture = () =>
    page.locator(".vp-doc img:visible").evaluate((img: HTMLImageElement) => img.naturalWidth > 0 && img.src);
  await expect.poll(picture).toContain("replay-light");
  await page.getByRole("switch").first().click();
  await expect.poll(picture).toContain("replay-dark");
  await page.getByRole("link", { name: "a file" }).click();
  await expect.poll(() => page.locator(".vp-doc").textContent()).toContain("protocol: work-queue");
}

/** The cluster runs by itself, and ordinary words find their pages. */
async function useHomePage(page: Page, site: string): Promise<void> {
  await page.goto(site, { waitUntil: "networkidle" });
  await page.frameLocator(".live-cluster").getByRole("button", { name: "Pause" }).waitFor();
  await page.getByRole("button", { name: "Search" }).click();
  const searches = {
    "docker compose": "programs/compose",
    "packet loss": "reference/scenario",
    "race condition": "programs/own-service",
    linearizability: "glossary.html#linearizability",
    "stale read": "glossary.html#stale-read",
    "GitHub Actions": "start/ci",
    Jepsen: "checks/histories",
  };
  for (const [words, path] of Object.entries(searches)) {
    await page.getByRole("searchbox").fill(words);
    await expect.poll(() => page.locator(".VPLocalSearchBox a.result").first().getAttribute("href")).toContain(path);
  }
}
