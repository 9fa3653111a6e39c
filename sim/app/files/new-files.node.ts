/** Files for the user's project, which must not replace any that exist. */
import { closeSync, openSync, writeFileSync } from "node:fs";
import { discard } from "./output.node.ts";

/** Creates all of the files, or none: an empty or partial file would make the next attempt fail too. */
export function createFiles(files: readonly { readonly path: string; readonly text: string }[]): void {
  const created: string[] = [];
  try {
    for (const { path, text } of files) {
      const descriptor = openSync(path, "wx");
      created.push(path);
      try {
        writeFileSync(descriptor, text);
      } finally {
        closeSync(descriptor);
      }
    }
  } catch (error) {
    for (const path of created) discard(path);
    throw error;
  }
}
