/** Fills the generated blocks of the manual's pages. A block lies between two marker lines, outside any code fence. */
import { readdirSync, readFileSync } from "node:fs";
import { sep } from "node:path";
import { didYouMean } from "../scenario/reading/diagnostics.ts";
import { packagePath } from "../platform/package.node.ts";
import { blocks, type Blocks } from "./blocks.node.ts";
import { collectEntries } from "./collect.node.ts";
import type { Entry } from "./entry.ts";

const BEGIN = /^<!-- generated: (.+?) -->\s*$/;
const END = "<!-- end generated -->";

/**
 * The pages whose generated blocks are out of date, each with its new text. Paths are relative to the package.
 * `more` has the blocks that describe the command line.
 */
export function stalePages(more: Blocks): { readonly page: string; readonly text: string }[] {
  const entries = collectEntries();
  return markdownPages().flatMap((page) => {
    const old = readFileSync(packagePath(page), "utf8").replaceAll("\r\n", "\n");
    const text = filled(old, page, entries, more);
    return text === old ? [] : [{ page, text }];
  });
}

function markdownPages(): string[] {
  const below = ["protocols", "scenarios", "sim", "test", "viz"].flatMap((folder) =>
    readdirSync(packagePath(folder), { recursive: true, encoding: "utf8" }).map(
      (path) => `${folder}/${path.replaceAll(sep, "/")}`,
    ),
  );
  return [...readdirSync(packagePath()), ...below].filter((path) => path.endsWith(".md")).sort();
}

/** The page with every block regenerated. Throws an error with the line number if a marker is wrong. */
export function filled(text: string, page: string, entries: readonly Entry[], more: Blocks): string {
  const lines = text.split("\n");
  const result: string[] = [];
  let isInFence = false;
  for (let at = 0; at < lines.length; at += 1) {
    const line = lines[at] as string;
    result.push(line);
    if (line.startsWith("```")) isInFence = !isInFence;
    const marker = isInFence ? undefined : BEGIN.exec(line)?.[1];
    if (marker === undefined) continue;
    const end = lines.findIndex((other, index) => index > at && (other.trimEnd() === END || BEGIN.test(other)));
    if (lines[end]?.trimEnd() !== END) throw new Error(`${page}:${at + 1}: this block has no ${END}`);
    try {
      result.push("", blockText(marker, page, entries, { ...blocks, ...more }), "", END);
    } catch (error) {
      throw new Error(`${page}:${at + 1}: ${(error as Error).message}`, { cause: error });
    }
    at = end;
  }
  return result.join("\n");
}

function blockText(marker: string, page: string, entries: readonly Entry[], generators: Blocks): string {
  const [kind = "", ...names] = marker.split(/[\s,]+/);
  const generate = Object.hasOwn(generators, kind) ? generators[kind] : undefined;
  if (generate === undefined) throw new RangeError(`unknown block ${kind}${didYouMean(kind, Object.keys(generators))}`);
  return generate({ entries, names, page });
}
