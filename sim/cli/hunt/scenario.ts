/** Runs `hunt` and `shrink` on a scenario: reads their flags, prints their reports, and returns their exit codes. */
import { planResumable } from "../../app/load/resumed-source.node.ts";
import { whileWorkersLoad } from "../../app/host.node.ts";
import { measureCosts } from "../../app/hunt/costs.ts";
import { hunt } from "../../app/hunt/hunt.ts";
import { planHunt } from "../../app/hunt/plan.ts";
import { loadScenario } from "../../app/load/load-scenario.node.ts";
import { shrink, type Shrunk } from "../../app/hunt/shrink.node.ts";
import { report } from "./reporters.ts";
import type { HuntTarget } from "../../app/hunt/scenario-plan.ts";
import { callerOf } from "../caller.ts";
import type { Args } from "../command.ts";
import { exitCodes, UsageError } from "../exit.ts";
import { huntExitCode } from "./exit-code.ts";
import { huntSettings, type HuntSettings } from "./options.ts";
import { withPage } from "./page.ts";
import { failureLines } from "./report.ts";
import { loadOptionsOf } from "../load/options.ts";
import type { Terminal } from "../output/terminal.ts";
import { countOf } from "../../explain/index.ts";
import { faultCountText } from "../../explain/remarks/pins.ts";
import { programName } from "../../platform/program.ts";

/** The hunt's options from the command line, apart from the scenario's name. */
export function targetOf(args: Args, { budget, mostEvents, stallMs, quiet, runs }: HuntSettings): HuntTarget {
  if (args.flag("long-faults") && args.flag("no-long-faults")) {
    throw new UsageError("--long-faults and --no-long-faults cannot be used together");
  }
  return {
    ...loadOptionsOf(args),
    budget,
    mostEvents,
    stallMs,
    runs,
    rounds: args.whole("rounds", 1, 1_000),
    vary: args.flag("vary"),
    defaultOptions: args.flag("default-options"),
    skipsLongFaults: args.flag("no-long-faults"),
    walks: !args.flag("no-walks"),
    ...(quiet && { say: () => undefined }),
  };
}

export async function huntScenario(
  name: string,
  args: Args,
  settings: HuntSettings,
  terminal: Terminal,
): Promise<number> {
  const startMs = performance.now();
  const target = targetOf(args, settings);
  const { planned, result } = await whileWorkersLoad(settings, async () => {
    const planned = await planResumable(name, settings, (find) => planHunt(name, target, find));
    return { planned, result: await hunt(planned, { ...settings, startMs }, callerOf(terminal, settings.quiet)) };
  });

  const showsCosts = settings.verbose && settings.reporter === "text" && !settings.quiet;
  const costs = showsCosts ? measureCosts(planned, result, settings.stallMs) : undefined;
  report(withPage(result, settings), settings, terminal, costs);
  return huntExitCode(result);
}

/** Shrinks a failing scenario. The exit code is the one that `run` would give for the result. */
export async function shrinkScenario(args: Args, terminal: Terminal): Promise<number> {
  const settings = { ...huntSettings(args), out: args.text("out"), startMs: performance.now() };
  const path = args.text("scenario") as string;
  const caller = callerOf(terminal, settings.quiet);
  const shrunk = await shrink(await loadScenario(path, targetOf(args, settings)), path, settings, caller);
  print(shrunk, args, terminal);
  return shrunk.isInterrupted ? exitCodes.interrupted : exitCodes.fail;
}

function print({ before, failure }: Shrunk, args: Args, terminal: Terminal): void {
  if (args.flag("json")) return terminal.print(JSON.stringify({ version: 1, before, ...failure }, null, 2));
  const style = { paint: terminal.paint, columns: terminal.columns, program: programName() };
  const size = `${faultCountText(before.faults, before.pinnedFaults)} and ${countOf(before.operations, "operation")}`;
  terminal.print([`The scenario had ${size}.`, ...failureLines(failure, "", style)].join("\n"));
}
