/** The `debug` commands that reports offer. */
import type { Args } from "../command.ts";
import { eventToDebug, type KeyCalls } from "../../explain/steps/debugged-event.ts";
import { shellQuoted } from "../../platform/program.ts";
import type { DebugOffer } from "../../services/debug/offer.ts";

/** The options without which a rerun would differ, or would be aborted. */
const REPEATED_OPTIONS = ["seed", "mutant", "set", "run-timeout"];
const ALLOW_COMMANDS = "--allow-commands";

/** The file and the options with which `debug` repeats a command's run. `trace` stands in for standard input. */
export function rerunWordsOf(file: string, args: Args, trace: string | undefined): string[] | undefined {
  const options = (names: readonly string[]): string[] =>
    names.flatMap((name) => args.texts(name).flatMap((value) => [`--${name}`, value]));
  if (file !== "-" && file !== trace) return [file, ...options(REPEATED_OPTIONS)];
  if (trace === undefined) return undefined;

  // With a trace, `--set` says where its modules are.
  return [trace, ALLOW_COMMANDS, ...options(file === trace ? ["set", "run-timeout"] : ["run-timeout"])];
}

/** Each is a label and a command. */
export function debugCommands(
  program: string,
  [file, ...options]: readonly string[] = [],
  { debugOn, hangs, story }: DebugOffer & { readonly story?: KeyCalls | undefined },
): [label: string, command: string][] {
  if (file === undefined) return [];
  const event = eventToDebug(story);
  // A protocol's trace has no commands to allow.
  const repeated = event === undefined ? options : options.filter((word) => word !== ALLOW_COMMANDS);
  const line = (...words: string[]): string =>
    `${program} debug ${[file, ...words, ...repeated].map(shellQuoted).join(" ")}`;

  const commands: [string, string][] = [];
  if (event !== undefined) commands.push(["debug", line("--at", String(event))]);
  if (debugOn !== undefined) commands.push(["debug", line("--on", debugOn)]);
  if (hangs === true) commands.push(["stacks", line("--stacks")]);
  return commands;
}
