/** One test on real processes. This is the only caller that starts an executable, and it takes it from the command line. */
import { mkdirSync } from "node:fs";
import { basename, join, sep } from "node:path";
import { ms } from "../../kernel/time.ts";
import { maelstromProtocol } from "../../guests/maelstrom/protocol.ts";
import { ExecutableDriver } from "../../real/maelstrom/driver.ts";
import type { Run } from "../../run/run.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { Args } from "../command.ts";
import { DEFAULT_FOLDER, RunFiles } from "../../app/files/output.node.ts";
import type { Terminal } from "../output/terminal.ts";
import { runWith, type Execute } from "../../app/run/run.node.ts";
import { messagePrinters } from "./message-printer.ts";
import { binOf, programOf } from "./program.ts";
import type { TestRun } from "./report.ts";
import { nemesisFaults, scenarioText } from "./scenario.ts";
import { millisecondsOf, type Settings } from "./settings.ts";
import { Statistics } from "./statistics.ts";
import { runOnHost } from "../../app/run/real.ts";
import { budgetOf, runCallerOf } from "../load/options.ts";
import { logPrinters } from "../run/scenario.ts";
import { loadFor } from "../../scenario/load.ts";
import { freeName, recordFinished, withdraw } from "../../app/files/ownership.ts";

/** Longer than the pause between two final reads of one client. */
const QUIET_NS = ms(1);

function scenarioOf(settings: Settings, args: Args, seed: number): Scenario {
  const protocol = maelstromProtocol(settings.name);
  const subject = basename(binOf(args));
  const text = scenarioText(settings, {
    subject,
    protocol: protocol.name,
    seed,
    faults: nemesisFaults(settings, seed),
  });
  return loadFor(protocol, text, "maelstrom test");
}

/** The scenario leaves time for the last requests to time out. The test ends as soon as none is pending. */
function isFinished({ world }: Run, statistics: Statistics): boolean {
  const { final, until } = world.config.workload;
  return statistics.isIdle && world.now > Math.max(final?.at ?? until, statistics.lastActivityNs) + QUIET_NS;
}

export async function testExecutables(
  settings: Settings,
  seed: number,
  args: Args,
  terminal: Terminal,
): Promise<TestRun> {
  const [program, initTimeoutMs] = [programOf(args), millisecondsOf(args, "init-timeout", 10)];
  const scenario = scenarioOf(settings, args, seed);
  const [folder, name] = [args.text("out") ?? DEFAULT_FOLDER, `maelstrom-${settings.name}-seed${seed}-real`];
  const logEndings = settings.nodes.map((node) => `${sep}${node}.log`);
  const logFolder = freeName(join(folder, `${name}.logs`), logEndings);
  mkdirSync(logFolder, { recursive: true });
  // The logs grow in place, so that they can be followed.
  for (const ending of logEndings) withdraw(logFolder + ending);
  const onStderr = args.flag("log-stderr")
    ? (node: string, line: string) => terminal.say(`${node}: ${line}`)
    : undefined;
  const driver = new ExecutableDriver({ ...settings, program, initTimeoutMs, logFolder, onStderr });
  const statistics = new Statistics(scenario);
  const execute: Execute = ({ write, sinks = [] }) => {
    const allSinks = [...sinks, statistics, ...messagePrinters(scenario, args, terminal)];
    const options = { purpose: "report", write, sinks: allSinks } as const;
    return runOnHost(driver, scenario, options, budgetOf(args), runCallerOf(args, terminal), (run) => {
      if (driver.hasFailed || isFinished(run, statistics)) run.conclude();
    });
  };
  let files: RunFiles | undefined;
  try {
    files = new RunFiles(folder, name);
    const run = await runWith(files, scenario, execute, logPrinters(scenario, args, terminal));
    return statistics.addTo(run, { workload: settings.name, logs: logFolder, failures: driver.failures });
  } catch (error) {
    files?.abort();
    await driver.stop();
    throw error;
  } finally {
    for (const ending of logEndings) recordFinished(logFolder + ending);
  }
}
