/** The page of a sweep: one file with everything in it, that opens without a network and without a server. */
import { readFileSync } from "node:fs";
import type { SweepPage } from "../../campaign/sweep/page-data.ts";
import { withPolicy } from "../../../viz/policy.node.ts";
import { packagePath } from "../package.ts";

export function pageOf(page: SweepPage): string {
  const template = readFileSync(packagePath(".dist", "sweep.html"), "utf8");
  const data = JSON.stringify(page).replaceAll("<", "\\u003c");
  return withPolicy(template).replace("/*data*/", () => data);
}
