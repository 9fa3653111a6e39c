/** The folder for what a run leaves, and its files: all are written beside their place, and put into it when all are whole. */
import { accessSync, closeSync, constants, existsSync, mkdirSync, openSync, readdirSync, rmdirSync, rmSync, statSync,
  writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { getSystemErrorMap } from "node:util";
import type { HistoryEvent } from "../../check/history.ts";
import type { RunResult } from "../../result/result.ts";
import { TraceFile } from "../../trace/file.node.ts";
import { UsageError } from "../../input/usage-error.ts";
import { OUTPUT_NAME } from "./earlier-output.ts";
import { DEFAULT_FOLDER, GIT_IGNORE, hideFromGit, isIgnoredWhole, type FolderContents } from "./git-ignore.ts";
import { freeName, publish, save } from "./ownership.ts";
import { claimPartFile } from "./part-file.ts";
import { OF_EARLIER_RELEASE, record, RECORD_FILE } from "./record.ts";

export { DEFAULT_FOLDER };

/**
 * Makes the output folder and sees that it can be written to. Throws a UsageError before anything has been run. What it
 * returns takes the folder away again, as far as it was made here and nothing is in it.
 */
export function prepareFolder(folder: string, contents: FolderContents = "runs"): () => void {
  const made: string[] = [];
  const remove = (): void => {
    const isUnused = made.length > 0 && hasOnlyBookkeeping(folder);
    if (isUnused) for (const name of BOOKKEEPING) discard(join(folder, name));
    made.forEach((path) => attempt(() => rmdirSync(path)));
  };
  try {
    if (folder === "") throw new Error("the name is empty");
    makeFolders(folder, made);
    requireFolder(folder);
    attempt(() => adoptEarlierOutput(folder));
    attempt(() => hideFromGit(folder, contents));
    return remove;
  } catch (error) {
    remove();
    throw new UsageError(`cannot write to the output folder ${folder}: ${systemReason(error)}`, "Choose another folder with --out.");
  }
}

const BOOKKEEPING = [GIT_IGNORE, RECORD_FILE];

const hasOnlyBookkeeping = (folder: string): boolean =>
  existsSync(folder) && readdirSync(folder).every((name) => BOOKKEEPING.includes(name));

/** A run's history or a campaign's journal. The names of its other files start in the same way. */
const HISTORY_OR_JOURNAL = /^(.+?)(-seed\d+|\.counterexample|\.stuck).*\.(history|hunt|sweep)\.jsonl$/;

/**
 * Up to 0.18, no record said which files are ours. Without this, they would keep their names for good, and a script
 * would go on reading them. Only a folder that such a release had to itself is adopted.
 */
function adoptEarlierOutput(folder: string): void {
  if (existsSync(join(folder, RECORD_FILE))) return;
  const names = readdirSync(folder);
  const isOurs = basename(folder) === DEFAULT_FOLDER || isIgnoredWhole(folder);
  if (!isOurs || !names.some((name) => HISTORY_OR_JOURNAL.test(name))) return;

  for (const name of names.filter((candidate) => OUTPUT_NAME.test(candidate))) {
    const path = join(folder, name);
    const files = statSync(path).isDirectory() ? readdirSync(path).map((inner) => join(path, inner)) : [path];
    for (const file of files) record(file, OF_EARLIER_RELEASE);
  }
}

/** Creates a folder and its missing parents, and lists them in `made`, innermost first. */
function makeFolders(folder: string, made: string[]): void {
  if (existsSync(folder) || dirname(folder) === folder) return;
  makeFolders(dirname(folder), made);
  if (existsSync(folder)) return;
  requireFolder(dirname(folder));
  try {
    mkdirSync(folder);
    made.unshift(folder);
  } catch (error) {
    // Parallel runs may share an output folder.
    if (!existsSync(folder)) throw error;
  }
}

/** Throws unless files can be created in it. If the path leads through a file, the error names that file. */
function requireFolder(folder: string): void {
  let existing = folder;
  while (!existsSync(existing) && dirname(existing) !== existing) existing = dirname(existing);
  if (!statSync(existing).isDirectory()) throw new Error(`${existing} is a file, not a folder`);
  accessSync(folder, constants.W_OK | constants.X_OK);
}

/** For cleaning up, which must not replace the error that is being reported. */
function attempt(cleanUp: () => void): void {
  try {
    cleanUp();
  } catch {
    // What cannot be removed stays.
  }
}

/** Removes an unfinished file, or with `recursive` a folder, if that is possible. */
export function discard(path: string, { recursive = false } = {}): void {
  attempt(() => rmSync(path, { force: true, recursive }));
}

/** What the system says, without codes: `no space left on device`. */
export function systemReason(error: unknown): string {
  const { errno, message } = error as NodeJS.ErrnoException;
  return (errno === undefined ? undefined : getSystemErrorMap().get(errno)?.[1]) ?? message;
}

/** Scenarios that a run leaves: as it was run, where there is no trace; and with its random schedule drawn, where it has one. */
export type Texts = { readonly [What in "scenario" | "schedule"]?: string | undefined };

/** Begins a trace under a free name, which is its `path`. */
export const beginTrace = (wanted: string): TraceFile =>
  new TraceFile(freeName(wanted), { begin: claimPartFile, finish: publish });

/** The files of one run in the making. */
export class RunFiles {
  readonly trace: string;
  readonly history: string;
  readonly scenario: string;
  readonly schedule: string;
  readonly #texts: Texts;
  readonly #traceFile: TraceFile | undefined;

  /** Throws an error for the user where the trace cannot be begun. */
  constructor(folder: string, name: string, hasTrace = true, texts: Texts = {}) {
    const endings = [hasTrace && ".trace", ".history.jsonl", texts.scenario && ".yaml", texts.schedule && ".faults.yaml"];
    const base = freeName(join(folder, name), endings.flatMap((ending) => ending || []));
    this.trace = `${base}.trace`;
    this.history = `${base}.history.jsonl`;
    this.scenario = `${base}.yaml`;
    this.schedule = `${base}.faults.yaml`;
    this.#texts = texts;
    this.#traceFile = hasTrace ? beginTrace(this.trace) : undefined;
  }

  /** Takes the trace's bytes as they come; undefined where nobody wants them. */
  get write(): ((bytes: Uint8Array) => void) | undefined {
    return this.#traceFile?.write;
  }

  /** The run is over: writes the rest, and puts all in their places. Where one fails, none is. Says which there are. */
  finish(history: Iterable<HistoryEvent>): RunResult["files"] {
    const texts = this.#texts;
    const written = (["scenario", "schedule"] as const).filter((what) => texts[what] !== undefined);
    const paths = [this.history, ...written.map((what) => this[what])];
    const parts: string[] = [];
    try {
      for (const path of paths) requireWritable(path, path === this.history ? "the history" : "the scenario", "Nothing was overwritten. Choose another folder with --out.");
      for (const path of paths) parts.push(claimPartFile(path));
      writeLines(parts[0]!, history);
      written.forEach((what, at) => writeFileSync(parts[at + 1]!, texts[what] as string));
      this.#traceFile?.finish();
      paths.forEach((path, at) => publish(parts[at]!, path));
    } catch (error) {
      this.abort();
      for (const part of parts) discard(part);
      if ((error as NodeJS.ErrnoException).errno === undefined) throw error;
      throw new UsageError(`cannot write the history ${this.history}: ${systemReason(error)}`, "Nothing was overwritten. Choose another folder with --out.");
    }
    return { ...(this.#traceFile !== undefined && { trace: this.trace }), history: this.history, ...Object.fromEntries(written.map((what) => [what, this[what]])) };
  }

  /** Gives up, and leaves what was there before. May be called at any time. */
  abort(): void {
    this.#traceFile?.abort();
  }
}

const LINES_AT_ONCE = 4096;

/** JSON Lines, a few thousand at a time: a long history is larger than a text may be. */
function writeLines(path: string, history: Iterable<HistoryEvent>): void {
  const file = openSync(path, "w");
  let lines: string[] = [];
  const write = (): void => {
    writeFileSync(file, lines.join(""));
    lines = [];
  };
  try {
    for (const event of history) if (lines.push(`${JSON.stringify(event)}\n`) === LINES_AT_ONCE) write();
    write();
  } finally {
    closeSync(file);
  }
}

/** Throws a UsageError if a file cannot be written at this path. Call it before long work, so that the work is not lost. */
export function requireWritable(path: string, what: string, hint?: string): void {
  try {
    if (path === "") throw new Error("the name is empty");
    if (!existsSync(path)) requireFolder(dirname(path));
    const stat = statSync(path, { throwIfNoEntry: false });
    if (stat?.isDirectory() === true || /[/\\]$/.test(path)) throw new Error("it is a folder");
    if (stat !== undefined) accessSync(path, constants.W_OK);
    if (stat?.isFile() === true) requireFolder(dirname(path));
  } catch (error) {
    throw new UsageError(`cannot write ${what} ${path}: ${systemReason(error)}`, hint);
  }
}

const RESUME_HINT = "The journal was kept. Fix the problem, then run the command again with --resume.";

/** Writes a file by the rule of `ownership.ts`, and returns the name that it got. Throws a UsageError. */
export function writeWhole(wanted: string, text: string | Uint8Array, what: string, hint = RESUME_HINT): string {
  const path = freeName(wanted);
  requireWritable(path, what, hint);
  try {
    const isPipe = statSync(path, { throwIfNoEntry: false })?.isFile() === false;
    if (!isPipe) return save(path, text);
    writeFileSync(path, text);
    return path;
  } catch (error) {
    throw new UsageError(`cannot write ${what} ${path}: ${systemReason(error)}`, hint);
  }
}
