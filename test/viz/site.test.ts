import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { homePage } from "../../viz/site/home.ts";
import { brokenLinks } from "../../viz/site/links.node.ts";
import { readManual } from "../../viz/site/manual.node.ts";
import { sidebarOf } from "../../viz/site/sidebar.ts";
import { read, ROOT } from "../house/source.ts";
import { anchorsOf, pages } from "../readme/pages.ts";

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

test("the home page has a card for each of the README's three routes", () => {
  const { features } = JSON.parse(homePage(read("README.md")).split("\n")[1] ?? "") as {
    features: { link: string; details: string }[];
  };
  const routes = ["run-a-scenario", "compare-designs", "test-a-protocol"];
  expect(features.map(({ link }) => link.slice(1))).toEqual(routes);
  expect(anchorsOf("README.md")).toEqual(expect.arrayContaining(routes));
  for (const { details } of features) expect(details).toMatch(/^[^[`]+\.$/);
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
