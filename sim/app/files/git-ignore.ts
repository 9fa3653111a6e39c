/**
 * Keeps the files that are not masked out of git. All of `.splitbrain` is ignored. In any other folder only those files
 * are, because it may have the user's own files, and output that is meant to be committed.
 */
import { builtin } from "../../platform/machine.ts";

export const DEFAULT_FOLDER = ".splitbrain";
export const GIT_IGNORE = ".gitignore";

const HEADING = "# Splitbrain's traces, histories and journals may contain secrets.";

/** Each pattern starts with a slash, so that it hides nothing in other folders below a project's root. */
const patternsOf = (endings: readonly string[]): string[] =>
  endings.flatMap((ending) => [`/*${ending}`, `/*${ending}.old*`, `/*${ending}.part`]);

const UNMASKED = patternsOf([".trace", ".history.jsonl", ".hunt.jsonl", ".sweep.jsonl"]);
const OF_SERVICE_SWEEPS = patternsOf([".sweep.json", ".recorded.json"]);

function linesOf(folder: string): { readonly path: string; readonly text: string; readonly lines: string[] } {
  const { existsSync, readFileSync } = builtin("fs");
  const path = builtin("path").join(folder, GIT_IGNORE);
  const text = existsSync(path) ? readFileSync(path, "utf8") : "";
  return { path, text, lines: text.split(/\r?\n/) };
}

function append(folder: string, patterns: readonly string[], heading?: string): void {
  const { path, text, lines } = linesOf(folder);
  const missing = patterns.filter((pattern) => !lines.includes(pattern));
  if (missing.length === 0) return;

  const separator = text === "" || text.endsWith("\n") ? "" : "\n";
  const added = heading === undefined || lines.includes(heading) ? missing : [heading, ...missing];
  builtin("fs").appendFileSync(path, `${separator}${added.join("\n")}\n`);
}

const isDefaultFolder = (folder: string): boolean =>
  builtin("path").basename(builtin("path").resolve(folder)) === DEFAULT_FOLDER;

/** What a command writes into a folder: only masked files, also traces or journals, or also a sweep's JSON of services. */
export type FolderContents = "masked" | "runs" | "serviceSweep";

/** Also outside a repository, because `git init` may come later. */
export function hideFromGit(folder: string, contents: FolderContents): void {
  const { existsSync, realpathSync } = builtin("fs");
  const { dirname, join, resolve } = builtin("path");
  // `.splitbrain/../out`, or a link in `.splitbrain`, is not inside it.
  for (let above = realpathSync(resolve(folder)); dirname(above) !== above; above = dirname(above)) {
    if (isDefaultFolder(above)) return append(above, ["*"]);
    // Git reads no `.gitignore` above a repository's root.
    if (existsSync(join(above, ".git"))) break;
  }
  if (contents === "masked") return;
  append(folder, contents === "serviceSweep" ? [...UNMASKED, ...OF_SERVICE_SWEEPS] : UNMASKED, HEADING);
}

export function hideSecretFiles(folder: string, names: readonly string[]): void {
  const patterns = names.map((name) => `/${name}`);
  append(folder, patterns);
}

/** Up to 0.18, a hunt wrote `*` into its output folder, which may be the one for kept failures. */
export const isIgnoredWhole = (folder: string): boolean => linesOf(folder).lines.includes("*");

/** Makes exceptions for files that must be committed. */
export function showToGit(folder: string, names: readonly string[]): void {
  if (isDefaultFolder(folder) || !isIgnoredWhole(folder)) return;
  append(
    folder,
    names.map((name) => `!/${name}`),
  );
}
