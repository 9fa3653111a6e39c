/**
 * The one rule for output files. What happens to a file at the path that a command wants depends on who wrote it:
 *
 *     the same command and settings, and it is unchanged   it is replaced
 *     another of our commands, or it has been edited       it is renamed to NAME.old
 *     anything else, or a command that runs beside ours    it stays, and our file takes a free name
 *
 * A writer first chooses its name with `freeName`, then writes a temporary file, and passes that to `publish`. Journals
 * grow in place, and have their own rule in `campaign/workers/journal-file.ts`.
 *
 * The library uses this file too, and is also bundled for browsers, so Node's modules come from `builtin`.
 */
import { builtin } from "../../platform/machine.ts";
import { isOfEarlierRelease } from "./earlier-output.ts";
import { isLockedHere, lock, unlock, unlockAll } from "./locks.ts";
import { claimPartFile, numbered } from "./part-file.ts";
import { hashOfFile, hashOfText, OF_EARLIER_RELEASE, record, recordOf, type WrittenFile } from "./record.ts";

/** A file that did not get its usual name, or an earlier one that was moved out of the way. */
export type FileChange =
  | { readonly type: "setAside"; readonly path: string; readonly to: string; readonly isEdited: boolean }
  | { readonly type: "renamed"; readonly path: string; readonly to: string; readonly isInUse: boolean };

interface WritingCommand {
  /** Its name and its settings. */
  readonly identity: string;
  readonly startMs: number;
  /** A change is known only at the end if it is about files that are yet to be written. */
  readonly changes: (() => FileChange | undefined)[];
}

/** The calls of the library count as one command. */
let command: WritingCommand = { identity: "library", startMs: Infinity, changes: [] };

export function beginWriting(identity: string): void {
  command = { identity, startMs: Date.now(), changes: [] };
}

/** Gives up the reserved names. Returns what the user must be told, once. */
export function endWriting(): FileChange[] {
  unlockAll();
  return command.changes.splice(0).flatMap((change) => change() ?? []);
}

/** The same words name other inputs in another working folder. */
function commandFor(path: string): string {
  const { dirname, relative } = builtin("path");
  return hashOfText(`${relative(dirname(path), ".")} ${command.identity}`);
}

/** Undefined if nothing can be lost there. Writing reports a folder, and writes into a pipe or a device. */
function contentStatus(path: string) {
  const { lstatSync, statSync } = builtin("fs");
  try {
    const status = lstatSync(path);
    if (status.isSymbolicLink()) {
      return (statSync(path, { throwIfNoEntry: false })?.isFile() ?? true) ? status : undefined;
    }
    // `mktemp` creates an empty file for a command to write.
    return status.isFile() && status.size > 0 ? status : undefined;
  } catch {
    return undefined;
  }
}

/** Reserves the path, or else returns why this command must leave it alone. */
function reserve(path: string): "foreign" | "inUse" | undefined {
  if (isLockedHere(path)) return undefined;
  if (!lock(path)) return "inUse";

  const status = contentStatus(path);
  if (status === undefined) return undefined;
  if (status.isFile() && recordOf(path) === undefined && isOfEarlierRelease(path)) record(path, OF_EARLIER_RELEASE);
  const isForeign = status.isSymbolicLink() || recordOf(path) === undefined;
  // A command that ran beside this one may already have ended, and reported the file.
  const isNew = Math.floor(status.mtimeMs) > command.startMs && status.mtimeMs <= Date.now() + 1;
  if (!isForeign && !isNew) return undefined;

  unlock(path);
  return isForeign ? "foreign" : "inUse";
}

/**
 * Reserves the files `base + ending` for this command, and returns `base`. If one of them must be left alone, they all
 * get a numbered base, because readers find a file's companions by its name.
 */
export function freeName(base: string, endings: readonly string[] = [""], reserveFile = reserve): string {
  let obstacle: { readonly ending: string; readonly isInUse: boolean } | undefined;
  for (let number = 1; ; number += 1) {
    const candidate = number === 1 ? base : numbered(base, number);
    const wanted = endings.filter((ending) => !isLockedHere(candidate + ending));
    let reason: ReturnType<typeof reserve>;
    const taken = wanted.find((ending) => (reason = reserveFile(candidate + ending)) !== undefined);

    if (taken === undefined) {
      if (obstacle !== undefined && wanted.length > 0) {
        const { ending, isInUse } = obstacle;
        command.changes.push(() => {
          const to = [ending, ...endings]
            .map((other) => candidate + other)
            .find((path) => builtin("fs").existsSync(path));
          return to === undefined ? undefined : { type: "renamed", path: base + ending, to, isInUse };
        });
      }
      return candidate;
    }
    obstacle ??= { ending: taken, isInUse: reason === "inUse" };
    for (const ending of wanted) unlock(candidate + ending);
  }
}

/** A journal moves any file aside, but not that of a running command. */
export const freeJournalName = (path: string): string =>
  freeName(path, [""], (candidate) => (lock(candidate) ? undefined : "inUse"));

/** What is at a path. `written` is undefined for a file that we did not write. */
interface Occupant {
  readonly written: WrittenFile | undefined;
  readonly isUnchanged: boolean;
}

function occupantOf(path: string): Occupant | undefined {
  const status = contentStatus(path);
  if (status === undefined) return undefined;
  const written = status.isFile() ? recordOf(path) : undefined;
  return { written, isUnchanged: written !== undefined && written.content === hashOfFile(path) };
}

/** Nothing reproduces a saved scenario, whereas a trace or a page can be made again from one. */
const SCENARIO = /\.yaml$/;

/**
 * Renames a file to `.old`, or else to `.old2` and so on. An earlier `.old` is replaced only if it is ours and
 * unchanged, and a scenario only by an identical one.
 */
function setAside(path: string, { written, isUnchanged }: Occupant): void {
  const { existsSync, renameSync } = builtin("fs");
  const isExpendable = (earlier: Occupant): boolean =>
    earlier.isUnchanged && (!SCENARIO.test(path) || earlier.written?.content === hashOfFile(path));
  const isAvailable = (name: string): boolean => {
    const earlier = occupantOf(name);
    return earlier === undefined ? !existsSync(name) : isExpendable(earlier);
  };
  let to = `${path}.old`;
  for (let number = 2; !isAvailable(to); number += 1) to = `${path}.old${number}`;

  renameSync(path, to);
  record(to, written);
  const isEdited = !isUnchanged && written?.content !== OF_EARLIER_RELEASE.content;
  command.changes.push(() => ({ type: "setAside", path, to, isEdited }));
}

const isReplaceable = (path: string, { written, isUnchanged }: Occupant): boolean =>
  isUnchanged && written?.command === commandFor(path);

/** Moves a finished temporary file to its path, which `freeName` has chosen. */
export function publish(temporaryPath: string, path: string): void {
  const content = hashOfFile(temporaryPath);
  const occupant = occupantOf(path);
  const isSameContent = occupant?.isUnchanged === true && occupant.written?.content === content;
  if (occupant !== undefined && !isSameContent && !isReplaceable(path, occupant)) setAside(path, occupant);

  // Recorded first: if the process is killed in between, the earlier file only looks edited.
  record(path, { content, command: commandFor(path) });
  builtin("fs").renameSync(temporaryPath, path);
}

/** For a file that was written in place, after `freeName` and `withdraw`. */
export function recordFinished(path: string): void {
  if (contentStatus(path)?.isFile()) record(path, { content: hashOfFile(path), command: commandFor(path) });
}

/** Clears a path of an earlier result that would be taken for this command's. The same rule decides. */
export function withdraw(path: string): void {
  const occupant = reserve(path) === undefined ? occupantOf(path) : undefined;
  if (occupant?.written === undefined) return;

  if (isReplaceable(path, occupant)) builtin("fs").rmSync(path);
  else setAside(path, occupant);
  record(path, undefined);
}

/** Writes a file under a free name, and returns that. An earlier file stays until the new one is complete. */
export function save(wanted: string, content: string | Uint8Array): string {
  const { rmSync, writeFileSync } = builtin("fs");
  const path = freeName(wanted);
  const temporaryPath = claimPartFile(path);
  try {
    writeFileSync(temporaryPath, content);
    publish(temporaryPath, path);
    return path;
  } catch (error) {
    rmSync(temporaryPath, { force: true });
    throw error;
  }
}
