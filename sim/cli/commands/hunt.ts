/** `splitbrain hunt`: many runs under random faults, until one fails. */
import type { Command } from "../command.ts";
import { imageOptions, options } from "../command.ts";
import { UsageError } from "../exit.ts";
import { isMutantSelection, reporters } from "../hunt/choices.ts";
import { withPipedProgress } from "../hunt/piped-progress.ts";

const text = { type: "string", requiresArg: true } as const;

export const huntCommand: Command = {
  name: "hunt",
  usage: "hunt [scenario]",
  summary: "Try seeds with random faults until one fails, then shrink it to a minimal scenario",
  positionals: { scenario: { type: "string", describe: "A bundled protocol or a protocol module, for which every run is generated; or a scenario file, the name of a bundled scenario, or - for standard input. Optional with --mutant all, which then uses each protocol's random-faults scenario" } },
  options: {
    runs: { ...text, describe: "Number of runs, each with its own seed", defaultDescription: "1000, stopping after one minute; unlimited with --time" },
    time: { ...text, describe: "Stop after this much wall time, such as 10m. Includes shrinking" },
    vary: { type: "boolean", describe: "Also vary whatever the scenario does not state: cluster size, options, workload, network, disks, commands" },
    "default-options": { type: "boolean", describe: "With a protocol or --vary, hold the protocol's options at their defaults" },
    "no-walks": { type: "boolean", describe: "Take no walks (short random schedules) or focused runs" },
    "long-faults": {
      type: "boolean",
      describe: "Add runs whose faults outlast long timers, such as a lease, and runs whose clocks jump",
      defaultDescription: "on",
    },
    "no-long-faults": { type: "boolean", describe: "Leave out those runs" },
    rounds: {
      ...text,
      describe: "With services, repeat the workload this many times in each run, to test more faults per boot",
      defaultDescription: "1",
    },
    workers: { ...text, describe: "Number of worker processes", defaultDescription: "one per core" },
    "keep-going": { type: "boolean", describe: "Continue after a failure, and report every distinct failure" },
    resume: { type: "boolean", describe: "Continue an interrupted or finished hunt from its journal" },
    seed: { ...options.seed, describe: "Seed of the first run, instead of the scenario's seed" },
    mutant: { ...text, describe: "Hunt with this mutant (an injected bug). With a comma-separated list, `all`, or `own` (those that a module did not inherit from a bundled protocol), hunt each mutant until it is caught, and exit 1 if any is missed; --runs and --time then apply per mutant" },
    audit: { type: "boolean", describe: "After a hunt without failures, repeat its runs with each mutant to show which bugs it would have found. Does not affect the exit code" },
    set: options.set,
    watch: options.watch,
    ...imageOptions,
    shard: { ...text, describe: "Run only one shard of the hunt, such as 3/64. Combine the shards with `splitbrain merge`" },
    queue: { ...text, describe: "Distribute the runs to `splitbrain worker` processes through this Redis server: redis://host:6379" },
    budget: { ...text, describe: "Maximum number of states that a consistency check may explore before its verdict is unknown" },
    "run-events": options.runEvents,
    "run-timeout": options.runTimeout,
    "run-memory": options.runMemory,
    reporter: { ...text, choices: reporters, describe: "Output format", defaultDescription: "text" },
    out: options.out,
    json: { ...options.json, describe: "Print the result as JSON; same as --reporter json" },
    verbose: { type: "boolean", describe: "Also print the coverage, and the share of time of each invariant, checker and part" },
    "show-secrets": options.showSecrets,
    quiet: { ...options.quiet, describe: "Print only the summary line" },
  },
  common: ["runs", "time", "set", "seed"],
  examples: [
    ["$0 hunt raft", "Vary the cluster, options, workload and faults from run to run"],
    ["$0 hunt ./my-protocol.ts --set nodes=3", "The same for your own protocol, always with three nodes"],
    ["$0 hunt raft/random-faults --runs 10000 --shard 3/64", "Run the third of 64 shards on this machine"],
    ["$0 hunt raft/random-faults --time 8h --queue redis://build-7:6379", "Use every worker that is connected to this Redis server"],
    ["$0 hunt raft/random-faults --mutant vote-not-persisted", "Find one injected bug"],
    ["$0 hunt raft/random-faults --mutant all --runs 200", "Show which check catches each mutant, and after how many runs"],
    ["$0 hunt raft/random-faults --runs 500 --audit", "Show which mutants 500 clean runs would have caught"],
  ],

  async run(args, given) {
    const terminal = withPipedProgress(given);
    const [scenario, isAll] = [args.text("scenario"), isMutantSelection(args.text("mutant"))];
    if (scenario === undefined && !isAll) throw new UsageError("hunt needs a scenario or a protocol", "`splitbrain list scenarios` and `splitbrain list protocols` list the bundled ones. Only --mutant all works without one.");
    const { huntSettings } = await import("../hunt/options.ts");
    const { huntScenario } = await import("../hunt/scenario.ts");
    const once = async (): Promise<number> => {
      if (scenario !== undefined && !isAll) return huntScenario(scenario, args, huntSettings(args), terminal);
      const { huntMutants } = await import("../hunt/all.ts");
      return huntMutants(scenario, args, huntSettings(args), terminal);
    };
    return args.flag("watch") ? (await import("../hunt/watch.ts")).watchCampaign(args, terminal, once) : once();
  },
};
