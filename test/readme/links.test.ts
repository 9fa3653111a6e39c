import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ROOT } from "../house/source.ts";
import { anchorsOf, linksOf, pages } from "./pages.ts";

test("pages are found at every depth", () => {
  expect(pages).toEqual(
    expect.arrayContaining([
      "README.md",
      "scenarios/manual/reference/glossary.md",
      "scenarios/manual/checks/models.md",
    ]),
  );
});

test("every link points to an existing file and heading", () => {
  const broken = pages.flatMap((page) =>
    linksOf(page).flatMap(({ path, anchor }) => {
      if (!existsSync(join(ROOT, path))) return [`${page}: there is no file ${path}`];
      const hasAnchor = anchor === undefined || !pages.includes(path) || anchorsOf(path).includes(anchor);
      return hasAnchor ? [] : [`${page}: ${path} has no heading #${anchor}`];
    }),
  );
  expect(broken).toEqual([]);
});

test("every page can be reached from the README", () => {
  const reached = new Set(["README.md"]);
  for (const page of reached) for (const { path } of linksOf(page)) if (pages.includes(path)) reached.add(path);
  expect(pages.filter((page) => !reached.has(page))).toEqual([]);
});
