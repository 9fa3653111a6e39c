/**
 * The cache of unpacked images. Its folder has:
 *
 * - `DIGEST/root` and `DIGEST/image.json`: an image's files and description;
 * - `names/HASH`: an alias, which records the digest that a name or path last resolved to;
 * - `draft-PID-*`: temporary folders, which can be removed once that process has exited.
 */
import { builtin } from "../../platform/machine.ts";
import { cacheFolder, hashOfListing, shortHash } from "../../guests/programs/cache.ts";
import { ProgramError } from "../../guests/programs/errors.ts";
import { statusOf } from "../../guests/programs/search-path.ts";
import type { Description, Unpacked } from "./description.ts";

export interface CachedImage extends Description {
  /** The real folder of its files. It is never written. */
  readonly root: string;
}

/** How a name or a path was last resolved. */
export interface Alias {
  readonly name: string;
  /** It changes when the name gets another image: a tool's id of it, or a file's size and time. */
  readonly version: string;
  readonly digest: string;
  /** When `--build` last ran. An image that it leaves unchanged keeps its creation time. */
  readonly builtMs?: number;
}

const DIGEST = /^sha256:([\da-f]{64})$/;

export function imageCache(): string {
  const folder = `${cacheFolder()}/images`;
  builtin("fs").mkdirSync(`${folder}/names`, { recursive: true });
  return folder;
}

function readJson<T>(path: string): T | undefined {
  try {
    return JSON.parse(builtin("fs").readFileSync(path, "utf8")) as T;
  } catch {
    return undefined;
  }
}

const folderOf = (digest: string): string => `${imageCache()}/${DIGEST.exec(digest)?.[1] ?? "none"}`;

/**
 * Whether the folder has a complete image. A cleaner or a crash may have removed or truncated files, so their names and
 * sizes are compared with the recorded hash (`listing`). Images from earlier versions have none.
 */
export function isUnpacked(folder: string): boolean {
  const description = readJson<Description>(`${folder}/image.json`);
  if (!description || statusOf(`${folder}/root`) === undefined) return false;
  return description.listing === undefined || description.listing === hashOfListing(`${folder}/root`);
}

/** The folders whose files this process has checked. */
const verifiedFolders = new Set<string>();

export function isCached(digest: string): boolean {
  const folder = folderOf(digest);
  if (!verifiedFolders.has(folder) && isUnpacked(folder)) verifiedFolders.add(folder);
  return verifiedFolders.has(folder) && cachedImage(digest) !== undefined;
}

export function cachedImage(digest: string): CachedImage | undefined {
  const description = readJson<Description>(`${folderOf(digest)}/image.json`);
  return description && { ...description, root: `${folderOf(digest)}/root` };
}

const aliasFile = (name: string): string => `${imageCache()}/names/${shortHash(name)}`;

/** Undefined unless its image is in the cache. */
export function aliasOf(name: string): Alias | undefined {
  const alias = readJson<Alias>(aliasFile(name));
  return alias !== undefined && isCached(alias.digest) ? alias : undefined;
}

export function storeAlias(alias: Alias): void {
  builtin("fs").writeFileSync(aliasFile(alias.name), JSON.stringify(alias));
}

/** The built script that unpacks an image. This module runs either from `sim/` as source, or bundled in `.dist/`. */
function unpackerPath(): string {
  const file = builtin("url").fileURLToPath(import.meta.url);
  const root = file.slice(0, file.lastIndexOf(file.endsWith(".ts") ? "/sim/services/" : "/.dist/"));
  return `${root}/.dist/unpack-image.js`;
}

/** Unpacks an archive in a child process, and returns its digest. `label` is the image as the scenario names it. */
export function unpack(archive: string, label: string, showsProgress: boolean): string {
  const { stdout, signal } = builtin("child_process").spawnSync(
    process.execPath,
    [unpackerPath(), archive, imageCache(), ...(showsProgress ? [label] : [])],
    { encoding: "utf8", stdio: ["ignore", "pipe", "inherit"] },
  );
  const outcome: Unpacked = stdout ? JSON.parse(stdout) : { problem: `it was ended by ${signal ?? "an error"}` };
  if ("digest" in outcome) return outcome.digest;

  if (outcome.isRefused) throw new ProgramError(`the image ${label} is refused: ${outcome.problem}`);
  const hint = `The cache is ${imageCache()}. \`splitbrain images --clear\` empties it.`;
  throw new ProgramError(`the image ${label} cannot be unpacked: ${outcome.problem}`, hint);
}

function isRunning(pid: number): boolean {
  return statusOf(`/proc/${pid}`) !== undefined;
}

/** Calls `useFolder` with an empty temporary folder. It first removes the drafts that interrupted processes left. */
export function withDraft<T>(useFolder: (folder: string) => T): T {
  const { mkdtempSync, readdirSync, rmSync } = builtin("fs");
  const cache = imageCache();
  for (const name of readdirSync(cache)) {
    const [, pid] = /^draft-(\d+)-/.exec(name) ?? [];
    if (pid !== undefined && !isRunning(Number(pid))) rmSync(`${cache}/${name}`, { recursive: true, force: true });
  }

  const draft = mkdtempSync(`${cache}/draft-${process.pid}-`);
  try {
    return useFolder(draft);
  } finally {
    rmSync(draft, { recursive: true, force: true });
  }
}

export interface Listed {
  readonly digest: string;
  readonly bytes: number;
  /** Empty if all of its names now refer to other images. */
  readonly names: readonly string[];
}

export function listImages(): Listed[] {
  const { readdirSync } = builtin("fs");
  const cache = imageCache();
  const aliases = readdirSync(`${cache}/names`).flatMap((name) => readJson<Alias>(`${cache}/names/${name}`) ?? []);
  const images = readdirSync(cache).flatMap((name) => cachedImage(`sha256:${name}`) ?? []);
  return images.map(({ digest, bytes }) => {
    const names = aliases.filter((alias) => alias.digest === digest).map(({ name }) => name);
    return { digest, bytes, names: names.toSorted() };
  });
}

/**
 * Moves everything into a draft folder, which is then removed. That way, an interruption leaves no half-deleted
 * image.
 */
export function clearImages(): void {
  const { readdirSync, renameSync } = builtin("fs");
  const cache = imageCache();
  withDraft((draft) => {
    for (const name of readdirSync(cache)) {
      if (!name.startsWith("draft-")) renameSync(`${cache}/${name}`, `${draft}/${name}`);
    }
  });
}
