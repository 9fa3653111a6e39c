/** The folder for what a run leaves, and its files: all are written beside their place, and put into it when all are whole. */
import { accessSync, closeSync, constants, existsSync, lstatSync, mkdirSync, openSync, readdirSync, renameSync, rmdirSync, rmSync, statSync, writeFileSync, writeSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { getSystemErrorMap } from "node:util";
import type { HistoryEvent } from "../../check/history.ts";
import type { RunResult } from "../../result/result.ts";
import { TraceFile } from "../../trace/file.node.ts";
import { UsageError } from "../../input/usage-error.ts";
import { claimPartFile } from "../../trace/part-file.node.ts";

export const DEFAULT_FOLDER = ".splitbrain";

/**
 * Makes the output folder and sees that it can be written to. Throws a UsageError before anything has been run. What it
 * returns takes the folder away again, as far as it was made here and nothing is in it.
 * `isShared`: it is for files without secrets, which the user may want to commit.
 */
export function prepareFolder(folder: string, { isShared = false } = {}): () => void {
  const made: string[] = [];
  const remove = (): void => {
    if (made.length > 0 && isIgnoredOnly(folder)) discard(join(folder, GIT_IGNORE));
    made.forEach((path) => attempt(() => rmdirSync(path)));
  };
  try {
    if (folder === "") throw new Error("the name is empty");
    makeFolders(folder, made);
    requireFolder(folder);
    attempt(() => removeLeftovers(folder));
    // Traces may contain secrets, so they must not be committed by accident.
    if (!isShared || basename(folder) === DEFAULT_FOLDER) attempt(() => hideFromGit(folder));
    return remove;
  } catch (error) {
    remove();
    throw new UsageError(`cannot write to the output folder ${folder}: ${systemReason(error)}`, "Choose another folder with --out.");
  }
}

const GIT_IGNORE = ".gitignore";

const isIgnoredOnly = (folder: string): boolean => existsSync(folder) && readdirSync(folder).join() === GIT_IGNORE;

const isInRepository = (path: string): boolean =>
  existsSync(join(path, ".git")) || (dirname(path) !== path && isInRepository(dirname(path)));

/** A .gitignore would hide the user's own files too, so a folder that has any gets none. */
function hideFromGit(folder: string): void {
  if (!isInRepository(resolve(folder))) return;
  if (basename(folder) !== DEFAULT_FOLDER && !hasOnlyOutput(readdirSync(folder))) return;
  writeFileSync(join(folder, GIT_IGNORE), "*\n", { flag: "wx" });
}

/** A run's history or a campaign's journal. The names of its other files start in the same way. */
const RECORD = /^(.+-seed\d+(?:-hunt\d+)?)(\.\w+)*\.(history|hunt|sweep)\.jsonl$/;

function hasOnlyOutput(names: readonly string[]): boolean {
  const stems = new Set(names.flatMap((name) => RECORD.exec(name)?.[1] ?? []));
  return names.every((name) => stems.has(name.replace(/(?<=-seed\d+(?:-hunt\d+)?)\..*$/, "")));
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

/** What is written in one go and put in its place when it is whole. A trace is not: what a killed run leaves of it can be read. */
const UNFINISHED = /-seed\d+(-hunt\d+)?(\.\w+)*\.(jsonl|yaml|csv|html|json)\.part$/;
const STALE_MS = 600_000;

/** Files that a killed process was about to finish, long ago. */
function removeLeftovers(folder: string): void {
  for (const name of readdirSync(folder)) {
    const path = join(folder, name);
    if (UNFINISHED.test(name) && Date.now() - (lstatSync(path, { throwIfNoEntry: false })?.mtimeMs ?? Infinity) > STALE_MS) rmSync(path, { force: true });
  }
}

/** What the system says, without codes: `no space left on device`. */
export function systemReason(error: unknown): string {
  const { errno, message } = error as NodeJS.ErrnoException;
  return (errno === undefined ? undefined : getSystemErrorMap().get(errno)?.[1]) ?? message;
}

/** Scenarios that a run leaves: as it was run, where there is no trace; and with its random schedule drawn, where it has one. */
export type Texts = { readonly [What in "scenario" | "schedule"]?: string | undefined };

/** The files of one run in the making. */
export class RunFiles {
  readonly trace: string;
  readonly history: string;
  readonly scenario: string;
  readonly schedule: string;
  readonly #traceFile: TraceFile | undefined;

  /** Throws an error for the user where the trace cannot be begun. */
  constructor(folder: string, name: string, hasTrace = true) {
    this.trace = join(folder, `${name}.trace`);
    this.history = join(folder, `${name}.history.jsonl`);
    this.scenario = join(folder, `${name}.yaml`);
    this.schedule = join(folder, `${name}.faults.yaml`);
    this.#traceFile = hasTrace ? new TraceFile(this.trace) : undefined;
  }

  /** Takes the trace's bytes as they come; undefined where nobody wants them. */
  get write(): ((bytes: Uint8Array) => void) | undefined {
    return this.#traceFile?.write;
  }

  /** The run is over: writes the rest, and puts all in their places. Where one fails, none is. Says which there are. */
  finish(history: Iterable<HistoryEvent>, texts: Texts = {}): RunResult["files"] {
    const written = (["scenario", "schedule"] as const).filter((what) => texts[what] !== undefined);
    const paths = [this.history, ...written.map((what) => this[what])];
    const parts: string[] = [];
    try {
      for (const path of paths) requireWritable(path, path === this.history ? "the history" : "the scenario", "Nothing was overwritten. Choose another folder with --out.");
      for (const path of paths) parts.push(claimPartFile(path));
      writeLines(parts[0]!, history);
      written.forEach((what, at) => writeFileSync(parts[at + 1]!, texts[what] as string));
      this.#traceFile?.finish();
      paths.forEach((path, at) => renameSync(parts[at]!, path));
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
    const bytes = Buffer.from(lines.join(""));
    for (let done = 0; done < bytes.length; ) done += writeSync(file, bytes, done);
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

/** A file beside its place first, so that what was there before stays until this is whole. Throws a UsageError. */
export function writeWhole(path: string, text: string | Uint8Array, what: string, hint = "The journal was kept. Fix the problem, then run the command again with --resume."): void {
  requireWritable(path, what, hint);
  // A pipe has no place beside it.
  const isFile = statSync(path, { throwIfNoEntry: false })?.isFile() ?? true;
  let part = path;
  try {
    if (isFile) part = claimPartFile(path);
    writeFileSync(part, text);
    if (isFile) renameSync(part, path);
  } catch (error) {
    if (part !== path) discard(part);
    throw new UsageError(`cannot write ${what} ${path}: ${systemReason(error)}`, hint);
  }
}
