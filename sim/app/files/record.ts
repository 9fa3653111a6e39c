/**
 * Which files of a folder we wrote. The record is the hidden file `.splitbrain-files` in that folder. Each line has a
 * file's name, a hash of its content and a hash of the command that wrote it. Lines are only appended, so commands that
 * run at once need no lock. A name's last line counts.
 */
import { builtin } from "../../platform/machine.ts";

export const RECORD_FILE = ".splitbrain-files";

export interface WrittenFile {
  readonly content: string;
  readonly command: string;
}

/** For a file that is ours, although we do not know what it first had, or which command wrote it. */
export const OF_EARLIER_RELEASE: WrittenFile = { content: "?", command: "?" };

const HASH_DIGITS = 20;
const CHUNK_BYTES = 1 << 20;

export const hashOfText = (text: string): string =>
  builtin("crypto").createHash("sha256").update(text).digest("hex").slice(0, HASH_DIGITS);

/** Reads in chunks, because a trace can be larger than a buffer. */
export function hashOfFile(path: string): string {
  const { closeSync, openSync, readSync } = builtin("fs");
  const hash = builtin("crypto").createHash("sha256");
  const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
  const file = openSync(path, "r");
  try {
    for (let size = readSync(file, chunk); size > 0; size = readSync(file, chunk)) hash.update(chunk.subarray(0, size));
  } finally {
    closeSync(file);
  }
  return hash.digest("hex").slice(0, HASH_DIGITS);
}

function placeOf(path: string): { readonly record: string; readonly lineStart: string } {
  const { basename, dirname, join } = builtin("path");
  return { record: join(dirname(path), RECORD_FILE), lineStart: `${JSON.stringify(basename(path))} ` };
}

/** Undefined if the record has no such file, or cannot be read. The file then counts as the user's. */
export function recordOf(path: string): WrittenFile | undefined {
  const { record, lineStart } = placeOf(path);
  let text: string;
  try {
    text = `\n${builtin("fs").readFileSync(record, "utf8")}\n`;
  } catch {
    return undefined;
  }

  const at = text.lastIndexOf(`\n${lineStart}`);
  if (at < 0) return undefined;
  const fields = text.slice(at + 1 + lineStart.length, text.indexOf("\n", at + 1));
  const [content, command] = fields.trim().split(" ");
  return content && command ? { content, command } : undefined;
}

/** Without `written`, records that the name is no longer ours. */
export function record(path: string, written: WrittenFile | undefined): void {
  const known = recordOf(path);
  if (known?.content === written?.content && known?.command === written?.command) return;

  const place = placeOf(path);
  const fields = written === undefined ? "-" : `${written.content} ${written.command}`;
  try {
    builtin("fs").appendFileSync(place.record, `${place.lineStart}${fields}\n`);
  } catch {
    // In a shared folder, the record may be another user's. The file then counts as the user's, and is never replaced.
  }
}
