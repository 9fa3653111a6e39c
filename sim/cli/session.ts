/** What every command has around it: the rule for its files, and the mask for its text. */
import { beginWriting, endWriting } from "../app/files/ownership.ts";
import { beginMasking, masked, maskedOutput } from "../app/secrets/known.ts";
import { Args, type Command } from "./command.ts";
import { fileNotes } from "../app/files/notes.ts";
import { setMask } from "./output/mask.ts";
import type { Terminal } from "./output/terminal.ts";

/**
 * These options do not make it another command. With `--show-secrets` among them, a masked export replaces an unmasked
 * one, instead of keeping that beside it.
 */
const PRESENTATION = new Set(
  "out json quiet verbose reporter format log-level no-color show-secrets workers resume watch".split(" "),
);

type Values = { readonly [name: string]: unknown };

function identityOf({ name, options, positionals }: Command, values: Values): string {
  const settings = Object.keys({ ...positionals, ...options }).filter((option) => !PRESENTATION.has(option));
  return JSON.stringify([name, ...settings.flatMap((option) => (option in values ? [option, values[option]] : []))]);
}

export async function runCommand(command: Command, values: Values, terminal: Terminal): Promise<number> {
  const args = new Args(values);
  beginWriting(identityOf(command, values));
  beginMasking(args.flag("show-secrets"), args.texts("out"));
  setMask({ text: masked, data: maskedOutput });

  const end = (): void => {
    for (const note of fileNotes(endWriting())) terminal.say(note);
  };
  // An interrupt ends the process without returning here.
  process.prependListener("exit", end);
  try {
    return await command.run(args, terminal);
  } finally {
    process.off("exit", end);
    end();
  }
}
