/** `splitbrain debug` for a protocol: chooses the handler's call, and opens the inspector of this process there. */
import inspector from "node:inspector";
import { debugHandler } from "../../app/debug/debug.node.ts";
import type { LoadedScenario } from "../../app/load/loaded.ts";
import { mustBeRunOf } from "../../app/load/subject.node.ts";
import { isTraceFile } from "../../app/load/trace-file.node.ts";
import { requireWithinBudget } from "../../app/run/aborted.ts";
import { finderFor } from "../../diagnose/failure/find.node.ts";
import { formatInstant } from "../../explain/index.ts";
import { eventToDebug } from "../../explain/steps/debugged-event.ts";
import { didYouMean, oneOf } from "../../scenario/reading/diagnostics.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { debugServers } from "../../services/debug/servers.ts";
import type { DebugOptions } from "../../services/debug/session.ts";
import type { Moment } from "../../trace/moment.ts";
import { outsiders } from "../../world/endpoints.ts";
import type { Args } from "../command.ts";
import { exitCodes, UsageError } from "../exit.ts";
import { whileDeaf } from "../interrupt.ts";
import { runOnce } from "../load/subject.ts";
import type { Terminal } from "../output/terminal.ts";
import type { Bundle } from "../../app/load/module.node.ts";

/** An inspector runs any code that its client sends, so it never listens on another address. */
const LOOPBACK = "127.0.0.1";

function nodeOf({ world }: Scenario, on: string | undefined): string | undefined {
  const names = [...world.nodes, ...outsiders(world)];
  if (on === undefined || names.includes(on)) return on;
  throw new UsageError(`there is no node '${on}'${didYouMean(on, names)}`, `Use ${oneOf(world.nodes)}.`);
}

/** Only a complete run shows which call decided the failure, and whether it still is the run in a trace. */
async function momentToDebug(
  loaded: LoadedScenario,
  asked: Moment | undefined,
  args: Args,
  terminal: Terminal,
): Promise<Moment | "interrupted"> {
  const what = args.text("what") as string;
  if (asked !== undefined && !isTraceFile(what)) return asked;

  const options = asked === undefined ? { story: finderFor(loaded) } : {};
  const { result, story } = await runOnce(loaded, args, terminal, { purpose: "report", ...options });
  requireWithinBudget(result);
  if (result.interrupted === true) return "interrupted";
  mustBeRunOf(what, result.digest);
  if (asked !== undefined) return asked;

  const event = eventToDebug(story);
  if (event !== undefined) return { event };
  throw new UsageError(
    result.verdict === "fail" ? "this failure points to no call of your code" : "this run does not fail",
    "Pass --at with an event number or a virtual time, such as 412 or 7.3s.",
  );
}

export async function debugProtocol(
  loaded: LoadedScenario,
  bundle: Bundle,
  { moment: asked, port = debugServers.inspect.port }: DebugOptions,
  args: Args,
  terminal: Terminal,
): Promise<number> {
  const node = nodeOf(loaded.scenario, args.text("on"));
  const moment = await momentToDebug(loaded, asked, args, terminal);
  if (moment === "interrupted") return exitCodes.interrupted;

  const say = (text: string): void => (args.flag("quiet") ? undefined : terminal.say(text));
  // An editor that starts this process has attached already.
  const isAttached = inspector.url() !== undefined;
  let isPortRefused = false;
  const attach = (): boolean => {
    if (isAttached) return true;
    say("Attach a debugger, such as VS Code or chrome://inspect. Press Ctrl-C to stop.");
    inspector.open(port, LOOPBACK);
    isPortRefused = inspector.url() === undefined;
    if (!isPortRefused) inspector.waitForDebugger();
    return !isPortRefused;
  };

  // While the debugger has paused this thread, no listener of Ctrl-C can run.
  const { hasPaused, events, endNs } = whileDeaf(() =>
    debugHandler(loaded.scenario, bundle, {
      moment,
      node,
      attach,
      onPause: (call) =>
        say(`Stopped in ${call.node}'s ${call.handler}, at ${formatInstant(call.timeNs)} (event ${call.event}).`),
    }),
  );
  // Otherwise Node.js would wait for the debugger to disconnect.
  if (!isAttached) inspector.close();

  if (isPortRefused) {
    throw new UsageError(`port ${port} of ${LOOPBACK} cannot be used`, "Choose another with --port, or pass --port 0.");
  }
  if (!hasPaused) {
    const from = "event" in moment ? `event ${moment.event}` : formatInstant(moment.timeNs);
    throw new UsageError(
      `no handler calls your code${node === undefined ? "" : ` on ${node}`} from ${from} on`,
      `The run ends at ${formatInstant(endNs)}, with event ${events}.`,
    );
  }
  say(`The run has ended at ${formatInstant(endNs)}.`);
  return exitCodes.pass;
}
