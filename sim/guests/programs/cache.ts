/** The user's cache: the compiled shim and supervisor, empty PostgreSQL clusters, and the results of jobs. */
import { builtin } from "../common/machine.ts";
import { ProgramError } from "./errors.ts";

export const shortHash = (text: string): string =>
  builtin("crypto").createHash("sha256").update(text).digest("hex").slice(0, 16);

/** Whatever is in it gets executed, so it must be private. A user without a home folder gets one under /tmp. */
export function cacheFolder(): string {
  const { mkdirSync, lstatSync } = builtin("fs");
  const { join, resolve } = builtin("path");
  const { XDG_CACHE_HOME, HOME } = process.env;
  const user = process.geteuid?.();
  const cacheHome = XDG_CACHE_HOME || (HOME && join(HOME, ".cache"));
  let folder = resolve(cacheHome || "/dev/null", "splitbrain", `servers-${user}`);
  try {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
  } catch {
    folder = resolve(builtin("os").tmpdir(), `splitbrain-cache-${user}`);
    mkdirSync(folder, { recursive: true, mode: 0o700 });
  }
  const status = lstatSync(folder);
  if (status.isDirectory() && status.uid === user && (status.mode & 0o077) === 0) return folder;
  const hint = "Remove it, or set XDG_CACHE_HOME to another folder.";
  throw new ProgramError(`the cache ${folder} must be a folder that only you can access`, hint);
}

/** Creates the folder `path` unless it exists. Several processes may try at once: the first to finish wins. */
export function ensureEntry(path: string, fill: (folder: string) => void): void {
  const { existsSync, mkdtempSync, renameSync, rmSync } = builtin("fs");
  if (existsSync(path)) return;
  const draft = mkdtempSync(`${path}.draft-`);
  try {
    fill(draft);
    renameSync(draft, path);
  } catch (error) {
    if (!existsSync(path)) throw error;
  } finally {
    rmSync(draft, { recursive: true, force: true });
  }
}
