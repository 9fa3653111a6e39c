/**
 * The user's cache: the compiled shim and supervisor, empty PostgreSQL clusters, and the results of jobs. An entry is a
 * folder. It is filled as a draft and then renamed. Its seal is a file beside it, named after a hash of its listing.
 */
import { builtin } from "../../platform/machine.ts";
import { ProgramError } from "./errors.ts";

export const shortHash = (text: string): string =>
  builtin("crypto").createHash("sha256").update(text).digest("hex").slice(0, 16);

/** Creates and returns the cache's folder. Its contents get executed, so it must be private. It may be under /tmp. */
export function cacheFolder(): string {
  const { mkdirSync, lstatSync } = builtin("fs");
  const { join, resolve } = builtin("path");
  const { XDG_CACHE_HOME, HOME } = process.env;
  const user = process.geteuid?.();
  if (user === undefined) {
    throw new ProgramError("images and real programs need Linux", "See `splitbrain new devcontainer`.");
  }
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

/** The name and size of each file. Reading them all would take as long as some entries take to make. */
function listingOf(folder: string): unknown[] {
  const { readdirSync, lstatSync } = builtin("fs");
  try {
    const names = readdirSync(folder).toSorted();
    return names.map((name) => {
      const status = lstatSync(`${folder}/${name}`);
      return [name, status.isDirectory() ? listingOf(`${folder}/${name}`) : status.size];
    });
  } catch {
    return [];
  }
}

export const hashOfListing = (folder: string): string => shortHash(JSON.stringify(listingOf(folder)));

/** An empty file that marks an entry with these contents as complete. Programs see the entry, so it lies outside. */
const sealOf = (path: string, contents = path): string => `${path}.${hashOfListing(contents)}`;

/** The entries that this process has checked. */
const checked = new Set<string>();

/** False if it is missing, or a cleaner or a crash has removed or truncated any of its files. */
export function isIntact(path: string): boolean {
  const { existsSync } = builtin("fs");
  if (!existsSync(path)) return false;
  if (!checked.has(path) && existsSync(sealOf(path))) checked.add(path);
  return checked.has(path);
}

export function removeEntry(path: string): void {
  for (const entry of [sealOf(path), path]) builtin("fs").rmSync(entry, { recursive: true, force: true });
}

/** Creates the folder `path` unless it is intact. Several processes may try at once: the first to finish wins. */
export function ensureEntry(path: string, fill: (folder: string) => void): void {
  const { existsSync, mkdtempSync, renameSync, rmSync, writeFileSync } = builtin("fs");
  if (existsSync(path) && !isIntact(path)) removeEntry(path);
  if (existsSync(path)) return;
  const draft = mkdtempSync(`${path}.draft-`);
  try {
    fill(draft);
    writeFileSync(sealOf(path, draft), "");
    renameSync(draft, path);
  } catch (error) {
    if (!existsSync(path)) throw error;
  } finally {
    rmSync(draft, { recursive: true, force: true });
  }
}
