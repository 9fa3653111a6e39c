/** The picture of a judged history: one file with everything in it, that opens without a network and without a server. */
import { existsSync, readFileSync, statSync } from "node:fs";
import { basename } from "node:path";
import { UsageError } from "../exit.ts";
import type { JudgedHistory } from "./judge.ts";
import { writeWhole } from "../../app/files/output.node.ts";
import { pictureData } from "../../../viz/history/judged.ts";
import { packagePath } from "../../platform/package.node.ts";
import { withPolicy } from "../../../viz/policy.node.ts";
import { bytesOf } from "../../app/load/text-file.node.ts";

/** In `check --html *.edn`, the first history takes the place of the page's name, and would go unchecked. */
export function mustBePage(path: string): void {
  const hasContent = existsSync(path) && statSync(path).isFile() && statSync(path).size > 0;
  if (!hasContent || /^\s*<!doctype html/i.test(bytesOf(path, 64))) return;
  throw new UsageError(`--html names ${path}, which is not an HTML file`, "Give --html a new file name.");
}

/** What was there before stays until this is whole. Throws a UsageError where it cannot be written. */
export function writeHistoryPage(path: string, judged: JudgedHistory): void {
  const template = readFileSync(packagePath(".dist", "history.html"), "utf8");
  const data = JSON.stringify(pictureData(judged.file === "-" ? "standard input" : basename(judged.file), judged)).replaceAll("<", "\\u003c");
  writeWhole(path, withPolicy(template).replace("/*data*/", () => data), "the history page", "The verdict is not affected.");
}
