/** Checks a built site: links lead to existing files and anchors, work from any sub-path, and load nothing from outside. */
import { readdirSync, readFileSync } from "node:fs";
import { join, sep } from "node:path";
import { isExternal, PLAYGROUND, resolveLink } from "./paths.ts";

const REFERENCE = /<(a|link|img|script)\b[^>]*?\s(?:href|src)="([^"]*)"/g;

/** One message for each broken link. */
export function brokenLinks(site: string): string[] {
  const files = new Set(
    readdirSync(site, { recursive: true, encoding: "utf8" }).map((name) => name.replaceAll(sep, "/")),
  );
  const pages = new Map(
    [...files].filter((path) => path.endsWith(".html")).map((path) => [path, readFileSync(join(site, path), "utf8")]),
  );

  function problemOf(page: string, tag: string, target: string): string | undefined {
    if (isExternal(target)) {
      return tag === "a" || target.startsWith("data:") ? undefined : `loads ${target} from outside`;
    }
    if (target.startsWith("/")) return `links to ${target}, which breaks under a sub-path`;
    const { path, anchor } = resolveLink(page, target);
    const file = path.replace(/(^|\/)$/, "$1index.html");
    if (!files.has(file)) return `links to ${sourceName(file)}, which does not exist`;
    // In a link to the playground, the fragment is a scenario.
    if (anchor === "" || file === PLAYGROUND || pages.get(file)?.includes(` id="${anchor}"`)) return undefined;
    return `links to #${anchor} in ${sourceName(file)}, which has no such heading`;
  }

  const problems = [...pages].flatMap(([page, html]) =>
    [...html.matchAll(REFERENCE)].flatMap(([, tag = "", target = ""]) => {
      const problem = problemOf(page, tag, target);
      return problem === undefined ? [] : [`${sourceName(page)} ${problem}`];
    }),
  );
  return [...new Set(problems)];
}

/**
 * The source of a built page, for messages: `a/index.html` is `a/README.md`, `b.ts.html` is `b.ts`, `c.html` is
 * `c.md`.
 */
function sourceName(file: string): string {
  return file
    .replace(/(^|\/)index\.html$/, "$1README.md")
    .replace(/(\.\w+)\.html$/, "$1")
    .replace(/\.html$/, ".md");
}
