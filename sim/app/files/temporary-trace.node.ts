import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { discard } from "./output.node.ts";

/** Gives a trace's bytes a path, for as long as `use` runs. */
export async function withTemporaryTrace<Result>(bytes: Uint8Array, use: (path: string) => Promise<Result>) {
  const folder = mkdtempSync(join(tmpdir(), "splitbrain-"));
  try {
    const path = join(folder, "masked.trace");
    writeFileSync(path, bytes);
    return await use(path);
  } finally {
    discard(folder, { recursive: true });
  }
}
