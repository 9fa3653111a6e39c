/** The `debug` commands that reports offer. */
import type { Args } from "../command.ts";
import { shellQuoted } from "../../platform/program.ts";
import type { DebugOffer } from "../../services/debug/offer.ts";

/** The options without which a rerun would differ, or would be aborted. */
const REPEATED_OPTIONS = ["seed", "set", "run-timeout"];

/** The file and the options with which `debug` repeats a command's run. `trace` stands in for standard input. */
export function rerunWordsOf(file: string, args: Args, trace: string | undefined): string[] | undefined {
  const options = (names: readonly string[]): string[] =>
    names.flatMap((name) => args.texts(name).flatMap((value) => [`--${name}`, value]));
  if (file !== "-" && file !== trace) return [file, ...options(REPEATED_OPTIONS)];
  return trace === undefined ? undefined : [trace, "--allow-commands", ...options(["run-timeout"])];
}

/** Each is a label and a command. */
export function debugCommands(
  program: string,
  [file, ...options]: readonly string[] = [],
  { debugOn, hangs }: DebugOffer,
): [label: string, command: string][] {
  if (file === undefined) return [];
  const line = (...words: string[]): string =>
    `${program} debug ${[file, ...words, ...options].map(shellQuoted).join(" ")}`;
  const commands: [string, string][] = [];
  if (debugOn !== undefined) commands.push(["debug", line("--on", debugOn)]);
  if (hangs === true) commands.push(["stacks", line("--stacks")]);
  return commands;
}
