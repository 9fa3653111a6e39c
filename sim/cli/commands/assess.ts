/** `splitbrain assess`: a configuration's failure modes, and what each remedy gains and costs. */
import { options, type Command } from "../command.ts";
import { withPipedProgress } from "../hunt/piped-progress.ts";
import { sweepCommand } from "./sweep.ts";

const text = { type: "string", requiresArg: true } as const;
const { workers, queue, budget } = sweepCommand.options;

export const assessCommand: Command = {
  name: "assess",
  usage: "assess <subject..>",
  summary: "List a configuration's failure modes, and what each remedy gains and costs",
  positionals: {
    subject: { type: "string", describe: "Configuration files, a scenario, or a protocol's name or module" },
  },
  options: {
    protocol: { ...text, describe: "The system that the files configure", defaultDescription: "recognized from them" },
    expect: { ...text, describe: "A limit or check for the guarded rows, such as 'writes.lost == 0' (repeatable)" },
    guard: {
      ...text,
      describe: "The rows that decide the exit code, separated by commas: their names, node or all",
      defaultDescription:
        "node: the faults of one node that keep its disk; a limit on lost writes guards all rows that keep their disks",
    },
    runs: { ...text, describe: "The number of seeds and fault times for each row", defaultDescription: "3" },
    "no-remedies": { type: "boolean", describe: "Print only the table" },
    set: options.set,
    workers: workers!,
    resume: { type: "boolean", describe: "Resume an interrupted assessment from its journals" },
    queue: queue!,
    seed: { ...options.seed, describe: "The first seed, instead of the scenario's; later runs count up from it" },
    mutant: options.mutant,
    budget: budget!,
    "run-events": options.runEvents,
    "run-timeout": options.runTimeout,
    "run-memory": options.runMemory,
    out: options.out,
    json: options.json,
    quiet: options.quiet,
  },
  common: ["protocol", "expect", "guard", "set"],
  examples: [
    ["$0 assess patroni.yml", "See which faults stop or lose writes, and which settings help"],
    ["$0 assess redis.conf sentinel.conf --set nodes=2", "Assess several files, with two Redis servers"],
    ["$0 assess patroni.yml --expect 'writes.lost == 0'", "Fail in CI if the fault of one node loses writes"],
  ],

  async run(args, terminal) {
    const { assessSubject } = await import("../assess/assess.ts");
    return assessSubject(args, withPipedProgress(terminal));
  },
};
