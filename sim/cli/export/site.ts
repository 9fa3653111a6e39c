/** The viewer as a folder for any web server, which opens on a run. */
import { cpSync, existsSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { CarriedRun } from "../../../viz/model/navigation/carried.ts";
import { unpackWorker } from "../../../viz/packedWorker.node.ts";
import { UsageError } from "../exit.ts";
import { discard, systemReason } from "../../app/files/output.node.ts";
import { viewerFolder } from "../../platform/package.node.ts";
import { withRun } from "./page.ts";

/**
 * Builds the site in a temporary folder, and renames it. It replaces an earlier site, but no other folder. Returns its
 * path.
 */
export function writeSite(folder: string, run: CarriedRun, trace?: string): string {
  if (existsSync(folder) && !existsSync(join(folder, "index.html"))) {
    throw new UsageError(`${folder} already exists and is not an exported site`, "Choose another folder with --out.");
  }
  const temporaryFolder = `${folder}.part`;
  try {
    rmSync(temporaryFolder, { recursive: true, force: true });
    cpSync(viewerFolder(), temporaryFolder, { recursive: true });
    unpackWorker(temporaryFolder);
    if (trace !== undefined) cpSync(trace, join(temporaryFolder, "trace"), { dereference: true });
    const index = join(temporaryFolder, "index.html");
    writeFileSync(index, withRun(readFileSync(index, "utf8"), run));
    rmSync(folder, { recursive: true, force: true });
    renameSync(temporaryFolder, folder);
    return folder;
  } catch (error) {
    discard(temporaryFolder, { recursive: true });
    throw new UsageError(
      `cannot write the site ${folder}: ${systemReason(error)}`,
      "Choose another folder with --out.",
    );
  }
}
