/** The picture of a judged history: one file with everything in it, that opens without a network and without a server. */
import { readFileSync } from "node:fs";
import { basename } from "node:path";
import type { JudgedHistory } from "./judge.ts";
import { writeWhole } from "../../app/files/output.node.ts";
import { pictureData } from "../../../viz/history/judged.ts";
import { packagePath } from "../../platform/package.node.ts";
import { withPolicy } from "../../../viz/policy.node.ts";

/** What was there before stays until this is whole. Throws a UsageError where it cannot be written. */
export function writeHistoryPage(path: string, judged: JudgedHistory): void {
  const template = readFileSync(packagePath(".dist", "history.html"), "utf8");
  const data = JSON.stringify(pictureData(judged.file === "-" ? "standard input" : basename(judged.file), judged)).replaceAll("<", "\\u003c");
  writeWhole(path, withPolicy(template).replace("/*data*/", () => data), "the history page", "The verdict is not affected.");
}
