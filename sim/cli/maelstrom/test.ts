/** `maelstrom test`: runs a test one or more times, and prints each report. */
import { randomInt } from "node:crypto";
import type { Args } from "../command.ts";
import { exitCodeOf, exitCodes } from "../exit.ts";
import { DEFAULT_FOLDER, prepareFolder } from "../../app/files/output.node.ts";
import type { Terminal } from "../output/terminal.ts";
import { testExecutables } from "./executables.ts";
import { formatTest } from "./report.ts";
import { settingsOf } from "./settings.ts";

export async function runTests(args: Args, terminal: Terminal): Promise<number> {
  const settings = settingsOf(args);
  const count = args.whole("test-count", 1, 1_000_000) ?? 1;
  const firstSeed = args.whole("seed", 0, 2 ** 52) ?? (args.flag("virtual") ? 1 : randomInt(1, 1_000_000));
  const test = args.flag("virtual") ? (await import("./virtual.ts")).testVirtually : testExecutables;
  const removeFolder = prepareFolder(args.text("out") ?? DEFAULT_FOLDER);
  try {
    for (let nth = 0; ; nth += 1) {
      const run = await test(settings, firstSeed + nth, args, terminal);
      const code = run.result.interrupted === true ? exitCodes.interrupted : exitCodeOf(run.result.verdict);
      const isLast = code !== exitCodes.pass || nth + 1 === count;
      if (!args.flag("json")) terminal.print(formatTest(run, terminal, args.flag("quiet") || !isLast));
      else if (isLast) terminal.print(JSON.stringify(run.result, null, 2));
      if (isLast) return code;
    }
  } catch (error) {
    removeFolder();
    throw error;
  }
}
