/** `splitbrain explore`: reads the flags, searches every schedule within the bounds, and prints the report. */
import { explore, loadExplored } from "../../app/explore/explore.node.ts";
import { duration, memory } from "../load/quantities.ts";
import { boundNames } from "../../explore/bounds.ts";
import { MAX_BOUND } from "../../scenario/format/explore.ts";
import type { Args } from "../command.ts";
import { exitCodeOf, exitCodes, UsageError } from "../exit.ts";
import { DEFAULT_FOLDER } from "../../app/files/output.node.ts";
import type { Terminal } from "../output/terminal.ts";
import { programName } from "../../platform/program.ts";
import { formatExploration, summaryLine } from "./report.ts";
import type { Limits } from "../../app/explore/search.node.ts";
import { type LoadedScenario } from "../../app/load/loaded.ts";
import { loadOptionsOf, runCallerOf } from "../load/options.ts";

const limitsOf = (args: Args): Limits => ({
  timeMs: duration(args, "time") ?? 300_000,
  memoryBytes: (memory(args, "memory") ?? 2048) * 2 ** 20,
  stallMs: duration(args, "run-timeout") ?? 30_000,
});

export async function exploreByFlags(args: Args, terminal: Terminal): Promise<number> {
  const limits = limitsOf(args);
  const settings = {
    symmetry: !args.flag("no-symmetry"),
    partialOrder: !args.flag("no-partial-order"),
    states: args.whole("states", 1, 1_000_000_000),
    stuck: args.flag("stuck"),
  };
  if (!settings.stuck && (args.text("down") ?? args.text("down-among")) !== undefined) {
    throw new UsageError(
      "--down and --down-among need --stuck",
      "A search for violations already covers nodes that never take another step.",
    );
  }
  const folder = args.text("out") ?? DEFAULT_FOLDER;
  const report = await explore(await load(args), { ...settings, ...limits, folder }, runCallerOf(args, terminal));
  const style = { paint: terminal.paint, columns: terminal.columns, program: programName() };
  if (args.flag("json")) terminal.print(JSON.stringify(report, null, 2));
  else terminal.print(args.flag("quiet") ? summaryLine(report) : formatExploration(report, style));
  return report.interrupted === true ? exitCodes.interrupted : exitCodeOf(report.verdict);
}

/** Loads the scenario, with each flag such as `--operations 2` as an override of its `explore` section. */
async function load(args: Args): Promise<LoadedScenario> {
  const name = args.text("scenario") as string;
  const options = loadOptionsOf(args);
  const among = args.text("down-among");
  const flags = [
    ...boundNames.map((bound) => [bound, args.whole(bound, 0, MAX_BOUND)]),
    ["clocks", args.text("clocks")],
    ["down", args.whole("down", 0, MAX_BOUND)],
    ["downAmong", JSON.stringify(among?.split(",").map((node) => node.trim()))],
  ];
  const overrides = [
    ...options.overrides,
    ...flags.flatMap(([key, value]) => (value === undefined ? [] : [{ path: `explore.${key}`, value: String(value) }])),
  ];
  return loadExplored(name, { ...options, overrides });
}
