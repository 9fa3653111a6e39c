import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { renderedPage } from "../../../sim/cli/view/manual-page.ts";
import { GLOSSARY, glossaryPage } from "../../../viz/site/glossary.ts";
import { homePage, liveClusterAt } from "../../../viz/site/home.ts";
import { brokenLinks } from "../../../viz/site/links.node.ts";
import { llmsText } from "../../../viz/site/llms.ts";
import { readManual } from "../../../viz/site/manual.node.ts";
import { scenarioOffer } from "../../../viz/site/playground.node.ts";
import { linkedPaths, sidebarOf } from "../../../viz/site/sidebar.ts";
import { scenarioFrom } from "../../../viz/workerRun.ts";
import { read, ROOT } from "../../house/source.ts";
import { anchorsOf, pages } from "../../readme/pages.ts";

test("the sidebar has every page of the manual once", () => {
  const links = sidebarOf(readManual(ROOT).pages).flatMap(({ items }) => items.map(({ link }) => link));
  expect(links.map((link) => link.replace(/\/$/, "/README.md").slice(1)).toSorted()).toEqual(pages);
});

test("the contents page groups and orders the sidebar, and a page that it omits comes last", () => {
  const texts = {
    "README.md": "# Splitbrain",
    "scenarios/manual/README.md": "# Manual\n[a](a.md)\n## Start\n[c](c.md)\n## More\n[b](b.md#x) [c](c.md)\n[a](a.md)",
    "scenarios/manual/a.md": "# The `<a>` guide",
    "scenarios/manual/b.md": "# B",
    "scenarios/manual/c.md": "# C",
    "sim/new/README.md": "# New",
  };
  const groups = sidebarOf(new Map(Object.entries(texts)));
  expect(groups.map(({ text, items }) => [text, items.map((item) => item.text)])).toEqual([
    ["Start", ["Home", "Contents", "C"]],
    ["More", ["B", "The &lt;a> guide"]],
    ["Other pages", ["New"]],
  ]);
});

test("the home page has one button that leads to a page, and a running cluster", () => {
  const [, front = "", , mark = "", ...text] = homePage(read("README.md")).split("\n");
  const { hero } = JSON.parse(front) as { hero: { actions: { link: string }[] } };
  expect(hero.actions.map(({ link }) => pages.includes(link.slice(1)))).toEqual([true]);
  expect(liveClusterAt(mark)).toContain("#live=raft");
  expect(text.join("\n")).toContain("npm start");
});

test("llms.txt lists every page once, with its purpose", () => {
  const text = llmsText(readManual(ROOT).pages);
  expect(text).toMatch(/^# Splitbrain\n\n> Splitbrain is a deterministic .*\n\n## Getting started\n/);
  expect(linkedPaths("llms.txt", text).toSorted()).toEqual(pages);
  expect(text).toMatch(/\(scenarios\/manual\/start\/install.md\): Install Splitbrain/);
});

test("a YAML example has a playground link exactly if it runs by itself", () => {
  const runsAlone = (source: string): boolean => {
    try {
      return scenarioFrom(source, { name: "example", seed: undefined }).deployment === undefined;
    } catch {
      return false;
    }
  };
  const examples = pages.flatMap((page) => [...read(page).matchAll(/^```yaml\n(.*?)^```/gms)].map(([, text]) => text!));
  expect(examples.filter(runsAlone).length).toBeGreaterThan(20);
  expect(examples.filter((source) => runsAlone(source) !== scenarioOffer(source).length > 0)).toEqual([]);
});

test("each row of the glossary becomes a section", () => {
  const table = "| Key | Where | Meaning |\n| --- | --- | --- |\n| `a` | here | First. |\n| b | Second. |\n";
  expect(glossaryPage(table)).toBe("### `a`\n\nFirst. Used in: here.\n\n### b\n\nSecond.\n");
  expect(glossaryPage(read(GLOSSARY))).not.toMatch(/^\|/m);
});

test("view renders every page with the anchors that links use, and without Markdown or stray tags", () => {
  for (const page of pages) {
    const html = renderedPage(read(page));
    expect(
      [...html.matchAll(/<h\d id="(.*?)"/g)].map(([, id]) => id),
      page,
    ).toEqual(anchorsOf(page));
    expect(html, page).not.toMatch(/^```|^\| ---|<!-- generated/m);
  }
  expect(renderedPage("Replace <name> in [a file](a.yaml), see [b](b.md#c).")).toContain(
    '<p>Replace &lt;name> in a file, see <a href="b.md#c">b</a>.</p>',
  );
});

test("missing pages and anchors, absolute links and outside resources are reported", () => {
  const site = mkdtempSync(join(tmpdir(), "splitbrain-links-"));
  onTestFinished(() => rmSync(site, { recursive: true }));
  const files = {
    "index.html": '<h1 id="größe"></h1><a href="a/">ok</a><a href="https://example.com">ok</a><a href="#top">',
    "a/index.html": '<a href="../#gr%C3%B6%C3%9Fe">ok</a><a href="b.html#no"><a href="c.html"><a href="../x.ts.html">',
    "a/b.html": '<a href="/index.html"><img alt="" src="https://example.com/a.png">',
  };
  for (const [path, html] of Object.entries(files)) {
    mkdirSync(dirname(join(site, path)), { recursive: true });
    writeFileSync(join(site, path), html);
  }
  expect(brokenLinks(site).toSorted()).toEqual([
    "README.md links to #top in README.md, which has no such heading",
    "a/README.md links to #no in a/b.md, which has no such heading",
    "a/README.md links to a/c.md, which does not exist",
    "a/README.md links to x.ts, which does not exist",
    "a/b.md links to /index.html, which breaks under a sub-path",
    "a/b.md loads https://example.com/a.png from outside",
  ]);
});
