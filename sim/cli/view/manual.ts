/** Serves the package's Markdown pages as text, with working links between them. */
import { existsSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { packagePath } from "../../platform/package.node.ts";

const PAGE = /^\/manual\/(README\.md|CHANGELOG\.md|(?:protocols|scenarios|sim|test|viz)(?:\/[\w-]+)+\.md)$/;
const LINK = /\[([^[\]]+)\]\(([\w.][\w./-]*\.md(?:#[\w-]*)?)\)/g;
const HEAD = `<!doctype html><html lang="en"><title>Splitbrain manual</title>
<meta name="viewport" content="width=device-width"><meta name="color-scheme" content="light dark">
<pre style="white-space: pre-wrap; max-width: 120ch; margin: 2em auto; line-height: 1.5">`;

/** Undefined if the path is not a page of the manual. */
export function manualPage(path: string): string | undefined {
  const [, page] = PAGE.exec(path) ?? [];
  if (page === undefined || !statSync(packagePath(page), { throwIfNoEntry: false })?.isFile()) return undefined;
  const text = readFileSync(packagePath(page), "utf8")
    .replace(/<picture>.*?<\/picture>\s*|<!--.*?-->\s*/gs, "")
    .replaceAll("&", "&amp;")
    .replaceAll("<", "&lt;")
    .replace(/^#+ (.+)/gm, (line, title: string) => `<b id="${anchorOf(title)}">${line}</b>`);
  return `${HEAD}${text.replace(LINK, '<a href="$2">$1</a>')}</pre>`;
}

const anchorOf = (title: string): string =>
  title
    .toLowerCase()
    .replace(/[^\w -]/g, "")
    .replaceAll(" ", "-");

/** `usual` is the response without the link; undefined for a file of the viewer. */
export function withManualLink(path: string, viewer: string, usual: string | undefined): string | undefined {
  if (path !== "/index.html" || !existsSync(join(viewer, path))) return usual;
  const page = usual ?? readFileSync(join(viewer, path), "utf8");
  return page.replace("</head>", '<link rel="help" href="manual/README.md"></head>');
}
