/** Says which files a command has moved aside, and which of its own did not get their usual names. */
import type { FileChange } from "./ownership.ts";
import { listOf } from "../../explain/value.ts";

const MOST_NAMED = 3;

/** Unchanged output needs no attention, so it gets one line. */
function earlierOutputNote(paths: readonly string[]): string[] {
  if (paths.length === 0) return [];
  const more = paths.length > MOST_NAMED ? [`${paths.length - MOST_NAMED} more`] : [];
  return [`note: earlier output was kept as ${listOf([...paths.slice(0, MOST_NAMED), ...more])}`];
}

export function fileNotes(changes: readonly FileChange[]): string[] {
  const earlier: string[] = [];
  const notes: string[] = [];
  for (const change of changes) {
    const { path, to } = change;
    if (change.type === "renamed") {
      const reason = change.isInUse ? "is in use by another command" : "is not in Splitbrain's record of its output";
      notes.push(`note: ${path} ${reason}, so it stays, and the new file is ${to}`);
    } else if (change.isEdited) notes.push(`note: ${path} has been changed, so it was kept as ${to}`);
    else earlier.push(to);
  }
  return [...notes, ...earlierOutputNote([...new Set(earlier)])];
}
