/** Generates the manual's Markdown for the commands and exit codes, from the same definitions as `--help`. */
import type { Options } from "yargs";
import { options as shared, type Command } from "../command.ts";
import { commands } from "../commands/index.ts";
import { exitCodes } from "../exit.ts";
import { sentence } from "../../reference/entry.ts";
import { code, codeList, definitions, prose, table } from "../../reference/markdown.ts";
import { stalePages } from "../../reference/pages.node.ts";

const meanings: { readonly [Name in keyof typeof exitCodes]: string } = {
  pass: "Success. Every expectation held, including any that expect a violation.",
  fail: "An expectation did not hold, a hunt found a failure, or `diff` found a difference.",
  usage: "The command line or an input file is invalid.",
  unknown: "The verdict is unknown: a limit was reached, or there was nothing to check.",
  internal: "Internal error. This is a bug in Splitbrain; please report it with the output.",
  interrupted:
    "Interrupted by Ctrl-C. After its report, the process ends by the signal, so a shell shows 143 for SIGTERM.",
};

/** By name, the functions that generate a block of the manual. */
export const commandBlocks = { commands: commandsBlock, "exit-codes": exitCodesBlock };

/** The pages whose generated blocks are out of date. */
export const staleManualPages = () => stalePages(commandBlocks);

function exitCodesBlock(): string {
  const rows = Object.entries(exitCodes).map(([name, value]) => [
    String(value),
    meanings[name as keyof typeof exitCodes],
  ]);
  return table(["Code", "Meaning"], rows);
}

function commandsBlock(): string {
  const index = commands.map(({ name }) => `[${code(name)}](#${name})`);
  const everywhere = [
    [code("--help"), "Show the command's help."],
    [code("--version"), "Show the version."],
    optionRow("no-color", shared.noColor),
  ];
  const sharedRows = sharedOptionRows();
  const sections = commands.map((command) => commandSection(command, sharedRows));
  return [
    prose(`${index.join(", ")}.`),
    "Every command accepts these options:",
    definitions(everywhere),
    "### Shared options",
    "Each command below lists those that it accepts.",
    definitions(sharedRows),
    ...sections,
  ].join("\n\n");
}

type Row = readonly [option: string, meaning: string];

const isSameRow = (row: Row, other: Row): boolean => row[0] === other[0] && row[1] === other[1];

function optionRows({ options }: Command): Row[] {
  return Object.entries(options).flatMap(([name, definition]) =>
    definition.hidden === true ? [] : [optionRow(name, definition)],
  );
}

/** Each option's most common description, if several commands use it. */
function sharedOptionRows(): Row[] {
  const rows = commands.flatMap(optionRows);
  const uses = (row: Row): number => rows.filter((other) => isSameRow(row, other)).length;
  return [...new Set(rows.map(([option]) => option))].sort().flatMap((option) =>
    rows
      .filter((row) => row[0] === option && uses(row) > 1)
      .sort((row, other) => uses(other) - uses(row))
      .slice(0, 1),
  );
}

function commandSection(command: Command, sharedRows: readonly Row[]): string {
  const { name, usage, summary, positionals = {}, examples = [] } = command;
  const isShared = (row: Row): boolean => sharedRows.some((other) => isSameRow(row, other));
  const sharedNames = optionRows(command).flatMap((row) => (isShared(row) ? [row[0].replace(" VALUE", "")] : []));
  const rows = [
    ...Object.entries(positionals).map(([argument, { describe = "" }]) => [code(argument), sentence(describe)]),
    ...optionRows(command).filter((row) => !isShared(row)),
  ];
  const shown = examples
    .slice(0, 1)
    .flatMap(([line, meaning]) => [`# ${meaning}`, line.replaceAll("$0", "splitbrain")]);
  return [
    `### ${name}`,
    prose(`${code(`splitbrain ${usage}`)}: ${sentence(summary)}`),
    definitions(rows),
    ...(sharedNames.length === 0 ? [] : [prose(`[Shared options](#shared-options): ${sharedNames.join(", ")}.`)]),
    ...(shown.length === 0 ? [] : [["```text", ...shown, "```"].join("\n")]),
  ].join("\n\n");
}

function optionRow(name: string, { type, describe = "", choices, default: value, defaultDescription }: Options): Row {
  const usual = defaultDescription ?? (value === undefined ? undefined : String(value));
  const text = [
    sentence(describe),
    ...(choices === undefined ? [] : [`One of ${codeList(choices.map(String))}.`]),
    ...(usual === undefined ? [] : [`Default: ${usual}.`]),
  ];
  return [code(`--${name}${type === "boolean" ? "" : " VALUE"}`), text.join(" ")];
}
