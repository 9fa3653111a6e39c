/** The viewer as a folder for any web server, which opens on a run. */
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { CarriedRun } from "../../../viz/model/navigation/carried.ts";
import { unpackWorker } from "../../../viz/packedWorker.node.ts";
import { UsageError } from "../exit.ts";
import { systemReason } from "../../app/files/output.node.ts";
import { viewerFolder } from "../../platform/package.node.ts";
import { withRun } from "./page.ts";
import { DraftFolder } from "../../app/files/draft-folder.node.ts";
import { withdraw } from "../../app/files/ownership.ts";

/** Returns the site's folder, which is `usual` unless that has a user's file with the name of one of ours. */
export function writeSite(usual: string, run: CarriedRun, trace?: string): string {
  let draft: DraftFolder | undefined;
  try {
    draft = new DraftFolder(usual);
    cpSync(viewerFolder(), draft.path, { recursive: true });
    unpackWorker(draft.path);
    if (trace !== undefined) cpSync(trace, join(draft.path, "trace"), { dereference: true });
    const index = join(draft.path, "index.html");
    writeFileSync(index, withRun(readFileSync(index, "utf8"), run));

    const { path } = draft.publish();
    if (trace === undefined) withdraw(join(path, "trace"));
    return path;
  } catch (error) {
    throw new UsageError(`cannot write the site ${usual}: ${systemReason(error)}`, "Choose another folder with --out.");
  } finally {
    draft?.discard();
  }
}
