/** The command line, read with yargs and checked strictly: what is not known is refused, with the nearest name. */
import yargs from "yargs";
import type { Argv } from "yargs";
import { didYouMean, oneOf, someOf } from "../scenario/reading/diagnostics.ts";
import { VERSION } from "../version.ts";
import { options, textOf, type Command } from "./command.ts";
import { exitCodes, UsageError } from "./exit.ts";
import { formatHelp, type Task } from "./help.ts";
import type { Terminal } from "./output/terminal.ts";
import { preparedWords } from "./words.ts";

/** Reads the command line and runs its command. Returns the exit code; throws a UsageError where it is wrong. */
export async function parseCommandLine(argv: readonly string[], tasks: readonly Task[], terminal: Terminal): Promise<number> {
  const commands = tasks.flatMap((task) => task.commands);
  if (asksForCommands(argv, commands)) {
    terminal.print(formatHelp(tasks, terminal));
    return exitCodes.pass;
  }
  checkCommandName(argv, commands);
  // The command is run when yargs is done: while one runs inside of it, yargs composes its help, which nobody reads.
  let chosen: (() => Promise<number>) | undefined;
  const parser = configure(yargs(preparedWords(argv, commands)), terminal);
  for (const command of commands) {
    const choose = (values: { readonly [name: string]: unknown }): void => {
      const given = withRest(values, command);
      checkArguments(given, command);
      chosen = async () => (await import("./session.ts")).runCommand(command, given, terminal);
      // yargs now lays out the command's help, in case it fails later. Without the options, that is quick.
      for (const name of Object.keys(command.options)) parser.hide(name);
    };
    parser.command(command.usage, command.summary, (y) => describe(y, command), choose);
  }
  await parser.completion("completion", "Print a shell completion script").parseAsync();
  return chosen === undefined ? exitCodes.pass : chosen();
}

function configure(parser: Argv, terminal: Terminal): Argv {
  return parser
    .scriptName("splitbrain")
    .version(VERSION)
    .locale("en")
    .help()
    .alias("help", "h")
    .parserConfiguration({ "boolean-negation": false, "camel-case-expansion": false, "dot-notation": false, "greedy-arrays": false, "parse-numbers": false, "parse-positional-numbers": false })
    .option("no-color", { ...options.noColor, global: true })
    .wrap(terminal.columns)
    .exitProcess(false)
    .fail((message, error) => {
      throw message ? inOurWords(message) : error;
    });
}

function describe(parser: Argv, command: Command): Argv {
  for (const [name, positional] of Object.entries(command.positionals ?? {})) parser.positional(name, positional);
  // Beside a description, a command would wrap at half the width, and could not be copied.
  for (const [line, meaning] of command.examples ?? []) parser.example(`# ${meaning}`, "").example(line, "");
  if (command.common !== undefined)
    parser.group([...command.common], "Common options:").updateStrings({ "Options:": "Other options:" });
  return parser.options(command.options);
}

function asksForCommands(argv: readonly string[], commands: readonly Command[]): boolean {
  if (argv.includes("--get-yargs-completions") || commands.some(({ name }) => argv.includes(name))) return false;
  return argv.includes("--help") || argv.includes("-h") || argv[0] === "help";
}

/** The first word must be a command; yargs would only say so after it had looked at everything else. */
function checkCommandName(argv: readonly string[], commands: readonly Command[]): void {
  if (argv.some((word) => ["--help", "-h", "--version", "--get-yargs-completions"].includes(word))) return;
  const name = argv.find((word) => !word.startsWith("-"));
  if (name === undefined) throw new UsageError("no command given", "`splitbrain --help` lists the commands. To get started, try `splitbrain run raft/leader-isolated`.");
  const names = [...commands.map((command) => command.name), "completion"];
  if (names.includes(name)) return;
  const hint = `The commands are ${someOf(names, "and", "splitbrain --help")}.`;
  throw new UsageError(`unknown command '${name}'${didYouMean(name, names)}`, hint);
}

/** If a command ends in `[name..]`, the words after `--` belong to that list. */
function withRest(values: { readonly [name: string]: unknown }, { usage }: Command): { readonly [name: string]: unknown } {
  const list = /\[(\w+)\.\.\]$/.exec(usage)?.[1];
  const [name, ...rest] = values["_"] as readonly unknown[];
  if (list === undefined || rest.length === 0) return values;
  return { ...values, _: [name], [list]: [...((values[list] ?? []) as readonly unknown[]), ...rest] };
}

/** What yargs has made of the words after the command: nothing unknown, nothing left over. */
function checkArguments(values: { readonly [name: string]: unknown }, command: Command): void {
  const known = [...Object.keys(command.options), "no-color", "help", "version"];
  const aliases = Object.values(command.options).flatMap(({ alias }) => alias ?? []);
  const expected = new Set([...known, ...aliases, ...Object.keys(command.positionals ?? {}), "_", "$0", "h"]);
  for (const name of Object.keys(values)) {
    if (expected.has(name)) continue;
    const given = name.length === 1 ? `-${name}` : `--${name}`;
    const suggestion = didYouMean(given, known.map((option) => `--${option}`));
    const hints = [command.unknownOptionHint ?? [], `\`splitbrain ${command.name} --help\` lists its options.`];
    throw new UsageError(`${command.name} has no option ${given}${suggestion}`, hints.flat().join("\n"));
  }
  const surplus = (values["_"] as readonly unknown[]).slice(1);
  if (surplus.length > 0) throw new UsageError(`unexpected argument '${textOf(surplus[0])}' for ${command.name}`, `Usage: splitbrain ${command.usage}`);
}

/** What yargs finds wrong of itself, as a sentence that names the option or what is missing. */
function inOurWords(message: string): UsageError {
  const choice = /Argument: (\S+), Given: "(.*)", Choices: (.*)/.exec(message);
  if (choice !== null) {
    const [, name, given, list] = choice as unknown as [string, string, string, string];
    const choices = list.split(", ").map((text) => text.replaceAll('"', ""));
    const option = name === "kind" ? name : `--${name}`;
    return new UsageError(`${option} cannot be '${given}'${didYouMean(given, choices)}`, `Use ${oneOf(choices)}.`);
  }
  const valueless = /Not enough arguments following: (\S+)/.exec(message);
  if (valueless !== null) return new UsageError(`--${valueless[1] as string} needs a value`);
  if (message.startsWith("Not enough non-option arguments")) return new UsageError("a required argument is missing", "Add --help to see the command's usage.");
  return new UsageError(message);
}
