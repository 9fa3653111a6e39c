/** `splitbrain run`: one run, with its report, verdict and trace. */
import type { Args, Command } from "../command.ts";
import { budgetOptions, imageOptions, options } from "../command.ts";
import { ranWithLargerHeap } from "./heap.ts";
import { exitCodeOf, exitCodes } from "../exit.ts";
import type { Terminal } from "../output/terminal.ts";
import { programName } from "../../platform/program.ts";
import { rerunWordsOf } from "../debug/offer.ts";

export const runCommand: Command = {
  name: "run",
  usage: "run <scenario>",
  summary: "Run a scenario once, print its report and write a trace",
  positionals: { scenario: { type: "string", describe: "A scenario file, the name of a bundled scenario, or - for standard input" } },
  options: {
    seed: options.seed,
    mutant: options.mutant,
    set: options.set,
    watch: options.watch,
    ...imageOptions,
    host: { type: "string", choices: ["simulated", "real"], defaultDescription: "simulated", describe: "Where nodes run: in the simulator, or as one process each, with TCP on loopback, files and wall clocks" },
    out: options.out,
    "no-trace": { type: "boolean", describe: "Skip the trace to save time and disk space (`view` then reruns the scenario)" },
    ...budgetOptions,
    json: options.json,
    "show-secrets": options.showSecrets,
    quiet: options.quiet,
    verbose: { type: "boolean", describe: "Also print all figures: each fault's periods, costs, elections, protocol metrics and the digest" },
    "log-level": options.logLevel,
    "trace-calls": { type: "string", describe: "Print the system calls of this instance of a real program to standard error" },
  },
  common: ["seed", "set", "json"],
  examples: [
    ["$0 run raft/leader-isolated", "Partition a Raft leader from the majority"],
    ["$0 run raft/leader-isolated --seed 7 --set network.loss=1%", "The same, with a different seed and 1% packet loss"],
    ["$0 run raft/leader-isolated --host real", "The same protocol on five real processes"],
  ],

  async run(args, terminal) {
    const elsewhere = await ranWithLargerHeap(args);
    if (elsewhere !== undefined) return elsewhere;
    const once = (): Promise<number> => runAndReport(args, terminal);
    if (!args.flag("watch")) return once();
    return (await import("../run/watch.ts")).watch(args.text("scenario"), args, terminal, once);
  },
};

async function runAndReport(args: Args, terminal: Terminal): Promise<number> {
  const { runAndReport } = await import("../run/scenario.ts");
  const outcome = await runAndReport(args.text("scenario") as string, args, terminal);
  const { result } = outcome;
  if (args.flag("json")) terminal.print(JSON.stringify(result, null, 2));
  else {
    const { formatReport, formatVerdictLine } = await import("../run/report.ts");
    const { paint, columns } = terminal;
    const rerunWords = rerunWordsOf(args.text("scenario") as string, args, result.files.trace);
    const input = { ...outcome, rerunWords, isVerbose: args.flag("verbose"), set: args.texts("set") };
    const style = { paint, columns, program: programName() };
    terminal.print(args.flag("quiet") ? formatVerdictLine(outcome, paint) : formatReport(input, style));
  }
  return result.interrupted === true ? exitCodes.interrupted : exitCodeOf(result.verdict);
}
