/**
 * `splitbrain keep`: copies a failure file, which is the scenario that a hunt wrote for a failure, into the
 * project's folder of regression tests. Its paths are adjusted to the new folder, and its secrets are masked.
 */
import { existsSync, readFileSync } from "node:fs";
import { basename, join, relative } from "node:path";
import { maskedFailureFile } from "../../app/secrets/scenario.ts";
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
import { explicitText } from "../../app/files/scenario-file.node.ts";
import { projectRoot } from "../../app/load/project.node.ts";
import { InputError } from "../../scenario/reading/diagnostics.ts";
import { ScenarioDocument } from "../../scenario/reading/document.ts";
import { applyOverrides } from "../../scenario/reading/overrides.ts";
import { explicitTransport } from "../../scenario/cluster/transport.ts";
import { withSettings as withOverrides } from "../../scenario/versions/explicit.ts";
import { parseOverride } from "../load/options.ts";
import { withConfigurationPaths } from "./configuration-paths.ts";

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
  const path = join(folder, `${name}.yaml`);
  // Remove the `# source:` comment. It lets a later hunt overwrite the file, and its path starts at the old folder.
  const moved = explicitText(
    { source: withSettings(source.text.replace(/^# source: .*\r?\n/m, ""), failure, args), file: failure },
    originalFolderOf(source),
    folder,
  );
  const withFiles = withConfigurationPaths(moved, originalFolderOf(source), folder);
  const text = withFiles ?? moved;

  // Check that the file loads from its new folder before it is written.
  const removeFolder = prepareFolder(folder, { isShared: true });
  const options = { seed: undefined, mutant: undefined, overrides: [] };
  const { scenario } = await loadSource({ ...source, text, folder }, options).catch((error: unknown) => {
    removeFolder();
    throw error;
  });

  const kept = maskedFailureFile(withOverrides(text, explicitTransport(scenario)), scenario);
  try {
    // Keeping the same failure again is no error. `createFiles` refuses to overwrite a different file.
    if (!existsSync(path) || ![text, kept].includes(readFileSync(path, "utf8"))) createFiles([{ path, text: kept }]);
  } catch (error) {
    removeFolder();
    const hint = existsSync(path) ? "Give another name: splitbrain keep FAILURE NAME" : undefined;
    throw new UsageError(`cannot write ${path}: ${systemReason(error)}`, hint);
  }

  const command = `${programName()} regressions${folder === KEPT_FOLDER ? "" : ` ${shellQuoted(folder)}`}`;
  const steps = `Wrote ${path}. Commit it. This runs all kept failures, and fails until the bug is fixed:\n\n  ${command}`;
  terminal.print(args.flag("json") ? JSON.stringify({ version: 1, file: path }, null, 2) : steps);
  if (scenario.configuration !== undefined && withFiles === undefined) terminal.say(COPIED_SETTINGS);
  return exitCodes.pass;
}
