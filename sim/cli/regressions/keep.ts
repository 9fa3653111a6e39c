/**
 * `splitbrain keep`: copies a failure file, which is the scenario that a hunt wrote for a failure, into the
 * project's folder of regression tests. Its paths are adjusted to the new folder, and its secrets are masked. The
 * failure as it was before shrinking is copied too, if it lies beside the file.
 */
import { existsSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { parseDocument } from "yaml";
import { maskedFailureFile } from "../../app/secrets/scenario.ts";
import type { Invariant } from "../../protocol.ts";
import { protocolOf } from "../../scenario/parse.ts";
import type { Args } from "../command.ts";
import { exitCodes, UsageError } from "../exit.ts";
import { huntedFileOf } from "../../app/hunt/failure-name.node.ts";
import { loadSource } from "../../app/load/load-scenario.node.ts";
import { findScenario } from "../../app/load/namesake.node.ts";
import type { ScenarioSource } from "../../app/load/scenario-source.node.ts";
import { prepareFolder, systemReason, DEFAULT_FOLDER } from "../../app/files/output.node.ts";
import { createFiles } from "../../app/files/new-files.node.ts";
import type { Terminal } from "../output/terminal.ts";
import { programName, shellQuoted } from "../../platform/program.ts";
import { KEPT_FOLDER } from "../../platform/folders.ts";
import { savedText } from "../../app/files/scenario-file.node.ts";
import { projectRoot } from "../../app/load/project.node.ts";
import { InputError } from "../../scenario/reading/diagnostics.ts";
import { ScenarioDocument } from "../../scenario/reading/document.ts";
import { applyOverrides, type Override } from "../../scenario/reading/overrides.ts";
import { explicitTransport } from "../../scenario/cluster/transport.ts";
import { withSettings as withOverrides } from "../../scenario/versions/explicit.ts";
import { releaseByName, releaseIn } from "../../scenario/versions/release.ts";
import { parseOverride } from "../load/options.ts";
import { withConfigurationPaths } from "./configuration-paths.ts";
import { originalOf } from "./originals.ts";
import { disk } from "../../app/files/disk.node.ts";
import { showToGit } from "../../app/files/git-ignore.ts";

const COPIED_SETTINGS =
  "note: it reads no configuration file. To test your own files as they change, replace its `options` " +
  "with `options: { properties: [FILE] }`, with paths that start at its folder.";

/** Where the file's paths start. One that was downloaded from CI is no longer in the folder in which a hunt wrote it. */
function originalFolderOf({ text, file, folder }: ScenarioSource): string {
  const hunted = huntedFileOf(text);
  const home = [folder, DEFAULT_FOLDER, join(projectRoot(), DEFAULT_FOLDER)].find(
    (candidate) => hunted === undefined || existsSync(join(candidate, hunted)),
  );
  // Inside the project, the scenario may only have been renamed.
  if (home !== undefined || !relative(".", folder).startsWith("..")) return home ?? folder;
  const hint = "Copy the file into the folder that the hunt's --out named, and keep it from there.";
  throw new UsageError(`${file} has been moved: its scenario ${hunted} is not found from there`, hint);
}

/** The text with the overrides of `--set`. */
function withSettings(text: string, file: string, args: Args): string {
  if (!args.isGiven("set")) return text;
  const document = new ScenarioDocument(text, file);
  const problems = applyOverrides(
    document,
    args.texts("set").map((setting) => parseOverride(setting)),
  );
  if (problems.length > 0) throw new InputError(problems);
  return document.yaml.toString({ lineWidth: 0 });
}

export async function keep(args: Args, terminal: Terminal): Promise<number> {
  const failure = args.text("failure") as string;
  if (!/\.ya?ml$/.test(failure) || !existsSync(failure)) {
    throw new UsageError(`${failure} is not a scenario file`, "Give the file in a hunt's `rerun` line.");
  }

  const source = await findScenario(failure);
  if (protocolOf(source.text) === undefined) {
    throw new UsageError(`${failure} is not a scenario`, "It has no `protocol`, `services` or `compose`.");
  }
  const name = (args.text("name") ?? basename(failure)).replace(/(\.failure)?\.ya?ml$/, "");
  if (!/^[\p{L}\d][\p{L}\d._-]*$/u.test(name)) {
    throw new UsageError(`'${name}' is not a valid name`, "Use letters, digits and hyphens. --out chooses the folder.");
  }

  const folder = args.text("out") ?? KEPT_FOLDER;
  const removeFolder = prepareFolder(folder, "masked");
  const copies: Copy[] = [];
  try {
    const shrunk = await copyOf(source, join(folder, `${name}.yaml`), originalFolderOf(source), args);
    copies.push(shrunk);
    const original = originalOf(failure);
    if (existsSync(original)) {
      const path = join(folder, `${name}.original.yaml`);
      copies.push(await copyOf(await findScenario(original), path, originalFolderOf(source), args, shrunk.title));
    }
    write(copies, folder);
  } catch (error) {
    removeFolder();
    throw error;
  }

  const [{ path, hasCopiedSettings }, original] = copies as [Copy, Copy?];
  const command = `${programName()} regressions${folder === KEPT_FOLDER ? "" : ` ${shellQuoted(folder)}`}`;
  const wrote = original
    ? `Wrote ${path}, and the failure before shrinking as ${original.path}.\nCommit both.`
    : `Wrote ${path}. Commit it.`;
  const steps = `${wrote} This runs all kept failures, and fails until the bug is fixed:\n\n  ${command}`;
  const json = { version: 1, file: path, ...(original && { original: original.path }) };
  terminal.print(args.flag("json") ? JSON.stringify(json, null, 2) : steps);
  if (hasCopiedSettings) terminal.say(COPIED_SETTINGS);
  return exitCodes.pass;
}

interface Copy {
  readonly path: string;
  readonly text: string;
  readonly title: string;
  /** Keeping the same failure again is no error. */
  readonly isKept: boolean;
  /** It has the settings of configuration files, and no longer reads those. */
  readonly hasCopiedSettings: boolean;
}

/**
 * `home` is where the source's paths start. An original failure has the `title` of its shrunk one. Throws unless the
 * copy loads from its new folder.
 */
async function copyOf(source: ScenarioSource, path: string, home: string, args: Args, title?: string): Promise<Copy> {
  const { file } = source;
  const folder = dirname(path);
  // Remove the `# source:` comment, whose path starts at the old folder.
  const written = withSettings(source.text.replace(/^# source: .*\r?\n/m, ""), file, args);
  // The text is copied as it is, so it keeps the defaults of the release that wrote it.
  const neededRelease = releaseIn(parseDocument(written), written) ?? releaseByName(file);
  const moved = savedText({ source: written, file, neededRelease }, home, folder);
  const withFiles = withConfigurationPaths(moved, home, folder);
  const text = withFiles ?? moved;

  const { scenario, invariants } = await loadSource(
    { ...source, text, folder },
    { seed: undefined, mutant: undefined, overrides: [] },
  );
  const required = requiredInvariants(text, title ?? scenario.name, invariants?.list);
  const settings = [...explicitTransport(scenario), ...required];
  const kept = maskedFailureFile(withOverrides(text, settings), scenario);
  return {
    path,
    text: kept,
    title: scenario.name,
    isKept: [text, kept].includes(disk.read(path)!),
    hasCopiedSettings: scenario.configuration !== undefined && withFiles === undefined,
  };
}

/** A failure's title has the name of the violated invariant, which its module may lose later. */
function requiredInvariants(text: string, title: string, invariants: readonly Invariant[] = []): Override[] {
  const names = invariants.map(({ name }) => name).filter((name) => title.includes(name));
  // The others are only a part of that name.
  const [violated] = names.toSorted((a, b) => b.length - a.length);
  if (violated === undefined || parseDocument(text).has("requiredInvariants")) return [];
  return [{ path: "requiredInvariants", value: JSON.stringify([violated]) }];
}

/** The user chooses the name of a kept failure, so another file of that name is an error. */
function write(copies: readonly Copy[], folder: string): void {
  const missing = copies.filter(({ isKept }) => !isKept);
  try {
    createFiles(missing);
    showToGit(
      folder,
      copies.map(({ path }) => basename(path)),
    );
  } catch (error) {
    const taken = missing.find(({ path }) => existsSync(path));
    const hint = taken && "Give another name: splitbrain keep FAILURE NAME";
    throw new UsageError(`cannot write ${(taken ?? copies[0]!).path}: ${systemReason(error)}`, hint);
  }
}
