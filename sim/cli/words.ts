/** Conventions of command lines that yargs does not follow. They apply to the words before yargs reads them. */
import { LITERAL, STANDARD_INPUT, type Command } from "./command.ts";
import { UsageError } from "./exit.ts";

/** The words for yargs. Throws a UsageError for an option that yargs would misread in silence. */
export function preparedWords(argv: readonly string[], commands: readonly Command[]): string[] {
  const words = argv.map((word) => (word === "-" ? STANDARD_INPUT : word));
  const name = words.find((word) => !word.startsWith("-"));
  const command = commands.find((candidate) => candidate.name === name);
  if (command === undefined || words.includes("--get-yargs-completions")) return words;

  const end = words.includes("--") ? words.indexOf("--") : words.length;
  const beforeEnd = words.slice(0, end);
  for (const word of beforeEnd) checkOption(word, command);

  // yargs keeps the words after `--` apart, so they would not count as the command's arguments.
  const endsInList = command.usage.endsWith("..]");
  if (endsInList) return words;
  return [...beforeEnd, ...words.slice(end + 1).map((word) => (word.startsWith("-") ? LITERAL + word : word))];
}

function checkOption(word: string, { name: commandName, options, usage }: Command): void {
  const [, name, value] = /^--([^=]+)(?:=(.*))?$/s.exec(word) ?? [];
  if (name === undefined) return;

  // yargs reads every value but `true` as false.
  const isSwitch = name === "no-color" || options[name]?.type === "boolean";
  if (isSwitch && value !== undefined && value !== "true" && value !== "false") {
    throw new UsageError(`--${name} cannot be '${value}'`, `Write --${name} alone, or with =true or =false.`);
  }

  // yargs accepts an argument's name as an option, and then drops the value.
  if (usage.includes(`<${name}>`) && !Object.hasOwn(options, name)) {
    throw new UsageError(`${commandName} has no option --${name}`, `Usage: splitbrain ${usage}`);
  }
}
