/**
 * Reserves the paths that a command will write, until it ends. A lock is a file with the owner's process id. It lies in
 * the system's temporary folder, so a killed command leaves nothing among the user's files.
 */
import { builtin } from "../../platform/machine.ts";
import { hashOfText } from "./record.ts";

/** A lock without a process id is being created, unless it is older than this. */
const CREATION_MS = 5_000;

/** The lock files of this process, by the path that they reserve. */
const held = new Map<string, string>();

/** Follows links in the folder's path, so that two spellings of a file have one lock. */
function keyOf(path: string): string {
  const { basename, dirname, join, resolve } = builtin("path");
  const absolute = resolve(path);
  try {
    return join(builtin("fs").realpathSync(dirname(absolute)), basename(absolute));
  } catch {
    return dirname(absolute) === absolute ? absolute : join(keyOf(dirname(absolute)), basename(absolute));
  }
}

function hasLiveOwner(lockFile: string): boolean {
  const { readFileSync, statSync } = builtin("fs");
  try {
    const owner = Number(readFileSync(lockFile, "utf8"));
    if (!(owner > 0)) return Date.now() - statSync(lockFile).mtimeMs < CREATION_MS;
    // In a container, a killed command may have had our own id.
    return owner !== process.pid && process.kill(owner, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "EPERM";
  }
}

export const isLockedHere = (path: string): boolean => held.has(keyOf(path));

/** Returns false if a running command has the path. */
export function lock(path: string): boolean {
  const key = keyOf(path);
  if (held.has(key)) return true;
  if (!process.listeners("exit").includes(unlockAll)) process.prependListener("exit", unlockAll);

  // A dead owner's lock is skipped. If it were deleted, two commands could both take its place.
  for (let generation = 0; ; generation += 1) {
    const lockFile = builtin("path").join(builtin("os").tmpdir(), `.splitbrain-${hashOfText(key)}-${generation}.lock`);
    try {
      builtin("fs").writeFileSync(lockFile, String(process.pid), { flag: "wx" });
      held.set(key, lockFile);
      return true;
    } catch (error) {
      // Without a temporary folder there are no locks. `publish` still loses no file.
      if ((error as NodeJS.ErrnoException).code !== "EEXIST") return true;
      if (hasLiveOwner(lockFile)) return false;
    }
  }
}

export function unlock(path: string): void {
  release(keyOf(path));
}

export function unlockAll(): void {
  for (const key of held.keys()) release(key);
}

function release(key: string): void {
  const lockFile = held.get(key);
  held.delete(key);
  if (lockFile !== undefined) builtin("fs").rmSync(lockFile, { force: true });
}
