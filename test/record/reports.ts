/** A scenario's result with its control runs, and its report as one line. */
import { splitbrain } from "../cli/cli.ts";
import { folderWith } from "../cli/hunting.ts";
import { simulate } from "../laws/compare.ts";

export const resultOf = (fields: object) => simulate({ version: 2, ...fields }, true).result;

export async function printed(fields: object, ...words: string[]) {
  const cwd = folderWith({ "s.yaml": JSON.stringify({ version: 2, ...fields }) });
  const [command = "run", ...flags] = words;
  const { stdout, code } = await splitbrain([command, "s.yaml", ...flags], { cwd });
  return { code, text: stdout.replace(/\s+/g, " ") };
}
