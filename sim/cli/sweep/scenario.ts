/** From the flags of `sweep` to its page, its report and its exit code. */
import { sweep } from "../../app/sweep/sweep.node.ts";
import { pageData, runCommand } from "../../campaign/sweep/page.ts";
import { maskedSweepPage } from "../../app/secrets/sweep.ts";
import { markdownOf } from "./markdown.ts";
import { pageOf, withReplay } from "./page.ts";
import { writeWhole } from "../../app/files/output.node.ts";
import { limitFlags } from "../../app/hunt/undecided.ts";
import type { SweepJson } from "../../campaign/sweep/json.ts";
import type { Args } from "../command.ts";
import { exitCodeOf, exitCodes } from "../exit.ts";
import { huntSettings } from "../hunt/options.ts";
import { loadOptionsOf, runCallerOf } from "../load/options.ts";
import type { Terminal } from "../output/terminal.ts";
import { formatSweep, type SweepReportInput } from "./report.ts";
import { programName } from "../../platform/program.ts";
import { shellQuoted } from "../../text/shell.ts";

export async function sweepScenario(name: string, args: Args, terminal: Terminal): Promise<SweepJson> {
  const settings = huntSettings(args);
  const { budget, mostEvents } = settings;
  const target = { ...loadOptionsOf(args), runs: args.whole("runs", 1, 10_000_000), budget, mostEvents };
  const swept = await sweep(name, target, settings, runCallerOf(args, terminal));
  const { planned, campaign, json, base } = swept;
  const command = { program: programName(), scenario: name, mutant: args.text("mutant"), set: args.texts("set") };
  const masked = maskedSweepPage(pageData(planned, campaign.report, command), planned);
  const page = withReplay(masked, planned, `${base}.replay.html`);
  writeWhole(`${base}.html`, pageOf(page), "the page");
  if (json.files.markdown !== undefined) writeWhole(json.files.markdown, markdownOf(swept, masked), "the report");
  const style = { paint: terminal.paint, columns: terminal.columns, isQuiet: args.flag("quiet") };
  const rerun: SweepReportInput["rerun"] = (cell, seed, kind, more) =>
    [
      runCommand(command, planned.experiment.axes, cell, seed, more),
      ...limitFlags(kind, mostEvents, settings.command).map((word) => shellQuoted(word)),
    ].join(" ");
  const input = { ...swept, rerun, set: command.set };
  terminal.print(args.flag("json") ? JSON.stringify(json, null, 2) : formatSweep(input, style));
  return json;
}

export function sweepExitCode({ verdict, interrupted, outcomes }: SweepJson): number {
  if (interrupted === true) return exitCodes.interrupted;
  return verdict !== "fail" && outcomes.error > 0 ? exitCodes.internal : exitCodeOf(verdict);
}
