/**
 * `splitbrain debug`: runs a scenario of real programs up to some moment, and hands the stopped instance (one
 * running copy of a service) to a shell command, a debugger or the printer of stacks. `stop.ts` chooses the moment.
 * A user's protocol goes to `handler.ts` instead.
 */
import type { Args } from "../command.ts";
import { exitCodes } from "../exit.ts";
import { repeatIfDivergedAsync } from "../../app/load/snapshots.ts";
import type { Terminal } from "../output/terminal.ts";
import type { Moment } from "../../trace/moment.ts";
import type { DebugOptions } from "../../services/debug/session.ts";
import { onInterrupt } from "../interrupt.ts";
import { Progress } from "../../app/run/progress.ts";
import { Bridge } from "../../services/debug/bridge.node.ts";
import { CommandSession } from "../../services/debug/command.ts";
import { findGdb, runGdb } from "../../services/debug/gdb.node.ts";
import { debugOptionsOf, instancesOf } from "./options.ts";
import { Rerun } from "../../services/debug/rerun.ts";
import { debugServers } from "../../services/debug/servers.ts";
import { printStacks } from "./stacks.ts";
import { announce, findStop, programSettingsOf, type Stop } from "./stop.ts";
import { Target } from "../../services/debug/target.node.ts";
import { debugProtocol } from "./handler.ts";
import { located, type LoadedScenario } from "../../app/load/loaded.ts";
import { budgetOf } from "../load/options.ts";
import { subjectOf } from "../load/subject.ts";

/**
 * The tool that gets the instances. It is opened before the run, so that a missing program or a busy port shows at
 * once.
 */
interface Session {
  run(...targets: Target[]): Promise<number | void>;
  close?(): void;
}

async function openSession(options: DebugOptions, terminal: Terminal): Promise<Session> {
  const { tool, words, timeoutNs } = options;
  const user = { say: terminal.say, onInterrupt };
  if (tool === "command") return new CommandSession(words, timeoutNs, user);
  if (tool === "stacks") return { run: async (...targets) => printStacks(targets, terminal) };
  if (tool === "inspect" || tool === "debugpy") return Bridge.open(debugServers[tool], options, user);
  const gdb = findGdb();
  return { run: async (target) => (await runGdb(gdb, target, options, user)) ?? exitCodes.unknown };
}

export async function debug(args: Args, terminal: Terminal): Promise<number> {
  budgetOf(args); // Refuses a wrong limit before anything is loaded.
  const loaded = await subjectOf(args);
  const bundle = loaded.module?.bundle;
  const options = debugOptionsOf(args, bundle !== undefined);
  if (bundle === undefined) return debugPrograms(loaded, options, args, terminal);

  try {
    return await debugProtocol(loaded, bundle, options, args, terminal);
  } catch (error) {
    throw located(error, loaded) ?? error;
  }
}

async function debugPrograms(
  loaded: LoadedScenario,
  options: DebugOptions,
  args: Args,
  terminal: Terminal,
): Promise<number> {
  const names = instancesOf(loaded.scenario, args.text("on"), options.tool === "stacks");
  const session = await openSession(options, terminal);

  let rerun: Rerun | undefined;
  // Runs to the stop, or returns undefined if interrupted. It is called again if a run from a snapshot diverged.
  const reach = async (): Promise<[Stop, Target[]] | undefined> => {
    rerun?.close();
    const stop = await findStop(loaded, options, args, terminal);
    if (stop === "interrupted") return undefined;

    const stopped = new Rerun(loaded.scenario, programSettingsOf(options, args));
    rerun = stopped;
    const awaited = stop.why === "ready" ? names[0] : undefined;
    const hasReached = await stopped.advanceTo(stop.moment, new Progress(stopped.run, terminal), awaited);
    // A failure that is found when the run is checked belongs to an event after its end.
    if (!hasReached && stop.why === "asked") throw stopped.endedBefore(stop.moment as Moment);

    const targets = names.map((name) => new Target(stopped, name));
    for (const target of targets) target.catchUp();
    return [stop, targets];
  };

  try {
    const reached = await repeatIfDivergedAsync(reach);
    if (reached === undefined) return exitCodes.interrupted;
    const [stop, targets] = reached;
    announce(rerun as Rerun, stop, names[0] as string, args.flag("quiet"), terminal);
    return (await session.run(...targets)) ?? exitCodes.pass;
  } catch (error) {
    throw located(error, loaded) ?? error;
  } finally {
    session.close?.();
    rerun?.close();
  }
}
