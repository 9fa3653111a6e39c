/** Reads a configuration file as a list of entries. Its contents decide among the formats that a preset declares. */
import type { SettingsFormat } from "../protocol.ts";
import { CQL, readCql } from "./formats/cql.ts";
import { HOCON, readHocon } from "./formats/hocon.ts";
import { readLines } from "./formats/lines.ts";
import { MONGOSH, readMongosh } from "./formats/mongosh.ts";
import { blank, Budget, FileProblem, Text, withoutComments, type LocatedEntry } from "./formats/text.ts";
import { readYaml } from "./formats/yaml.ts";

const YAML = /^(---|%YAML|(- )?["']?[\w./-]+["']? ?:(\s|$))/;

function read(text: Text): void {
  const { formats, entries } = text.file;
  const code = withoutComments(text.text);
  const start = code.trimStart();
  const { length } = entries;
  if (formats.includes("hocon") && start.startsWith("datastax-java-driver")) return readHocon(text);
  if (YAML.test(start)) return readYaml(text);
  if (formats.includes("cql") && CQL.test(code)) return readCql(text);
  if (formats.includes("mongosh") && (MONGOSH.test(code) || start.startsWith("{"))) readMongosh(text, code);
  else if (start.startsWith("{")) return readYaml(text, text.text.replace(/^[ \t]*\/\/.*|\t/gm, blank));
  else if (formats.includes("hocon") && HOCON.test(code)) return readHocon(text);
  if (entries.length === length) readLines(text);
}

/** Without a byte order mark or Markdown's fences, and with one kind of line end. Entries have their offsets in this text. */
export const normalizedText = (text: string): string =>
  text
    .replace(/^\uFEFF/, "")
    .replace(/\r\n?/g, "\n")
    .replace(/^```.*/gm, "");

/** Throws a FileProblem. */
export function entriesOf(text: string, formats: readonly SettingsFormat[], budget = new Budget()): LocatedEntry[] {
  budget.addFile(text);
  if (text.includes("\0")) throw new FileProblem("is not UTF-8 text");
  const entries: LocatedEntry[] = [];
  read(new Text(text, { formats, budget, entries, read }));
  return entries;
}

/** None if the file cannot be read. Its reader reports why. */
export function readableEntries(text: string, formats: readonly SettingsFormat[] = []): LocatedEntry[] {
  try {
    return entriesOf(text, formats);
  } catch (error) {
    if (error instanceof FileProblem) return [];
    throw error;
  }
}

/** Why a file whose name says YAML cannot be read. */
export function yamlProblemIn(file: string, text: string): { line: number; text: string } | undefined {
  try {
    if (/\.ya?ml$/i.test(file)) entriesOf(text, []);
    return undefined;
  } catch (error) {
    if (!(error instanceof FileProblem)) throw error;
    return { line: text.slice(0, error.at).split("\n").length, text: error.message };
  }
}

export const resourcesIn = (entries: readonly LocatedEntry[]): string[] => [
  ...new Set(
    entries.flatMap(({ name, text, beside }) =>
      name === "kind" && beside("apiVersion") ? `${text} (${beside("apiVersion")})` : [],
    ),
  ),
];

export const serviceIn = (entries: readonly LocatedEntry[]): LocatedEntry | undefined =>
  entries.find(({ name }) => /^services\..+\.(image|build|extends)\b/.test(name));

/** Whether the system itself reads this file. In YAML, variables and embedded text belong to some other tool. */
export function isOwnFile(entries: readonly LocatedEntry[], ownKeys: RegExp | undefined): boolean {
  const outer = entries.filter(({ isEmbedded }) => !isEmbedded);
  const keys = outer.filter(({ syntax }) => syntax === "key");
  return (keys.length > 0 ? keys : outer).some(({ name }) => ownKeys?.test(name));
}
