/** `splitbrain debug`: finds the moment, runs to it, and hands the instance to a command or a debugger. */
import { formatInstant } from "../../explain/index.ts";
import { isForbidden } from "../../runtime/forbidden.ts";
import type { Args } from "../command.ts";
import { exitCodes } from "../exit.ts";
import type { LoadedScenario } from "../load/load-scenario.ts";
import { withSnapshotsAsync } from "../load/snapshots.ts";
import { mustBeRunOf, requireWithinBudget, runOnce, subjectOf } from "../load/subject.ts";
import { isTraceFile } from "../load/trace-file.ts";
import type { Terminal } from "../output/terminal.ts";
import { budgetOf } from "../run/budget.ts";
import type { Moment } from "../view/moment.ts";
import { Bridge } from "./bridge.ts";
import { CommandSession } from "./command.ts";
import { findGdb, runGdb } from "./gdb.ts";
import { debugOptionsOf, instancesOf, type DebugOptions } from "./options.ts";
import { Checksums, failureOf, Rerun } from "./rerun.ts";
import { debugServers } from "./servers.ts";
import { printStacks } from "./stacks.ts";
import { Target } from "./target.ts";

interface Stop {
  /** Undefined for the end of the run. */
  readonly moment: Moment | undefined;
  readonly why: "asked" | "failure" | "noFailure";
  /** Of a complete run, if there was one. */
  readonly checksums?: readonly number[];
}

/** Only a complete run shows which failure counts, and whether it still is the run in a trace. */
const needsCompleteRun = (moment: Moment | undefined, args: Args): boolean =>
  moment === undefined || isTraceFile(args.text("what") as string);

async function findStop(
  loaded: LoadedScenario,
  moment: Moment | undefined,
  args: Args,
  terminal: Terminal,
): Promise<Stop | "interrupted"> {
  if (!needsCompleteRun(moment, args)) return { moment, why: "asked" };
  const checksums = new Checksums();
  const { result } = await runOnce(loaded, args, terminal, { sinks: [checksums], history: false });
  requireWithinBudget(result);
  if (result.interrupted === true) return "interrupted";
  mustBeRunOf(args.text("what") as string, result.digest);
  const why = moment !== undefined ? "asked" : result.verdict === "fail" ? "failure" : "noFailure";
  return { moment: moment ?? failureOf(result), why, checksums: checksums.all };
}

function announce(rerun: Rerun, { why, checksums }: Stop, args: Args, terminal: Terminal): void {
  const last = rerun.world.events - 1;
  if (checksums !== undefined && checksums[last] !== rerun.checksums.all[last]) {
    const first = rerun.checksums.all.findIndex((sum, event) => sum !== checksums[event]);
    terminal.say(`warning: this run differs from the first one since event ${first}, so it may not show the failure`);
  }
  if (why === "noFailure") terminal.say("note: this run does not fail, so it was stopped at its end");
  if (args.flag("quiet")) return;
  const faults = rerun.faults.map(({ kind, nodes }) => [kind, nodes.join(", ")].join(" ").trimEnd());
  const place = `${why === "failure" ? "at the failure, " : ""}at ${formatInstant(rerun.world.now)}, after event ${last}`;
  terminal.say(`Stopped ${place}.${faults.length > 0 ? ` Faults in effect: ${faults.join("; ")}.` : ""}`);
}

/** It is opened before the run, so that a missing program or a port in use is reported at once. */
interface Session {
  run(...targets: Target[]): Promise<number>;
  close?(): void;
}

async function openSession(options: DebugOptions, terminal: Terminal): Promise<Session> {
  const { tool, words, timeoutNs } = options;
  if (tool === "command") return new CommandSession(words, timeoutNs, terminal);
  if (tool === "stacks") return { run: async (...targets) => printStacks(targets, terminal) };
  if (tool === "inspect" || tool === "debugpy") return Bridge.open(debugServers[tool], options, terminal);
  const gdb = findGdb();
  return { run: (target) => runGdb(gdb, target, options, terminal) };
}

export async function debug(args: Args, terminal: Terminal): Promise<number> {
  const options = debugOptionsOf(args);
  budgetOf(args);
  const loaded = await subjectOf(args);
  const names = instancesOf(loaded.scenario, args.text("on"), options.tool === "stacks");
  const session = await openSession(options, terminal);
  let rerun: Rerun | undefined;
  const reach = async (): Promise<[Stop, Target[]] | undefined> => {
    rerun?.close();
    const stop = await findStop(loaded, options.moment, args, terminal);
    if (stop === "interrupted") return undefined;
    const stopped = (rerun = new Rerun(loaded.scenario));
    // A failure that is found when the run is judged belongs to an event after its end.
    if (!(await stopped.advanceTo(stop.moment, terminal)) && stop.why === "asked")
      throw stopped.endedBefore(stop.moment as Moment);
    const targets = names.map((name) => new Target(stopped, name));
    for (const target of targets) target.catchUp();
    return [stop, targets];
  };
  try {
    const hasFirstRun = needsCompleteRun(options.moment, args);
    const reached = await (hasFirstRun ? withSnapshotsAsync({ keepsBranches: true }, reach) : reach());
    if (reached === undefined) return exitCodes.interrupted;
    const [stop, targets] = reached;
    announce(rerun as Rerun, stop, args, terminal);
    return await session.run(...targets);
  } catch (error) {
    throw isForbidden(error) && loaded.module !== undefined ? loaded.module.locate(error) : error;
  } finally {
    session.close?.();
    rerun?.close();
  }
}
