/** The page of a sweep: one file with everything in it, that opens without a network and without a server. */
import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { replayData } from "../../campaign/sweep/page.ts";
import type { SweepPage } from "../../campaign/sweep/page-data.ts";
import { withPolicy } from "../../../viz/policy.node.ts";
import { UsageError } from "../exit.ts";
import { pageOf as viewerOf, carriedRun } from "../export/page.ts";
import { writeWhole } from "../../app/files/output.node.ts";
import { packagePath } from "../../platform/package.node.ts";
import type { NamedSweep } from "../../app/sweep/plan.node.ts";
import { protocolModulesOf } from "../../app/load/loaded.ts";
import { modulesOf } from "../view/modules.ts";
import { isAsyncNode } from "../../runtime/async-node.ts";

export function pageOf(page: SweepPage): string {
  const template = readFileSync(packagePath(".dist", "sweep.html"), "utf8");
  const data = JSON.stringify(page).replaceAll("<", "\\u003c");
  return withPolicy(template).replace("/*data*/", () => data);
}

/** Writes the viewer in which the page's points open. It is a file of its own, because it is many times larger. */
export function withReplay(page: SweepPage, planned: NamedSweep, file: string): SweepPage {
  // A browser cannot repeat the runs of async nodes and services.
  const { loaded } = planned;
  if (protocolModulesOf(loaded).some(({ protocol }) => isAsyncNode(protocol))) return page;
  try {
    writeWhole(file, viewerOf({ ...carriedRun(loaded, ""), modules: modulesOf(loaded) }), "the replay");
    return { ...page, replay: { ...replayData(planned), file: basename(file) } };
  } catch (error) {
    // The figures of a long sweep must not be lost over this.
    if (!(error instanceof UsageError)) throw error;
    return { ...page, notes: [...(page.notes ?? []), `The runs cannot be replayed from here: ${error.message}.`] };
  }
}
