/** `splitbrain sweep`: an experiment, a matrix of settings under many seeds each, with tables and plots. */
import type { Command } from "../command.ts";
import { imageOptions, options } from "../command.ts";
import { withPipedProgress } from "../hunt/piped-progress.ts";

const text = { type: "string", requiresArg: true } as const;

export const sweepCommand: Command = {
  name: "sweep",
  usage: "sweep <scenario>",
  summary: "Run every combination of settings with many seeds, and compare the results",
  positionals: { scenario: { type: "string", describe: "A scenario file, the name of a bundled scenario, or - for standard input" } },
  options: {
    runs: { ...text, describe: "The number of seeds for each cell (combination of settings)", defaultDescription: "experiment.repeat, or 100" },
    workers: { ...text, describe: "The number of worker processes", defaultDescription: "one per core" },
    resume: { type: "boolean", describe: "Resume an interrupted sweep from its journal" },
    queue: { ...text, describe: "Distribute the runs to `splitbrain worker` processes through a Redis server: redis://host:6379" },
    seed: { ...options.seed, describe: "The first seed, instead of the scenario's; later runs count up from it" },
    mutant: options.mutant,
    set: options.set,
    watch: options.watch,
    ...imageOptions,
    budget: { ...text, describe: "The maximum number of states that a consistency check explores before it reports unknown" },
    "run-events": options.runEvents,
    "run-timeout": options.runTimeout,
    "run-memory": options.runMemory,
    out: options.out,
    json: options.json,
    "show-secrets": options.showSecrets,
    quiet: { ...options.quiet, describe: "Print only the summary line" },
  },
  common: ["runs", "set", "resume"],
  examples: [
    ["$0 sweep experiments/election-timeout --runs 100", "Compare ranges of Raft's election timeout"],
    ["$0 sweep raft/steady --runs 20 --set experiment.vary.network.loss='[0%, 1%, 5%]'", "Vary any setting of any scenario"],
    ["$0 sweep raft/steady --runs 50", "See how much a scenario's metrics vary between seeds"],
  ],

  async run(args, terminal) {
    const { sweepExitCode, sweepScenario } = await import("../sweep/scenario.ts");
    const once = async (): Promise<number> =>
      sweepExitCode(await sweepScenario(args.text("scenario") as string, args, withPipedProgress(terminal)));
    return args.flag("watch") ? (await import("../hunt/watch.ts")).watchCampaign(args, terminal, once) : once();
  },
};
