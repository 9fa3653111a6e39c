/**
 * Turns the arguments of `assess` into a scenario. One argument may name a scenario, a bundled protocol or a protocol's
 * module. Otherwise they are a real system's configuration files. For anything but a scenario, one is generated.
 */
import { basename, isAbsolute, resolve } from "node:path";
import { protocols } from "../../../protocols/index.ts";
import { isModuleName, moduleExtensions } from "../../input/module-name.ts";
import { UsageError } from "../../input/usage-error.ts";
import { displayPath } from "../../platform/machine.ts";
import type { AnyProtocol } from "../../protocol.ts";
import { systemsOf } from "../../scenario/presets/recognize.ts";
import { didYouMean } from "../../scenario/reading/diagnostics.ts";
import type { Override } from "../../scenario/reading/overrides.ts";
import { slugOf } from "../../text/slug.ts";
import { isScenario } from "../load/configuration-file.ts";
import { isFile } from "../load/module-search.ts";
import { findScenario } from "../load/namesake.node.ts";
import { bundledScenarios, readBeside, type ScenarioSource } from "../load/scenario-source.node.ts";
import { readText } from "../load/text-file.node.ts";
import { withCompose } from "./compose.node.ts";
import {
  generatedScenario,
  READ_FILES,
  storageNamedIn,
  systemOf,
  type Derivation,
  type GivenFiles,
} from "./subject.ts";

export interface AssessedSource extends ScenarioSource {
  /** Set if the user has no scenario, so a remedy is given in the real system's words. */
  readonly derivation?: Derivation;
}

/** A generated scenario for the protocol and the given files. Its `slug` is a short name from the first of them. */
function generated(protocol: string, given: GivenFiles, overrides: readonly Override[]): AssessedSource {
  const fileName = basename(Object.keys(given.texts)[0] ?? protocol);
  // Without the extension. A name such as `.env` stays whole.
  const slug = slugOf(fileName.replace(/(?<=.)\.\w+$/, "")) || "files";
  const read = (name: string) => (isFile(name) ? readText(name, name) : undefined);
  return { ...generatedScenario(protocol, { ...given, read }, overrides), file: "assess", folder: process.cwd(), slug };
}

/**
 * Returns the scenario to assess. `protocol` is the value of `--protocol`. Throws a UsageError if the input is
 * unclear.
 */
export async function findSubject(
  names: readonly string[],
  protocol: string | undefined,
  overrides: readonly Override[],
): Promise<AssessedSource> {
  const [first = ""] = names;
  if (names.length === 1 && protocol === undefined) {
    if (!isFile(first) && Object.hasOwn(protocols, first)) return generated(first, { texts: {} }, overrides);

    const hasModuleExtension = moduleExtensions.some((ending) => first.endsWith(ending));
    if (hasModuleExtension && isFile(first) && !isMongoScript(first)) {
      const module = isAbsolute(first) || first.startsWith(".") ? first : `./${first}`;
      return generated(module, { texts: {} }, overrides);
    }

    // "-" is standard input.
    if (first === "-") return findScenario(first);
    const namesScenario = isFile(first)
      ? isScenario(readText(first, first))
      : bundledScenarios().includes(first.replace(/\.ya?ml$/, ""));
    if (namesScenario) return findScenario(first);
  }

  const missing = names.find((name) => !isFile(name));
  if (missing !== undefined) {
    throw new UsageError(
      `there is no file, protocol or bundled scenario named '${missing}'${didYouMean(missing, Object.keys(protocols))}`,
      "Give configuration files, one scenario, or one protocol's name or module.",
    );
  }

  const texts = Object.fromEntries(names.map((name) => [name, readText(name, name)]));
  const scenario = names.find((name) => isScenario(texts[name]!));
  if (scenario !== undefined) {
    throw new UsageError(
      `${scenario} is a scenario, so it takes neither other files nor --protocol`,
      "List configuration files under its `options.properties`, and use --set protocol=NAME for another protocol.",
    );
  }

  if (protocol !== undefined && !READ_FILES.includes(protocol) && !isModuleName(protocol)) {
    throw new UsageError(
      `--protocol takes a system whose files can be read, not '${protocol}'${didYouMean(protocol, READ_FILES)}`,
      `Choose among ${READ_FILES.join(", ")}.`,
    );
  }

  const given = withCompose(texts);
  return generated(protocol ?? systemOf(given, "--protocol"), given, overrides);
}

/**
 * The volumes that hold the servers' data, according to the configuration files that a user's scenario names. Compose
 * files are read with their `.env` and `extends`.
 */
export const storageOfScenario = (source: ScenarioSource, overrides: readonly Override[], protocol: AnyProtocol) =>
  storageNamedIn(source.text, overrides, protocol, (names) => {
    const texts = names.flatMap((name) => {
      const text = readBeside(source, name);
      return text === undefined ? [] : [[displayPath(resolve(source.folder, name)), text] as const];
    });
    const given = withCompose(Object.fromEntries(texts));
    // A project that Compose would refuse still shows its volumes.
    return given.containers?.length ? given : { texts: given.texts };
  });

/** Whether a script configures a system, as `rs.initiate(…)` does. Unlike a protocol's module, it exports nothing. */
function isMongoScript(name: string): boolean {
  const text = readText(name, name);
  return !/\bexports?\b/.test(text) && systemsOf(text, protocols).length > 0;
}
