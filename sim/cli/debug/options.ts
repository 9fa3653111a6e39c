/**
 * Validates the command line of `debug` before anything runs. `debug` stops a run at `--at`, and hands an instance of a
 * real program to a *tool*: a debugger (`--gdb`, `--inspect`, `--debugpy`), a printer of stacks (`--stacks`), or by
 * default the user's command or a shell. A protocol's only tool is the inspector.
 */
import { didYouMean, oneOf } from "../../scenario/reading/diagnostics.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { realInstances } from "../../scenario/services/config.ts";
import { parseDuration, QuantityError } from "../../scenario/values/quantities.ts";
import type { DebugOptions, Tool } from "../../services/debug/session.ts";
import type { Args } from "../command.ts";
import { UsageError } from "../exit.ts";
import { momentOf } from "../load/moment.ts";

const TOOLS = ["stacks", "gdb", "inspect", "debugpy"] as const;

/** The options that apply only to some tools. */
const TOOLS_BY_OPTION: { readonly [option: string]: readonly Tool[] } = {
  process: ["gdb", "inspect", "debugpy"],
  port: ["inspect", "debugpy"],
  timeout: ["command"],
};
const LONGEST_TIMEOUT_NS = 86_400e9;

function timeoutOf(text = "60s"): number {
  try {
    const timeoutNs = parseDuration(text);
    if (timeoutNs > 0 && timeoutNs <= LONGEST_TIMEOUT_NS) return timeoutNs;
  } catch (error) {
    if (!(error instanceof QuantityError)) throw error;
  }
  throw new UsageError(`--timeout takes a virtual time of up to 24h, such as 10s, not '${text}'`);
}

/** The options that need a process of its own, which a protocol's node lacks. */
const FOR_PROGRAMS = ["stacks", "gdb", "debugpy", "process", "timeout"];
const ONLY_INSPECTOR = "For a protocol, `debug` opens the inspector of Node.js.";

export function debugOptionsOf(args: Args, isProtocol: boolean): DebugOptions {
  const unsupported = isProtocol ? FOR_PROGRAMS.find((option) => args.isGiven(option)) : undefined;
  if (unsupported !== undefined) throw new UsageError(`--${unsupported} applies only to real programs`, ONLY_INSPECTOR);
  if (isProtocol && args.texts("command").length > 0) {
    throw new UsageError("a protocol's node cannot run a command", ONLY_INSPECTOR);
  }

  const defaultTool = isProtocol ? "inspect" : "command";
  const [tool = defaultTool, second] = TOOLS.filter((name) => args.flag(name));
  if (second !== undefined) throw new UsageError(`--${tool} and --${second} cannot be used together`);

  for (const [option, tools] of Object.entries(TOOLS_BY_OPTION)) {
    if (!args.isGiven(option) || tools.includes(tool)) continue;
    const names = tools.map((name) => (name === "command" ? "a command or a shell" : `--${name}`));
    throw new UsageError(`--${option} applies only to ${oneOf(names)}`);
  }

  const commandWords = args.texts("command");
  const takesCommand = tool === "command" || tool === "gdb";
  if (commandWords.length > 0 && !takesCommand) {
    throw new UsageError(`--${tool} takes no command, but was given '${commandWords[0]}'`);
  }
  if (commandWords[0] === "") throw new UsageError("the command's name is empty");

  return {
    tool,
    words: commandWords,
    moment: momentOf(args.text("at")),
    process: args.whole("process", 1, 2 ** 31 - 1),
    port: args.whole("port", 0, 65_535),
    timeoutNs: timeoutOf(args.text("timeout")),
  };
}

/**
 * The instances that `--on` selects, by a service's name or an instance's. Without `--on`, all that run a real program.
 * Selecting several is an error unless `maySelectSeveral`.
 */
export function instancesOf({ deployment }: Scenario, on: string | undefined, maySelectSeveral: boolean): string[] {
  const debuggable = realInstances(deployment);
  if (debuggable.length === 0) {
    throw new UsageError(
      "this scenario has no real program to debug, and no handlers of your own",
      "`debug` needs your protocol's module, or a service with `command`, `image` or a server. " +
        "For other runs, use `splitbrain view`.",
    );
  }

  const service = deployment?.services.find(({ name, instances }) => name === on || instances.includes(on ?? ""));
  if (on !== undefined && service === undefined) {
    throw new UsageError(`there is no instance '${on}'${didYouMean(on, debuggable)}`, `Use ${oneOf(debuggable)}.`);
  }
  if (service?.kind === "run") {
    throw new UsageError(
      `${on} runs on the simulated Node.js, which has no processes`,
      `Start it with \`command\` to debug it, or use ${oneOf(debuggable)}.`,
    );
  }

  const namesOneInstance = on !== undefined && debuggable.includes(on);
  const selected = namesOneInstance ? [on] : [...(service?.instances ?? debuggable)];
  if (selected.length === 1 || maySelectSeveral) return selected;

  const problem = on === undefined ? "--on is missing" : `${on} has ${selected.length} instances`;
  throw new UsageError(problem, `Pass --on with ${oneOf(selected)}.`);
}
