/** What `assess` is given, as a scenario: configuration files, a scenario, or a protocol's name or module. */
import { statSync } from "node:fs";
import { basename, isAbsolute } from "node:path";
import { protocols } from "../../../protocols/index.ts";
import { isModuleName, moduleExtensions } from "../../input/module-name.ts";
import { UsageError } from "../../input/usage-error.ts";
import { systemsOf } from "../../scenario/presets/recognize.ts";
import { didYouMean } from "../../scenario/reading/diagnostics.ts";
import { slugOf } from "../../text/slug.ts";
import { isScenario } from "../load/configuration-file.ts";
import { findScenario } from "../load/namesake.node.ts";
import { bundledScenarios, type ScenarioSource } from "../load/scenario-source.node.ts";
import { readText } from "../load/text-file.node.ts";
import { READ_FILES, subjectText, systemOf } from "./subject.ts";

export interface AssessedSource extends ScenarioSource {
  /** The user has no scenario, so a remedy is given in the real system's words. */
  readonly isGenerated: boolean;
}

const isFile = (name: string): boolean => statSync(name, { throwIfNoEntry: false })?.isFile() === true;

function generated(protocol: string, files: readonly string[]): AssessedSource {
  const slug = slugOf(basename(files[0] ?? protocol).replace(/(?<=.)\.\w+$/, "")) || "files";
  return { text: subjectText(protocol, files), file: "assess", folder: process.cwd(), slug, isGenerated: true };
}

/** Throws a UsageError if it is unclear what is meant. */
export async function findSubject(names: readonly string[], protocol: string | undefined): Promise<AssessedSource> {
  const [first = ""] = names;
  if (names.length === 1 && protocol === undefined) {
    if (!isFile(first) && Object.hasOwn(protocols, first)) return generated(first, []);
    if (moduleExtensions.some((ending) => first.endsWith(ending)) && isFile(first) && !isMongoScript(first))
      return generated(isAbsolute(first) || first.startsWith(".") ? first : `./${first}`, []);
    const isBundled = !isFile(first) && bundledScenarios().includes(first.replace(/\.ya?ml$/, ""));
    if (first === "-" || isBundled || (isFile(first) && isScenario(readText(first, first))))
      return { ...(await findScenario(first)), isGenerated: false };
  }
  for (const name of names.filter((one) => !isFile(one)))
    throw new UsageError(
      `there is no file, protocol or bundled scenario named '${name}'${didYouMean(name, Object.keys(protocols))}`,
      "Give configuration files, one scenario, or one protocol's name or module.",
    );
  const texts = Object.fromEntries(names.map((name) => [name, readText(name, name)]));
  for (const name of names.filter((one) => isScenario(texts[one]!)))
    throw new UsageError(
      `${name} is a scenario, so it takes neither other files nor --protocol`,
      "List configuration files under its `options.properties`, and use --set protocol=NAME for another protocol.",
    );
  if (protocol !== undefined && !READ_FILES.includes(protocol) && !isModuleName(protocol))
    throw new UsageError(
      `--protocol takes a system whose files can be read, not '${protocol}'${didYouMean(protocol, READ_FILES)}`,
      `Choose among ${READ_FILES.join(", ")}.`,
    );
  return generated(protocol ?? systemOf(texts, "--protocol"), names);
}

/** `rs.initiate(…)` is JavaScript too, but exports nothing. */
function isMongoScript(name: string): boolean {
  const text = readText(name, name);
  return !/\bexports?\b/.test(text) && systemsOf(text, protocols).length > 0;
}
