/** The files of jobs, on this machine's disk. */
import { existsSync, readFileSync } from "node:fs";
import { findJournal, JournalFile, readJournalFile } from "../../campaign/workers/journal-file.ts";
import { openTraceFile } from "../../trace/file.node.ts";
import type { Files } from "../host.ts";
import { beginTrace, prepareFolder, RunFiles, writeWhole } from "./output.node.ts";
import { freeJournalName, freeName, withdraw } from "./ownership.ts";
import { noteTrace } from "../secrets/known.ts";

export const disk: Files = {
  prepare: prepareFolder,
  read(path) {
    try {
      return readFileSync(path, "utf8");
    } catch {
      // Writing the file reports any problem other than its absence.
      return undefined;
    }
  },
  freeName,
  write: writeWhole,
  discard: withdraw,
  beginRun: (folder, name) => new RunFiles(folder, name),
  beginTrace,
  openTrace(path) {
    const file = openTraceFile(path);
    noteTrace(file.trace);
    return file;
  },
  readJournal(path, header) {
    if (header !== undefined) return findJournal(path, header);
    return existsSync(path) ? readJournalFile(path) : undefined;
  },
  openJournal: (path, header, found) =>
    found === undefined ? JournalFile.begin(freeJournalName(path), header) : JournalFile.goOn(path, found.wholeBytes),
};
