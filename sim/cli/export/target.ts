/** What `export --out` names: a folder, or the file itself, as in `--out figure.svg`. */
import { statSync } from "node:fs";
import { dirname, extname } from "node:path";
import { DEFAULT_FOLDER } from "../../app/files/output.node.ts";
import type { Args } from "../command.ts";
import { UsageError } from "../exit.ts";
import { formats } from "./formats.ts";

interface ExportTarget {
  readonly folder: string;
  /** Set if `--out` names the file. */
  readonly file?: string;
}

/** Undefined for an export that is a folder. */
function extensionOf(to: string): string | undefined {
  if (to === "html") return ".html";
  const format = formats[to];
  return format !== undefined && "text" in format ? extname(`name${format.suffix}`) : undefined;
}

export function exportTarget(to: string, args: Args): ExportTarget {
  const out = args.text("out") ?? DEFAULT_FOLDER;
  const extension = extname(out).toLowerCase();
  const fitting = ["html", ...Object.keys(formats)].filter((name) => extensionOf(name) === extension);
  if (fitting.length === 0 || isFolder(out)) return { folder: out };
  if (fitting.includes(to)) return { folder: dirname(out), file: out };

  const written = extensionOf(to) === undefined ? "a folder" : `a ${extensionOf(to)} file`;
  const hint = `Use --to ${fitting.join(" or --to ")}, or another name.`;
  throw new UsageError(`--out names a ${extension} file, but --to ${to} writes ${written}`, hint);
}

function isFolder(path: string): boolean {
  try {
    return /[/\\]$/.test(path) || statSync(path).isDirectory();
  } catch {
    return false;
  }
}
