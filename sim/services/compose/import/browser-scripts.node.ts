/** Whether a script of a package.json runs tests in a browser, also through other scripts and workspaces. */
import { join, resolve } from "node:path";
import { fieldsOf, listOf } from "../values.ts";
import { manifestIn, namesIn } from "./project-files.node.ts";

const FRONT_END = /\b(playwright|cypress|testcafe|karma|protractor|react-scripts|vue-cli-service|ng)\b/;
const SCRIPT_RUNNER = /\b(npm|pnpm|yarn|bun|turbo|lerna|run-[sp])\b/;
const ALL_WORKSPACES = /^(--workspaces|-ws|-r|--recursive|workspaces|turbo|lerna)$/;

export const scriptsIn = (folder: string) => fieldsOf(manifestIn(folder)["scripts"]);

function workspacesOf(folder: string): string[] {
  const patterns = listOf(manifestIn(folder)["workspaces"] ?? ["*", "apps/*", "packages/*"]).map(String);
  return patterns.flatMap((pattern) => {
    const path = join(folder, pattern.replace(/\*+$/, ""));
    return pattern.endsWith("*") ? namesIn(path).map((name) => join(path, name)) : path;
  });
}

export function needsBrowser(folder: string, script: string, seen = new Set<string>()): boolean {
  const command = String(scriptsIn(folder)[script] ?? "");
  if (FRONT_END.test(command)) return true;
  const key = `${resolve(folder)} ${script}`;
  if (seen.has(key) || !SCRIPT_RUNNER.test(command)) return false;
  seen.add(key);
  const words = command.split(/[\s="']+/).filter(Boolean);
  const isNamed = (path: string) =>
    words.some((word) => ALL_WORKSPACES.test(word) || word === manifestIn(path)["name"]);
  const folders = [folder, ...words.map((word) => join(folder, word)), ...workspacesOf(folder).filter(isNamed)];
  return folders.some((path) => words.some((word) => needsBrowser(path, word, seen)));
}
