/** Finds the Markdown pages of the manual, and extracts their code blocks, links and anchors. */
import { readdirSync } from "node:fs";
import { join, posix } from "node:path";
import { read, ROOT } from "../house/source.ts";

export interface Block {
  readonly language: string;
  readonly text: string;
}

export interface Link {
  /** Relative to the top of the repository. */
  readonly path: string;
  readonly anchor: string | undefined;
}

const FENCED = /^```(\w*)\n([^]*?)^```$/gm;
const GENERATED = /^<!-- generated: [^]*?^<!-- end generated -->$/gm;

function pagesIn(folder: string): string[] {
  return readdirSync(join(ROOT, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = posix.join(folder, entry.name);
    if (entry.name.startsWith(".") || entry.name === "node_modules") return [];
    if (entry.isDirectory()) return pagesIn(path);
    return entry.name.endsWith(".md") && entry.name !== "LICENSE.md" ? [path] : [];
  });
}

export const pages: readonly string[] = pagesIn(".").sort();

/** The commands on the pages for contributors need a checkout, so they are not run. */
export const userPages = pages.filter((page) => page !== "sim/README.md" && !page.startsWith("test/"));

/** The code blocks of a page in order, except generated ones. */
export function blocksOf(page: string): Block[] {
  const matches = read(page).replace(GENERATED, "").matchAll(FENCED);
  return [...matches].map(([, language = "", text = ""]) => ({ language, text }));
}

export function textsOf(page: string, language: string): string[] {
  return blocksOf(page).flatMap((block) => (block.language === language ? [block.text] : []));
}

/** Counts as `wc -w` does, so code and the bars of tables count too. */
export function wordsOutsideGenerated(page: string): number {
  return read(page).replace(GENERATED, "").trim().split(/\s+/).length;
}

/** The code spans in the rows of a page's tables, except generated ones. */
export function codeInTablesOf(page: string): string[] {
  const rows = read(page).replace(GENERATED, "").replace(FENCED, "").match(/^\|.*/gm) ?? [];
  const spans = rows.flatMap((row) => [...row.matchAll(/`([^`]+)`/g)]);
  return spans.map(([, code = ""]) => code);
}

/** Links and pictures that point into the repository. */
export function linksOf(page: string): Link[] {
  const prose = read(page)
    .replace(FENCED, "")
    .replace(/`[^`\n]*`/g, "");
  const targets = [...prose.matchAll(/\]\(([^)\s]+)\)|(?:src|srcset)="([^"]+)"/g)].map(
    ([, link, picture]) => link ?? picture ?? "",
  );
  return targets
    .filter((target) => !/^[a-z]+:/.test(target))
    .map((target) => {
      const [file = "", anchor] = target.split("#");
      return { path: file === "" ? page : posix.join(page, "..", file), anchor };
    });
}

/** The anchors that GitHub gives to a page's headings. A repeated heading gets the suffix -1, -2 and so on. */
export function anchorsOf(page: string): string[] {
  const headings = [
    ...read(page)
      .replace(FENCED, "")
      .matchAll(/^#+ (.*)$/gm),
  ];
  const slugs = headings.map(([, title = ""]) =>
    title
      .toLowerCase()
      .replace(/[^\p{L}\p{N}_ -]/gu, "")
      .replaceAll(" ", "-"),
  );
  return slugs.map((slug, index) => {
    const earlier = slugs.slice(0, index).filter((other) => other === slug).length;
    return earlier === 0 ? slug : `${slug}-${earlier}`;
  });
}

/** The quoted lines that are not in the output in the same order. Spacing is ignored, and "…" marks an omission. */
export function misquoted(quote: string, output: string): string[] {
  const spaced = (text: string): string => ` ${text.trim().replace(/\s+/g, " ")} `;
  const printed = spaced(output);
  let position = 0;
  return quote
    .split(/[…\n]/)
    .filter((line) => line.trim() !== "")
    .filter((line) => {
      const found = printed.indexOf(spaced(line), position);
      if (found >= 0) position = found + spaced(line).length - 1;
      return found < 0;
    });
}
