/** The files and the workers of a job. `host.node.ts` has this machine's, and a caller may pass others. */
import type { Executor } from "../campaign/jobs/executor.ts";
import type { CampaignPlan } from "../campaign/jobs/job.ts";
import type { JournalEntry, JournalHeader } from "../campaign/journal/journal.ts";
import type { FoundJournal } from "../campaign/workers/journal-file.ts";
import type { HistoryEvent } from "../check/history.ts";
import type { OpenTraceFile } from "../trace/file.node.ts";
import type { CampaignSettings } from "./hunt/settings.ts";

/** A trace that is being written. An earlier file at its path stays until `finish`. */
export interface TraceOutput {
  readonly write: ((bytes: Uint8Array) => void) | undefined;
  finish(history: Iterable<HistoryEvent>): unknown;
  abort(): void;
}

export interface JournalOutput {
  /** Differs from the path that was asked for if a running command has that. */
  readonly path: string;
  write(entry: JournalEntry): void;
  close(): void;
}

/** What jobs leave in their output folder. A method throws an error for the user if it cannot write. */
export interface Files {
  /** Creates the folder. The returned function removes it again if it is new and empty. */
  prepare(folder: string): () => void;
  /** Undefined if it cannot be read. */
  read(path: string): string | undefined;
  /** Reserves the files `base + ending`, and returns `base`. If one must not be replaced, it returns another base. */
  freeName(base: string, endings: readonly string[]): string;
  /** The path comes from `freeName`. `what` names the file in an error. */
  write(path: string, text: string, what: string): void;
  /** Clears the path of an earlier result. */
  discard(path: string): void;
  /** `NAME.trace`, and `NAME.history.jsonl` beside it. */
  beginRun(folder: string, name: string): TraceOutput & { readonly trace: string; readonly history: string };
  beginTrace(path: string): TraceOutput;
  openTrace(path: string): OpenTraceFile;
  /** Undefined if there is none. With `header`, throws a JournalError if it belongs to another campaign. */
  readJournal(path: string, header?: JournalHeader): FoundJournal | undefined;
  /** Continues `found`, or else starts a journal. */
  openJournal(path: string, header: JournalHeader, found: FoundJournal | undefined): JournalOutput;
}

export interface Host {
  readonly files: Files;
  /** Starts workers for a plan. They are given jobs for `runJob`, and for services also attempts for `runTrial`. */
  workers(plan: CampaignPlan, limits: Pick<CampaignSettings, "workers" | "memoryMiB" | "stallMs">): Executor;
}
