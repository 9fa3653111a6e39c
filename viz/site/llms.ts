/** `llms.txt` (https://llmstxt.org): a summary, and links to the Markdown source of every page. */
import { INDEX, linkedPaths, partsOf, titleOf, type Pages } from "./sidebar.ts";

export function llmsText(pages: Pages): string {
  const summary = /^# .*\n\n((?:.+\n)+)/.exec(pages.get("README.md") ?? "")?.[1] ?? "";
  const entries = (pages.get(INDEX) ?? "").split(/\n(?:- |\d\. |\n)/);
  const itemOf = (path: string): string => {
    // A list item or a paragraph of the contents says what its pages are for.
    const entry = entries.find((text) => linkedPaths(INDEX, text).includes(path));
    const purpose = entry?.replace(/^(- |\d\. )/, "").replace(/\s+/g, " ");
    const note = purpose === undefined ? "" : `: ${purpose.replace(/\[(.*?)\]\(.*?\)/g, "$1")}`;
    return `- [${titleOf(pages, path)}](${path})${note}\n`;
  };
  const parts = partsOf(pages).map(({ text, paths }) => `## ${text}\n\n${paths.map(itemOf).join("")}`);
  return [`# Splitbrain\n\n> ${summary.trim().replaceAll("\n", " ")}\n`, ...parts].join("\n");
}
