/** Reads a project's files. One that is missing or unreadable counts as empty. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { readSource } from "../files.ts";
import { fieldsOf, type Fields } from "../values.ts";

export function textIn(path: string): string {
  try {
    return readSource(path).text;
  } catch {
    return "";
  }
}

export function manifestIn(folder: string): Fields {
  try {
    return fieldsOf(JSON.parse(readSource(join(folder, "package.json")).text));
  } catch {
    return {};
  }
}

export function namesIn(folder: string): string[] {
  try {
    return readdirSync(folder).toSorted();
  } catch {
    return []; // A data folder that a container's user owns.
  }
}
