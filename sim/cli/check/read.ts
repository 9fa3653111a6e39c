/** Reads a history from disk in chunks, so that a file may be larger than a text can be, and shows how far it has come. */
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { beginReading, HistoryError, isSessionLog, type ReadOptions, type Recording, together } from "../../check/index.ts";
import { formatCount } from "../../explain/index.ts";
import { InputError } from "../../scenario/reading/diagnostics.ts";
import { IDENTIFYING_BYTES } from "../../input/decode.ts";
import { notAHistory } from "../../input/kinds.ts";
import type { HistoryFile } from "../../input/judgement.ts";
import type { Terminal } from "../output/terminal.ts";
import { bytesOf, chunksOf } from "../../app/load/text-file.node.ts";
import { diagnosticsOf, linesIn, type LinesAt } from "../../input/lines.ts";

const FIRST_AFTER_MS = 1000;
const EVERY_MS = 200;

export type ShowProgress = Terminal["progress"];

/** Whether it can be read twice: standard input and pipes cannot. */
function isRereadable(file: string): boolean {
  return file !== "-" && statSync(file).isFile();
}

/** Logs of sessions in a folder that are one history together, in their order; undefined where it holds other files. */
export function sessionLogsIn(folder: string): string[] | undefined {
  const logs = readdirSync(folder).filter((name) => name.endsWith(".log")).map((name) => join(folder, name)).filter((log) => statSync(log).isFile() && statSync(log).size > 0);
  const isOne = logs.length > 0 && logs.every((log) => isSessionLog(bytesOf(log, IDENTIFYING_BYTES)));
  return isOne ? logs.sort((a, b) => a.length - b.length || (a < b ? -1 : 1)) : undefined;
}

/** Reads a file, a folder of logs that are one history, or standard input. Throws an InputError with every mistake in it and its place. */
export async function readHistoryFile(file: string, options: Pick<ReadOptions, "format" | "rename">, progress: ShowProgress): Promise<HistoryFile> {
  if (file === "-" || !statSync(file).isDirectory()) return readOneFile(file, options, progress);
  const sessions: Recording[] = [];
  for (const log of sessionLogsIn(file) ?? []) sessions.push((await readOneFile(log, options, progress)).recording);
  return { file, recording: together(sessions), linesAt: () => new Map() };
}

async function readOneFile(file: string, options: Pick<ReadOptions, "format" | "rename">, progress: ShowProgress): Promise<HistoryFile> {
  // The text of what cannot be read twice is kept, for the lines of messages.
  const kept: string[] | undefined = isRereadable(file) ? undefined : [];
  const linesAt: LinesAt = (numbers) => linesIn(kept ?? chunksOf(file, options.format), new Set(numbers));
  const watch = new ReadingProgress(file, progress);
  try {
    const reading = beginReading({ ...options, file, keep: "operations" });
    for (const chunk of chunksOf(file, options.format, watch)) {
      kept?.push(chunk);
      reading.push(chunk);
      // An interruption is heard between two chunks.
      if (watch.show()) await new Promise(setImmediate);
    }
    return { file, recording: reading.end(), linesAt };
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    const told = new InputError(diagnosticsOf(file, error.problems, linesAt));
    throw notAHistory(told, kept === undefined ? bytesOf(file, IDENTIFYING_BYTES) : (kept[0] ?? ""), file);
  } finally {
    progress("");
  }
}

/** The progress line of a file that takes longer than a second to read. */
class ReadingProgress {
  bytes = 0;
  size = 0;
  readonly #file: string;
  readonly #progress: ShowProgress;
  readonly #begun = performance.now();
  #next = FIRST_AFTER_MS;

  constructor(file: string, progress: ShowProgress) {
    this.#file = file;
    this.#progress = progress;
  }

  /** Whether it was time to show it. */
  show(): boolean {
    const elapsedMs = performance.now() - this.#begun;
    if (elapsedMs < this.#next) return false;
    this.#next = elapsedMs + EVERY_MS;
    const share = this.size === 0 ? "" : `${Math.floor((this.bytes / this.size) * 100)}%  `;
    this.#progress(`  reading ${this.#file}  ${share}${formatCount(Math.round(this.bytes / 1e6))} MB`);
    return true;
  }
}
